internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// The instances that the guard filter runs or skips for each source state of a block. Each worker has its own.
struct FilteredBlock {
  private let gates: UnsafeMutableBufferPointer<ce_gate>
  private let actions: UnsafeMutableBufferPointer<GuardFilter.Action>
  private let skips: UnsafeMutableBufferPointer<GuardFilter.Skip>
  private let inputWords: Int
  private let isForeign: Int
  private let memory: UnsafeMutableRawPointer
  private var wires: UnsafeMutablePointer<UInt64> { memory.assumingMemoryBound(to: UInt64.self) }

  init(_ guardFilter: GuardFilter) {
    gates = .copy(of: guardFilter.gates)
    actions = .copy(of: guardFilter.actions)
    skips = .copy(of: guardFilter.skips)
    inputWords = guardFilter.inputWords
    isForeign = guardFilter.isForeign
    memory = .allocate(byteCount: guardFilter.wireCount * CE_WIRE_WORDS * 8, alignment: 64)
    memory.initializeMemory(as: UInt64.self, repeating: 0, count: guardFilter.wireCount * CE_WIRE_WORDS)
  }

  func deallocate() {
    gates.deallocate()
    actions.deallocate()
    skips.deallocate()
    memory.deallocate()
  }

  @inline(__always)
  private func wire(_ number: Int) -> UnsafeMutablePointer<UInt64> { wires + number &* CE_WIRE_WORDS }

  @inline(__always)
  private func word(of source: Int, in group: Int) -> UnsafeMutablePointer<UInt64> {
    wire(group &+ (source & 63)) + source &>> 6
  }

  /// Runs the filter on packed states. Unused lanes are filled with copies of the first state.
  ///
  /// - Returns: False if the filter does not apply to one of the states.
  func filter(_ packed: UnsafePointer<UInt64>, width: Int, count: Int) -> Bool {
    assert(count >= 0 && count <= GuardFilter.capacity)
    for input in 0..<inputWords {
      let group = 1 &+ 64 &* input
      for source in 0..<GuardFilter.capacity {
        word(of: source, in: group).pointee = packed[(source < count ? source : 0) &* width &+ input]
      }
      ce_transpose_wires(wire(group))
    }
    ce_run_gates(gates.baseAddress, gates.count, wires)
    for action in actions {
      for group in 0..<action.groupCount { ce_transpose_wires(wire(action.runs &+ 64 &* group)) }
    }
    return self.count(among: count) { wire(isForeign)[$0] } == 0
  }

  private func count(among sourceCount: Int, _ bits: (_ word: Int) -> UInt64) -> Int {
    var count = 0
    for word in 0..<(sourceCount &+ 63) &>> 6 {
      count &+= (bits(word) & .max &>> UInt64(max(0, 64 &* (word &+ 1) &- sourceCount))).nonzeroBitCount
    }
    return count
  }

  // MARK: Instances to run

  @inline(__always)
  func isFiltered(_ action: Int) -> Bool { actions[action].instanceCount > 0 }

  /// The first source state, starting at `source`, that has an instance to run. If there is none, the result is past
  /// the last source.
  @inline(__always)
  func source(for action: Int, from source: Int) -> Int {
    let bits = wire(actions[action].runsAny)
    return Self.first(from: source, wordCount: CE_WIRE_WORDS) { bits[$0] }
  }

  /// The range is empty if there are no more instances to run.
  @inline(__always)
  func instances(of action: Int, in source: Int, from ordinal: Int) -> Range<Int> {
    assert(source >= 0 && source < GuardFilter.capacity)
    let bits = word(of: source, in: actions[action].runs)
    let groups = actions[action].groupCount
    let first = Self.first(from: ordinal, wordCount: groups) { bits[$0 &* 64 &* CE_WIRE_WORDS] }
    let end = Self.first(from: first, wordCount: groups) { ~bits[$0 &* 64 &* CE_WIRE_WORDS] }
    return Range(uncheckedBounds: (first, end))
  }

  /// The index of the first set bit at or after `position`, or the total number of bits if there is none.
  @inline(__always)
  private static func first(from position: Int, wordCount: Int, _ bits: (_ word: Int) -> UInt64) -> Int {
    var word = position &>> 6
    var mask = UInt64.max &<< UInt64(truncatingIfNeeded: position)
    while word < wordCount {
      let rest = bits(word) & mask
      if rest != 0 { return word &* 64 &+ rest.trailingZeroBitCount }
      word &+= 1
      mask = .max
    }
    return wordCount &* 64
  }

  // MARK: Skipped instances

  private func isSet(_ number: Int, for source: Int) -> Bool {
    assert(source >= 0 && source < GuardFilter.capacity)
    return wire(number)[source >> 6] >> UInt64(source & 63) & 1 == 1
  }

  func skipsAny(of action: Int, in source: Int) -> Bool { isSet(actions[action].skipsAny, for: source) }

  func isSkipped(_ choice: Path.Choice, in source: Int) -> Bool {
    skips.contains { $0.action == choice.action && $0.ordinal == choice.ordinal && isSet($0.wire, for: source) }
  }

  func skipCount(of action: Int, in source: Int) -> Int {
    skips.count { $0.action == action && isSet($0.wire, for: source) }
  }

  /// Adds the skipped instances to the coverage of their actions, and returns their number.
  func countSkips(among sourceCount: Int, in coverage: UnsafeMutablePointer<ActionCoverage>) -> Int {
    var total = 0
    for skip in skips {
      let taken = count(among: sourceCount) { wire(skip.wire)[$0] }
      coverage[skip.action].taken &+= taken
      total &+= taken
    }
    for (index, action) in actions.enumerated() {
      // Count only the source states in which no instance ran, because the others have already been counted.
      coverage[index].enabled &+= count(among: sourceCount) { wire(action.skipsAny)[$0] & ~wire(action.runsAny)[$0] }
    }
    return total
  }
}
