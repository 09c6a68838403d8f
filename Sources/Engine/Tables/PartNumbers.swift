package import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry
import Synchronization

/// Numbers for the values of each part, and the keys that these values add to each view. All workers share it.
///
/// Nobody knows beforehand how many values a part will have. So a part takes the next free bit of the numbered state whenever
/// its values have doubled. Earlier states have 0 there, and stay as they are. The key of a view gets its bits in the same way.
final class PartNumbers {
  /// A `ValueTable`, and the bits that its numbers have got so far.
  private struct Projection {
    var values: ValueTable
    var bits = ce_numbers()
  }

  let partCount: Int
  let viewCount: Int
  let imageCount: Int
  /// The parts as the walk in C reads them.
  let parts: UnsafeMutablePointer<ce_part>
  /// The bits of two groups of parts, once numbered states have more than `directBits`.
  let halves = UnsafeMutablePointer<(ce_numbers, ce_numbers)>.filled(with: (ce_numbers(), ce_numbers()))
  let directBits: Int
  /// Whether a value could not be numbered.
  let isExhausted = Atomic(false)
  /// A bit for each view whose keys have run out of bits, and are wrong from then on.
  let wideViews = Atomic<UInt64>(0)
  /// Elements of split lists that have no count.
  let unknownElements = Mutex(SplitList.Elements())
  /// The words of a state with the counts of its split lists, and without them.
  let words: Int
  private let stateWords: Int
  private let splitLists: UnsafeMutableBufferPointer<SplitList>

  private let lock = Mutex(())
  private let partition: Partition
  private let thresholds: TableThresholds
  private let values: UnsafeMutablePointer<ValueTable>
  private var valueTableCount = 0
  /// By view and part; nil where a view has nothing of a part.
  private let projections: UnsafeMutablePointer<Projection?>
  /// By view, the bits of its keys that no part has got yet.
  private let freeBits: UnsafeMutablePointer<Range<Int>>
  private var records: [PagedMemory] = []
  private var usedBits = 0
  private let mostBits: Int
  private var split: Int?
  private let group: SmallGroup?
  let counterSets: CounterSets
  /// By permutation and part, the part that it becomes.
  private let imageParts: [[Int?]]
  /// Some state, so that the other parts have valid values while one part is permuted.
  private let example: [UInt64]

  init(
    _ partition: Partition, _ system: TransitionSystem, _ counterSets: CounterSets, viewCount: Int,
    _ thresholds: TableThresholds
  ) throws(OutOfMemory) {
    self.counterSets = counterSets
    (self.partition, self.thresholds, self.viewCount) = (partition, thresholds, viewCount)
    (partCount, splitLists) = (partition.owners.count, partition.splitLists)
    (words, stateWords) = (partition.significantBits.count, system.packing.stateWords)
    example = system.initialStates[0] + Array(repeating: 0, count: words - stateWords)
    // The keys of such a store have no more bits than its packed states.
    mostBits = system.packing.bits <= 56 ? system.packing.bits : thresholds.numberBits
    directBits = system.packing.bits <= 56 ? 56 : thresholds.directBits
    let group = system.symmetry.map(SmallGroup.init)
    (self.group, imageCount) = (group, group.map { $0.count + 1 } ?? 0)
    imageParts = (0..<(group?.count ?? 0)).map { permutation in
      partition.owners.map { owner in
        guard case .identity(let kind, let index) = owner else { return partition.owners.firstIndex(of: owner)! }
        return partition.owners.firstIndex(of: .identity(kind, group!.image(of: index, kind, under: permutation)))
      }
    }
    (parts, values) = (.allocate(capacity: partCount), .allocate(capacity: partCount))
    projections = .filled(with: nil, count: viewCount * partCount)
    freeBits = .allocate(capacity: viewCount)
    for part in 0..<partCount {
      let most = thresholds.mostValues
      let views = try PagedMemory.reserve(values: most, bytes: 8 * viewCount)
      records.append(views)
      let images = try PagedMemory.reserve(values: most, bytes: 24 * imageCount)
      records.append(images)
      let counters = try PagedMemory.reserve(values: most, bytes: 4)
      records.append(counters)
      let capacity = min(
        most, views.byteCount / (8 * viewCount), counters.byteCount / 4, images.byteCount / max(1, 24 * imageCount))
      (values + part).initialize(to: try ValueTable(bits: partition.bits(of: part), capacity: capacity))
      valueTableCount += 1
      parts[part] = ce_part(
        bits: ce_numbers(), views: views.base.assumingMemoryBound(to: UInt64.self),
        images: images.base.assumingMemoryBound(to: ce_numbers.self),
        ranks: (images.base + 16 * imageCount * capacity).assumingMemoryBound(to: UInt64.self),
        counters: counters.base.assumingMemoryBound(to: UInt32.self))
    }
  }

