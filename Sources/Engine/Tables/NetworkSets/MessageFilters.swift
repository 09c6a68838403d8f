import DistCheckRuntime

/// A set of messages, such as those that satisfy a predicate. Equal sets have the same number.
struct MessageFilter: BitwiseCopyable {
  let number: UInt32
  /// A bit for each listed message.
  private let bits: UnsafePointer<UInt32>
  private let wordCount: Int
  /// Either `isList`, `isComplementInAll`, or 1 plus the network whose messages the set has, except the listed ones.
  private let form: UInt32
  private let facts: UnsafePointer<MessageNumbers.Facts>

  fileprivate static var isList: UInt32 { 0 }
  fileprivate static var isComplementInAll: UInt32 { .max }

  fileprivate init(number: UInt32, _ words: UnsafeMutableBufferPointer<UInt32>, _ messages: MessageNumbers) {
    self.number = number
    bits = UnsafePointer(words.baseAddress.unsafelyUnwrapped + 1)
    wordCount = max(0, words.count &- 1)
    form = words.first ?? Self.isList
    facts = UnsafePointer(messages.facts)
  }

  var isEmpty: Bool { number == 0 }
  var isEverything: Bool { isComplementInAll && wordCount == 0 }
  fileprivate var isComplementInAll: Bool { form == Self.isComplementInAll }
  fileprivate var listed: UnsafeBufferPointer<UInt32> { UnsafeBufferPointer(start: bits, count: wordCount) }

  /// The filter must be a result of `takeListed`.
  @inline(__always)
  func forEachListed(_ body: (UInt16) -> Void) {
    for word in 0..<wordCount {
      var rest = bits[word]
      while rest != 0 {
        body(UInt16(truncatingIfNeeded: word &<< 5 | rest.trailingZeroBitCount))
        rest &= rest &- 1
      }
    }
  }

  @inline(__always)
  func contains(_ message: UInt16) -> Bool {
    let word = Int(message &>> 5)
    let isListed = word < wordCount && bits[word] &>> UInt32(message & 31) & 1 == 1
    if form == Self.isList { return isListed }
    return !isListed && (form == Self.isComplementInAll || UInt32(facts[Int(message)].network) &+ 1 == form)
  }
}

/// Builds and stores the filters of a search.
final class MessageFilters {
  let numbers: SequenceNumbers
  private let messages: MessageNumbers
  /// The form and the bits of the filter that is being built.
  private let words: FlatList<UInt32> = FlatList()

  init(_ messages: MessageNumbers, maxBytes: Int) throws(OutOfMemory) {
    // `Diagrams` has 27 bits for the number of a filter.
    numbers = try SequenceNumbers(maxBytes: min(maxBytes, 1 << 27))
    self.messages = messages
    words.append(0)
  }

  deinit { words.deallocate() }

  @inline(__always)
  subscript(number: UInt32) -> MessageFilter { MessageFilter(number: number, numbers[number], messages) }

  func update(_ number: UInt32) -> MessageUpdate { MessageUpdate(number: number, table: numbers[number]) }

  /// Whether the filter has none of the messages that the search has met so far.
  func hasNoKnownMessage(_ filter: MessageFilter) -> Bool {
    if filter.isComplementInAll { return filter.listed.reduce(0) { $0 &+ $1.nonzeroBitCount } == messages.count }
    return (0..<messages.count).reversed().allSatisfy { !filter.contains(UInt16(truncatingIfNeeded: $0)) }
  }

  // MARK: Building

  // A filter is built by listing some messages, and then calling `takeListed` or `takeUnlisted`.

  func list(_ message: UInt16) {
    let word = 1 + Int(message >> 5)
    if word >= words.count { words.append(repeating: 0, count: word + 1 - words.count) }
    words[word] |= 1 << UInt32(message & 31)
  }

  /// - Parameter number: A result of `takeListed`.
  func list(filter number: UInt32) {
    let listed = self[number].listed
    if listed.count >= words.count { words.append(repeating: 0, count: listed.count + 1 - words.count) }
    for index in listed.indices { words[1 + index] |= listed[index] }
  }

  func takeListed() -> UInt32 { words.count == 1 ? 0 : take(as: MessageFilter.isList) }

  /// The filter with all other messages of a network, including those that the search has yet to meet.
  func takeUnlisted(in network: Int) -> UInt32 {
    take(as: messages.networks.count == 1 ? MessageFilter.isComplementInAll : UInt32(network + 1))
  }

  private func take(as form: UInt32) -> UInt32 {
    words[0] = form
    defer { words.truncate(to: 1) }
    return numbers.number(of: words)
  }
}
