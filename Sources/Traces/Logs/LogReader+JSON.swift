// Reads the lines that contain JSON, whether plain, split over several lines or after a prefix.
extension LogReader {
  /// Reads the next line that has fields, when no pattern is given.
  func nextWithFields(into record: LogRecord) throws(LogError) -> Form? {
    while true {
      try pollStop()
      if let document = splitter.next() {
        guard let failure = parse(document.bytes, into: record, line: document.line) else { return .splitJSON }
        // Node.js prints objects in its own syntax, with the opening brace on a line of its own.
        guard forms.contains(.json), document.bytes.starts(with: "{\n".utf8) else { throw failure }
        suspects.add(document.bytes, line: document.line)
        for (offset, text) in document.bytes.split(separator: 10).enumerated() {
          noteOther(Array(text), line: document.line + offset)
        }
        continue
      }

      guard let bytes = try lines.next() else {
        if splitter.open != nil { try giveUpObject(record) }
        if splitter.isInArray {
          _ = splitter.abandon()
          pendingCutOff = cutOff("the array is not closed", line: lines.number + 1)
        }
        return nil
      }
      if splitter.isAtWork {
        try split(Array(bytes), record)
      } else if let form = try read(lines.keep(bytes), into: record) {
        return form
      }
    }
  }

  /// Parses one line. It returns nil if the line does not form a record by itself.
  private func read(_ line: ProgramOutput.Line, into record: LogRecord) throws(LogError) -> Form? {
    let text = line.bytes.trimmed
    let second = text.dropFirst().first { !$0.isSpace }
    if text.first == UInt8(ascii: "{"), second?.isOne(of: "\"}") ?? true {
      if parse(line.bytes, into: record, line: line.number) == nil { return .json }
      try split(line.bytes, record)
      return nil
    }

    let isArrayOfObjects = text.first == UInt8(ascii: "[") && (second ?? UInt8(ascii: "{")) == UInt8(ascii: "{")
    if forms.isEmpty || forms == [.jsonValue], table == nil, parse(line.bytes, into: record, line: line.number) == nil {
      // A file of arrays has an event in each line. A single array has an event in each element.
      let next = forms.isEmpty && isArrayOfObjects ? try lines.peek()?.bytes.trimmed.first : text.first
      if next == text.first {
        // Such a value has no field names that the mapping could look up, so count it as read.
        record.madeExtras.wasFound = true
        record.madeExtras.wasListed = true
        return .jsonValue
      }
    }

    if isArrayOfObjects, !forms.contains(.json) {
      try split(line.bytes, record)
      return nil
    }
    if text.isEmpty {
      noteOther(line.bytes, line: line.number)
      return nil
    }
    return try readText(line, into: record)
  }

  func parse(_ bytes: [UInt8], into record: LogRecord, line: Int) -> LogError? {
    bytes.withUnsafeBytes { record.parse($0, file: name, line: line) }.map { record.error($0) }
  }

  // MARK: Objects that span or share lines

  private func split(_ line: [UInt8], _ record: LogRecord) throws(LogError) {
    let wasBetween = splitter.open == nil
    if let offset = splitter.feed(line, number: lines.number) {
      guard wasBetween, line[..<offset].isBlank else {
        throw LogError("unexpected text after the value (column \(offset + 1))", file: name, line: lines.number)
      }
      noteOther(line, line: lines.number)
    }
    if splitter.isInString || splitter.open?.bytes.count ?? 0 > LogInput.longestLine { try giveUpObject(record) }
  }

  /// Throws an error for an object that does not end. If a crash may have cut it off, the lines before it still count.
  private func giveUpObject(_ record: LogRecord) throws(LogError) {
    let wasInArray = splitter.isInArray
    guard let document = splitter.abandon() else { return }
    guard document.bytes.count <= LogInput.longestLine else {
      throw LogError("the object is longer than \(LogInput.longestLine >> 20) MB", file: name, line: document.line)
    }

    let parts = document.bytes.split(separator: 10)
    // A line that was cut off in the middle of a file swallows the complete lines after it as its continuation.
    let swallowsLines =
      !wasInArray && parts[0].trimmed.count > 1 && parts.dropFirst().contains { $0.first == UInt8(ascii: "{") }
    let failure = parse(swallowsLines ? Array(parts[0]) : document.bytes, into: record, line: document.line)
    guard let failure else { return }
    let isAtEnd = failure.line ?? .max >= document.line + document.bytes.trimmed.count { $0 == 10 }
    guard !swallowsLines, isAtEnd, try lines.peek() == nil else { throw failure }
    pendingCutOff = cutOff(failure.reason, line: failure.line ?? document.line)
  }

  // MARK: Prefixes

  /// Reads a line that ends with a JSON object. It returns nil for any other line.
  func readPrefixedJSON(_ line: ProgramOutput.Line, into record: LogRecord) throws(LogError) -> Form? {
    let plain = LinePrefix.withoutColours(line.bytes)
    let (text, rest) = EscapedJSON.unescaping(plain) ?? (plain, [])
    var start = LinePrefix.objectStart(in: text[...])
    var first: (object: [UInt8], failure: LogError)?
    // The message before the fields can contain an object too, so try each candidate.
    while let offset = start {
      let prefix = LinePrefix(text[..<offset])
      let form = Form.prefixedJSON(prefix.wordCount)
      var object = Array(text[offset...].trimmed)
      // Monolog ends a line with an empty list of further fields.
      if object.suffix(3).text == " []" { object.removeLast(3) }
      guard let failure = parse(object, into: record, line: line.number) else {
        // The object is only the value of a logfmt pair.
        if offset > 0, text[offset - 1] == UInt8(ascii: "=") { return nil }
        record.madeExtras.prefix = prefix.bytes
        // Two writers may have shared the line.
        if let earlier = LinePrefix.objectStart(in: prefix.bytes[...]) {
          suspects.add(prefix.bytes[earlier...], line: line.number)
        }
        if EscapedJSON.unescaping(rest) == nil {
          suspects.add(rest, line: line.number)
        } else {
          var next = line
          next.bytes = rest
          lines.putBack([next])
        }
        return prefix.bytes.isEmpty ? .json : form
      }
      if first == nil, forms.contains(form) || forms.isEmpty && prefix.isUsual { first = (object, failure) }
      var splitter = JSONSplitter()
      _ = splitter.feed(text[offset...], number: line.number)
      start = splitter.next().flatMap { LinePrefix.objectStart(in: text[(offset + $0.bytes.count)...]) }
    }

    guard let (object, failure) = first else { return nil }
    var brackets = JSONSplitter()
    _ = brackets.feed(object, number: line.number)
    guard brackets.open != nil, try lines.peek() == nil else {
      throw LogError("the JSON after the line's prefix is invalid: \(failure.reason)", file: name, line: line.number)
    }
    throw cutOff(failure.reason, line: line.number)
  }
}
