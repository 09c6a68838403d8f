package import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry
import Synchronization

/// Assigns numbers to the values of each part, and computes the bits that each value contributes to the key of each
/// projection. All workers share the numbers.
///
/// The number of values of a part is not known in advance. So a part takes the next free bit of the numbered state
/// whenever its number of values doubles. Earlier states have 0 in that bit, so they stay valid. The key of a
/// projection gets its bits in the same way.
final class PartNumbers {
  /// What one part of the state contributes to a projection's key: a table of its values, and the key bits assigned to
  /// them so far.
  private struct Share {
    var values: ValueTable
    var bits = ce_numbers()
  }

  /// A set of parts that symmetry maps to each other, or a single part if there is no symmetry. A new value is added
  /// together with its images, so these parts share a lock.
  private final class Orbit {
    let lock: Mutex<Void> = Mutex(())
    let parts: [Int]
    let group: SmallGroup?

    init(parts: [Int], _ symmetry: Symmetry?) {
      self.parts = parts
      group = symmetry.map(SmallGroup.init)
    }

    @inline(__always)
    func locked<Result: Sendable>(_ body: () -> Result) -> Result { lock.withLock { _ in body() } }
  }

  let partCount: Int
  let projectionCount: Int
  let imageCount: Int
  let parts: UnsafeMutablePointer<ce_part>
  /// Two masks that split a numbered state into halves. They are set once numbered states have more than `directBits`
  /// bits.
  let halves = UnsafeMutablePointer<(ce_numbers, ce_numbers)>.filled(with: (ce_numbers(), ce_numbers()))
  let directBits: Int
  /// Whether a value has come up that this numbering cannot represent, for example because the numbers have run out.
  let isExhausted = Atomic(false)
  /// A bit for each projection whose keys have run out of bits, and are therefore no longer valid.
  let wideProjections = Atomic<UInt64>(0)
  /// Newly discovered elements of split lists (see `SplitList`), for which the state has no count byte yet.
  let unknownElements = Mutex(SplitList.Elements())
  /// The size of a state in words, including the element counts of its split lists. `stateWords` excludes those
  /// counts.
  let words: Int
  private let stateWords: Int
  private let splitLists: UnsafeMutableBufferPointer<SplitList>

  /// For each part of the state, the group of parts that are symmetric to it.
  private var orbits: [Orbit] = []
  /// Protects the assignment of bits, which happens only when a part's number of values has doubled.
  private let bitLock: Mutex<Void> = Mutex(())
  private let partition: Partition
  private let thresholds: TableThresholds
  private let values: UnsafeMutablePointer<ValueTable>
  private var valueTableCount = 0
  /// What each part contributes to the key of each projection. An entry is nil if the projection contains nothing from
  /// the part.
  private let shares: UnsafeMutablePointer<Share?>
  /// For each projection, the bits of the key that have not been assigned to a part yet.
  private let freeBits: UnsafeMutablePointer<Range<Int>>
  private var records: [PagedMemory] = []
  private var usedBits = 0
  private let maxBits: Int
  private var split: Int?
  let counterSets: CounterSets
  /// For each permutation, the part that each part becomes.
  private let imageParts: [[Int?]]
  /// An arbitrary state, which gives the other parts valid values while one part is permuted.
  private let example: [UInt64]

