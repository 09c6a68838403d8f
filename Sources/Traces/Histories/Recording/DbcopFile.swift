import DistCheckLogs

/// Reads the binary histories of dbcop (Biswas and Enea 2019), which PolySI uses too.
///
/// Numbers are 64-bit little-endian, flags are single bytes, and lists and strings are prefixed with their length. The
/// file consists of five numbers, three strings and a list of sessions. A session is a list of transactions. A
/// transaction is a list of events followed by a "committed" flag. An event consists of an "is a write" flag, a key, a
/// value and a "succeeded" flag. Every key has the initial value 0.
struct DbcopFile {
  private let input: LogInput

  /// Returns nil unless the file looks like a binary dbcop history. The format has no magic number, so it is recognised
  /// by four consecutive zero bytes.
  init?(_ input: LogInput) throws(LogError) {
    let header = try input.bytes(48, advances: false)
    guard header.count == 48, (8..<48).allSatisfy({ $0 % 8 < 4 || header[$0] == 0 }) else { return nil }
    self.input = input
  }

  func history(options: ReadingOptions, isStopped: () -> Bool) throws(LogError) -> RecordedHistory {
    var builder = HistoryBuilder(file: input.name, options: options)
    func damaged(_ reason: String) -> LogError {
      LogError(
        "the file looks like a dbcop history, "
          + "but \(reason) after \(counted(builder.transactions.count, "transaction"))",
        file: input.name)
    }
    func number(size: Int = 8) throws(LogError) -> UInt64 {
      let bytes = try input.bytes(size)
      guard bytes.count == size else {
        var error = damaged("is cut off")
        error.isCutOff = true
        throw error
      }
      return bytes.reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }
    func flag() throws(LogError) -> Bool {
      guard case let byte = try number(size: 1), byte <= 1 else { throw damaged("is damaged") }
      return byte == 1
    }

    _ = try input.bytes(40)
    for _ in 0..<3 { for _ in 0..<(try number()) { _ = try number(size: 1) } }
    func read(session: UInt64) throws(LogError) {
      for _ in 0..<(try number()) {
        var accesses: [RecordedHistory.Access] = []
        for _ in 0..<(try number()) {
          let isWrite = try flag()
          let key = try number()
          let value = try number()
          guard try flag() else { continue }
          accesses.append(
            RecordedHistory.Access(
              kind: isWrite ? .write : .read, key: builder.keys.number(of: String(key)),
              value: builder.names.number(of: String(value))))
        }
        let outcome: RecordedHistory.Outcome = try flag() ? .ok : .failed
        try builder.add(
          transaction: accesses, process: String(session), line: builder.transactions.count + 1, outcome: outcome)
        if builder.transactions.count % 1024 == 0, isStopped() { throw damaged("reading was stopped") }
      }
    }

    do throws(LogError) {
      for session in 0..<(try number()) { try read(session: session) }
      guard try input.bytes(1).isEmpty else { throw damaged("has extra bytes") }
    } catch {
      guard error.isCutOff, !builder.transactions.isEmpty, !isStopped() else { throw error }
      builder.skipDamagedLine(builder.transactions.count + 1, "the transaction is incomplete")
    }

    builder.remarks.append("The file is binary, so transaction numbers are shown instead of line numbers.")
    var history = try builder.finish()
    if options.initial == nil {
      history.begin(with: "0")
      history.reading.initial = "0"
    }
    return history
  }
}
