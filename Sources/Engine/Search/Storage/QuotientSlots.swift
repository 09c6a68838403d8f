internal import CDistCheckEngine
import DistCheckRuntime

/// A table that stores a hash and a label in 32 bits without loss, because an entry's position implies the rest of its
/// hash.
///
/// The table consists of cache lines of 16 slots. A hash is divided by the number of hashes for each line. The quotient
/// names its line, and only the remainder is stored (Cleary, "Compact Hash Tables Using Bidirectional Linear Probing",
/// 1984). If that line is full, up to seven others are tried, and the entry notes which attempt has succeeded. So
/// entries never move, and an insertion is one compare-and-exchange. A few hashes in a million find all their lines
/// full. They go to a list, whose slots are numbered after those of the table.
///
/// A slot has 8 bits of label, 3 of attempt, and 21 of remainder. The table's memory must not move.
struct QuotientSlots {
  static var lineSlots: Int { 16 }
  private static var remainderBits: UInt32 { 21 }
  private static var remainderMask: UInt32 { 1 << remainderBits - 1 }
  private static var tagMask: UInt32 { 1 << 24 - 1 }

  private let base: UnsafeMutablePointer<UInt32>
  private let lineCount: Int
  /// The number of hashes per line. `reciprocal` is 2⁶⁴ divided by that number.
  private let divisor: UInt64
  private let reciprocal: UInt64
  /// A tag at or above this limit means that all permitted cache lines have been probed.
  private let tagLimit: UInt32
  private let list: UnsafeMutablePointer<List>

  /// The overflow list. Each word has a label and a whole hash. Address space is reserved for all entries, so the list
  /// is never full.
  private struct List {
    let memory: PagedMemory
    var count: UInt64 = 0
  }

  /// A probe position: a line, and the tag (attempt and remainder) that a hash would have there.
  struct LinePosition {
    fileprivate var line: Int
    fileprivate var tag: UInt32
  }

  /// The minimum number of slots at which a hash's remainder fits in a slot.
  static func leastSlots(hashBits: Int) -> Int { lineSlots << max(0, hashBits - Int(remainderBits)) }

  /// Returns nil if the operating system refuses memory.
  ///
  /// - Parameters:
  ///   - table: Memory for a whole number of lines, with at least `leastSlots` slots.
  ///   - attempts: The number of lines to try for a hash, from 1 to 8.
  init?(_ table: PagedMemory, hashBits: Int, attempts: Int) {
    guard let memory = PagedMemory(byteCount: 2 * table.byteCount, sparse: true, largePages: false) else { return nil }
    base = table.base.assumingMemoryBound(to: UInt32.self)
    lineCount = table.byteCount / 4 / Self.lineSlots
    divisor = UInt64((1 << hashBits + lineCount - 1) / lineCount)
    precondition(divisor <= 1 << Self.remainderBits && 1...8 ~= attempts)
    reciprocal = .max / divisor
    tagLimit = UInt32(attempts) << Self.remainderBits
    list = .filled(with: List(memory: memory))
  }

  /// Frees everything except the table's own memory, which belongs to the caller.
  func deallocate() {
    list.pointee.memory.release()
    list.deallocate()
  }

  var count: Int { tableSlots + Int(list.pointee.count) }
  private var tableSlots: Int { lineCount &* Self.lineSlots }

  // MARK: Positions

  @inline(__always)
  func home(_ hash: UInt64) -> LinePosition {
    // Multiplying by the reciprocal gives the quotient, or one less than the quotient.
    let line = hash.multipliedFullWidth(by: reciprocal).high
    let remainder = hash &- line &* divisor
    let missing: UInt64 = remainder >= divisor ? 1 : 0
    return LinePosition(
      line: Int(truncatingIfNeeded: line &+ missing), tag: UInt32(truncatingIfNeeded: remainder &- missing &* divisor))
  }

  /// The distance in lines between two attempts. It depends on the hash, so that full lines do not form clusters. It is
  /// small, so that the table stays roughly ordered by hash.
  @inline(__always)
  private func step(_ tag: UInt32) -> Int { 1 &+ Int(tag & 63) }

  @inline(__always)
  private func next(_ position: LinePosition) -> LinePosition {
    var line = position.line &+ step(position.tag)
    while line >= lineCount { line &-= lineCount }
    return LinePosition(line: line, tag: position.tag &+ 1 << Self.remainderBits)
  }

  @inline(__always)
  func prefetch(_ position: LinePosition) { ce_prefetch(base + position.line &* Self.lineSlots) }

  /// The first slot at or after a position that is free or holds the hash. Returns nil if all candidate lines are full
  /// of other hashes.
  @inline(__always)
  private func seek(_ position: inout LinePosition) -> Int? {
    repeat {
      if let slot = seek(inLineOf: position) { return slot }
      position = next(position)
    } while position.tag < tagLimit
    return nil
  }

  @inline(__always)
  private func seek(inLineOf position: LinePosition) -> Int? {
    let first = position.line &* Self.lineSlots
    let offset = ce_seek_in_line(base + first, position.tag, Self.tagMask)
    return offset < Self.lineSlots ? first &+ offset : nil
  }

