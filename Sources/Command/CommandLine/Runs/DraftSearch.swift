import DistCheckDriver
import DistCheckMessages
import Synchronization

/// Decides whether a search stays with the draft.
///
/// With tables, a draft searches as fast as the optimised build. Without them it takes two to three times as long, and has no sieve.
final class DraftSearch: Sendable {
  /// How long a search may run the draft's code before the optimised build is begun. That takes several seconds.
  private static let patience = 1.5

  /// By the clock of the search.
  private let seconds = Mutex((reported: 0.0, inCode: 0.0))

  var needsOptimizedBuild: Bool { seconds.withLock { $0.inCode >= Self.patience } }

  func note(_ progress: Event.SearchProgress) {
    seconds.withLock {
      if progress.runsCode { $0.inCode += max(0, progress.seconds - $0.reported) }
      $0.reported = progress.seconds
    }
  }

  /// Runs a search, which has to `note` its progress.
  ///
  /// - Parameter optimize: Makes the optimised build.
  /// - Returns: Nil if that build is ready first.
  func run<Result>(
    _ search: () async throws -> Result, optimize: @escaping @Sendable () async throws -> Void
  ) async throws -> Result? {
    let rival = Task {
      while !needsOptimizedBuild { try await Task.sleep(for: .milliseconds(100)) }
      try await optimize()
      try Task.checkCancellation()
      Interrupts.stopProgram()
    }
    let outcome: Swift.Result<Result, any Error>
    do { outcome = .success(try await search()) } catch { outcome = .failure(error) }
    rival.cancel()
    if case .success = await rival.result, Interrupts.count == 0 { return nil }
    return try outcome.get()
  }
}
