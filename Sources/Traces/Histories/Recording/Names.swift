import DistCheckJSON
import DistCheckRuntime

/// Interns the keys and values of a history: each distinct string gets an integer id.
///
/// All strings share one byte array, indexed by a hash table, so ten million strings take about 250 MB. Small integers,
/// which are the most common values, bypass the hash table and are looked up directly in an array.
package struct Names: Sendable {
  /// The id of the initial value, which files write as null or nil.
  package static let none: Int32 = -1
  package static let unknown: Int32 = -2

  static func isValue(_ id: Int32) -> Bool { id >= 0 }

  private var bytes: [UInt8] = []
  /// The offset in `bytes` at which each text ends.
  private var ends: [Int] = []
  /// The hash table of string ids, with -1 in empty slots. Its length is a power of two, and it is at most half full.
  private var slots = [Int32](repeating: -1, count: 64)
  private var used = 0
  private var integers = IntegerTable()
  /// The ids of non-ASCII strings. They use Swift's string comparison, so that é equals e followed by a combining
  /// accent.
  private var accented: [String: Int32] = [:]
  /// The first text that was written with both composed and decomposed accents.
  private(set) var respelled: String?

  private var types: [ValueType?] = []
  /// The values that have the text of an earlier value of another type, as `"1"` has the text of `1`. They have no text
  /// of their own.
  private var namesakes: [Namesake: Int32] = [:]
  private var originals: [Int32: Int32] = [:]

  private struct Namesake: Hashable {
    var original: Int32
    var type: ValueType
  }

  /// The display text for ``none``, which represents the initial value.
  var initialText = "nil"

  package init() {}

  package var count: Int { ends.count }

  package mutating func number(of text: String) -> Int32 {
    var text = text
    return text.withUTF8 { number(of: UnsafeRawBufferPointer($0)) }
  }

  /// A new string gets the next unused id. Takes O(length) time.
  mutating func number(of text: UnsafeRawBufferPointer) -> Int32 {
    if let integer = IntegerTable.integer(text) {
      if let known = integers.number(of: integer) { return known }
      integers.insert(integer, Int32(count))
      return append(text)
    }

    let slot = slot(of: text)
    if slots[slot] >= 0 { return slots[slot] }
    if text.contains(where: { $0 >= 0x80 }), let string = String(validating: text, as: UTF8.self) {
      if let known = accented[string] {
        respelled = respelled ?? string
        return known
      }
      accented[string] = Int32(count)
    }

    let number = append(text)
    slots[slot] = number
    used += 1
    if used * 2 > slots.count { grow() }
    return number
  }

  func existingNumber(of text: UnsafeRawBufferPointer) -> Int32? {
    if let integer = IntegerTable.integer(text) { return integers.number(of: integer) }
    if case let number = slots[slot(of: text)], number >= 0 { return number }
    return accented.isEmpty ? nil : String(validating: text, as: UTF8.self).flatMap { accented[$0] }
  }

  func existingNumber(of text: String) -> Int32? {
    var text = text
    return text.withUTF8 { existingNumber(of: UnsafeRawBufferPointer($0)) }
  }

  /// The slot that holds a string's id, or the empty slot where it belongs.
  private func slot(of text: UnsafeRawBufferPointer) -> Int {
    var slot = Self.hash(text) & (slots.count - 1)
    while slots[slot] >= 0, !isEqual(slots[slot], text) { slot = (slot + 1) & (slots.count - 1) }
    return slot
  }

  private mutating func append(_ text: UnsafeRawBufferPointer) -> Int32 {
    bytes.append(contentsOf: text)
    ends.append(bytes.count)
    types.append(nil)
    return Int32(ends.count - 1)
  }

  /// The id of the value that has a type, and the text of `number`.
  mutating func number(_ number: Int32, as type: ValueType) -> Int32 {
    if types[Int(number)] == nil { types[Int(number)] = type }
    if let known = existingNumber(number, as: type) { return known }

    let new = append(UnsafeRawBufferPointer(start: nil, count: 0))
    types[Int(new)] = type
    namesakes[Namesake(original: number, type: type)] = new
    originals[new] = number
    return new
  }

  func existingNumber(_ number: Int32, as type: ValueType) -> Int32? {
    types[Int(number)] == type ? number : namesakes[Namesake(original: number, type: type)]
  }

  func type(of number: Int32) -> ValueType? { 0..<Int32(count) ~= number ? types[Int(number)] : nil }

  /// The text of a value, without the type that distinguishes it from a namesake.
  func text(of number: Int32) -> String { self[originals.isEmpty ? number : originals[number] ?? number] }

  /// A value as `--initial` takes it.
  func literal(of number: Int32) -> String {
    let text = text(of: number)
    let isWord = text.first?.isLetter == true && text.allSatisfy { $0.isLetter || $0.isNumber }
    let needsQuotes = type(of: number) == .string && (!isWord || ["nil", "null", "true", "false"].contains(text))
    return needsQuotes ? JSON.string(text).description : text
  }

  package subscript(number: Int32) -> String {
    if number < 0 { return number == Self.none ? initialText : "?" }
    // A history that was built in code may have no strings for its values, so fall back on the id.
    guard number < count else { return String(number) }
    guard !originals.isEmpty, let original = originals[number], let type = types[Int(number)], type != .null else {
      let range = range(originals.isEmpty ? number : originals[number] ?? number)
      return bytes[range].withUnsafeBytes(decoded)
    }
    return "\(type == .string ? JSON.string(self[original]).description : self[original]) (\(type.name))"
  }

  private func range(_ number: Int32) -> Range<Int> {
    let number = Int(number)
    return (number == 0 ? 0 : ends[number - 1])..<ends[number]
  }

  private func isEqual(_ number: Int32, _ text: UnsafeRawBufferPointer) -> Bool {
    let range = range(number)
    guard range.count == text.count else { return false }
    for offset in 0..<text.count where bytes[range.lowerBound + offset] != text[offset] { return false }
    return true
  }

  private mutating func grow() {
    slots = [Int32](repeating: -1, count: slots.count * 2)
    bytes.withUnsafeBytes { bytes in
      for number in 0..<ends.count {
        let text = UnsafeRawBufferPointer(rebasing: bytes[range(Int32(number))])
        if IntegerTable.integer(text) != nil || text.isEmpty && originals[Int32(number)] != nil { continue }
        var slot = Self.hash(text) & (slots.count - 1)
        while slots[slot] >= 0 { slot = (slot + 1) & (slots.count - 1) }
        slots[slot] = Int32(number)
      }
    }
  }

  /// FNV-1a. The upper half is mixed into the lower half, which selects the slot.
  private static func hash(_ text: UnsafeRawBufferPointer) -> Int {
    var hash = fnv1a(text)
    hash = (hash ^ hash >> 32) &* 0x9e37_79b9_7f4a_7c15
    return Int(truncatingIfNeeded: hash >> 32)
  }
}

