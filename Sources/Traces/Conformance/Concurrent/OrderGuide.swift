/// Advises a `CutSearch` which event to try first. The advice never affects the verdict.
///
/// The first choice is the order of the timestamps. When the search stalls, the guide asks `OrderRepair` for a longer
/// order. If that fails, the search starts over with four times the patience, in turn by `DemandOrder` and by the
/// earlier order, so that neither way can delay the other much.
final class OrderGuide {
  private static var maxRestarts: Int { 4 }
  /// How many further events one repair may order.
  private static var horizon: Int { 4_096 }
  /// A repair that gets stuck within this many events has not been worth its time.
  private static var minGain: Int { 64 }

  private let tracker: LogTracker
  private let events: ConcurrentEvents
  private let demand: DemandOrder
  private let firstPatience: Int
  @exclusivity(unchecked) private var restarts: Int = 0

  /// The order of the latest repair, and the level at which it begins.
  @exclusivity(unchecked) private var script: [LoggedEvent] = []
  @exclusivity(unchecked) private var scriptStart: Int = 0
  @exclusivity(unchecked) private var followsScript: Bool = false
  /// The deepest level that a repair has reached, and whether it could have gone on.
  @exclusivity(unchecked) private var repairedLevel: Int = -1
  @exclusivity(unchecked) private var mayContinue: Bool = false
  /// After each poor repair in a row, twice as many stalls pass without one.
  private var poorRepairs: Int = 0
  private var stallsUntilRepair: Int = 0
  private(set) var repairCount: Int = 0

  init(_ tracker: LogTracker, _ events: ConcurrentEvents, patience: Int) {
    self.tracker = tracker
    self.events = events
    firstPatience = patience
    demand = DemandOrder(tracker, events)
  }

  /// The number of search nodes without progress after which the search has stalled.
  var patience: Int { firstPatience << (2 * restarts) }

  /// Whether the search has used up an order that can be continued, or has tried many steps at a new dead end.
  func wantsRepair(at level: Int, after steps: Int) -> Bool {
    steps > 4 * firstPatience ? level > repairedLevel : mayContinue && level >= repairedLevel
  }

  /// Moves the most promising candidate to the front.
  func arrange(_ candidates: inout [LoggedEvent], in state: UnsafePointer<UInt64>, at cut: Cut, level: Int) {
    if followsScript, script.indices.contains(level - scriptStart),
      let index = candidates.firstIndex(where: { $0 === script[level - scriptStart] })
    {
      candidates.insert(candidates.remove(at: index), at: 0)
    } else if restarts % 2 == 1 {
      demand.arrange(&candidates, in: state, at: cut)
    }
  }

  /// Tries to make the search's longest order longer.
  ///
  /// - Parameter start: The level at which that order begins.
  /// - Returns: The number of its events that the better order keeps, or nil if there is none.
  func repair(from start: Int, to end: Int, _ longest: () -> EventSequence) -> Int? {
    repairedLevel = end
    mayContinue = false
    stallsUntilRepair -= 1
    guard stallsUntilRepair < 0 else { return nil }

    let old = longest()
    let new = OrderRepair(old, tracker, events).longestOrder(upTo: old.count + Self.horizon)
    let gain = new.events.count - old.count
    poorRepairs = new.isUnhindered || gain >= Self.minGain ? 0 : min(poorRepairs + 1, 20)
    stallsUntilRepair = 1 << poorRepairs - 1
    repairedLevel += max(0, gain)
    mayContinue = new.isUnhindered && gain == Self.horizon
    script = new.events
    scriptStart = start
    followsScript = gain > 0 || followsScript
    guard gain > 0 else { return nil }

    repairCount += 1
    return zip(old.events, script).prefix { $0 === $1 }.count
  }

  /// Returns whether the search should start over from its oldest level.
  func restart(stuckAt stuck: [LoggedEvent]) -> Bool {
    guard restarts < Self.maxRestarts else { return false }
    demand.learn(from: stuck)
    restarts += 1
    followsScript = restarts % 2 == 0
    return true
  }
}
