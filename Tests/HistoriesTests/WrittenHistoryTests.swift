import DistCheckLogs
import Foundation
import TestSupport
import Testing

@testable import DistCheckHistories

/// Writing a history to a file and reading it back must not change its verdict, whatever the values and the format.
@Suite(.timed) struct WrittenHistoryTests {
  @Test(.needs(.python, .fullSize)) func everyFormatKeepsTheVerdict() async throws {
    var generator = SplitMix64(seed: 1)
    let samples = (0..<Scale.size(40, nightly: 2_000)).map { _ in Sample(using: &generator) }
    let workspace = try Workspace()
    let input = "\(workspace.folder.path)\n" + samples.map(\.python).joined(separator: "\n")
    let outcome = try await Python.run(Self.writers, on: input)
    try #require(outcome.code == 0, "\(outcome.errors)")

    let names = workspace.names()
    let expected = samples.map { $0.history.answer($0.model) }
    var refusalCount = 0
    for name in names {
      let index = try #require(Int(name.prefix { $0 != "." }))
      let path = workspace.folder.appending(path: name).path
      let report = try RecordedHistory(reading: path, options: ReadingOptions()).report(samples[index].model)
      guard report.summary.rawValue != expected[index] || report.refusal != nil else { continue }

      refusalCount += 1
      let text = report.text().joined(separator: "\n")
      let contents = try workspace.contents(of: name)
      #expect(report.summary == .inconclusive && text.contains("--cells"), "\(name): \(text)\n\(contents)")
    }

    print("\(refusalCount) of \(names.count) written histories were refused")
    #expect(names.count == 11 * samples.count && 20 * refusalCount <= names.count)
    for verdict in ["holds", "violated"] { #expect(5 * expected.count { $0 == verdict } > samples.count) }
  }

  /// Writes each history in each format. The input has the folder, and then one list of events in each line.
  private static let writers: String = #"""
    import ast, csv, json

    def edn(value):
        if value is None: return "nil"
        if isinstance(value, list): return "[" + " ".join(map(edn, value)) + "]"
        return f"{value}N" if isinstance(value, int) and value >= 2**63 else json.dumps(value)

    def write_csv(file, rows, **options):
        writer = csv.DictWriter(file, list(rows[0]), **options)
        writer.writeheader()
        writer.writerows(rows)

    def records(events):
        running = {}
        for event in events:
            if event["type"] == "invoke":
                running[event["process"]] = event["time"]
                continue
            yield {"client": event["process"], "f": event["f"], "value": event["value"], "status": event["type"],
                   "start": running[event["process"]], "end": event["time"]}

    def with_json_lists(events):
        return [{**e, "value": json.dumps(e["value"])} if isinstance(e["value"], list) else e for e in events]

    writers = {
        "jsonl": lambda f, es: f.writelines(json.dumps(e) + "\n" for e in es),
        "json": lambda f, es: json.dump(es, f),
        "indented.json": lambda f, es: json.dump(es, f, indent=2, ensure_ascii=False),
        "records.jsonl": lambda f, es: f.writelines(json.dumps(r) + "\n" for r in records(es)),
        "edn": lambda f, es: f.writelines(
            f"{{:process {e['process']}, :type :{e['type']}, :f :{e['f']}, :value {edn(e['value'])}}}\n" for e in es),
        "txt": lambda f, es: f.writelines(f"{e['process']}\t:{e['type']}\t:{e['f']}\t{edn(e['value'])}\n" for e in es),
        "csv": write_csv,
        "quoted.csv": lambda f, es: write_csv(f, es, quoting=csv.QUOTE_ALL),
        "nonnumeric.csv": lambda f, es: write_csv(f, es, quoting=csv.QUOTE_NONNUMERIC),
        "tsv": lambda f, es: write_csv(f, with_json_lists(es), dialect="excel-tab"),
        "records.csv": lambda f, es: write_csv(f, list(records(es))),
    }

    folder, *lines = open(file, encoding="utf-8").read().split("\n")
    for index, line in enumerate(lines):
        fields = ["process", "type", "f", "value", "time"]
        events = [dict(zip(fields, (*event, time))) for time, event in enumerate(ast.literal_eval(line))]
        for suffix, write in writers.items():
            with open(f"{folder}/{index}.{suffix}", "w", newline="", encoding="utf-8") as output:
                write(output, events)
    """#
}

/// A random history of two clients. Its values are easy to confuse, and every other history has a wrong read.
private struct Sample {
  private enum Kind: CaseIterable { case register, set, queue, listAppend }

  private let kind: Kind
  /// The values, as Python literals. The history in memory knows only their indices.
  private let values: [String]
  private var events: [String] = []
  private var operations: [RecordedHistory.Operation] = []
  private var transactions: [RecordedHistory.Transaction] = []
  private var accesses: [RecordedHistory.Access] = []
  private var lists: [[Int32]] = []

  var python: String { "[\(events.joined(separator: ", "))]" }
  var model: String { kind == .listAppend ? "strict-serializable" : "linearizable" }

  var history: RecordedHistory {
    var history =
      switch kind {
      case .register: RecordedHistory(.casRegister, .operations(operations))
      case .set: RecordedHistory(.set, .operations(operations))
      case .queue: RecordedHistory(.queue, .operations(operations))
      case .listAppend: RecordedHistory(.listAppend, .listTransactions(transactions))
      }
    history.accesses = accesses
    history.lists = lists
    for index in values.indices { _ = history.names.number(of: "value \(index)") }
    for process in ["0", "1"] { _ = history.processes.number(of: process) }
    _ = history.keys.number(of: "")
    return history
  }

  init(using generator: inout SplitMix64) {
    kind = Kind.allCases.randomElement(using: &generator)!
    values = Self.values(using: &generator)
    let wrongRound = generator.chance(0.5) ? Int.random(in: 1..<values.count, using: &generator) : nil

    var contents: [Int32] = []
    for round in values.indices {
      let value = Int32(round)
      update(with: value, replacing: generator.chance(0.3) ? contents.last : nil)
      contents.append(value)

      var result = kind == .register ? [value] : kind == .queue ? [contents.removeFirst()] : contents
      if round == wrongRound { result[result.count - 1] = Int32.random(in: 0..<value, using: &generator) }
      read(result, by: Int32.random(in: 0...1, using: &generator))
    }
  }

  private static func values(using generator: inout SplitMix64) -> [String] {
    func pick(_ choices: String...) -> String { choices.randomElement(using: &generator)! }
    func digits(_ count: Int, _ alphabet: String) -> String {
      String((0..<count).map { _ in alphabet.randomElement(using: &generator)! })
    }

    let family = Int.random(in: 0..<8, using: &generator)
    var values: [String] = []
    while values.count < 5 {
      let value =
        switch family {
        case 0: "'\(digits(4, "0123456789abcdef"))'"
        case 1: "'\(digits(1, "01"))\(pick("e", "e", "0", "a"))\(digits(2, "0123"))'"
        case 2: "'\(digits(1, "12")).\(digits(1, "123"))\(pick("", "", "0", ".0", ".1"))'"
        case 3: "'#\(digits(1, "123_"))\(pick(" draft", " final", ""))'"
        case 4:
          pick("900719925474099", "922337203685477580", "1" + String(repeating: "0", count: 40)) + digits(1, "2389")
        case 5: digits(1, "123456789")
        case 6: pick(#"'a,b'"#, #"'a "b"'"#, #""it's""#, #"'a\nb'"#, #"'a\\b'"#, "'é'", "'[a'", "':a'", "'a'", "'a;b'")
        default: "'\(digits(Int.random(in: 1...3, using: &generator), "0012"))'"
        }
      if !values.contains(value) { values.append(value) }
    }
    return values
  }

  private mutating func span(_ process: Int32, _ function: String, _ argument: String, _ result: String)
    -> RecordedHistory.Span
  {
    let begin = Int32(events.count)
    events += ["(\(process), 'invoke', '\(function)', \(argument))", "(\(process), 'ok', '\(function)', \(result))"]
    return RecordedHistory.Span(process: process, begin: begin, end: begin + 1, outcome: .ok, line: begin + 1)
  }

  private mutating func add(_ span: RecordedHistory.Span, _ call: RecordedHistory.Call, result: Int32 = Names.none) {
    operations.append(RecordedHistory.Operation(span: span, key: 0, call: call, result: result))
  }

  private mutating func add(_ span: RecordedHistory.Span, _ access: RecordedHistory.Access.Kind, _ value: Int32) {
    transactions.append(.init(span: span, accesses: Int32(accesses.count)..<Int32(accesses.count + 1)))
    accesses.append(RecordedHistory.Access(kind: access, key: 0, value: value))
  }

  private mutating func update(with value: Int32, replacing old: Int32?) {
    let text = values[Int(value)]
    switch (kind, old) {
    case (.register, let old?):
      let pair = "[\(values[Int(old)]), \(text)]"
      add(span(0, "cas", pair, pair), .compareAndSet(expected: old, new: value))
    case (.register, nil): add(span(0, "write", text, text), .write(value))
    case (.set, _): add(span(0, "add", text, text), .add(value))
    case (.queue, _): add(span(0, "enqueue", text, text), .enqueue(value))
    case (.listAppend, _):
      let steps = "[['append', 'x', \(text)]]"
      add(span(0, "txn", steps, steps), .append, value)
    }
  }

  private mutating func read(_ result: [Int32], by process: Int32) {
    let texts = result.map { values[Int($0)] }
    let list = "[\(texts.joined(separator: ", "))]"
    let index = Int32(lists.count)
    lists.append(result)
    switch kind {
    case .register: add(span(process, "read", "None", texts[0]), .read, result: result[0])
    case .queue: add(span(process, "dequeue", "None", texts[0]), .dequeue, result: result[0])
    case .set: add(span(process, "read", "None", list), .read, result: index)
    case .listAppend: add(span(process, "txn", "[['r', 'x', None]]", "[['r', 'x', \(list)]]"), .read, index)
    }
  }
}
