import DistCheckRuntime

/// The states that one pass has found: a set of lists for each core.
final class ReachedSets {
  struct Sets: BitwiseCopyable {
    fileprivate(set) var reached: Diagram
    /// The lists whose steps have been taken.
    var explored: Diagram
    /// The lists that have been found for the next level.
    var next: Diagram
  }

  /// The number of reached states, or `UInt64.max` if there are more.
  private(set) var stateCount: UInt64 = 0
  private(set) var coreCount: Int = 0
  private var sets: PagedList<Sets>
  private let diagrams: Diagrams

  init(_ diagrams: Diagrams, maxBytes: Int) throws(OutOfMemory) {
    sets = try PagedList(maxBytes: maxBytes)
    self.diagrams = diagrams
  }

  deinit { sets.deallocate() }

  var byteCount: Int { sets.byteCount }
  /// Some of these cores may have no state within the state constraint.
  var cores: Range<Int> { 0..<sets.count }

  @inline(__always)
  subscript(core: Int) -> Sets {
    unsafeAddress {
      sets.grow(to: core &+ 1)
      return UnsafePointer(sets.base + core)
    }
    unsafeMutableAddress {
      sets.grow(to: core &+ 1)
      return sets.base + core
    }
  }

  /// Returns whether any of the lists is new.
  @discardableResult
  func add(_ set: Diagram, to core: Int) -> Bool {
    let old = self[core].reached
    let new = diagrams.union(old, set)
    guard new != old && !diagrams.isAborted else { return false }
    self[core].reached = new
    stateCount = stateCount.saturatingSum(diagrams[new].count &- diagrams[old].count)
    if old.isEmpty { coreCount &+= 1 }
    return true
  }

  /// Returns the lists that the core had.
  func remove(_ core: Int) -> Diagram {
    let old = exchange(&self[core], with: Sets(reached: .empty, explored: .empty, next: .empty)).reached
    if stateCount != .max { stateCount -= diagrams[old].count }
    if !old.isEmpty { coreCount -= 1 }
    return old
  }

  func removeAll() {
    sets.truncate(to: 0)
    stateCount = 0
    coreCount = 0
  }

  var unexploredCount: UInt64 {
    cores.reduce(0) { $0.saturatingSum(diagrams[sets[$1].reached].count &- diagrams[sets[$1].explored].count) }
  }

  func forEachRoot(_ body: (inout Diagram) -> Void) {
    for core in cores {
      body(&sets[core].reached)
      body(&sets[core].explored)
      body(&sets[core].next)
    }
  }
}

/// One order in which to find all reachable states.
protocol SetPass: AnyObject {
  var judge: SetJudge { get }
  var isFinished: Bool { get }

  /// Returns whether the state is within the state constraint.
  func addInitial(_ set: Diagram, to core: Int) -> Bool

  /// Explores the states of one core.
  func advance()
}
