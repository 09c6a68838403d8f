import DistCheckKernel

/// The facts that a search has learned about `mayStop`. They determine how meaningful the verdict "no deadlock" is.
struct StoppingFacts: Equatable {
  /// Whether `mayStop` was false in some explored state. If not, the deadlock check could not have failed.
  var isRestricted: Bool = false
  /// Whether a checkpoint records a deadlock in which steps are enabled. Release 0.4.4 searched on after those.
  var hasPassedDeadlock: Bool = false

  mutating func add(_ other: StoppingFacts) {
    isRestricted = isRestricted || other.isRestricted
    hasPassedDeadlock = hasPassedDeadlock || other.hasPassedDeadlock
  }

  /// The search's verdict must be final.
  func add(to result: inout CheckResult, _ system: TransitionSystem) {
    // Also evaluate `mayStop` in the initial states, in case the search explored nothing or resumed from an old
    // checkpoint.
    let isRestricted =
      isRestricted
      || unlessFailing { system.initialStates.allSatisfy { state in evaluating { system.mayStop(state) } } } != true
    result.facts.mayStopEverywhere = !isRestricted

    guard hasPassedDeadlock, !system.mayStopAnywhere, result.verdict == .holds else { return }
    result.verdict = .violated
    result.properties[system.properties.count].verdict = .violated
    result.remarks.append(
      (system.actions[0].location, "the deadlock was found before the checkpoint; start a new search to see its trace"))
  }
}

// MARK: Between ranks, and in checkpoints

extension StoppingFacts {
  private static let notePrefix: String = "stopping="

  var numbers: [Int] { [isRestricted ? 1 : 0] + (hasPassedDeadlock ? [0, 0] : []) }

  init(numbers: [Int]) {
    isRestricted = numbers.first == 1
    hasPassedDeadlock = numbers.count == 3
  }

  var note: String { Self.notePrefix + numbers.map { "\($0)" }.joined(separator: ",") }

  /// Checkpoints of 0.4.1 and earlier have no such notes.
  init(notes: [String]) {
    let note = notes.last { $0.hasPrefix(Self.notePrefix) } ?? Self.notePrefix
    self.init(numbers: note.dropFirst(Self.notePrefix.count).split(separator: ",").compactMap { Int($0) })
  }
}
