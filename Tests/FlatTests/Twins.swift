import CDistCheckEngine
import DistCheckKernel
import Foundation
import TestSupport
import Testing

/// An element type, with enough values to pass every threshold of the look-alikes.
protocol Sample: Hashable, Comparable, Sendable {
  static func make(_ number: Int) -> Self
}

extension Int: Sample {
  static func make(_ number: Int) -> Int { number % 11 == 10 ? -number : number }
}

extension UInt8: Sample {
  static func make(_ number: Int) -> UInt8 { UInt8(truncatingIfNeeded: number) }
}

extension String: Sample {
  /// Short strings, strings on the heap, and two spellings of one character. That character comes last, because Swift
  /// 6.3's `<` is otherwise not transitive.
  static func make(_ number: Int) -> String {
    let digits = "\(number / 4)"
    return [digits, String(repeating: digits + ",", count: 9), digits + "\u{E9}", digits + "e\u{301}"][number % 4]
  }
}

extension Double: Sample {
  static func make(_ number: Int) -> Double { number == 1 ? -0.0 : Double(number) / 2 }
}

/// The random arguments of an operation.
struct Arguments<Element: Sample> {
  var element: Element
  var others: [Element]
  /// These are sometimes just out of range.
  var index: Int
  var range: Range<Int>

  init(count: Int, values: Int, _ random: inout SplitMix64) {
    element = .make(Int.random(in: 0..<values, using: &random))
    others = (0..<Int.random(in: 0...values / 2, using: &random)).map { _ in
      .make(Int.random(in: 0..<values, using: &random))
    }
    index = Int.random(in: -1...count + 1, using: &random)
    let start = Int.random(in: -1...count, using: &random)
    range = start..<start + Int.random(in: 0...min(3, count - start + 1), using: &random)
  }
}

/// One operation on a collection of Swift, and on its look-alike. Each returns what a program could observe.
struct Operation<Element: Sample, Swifts, Flat> {
  let line: Int
  let onSwifts: (inout Swifts, Arguments<Element>) -> Any
  let onFlat: (inout Flat, Arguments<Element>) -> Any

  init(
    line: Int = #line, _ onSwifts: @escaping (inout Swifts, Arguments<Element>) -> Any,
    _ onFlat: @escaping (inout Flat, Arguments<Element>) -> Any
  ) {
    self.line = line
    self.onSwifts = onSwifts
    self.onFlat = onFlat
  }
}

/// Applies random operations to pairs of collections. Earlier versions stay in use, so a write in place would show.
///
/// - Parameter describe: The elements of either collection, in an order that does not depend on the implementation.
/// - Returns: The number of operations that trapped.
@discardableResult
func compare<Element, Swifts: Collection, Flat>(
  _ operations: [Operation<Element, Swifts, Flat>], from empty: (Swifts, Flat),
  describe: (Swifts, Flat) -> ([[UInt8]], [[UInt8]])
) -> Int {
  QuietTraps.enable()
  var traps = 0
  for seed in 0..<Scale.size(small: 6, ci: 18, nightly: 600) {
    defer { ce_reset_arena() }
    var random = SplitMix64(seed: seed)
    let values = [3, 40, 150][seed % 3]
    var versions = [empty]

    for _ in 0..<4 * operations.count {
      let old = random.chance(0.8) ? versions.last! : versions.randomElement(using: &random)!
      let arguments = Arguments<Element>(count: old.0.count, values: values, &random)
      let operation = operations.randomElement(using: &random)!
      let expected = outcome(of: operation.onSwifts, on: old.0, arguments)
      let found = outcome(of: operation.onFlat, on: old.1, arguments)

      #expect(found?.result == expected?.result, "the operation in line \(operation.line), seed \(seed)")
      guard let expected, let found else {
        traps += 1
        continue
      }
      versions.append((expected.value, found.value))
      for (swifts, flat) in [versions.last!, old, versions.randomElement(using: &random)!] {
        let (left, right) = describe(swifts, flat)
        guard left != right else { continue }
        Issue.record("the collections differ after the operation in line \(operation.line), seed \(seed)")
        return traps
      }
    }
  }
  return traps
}

/// Returns nil after a trap.
private func outcome<Value, Element>(
  of operation: @escaping (inout Value, Arguments<Element>) -> Any, on value: Value, _ arguments: Arguments<Element>
) -> (value: Value, result: [UInt8])? {
  unlessFailing {
    var value = value
    let result = operation(&value, arguments)
    return (value, bytes(of: result))
  }
}

/// Bytes tell apart values that are equal, such as 0 and -0.
func bytes(of value: Any) -> [UInt8] { Array("\(value)".utf8) }

func inOrder(_ elements: some Sequence) -> [[UInt8]] {
  elements.map(bytes(of:)).sorted {
    $0.count != $1.count ? $0.count < $1.count : memcmp($0, $1, $0.count) < 0
  }
}
