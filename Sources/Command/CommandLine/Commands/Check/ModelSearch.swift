import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import Foundation
import Synchronization

/// The search of one model in one build, with the analyses that run alongside it. Every verdict of `distcheck check`
/// comes from here, whichever build it uses.
struct ModelSearch: Sendable {
  enum Process: Sendable {
    /// A new process, whose progress and output the user sees.
    case foreground
    /// A new process that may be abandoned in favour of the optimised build.
    case trial(Trial)
    /// The process of this rank in a distributed search. It has already received its request.
    case rank(RankProcess)
  }

  let job: CheckJob
  let compiled: CompiledModel
  var process: Process
  /// The checkpoint that `--continue` has decided to resume.
  var resumedFolder: String?

  func request() async throws -> Request.Check {
    var request = job.search
    if job.checkpoint != nil {
      request.options.checkpoint?.notes = SavedSearch.notes(compiled.runner.file, compiled.model, job)
    }
    if let resumedFolder { request.resumeFolder = resumedFolder }
    if job.measuresCoverage { request.coverageCode = try await compiled.code() }
    return request
  }

  func report() async throws -> Report {
    let request = try await request()
    let found =
      try await job.reduces
      ? reduced(request, job.guardFilterUse, waits: job.waitsForAnalysis) : run(request, job.guardFilterUse)
    guard var report = found else { throw CommandError.noReport }

    // The search kept the checkpoint until the quantities were computed. Remove it now.
    if let folder = job.checkpoint, report.markov != nil, report.verdict != .inconclusive,
      FileManager.default.fileExists(atPath: checkpointPath(in: folder))
    {
      try job.discardCheckpoint(in: folder)
    }

    if let fault = report.fault { report.fault = await compiled.runner.locate(fault, in: compiled.program) }
    report.allocations = await compiled.runner.locate(report.allocations, in: compiled.program)
    return report
  }

  private func guardFilterAnalysis(_ use: ShortcutUse) -> GuardFilterAnalysis? {
    use == .never || compiled.runner.kind != .optimized ? nil : GuardFilterAnalysis(of: compiled)
  }

  /// Adds the path of the guard filter to the request. With `--sieve always`, it builds the filter first.
  func withGuardFilter(_ request: Request.Check, _ use: ShortcutUse) async throws -> Request.Check {
    guard let analysis = guardFilterAnalysis(use) else { return request }
    if use == .always { try await analysis.writeUnlessCached() }
    var request = request
    request.options.guardFilterFile = analysis.path
    if use == .always { request.options.searchThresholds.minFilteredLevel = 1 }
    return request
  }

  /// - Returns: Nil if the program gave no report.
  func run(_ request: Request.Check, _ use: ShortcutUse) async throws -> Report? {
    let request = try await withGuardFilter(request, use)
    let analysis = guardFilterAnalysis(use)
    func search() async throws -> Report? {
      switch process {
      case .foreground:
        return try await job.solver.report(on: request) { request in
          try await compiled.ask(
            .check(compiled.subject, request), deadline: job.deadline, progress: progress(analysis)
          )
          .report
        }
      case .trial(let trial):
        return try await job.solver.report(on: request) { try await trial.report(on: $0, of: compiled) }
      case .rank(let rank):
        // A distributed search never uses the transition cache, so start building the guard filter.
        analysis?.postpone(false)
        return try await rank.nextReport(progress: progress(analysis)).map(job.solver.withoutQuantities)
      }
    }
    guard let analysis else { return try await search() }
    return try await analysis.during(threads: request.options.threads, search)
  }

  /// - Parameter waits: Whether to always reduce the search, however long the analysis takes.
  private func reduced(_ given: Request.Check, _ use: ShortcutUse, waits: Bool) async throws -> Report? {
    if !waits, let report = try await withReducedCalls(given) { return report }

    let analysis = ReductionAnalysis(of: compiled)
    var use = waits ? .never : use
    var request = given
    request.reductionFile = analysis.path
    request.reducesOnlyForGain = !waits

    if !waits {
      let start = ContinuousClock.now
      let outcome = try await analysis.beside(
        usesSymmetry: request.usesSymmetry || compiled.model.isSymmetric,
        timeout: given.timeoutMilliseconds.map { .milliseconds($0) }
      ) { [request, use] in
        try await run(request, use)
      }
      switch outcome {
      case .plain(let report): return report
      case .worthwhile(let summary): if summary.leavesOutSteps { use = .never }
      }
      request.timeoutMilliseconds = given.timeoutMilliseconds.map {
        max(1, $0 - Int((.now - start) / .milliseconds(1)))
      }
    }

    request.reductionCode = try await compiled.code()
    return try await run(request, use)
  }

  /// Runs a search that merges the steps of remote calls, and skips states that an earlier state subsumes (see
  /// `Covering`). Neither reduction needs a static analysis.
  ///
  /// - Returns: Nil if the model has no calls, or if its search plan rules out merging them.
  private func withReducedCalls(_ given: Request.Check) async throws -> Report? {
    var request = given
    request.options.mergesCalls = true
    request.options.coversStates = true
    return try await run(request, .never)
  }

  /// Describes how evenly the states are spread, for example `, 8 ranks with 12.4 to 12.6 % each`.
  private static func balance(_ states: [Int]) -> String {
    let total = Double(max(1, states.reduce(0, +)))
    guard states.count > 1, let least = states.min(), let most = states.max() else { return "" }
    let shares = [least, most].map { String(format: "%.1f", 100 * Double($0) / total) }
    return ", \(states.count) ranks with \(shares[0]) to \(shares[1]) % each"
  }

  /// The models that have had a warning. A search can start in the unoptimised build, and again in the optimised one.
  private static let warned: Mutex<Set<String>> = Mutex([])

  static func warnOnce(_ warning: String, about title: String) {
    if warned.withLock({ $0.insert(title).inserted }) { Terminal.inform("\(title): \(warning)") }
  }

  private func suggest(_ reductions: [Suggestion]) {
    let commands = SuggestedCommands(
      job, path: compiled.runner.file.path, model: compiled.model, values: compiled.values)
    let lines = commands.completing(reductions).flatMap(\.lines)
    Terminal.inform("\(compiled.title): the search is still running; these commands may finish sooner:")
    Terminal.passOn(lines.map { "  \($0)\n" }.joined())
  }

  private func progress(_ analysis: GuardFilterAnalysis?) -> (Event) -> String {
    let rate = Rate()
    return { event in
      guard case .searched(let progress) = event else { return "" }
      analysis?.postpone(progress.needsNoGuardFilter)
      if let warning = progress.warning { Self.warnOnce(warning, about: compiled.title) }
      if let json = progress.suggestions, let reductions = [Suggestion](json: json) { suggest(reductions) }
      let perSecond: Int = rate.note(progress.distinctStates, at: progress.seconds)
      // A narrow terminal cuts off the end, so the reason why the counts stand still comes first.
      let parts: [String?] = [
        progress.property.map { "checking \"\($0)\"" }, progress.activity, "\(grouped(progress.distinctStates)) states",
        "\(grouped(perSecond))/s", "depth \(progress.depth)", "\(grouped(progress.queued)) queued",
        formatted(bytes: progress.memory), formatted(seconds: progress.seconds),
      ]
      return parts.compactMap { $0 }.joined(separator: ", ") + Self.balance(progress.statesOfRanks)
    }
  }
}
