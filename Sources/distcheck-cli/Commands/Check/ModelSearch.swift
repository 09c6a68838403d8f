import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import Foundation

/// The search of one model in one build, with the analyses that run beside it.
struct ModelSearch: Sendable {
  var model: ModelRunner.Model
  var values: [(name: String, value: String)]
  var program: URL
  var subject: Request.Subject
  var runner: ModelRunner
  var solver: QuantitySolver
  var deadline: SpecificationProcess.Deadline?

  /// - Returns: Nil where the program has given no report.
  func run(_ request: Request.Check, _ use: SieveUse) async throws -> Report? {
    let analysis =
      use == .never || runner.kind != .optimized ? nil : try await SieveAnalysis(of: model, values, runner)
    var request = request
    (request.sieveFile, request.sievesAlways) = (analysis?.path, analysis != nil && use == .always)
    func search() async throws -> Report? {
      try await solver.report(on: request) { request in
        try await runner.ask(
          program, .check(subject, request), about: model, deadline: deadline, progress: Self.progress()
        ).report
      }
    }
    guard let analysis else { return try await search() }
    return try await analysis.during(use, threads: request.threads, search)
  }

  /// - Parameter waits: Whether the search is reduced in any case, however long the analysis takes.
  func reduced(_ given: Request.Check, _ use: SieveUse, waits: Bool) async throws -> Report? {
    let analysis = try await ReductionAnalysis(of: model, values, runner)
    var (request, use) = (given, waits ? .never : use)
    (request.reductionFile, request.reducesOnlyForGain) = (analysis.path, !waits)
    if !waits {
      let start = ContinuousClock.now
      let outcome = try await analysis.beside(usesSymmetry: request.usesSymmetry || model.isSymmetric) {
        [request, use] in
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
    request.reductionCode = try await runner.configure(model, values, .ir).program.path
    return try await run(request, use)
  }

  private static func progress() -> (Event) -> String {
    let rate = Rate()
    return { event in
      guard case .searched(let progress) = event else { return "" }
      return [
        "\(grouped(progress.distinctStates)) states",
        "\(grouped(rate.note(progress.distinctStates, at: progress.seconds)))/s", "depth \(progress.depth)",
        "\(grouped(progress.queued)) queued", formatted(bytes: progress.memory), formatted(seconds: progress.seconds),
      ].joined(separator: ", ") + (progress.property.map { ", checking \"\($0)\"" } ?? "")
        + (progress.activity.map { ", \($0)" } ?? "")
    }
  }
}
