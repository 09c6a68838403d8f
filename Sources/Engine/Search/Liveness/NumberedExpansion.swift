internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Expands stored states one at a time, and gives the numbers of their successors. Steps that change nothing are
/// omitted.
///
/// Steps are not stored, but recomputed when they are needed again. The successors of a state are produced in batches
/// of up to `capacity`. A whole batch is packed, encoded and prefetched before it is looked up, so that the memory
/// latencies overlap.
///
/// Actions are not expected to fail here, because the search has already tried every instance in every state. But an
/// atom can fail, and so can a nondeterministic specification. Control then leaves this code by a long jump, and the
/// expansion remains usable.
final class NumberedExpansion<Store: NumberedStore> {
  static var capacity: Int { 256 }

  let system: TransitionSystem
  /// The code of the actions. A plain array of functions would retain and release each one for every state.
  private let functions: [Unmanaged<ActionFunction>]
  let packing: Packing
  let store: Store
  let probe: Store.Probe
  /// The canonicaliser is stored behind a pointer, because Swift would copy such a large optional for each call.
  private let canonicalizer: UnsafeMutablePointer<Canonicalizer>?
  private var isSymmetric: Bool { canonicalizer != nil }
  private let asksConstraint: Bool
  private let oneWayBits: [UInt64]
  private let partComponents: PartComponents?
  private let usesTables: Bool
  /// Marks the generated successors that need no lookup.
  private let isExcluded: UnsafeMutablePointer<Bool>
  private let scratch: UnsafeMutablePointer<UInt64>
  private let words: Int
  private let numberLimit: Int
  private let memory: ScratchMemory = ScratchMemory()

  /// The current state, unpacked and packed, and the data that the store caches to encode its successors.
  let source: UnsafeMutablePointer<UInt64>
  private let packedSource: UnsafeMutablePointer<UInt64>
  private let memo: UnsafeMutablePointer<UInt32>

  private let successors: UnsafeMutablePointer<UInt64>
  private let rawOrdinals: UnsafeMutablePointer<UInt32>
  private let packed: UnsafeMutablePointer<UInt64>
  private let keys: UnsafeMutablePointer<UInt64>
  private let treeScratch: TreeScratch
  private let wanted: UnsafeMutablePointer<Int>
  private let run: UnsafeMutablePointer<SuccessorRun>
  private let rawActions: UnsafeMutablePointer<Int32>
  private let cursor: UnsafeMutablePointer<Cursor>

  private struct Cursor {
    var state = -1
    var action = 0
    var ordinal = 0
  }

  private let loads: UnsafeMutablePointer<UInt64>
  /// The number of states that have been loaded. Any thread may read it.
  var loadCount: Int { Int(ce_load(loads)) }

  /// The current batch. For each successor, `numbers` has its number, or -1 if it is not stored or not wanted.
  /// `actions` and `ordinals` identify its instance. `origins` has its index in `successors`, or -1 if it has not been
  /// written yet.
  let numbers: UnsafeMutablePointer<Int>
  let actions: UnsafeMutablePointer<Int32>
  let ordinals: UnsafeMutablePointer<UInt32>
  private let origins: UnsafeMutablePointer<Int32>

  /// - Parameters:
  ///   - excludesMany: Whether it pays to evaluate the state constraint before packing and looking up successors.
  ///   - usesTables: Whether to take steps from the transition cache, if it is on.
  init(
    _ system: TransitionSystem, _ packing: Packing, _ store: Store, worker: Int = 0, excludesMany: Bool = false,
    shortcuts: CycleShortcuts = CycleShortcuts(), usesTables: Bool = true
  ) {
    self.system = system
    functions = system.actions.map { .passRetained(ActionFunction($0.expand)) }
    self.packing = packing
    self.store = store
    probe = store.probe(worker: worker)
    canonicalizer = system.symmetry.map { .filled(with: Canonicalizer($0)) }
    asksConstraint = excludesMany && !system.isSymmetric
    oneWayBits = shortcuts.oneWayBits.map { $0.rising | $0.falling }
    partComponents = shortcuts.partComponents
    self.usesTables = usesTables

    isExcluded = memory.allocate(Self.capacity)
    words = packing.stateWords
    numberLimit = store.numberLimit
    scratch = memory.allocate(canonicalizer != nil ? Self.capacity * words : 0)
    let capacity = Self.capacity
    source = memory.zeros(words)
    packedSource = memory.allocate(packing.width)
    memo = memory.allocate(store.memoWidth + 1)
    // Zero the buffer, because the specification may never write the trailing bytes of a state's last word.
    successors = memory.zeros(capacity * words)
    rawOrdinals = memory.allocate(capacity)
    rawActions = memory.allocate(capacity)
    packed = memory.allocate(capacity * packing.width)
    keys = memory.allocate(capacity)
    treeScratch = TreeScratch(memoWidth: store.memoWidth, in: memory)
    wanted = memory.allocate(capacity)
    run = memory.allocate(1)
    loads = memory.zeros(1)
    cursor = memory.allocate(1)
    cursor.initialize(to: Cursor())
    numbers = memory.allocate(capacity)
    actions = memory.allocate(capacity)
    ordinals = memory.allocate(capacity)
    origins = memory.allocate(capacity)
  }

