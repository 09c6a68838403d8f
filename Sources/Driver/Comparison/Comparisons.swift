import DistCheckReporting
import Foundation

/// The comparisons of builds that a command has begun: in the background while searches run, one at a time.
package final class Comparisons: @unchecked Sendable {
  /// One of them, and what has come of it.
  package final class Entry: @unchecked Sendable {
    package enum Outcome {
      case agreed
      case differs(String)
      case failed(CommandError)
    }

    fileprivate let lock = NSLock()
    fileprivate var done: Outcome?
    fileprivate var isSearching = false
    fileprivate var task: Task<Void, Never>?
    /// The report that was shown before the outcome was known.
    package var shown: Report?

    /// nil while it is not known.
    package var outcome: Outcome? { lock.withLock { done } }

    /// Whether it has come to its end, not to a signal.
    package var isDone: Bool {
      switch outcome {
      case .agreed, .differs: true
      case .failed, nil: false
      }
    }

    package func wait() async { await task?.value }

    /// Ends the search of the model as soon as a difference is known.
    package func during(_ search: () async throws -> Report) async rethrows -> Report {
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
  /// Files of which a comparison has failed: the next would, too. Only the comparison at work touches it.
  private var failures: [String: CommandError] = [:]
  package private(set) var entries: [Entry] = []

  package init() {}

  /// Begins a comparison, unless it was done before, or for the same program and model with other constants.
  package func begin(_ comparison: BuildComparison) -> Entry? {
    guard !comparison.wasDone, subjects.insert(comparison.identity).inserted else { return nil }
    let (entry, before) = (Entry(), entries.last)
    entries.append(entry)
    entry.task = Task {
      await before?.wait()
      guard !Task.isCancelled, Interrupts.count == 0 else { return }
      let outcome = await outcome(of: comparison)
      if !Task.isCancelled { entry.finish(outcome) }
    }
    return entry
  }

  private func outcome(of comparison: BuildComparison) async -> Entry.Outcome {
    let path = comparison.runner.file.path
    if let failure = failures[path] { return .failed(failure) }
    do {
      return try await comparison.difference().map { .differs($0) } ?? .agreed
    } catch {
      failures[path] = CommandError(error)
      return .failed(CommandError(error))
    }
  }

  /// Waits for all.
  package func finish() async { await entries.last?.wait() }

  /// Ends what is under way.
  package func stop() async {
    for entry in entries { entry.task?.cancel() }
    await finish()
  }
}
