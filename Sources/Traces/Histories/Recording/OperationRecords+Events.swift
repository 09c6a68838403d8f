import DistCheckLogs

// Sorts the records by time, and passes them on as events, under each interpretation that the file allows.
extension OperationRecords {
  /// The call or the return of a record.
  struct Moment {
    var time: Int128
    /// Orders the moments that have the same time.
    var rank: Int
    var index: Int32
    var isEnd: Bool
  }

  /// The other interpretations become the history's rivals. `parser` must not have received any events yet.
  func history(_ parser: EventParser) throws(LogError) -> RecordedHistory {
    let (clientOrder, overlapping) = orders()
    var history = try read(overlapping ?? clientOrder, parser)
    history.reading.processField = clientField

    if overlapping != nil {
      let question =
        "the verdict depends on the order of events with the same timestamp; "
        + "record more precise times, or pass --field process=none to order by time alone"
      history.rivals.insert(
        .init(history: try read(clientOrder, parser), question: question, isEssential: false, role: .finerTimes), at: 0)
    }
    if !unset.isEmpty, isConfirmed.contains(true) {
      let question =
        "ok is never true for \(unsetNames), so either every call failed or the field is not set; "
        + "record a status of ok or fail instead"
      let strict = try read(overlapping ?? clientOrder, parser, heedsAllFlags: true)
      history.rivals.append(.init(history: strict, question: question, isEssential: true))
    }
    if let (records, functions) = withRefusals {
      let options = functions.map { HistoryGap.Option("--ignore-reply", "\($0.name)") }.sorted { $0.value < $1.value }
      let question =
        "the model holds only if ok=false does not report a result, such as a missing key; "
        + "give such records an error or a status, or pass \(options.map(\.description).joined(separator: " "))"
      history.rivals.append(
        .init(
          history: try records.read(parser), question: question, isEssential: false, role: .moreAnswers,
          options: options))
    }
    if let strict = try withUnknownErrors?.read(parser) {
      let texts = values.withText { text in records.compactMap(\.unknownError).map { text.string(Int($0)) } }
      history.rivals.append(.init(strict, unknownErrors: texts))
    }
    return history
  }

  // MARK: Interpretations

  /// A copy of the records in which each unrecognised error is a definite failure with that error. Nil if there are no
  /// such errors.
  private var withUnknownErrors: OperationRecords? {
    guard records.contains(where: { $0.unknownError != nil }) else { return nil }
    var copy = self
    for (index, record) in records.enumerated() where record.unknownError != nil {
      copy.records[index].outcome = .failed
      copy.records[index].error = record.unknownError
    }
    return copy
  }

  /// A copy of the records in which `ok` means "the key was found" or "the update changed something". Nil if that
  /// interpretation is impossible.
  private var withRefusals: (records: OperationRecords, functions: Set<Function>)? {
    func role(of record: Record) -> Function? { record.isConditional ? .cas : self.functions[Int(record.name)] }
    func functions(withFlag flag: Bool) -> Set<Function> {
      Set(records.filter { $0.doubtfulFlag == flag }.compactMap(role))
    }
    let refusing = functions(withFlag: false).intersection(
      functions(withFlag: true).union(Function.allCases.filter(\.isConditional)))
    guard !refusing.isEmpty else { return nil }

    var copy = self
    for (index, record) in records.enumerated() {
      guard let flag = record.doubtfulFlag, let function = role(of: record),
        refusing.contains(function),
        !flag || !function.returnsValue
      else { continue }
      let result = function.returnsValue ? nil : Stored(copy.values.append(.boolean, word: flag ? "true" : "false"))
      copy.records[index].outcome = .ok
      copy.records[index].result = result
      copy.records[index].others = nil
    }
    return (copy, refusing)
  }

  /// The ids of the functions for which `ok` is always false.
  private var unset: Set<Int32> {
    Set(records.lazy.filter(\.isUnconfirmed).map(\.name)).filter { !isConfirmed[Int($0)] }
  }

  private var unsetNames: String { enumerated(unset.map { functionNames[$0] }.sorted()) }

  // MARK: Order

  /// Sorts the calls, and the returns with a known outcome, by time. At equal times, calls come first, except that a
  /// client returns before its own next call.
  ///
  /// - Returns: The sorted events. If two clients return and call again at the same time, their order is a guess. A
  ///   second order is then returned too, in which operations that share a timestamp overlap.
  private func orders() -> (clients: [Moment], overlapping: [Moment]?) {
    let sorted = records.indices.sorted { (records[$0].call, records[$0].end) < (records[$1].call, records[$1].end) }
    var calls = sorted.map { Moment(time: records[$0].call, rank: -1, index: Int32($0), isEnd: false) }
    var ends = sorted.map { Moment(time: records[$0].end, rank: .max, index: Int32($0), isEnd: true) }

    // The consecutive operations of each client that meet at one time, by their places in `sorted`.
    var meetings: [(client: Int, last: Int, next: Int)] = []
    var latest = [Int?](repeating: nil, count: clients.count)
    // If a client's operations overlap, the client has several threads, and there is no program order to preserve.
    var hasThreads = [Bool](repeating: false, count: clients.count)
    for (place, index) in sorted.enumerated() {
      guard let client = records[index].client.map(Int.init) else { continue }
      defer { latest[client] = place }
      guard let last = latest[client] else { continue }
      let lastTime = records[sorted[last]].outcome == .unknown ? calls[last].time : ends[last].time
      if lastTime > calls[place].time { hasThreads[client] = true }
      if lastTime == calls[place].time { meetings.append((client, last, place)) }
    }

    var tied: [Int128: Int] = [:]
    var hasTies = false
    for (client, last, next) in meetings where !hasThreads[client] {
      ends[last].rank = 2 * last
      calls[next].rank = 2 * last + 1
      if tied.updateValue(client, forKey: calls[next].time) ?? client != client { hasTies = true }
    }

    let all = calls + ends.filter { records[Int($0.index)].outcome != .unknown }
    let order = all.sorted { ($0.time, $0.rank) < ($1.time, $1.rank) }
    return (order, hasTies ? order.sorted { ($0.time, $0.isEnd ? 1 : 0) < ($1.time, $1.isEnd ? 1 : 0) } : nil)
  }

