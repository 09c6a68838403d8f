import DistCheckLogs

extension RecordedHistory {
  /// Reads a history from a file, which may be compressed.
  ///
  /// The format is detected from the content; `Documentation/Histories.md` lists the formats. Time and memory are
  /// linear in the length of the file.
  ///
  /// - Parameters:
  ///   - path: The file.
  ///   - name: The file's name in error messages.
  ///   - isStopped: Polled periodically. If it returns true, the history has only the part read so far, and its
  ///     ``reading`` says so.
  /// - Throws: `LogError`, with the file and line, if the file is not a history.
  public init(
    reading path: String, name: String? = nil, options: ReadingOptions, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    let name = name ?? path
    var wasStopped = false
    func stops() -> Bool {
      wasStopped = wasStopped || isStopped()
      return wasStopped
    }
    let input = try LogInput(path: path, name: name, isStopped: stops)

    do {
      if let history = try DbcopFile(input)?.history(options: options, isStopped: stops) {
        self = history
        return
      }
    } catch { if !wasStopped { throw error } }

    var reader = LayoutReader(file: name, options: options, isStopped: stops)
    try reader.takeLines(of: input, after: 0, isLast: true, isStopped: stops)

    var history = RecordedHistory(options.type ?? .register, .operations([]))
    do { history = try reader.finish() } catch { if !wasStopped { throw error } }
    if wasStopped { history.reading.stoppedAtLine = input.line }
    self = history
  }

  /// Reads one history from several files, such as one for each client. Their times must come from the same clock.
  ///
  /// The history's lines are numbered through all files, and a remark says which file has which.
  package init(
    joining files: [(path: String, name: String)], name: String, options given: ReadingOptions,
    isStopped: @escaping () -> Bool
  ) throws(LogError) {
    var wasStopped = false
    func stops() -> Bool {
      wasStopped = wasStopped || isStopped()
      return wasStopped
    }
    var options = given
    options.isJoined = true
    // The first file alone may have few of the writes that its reads return.
    options.sampleSize *= 10

    var reader = LayoutReader(file: name, options: options, isStopped: stops)
    var ends: [Int] = []
    var history = RecordedHistory(options.type ?? .register, .operations([]))
    do throws(LogError) {
      for (index, file) in files.enumerated() where !wasStopped {
        let input = try LogInput(path: file.path, name: file.name, isStopped: stops)
        try reader.takeLines(of: input, after: ends.last ?? 0, isLast: index == files.count - 1, isStopped: stops)
        ends.append((ends.last ?? 0) + input.line)
        if index < files.count - 1 { try reader.endFile() }
      }
      history = try reader.finish()
    } catch  where !wasStopped {
      guard error.file == name, let line = error.line else { throw error }
      let index = min(ends.count { $0 < line }, files.count - 1)
      throw LogError(error.reason, file: files[index].name, line: line - (index > 0 ? ends[index - 1] : 0))
    } catch {}

    if wasStopped { history.reading.stoppedAtLine = ends.last ?? 0 }
    let starts = zip(files, [0] + ends).prefix(20).map { "\($0.name) begins at line \($1 + 1)" }
    history.remarks.append("The lines of the joined files are numbered through: \(starts.joined(separator: ", ")).")
    self = history
  }

  /// Reads a history, optionally with an explicit data type.
  ///
  /// - Parameter type: The type of object, if it should not be inferred from the operations.
  public init(
    reading path: String, name: String? = nil, type: ObjectType? = nil, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    try self.init(reading: path, name: name, options: ReadingOptions(type: type), isStopped: isStopped)
  }

  /// Reads a history from a string, which is convenient for tests.
  public init(parsing text: String, options: ReadingOptions) throws(LogError) {
    var reader = LayoutReader(file: "text", options: options)
    for (number, line) in Array(text.utf8).split(separator: 10, omittingEmptySubsequences: false).enumerated() {
      try line.withUnsafeBufferPointer { line throws(LogError) in
        try reader.take(UnsafeRawBufferPointer(line), number + 1)
      }
    }
    self = try reader.finish()
  }

  public init(parsing text: String, type: ObjectType? = nil) throws(LogError) {
    try self.init(parsing: text, options: ReadingOptions(type: type))
  }
}

extension LayoutReader {
  /// - Parameter offset: The number of lines in earlier files.
  fileprivate mutating func takeLines(of input: LogInput, after offset: Int, isLast: Bool, isStopped: () -> Bool)
    throws(LogError)
  {
    var unpolledBytes = 0
    input.pieceLength = 1 << 20
    while true {
      let next: UnsafeRawBufferPointer?
      do { next = try input.nextBytes() } catch {
        // Tolerate a truncated compressed file, which is what a crash of the writer leaves behind.
        guard input.line > 0, error.isCutOff else { throw error }
        return try skipDamagedLine(offset + input.line + 1, error.reason)
      }
      guard let line = next else { return }

      try take(
        line, offset + input.line, isUnfinished: isLast && input.isUnfinished, carriageReturns: input.carriageReturns)
      if !allowsPieces { input.pieceLength = nil }
      unpolledBytes += line.count + 1
      guard unpolledBytes >= 1 << 16 else { continue }
      unpolledBytes = 0
      if isStopped() { return }
    }
  }
}
