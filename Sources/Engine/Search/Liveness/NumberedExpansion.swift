internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Expands stored states one at a time: their successors by number, without those that change nothing.
///
/// No step is stored; whoever needs them once more computes them once more. All successors of a state, or as many as
/// there is room for, are packed and encoded and their slots prefetched before they are looked up, so that the
/// latencies of memory overlap.
///
/// The specification is not expected to fail here: every instance in every state has been tried by the search before.
/// Where it does, because it is not deterministic, or an atom fails, this is left by a jump, and may be used again.
final class NumberedExpansion<Store: NumberedStore> {
  /// Successors at a time.
  static var capacity: Int { 256 }

  let system: TransitionSystem
  /// The code of the actions. An array of functions would count a reference to each for every state.
  private let functions: [Unmanaged<ActionFunction>]
  let packing: Packing
  let store: Store
  let probe: Store.Probe
  /// Behind a pointer, because Swift would copy so large an optional for each call.
  private let canonicalizer: UnsafeMutablePointer<Canonicalizer>?
  private let isSymmetric: Bool
  private let asksConstraint: Bool
  private let oneWayBits: [UInt64]
  private let partComponents: PartComponents?
  private let usesTables: Bool
  /// Which of the states that were written are not to be looked up.
  private let isExcluded: UnsafeMutablePointer<Bool>
  private let scratch: UnsafeMutablePointer<UInt64>
  private let words: Int
  private let numberLimit: Int
  private let memory: ScratchMemory = ScratchMemory()

  /// The state: as the specification sees it, packed, and what the store notes of it.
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

  /// Where to go on.
  private struct Cursor {
    /// The number of the state that was taken up.
    var state = -1
    var action = 0
    var ordinal = 0
  }

  /// The successors at hand: the number of each, -1 where it is not stored or not wanted; the action and the instance;
  /// and which of the states that were written it is, or -1 as long as it is not written.
  let numbers: UnsafeMutablePointer<Int>
  let actions: UnsafeMutablePointer<Int32>
  let ordinals: UnsafeMutablePointer<UInt32>
  private let origins: UnsafeMutablePointer<Int32>

  /// - Parameters:
  ///   - excludesMany: Whether it pays to ask the constraint before successors are packed and looked up.
  ///   - usesTables: Whether steps come from the tables, where the store has any.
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
    isSymmetric = canonicalizer != nil
    asksConstraint = excludesMany && !system.isSymmetric
    oneWayBits = shortcuts.oneWayBits.map { $0.rising | $0.falling }
    partComponents = shortcuts.partComponents
    self.usesTables = usesTables
    isExcluded = memory.allocate(Self.capacity)
    words = packing.stateWords
    numberLimit = store.numberLimit
    scratch = memory.allocate(isSymmetric ? Self.capacity * words : 0)
    let capacity = Self.capacity
    source = memory.zeros(words)
    packedSource = memory.allocate(packing.width)
    memo = memory.allocate(store.memoWidth + 1)
    // A successor's last word may hold bytes that the specification never writes.
    successors = memory.zeros(capacity * words)
    rawOrdinals = memory.allocate(capacity)
    rawActions = memory.allocate(capacity)
    packed = memory.allocate(capacity * packing.width)
    keys = memory.allocate(capacity)
    treeScratch = TreeScratch(memoWidth: store.memoWidth, in: memory)
    wanted = memory.allocate(capacity)
    run = memory.allocate(1)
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

  /// Takes up a state.
  @inline(__always)
  func load(_ number: Int) {
    if number != cursor.pointee.state {
      probe.restore(number, into: packedSource, memo: memo)
      packing.unpack(packedSource, into: source)
    }
    cursor.pointee = Cursor(state: number)
  }

  /// The same where all states are taken up, in the order of their numbers.
  @inline(__always)
  func loadInTurn(_ number: Int) {
    if number &+ 8 < numberLimit { probe.prefetch(number: number &+ 8) }
    load(number)
  }

  /// The packed form of the state that was taken up.
  var packedState: [UInt64] { Array(UnsafeBufferPointer(start: packedSource, count: packing.width)) }

  /// Takes up a state, and returns its packed form.
  func loadPacked(_ number: Int) -> [UInt64] {
    load(number)
    return packedState
  }

  /// Calls the body for each step of the state that was taken up, with its index among the successors at hand.
  @inline(__always)
  func forEachStep(_ body: (Int) -> Void) { while !isDone { for k in 0..<advance() { body(k) } } }

