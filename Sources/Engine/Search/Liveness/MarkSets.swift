import DistCheckKernel
import DistCheckRuntime

/// Interned summaries of the marks on a part of a behaviour that repeats forever. Each distinct set has one number.
///
/// A set has three parts, each with one bit per mark: `seen` has the marks that were taken, `always` those that were
/// enabled in every state, and `ever` the strong conditions that were enabled in some state. The automaton's acceptance
/// marks count as enabled everywhere, and so does one extra mark that every step has. A cycle is fair and accepting if
/// `always` and `ever` are subsets of `seen`. That is, a weak condition must be taken if it is enabled throughout, and
/// a strong one if it is enabled at all. (This is generalised acceptance, so more conditions do not enlarge the
/// product.)
///
/// Combining two sets takes the union of `seen`, the intersection of `always`, and the union of `ever`.
final class MarkSets {
  /// The mark set of an empty path, which is the identity element of `union`.
  static let identity: UInt32 = 0

  /// The number of marks other than fairness conditions: one mark that every step has, plus the automaton's acceptance
  /// marks.
  let acceptanceCount: Int
  private let conditions: FairnessConditions
  /// The strength of each assumption. An assumption whose strength is nil is treated as undeclared.
  private let strengths: [Fairness.Strength?]

  var byteCount: Int { capacity * 3 * width * 8 + tableSize * 4 }

  /// The number of words in each of the three parts.
  private var width: Int
  private var words: UnsafeMutablePointer<UInt64>
  private var capacity = 1 << 8
  // Exclusivity checks are off because only one thread uses the sets. Each check would cost a runtime call per node.
  @exclusivity(unchecked) private(set) var count = 0
  private var table: UnsafeMutablePointer<UInt32>
  private var tableSize = 1 << 10
  /// The number of sets at which the unused ones should be discarded.
  private var cleanupThreshold = minimumCleanupThreshold
  private let cache: UnsafeMutablePointer<(key: UInt64, result: UInt32)>
  private static let cacheSize = 1 << 12
  /// A cache of the sets of recent states, indexed by the `enabledHash` of their conditions.
  private let states: UnsafeMutablePointer<UInt32>
  private var enabledHash: UInt64 = 0
  /// The set under construction. `enabled` has the acceptance marks and the conditions enabled in the current state.
  private var scratch: UnsafeMutablePointer<UInt64>
  private var enabled: UnsafeMutablePointer<UInt64>
  /// Masks of the strong conditions, and of all conditions that are not ignored.
  private var strong: UnsafeMutablePointer<UInt64>
  private var active: UnsafeMutablePointer<UInt64>
  private var known = 0
  /// The cached result of `isFair` for each set: 0 if unknown, 1 if unfair, and 2 if fair.
  @exclusivity(unchecked) private var fairness: [UInt8] = []

  /// - Parameter strengths: The strength of each assumption, or nil to ignore that assumption.
  init(_ conditions: FairnessConditions, strengths: [Fairness.Strength?], marks: Int) {
    self.conditions = conditions
    self.strengths = strengths
    acceptanceCount = marks + 1
    width = (acceptanceCount + conditions.count + 63) / 64
    words = .allocateLines(capacity: capacity * 3 * width)
    table = .filled(with: .max, count: tableSize)
    cache = .filled(with: (.max, 0), count: Self.cacheSize)
    states = .filled(with: .max, count: Self.cacheSize)
    strong = .filled(with: 0, count: width)
    active = .filled(with: 0, count: width)
    scratch = .filled(with: 0, count: 3 * width)
    enabled = .filled(with: 0, count: width)
    learnConditions()
    for word in 0..<width { scratch[width + word] = .max }
    _ = intern()
  }

  deinit {
    words.deallocate()
    table.deallocate()
    cache.deallocate()
    states.deallocate()
    strong.deallocate()
    active.deallocate()
    scratch.deallocate()
    enabled.deallocate()
  }

  // MARK: Making sets

  /// The mark set of a step.
  ///
  /// - Parameters:
  ///   - marks: The acceptance marks of the automaton's transition.
  ///   - condition: The condition that the step satisfies, or -1 for none.
  func step(marks: UInt64, condition: Int) -> UInt32 {
    ensureWidth()
    for word in 0..<width {
      scratch[word] = 0
      scratch[width + word] = .max
      scratch[2 * width + word] = 0
    }
    scratch[0] = 1 | marks << 1
    if marks >> 63 != 0 { scratch[1] = 1 }
    if condition >= 0 { set(acceptanceCount + condition, in: scratch) }
    return intern()
  }

  @inline(__always)
  func beginState() {
    ensureWidth()
    for word in 0..<width { enabled[word] = 0 }
    for word in 0...acceptanceCount / 64 { enabled[word] = acceptance(word) }
    enabledHash = 0
  }

