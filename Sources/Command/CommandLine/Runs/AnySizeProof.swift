import DistCheckAnySize
import DistCheckDriver
import DistCheckFormulas
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation

/// `prove --any-size` (parameterised verification). Runs at fixed sizes suggest lemmas and confirm counterexamples, but
/// only the induction with symbolic sizes gives a proof.
final class AnySizeProof {
  let command: ProveCommand
  var chosen: CompiledModel
  let start: ContinuousClock.Instant
  let deadline: ContinuousClock.Instant
  private var input: GenericSystem.Input?
  var system: GenericSystem!
  var summary: AnySizeReport = AnySizeReport()
  var validations: [Validation] = []
  var sampled: [Build.Kind: Set<Sizes>] = [:]
  /// The sizes at which a search has run, whether or not it was complete.
  var searched: Set<Sizes> = []
  /// The values of the symbolic parameters at which a complete search found no violation.
  var exhausted: [Sizes] = []
  /// The values of the symbolic parameters that `validations` covers.
  var compared: Set<Sizes> = []
  var violation: (sizes: Sizes, report: ProofReport)?
  /// The first evaluation error that a search has reached, at any size.
  var reachedError: ProofReport.ReachedError?
  /// The best result of the fixed-size prover.
  var fixedReport: ProofReport?
  var lemmas: [GenericSystem.Claim] = []
  var rejected: [String] = []
  /// Whether `summary.obstacles` shows a counterexample to the induction of a property or a written lemma.
  var needsLemma: Bool = false
  /// The sizes of the counterexamples to induction that `summary.obstacles` names.
  private var suggestedSizes: [Sizes] = []
  /// The properties that may be provable although another property is not.
  var promising: [String] = []

  init(_ command: ProveCommand) async throws {
    self.command = command
    start = .now
    chosen = try await command.choice.compile(
      for: "prove --any-size", prefersHolding: true, kind: .unoptimized, isForProofs: true
    ).chosen
    deadline = .now + (command.timeout.limit?.duration ?? .seconds(300))
  }

  func isStopped() -> Bool { Interrupts.count > 0 || .now > deadline }
  var sizeNames: [String] { chosen.model.sizes.members.map(\.key) }
  func symbolicPart(of sizes: Sizes) -> Sizes { sizes.filter { system.symbolicSizes.contains($0.key) } }
  func label(_ sizes: Sizes) -> String {
    system.symbolicSizes.map { "\($0)=\(sizes[$0]!)" }.joined(separator: ", ")
  }
  func show(_ activity: String) {
    ProgressLine.show("  \(chosen.model.name): \(activity), \((.now - start).components.seconds) s")
  }

  func run() async throws -> ProofReport {
    defer { ProgressLine.clear() }
    var report: ProofReport
    do {
      let runner = chosen.runner
      async let emitted = runner.builds.sil(of: runner.file)
      var (first, violated) = try await sample(chosen)
      do {
        let sil = try await emitted
        system = try translate(sil, first)
        if try await pinConstants(first) {
          reachedError = nil
          (first, violated) = try await sample(chosen)
          system = try translate(sil, first)
        }

        let isSuspect = chosen.model.expectation != "holds" || first.resemblesFailingModel

        // Compile the other sizes while this thread compares the formulas with the sample.
        let compilation = Task(executorPreference: .largeStacks) {
          [small = system.ladder.prefix(2).map { configuration(at: $0, .unoptimized) }] in
          for configure in small { _ = try await configure() }
        }
        defer { compilation.cancel() }

        try take(first, violated)
        report = try await decide(expectingViolation: isSuspect)
        if !summary.isProved, violation == nil { addAdvice(to: &report, first) }
        report.notes += Self.notes(onGivenNumbers: system.givenNumbers.sorted())
      } catch let refusal as Refusal {
        guard let violated else {
          let others = input.map { GenericSystem.obstacles(in: $0, isStopped: isStopped) } ?? []
          let lines = chosen.runner.file.describe([refusal] + others)
          lines.dropLast().forEach(Terminal.complain)
          throw CommandError(.inconclusive, lines.last!)
        }
        report = violated
      }
      report.acceptsEvaluationErrors = first.acceptsEvaluationErrors
      report.reachedError = reachedError
      report.notes += first.notes.filter { !report.notes.contains($0) }
    } catch let error as Disagreement {
      throw CommandError(
        .internalError, "the formulas disagree with the compiled code, so nothing is proved: \(error.subject)")
    } catch let error as SolverError {
      throw CommandError(.internalError, "nothing is proved: \(error.message)")
    }

    // Without a translation, only the compiled specification knows its properties.
    report.listPropertiesLeftOut(among: system.map { $0.leftOut + $0.claims.map(\.name) } ?? report.leftOut)
    summary.searched = exhausted.map(label).sorted()
    summary.compared = compared.map(label).sorted()
    report.anySize = summary
    report.seconds = (.now - start) / .seconds(1)
    return report
  }

