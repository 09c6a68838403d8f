import Foundation
import TestSupport
import Testing

/// Tests `distcheck verify` on multiple files, on pipes, and on incomplete mappings and logs.
@Suite(.timed) struct RealLogTests {
  private let workspace: Workspace

  /// The folder with the specification and the mapping. The first test compiles them, while the others wait.
  private static let sources: Task<Workspace, any Error> = Task {
    let folder = try Workspace()
    try folder.write("lock.swift", specification)
    try folder.write("map.swift", mapping)
    try folder.write("log", "event=Take node=a\n")
    _ = try await folder.run("verify", "lock.swift", "--log", "map.swift", "log")
    return folder
  }

  private static let specification = """
    import DistCheck

    struct Lock<let nodes: Int>: Specification {
      enum Nodes {}
      typealias Node = ID<Nodes, nodes>
      struct State: BitwiseCopyable {
        var holder: Node?
        var isOpen = Node.Map<Bool>(false)
        var leaders = Node.Set()
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Take", for: Node.self) { s, n in s.holder == nil } then: { s, n in s.holder = n }
        Action("Give", for: Node.self) { s, n in s.holder == n } then: { s, n in s.holder = nil }
        Action("Open", for: Node.self) { s, n in !s.isOpen[n] } then: { s, n in s.isOpen[n] = true }
        Action("Close", for: Node.self) { s, n in s.isOpen[n] } then: { s, n in s.isOpen[n] = false }
        Action("Lead", for: Node.self) { s, n in true } then: { s, n in s.leaders.insert(n) }
      }
      var properties: Properties<State> { Always("one leader") { s in s.leaders.count <= 1 } }
      var interchangeable: Interchangeable { Node.self }
      static var models: Models { Model("m", Lock<2>()) }
    }
    """

  private static let mapping = """
    import DistCheck

    struct Map<let nodes: Int>: LogMapping {
      typealias Spec = Lock<nodes>
      var skew: Double?
      var isPartial = false
      var order: LogOrder { isPartial ? .partial(skew: skew) : .file }
      static func sizes(_ log: LogPreview) throws -> [Int] { [max(5, try log.distinct { $0["node"] }.count)] }
      mutating func begin(_ log: LogPreview) throws {
        isPartial = log.configuration["skew"].isPresent
        if isPartial { skew = try log.configuration["skew"].number }
      }
      mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
        if line["t"].isPresent { event.time = try line["t"].number }
        if line["sends"].isPresent { event.sends(try line["sends"].string) }
        if line["receives"].isPresent { event.receives(try line["receives"].string) }
        if line["clock"].isPresent {
          event.clock = Dictionary(uniqueKeysWithValues: try line["clock"].parsed.fields.map { ($0, try $1.integer) })
        }
        if line["event"] == "Note" { return event.skip() }
        event.is(try line["event"].string, try line["node"].as(Spec.Node.self))
      }
    }
    """

  init() throws { workspace = try Workspace() }

  /// Writes a log. Each line gives an action, a node and any further logfmt pairs.
  private func write(_ name: String, _ lines: [String]) throws {
    let text = lines.map { $0.split(separator: " ") }.map {
      (["event=\($0[0])", "node=\($0[1])"] + $0[2...]).joined(separator: " ")
    }
    try workspace.write(name, text.joined(separator: "\n") + "\n")
  }

  private func verify(
    _ arguments: String, before: String = "", skew: Double? = nil, isOptimized: Bool = false
  ) async throws -> Outcome {
    let folder = try await Self.sources.value.folder.path
    let configuration = skew.map { "--config <(echo '{\"skew\": \($0)}') " } ?? ""
    try workspace.write(
      "run",
      "\(before)\"$distcheck\" verify '\(folder)/lock.swift' --log '\(folder)/map.swift' \(configuration)\(arguments)")
    return try await workspace.shell("bash run", environment: isOptimized ? Workspace.optimized : [:])
  }