  deinit {
    functions.forEach { $0.release() }
    canonicalizer?.move().deallocate()
    canonicalizer?.deallocate()
    memory.deallocate()
  }

  @inline(__always)
  func load(_ number: Int) {
    assert(number >= 0 && number < numberLimit)
    if number != cursor.pointee.state {
      probe.restore(number, into: packedSource, memo: memo)
      packing.unpack(packedSource, into: source)
    }
    cursor.pointee = Cursor(state: number)
    loads.pointee &+= 1
  }

  /// Like `load`, with prefetching for a caller that loads all states in the order of their numbers.
  @inline(__always)
  func loadInTurn(_ number: Int) {
    if number &+ 8 < numberLimit { probe.prefetch(number: number &+ 8) }
    load(number)
  }

  var packedState: [UInt64] { Array(UnsafeBufferPointer(start: packedSource, count: packing.width)) }

  func loadPacked(_ number: Int) -> [UInt64] {
    load(number)
    return packedState
  }

  /// Calls the body for each step of the current state, with the step's index in the current batch.
  @inline(__always)
  func forEachStep(_ body: (Int) -> Void) { while !isDone { for k in 0..<advance() { body(k) } } }

  func step(_ k: Int, letter: UInt64? = nil) -> NumberedLasso.Step {
    assert(k >= 0 && k < Self.capacity)
    return NumberedLasso.Step(action: Int(actions[k]), ordinal: Int(ordinals[k]), number: numbers[k], letter: letter)
  }

  /// Returns -1 if the state is not stored.
  func number(of state: [UInt64]) -> Int { probe.number(key: key(of: state), state) }

  func label(of state: [UInt64]) -> UInt64 { probe.find(key: key(of: state), state) }

  private func key(of state: [UInt64]) -> UInt64 {
    run.pointee = SuccessorRun(end: 1, source: -1, action: -1)
    for word in 0..<packing.width { packed[word] = state[word] }
    encode(1)
    return keys[0]
  }

  private func encode(_ count: Int, excluded: UnsafeMutablePointer<Bool>? = nil) {
    assert(count <= Self.capacity)
    probe.encode(
      EncodingBlock(
        count: count, packed: packed, sources: packedSource, memos: memo, runs: run, excluded: excluded,
        scratch: treeScratch),
      into: keys)
  }

  @inline(__always)
  var isDone: Bool { cursor.pointee.action == system.actions.count }

  /// A successor in the current batch, unpacked and not canonicalised.
  @inline(__always)
  func successor(_ k: Int) -> UnsafePointer<UInt64> {
    assert(k >= 0 && k < Self.capacity)
    if origins[k] < 0 { writeSuccessor(k) }
    assert(origins[k] >= 0 && Int(origins[k]) < Self.capacity)
    return UnsafePointer(successors + Int(origins[k]) &* words)
  }

  private func writeSuccessor(_ k: Int) {
    let successor = successors + k &* words
    let ordinal = Int(ordinals[k])
    var buffer = SuccessorBuffer(next: successor, room: 1, stride: words &* 8, ordinals: rawOrdinals)
    ce_enter()
    _ = functions[Int(actions[k])]._withUnsafeGuaranteedRef { $0.expand(source, &buffer, ordinal, ordinal &+ 1) }
    ce_leave()
    packing.clearUnusedPayloads(successor)
    origins[k] = Int32(truncatingIfNeeded: k)
  }

  /// A key that identifies a successor in the current batch. Under symmetry the key is its contents, because its number
  /// only identifies its orbit.
  func member(_ k: Int) -> [UInt64] {
    assert(k >= 0 && k < Self.capacity)
    if !isSymmetric { return [UInt64(numbers[k])] }
    return Array(UnsafeBufferPointer(start: successor(k), count: words))
  }

  func isSource(_ successor: UnsafePointer<UInt64>) -> Bool {
    packing.pack(successor, into: packed)
    return equal(packed, packedSource, width: packing.width)
  }

