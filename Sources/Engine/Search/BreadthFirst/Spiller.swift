import DistCheckKernel
import DistCheckRuntime
import Synchronization

/// Moves the states and levels of a breadth-first search to a `Spill` when memory is full, and reads them back.
final class Spiller {
  let spill: Spill
  var values: PoolSpiller
  private let store: any SpillableStore
  private let arena: FrontierArena
  /// The bound on the memory of the search, in bytes.
  private let memory: Int
  /// The number of states that seemed new, but were later found on disk.
  private(set) var duplicates = 0
  /// The number of bytes in the arena that do not belong to the next level.
  private var otherFrontierBytes = 0
  /// The write position for copies of kept levels, and the number of copied frontier entries in memory.
  var copies: (cursor: FrontierCursor, count: Int)
  /// The first disk error, after which the search stopped using the disk.
  private(set) var failure: FileError?
  /// A mutex is needed, because several threads read states back while they look for paths.
  private let firstReadFailure = Mutex<FileError?>(nil)

  /// Returns nil if there are no spill files, or if the store cannot spill.
  init?(_ store: some StateStore, _ spill: Spill?, _ arena: FrontierArena, memory: Int) {
    guard let spill, let store = store as? any SpillableStore else { return nil }
    self.spill = spill
    values = PoolSpiller(folder: spill.folder, memory: memory)
    self.store = store
    self.arena = arena
    self.memory = memory
    copies = (FrontierCursor(arena), 0)
  }

  var frontierMemory: Int { memory / spill.frontierShare }

  func noteFailure(_ error: FileError) { failure = failure ?? error }

  // MARK: States

  func moveStates(_ work: StoreWork) throws(FileError) { try store.moveStates(to: spill, work) }

  /// Marks and counts the states that seemed to be new at a depth, but are on disk.
  func markDuplicates(depth: Int, _ work: StoreWork) throws(FileError) {
    let marked = try store.markDuplicates(spill, label: DepthLabel.label(depth: depth), work)
    duplicates += marked
  }

  func withoutDuplicates(_ runs: [FrontierRun]) -> [FrontierRun] {
    let verified = runs.map { store.withoutDuplicates($0) }
    arena.recycle(verified.filter { $0.count == 0 })
    return verified.filter { $0.count > 0 }
  }

  // MARK: The current level and the next

  /// Records which entries in the arena belong to the next level. Entries that are added later count as part of that
  /// level too.
  func noteNextLevel(_ runs: [FrontierRun]) {
    otherFrontierBytes = arena.byteCount - runs.reduce(0) { $0 + $1.count * arena.entryWords * 8 }
  }

  var isNextLevelTooLarge: Bool { arena.byteCount - otherFrontierBytes > frontierMemory / 2 }

  /// - Returns: The level as it is on disk.
  func moveToDisk(_ level: Frontier) throws(FileError) -> Frontier {
    let moved = try spill.write(level)
    try spill.frontier.flush()
    arena.recycle(level.runs)
    return moved
  }

  /// Takes as many frontier entries out of the spilled part of a level as fit in memory. That part must not be empty.
  func loadSegment(of spilled: inout [SpilledRun], depth: Int) throws(FileError) -> [FrontierRun] {
    let run = spilled.removeLast()
    let most = max(arena.entriesPerChunk, frontierMemory / 16)
    var part = run
    if run.count > most {
      part.count = most
      spilled.append(SpilledRun(first: run.first + most, count: run.count - most))
    }
    return try arena.fill(part, from: spill.frontier, depth: depth)
  }

  // MARK: Reading back for traces

  /// The read error that made `forEachState` or `forEachFrontierEntry` skip some states, if any.
  var readFailure: FileError? { firstReadFailure.withLock { $0 } }

  /// Calls the body with the packed form of each state on disk that has the given depth label. The states are divided
  /// into `parts` shares, and only the share numbered `part` is visited.
  func forEachState(label: UInt64, part: Int, of parts: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    do throws(FileError) {
      try store.forEachState(label: label, part: part, of: parts, in: spill, body)
    } catch { firstReadFailure.withLock { $0 = $0 ?? error } }
  }

  func forEachFrontierEntry(in run: SpilledRun, _ body: (UnsafePointer<UInt64>) -> Void) {
    do throws(FileError) {
      try spill.frontier.forEach(in: run.first..<(run.first + run.count)) { entries in
        for k in 0..<entries.count { body(entries.baseAddress! + k) }
      }
    } catch { firstReadFailure.withLock { $0 = $0 ?? error } }
  }

  // MARK: Kept levels

  /// Appends the frontier to the kept levels, unless the disk fails.
  ///
  /// In a spilling search, each level has its own chunks, so that it can be moved to disk separately. Those chunks may
  /// be nearly empty, so tightly packed copies of the levels are kept instead. The copies move to disk once they take a
  /// quarter of the frontier memory.
  func keep(_ frontier: Frontier, depth: Int, in kept: inout KeptLevels) throws(FileError) {
    copies.count += frontier.runs.reduce(0) { $0 + $1.count }
    if copies.count * 8 <= frontierMemory / 4, let level = copy(of: frontier, depth: depth) {
      return kept.append(level)
    }
    try moveKeptLevels(&kept, and: frontier)
  }

  /// Copies a frontier into shared chunks. Returns nil if the arena is full.
  private func copy(of frontier: Frontier, depth: Int) -> Frontier? {
    var cursor = FrontierCursor(after: copies.cursor, depth: depth, sharesChunks: true)
    for run in frontier.runs {
      for k in 0..<run.count {
        guard cursor.ensureRoom(arena) else { return nil }
        cursor.address.pointee = run.entries[k]
        cursor.commit()
      }
    }
    copies.cursor = cursor
    return Frontier(runs: cursor.runs, spilled: frontier.spilled)
  }

  /// Writes all copies and the frontier to disk, and records their locations in `kept`. Changes nothing if the disk
  /// fails.
  private func moveKeptLevels(_ kept: inout KeptLevels, and frontier: Frontier) throws(FileError) {
    var moved = KeptLevels([], entryWords: arena.entryWords)
    var chunks: [FrontierRun] = []
    for level in kept {
      moved.append(try spill.write(level))
      chunks += level.runs.filter(arena.beginsChunk)
    }
    moved.append(try spill.write(frontier))
    try spill.frontier.flush()
    kept = moved
    arena.recycle(chunks)
    copies = (FrontierCursor(arena), 0)
  }
}
