import DistCheckKernel
import DistCheckRuntime

/// Remembers the results of permuting pooled values, and the entries of listed ones. A replica or a message occurs in
/// many states, so it is seldom permuted twice.
struct PooledImages {
  private static var count: Int { 1 << 14 }

  /// What is permuted, and how.
  struct Key: Equatable {
    /// The place of an entry, or the number of a value. It is not 0.
    var original: UInt64 = 0
    /// The image of each identity, in four bits.
    var permutation: UInt64 = 0
    /// The index of the pooled type, or its complement for an entry. Values of two types can have the same bytes.
    var type: Int32 = 0
  }

  private let entries: UnsafeMutablePointer<(key: Key, image: UInt64)>

  /// Returns nil if no pooled value has identities, or if a permutation does not fit into a key.
  init?(_ symmetry: Symmetry, in memory: ScratchMemory) {
    guard !symmetry.tables.pooled.isEmpty, symmetry.identityCount <= 16 else { return nil }
    entries = memory.allocate(Self.count)
    entries.initialize(repeating: (Key(), 0), count: Self.count)
  }

  @inline(__always)
  static func word(for images: UnsafePointer<UInt8>, count: Int) -> UInt64 {
    var word: UInt64 = 0
    for identity in 0..<count { word = word &<< 4 | UInt64(images[identity]) }
    return word
  }

  @inline(__always)
  private func entry(for key: Key) -> UnsafeMutablePointer<(key: Key, image: UInt64)> {
    entries + slot(hash: mix(mix(Int(key.type).word, key.permutation), key.original), of: Self.count)
  }

  @inline(__always)
  func image(of key: Key) -> UInt64? {
    let entry = entry(for: key)
    return entry.pointee.key == key ? entry.pointee.image : nil
  }

  func remember(_ image: UInt64, of key: Key) { entry(for: key).pointee = (key, image) }
}
