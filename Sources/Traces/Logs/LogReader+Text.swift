// Reads the text formats, whose fields are untyped: logfmt, CSV, and lines matched by a regular expression.
extension LogReader {
  /// Reads a line that does not begin with JSON. It returns nil for unrelated text and for a header.
  func readText(_ line: ProgramOutput.Line, into record: LogRecord) throws(LogError) -> Form? {
    if !forms.contains(.logfmt), shapes.isJoined(line.bytes) { throw damage(Self.joinedLines, in: line, events: 2) }
    if forms.isEmpty { continueTable(line) }
    if forms.isEmpty, table == nil, let (csv, header) = spareHeader, csv.cells(of: line.bytes)?.count == csv.names.count
    {
      table = (csv, header, [])
    }
    if table != nil { return try readRow(line, into: record) }
    let plain = LinePrefix.withoutColours(line.bytes)
    let start = forms.contains(where: \.isJSON) ? nil : Logfmt.start(in: plain)
    // In a logfmt file, a JSON object after the `key=value` pairs is just part of the message text.
    let endsPairs = forms.contains(.logfmt) && start ?? .max < LinePrefix.objectStart(in: plain[...]) ?? 0
    if !endsPairs, let form = try readPrefixedJSON(line, into: record) { return form }

    if let start {
      if let offset = Logfmt.appendedEvent(
        in: plain[start...], firstKey: eventKeys.first, prefixWords: LinePrefix(plain[..<start]).wordCount)
      {
        // If lines have prefixes, there is no way to tell where the second event starts, so both events are lost.
        guard start == 0 else { throw damage(Self.joinedLines, in: line, events: 2) }
        var second = line
        second.bytes = Array(plain[offset...])
        lines.putBack([second])
        throw LogError(Self.joinedLines, file: name, line: line.number).losing(events: 1)
      }
      if let fields = Logfmt.fields(of: plain[start...].trimmed) {
        lastKeys = fields.map(\.name)
        try read(line, fields, into: record)
        record.madeExtras.prefix = LinePrefix(plain[..<start]).bytes
        return .logfmt
      }
      let beginsAsEvent = eventKeys.first.map { plain[start...].starts(with: "\($0)=".utf8) } ?? false
      if beginsAsEvent || line.isUnfinished && !forms.isEmpty {
        throw damage("the line ends inside a quoted string", in: line)
      }
    }

    if forms.isEmpty, try beginsTable(line) { return nil }
    guard let envelope = line.envelope, lines.wrapping != .cri else {
      noteOther(line.bytes, line: line.number)
      return nil
    }
    try record.read(Array(envelope.root.source.utf8), file: name, line: line.number)
    return .envelope
  }

  /// Stores the fields of a line in the record. A last line without a line feed may be incomplete. It counts as cut off
  /// if its last value is a prefix of a value in earlier lines, or if the mapping cannot read it.
  private func read(_ line: ProgramOutput.Line, _ fields: [TextField], into record: LogRecord) throws(LogError) {
    if line.isUnfinished {
      for (field, value) in fields where line.bytes.ends(with: value.bytes) {
        guard let whole = knownValues.completion(of: value.bytes, in: field) else { continue }
        throw cutOff("\"\(value.bytes.text)\" looks like the start of \"\(whole.text)\"", line: line.number)
      }
    }
    knownValues.add(fields)
    line.bytes.withUnsafeBytes { record.read($0, fields: fields, file: name, line: line.number) }
    if line.isUnfinished { record.madeExtras.doubt = .unfinished }
  }

  // MARK: Patterns

  func nextMatch(into record: LogRecord) throws(LogError) -> Bool {
    guard let pattern else { return false }
    while true {
      try pollStop()
      if let loss = pendingLosses.popFirst() { throw loss }

      guard let bytes = try lines.next() else { return false }
      try requireText(bytes)
      let first = lines.keep(bytes)
      var following: [ProgramOutput.Line] = []
      while following.count < pattern.lineCount - 1, let bytes = try lines.next() {
        following.append(lines.keep(bytes))
      }
      if stackTraces.isFrame(first.bytes) {
        countOther(first.bytes, line: first.number)
        lines.putBack(following)
        continue
      }

      if let loss = separateCutPrefix(of: first, before: following) { throw loss }

      var line = first
      for next in following { line.bytes += [10] + next.bytes }
      if line.bytes.hasByte(0x1B) { line.bytes = LinePrefix.withoutColours(line.bytes) }
      line.isUnfinished = following.last?.isUnfinished ?? first.isUnfinished
      lastLine = line.bytes
      if shapes.isJoined(line.bytes, isTwoEvents: { pattern.matchesTwice(line.bytes) }) {
        throw damage(Self.joinedLines, in: line, events: 2)
      }

      // Try the pattern on the program's own output first, and then on the whole line with its container or journald
      // wrapper.
      if following.count == pattern.lineCount - 1,
        let fields = pattern.fields(in: line.bytes)
          ?? line.envelope.flatMap({ pattern.fields(in: Array($0.text(limit: .max).utf8)) })
      {
        try read(line, fields, into: record)
        return true
      }
      noteOther(LinePrefix.withoutColours(first.bytes), line: line.number)
      lines.putBack(following)
    }
  }

  // MARK: Tables