  deinit {
    for part in 0..<valueTableCount { values[part].deallocate() }
    for index in 0..<viewCount * partCount { projections[index]?.values.deallocate() }
    for memory in records { memory.release() }
    parts.deallocate()
    values.deallocate()
    projections.deallocate()
    freeBits.deallocate()
    halves.deallocate()
  }

  var valueCount: Int { locked { (0..<partCount).reduce(0) { $0 + values[$1].count } } }

  /// An estimate, which takes no time.
  let byteCount = Atomic(0)

  @inline(__always)
  func locked<Result: Sendable>(_ body: () -> Result) -> Result { lock.withLock { _ in body() } }

  /// Gives a part of a state the value with a number. Needs no lock.
  @inline(__always)
  func write(_ number: Int, of part: Int, to state: UnsafeMutablePointer<UInt64>) {
    values[part].write(number, to: state)
  }

  /// Writes the split lists of a state whose parts were written.
  @inline(__always)
  func composeLists(in state: UnsafeMutablePointer<UInt64>) { for list in splitLists { list.compose(in: state) } }

  /// Counts the elements of a state's split lists. Returns false if one is unknown, which exhausts the numbers.
  func countElements(in state: UnsafeMutablePointer<UInt64>) -> Bool {
    guard words > stateWords else { return true }
    (state + stateWords).update(repeating: 0, count: words &- stateWords)
    var areKnown = true
    for list in splitLists {
      list.count(in: state) { element in
        note(unknown: element, of: list.shape)
        areKnown = false
      }
    }
    return areKnown
  }

  /// The tables that replace these will have a count for the element.
  func note(unknown element: UInt64, of list: ce_split) {
    unknownElements.withLock { _ = $0[list.offset, default: []].insert(element) }
    isExhausted.store(true, ordering: .releasing)
  }

  /// The number of the value that a part has in a state; nil if it is new and cannot get one.
  func number(of part: Int, in state: UnsafePointer<UInt64>) -> Int? {
    if let number = values[part].number(in: state), values[part].isPublished(number) { return number }
    return locked {
      guard let number = findOrAdd(of: part, in: state) else { return nil }
      for part in 0..<partCount { values[part].publish() }
      return number
    }
  }

  /// The numbers of all parts of a state whose elements are counted.
  func numbers(of state: UnsafePointer<UInt64>) -> ce_numbers? {
    var result = ce_numbers()
    for part in 0..<partCount {
      guard let number = number(of: part, in: state) else { return nil }
      result.formUnion(ce_deposit_number(number.word, parts[part].bits))
    }
    return result
  }

  /// By view, what the value with a number adds to its key.
  @inline(__always)
  func keys(of number: Int, of part: Int) -> UnsafePointer<UInt64> {
    UnsafePointer(parts[part].views + number &* viewCount)
  }

  /// The bits that a part of a state adds to the key of a view.
  func key(of view: Int, _ part: Int, in state: UnsafePointer<UInt64>) -> UInt64 {
    let projection = projections + (view &* partCount &+ part)
    guard projection.pointee != nil else { return 0 }
    guard let number = projection.pointee!.values.number(in: state) else {
      return locked { makeKey(of: view, part, in: state) }
    }
    return ce_deposit_number(number.word, projection.pointee!.bits).low
  }

  // MARK: Under the lock

  /// Finds the unknown elements in the images of a state.
  func countElements(inImagesOf state: UnsafePointer<UInt64>) {
    var image = example
    for permutation in imageParts.indices {
      group?.permute(state, by: permutation, into: &image)
      _ = countElements(in: &image)
    }
  }

