import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

/// A look-alike of `Array`, `Set` or `Dictionary` from the module `DistCheckFlat`. Its only field is a handle, which
/// `flat.h` describes.
package protocol FlatStorage: FlatCollection {
  static var form: PooledType.Form { get }
  static var elementType: Any.Type { get }
  /// The size of a set's element or a dictionary's key, if values below `CE_SMALL_LIMIT` stand for bits.
  static var sizeOfSmallKey: Int? { get }
}

/// Gives a flat collection the same pool entry as the Swift collection for which it stands.
final class FlatCoder: ValueCoder {
  private let storage: any FlatStorage.Type

  init(_ storage: any FlatStorage.Type) {
    self.storage = storage
    super.init(storage, storage.form)
  }

  var hasSmallKeys: Bool { storage.sizeOfSmallKey != nil }

  override func elementType(tag: UInt64) -> Any.Type? { storage.elementType }

  override func didPrepare() {
    handle.pointee.flat = FlatCodec(
      element: codecs[0]!, isSet: storage.form == .set, isSorted: storage.form != .sequence,
      sizeOfSmallKey: storage.sizeOfSmallKey ?? 0)
  }

  override func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    handle.pointee.flat.number(of: value.load(as: UInt64.self), cache, mayBeDraft: false)
  }

  override func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    value.storeBytes(of: handle.pointee.flat.handle(for: content, cache), as: UInt64.self)
  }
}

/// The part of a `FlatCoder` that the search uses, without reference counting.
struct FlatCodec {
  /// Contents that come from the pool. They are followed by the place of each element, and then by the elements.
  private struct Decoded {
    var contents: ce_flat
    var number: UInt64
    var hasPlaces: Bool
  }

  let element: ImageCodec
  let isSet: Bool
  let isSorted: Bool
  /// 0 if no key is small.
  let sizeOfSmallKey: Int

  private static var maskFlag: UInt64 { 1 &<< UInt64(CE_MASK_FLAG) }
  private static var maskShift: UInt64 { UInt64(CE_MASK_SHIFT) }

  private static func places(of decoded: UnsafePointer<Decoded>) -> UnsafeMutablePointer<ce_place> {
    UnsafeMutableRawPointer(mutating: decoded + 1).assumingMemoryBound(to: ce_place.self)
  }

  /// Nil for a mask, and for an observed set.
  @inline(__always)
  static func contents(of handle: UInt64) -> UnsafePointer<ce_flat>? {
    handle & (maskFlag | ObservedSet.flag) == 0 ? UnsafePointer(bitPattern: UInt(handle)) : nil
  }

  /// True only if two collections have the same elements. It may be false although they do; see `ImageCodec.areAlike`.
  func areAlike(_ left: UInt64, _ right: UInt64) -> Bool {
    if left == right { return true }
    guard let first = Self.contents(of: left)?.pointee, let second = Self.contents(of: right)?.pointee,
      first.count == second.count, first.flags | second.flags == 0
    else { return false }
    return (0..<first.count).allSatisfy {
      element.areAlike(first.elements + $0 &* element.stride, second.elements + $0 &* element.stride)
    }
  }

  // MARK: Encoding

  @inline(__always)
  func number(of handle: UInt64, _ cache: ValueCache, mayBeDraft: Bool) -> UInt64 {
    if handle & Self.maskFlag != 0 {
      return cache.flat.pointee.masks.value(for: handle, owner: sizeOfSmallKey.word) {
        number(ofMask: (handle ^ Self.maskFlag) &>> Self.maskShift)
      }
    }
    if let observed = ObservedSet(handle: handle) { return observed.pooledNumber }
    let contents = UnsafePointer<ce_flat>(bitPattern: UInt(handle)).unsafelyUnwrapped
    let origin = UnsafeRawPointer(contents.pointee.origin)?.assumingMemoryBound(to: Decoded.self)
    if let origin, contents.pointee.origin == contents, contents.pointee.lifetime != CE_FOR_EVER {
      return origin.pointee.number
    }
    return contents.pointee.count == 0 ? 0 : number(of: contents, origin, cache, mayBeDraft: mayBeDraft)
  }

