/// The results that a `Report` takes over from a `CheckResult` as they are. A new result belongs here.
///
/// The released members stay stored in both types. If they were forwarded, a program could no longer read one while it changes another.
package struct SearchFacts: Equatable, Sendable {
  /// The decisions of the search's `SearchPlan`.
  package var plan: [PlanEntry] = []
  package var statistics: SearchStatistics = SearchStatistics()
  /// Whether `mayStop` was true in every explored state, so that the deadlock check could not have failed.
  package var mayStopEverywhere: Bool = false
  /// Nil if the search has not tried tables of transitions.
  package var tables: TableStatistics?
  /// After a search with any number of messages, the number of states that differ in more than their messages.
  package var coreCount: Int?
  /// The fields that the search has reset where they were dead.
  package var deadFields: [String] = []
  /// The networks whose dead messages it has received at once.
  package var deadMessages: [String] = []
  /// The services and methods of which it has dropped late requests.
  package var droppedRequests: [String] = []
  /// The actions that it has taken together with the step before them.
  package var mergedSteps: [String] = []
  /// The services and methods by whose late requests it has covered states, and "fault budget" if that was used too.
  package var coveredFields: [String] = []
  /// Sentences that say why it has given up merging or covering.
  package var callNotes: [String] = []
  package var ghosts: [GhostField] = []
  package var lemmas: [String] = []
  /// The properties that the specification declares, and the model does not check.
  package var unselected: [String] = []
  /// Whether draws were treated as choices, or rates left out.
  package var hasChance: Bool = false
  /// The view on which the verdict rests.
  package var view: String?
  /// The scenario or the token at whose end the search began.
  package var start: String?
  /// The fields that make the state space large, if that was looked into.
  package var size: SizeAnalysis?

  package init() {}

  /// Whether the search has merged steps or covered states.
  package var hasReducedCalls: Bool { !mergedSteps.isEmpty || !coveredFields.isEmpty }
}
