/// Reads lines of plain text as they arrive, for input that is not a log.
package final class LineReader {
  private let input: LogInput

  /// Opens a file for reading line by line.
  ///
  /// - Parameters:
  ///   - path: A file, or a named pipe.
  ///   - name: The file's name in error messages.
  ///   - isStopped: Polled while the reader waits for input.
  package init(path: String, name: String, isStopped: @escaping () -> Bool) throws(LogError) {
    input = try LogInput(path: path, name: name, isStopped: isStopped)
  }

  /// The next line, whatever bytes it contains. It is nil at the end, or if reading was stopped.
  package func next() throws(LogError) -> String? { try input.next().map { String(decoding: $0, as: UTF8.self) } }
}
