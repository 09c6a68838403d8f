import DistCheckDriver
import DistCheckMessages

/// How long a `Trial` may search in the unoptimised build.
enum Patience: Sendable {
  /// Until this build, which is being compiled on another core, is nearly ready.
  case untilOptimized(Build)
  /// For this long in total, because the optimised build does not start before the trial ends.
  case limited(Duration)

  struct Situation: Sendable {
    /// The count includes the running search.
    var searchesLeft: Int = 1
    /// Whether the optimised build is ready.
    var isOvertaken: Bool = false
    /// The time of the searches that have ended.
    private(set) var spent: Duration = .zero
    /// What the running search has said about itself.
    private(set) var hardlyRunsCode: Bool = false
    private(set) var isNearlyDone: Bool = false

    mutating func note(_ progress: Event.SearchProgress) {
      isNearlyDone = progress.isNearlyDone
      if !isNearlyDone { hardlyRunsCode = progress.hardlyRunsCode }
    }

    mutating func endSearch(after time: Duration) {
      spent += time
      hardlyRunsCode = false
      isNearlyDone = false
    }
  }

  /// The time for a trial while the other cores have other work to do.
  static let briefTime: Duration = .seconds(1)
  /// Searches that seem to need longer than this when the Swift compiler emits its IR are unlikely to finish before the
  /// optimised build is ready.
  static let hopelessTime: Duration = .milliseconds(2_500)
  /// If the waiting searches seem to need longer than this, the idle core is better spent on their comparisons, however
  /// long the Swift compiler takes.
  private static let hopelessTimeOfQueue: Duration = .seconds(8)
  /// A search that remembers nearly all of its steps would be no faster in the optimised build, so it may go on for this
  /// long. Beyond that, the user needs the progress and the partial results that only the final search gives.
  private static let timeForRememberedSteps: Duration = .seconds(20)

  /// - Parameters:
  ///   - time: How long the running search has taken.
  ///   - hasIR: Whether the Swift compiler has finished its part of a build.
  func isOver(after time: Duration, in situation: Situation, hasIR: (Build) -> Bool) -> Bool {
    if situation.hardlyRunsCode && time < Self.timeForRememberedSteps { return false }
    // The optimised build would have to repeat the whole search.
    if situation.isNearlyDone && time < Self.hopelessTime { return false }

    switch self {
    case .limited(let limit): return situation.spent + time > limit
    case .untilOptimized(let build):
      let waiting: Duration = time * (situation.searchesLeft - 1)
      return situation.isOvertaken || waiting > Self.hopelessTimeOfQueue
        || time + waiting > Self.hopelessTime && hasIR(build)
    }
  }
}
