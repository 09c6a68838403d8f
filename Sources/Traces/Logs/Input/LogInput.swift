import DistCheckSystem

/// Reads the lines of a file in constant memory, as UTF-8.
///
/// Compression and UTF-16 are detected from the first bytes of the file.
package final class LogInput {
  /// The file's name, as the user gave it.
  package let name: String
  /// The number of the line that was read last, from 1.
  @exclusivity(unchecked) package private(set) var line = 0
  /// Whether the most recent line ended the file without a newline.
  @exclusivity(unchecked) package private(set) var isUnfinished = false
  /// The compression formats and text encodings that were detected, such as `gzip` and `UTF-16`.
  private(set) var encodings: [String] = []

  private var source: any ByteSource
  private let waits: Bool
  private var hasBegun = false
  /// The byte that ends a line. Old versions of macOS use a carriage return.
  @exclusivity(unchecked) private var lineEnd: UInt8 = 10

  @exclusivity(unchecked) private var buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 16, alignment: 1)
  @exclusivity(unchecked) private var first = 0
  @exclusivity(unchecked) private var end = 0
  /// The buffer contains no line ending between `first` and this offset.
  @exclusivity(unchecked) private var searched = 0
  private var isAtEnd = false

  /// If set, a line that begins with a bracket and is longer than this is returned in pieces, which all have the line's
  /// number. Each piece ends with a JSON object or an EDN map, so an array on one line can have any length.
  @exclusivity(unchecked) package var pieceLength: Int?
  /// Whether the next bytes continue the line that was returned last.
  @exclusivity(unchecked) private var isInLine: Bool = false
  /// The number of carriage returns that were removed from the end of the last line.
  @exclusivity(unchecked) package private(set) var carriageReturns: Int = 0

  /// The limit is in bytes. A longer line is an error.
  static let longestLine = 64 << 20

  /// Opens a file for reading.
  ///
  /// - Parameters:
  ///   - path: A file, or a named pipe.
  ///   - name: The file's name in error messages.
  ///   - isStopped: Polled while the reader waits for input.
  package convenience init(path: String, name: String, isStopped: @escaping () -> Bool = { false }) throws(LogError) {
    try self.init(path: path, name: name, spool: nil, isStopped: isStopped)
  }

  /// - Parameter waits: Whether a read can block until the writer continues.
  init(_ source: any ByteSource, name: String, waits: Bool) {
    self.name = name
    self.source = source
    self.waits = waits
  }

  init(path: String, name: String, spool: Spool?, isStopped: @escaping () -> Bool) throws(LogError) {
    self.name = name
    do {
      if let spool {
        source = try SpooledSource(path: path, spool, isStopped: isStopped)
        waits = true
      } else {
        let file = try FileSource(path: path, isStopped: isStopped)
        source = file
        waits = file.waits
      }
    } catch { throw LogError(error.reason, file: name) }
  }

  deinit { buffer.deallocate() }

  func close() { source = ClosedSource() }

  /// The next line without its line ending; nil at the end, or if reading was stopped.
  package func next() throws(LogError) -> ArraySlice<UInt8>? { try nextBytes().map { ArraySlice($0) } }

  /// Returns the next line without copying it. The bytes are valid until the next call.
  package func nextBytes() throws(LogError) -> UnsafeRawBufferPointer? {
    while true {
      assert(first <= end && end <= buffer.count)
      if searched < end, let found = memchr(buffer.baseAddress! + searched, Int32(lineEnd), end - searched) {
        let offset = found - buffer.baseAddress!
        return take(upTo: offset, next: offset + 1)
      }
      searched = end
      if isAtEnd {
        guard first < end else { return nil }
        isUnfinished = buffer[end - 1] != 13
        return take(upTo: end, next: end)
      }
      if let pieceLength, end - first == buffer.count, buffer.count >= pieceLength, let offset = endOfPiece() {
        defer { isInLine = true }
        return take(upTo: offset, next: offset)
      }
      do { guard try fill() else { return nil } } catch {
        var located = error
        located.file = name
        located.line = line > 0 || end > 0 ? line + (isInLine ? 0 : 1) : nil
        throw located
      }
    }
  }

  /// Returns the next `count` bytes of a binary file, or fewer if the file ends or reading was stopped. The bytes are
  /// valid until the next call.
  package func bytes(_ count: Int, advances: Bool = true) throws(LogError) -> UnsafeRawBufferPointer {
    do { while end - first < count, !isAtEnd, try fill() {} } catch {
      var located = error
      located.file = name
      throw located
    }
    let bytes = UnsafeRawBufferPointer(start: buffer.baseAddress! + first, count: min(count, end - first))
    if advances {
      first += bytes.count
      searched = first
    }
    return bytes
  }

  /// The offset after the last outermost object in the buffer, or nil if the line cannot be cut there.
  private func endOfPiece() -> Int? {
    let text = buffer[first..<end].trimmingPrefix([0xEF, 0xBB, 0xBF])
    guard isInLine || text.first(where: { !$0.isSpace })?.isOne(of: "[({") == true else { return nil }

    var strings = BracketCounter(allowsEDN: true)
    var depth = 0
    var found: Int?
    for offset in first..<end {
      let byte = buffer[offset]
      let isQuoted = strings.isQuoted
      _ = strings.take(byte)
      if isQuoted { continue }
      // In EDN, the rest of the line is a comment.
      if byte == UInt8(ascii: ";") { break }
      if byte == UInt8(ascii: "{") { depth += 1 }
      if byte == UInt8(ascii: "}") { depth -= 1 }
      if byte == UInt8(ascii: "}"), depth == 0 { found = offset + 1 }
    }
    return found
  }

  private func take(upTo lineEnd: Int, next: Int) -> UnsafeRawBufferPointer {
    var start = first
    var stop = lineEnd
    // Concatenated files can have a byte order mark at the start of any line.
    if stop - start >= 3, buffer[start] == 0xEF, buffer[start + 1] == 0xBB, buffer[start + 2] == 0xBF { start += 3 }
    while stop > start, buffer[stop - 1] == 13 { stop -= 1 }
    carriageReturns = lineEnd - stop
    first = next
    searched = next
    if !isInLine { line += 1 }
    isInLine = false
    return UnsafeRawBufferPointer(start: buffer.baseAddress! + start, count: stop - start)
  }

  /// Returns false if reading was stopped.
  private func fill() throws(LogError) -> Bool {
    if !hasBegun { try recogniseEncodings() }

    memmove(buffer.baseAddress!, buffer.baseAddress! + first, end - first)
    end -= first
    searched -= first
    first = 0
    if end == buffer.count {
      guard buffer.count < Self.longestLine else {
        throw LogError("the line is longer than \(Self.longestLine >> 20) MB")
      }
      let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: 2 * buffer.count, alignment: 1)
      larger.copyMemory(from: UnsafeRawBufferPointer(buffer))
      buffer.deallocate()
      buffer = larger
    }

    guard let count = try source.read(into: UnsafeMutableRawBufferPointer(rebasing: buffer[end...])) else {
      return false
    }
    end += count
    isAtEnd = count == 0

    // Detect carriage-return line endings only once enough input has arrived, because a pipe may not have delivered its
    // first newline yet.
    if line == 0, isAtEnd || end == buffer.count || !waits && encodings.isEmpty,
      !buffer[..<end].contains(10), buffer[..<end].dropLast().contains(13)
    {
      lineEnd = 13
      searched = 0
    }
    return true
  }

  private func recogniseEncodings() throws(LogError) {
    hasBegun = true
    var peeked = PeekedSource(source)
    // A download may compress a file that is compressed already.
    while encodings.count < 3, let program = Decompression.program(for: try peeked.peek(6)) {
      peeked = PeekedSource(try Decompression(peeked, by: program))
      encodings.append(program)
    }
    source = peeked
    if let isBigEndian = try UTF16Decoding.isBigEndian(try peeked.peek(4)) {
      source = UTF16Decoding(peeked, isBigEndian: isBigEndian)
      encodings.append("UTF-16")
    }
  }
}
