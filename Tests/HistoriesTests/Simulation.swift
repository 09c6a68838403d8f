import DistCheckHistories
import Foundation
import TestSupport

/// Simulates processes that use unreplicated objects. Each operation takes effect atomically between its start and end.
struct Simulation {
  private struct Running {
    var f: String
    var key: String
    var value: Any
    /// The operation's outcome, which is set when it takes effect.
    var end: String?
  }

  private static let functions = [
    "cas-register": ["write", "cas", "read"], "set": ["add", "remove", "contains"], "queue": ["enqueue", "dequeue"],
    "stack": ["push", "pop"], "mutex": ["acquire", "release"], "counter": ["add", "read"],
  ]

  let kind: String
  private var contents: [String: [Int]] = [:]
  private var lines: [[String: Any]] = []

  static func history(
    _ kind: String, operations: Int, processes: Int, using generator: inout SplitMix64
  ) -> RecordedHistory {
    var simulation = Simulation(kind: kind)
    simulation.run(operations, processes, &generator)
    return OracleHistory.history(kind, simulation.lines)
  }

  private init(kind: String) { self.kind = kind }

  private mutating func run(_ count: Int, _ processes: Int, _ generator: inout SplitMix64) {
    var running: [Int: Running] = [:]
    var started = 0
    while started < count || !running.isEmpty {
      let process = Int.random(in: 0..<processes, using: &generator)
      if var operation = running[process] {
        if let end = operation.end {
          lines.append(line(process, end, operation))
          running[process] = nil
        } else {
          let result = effect(operation)
          operation.value = result ?? operation.value
          operation.end = result == nil ? "fail" : "ok"
          running[process] = operation
        }
      } else if started < count {
        started += 1
        let f = (Self.functions[kind] ?? ["write", "read"]).randomElement(using: &generator)!
        let key = kind == "kv" ? ["x", "y", "z"].randomElement(using: &generator)! : "x"
        let isUnique = ["register", "kv", "queue", "stack"].contains(kind)
        let value = isUnique ? started : Int.random(in: 1...5, using: &generator)
        let operation = Running(
          f: f, key: key, value: f == "cas" ? [value, Int.random(in: 1...5, using: &generator)] : value)
        lines.append(line(process, "invoke", operation))
        running[process] = operation
      }
    }
  }

  private func line(_ process: Int, _ type: String, _ operation: Running) -> [String: Any] {
    ["process": process, "type": type, "f": operation.f, "key": operation.key, "value": operation.value]
  }

  /// Applies the operation and returns its result, or nil if it fails.
  private mutating func effect(_ operation: Running) -> Any? {
    let items = contents[operation.key] ?? []
    let value = operation.value as? Int ?? 0
    var after = items
    var result: Any = operation.value

    switch operation.f {
    case "write": after = [value]
    case "cas":
      let pair = operation.value as! [Int]
      guard items.last == pair[0] else { return nil }
      after = [pair[1]]
    case "add" where kind == "counter": after = [(items.last ?? 0) + value]
    case "add": after = items.filter { $0 != value } + [value]
    case "remove":
      guard items.contains(value) else { return nil }
      after = items.filter { $0 != value }
    case "contains": result = [value, items.contains(value)] as [Any]
    case "enqueue", "push": after.append(value)
    case "dequeue":
      result = items.first ?? NSNull()
      after = Array(items.dropFirst())
    case "pop":
      result = items.last ?? NSNull()
      after = Array(items.dropLast())
    case "acquire", "release":
      guard items.isEmpty == (operation.f == "acquire") else { return nil }
      after = items.isEmpty ? [1] : []
    default: result = items.last ?? (kind == "counter" ? 0 : NSNull())
    }

    contents[operation.key] = after
    return result
  }

  /// A copy of the history in which one read returns a value that was overwritten before the read
  /// began. Nil if there is no such value.
  static func stale(_ history: RecordedHistory) -> RecordedHistory? {
    guard case .operations(var operations) = history.content else { return nil }
    let writes = operations.filter { if case .write = $0.call { true } else { false } }
    for index in operations.indices.reversed() where operations[index].call == .read {
      let before = writes.filter { $0.key == operations[index].key && $0.span.end < operations[index].span.begin }
      guard let last = before.max(by: { $0.span.begin < $1.span.begin }),
        let old = before.first(where: { $0.span.end < last.span.begin }), case .write(let value) = old.call
      else { continue }
      operations[index].result = value
      var history = history
      history.content = .operations(operations)
      return history
    }
    return nil
  }
}
