import DistCheckLogs

/// The files of one history. They are read once for each reading that has to be compared.
final class HistorySource {
  enum File {
    case input(RepeatableInput)
    /// What the user's mapping has made of a file.
    case mapped(name: String, lines: [MappedLine])

    var name: String {
      switch self {
      case .input(let input): input.name
      case .mapped(let name, _): name
      }
    }
  }

  let name: String
  let files: [File]
  /// Whether the files are logs, whose records `LogReader` finds.
  var isLog: Bool = false
  /// The last line of each file that has been read, counted through all files.
  private(set) var ends: [Int] = []
  private let stops: () -> Bool

  init(name: String, files: [File], isStopped: @escaping () -> Bool) {
    self.name = name
    self.files = files
    stops = isStopped
  }

  var isMapped: Bool { if case .mapped = files[0] { true } else { false } }

  func isStopped() -> Bool { stops() }

  /// Passes the lines to a reader.
  ///
  /// - Parameter hasEnough: Asked after each line. Returning true ends the reading.
  func read(into reader: inout HistoryReader, hasEnough: (borrowing HistoryReader) -> Bool = { _ in false })
    throws(LogError)
  {
    ends = []
    reader.events.isStopped = stops
    for (index, file) in files.enumerated() {
      let offset = ends.last ?? 0
      let isLast = index == files.count - 1
      let isWhole: Bool
      switch file {
      case .mapped(_, let lines):
        ends.append(offset + (lines.map(\.number).max() ?? 0))
        isWhole = try read(lines, after: offset, into: &reader)
      case .input(let file):
        let input = try file.open()
        defer { ends.append(offset + input.line) }
        isWhole =
          isLog
          ? try LogRecords(input, after: offset, reader.events.builder.options, isStopped: stops)
            .read(into: &reader, hasEnough: hasEnough)
          : try readLines(of: input, after: offset, isLast: isLast, into: &reader, hasEnough)
      }
      guard isWhole, !stops() else { return }
      if !isLast { try reader.endFile() }
    }
  }

  private func read(_ lines: [MappedLine], after offset: Int, into reader: inout HistoryReader) throws(LogError) -> Bool
  {
    for (index, line) in lines.sorted(by: { $0.number < $1.number }).enumerated() {
      if index & 1023 == 0, stops() { return false }
      let number = offset + line.number
      switch line.kind {
      case .operation: try reader.take(record: line.text, number)
      case .skipped: reader.skipLineOfLog(line.text, number)
      case .damaged: reader.skipDamagedLine(number, "the line contains an incomplete operation", remains: line.text)
      case .error:
        throw LogError(String(decoding: line.text, as: UTF8.self), file: name, line: line.number > 0 ? number : nil)
      case .unrelated: reader.events.skipForeignLine(number)
      case .missedField, .unreadField, .entersMapping, .progress: break
      }
    }
    return true
  }

  /// Returns false if the reading has ended early.
  private func readLines(
    of input: LogInput, after offset: Int, isLast: Bool, into reader: inout HistoryReader,
    _ hasEnough: (borrowing HistoryReader) -> Bool
  ) throws(LogError) -> Bool {
    var unpolledBytes = 0
    input.pieceLength = 1 << 20
    while true {
      let next: UnsafeRawBufferPointer?
      do { next = try input.nextBytes() } catch {
        // Tolerate a truncated compressed file, which is what a crash of the writer leaves behind.
        guard input.line > 0, error.isCutOff else { throw error }
        reader.skipDamagedLine(offset + input.line + 1, error.reason, remains: [])
        return true
      }
      guard let line = next else { return true }

      try reader.take(
        line, offset + input.line, isUnfinished: isLast && input.isUnfinished, carriageReturns: input.carriageReturns)
      if hasEnough(reader) { return false }
      if !reader.allowsPieces { input.pieceLength = nil }
      unpolledBytes += line.count + 1
      guard unpolledBytes >= 1 << 16 else { continue }
      unpolledBytes = 0
      if stops() { return false }
    }
  }
}
