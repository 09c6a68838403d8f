// Reads the lines whose fields have no types: matches of a pattern, logfmt and CSV.
extension LogReader {
  /// Reads a line that does not begin with JSON. It returns nil for other text and for a header.
  func readText(_ line: ProgramOutput.Line, into record: LogRecord) throws(LogError) -> Form? {
    if forms.isEmpty { continueTable(line) }
    if table != nil { return try readRow(line, into: record) }
    let plain = LinePrefix.withoutColours(line.bytes)
    let start = forms.contains(where: \.isJSON) ? nil : Logfmt.start(in: plain)
    // In a logfmt file, an object after the pairs is part of a message.
    let endsPairs = forms.contains(.logfmt) && start ?? .max < LinePrefix.objectStart(in: plain[...]) ?? 0
    if !endsPairs, let form = try readPrefixedJSON(line, into: record) { return form }

    if let start {
      if let fields = Logfmt.fields(of: plain[start...].trimmed) {
        try read(line, fields, into: record)
        record.madeExtras.prefix = LinePrefix(plain[..<start]).bytes
        return .logfmt
      }
      if line.isUnfinished, !forms.isEmpty { throw cutOff("it ends inside a quoted string", line: line.number) }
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
    for (field, value) in fields where value.bytes.count <= 64 && !value.bytes.allSatisfy(\.isDigit) {
      let known = knownValues[field]
      if line.isUnfinished, line.bytes.reversed().starts(with: value.bytes.reversed()), let known,
        !known.contains(value.bytes), let whole = known.first(where: { $0.starts(with: value.bytes) })
      {
        throw cutOff("\"\(value.bytes.text)\" looks like the start of \"\(whole.text)\"", line: line.number)
      }
      if known?.count ?? 0 < 100, known?.contains(value.bytes) != true, knownValues.count < 100 {
        knownValues[field, default: []].insert(value.bytes)
      }
    }
    line.bytes.withUnsafeBytes { record.read($0, fields: fields, file: name, line: line.number) }
    if line.isUnfinished { record.madeExtras.doubt = .unfinished }
  }

  // MARK: Patterns

  func nextMatch(into record: LogRecord) throws(LogError) -> Bool {
    guard let pattern else { return false }
    while true {
      try pollStop()
      var window: [ProgramOutput.Line] = []
      while window.count < pattern.lineCount, let bytes = try lines.next() { window.append(lines.keep(bytes)) }
      guard var line = window.first else { return false }
      line.bytes = LinePrefix.withoutColours(window.map(\.bytes).joined(separator: [10]).map { $0 })
      line.isUnfinished = window.last!.isUnfinished
      // A pattern can also be written for the envelope.
      if window.count == pattern.lineCount,
        let fields = pattern.fields(in: line.bytes.text)
          ?? line.envelope.flatMap({ pattern.fields(in: $0.text(limit: .max)) })
      {
        try read(line, fields, into: record)
        return true
      }
      noteOther(window[0].bytes, line: line.number)
      lines.putBack(Array(window.dropFirst()))
    }
  }

  // MARK: Tables

  /// Begins a CSV table if the line looks like a header and the next line looks like a row.
  private func beginsTable(_ line: ProgramOutput.Line) throws(LogError) -> Bool {
    let isNamed = RotatedFiles.withoutCompression(name).lowercased().hasSuffix(".csv")
    guard let csv = CSV(header: line.bytes, allowsOneColumn: isNamed), let next = try lines.peek(),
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

  private func readRow(_ first: ProgramOutput.Line, into record: LogRecord) throws(LogError) -> Form? {
    guard let (csv, header, _) = table, first.bytes != header.bytes else { return nil }

    var row = first
    var parts = [first]
    var cells = csv.cells(of: row.bytes)
    // A quoted cell can span several lines.
    while cells == nil {
      let unclosed = LogError("a quote is never closed", file: name, line: first.number)
      guard let bytes = try lines.next() else {
        throw parts.count == 1 ? cutOff("it ends inside a quoted string", line: first.number) : unclosed
      }
      parts.append(lines.keep(bytes))
      row.bytes += [10] + bytes
      row.isUnfinished = lines.isUnfinished
      if row.bytes.count > LogInput.longestLine { throw unclosed }
      if bytes.contains(UInt8(ascii: "\"")) { cells = csv.cells(of: row.bytes) }
    }

    guard let cells, cells.contains(where: { !$0.bytes.isEmpty }) else {
      noteOther([], line: first.number)
      return nil
    }
    if parts.count > 1, !csv.hasProperQuotes(row.bytes) {
      throw LogError(
        "a quote opens in this line, but closes in the middle of a cell in line \(lines.number)", file: name,
        line: first.number)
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
      throw LogError("the row uses a different separator from the header", file: name, line: first.number)
    } else if zip(csv.names, cells).contains(where: { !$1.bytes.isEmpty && knownValues[$0]?.contains($1.bytes) == true }
    ) {
      throw LogError(reason, file: name, line: first.number)
    } else if cells.count == 1 || first.bytes[0].isSpace || 2 * cells.count < needed {
      for part in parts { noteOther(part.bytes, line: part.number) }
    } else {
      throw LogError(reason, file: name, line: first.number)
    }
    return nil
  }
}
