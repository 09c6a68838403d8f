import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// What one thread remembers about collections of a type that has no pooled fields. Two values of such a type have the
/// same content if they have the same bytes.
struct PlainType: BitwiseCopyable {
  let codec: UnsafeMutableRawPointer
  private var sets: OpaquePointer? = nil
  private let beforeLastSort: FlatList<UInt8> = FlatList()
  private let afterLastSort: FlatList<UInt8> = FlatList()

  init(_ codec: ImageCodec) { self.codec = codec.address }

  /// The numbers of sets (see `sets.h`), or nil if the elements are too large. The table is made on first use, because
  /// a sort does not need it.
  mutating func setTable() -> OpaquePointer? {
    if let sets { return sets }
    let element = ImageCodec(at: codec)
    sets = ce_make_set_table(element.size, element.stride, { ImageCodec(at: $0!).unusedBytes?.clearAll($1!) }, codec)
    return sets
  }

  func deallocate() {
    ce_free_set_table(sets)
    beforeLastSort.deallocate()
    afterLastSort.deallocate()
  }

  /// Calls the body to sort some elements, unless they are the same as last time. Several actions often choose from one
  /// set.
  func sort(_ elements: UnsafeMutableRawPointer, size: Int, _ body: () -> Void) {
    let bytes = elements.assumingMemoryBound(to: UInt8.self)
    if afterLastSort.count == size && memcmp(beforeLastSort.base, bytes, size) == 0 {
      return bytes.update(from: afterLastSort.base, count: size)
    }

    afterLastSort.removeAll()
    beforeLastSort.removeAll()
    beforeLastSort.append(bytes, count: size)
    body()
    afterLastSort.append(bytes, count: size)
  }
}
