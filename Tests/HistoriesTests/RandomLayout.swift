import TestSupport

/// A run of a key-value store with failures and conditional writes, and perhaps one bug.
struct RandomRun {
  enum Ending { case ok, timedOut, rejected, mismatch }
  enum Condition: CaseIterable { case none, value, version, absent }
  enum Bug: CaseIterable { case none, staleRead, appliesRejectedWrite, ignoresCondition }

  struct Operation {
    var client: Int
    var key: String
    var isWrite: Bool
    var value: String?
    var start: Int
    var end: Int
    var ending: Ending = .ok
    /// The value or the version that a write requires, or "" if it requires an absent key.
    var condition: String?
    var version: String?
  }

  let condition: Condition
  private(set) var operations: [Operation] = []

  init(count: Int, failures: Int, _ condition: Condition, _ bug: Bug, using random: inout SplitMix64) {
    self.condition = condition
    var stored: [String: [(value: String, version: String)]] = [:]
    for number in 0..<count {
      let key = ["x", "y"].randomElement(using: &random)!
      // An operation overlaps only its neighbours, which belong to other clients.
      var operation = Operation(
        client: number % 3, key: key, isWrite: Bool.random(using: &random),
        start: 100 + 10 * number - Int.random(in: 1...7, using: &random),
        end: 100 + 10 * number + Int.random(in: 1...7, using: &random))
      let past = stored[key] ?? []
      let isBuggy = Int.random(in: 0..<4, using: &random) == 0
      if Int.random(in: 0..<100, using: &random) < failures {
        operation.ending = operation.isWrite && Bool.random(using: &random) ? .rejected : .timedOut
      }

      if !operation.isWrite {
        let seen = operation.ending == .ok ? past.dropLast(bug == .staleRead && isBuggy ? 1 : 0).last : nil
        operation.value = seen?.value
        operation.version = seen?.version
        operations.append(operation)
        continue
      }

      operation.value = "v\(number)"
      var isMet = true
      if condition != .none, condition == .absent || !past.isEmpty, Int.random(in: 0..<3, using: &random) > 0 {
        let known = past.dropLast(past.count > 1 && Int.random(in: 0..<3, using: &random) == 0 ? 1 : 0).last
        operation.condition = condition == .absent ? "" : condition == .value ? known?.value : known?.version
        isMet = condition == .absent ? past.isEmpty : known?.value == past.last?.value
        isMet = isMet || bug == .ignoresCondition && isBuggy
      }
      if !isMet, operation.ending == .ok { operation.ending = .mismatch }

      let takesEffect =
        switch operation.ending {
        case .ok: true
        case .timedOut: isMet && Bool.random(using: &random)
        case .rejected: bug == .appliesRejectedWrite
        case .mismatch: false
        }
      let version = "e\(String(UInt32.random(in: 0...UInt32.max, using: &random), radix: 16))0"
      if takesEffect { stored[key, default: []].append((operation.value!, version)) }
      if operation.ending == .ok { operation.version = version }
      operations.append(operation)
    }
  }

