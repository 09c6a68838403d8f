import DistCheckSystem

/// A file, a pipe or a text that can be read any number of times.
///
/// A regular file is opened again for each reader. The bytes of a pipe are kept, in memory at first, and then in a
/// temporary file without a name.
package final class RepeatableInput {
  /// The file's name, as the user gave it.
  package let name: String
  private let path: String?
  private let isStopped: () -> Bool
  private let memoryLimit: Int
  private var pipe: FileSource?
  private var memory: [UInt8] = []
  private var overflow: Descriptor?
  private var count: Int = 0

  /// - Parameter memoryLimit: How many bytes of a pipe to keep in memory.
  package init(path: String, name: String, memoryLimit: Int = 32 << 20, isStopped: @escaping () -> Bool)
    throws(LogError)
  {
    self.name = name
    self.isStopped = isStopped
    self.memoryLimit = memoryLimit
    let file: FileSource
    do { file = try FileSource(path: path, isStopped: isStopped) } catch { throw LogError(error.reason, file: name) }
    // On macOS, opening /dev/stdin again continues at the same offset, even if it is a regular file.
    let isKept = file.waits || path.hasPrefix("/dev/")
    self.path = isKept ? nil : path
    pipe = isKept ? file : nil
  }

  package init(bytes: [UInt8], name: String) {
    self.name = name
    path = nil
    isStopped = { false }
    memoryLimit = .max
    memory = bytes
    count = bytes.count
  }

  /// Starts to read from the beginning.
  package func open() throws(LogError) -> LogInput {
    guard let path else { return LogInput(Replay(self), name: name, waits: pipe != nil) }
    return try LogInput(path: path, name: name, isStopped: isStopped)
  }

  private final class Replay: ByteSource {
    private let input: RepeatableInput
    private var offset: Int = 0

    init(_ input: RepeatableInput) { self.input = input }

    func read(into buffer: UnsafeMutableRawBufferPointer) throws(LogError) -> Int? {
      let count = try input.read(into: buffer, from: offset)
      offset += count ?? 0
      return count
    }
  }

  private func read(into buffer: UnsafeMutableRawBufferPointer, from offset: Int) throws(LogError) -> Int? {
    if offset < memory.count {
      let part = memory[offset...].prefix(buffer.count)
      part.withUnsafeBytes { buffer.copyMemory(from: $0) }
      return part.count
    }
    if offset < count, let overflow {
      let read = pread(overflow.number, buffer.baseAddress!, buffer.count, off_t(offset - memory.count))
      guard read > 0 else { throw LogError(code: errno) }
      return read
    }

    guard let pipe else { return 0 }
    guard let read = try pipe.read(into: buffer) else { return nil }
    if read == 0 { self.pipe = nil }
    try keep(UnsafeRawBufferPointer(rebasing: buffer[..<read]))
    count += read
    return read
  }

  private func keep(_ bytes: UnsafeRawBufferPointer) throws(LogError) {
    guard count >= memoryLimit else { return memory.append(contentsOf: bytes) }
    let folder = getenv("TMPDIR").map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
    var failure: LogError {
      LogError("the input must be read twice, but cannot be copied to \(folder): \(LogError(code: errno)); set TMPDIR")
    }

    if overflow == nil {
      var template = Array("\(folder)/distcheck-XXXXXX".utf8CString)
      guard case let number = mkstemp(&template), number >= 0 else { throw failure }
      unlink(template)
      overflow = Descriptor(number)
    }
    var done = 0
    while done < bytes.count {
      let written = write(overflow!.number, bytes.baseAddress! + done, bytes.count - done)
      if written < 0, errno != EINTR { throw failure }
      done += max(0, written)
    }
  }
}
