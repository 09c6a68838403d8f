import DistCheckKernel
import DistCheckRuntime
import Synchronization

/// The memory for frontier entries: chunks of one large reservation of address space, each filled by one worker.
///
/// The reservation is larger than the machine's memory; pages are used as they are touched, so entries never move.
/// The chunks of a level that has been explored can be recycled.
final class FrontierArena {
  let entryWords: Int
  let entriesPerChunk: Int
  private let chunkBytes: Int
  private let chunkLimit: Int
  private let memory: PagedMemory
  private let chunks: Mutex<Chunks>

  private struct Chunks {
    var used = 0
    var free: [Int] = []
  }

  init(entryWords: Int, _ thresholds: StorageThresholds = StorageThresholds()) throws(OutOfMemory) {
    self.entryWords = entryWords
    entriesPerChunk = max(thresholds.leastChunkItems, thresholds.chunkWords / entryWords)
    chunkBytes = entriesPerChunk * entryWords * 8
    guard let memory = PagedMemory.reserve() else { throw OutOfMemory() }
    self.memory = memory
    chunkLimit = memory.byteCount / chunkBytes
    chunks = Mutex(Chunks())
  }

  func deallocate() { memory.release() }

  var base: UnsafeMutablePointer<UInt64> { memory.base.assumingMemoryBound(to: UInt64.self) }

  var byteCount: Int { chunks.withLock { ($0.used - $0.free.count) * chunkBytes } }

  /// The total capacity, in entries, of all chunks handed out so far, including those that have since been freed.
  var entryLimit: Int { chunks.withLock { $0.used * entriesPerChunk } }

  /// Returns nil if the reservation is used up.
  func takeChunk() -> UnsafeMutablePointer<UInt64>? {
    guard let number = chunks.withLock({ $0.free.popLast() }) else { return takeChunks(entries: entriesPerChunk) }
    return base + number * entriesPerChunk * entryWords
  }

  /// The chunks are adjacent. Returns nil if the reservation is used up.
  func takeChunks(entries: Int) -> UnsafeMutablePointer<UInt64>? {
    let count = (entries + entriesPerChunk - 1) / entriesPerChunk
    let first = chunks.withLock { chunks -> Int? in
      guard chunks.used + count <= chunkLimit else { return nil }
      chunks.used += count
      return chunks.used - count
    }
    return first.map { base + $0 * entriesPerChunk * entryWords }
  }

  func fill(_ run: SpilledRun, from file: WordFile, depth: Int) throws(FileError) -> [FrontierRun] {
    var runs: [FrontierRun] = []
    for done in stride(from: 0, to: run.count, by: entriesPerChunk) {
      let count = min(entriesPerChunk, run.count - done)
      guard let chunk = takeChunk() else {
        throw FileError(file.path, reason: "there is not enough memory to read it back")
      }
      try file.read(at: run.first + done, into: UnsafeMutableBufferPointer(start: chunk, count: count))
      runs.append(FrontierRun(entries: chunk, count: count, depth: depth))
    }
    return runs
  }

  func beginsChunk(_ run: FrontierRun) -> Bool { (run.entries - base).isMultiple(of: entriesPerChunk * entryWords) }

  /// Asserts that no chunk is free twice, and that the runs are disjoint and inside chunks that are in use.
  func checkInvariants(inUse runs: [FrontierRun]) {
    let chunks = chunks.withLock { $0 }
    let free = Set(chunks.free)
    assert(free.count == chunks.free.count, "a frontier chunk was freed twice")
    var end = base
    for run in runs.sorted(by: { $0.entries < $1.entries }) where run.count > 0 {
      assert(run.entries >= end, "two ranges of frontier entries overlap")
      assert(!free.contains((run.entries - base) * 8 / chunkBytes), "frontier entries are in a chunk that was freed")
      end = run.entries + run.count * entryWords
    }
    assert((end - base) * 8 <= chunks.used * chunkBytes, "frontier entries extend past the last chunk")
  }

  func recycle(_ runs: [FrontierRun]) {
    var numbers = runs.map { ($0.entries - base) / (entriesPerChunk * entryWords) }
    numbers.sort()
    chunks.withLock { chunks in
      for (index, number) in numbers.enumerated() where index == 0 || numbers[index - 1] != number {
        chunks.free.append(number)
      }
    }
  }
}

/// Adjacent frontier entries of an arena that belong to one level.
struct FrontierRun {
  var entries: UnsafeMutablePointer<UInt64>
  var count: Int
  var depth: Int
}

/// The position at which a worker writes its next frontier entry.
struct FrontierCursor {
  private(set) var address: UnsafeMutablePointer<UInt64>
  private(set) var room = 0
  /// The entries of this level: the complete runs, and the start and length of the current one.
  private var closed: [FrontierRun] = []
  private var first: UnsafeMutablePointer<UInt64>
  private var count = 0
  private let depth: Int
  private let entryWords: Int
  private let entriesPerChunk: Int

  init(_ arena: FrontierArena, depth: Int = 1) {
    address = arena.base
    first = arena.base
    entryWords = arena.entryWords
    entriesPerChunk = arena.entriesPerChunk
    self.depth = depth
  }

  /// Creates a cursor for the next level. It continues in the current chunk, unless each level needs its own chunks.
  init(after cursor: FrontierCursor, depth: Int, sharesChunks: Bool) {
    address = cursor.address
    first = cursor.address
    entryWords = cursor.entryWords
    entriesPerChunk = cursor.entriesPerChunk
    // Keep a chunk that is still empty, which happens if another worker won the race to insert a state. No run refers
    // to such a chunk, so it would otherwise leak.
    room = sharesChunks || cursor.room == entriesPerChunk ? cursor.room : 0
    self.depth = depth
  }

  /// Returns false if memory has run out.
  @inline(__always)
  mutating func ensureRoom(_ arena: FrontierArena) -> Bool { room > 0 || takeChunk(arena) }

  @inline(never)
  private mutating func takeChunk(_ arena: FrontierArena) -> Bool {
    guard let chunk = arena.takeChunk() else { return false }
    if count > 0 { closed.append(FrontierRun(entries: first, count: count, depth: depth)) }
    address = chunk
    first = chunk
    count = 0
    room = entriesPerChunk
    return true
  }

  @inline(__always)
  mutating func commit(_ entries: Int = 1) {
    assert(entries <= room, "entries were written past the end of a chunk")
    address += entries &* entryWords
    room &-= entries
    count &+= entries
  }

  /// The entries written since the level began, if they form a single run.
  var onlyRun: FrontierRun? {
    count > 0 && closed.isEmpty ? FrontierRun(entries: first, count: count, depth: depth) : nil
  }

  var runs: [FrontierRun] { count > 0 ? closed + [FrontierRun(entries: first, count: count, depth: depth)] : closed }
}