  /// The run in the manual's format, in which nothing has to be inferred.
  var standardText: String {
    let events = operations.enumerated().flatMap { number, operation in
      let name = [.value: "if-value", .version: "if-version"][condition]
      let required = operation.condition.map { text in
        name.map { #", "\#($0)": "\#(text)""# } ?? #", "if-absent": true"#
      }
      let head = #"{"process": \#(number), "f": "\#(operation.isWrite ? "put" : "get")", "key": "\#(operation.key)""#
      let value = #""value": \#(operation.value.map { "\"\($0)\"" } ?? "null")"#
      let version = condition == .version ? operation.version.map { #", "version": "\#($0)""# } : nil
      let ending =
        switch operation.ending {
        case .ok: #""ok"\#(version ?? "")"#
        case .timedOut: #""info""#
        case .rejected: #""fail""#
        case .mismatch: #""fail", "error": "compare failed""#
        }
      return [
        (
          2 * operation.start,
          #"\#(head), "type": "invoke"\#(operation.isWrite ? ", \(value)" : "")\#(required ?? "")}"#
        ),
        (2 * operation.end + 1, #"\#(head), \#(value), "type": \#(ending)}"#),
      ]
    }
    return events.sorted(by: <).map(\.1).joined(separator: "\n")
  }
}

/// A way to write a run, in which the fields for failures, conditions and other details have meaningless names.
struct RandomLayout {
  enum Format: CaseIterable { case json, csv, logfmt, prefixed }
  private enum Place: CaseIterable { case field, nested, onWrites, reply }

  /// How a success, a timeout, a rejection and a false condition are written in JSON. An empty text omits the field.
  private static let marks: [[String]] = [
    ["true", "false", "false", "false"], ["false", "true", "true", "true"], ["true", "null", "false", "false"],
    ["0", "4", "8", "9"], ["0", "-110", "-11", "-17"], ["1", "0", "0", "0"], ["200", "0", "429", "409"],
    ["", "\"$t\"", "\"$r\"", "\"$m\""], ["null", "\"$t $n\"", "\"$r $n\"", "\"$m $n\""],
    ["\"\"", "\"$t\"", "\"$t\"", "\"$t\""],
    ["\"$o\"", "\"$t\"", "\"$r\"", "\"$m\""], ["\"$o\"", "", "", ""], ["[]", "[\"$t\"]", "[\"$r\"]", "[\"$m\"]"],
    ["null", "{}", "{}", "{}"], ["", "{\"$o\": 3}", "{\"$o\": 5}", "{\"$o\": 6}"], ["$n", "null", "null", "null"],
  ]

  let format: Format
  private let words: [String]
  private let mark: [String]
  private let place: Place
  private let hasArguments: Bool
  private let hasDetails: Bool

  init(using random: inout SplitMix64) {
    words = (0..<12).map { index in
      "z" + String("bcdfghjklmnp".dropFirst(index).first!)
        + String((0..<3).map { _ in "qxjvz".randomElement(using: &random)! })
    }
    format = Format.allCases.randomElement(using: &random)!
    let isTyped = format == .json || format == .prefixed
    mark = Self.marks.filter { isTyped || !$0[1].contains { "[{".contains($0) } }.randomElement(using: &random)!
    place = Place.allCases.filter { isTyped || $0 != .nested }.randomElement(using: &random)!
    hasArguments = isTyped && Bool.random(using: &random)
    hasDetails = Bool.random(using: &random)
  }

  func text(of run: RandomRun) -> String {
    let rows = run.operations.enumerated().map { fields(of: $1, number: $0, run.condition) }
    func bare(_ text: String) -> String {
      text.contains(" ") ? text : text == "null" ? "" : text.replacing("\"", with: "")
    }
    let objects = rows.map { "{" + $0.filter { !$1.isEmpty }.map { "\"\($0)\": \($1)" }.joined(separator: ", ") + "}" }
    let lines =
      switch format {
      case .json: objects
      case .prefixed: objects.enumerated().map { "2026-01-02T03:04:05.\(1000 + $0)Z INFO test: \($1)" }
      case .logfmt: rows.map { $0.filter { !$1.isEmpty }.map { "\($0)=\(bare($1))" }.joined(separator: " ") }
      case .csv: [rows[0].map(\.0).joined(separator: ",")] + rows.map { $0.map { bare($1) }.joined(separator: ",") }
      }
    return lines.joined(separator: "\n")
  }

  private func fields(of operation: RandomRun.Operation, number: Int, _ kind: RandomRun.Condition) -> [(String, String)]
  {
    func quoted(_ text: String?) -> String { text.map { "\"\($0)\"" } ?? "null" }
    let ending = [.ok, .timedOut, .rejected, .mismatch].firstIndex(of: operation.ending)!
    var sign = zip(["$o", "$t", "$r", "$m", "$n"], words[..<4] + ["\(7_001 + 3 * number)"]).reduce(mark[ending]) {
      $0.replacing($1.0, with: $1.1)
    }
    // Without a mark on reads, a failed read has to show itself in another way.
    let isUnanswered = operation.ending != .ok && !operation.isWrite && [.onWrites, .reply].contains(place)
    if place == .onWrites, !operation.isWrite { sign = "" }

    var fields = [("client", "\(operation.client)"), ("op", operation.isWrite ? "\"put\"" : "\"get\"")]
    let condition = operation.condition.map { kind == .absent ? quoted(words[4]) : quoted($0) }
    if hasArguments {
      let arguments = [quoted(operation.key)] + (operation.isWrite ? [quoted(operation.value), condition] : [])
      fields.append(("args", "[\(arguments.compactMap(\.self).joined(separator: ", "))]"))
    } else {
      fields += [("key", quoted(operation.key)), ("value", quoted(operation.isWrite ? operation.value : nil))]
      fields.append((words[5], condition ?? ""))
    }

    let acknowledgement = place == .reply && ending > 0 ? quoted(words[ending]) : "\"OK\""
    fields.append(("result", operation.isWrite ? acknowledgement : quoted(operation.value)))
    fields += [("start", "\(operation.start)"), ("end", isUnanswered ? "-1" : "\(operation.end)")]
    if place != .reply {
      fields.append((words[6], place == .nested && !sign.isEmpty ? "{\"\(words[7])\": \(sign)}" : sign))
    }
    if kind == .version { fields.append((words[8], quoted(operation.version))) }
    if hasDetails {
      fields.append(
        (words[9], quoted(String(UInt32(truncatingIfNeeded: (number + 1) &* 2_654_435_761), radix: 16) + "-7")))
      fields.append((words[10], quoted("db-\((number * number + number / 2) % 3).local")))
      fields.append((words[11], "\(operation.end - operation.start)"))
    }
    return fields
  }
}
