import DistCheckKernel

/// The nodes of a `CutSearch` whose cuts have the same number of events.
final class CutLevel {
  struct Task {
    var node: Int32
    /// The process whose event was taken first; -1 for a node that was not expanded yet.
    var first: Int32 = -1
  }

  /// Each node is stored as a state followed by a cut.
  let nodes: StateSet
  /// For each node, the one in the level before from which it was reached.
  @exclusivity(unchecked) var parents: [Int32] = []
  @exclusivity(unchecked) var open: [Task] = []
  /// The nodes at which some event orders were skipped, because the events appeared to commute.
  @exclusivity(unchecked) var deferred: [Int32] = []
  /// The nodes that were not opened, because hidden steps lead to them from other nodes with the same cut.
  @exclusivity(unchecked) var covered: [Int32] = []
  /// For each node whose behaviour violates a property, the event that caused the violation and the search level after
  /// that event.
  @exclusivity(unchecked) var breaks: [Int: (event: LoggedEvent?, level: Int)] = [:]

  init(_ nodes: StateSet) { self.nodes = nodes }

  /// The first node that violates no property.
  var firstSound: Int? { (0..<nodes.count).first { !nodes.note($0).isBroken } }

  func removeAll() {
    nodes.removeAll()
    parents.removeAll(keepingCapacity: true)
    open.removeAll(keepingCapacity: true)
    deferred.removeAll(keepingCapacity: true)
    covered.removeAll(keepingCapacity: true)
    if !breaks.isEmpty { breaks = [:] }
  }
}
