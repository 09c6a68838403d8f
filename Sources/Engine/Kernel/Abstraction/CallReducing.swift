/// Reduces the search of a program that calls services. It merges each step that other processes cannot observe into
/// the preceding step, and sets up `Covering`, which lets the search skip redundant states.
///
/// Both reductions depend on what the specification observes, which the search finds out while it runs.
package protocol CallReducing: Abstraction {
  /// False once step merging and covering have both been turned off. The abstraction then changes nothing.
  var isActive: Bool { get }

  /// Whether an assumption of the last search has turned out to be false, so that the search has to start again.
  var isOutdated: Bool { get }

  /// Turns off the rules that can move a violation to a greater depth, where a depth limit would hide it.
  func keepPathsShort()
}

/// The parts of a state that can only allow more behaviours: late requests and the unused fault budget. (A request is
/// late if its caller has stopped waiting.) They rule nothing out, because a late request need not arrive and a fault
/// need not happen.
///
/// One state *covers* another if it has all the other's late requests, has used no more faults, and is equal otherwise.
/// It can then take every step that the other can, and the successors cover each other in the same way (Finkel and
/// Schnoebelen, "Well-structured transition systems everywhere!", 2001).
package struct Covering {
  /// The requests of the unordered services whose messages no code inspects.
  package let lists: [RequestList]
  /// The offsets of the fault budget's counters.
  package let faultCounts: Range<Int>

  package init(lists: [RequestList], faultCounts: Range<Int>) {
    self.lists = lists
    self.faultCounts = faultCounts
  }
}
