import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

class CollectionCoder<Values: Collection>: ValueCoder {
  private let isSorted: Bool
  private let make: ([Values.Element], _ seed: Int?) -> Values

  /// - Parameter make: Builds a collection. If there is a seed, a set or a dictionary has to use it.
  init(_ form: PooledType.Form, make: @escaping ([Values.Element], _ seed: Int?) -> Values) {
    isSorted = form != .sequence
    self.make = make
    super.init(Values.self, form)
  }

  override func elementType(tag: UInt64) -> Any.Type? { Values.Element.self }

  override func elementLayout(tag: UInt64) throws(LayoutError) -> Layout? {
    do { return try super.elementLayout(tag: tag) } catch {
      guard pooled.form == .dictionary else { throw error }
      // The user did not declare the fields `key` and `value`, so the error's path omits them.
      var outer = error
      outer.path = error.path.split(separator: ".").dropFirst().joined(separator: ".")
      throw outer
    }
  }

  override var hasOwnIndices: Bool { Values.SubSequence.self == Values.self }

  override var assumption: String? {
    hasOwnIndices && Values.Index.self != Int.self
      ? "is compared by its elements, and its indices are valid only within one step" : nil
  }

  override final func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    encode(value, cache, mayBeDraft: false)
  }

  override final func encode(fieldOfState value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    encode(value, cache, mayBeDraft: true)
  }

  func encode(_ value: UnsafeRawPointer, _ cache: ValueCache, mayBeDraft: Bool) -> UInt64 {
    let values = value.assumingMemoryBound(to: Values.self)
    if hasOwnIndices, let start = values.pointee.startIndex as? Int, start != 0 {
      let name = "\(type)".prefix { $0 != "<" }
      let copy = name == "Data" ? "Data(slice)" : "\(name)(Array(slice))"
      SliceIndices.refuse(
        "the \(name) whose indices start at \(start)",
        remedy: "store `\(copy)`, and keep the offset in a field of its own if you need it", cache)
    }
    let count = values.pointee.count
    let stride = codecs[0].unsafelyUnwrapped.stride

    return withScratch(count * stride) { memory in
      let copy = memory.bindMemory(to: Values.Element.self, capacity: count)
      _ = values.pointee._copyContents(initializing: UnsafeMutableBufferPointer(start: copy, count: count))
      defer { copy.deinitialize(count: count) }
      return encode(elements: memory, count: count, cache, mayBeDraft: mayBeDraft)
    }
  }

  /// Encodes `count` consecutive Swift values as one pool entry, and returns the entry's number.
  final func encode(elements: UnsafeRawPointer, count: Int, _ cache: ValueCache, mayBeDraft: Bool) -> UInt64 {
    codecs[0].unsafelyUnwrapped.number(
      ofElements: elements, count: count, isSorted: isSorted, cache, mayBeDraft: mayBeDraft)
  }

  override func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    let codec = codecs[0].unsafelyUnwrapped
    let count = content.size / codec.stride
    let elements = [Values.Element](unsafeUninitializedCapacity: count) { buffer, initialized in
      if let first = UnsafeMutableRawPointer(buffer.baseAddress) {
        content.forEachElement(ofStride: codec.stride) { codec.initialize(first + $1 * codec.stride, from: $0, cache) }
      }
      initialized = count
    }

    let values = (isSorted ? cache.reordering?.table(of: elements, make) : nil) ?? make(elements, nil)
    if isSorted && values.count != count {
      evaluationFailure("a \(type) cannot be rebuilt, because two of its elements have become equal")
    }
    value.initializeMemory(as: Values.self, to: values)
  }
}

/// Reads the elements of an array in place.
final class ArrayCoder<Element>: CollectionCoder<[Element]> {
  init() { super.init(.sequence) { elements, _ in elements } }

