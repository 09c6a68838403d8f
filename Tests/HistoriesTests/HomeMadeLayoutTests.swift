import DistCheckLogs
import TestSupport
import Testing

@testable import DistCheckHistories

/// Writes one history in many layouts. No layout may change a verdict, and each printed option must work.
@Suite(.timed) struct HomeMadeLayoutTests {
  /// A template for one line. `$c` is the client, `$f` the operation, `$k` the key, `$v` the value or null, and `$z` the
  /// value or 0 (`$n`: or -1). `$w` and `$r` are the value in writes only and in reads only. `$?` says whether there is a value, and
  /// `$h` is an HTTP status. `$s`, `$e` and `$d` are the start, the end and the duration. A template with the type `$t`
  /// is written twice, as an invocation and as a completion, and `$s` is then the event's time.
  struct Layout: CustomTestStringConvertible {
    var template: String
    var header: String?
    var testDescription: String { header ?? template }

    init(_ template: String, header: String? = nil) {
      self.template = header == nil ? "{\(template.replacing("'", with: "\""))}" : template
      self.header = header
    }
  }

  private struct Operation {
    var client: Int
    var isWrite: Bool
    var key: String
    var value: Int?
    var start: Int
  }

  private static func operations(lastRead: Int?) -> [Operation] {
    let rows: [(Int, Bool, String, Int?)] = [
      (0, false, "x", nil), (0, true, "x", 11), (1, true, "y", 55), (1, false, "x", 11), (0, true, "x", 22),
      (2, false, "y", 55), (1, false, "x", lastRead),
    ]
    return rows.enumerated().map {
      Operation(client: $1.0, isWrite: $1.1, key: $1.2, value: $1.3, start: 100 + 20 * $0)
    }
  }

  private static func text(_ operations: [Operation], _ layout: Layout) -> String {
    let lines = operations.flatMap { operation in
      (layout.template.contains("$t") ? ["invoke", "ok"] : [""]).map { type in
        let null = layout.header == nil ? "null" : ""
        let known = type == "invoke" && !operation.isWrite ? nil : operation.value
        let value = known.map(String.init) ?? null
        let fields: [String: Any] = [
          "c": operation.client, "f": operation.isWrite ? "write" : "read", "k": operation.key, "v": value,
          "z": known ?? 0, "n": known ?? -1, "w": operation.isWrite ? value : null,
          "r": operation.isWrite ? null : value,
          "?": known != nil, "h": known == nil ? 404 : 200, "s": operation.start + (type == "ok" ? 7 : 0),
          "e": operation.start + 7, "d": 7, "t": type,
        ]
        return fields.reduce(layout.template) { $0.replacing("$\($1.key)", with: "\($1.value)") }
      }
    }
    return ([layout.header].compactMap(\.self) + lines).map { $0 + "\n" }.joined()
  }

  private func histories(_ layout: Layout, _ options: ReadingOptions = ReadingOptions()) throws -> [RecordedHistory] {
    try [22, 11, nil].map {
      try RecordedHistory(parsing: Self.text(Self.operations(lastRead: $0), layout), options: options)
    }
  }

  private func answers(_ layout: Layout, _ options: ReadingOptions = ReadingOptions()) throws -> [String] {
    try histories(layout, options).map { $0.answer("linearizable") }
  }

  private static let right = ["holds", "violated", "violated"]
  private static let call = "'client': $c, 'op': '$f', 'key': '$k'"
  private static let record = "\(call), 'value': $v, 'start': $s, 'end': $e"

