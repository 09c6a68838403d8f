import DistCheckLogs

extension HistoryBuilder {
  /// Takes O(operations) time.
  mutating func finish() throws(LogError) -> RecordedHistory {
    blameSkippedLinesForMissingCompletions()
    let withAnswers = try rivalWithUnknownErrorsAsAnswers()
    let type = try workload == nil ? inferredType() : .register
    if workload == nil { unused.forgetConditions(withVersions: type == .versioned) }
    let marks = marks(for: type)
    let repeatedTokens = repeatedTokens(for: type)
    let sharedValues = hasRegisters(type) && !traits.operations.isEmpty ? SharedValues(self) : nil
    // Go writes "" for a missing value.
    let hasNames = names.count > 1 || names.count == 1 && (type != .kv || !names[0].isEmpty)
    let lacksValues = workload == nil && type != .mutex && type != .bank && transactions.isEmpty && !hasNames
    if workload == .kafka {
      keys = kafka.keys
      names = kafka.values
    }

    let content: RecordedHistory.Content
    switch type {
    case .listAppend: content = .listTransactions(transactions)
    case .rwRegister: content = .registerTransactions(transactions)
    default:
      if workload == nil { try settle(type) } else { try settleKeys() }
      content = type == .bank ? .registerTransactions(transactions) : .operations(operations)
    }

    var history = RecordedHistory(type, content)
    history.accesses = accesses
    history.lists = lists
    history.names = names
    history.keys = keys
    history.processes = processes
    let (times, assumedTimeUnit) = clock.times(in: options.timeUnit)
    history.times = times
    history.assumedTimeUnit = assumedTimeUnit
    history.lacksValues = lacksValues
    history.remarks = allRemarks
    history.workload = workload
    history.calls = calls
    history.marks = marks
    history.repeatedTokens = repeatedTokens
    history.sharedValues = sharedValues
    history.kafkaSteps = kafka.steps
    history.hasRealTime = hasEvents
    history.hasBeginnings = firstCompletion == nil
    history.hasUnorderedDrains = hasUnorderedDrains
    history.allowsNegativeBalances = options.allowsNegativeBalances
    if hasKeyField {
      history.reading.keys = "field \(options.fields[.key] ?? "key")"
    } else {
      history.reading.keys = arePairs == true ? "pairs" : nil
    }
    history.reading.processField = namesProcesses == true ? options.fields[.process] ?? "process" : nil
    history.ignoresUnseen = options.ignored.contains("unseen")
    reportGaps(in: &history)

    history.divergence = history.findDivergence()
    answers.apply(to: &history, options)
    // A reply such as `false` from a delete is a value too.
    if lacksValues, case .operations(let operations) = history.content {
      history.lacksValues = operations.allSatisfy { $0.answer == Names.none }
    }
    for index in history.rivals.indices { try complete(&history.rivals[index].history) }
    try complete(&history)
    if let withAnswers { history.rivals.append(withAnswers) }
    history.service = service
    if service == .etcd { try history.useEtcd(file: file) }
    return history
  }

  private func reportGaps(in history: inout RecordedHistory) {
    history.gaps = gaps + (untestedErrors.isEmpty ? [] : [HistoryGap(unknownErrors: untestedErrors)])
    reportDamage(in: &history)
    unusedResults.report(in: &history, options)
    if !options.allowedGaps.contains(.unusedOrder) {
      let clocks: [(EventClock, UnusedTimes.Source)] = [(clock, .time), (otherClock, .time), (indexClock, .index)]
      history.unusedTimes = clocks.compactMap { $0.unusedTimes(eventCount: Int(eventIndex), source: $1) }
    }
  }

