import DistCheckCore
import DistCheckRuntime

/// Finds, among all shortest paths to any violation of a property or to any deadlock, the one that is easiest to read: fewest
/// processes, then fewest switches between them, then fewest faults, then fewest changed fields.
///
/// Goes from the last level of the search to the first, as `PathFinder` does, and keeps of each level the states from which a
/// violation can still be reached in time, each with the best paths to it. A path is dropped only where another is as good whatever
/// comes before it, so the result is exact (dynamic programming) as long as no level has more than `mostStates` such states, and
/// none of them more than `mostSuffixes` paths. Beyond that the simplest are kept: a beam search.
///
/// Takes about as much time as the search did, and memory for the states that it keeps.
struct SimplestPathFinder {
  enum Goal {
    /// A state or a step that the predicate excludes.
    case violation(PropertyTable.Predicate)
    case deadlock
  }

  let system: TransitionSystem
  let packing: Packing
  let pool: WorkerPool
  /// Of the search, which can be stopped; there is no path then.
  let control: UnsafeMutablePointer<SearchControl>
  let mostStates: Int
  private let mostSuffixes = 32
  /// As in `PathFinder`.
  let forEachState: (_ depth: Int, _ part: Int, _ parts: Int, _ body: (UnsafePointer<UInt64>) -> Void) -> Void

  /// - Parameter length: States on a shortest path, that of the violation included.
  func path(to goal: Goal, length: Int) -> (path: Path, simplicity: Simplicity)? {
    guard length > 1 else { return nil }
    let reader = StepReader(system, packing)
    // The last one first.
    var levels: [Level]
    var edges: [Edge] = []
    switch goal {
    case .violation(let predicate):
      edges = self.edges(length - 1) { before, after, _ in isViolated(predicate, before, after) }
      levels = [Level(ends: edges.map(\.target))]
    case .deadlock: levels = [Level(ends: deadlocks(length))]
    }
    for depth in (1..<length).reversed() {
      let next = levels.last!
      if edges.isEmpty { edges = self.edges(depth) { _, _, packed in next.stateIndices[packed] != nil } }
      if control.pointee.isLeft { return nil }
      var level = Level(edges, to: next, reader, mostSuffixes: mostSuffixes)
      level.keepSimplest(mostStates)
      levels.append(level)
      edges = []
    }
    return simplest(levels.reversed())
  }

  /// - Parameter levels: The first one first.
  private func simplest(_ levels: [Level]) -> (path: Path, simplicity: Simplicity)? {
    let suffixes = levels[0].suffixes
    let beginnings = suffixes.indices.flatMap { state in suffixes[state].indices.map { (state: state, suffix: $0) } }
    guard var current = beginnings.min(by: { suffixes[$0.state][$0.suffix] < suffixes[$1.state][$1.suffix] }),
      let initial = system.initialStates.firstIndex(where: { packing.pack($0) == levels[0].states[current.state] })
    else { return nil }
    let whole = suffixes[current.state][current.suffix]
    var path = Path(initial: initial, choices: [])
    for level in levels.dropLast() {
      let suffix = level.suffixes[current.state][current.suffix]
      path.choices.append(suffix.choice)
      current = (suffix.target, suffix.rest)
    }
    let simplicity = Simplicity(
      processes: whole.processes.nonzeroBitCount, switches: whole.switches, faults: whole.faults,
      changes: whole.changes,
      isExact: levels.allSatisfy(\.isWhole))
    return (path, simplicity)
  }

  // MARK: Levels

  /// The steps that a condition picks out of all that lead away from the states of a level.
  private func edges(_ depth: Int, where leads: @escaping EdgeSearch.Condition) -> [Edge] {
    gather { part, parts in
      let search = EdgeSearch(system, packing, control, leads)
      forEachState(depth, part, parts) { search.visit($0) }
      search.finish()
      defer { search.deallocate() }
      return search.edges
    }.sorted { $0.precedes($1) }
  }

