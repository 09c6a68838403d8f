/// Lost, duplicated, skipped and reordered records of a Kafka-like log, after Jepsen's test of Redpanda (Kingsbury 2022).
///
/// Offsets may have gaps. So a poll skips something only if a send or another poll shows a record there. O(n log n).
struct KafkaAnomalies {
  private typealias Record = KafkaStep.Record
  /// A record at an offset, and the operation that showed it there.
  private typealias Entry = (offset: Int64, value: Int32, operation: Int)

  private let history: RecordedHistory
  /// The log of each key, by offset.
  private var logs: [[Entry]]
  private var sends: [KeyedValue: [Int]] = [:]
  private var polled: Set<KeyedValue> = []
  private var reported: [String: Set<KeyedValue>] = [:]
  private(set) var list = AnomalyList()

  init(_ history: RecordedHistory) {
    self.history = history
    logs = Array(repeating: [], count: history.keys.count)
    var lastPolled = [Entry?](repeating: nil, count: history.keys.count)
    forEachRecord { this, record, index, isSend in
      let outcome = history.span(index).outcome
      if isSend { this.sends[KeyedValue(record.key, record.value), default: []].append(index) }
      // A consumer may have got its records although its operation failed later.
      if !isSend { this.polled.insert(KeyedValue(record.key, record.value)) }
      guard outcome == .ok, let offset = record.offset else { return }
      this.logs[Int(record.key)].append((offset, record.value, index))
      if !isSend, offset > lastPolled[Int(record.key)]?.offset ?? .min {
        lastPolled[Int(record.key)] = (offset, record.value, index)
      }
    }
    for key in logs.indices { settleLog(Int32(key)) }
    checkRecords(lastPolled)
    checkClients()
    if polled.isEmpty { list.gap = "no poll returned a record" }
  }

  private mutating func forEachRecord(_ body: (inout Self, Record, _ operation: Int, _ isSend: Bool) -> Void) {
    for (index, steps) in history.kafkaSteps.enumerated() {
      for step in steps {
        if case .send(let record) = step { body(&self, record, index, true) }
        if case .poll(let records) = step { for record in records { body(&self, record, index, false) } }
      }
    }
  }

  /// Notes an anomaly once for each record that it concerns.
  private mutating func add(_ name: String, _ key: Int32, _ value: Int32, core: [Int], _ summary: (String) -> String) {
    guard reported[name, default: []].insert(KeyedValue(key, value)).inserted else { return }
    let record = history.name(of: KeyedValue(key, value))
    list.add(name, witness: record, forbiddenBy: ["kafka"]) { Violation(core: core, summary: summary(record)) }
  }

  /// Leaves one entry for each offset.
  private mutating func settleLog(_ key: Int32) {
    var log: [Entry] = []
    var places: [Int32: [Entry]] = [:]
    let names = history.names
    for entry in logs[Int(key)].sorted(by: { ($0.offset, $0.operation) < ($1.offset, $1.operation) }) {
      if let last = log.last, last.offset == entry.offset {
        guard last.value != entry.value else { continue }
        add("inconsistent-offsets", key, entry.value, core: [last.operation, entry.operation]) {
          "offset \(entry.offset) has both \(names[last.value]) and \($0)"
        }
      } else {
        log.append(entry)
      }
      if places[entry.value]?.last?.offset != entry.offset { places[entry.value, default: []].append(entry) }
      let all = places[entry.value]!
      if all.count > max(1, sends[KeyedValue(key, entry.value)]?.count ?? 0) {
        add("duplicated", key, entry.value, core: [all[0].operation, entry.operation]) {
          "\($0) is at offset \(all[0].offset), and again at \(entry.offset)"
        }
      }
    }
    logs[Int(key)] = log
  }

  private mutating func checkRecords(_ lastPolled: [Entry?]) {
    let history = history
    var unseen = 0
    forEachRecord { this, record, index, isSend in
      guard history.span(index).outcome == .ok else { return }
      let name = KeyedValue(record.key, record.value)
      if isSend {
        guard !this.polled.contains(name) else { return }
        guard let offset = record.offset, let last = lastPolled[Int(record.key)], last.offset > offset else {
          return unseen += 1
        }
        this.add("lost", record.key, record.value, core: [index, last.operation]) {
          "no poll returned \($0) at offset \(offset), though \(history.label(last.operation)) got to offset \(last.offset)"
        }
      } else if let sends = this.sends[name] {
        guard sends.allSatisfy({ history.span($0).outcome == .failed }) else { return }
        this.add("G1a", record.key, record.value, core: [sends[0], index]) {
          "\(history.label(index)) returned \($0), whose send failed"
        }
      } else {
        this.add("unexpected", record.key, record.value, core: [index]) {
          "\(history.label(index)) returned \($0), which nobody had sent"
        }
      }
    }
    if unseen > 0 {
      list.notes.append("No poll got as far as \(counted(unseen, "record")), so they may be lost as well.")
    }
  }

  /// Follows each producer and each consumer through the logs.
  private mutating func checkClients() {
    struct Client {
      var sent: [Int32: Entry] = [:]
      var polled: [Int32: Entry] = [:]
      var isSubscribed = false
    }
    var clients = [Client](repeating: Client(), count: history.processes.count)
    for (index, steps) in history.kafkaSteps.enumerated() {
      let (process, isKnown) = (Int(history.span(index).process), history.span(index).outcome == .ok)
      if clients[process].isSubscribed { clients[process].polled = [:] }
      for step in steps {
        switch step {
        case .send(let record) where isKnown: follow(record, index, &clients[process].sent, isPoll: false)
        case .poll(let records) where isKnown:
          for record in records { follow(record, index, &clients[process].polled, isPoll: true) }
        case .poll: clients[process].polled = [:]
        case .assign(let keys):
          clients[process].polled = clients[process].polled.filter { isKnown && keys.contains($0.key) }
          if isKnown, !keys.isEmpty { clients[process].isSubscribed = false }
        case .subscribe: (clients[process].isSubscribed, clients[process].polled) = (true, [:])
        case .send: break
        }
      }
    }
    if history.kafkaSteps.joined().contains(where: { if case .subscribe = $0 { true } else { false } }) {
      list.notes.append("A group may move a subscriber, so its offsets are compared only within one operation.")
    }
  }

  private mutating func follow(_ record: Record, _ index: Int, _ positions: inout [Int32: Entry], isPoll: Bool) {
    guard let offset = record.offset,
      let last = positions.updateValue((offset, record.value, index), forKey: record.key)
    else { return }
    let (process, log) = (history.process(index), logs[Int(record.key)])
    guard offset > last.offset else {
      return add("out-of-order", record.key, record.value, core: [last.operation, index]) {
        "\(process) \(isPoll ? "polled" : "sent") \($0) at offset \(offset), after offset \(last.offset)"
      }
    }
    guard isPoll else { return }
    for entry in log[log.partitionIndex { $0.offset > last.offset }...].prefix(while: { $0.offset < offset }) {
      add("skipped", record.key, entry.value, core: [last.operation, index, entry.operation]) {
        "\(process) polled offset \(last.offset) and then \(offset), but not \($0) at offset \(entry.offset)"
      }
    }
  }
}
