/// A table of words grows by half when it is three quarters full.
enum TableGrowth {
  /// The maximum number of entries in a table of the given size.
  static func threshold(bytes: Int) -> Int { bytes / 8 / 4 * 3 }

  /// The size to which a table of `bytes` bytes must grow to hold the given number of entries.
  static func bytes(from bytes: Int, entries: Int) -> Int {
    var bytes = bytes
    while threshold(bytes: bytes) < entries { bytes = (bytes + bytes / 2) / 8 * 8 }
    return bytes
  }
}
