import DistCheckKernel

/// The counters and findings of a worker, and how far it has come in its block.
///
/// Its methods must not call the specification: the jump of an evaluation error could lose what they have changed.
struct WorkerState {
  /// The step of the work on a block, which tells after an evaluation error what has failed.
  enum Site {
    case none, choosing, expanding, flushing
    /// `mayStop` is evaluated in a state without steps.
    case stopping
    /// `mayStop` is evaluated in another state, for the `StoppingFacts`.
    case surveying
  }

  var cursor: FrontierCursor
  var findings: Findings
  var stopping: StoppingFacts = StoppingFacts()
  let coverage: UnsafeMutablePointer<ActionCoverage>
  /// By action: 1, or 0 if a state in which only it is enabled is a deadlock.
  let weights: UnsafeMutablePointer<Int>
  var generatedStates = 0
  var statesOutsideConstraint = 0
  /// Those of them that the sieve or the tables have only counted.
  var skippedStates = 0
  /// Summed over all workers and ranks for the result. A checkpoint does not hold them.
  var statistics: SearchStatistics = SearchStatistics()
  /// States that this worker has inserted, and states whose successors it has generated.
  var storedStates = 0
  var exploredStates = 0
  /// The `sometimes` properties that had no witness when the level began.
  var goals: [PropertyChecks.StateCheck] = []
  /// States that all workers had stored when the level began.
  var storedBefore = 0

  // The block in work.
  var site = Site.none
  /// The depth of its sources; 0 while the initial states are added.
  var depth = 0
  var sourceCount = 0
  /// Whether the keys of the store are those for which the memos of the sources were written.
  var hasMemos = true
  /// The next instances to run: those of this action, for this source, from this ordinal on.
  var action = 0
  var source = 0
  var ordinal = 0
  /// Instances of this action taken for this source so far.
  var taken = 0
  /// Successors and runs gathered.
  var count = 0
  var runCount = 0
  /// Successors that are the same as a new state of the block.
  var repeatCount = 0
  /// Whether the gathered successors are packed, and their step properties are checked.
  var isPrepared = false
  /// Whether the block says which successors the constraint excludes.
  var knowsExcluded = false
  /// Whether the store must grow before this worker can go on.
  var wantsRoom = false
  /// Whether successors were left out because a bound was reached, or the search was stopped: they are not found again.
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

  /// Takes note of successors that were just written behind the others.
  @inline(__always)
  mutating func keep(_ added: Int, of source: Int, in block: SuccessorBlock) {
    if added == 0 { return }
    count &+= added
    block.runs[runCount] = SuccessorRun(end: count, source: source, action: action)
    runCount &+= 1
    taken &+= added
  }

  /// Goes on to the next source, after every instance of the action was tried for this one.
  @inline(__always)
  mutating func finishSource(in block: SuccessorBlock) {
    if taken > 0 {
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
