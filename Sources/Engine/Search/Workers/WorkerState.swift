import DistCheckKernel

/// A worker's counters and findings, and its position in the current block.
///
/// These methods must not call the specification, because the jump after an evaluation error could lose their changes.
struct WorkerState {
  /// The phase of the work on a block. After an evaluation error, it shows which evaluation failed.
  enum Site {
    case none, choosing, expanding, flushing
    /// `mayStop` is evaluated in a state without steps.
    case stopping
    /// `mayStop` is evaluated in a state that has steps, only to gather the `StoppingFacts`.
    case surveying
  }

  var cursor: FrontierCursor
  var findings: Findings
  var stopping: StoppingFacts = StoppingFacts()
  let coverage: UnsafeMutablePointer<ActionCoverage>
  /// For each action, 1 if it counts as a step in the deadlock check, and 0 if it does not (a crash).
  let weights: UnsafeMutablePointer<Int>
  var generatedStates = 0
  var statesOutsideConstraint = 0
  /// The number of successors outside the constraint that the transition cache counted without generating them.
  var skippedStates = 0
  /// The number of states that this worker has inserted, and the number whose successors it has generated.
  var storedStates = 0
  var exploredStates = 0
  /// The `sometimes` properties that had no witness when the level began.
  var goals: [PropertyChecks.StateCheck] = []
  /// The number of states that all workers had stored when the level began.
  var storedBefore = 0

  // The following fields describe the current block.
  var site = Site.none
  /// The depth of the block's source states, or 0 while the initial states are being added.
  var depth = 0
  var sourceCount = 0
  /// Whether the cached encodings of the source states are still valid for the store's current keys.
  var hasMemos = true
  /// The action, source state and ordinal of the next instance to run.
  var action = 0
  var source = 0
  var ordinal = 0
  /// The number of successors that the current action has produced so far from the current source state.
  var taken = 0
  var count = 0
  var runCount = 0
  /// The number of successors that duplicate a new state in the same block.
  var repeatCount = 0
  /// Whether the gathered successors are packed, and their step properties are checked.
  var isPrepared = false
  /// Whether `block.isExcluded` says which successors the state constraint excludes.
  var knowsExcluded = false
  var wantsRoom = false
  /// Whether successors were dropped because the search reached a bound or was stopped. A search resumed from a
  /// checkpoint would miss those successors.
  var hasOmitted = false
  /// The name of the part of the specification whose evaluation had not ended when the search was stopped.
  var unfinished: String?

  @inline(__always)
  mutating func clearSuccessors() {
    count = 0
    runCount = 0
    isPrepared = false
    knowsExcluded = false
  }

  @inline(__always)
  mutating func keep(_ added: Int, of source: Int, in block: SuccessorBlock) {
    if added == 0 { return }
    assert(added > 0 && count + added <= block.capacity && runCount < block.capacity)
    count &+= added
    block.runs[runCount] = SuccessorRun(end: count, source: source, action: action)
    runCount &+= 1
    taken &+= added
  }

  /// Moves to the next source state, once every instance of the action has been tried for the current one.
  @inline(__always)
  mutating func finishSource(in block: SuccessorBlock) {
    if taken > 0 {
      assert(source >= 0 && source < SuccessorBlock.sourceLimit)
      block.successorCounts[source] &+= weights[action]
      coverage[action].enabled &+= 1
      coverage[action].taken &+= taken
      generatedStates &+= taken
      taken = 0
    }
    ordinal = 0
    source &+= 1
  }
}
