// Checks that each producer and consumer moves through the log's offsets in order.
extension KafkaAnomalies {
  private struct Client {
    var sent: [Int32: Entry] = [:]
    var polled: [Int32: Entry] = [:]
    var isSubscribed: Bool = false
    /// The keys that the client has rewound to their beginning, each with the operation that did the seek.
    var rewound: [Int32: Int] = [:]
    /// The index of the client's last poll, if that poll returned no records.
    var emptyPoll: Int?
  }

  mutating func checkClients(_ isStopped: () -> Bool) {
    var clients = [Client](repeating: Client(), count: history.processes.count)
    for index in history.kafkaSteps.indices where !list.stops(isStopped) {
      follow(index, &clients[Int(history.span(index).process)], isStopped)
    }
    for index in clients.indices { noteSweeps(of: &clients[index]) }
    if history.kafkaSteps.joined().contains(where: { if case .subscribe = $0 { true } else { false } }) {
      list.notes.append(
        "A consumer group may rebalance, so a subscriber's offsets are compared only within one operation.")
    }
  }

  private mutating func noteSweeps(of client: inout Client) {
    guard let poll = client.emptyPoll.take() else { return }
    for (key, seek) in client.rewound where seek >= sweeps[key]?.seek ?? 0 {
      sweeps[key] = (seek, poll, client.polled[key]?.offset ?? .max)
    }
  }

  private mutating func follow(_ index: Int, _ client: inout Client, _ isStopped: () -> Bool) {
    let outcome = history.span(index).outcome
    if client.isSubscribed { client.polled = [:] }
    var sent: [Int32: Entry] = [:]
    var polled: [Int32: Entry] = [:]
    var moved: Set<Int32> = []
    var hasPolled = false

    for step in history.kafkaSteps[index] {
      switch step {
      case .send(let record) where isCommitted[index]:
        sent[record.key] = advance(to: record, index, from: sent[record.key] ?? client.sent[record.key], isPoll: false)
      case .poll(let records):
        hasPolled = true
        for key in moved {
          polled[key] = nil
          client.polled[key] = nil
        }
        for record in records where !list.stops(isStopped) {
          polled[record.key] = advance(
            to: record, index, from: polled[record.key] ?? client.polled[record.key], isPoll: true)
        }
        client.emptyPoll = records.isEmpty && outcome == .ok ? index : nil
      case .blindPoll:
        hasPolled = true
      case .assign(let keys, let rewinds) where outcome != .failed:
        noteSweeps(of: &client)
        client.polled = client.polled.filter { !rewinds && keys.contains($0.key) }
        client.rewound = client.rewound.filter { keys.contains($0.key) }
        guard outcome == .ok, !keys.isEmpty else { break }
        client.isSubscribed = false
        for key in keys where rewinds {
          client.polled[key] = (-1, Names.none, index)
          client.rewound[key] = index
        }
      case .subscribe where outcome != .failed:
        noteSweeps(of: &client)
        client = Client(sent: client.sent, isSubscribed: true)
      case .rebalance(let keys): moved.formUnion(keys)
      case .send, .assign, .subscribe: break
      }
    }

    if outcome == .unknown, hasPolled, polled.isEmpty {
      blindPolls.merge([history.span(index).process: index], uniquingKeysWith: min)
    }
    // An abort returns the consumer to its earlier position. After an unknown outcome, its position is unknown.
    if outcome == .unknown, hasPolled {
      noteSweeps(of: &client)
      client = Client(sent: client.sent, isSubscribed: client.isSubscribed)
    }
    guard outcome == .ok else { return }
    client.sent.merge(sent) { $1 }
    client.polled.merge(polled) { $1 }
  }

  /// Returns the client's new position.
  private mutating func advance(to record: Record, _ index: Int, from last: Entry?, isPoll: Bool) -> Entry? {
    guard let offset = offset(of: record) else { return last }
    let process = history.process(index)
    if let last, offset <= last.offset {
      add("out-of-order", record.name, core: [last.operation, index]) {
        "\(process) \(isPoll ? "polled" : "sent") \($0) at offset \(offset), after offset \(last.offset)"
      }
    } else if let last, isPoll, case let log = logs[Int(record.key)] {
      for entry in log[log.partitionIndex { $0.offset > last.offset }...].prefix(while: { $0.offset < offset }) {
        let start =
          last.offset < 0 ? "rewound to the beginning and then polled offset" : "polled offset \(last.offset) and then"
        add("skipped", KeyedValue(record.key, entry.value), core: [last.operation, index, entry.operation]) {
          "\(process) \(start) \(offset), but not \($0) at offset \(entry.offset)"
        }
      }
    }
    return (offset, record.value, index)
  }
}
