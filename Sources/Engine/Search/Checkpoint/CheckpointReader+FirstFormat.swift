import DistCheckRuntime
import DistCheckSystem

extension CheckpointReader {
  /// Clears the spill folder of a format 1 checkpoint for a new search. The checkpoint's notes must have been read.
  ///
  /// Files of that format have no header that identifies their search. So a file is removed only if it begins with the
  /// words that the checkpoint describes. Any other file stays, and the new search refuses to overwrite it.
  ///
  /// - Parameter spillFolder: Where the new search spills.
  mutating func removeSpillOfFirstFormat(in spillFolder: String?) throws(FileError) {
    _ = try readWords()  // the identity of the system, which depends on the layout of that release
    let folder = try readText()
    guard folder == spillFolder else { return }
    let lock = try? FolderLock(folder, for: .spill)
    defer { withExtendedLifetime(lock) {} }
    for name in ["states", "items"] where lock != nil {
      let count = try readNumber("the number of words on disk", atMost: 1 << 56)
      let checksum = try read()
      guard let file = try? WordFile(opening: "\(folder)/\(name)", count: count) else { continue }
      var found: UInt64 = 0
      try? file.learn { for word in $0 { found = mix(found &+ 0x9E37_79B9_7F4A_7C15, word) } }
      if found == checksum { unlink(file.path) }
    }
  }
}