  private func findOrAdd(of part: Int, in state: UnsafePointer<UInt64>) -> Int? {
    // A value may have been left without its images.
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
    EngineBug.require(number >> parts[part].bits.count == 0, "the number of a value does not fit the bits of its part")
    byteCount.add(values[part].bytesPerValue + 8 * viewCount + 24 * imageCount, ordering: .relaxed)
    if counters != 0 { parts[part].counters[number] = counters }
    for view in 0..<viewCount { parts[part].views[number * viewCount + view] = makeKey(of: view, part, in: state) }
    guard let group else { return number }
    var (value, image) = (example, example)
    write(number, of: part, to: &value)
    composeLists(in: &value)
    func note(image index: Int, _ target: Int, _ other: Int) {
      parts[part].images[number * imageCount + index] = ce_deposit_number(other.word, parts[target].bits)
      // That sorts the identities by their numbers, so that fewer combinations of values need rows.
      parts[part].ranks[number * imageCount + index] = other.word << (45 - 15 * (target % 4))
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

  /// Gives a part another bit, if its next number needs one.
  private func makeRoom(in part: Int) -> Bool {
    guard values[part].count >> parts[part].bits.count > 0 else { return true }
    guard usedBits < mostBits else { return false }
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

  private func makeKey(of view: Int, _ part: Int, in state: UnsafePointer<UInt64>) -> UInt64 {
    let projection = projections + (view &* partCount &+ part)
    guard projection.pointee != nil else { return 0 }
    var number = projection.pointee!.values.number(in: state)
    if number == nil {
      let count = projection.pointee!.values.count
      let needsBit = count >> projection.pointee!.bits.count > 0
      guard count < projection.pointee!.values.capacity, !needsBit || !freeBits[view].isEmpty else {
        wideViews.bitwiseOr(1 << view, ordering: .releasing)
        return 0
      }
      if needsBit { projection.pointee!.bits.insert(bit: freeBits[view].removeFirst()) }
      number = projection.pointee!.values.add(state)
      byteCount.add(projection.pointee!.values.bytesPerValue, ordering: .relaxed)
    }
    return ce_deposit_number(UInt64(number!), projection.pointee!.bits).low
  }

  // MARK: While no worker is at work

  /// Checks the bits of all parts, and some values of each.
  func checkInvariants() {
    let allBits = (0..<partCount).reduce(into: ce_numbers()) { $0.formUnion(parts[$1].bits) }
    EngineBug.require(allBits.count == (0..<partCount).reduce(0) { $0 + parts[$1].bits.count }, "two parts share a bit")
    for view in 0..<viewCount {
      let bits = (0..<partCount).compactMap { projections[view * partCount + $0]?.bits.low }
      EngineBug.require(bits.reduce(0, |) == bits.reduce(0, &+), "two parts share a bit of a view")
    }
    var state = example
    for part in 0..<partCount {
      for number in stride(from: values[part].count - 1, through: 0, by: -1 - values[part].count / 8) {
        write(number, of: part, to: &state)
        EngineBug.require(values[part].number(in: state) == number, "a value has two numbers")
        for view in 0..<viewCount {
          let stored = keys(of: number, of: part)[view]
          EngineBug.require(stored == key(of: view, part, in: state), "a value has the key of an earlier view")
          EngineBug.require(number > 0 || stored == 0, "the first value of a part adds to a key")
        }
      }
    }
  }

  /// Says which atoms a view consists of, and computes its keys anew.
  func define(view: Int, atoms: Set<Int>, keyBits: Int) throws(OutOfMemory) {
    freeBits[view] = 0..<min(keyBits, thresholds.viewBits)
    wideViews.bitwiseAnd(~(1 << view), ordering: .relaxed)
    var state = example
    for part in 0..<partCount {
      let (index, bits) = (view * partCount + part, partition.bits(of: part, where: atoms.contains))
      if let old = projections[index]?.values {
        byteCount.subtract(old.count * old.bytesPerValue, ordering: .relaxed)
        old.deallocate()
      }
      projections[index] = nil
      if bits.contains(where: { $0 != 0 }) {
        projections[index] = Projection(values: try ValueTable(bits: bits, capacity: thresholds.mostValues))
      }
      for number in 0..<values[part].count {
        write(number, of: part, to: &state)
        parts[part].views[number * viewCount + view] = makeKey(of: view, part, in: state)
      }
    }
  }
}

extension ce_numbers {
  /// How many bits are set.
  var count: Int { low.nonzeroBitCount &+ high.nonzeroBitCount }

  mutating func insert(bit: Int) { if bit < 64 { low |= 1 << bit } else { high |= 1 << (bit - 64) } }

  @inline(__always)
  package mutating func formUnion(_ other: ce_numbers) { (low, high) = (low | other.low, high | other.high) }
}