  override func encode(_ value: UnsafeRawPointer, _ cache: ValueCache, mayBeDraft: Bool) -> UInt64 {
    value.assumingMemoryBound(to: [Element].self).pointee.withUnsafeBufferPointer { elements in
      guard let first = elements.baseAddress else { return 0 }
      return encode(elements: first, count: elements.count, cache, mayBeDraft: mayBeDraft)
    }
  }

  override func isLarge(_ value: UnsafeRawPointer) -> Bool {
    value.assumingMemoryBound(to: [Element].self).pointee.count >= ContentEdit.leastCount
  }

  override func encode(
    _ value: UnsafeRawPointer, changedFrom other: UnsafeRawPointer, _ content: PooledContent, _ cache: ValueCache
  ) -> UInt64? {
    value.assumingMemoryBound(to: [Element].self).pointee.withUnsafeBytes { new in
      other.assumingMemoryBound(to: [Element].self).pointee.withUnsafeBytes { old in
        ContentEdit.number(ofArray: new, changedFrom: old, content, codecs[0].unsafelyUnwrapped, cache)
      }
    }
  }
}

/// Reads the elements of a set or a dictionary from its storage. `RepetitionTest` compares a sample of the results with
/// those of an iterator.
final class TableCoder<Values: Collection>: CollectionCoder<Values> {
  private let isSet: Bool
  private let key: TypeSize
  private let value: TypeSize
  /// The offset of a dictionary's value in an element.
  private let valueOffset: Int
  /// A table of objects may be one of Objective-C, and a weak reference cannot be copied as bytes.
  private let isReadable: Bool

  init<Key, Value>(
    _ form: PooledType.Form, of _: (Key, Value).Type, make: @escaping ([Values.Element], _ seed: Int?) -> Values
  ) {
    isSet = form == .set
    key = TypeSize(of: Key.self)
    value = TypeSize(of: Value.self)
    valueOffset = MemoryLayout<(Key, Value)>.size - MemoryLayout<Value>.size
    isReadable = !(Key.self is AnyClass) && _isBitwiseTakable((Key, Value).self)
    super.init(form, make: make)
  }

  override func encode(_ table: UnsafeRawPointer, _ cache: ValueCache, mayBeDraft: Bool) -> UInt64 {
    guard isReadable, !cache.isCareful else { return super.encode(table, cache, mayBeDraft: mayBeDraft) }
    let storage = TableStorage(at: table.load(as: UnsafeRawPointer.self))
    let codec = codecs[0].unsafelyUnwrapped
    guard isSet, storage.count > 0, !codec.hasPooledFields,
      let known = ce_find_set(cache.setTable(codec), storage.keys, storage.bitmap(isSet: true), storage.count)
    else { return encode(storage, cache, mayBeDraft: mayBeDraft) }

    if known.pointee == 0 { known.pointee = encode(storage, cache, mayBeDraft: false) }
    return known.pointee
  }

  private func encode(_ storage: TableStorage, _ cache: ValueCache, mayBeDraft: Bool) -> UInt64 {
    let codec = codecs[0].unsafelyUnwrapped
    let stride = codec.stride
    return withScratch(storage.count * stride) { copies in
      storage.forEachBucket(isSet: isSet) { bucket, position in
        copy(bucket, of: storage, to: copies + position &* stride)
      }
      return codec.number(overwriting: copies, count: storage.count, isSorted: true, cache, mayBeDraft: mayBeDraft)
    }
  }

  @inline(__always)
  private func copy(_ bucket: Int, of storage: TableStorage, to element: UnsafeMutableRawPointer) {
    element.copyMemory(from: storage.keys + bucket &* key.stride, byteCount: key.size)
    if !isSet {
      (element + valueOffset).copyMemory(from: storage.values + bucket &* value.stride, byteCount: value.size)
    }
  }

  override func isLarge(_ table: UnsafeRawPointer) -> Bool {
    isReadable && TableStorage(at: table.load(as: UnsafeRawPointer.self)).count >= ContentEdit.leastCount
  }

