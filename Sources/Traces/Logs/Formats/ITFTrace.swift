import DistCheckJSON

/// Converts each state of a trace in the Informal Trace Format (Apalache ADR 015) into a line of plain JSON.
///
/// A big integer becomes an integer, a tuple or a set becomes an array, and a map becomes an object or an array of
/// pairs. A value that cannot be converted becomes a marker, and is an error only if the mapping reads it.
struct ITFTrace {
  /// The name of the only field of a marker.
  static let unreadable: String = "#unserializable"

  private let name: String
  private let document: LogRecord
  private let states: [LogValue]
  private let isOurs: Bool
  private var next = 0
  /// The error to report if the trace is truncated. The states before the truncation can still be read.
  let cutOff: LogError?

  /// `skip` receives each line that is not JSON, with its number.
  init(_ input: LogInput, skip: ([UInt8], Int) -> Void) throws(LogError) {
    name = input.name
    var bytes: [UInt8] = []
    var cutOff: LogError?
    do throws(LogError) {
      while let line = try input.nextBytes() {
        if JSONFragment.isForeign(line) { skip(Array(line), input.line) } else { bytes += line }
        if !input.isUnfinished { bytes.append(10) }
        if bytes.count > LogInput.longestLine {
          throw LogError("the trace is longer than \(LogInput.longestLine >> 20) MB", file: input.name)
        }
      }
    } catch {
      guard error.isCutOff else { throw error }
      cutOff = error
    }

    // A file without any JSON is an empty log.
    if bytes.isBlank { bytes = Array(#"{"states": []}"#.utf8) }
    let document = LogRecord()
    if let failure = bytes.withUnsafeBytes({ document.parse($0, file: input.name, line: 1, isTolerant: false) }) {
      if failure.isTooDeep { throw document.error(failure) }
      var error = document.error(failure).losing(events: .max)
      guard bytes.trimmed.first == UInt8(ascii: "{") else {
        throw cutOff ?? LogError("the file is not an ITF trace: \(error.reason)", file: name)
      }
      error.reason = "the trace is truncated here: \(error.reason)"
      error.isCutOff = true
      guard let intact = JSONFragment.closing(bytes.prefix(failure.place), afterElementOf: ["states"]) else {
        throw error
      }
      try document.read(intact, file: name, line: 1)
      cutOff = error
    }
    self.document = document
    self.cutOff = cutOff

    let states = document.root["states"]
    guard states.kind == .array else {
      throw LogError("the file is not an ITF trace: it has no \"states\" array", file: name)
    }
    self.states = try states.elements
    let meta = document.root["#meta"]
    // Releases up to 0.4.3 name the tool only in the description.
    isOurs =
      (try? meta["generator"].string) == "distcheck"
      || (try? meta["description"].string)?.hasPrefix("distcheck: ") == true
  }

  /// The state's number serves as the line number.
  mutating func next(into record: LogRecord) throws(LogError) -> Bool {
    guard next < states.count else { return false }
    var writer = JSONWriter(usesShortEscapes: false)
    try write(states[next], to: &writer)
    next += 1
    try record.read(Array(writer.text.utf8), file: name, line: next)
    record.marksUnreadableValues = true
    return true
  }

  private func write(_ value: LogValue, to writer: inout JSONWriter) throws(LogError) {
    switch value.kind {
    case .object: try writeObject(value, to: &writer)
    case .array: try writeArray(try value.elements, to: &writer)
    case .string: writer.string(try value.string)
    default: writer.literal(value.source)
    }
  }

  private func writeArray(_ elements: [LogValue], to writer: inout JSONWriter) throws(LogError) {
    writer.beginArray()
    for element in elements { try write(element, to: &writer) }
    writer.endArray()
  }

  private func writeObject(_ value: LogValue, to writer: inout JSONWriter) throws(LogError) {
    let fields = try value.fields
    // Traces written by distcheck wrap enum cases and optionals, so that each variable has a uniform JSON type. Unwrap
    // them for the mapping.
    if value["case"].isPresent, let name = try? value["case"].string {
      if fields.count == 1, isOurs || name == "None" { return writer.string(name == "None" ? "nil" : name) }
      if fields.count == 2, name == "Some", value["value"].isPresent { return try write(value["value"], to: &writer) }
    }

    if fields.count == 1, case let (name, content) = fields[0] {
      switch name {
      case "#bigint" where Self.isInteger(content):
        // Write the big integer as a JSON number, which can have any length but no leading zeros.
        let digits = try content.string
        return writer.literal(
          Int(digits).map { "\($0)" } ?? String(digits.prefix { $0 == "-" } + digits.drop { $0 == "-" || $0 == "0" }))
      case "#tup" where content.kind == .array, "#set" where content.kind == .array:
        return try writeArray(try content.elements, to: &writer)
      case "#map" where content.kind == .array: return try writeMap(content, to: &writer)
      case "#bigint", "#tup", "#set", "#map":
        return writer.literal(JSONWriter.object([Self.unreadable: "\(value.source)"]))
      default: break
      }
    }

    writer.beginObject()
    for (name, value) in fields where name != "#meta" {
      writer.key(name)
      try write(value, to: &writer)
    }
    writer.endObject()
  }

  /// Writes an ITF map as a JSON object if its keys are strings or integers, and otherwise as an array of pairs.
  private func writeMap(_ value: LogValue, to writer: inout JSONWriter) throws(LogError) {
    let pairs = try value.elements
    let keys = pairs.compactMap { try? Self.key($0[0]) }
    guard keys.count == pairs.count else { return try writeArray(pairs, to: &writer) }
    writer.beginObject()
    for (index, pair) in pairs.enumerated() {
      writer.key(keys[index])
      try write(pair[1], to: &writer)
    }
    writer.endObject()
  }

  private static func isInteger(_ value: LogValue) -> Bool {
    guard value.kind == .string, let digits = try? value.string.trimmingPrefix("-") else { return false }
    return !digits.isEmpty && digits.utf8.allSatisfy(\.isDigit)
  }

  private static func key(_ value: LogValue) throws(LogError) -> String {
    value["#bigint"].isPresent ? try value["#bigint"].string : try value.name
  }
}
