import DistCheckLogs

/// Finds where the events of a file in EDN or JSON begin and end, so that they can be parsed one at a time, however
/// long the file is.
///
/// Events follow each other, or are the elements of one list. An event may span several lines, or share a line. Memory
/// is bounded by the longest event, and time is linear in the bytes.
///
/// Text between events is skipped. An event that is never closed is abandoned where the next event begins.
struct ItemSplitter {
  enum Notation { case unknown, edn, json }

  let file: String
  private(set) var notation = Notation.unknown

  /// The open brackets, not counting the outermost list.
  private var brackets: BracketCounter = BracketCounter(allowsEDN: true)
  /// The bracket that closes the list around all events, and the line in which that list began.
  private var wrapper: (closing: UInt8, line: Int)?
  private var isClosed = false
  /// The text of the current event from earlier lines, if the event spans several lines.
  private var carried: [UInt8] = []
  private var firstLine = 0
  private var firstColumn: Int = 0
  /// Whether the later lines of the current event are indented further than its first.
  private var isIndented: Bool = false
  private(set) var isInItem: Bool = false
  /// Whether the file is JSON lines, in which no event spans several lines.
  private var hasWholeLines = false
  /// The number of values that EDN's `#_` has asked to discard, including the current item.
  private var discards: Int = 0

  static let longestEvent = 64 << 20
  private static let notClosed: String = "the event has no closing bracket"

  init(file: String) { self.file = file }

  private func error(_ reason: String, _ line: Int) -> LogError { LogError(reason, file: file, line: line) }

  mutating func take(
    _ line: UnsafeRawBufferPointer, _ number: Int, _ events: inout EventParser
  ) throws(LogError) {
    if events.hasBrokenDocument { return carried += [10] + line }

    var offset = 0
    var start = 0
    if isInItem, discards == 0, beginsNextEvent(line, events.shape) { try abandonItem(Self.notClosed, &events) }
    if isInItem {
      if !brackets.isQuoted, discards == 0, EventShape.isProse(line) { return events.skipForeignLine(number) }
      if line.firstIndex(where: { $0 > 0x20 }) ?? 0 > firstColumn { isIndented = true }
      if discards == 0 { carried.append(10) }
      if notation == .unknown, discards == 0 { recogniseNotation(line, after: 0, &events) }
    } else if line.first == UInt8(ascii: "#"),
      notation == .json && !events.isFirst || discards == 0 && Self.isComment(line)
    {
      return events.skipComment(number)
    } else if events.isFirst {
      // Any earlier objects were not events, so they do not show whether the history is in JSON or EDN.
      notation = .unknown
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
        let rest = UnsafeRawBufferPointer(rebasing: line[(offset - 1)...])
        if notation != .json, let length = skipDiscarded(rest, number) {
          offset += length - 1
          continue
        }
        guard opensItem(rest) else { return skip(rest, number, &events) }
        if isClosed, byte == UInt8(ascii: "{"), !events.shape.resembles(rest), rest.count > 1 {
          return events.skipForeignLine(number)
        }
        if isClosed { throw error("unexpected text after the list of events", number) }
        if wrapper == nil, notation == .unknown, byte == UInt8(ascii: "[") || byte == UInt8(ascii: "(") {
          wrapper = (byte == UInt8(ascii: "[") ? UInt8(ascii: "]") : UInt8(ascii: ")"), number)
          continue
        }
        // A list of lists is a dbcop history, which is parsed as a single document.
        if byte == UInt8(ascii: "["), notation == .unknown, wrapper.take() != nil {
          notation = .json
          carried = [byte]
          _ = brackets.take(byte)
        }
        guard !carried.isEmpty || byte == UInt8(ascii: "{") || byte == UInt8(ascii: "#") else {
          return events.skipDamagedLine(number, "expected an event, but found a list")
        }
        if notation == .unknown { recogniseNotation(line, after: offset, &events) }
        isInItem = true
        firstLine = number
        start = offset - 1
        firstColumn = start
        isIndented = false
      }
      if byte == UInt8(ascii: ";"), notation == .edn || discards > 0, !brackets.isQuoted { break }
      guard brackets.take(byte) else { continue }
      isInItem = false
      if discards > 0 {
        discards -= 1
        continue
      }
      let part = UnsafeRawBufferPointer(rebasing: line[start..<offset])
      if carried.isEmpty {
        let wasFirst = events.isFirst
        try events.take(part, firstLine, isJSON: notation == .json)
        if wasFirst, !events.isFirst { hasWholeLines = notation == .json && wrapper == nil }
      } else {
        carried.append(contentsOf: part)
        try passCarried(&events)
      }
      if events.hasBrokenDocument {
        isInItem = true
        let rest = line[(carried.isEmpty ? start : offset)...]
        return carried += rest
      }
    }

