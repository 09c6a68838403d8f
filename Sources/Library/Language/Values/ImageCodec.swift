import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem
import Synchronization

/// Converts between Swift values of one type and their images.
///
/// An *image* has the size and the offsets of the value, but has a number in place of each array, string or other
/// pooled field. A `Layout` always describes an image. A value without pooled fields is its own image.
///
/// A codec's memory is never released, so that threads can share it without counting references.
package struct ImageCodec {
  /// The place of a pooled field in a bounded container.
  private struct Slot {
    let countOffset: Int
    let index: Int
    /// The bytes of this slot and of the later ones, and the first site after them. If this slot is unused, so are those.
    let rest: Range<Int>
    var nextSite: Int = 0
  }

  /// A pooled field.
  private struct Site {
    let offset: Int
    let size: Int
    let coder: ValueCoder.Handle
    let hasNumber: Bool
    var slot: Slot?

    /// Whether the field's slot holds an element.
    @inline(__always)
    func isUsed(in bytes: UnsafeRawPointer) -> Bool {
      guard let slot else { return true }
      return slot.index < Int(bytes.loadUnaligned(fromByteOffset: slot.countOffset, as: UInt16.self))
    }
  }

  private struct Table {
    let type: Any.Type
    let size: Int
    let stride: Int
    let witnesses: ValueWitnesses
    let sites: UnsafeBufferPointer<Site>
    let unusedSlots: UnusedSlots
    /// Nil if the type has no padding and no unused payload bytes.
    let unusedBytes: Blanks?
    /// The sites that belong to imported types, each with a name such as `Machine.peers`.
    let importedFields: UnsafeBufferPointer<(offset: Int, name: String)>
  }

  private let table: UnsafePointer<Table>

  var address: UnsafeMutableRawPointer { UnsafeMutableRawPointer(mutating: table) }
  var type: Any.Type { table.pointee.type }
  package var size: Int { table.pointee.size }
  var stride: Int { table.pointee.stride }
  var witnesses: ValueWitnesses { table.pointee.witnesses }
  var unusedBytes: Blanks? { table.pointee.unusedBytes }
  var hasPooledFields: Bool { !table.pointee.sites.isEmpty }
  /// Whether the type needs no encoding or clearing, so that an array of its values can be copied as bytes.
  var isVerbatim: Bool { !hasPooledFields && unusedBytes == nil && size == stride }

  func importedField(at offset: Int) -> String? { table.pointee.importedFields.first { $0.offset == offset }?.name }

  init(at address: UnsafeRawPointer) { table = address.assumingMemoryBound(to: Table.self) }

  /// Makes a codec that can be used once the coders of its fields are prepared.
  init(_ type: Any.Type, _ layout: Layout) {
    var sites: [Site] = []
    var importedFields: [(offset: Int, name: String)] = []
    func visit(_ part: Layout, at offset: Int, slot: Slot?, owner: String?) {
      guard part.hasPooledValues else { return }
      if let pooled = part.pooled {
        let coder = ValueCoder.of(pooled).handle
        if let name = owner ?? (part.isImported ? part.typeName : nil) { importedFields.append((offset, name)) }
        return sites.append(
          Site(offset: offset, size: part.size, coder: coder, hasNumber: pooled.form != .ignored, slot: slot))
      }

      switch part.kind {
      case .map(let keys, let value):
        for key in keys.indices { visit(value, at: offset + key * value.stride, slot: slot, owner: owner) }
      case .list(let list):
        let first = sites.count
        let countOffset = offset + list.countOffset
        for index in 0..<list.capacity {
          let start = offset + list.offset(of: index)
          let end = offset + list.offset(of: list.capacity - 1) + list.element.size
          visit(
            list.element, at: start, slot: Slot(countOffset: countOffset, index: index, rest: start..<end), owner: owner
          )
        }
        for site in first..<sites.count where sites[site].slot?.countOffset == countOffset {
          let next = sites.count
          sites[site].slot?.nextSite = next
        }
      case .enumeration: preconditionFailure("an enum with a pooled payload must itself be pooled")
      default:
        for field in part.storedFields {
          let name = part.isImported ? "\(part.typeName).\(field.name)" : owner
          visit(field.layout, at: offset + field.offset, slot: slot, owner: name)
        }
      }
    }
    visit(layout, at: 0, slot: nil, owner: nil)

    let unusedBytes = Blanks(layout)
    let made = Table(
      type: type, size: layout.size, stride: layout.stride, witnesses: ValueWitnesses(of: type),
      sites: .init(lasting: sites), unusedSlots: UnusedSlots(layout),
      unusedBytes: unusedBytes.isEmpty ? nil : unusedBytes,
      importedFields: .init(lasting: importedFields))
    table = UnsafePointer(UnsafeMutablePointer.copying([made]))
  }

  /// The addresses of the validated codecs, by their types.
  private static let known: Mutex<[ObjectIdentifier: UInt]> = Mutex([:])

  /// Throws a `LayoutError` if a part of the type, at any depth, cannot be in a state.
  package static func validated(_ type: Any.Type) throws(LayoutError) -> ImageCodec {
    let key = ObjectIdentifier(type)
    if let address = UnsafeRawPointer(bitPattern: known.withLock { $0[key] } ?? 0) { return ImageCodec(at: address) }

    let layout = try Layout.of(type)
    for (field, _, pooled) in layout.pooledTypes {
      do { try ValueCoder.of(pooled).prepare() } catch { throw field.isEmpty ? error : error.inside(field) }
    }

    let codec = ImageCodec(type, layout)
    let address = UInt(bitPattern: codec.address)
    known.withLock { $0[key] = address }
    return codec
  }

  /// It is an evaluation error if the type cannot be in a state.
  package static func of(_ type: Any.Type) -> ImageCodec { ValueCache.current.codec(of: type) }

  // MARK: From images to values

  /// The cache owns the decoded value, so the body must not modify it.
  @inline(__always)
  func withValue<Result>(of image: UnsafeRawPointer, _ cache: ValueCache, _ body: (UnsafeRawPointer) -> Result)
    -> Result
  {
    withScratch(size) { value in
      borrow(image, into: value, cache)
      return body(value)
    }
  }

  /// `body` must not modify the decoded value.
  package func withValue<Result>(of image: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> Result) -> Result {
    withValue(of: image, .current, body)
  }

  /// Calls the body with each pooled field that is in use, and resets the unused slots of containers.
  ///
  /// - Parameter isImage: Whether the bytes are being turned into an image, and not into a Swift value.
  @inline(__always)
  private func forEachUsedSite(in bytes: UnsafeMutableRawPointer, isImage: Bool, _ body: (Site) -> Void) {
    table.pointee.unusedSlots.resetSpareSlots(in: bytes, isImage: isImage)
    let sites = table.pointee.sites
    var index = 0
    while index < sites.count {
      if let slot = sites[index].slot, !sites[index].isUsed(in: bytes) {
        table.pointee.unusedSlots.reset(slot.rest, in: bytes, isImage: isImage)
        index = slot.nextSite
      } else {
        body(sites[index])
        index &+= 1
      }
    }
  }

  /// Decodes an image into uninitialised memory. The cache owns the references of the resulting value.
  func borrow(_ image: UnsafeRawPointer, into value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    value.copyMemory(from: image, byteCount: size)
    forEachUsedSite(in: value, isImage: false) { decode($0, at: value + $0.offset, cache) }
  }

  @inline(__always)
  private func decode(_ site: Site, at field: UnsafeMutableRawPointer, _ cache: ValueCache) {
    let cached = cache.value(site.hasNumber ? field.load(as: UInt64.self) : 0, site.coder, at: site.offset, in: self)
    // The constant sizes of a collection and of a string need no call.
    switch site.size {
    case 8: field.copyMemory(from: cached, byteCount: 8)
    case 16: field.copyMemory(from: cached, byteCount: 16)
    default: field.copyMemory(from: cached, byteCount: site.size)
    }
  }

  /// Decodes a state of flat code, which lasts until the thread begins another evaluation.
  ///
  /// - Parameter isOnly: False if the evaluation has decoded another state already.
  @inline(__always)
  func flatState(of image: UnsafeRawPointer, _ cache: ValueCache, isOnly: Bool = true) -> UnsafeRawPointer {
    let flat = cache.flat
    if let known = flat.pointee.lastState.state(for: image, self) { return known }

    let room = (size &+ 16) & ~15
    let kept = isOnly ? flat.pointee.lastState.room(for: image, size: room) : nil
    // Swift would put a temporary allocation of more than 1 KB on the heap.
    let state: UnsafeMutableRawPointer = kept ?? ce_allocate(room)
    borrow(flatState: image, into: state, cache)
    if kept != nil { flat.pointee.lastState.keep(image, self) }
    return UnsafeRawPointer(state)
  }

  private func borrow(flatState image: UnsafeRawPointer, into state: UnsafeMutableRawPointer, _ cache: ValueCache) {
    state.copyMemory(from: image, byteCount: size)
    forEachUsedSite(in: state, isImage: false) { site in
      let field = state + site.offset
      guard let flat = site.coder.pointee.flat else { return decode(site, at: field, cache) }
      field.storeBytes(of: flat.handle(forField: field.load(as: UInt64.self), cache), as: UInt64.self)
    }
  }

  /// Decodes an image into uninitialised memory. The caller owns the resulting value.
  func initialize(_ value: UnsafeMutableRawPointer, from image: UnsafeRawPointer, _ cache: ValueCache) {
    guard hasPooledFields else { return value.copyMemory(from: image, byteCount: size) }
    withValue(of: image, cache) { witnesses.initialize(value, withCopyOf: $0) }
  }

  /// `T` must have the layout of the codec's type.
  package func load<T>(_ type: T.Type = T.self, from image: UnsafeRawPointer) -> T {
    assert(MemoryLayout<T>.size == size)
    return withValue(of: image, .current) { $0.assumingMemoryBound(to: T.self).pointee }
  }

  // MARK: From values to images

  /// Encodes a value. Padding and unused payload bytes are copied unchanged.
  ///
  /// - Parameter origin: For a successor, the state before it, with its encoding. Unchanged fields reuse that encoding.
  func writeImage(
    of value: UnsafeRawPointer, to image: UnsafeMutableRawPointer, _ cache: ValueCache,
    origin: (value: UnsafeRawPointer, image: UnsafeRawPointer)? = nil
  ) {
    image.copyMemory(from: value, byteCount: size)
    replaceFields(of: value, in: image, cache, origin: origin)
  }

  /// Replaces the pooled fields in a bitwise copy of a value with their numbers.
  @inline(__always)
  private func replaceFields(
    of value: UnsafeRawPointer, in copy: UnsafeMutableRawPointer, _ cache: ValueCache,
    origin: (value: UnsafeRawPointer, image: UnsafeRawPointer)?
  ) {
    forEachUsedSite(in: copy, isImage: true) { site in
      let field = value + site.offset
      let number: UInt64
      if let origin, site.hasNumber, site.isUsed(in: origin.value),
        Self.areSame(field, origin.value + site.offset, size: site.size)
      {
        if cache.isCareful { _ = cache.number(of: field, site.coder, isInState: true) }
        number = origin.image.loadUnaligned(fromByteOffset: site.offset, as: UInt64.self)
      } else if origin != nil, site.coder.pointee.isFlat, let set = ObservedSet(handle: field.load(as: UInt64.self)),
        set.belongs(toFieldAt: site.offset)
      {
        number = set.view.word
      } else {
        number = cache.number(of: field, site.coder, isInState: origin != nil)
      }

      let target = copy + site.offset
      if site.size == 16 { memset(target, 0, 16) } else if site.size != 8 { memset(target, 0, site.size) }
      if site.size >= 8 { target.storeBytes(of: number, as: UInt64.self) }
    }
  }

  @inline(__always)
  private static func areSame(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer, size: Int) -> Bool {
    left.loadUnaligned(as: UInt64.self) == right.loadUnaligned(as: UInt64.self)
      && (size == 8 || memcmp(left, right, size) == 0)
  }

  /// Compares two values of flat code without encoding them. True only if they have the same content. It is false, for
  /// example, if two sets store the same elements in different orders.
  func areAlike(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer) -> Bool {
    if memcmp(left, right, size) == 0 { return true }
    return withScratch(2 &* stride) { first in
      let second = first + stride
      first.copyMemory(from: left, byteCount: size)
      second.copyMemory(from: right, byteCount: size)
      for site in table.pointee.sites {
        // Unused slots hold no values that could be compared.
        guard site.slot == nil, site.size >= 8 else { return false }
        if Self.areSame(left + site.offset, right + site.offset, size: site.size) { continue }
        let handle = left.loadUnaligned(fromByteOffset: site.offset, as: UInt64.self)
        guard let flat = site.coder.pointee.flat,
          flat.areAlike(handle, right.loadUnaligned(fromByteOffset: site.offset, as: UInt64.self))
        else { return false }
        second.storeBytes(of: handle, toByteOffset: site.offset, as: UInt64.self)
      }
      unusedBytes?.clearAll(first)
      unusedBytes?.clearAll(second)
      return memcmp(first, second, size) == 0
    }
  }

  /// Encodes a value into `size` bytes. Two values get the same bytes if and only if they have the same content.
  func writeCanonicalImage(of value: UnsafeRawPointer, to image: UnsafeMutableRawPointer, _ cache: ValueCache) {
    writeImage(of: value, to: image, cache)
    unusedBytes?.clearAll(image)
  }

  /// Turns bitwise copies of `count` consecutive values into their canonical images, with zeros between them.
  func encodeInPlace(_ copies: UnsafeMutableRawPointer, count: Int, _ cache: ValueCache) {
    if isVerbatim { return }
    for index in 0..<count {
      let copy = copies + index &* stride
      replaceFields(of: copy, in: copy, cache, origin: nil)
      unusedBytes?.clearAll(copy)
      if size < stride { memset(copy + size, 0, stride &- size) }
    }
  }

  /// Encodes `count` consecutive values as one pool entry, and returns the entry's number.
  func number(ofElements elements: UnsafeRawPointer, count: Int, isSorted: Bool, _ cache: ValueCache, mayBeDraft: Bool)
    -> UInt64
  {
    if isVerbatim && !isSorted {
      return PooledContent(elements: elements, count: count, stride: stride, mayBeDraft: mayBeDraft).number
    }
    return withScratch(count * stride) { copies in
      copies.copyMemory(from: elements, byteCount: count * stride)
      return number(overwriting: copies, count: count, isSorted: isSorted, cache, mayBeDraft: mayBeDraft)
    }
  }

  /// The same for bitwise copies of the values, which it turns into their images.
  func number(
    overwriting copies: UnsafeMutableRawPointer, count: Int, isSorted: Bool, _ cache: ValueCache, mayBeDraft: Bool
  ) -> UInt64 {
    encodeInPlace(copies, count: count, cache)
    if isSorted { ce_sort_elements(copies, count, stride) }
    return PooledContent(elements: copies, count: count, stride: stride, mayBeDraft: mayBeDraft).number
  }

  /// Two values have the same canonical image if and only if they have the same content.
  package func canonicalImage(of value: UnsafeRawPointer) -> [UInt8] {
    let cache = ValueCache.current
    cache.isDescribing = true
    defer { cache.isDescribing = false }
    return withScratch(size) { image in
      writeCanonicalImage(of: value, to: image, cache)
      return Array(UnsafeRawBufferPointer(start: image, count: size))
    }
  }

  /// Replaces a Swift value in place with its encoded form, and releases the value.
  @inline(__always)
  func consume(
    _ value: UnsafeMutableRawPointer, _ cache: ValueCache,
    origin: (value: UnsafeRawPointer, image: UnsafeRawPointer)? = nil
  ) {
    if witnesses.isTrivial { return replaceFields(of: value, in: value, cache, origin: origin) }
    withScratch(size) { image in
      writeImage(of: value, to: image, cache, origin: origin)
      witnesses.destroy(value)
      value.copyMemory(from: image, byteCount: size)
    }
  }

  /// Writes the encoding of an arbitrary valid value. Returns false if no such value can be constructed.
  ///
  /// - Parameter enclosing: The coders whose placeholders are being made.
  func writePlaceholder(to image: UnsafeMutableRawPointer, enclosing: [ValueCoder] = []) -> Bool {
    memset(image, 0, size)
    for site in table.pointee.sites where site.slot == nil {
      guard let number = site.coder.pointee.coder.takeUnretainedValue().placeholder(enclosing: enclosing) else {
        return false
      }
      if site.hasNumber { image.storeBytes(of: number, toByteOffset: site.offset, as: UInt64.self) }
    }
    return true
  }
}
