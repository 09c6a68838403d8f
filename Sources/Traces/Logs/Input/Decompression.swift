import DistCheckSystem

/// Decompresses a source with the system's `gzip`, `zstd`, `xz` or `bzip2`.
final class Decompression: ByteSource {
  /// A zstd file may begin with a skippable frame (RFC 8878, section 3.1.2). In bzip2, the level is followed by the
  /// signature of a block, or of the end of the stream.
  private static let signatures: [(program: String, bytes: [UInt8])] = {
    var all: [(program: String, bytes: [UInt8])] = [
      ("gzip", [0x1F, 0x8B]), ("zstd", [0x28, 0xB5, 0x2F, 0xFD]), ("xz", [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0]),
    ]
    for first: UInt8 in 0x50...0x5F { all.append(("zstd", [first, 0x2A, 0x4D, 0x18])) }
    for level in 1...9 {
      all += [("bzip2", Array("BZh\(level)1A".utf8)), ("bzip2", Array("BZh\(level)\u{17}r".utf8))]
    }
    return all
  }()

  /// Uses the file's magic bytes rather than its extension, because a pipe has no extension.
  static func program(for beginning: [UInt8]) -> String? {
    signatures.first { beginning.starts(with: $0.bytes) }?.program
  }

  private let program: String
  private let source: any ByteSource
  private var process: SystemProcess?
  /// The program's standard input; nil once the source has ended.
  private var input: Descriptor?
  /// The read end of the decompressor's input pipe. Keeping it open prevents a SIGPIPE if the decompressor exits early.
  private let inputEnd: Descriptor
  private let output: Descriptor
  private let chunk = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 16, alignment: 1)
  private var unsent = 0..<0

  init(_ source: any ByteSource, by program: String) throws(LogError) {
    self.source = source
    self.program = program
    do throws(SystemError) {
      let inputs = try Descriptor.makePipe()
      let outputs = try Descriptor.makePipe()
      for end in [inputs.write, outputs.read] { _ = fcntl(end.number, F_SETFL, O_NONBLOCK) }
      let started = try SystemProcess(
        program, ["-dc"], input: .connected(inputs.read), output: .connected(outputs.write), errors: .null,
        isolation: .inheritsAll)
      input = inputs.write
      inputEnd = inputs.read
      output = outputs.read
      process = started
    } catch { throw LogError("cannot run \(program) to decompress the file: \(error)") }
  }

  deinit {
    chunk.deallocate()
    guard let process else { return }
    kill(process.id, SIGKILL)
    _ = try? process.reap()
  }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws(LogError) -> Int? {
    while true {
      if let count = try output.receive(into: buffer) {
        if count == 0 { try finish() }
        return count
      }
      guard let input, input.waits(for: POLLOUT, milliseconds: 0) else {
        output.waits(for: POLLIN, milliseconds: 10)
        continue
      }
      if unsent.isEmpty {
        guard let count = try source.read(into: chunk) else { return nil }
        unsent = 0..<count
        if count == 0 { self.input = nil }
      }
      let count = write(input.number, chunk.baseAddress! + unsent.lowerBound, unsent.count)
      unsent.removeFirst(max(0, count))
    }
  }

  private func finish() throws(LogError) {
    guard let status = try? process.take()?.reap(), status != .exited(0) else { return }
    var error = LogError("the file is damaged: \(program) cannot decompress all of it").losing(events: .max)
    error.isCutOff = true
    throw error
  }
}
