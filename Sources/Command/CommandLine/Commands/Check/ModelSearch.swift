import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import Foundation
import Synchronization

/// Runs the attempts on one model in one program, with the analyses that run alongside them. Every verdict of
/// `distcheck check` comes from here, whichever build it uses.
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
  var compiled: CompiledModel
  let process: Process
  /// The checkpoint that `--continue` has decided to resume.
  var resumedFolder: String?

  func request() async throws -> Request.Check {
    var request = job.search
    request.timeoutMilliseconds = job.millisecondsLeft
    request.options.lacksLLVMTools = compiled.runner.lacksLLVMTools
    if job.checkpoint != nil {
      request.options.checkpoint?.notes = SavedSearch.notes(compiled.runner.file, compiled.model, job)
    }
    if let resumedFolder { request.resumeFolder = resumedFolder }
    if job.measuresCoverage { request.coverageCode = try await compiled.code() }
    return request
  }

  /// The attempt's build and capacity must be those of `compiled`.
  func run(_ attempt: Attempt) async throws -> Attempt.Outcome<Report> {
    var report: Report
    do { report = try await search(with: attempt.reduction) } catch let reason as Attempt.Reason {
      return .retry(reason)
    }

    // The search kept the checkpoint until the quantities were computed. Remove it now.
    if let folder = job.checkpoint, report.markov != nil, report.verdict != .inconclusive,
      FileManager.default.fileExists(atPath: checkpointPath(in: folder))
    {
      try job.discardCheckpoint(in: folder)
    }

    report.facts.rewriting = report.facts.rewriting ?? compiled.runner.unusedRewriting
    let reason = Attempt.Reason(report.fault)
    if let fault = report.fault {
      report.fault = await compiled.explain(fault).withDeclaration(in: compiled.runner.file)
    }
    func locate(_ frames: [UInt64]) async -> Report.Fault {
      await compiled.runner.locate(Report.Fault(message: "", line: nil, frames: frames), in: compiled.program)
    }
    if let obstacle = report.facts.networkSets?.obstacle, !obstacle.frames.isEmpty {
      let read = await locate(obstacle.frames)
      report.facts.networkSets?.obstacle?.line = read.line ?? obstacle.line
      if read.line != nil { report.facts.networkSets?.obstacle?.file = read.file }
    }
    for (index, use) in report.facts.hiddenInputs.enumerated() where !use.frames.isEmpty {
      let read = await locate(use.frames)
      report.facts.hiddenInputs[index].line = read.line
      report.facts.hiddenInputs[index].file = read.file ?? compiled.runner.file.path
    }
    report.allocations = await compiled.runner.locate(report.allocations, in: compiled.program)
    return Attempt.Outcome(report, unless: reason)
  }

  /// Takes part in a distributed search as one of the ranks that have no report.
  func follow(as rank: RankProcess) async throws {
    _ = try await nextReport(of: rank)
  }

  /// - Throws: `Attempt.Reason` if the search ends without a report, and should start again.
  private func search(with reduction: Attempt.Reduction) async throws -> Report {
    var request = try await request()
    let analysis = ReductionAnalysis(of: compiled)
    switch reduction {
    case .none:
      return try await report(on: request)

    case .mergedCalls:
      request.options.mergesCalls = true
      request.options.coversStates = true
      return try await report(on: request)

    case .whileAnalyzing:
      request.reductionFile = analysis.path
      request.reducesOnlyForGain = true
      return try await analysis.beside(
        usesSymmetry: request.usesSymmetry || compiled.model.isSymmetric,
        timeout: request.timeoutMilliseconds.map { .milliseconds($0) }
      ) { [request] in
        try await report(on: request)
      }

    case .analyzed(let time):
      request.reductionFile = analysis.path
      request.reducesOnlyForGain = true
      request.reductionCode = try await compiled.code()
      request.timeoutMilliseconds = request.timeoutMilliseconds.map { max(1, $0 - Int(time / .milliseconds(1))) }
      return try await report(on: request)

    case .analyzedFirst:
      request.reductionFile = analysis.path
      request.reducesOnlyForGain = false
      request.reductionCode = try await compiled.code()
      return try await report(on: request)
    }
  }

  private func report(on request: Request.Check) async throws -> Report {
    let report: Report? =
      switch process {
      case .foreground:
        try await job.solver.report(on: request) { request in
          try await compiled.ask(.check(compiled.subject, request), deadline: job.deadline, progress: progress()).report
        }
      case .trial(let trial): try await job.solver.report(on: request) { try await trial.report(on: $0, of: compiled) }
      case .rank(let rank): try await nextReport(of: rank)
      }
    guard let report else { throw CommandError.noReport }
    return report
  }

  private func nextReport(of rank: RankProcess) async throws -> Report? {
    try await rank.nextReport(progress: progress()).map(job.solver.withoutQuantities)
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

  private func progress() -> (Event) -> String {
    let rate = Rate()
    return { event in
      guard case .searched(let progress) = event else { return "" }
      if let warning = progress.warning { Self.warnOnce(warning, about: compiled.title) }
      if let json = progress.suggestions, let reductions = [Suggestion](json: json) { suggest(reductions) }
      let perSecond: Int = rate.note(progress.distinctStates, at: progress.seconds)
      // A narrow terminal cuts off the end, so the reason why the counts stand still comes first.
      let parts: [String?] = [
        progress.property.map { "checking \"\($0)\"" }, progress.visits > 0 ? counted(progress.visits, "visit") : nil,
        progress.activity, "\(grouped(progress.distinctStates)) states",
        "\(grouped(perSecond))/s", progress.coreCount != nil && progress.depth == 0 ? nil : "depth \(progress.depth)",
        progress.coreCount.map { "\(grouped($0)) cores" } ?? "\(grouped(progress.queued)) queued",
        formatted(bytes: progress.memory), formatted(seconds: progress.seconds),
      ]
      return parts.compactMap { $0 }.joined(separator: ", ") + Self.balance(progress.statesOfRanks)
    }
  }
}

extension Report.Fault {
  /// If a placeholder makes the initial states asymmetric, the error points to its field, and shows how to declare it.
  fileprivate func withDeclaration(in file: SpecificationFile) -> Self {
    guard place == "initial states", let field = message.firstMatch(of: /the field (?:\S+\.)?(\w+) starts as/)?.1,
      let declaration = SourceHints.optionalDeclaration(of: String(field), in: file)
    else { return self }

    var fault = self
    fault.message.replace("start with nil", with: "write \(declaration.text)")
    fault.line = declaration.line
    fault.file = declaration.path == file.path ? nil : declaration.path
    return fault
  }
}