  @inline(__always)
  private func hash(at position: LinePosition) -> UInt64 {
    var line = position.line &- Int(position.tag &>> Self.remainderBits) &* step(position.tag)
    while line < 0 { line &+= lineCount }
    return UInt64(truncatingIfNeeded: line) &* divisor &+ UInt64(position.tag & Self.remainderMask)
  }

  // MARK: Entries

  /// The label is 0 if the hash is absent.
  @inline(__always)
  func find(_ home: LinePosition) -> (label: UInt64, slot: Int) {
    var position = home
    guard let slot = seek(&position) else { return findInList(hash(at: home)) }
    return (label(in: slot, ifAt: position), slot)
  }

  /// Looks up a label in the first cache line only. If that is inconclusive, prefetches the second line and returns
  /// nil.
  @inline(__always)
  func labelAtOnce(_ home: LinePosition) -> UInt64? {
    if let slot = seek(inLineOf: home) { return label(in: slot, ifAt: home) }
    prefetch(next(home))
    return nil
  }

  /// Returns 0 if the hash is not in its first line.
  @inline(__always)
  func labelInFirstLine(_ home: LinePosition) -> UInt64 {
    let first = home.line &* Self.lineSlots
    return label(in: first &+ ce_seek_in_line(base + first, home.tag, Self.tagMask) & (Self.lineSlots - 1), ifAt: home)
  }

  /// The label in a slot, or 0 if the tag differs. Another worker may have filled a slot that was free a moment ago.
  @inline(__always)
  private func label(in slot: Int, ifAt position: LinePosition) -> UInt64 {
    let entry = ce_load32(base + slot)
    return ce_choose(entry & Self.tagMask == position.tag, UInt64(entry &>> 24), 0)
  }

  /// - Returns: 0 if the hash was inserted, or its label if it was already present.
  @inline(__always)
  func insert(_ hash: UInt64, label: UInt64) -> UInt64 { insert(at: home(hash), label: label) }

  @inline(__always)
  func insert(at home: LinePosition, label: UInt64) -> UInt64 {
    var position = home
    while let slot = seek(&position) {
      var entry = ce_load32(base + slot)
      if entry == 0 {
        entry = ce_compare_exchange32(base + slot, 0, UInt32(truncatingIfNeeded: label) &<< 24 | position.tag)
      }
      if entry == 0 || entry & Self.tagMask == position.tag { return UInt64(entry &>> 24) }
    }
    return insertInList(hash(at: home), label: label)
  }

  /// The label is 0 if the slot is free.
  @inline(__always)
  subscript(slot: Int) -> (label: UInt64, hash: UInt64) {
    guard slot < tableSlots else {
      let entry = listed[slot &- tableSlots]
      return (entry &>> 56, entry & KeyTable.keyMask)
    }
    return (UInt64(base[slot] &>> 24), hash(at: LinePosition(line: slot &>> 4, tag: base[slot] & Self.tagMask)))
  }

  func enter(_ slots: Range<Int>, of other: QuotientSlots) {
    // Process 64 cache lines at a time: move the first slot of each line, then the second, and so on. In plain slot
    // order, consecutive entries would go to the same line, and each insertion would wait for the previous one.
    let span = 64 * Self.lineSlots
    for begin in stride(from: slots.lowerBound, to: slots.upperBound, by: span) {
      let end = min(begin + span, slots.upperBound)
      for first in begin..<begin + Self.lineSlots {
        var taken: UInt64 = 0
        var slot: Int = first
        var line: UInt64 = 0
        while slot < end {
          taken |= UInt64(truncatingIfNeeded: ce_one_if(!other.isFree(slot))) &<< line
          slot &+= Self.lineSlots
          line &+= 1
        }
        while taken != 0 {
          let (label, hash) = other[first &+ taken.trailingZeroBitCount &* Self.lineSlots]
          _ = insert(hash, label: label)
          taken &= taken &- 1
        }
      }
    }
  }

  @inline(__always)
  func isFree(_ slot: Int) -> Bool { slot < tableSlots ? base[slot] == 0 : listed[slot &- tableSlots] == 0 }

  func setLabel(_ label: UInt64, at slot: Int) {
    if slot < tableSlots {
      base[slot] = UInt32(label) << 24 | base[slot] & Self.tagMask
    } else {
      listed.base[slot - tableSlots] = label << 56 | self[slot].hash
    }
  }

  // MARK: The list

  /// The overflow list, viewed as a table in which every probe starts at the first slot.
  private var listed: Slots { Slots(list.pointee.memory) }

  @inline(__always)
  private func findInList(_ hash: UInt64) -> (label: UInt64, slot: Int) {
    let found = listed.find(0) { $0 & KeyTable.keyMask == hash }
    return (found.entry >> 56, tableSlots + found.slot)
  }

  @inline(__always)
  private func insertInList(_ hash: UInt64, label: UInt64) -> UInt64 {
    let found = listed.insert(label << 56 | hash, 0) { $0 & KeyTable.keyMask == hash }
    if found == 0 { _ = ce_add(&list.pointee.count, 1) }
    return found >> 56
  }

  func clearList(_ slots: Range<Int>) {
    for slot in slots.clamped(to: tableSlots..<count) { listed.base[slot - tableSlots] = 0 }
    if slots == 0..<count { list.pointee.count = 0 }
  }
}