  private func translate(_ sil: String, _ sample: Sample) throws -> GenericSystem {
    input = try GenericSystem.Input(
      sil: sil, name: chosen.model.specification, sizeNames: sizeNames,
      model: (chosen.model.name, chosen.model.sizes.members.compactMap(\.value.integer)),
      defined: chosen.values.map(\.name), sample)
    return try GenericSystem(input!, isStopped: isStopped)
  }

  /// Pins the constants that the model explicitly sets to their default values, by passing them as if with `-D`.
  /// Otherwise the programs for other sizes would use their own defaults.
  ///
  /// - Returns: Whether the sample was taken with a different value, because `-D` changed a size.
  private func pinConstants(_ sample: Sample) async throws -> Bool {
    let written = chosen.model.constants
    let pinned = try system.pinnedConstants.map { name in
      guard written[name].members.isEmpty else {
        throw CommandError(
          .inconclusive, "\(chosen.title): no proof for all sizes: declare each part of \(name) as a separate constant")
      }
      return (name: name, value: written[name].string ?? written[name].description)
    }
    chosen = try await chosen.runner.configure(chosen.model, chosen.values + pinned)
    return system.pinnedConstants.contains { written[$0] != sample.json["constants"][$0] }
  }

  private func decide(expectingViolation: Bool) async throws -> ProofReport {
    let goals = system.claims.filter { $0.kind == .property }
    try requireProvable(goals)
    guard let induction = try GenericInduction(system, isStopped: isStopped) else {
      throw CommandError(.internalError, SolverLibrary.absence)
    }

    recordScope()

    if expectingViolation { try await searchLonger(at: system.start) }
    for sizes in system.ladder.prefix(2) where violation == nil { try await sample(at: sizes) }

    // Ordinary runs never search an `onlyProved` model, so a failing proof may well be due to a real violation.
    induction.requestsSearch = chosen.model.isOnlyProved == true && !expectingViolation

    var sizes = system.start
    var hasNewLemmas = false
    var tried: Set<Sizes> = []
    while violation == nil, !isStopped() {
      // Reserve half of the time for the fixed-size prover, until that prover has run.
      let limit = tried.isEmpty ? start + (deadline - start) / 2 : deadline
      guard let result = try await proveOrSearch(induction, until: limit) else { continue }

      guard let end = result.gaps.firstIndex(where: { $0.claim.kind == .property }) else {
        return try success(result, induction)
      }

      // After the deadline, every SMT query is undecided. Keep the obstacles found earlier, which are more informative.
      if isStopped(), !summary.obstacles.isEmpty, result.gaps[0].sizes == nil { break }

      let gaps = result.gaps[...end]
      try noteObstacles(gaps, induction)
      let failed = (Array(gaps) + result.gaps.filter { $0.sizes != nil || !isStopped() }).map(\.claim.name)
      promising = goals.map(\.name).filter { !failed.contains($0) }

      // A gap is a case in which the induction fails for a claim. Blame the first inferred lemma that has one, because
      // the later gaps may exist only because that lemma could not be assumed.
      let gap = gaps.first { $0.claim.kind == .inferred } ?? gaps[0]
      if let failing = gap.sizes, !tried.isEmpty || failing.contains(where: { $1 > sizes[$0]! }) {
        try await searchForViolation(near: failing)
      }

      // Inference may take all the remaining time, so do not leave this search until the end.
      if !tried.isEmpty, .now - start > (deadline - start) / 4 { try await searchSuggestedSizes() }

      if try rejectFalseLemmas(induction) {
        sizes.merge(gap.sizes ?? [:], uniquingKeysWith: max)
      } else if !tried.isEmpty {
        if system.hasCapacities, hasNewLemmas, gap.sizes?.allSatisfy({ $1 <= sizes[$0]! }) == true {
          // These lemmas were inferred with few messages in flight. Try the same size again with more.
        } else if let next = ([gap] + gaps).compactMap(\.sizes).first(where: { !tried.contains($0) }) {
          sizes = next
        } else {
          guard gap.claim.kind == .inferred else { break }
          reject([gap.claim.name])
        }
      }

      tried.insert(sizes)
      hasNewLemmas = try await inferLemmas(at: &sizes, induction)
    }

    return try await reportWithoutProof(goals, induction)
  }

