import DistCheck
import TestSupport
import Testing

@testable import DistCheckLanguage

/// Compares the pattern matching of `On` with Swift's `if case`, for every kind of enum layout.
@Suite(.timed) struct CaseMatcherTests {
  struct BoundedMessage: NetworkMessage {}
  enum Color: Enumeration { case red, green, blue }
  /// These enums store their tag in spare bits, in a separate byte, in unused payload patterns, and in several bytes.
  enum Spare: Equatable { case flag(Bool), color(Color), pair(Bool, Color?), stop, go }
  enum Tagged: Equatable { case number(Int), padded(UInt8, Int32), wide(Int16?, Bool), stop, go }
  enum Lone: Equatable { case flag(Bool?), stop, go }
  enum Spread: Equatable {
    enum Large: UInt8, CaseIterable {
      case a0, a1, a2, a3, a4, a5, a6, a7, b0, b1, b2, b3, b4, b5, b6, b7, c0, c1, c2, c3, c4, c5, c6, c7
      case d0, d1, d2, d3, d4, d5, d6, d7, e0
    }
    case first(Large, Large), second(Large, Large), third(Large, Large), fourth(Large, Large), fifth(Large, Large), stop
  }

  private func compare<Value: BitwiseCopyable & Equatable, Payload: BitwiseCopyable>(
    _ constructor: (Payload) -> Value, _ payloads: [Payload], among all: [Value]
  ) {
    let matcher = CaseMatcher<BoundedMessage, Value, Payload>(constructor)
    let own = payloads.map(constructor)
    for value in all + own {
      #expect(matcher.matches(value) == own.contains(value), "\(value)")
      if own.contains(value) { #expect(constructor(matcher.payload(of: value)) == value) }
    }
  }

  private func compare<Value: BitwiseCopyable & Equatable>(_ empty: Value, among all: [Value]) {
    let matcher = CaseMatcher<BoundedMessage, Value, Void>(equalTo: empty)
    UnusedBytes.learn(Value.self)
    for value in all { #expect(matcher.matches(UnusedBytes.cleared(value)) == (value == empty), "\(empty), \(value)") }
  }

  @Test func spareBits() {
    let pairs = Bool.allValues.flatMap { flag in Color?.allValues.map { (flag, $0) } }
    let all: [Spare] =
      [.flag(true), .flag(false), .stop, .go] + Color.allCases.map(Spare.color) + pairs.map(Spare.pair)
    compare(Spare.flag, [true, false], among: all)
    compare(Spare.color, Color.allCases, among: all)
    compare(Spare.pair, pairs, among: all)
    for value in all { compare(value, among: all) }
  }

  @Test func aByteOfItsOwn() {
    let numbers: [Int] = [0, 1, -1, .min]
    let padded: [(UInt8, Int32)] = [(0, 0), (1, 0), (255, -1)]
    let wide: [(Int16?, Bool)] = [(nil, true), (0, false), (-1, true)]
    let all: [Tagged] = [.stop, .go] + numbers.map(Tagged.number) + padded.map(Tagged.padded) + wide.map(Tagged.wide)
    compare(Tagged.number, numbers, among: all)
    compare(Tagged.padded, padded, among: all)
    compare(Tagged.wide, wide, among: all)
    for value in all { compare(value, among: all) }
  }

  @Test func unusedPatterns() {
    let all: [Lone] = [.stop, .go] + Bool?.allValues.map(Lone.flag)
    compare(Lone.flag, Array(Bool?.allValues), among: all)
    for value in all { compare(value, among: all) }
  }

  @Test func severalBytes() {
    let pairs: [(Spread.Large, Spread.Large)] = [(.a0, .a0), (.e0, .d7), (.d7, .e0), (.a1, .b0)]
    let constructors = [Spread.first, Spread.second, Spread.third, Spread.fourth, Spread.fifth]
    let all = constructors.flatMap { pairs.map($0) } + [.stop]
    for constructor in constructors { compare(constructor, pairs, among: all) }
    compare(Spread.stop, among: all)
  }
}
