import DistCheckSystem

/// A file of 64-bit words that supports appending and random reads.
///
/// Each block of 64 kB has a checksum in memory, so a read either returns the words that were written or throws an
/// error. An existing file is never written to unless it identifies itself as ours. Links are not followed.
package final class WordFile {
  /// The header of a file that will be reopened. It marks the file as ours, identifies its search, and says whether a
  /// checkpoint refers to it. A file that no checkpoint refers to is useless once its process has ended.
  package struct Header: Equatable {
    static let magic: UInt64 = 0x4C49_5053_5349_4431  // "1DISSPIL"
    static let words = 3
    fileprivate static let claimOffset = 16
    package var search: UInt64

    package init(search: UInt64) {
      self.search = search
    }
  }

  package let path: String
  private let descriptor: Int32
  private let headerBytes: Int
  /// The number of words in the file, not counting the header.
  @exclusivity(unchecked) package private(set) var count = 0
  private var buffer: [UInt64] = []
  private static let bufferWords = 1 << 17

  static let blockWords = 1 << 13
  /// The checksums of the full blocks, and of the incomplete last one.
  private var sums: [UInt64] = []
  private var lastSum: UInt64 = 0

  /// - Parameters:
  ///   - header: The header, or nil for a file whose own first words identify it.
  ///   - isNameless: Whether to unlink the file at once, so that it disappears when the process ends.
  /// - Throws: `FileError`, which is a refusal if the path already exists.
  package init(creating path: String, header: Header? = nil, isNameless: Bool = false) throws(FileError) {
    self.path = path
    headerBytes = header == nil ? 0 : Header.words * 8
    // Remove any leftover file that no checkpoint refers to. Its search was killed and cannot be resumed.
    if header != nil { Self.remove(path) { _, isClaimed in !isClaimed } }
    descriptor = openFile(path, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else {
      throw errno == EEXIST
        ? FileError(
          path, reason: "already exists and does not belong to this search; remove it, or choose another folder",
          isRefusal: true)
        : FileError(path)
    }
    if isNameless { unlink(path) }
    if let header { try write([Header.magic, header.search, 0], at: 0) }
  }

  /// Records in the header that a checkpoint refers to the file.
  package func claim() throws(FileError) { try write([1], at: Header.claimOffset) }

  /// Removes a file of ours if its header satisfies a condition, or if it was abandoned while still empty.
  static func remove(_ path: String, if condition: (Header, _ isClaimed: Bool) -> Bool) {
    let descriptor = openFile(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    var status = stat()
    var words: (UInt64, UInt64, UInt64) = (0, 0, 0)
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_uid == geteuid(),
      status.st_size == 0
        || pread(descriptor, &words, 24, 0) == 24 && words.0 == Header.magic
          && condition(Header(search: words.1), words.2 != 0)
    else { return }
    unlink(path)
  }

  /// Opens an existing file to use its first `count` words. Call `cut` to remove any words after those.
  ///
  /// The checksums are unknown until `learn` has read the file.
  package init(opening path: String, header: Header? = nil, count: Int) throws(FileError) {
    self.path = path
    self.count = count
    headerBytes = header == nil ? 0 : Header.words * 8
    descriptor = openFile(path, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0)
    guard descriptor >= 0 else {
      throw errno == ELOOP ? FileError(path, reason: "is a symbolic link") : FileError(path)
    }

    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw FileError(path) }
    guard status.st_mode & S_IFMT == S_IFREG else { throw FileError(path, reason: "is not a regular file") }
    let size = Int(status.st_size)
    let wanted = headerBytes + count * 8
    guard size >= wanted else {
      throw FileError(path, reason: "has been truncated: it has \(size) bytes instead of \(wanted)")
    }
    guard let header else { return }
    let words = try firstWords(Header.words)
    guard words[0] == Header.magic, words[1] == header.search else {
      throw FileError(path, reason: "does not belong to this search")
    }
  }

  deinit { close(descriptor) }

  /// Truncates the file after the wanted words. Call this only once it is certain that this is the right file.
  package func cut() throws(FileError) {
    guard ftruncate(descriptor, off_t(headerBytes + count * 8)) == 0 else { throw FileError(path) }
  }

  /// Unlinks the path, if it still refers to this file.
  package func unlinkName() { if isFile(descriptor, namedBy: path) { unlink(path) } }

  // MARK: Checksums

  /// A checksum of all words in the file. Takes O(blocks) time.
  package var checksum: UInt64 { mix(sums.reduce(0) { Self.sum($0, $1) } &+ UInt64(count), lastSum | 1) }

  private static func sum(_ sum: UInt64, _ word: UInt64) -> UInt64 { mix(sum &+ 0x9E37_79B9_7F4A_7C15, word) }

  private static func sum(_ words: UnsafeBufferPointer<UInt64>) -> UInt64 { words.reduce(0) { sum($0, $1) } }

  private func expectedSum(_ block: Int) -> UInt64 { block < sums.count ? sums[block] : lastSum }

  private func add(_ words: UnsafeBufferPointer<UInt64>) {
    for word in words {
      lastSum = Self.sum(lastSum, word)
      count += 1
      guard count % Self.blockWords == 0 else { continue }
      sums.append(lastSum)
      lastSum = 0
    }
  }

  /// Reads the whole file and computes the checksums that later reads are compared with.
  package func learn(_ body: (UnsafeBufferPointer<UInt64>) -> Void = { _ in }) throws(FileError) {
    let wanted = count
    count = 0
    sums = []
    lastSum = 0
    try withBlock { block throws(FileError) in
      while count < wanted {
        let words = UnsafeMutableBufferPointer(rebasing: block.prefix(wanted - count))
        try readBytes(at: headerBytes + count * 8, into: words)
        add(UnsafeBufferPointer(words))
        body(UnsafeBufferPointer(words))
      }
    }
  }

  // MARK: Writing

  /// The position of the next word that is appended. Unlike `count`, this includes words that are not flushed yet.
  package var end: Int { count + buffer.count }

  package func append(_ word: UInt64) throws(FileError) {
    buffer.append(word)
    if buffer.count == Self.bufferWords { try flush() }
  }

  package func append(_ words: [UInt64]) throws(FileError) {
    buffer += words
    if buffer.count >= Self.bufferWords { try flush() }
  }

  package func flush() throws(FileError) {
    if buffer.isEmpty { return }
    let words = buffer
    buffer.removeAll(keepingCapacity: true)
    try write(words, at: headerBytes + count * 8)
    words.withUnsafeBufferPointer { add($0) }
  }

  private func write(_ words: [UInt64], at offset: Int) throws(FileError) {
    guard words.withUnsafeBytes({ writeFully($0, to: descriptor, at: offset) }) else { throw FileError(path) }
  }

  /// Makes sure that everything written so far survives a power loss.
  package func synchronize() throws(FileError) {
    try flush()
    guard fsync(descriptor) == 0 else { throw FileError(path) }
  }

  // MARK: Reading

  /// Reads a range of words, which must exist and must have been flushed. Several threads may call this concurrently.
  ///
  /// Every block that overlaps the range is read and verified in full.
  package func read(at first: Int, into words: UnsafeMutableBufferPointer<UInt64>) throws(FileError) {
    assert(words.isEmpty || first >= 0 && first + words.count <= count)
    var next = first
    let end = first + words.count
    while next < end {
      let block = next / Self.blockWords
      let range = block * Self.blockWords..<min((block + 1) * Self.blockWords, count)
      if next == range.lowerBound && range.upperBound <= end {
        try readBlock(
          block, into: UnsafeMutableBufferPointer(rebasing: words[(next - first)..<(range.upperBound - first)]))
      } else {
        let last = min(range.upperBound, end)
        try withBlock { whole throws(FileError) in
          try readBlock(block, into: UnsafeMutableBufferPointer(rebasing: whole.prefix(range.count)))
          for k in next..<last { words[k - first] = whole[k - range.lowerBound] }
        }
      }
      next = min(range.upperBound, end)
    }
  }

  /// The first words of the file, including any header. No checksum is compared.
  func firstWords(_ count: Int) throws(FileError) -> [UInt64] {
    var words = [UInt64](repeating: 0, count: count)
    try words.withUnsafeMutableBufferPointer { words throws(FileError) in try readBytes(at: 0, into: words) }
    return words
  }

  private func readBlock(_ block: Int, into words: UnsafeMutableBufferPointer<UInt64>) throws(FileError) {
    assert(words.count <= Self.blockWords && block * Self.blockWords + words.count <= count)
    try readBytes(at: headerBytes + block * Self.blockWords * 8, into: words)
    guard Self.sum(UnsafeBufferPointer(words)) == expectedSum(block) else {
      throw FileError(path, reason: "has changed since it was written; another program or a disk error has damaged it")
    }
  }

  private func readBytes(at offset: Int, into words: UnsafeMutableBufferPointer<UInt64>) throws(FileError) {
    var done = 0
    let bytes = words.count * 8
    while done < bytes {
      let got = pread(
        descriptor, UnsafeMutableRawPointer(words.baseAddress!) + done, bytes - done, off_t(offset + done))
      if got < 0 && errno == EINTR { continue }
      guard got > 0 else { throw got == 0 ? FileError(path, reason: "ends too early") : FileError(path) }
      done += got
    }
  }

  private func withBlock(_ body: (UnsafeMutableBufferPointer<UInt64>) throws(FileError) -> Void) throws(FileError) {
    let block = UnsafeMutableBufferPointer<UInt64>.allocate(capacity: Self.blockWords)
    defer { block.deallocate() }
    try body(block)
  }

  package func forEach(part: Int, of parts: Int, _ body: (UnsafeBufferPointer<UInt64>) -> Void) throws(FileError) {
    assert(part >= 0 && part < parts)
    // Parts consist of whole blocks, so that no block is read twice.
    let blocks = (count + Self.blockWords - 1) / Self.blockWords
    let first = blocks * part / parts
    let last = blocks * (part + 1) / parts
    try forEach(in: first * Self.blockWords..<max(first * Self.blockWords, min(last * Self.blockWords, count)), body)
  }

  package func forEach(in range: Range<Int>, _ body: (UnsafeBufferPointer<UInt64>) -> Void) throws(FileError) {
    try withBlock { block throws(FileError) in
      var next = range.lowerBound
      while next < range.upperBound {
        let end = min((next / Self.blockWords + 1) * Self.blockWords, range.upperBound)
        let words = UnsafeMutableBufferPointer(rebasing: block.prefix(end - next))
        try read(at: next, into: words)
        body(UnsafeBufferPointer(words))
        next = end
      }
    }
  }
}