  init(
    _ partition: Partition, _ system: TransitionSystem, _ counterSets: CounterSets, projectionCount: Int,
    _ thresholds: TableThresholds
  ) throws(OutOfMemory) {
    self.counterSets = counterSets
    self.partition = partition
    self.thresholds = thresholds
    self.projectionCount = projectionCount
    partCount = partition.owners.count
    splitLists = partition.splitLists
    words = partition.significantBits.count
    stateWords = system.packing.stateWords
    example = system.initialStates[0] + Array(repeating: 0, count: words - stateWords)

    // For states of up to 56 bits, the store's keys are no wider than a packed state.
    maxBits = system.packing.bits <= 56 ? system.packing.bits : thresholds.numberBits
    directBits = system.packing.bits <= 56 ? 56 : thresholds.directBits

    let group = system.symmetry.map(SmallGroup.init)
    imageCount = group.map { $0.count + 1 } ?? 0
    imageParts = (0..<(group?.count ?? 0)).map { permutation in
      partition.owners.map { owner in
        guard case .identity(let kind, let index) = owner else { return partition.owners.firstIndex(of: owner)! }
        return partition.owners.firstIndex(of: .identity(kind, group!.image(of: index, kind, under: permutation)))
      }
    }

    parts = .allocate(capacity: partCount)
    values = .allocate(capacity: partCount)
    shares = .filled(with: nil, count: projectionCount * partCount)
    freeBits = .allocate(capacity: projectionCount)

    for part in 0..<partCount {
      let orbit = Set(imageParts.compactMap { $0[part] } + [part]).sorted()
      orbits.append(orbit[0] < part ? orbits[orbit[0]] : Orbit(parts: orbit, system.symmetry))
      let most = thresholds.maxValues
      let projections = try PagedMemory.reserve(values: most, bytes: 8 * projectionCount)
      records.append(projections)
      let images = try PagedMemory.reserve(values: most, bytes: 24 * imageCount)
      records.append(images)
      let counters = try PagedMemory.reserve(values: most, bytes: 4)
      records.append(counters)

      let capacity = min(
        most, projections.byteCount / (8 * projectionCount), counters.byteCount / 4,
        images.byteCount / max(1, 24 * imageCount))
      (values + part).initialize(to: try ValueTable(bits: partition.bits(of: part), capacity: capacity))
      valueTableCount += 1
      parts[part] = ce_part(
        bits: ce_numbers(), projections: projections.base.assumingMemoryBound(to: UInt64.self),
        images: images.base.assumingMemoryBound(to: ce_numbers.self),
        ranks: (images.base + 16 * imageCount * capacity).assumingMemoryBound(to: UInt64.self),
        counters: counters.base.assumingMemoryBound(to: UInt32.self))
    }
  }

  deinit {
    for part in 0..<valueTableCount { values[part].deallocate() }
    for index in 0..<projectionCount * partCount { shares[index]?.values.deallocate() }
    for memory in records { memory.release() }
    parts.deallocate()
    values.deallocate()
    shares.deallocate()
    freeBits.deallocate()
    halves.deallocate()
  }

  var valueCount: Int { (0..<partCount).reduce(0) { $0 + values[$1].publishedCount } }

  let byteCount = Atomic(0)

  /// Needs no lock.
  @inline(__always)
  func write(_ number: Int, of part: Int, to state: UnsafeMutablePointer<UInt64>) {
    assert(part >= 0 && part < partCount)
    values[part].write(number, to: state)
  }

  /// Call this after the state's parts have been written.
  @inline(__always)
  func composeLists(in state: UnsafeMutablePointer<UInt64>) { for list in splitLists { list.compose(in: state) } }

  /// If an element of a split list is unknown, marks the numbers as exhausted and returns false.
  func countElements(in state: UnsafeMutablePointer<UInt64>) -> Bool {
    guard words > stateWords else { return true }
    (state + stateWords).update(repeating: 0, count: words &- stateWords)
    var areKnown = true
    for list in splitLists {
      list.count(in: state) { element in
        note(unknown: element, of: list.split)
        areKnown = false
      }
    }
    return areKnown
  }

  /// Records a newly discovered list element, and sets `isExhausted`, so that the cache is replaced by one that counts
  /// this element.
  func note(unknown element: UInt64, of list: ce_split) {
    unknownElements.withLock { _ = $0[list.offset, default: []].insert(element) }
    isExhausted.store(true, ordering: .releasing)
  }

  /// Returns nil if the part's value is new and cannot be numbered.
  func number(of part: Int, in state: UnsafePointer<UInt64>) -> Int? {
    assert(part >= 0 && part < partCount)
    if let number = values[part].number(in: state), number < values[part].publishedCount { return number }
    return orbits[part].locked {
      guard let number = findOrAdd(of: part, in: state) else { return nil }
      for image in orbits[part].parts { values[image].publish() }
      return number
    }
  }

  /// `countElements` must already have been called on the state.
  func numbers(of state: UnsafePointer<UInt64>) -> ce_numbers? {
    var result = ce_numbers()
    for part in 0..<partCount {
      guard let number = number(of: part, in: state) else { return nil }
      result.formUnion(ce_deposit_number(number.word, parts[part].bits))
    }
    return result
  }

