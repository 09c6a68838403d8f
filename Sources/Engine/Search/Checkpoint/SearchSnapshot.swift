/// The content of a checkpoint of a breadth-first search, apart from the store and the spill.
struct SearchSnapshot {
  let depth: Int
  /// Totals since the search first began.
  let counters: SearchCounters
  /// For each property, the state that witnesses it, if one was found.
  let witnesses: [Position?]
  /// The threshold for the next periodic liveness check, or 0 if there are no temporal properties.
  let nextPeriodicCheck: Int
  /// The unexplored part of the current level. `next` has the states found so far for the next level.
  let frontier: Frontier
  let next: Frontier
  let kept: KeptLevels
}
