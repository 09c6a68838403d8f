import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation

/// Compares the first states of a model in the searched build with those in an unoptimised build. Optimisers have bugs,
/// and a miscompiled specification would otherwise be mistaken for the real one.
struct OptimizerCheck: Sendable {
  let compiled: CompiledModel
  private var program: URL { compiled.program }

  /// Runs the unoptimised build's half of the comparison in advance, using the constants that the model declares. This
  /// does not need the optimised build.
  static func prepare(_ model: ModelRunner.Model, _ runner: ModelRunner) async throws {
    let early = Self(compiled: try await runner.configure(model, [], .unoptimized))
    runner.builds[earlyBlocksOf: model.index] = try await early.blocks(
      early.program, .timed(milliseconds: milliseconds))
  }

  /// How long the unoptimised build explores.
  private static let milliseconds = 200
  /// The time, in seconds, below which an evaluation in the optimised build counts as instant.
  ///
  /// A timeout in the unoptimised build proves a difference only if the optimised build was faster than this.
  private static let negligibleSeconds = 0.02

  // MARK: What was compared before

  /// A marker file next to the program. It records that the builds agreed, so they need not be compared again.
  private var note: URL { CacheEntry.file(CacheEntry.notePrefix, about: compiled) }

  var wasDone: Bool { FileManager.default.fileExists(atPath: note.path) }

  /// Identifies the program and the model, regardless of the constants.
  var identity: String { "\(program.path) \(compiled.model.index)" }

  // MARK: The comparison

  /// A one-line description of how the builds differ, or nil if they agree.
  func difference() async throws -> String? {
    let other = try await compiled.built(.unoptimized, .background).program
    var found = compiled.values.isEmpty ? compiled.runner.builds[earlyBlocksOf: compiled.model.index] : nil
    if found == nil { found = try await blocks(other, .timed(milliseconds: Self.milliseconds)) }
    guard let right = found else {
      // If the model fails in both builds, they do not differ, and the search will report the failure.
      guard try await blocks(program, .blocks(states: 0)) == nil else { return failsBeforeFirstStep("an unoptimised") }
      return nil
    }
    guard let left = try await blocks(program, .blocks(states: right.states)) else {
      return failsBeforeFirstStep("the optimised")
    }

    if let difference = try await difference(left, right, other) { return difference }
    _ = FileManager.default.createFile(atPath: note.path, contents: nil)
    return nil
  }

  private func failsBeforeFirstStep(_ build: String) -> String {
    "the model fails before its first step, but only in \(build) build"
  }

  private typealias Blocks = Builds.Blocks
  private typealias Details = Event.Comparison.Details

  private func difference(_ left: Blocks, _ right: Blocks, _ other: URL) async throws -> String? {
    if let block = Array(zip(left.hashes, right.hashes)).firstIndex(where: { $0 != $1 }) {
      if block == 0 { return "the initial states are different in an unoptimised build" }
      return try await difference(inBlock: block - 1, other)
    }
    if let part = left.endless, left.states < right.states {
      return try await describe(state: left.states, part: part, other)
    }
    guard let part = right.endless, let details = try await details(program, state: right.states, part: part),
      let seconds = details.seconds, seconds < Self.negligibleSeconds
    else { return nil }
    return describe(details, nil)
  }

  private func difference(inBlock block: Int, _ other: URL) async throws -> String? {
    let left = try await states(program, ofBlock: block)
    let right = try await states(other, ofBlock: block)
    for (index, (hashes, others)) in zip(left, right).enumerated() where hashes != others {
      let differing = zip(hashes, others).enumerated().filter { $1.0 != $1.1 }.map(\.offset)
      // The second-to-last hash is for the state constraint. Report it first, because no action runs in a state that
      // violates it, so the other hashes would differ too.
      let part = differing.contains(hashes.count - 2) ? hashes.count - 2 : differing[0]
      return try await describe(state: block * ComparisonBlock.size + index, part: part, other)
    }
    return "either some state is different in an unoptimised build, or the specification is not deterministic"
  }

