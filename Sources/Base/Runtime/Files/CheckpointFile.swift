import DistCheckSystem

/// A checkpoint on disk: a sequence of words that ends with a checksum of the others.
///
/// A new checkpoint is written next to the previous one, and renamed over it once it is complete and on disk. So a
/// complete checkpoint remains no matter when the process is killed.
package enum CheckpointFile {
  static let magic: UInt64 = 0x4B48_4343_5349_4431  // "1DISCCHK"

  /// A change to the contents of a checkpoint, or to their meaning, needs a new number.
  package enum Format: UInt64 {
    /// It has a one-word checksum, and may omit violations. So only its notes and the name of its spill folder are usable.
    case first = 1
    case plain = 3
    /// The states are in separate part files next to the checkpoint.
    case distributed = 4
    /// The states are keys of the step cache, whose numbers are saved with them.
    case stepCache = 5
  }

  package static func path(in folder: String) -> String { "\(folder)/checkpoint" }
  static func newPath(in folder: String) -> String { path(in: folder) + newSuffix }
  private static let newSuffix = ".new"

  package static func remove(in folder: String) {
    for path in [path(in: folder), newPath(in: folder)] where isOurs(path) == true { unlink(path) }
    removeParts(in: folder)
  }

  private static let partPrefix = "part-"

  package static func partName(run: UInt64, rank: Int) -> String { "\(partPrefix)\(String(run, radix: 16))-\(rank)" }

  /// Removes the part files of distributed searches. Other files with similar names are kept.
  package static func removeParts(in folder: String, except kept: [String] = []) {
    for name in names(inFolder: folder) where name.hasPrefix(partPrefix) && !kept.contains(name) {
      WordFile.remove("\(folder)/\(name)") { header, _ in
        name.hasPrefix("\(partPrefix)\(String(header.search, radix: 16))-")
      }
    }
  }

  /// Whether a file is a checkpoint or the beginning of one, or nil if there is no such file. Links are not followed.
  ///
  /// An empty file at the path of the next checkpoint also counts. Its search was killed between creating the file and
  /// writing the first word, so there is nothing in it to lose.
  package static func isOurs(_ path: String) -> Bool? {
    var status = stat()
    guard lstat(path, &status) == 0 else { return errno == ENOENT ? nil : false }
    let descriptor = openFile(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    var word: UInt64 = 0
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return false }
    if status.st_size == 0 { return path.hasSuffix(newSuffix) }
    return pread(descriptor, &word, 8, 0) == 8 && word == magic
  }

  /// - Throws: A `FileError` with `isRefusal` set, if something other than a checkpoint is at a checkpoint's path.
  package static func refuseOthers(in folder: String) throws(FileError) {
    for path in [path(in: folder), newPath(in: folder)] where isOurs(path) == false {
      throw FileError(
        path, reason: "already exists and is not a checkpoint; remove it, or choose another folder", isRefusal: true)
    }
  }
}

/// Two independent checksums of a sequence of words. A change that preserves one, by design or by chance, will not
/// preserve the other.
struct CheckpointSeal: Equatable {
  private(set) var first: UInt64 = 0
  private(set) var second: UInt64 = 0x6A09_E667_F3BC_C908

  mutating func add(_ word: UInt64) {
    first = mix(first &+ 0x9E37_79B9_7F4A_7C15, word)
    second = (second ^ word) &* 0x9FB2_1C65_1E98_DF25
    second ^= second >> 28
  }

  static let words = 2
}

package struct CheckpointWriter {
  private let file: WordFile
  private let folder: String
  private var seal = CheckpointSeal()

  package init(folder: String, format: CheckpointFile.Format = .plain) throws(FileError) {
    self.folder = folder
    try Folder.make(folder)
    try CheckpointFile.refuseOthers(in: folder)
    let path = CheckpointFile.newPath(in: folder)
    unlink(path)  // left over if a process was killed while writing
    file = try WordFile(creating: path)
    try put(CheckpointFile.magic)
    try put(format.rawValue)
    try file.flush()  // from now on the file is recognisable as a checkpoint
  }

  package mutating func put(_ word: UInt64) throws(FileError) {
    seal.add(word)
    try file.append(word)
  }

  package mutating func put(_ number: Int) throws(FileError) { try put(UInt64(bitPattern: Int64(number))) }

  package mutating func put(_ words: [UInt64]) throws(FileError) {
    try put(words.count)
    for word in words { try put(word) }
  }

  package mutating func put(_ text: String) throws(FileError) {
    let bytes = Array(text.utf8)
    try put(bytes.count)
    for first in stride(from: 0, to: bytes.count, by: 8) {
      try put(bytes[first...].prefix(8).reversed().reduce(0) { $0 << 8 | UInt64($1) })
    }
  }

  /// - Parameter claim: Called when everything is on disk, and only the renaming remains.
  package func finish(claim: () throws(FileError) -> Void) throws(FileError) {
    try file.append(seal.second)
    try file.append(seal.first)
    try file.synchronize()

    let path = CheckpointFile.path(in: folder)
    try CheckpointFile.refuseOthers(in: folder)
    try claim()
    guard rename(file.path, path) == 0 else { throw FileError(path) }

    // Synchronise the folder, so that the new name also survives a power loss.
    let descriptor = open(folder, O_RDONLY)
    if descriptor >= 0 {
      fsync(descriptor)
      close(descriptor)
    }
  }
}