  @inline(__always)
  func keys(of number: Int, of part: Int) -> UnsafePointer<UInt64> {
    assert(part >= 0 && part < partCount)
    return UnsafePointer(parts[part].projections + number &* projectionCount)
  }

  /// The bits that a part of a state adds to the key of a projection.
  func key(of projection: Int, _ part: Int, in state: UnsafePointer<UInt64>) -> UInt64 {
    assert(projection >= 0 && projection < projectionCount)
    assert(part >= 0 && part < partCount)
    let share = shares + (projection &* partCount &+ part)
    guard share.pointee != nil else { return 0 }
    guard let number = share.pointee!.values.number(in: state) else {
      return orbits[part].locked { makeKey(of: projection, part, in: state) }
    }
    return ce_deposit_number(number.word, share.pointee!.bits).low
  }

  @inline(never)
  func key(of projection: Int, in state: UnsafePointer<UInt64>) -> UInt64 {
    var key: UInt64 = 0
    for part in 0..<partCount { key |= self.key(of: projection, part, in: state) }
    return key
  }

  /// Records any unknown list elements that occur in the symmetric permutations of a state.
  func countElements(inImagesOf state: UnsafePointer<UInt64>) {
    guard let orbit = orbits.first else { return }
    var image = example
    for permutation in imageParts.indices {
      orbit.locked { orbit.group?.permute(state, by: permutation, into: &image) }
      _ = countElements(in: &image)
    }
  }

  // MARK: Called with the orbit's lock held

  private func findOrAdd(of part: Int, in state: UnsafePointer<UInt64>) -> Int? {
    // If the numbers have run out, a value may have been added without its permuted images.
    if imageCount > 0 && isExhausted.load(ordering: .relaxed) { return nil }
    return values[part].number(in: state) ?? add(part, state)
  }

  private func add(_ part: Int, _ state: UnsafePointer<UInt64>) -> Int? {
    guard let counters = counterSets.set(of: part, in: state), values[part].count < values[part].capacity,
      partition.keepsSets(in: state), makeRoom(in: part)
    else {
      isExhausted.store(true, ordering: .releasing)
      return nil
    }

    let number = values[part].add(state)
    EngineBug.require(number >> parts[part].bits.count == 0, "a value's ID is too large for its bit field")
    byteCount.add(values[part].bytesPerValue + 8 * projectionCount + 24 * imageCount, ordering: .relaxed)
    if counters != 0 { parts[part].counters[number] = counters }
    for projection in 0..<projectionCount {
      parts[part].projections[number * projectionCount + projection] = makeKey(of: projection, part, in: state)
    }

    guard let group = orbits[part].group else { return number }
    var value = example
    var image = example
    write(number, of: part, to: &value)
    composeLists(in: &value)
    func note(image index: Int, _ target: Int, _ other: Int) {
      parts[part].images[number * imageCount + index] = ce_deposit_number(other.word, parts[target].bits)
      parts[part].ranks[number * imageCount + index] = Self.rank(of: other, in: target)
    }

    note(image: 0, part, number)
    for permutation in imageParts.indices {
      group.permute(value, by: permutation, into: &image)
      guard countElements(in: &image), let target = imageParts[permutation][part],
        let other = findOrAdd(of: target, in: image)
      else {
        isExhausted.store(true, ordering: .releasing)
        return nil
      }
      note(image: permutation + 1, target, other)
    }
    return number
  }

  /// One part's contribution to the rank by which symmetric states are compared. A rank holds the value numbers of the
  /// parts as four 15-bit digits, with the first part highest. So the state with the lowest rank has its identities
  /// sorted, and fewer combinations of values need to be cached. Ties and overflows are harmless.
  private static func rank(of number: Int, in part: Int) -> UInt64 { number.word << (15 * (3 - part % 4)) }

  private func makeRoom(in part: Int) -> Bool {
    values[part].count >> parts[part].bits.count == 0 || bitLock.withLock { _ in addBit(to: part) }
  }