    guard isInItem, discards == 0 else { return }
    guard brackets.depth <= JSONText.mostLevels else {
      throw error(JSONText.Failure.tooDeep(at: 0).reason, firstLine)
    }
    carried.append(contentsOf: line[start...])
    if hasWholeLines { try abandonItem(Self.notClosed, &events) }
    if carried.count > Self.longestEvent {
      throw error(
        "the event that begins here is longer than \(Self.longestEvent >> 20) MB; is a closing bracket missing?",
        firstLine)
    }
  }

  /// Handles `#_` between events, and the value that it discards.
  ///
  /// - Returns: The number of bytes to skip, or nil if the text is not affected. A discarded collection that continues
  ///   in the next line becomes the current item.
  private mutating func skipDiscarded(_ text: UnsafeRawBufferPointer, _ number: Int) -> Int? {
    if text.starts(with: "#_".utf8) {
      discards += 1
      firstLine = number
      return 2
    }
    guard discards > 0 else { return nil }

    if let length = EDNText.lengthOfFirstValue(in: text) {
      discards -= 1
      return length
    }
    isInItem = true
    _ = brackets.take(text[0])
    return 1
  }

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
    if !events.hasBrokenDocument { carried.removeAll(keepingCapacity: true) }
  }

  /// Whether a text begins like an event or a list of events, unlike `[INFO] ready` or `#3 main.c:12`.
  private func opensItem(_ text: UnsafeRawBufferPointer) -> Bool {
    switch text[0] {
    case UInt8(ascii: "{"): true
    case UInt8(ascii: "#"): notation != .json && (text.count == 1 || text[1] > UInt8(ascii: "9"))
    case UInt8(ascii: "["), UInt8(ascii: "("):
      text.first { $0 > 0x20 && !"[(".utf8.contains($0) }.map("{])#;".utf8.contains) ?? true
    default: false
    }
  }

  private func skip(_ text: UnsafeRawBufferPointer, _ number: Int, _ events: inout EventParser) {
    guard events.shape.resembles(text) else { return events.skipForeignLine(number) }
    events.skipDamagedLine(number, "\"\(word(text, 0))\" is not an event", remains: text)
  }

  /// Whether a line begins a new event, although the current event is not closed.
  private func beginsNextEvent(_ line: UnsafeRawBufferPointer, _ shape: EventShape) -> Bool {
    guard let column = line.firstIndex(where: { $0 > 0x20 }), column <= firstColumn, "{#".utf8.contains(line[column])
    else { return false }
    if column == line.count - 1 { return isIndented || carried.count == 1 }
    return shape.opens(line[column...]) || shape.resembles(line)
  }

  private mutating func abandonItem(_ reason: String, _ events: inout EventParser) throws(LogError) {
    if events.isFirst, notation == .json, let document = DbcopDocument.repairing(carried) {
      events.isRepaired = true
      try events.take(document[...], firstLine, isJSON: true)
      events.isRepaired = false
    }
    events.skipDamagedLine(firstLine, reason, remains: carried)
    if events.builder.hasEvents, let event = events.shape.appendedEvent(in: carried) {
      if events.isFirst { event.withUnsafeBytes { recogniseNotation($0, after: 1, &events) } }
      try events.take(event, firstLine, isJSON: notation == .json)
    }

    isInItem = false
    discards = 0
    carried.removeAll(keepingCapacity: true)
    brackets = BracketCounter(allowsEDN: true)
  }

  /// An empty list counts too.
  var hasList: Bool { wrapper != nil }

  mutating func finish(_ events: inout EventParser) throws(LogError) {
    if events.hasBrokenDocument {
      try abandonItem("the document that begins here is not valid JSON", &events)
    } else if isInItem || discards > 0 {
      try abandonItem("the file ends in the middle of the event that begins here", &events)
    } else if let wrapper, !isClosed {
      events.skipDamagedLine(wrapper.line, "the list that begins here is not closed")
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

  /// Comments between events begin with `#`, as in logs, but so do `#_`, `#tag{…}` and `#tag {…}` in EDN.
  static func isComment(_ line: UnsafeRawBufferPointer) -> Bool {
    if line.starts(with: "#_".utf8) { return false }
    let tag = line.prefix { $0 > 0x20 && $0 != UInt8(ascii: "{") }
    let next = tag.count > 1 ? line[tag.count...].first { $0 > 0x20 } : line.dropFirst().first
    return next != UInt8(ascii: "{")
  }

  private func word(_ line: UnsafeRawBufferPointer, _ offset: Int) -> String {
    let word = line[offset...].prefix { $0 > 0x20 }
    return String(decoding: word.prefix(40), as: UTF8.self) + (word.count > 40 ? "…" : "")
  }
}
