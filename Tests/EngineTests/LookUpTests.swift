import CDistCheckEngine
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckRuntime
@testable import DistCheckSearch

/// Tests the C code of the search's innermost loop, on tables small enough to reach every boundary case.
@Suite(.timed, .serialized) struct LookUpTests {
  private static let mask: UInt64 = (1 << 56) - 1

  /// A lookup finds every stored key, whatever the table's size and load.
  @Test(arguments: [false, true]) func entries(portably: Bool) {
    ce_work_portably(portably)
    defer { ce_work_portably(false) }
    var generator = SplitMix64(seed: 1)
    for slotCount in 8...70 {
      for fullness in [0, 1, slotCount / 2, slotCount * 4 / 5, slotCount - 1] {
        let table = PagedMemory(byteCount: slotCount * 8)!
        defer { table.release() }
        let slots = Slots(table, areLines: true)
        var labels: [UInt64: UInt64] = [:]
        while labels.count < fullness {
          let key = Bool.random(using: &generator) ? UInt64(labels.count) : generator.next() & Self.mask
          guard labels[key] == nil else { continue }
          labels[key] = UInt64.random(in: 1...255, using: &generator)
          slots.enter(labels[key]! << 56 | key, ce_permute_key(key, Self.mask, 28) << 8)
        }
        let keys = labels.keys.sorted() + [0, 3, .max, .max >> 1, generator.next() & Self.mask]
        var found = [UInt8](repeating: 7, count: keys.count)
        ce_label_keys(ce_key_table(slots: slots.base, count: slotCount, keyBits: 56), keys, keys.count, &found)
        #expect(found == keys.map { UInt8(labels[$0] ?? 0) })
      }
    }
  }

  /// Each key is classified in exactly one way: as known, as a duplicate of an earlier key, or as needing a lookup.
  @Test func keys() {
    var generator = SplitMix64(seed: 2)
    var recent = [UInt64](repeating: 0, count: Int(CE_RECENT_KEYS))
    var places = [UInt16](repeating: 0, count: Int(CE_RECENT_KEYS))

    for _ in Scale.first(150, of: 0..<3_000) {
      let count = Int.random(in: 0...512, using: &generator)
      let range = UInt64.random(in: 0...600, using: &generator)
      let keys = (0..<count).map { _ in
        Int.random(in: 0..<9, using: &generator) == 0
          ? .max : UInt64.random(in: 0...range, using: &generator) * 0x2545_F491
      }
      if let key = keys.first, key <= Self.mask { recent[ce_recent_slot(key)] = UInt64(count % 255 + 1) << 56 | key }

      var labels = [UInt8](repeating: 9, count: count)
      var unknown = [Int](repeating: 0, count: count + 1)
      var repeats = [ce_repeat](repeating: ce_repeat(), count: count + 1)
      var unknownCount = 0
      var repeatCount = 0
      ce_sort_keys(keys, count, recent, &places, &labels, &unknown, &unknownCount, &repeats, &repeatCount)

      let isUnknown = Set(unknown.prefix(unknownCount))
      var firsts: [Int: Int] = [:]
      for pair in repeats.prefix(repeatCount) { firsts[Int(pair.place)] = Int(pair.first) }
      for (place, key) in keys.enumerated() {
        let entry = key <= Self.mask ? recent[ce_recent_slot(key)] : 0
        let label = entry != 0 && entry & Self.mask == key ? UInt8(entry >> 56) : 0
        #expect(labels[place] == label)
        let first = firsts[place]
        #expect([label != 0, isUnknown.contains(place), first != nil].count { $0 } == 1)
        if let first { #expect(first < place && keys[first] == key && key != .max && isUnknown.contains(first)) }
      }

      // With so few distinct keys, every duplicate is recognised, so no key is looked up twice.
      if range < 3 { #expect(Set(keys.filter { $0 != .max }).count >= isUnknown.count { keys[$0] != .max }) }
    }
  }

  /// Compares `ce_extract_halves`, which processes many states at once, with a reference that extracts
  /// one bit at a time.
  @Test(arguments: [false, true]) func numbersOfHalves(portably: Bool) {
    ce_work_portably(portably)
    defer { ce_work_portably(false) }
    var generator = SplitMix64(seed: 5)

    func isSet(_ bit: Int, in numbers: ce_numbers) -> Bool { (bit < 64 ? numbers.low : numbers.high) &>> bit & 1 == 1 }
    func randomBits() -> ce_numbers {
      // Adjacent bits form long runs, which can cross word boundaries.
      let start = Int.random(in: 0...64, using: &generator)
      let candidates = generator.chance(0.5) ? Array(start..<start + 64) : (0..<128).shuffled(using: &generator)
      var bits = ce_numbers()
      for bit in candidates.prefix([0, 1, 9, 31, 32, 33, 56].randomElement(using: &generator)!) {
        if bit < 64 { bits.low |= 1 &<< bit } else { bits.high |= 1 &<< bit }
      }
      return bits
    }

    for count in [0, 1, 3, 4, 5, 63, 64, 65, 70] + Array(repeating: 4, count: 40) {
      let states = (0..<count).map { _ in ce_numbers(low: generator.next(), high: generator.next()) }
      let masks = [randomBits(), randomBits()]
      var found = [UInt64](repeating: .max, count: 2 * count)
      ce_extract_halves(states, count, masks[0], masks[1], &found)

      let positions = masks.map { mask in (0..<128).filter { isSet($0, in: mask) } }
      let expected = states.flatMap { state in
        positions.map { bits in bits.reversed().reduce(UInt64(0)) { $0 * 2 + (isSet($1, in: state) ? 1 : 0) } }
      }
      #expect(found == expected)
    }
  }

  /// Packing only the changed words of a successor gives the same result as packing all its words.
  @Test(arguments: [false, true]) func packing(portably: Bool) {
    ce_work_portably(portably)
    defer { ce_work_portably(false) }
    var generator = SplitMix64(seed: 3)
    for _ in Scale.first(100, of: 0..<2_000) {
      let layout = Layout.record(fieldCount: Int.random(in: 1...12, using: &generator), using: &generator)
      let packing = Packing(layout)
      let source = packing.unpack((0..<packing.width).map { _ in generator.next() })
      let count = Int.random(in: 0...(generator.chance(0.05) ? 300 : 9), using: &generator)
      var successors = (0..<count).flatMap { _ in source }
      for word in successors.indices where Int.random(in: 0..<5, using: &generator) == 0 {
        successors[word] ^= generator.next()
      }
      var whole = [UInt64](repeating: 1, count: count * packing.width + 1)
      var differences = [UInt64]()
      differences = whole
      packing.pack(successors, into: &whole, count: count)
      packing.pack(successors, into: &differences, count: count, successorsOf: source, packed: packing.pack(source))
      #expect(whole == differences)
      let omitted = (0..<count).map { _ in generator.chance(0.3) }
      var some = [UInt64](repeating: 1, count: whole.count)
      packing.pack(successors, into: &some, count: count, omitted: omitted)
      #expect(some.indices.dropLast().allSatisfy { some[$0] == (omitted[$0 / packing.width] ? 1 : whole[$0]) })
    }
  }
}