  @Test(arguments: [
    Layout("\(record), 'result': 'ok'"), Layout("\(record), 'result': true"), Layout("\(record), 'timeout': 30"),
    Layout("\(record), 'timeout': '5s'"), Layout("\(record), 'status': $h"), Layout("\(record), 'error': 'NO_ERROR'"),
    Layout("\(record), 'rc': 0"), Layout("\(record), 'node': 'n$c'"),
    Layout("\(call), 'value': $z, 'exists': $?, 'start': $s, 'end': $e"),
    Layout("\(call), 'arg': $w, 'observed': $r, 'sentAt': $s, 'receivedAt': $e"),
    Layout("\(call), 'value': $v, 'start_us': $s, 'latency_us': $d"),
    Layout("\(call), 'value': $v, 'finished_ms': $e, 'took': '$dms'"),
    Layout("'worker': $c, 'req': {'op': '$f', 'key': '$k', 'value': $w}, 'resp': {'value': $r}, 't0': $s, 't1': $e"),
    Layout("'input': {'op': '$f', 'key': '$k', 'value': $v}, 'output': {'value': $v}, 'call': $s, 'return': $e"),
    Layout("\(record), 'cache': 'hit', 'phase': 'start', 'hit': false"),
    Layout("\(call), 'value': $v, 'time': 9000, 'start_ms': $s, 'duration_ms': $d"),
    Layout("\(call), 'value': $v, 'start_ms': $s, 'end_us': $e000"),
    Layout("\(call), 'value': $v, 'timing': {'start': $s, 'end': $e}"),
    Layout("'op': '$f', 'args': {'key': '$k', 'value': $w}, 'result': $r, 'start': $s, 'end': $e"),
    Layout("'req': {'cmd': '$f', 'k': '$k', 'body': $w}, 'resp': {'status': $h, 'body': $r}, 'start': $s, 'end': $e"),
    Layout("'client': $c, 'phase': '$t', 'op': '$f', 'key': '$k', 'val': $w, 'reply': $r"),
    Layout("$c,$f,$k,$v,$s,$e,ok,-", header: "thread,operation,key,value,begin,finish,result,error"),
    Layout("'client': $c, 'type': ':$t', 'op': ':$f', 'key': '$k', 'value': $v"),
    Layout("'process': $c, 'type': '$t', 'f': '$f', 'value': {'key': '$k', 'value': $v}"),
    Layout("'process': $c, 'type': '$t', 'f': '$f', 'value': {'$k': $v}"),
  ])
  func rightAtOnce(layout: Layout) throws { #expect(try answers(layout) == Self.right) }

  @Test(arguments: [
    (Layout("'client': $c, 'op': '$f', 'cell': '$k', 'value': $v, 'start': $s, 'end': $e"), "--field key=cell"),
    (Layout("'process': $c, 'type': '$t', 'f': '$f', 'actor': '$k', 'value': $v"), "--field key=actor"),
    (Layout("\(call), 'value': $z, 'live': $?, 'start': $s, 'end': $e"), "--field found=live"),
    (
      Layout("'client': $c, 'op': '$f', 'table': '$k', 'key': 1, 'value': $v, 'start': $s, 'end': $e"),
      "--field key=table+key"
    ),
    (Layout("\(call), 'value': $n, 'start': $s, 'end': $e"), "--error=-1=absent"),
  ])
  func aDoubtNamesItsOptions(layout: Layout, option: String) throws {
    let report = try histories(layout)[0].report("linearizable")
    #expect(report.summary == .inconclusive)
    let readings = report.gaps.flatMap(\.readings)
    #expect(readings.first?.map(\.description) == [option])

    let outcomes = try readings.map { reading in
      var options = ReadingOptions()
      for option in reading { options.apply(option) }
      return try answers(layout, options)
    }
    #expect(outcomes.first == Self.right && outcomes.count > 1)
  }

  private static let failedWrite = """
    {"client": 0, "op": "write", "value": 1, "start": 1, "end": 2, USUAL}
    {"client": 0, "op": "write", "value": 2, "start": 3, "end": 4, MARKED}
    {"client": 1, "op": "read", "value": 1, "start": 5, "end": 6, USUAL}
    """

  @Test(arguments: [
    ("rc", "0", "-110"), ("done", "true", "false"), ("http", "200", "503"), ("why", "null", #""lost""#),
  ])
  func anyFieldMayMarkAFailure(name: String, usual: String, marked: String) throws {
    let text = Self.failedWrite.replacing("USUAL", with: "\"\(name)\": \(usual)")
      .replacing("MARKED", with: "\"\(name)\": \(marked)")
    let answers = try RecordedHistory(parsing: text).report("linearizable").gaps.flatMap(\.readings).map { reading in
      var options = ReadingOptions()
      for option in reading { options.apply(option) }
      return try RecordedHistory(parsing: text, options: options).answer("linearizable")
    }
    #expect(answers.first == "holds" && answers.contains("violated"))
  }

  @Test(arguments: Scale.every(small: 3, of: [1, 2, 3])) func theFirstRecordsNeedNotBeTypical(sampleSize: Int) throws {
    let layout = Layout("\(Self.call), 'value': $w, 'got': $r, 'start': $s, 'end': $e")
    let load = (0..<300).map {
      Operation(client: 9, isWrite: true, key: "z", value: 1_000 + $0, start: 1_000 + 10 * $0)
    }
    var options = ReadingOptions()
    options.sampleSize = 30 * sampleSize
    let answers = try [22, 11, nil].map {
      try RecordedHistory(parsing: Self.text(load + Self.operations(lastRead: $0), layout), options: options)
        .answer("linearizable")
    }
    #expect(answers == Self.right)
  }

  @Test func aRefusalNamesTheFields() throws {
    let layout = Layout("\(Self.call), 'value': $v, 'a': $s, 'b': $e")
    let error = #expect(throws: LogError.self) { try answers(layout) }
    #expect(error?.reason.contains("--field start=a --field end=b") == true)

    var options = ReadingOptions()
    options.setField("start", to: "a")
    options.setField("end", to: "b")
    #expect(try answers(layout, options) == Self.right)
  }

  @Test func theFlagOfAFinalReadHasNoOtherRole() throws {
    #expect(
      try Script.history("0 add 3; 1 read nil -> 0; 1 read nil :final? true -> 0").answer("eventual") == "violated")
  }

  @Test func aRuleForAllErrorsLeavesSuccessesAlone() throws {
    var options = ReadingOptions()
    options.setError("", to: "info")
    #expect(try answers(Layout("\(Self.record), 'result': 'ok'"), options) == Self.right)
    #expect(try Script.history("0 write 1; 0 read nil", options).answer("linearizable") == "violated")
  }

  @Test func theReportShowsTheReading() throws {
    let history = try histories(Layout("\(Self.record), 'result': 'ok', 'timeout': 30"))[0]
    #expect(history.remarks.first == "How the fields were read: status=result, timeout is ignored. See --field.")
  }

  @Test(arguments: [("2", "holds"), ("1", "violated")]) func aSwapMayNameItsKey(read: String, answer: String) throws {
    let script = "0 write [:x 1]; 0 write [:y 1]; 0 cas [:x 1 2]; 1 read [:x nil] -> [:x \(read)]"
    #expect(try Script.history(script).answer("linearizable") == answer)
  }

  @Test(arguments: [
    Layout(record), Layout("$f,$k,$v,$s,$e", header: "op,key,value,start,end"),
    Layout("'type': '$t', 'f': '$f', 'key': '$k', 'value': $v, 'time': $s"),
  ])
  func oneFileForEachClient(layout: Layout) throws {
    let workspace = try Workspace()
    let answers = try [22, 11, nil].map { lastRead in
      let files = try (0..<3).map { client in
        let own = Self.operations(lastRead: lastRead).filter { $0.client == client }
        return (path: try workspace.write("\(client)", Self.text(own, layout)).path, name: "\(client)")
      }
      let history = try RecordedHistory(joining: files, name: "all", options: ReadingOptions()) { false }
      #expect(history.processes.count == 3)
      return history.answer("linearizable")
    }
    #expect(answers == Self.right)
  }
}
