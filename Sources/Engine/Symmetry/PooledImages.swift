import DistCheckKernel
import DistCheckRuntime

/// Remembers the results of permuting pooled values, and the entries of listed ones. A replica or a message occurs in
/// many states, so it is seldom permuted twice.
struct PooledImages {
  private typealias Entry = (key: Key, image: UInt64)

  /// A new result replaces the one in its slot. The table grows while that happens often.
  private struct Table {
    var entries: UnsafeMutableBufferPointer<Entry>
    var additions: Int = 0

    init(count: Int) {
      entries = .allocate(capacity: count)
      entries.initialize(repeating: (Key(), 0))
    }
  }

  private static var maxCount: Int { 1 << 18 }

  /// What is permuted, and how.
  struct Key: Equatable {
    /// The place of an entry, or the number of a value. It is not 0.
    var original: UInt64 = 0
    /// The image of each identity, in four bits.
    var permutation: UInt64 = 0
    /// The index of the pooled type, or its complement for an entry. Values of two types can have the same bytes.
    var type: Int32 = 0
  }

  private let table: UnsafeMutablePointer<Table>

  /// Returns nil if no pooled value has identities, or if a permutation does not fit into a key.
  init?(_ symmetry: Symmetry) {
    guard !symmetry.tables.pooled.isEmpty, symmetry.identityCount <= 16 else { return nil }
    table = .filled(with: Table(count: 1 << 10))
  }

  func deallocate() {
    table.pointee.entries.deallocate()
    table.deallocate()
  }

  @inline(__always)
  static func word(for images: UnsafePointer<UInt8>, count: Int) -> UInt64 {
    var word: UInt64 = 0
    for identity in 0..<count { word = word &<< 4 | UInt64(images[identity]) }
    return word
  }

  @inline(__always)
  private func entry(for key: Key) -> UnsafeMutablePointer<Entry> {
    let hash = mix(mix(Int(key.type).word, key.permutation), key.original)
    return table.pointee.entries.baseAddress.unsafelyUnwrapped + slot(hash: hash, of: table.pointee.entries.count)
  }

  @inline(__always)
  func image(of key: Key) -> UInt64? {
    let entry = entry(for: key)
    return entry.pointee.key == key ? entry.pointee.image : nil
  }

  func remember(_ image: UInt64, of key: Key) {
    table.pointee.additions += 1
    if table.pointee.additions > 2 * table.pointee.entries.count && table.pointee.entries.count < Self.maxCount {
      grow()
    }
    entry(for: key).pointee = (key, image)
  }

  private func grow() {
    let old = table.pointee.entries
    table.pointee = Table(count: 2 * old.count)
    for known in old where known.key.original != 0 { entry(for: known.key).pointee = known }
    old.deallocate()
  }
}