  private func complete(_ history: inout RecordedHistory) throws(LogError) {
    try interpretVersions(of: &history)
    if history.count > 0 { try setInitialValue(of: &history) }
    history.damage.lostValues.formUnion(skipped.lostUpdates.values(in: history))
    if namesProcesses == false, options.fields[.process] != ReadingOptions.absent, history.count > 1 {
      let question =
        "the events have no process field; \(processAdvice), "
        + "or --field process=none if each operation has its own process"
      history.rivals.append(
        .init(history: history.inOneProcess, question: question, isEssential: !unused.names.isEmpty))
    }
    // The Kafka check has its own handling for clients that continue after a timeout.
    if workload != .kafka { history.separate(abandoned) }
  }

  private var allRemarks: [String] {
    var all =
      remarks + traits.remarks + unused.remarks + [clock.remark, mixedTypes.remark, skipped.remark].compactMap { $0 }
    if let text = keys.respelled ?? names.respelled ?? processes.respelled {
      all.append("Composed and decomposed accents are treated as equal, as in \(text.prefix(40)).")
    }
    if arePairs == true {
      all.append("Values are read as [key value] pairs, the format that jepsen.independent writes.")
    }
    if hasUnusedKey {
      all.append(
        "The key field of a transaction is ignored. For separate stores, record [KEY TRANSACTION] as the value.")
    }
    if !transactionNames.isEmpty {
      all.append("The values of \(enumerated(transactionNames)) are read as transactions.")
    }
    if firstCompletion != nil { all.append("The file has only completions, so it does not say when operations began.") }
    if namesProcesses == false {
      all.append("The events have no process field, so each operation is treated as a separate process.")
    }
    if !options.ignored.isEmpty, ignoredCount > 0 {
      all.append(
        "Ignored \(counted(ignoredCount, "event")) (\(enumerated(options.ignored.sorted())), and any injected faults).")
    }
    return all
  }
}

extension RecordedHistory {
  /// A copy of the history in which one client issues all operations. The client gets a new process id after each
  /// unknown outcome.
  fileprivate var inOneProcess: RecordedHistory {
    var history = self
    var process = Int32(0)
    history.changeSpans { _, span in
      span.process = min(process, Int32(processes.count - 1))
      if span.outcome == .unknown { process += 1 }
    }
    return history
  }

  /// Handles clients that continue after a timeout.
  ///
  /// The operation that timed out follows the client's earlier operations, but need not precede its later ones. Program
  /// order cannot express that, so three variants of the history are checked. The first moves that operation to a new
  /// process, and the second moves the later operations instead. A violation in either is real. The third variant moves
  /// nothing, and a model is known to hold only if it holds there.
  fileprivate mutating func separate(_ abandoned: [Int]) {
    var changing = Set(abandoned)
    if case .operations(let operations) = content, workload == nil {
      changing = changing.filter { !Effect(operations[$0]).isQuery }
    }
    guard let first = changing.min() else { return }
    remarks.append(
      "Some clients continue after an operation with unknown outcome (the first is in line \(span(first).line)). "
        + "Each such operation is treated as a separate process."
    )

    let unchanged = self
    var other = self
    var names = processes
    var renamed: [Int32: Int32] = [:]
    changeSpans { index, span in
      if changing.contains(index) { span.process = names.number(of: "\(names[span.process]) (\(other.label(index)))") }
    }
    other.changeSpans { index, own in
      let client = own.process
      own.process = renamed[client] ?? client
      if changing.contains(index) { renamed[client] = span(index).process }
    }
    processes = names
    other.processes = names

    rivals.append(Rival(history: other, question: "", isEssential: false, role: .fewerOrders))
    let question =
      "an operation that timed out would have to take effect after its client's later operations; "
      + "give a client a new process id after a timeout"
    rivals.append(Rival(history: unchanged, question: question, isEssential: false, role: .moreOrders))
  }

  mutating func changeSpans(_ change: (Int, inout Span) -> Void) {
    switch content {
    case .operations(var operations):
      for index in operations.indices { change(index, &operations[index].span) }
      content = .operations(operations)
    case .registerTransactions(var transactions), .listTransactions(var transactions):
      for index in transactions.indices { change(index, &transactions[index].span) }
      content = type == .listAppend ? .listTransactions(transactions) : .registerTransactions(transactions)
    }
  }
}