  private func deadlocks(_ depth: Int) -> [[UInt64]] {
    gather { part, parts in
      var found: [[UInt64]] = []
      let scan = SuccessorScan(system)
      defer { scan.deallocate() }
      forEachState(depth, part, parts) { state in
        if control.pointee.isLeft { return }
        let packed = Array(UnsafeBufferPointer(start: state, count: packing.width))
        if scan.isDeadlock(packing.unpack(packed)) { found.append(packed) }
      }
      return found
    }.sorted { $0.lexicographicallyPrecedes($1) }
  }

  /// What all workers have found, one after the other.
  private func gather<Element>(_ body: (_ part: Int, _ parts: Int) -> [Element]) -> [Element] {
    let results = UnsafeMutablePointer<[Element]>.allocate(capacity: pool.count)
    results.initialize(repeating: [], count: pool.count)
    defer {
      results.deinitialize(count: pool.count)
      results.deallocate()
    }
    pool.run { results[$0] = body($0, pool.count) }
    return (0..<pool.count).flatMap { results[$0] }
  }

  private func isViolated(
    _ predicate: PropertyTable.Predicate, _ before: UnsafePointer<UInt64>, _ after: UnsafePointer<UInt64>
  ) -> Bool {
    switch predicate {
    case .always(let holds): evaluating { !holds(after) }
    case .step(let holds): evaluating { !holds(before, after) }
    case .sometimes, .possible, .temporal: false
    }
  }
}

/// One worker's part in the search for the steps between two levels.
private final class EdgeSearch {
  /// Of a state, its successor, and the packed form of that.
  typealias Condition = (UnsafePointer<UInt64>, UnsafePointer<UInt64>, [UInt64]) -> Bool

  private let system: TransitionSystem
  private let packing: Packing
  private let control: UnsafeMutablePointer<SearchControl>
  private let leads: Condition
  private let scan: SuccessorScan
  private var batch: [[UInt64]] = []
  private var packed: [UInt64]
  private(set) var edges: [SimplestPathFinder.Edge] = []

  init(
    _ system: TransitionSystem, _ packing: Packing, _ control: UnsafeMutablePointer<SearchControl>,
    _ leads: @escaping Condition
  ) {
    self.system = system
    self.packing = packing
    self.control = control
    self.leads = leads
    scan = SuccessorScan(system)
    packed = [UInt64](repeating: 0, count: packing.width)
  }

  func deallocate() { scan.deallocate() }

  /// States are gathered, so that one guard serves for many.
  func visit(_ state: UnsafePointer<UInt64>) {
    batch.append(Array(UnsafeBufferPointer(start: state, count: packing.width)))
    if batch.count == 64 { finish() }
  }

  func finish() {
    defer { batch.removeAll(keepingCapacity: true) }
    if control.pointee.isLeft { return }
    let known = edges.count
    do {
      try catchingEvaluationErrors { [self] in
        for source in batch {
          let state = packing.unpack(source)
          scan.forEachSuccessor(of: state) { choice, successor in
            note(source, state, choice, successor)
            return true
          }
        }
      }
    } catch {
      edges.removeSubrange(known...)
      for source in batch where !control.pointee.isLeft { visitCarefully(source) }
    }
  }

  /// Some instances of some actions fail, or a property does: goes round them.
  private func visitCarefully(_ source: [UInt64]) {
    let state = packing.unpack(source)
    scan.forEachInstance(of: state) { choice, result in
      if case .success(let successor?) = result {
        ignoringFaults { [self] in note(source, state, choice, successor) }
      }
      return !control.pointee.isLeft
    }
  }

  private func note(
    _ source: [UInt64], _ state: UnsafePointer<UInt64>, _ choice: Path.Choice, _ successor: UnsafePointer<UInt64>
  ) {
    packing.pack(successor, into: &packed)
    if leads(state, successor, packed) {
      edges.append(SimplestPathFinder.Edge(source: source, choice: choice, target: packed))
    }
  }
}