package struct CheckpointReader {
  private let file: WordFile
  private var next = 0
  private var buffer: [UInt64] = []
  private var bufferStart = 0
  package let format: CheckpointFile.Format
  package var isOfFirstFormat: Bool { format == .first }
  package var isDistributed: Bool { format == .distributed }
  private var sealWords: Int { isOfFirstFormat ? 1 : CheckpointSeal.words }

  /// Opens a checkpoint, and reads it once to verify that it is complete.
  package init(folder: String) throws(FileError) {
    let path = CheckpointFile.path(in: folder)
    var status = stat()
    guard lstat(path, &status) == 0 else {
      throw FileError(
        folder,
        reason: errno == ENOENT || errno == ENOTDIR
          ? "there is no checkpoint here" : String(cString: strerror(errno)))
    }
    guard status.st_mode & S_IFMT == S_IFREG else { throw FileError(path, reason: "is not a checkpoint") }
    let words = Int(status.st_size) / 8
    guard status.st_size % 8 == 0, words > 2 + CheckpointSeal.words else {
      throw FileError(path, reason: "the checkpoint is incomplete or damaged")
    }
    guard CheckpointFile.isOurs(path) == true else { throw FileError(path, reason: "is not a checkpoint") }

    file = try WordFile(opening: path, count: words)
    let number = try file.firstWords(2)[1]
    guard let format = CheckpointFile.Format(rawValue: number) else {
      throw FileError(path, reason: "the checkpoint was written by another version of distcheck (format \(number))")
    }
    self.format = format

    var seal = CheckpointSeal()
    var rest = words - sealWords
    var last: [UInt64] = []
    try file.learn { words in
      for word in words {
        if rest > 0 { seal.add(word) } else { last.append(word) }
        rest -= 1
      }
    }
    guard last[...] == [seal.second, seal.first].suffix(sealWords) else {
      throw FileError(path, reason: "the checkpoint is incomplete or damaged: its checksum is wrong")
    }
    next = 2
  }

  package var path: String { file.path }

  /// The number of unread words, not counting the checksums.
  package var rest: Int { file.count - sealWords - next }

  package var outOfMemory: FileError { FileError(path, reason: "there is not enough memory to load it") }
  package func damaged(_ what: String) -> FileError { FileError(path, reason: "the checkpoint is damaged: \(what)") }

  package mutating func read() throws(FileError) -> UInt64 {
    guard rest > 0 else { throw damaged("it ends too early") }
    if next < bufferStart || next >= bufferStart + buffer.count {
      bufferStart = next
      buffer = Array(repeating: 0, count: min(1 << 16, file.count - next))
      try buffer.withUnsafeMutableBufferPointer { words throws(FileError) in try file.read(at: next, into: words) }
    }
    next += 1
    return buffer[next - 1 - bufferStart]
  }

  package mutating func readNumber(_ what: String = "a number", atMost most: Int = .max) throws(FileError) -> Int {
    let number = Int(Int64(bitPattern: try read()))
    guard (0...most).contains(number) else { throw damaged("\(what) is \(number)") }
    return number
  }

  /// Reads the number of items that follow, each of which takes at least `words` words.
  package mutating func readCount(_ what: String, words: Int = 1) throws(FileError) -> Int {
    let count = try readNumber(what)
    guard count <= rest / words else { throw damaged("\(what) is \(count)") }
    return count
  }

  package mutating func readWords() throws(FileError) -> [UInt64] {
    let count = try readCount("a number of words")
    var words: [UInt64] = []
    words.reserveCapacity(count)
    for _ in 0..<count { words.append(try read()) }
    return words
  }

  package mutating func readText() throws(FileError) -> String {
    let count = try readNumber("the length of a string")
    guard count / 8 <= rest else { throw damaged("the length of a string is \(count)") }
    var bytes: [UInt8] = []
    while bytes.count < count {
      let word = try read()
      for k in 0..<min(8, count - bytes.count) { bytes.append(UInt8(truncatingIfNeeded: word >> UInt64(8 * k))) }
    }
    guard let text = String(validating: bytes, as: UTF8.self), !text.utf8.contains(0) else {
      throw damaged("it contains an invalid string")
    }
    return text
  }

  /// Reads the strings at the start of a checkpoint, which record the command line of its search.
  package mutating func readNotes() throws(FileError) -> [String] {
    var notes: [String] = []
    for _ in 0..<(try readCount("the number of notes")) { notes.append(try readText()) }
    return notes
  }

  package func finish() throws(FileError) {
    if rest != 0 { throw damaged("it has extra data at the end") }
  }
}

/// The path of the checkpoint file in a folder.
package func checkpointPath(in folder: String) -> String { CheckpointFile.path(in: folder) }

/// Reads the strings in which a checkpoint records the command line of its search.
///
/// - Throws: `FileError` if there is no checkpoint, or if it is torn or from another version.
package func checkpointNotes(in folder: String) throws(FileError) -> [String] {
  var reader = try CheckpointReader(folder: folder)
  return try reader.readNotes()
}
