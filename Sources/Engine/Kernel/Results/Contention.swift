/// How much the threads of a search were in each other's way. After a resumption, only what happened since then.
public struct Contention: Equatable, Sendable {
  /// How often all threads were woken and waited for: for a level, or to change the store.
  public var meetings: Int
  /// The time in which threads had no work, added up over all of them.
  public var idleSeconds: Double
  /// The time in which one thread worked alone. More threads do not shorten it.
  public var serialSeconds: Double
  /// How often a thread was about to write to a slot of a table, and found that it was taken.
  public var lostExchanges: Int

  package init(meetings: Int, idleSeconds: Double, serialSeconds: Double, lostExchanges: Int) {
    self.meetings = meetings
    self.idleSeconds = idleSeconds
    self.serialSeconds = serialSeconds
    self.lostExchanges = lostExchanges
  }
}
