import DistCheckRuntime

/// The store of a depth-first search: every packed state, with the smallest depth at which it has been reached.
///
/// The store supports only one worker. A state that is reached at a smaller depth than before counts as new, so that it
/// is explored again. States are numbered in order of discovery, and a frontier entry is that number. A table entry has
/// 24 bits of the hash and a 40-bit number, counted from 1. The table grows by half when it is three quarters full, and
/// is then refilled from the states.
///
/// Insertion and lookup take O(1) expected time. A state takes `8 × width + 4` bytes, plus 11 to 16 in the table.
struct DepthStore: StateStore {
  /// The greatest depth that the store can record, and so the limit on the length of a path.
  static let greatestDepth = Int(DepthStore.depthMask)
  /// The result of `find` for a state that need not be explored. It is not a `DepthLabel`, so it never counts as new.
  fileprivate static let known: UInt64 = 1 << 8
  /// A depth takes 31 bits. The top bit says whether the state has ever been expanded.
  fileprivate static let depthMask = UInt32.max >> 1

  private let width: Int
  private let shared: UnsafeMutablePointer<Shared>

  fileprivate struct Shared {
    var table: PagedMemory
    /// Address space for the packed states, and for their depths.
    let states: PagedMemory
    let depths: PagedMemory
    var count = 0
    /// `isFull` is set when a state is refused because of this limit.
    var limit: Int
    var isFull = false
    var expandedCount = 0
    /// The depth of the states that are currently being looked up and inserted.
    var currentDepth: UInt32 = 1
    /// The depth bound, and the number of states at that depth.
    var bound: UInt32 = 1
    var countAtBound = 0
    var deepest: UInt32 = 0
    var reexplores = true
  }

  /// - Parameter limit: The maximum number of states to store, or nil for as many as fit.
  init(width: Int, limit: Int?) throws(OutOfMemory) {
    self.width = width
    guard let table = PagedMemory(byteCount: 8 << 12) else { throw OutOfMemory() }
    guard let states = PagedMemory.reserve(1 << 40) else {
      table.release()
      throw OutOfMemory()
    }
    guard let depths = PagedMemory.reserve(1 << 38) else {
      table.release()
      states.release()
      throw OutOfMemory()
    }
    shared = .filled(with: Shared(table: table, states: states, depths: depths, limit: max(0, limit ?? Int.max)))
  }

  func deallocate() {
    shared.pointee.table.release()
    shared.pointee.states.release()
    shared.pointee.depths.release()
    shared.deallocate()
  }

  var frontierEntryWords: Int { 1 }
  var memoWidth: Int { 0 }
  var keepsFrontiers: Bool { false }
  var byteCount: Int { shared.pointee.table.byteCount + shared.pointee.count * (width * 8 + 4) }

  func probe(worker: Int) -> DepthProbe { DepthProbe(width: width, shared) }

  // MARK: Growth

  private var capacity: Int {
    min(shared.pointee.states.byteCount / (width * 8), shared.pointee.depths.byteCount / 4, 1 << 40 - 1)
  }

  func claim(_ states: Int) -> Bool {
    shared.pointee.count + states <= min(TableGrowth.threshold(bytes: shared.pointee.table.byteCount), capacity)
  }

  func settle(_ claimed: Int, inserted: Int, worker: Int) {}

  /// - Parameter frontierRuns: Unused, because the store has all states.
  func grow(frontierRuns: [FrontierRun], _ work: StoreWork) throws(OutOfMemory) {
    let wanted = shared.pointee.count + SuccessorBlock.capacity
    guard wanted <= capacity else { throw OutOfMemory() }
    let bytes = TableGrowth.bytes(from: shared.pointee.table.byteCount, entries: wanted)
    let isLarger = shared.pointee.table.replace(byteCount: bytes)
    let isDone = probe(worker: 0).enterAll(count: shared.pointee.count, unless: work.shouldAbort)
    if !isLarger || !isDone { throw OutOfMemory() }
  }

  // MARK: Passes

  /// Forgets all states, and starts a new pass.
  ///
  /// - Parameters:
  ///   - bound: The depth at which states are stored but not explored.
  ///   - reexplores: Whether a state that is reached at a smaller depth than before counts as new.
  func begin(bound: Int, reexplores: Bool) {
    let table = shared.pointee.table
    if shared.pointee.count > 0 { table.base.initializeMemory(as: UInt8.self, repeating: 0, count: table.byteCount) }
    shared.pointee.count = 0
    shared.pointee.expandedCount = 0
    shared.pointee.countAtBound = 0
    shared.pointee.bound = UInt32(bound)
    shared.pointee.reexplores = reexplores
  }

  func setCurrentDepth(_ depth: UInt32) { shared.pointee.currentDepth = depth }

  var count: Int { shared.pointee.count }
  var expandedCount: Int { shared.pointee.expandedCount }
  /// The number of states that have been reached only at the depth bound. Their successors are unknown.
  var cutOffCount: Int { shared.pointee.countAtBound }
  var isFull: Bool { shared.pointee.isFull }
  /// The greatest depth at which a state was stored, in this or any earlier pass.
  var deepest: Int { Int(shared.pointee.deepest) }

