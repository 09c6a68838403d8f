import DistCheckLogs

/// Finds where the events of a file in EDN or JSON begin and end, so that they can be parsed one at a time, however
/// long the file is.
///
/// Events follow each other, or are the elements of one list. An event may span several lines, or share a line. Memory
/// is bounded by the longest event, and time is linear in the bytes.
struct ItemSplitter {
  enum Notation { case unknown, edn, json }

  let file: String
  private(set) var notation = Notation.unknown

  /// The open brackets, not counting the outermost list.
  private var brackets: BracketCounter = BracketCounter(allowsEDN: true)
  /// The bracket that closes the list around all events, and the line in which that list began.
  private var wrapper: (closing: UInt8, line: Int)?
  private var isClosed = false
  /// The part of the current event that earlier lines held.
  private var carried: [UInt8] = []
  private var firstLine = 0
  private var isInItem = false
  /// Whether the file is JSON lines, in which no event spans several lines.
  private var hasWholeLines = false

  static let longestEvent = 64 << 20

  init(file: String) { self.file = file }

  private func error(_ reason: String, _ line: Int) -> LogError { LogError(reason, file: file, line: line) }

  /// Processes a line, and passes each event that ends in it to the parser.
  mutating func take(
    _ line: UnsafeRawBufferPointer, _ number: Int, _ events: inout EventParser
  ) throws(LogError) {
    var offset = 0
    var start = 0
    if isInItem {
      carried.append(10)
      if notation == .unknown { recogniseNotation(line, after: 0, &events) }
    } else if line.first == UInt8(ascii: "#"), notation == .json || Self.isComment(line) {
      return
    }
    while true {
      if isInItem, !brackets.isQuoted { while offset < line.count, !Self.isMark(line[offset]) { offset &+= 1 } }
      guard offset < line.count else { break }
      let byte = line[offset]
      offset &+= 1
      if !isInItem {
        if byte <= 0x20 || byte == UInt8(ascii: ",") { continue }
        if byte == UInt8(ascii: ";"), notation != .json { return }
        if let wrapper, byte == wrapper.closing, !isClosed {
          isClosed = true
          continue
        }
        if isClosed { throw error("unexpected text after the list of events", number) }
        if wrapper == nil, notation == .unknown, byte == UInt8(ascii: "[") || byte == UInt8(ascii: "(") {
          wrapper = (byte == UInt8(ascii: "[") ? UInt8(ascii: "]") : UInt8(ascii: ")"), number)
          continue
        }
        // A list of lists is one document of dbcop.
        if byte == UInt8(ascii: "["), notation == .unknown, wrapper.take() != nil {
          notation = .json
          carried = [byte]
          _ = brackets.take(byte)
        }
        guard !carried.isEmpty || byte == UInt8(ascii: "{") || byte == UInt8(ascii: "#") else {
          let isClosing = "])}".utf8.contains(byte)
          throw error(
            isClosing
              ? "a closing bracket has no matching opening bracket"
              : "\"\(word(line, offset - 1))\" is not an event", number)
        }
        if notation == .unknown {
          recogniseNotation(line, after: offset, &events)
          hasWholeLines = notation == .json && wrapper == nil
        }
        isInItem = true
        firstLine = number
        start = offset - 1
      }
      if byte == UInt8(ascii: ";"), notation == .edn, !brackets.isQuoted { break }
      guard brackets.take(byte) else { continue }
      isInItem = false
      let part = UnsafeRawBufferPointer(rebasing: line[start..<offset])
      if carried.isEmpty {
        try events.take(part, firstLine, isJSON: notation == .json)
      } else {
        carried.append(contentsOf: part)
        try passCarried(&events)
      }
    }

    guard isInItem else { return }
    carried.append(contentsOf: line[start...])
    // In JSON lines an unfinished event is an error, which the parser reports at once.
    if hasWholeLines { try passCarried(&events) }
    if carried.count > Self.longestEvent {
      throw error(
        "the event that begins here is longer than \(Self.longestEvent >> 20) MB; is a closing bracket missing?",
        firstLine)
    }
  }

  /// Whether a byte can affect where an event ends. Most cannot.
  private static func isMark(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: ";"), UInt8(ascii: "{"), UInt8(ascii: "["),
      UInt8(ascii: "("), UInt8(ascii: "}"), UInt8(ascii: "]"), UInt8(ascii: ")"):
      true
    default: false
    }
  }

  private mutating func passCarried(_ events: inout EventParser) throws(LogError) {
    try events.take(carried[...], firstLine, isJSON: notation == .json)
    carried.removeAll(keepingCapacity: true)
  }

  /// - Throws: `LogError` if the file ends in the middle of an event or of the outer list.
  func finish() throws(LogError) {
    if isInItem { throw error("the file ends in the middle of the event that begins here", firstLine) }
    if let wrapper, !isClosed {
      throw error("the list that begins here is not closed: is the file cut off?", wrapper.line)
    }
  }

  /// Detects the notation from the first key of the first event. In indented JSON, that key is on a later line than the
  /// brace.
  private mutating func recogniseNotation(
    _ line: UnsafeRawBufferPointer, after offset: Int, _ events: inout EventParser
  ) {
    guard let first = line[offset...].first(where: { $0 > 0x20 && $0 != UInt8(ascii: ",") }) else { return }
    notation = first == UInt8(ascii: "\"") ? .json : .edn
    events.builder.isStrict = notation == .json && wrapper == nil
  }

  /// Whether a line is a comment. Comments between events begin with `#`, as in logs, but so do `#tag{…}` and
  /// `#tag {…}` in EDN.
  static func isComment(_ line: UnsafeRawBufferPointer) -> Bool {
    let tag = line.prefix { $0 > 0x20 && $0 != UInt8(ascii: "{") }
    let next = tag.count > 1 ? line[tag.count...].first { $0 > 0x20 } : line.dropFirst().first
    return next != UInt8(ascii: "{")
  }

  private func word(_ line: UnsafeRawBufferPointer, _ offset: Int) -> String {
    let word = line[offset...].prefix { $0 > 0x20 }
    return String(decoding: word.prefix(40), as: UTF8.self) + (word.count > 40 ? "…" : "")
  }
}
