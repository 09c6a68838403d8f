import DistCheckJSON
import DistCheckLogs

/// Turns the lines of a file into the operations of a history, for `distcheck history --mapping`. Write one if
/// `--field` cannot describe your layout.
///
/// ```swift
/// struct Requests: HistoryMapping {
///   func operations(in line: LogValue) throws -> [RecordedOperation] {
///     guard let url = try line["url"].matching("/kv/(?<key>.+)") else { return [] }
///     var operation = RecordedOperation(line["method"], process: line["client"], key: url["key"])
///     operation.start = line["sent"]
///     operation.end = line["received"]
///     if line["method"] == "PUT" { operation.value = line["body"] } else { operation.result = line["reply"]["body"] }
///     if try line["reply"]["code"].integer >= 500 { operation.outcome = .unknown }
///     return [operation]
///   }
/// }
/// ```
/// The lines are read as for a log's mapping: JSON, logfmt, CSV, or text that matches `--pattern`. A field that the
/// mapping never reads is still checked for whether it marks failures. If the mapping looks for a field that no line
/// has, and its name is like that of an unread one, the mapping is refused.
public protocol HistoryMapping {
  /// Creates the mapping for one file.
  init()

  /// The operations in a line. It has none if it is unrelated output, and many if it is a whole document.
  mutating func operations(in line: LogValue) throws -> [RecordedOperation]
}

/// An operation that a ``HistoryMapping`` has found, or its invocation or its completion.
///
/// If an operation has two lines, return it from both with the same ``id``. The second adds to the first, and an
/// operation that never gets its second line has an unknown outcome. Without times, the order of the lines counts.
public struct RecordedOperation {
  /// How an operation ended.
  public enum Outcome: Sendable {
    /// The operation took effect.
    case ok
    /// The operation did not take effect, and never will.
    case failed
    /// The operation may have taken effect, or may do so later.
    case unknown
    /// The store answered that the operation's condition was false.
    case refused
  }

  /// The function, such as `read`, `write`, `get` or `put`.
  public var function: (any RecordedValue)?
  /// The client, which runs one operation at a time.
  public var process: (any RecordedValue)?
  /// The object that the operation acts on.
  public var key: (any RecordedValue)?
  /// The argument.
  public var value: (any RecordedValue)?
  /// What the operation returned.
  public var result: (any RecordedValue)?
  /// The time of the invocation, as a number or a date.
  public var start: (any RecordedValue)?
  /// The time of the completion. An operation without one has an unknown outcome.
  public var end: (any RecordedValue)?
  /// How the operation ended. By default, it has succeeded unless it has an ``error``.
  public var outcome: Outcome?
  /// An error message, which `--error` can give a meaning.
  public var error: (any RecordedValue)?
  /// The value that a conditional write expects to replace.
  public var expected: (any RecordedValue)?
  /// The version that a conditional write requires.
  public var ifVersion: (any RecordedValue)?
  /// Whether a write requires that its key is absent.
  public var ifAbsent: Bool = false
  /// The version that the store returned.
  public var version: (any RecordedValue)?
  /// Whether the operation is a final read.
  public var isFinal: Bool = false
  /// What the two lines of an operation have in common, such as a request id or the client.
  public var id: (any RecordedValue)?

  /// Creates an operation. The properties describe the parameters.
  public init(
    _ function: (any RecordedValue)? = nil, process: (any RecordedValue)? = nil, key: (any RecordedValue)? = nil,
    value: (any RecordedValue)? = nil, result: (any RecordedValue)? = nil, start: (any RecordedValue)? = nil,
    end: (any RecordedValue)? = nil, outcome: Outcome? = nil, id: (any RecordedValue)? = nil
  ) {
    self.function = function
    self.process = process
    self.key = key
    self.value = value
    self.result = result
    self.start = start
    self.end = end
    self.outcome = outcome
    self.id = id
  }
}

/// A value that a ``RecordedOperation`` can hold: a field of the line, a string, a number, a Boolean, or an array.
public protocol RecordedValue {
  /// The value in JSON, or nil if it is a field that the line does not have.
  var recordedJSON: String? { get }
}

extension LogValue: RecordedValue {
  public var recordedJSON: String? { json }
}

extension String: RecordedValue {
  public var recordedJSON: String? { JSON.string(self).description }
}

extension Substring: RecordedValue {
  public var recordedJSON: String? { String(self).recordedJSON }
}

extension Int: RecordedValue {
  public var recordedJSON: String? { description }
}

extension Double: RecordedValue {
  public var recordedJSON: String? { isFinite ? description : description.recordedJSON }
}

extension Bool: RecordedValue {
  public var recordedJSON: String? { description }
}

extension Array: RecordedValue {
  /// An element that is no ``RecordedValue`` is written as its description.
  public var recordedJSON: String? {
    let elements = map { element in
      if case Optional<Any>.none = element as Any { return "null" }
      return (element as? any RecordedValue ?? "\(element)").recordedJSON ?? "null"
    }
    return "[\(elements.joined(separator: ","))]"
  }
}