  private func addBit(to part: Int) -> Bool {
    guard usedBits < maxBits else { return false }
    if usedBits >= directBits {
      func imbalance(_ split: Int) -> Int { abs(2 * (0..<split).reduce(0) { $0 + parts[$1].bits.count } - usedBits) }
      let split = split ?? (1...partCount).min { imbalance($0) < imbalance($1) }!
      self.split = split
      var groups = [ce_numbers(), ce_numbers()]
      for other in 0..<partCount { groups[other < split ? 0 : 1].formUnion(parts[other].bits) }
      groups[part < split ? 0 : 1].insert(bit: usedBits)
      guard groups.allSatisfy({ $0.count < 64 }) else { return false }
      halves.pointee = (groups[0], groups[1])
    }
    parts[part].bits.insert(bit: usedBits)
    usedBits += 1
    return true
  }

  private func makeKey(of projection: Int, _ part: Int, in state: UnsafePointer<UInt64>) -> UInt64 {
    let share = shares + (projection &* partCount &+ part)
    guard share.pointee != nil else { return 0 }

    var number = share.pointee!.values.number(in: state)
    if number == nil {
      let count = share.pointee!.values.count
      let needsBit = count >> share.pointee!.bits.count > 0
      let bit = needsBit ? bitLock.withLock { _ in freeBits[projection].popFirst() } : nil
      guard count < share.pointee!.values.capacity, !needsBit || bit != nil else {
        wideProjections.bitwiseOr(1 << projection, ordering: .releasing)
        return 0
      }
      if let bit { share.pointee!.bits.insert(bit: bit) }
      number = share.pointee!.values.add(state)
      byteCount.add(share.pointee!.values.bytesPerValue, ordering: .relaxed)
    }
    return ce_deposit_number(UInt64(number!), share.pointee!.bits).low
  }

  // MARK: Called while all workers are idle

  /// Checks that no two parts share a bit, and that a sample of each part's values has consistent numbers and keys.
  func checkInvariants() {
    let allBits = (0..<partCount).reduce(into: ce_numbers()) { $0.formUnion(parts[$1].bits) }
    EngineBug.require(
      allBits.count == (0..<partCount).reduce(0) { $0 + parts[$1].bits.count },
      "the bit fields of two parts of the state overlap")
    for projection in 0..<projectionCount {
      let bits = (0..<partCount).compactMap { shares[projection * partCount + $0]?.bits.low }
      EngineBug.require(bits.reduce(0, |) == bits.reduce(0, &+), "two parts of the state overlap in a projection key")
    }

    var state = example
    for part in 0..<partCount {
      for number in stride(from: values[part].count - 1, through: 0, by: -1 - values[part].count / 8) {
        write(number, of: part, to: &state)
        EngineBug.require(values[part].number(in: state) == number, "the same value was assigned two IDs")
        for projection in 0..<projectionCount {
          let stored = keys(of: number, of: part)[projection]
          EngineBug.require(
            stored == key(of: projection, part, in: state), "a value has an outdated projection key")
          EngineBug.require(number > 0 || stored == 0, "the first value of a part has a non-zero projection key")
        }
      }
    }
  }

  /// Sets the byte groups (`Partition.Atom`) that a projection consists of, and recomputes its keys.
  func define(projection: Int, atoms: Set<Int>, keyBits: Int) throws(OutOfMemory) {
    assert(projection >= 0 && projection < projectionCount)
    freeBits[projection] = 0..<min(keyBits, thresholds.projectionBits)
    wideProjections.bitwiseAnd(~(1 << projection), ordering: .relaxed)

    var state = example
    for part in 0..<partCount {
      let index = projection * partCount + part
      let bits = partition.bits(of: part, where: atoms.contains)
      if let old = shares[index]?.values {
        byteCount.subtract(old.count * old.bytesPerValue, ordering: .relaxed)
        old.deallocate()
      }
      shares[index] = nil
      if bits.contains(where: { $0 != 0 }) {
        shares[index] = Share(values: try ValueTable(bits: bits, capacity: thresholds.maxValues))
      }

      for number in 0..<values[part].count {
        write(number, of: part, to: &state)
        parts[part].projections[number * projectionCount + projection] = makeKey(of: projection, part, in: state)
      }
    }
  }
}

extension ce_numbers {
  var count: Int { low.nonzeroBitCount &+ high.nonzeroBitCount }

  mutating func insert(bit: Int) { if bit < 64 { low |= 1 << bit } else { high |= 1 << (bit - 64) } }

  @inline(__always)
  package mutating func formUnion(_ other: ce_numbers) {
    low |= other.low
    high |= other.high
  }
}
