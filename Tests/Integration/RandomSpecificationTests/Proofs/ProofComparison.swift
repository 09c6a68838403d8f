import Foundation
import TestSupport

/// Compares the results of `prove`, `--reduce`, `--fewest-faults` and `diff` with those of an ordinary search.
struct ProofComparison {
  /// The events that are counted to show that the comparisons were not vacuous.
  enum Event: String, CaseIterable {
    case proved, refuted, refused
    /// An invariant that `prove` neither proves nor refutes.
    case undecided
    /// A proof that timed out. Its partial results are still compared.
    case stopped = "proofs stopped"
    case reduced
    /// A reduced search without symmetry that needed fewer states than the plain search.
    case reducedToFewer = "reduced to fewer states"
    case reducedWithSymmetry = "reduced with symmetry"
    case reductionRefused = "reductions refused"
    case brokenByFaults = "broken by faults"
    case same = "versions the same"
    case changed = "versions changed"
  }

  struct Findings {
    var differences: [Difference] = []
    var counts: [Event: Int] = [:]
  }

  static let firstFile = "first.swift"
  static let secondFile = "second.swift"

  /// The specifications are tiny, so only a proof can reach this timeout. It is long enough for the proofs of the fixed
  /// seeds to finish even on a busy machine.
  static let timeout = ["--timeout", Scale.factor > 1 ? "2m" : "9m"]

  let command: Command
  /// Whether to test every model with every set of reduction options. Otherwise a few models use the sets in rotation.
  let isThorough: Bool
  var reductionTurn = 0
  /// The answers of the plain search, by model.
  private(set) var plain: [String: Answer] = [:]
  private var findings = Findings()

  /// Compiles a batch of specifications together, and runs all comparisons on them.
  static func findings(_ batch: [ProofSpecification], _ command: Command, isThorough: Bool) async throws -> Findings {
    var comparison = ProofComparison(command: command, isThorough: isThorough)
    try comparison.write(batch, .first, to: firstFile)

    // This command fails on purpose, but it first caches both the program and its IR in one compilation. A search would
    // cache only the program.
    _ = try await command.run(["prove", firstFile, "--property", "no such property"])

    let (answers, outcome) = try await comparison.search(batch.flatMap(\.searchedModels))
    comparison.plain = answers
    if answers.isEmpty && batch.count > 1 {
      // A specification that does not compile must not hide the others.
      var all = Findings()
      for one in batch { all.add(try await findings([one], command, isThorough: isThorough)) }
      return all
    }
    let searched = batch.filter { comparison.checkPlainSearch(of: $0, outcome) }
    for specification in searched {
      try await comparison.compareProof(of: specification)
      try await comparison.compareDuplicate(of: specification)
      try await comparison.compareReductions(of: specification)
      try await comparison.compareFewestFaults(of: specification)
    }
    // The next two comparisons use unoptimised builds, which are too slow for 50,000 states.
    let small = searched.filter { !$0.isRare }
    if !small.isEmpty {
      try await comparison.compareBuilds(of: small)
      try await comparison.compareVersions(of: small)
    }
    return comparison.findings
  }

  // MARK: Helpers

  func write(_ batch: [ProofSpecification], _ version: ProofSpecification.Version, to name: String) throws {
    try Data(ProofSpecification.file(of: batch, version).utf8).write(to: command.folder.appending(path: name))
  }

  func search(_ models: [String], _ options: [String] = []) async throws -> (answers: [String: Answer], Outcome) {
    let threads = options.contains("--threads") ? [] : ["--threads", "1"]
    let outcome = try await command.run(
      [Self.firstFile, "--json", "--no-self-check"] + models.flatMap { ["--model", $0] } + threads + options
        + Self.timeout)
    return (Answer.all(in: outcome.output), outcome)
  }

  mutating func count(_ event: Event) { findings.counts[event, default: 0] += 1 }

  mutating func differs(
    _ specification: ProofSpecification, _ model: String, _ run: String, _ kind: String, _ details: String
  ) {
    findings.differences.append(
      Difference(seed: specification.seed, model: "model \"\(model)\"", run: run, kind: kind, details: details))
  }

  /// Whether an error message names a source line.
  static func namesLine(_ message: String) -> Bool { message.contains(/line [1-9]|\.swift:[1-9]/) }

  /// The exit code, and the most relevant lines of standard error.
  static func summary(of outcome: Outcome) -> String {
    let lines = outcome.errors.split(separator: "\n")
    let errors = lines.filter { $0.contains("error:") }
    return "exit code \(outcome.code): "
      + (errors.isEmpty ? lines.suffix(2) : errors.prefix(2)).joined(separator: " | ")
  }

  // MARK: The plain search

  /// Whether the ordinary search produced every verdict that the comparisons need.
  private mutating func checkPlainSearch(of specification: ProofSpecification, _ outcome: Outcome) -> Bool {
    let complete = [.opposites, .otherGuard].map { (role: ProofSpecification.Role) in specification.model(role) }
    for model in specification.searchedModels {
      if let answer = plain[model], answer.isDecided, answer.isComplete || !complete.contains(model) { continue }
      differs(specification, model, "", "no plain verdict", plain[model]?.summary ?? Self.summary(of: outcome))
      return false
    }
    return true
  }

  /// Compares the optimised build with the unoptimised one, because distcheck rewrites the optimised build's code.
  private mutating func compareBuilds(of specifications: [ProofSpecification]) async throws {
    let (answers, outcome) = try await search(specifications.map { $0.model(.opposites) }, ["--optimize", "never"])
    func essence(_ answer: Answer) -> String {
      let reached = answer.verdicts.filter { $0.value == "holds" }.keys.sorted()
      return "\(answer.summary), \(answer.distinctStates) states, \(answer.generatedStates) steps, reaches \(reached)"
    }
    for specification in specifications {
      let model = specification.model(.opposites)
      let right = answers[model].map(essence) ?? Self.summary(of: outcome)
      let given = plain[model].map(essence) ?? ""
      if right != given {
        differs(specification, model, "--optimize never", "builds differ", "\(right); optimised: \(given)")
      }
    }
  }

  /// Every command refuses two properties with the same name, instead of merging them.
  private mutating func compareDuplicate(of specification: ProofSpecification) async throws {
    guard specification.hasDuplicate else { return }
    let model = specification.model(.duplicate)
    for arguments in [["check"], ["check", "--reduce"], ["prove"]] {
      let outcome = try await command.run(arguments + [Self.firstFile, "--model", model])
      if outcome.code != 65 || !Self.namesLine(outcome.errors) {
        differs(specification, model, arguments.joined(separator: " "), "duplicate name", Self.summary(of: outcome))
      }
    }
  }
}

extension ProofComparison.Findings {
  mutating func add(_ other: Self) {
    differences += other.differences
    counts.merge(other.counts, uniquingKeysWith: +)
  }
}

extension ProofSpecification {
  /// The models whose plain verdicts the comparisons need.
  fileprivate var searchedModels: [String] {
    roles.filter { ![.claims, .duplicate, .otherStart].contains($0) }.map(model)
      + (faultInvariant == nil ? [] : Self.budgets.map(model))
  }
}
