/// How much the threads of a search held each other up. After resuming from a checkpoint, only the resumed part counts.
package struct Contention: Equatable, Sendable {
  /// The number of times that all threads were synchronised, either to explore a level or to reorganise the store.
  package var meetings: Int
  /// The time in which threads had no work, added up over all of them.
  package var idleSeconds: Double
  /// The time in which one thread worked alone. More threads do not shorten it.
  package var serialSeconds: Double
  /// How often a thread tried to write to a table slot and found it already taken.
  package var lostExchanges: Int

  package init(meetings: Int, idleSeconds: Double, serialSeconds: Double, lostExchanges: Int) {
    self.meetings = meetings
    self.idleSeconds = idleSeconds
    self.serialSeconds = serialSeconds
    self.lostExchanges = lostExchanges
  }
}
