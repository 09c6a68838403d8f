import DistCheckKernel

/// The facts that a search has learned about `mayStop`. They determine how meaningful the verdict "no deadlock" is.
struct StoppingFacts: Equatable {
  /// A state in which the system may not stop, and whose enabled steps all change nothing.
  ///
  /// Such a state is not a deadlock, but the system never leaves it.
  struct Stall: Comparable {
    var depth: Int
    /// The first action that is enabled in the state.
    var action: Int

    static func < (left: Stall, right: Stall) -> Bool { (left.depth, left.action) < (right.depth, right.action) }
  }

  /// Whether `mayStop` was false in some explored state. If not, the deadlock check could not have failed.
  var isRestricted: Bool = false
  /// The first hidden deadlock in sort order. Using that order makes the report independent of thread timing.
  var stall: Stall?

  @inline(__always)
  func seeksStalls(atDepth depth: Int) -> Bool { depth <= stall?.depth ?? .max }

  mutating func add(_ other: StoppingFacts) {
    isRestricted = isRestricted || other.isRestricted
    guard let found = other.stall else { return }
    stall = min(found, stall ?? found)
  }

  /// The search's verdict must be final.
  func add(to result: inout CheckResult, _ system: TransitionSystem) {
    // Also evaluate `mayStop` in the initial states, in case the search explored nothing or resumed from an old
    // checkpoint.
    let isRestricted =
      isRestricted
      || unlessFailing { system.initialStates.allSatisfy { state in evaluating { system.mayStop(state) } } } != true
    result.facts.mayStopEverywhere = !isRestricted

    guard let stall, result.verdict == .holds else { return }
    result.hiddenDeadlock = HiddenDeadlock(enabling: system.actions[stall.action])
  }
}

// MARK: Between ranks, and in checkpoints

extension StoppingFacts {
  private static let notePrefix: String = "stopping="

  var numbers: [Int] { [isRestricted ? 1 : 0] + (stall.map { [$0.depth, $0.action] } ?? []) }

  init(numbers: [Int]) {
    isRestricted = numbers.first == 1
    if numbers.count == 3 { stall = Stall(depth: numbers[1], action: numbers[2]) }
  }

  var note: String { Self.notePrefix + numbers.map { "\($0)" }.joined(separator: ",") }

  /// Checkpoints of 0.4.1 and earlier have no such notes.
  init(notes: [String], of system: TransitionSystem) {
    let note = notes.last { $0.hasPrefix(Self.notePrefix) } ?? Self.notePrefix
    self.init(numbers: note.dropFirst(Self.notePrefix.count).split(separator: ",").compactMap { Int($0) })
    if let action = stall?.action, !system.actions.indices.contains(action) { stall = nil }
  }
}
