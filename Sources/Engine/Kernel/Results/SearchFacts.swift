/// The results that a `Report` copies unchanged from a `CheckResult`. Add new results here.
///
/// Existing public properties remain stored properties of both types. Forwarding them to this struct would cause
/// overlapping-access errors in code that reads one property while modifying another.
package struct SearchFacts: Equatable, Sendable {
  package var plan: [PlanEntry] = []
  /// Whether `mayStop` was true in every explored state, so that the deadlock check could not have failed.
  package var mayStopEverywhere: Bool = false
  /// The statistics of the transition cache, or nil if the search did not try to use it.
  package var tables: TableStatistics?
  /// The same for the step cache.
  package var stepCache: TableStatistics?
  /// Nil if the search did not try network sets.
  package var networkSets: NetworkSetStatistics?
  /// Whether the search ran flat code, and if not, why. Nil if the command did not consider a flat build.
  package var rewriting: Rewriting?
  /// The number of distinct states if messages are ignored. Set only by a search with any number of messages.
  package var coreCount: Int?
  /// The fields that the search reset in states where their values could no longer be read.
  package var deadFields: [String] = []
  /// The services and methods whose late requests the search dropped.
  package var droppedRequests: [String] = []
  /// The actions that the search merged into the preceding step.
  package var mergedSteps: [String] = []
  /// Whether the search served late requests (those whose caller has stopped waiting) immediately. If so, it has not
  /// explored the faults that could affect these requests while they are in flight.
  package var hasServedRequestsEarly: Bool = false
  /// The services and methods whose late requests were used for `Covering`. Includes "fault budget" if unused faults
  /// were used too.
  package var coveredFields: [String] = []
  /// Explanations of why the search gave up merging steps or covering states.
  package var callNotes: [String] = []
  /// The collection that seems to grow without bound, if a remark says so.
  package var growingField: String?
  /// Whether the search has set its own bounds because of that collection.
  package var isStoppedForGrowth: Bool = false
  package var ghosts: [GhostField] = []
  /// The `.fifo` networks whose links come from field names.
  package var links: [InferredLinks] = []
  /// The properties that have no verdict, because a behaviour leaves the state constraint before it has satisfied them.
  package var beyondConstraint: [String] = []
  /// Whether the model accepts such behaviours, and some property holds although steps were cut off.
  package var assumesConstraint: Bool = false
  package var lemmas: [String] = []
  /// The properties that the specification declares, and the model does not check.
  package var unselected: [String] = []
  /// Whether the search treated random draws as nondeterministic choices, or ignored rates.
  package var hasChance: Bool = false
  /// The name of the view that the verdict depends on, if any.
  package var view: String?
  package var fixedInputs: [FixedInput] = []
  /// The hidden inputs that the code can read, and that the model has not accepted.
  package var hiddenInputs: [HiddenInputUse] = []
  package var unfinishedWork: [SideWork.Unfinished] = []
  /// The time of all side work, if the run was long enough for that to be limited to a share.
  package var sideSeconds: Double?
  /// The scenario or replay token whose last state the search started from, if any.
  package var start: String?
  /// The fields that make the state space large, or nil if they were not analysed.
  package var size: SizeAnalysis?
  /// The numbers of states in the last complete levels of a breadth-first search that was stopped.
  package var lastLevels: [Int] = []

  package init() {}

  package var hasReducedCalls: Bool { !mergedSteps.isEmpty || !coveredFields.isEmpty }
}
