import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Reads and validates a checkpoint that `Checkpointer` has written, starting after the description of the spill.
final class CheckpointLoader<Store: SavedStore> {
  private let system: TransitionSystem
  private let store: Store
  private let arena: FrontierArena
  private let spill: Spill?
  /// The write position after the loaded kept levels, and the number of their frontier entries in memory.
  private(set) var copies: (cursor: FrontierCursor, count: Int)

  /// - Parameter store: An empty store.
  init(_ system: TransitionSystem, _ store: Store, _ arena: FrontierArena, spill: Spill?) {
    self.system = system
    self.store = store
    self.arena = arena
    self.spill = spill
    copies = (FrontierCursor(arena), 0)
  }

  /// Fills the store and the arena.
  ///
  /// - Parameter hasLiveness: Whether the search has temporal properties.
  /// - Throws: `FileError` if a number is out of range or inconsistent with the others.
  func load(_ reader: inout CheckpointReader, hasLiveness: Bool) throws(FileError) -> SearchSnapshot {
    let most = reader.rest + (spill?.states.count ?? 0)  // each state takes at least one word
    let depth = try reader.readNumber("the depth", atMost: most)
    var counters = try reader.readCounters(of: system, maxStates: most)
    let witnesses = try reader.readWitnesses(of: system, depth: depth)
    let nextPeriodicCheck = try reader.readNumber()
    guard !hasLiveness || nextPeriodicCheck > 0 else {
      throw reader.damaged("the time of the next liveness check is missing")
    }
    counters.isAcyclicSoFar = try reader.readNumber("the flag that marks the graph as acyclic", atMost: 1) == 1

    if system.hasPooledValues { try PooledContent.restoreAll(of: system.layout, from: &reader) }
    try store.restore(from: &reader)
    guard store.newEntryCount + (spill?.states.count ?? 0) == counters.storedStates else {
      throw reader.damaged("it does not contain the expected \(counters.storedStates) states")
    }

    let frontier = try readLevel(from: &reader, depth: depth)
    let next = try readLevel(from: &reader, depth: depth + 1)

    var kept = KeptLevels([Frontier()], entryWords: arena.entryWords)
    func keep(_ depth: Int) throws(FileError) {
      var cursor = FrontierCursor(after: copies.cursor, depth: depth, sharesChunks: true)
      let level = try readLevel(from: &reader, depth: depth, &cursor)
      copies = (cursor, level.runs.reduce(copies.count) { $0 + $1.count })
      while kept.count < depth { kept.append(Frontier()) }
      if kept.count == depth { kept.append(level) } else { kept[depth] = level }
    }
    for _ in 0..<(try reader.readCount("the number of saved search levels")) {
      try keep(try reader.readNumber("the depth of a level", atMost: depth))
    }
    try keep(depth)

    try reader.finish()
    return SearchSnapshot(
      depth: depth, counters: counters, witnesses: witnesses, nextPeriodicCheck: nextPeriodicCheck, frontier: frontier,
      next: next, kept: kept)
  }

  private func readLevel(from reader: inout CheckpointReader, depth: Int) throws(FileError) -> Frontier {
    var cursor = FrontierCursor(arena, depth: depth)
    return try readLevel(from: &reader, depth: depth, &cursor)
  }

  private func readLevel(
    from reader: inout CheckpointReader, depth: Int, _ cursor: inout FrontierCursor
  ) throws(FileError) -> Frontier {
    for _ in 0..<(try reader.readCount("the number of states in a level")) {
      guard cursor.ensureRoom(arena) else {
        throw reader.outOfMemory
      }
      let entry = try reader.read()
      guard mayBe(entry: entry, ofDepth: depth) else {
        throw reader.damaged("a search level contains the invalid state \(entry)")
      }
      cursor.address.pointee = entry
      cursor.commit()
    }

    var frontier = Frontier(runs: cursor.runs)
    let onDisk = spill?.frontier.count ?? 0
    for _ in 0..<(try reader.readCount("the number of spilled runs", words: 2)) {
      let first = try reader.readNumber("the offset of a spilled run", atMost: onDisk)
      let count = try reader.readNumber("the size of a spilled run", atMost: onDisk - first)
      frontier.spilled.append(SpilledRun(first: first, count: count))
    }
    return frontier
  }

  /// Whether a frontier entry can belong to a level. The store must have it at that depth, unless some states are on
  /// disk.
  private func mayBe(entry: UInt64, ofDepth depth: Int) -> Bool {
    guard entry >> 56 == 0 else { return false }
    guard spill?.states.count ?? 0 == 0 else { return true }
    let label = withUnsafePointer(to: entry) { store.probe(worker: 0).find(key: entry, $0) }
    return label == DepthLabel.label(depth: depth)
  }
}

extension CheckpointReader {
  mutating func readCounters(of system: TransitionSystem, maxStates: Int) throws(FileError) -> SearchCounters {
    var counters = SearchCounters()
    counters.storedStates = try readNumber("the number of states", atMost: maxStates)
    counters.exploredStates = try readNumber("the number of explored states", atMost: counters.storedStates)
    counters.generatedStates = try readNumber("the number of generated states")
    counters.statesOutsideConstraint = try readNumber(
      "the number of states outside the constraint", atMost: counters.generatedStates)
    counters.elapsed = .microseconds(try readNumber("the time", atMost: 1 << 52))
    for _ in system.actions {
      var action = ActionCoverage()
      action.taken = try readNumber("the number of times an action was taken", atMost: counters.generatedStates)
      action.enabled = try readNumber("the number of times an action was enabled", atMost: action.taken)
      action.newStates = try readNumber("the number of new states found by an action", atMost: action.taken)
      counters.coverage.append(action)
    }
    guard counters.coverage.reduce(system.initialStates.count, { $0 &+ $1.taken }) == counters.generatedStates else {
      throw damaged("its counts of generated states do not add up")
    }
    return counters
  }

  mutating func readWitnesses(of system: TransitionSystem, depth: Int) throws(FileError) -> [Position?] {
    var witnesses = [Position?](repeating: nil, count: system.properties.count)
    for index in witnesses.indices {
      let state = try readWords()
      if state.isEmpty { continue }
      guard state.count == system.packing.width else { throw damaged("a state has \(state.count) words") }
      witnesses[index] = .state(
        state, depth: try readNumber("the depth of a state", atMost: depth + 1), nil)
    }
    return witnesses
  }

  /// Reopens the spill files of the checkpoint. Returns nil if the search had no spill.
  ///
  /// - Parameter other: A folder to look in first, because the files may have been moved or copied there.
  mutating func openSpill(orIn other: String?) throws(FileError) -> Spill? {
    var folder = try readText()
    let header = WordFile.Header(search: try read())
    let states = (try readNumber("the number of states on disk", atMost: 1 << 56), try read())
    let frontier = (try readNumber("the number of frontier entries on disk", atMost: 1 << 56), try read())
    if folder.isEmpty { return nil }
    if let other, access("\(other)/states", F_OK) == 0 { folder = other }
    return try Spill(reopening: Spill.Note(folder: folder, header: header, states: states, frontier: frontier))
  }
}
