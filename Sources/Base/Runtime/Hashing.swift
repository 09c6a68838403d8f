/// Multiplies to 128 bits and folds the halves together, as in the mixing step of wyhash (Wang Yi 2019). This takes two
/// to three cycles per word, and every input bit affects every output bit.
@inlinable @inline(__always)
package func mix(_ hash: UInt64, _ word: UInt64) -> UInt64 {
  let product = (hash ^ word).multipliedFullWidth(by: 0xD6E8_FEB8_6659_FD93)
  return product.high ^ product.low
}

package func mix(_ hash: UInt64, _ text: String) -> UInt64 {
  mix(text.utf8.reduce(hash) { mix($0, UInt64($1)) }, 0x1F)
}

@inlinable @inline(__always)
package func hash(_ words: UnsafePointer<UInt64>, width: Int) -> UInt64 {
  var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
  var k = 0
  repeat {
    hash = mix(hash, words[k])
    k &+= 1
  } while k < width
  return mix(hash, 0xA076_1D64_78BD_642F)
}

@inlinable @inline(__always)
package func equal(_ left: UnsafePointer<UInt64>, _ right: UnsafePointer<UInt64>, width: Int) -> Bool {
  var k = 0
  repeat {
    if left[k] != right[k] { return false }
    k &+= 1
  } while k < width
  return true
}

@inlinable @inline(__always)
package func hash(_ word: UInt64) -> UInt64 { mix(mix(0x9E37_79B9_7F4A_7C15, word), 0xA076_1D64_78BD_642F) }

/// The first slot to probe, taken from the high bits of a hash. A multiplication replaces the remainder, so the table
/// can have any size (Lemire 2019). The slot grows with the hash, so a table is ordered by hash, apart from collisions.
@inlinable @inline(__always)
package func slot(hash: UInt64, of count: Int) -> Int {
  Int(truncatingIfNeeded: hash.multipliedFullWidth(by: UInt64(truncatingIfNeeded: count)).high)
}

/// FNV-1a (Fowler, Noll, Vo) with 64 bits. Its values are stored in files, so they must not change.
@inlinable
package func fnv1a(_ bytes: some Sequence<UInt8>) -> UInt64 {
  bytes.withContiguousStorageIfAvailable(fnv1a(buffer:)) ?? Array(bytes).withUnsafeBufferPointer(fnv1a(buffer:))
}

/// A plain loop, because the command that `swift run` builds is not optimised, and hashes whole source files.
@inlinable
func fnv1a(buffer: UnsafeBufferPointer<UInt8>) -> UInt64 {
  var hash: UInt64 = 0xCBF2_9CE4_8422_2325
  var index = 0
  while index < buffer.count {
    hash = (hash ^ UInt64(buffer[index])) &* 0x100_0000_01B3
    index += 1
  }
  return hash
}
