public import CDistCheckEngine
import DistCheckRuntime

/// The content of an array, a string or another value that does not fit into a state. The state holds only its number.
///
/// The number is a hash of the content, so it does not depend on which thread or process met the value first. The pool
/// compares whole contents, and stops the search if two of them get the same number. Only `PoolSweeper` frees them.
@usableFromInline
package struct PooledContent {
  @usableFromInline let header: UnsafePointer<ce_content>

  @inlinable package var number: UInt64 { header.pointee.number }
  /// Distinguishes the cases of an enum, or the types in an existential. It is 0 for a collection.
  @inlinable package var tag: UInt64 { ce_tag(header) }
  @inlinable package var size: Int { Int(header.pointee.size) }
  @inlinable var isWhole: Bool { header.pointee.form == CE_WHOLE }

  /// The places of the elements, if the value is stored as a list of entries with this stride.
  @inlinable @inline(__always)
  package func entries(ofStride stride: Int) -> UnsafeBufferPointer<ce_place>? {
    guard header.pointee.form == CE_LISTED, header.pointee.stride == stride else { return nil }
    return UnsafeBufferPointer(
      start: ce_entries(header), count: Int(header.pointee.size / UInt32(header.pointee.stride)))
  }

  /// Calls the body with the address and the index of each element. An address is only valid inside the body.
  @inlinable @inline(__always)
  package func forEachElement(ofStride stride: Int, _ body: (UnsafeRawPointer, Int) -> Void) {
    let entries = entries(ofStride: stride)
    let copy = entries == nil && !isWhole ? temporaryCopy() : nil
    let bytes = copy ?? UnsafeRawPointer(header + 1)
    for index in 0..<(entries?.count ?? size / stride) {
      body(entries.map { ce_entry_bytes($0[index]) } ?? bytes + index &* stride, index)
    }
    copy?.deallocate()
  }

  /// The canonical bytes of the elements, one stride after another, with zeros up to the end of the last word.
  ///
  /// A collection may have to be copied for this, and the copy is kept. Code that a search runs for each value of a
  /// collection therefore uses `forEachElement` or `withBytes`.
  @inlinable package var bytes: UnsafeRawPointer {
    if isWhole { return UnsafeRawPointer(header + 1) }
    guard let copy = ce_lasting_bytes(header) else { raiseSignal(.fullPool) }
    return copy
  }

  /// Like `bytes`, for an address that is only valid inside the body.
  @inlinable @inline(__always)
  package func withBytes<Result, Failure>(_ body: (UnsafeRawPointer) throws(Failure) -> Result) throws(Failure)
    -> Result
  {
    let copy = isWhole ? nil : temporaryCopy()
    defer { copy?.deallocate() }
    return try body(copy ?? UnsafeRawPointer(header + 1))
  }

  @usableFromInline
  func temporaryCopy() -> UnsafeRawPointer {
    let copy = UnsafeMutableRawPointer.allocate(byteCount: size + 8, alignment: 16)
    copy.storeBytes(of: 0, toByteOffset: size, as: UInt64.self)
    ce_copy_content(header, copy)
    return UnsafeRawPointer(copy)
  }

  package func copy(to target: UnsafeMutableRawPointer) { ce_copy_content(header, target) }

  package var text: String {
    withBytes { String(decoding: UnsafeRawBufferPointer(start: $0, count: size), as: UTF8.self) }
  }

  /// Interns the given bytes: finds them in the pool, or adds them.
  @inlinable
  package init(tag: UInt64 = 0, bytes: UnsafeRawPointer?, size: Int) {
    self.init(interned: ce_intern(ce_shared_pool(), tag, bytes, size))
  }

  /// Interns the images of a collection's elements.
  ///
  /// - Parameter mayBeDraft: Whether only a state will refer to the value, and no other value; see `Drafts`.
  @inlinable
  package init(elements: UnsafeRawPointer?, count: Int, stride: Int, mayBeDraft: Bool = false) {
    self.init(interned: ce_intern_elements(elements, count, stride, mayBeDraft))
  }

  @inlinable
  package init(entries: UnsafePointer<ce_place>, count: Int, stride: Int, mayBeDraft: Bool) {
    self.init(interned: ce_intern_entries(entries, count, stride, mayBeDraft))
  }

  @inlinable
  init(interned header: UnsafePointer<ce_content>?) {
    guard let header else { raiseSignal(.fullPool) }
    self.header = header
  }

  /// Interns the image of one element, for `init(entries:count:stride:mayBeDraft:)`.
  @inlinable
  package static func entry(_ image: UnsafeRawPointer, stride: Int) -> ce_place {
    let place = ce_intern_entry(image, stride)
    if place == 0 { raiseSignal(.fullPool) }
    return place
  }

  package init(text: String) {
    var text = text
    self = text.withUTF8 { PooledContent(bytes: $0.baseAddress, size: $0.count) }
  }

  @inlinable
  package init?(number: UInt64) {
    guard let header = ce_find_content(ce_shared_pool(), number) else { return nil }
    self.header = header
  }

  @inlinable
  package init?(at field: UnsafeRawPointer) { self.init(number: field.loadUnaligned(as: UInt64.self)) }

  private init(header: UnsafePointer<ce_content>) { self.header = header }

  package func store(at field: UnsafeMutableRawPointer, size: Int) {
    assert(size >= MemoryLayout<UInt64>.size)
    field.initializeMemory(as: UInt8.self, repeating: 0, count: size)
    field.storeBytes(of: number, as: UInt64.self)
  }
}

// MARK: Checkpoints

extension PooledContent {
  package static func saveAll(to writer: inout CheckpointWriter) throws(FileError) {
    // Another search in this process may add contents meanwhile, so both passes end at the same mark.
    let mark = ce_mark_pool(ce_shared_pool())
    func all() -> some Sequence<PooledContent> {
      sequence(state: 0 as UInt64) { ce_next_content(ce_shared_pool(), mark, &$0).map(PooledContent.init(header:)) }
    }

    try writer.put(all().count { _ in true })
    for content in all() {
      try writer.put(content.tag)
      try writer.put(content.size)
      try content.withBytes { bytes throws(FileError) in
        for offset in stride(from: 0, to: content.size, by: 8) {
          try writer.put(bytes.load(fromByteOffset: offset, as: UInt64.self))
        }
      }
    }
  }

  package static func restoreAll(of layout: Layout, from reader: inout CheckpointReader) throws(FileError) {
    let strides = CollectionStrides(layout)
    for _ in 0..<(try reader.readCount("the number of pooled values", words: 2)) {
      let tag = try reader.read()
      let size = try reader.readNumber("the size of a pooled value", atMost: 8 * reader.rest)
      var words: [UInt64] = []
      while 8 * words.count < size { words.append(try reader.read()) }

      guard strides.intern(tag: tag, bytes: words, size: size) else {
        throw FileError(reader.path, reason: "there is not enough memory to load its values")
      }
    }
  }
}
