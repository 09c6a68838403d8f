import DistCheckDriver
import DistCheckReporting
import DistCheckSystem
import Foundation
import Synchronization

/// The comparisons between optimised and unoptimised builds that a command has started. They run in the background while
/// the searches continue, with a low priority and at most one on each core.
final class Comparisons: @unchecked Sendable {
  final class Entry: @unchecked Sendable {
    enum Outcome {
      case agreed
      case differs(String)
      case failed(CommandError)
    }

    fileprivate var subject: String = ""
    fileprivate let lock = NSLock()
    fileprivate var done: Outcome?
    fileprivate var isSearching = false
    fileprivate var task: Task<Void, Never>?
    /// The report that was shown before the outcome was known.
    var shown: (report: Report, context: RunEvent.Context)?

    /// The result of the comparison, or nil until it has finished.
    var outcome: Outcome? { lock.withLock { done } }

    /// Whether the comparison was completed, and has neither failed nor been interrupted.
    var isDone: Bool {
      switch outcome {
      case .agreed, .differs: true
      case .failed, nil: false
      }
    }

    func wait() async { await task?.value }

    /// Runs the search of the model, and stops it as soon as a difference is found.
    func during<Result>(_ search: () async throws -> Result) async rethrows -> Result {
      lock.withLock { isSearching = true }
      defer { lock.withLock { isSearching = false } }
      return try await search()
    }

    fileprivate func finish(_ outcome: Outcome) {
      lock.withLock {
        done = outcome
        if case .differs = outcome, isSearching { Interrupts.stopProgram() }
      }
    }
  }

  private var subjects: Set<String> = []
  /// The error of each file whose comparison has failed. It is kept because further comparisons of that file would fail
  /// too.
  private let failures: Mutex<[String: CommandError]> = Mutex([:])
  private(set) var entries: [Entry] = []

  /// Starts a comparison. Returns nil if an earlier run has already done it, or if one has been started for the same
  /// program and model, even with different constants.
  func begin(_ compiled: CompiledModel) -> Entry? {
    let comparison = OptimizerCheck(compiled: compiled)
    guard !comparison.wasDone, subjects.insert(comparison.identity).inserted else { return nil }
    let entry = Entry()
    entry.subject = comparison.identity
    let before = entries.dropLast(Machine.processors - 1).last
    entries.append(entry)
    entry.task = Task(executorPreference: .largeStacks) { [self] in
      await before?.wait()
      guard !Task.isCancelled, Interrupts.count == 0 else { return }
      let outcome = await outcome(of: comparison)
      if !Task.isCancelled { entry.finish(outcome) }
    }
    return entry
  }

  private func outcome(of comparison: OptimizerCheck) async -> Entry.Outcome {
    let path = comparison.compiled.runner.file.path
    if let failure = failures.withLock({ $0[path] }) { return .failed(failure) }
    do {
      return try await comparison.difference().map { .differs($0) } ?? .agreed
    } catch {
      failures.withLock { $0[path] = CommandError(error) }
      return .failed(CommandError(error))
    }
  }

  /// Drops a finished comparison of a program whose results are not used.
  func forget(_ entry: Entry) {
    entries.removeAll { $0 === entry }
    subjects.remove(entry.subject)
  }

  func finish() async {
    for entry in entries { await entry.wait() }
  }

  func stop() async {
    for entry in entries { entry.task?.cancel() }
    await finish()
  }
}