  /// The step to a successor at hand, as a part of a lasso.
  func step(_ k: Int, letter: UInt64? = nil) -> NumberedLasso.Step {
    NumberedLasso.Step(action: Int(actions[k]), ordinal: Int(ordinals[k]), number: numbers[k], letter: letter)
  }

  /// The number of a packed state; -1 when it is not stored.
  func number(of state: [UInt64]) -> Int { probe.number(key: key(of: state), state) }

  /// The `DepthLabel` of a packed state.
  func label(of state: [UInt64]) -> UInt64 { probe.find(key: key(of: state), state) }

  private func key(of state: [UInt64]) -> UInt64 {
    run.pointee = SuccessorRun(end: 1, source: -1, action: -1)
    for word in 0..<packing.width { packed[word] = state[word] }
    encode(1)
    return keys[0]
  }

  private func encode(_ count: Int, excluded: UnsafeMutablePointer<Bool>? = nil) {
    probe.encode(
      EncodingBlock(
        count: count, packed: packed, sources: packedSource, memos: memo, runs: run, excluded: excluded,
        scratch: treeScratch),
      into: keys)
  }

  /// Whether all successors of the state have been at hand.
  @inline(__always)
  var isDone: Bool { cursor.pointee.action == system.actions.count }

  /// A successor at hand, as the action has written it.
  @inline(__always)
  func successor(_ k: Int) -> UnsafePointer<UInt64> {
    if origins[k] < 0 { writeSuccessor(k) }
    return UnsafePointer(successors + Int(origins[k]) &* words)
  }

  /// The tables have given only its number.
  private func writeSuccessor(_ k: Int) {
    let (successor, ordinal) = (successors + k &* words, Int(ordinals[k]))
    var buffer = SuccessorBuffer(next: successor, room: 1, stride: words &* 8, ordinals: rawOrdinals)
    ce_enter()
    _ = functions[Int(actions[k])]._withUnsafeGuaranteedRef { $0.expand(source, &buffer, ordinal, ordinal &+ 1) }
    ce_leave()
    packing.clearUnusedPayloads(successor)
    origins[k] = Int32(truncatingIfNeeded: k)
  }

  /// A unique key of a successor at hand. Under symmetry that is its contents, because its number names its orbit.
  func member(_ k: Int) -> [UInt64] {
    if !isSymmetric { return [UInt64(numbers[k])] }
    return Array(UnsafeBufferPointer(start: successor(k), count: words))
  }

  /// Whether a successor is the state that was taken up.
  func isSource(_ successor: UnsafePointer<UInt64>) -> Bool {
    packing.pack(successor, into: packed)
    return equal(packed, packedSource, width: packing.width)
  }

  /// Computes the next successors, and says how many that change something are at hand; call it until `isDone`.
  ///
  /// - Parameter automaton: Where only cycles of the product with it matter. A successor is then not looked up if the step is
  ///   known to lie on none.
  func advance(onCyclesOf automaton: ProductAutomaton? = nil) -> Int {
    // Atoms about steps can fail. Whether that is found must not depend on what is known of cycles.
    let needsCyclesOnly = automaton?.hasSteps == false
    if usesTables, let partKeys = probe.partKeys, cursor.pointee.action == 0, cursor.pointee.ordinal == 0,
      let count = partKeys.steps(
        ofSlot: cursor.pointee.state, within: needsCyclesOnly ? partComponents : nil, atMost: Self.capacity,
        actions: actions, ordinals: ordinals, slots: numbers)
    {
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
    ce_enter()
    for k in 0..<count { isExcluded[k] = asksConstraint && !system.isWithinConstraint(successors + k &* words) }
    ce_leave()
    guard let automaton, automaton.dismissesMany else { return }
    for k in 0..<count where !isExcluded[k] {
      let letter = automaton.letter(successors + k &* words)
      isExcluded[k] = !automaton.admitsAny(from: 0..<automaton.stateCount, ofState: letter)
    }
  }

  /// Drops the successors that change nothing, packs the others, and says how many these are.
  private func packChanged(_ count: Int) -> Int {
    let width = packing.width
    if packing.packsDifferences {
      packing.pack(
        successors, into: packed, count: count, successorsOf: source, packed: packedSource, omitted: isExcluded)
    } else {
      packing.pack(successors, into: packed, count: count, omitted: isExcluded)
    }
    var kept = 0
    for k in 0..<count {
      // The state itself is not excluded, and an excluded one is not packed. What changes nothing is told before the
      // representatives are taken: a step within an orbit changes something.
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