  /// Computes the next batch of successors that differ from the current state, and returns its size. Call it until
  /// `isDone`.
  ///
  /// - Parameter automaton: An automaton, if only the cycles of its product matter. A successor is then not looked up
  ///   if the step is known to be on no cycle.
  func advance(onCyclesOf automaton: ProductAutomaton? = nil) -> Int {
    // Skip no steps if the formula has step predicates. Otherwise this optimisation could hide their evaluation errors.
    let needsCyclesOnly = automaton?.hasSteps == false
    if usesTables, let partKeys = probe.partKeys, cursor.pointee.action == 0, cursor.pointee.ordinal == 0,
      let count = partKeys.steps(
        ofSlot: cursor.pointee.state, within: needsCyclesOnly ? partComponents : nil, atMost: Self.capacity,
        actions: actions, ordinals: ordinals, slots: numbers)
    {
      assert(count <= Self.capacity)
      origins.update(repeating: -1, count: count)
      cursor.pointee.action = system.actions.count
      return count
    }

    let written = writeSuccessors()
    if written == 0 { return 0 }
    exclude(written, automaton)
    let count = packChanged(written)
    if needsCyclesOnly && !oneWayBits.isEmpty { excludeOneWaySteps(count) }

    run.pointee = SuccessorRun(end: count, source: 0, action: 0)
    encode(count, excluded: isExcluded)
    var wantedCount = 0
    for k in 0..<count {
      numbers[k] = -1
      wanted[wantedCount] = k
      wantedCount &+= ce_one_if(!isExcluded[k])
    }

    let wanted = UnsafeBufferPointer(start: wanted, count: wantedCount)
    for k in wanted { probe.prefetch(key: keys[k]) }
    for k in wanted { probe.prefetchState(key: keys[k]) }
    for k in wanted { numbers[k] = probe.number(key: keys[k], packed + k &* packing.width) }
    return count
  }

  private func writeSuccessors() -> Int {
    var count = 0
    while cursor.pointee.action < system.actions.count && count < Self.capacity {
      var buffer = SuccessorBuffer(
        next: UnsafeMutableRawPointer(successors + count &* words), room: Self.capacity &- count, stride: words &* 8,
        ordinals: rawOrdinals + count)
      let action = cursor.pointee.action
      ce_enter()
      let next = functions[action]._withUnsafeGuaranteedRef {
        $0.expand(source, &buffer, cursor.pointee.ordinal, Int.max)
      }
      ce_leave()

      assert(buffer.room >= 0 && buffer.room <= Self.capacity &- count)
      let end = Self.capacity &- buffer.room
      while count < end {
        rawActions[count] = Int32(truncatingIfNeeded: action)
        count &+= 1
      }
      if next >= 0 {
        cursor.pointee.ordinal = next
        break
      }
      cursor.pointee = Cursor(state: cursor.pointee.state, action: action &+ 1)
    }
    packing.clearUnusedPayloads(successors, count: count)
    return count
  }

  private func exclude(_ count: Int, _ automaton: ProductAutomaton?) {
    assert(count <= Self.capacity)
    ce_enter()
    for k in 0..<count { isExcluded[k] = asksConstraint && !system.isWithinConstraint(successors + k &* words) }
    ce_leave()
    guard let automaton, automaton.dismissesMany else { return }
    for k in 0..<count where !isExcluded[k] {
      let letter = automaton.letter(successors + k &* words)
      isExcluded[k] = !automaton.admitsAny(from: 0..<automaton.stateCount, ofState: letter)
    }
  }

  /// Drops the successors that equal the current state, packs the others, and returns their number.
  private func packChanged(_ count: Int) -> Int {
    assert(count <= Self.capacity)
    let width = packing.width
    if packing.packsDifferences {
      packing.pack(
        successors, into: packed, count: count, successorsOf: source, packed: packedSource, omitted: isExcluded)
    } else {
      packing.pack(successors, into: packed, count: count, omitted: isExcluded)
    }

    var kept = 0
    for k in 0..<count {
      // An excluded successor is not packed, and cannot be the current state, which is not excluded. The comparison
      // comes before canonicalisation, because a step within an orbit still changes the state.
      var change: UInt64 = isExcluded[k] ? 1 : 0
      for word in 0..<width { change |= packed[k &* width &+ word] ^ packedSource[word] }
      if change == 0 { continue }
      isExcluded[kept] = isExcluded[k]
      if isSymmetric && !isExcluded[k] { (scratch + kept &* words).update(from: successors + k &* words, count: words) }
      if kept < k {
        for word in 0..<width { packed[kept &* width &+ word] = packed[k &* width &+ word] }
      }
      actions[kept] = rawActions[k]
      ordinals[kept] = rawOrdinals[k]
      origins[kept] = Int32(truncatingIfNeeded: k)
      kept &+= 1
    }
    canonicalizer?.pointee.pack(scratch, into: packed, count: kept, omitted: isExcluded, packing, arePacked: true)
    return kept
  }

  private func excludeOneWaySteps(_ count: Int) {
    let width = packing.width
    for k in 0..<count {
      var change: UInt64 = isExcluded[k] ? 1 : 0
      for word in 0..<width { change |= (packed[k &* width &+ word] ^ packedSource[word]) & oneWayBits[word] }
      isExcluded[k] = change != 0
    }
  }
}

private final class ActionFunction {
  let expand: ActionTable.Expand
  init(_ expand: @escaping ActionTable.Expand) { self.expand = expand }
}