/// Maps integers of up to eight digits to their ids. The table is allocated on demand, in pages of 16 entries.
private struct IntegerTable: Sendable {
  /// The index of each page in `numbers`, or -1 if it is not allocated.
  private var pages: [Int32] = []
  private var numbers: [Int32] = []

  /// Parses an integer of up to eight digits without a leading zero. Returns nil for any other text.
  static func integer(_ text: UnsafeRawBufferPointer) -> Int? {
    guard 1...8 ~= text.count, text[0] != UInt8(ascii: "0") || text.count == 1 else { return nil }
    var value = 0
    for byte in text {
      let digit = byte &- UInt8(ascii: "0")
      guard digit < 10 else { return nil }
      value = value &* 10 &+ Int(digit)
    }
    return value
  }

  func number(of integer: Int) -> Int32? {
    let page = integer >> 4
    guard page < pages.count, pages[page] >= 0 else { return nil }
    let number = numbers[Int(pages[page]) << 4 | integer & 15]
    return number < 0 ? nil : number
  }

  mutating func insert(_ integer: Int, _ number: Int32) {
    let page = integer >> 4
    while pages.count <= page { pages.append(-1) }
    if pages[page] < 0 {
      pages[page] = Int32(numbers.count >> 4)
      numbers += repeatElement(-1, count: 16)
    }
    numbers[Int(pages[page]) << 4 | integer & 15] = number
  }
}
