import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation
import Synchronization

/// Runs requests in the unoptimised build without showing anything, and abandons them once waiting no longer pays.
final class Trial: Sendable {
  private let patience: Patience
  private let runner: ModelRunner
  private let situation: Mutex<Patience.Situation> = Mutex(Patience.Situation())
  private let printed: Mutex<String?> = Mutex(nil)

  init(_ patience: Patience, in runner: ModelRunner) {
    self.patience = patience
    self.runner = runner
  }

  /// The count includes the next search.
  func expect(searches count: Int) { situation.withLock { $0.searchesLeft = count } }

  func overtake() { situation.withLock { $0.isOvertaken = true } }

  /// Whether the command is only waiting for the compiler.
  var hasIdleCore: Bool { if case .limited = patience { false } else { !situation.withLock { $0.isOvertaken } } }

  /// What the specification has printed during the latest search.
  func takePrinted() -> String { printed.withLock { $0.take() } ?? "" }

  /// The events that list the models of a program. There are none if the specification prints anything meanwhile.
  func listing(of program: URL) async -> [Event] {
    guard let answer = await answer(of: program, to: .list), answer.printed.isEmpty else { return [] }
    return answer.events
  }

  /// - Throws: `Attempt.Reason.needsOptimizedBuild` if the search has to be repeated, for example after a timeout or an
  ///   evaluation error.
  func report(on request: Request.Check, of compiled: CompiledModel) async throws -> Report {
    let answer = await answer(of: compiled.program, to: .check(compiled.subject, request), title: compiled.title)
    printed.withLock { $0 = $0 ?? answer?.printed }
    guard let report = answer?.events.report else { throw Attempt.Reason.needsOptimizedBuild }
    guard request.schedules == nil else { return report }

    let isStopped = [.timeout, .interrupt].contains(report.markov?.stopReason ?? report.stopReason)
    let isAtBound = report.stopReason?.isExtentBound == true
    guard report.fault == nil, !isStopped, report.verdict != .inconclusive || isAtBound else {
      throw Attempt.Reason.needsOptimizedBuild
    }
    return report
  }

  private func answer(of program: URL, to task: Request.Task, title: String = "") async -> SpecificationProcess.Answer?
  {
    let start = ContinuousClock.now
    defer { situation.withLock { $0.endSearch(after: .now - start) } }
    let process = SpecificationProcess(program: program, subject: "", role: hasIdleCore ? .background : .disposable)
    let answer = await cancelling(once: { [self] in isOver(after: .now - start) }) { [self] in
      try? await process.run(runner.file.path, task) { [self] event in
        guard case .searched(let progress) = event else { return }
        situation.withLock { $0.note(progress) }
        if let warning = progress.warning { ModelSearch.warnOnce(warning, about: title) }
      }
    }
    return answer?.ending == .done ? answer : nil
  }

  private func isOver(after time: Duration) -> Bool {
    patience.isOver(after: time, in: situation.withLock { $0 }, hasIR: runner.builds.hasIR)
  }
}
