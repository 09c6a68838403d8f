import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation

/// Runs the analysis for a reduced search in a separate process, alongside a plain search, and caches its result.
///
/// The analysis takes seconds, and many models gain nothing from it, so the search starts without waiting for it. The
/// reduced search takes over only if the analysis finds a possible reduction while the plain search is still running.
struct ReductionAnalysis: Sendable {
  /// The model in the optimised build.
  private let compiled: CompiledModel

  /// How long to wait for the analysis after a quick search, so that even a small model's report shows the reduction.
  private static let grace = Duration.seconds(1)

  init(of compiled: CompiledModel) { self.compiled = compiled }

  var path: String {
    CacheEntry.file(CacheEntry.reductionPrefix, about: compiled, compiled.subject.start).path
  }

  private var stored: ReductionSummary? {
    let line = FileManager.default.contents(atPath: path)?.prefix { $0 != UInt8(ascii: "\n") }
    return line.flatMap { try? JSON(parsing: String(decoding: $0, as: UTF8.self))?.decoded(as: ReductionSummary.self) }
  }

  private enum Arrival {
    case report(Report)
    case analysis(Result<ReductionSummary, CommandError>)
    case endOfGrace
    case endOfTime
  }

  /// Runs a plain search alongside the analysis.
  ///
  /// - Returns: The plain search's report, which says why the search was not reduced.
  /// - Throws: `Attempt.Reason.analysisFinished` if a reduced search should take over.
  func beside(
    usesSymmetry: Bool, timeout: Duration?, _ search: @escaping @Sendable () async throws -> Report
  ) async throws -> Report {
    let start = ContinuousClock.now
    func retry() -> Attempt.Reason { .analysisFinished(after: .now - start) }

    let plan = SearchPlan(RequestedFeatures(demanding: usesSymmetry ? [.symmetry, .deadFields] : [.deadFields]))
    func gains(_ summary: ReductionSummary) -> Bool {
      summary.leavesOutSteps || summary.leavesOutValues && plan.isOn(.deadFields)
    }

    var analysis: Result<ReductionSummary, CommandError>? = stored.flatMap { $0.isFinal ? .success($0) : nil }
    if case .success(let summary)? = analysis, gains(summary) { throw retry() }
    return try await withThrowingTaskGroup(of: Arrival.self) { group in
      defer { group.cancelAll() }
      group.addTask { .report(try await search()) }
      if analysis == nil {
        group.addTask { .analysis(await analyze()) }
        group.addTask {
          try await Task.sleep(for: Self.grace)
          return .endOfGrace
        }
        if let timeout {
          group.addTask {
            try await Task.sleep(for: timeout)
            return .endOfTime
          }
        }
      }

      var found: Report?
      var isLate = false
      var isOver = false
      while let arrival = try await group.next() {
        switch arrival {
        case .report(let report) where report.verdict == .violated: return report
        case .report(let report): found = report
        case .analysis(.success(let summary)) where gains(summary) && Interrupts.count == 0 && !isOver:
          throw retry()
        case .analysis(let result): analysis = result
        case .endOfGrace: isLate = true
        case .endOfTime: isOver = true
        }
        guard var report = found, analysis != nil || isOver || isLate && !report.mayGainByReduction else { continue }
        report.reductionNotes = Self.notes(on: analysis, plan)
        return report
      }
      throw CommandError.noReport
    }
  }

  private static func notes(on analysis: Result<ReductionSummary, CommandError>?, _ plan: SearchPlan) -> [String] {
    switch analysis {
    case nil: ["the search ended before the analysis did; pass --analyze-first to wait for it, which can take minutes"]
    case .failure(let error)?: ["not applied: \(error.reason.replacing("--reduce: ", with: ""))"]
    case .success(let summary)?:
      [
        (summary.leavesOutValues ? plan.note(on: .deadFields) : nil)
          ?? "not applied, because it would save too few states"
      ]
        + summary.shortfalls
    }
  }

  private func analyze() async -> Result<ReductionSummary, CommandError> {
    do {
      let code = try await compiled.code(.background)
      let isDone = try await compiled.analyze(.analyze(compiled.subject, code: code, path: path), role: .background)
      guard isDone, let stored else { throw CommandError(.inconclusive, "the analysis was interrupted") }
      return .success(stored)
    } catch { return .failure(CommandError(error)) }
  }
}

extension Report {
  /// Whether a reduced search might succeed where this one did not, because this one hit a bound or a full container.
  fileprivate var mayGainByReduction: Bool {
    verdict == .specificationError || stopReason?.isExtentBound == true || stopReason == .memory
  }
}