  // MARK: Events

  private func read(_ parser: EventParser) throws(LogError) -> RecordedHistory {
    let (clientOrder, overlapping) = orders()
    return try read(overlapping ?? clientOrder, parser)
  }

  private func read(_ order: [Moment], _ empty: EventParser, heedsAllFlags: Bool = false) throws(LogError)
    -> RecordedHistory
  {
    let unset = heedsAllFlags ? [] : unset
    let (processes, overlap) = processes(in: order)
    var parser = empty
    describe(in: &parser.builder, ignoresFlags: !unset.isEmpty, overlap: overlap)

    var event = EventBuffer()
    try values.withText { values throws(LogError) in
      for (number, moment) in order.enumerated() {
        let record = records[Int(moment.index)]
        if number & 1023 == 1023, parser.isStopped() { throw parser.builder.error("reading was stopped", record.line) }
        func add(_ outcome: Outcome?) throws(LogError) {
          write(record, outcome, process: processes[Int(moment.index)], values, to: &event)
          try event.withText(line: record.line, item: record.item) { event throws(LogError) in
            try parser.addEvent(event)
          }
        }

        if !moment.isEnd { try add(nil) }
        guard moment.isEnd || record.outcome == .unknown else { continue }
        try add(record.isUnconfirmed && unset.contains(record.name) ? .ok : record.outcome)
      }
    }
    return try parser.finish()
  }

  /// The process of each record, and the line at which a client first had to become a new process, because it was busy.
  private func processes(in order: [Moment]) -> (names: [String], overlap: Int?) {
    var names = [String](repeating: "", count: records.count)
    var current = (0..<Int32(clients.count)).map { clients[$0] }
    // The record that each client's current process is running.
    var running = [Int32?](repeating: nil, count: clients.count)
    var overlap: Int?

    for moment in order {
      let index = Int(moment.index)
      guard let client = records[index].client.map(Int.init) else {
        names[index] = String(index)
        continue
      }
      if moment.isEnd {
        if running[client] == moment.index { running[client] = nil }
        continue
      }

      if running[client] != nil {
        current[client] = "\(clients[Int32(client)]) (from record \(index + 1))"
        overlap = overlap ?? records[index].line
      }
      names[index] = current[client]
      running[client] = records[index].outcome == .unknown ? nil : moment.index
    }
    return (names, overlap)
  }

  private func write(
    _ record: Record, _ outcome: Outcome?, process: String, _ values: EventText, to event: inout EventBuffer
  ) {
    func add(_ name: StaticString, _ value: Stored?) {
      guard let value else { return }
      event.append(.string, word: name)
      event.append(Int(value), of: values)
    }
    let type: StaticString =
      switch outcome {
      case nil: "invoke"
      case .ok: "ok"
      case .failed: "fail"
      case .unknown: "info"
      }

    event.removeAll()
    let map = event.open(.object)
    event.append(.string, word: "process")
    event.append(string: process)
    event.append(.string, word: "type")
    event.append(.string, word: type)
    event.append(.string, word: "f")
    event.append(string: functionNames[record.name])
    add("key", record.key)
    add("final", record.final)
    add("value", outcome == nil ? record.argument : record.result)

    if outcome != nil { add("error", record.error) }
    for case let map? in [record.conditions, outcome == nil ? nil : record.others] {
      for (name, value) in values.members(Int(map)) {
        event.append(name, of: values)
        event.append(value, of: values)
      }
    }
    event.close(map)
  }

  private func describe(in builder: inout HistoryBuilder, ignoresFlags: Bool, overlap: Int?) {
    builder.renamedFields = []
    builder.gaps = gaps
    builder.untestedErrors = untestedErrors
    builder.answers.hasZeroValues = hasZeroValues

    if ignoresFlags {
      builder.remarks.append("The field ok is never true for \(unsetNames), so it is ignored for those operations.")
    }
    if let bareRefusal {
      builder.remarks.append(
        "Records with ok=false are treated as unknown outcomes (the first is in line \(bareRefusal)). "
          + "Use the status fail for a definite failure.")
    }
    if let firstAnswer {
      builder.remarks.append(
        "The --object type receives errors such as \"\(firstAnswer.prefix(60))\" as replies. See --error.")
    }

    let unknown = counted(records.count { $0.outcome == .unknown }, "unknown outcome")
    builder.remarks.append("Each record is an operation, ordered by its call and return times; \(unknown).")
    if let overlap {
      builder.remarks.append(
        "When a client's operations overlap or share a timestamp, as in line \(overlap), "
          + "its later operations are treated as a new process.")
    }
    if clientField == nil, clients.count == 0 {
      builder.remarks.append("The records have no client field, so each operation is treated as a separate process.")
    }
    let hasVersions = builder.options.type == .versioned || records.contains(where: \.isConditional)
    let unused = unused.subtracting(builder.options.outcomes.map(\.field) + (hasVersions ? ["version"] : []))
    if !unused.isEmpty {
      builder.remarks.append("Unused fields: \(unused.sorted().prefix(10).joined(separator: ", ")). See --field.")
    }
  }
}
