import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import Foundation

// One search: what is asked of the compiled specification, and what comes of it.
extension FileCheck {
  /// The report on a model with other constants; in the self-check, of two builds that agree.
  ///
  /// - Returns: With it the comparison with an unoptimised build, if that is not done yet.
  func check(
    _ model: ModelRunner.Model, _ values: [(name: String, value: String)]
  ) async throws -> (Report, Comparisons.Entry?) {
    guard runner.kind == .draft else { return try await check(model, values, by: runner) }
    let optimized = runner.with(.optimized)
    if try !optimized.isCompiled(model, values) {
      let draft = DraftSearch()
      let found = try await draft.run {
        try await check(model, values, by: runner, draft: draft)
      } optimize: { [optimized] in
        _ = try await optimized.configure(model, values, nil, .quiet)
      }
      // A draft needs more stack, so only the optimised build can tell whether the specification fails.
      if let found, found.0.fault == nil || Interrupts.count > 0 { return found }
    }
    return try await check(model, values, by: optimized)
  }

  private func check(
    _ model: ModelRunner.Model, _ values: [(name: String, value: String)], by runner: ModelRunner,
    draft: DraftSearch? = nil
  ) async throws -> (Report, Comparisons.Entry?) {
    let (program, subject) = try await runner.configure(model, values)
    func search() async throws -> Report {
      var report = try await check(model, values, program, subject, by: runner, draft: draft)
      report.allocations = await runner.locate(report.allocations, in: program)
      return report
    }
    if options.comparesBuilds && runner.kind != .unoptimized {
      let comparison = comparisons.begin(try await BuildComparison(of: model, values, runner))
      guard let comparison else { return (try await search(), nil) }
      var report: Report
      do {
        report = try await comparison.during(search)
      } catch {
        // The difference ends the search, which may not have begun.
        guard case .differs(let difference) = comparison.outcome else { throw error }
        throw CommandError(.specificationFault, "\(file.path): \(model.name): \(difference)")
      }
      // One object is printed for each model, so that has to wait.
      if options.json.isSet { await comparison.wait() }
      guard case .differs(let difference) = comparison.outcome else { return (report, comparison) }
      report.differ(difference)
      return (report, nil)
    }
    var report = try await search()
    guard options.selfCheck, report.verdict != .inconclusive else { return (report, nil) }
    let (other, otherSubject) = try await runner.configure(model, values, .unoptimized)
    let unoptimized = try await check(model, values, other, otherSubject, by: runner)
    if let difference = report.difference(to: unoptimized) { report.differ(difference) }
    return (report, nil)
  }

  private func check(
    _ model: ModelRunner.Model, _ values: [(name: String, value: String)], _ program: URL, _ subject: Request.Subject,
    by runner: ModelRunner, draft: DraftSearch? = nil
  ) async throws -> Report {
    var request = options.request(model, of: file)
    if options.coverage.isSet {
      request.coverageCode = try await runner.configure(model, values, .ir).program.path
    }
    let search = ModelSearch(
      model: model, values: values, program: program, subject: subject, runner: runner, solver: options.solver,
      deadline: options.timeout.deadline, rankProcess: rankProcess, draft: draft)
    let found =
      try await options.reduce
      ? search.reduced(request, options.sieveUse, waits: options.analyzeFirst) : search.run(request, options.sieveUse)
    guard var report = found else { throw CommandError(.internalFault, "the compiled specification gave no report") }
    // The search has left it for the quantities.
    if let folder = options.checkpoint, report.markov != nil, report.verdict != .inconclusive,
      FileManager.default.fileExists(atPath: checkpointPath(in: folder))
    {
      try discardCheckpoint(in: folder)
    }
    if let fault = report.fault {
      report.fault = await runner.locate(fault, in: program)
    }
    try validateNames(report, of: model)
    return report
  }

  /// Whether the model has what `--witness` and `--scheduler` name.
  func validateNames(_ report: Report, of model: ModelRunner.Model) throws {
    for name in options.quantities.scheduler where !report.quantities.contains(where: { $0.name == name }) {
      throw CommandError(.usage, "--scheduler: \(model.name) has no quantity \"\(name)\"")
    }
    for name in options.witness where !report.properties.contains(where: { $0.name == name && $0.kind == .sometimes }) {
      throw CommandError(.usage, "--witness: \(model.name) has no Sometimes property \"\(name)\"")
    }
  }
}