  @inline(__always)
  func enable(_ condition: Int) {
    if condition >= known { learnMore() }
    let bit = acceptanceCount &+ condition
    assert(bit >= 0 && bit < 64 * width)
    let word = enabled + (acceptanceCount &+ condition) / 64
    let mask = 1 &<< UInt64(truncatingIfNeeded: bit & 63) as UInt64
    if word.pointee & mask != 0 { return }
    word.pointee |= mask
    enabledHash ^= (UInt64(truncatingIfNeeded: bit) &+ 1) &* 0x9E37_79B9_7F4A_7C15
  }

  /// Returns the set of the current state, without the conditions that are ignored.
  @inline(__always)
  func endState() -> UInt32 {
    let slot = states + Int(truncatingIfNeeded: (enabledHash &* 0x9E37_79B9_7F4A_7C15) &>> 52)
    if slot.pointee == .max || !isState(slot.pointee) { slot.pointee = makeState() }
    return slot.pointee
  }

  private func isState(_ set: UInt32) -> Bool {
    let always = address(of: set) + width
    for word in 0..<width where always[word] != enabled[word] & active[word] { return false }
    return true
  }

  @inline(never)
  private func makeState() -> UInt32 {
    for word in 0..<width {
      scratch[word] = 0
      scratch[width + word] = enabled[word] & active[word]
      scratch[2 * width + word] = enabled[word] & strong[word]
    }
    scratch[2 * width] |= 1  // record that this set covers at least one state
    return intern()
  }

  @inline(__always)
  private func set(_ bit: Int, in part: UnsafeMutablePointer<UInt64>) {
    assert(bit >= 0 && bit < 64 * width)
    part[bit &>> 6] |= 1 &<< UInt64(bit & 63)
  }

  // MARK: Queries

  /// The address of a set's three parts. It is valid until the storage grows or sets are discarded.
  @inline(__always)
  private func address(of set: UInt32) -> UnsafeMutablePointer<UInt64> {
    assert(Int(set) < count)
    return words + Int(set) * 3 * width
  }

  @inline(__always)
  func union(_ a: UInt32, _ b: UInt32) -> UInt32 {
    if a == b { return a }
    let key = UInt64(a) &<< 32 | UInt64(b)
    let slot = cache + Int(truncatingIfNeeded: (key &* 0x9E37_79B9_7F4A_7C15) &>> 52)
    if slot.pointee.key == key { return slot.pointee.result }
    let result = makeUnion(a, b)
    slot.pointee = (key, result)
    return result
  }

  @inline(never)
  private func makeUnion(_ a: UInt32, _ b: UInt32) -> UInt32 {
    let left = address(of: a)
    let right = address(of: b)
    for word in 0..<width {
      scratch[word] = left[word] | right[word]
      scratch[width + word] = left[width + word] & right[width + word]
      scratch[2 * width + word] = left[2 * width + word] | right[2 * width + word]
    }
    // A large component seldom gains a new mark, so try to avoid interning.
    if equal(scratch, left, width: 3 * width) { return a }
    return intern()
  }

  /// A cached form of `isFair`, for sets that are tested often.
  @inline(__always)
  func isKnownFair(_ set: UInt32) -> Bool {
    if Int(set) >= fairness.count || fairness[Int(set)] == 0 { noteFairness(set) }
    return fairness[Int(set)] == 2
  }

  @inline(never)
  private func noteFairness(_ set: UInt32) {
    while fairness.count < count { fairness.append(0) }
    fairness[Int(set)] = isFair(set) ? 2 : 1
  }

  /// Whether a cycle with this set is fair and accepting.
  func isFair(_ set: UInt32) -> Bool {
    let set = address(of: set)
    return (0..<width).allSatisfy { (set[width + $0] | set[2 * width + $0]) & ~set[$0] == 0 }
  }

  /// Whether this mark set rules out any fair and accepting cycle in its component. That is so if the component misses
  /// an acceptance mark, or never takes a condition that is enabled throughout.
  func excludesFairCycles(_ set: UInt32) -> Bool {
    let set = address(of: set)
    return (0..<width).contains { set[width + $0] & ~set[$0] != 0 }
  }

  /// The strong conditions of a set that are enabled somewhere and never taken.
  func unfair(_ set: UInt32) -> [UInt64] {
    let set = address(of: set)
    return (0..<width).map { set[2 * width + $0] & ~set[$0] }
  }

  /// Whether any of the given conditions is enabled in every state of a set.
  func isEnabled(_ set: UInt32, anyOf conditions: [UInt64]) -> Bool {
    let set = address(of: set)
    return (0..<min(width, conditions.count)).contains { set[width + $0] & conditions[$0] != 0 }
  }

  /// Whether a set has no condition that is enabled throughout. For a single state, that means that a behaviour may
  /// stop there.
  func hasNothingEnabled(_ set: UInt32) -> Bool {
    let set = address(of: set)
    return (0..<width).allSatisfy { word in
      set[width + word] & ~acceptance(word) == 0
    }
  }

  private func acceptance(_ word: Int) -> UInt64 {
    let bits = acceptanceCount - word * 64
    if bits >= 64 { return .max }
    if bits <= 0 { return 0 }
    return (1 << UInt64(bits)) - 1
  }

