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
  package init(
    reading path: String, name: String? = nil, options: ReadingOptions, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    try self.init(joining: [(path, name ?? path)], name: name ?? path, options: options, isStopped: isStopped)
  }

  /// Reads one history from several files, such as one for each client. Their times must come from the same clock.
  ///
  /// The history's lines are numbered through all files, and a remark says which file has which.
  package init(
    joining files: [(path: String, name: String)], name: String, options: ReadingOptions,
    isStopped: @escaping () -> Bool
  ) throws(LogError) {
    try self.init(name: name, options: options, isStopped: isStopped) { stops throws(LogError) in
      try files.map { file throws(LogError) in
        .input(try RepeatableInput(path: file.path, name: file.name, isStopped: stops))
      }
    }
  }

  /// Reads a history from what the user's mapping has made of one file, or of several that are joined.
  package init(
    mapped files: [(name: String, lines: [MappedLine])], name: String, options: ReadingOptions,
    isStopped: @escaping () -> Bool
  ) throws(LogError) {
    try self.init(name: name, options: options, isStopped: isStopped) { _ in files.map(HistorySource.File.mapped) }
  }

  /// - Parameter open: Opens the files, given a function that says whether to stop waiting for a pipe.
  private init(
    name: String, options given: ReadingOptions, isStopped: @escaping () -> Bool,
    open: (@escaping () -> Bool) throws(LogError) -> [HistorySource.File]
  ) throws(LogError) {
    var wasStopped = false
    func stops() -> Bool {
      wasStopped = wasStopped || isStopped()
      return wasStopped
    }
    let files = try open(stops)
    let source = HistorySource(name: name, files: files, isStopped: stops)
    var options = given
    options.isJoined = files.count > 1
    // The first file alone may have few of the writes that its reads return.
    if options.isJoined { options.sampleSize *= 10 }

    var history = RecordedHistory(options.type ?? .register, .operations([]))
    do throws(LogError) {
      if !options.isJoined, case .input(let input) = files[0], let file = try DbcopFile(input.open()) {
        history = try file.history(options: options, isStopped: stops)
        try options.requireUse(in: history, hasFields: false, file: name)
      } else {
        history = try LayoutReader(source, options).history()
      }
    } catch  where !wasStopped {
      guard options.isJoined, error.file == name, let line = error.line else { throw error }
      let index = min(source.ends.count { $0 < line }, files.count - 1)
      throw LogError(error.reason, file: files[index].name, line: line - (index > 0 ? source.ends[index - 1] : 0))
    } catch {}

    if wasStopped { history.reading.stoppedAtLine = source.ends.last ?? 0 }
    if options.isJoined {
      let starts = zip(files, [0] + source.ends).prefix(20).map { "\($0.name) begins at line \($1 + 1)" }
      history.remarks.append("The lines of the joined files are numbered through: \(starts.joined(separator: ", ")).")
    }
    self = history
  }

  /// Reads a history, optionally with an explicit data type.
  ///
  /// - Parameter type: The type of object, if it should not be inferred from the operations.
  package init(
    reading path: String, name: String? = nil, type: ObjectType? = nil, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    try self.init(reading: path, name: name, options: ReadingOptions(type: type), isStopped: isStopped)
  }

  /// Reads a history from a string, which is convenient for tests.
  package init(parsing text: String, options: ReadingOptions) throws(LogError) {
    let input = RepeatableInput(bytes: Array(text.utf8) + [10], name: "text")
    self = try LayoutReader(HistorySource(name: "text", files: [.input(input)]) { false }, options).history()
  }

  package init(parsing text: String, type: ObjectType? = nil) throws(LogError) {
    try self.init(parsing: text, options: ReadingOptions(type: type))
  }
}
