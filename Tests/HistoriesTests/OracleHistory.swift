import DistCheckHistories
import Foundation

/// A history with the verdicts of `Tests/Oracles/consistency.py`.
struct OracleHistory {
  var kind: String
  var lines: [[String: Any]]
  var verdicts: [String: Any]
  var history: RecordedHistory

  /// - Parameter line: One line of output from `consistency.py --random`.
  init(line: some StringProtocol) {
    let object = try! JSONSerialization.jsonObject(with: Data(line.utf8)) as! [String: Any]
    lines = object["history"] as! [[String: Any]]
    verdicts = object["verdicts"] as? [String: Any] ?? [:]
    kind = object["kind"] as? String ?? "kv"
    if let type = RecordedHistory.ObjectType(rawValue: kind), [.rwRegister, .listAppend].contains(type) {
      let events = try! JSONSerialization.data(withJSONObject: lines)
      history = try! RecordedHistory(parsing: String(decoding: events, as: UTF8.self), type: type)
    } else {
      history = Self.history(kind, lines)
    }
  }

  static func history(_ kind: String, _ lines: [[String: Any]]) -> RecordedHistory {
    var names = Names()
    var lists: [[Int32]] = []
    var keys = Names()
    var processes = Names()
    var operations: [RecordedHistory.Operation] = []
    var running: [Int32: Int] = [:]

    func text(_ value: Any?) -> String? {
      guard let value, !(value is NSNull) else { return nil }
      return "\(value)"
    }

    func number(_ value: Any?) -> Int32 {
      text(value).map { $0.isEmpty ? Names.none : names.number(of: $0) } ?? Names.none
    }

    func call(_ f: String, _ value: Any?) -> RecordedHistory.Call {
      switch f {
      case "write": .write(number(value))
      case "cas": .compareAndSet(expected: number((value as! [Any])[0]), new: number((value as! [Any])[1]))
      case "append": .append(number(value))
      case "add" where kind == "counter": .increment(by: Int64(value as! Int))
      case "add": .add(number(value))
      case "remove": .remove(number(value))
      case "contains": .contains(number((value as? [Any])?[0] ?? value))
      case "enqueue": .enqueue(number(value))
      case "dequeue": .dequeue
      case "push": .push(number(value))
      case "pop": .pop
      case "acquire": .acquire
      case "release": .release
      default: .read
      }
    }

    for (place, line) in lines.enumerated() {
      let process = processes.number(of: text(line["process"])!)
      let type = line["type"] as! String
      let f = line["f"] as! String
      let value = line["value"]
      if type == "invoke" {
        var span = RecordedHistory.Span(
          process: process, begin: Int32(place), end: .max, outcome: .unknown, line: Int32(place + 1))
        span.isFinal = line["final"] as? Bool ?? false
        running[process] = operations.count
        operations.append(
          RecordedHistory.Operation(
            span: span, key: keys.number(of: text(line["key"]) ?? ""), call: call(f, value), result: Names.unknown))
        continue
      }

      let index = running[process]!
      if type == "info" { continue }
      operations[index].span.outcome = type == "ok" ? .ok : .failed
      operations[index].span.end = Int32(place)
      operations[index].call = call(f, value)
      switch f {
      case "contains": operations[index].result = (value as? [Any])?[1] as? Bool == true ? 1 : 0
      case "read" where kind == "set":
        lists.append((value as? [Any] ?? []).map(number))
        operations[index].result = lists.last!.isEmpty ? Names.none : Int32(lists.count - 1)
      case "read", "get", "dequeue", "pop": operations[index].result = number(value)
      default: operations[index].result = Names.none
      }
    }

    let types: [String: RecordedHistory.ObjectType] = [
      "cas-register": .casRegister, "set": .set, "queue": .queue, "stack": .stack, "mutex": .mutex,
      "counter": .counter, "text": .kv,
    ]
    var history = RecordedHistory(types[kind] ?? .register, .operations(operations))
    history.names = names
    history.keys = keys
    history.processes = processes
    history.lists = lists
    return history
  }
}
