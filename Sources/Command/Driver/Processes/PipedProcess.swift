import DistCheckSystem

/// A process with pipes for its standard streams. The methods block, but serve all pipes while they do, so the two
/// processes never deadlock by waiting on different pipes.
package final class PipedProcess {
  struct Overflow: Error, CustomStringConvertible {
    let limit: Int
    var description: String { "The process's output exceeded the limit of \(limit) bytes." }
  }

  package let process: SystemProcess
  private(set) var outputBytes: [UInt8] = []
  private(set) var errorBytes: [UInt8] = []
  /// Set if the process was killed for printing too much.
  private(set) var overflow: Overflow?
  /// The pipe to the process's standard input. It is released once all input is written, which closes it unless the
  /// caller has kept a reference.
  package private(set) var input: Descriptor?
  /// Nil once the stream has ended.
  private var output: Descriptor?
  private var errors: Descriptor?
  private var unsent: ArraySlice<UInt8>
  private var buffer: [UInt8] = Array(repeating: 0, count: 1 << 16)

  private static let maxOutputBytes: Int = 1 << 30
  private static let maxErrorBytes: Int = 16 << 20

  /// - Parameter showsErrors: Whether the process inherits standard error.
  package init(
    _ program: String, _ arguments: [String] = [], environment: [String: String], input bytes: [UInt8],
    showsErrors: Bool, isolation: SystemProcess.Isolation
  ) throws {
    let inputPipe = try Descriptor.makePipe()
    let outputPipe = try Descriptor.makePipe()
    let errorPipe = try Descriptor.makePipe()
    _ = fcntl(inputPipe.write.number, F_SETFL, O_NONBLOCK)
    process = try SystemProcess(
      program, arguments, environment: environment, input: .connected(inputPipe.read),
      output: .connected(outputPipe.write), errors: showsErrors ? .inherited : .connected(errorPipe.write),
      isolation: isolation)
    unsent = bytes[...]
    input = inputPipe.write
    output = outputPipe.read
    errors = showsErrors ? nil : errorPipe.read
  }

  package func nextOutput() -> [UInt8]? {
    while outputBytes.isEmpty && output != nil { exchange() }
    defer { outputBytes = [] }
    return outputBytes.isEmpty ? nil : outputBytes
  }

  func finish() {
    while output != nil || errors != nil { exchange() }
    input = nil
    process.waitForEnd()
  }

  private func exchange() {
    if unsent.isEmpty { input = nil }
    // A descendant can keep the pipes open. So once the process has ended, only the bytes that they hold are read.
    let hasEnded = process.hasEnded
    var requests = [
      pollfd(fd: input?.number ?? -1, events: Int16(POLLOUT), revents: 0),
      pollfd(fd: output?.number ?? -1, events: Int16(POLLIN), revents: 0),
      pollfd(fd: errors?.number ?? -1, events: Int16(POLLIN), revents: 0),
    ]
    if poll(&requests, 3, hasEnded ? 0 : 100) == 0 && hasEnded {
      output = nil
      errors = nil
    }
    if requests[0].revents != 0, let input { send(to: input) }
    if requests[1].revents != 0 { receive(from: &output, into: &outputBytes, limit: Self.maxOutputBytes) }
    if requests[2].revents != 0 { receive(from: &errors, into: &errorBytes, limit: Self.maxErrorBytes) }
  }

  private func send(to pipe: Descriptor) {
    let count = unsent.withUnsafeBytes { write(pipe.number, $0.baseAddress, $0.count) }
    // A process may exit before it has read all its input. The command ignores SIGPIPE.
    let isBroken = count < 0 && errno != EINTR && errno != EAGAIN
    unsent = isBroken ? [] : unsent.dropFirst(max(0, count))
  }

  private func receive(from pipe: inout Descriptor?, into bytes: inout [UInt8], limit: Int) {
    guard let number = pipe?.number else { return }
    let count = buffer.withUnsafeMutableBytes { read(number, $0.baseAddress, $0.count) }
    if count == 0 || count < 0 && errno != EINTR { pipe = nil }
    bytes += buffer.prefix(max(0, count))
    guard bytes.count > limit else { return }
    overflow = Overflow(limit: limit)
    kill(process.id, SIGKILL)
    pipe = nil
  }
}