  private func number(ofMask mask: UInt64) -> UInt64 {
    if mask == 0 { return 0 }
    return withUnsafeTemporaryAllocation(byteCount: 8 * Int(CE_SMALL_LIMIT) + 8, alignment: 8) { buffer in
      let elements = buffer.baseAddress.unsafelyUnwrapped
      var size = 0
      var rest = mask
      while rest != 0 {
        elements.storeBytes(of: rest.trailingZeroBitCount, toByteOffset: size, as: Int.self)
        size &+= sizeOfSmallKey
        rest &= rest &- 1
      }
      return PooledContent(bytes: elements, size: size).number
    }
  }

  /// An element with the same bytes as one of the origin's has the same entry, because neither can have changed.
  private func number(
    of contents: UnsafePointer<ce_flat>, _ decoded: UnsafePointer<Decoded>?, _ cache: ValueCache, mayBeDraft: Bool
  ) -> UInt64 {
    let count = contents.pointee.count
    let stride = element.stride
    let elements = UnsafeRawPointer(ce_visible_elements(UnsafeMutablePointer(mutating: contents)).unsafelyUnwrapped)
    guard ce_is_worth_listing(count, stride) else {
      return element.number(ofElements: elements, count: count, isSorted: isSorted, cache, mayBeDraft: mayBeDraft)
    }

    // A simulation frees the entries of a constant, which may then get other places.
    let origin = decoded.flatMap { $0.pointee.hasPlaces && $0.pointee.contents.lifetime != CE_FOR_EVER ? $0 : nil }
    let placesSize = Int(CE_MOST_LISTED) * MemoryLayout<ce_place>.size
    return withUnsafeTemporaryAllocation(byteCount: placesSize, alignment: 8) { buffer in
      let places = buffer.baseAddress.unsafelyUnwrapped.assumingMemoryBound(to: ce_place.self)
      // The entries from a sorted origin come first, and stay in their order. The others fill the list from its end.
      let keepsOrder = isSorted && origin?.pointee.contents.keys == 0
      var keptCount = 0
      var next = 0
      for index in 0..<count {
        let value = elements + index &* stride
        if let origin, let found = position(of: value, in: origin, from: next) {
          places[keepsOrder ? keptCount : index] = Self.places(of: origin)[found]
          keptCount &+= 1
          next = found &+ 1
        } else {
          places[keepsOrder ? count &- 1 &- (index &- keptCount) : index] = entry(of: value, cache)
        }
      }
      if isSorted { ce_sort_entries(places, keepsOrder ? keptCount : 0, count, stride) }
      return PooledContent(entries: places, count: count, stride: stride, mayBeDraft: mayBeDraft).number
    }
  }

  /// Looks only a little ahead, because a step replaces or removes few elements.
  @inline(__always)
  private func position(of value: UnsafeRawPointer, in origin: UnsafePointer<Decoded>, from first: Int) -> Int? {
    let stride = element.stride
    let elements = UnsafeRawPointer(origin.pointee.contents.elements.unsafelyUnwrapped)
    var index = first
    while index < min(first &+ 3, origin.pointee.contents.count) {
      let other = elements + index &* stride
      var offset = 0
      while offset < stride,
        value.load(fromByteOffset: offset, as: UInt64.self) == other.load(fromByteOffset: offset, as: UInt64.self)
      {
        offset &+= 8
      }
      if offset == stride { return index }
      index &+= 1
    }
    return nil
  }

  private func entry(of value: UnsafeRawPointer, _ cache: ValueCache) -> ce_place {
    withScratch(element.stride) { copy in
      copy.copyMemory(from: value, byteCount: element.stride)
      element.encodeInPlace(copy, count: 1, cache)
      return PooledContent.entry(copy, stride: element.stride)
    }
  }

  // MARK: Decoding

  /// The handle for a field of a state. It lasts until the thread begins another evaluation.
  @inline(__always)
  func handle(forField number: UInt64, _ cache: ValueCache) -> UInt64 {
    if isSet, let observed = ObservedSet(number: number) { return observed.handle }
    return cache.flat.pointee.fields.value(for: number, owner: UnsafeRawPointer(element.address).word) {
      guard let content = PooledContent(number: number) else {
        specificationFailure("the state refers to a value that does not exist")
      }
      return handle(for: content, cache, isField: true)
    }
  }