  /// The number of marks that a loop still needs to become fair and accepting. `whole` is the mark set of its
  /// component.
  func lacking(_ set: UInt32, of whole: UInt32) -> Int {
    let set = address(of: set)
    let whole = address(of: whole)
    return (0..<width).reduce(0) { count, word in
      let wanted = set[width + word] | whole[2 * width + word]
      return count + (wanted & ~set[word]).nonzeroBitCount
    }
  }

  // MARK: Interning

  private func intern() -> UInt32 {
    if count * 2 >= tableSize { growTable() }
    var slot = Int(truncatingIfNeeded: hash(scratch, width: 3 * width)) & (tableSize - 1)
    while table[slot] != .max {
      let other = words + Int(table[slot]) * 3 * width
      if (0..<3 * width).allSatisfy({ other[$0] == scratch[$0] }) { return table[slot] }
      slot = (slot + 1) & (tableSize - 1)
    }
    if count == capacity { growWords(to: width) }
    for word in 0..<3 * width { words[count * 3 * width + word] = scratch[word] }
    table[slot] = UInt32(count)
    count += 1
    return UInt32(count - 1)
  }

  private func growTable() {
    table.deallocate()
    tableSize *= 2
    table = .filled(with: .max, count: tableSize)
    rehash()
  }

  private func rehash() {
    for index in 0..<count {
      var slot = Int(truncatingIfNeeded: hash(words + index * 3 * width, width: 3 * width)) & (tableSize - 1)
      while table[slot] != .max { slot = (slot + 1) & (tableSize - 1) }
      table[slot] = UInt32(index)
    }
  }

  private func growWords(to newWidth: Int) {
    if count == capacity { capacity *= 2 }
    let larger = UnsafeMutablePointer<UInt64>.allocateLines(capacity: capacity * 3 * newWidth)
    for index in 0..<count {
      for part in 0..<3 {
        let old = words + (index * 3 + part) * width
        let new = larger + (index * 3 + part) * newWidth
        // Pad with zeros, because newly discovered conditions were disabled in all earlier states. The exception is
        // `always` in a set that covers no state, which is all ones.
        let isOpen = part == 1 && words[(index * 3 + 2) * width] & 1 == 0
        let padding: UInt64 = isOpen ? .max : 0
        for word in 0..<newWidth { new[word] = word < width ? old[word] : padding }
      }
    }
    words.deallocate()
    words = larger
  }

  // MARK: Forgetting sets

  @inline(__always)
  var isCrowded: Bool { count >= cleanupThreshold }

  /// Discards all sets except those that the body keeps, which get new numbers.
  ///
  /// - Parameter body: Receives a function that keeps a set and returns its new number.
  func forget(keeping body: ((UInt32) -> UInt32) -> Void) {
    let oldWords = words
    let oldCount = count
    capacity = max(1 << 8, capacity / 2)
    words = .allocateLines(capacity: capacity * 3 * width)
    count = 0
    table.initialize(repeating: .max, count: tableSize)
    cache.initialize(repeating: (.max, 0), count: Self.cacheSize)
    states.initialize(repeating: .max, count: Self.cacheSize)
    fairness = []

    var numbers = [UInt32](repeating: .max, count: oldCount)
    func keep(_ set: UInt32) -> UInt32 {
      if numbers[Int(set)] == .max {
        for word in 0..<3 * width { scratch[word] = oldWords[Int(set) * 3 * width + word] }
        numbers[Int(set)] = intern()
      }
      return numbers[Int(set)]
    }
    _ = keep(Self.identity)
    body { keep($0) }
    oldWords.deallocate()
    cleanupThreshold = max(Self.minimumCleanupThreshold, 2 * count)
  }

  private static let minimumCleanupThreshold = 1 << 14

  // MARK: Newly discovered conditions

  private func learnMore() {
    if acceptanceCount + conditions.count <= 64 * width { return learnConditions() }
    scratch.deallocate()
    scratch = .allocateLines(capacity: 3 * 2 * width)
    enabled = widened(enabled)
    strong = widened(strong)
    active = widened(active)
    growWords(to: 2 * width)
    width *= 2
    table.initialize(repeating: .max, count: tableSize)
    rehash()
    if acceptanceCount + conditions.count > 64 * width { return learnMore() }
    learnConditions()
  }

  /// Returns a zero-padded copy of twice the width, and frees the original.
  private func widened(_ part: UnsafeMutablePointer<UInt64>) -> UnsafeMutablePointer<UInt64> {
    let larger = UnsafeMutablePointer<UInt64>.allocateLines(capacity: 2 * width)
    for word in 0..<2 * width { larger[word] = word < width ? part[word] : 0 }
    part.deallocate()
    return larger
  }

  private func ensureWidth() { if conditions.count > known { learnMore() } }

  private func learnConditions() {
    for word in 0..<width { active[word] |= acceptance(word) }
    for condition in known..<conditions.count {
      guard let strength = strengths[conditions.owners[condition]] else { continue }
      let bit = acceptanceCount + condition
      active[bit / 64] |= 1 << UInt64(bit % 64)
      if strength == .strong { strong[bit / 64] |= 1 << UInt64(bit % 64) }
    }
    known = conditions.count
  }
}
