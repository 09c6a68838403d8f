/// How much a search has used the transition tables.
package struct TableStatistics: Equatable, Sendable {
  /// The number of explored states whose successors came from the tables.
  package var states = 0
  /// The number of rows that were looked up. `rows` counts those for which the compiled code had to run.
  package var lookups = 0
  package var rows = 0
  /// The number of values that have been numbered, over all parts of a state.
  package var values = 0
  /// The actions that were left to the compiled code, and the properties that could not be traced.
  package var direct: [String] = []
  /// Why the search continued without the tables, or nil if it used them to the end.
  package var givenUp: Reason?
  /// An explanation for the user of why the tables are `unfit`.
  package var obstacle: String?

  package enum Reason: String, Sendable {
    /// Too few rows were used twice.
    case slow
    /// The specification has called code that cannot be traced, or a part has more values than there are numbers.
    case unfit
  }

  package init() {}

  /// The statistics of tables that could not be used at all.
  package init(obstacle: String) {
    givenUp = .unfit
    self.obstacle = obstacle
  }
}
