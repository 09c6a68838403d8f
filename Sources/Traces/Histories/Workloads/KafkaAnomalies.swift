/// Finds the anomalies of a Kafka-like log, following Jepsen's test of Redpanda (Kingsbury 2022).
///
/// Offsets may have gaps, so a poll counts as skipping an offset only if a send or another poll shows that there is a
/// record at that offset. A poll's result is evidence of the log's contents even if its transaction aborts, but its
/// records count as delivered only if the transaction commits.
struct KafkaAnomalies {
  typealias Record = KafkaStep.Record
  /// A record's offset and value, and the operation that observed the record at that offset.
  typealias Entry = (offset: Int64, value: Int32, operation: Int)

  let history: RecordedHistory
  private var sends: [(record: Record, operation: Int)] = []
  private var polls: [(record: Record, operation: Int)] = []
  /// The operations that sent each record and did not fail, in the order in which they began.
  private var senders: [KeyedValue: [Int]] = [:]
  /// Whether each operation committed. An operation with an unknown outcome counts as committed if someone else polled
  /// a record that only this operation sent.
  private(set) var isCommitted: [Bool]
  /// The log of each key, sorted by offset.
  private(set) var logs: [[Entry]]
  private var places: [KeyedValue: [Entry]] = [:]
  /// For each key, the last time that a consumer read it from beginning to end: the seek, the final poll, and the
  /// offset reached.
  var sweeps: [Int32: (seek: Int, poll: Int, offset: Int64)] = [:]
  var blindPolls: [Int32: Int] = [:]
  private var reported: [String: Set<KeyedValue>] = [:]
  var list: AnomalyList = AnomalyList()

  init(_ history: RecordedHistory, isStopped: () -> Bool) {
    self.history = history
    logs = Array(repeating: [], count: history.keys.count)
    isCommitted = (0..<history.count).map { history.span($0).outcome == .ok }

    for (index, steps) in history.kafkaSteps.enumerated() {
      for step in steps {
        if case .send(let record) = step { sends.append((record, index)) }
        if case .poll(let records) = step { polls += records.map { ($0, index) } }
      }
    }

    for (record, index) in sends where history.span(index).outcome != .failed {
      senders[record.name, default: []].append(index)
    }
    for (record, index) in polls {
      if let sender = onlySender(of: record), sender != index { isCommitted[sender] = true }
    }

    for (record, index) in sends.filter({ isCommitted[$0.operation] }) + polls {
      if let offset = record.offset { logs[Int(record.key)].append((offset, record.value, index)) }
    }
    for key in logs.indices where !list.stops(isStopped) { settleLog(Int32(key)) }

    checkClients(isStopped)
    guard !list.stops(isStopped) else { return }
    checkSends()
    checkPolls()
    checkDependencies()
    if polls.isEmpty { list.gap = "no poll returned a record" }
  }

  private func onlySender(of record: Record) -> Int? { senders[record.name].flatMap { $0.count == 1 ? $0[0] : nil } }

  /// If the send did not report an offset, the offset from a poll is used.
  func offset(of record: Record) -> Int64? {
    record.offset ?? (onlySender(of: record) == nil ? nil : places[record.name]?[0].offset)
  }

  mutating func add(_ name: String, _ record: KeyedValue, core: [Int], _ summary: (String) -> String) {
    guard reported[name, default: []].insert(record).inserted else { return }
    let text = history.name(of: record)
    list.add(name, witness: text, forbiddenBy: ["kafka"]) { Violation(core: core, summary: summary(text)) }
  }

  private mutating func settleLog(_ key: Int32) {
    var log: [Entry] = []
    let names = history.names
    for entry in logs[Int(key)].sorted(by: { ($0.offset, $0.operation) < ($1.offset, $1.operation) }) {
      let name = KeyedValue(key, entry.value)
      if let last = log.last, last.offset == entry.offset {
        guard last.value != entry.value else { continue }
        add("inconsistent-offsets", name, core: [last.operation, entry.operation]) {
          "offset \(entry.offset) has both \(names[last.value]) and \($0)"
        }
      } else {
        log.append(entry)
      }
      if places[name]?.last?.offset != entry.offset { places[name, default: []].append(entry) }
      guard let all = places[name], all.count > max(1, senders[name]?.count ?? 0) else { continue }
      add("duplicated", name, core: [all[0].operation, entry.operation]) {
        "\($0) is at offset \(all[0].offset), and again at \(entry.offset)"
      }
    }
    logs[Int(key)] = log
  }

