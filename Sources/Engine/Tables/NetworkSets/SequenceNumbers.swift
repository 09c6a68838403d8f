import DistCheckRuntime

/// Gives equal sequences of words the same number. The empty sequence has the number 0.
final class SequenceNumbers {
  /// Each sequence is its length, followed by its words. Its number is the position of that length.
  private var words: PagedList<UInt32>
  private var slots: UnsafeMutableBufferPointer<UInt32> = .init(start: .filled(with: 0, count: 64), count: 64)
  private var count: Int = 0

  init(maxBytes: Int) throws(OutOfMemory) {
    words = try PagedList(maxBytes: maxBytes)
    words.append(0)
  }

  deinit {
    words.deallocate()
    slots.deallocate()
  }

  var byteCount: Int { words.byteCount + 4 * slots.count }
  var isNearlyFull: Bool { words.isNearlyFull }

  @inline(__always)
  subscript(number: UInt32) -> UnsafeMutableBufferPointer<UInt32> {
    UnsafeMutableBufferPointer(start: words.base + Int(number) + 1, count: Int(words[number]))
  }

  func number(of sequence: FlatList<UInt32>) -> UInt32 {
    guard sequence.count > 0 else { return 0 }
    let position = position(of: sequence.elements)
    if slots[position] != 0 { return slots[position] }

    let number = words.append(UInt32(sequence.count))
    for word in sequence.elements { words.append(word) }
    slots[position] = number
    count += 1
    if 2 * count > slots.count { grow() }
    return number
  }

  private func position(of sequence: UnsafeMutableBufferPointer<UInt32>) -> Int {
    var position = slot(hash: sequence.reduce(0x9E37_79B9_7F4A_7C15) { mix($0, UInt64($1)) }, of: slots.count)
    while slots[position] != 0 && !self[slots[position]].elementsEqual(sequence) {
      position = (position &+ 1) & (slots.count &- 1)
    }
    return position
  }

  private func grow() {
    let old = slots
    slots = .init(start: .filled(with: 0, count: 2 * old.count), count: 2 * old.count)
    for number in old where number != 0 { slots[position(of: self[number])] = number }
    old.deallocate()
  }
}