  private func recordScope() {
    summary.symbolicSizes = system.symbolicSizes
    summary.conditions = system.conditions
    summary.leftOut = system.leftOut
    summary.fixed = system.fixedConstants + system.fixedTypes
    summary.derived = system.derivedConstants
  }

  /// Attempts the induction. If the induction asks for a search first, runs that search and returns nil.
  private func proveOrSearch(
    _ induction: GenericInduction, until end: ContinuousClock.Instant
  ) async throws -> GenericInduction.Result? {
    do {
      return try prove(induction, until: end)
    } catch is GenericInduction.SearchRequest {
      if !needsLemma { summary.obstacles = [text(induction.pending!)] }
      try await searchLonger(at: system.start)
    } catch is GenericInduction.Hesitation {
      if !needsLemma { summary.obstacles = [text(induction.pending!)] }
      try await searchNextSizes()
    }
    return nil
  }

  /// Repeats lemma inference at fixed sizes until no lemma is rejected as false. This may increase `sizes`.
  ///
  /// - Returns: Whether a new lemma was found.
  private func inferLemmas(at sizes: inout Sizes, _ induction: GenericInduction) async throws -> Bool {
    let known = lemmas.map(\.name)
    for iteration in 1... {
      try await infer(at: sizes)
      guard try rejectFalseLemmas(induction) else { break }
      // At a very small size, inference keeps finding lemmas that are true only there. Move up to the model's sizes.
      if iteration == 3 { sizes.merge(system.start, uniquingKeysWith: max) }
    }
    return lemmas.contains { !known.contains($0.name) }
  }

  private func reportWithoutProof(
    _ goals: [GenericSystem.Claim], _ induction: GenericInduction
  ) async throws -> ProofReport {
    // A violating run may need more nodes than the counterexample to induction has.
    for sizes in system.ladder where violation == nil { try await sample(at: sizes) }
    try await searchSuggestedSizes()
    if violation != nil { return try await smallestViolation() }

    if let last = rejected.last {
      summary.obstacles.append(
        "\(counted(rejected.count, "inferred lemma")) could not be proved for all sizes; the last one was \(last)")
    }
    guard var report = fixedReport else { return self.report(goals, .unanswered, induction) }

    // A capacity limits only the proof for one size, and a larger one would not help the proof for all sizes.
    let count = report.failures.count
    let remarks = report.capacityRemarks
    report.failures.removeAll(where: remarks.contains)
    report.notes.removeAll(where: remarks.contains)
    if report.failures.count < count, report.properties.contains(where: { $0.verdict == .proved }) {
      report.notes.append("the proof for this size covers only runs within the capacities of networks and sets")
    }
    return report
  }