  /// The greatest depth currently recorded. After a complete pass, that is the length of the longest shortest path.
  var greatestDepthNow: Int { (0..<count).reduce(0) { max($0, Int(depth(of: UInt64($1)))) } }

  func depth(of number: UInt64) -> UInt32 { depthWord(number).pointee & Self.depthMask }

  func noteExpanded(_ number: UInt64) {
    if depthWord(number).pointee > Self.depthMask { return }
    depthWord(number).pointee |= ~Self.depthMask
    shared.pointee.expandedCount += 1
  }

  private func depthWord(_ number: UInt64) -> UnsafeMutablePointer<UInt32> {
    assert(Int(number) < count)
    return shared.pointee.depths.base.assumingMemoryBound(to: UInt32.self) + Int(number)
  }

  func packed(_ number: UInt64) -> [UInt64] {
    assert(Int(number) < count)
    let states = shared.pointee.states.base.assumingMemoryBound(to: UInt64.self)
    return Array(UnsafeBufferPointer(start: states + Int(number) * width, count: width))
  }
}

/// Access to a `DepthStore`. There must be only one worker, because nothing is written atomically.
struct DepthProbe: StateProbe {
  private let width: Int
  private let shared: UnsafeMutablePointer<DepthStore.Shared>
  private let states: UnsafeMutablePointer<UInt64>
  private let depths: UnsafeMutablePointer<UInt32>
  private let slots: Slots

  private static let numberMask: UInt64 = (1 << 40) - 1

  fileprivate init(width: Int, _ shared: UnsafeMutablePointer<DepthStore.Shared>) {
    self.width = width
    self.shared = shared
    states = shared.pointee.states.base.assumingMemoryBound(to: UInt64.self)
    depths = shared.pointee.depths.base.assumingMemoryBound(to: UInt32.self)
    slots = Slots(shared.pointee.table)
  }

  func load(
    _ frontierEntry: UnsafePointer<UInt64>, into packed: UnsafeMutablePointer<UInt64>,
    memo: UnsafeMutablePointer<UInt32>
  ) {
    assert(Int(frontierEntry[0]) < shared.pointee.count)
    let state = states + Int(frontierEntry[0]) &* width
    for k in 0..<width { packed[k] = state[k] }
  }

  /// In this store, a state's key is its hash.
  func encode(_ block: EncodingBlock, into keys: UnsafeMutablePointer<UInt64>) {
    block.hashStates(width: width, into: keys)
  }

  func prefetch(key: UInt64) { slots.prefetch(key) }

  /// The entry and slot of a state. If the state is absent, the result is 0 and the free slot where it belongs.
  private func lookUp(_ key: UInt64, _ packed: UnsafePointer<UInt64>) -> (entry: UInt64, slot: Int) {
    slots.find(key) { entry in
      (entry ^ key &<< 40) &>> 40 == 0
        && equal(states + (Int(entry & Self.numberMask) &- 1) &* width, packed, width: width)
    }
  }

  /// Whether a stored state need not be explored again at the current depth.
  private func isSettled(_ number: Int) -> Bool {
    assert(number >= 0 && number < shared.pointee.count)
    return !shared.pointee.reexplores || depths[number] & DepthStore.depthMask <= shared.pointee.currentDepth
  }

  func find(key: UInt64, _ packed: UnsafePointer<UInt64>) -> UInt64 {
    let entry = lookUp(key, packed).entry
    return entry != 0 && isSettled(Int(entry & Self.numberMask) &- 1) ? DepthStore.known : 0
  }

  /// Stores a new state, or lowers the depth of a known one, and returns 0 in both cases.
  func insert(
    key: UInt64, _ packed: UnsafePointer<UInt64>, label: UInt64, frontierEntry: UnsafeMutablePointer<UInt64>
  ) -> UInt64 {
    let (entry, slot) = lookUp(key, packed)
    let depth = shared.pointee.currentDepth
    var number = Int(entry & Self.numberMask) &- 1

    if number >= 0 {
      if isSettled(number) { return DepthStore.known }
      if depths[number] & DepthStore.depthMask == shared.pointee.bound { shared.pointee.countAtBound &-= 1 }
      depths[number] = depths[number] & ~DepthStore.depthMask | depth
    } else {
      number = shared.pointee.count
      if number >= shared.pointee.limit {
        shared.pointee.isFull = true
        return DepthStore.known
      }
      for k in 0..<width { states[number &* width &+ k] = packed[k] }
      depths[number] = depth
      slots.base[slot] = key &<< 40 | UInt64(number &+ 1)
      shared.pointee.count = number &+ 1
      if depth == shared.pointee.bound { shared.pointee.countAtBound &+= 1 }
      if depth > shared.pointee.deepest { shared.pointee.deepest = depth }
    }

    frontierEntry[0] = UInt64(number)
    return 0
  }

  /// The table must be empty. Returns false if interrupted.
  fileprivate func enterAll(count: Int, unless shouldAbort: () -> Bool) -> Bool {
    for number in 0..<count {
      if number & 0xFFFF == 0 && shouldAbort() { return false }
      let key = hash(states + number &* width, width: width)
      slots.base[slots.find(key) { _ in false }.slot] = key &<< 40 | UInt64(number &+ 1)
    }
    return true
  }
}
