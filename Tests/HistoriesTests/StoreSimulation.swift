import DistCheckHistories
import TestSupport

/// Simulates transactions on a store that provides an isolation level by construction.
struct StoreSimulation {
  enum Isolation: CaseIterable {
    /// Each transaction runs atomically.
    case serial
    /// Transactions read from their initial snapshot, and abort if a key that they wrote has changed since then.
    case snapshot
    /// Like `snapshot`, but a transaction aborts only if it has read its own appends.
    case forgetful
    /// Each read sees the data that is committed at that moment.
    case committed
  }

  private struct Transaction {
    var steps: [(isRead: Bool, key: Int, text: String)]
    var next = 0
    var own: [Int: [Int]] = [:]
    /// The lists that the transaction has read together with its own appends. It commits only if its appends still
    /// directly follow these elements.
    var shown: [(key: Int, before: [Int])] = []
    var start: Int
    var isOver = false
  }

  let isolation: Isolation
  let isLists: Bool
  /// The contents of all keys after each commit.
  private var states = [[Int: [Int]]()]
  private var lines: [String] = []
  private var value = 0

  static func history(
    _ isolation: Isolation, type: RecordedHistory.ObjectType, using generator: inout SplitMix64
  ) throws -> RecordedHistory {
    var simulation = StoreSimulation(isolation: isolation, isLists: type == .listAppend)
    simulation.run(150, &generator)
    return try RecordedHistory(parsing: simulation.lines.joined(separator: "\n"), type: type)
  }

  private init(isolation: Isolation, isLists: Bool) {
    self.isolation = isolation
    self.isLists = isLists
  }

  private mutating func run(_ count: Int, _ generator: inout SplitMix64) {
    var running: [Int: Transaction] = [:]
    var started = 0
    while started < count || !running.isEmpty {
      let process = Int.random(in: 0..<5, using: &generator)
      if var transaction = running[process] {
        if transaction.isOver {
          running[process] = nil
        } else {
          step(&transaction, of: process)
          running[process] = transaction
        }
      } else if started < count {
        started += 1
        var steps: [(isRead: Bool, key: Int, text: String)] = []
        for _ in 0..<Int.random(in: 1...4, using: &generator) {
          let isRead = Bool.random(using: &generator)
          if !isRead { value += 1 }
          steps.append((isRead, Int.random(in: 0..<4, using: &generator), isRead ? "null" : "\(value)"))
        }
        running[process] = Transaction(steps: steps, start: states.count - 1)
        write("invoke", process, steps)
      }
    }
  }

  private mutating func step(_ transaction: inout Transaction, of process: Int) {
    repeat {
      guard transaction.next < transaction.steps.count else { return commit(&transaction, of: process) }
      let (isRead, key, text) = transaction.steps[transaction.next]
      if isRead {
        let isOld = isolation == .snapshot || isolation == .forgetful
        let before = states[isOld ? transaction.start : states.count - 1][key] ?? []
        let own = transaction.own[key] ?? []
        if isLists, !own.isEmpty { transaction.shown.append((key, before)) }
        let found = isLists ? before + own : Array((before + own).suffix(1))
        transaction.steps[transaction.next].text = isLists ? "\(found)" : found.first.map(String.init) ?? "null"
      } else {
        transaction.own[key, default: []].append(Int(text)!)
      }
      transaction.next += 1
    } while isolation == .serial
  }

  private mutating func commit(_ transaction: inout Transaction, of process: Int) {
    transaction.isOver = true
    var state = states[states.count - 1]
    let isOvertaken = transaction.own.keys.contains { state[$0] != states[transaction.start][$0] }
    if isolation == .snapshot && isOvertaken || transaction.shown.contains(where: { state[$0] ?? [] != $1 }) {
      return write("fail", process, transaction.steps)
    }
    for (key, values) in transaction.own { state[key, default: []] += values }
    states.append(state)
    write("ok", process, transaction.steps)
  }

  private mutating func write(_ type: String, _ process: Int, _ steps: [(isRead: Bool, key: Int, text: String)]) {
    let parts = steps.map { "[\"\($0.isRead ? "r" : isLists ? "append" : "w")\",\($0.key),\($0.text)]" }
    lines.append(
      "{\"process\":\(process),\"type\":\"\(type)\",\"f\":\"txn\",\"value\":[\(parts.joined(separator: ","))]}")
  }
}
