/// How much the tables of transitions have served a search.
package struct TableStatistics: Equatable, Sendable {
  /// Explored states whose successors came from the tables.
  package var states = 0
  /// Rows that were looked up, and rows for which the compiled code had to run.
  package var lookups = 0
  package var rows = 0
  /// Values of all parts of a state that have got a number.
  package var values = 0
  /// The actions that were left to the compiled code, and the properties that could not be traced.
  package var direct: [String] = []
  /// Why the search has gone on without the tables; nil if it has used them to its end.
  package var givenUp: Reason?
  /// For the user, why the tables are `unfit`.
  package var obstacle: String?

  package enum Reason: String, Sendable {
    /// Too few rows were used twice.
    case slow
    /// The specification has called code that cannot be traced, or a part has more values than there are numbers.
    case unfit
  }

  package init() {}

  /// Of tables that could not begin.
  package init(obstacle: String) {
    givenUp = .unfit
    self.obstacle = obstacle
  }
}