  /// Swift copies a table bucket by bucket before it changes it, so few buckets differ from those of the original.
  override func encode(
    _ table: UnsafeRawPointer, changedFrom other: UnsafeRawPointer, _ content: PooledContent, _ cache: ValueCache
  ) -> UInt64? {
    let new = TableStorage(at: table.load(as: UnsafeRawPointer.self))
    let old = TableStorage(at: other.load(as: UnsafeRawPointer.self))
    guard new.bucketCount == old.bucketCount else { return nil }

    let codec = codecs[0].unsafelyUnwrapped
    func image(_ bucket: Int, of storage: TableStorage) -> [UInt8] {
      withScratch(codec.stride) { element in
        copy(bucket, of: storage, to: element)
        codec.encodeInPlace(element, count: 1, cache)
        return Array(UnsafeRawBufferPointer(start: element, count: codec.stride))
      }
    }

    var edit = ContentEdit()
    for word in 0..<new.bucketCount / 64 {
      let isNew = new.bitmap(isSet: isSet)[word]
      let isOld = old.bitmap(isSet: isSet)[word]
      var differing = isNew ^ isOld | ContentEdit.differences(isNew & isOld, 64 * word, new.keys, old.keys, key)
      if !isSet { differing |= ContentEdit.differences(isNew & isOld, 64 * word, new.values, old.values, value) }
      while differing != 0 {
        let bit = differing.trailingZeroBitCount
        differing &= differing - 1
        edit.replace(
          isOld >> bit & 1 == 1 ? image(64 * word + bit, of: old) : nil,
          with: isNew >> bit & 1 == 1 ? image(64 * word + bit, of: new) : nil)
        if edit.isTooLong { return nil }
      }
    }
    return edit.number(appliedTo: content, stride: codec.stride)
  }
}

/// Encodes a `String`, a `Substring` or a `Character` as UTF-8.
final class TextCoder: ValueCoder {
  init(_ type: Any.Type) { super.init(type, .text) }

  override var hasOwnIndices: Bool { type == Substring.self }

  override func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    if type == String.self { return PooledContent(text: value.load(as: String.self)).number }
    if hasOwnIndices, case let part = value.load(as: Substring.self), part.utf8.count != part.base.utf8.count {
      SliceIndices.refuse("a Substring that is part of a longer string", remedy: "store `String(part)[...]`", cache)
    }
    let text = type == Character.self ? String(value.load(as: Character.self)) : String(value.load(as: Substring.self))
    // Pool entry 0 must decode to a valid value. A `Character` cannot be empty, so entry 0 represents NUL.
    return type == Character.self && text == "\0" ? 0 : PooledContent(text: text).number
  }

  override func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    if type == String.self {
      value.initializeMemory(as: String.self, to: content.text)
    } else if type == Substring.self {
      value.initializeMemory(as: Substring.self, to: content.text[...])
    } else {
      value.initializeMemory(as: Character.self, to: content.size == 0 ? "\0" : Character(content.text))
    }
  }
}

/// Encodes SwiftNIO's `ByteBuffer` by its readable bytes. This library cannot import SwiftNIO, so the coder wraps each
/// buffer in a `ByteBufferView`, which is an ordinary collection.
final class ByteBufferCoder: ValueCoder {
  /// The offsets of the stored properties that the coder relies on.
  struct Anatomy {
    let view: any RangeReplaceableCollection.Type
    let range: Int
    let readerIndex: Int
    let writerIndex: Int

    /// Returns nil for a version of SwiftNIO with different stored properties.
    init?(_ buffer: Any.Type) {
      func offset(_ name: String, _ type: Any.Type, in owner: Any.Type) -> Int? {
        StoredProperty.all(of: owner).first { $0.name == name && $0.type == type }?.offset
      }
      guard let view = _typeByName("7NIOCore14ByteBufferViewV") as? any RangeReplaceableCollection.Type,
        StoredProperty.all(of: view).count == 2, offset("_buffer", buffer, in: view) == 0,
        let range = offset("_range", Range<Int>.self, in: view),
        let readerIndex = offset("_readerIndex", UInt32.self, in: buffer),
        let writerIndex = offset("_writerIndex", UInt32.self, in: buffer)
      else { return nil }

      self.view = view
      self.range = range
      self.readerIndex = readerIndex
      self.writerIndex = writerIndex
    }
  }