  /// Unless it is for a field, the result lasts until the cache is emptied.
  @inline(never)
  func handle(for content: PooledContent, _ cache: ValueCache, isField: Bool = false) -> UInt64 {
    let stride = element.stride
    let keys = mask(of: content)
    if isSet, let keys { return keys &<< Self.maskShift | Self.maskFlag }

    let entries = content.entries(ofStride: stride)
    let count = entries?.count ?? content.size / stride
    let start = MemoryLayout<Decoded>.stride + (MemoryLayout<ce_place>.size * (entries?.count ?? 0) + 15) & ~15
    let size = start + (content.size + 15) & ~15
    let isConstant = ce_makes_constants()
    let memory = (isField && !isConstant ? cache.flat.pointee.allocate(size) : nil) ?? cache.allocate(size)
    // A large set or dictionary may get an index.
    if isSorted && count > 16 { cache.count(32 * count) }

    let contents = ce_flat(
      elements: memory + start, count: count, keys: keys ?? 0, origin: memory.assumingMemoryBound(to: ce_flat.self),
      index: nil, spare: 0, searches: 0, lifetime: UInt8(isConstant ? CE_FOR_EVER : CE_WHILE_CACHED), flags: 0)
    let decoded = memory.initializeMemory(
      as: Decoded.self, to: Decoded(contents: contents, number: content.number, hasPlaces: entries != nil))

    content.forEachElement(ofStride: stride) { image, index in
      let position = keys.map { ($0 & (1 &<< key(at: image) &- 1)).nonzeroBitCount } ?? index
      let value = memory + (start &+ position &* stride)
      guard let entries else { return element.borrow(image, into: value, cache) }

      Self.places(of: decoded)[position] = entries[index]
      let source = element.hasPooledFields ? element.flatValue(ofEntry: entries[index], cache) : image
      value.copyMemory(from: source, byteCount: stride)
    }
    return UnsafeRawPointer(memory).word
  }

  @inline(__always)
  private func key(at image: UnsafeRawPointer) -> UInt64 {
    sizeOfSmallKey == 1 ? UInt64(image.load(as: UInt8.self)) : image.load(as: UInt64.self)
  }

  /// A bit for each key, if all are small.
  private func mask(of content: PooledContent) -> UInt64? {
    guard sizeOfSmallKey > 0 else { return nil }
    var mask: UInt64 = 0
    var areSmall = true
    content.forEachElement(ofStride: element.stride) { image, _ in
      let key = key(at: image)
      if key < CE_SMALL_LIMIT { mask |= 1 &<< key } else { areSmall = false }
    }
    return areSmall ? mask : nil
  }
}

extension ImageCodec {
  /// Decodes an element that is an entry of the pool. The value lasts until the cache is emptied.
  @inline(__always)
  func flatValue(ofEntry entry: ce_place, _ cache: ValueCache) -> UnsafeRawPointer {
    let known = cache.flat.pointee.elements.value(for: UInt64(entry), owner: UnsafeRawPointer(address).word) {
      let value = cache.allocate((stride + 15) & ~15)
      borrow(ce_entry_bytes(entry), into: value, cache)
      return UnsafeRawPointer(value).word
    }
    return UnsafeRawPointer(bitPattern: UInt(known)).unsafelyUnwrapped
  }
}

extension Layout {
  var holdsFlatCollections: Bool { pooledTypes.contains { ValueCoder.of($0.type) is FlatCoder } }

  /// The flat sets that may hold messages. A set of integers or identities is rather a part of some node's state, and
  /// so is any set beside a `Network`.
  var setsOfMessages: [SetSite] {
    guard networks.isEmpty else { return [] }
    let observable = sets.filter { (ValueCoder.of($0.type) as? FlatCoder)?.hasSmallKeys == false }
    return Array(observable.prefix(NetworkSite.sealLimit))
  }
}
