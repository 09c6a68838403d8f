import DistCheckSystem

/// The fields of a checkpoint that precede its states. `Checkpointer` writes them in this order.
package struct CheckpointHead {
  package var notes: [String]
  fileprivate var spillHeader: WordFile.Header
  package var generatedStates: Int
  package var isDistributed: Bool

  /// - Throws: `FileError` if there is no checkpoint, or if it is torn or not in the current format.
  package init(folder: String) throws(FileError) {
    var reader = try CheckpointReader(folder: folder)
    if reader.isOfFirstFormat { throw FileError(reader.path, reason: "the checkpoint is in the older format 1") }
    notes = try reader.readNotes()
    isDistributed = reader.isDistributed
    _ = try reader.readWords()  // the identity of the system
    _ = try reader.readText()  // the folder of its spilled files
    spillHeader = WordFile.Header(search: try reader.read())
    // Skip the lengths and checksums of two spilled files, the depth, and the numbers of stored and explored states.
    for _ in 0..<7 { _ = try reader.read() }
    generatedStates = try reader.readNumber("the number of generated states")
  }
}

extension CheckpointFile {
  /// Removes a checkpoint and its spilled files, and nothing else.
  ///
  /// The spill folder that the checkpoint names is left alone. If this checkpoint is a copy, the files there belong to
  /// the original.
  ///
  /// - Parameter spillFolder: The folder of the spilled files, unless they are next to the checkpoint. If the
  ///   checkpoint cannot be read, the spilled files in this folder are assumed to belong to it.
  /// - Throws: `FileError` if a search is running in one of the folders.
  package static func discard(in folder: String, spillFolder: String?) throws(FileError) {
    let lock = try FolderLock(folder, for: .checkpoint)
    defer { withExtendedLifetime(lock) {} }
    let head = try? CheckpointHead(folder: folder)
    for case let spill? in [head == nil ? nil : folder, spillFolder] where access(spill, F_OK) == 0 {
      let lock = try FolderLock(spill, for: .spill)
      defer { withExtendedLifetime(lock) {} }
      for name in ["states", "items"] {
        WordFile.remove("\(spill)/\(name)") { header, _ in head == nil || header == head?.spillHeader }
      }
    }
    remove(in: folder)
    if isEmpty(in: folder) { unlink(path(in: folder)) }
  }

  /// A failed copy can leave an empty file behind.
  package static func isEmpty(in folder: String) -> Bool {
    var status = stat()
    return lstat(path(in: folder), &status) == 0 && status.st_mode & S_IFMT == S_IFREG && status.st_size == 0
  }
}
