// Reads the lines that contain JSON, whether plain, split over several lines or after a prefix.
extension LogReader {
  /// Reads the next line that has fields, when no pattern is given.
  func nextWithFields(into record: LogRecord) throws(LogError) -> Form? {
    while true {
      try pollStop()
      if let document = splitter.next() {
        guard let failure = parse(document.bytes, into: record, line: document.line) else { return .splitJSON }
        // Node.js prints objects in its own syntax, with the opening brace on a line of its own.
        guard document.bytes.starts(with: "{\n".utf8), LinePrefix.objectStart(in: document.bytes[...]) != 0 else {
          throw failure.losing(events: maxEvents(in: document))
        }
        suspects.add(document.bytes, line: document.line)
        for (offset, text) in document.bytes.split(separator: 10).enumerated() {
          noteOther(Array(text), line: document.line + offset)
        }
        continue
      }

      if let loss = pendingLosses.popFirst() { throw loss }

      guard let bytes = try lines.next() else {
        if splitter.open != nil {
          try giveUpObject()
          continue
        }
        if splitter.isInArray {
          unclosedArrayLine = splitter.arrayLine
          splitter = JSONSplitter()
          pendingCutOff = pendingCutOff ?? cutOff("the array is not closed", line: lines.number + 1)
        }
        return nil
      }
      try requireText(bytes)
      if splitter.isAtWork {
        try continueDocument(lines.keep(bytes))
      } else if let form = try read(lines.keep(bytes), into: record) {
        return form
      }
    }
  }

  /// Returns nil if the line does not form a record by itself.
  private func read(_ line: ProgramOutput.Line, into record: LogRecord) throws(LogError) -> Form? {
    if stackTraces.isFrame(line.bytes) || StackTraces.isException(line.bytes) {
      countOther(line.bytes, line: line.number)
      return nil
    }

    if let loss = separateCutPrefix(of: line) { throw loss }
    // Check for a truncated prefix first, because one such as `[pod/web` looks like the start of a JSON array.
    if prefixes.begin(with: line.bytes) || lines.isCutEnvelope(line.bytes) {
      noteOther(line.bytes, line: line.number)
      return nil
    }

    lastLine = line.bytes
    let text = line.bytes.trimmed
    let second = text.dropFirst().first { !$0.isSpace && $0 != text.first }
    if text.first == UInt8(ascii: "{"), second?.isOne(of: "\"}") ?? true {
      if parse(line.bytes, into: record, line: line.number) == nil { return .json }
      try split(line)
      return nil
    }

    let isArrayOfObjects = text.first == UInt8(ascii: "[") && (second ?? UInt8(ascii: "{")) == UInt8(ascii: "{")
    if forms.isEmpty || forms == [.jsonValue], table == nil, parse(line.bytes, into: record, line: line.number) == nil {
      // If each line is an array, each array is one event. If the whole file is one array, each element is an event.
      let mayBeSingle = forms.isEmpty && isArrayOfObjects && record.root[0].kind == .object && !isCollectingTelemetry
      let next = mayBeSingle ? try lines.peek()?.bytes.trimmed.first : text.first
      if next == text.first {
        // The value is not an object, so the mapping cannot look up fields in it. Mark it as read, so that it is not
        // dismissed as unrelated text.
        record.madeExtras.wasFound = true
        record.madeExtras.wasListed = true
        return .jsonValue
      }
    }

    if forms == [.jsonValue], text.first == UInt8(ascii: "["), !JSONFragment.isForeign(text) {
      throw damage("the line is not valid JSON", in: line, events: text.last == UInt8(ascii: "]") ? 2 : 1)
    }
    if isArrayOfObjects, !forms.contains(.json) {
      try split(line)
      return nil
    }
    if text.isEmpty {
      noteOther(line.bytes, line: line.number)
      return nil
    }
    return try readText(line, into: record)
  }

  func parse(_ bytes: [UInt8], into record: LogRecord, line: Int) -> LogError? {
    guard let failure = bytes.withUnsafeBytes({ record.parse($0, file: name, line: line) }) else { return nil }
    let error = record.error(failure)
    if failure.isTooDeep, bytes.contains(UInt8(ascii: "{")) { excessiveNesting = excessiveNesting ?? error }
    return error
  }

  // MARK: Prefixes

  /// Reads a line that ends with a JSON object. Returns nil for any other line.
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
      // Remove the empty `extra` array that PHP's Monolog appends to each line.
      if object.suffix(3).text == " []" { object.removeLast(3) }
      guard let failure = parse(object, into: record, line: line.number) else {
        // The object is only the value of a logfmt pair.
        if offset > 0, text[offset - 1] == UInt8(ascii: "=") { return nil }
        if prefix.bytes.contains(UInt8(ascii: "{")), !prefix.bytes.contains(UInt8(ascii: "}")), !forms.isEmpty,
          !forms.contains(form)
        {
          throw damage(Self.joinedLines, in: line, events: 2)
        }
        record.madeExtras.prefix = prefix.bytes
        // An object inside the prefix may mean that the output of two writers was interleaved on this line.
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

      var splitter = JSONSplitter()
      _ = splitter.feed(text[offset...], number: line.number)
      let closed = splitter.next()
      // If a complete object is followed by another prefix, only a newline is missing, so both events can be read.
      if let closed, offset > 0, rest.isEmpty, case let after = text[(offset + closed.bytes.count)...],
        let second = LinePrefix.objectStart(in: after),
        EventShapes.shape(of: Array(after[..<second])) == EventShapes.shape(of: Array(text[..<offset])),
        parse(closed.bytes, into: record, line: line.number) == nil
      {
        var next = line
        next.bytes = Array(after)
        lines.putBack([next])
        record.madeExtras.prefix = prefix.bytes
        return form
      }

      let isExpected = forms.contains(form) || forms.isEmpty && prefix.isUsual
      // Do not report damage if the line is just a text message that quotes a valid JSON object.
      let isDamaged =
        closed.map { isExpected && parse($0.bytes, into: record, line: line.number) != nil }
        ?? (isExpected || forms.contains(where: \.hasPrefix))
      if first == nil, isDamaged { first = (object, failure) }
      start = closed.flatMap { LinePrefix.objectStart(in: text[(offset + $0.bytes.count)...]) }
    }

    guard let (object, failure) = first else { return nil }
    if try lines.peek() == nil { throw cutOff(failure.reason, line: line.number) }
    throw damage(
      "the JSON after the line's prefix is invalid: \(failure.reason)", in: line,
      events: JSONFragment.maxEvents(in: object))
  }
}