  /// Begins a CSV table if the line looks like a header and the next line looks like a row.
  private func beginsTable(_ line: ProgramOutput.Line) throws(LogError) -> Bool {
    let isNamed = RotatedFiles.withoutCompression(name).lowercased().hasSuffix(".csv")
    guard let csv = CSV(header: line.bytes, allowsOneColumn: isNamed) else { return false }
    if csv.names.count > 1, !line.bytes.contains(0x20), spareHeader == nil { spareHeader = (csv, line) }
    guard let next = try lines.peek(),
      next.bytes.first != UInt8(ascii: "{"), isNamed || (csv.cells(of: next.bytes)?.count ?? csv.names.count) > 1
    else { return false }
    table = (csv, line, [])
    return true
  }

  /// A rotated file may continue the rows of the previous file, without a header of its own.
  private func continueTable(_ line: ProgramOutput.Line) {
    guard let (csv, header) = earlierTable, let cells = csv.cells(of: line.bytes), cells.count == csv.names.count else {
      return
    }
    earlierTable = nil
    guard !cells.contains(where: { !$0.bytes.isEmpty && csv.names.contains($0.bytes.text) }) else { return }
    table = (csv, header, [])
    forms = [.csv]
  }

  /// Whether a line in a CSV file looks like prose rather than a row: unlike the header, it has a space after every
  /// comma.
  func isProse(_ line: [UInt8]) -> Bool {
    func hasSpaces(_ line: [UInt8]) -> Bool {
      let parts = line.split(separator: UInt8(ascii: ","))
      return parts.count > 1 && parts.dropFirst().allSatisfy { $0.first == 0x20 }
    }
    guard let header = table?.header.bytes, header.contains(UInt8(ascii: ",")) else { return false }
    return hasSpaces(line) && !hasSpaces(header) && !hasSpacedRows
  }

  private func readRow(_ first: ProgramOutput.Line, into record: LogRecord) throws(LogError) -> Form? {
    guard let (csv, header, _) = table, first.bytes != header.bytes else { return nil }

    var row = first
    var parts = [first]
    var cells = csv.cells(of: row.bytes)
    /// Returns the error for a row that was truncated inside quotes. The following lines, which were mistaken for part
    /// of the cell, are read again.
    func cutRow(_ reason: String) -> LogError {
      lines.putBack(Array(parts.dropFirst()))
      lastRepeatedLine = max(lastRepeatedLine, parts[parts.count - 1].number - 1)
      return damage(reason, in: first, events: 2)
    }

    // A quoted cell can span several lines.
    while cells == nil {
      guard first.number > lastRepeatedLine, row.bytes.count <= LogInput.longestLine, let bytes = try lines.next()
      else {
        // If none of the following lines is a complete row, the file itself was truncated inside this cell.
        let hasRows = parts.dropFirst().contains { csv.cells(of: $0.bytes)?.count == csv.names.count }
        if !hasRows, try lines.peek() == nil { throw cutOff("it ends inside a quoted string", line: first.number) }
        throw cutRow("a quote is never closed")
      }
      parts.append(lines.keep(bytes))
      row.bytes += [10] + bytes
      row.isUnfinished = lines.isUnfinished
      guard bytes.contains(UInt8(ascii: "\"")) else { continue }

      // Look only at the new line, which begins inside the quotes, so that a cell with many lines takes linear time.
      let (isClosed, isProper) = csv.quotes(in: [UInt8(ascii: "\"")] + bytes)
      guard isProper else {
        throw cutRow("a quote opens in this line, but closes in the middle of a cell in line \(lines.number)")
      }
      if isClosed { cells = csv.cells(of: row.bytes) }
    }

    guard let cells, cells.contains(where: { !$0.bytes.isEmpty }) else {
      noteOther([], line: first.number)
      return nil
    }

    if !forms.contains(.csv) { table?.firstRow = parts }
    let needed = (csv.names.lastIndex { !$0.isEmpty } ?? 0) + 1
    if cells.count >= needed, cells.dropFirst(csv.names.count).allSatisfy(\.bytes.isEmpty) {
      try read(row, zip(csv.names, cells).filter { !$0.0.isEmpty }.map { ($0, $1) }, into: record)
      return .csv
    }

    let reason =
      "the row has \(cells.count) cell\(cells.count == 1 ? "" : "s"), "
      + "but the header in line \(header.number) has \(csv.names.count)"
    if !forms.contains(.csv) {
      table = nil
      noteOther(header.bytes, line: header.number)
      lines.putBack(parts)
    } else if row.isUnfinished, cells.count < needed {
      throw cutOff(reason, line: first.number)
    } else if cells.count == 1, csv.fitsWithAnotherSeparator(row.bytes) {
      throw damage("the row uses a different separator from the header", in: first)
    } else if zip(csv.names, cells).contains(where: { knownValues.contains($1.bytes, in: $0) }) {
      throw damage(reason, in: first, events: cells.count > needed ? 2 : 1)
    } else if cells.count == 1 || first.bytes[0].isSpace || 2 * cells.count < needed || isProse(row.bytes) {
      for part in parts { noteOther(part.bytes, line: part.number) }
    } else {
      throw damage(reason, in: first, events: cells.count > needed ? 2 : 1)
    }
    return nil
  }
}