  // MARK: Verdicts

  @Test func aPropertyIsViolatedOverSeveralFiles() async throws {
    try write("a", ["Open a", "Lead a", "Close a"])
    try write("b", ["Lead b", "Open b"])
    let outcome = try await verify("a b")
    #expect(
      outcome.code == 12 && outcome.output.contains(#/^a, b: violates "one leader" at (a:2|b:1)\n/#),
      "\(outcome.output)")
  }

  /// Five files of 20 lines have four million combinations of positions, far more than the limit allows.
  @Test func aWrongLineAmongUnorderedFiles() async throws {
    for node in 0..<5 {
      try write(
        "p\(node)", (0..<20).map { "\(($0 + (node == 3 && $0 == 8 ? 1 : 0)) % 2 == 0 ? "Open" : "Close") n\(node)" })
    }
    let outcome = try await verify("p? --max-states 800")
    #expect(outcome.code == 12 && outcome.output.contains(": rejected at p3:9\n"), "\(outcome.output)")
    for part in ["order: 5 processes, with no order", "commuted in sample runs", "p0: has no more lines", " 9 checked"]
    {
      #expect(outcome.output.contains(part), "\(part) in \(outcome.output)")
    }
  }

  /// Process b gets stuck first, but only because it is waiting for the lock. The report must blame
  /// the wrong line in a.
  @Test func theLineToBlame() async throws {
    try write("a", ["Take a t=1", "Give c t=3.2", "Take a t=9", "Give a t=10"])
    try write("b", ["Take b t=3", "Give b t=5"])
    try write("c", ["Open c t=20"])
    let outcome = try await verify("a b c --explain --html page.html --junit junit.xml --sarif a.sarif", skew: 0.5)
    #expect(outcome.code == 12 && outcome.output.contains(": rejected at a:2\n"), "\(outcome.output)\(outcome.errors)")
    let parts = [
      "ordered by timestamps with a clock skew of 0.5", "It would fit as Give(a)",
      "b:1 does not fit either: Take(b): not enabled", "c:1 waits for b:1", "Behaviours that fit:",
    ]
    for part in parts { #expect(outcome.output.contains(part), "\(part) in \(outcome.output)") }
    let page = try workspace.contents(of: "page.html")
    #expect(page.contains(#/<g class="blamed"><title>a:2:/#) && page.contains(#/<g class="stuck"><title>b:1:/#))
    #expect(try workspace.contents(of: "junit.xml").contains(#/failures="1".*<failure [^>]*a:2/#.dotMatchesNewlines()))
    #expect(try workspace.contents(of: "a.sarif").contains(#/"startLine" ?: ?2/#))
  }

  @Test func aSkewThatIsTooSmall() async throws {
    try write("a", ["Take a t=1", "Open a t=4", "Give a t=5"])
    try write("b", ["Take b t=3", "Give b t=3.1"])
    let outcome = try await verify("a b", skew: 0.5)
    #expect(outcome.code == 12 && outcome.output.contains("The log would fit with a larger skew"), "\(outcome.output)")
    #expect(try await verify("a b", skew: 2).code == 0)
  }

  /// Uses the optimised build, to detect a miscompilation of a `begin` that calls functions with typed throws.
  @Test func whatAGuardHasRead() async throws {
    try write("a", ["Take a t=1", "Take b t=2"])
    let outcome = try await verify("a", skew: 0, isOptimized: true)
    #expect(outcome.code == 12, "\(outcome.errors)")
    #expect(outcome.output.contains("\n      s.holder == nil is false with holder: a\n"), "\(outcome.output)")
    try write("b", ["Open a t=1", "Close b t=2"])
    let other = try await verify("b", skew: 0, isOptimized: true)
    #expect(other.output.contains("s.isOpen[n] is false with isOpen[b]: false\n"), "\(other.output)")
  }

  @Test func skippedLinesPassOnTheirMessages() async throws {
    try write("a", ["Take a", "Note a sends=m1", "Note a receives=m2", "Give a"])
    try write("b", ["Note b receives=m1", "Take b", "Give b", "Note b sends=m2"])
    let outcome = try await verify("a b")
    #expect(outcome.code == 12 && outcome.output.contains("rejected at b:2"), "\(outcome.output)")
  }

  @Test func theLimitCountsStatesAtATime() async throws {
    for (start, node) in ["a", "b"].enumerated() {
      try write(node, (0..<200).map { "\($0 % 2 == 0 ? "Take" : "Give") \(node) t=\($0 / 2 * 4 + $0 % 2 + 2 * start)" })
    }
    #expect(try await verify("a b --max-states 50", skew: 0.5).code == 0)
  }

  // MARK: Nothing is dropped silently

  @Test(
    arguments: [
      (["Take a t=1"], ["Open b t=2"], 20, "the timestamps are ignored, because the mapping sets no skew"),
      (["Take a receives=x"], ["Open b"], 20, "no send was logged for 1 of the received messages"),
      (["Take a sends=x"], ["Open b"], 0, "no delivery was logged for 1 of the sent messages: x at a:1"),
      (
        [#"Give a clock={"a":2}"#, #"Take a clock={"a":1}"#], [#"Open b clock={"b":1}"#], 0,
        "starting at a:2; they were sorted by their clocks"
      ),
      ([#"Take a clock={"a":2}"#, #"Give a clock={"a":1}"#], [#"Open b clock={"b":1}"#], 12, "rejected at a:2"),
      (
        [#"Take a clock={\"a\":1}"#, #"Take a clock={"a":3}"#], [#"Open b clock={"b":1}"#], 12,
        "the clock of a jumps from 1 to 3 at a:2"
      ),
      (
        [#"Take a clock={"a":1}"#], [#"Take b clock={"a":2,"b":1}"#], 20,
        "the clock of a ends at 1, but b:1 refers to its event 2"
      ),
      (
        [#"Take a clock={"a":1}"#], [#"Take b clock={"A":1,"b":1}"#], 12,
        "processes that appear in no other process's clock: a, b"
      ),
      (
        [#"Take a clock={"a":1}"#, #"Give a clock={"a":1}"#], [#"Open b clock={"b":1}"#], 65,
        "a is also 1 in another line"
      ),
      (
        [#"Take a clock={"a":1,"z":1}"#], [#"Open b clock={"b":1}"#], 20,
        "they match no process in the log: z"
      ),
      (["Take a receives=x", "Give a sends=x"], ["Open b"], 65, "a:2: message x is sent here, but an earlier line"),
      (["Take a receives=x", "Give a sends=y"], ["Open b receives=y sends=x"], 65, "the events form a cycle"),
      (
        ["Take a", #"Give a x="open"#, "Open a"], ["Open b"], 20,
        "a:2: the line ends inside a quoted string"
      ),
      (["Take a"], ["Note b"], 20, "b: nothing was checked: the mapping skips all of the log's 1 line"),
      (["Take a", "Give a node=b"], ["Open b"], 65, "a:2: node: the field occurs twice, with different values"),
    ] as [([String], [String], Int32, String)])
  func isSaid(first: [String], second: [String], code: Int32, text: String) async throws {
    try write("a", first)
    try write("b", second)
    let outcome = try await verify("a b")
    #expect(
      outcome.code == code && (outcome.output + outcome.errors).contains(text), "\(outcome.output)\(outcome.errors)")
  }

  @Test func oneCommandAllowsAllGaps() async throws {
    try workspace.write("node a", "event=Take node=a\nevent=\"Gi")
    try write("b", ["Note b"])
    let outcome = try await verify("'node a' b")
    let command = try #require(outcome.output.firstMatch(of: /anyway, run: distcheck (.*)/)).output.1
    #expect(outcome.code == 20 && command.hasSuffix("--allow missing-lines --allow cut-off"))
    #expect(try await workspace.shell("\"$distcheck\" \(command)").code == 0)
  }

  @Test func onlyTheMappingSkips() async throws {
    try workspace.write("a", "event=Take node=a\n\nstarting\nevent=Note node=a\n\nevent=Give node=a\n")
    let output = try await verify("a").output
    #expect(output.matches(of: #/(\d+) skipped/#).map(\.1) == ["1", "1"], "\(output)")
  }

  @Test func timeStepsBackWithinTheSkew() async throws {
    try write("a", ["Take a t=1.2", "Give a t=1"])
    #expect(try await verify("a", skew: 0.5).code == 0)
    let outcome = try await verify("a", skew: 0.1)
    #expect(outcome.code == 65 && outcome.errors.contains("a:2: time runs backwards by more than the skew"))
  }

  // MARK: Input sources

  /// The mapping's `sizes` reads the whole log before validation starts. That must also work if the log is a pipe.
  @Test(arguments: [
    ("", "log"), ("", "< log"), ("gzip -c log | ", "-"), ("", "<(cat log)"), ("mkfifo p; cat log > p & ", "p"),
    ("", "/dev/stdin < log"), ("cat log | ", "- <(echo event=Open node=c)"),
  ])
  func pipes(before: String, arguments: String) async throws {
    // The log is larger than a pipe's buffer, and its last line is truncated.
    let padding = "note=" + String(repeating: "x", count: 1000)
    try write("log", (0..<80).map { "\($0 % 2 == 0 || $0 == 71 ? "Take" : "Give") a \(padding)" })
    let outcome = try await verify(arguments, before: "printf 'event=\"Gi' >> log; " + before)
    #expect(
      outcome.code == 12 && outcome.output.contains(#/: rejected at (line |standard input:)72\n/#),
      "\(outcome.output)\(outcome.errors)")
  }

  @Test func rotatedFiles() async throws {
    try write("app.log.2", ["Take a"])
    try write("app.log.1", ["Give a", "Take b"])
    try write("app.log", ["Take a"])
    let outcome = try await verify("app.log*", before: "gzip app.log.2; ")
    #expect(
      outcome.code == 12 && outcome.output.contains("rejected at app.log:1\n"), "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("app.log.2.gz, app.log.1, app.log are one rotated log, read in this order"))
    #expect(try await verify("app.log* --separate").output.contains("order: 3 processes"))
  }

  /// The log is rotated in the middle of a line or a CSV table. The newer file ends with an illegal second "Take".
  @Test(arguments: [
    (#"{"event":"Take","node":"a"}\#n{"event":"Ta"#, #"ke","node":"b"}"#), ("event,node\nTake,a\n", "Take,b"),
  ])
  func rotationInTheMidst(older: String, newer: String) async throws {
    try workspace.write("app.log.1", older)
    try workspace.write("app.log", newer + "\n")
    let outcome = try await verify("app.log*")
    #expect(
      outcome.code == 12 && outcome.output.contains("rejected at app.log:1\n"), "\(outcome.output)\(outcome.errors)")
    #expect(try await verify("app.log app.log").code == 64)
  }

  /// Each log has an illegal second "Take" on a line that a parser could easily misread or skip.
  @Test(
    arguments: [
      ("event=Take node=a\nevent=Take node=b body: {\"a\":1}", 12),
      ("event=Take node=a\npath=\"C:\\\" event=Take node=b x=\"y\"", 20),
      ("event,node,t\nTake,a,1\nTake;b;2", 20), ("event,node,t\nTake,a,1\nTake", 20),
      (String(repeating: #"12:00 got "{\"event\":\"Take\",\"node\":\"a\"}""#, count: 2), 12),
      ("web | " + take + take, 20), ("[\(take)", 20), ("[\(take),\n\(take.dropLast()),\n\(take),\n\(take)]", 20),
      (take + String(repeating: "\n File \"x\"", count: 1100) + "\n{ event: 'Take', node: 'b' }", 20),
      (#"{"result":{"resourceSpans":[{"scopeSpans":[{"spans":[\#(takeRecord),\#(takeRecord)]}]}]}}"#, 12),
      (jaeger(second: "Take", parent: 1), 12), (jaeger(second: "Give", parent: 1), 0),
      (jaeger(second: "Give", parent: 7), 20),
      ("{\"event\":\"Take\",\"node\":\"a\"}\n{'event': 'Take', 'node': 'b'}", 20),
      (
        "restarted\n" + String(repeating: #"{"log":"event=Take node=a\n","stream":"stdout","time":"1"}\#n"#, count: 2),
        12
      ),
      (#"{"__CURSOR":"1","MESSAGE":"event=Take node=a"}\#n{"__CURSOR":"2","MESSAGE":null}"#, 65),
      (#"{"resourceLogs":[{"instrumentationLibraryLogs":[{"logs":[\#(takeRecord),\#(takeRecord)]}]}]}"#, 12),
      (#"{"resourceLogs":[{"scopeLogs":[{"logRecords":[\#(takeRecord)]},{"log_records":[\#(takeRecord)]}]}]}"#, 12),
    ] as [(String, Int32)])
  func noEventIsLost(log: String, code: Int32) async throws {
    try workspace.write("app.log", log + "\n")
    let outcome = try await verify("app.log")
    #expect(outcome.code == code, "\(outcome.output)\(outcome.errors)")
  }

  /// Returns a Jaeger trace with two spans, listed in reverse order.
  private static func jaeger(second: String, parent: Int) -> String {
    let spans = [(2, second, #"[{"traceID":"t","spanID":"\#(parent)"}]"#), (1, "Take", "null")].map {
      #"{"traceID":"t","spanID":"\#($0)","operationName":"x","processID":"p","startTime":\#($0),"references":\#($2),"tags":[{"key":"event","value":"\#($1)"}]}"#
    }
    return
      #"{\#n"data":[{"spans":[\#(spans.joined(separator: ",\n"))],"processes":{"p":{"serviceName":"s","tags":[{"key":"node","value":"a"}]}}}]}"#
  }

  @Test func aLogThatOutgrowsItsMemoryIsInconclusive() async throws {
    try write("a", (0..<100_000).map { "\($0 % 2 == 0 ? "Take" : "Give") a" })
    let outcome = try await verify("a --strategy depth --memory 16M -D nodes=5")
    #expect(outcome.code == 20 && outcome.output.contains("see --memory"), "\(outcome)")
  }

  private static let take = #"{"event":"Take","node":"a"}"#
  private static let takeRecord = #"{"body":{"stringValue":"{\"event\":\"Take\",\"node\":\"a\"}"}}"#

  @Test func spansAreOrderedByTheirParents() async throws {
    func service(_ name: String, _ spans: [(id: Int, parent: Int, event: String)]) -> String {
      let spans = spans.map {
        #"{"spanId":"\#($0.id)","parentSpanId":"\#($0.parent)","startTimeUnixNano":"\#($0.id)","attributes":["#
          + #"{"key":"event","value":{"stringValue":"\#($0.event)"}},{"key":"node","value":{"stringValue":"\#(name)"}}]}"#
      }
      return
        #"{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"\#(name)"}}]},"#
        + #""scopeSpans":[{"spans":[\#(spans.joined(separator: ","))]}]}]}"# + "\n"
    }
    for (parent, code) in [(0, 0), (2, 12)] as [(Int, Int32)] {
      try workspace.write(
        "spans", service("b", [(2, 1, "Take"), (3, 2, "Give")]) + service("a", [(1, 0, "Take"), (4, parent, "Give")]))
      let outcome = try await verify("spans --allow unused-order")
      #expect(
        outcome.code == code && outcome.output.contains("ordered by parent spans"),
        "\(outcome.output)\(outcome.errors)")
    }
  }
}
