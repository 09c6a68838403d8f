/// An error for a log that cannot be parsed, or that is invalid regardless of the specification.
public struct LogError: Error, Equatable {
  /// The file, as the user named it; nil until it is known.
  public var file: String?
  /// The line number, counted from 1, or nil if the error concerns no single line.
  public var line: Int?
  /// The path of the field, such as `msg.term` or `event_args[0]`. It is empty for an error in the line as a whole.
  public var path: String
  public var reason: String
  /// Whether the log ends in the middle of a line. The earlier lines can still be verified.
  public var isCutOff = false
  /// For a damaged line, the greatest number of events that it may have held, or `Int.max` if that is unknown. The
  /// reader can continue after such an error.
  package var lostEvents: Int = 0
  /// Whether the line lacks the field at `path`.
  package var isMissingField: Bool = false

  public init(_ reason: String, path: String = "", file: String? = nil, line: Int? = nil) {
    self.reason = reason
    self.path = path
    self.file = file
    self.line = line
  }

  package func losing(events: Int) -> LogError {
    var error = self
    error.lostEvents = events
    return error
  }
}

extension LogError: CustomStringConvertible {
  /// The error with its location, as in `server.ndjson:17: msg.term: "x" is not an integer`.
  public var description: String {
    var text = ""
    if let file { text += line.map { "\(file):\($0): " } ?? "\(file): " }
    return text + (path.isEmpty ? reason : "\(path): \(reason)")
  }
}
