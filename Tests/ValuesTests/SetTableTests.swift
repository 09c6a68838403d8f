import CDistCheckEngine
import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckLanguage

/// The table of `sets.h` must give each set the number that encoding it from scratch gives.
@Suite(.timed) struct SetTableTests {
  private struct Padded: Hashable {
    var flag: Bool
    var number: Int
    var small: Int16
  }

  private enum Message: Hashable {
    case request(from: Int, to: Int, term: Int)
    case reply(isGranted: Bool)
  }

  private struct Wide: Hashable {
    var a = 0, b = 0, c = 0, d = 0, e = 0, f = 0
    var last: Int8
  }

  private func number<Element>(of set: Set<Element>, isCareful: Bool) -> [UInt8] {
    ValueCache.current.isCareful = isCareful
    defer { ValueCache.current.isCareful = false }
    return withMemory(of: set) { ImageCodec.of(Set<Element>.self).canonicalImage(of: $0) }
  }

  /// Returns nil if the table has given up.
  private func isKnown<Element>(_ set: Set<Element>) throws -> Bool? {
    _ = ImageCodec.of(Set<Element>.self)
    let pooled = try #require(try Layout.of(Set<Element>.self).pooled)
    let element = try #require(ValueCoder.of(pooled).codecs[0])
    return withExtendedLifetime(set) {
      let storage = TableStorage(at: unsafeBitCast(set, to: UnsafeRawPointer.self))
      let table = ValueCache.current.setTable(element)
      return ce_find_set(table, storage.keys, storage.bitmap(isSet: true), storage.count).map { $0.pointee != 0 }
    }
  }

  /// Returns how many sets were in the table before they were encoded.
  private func hits<Element: Hashable>(among elements: [Element], sizes: ClosedRange<Int>) throws -> Int {
    var random = SplitMix64(seed: 1)
    let lists = (0..<150).map { _ in elements.shuffled(using: &random).prefix(.random(in: sizes, using: &random)) }
    return try (0..<1_500).count { round in
      var set = Set<Element>(minimumCapacity: round % 200)
      set.formUnion(lists[round % lists.count].shuffled(using: &random))
      let wasKnown = try isKnown(set) == true
      #expect(number(of: set, isCareful: false) == number(of: set, isCareful: true), "\(set)")
      return wasKnown
    }
  }

  @Test func numbersAreThoseOfTheContents() throws {
    let messages: [Message] =
      (0..<27).map { .request(from: $0 % 3, to: $0 / 3 % 3, term: $0 / 9) }
      + [.reply(isGranted: true), .reply(isGranted: false)]
    let padded = (0..<12).map { Padded(flag: $0 % 2 == 0, number: $0 / 2 % 2, small: Int16($0 / 4)) }

    #expect(try hits(among: messages, sizes: 1...9) > 500)
    #expect(try hits(among: padded, sizes: 1...5) > 500)
    #expect(try hits(among: (0..<8).map { Wide(last: $0) }, sizes: 1...8) > 500)
    #expect(try hits(among: (0..<192).map { UInt16($0 * 255) }, sizes: 1...100) > 500)
  }

  @Test func tooManyElementsTurnTheTableOff() throws {
    _ = try hits(among: (0..<193).map { UInt32($0) }, sizes: 1...30)
    #expect(try isKnown(Set<UInt32>([1])) == nil)
  }

  @Test func aSetCanHoldTheSameContentTwice() {
    let sets: [Set<Float>] = [[.nan], Set([.nan, .nan])]
    #expect(sets.map { number(of: $0, isCareful: false) } == sets.map { number(of: $0, isCareful: true) })
  }

  @Test func onlyTheSameElementsGetTheLastOrder() {
    for elements: [Int16] in [[3, 1, 2], [3, 1, 2], [3, 1, 0], [3, 1], [1, 3], [3, 1, 2, 0], [3, 1]] {
      #expect(sortedByContent(elements) == elements.sorted())
    }
  }
}