  /// Checks that each committed send is delivered.
  private mutating func checkSends() {
    let history = history
    var delivered: [KeyedValue: Set<Int64>] = [:]
    var furthest: [Int32: Entry] = [:]
    for (record, index) in polls where history.span(index).outcome != .failed {
      delivered[record.name, default: []].insert(record.offset!)
      if isCommitted[index], index < blindPolls[history.span(index).process] ?? .max,
        record.offset! > furthest[record.key]?.offset ?? -1
      {
        furthest[record.key] = (record.offset!, record.value, index)
      }
    }

    var unseen = 0
    let committed = sends.filter { isCommitted[$0.operation] }
    // If the same message was sent twice, it must be delivered twice. Match the sends with a known offset first.
    for (record, index) in committed.filter({ $0.record.offset != nil }) + committed.filter({ $0.record.offset == nil })
    {
      let own = (onlySender(of: record) == nil ? record.offset : nil) ?? delivered[record.name]?.first
      if let own, delivered[record.name]?.remove(own) != nil {
        // The record was delivered once, but may have disappeared since.
        if let sweep = sweeps[record.key], sweep.offset < own, history.span(sweep.seek).begin > history.span(index).end
        {
          unseen += 1
        }
        continue
      }
      let isTorn = history.span(index).outcome != .ok
      let rest = isTorn ? "; another send of \(history.label(index)) was polled" : ""
      if let offset = offset(of: record), let last = furthest[record.key], last.offset > offset {
        add(isTorn ? "torn" : "lost", record.name, core: [index, last.operation]) {
          "no committed poll returned \($0) at offset \(offset), "
            + "though \(history.label(last.operation)) reached offset \(last.offset)\(rest)"
        }
      } else if let (seek, poll, _) = sweeps[record.key],
        history.span(seek).begin > (isTorn ? history.span(index).begin : history.span(index).end)
      {
        add(isTorn ? "torn" : "unseen", record.name, core: [index, seek, poll]) {
          "no committed poll returned \($0), "
            + "though \(history.process(poll)) later polled that key to the end\(rest)"
        }
      } else {
        unseen += 1
      }
    }

    guard unseen > 0 else { return }
    let text = "last polls did not reach \(counted(unseen, "record"))"
    guard !history.ignoresUnseen else { return list.notes.append("The \(text).") }
    list.gap = "the \(text); at the end, seek to the beginning and poll until nothing is left, or pass --ignore unseen"
  }

  /// Checks that each polled record comes from an earlier send that did not fail.
  private mutating func checkPolls() {
    let attempts = Dictionary(sends.map { ($0.record.name, $0.operation) }) { first, _ in first }
    for (record, index) in polls {
      var finding: (name: String, send: Int?, reason: String)?
      if let first = senders[record.name]?[0] {
        if onlySender(of: record) == index {
          finding = ("precommitted-read", nil, ", which it had sent itself and not yet committed")
        } else if history.hasBeginnings, history.span(index).end < history.span(first).begin {
          finding = ("premature", first, " before it was sent")
        }
      } else {
        finding =
          attempts[record.name].map { ("G1a", $0, ", whose send failed") } ?? (
            "unexpected", nil, ", which nobody had sent"
          )
      }
      guard let (name, send, reason) = finding, case let label = history.label(index) else { continue }
      add(name, record.name, core: [send ?? index, index]) { "\(label) returned \($0)\(reason)" }
    }
  }

  /// Checks that each transaction can commit after those whose records it polled. These dependencies and real time must
  /// not form a cycle.
  private mutating func checkDependencies() {
    var sources = [[(sender: Int, name: KeyedValue)]](repeating: [], count: history.count)
    var readers = [[Int]](repeating: [], count: history.count)
    for (record, index) in polls {
      guard let sender = onlySender(of: record), sender != index else { continue }
      sources[index].append((sender, record.name))
      readers[sender].append(index)
    }

    var waiting = sources.map(\.count)
    var ready = waiting.indices.filter { waiting[$0] == 0 }
    // For each operation, the dependency that began last. An operation counts as its own dependency here.
    var latest = Array(0..<history.count)
    while let index = ready.popLast() {
      for (sender, name) in sources[index] {
        latest[index] = max(latest[index], latest[sender])
        guard history.hasBeginnings, history.span(index).end < history.span(latest[sender]).begin else { continue }
        let labels = [index, latest[sender]].map(history.label)
        add("premature", name, core: [index, sender, latest[sender]]) {
          "\(labels[0]) returned \($0) before \(labels[1]) began, although the record's sender depends on \(labels[1])"
        }
      }
      for reader in readers[index] {
        waiting[reader] -= 1
        if waiting[reader] == 0 { ready.append(reader) }
      }
    }

    // Any operation that the topological sort did not reach depends on another such operation, so following these links
    // finds a cycle.
    func source(of index: Int) -> (sender: Int, name: KeyedValue) { sources[index].first { waiting[$0.sender] > 0 }! }
    guard var start = waiting.firstIndex(where: { $0 > 0 }) else { return }
    var visited: Set<Int> = []
    while visited.insert(start).inserted { start = source(of: start).sender }
    let cycle = sequence(first: start) { source(of: $0).sender == start ? nil : source(of: $0).sender }
    add("G1c", source(of: start).name, core: Array(cycle)) { _ in
      "these transactions form a cycle in which each polled a record that another one sent"
    }
  }
}

extension KafkaStep.Record {
  var name: KeyedValue { KeyedValue(key, value) }
}
