import DistCheckSystem

/// A compressed source, as the system's `gzip`, `zstd`, `xz` or `bzip2` decompresses it.
final class Decompression: ByteSource {
  private static let signatures: [(program: String, bytes: [UInt8])] = [
    ("gzip", [0x1F, 0x8B]), ("zstd", [0x28, 0xB5, 0x2F, 0xFD]), ("xz", [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0]),
    ("bzip2", Array("BZh91A".utf8)),
  ]

  /// The program that decompresses a file with this beginning. Pipes have no names to tell it by.
  static func program(for beginning: [UInt8]) -> String? {
    signatures.first { beginning.starts(with: $0.bytes) }?.program
  }

  private let program: String
  private let source: any ByteSource
  private var process: pid_t?
  /// The program's standard input; nil once the source has ended.
  private var input: Descriptor?
  /// The other end of it. While it is open here, a program that has given up cannot end this one by SIGPIPE.
  private let inputEnd: Descriptor
  private let output: Descriptor
  private let chunk = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 16, alignment: 1)
  /// The part of the chunk that the program has not taken yet.
  private var unsent = 0..<0

  init(_ source: any ByteSource, by program: String) throws(LogError) {
    (self.source, self.program) = (source, program)
    let (inputs, outputs) = (try Self.makePipe(), try Self.makePipe())
    (input, inputEnd, output) = (inputs.write, inputs.read, outputs.read)
    for end in [inputs.write, outputs.read] { _ = fcntl(end.number, F_SETFL, O_NONBLOCK) }
    var actions = uninitializedSpawnActions()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, inputs.read.number, 0)
    posix_spawn_file_actions_adddup2(&actions, outputs.write.number, 1)
    posix_spawn_file_actions_addopen(&actions, 2, "/dev/null", O_WRONLY, 0)
    var started = pid_t()
    var arguments: [UnsafeMutablePointer<CChar>?] = [strdup(program), strdup("-dc"), nil]
    defer { for argument in arguments { free(argument) } }
    let code = withExtendedLifetime(outputs) { posix_spawnp(&started, program, &actions, nil, &arguments, environ) }
    guard code == 0 else { throw LogError("\(program), which is to unpack it, cannot be run: \(LogError(code: code))") }
    process = started
  }

  deinit {
    chunk.deallocate()
    guard let process else { return }
    kill(process, SIGKILL)
    waitpid(process, nil, 0)
  }

  private static func makePipe() throws(LogError) -> (read: Descriptor, write: Descriptor) {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else { throw LogError(code: errno) }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    return (Descriptor(ends[0]), Descriptor(ends[1]))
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
    guard let process else { return }
    self.process = nil
    var status: Int32 = 0
    while waitpid(process, &status, 0) < 0 && errno == EINTR {}
    if status != 0 { throw LogError("is damaged: \(program) cannot unpack it to its end") }
  }
}