  private func requireProvable(_ goals: [GenericSystem.Claim]) throws {
    guard !goals.isEmpty else {
      throw CommandError(
        .usage, "\(chosen.title): there is nothing to prove for all sizes; add an Always or Step property")
    }
    guard !system.symbolicSizes.isEmpty else {
      throw CommandError(
        .usage,
        """
        \(chosen.title): the specification has no size parameter; declare one, as in struct \
        \(chosen.model.specification)<let nodes: Int>, and use it in ID<Nodes, nodes>
        """
      )
    }
  }

  /// Searches at the model's sizes and just above them. Z3 is slowest on false claims, which such a search often
  /// refutes at once.
  private func searchNextSizes() async throws {
    try await searchLonger(at: system.start)
    let larger = [1, 2].map { system.start.merging([system.symbolicSizes[0]: $0], uniquingKeysWith: +) }
    for sizes in larger where violation == nil { try await sample(at: sizes) }
    if searched.contains(symbolicPart(of: larger[1])) { try await searchLonger(at: larger[1]) }
  }

  /// Searches for a run that violates a property, given the sizes of a counterexample to induction.
  private func searchForViolation(near failing: Sizes) async throws {
    try await sample(at: failing)

    // A lemma can break at a smaller size than the property does, so also try at least the model's sizes.
    let larger = failing.merging(system.start, uniquingKeysWith: max)
    if violation == nil { try await sample(at: larger) }

    // With many nodes, few random walks form two quorums, so large sizes need a longer search in the optimised build.
    let isLarge = larger.contains { $1 > system.start[$0]! + 1 }
    if isLarge || chosen.model.isOnlyProved == true { try await searchLonger(at: larger) }
  }

  /// Searches at the sizes that the report would suggest, also with the optimised build. The unoptimised build misses
  /// violations that an ordinary search finds in a second.
  private func searchSuggestedSizes() async throws {
    func isExhausted(_ sizes: Sizes) -> Bool { exhausted.contains(symbolicPart(of: sizes)) }

    // A run may need more nodes than a single step does. Without a counterexample, the report suggests a larger model.
    let named = suggestedSizes.flatMap { [$0, $0.merging(system.start, uniquingKeysWith: max)] }
    let larger = system.ladder.filter { searched.contains(symbolicPart(of: $0)) && !isExhausted($0) }.prefix(2)
    let seconds: Int = max(5, Int((deadline - start) / .seconds(60)))
    for sizes in named.isEmpty ? Array(larger) : named where violation == nil {
      try await sample(at: sizes)
      if violation == nil, !isExhausted(sizes) { try await sample(at: sizes, .optimized, searchSeconds: seconds) }
    }
  }

  /// Records why the proof has failed so far, in case no later attempt succeeds.
  private func noteObstacles(_ gaps: ArraySlice<GenericInduction.Gap>, _ induction: GenericInduction) throws {
    summary.obstacles = gaps.prefix(3).enumerated().map { ($0 == 0 ? "" : "without that: ") + text($1) }
    summary.obstacles.insert(contentsOf: try induction.counterexample(for: gaps[0]).map { "  " + $0 }, at: 1)
    suggestedSizes = gaps.prefix(3).compactMap(\.sizes)
    needsLemma = gaps[0].sizes != nil && gaps[0].action != nil && gaps[0].claim.kind != .inferred
  }

  func prove(_ induction: GenericInduction, until end: ContinuousClock.Instant, allWritten: Bool = false) throws
    -> GenericInduction.Result
  {
    let result = try induction.run(with: lemmas, allWritten: allWritten) {
      .now < end
    } progress: {
      show("proving \($0.kind == .inferred ? "a lemma" : "\"\($0.name)\"") for all sizes")
    }
    if let file = command.queriesFile { try writeOutput(Data(result.transcript.utf8), to: file, of: "--smt") }
    return result
  }
}
