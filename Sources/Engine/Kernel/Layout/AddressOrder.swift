import DistCheckRuntime

/// Orders the messages of one type by their sender, and then by their receiver. This is `MessageAddresses` in a form
/// that a search can use without counting references. Its memory is never released.
///
/// The addresses of a message are read as a key of several words. Two messages have the same key exactly when their
/// addresses have the same types and the same values, whatever their cases are.
@frozen @usableFromInline
package struct AddressOrder {
  /// Says how to read one word of a key.
  @frozen @usableFromInline
  struct Word {
    @usableFromInline var offset: Int = 0
    /// The number of bytes to load, which is 1 or 8. If it is 0, the word is `bits` itself.
    @usableFromInline var width: Int = 0
    @usableFromInline var bits: UInt64 = 0
  }

  @frozen @usableFromInline
  struct Form {
    @usableFromInline let conditions: UnsafeMutableBufferPointer<MessageAddresses.Condition>
    @usableFromInline let words: UnsafeMutablePointer<Word>
    /// The number of words of each address, if both are numbers of the same type. Otherwise -1.
    @usableFromInline let numberWords: Int
  }

  /// The forms that have a receiver. All other messages have the key zero, as if they went to one mailbox.
  @usableFromInline let forms: UnsafeMutableBufferPointer<Form>
  @usableFromInline let wordCount: Int

  /// Returns nil if no message has a receiver.
  package init?(_ addresses: MessageAddresses) {
    let addressed = addresses.forms.filter { $0.receiver != nil }
    if addressed.isEmpty { return nil }

    let types = addressed.flatMap { [$0.sender?.layout, $0.receiver?.layout] }
    func number(of field: Layout.Field?) -> Int {
      field.flatMap { field in types.firstIndex { $0?.isSameType(as: field.layout) == true } }.map { $0 + 1 } ?? 0
    }
    let keys = addressed.map { form in
      [Word(bits: UInt64(number(of: form.sender) << 32 | number(of: form.receiver)))]
        + [form.sender, form.receiver].flatMap { $0.map(Self.words) ?? [] }
    }

    let wordCount = keys.reduce(0) { max($0, $1.count) }
    let forms = zip(addressed, keys).map { form, key in
      let hasNumbers = key[0].bits >> 32 == key[0].bits & 0xFFFF_FFFF && form.receiver?.layout.namesOneNode == false
      return Form(
        conditions: .init(start: .copying(form.conditions), count: form.conditions.count),
        words: .copying(key + Array(repeating: Word(), count: wordCount - key.count)),
        numberWords: hasNumbers ? (key.count - 1) / 2 : -1)
    }
    self.wordCount = wordCount
    self.forms = .init(start: .copying(forms), count: forms.count)
  }

  /// Whether a message has a sender and a receiver.
  func hasBothAddresses(_ message: UnsafeRawPointer) -> Bool { word(0, of: message) >> 32 != 0 }

  /// Whether `isToSameNumber` can be true.
  @inlinable
  package var hasNumbers: Bool { forms.contains { $0.numberWords >= 0 } }

  /// Whether the sender and the receiver are the same number. They may still be client 0 and server 0.
  @inlinable
  package func isToSameNumber(_ message: UnsafeRawPointer) -> Bool {
    let types = word(0, of: message)
    for form in forms where form.numberWords >= 0 && form.words[0].bits == types {
      var index = 1
      while index <= form.numberWords, word(index, of: message) == word(index &+ form.numberWords, of: message) {
        index &+= 1
      }
      return index > form.numberWords
    }
    return false
  }

  private static func words(of field: Layout.Field) -> [Word] {
    var words: [Word] = []
    for (index, bits) in Packing.significantBits(field.layout).enumerated() {
      let offset = field.offset + 8 * index
      if 8 * index + 8 <= field.layout.size {
        words.append(Word(offset: offset, width: 8, bits: bits))
      } else {
        words += (0..<8).map { Word(offset: offset + $0, width: 1, bits: bits >> (8 * $0) & 0xFF) }
      }
    }
    return words.filter { $0.bits != 0 }
  }

  /// Compares the images of two messages, whose unused payload bytes must be cleared. The result is negative if the
  /// left one comes first.
  @inlinable @inline(__always)
  package func compare(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer) -> Int {
    var index = 0
    while index < wordCount {
      let first = word(index, of: left)
      let second = word(index, of: right)
      if first != second { return first < second ? -1 : 1 }
      index &+= 1
    }
    return 0
  }

  /// The loop does not stop at the form that matches. In a proof, the offsets would then depend on the state.
  @inlinable @inline(__always)
  func word(_ index: Int, of message: UnsafeRawPointer) -> UInt64 {
    var result: UInt64 = 0
    for form in forms {
      var base = message
      var passed = 0
      while passed < form.conditions.count, form.conditions[passed].passes(&base) { passed &+= 1 }
      if passed < form.conditions.count { continue }

      let word = form.words[index]
      switch word.width {
      case 0: result = word.bits
      case 1: result = UInt64(base.load(fromByteOffset: word.offset, as: UInt8.self)) & word.bits
      default: result = base.loadUnaligned(fromByteOffset: word.offset, as: UInt64.self) & word.bits
      }
    }
    return result
  }
}

extension Layout {
  /// Whether equal values mean the same node. That is so for identities, names and the cases of an enum, whereas each
  /// kind of node may have its own numbers.
  fileprivate var namesOneNode: Bool {
    if identity != nil { return true }
    switch (pooled?.form, kind) {
    case (.text?, _), (.cases(_, isOptional: false)?, _): return true
    case (_?, _): return false
    case (nil, .enumeration(let enumeration)):
      return enumeration.cases.allSatisfy { $0.name != "some" || $0.payload?.namesOneNode == true }
    case (nil, .ordinal(let values)): return !values.contains { if case .integer = $0 { true } else { false } }
    case (nil, _): return storedFields.contains { $0.layout.namesOneNode }
    }
  }

  /// A type name lacks the enclosing types, so this also compares what else tells two types apart.
  fileprivate func isSameType(as other: Layout) -> Bool {
    guard typeName == other.typeName, size == other.size, identity == other.identity, pooled == other.pooled else {
      return false
    }
    switch (kind, other.kind) {
    case (.ordinal(let values), .ordinal(let others)): return values == others
    case (.enumeration(let own), .enumeration(let others)):
      return own.cases.elementsEqual(others.cases) { left, right in
        left.name == right.name && left.payload.map { right.payload?.isSameType(as: $0) == true } ?? true
      }
    default:
      return storedFields.elementsEqual(other.storedFields) {
        $0.name == $1.name && $0.layout.isSameType(as: $1.layout)
      }
    }
  }
}