  private func describe(state: Int, part: Int, _ other: URL) async throws -> String {
    describe(
      try await details(program, state: state, part: part), try await details(other, state: state, part: part))
  }

  /// - Parameter unoptimized: Nil if the evaluation does not finish in the unoptimised build.
  private func describe(_ optimized: Details?, _ unoptimized: Details?) -> String {
    let details = optimized ?? unoptimized
    // The usual cause is harmless, such as another iteration order, and the ordinary build takes over.
    if compiled.runner.runsFlatCode { return "the rewritten \(details?.place ?? "code") has other results" }

    let left = Self.results(optimized)
    let right = Self.results(unoptimized)
    let first = (0..<max(left.count, right.count)).first { index in
      index >= left.count || index >= right.count || left[index] != right[index]
    }
    func text(_ results: [String], _ build: Details?) -> String {
      guard build?.seconds != nil else { return "does not terminate" }
      guard let first else { return "no visible difference" }
      return first < results.count ? results[first] : "no further results"
    }
    return "\(details?.place ?? "") behaves differently in an unoptimised build "
      + "(depth \(details?.depth ?? 0), \(details?.state ?? "")): "
      + "optimised: \(text(left, optimized)); unoptimised: \(text(right, unoptimized))"
  }

  private static func results(_ details: Details?) -> [String] {
    (details?.results ?? []).map { $0.title == SpecificationPart.valueKey ? $0.text : "\($0.title): \($0.text)" }
  }

  // MARK: Whole searches

  /// How the reports of both builds differ, for `--self-check`; nil if they agree.
  ///
  /// The comparison uses checksums of all transitions and of the values of all predicates, level by level. So it
  /// detects even a single differing bit in a single successor.
  static func difference(of report: Report, to unoptimized: Report) -> String? {
    let actions = report.actions.map { "action \($0.name)" }
    let properties = report.properties.filter { $0.kind != .deadlock }.map { "property \"\($0.name)\"" }
    let names = actions + properties + ["the state constraint", "mayStop"]
    for (level, (sums, others)) in zip(report.sums, unoptimized.sums).enumerated() where sums != others {
      let part = zip(zip(sums, others), names).first { $0.0.0 != $0.0.1 }?.1 ?? "something"
      return "\(part) behaves differently in an unoptimised build, in some state at depth \(max(1, level)), "
        + "or is not deterministic"
    }

    if report.verdict != unoptimized.verdict {
      return "an unoptimised build gives a different verdict: \(unoptimized.verdict.rawValue)"
    }
    let agree =
      report.distinctStates == unoptimized.distinctStates && report.generatedStates == unoptimized.generatedStates
    return agree ? nil : "an unoptimised build reaches different states"
  }

  // MARK: Requests to a build

  private func blocks(_ program: URL, _ wanted: Request.Comparison) async throws -> Blocks? {
    for case .blocks(let states, let hashes, let endless) in try await ask(program, wanted) {
      return (states, hashes, endless)
    }
    return nil
  }

  private func states(_ program: URL, ofBlock block: Int) async throws -> [[UInt64]] {
    try await ask(program, .states(ofBlock: block)).compactMap {
      if case .state(let hashes) = $0 { hashes } else { nil }
    }
  }

  private func details(_ program: URL, state: Int, part: Int) async throws -> Details? {
    for case .details(let details) in try await ask(program, .details(state: state, place: part)) { return details }
    return nil
  }

  /// Sends a comparison request to one build, and returns its answers. There are none if the model fails before its
  /// first step.
  private func ask(_ program: URL, _ wanted: Request.Comparison) async throws -> [Event.Comparison] {
    let process = SpecificationProcess(program: program, subject: compiled.title, role: .background)
    let answer = try await process.run(
      compiled.runner.file.path, .compare(compiled.subject, wanted), deadline: .init(limit: .seconds(120), grace: .zero)
    )
    guard answer.ending == .done else {
      throw CommandError(
        .internalError,
        "\(compiled.title): the comparison with an unoptimised build took too long; pass --no-self-check to skip it")
    }
    return answer.events.compactMap { if case .compared(let comparison) = $0 { comparison } else { nil } }
  }
}
