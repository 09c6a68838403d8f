import CDistCheckEngine
import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckLanguage

/// Tests what keeps a growing collection cheap: encoding by differences, shared pieces, and freeing old versions.
@Suite(.timed) struct LargeValueTests {
  private func image<T>(_ value: T, isCareful: Bool) -> [UInt8] {
    ValueCache.current.isCareful = isCareful
    defer { ValueCache.current.isCareful = false }
    return withMemory(of: value) { ImageCodec.of(T.self).canonicalImage(of: $0) }
  }

  private func follow<T: Equatable>(_ first: T, _ change: (inout T, _ key: Int, _ kind: UInt64) -> Void) {
    var random = SplitMix64(seed: 1)
    var value = first
    followingLargeValues {
      for round in 0..<150 {
        for _ in 0..<[1, 1, 2, 3, 70][round % 5] { change(&value, Int(random.next() % 400), random.next() % 4) }
        let edited = image(value, isCareful: false)
        #expect(edited == image(value, isCareful: true), "\(T.self), round \(round)")
        #expect(ImageCodec.of(T.self).load(from: edited) == value, "\(T.self), round \(round)")
      }
    }
  }

  private static func name(_ key: Int) -> String {
    key % 2 == 0 ? "k\(key)" : "a name that is not stored inline \(key)"
  }

  @Test func differencesGiveTheNumberOfTheWhole() {
    follow(Set((0..<200).map(Self.name))) { set, key, kind in
      if kind == 0 { set.remove(Self.name(key)) } else { set.insert(Self.name(key)) }
    }
    follow(Set((0..<200).map { Int16($0) })) { set, key, _ in set.formSymmetricDifference([Int16(key - 100)]) }
    follow(Dictionary(keys: 0..<200) { [$0] }) { table, key, kind in
      if kind == 0 { table[key] = nil } else { table[key, default: []].append(key) }
    }
    follow((0..<200).map { Optional(Self.name($0)) }) { list, key, kind in
      switch kind {
      case 0: list.remove(at: key % list.count)
      case 1: list[key % list.count] = key % 3 == 0 ? nil : Self.name(key)
      default: list.append(Self.name(key))
      }
    }
  }

  @Test func anInsertionIntoTheMiddleSharesMostPieces() {
    let pool = ce_make_pool(.max)
    var random = SplitMix64(seed: 1)
    var words = (0..<20_000).map { _ in random.next() }
    _ = ce_intern(pool, 0, words, 8 * words.count)
    let before = ce_mark_pool(pool).end
    for _ in 0..<20 {
      words.insert(random.next(), at: Int(random.next() % 20_000))
      _ = ce_intern(pool, 0, words, 8 * words.count)
    }
    // A mark counts words, so all twenty versions together are smaller than one copy.
    #expect(ce_mark_pool(pool).end - before < 20_000)
  }

  /// Interning a value again compares it with what is stored, and adds nothing if it is there.
  @Test(arguments: [1, 3, 300, 5_000]) func aSweepKeepsExactlyWhatIsReachable(length: Int) throws {
    let pool = ce_make_pool(.max)
    func number(_ words: [UInt64]) throws -> UInt64 {
      try #require(ce_intern(pool, 0, words, 8 * words.count)).pointee.number
    }
    let old = try number([1])
    let mark = ce_mark_pool(pool)

    var values: [[UInt64]] = []
    var numbers: [UInt64] = []
    for version in 0..<20 as Range<UInt64> {
      // Each outer value holds an inner one, and shares its pieces with the other versions.
      values.append([version, 7])
      numbers.append(try number(values.last!))
      values.append((1..<length).map { UInt64($0) &* 0x9E37_79B9 } + [numbers.last!])
      numbers.append(try number(values.last!))
    }

    for roots in [[5, 17, 39], [17]] {
      #expect(ce_sweep_pool(pool, mark, roots.map { numbers[$0] }, roots.count))
      let kept = roots.flatMap { [$0 - 1, $0] }
      #expect(numbers.indices.filter { ce_find_content(pool, numbers[$0]) != nil } == kept)
      let end = ce_mark_pool(pool).end
      #expect(try kept.map { try number(values[$0]) } == kept.map { numbers[$0] })
      #expect(ce_mark_pool(pool).end == end && ce_find_content(pool, old) != nil)
    }
  }
}
