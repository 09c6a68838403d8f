import DistCheckReporting
import Foundation

/// Standard input or a pipe, handed on to the process of a specification by a named pipe, as that has neither.
package final class ForwardedInput: Sendable {
  /// The pipe.
  package let path: String
  /// Nil for standard input.
  private let source: String?

  package init(from source: String?) throws(CommandError) {
    self.source = source
    path = try PrivateFolder.make().appending(path: "log").path
    guard mkfifo(path, 0o600) == 0 else { throw Self.failure(path) }
    if let source, access(source, R_OK) != 0 {
      throw CommandError(.usage, "\(source): \(String(cString: strerror(errno)))")
    }
  }

  private static func failure(_ path: String) -> CommandError {
    CommandError(.internalFault, "\(path): \(String(cString: strerror(errno)))")
  }

  /// From now on what comes is handed on, until one of both ends closes.
  package func begin() {
    Thread.detachNewThread { [self] in forward(to: open(path, O_WRONLY | O_CLOEXEC)) }
  }

  /// The same for readers that follow each other. This process keeps the pipe open, so that no byte is lost between them.
  package func beginForSeveralReaders() throws(CommandError) {
    guard open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) >= 0 else { throw Self.failure(path) }
    let pipe = open(path, O_WRONLY | O_CLOEXEC)
    guard pipe >= 0 else { throw Self.failure(path) }
    Thread.detachNewThread { [self] in forward(to: pipe) }
  }

  private func forward(to pipe: Int32) {
    signal(SIGPIPE, SIG_IGN)
    guard pipe >= 0 else { return }
    // Opening a named pipe waits for its writer.
    let input = source.map { open($0, O_RDONLY | O_CLOEXEC) } ?? 0
    while input >= 0, case let data = StandardInput.read(from: input), !data.isEmpty {
      guard data.withUnsafeBytes({ Terminal.writeAll($0, to: pipe) }) else { break }
    }
    // After a signal the reader must not see an end, or it would take the log for complete.
    if Interrupts.count == 0 { close(pipe) }
  }
}