  private let anatomy: Anatomy

  init(_ type: Any.Type, _ anatomy: Anatomy) {
    self.anatomy = anatomy
    super.init(type, .sequence)
  }

  override func elementType(tag: UInt64) -> Any.Type? { UInt8.self }

  override var hasOwnIndices: Bool { true }

  override var assumption: String? { "is compared by its readable bytes, so its capacity can change after each step" }

  private func readableRange(of buffer: UnsafeRawPointer) -> Range<Int> {
    let reader = buffer.load(fromByteOffset: anatomy.readerIndex, as: UInt32.self)
    let writer = buffer.load(fromByteOffset: anatomy.writerIndex, as: UInt32.self)
    return Int(reader)..<Int(writer)
  }

  override func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    if case let start = readableRange(of: value).lowerBound, start != 0 {
      SliceIndices.refuse(
        "a ByteBuffer whose reader index is \(start)", remedy: "call `discardReadBytes()` before the step ends", cache)
    }
    let codec = cache.codec(of: anatomy.view)
    return withScratch(2 * codec.stride) { view in
      memset(view, 0, codec.size)
      view.copyMemory(from: value, byteCount: handle.pointee.witnesses.size)
      (view + anatomy.range).initializeMemory(as: Range<Int>.self, to: readableRange(of: value))

      let image = view + codec.stride
      codec.writeImage(of: view, to: image, cache)
      return image.load(as: UInt64.self)
    }
  }

  override func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    let codec = cache.codec(of: anatomy.view)
    withScratch(codec.size) { image in
      content.store(at: image, size: codec.size)
      codec.withValue(of: image, cache) { handle.pointee.witnesses.initialize(value, withCopyOf: $0) }
    }

    if readableRange(of: value) != 0..<content.size {
      specificationFailure("this version of ByteBuffer is not supported; make it conform to StateRepresentable")
    }
  }
}

/// A collection of the standard library that has its own coder.
protocol StandardCollection {
  static func makeCoder() -> ValueCoder
}

extension Array: StandardCollection {
  static func makeCoder() -> ValueCoder { ArrayCoder<Element>() }
}

extension Set: StandardCollection {
  static func makeCoder() -> ValueCoder {
    TableCoder<Self>(.set, of: (Element, Void).self) { elements, seed in
      var set = Self(minimumCapacity: elements.count)
      if let seed { HashTable.setSeed(seed, of: set) }
      for element in elements { set.insert(element) }
      return set
    }
  }
}

extension Dictionary: StandardCollection {
  static func makeCoder() -> ValueCoder {
    TableCoder<Self>(.dictionary, of: (Key, Value).self) { elements, seed in
      var dictionary = Self(minimumCapacity: elements.count)
      if let seed { HashTable.setSeed(seed, of: dictionary) }
      for (key, value) in elements { dictionary.updateValue(value, forKey: key) }
      return dictionary
    }
  }
}

extension RangeReplaceableCollection {
  static func makeSequenceCoder() -> ValueCoder { CollectionCoder<Self>(.sequence) { elements, _ in Self(elements) } }
}

extension Collection where Self: ExpressibleByArrayLiteral {
  static func makeLiteralCoder() -> ValueCoder {
    // A variadic parameter is passed as an array.
    let make = unsafeBitCast(Self.init(arrayLiteral:), to: (([ArrayLiteralElement]) -> Self).self)
    return CollectionCoder<Self>(.sequence) { elements, _ in make(elements.compactMap { $0 as? ArrayLiteralElement }) }
  }
}
