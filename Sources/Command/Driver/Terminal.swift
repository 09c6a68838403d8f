import DistCheckReporting
import Foundation

package enum Terminal {
  package static let outputStyle = Style(isColored: isatty(1) == 1 && allowsColor)
  package static let showsProgress = isatty(2) == 1

  private static var allowsColor: Bool {
    let environment = ProcessInfo.processInfo.environment
    return (environment["NO_COLOR"] ?? "").isEmpty && environment["TERM"] != "dumb"
  }

  /// Whether all output is suppressed, because another rank of a distributed search prints the results.
  nonisolated(unsafe) package static var isMuted = false
  /// The first error message, which a muted rank passes to the others.
  nonisolated(unsafe) private(set) static var firstComplaint: String?

  package static func print(_ line: String) { put(text: line.visible(keepsColors: outputStyle.isColored) + "\n") }

  package static func print(_ json: JSON) { put(text: "\(json)\n", isJSON: true) }

  /// Prints a prompt, if standard input is a terminal.
  package static func prompt(_ text: String) { if isatty(0) == 1 { writeAll(text, to: 1) } }

  /// Writes one or more lines to standard output, without adding a newline.
  package static func put(text: String, isJSON: Bool = false) {
    let failure = ProgressLine.hidden { writeAll(harmless(text, isJSON: isJSON), to: 1) ? nil : errno }
    guard let reason = failure else { return }
    // A closed pipe needs no message: the reader, such as `head`, stopped on purpose.
    if reason != EPIPE { complain("standard output: \(String(cString: strerror(reason)))") }
    PrivateFolder.removeAll()
    exit(Status.internalError.exitCode)
  }

  package static func complain(_ message: String) {
    firstComplaint = firstComplaint ?? message
    inform(message)
  }

  package static func complain(_ message: String, details: [String]) {
    complain(message)
    _ = ProgressLine.hidden { writeAll(harmless(details.map { "  \($0.visible())\n" }.joined()), to: 2) }
  }

  /// Like `complain`, for a message that is not an error.
  package static func inform(_ message: String) {
    _ = ProgressLine.hidden { writeAll(harmless("distcheck: \(message.visible())\n"), to: 2) }
  }

  package static func passOn(_ text: String) {
    guard !text.isEmpty else { return }
    _ = ProgressLine.hidden { writeAll(harmless(text.hasSuffix("\n") ? text : text + "\n"), to: 2) }
  }

  // MARK: GitHub Actions

  package static let isInGitHubActions = ProcessInfo.processInfo.environment["GITHUB_ACTIONS"] == "true"

  /// Sends a workflow command to the GitHub Actions runner. It is written to standard error, which the runner also
  /// reads, to keep it out of the results.
  package static func tellGitHub(_ command: String) { writeAll(command + "\n", to: 2) }

  package static func harmless(_ text: String, isJSON: Bool = false) -> String {
    isInGitHubActions ? text.withoutWorkflowCommands(isJSON: isJSON) : text
  }

  // MARK: Writing

  /// The number of columns for results. If they are not written to a terminal, this is `COLUMNS`, or else 100.
  package static var columns: Int {
    width(of: 1) ?? ProcessInfo.processInfo.environment["COLUMNS"].flatMap { Int($0) }.map { max(20, $0) } ?? 100
  }

  static func width(of descriptor: Int32) -> Int? {
    var size = winsize()
    guard ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 2 else { return nil }
    return Int(size.ws_col)
  }

  /// - Returns: Whether everything was written. Callers can ignore this for standard error, since a failure there
  ///   cannot be reported.
  @discardableResult
  static func writeAll(_ text: String, to descriptor: Int32) -> Bool {
    var text = text
    return isMuted || text.withUTF8 { writeAll(UnsafeRawBufferPointer($0), to: descriptor) }
  }

  static func writeAll(_ bytes: UnsafeRawBufferPointer, to descriptor: Int32) -> Bool {
    var written = 0
    while written < bytes.count {
      let count = write(descriptor, bytes.baseAddress! + written, bytes.count - written)
      if count < 0 && errno == EINTR { continue }
      if count <= 0 { return false }
      written += count
    }
    return true
  }
}
