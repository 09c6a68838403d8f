import Foundation
import TestSupport
import Testing

/// Tests the exit codes and messages of `distcheck history`. The readers and models have their own tests.
@Suite(.timed) struct HistoryTests {
  private static let root = Checkout.root
  private static let examples = root.appending(path: "Examples/Histories")

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    for name in ["stale-read.edn", "write-skew.ndjson"] {
      _ = try workspace.write(name, String(contentsOf: Self.examples.appending(path: name), encoding: .utf8))
    }
    _ = try workspace.write("empty.ndjson", "")
    _ = try workspace.write("unwritten.csv", "client,op,value,start,end\n0,write,1,1,2\n0,read,7,3,4\n")
    _ = try workspace.write("text.log", "1-2 write a\n3-4 read a\n")
    _ = try workspace.write("cut.edn", "[{:process 0, :type :invoke,\n :f :read")
  }

  @Test(arguments: [
    ("stale-read.edn", 0, "satisfies sequential consistency and regular register semantics"),
    ("stale-read.edn --model sequential --model regular", 0, "satisfies sequential consistency and regular"),
    ("stale-read.edn --model linearizable --ignore read --error =info --ignore-reply add", 20, "nothing was read"),
    ("write-skew.ndjson stale-read.edn --model serializable", 64, "violates serializability"),
    ("- < write-skew.ndjson", 0, "standard input: satisfies strong snapshot isolation"),
    ("stale-read.edn --model linearizable --ignore 2 --ignore ping", 0, "satisfies linearizability"),
    (
      "stale-read.edn --field time=none --field key=none --function a=read --function b=read --initial -1", 0,
      "initial value -1"
    ),
    ("write-skew.ndjson --model G2-item", 12, "violates absence of G2-item"),
    ("write-skew.ndjson stale-read.edn", 0, "checked separately. If they are parts of one history, pass --join"),
    ("unwritten.csv", 12, "satisfies none of the models"),
    ("stale-read.edn --model linearizable --outcome info:process=2", 0, "info:process=2 applies to 1 operation."),
    (#"text.log --pattern '(?<start>\d+)-(?<end>\d+) (?<op>\w+) (?<value>\w+)'"#, 0, "satisfies linearizability"),
    ("empty.ndjson", 20, "has no operations, so there is nothing to check"),
  ])
  func verdicts(arguments: String, code: Int32, text: String) async throws {
    let outcome = try await workspace.shell("\"$distcheck\" history \(arguments)")
    #expect(outcome.code == code, "\(outcome.errors)")
    #expect(outcome.output.contains(text), "\(outcome.output)")
  }

  @Test(arguments: [
    ("cut.edn", 65, "cut.edn:1: the file ends in the middle of the event that begins here"),
    ("none.edn", 64, "none.edn: no such file"),
    (".", 64, ".: is a folder"),
    ("stale-read.edn --model perfect", 64, "--model perfect: unknown model; use one of linearizable, sequential, "),
    ("stale-read.edn --model serializable", 64, "--model serializable: stale-read.edn is a history of type register"),
    ("stale-read.edn --type heap", 64, "--type heap: is not one of register, kv, "),
    ("stale-read.edn --type queue", 65, "the operation write is not valid for a queue, which --type specifies"),
    ("stale-read.edn --timeout soon", 64, "--timeout soon: write a time such as 90, 90s, 5m or 2h"),
    ("stale-read.edn cut.edn --svg a.svg", 64, "--svg draws a single history; give only one file"),
    ("stale-read.edn --svg none/a.svg", 70, "--svg none/a.svg: cannot be written: "),
    ("stale-read.edn --field thread=t", 64, "--field thread=t: write FIELD=NAME"),
    ("stale-read.edn --function a=jump", 64, "--function a=jump: write NAME=FUNCTION"),
    ("stale-read.edn --outcome maybe:a=b", 64, "write MEANING:FIELD=VALUE, where MEANING is one of ok, info, "),
    ("stale-read.edn --negative-balances", 65, "--negative-balances: the history has the type register, and not bank"),
    ("text.log", 65, "name the fields with --pattern REGEX; or describe the layout in Swift with --mapping"),
    ("stale-read.edn --keys maybe", 64, "--keys maybe: write pairs or none"),
    ("stale-read.edn --field process=client", 65, "--field process=client: there is no such field; the file has "),
    ("stale-read.edn --junit stale-read.edn", 64, "--junit stale-read.edn: would overwrite an input"),
    ("stale-read.edn --svg stale-read.edn", 64, "--svg stale-read.edn: would overwrite an input"),
    ("stale-read.edn --svg a --html a", 64, "--svg a: --html already writes to this file"),
    ("- -", 64, "-: standard input can be read only once"),
  ])
  func refusals(arguments: String, code: Int32, text: String) async throws {
    let outcome = try await workspace.shell("\"$distcheck\" history \(arguments)")
    #expect(outcome.code == code)
    #expect(outcome.errors.contains(text), "\(outcome.errors)")
  }

  @Test func files() async throws {
    let outcome = try await workspace.shell("\"$distcheck\" history stale-read.edn --json --svg picture.svg")
    let json = try JSONSerialization.jsonObject(with: Data(outcome.output.utf8)) as? [String: Any]
    #expect(json?["strongest"] as? [String] == ["sequential", "regular"])
    let picture = try String(contentsOf: workspace.folder.appending(path: "picture.svg"), encoding: .utf8)
    #expect(picture.hasPrefix("<svg ") && picture.hasSuffix("</svg>\n"))
  }

  @Test func reportsAgreeWithTheExitCode() async throws {
    let outcome = try await workspace.shell(
      "\"$distcheck\" history stale-read.edn cut.edn empty.ndjson --model linearizable --model sequential "
        + "--junit junit.xml --sarif a.sarif --markdown a.md --code-quality a.json --problems")
    #expect(outcome.code != 0 && outcome.errors.contains(#/stale-read.edn:\d+.* error: /#), "\(outcome.errors)")

    let cases = try workspace.contents(of: "junit.xml").split(separator: "<testcase ").dropFirst()
    let results = cases.map { $0.firstMatch(of: /<(failure|error|skipped)/).map { String($0.1) } ?? "passed" }
    #expect(results.sorted() == ["error", "error", "failure", "passed"], "\(cases)")
    for name in ["a.sarif", "a.md", "a.json"] {
      #expect(try workspace.contents(of: name).contains("violates linearizability"), "\(name)")
    }
  }

  @Test func aHistoryThatViolatesEveryModelFailsInReports() async throws {
    let outcome = try await workspace.shell("\"$distcheck\" history unwritten.csv --junit junit.xml")
    #expect(try outcome.code == 12 && workspace.contents(of: "junit.xml").contains("<failure"))
  }

  /// The values, the process and the file all have names that would run a script if they were taken for markup.
  @Test(.needs(.browser)) func thePageMarksTheViolation() async throws {
    let hostile = #"</div></pre>\"'><img src=x onerror=alert(1)><script>alert(1)</script>{{body}}&amp;"#
    let steps = [("write", "old"), ("write", "new"), ("read", "old")] + Array(repeating: ("write", "later"), count: 3)
    let events = steps.flatMap { function, value in
      ["invoke", "ok"].map {
        #"{"process":"<i>\#(function)","type":"\#($0)","f":"\#(function)","value":"\#(value)\#(hostile)"}"#
      }
    }
    try workspace.write("<img>.json", events.joined(separator: "\n"))
    let outcome = try await workspace.shell("\"$distcheck\" history '<img>.json' --model linearizable --html page.html")
    #expect(outcome.code == 12, "\(outcome.errors)")

    // The page forbids all scripts. Without that rule, the probe can run, and so could a value.
    let probe = """
      <script>
      const all = selector => [...document.querySelectorAll(selector)];
      const [marked, plain] = [".bar.core", ".bar:not(.core)"].map(all);
      const color = bar => getComputedStyle(bar).backgroundColor;
      const boxes = all(".bar").sort((a, b) => a.id.localeCompare(b.id)).map(bar => bar.getBoundingClientRect());
      document.title = [
        new Set(boxes.map(box => box.top)).size,
        marked.length, plain.length, all("img, script").length, color(marked[0]) != color(plain[0]),
        boxes.every((box, index) => box.width > 20 && (index == 0 || boxes[index - 1].right <= box.left)),
        marked.every(bar => bar.title.includes("<script>alert(1)<" + "/script>{{body}}&amp;")),
      ].join(" ");
      </script>
      """
    let page = try workspace.contents(of: "page.html")
    let policy = try #require(page.firstMatch(of: /<meta http-equiv="Content-Security-Policy"[^>]*>/))
    let file = try workspace.write("probed.html", page.replacing(policy.output, with: "") + probe)
    let browser = try await Outcome.of(
      URL(filePath: try #require(Browser.path)),
      [
        "--headless", "--no-sandbox", "--disable-gpu", "--user-data-dir=\(workspace.folder.path)", "--dump-dom",
        file.path,
      ],
      in: workspace.folder)
    #expect(browser.output.firstMatch(of: /<title>(.*)<\/title>/)?.1 == "2 3 3 1 true true true")
  }

  /// The input is infinite, so the command ends only if `--timeout` also applies while it is reading.
  @Test func readingHearsTheTimeLimit() async throws {
    let outcome = try await workspace.shell("yes '' | \"$distcheck\" history - --timeout 1")
    #expect(outcome.code == 20 && outcome.output.contains("reading was stopped at line"), "\(outcome.output)")
  }

  @Test func thePrintedCommandAcceptsAllGaps() async throws {
    let rows = ["0,invoke,write,1,", "0,ok,write,1,", "1,inv", "0,invoke,read,,", "0,fail,read,,it's gone"]
    let lines = ["process,type,f,value,error"] + rows + ["0,invoke,read,,", "0,ok,read,1,", "0,in"]
    try workspace.write("gaps.csv", lines.joined(separator: "\n"))
    let first = try await workspace.shell("\"$distcheck\" history gaps.csv")
    let command = try #require(first.output.split(separator: "\n").last)
    let second = try await workspace.shell(String(command).replacing("distcheck", with: "\"$distcheck\""))
    #expect(first.code == 20 && second.code == 0, "\(first.output)\(second.output)")
  }

  /// One element is popped twice, and then forty timeouts make the search for a sequential order explode.
  @Test func violationComesFirstAndMemoryIsBounded() async throws {
    var lines = ["process,type,f,value", "0,invoke,push,0", "0,ok,push,0"]
    for _ in 1...2 { lines += ["0,invoke,pop,", "0,ok,pop,0"] }
    for number in 1...40 { lines += ["\(number),invoke,push,\(number)", "\(number),info,push,\(number)"] }
    try workspace.write("stack.csv", lines.joined(separator: "\n") + "\n")
    let outcome = try await workspace.shell("\"$distcheck\" history stack.csv --memory 48M --timeout 10m")
    #expect(outcome.code == 20 && outcome.output.hasPrefix("stack.csv: violates linearizability"), "\(outcome.output)")
    #expect(outcome.output.contains("open       sequential") && outcome.output.contains("ran out of memory"))
    #expect(outcome.output.ranges(of: "Violates linearizability").count == 1)
  }

  /// Checks recorded histories against verdicts from independent sources.
  @Test(.needs(.published("histories"), .nightly)) func sharedHistories() async throws {
    let folder = Checkout.data.appending(path: "histories")
    let table = try String(contentsOf: Self.root.appending(path: "Tests/Oracles/history-verdicts.tsv"), encoding: .utf8)
    let rows = table.split(separator: "\n").dropFirst().map { $0.components(separatedBy: "\t") }
    let outcome = try await workspace.shell(
      "cd '\(folder.path)' && \"$distcheck\" history --json \(rows.map { "'\($0[0])'" }.joined(separator: " "))")
    let lines = outcome.output.split(separator: "\n")
    #expect(lines.count == rows.count, "\(outcome.errors)")
    for (row, line) in zip(rows, lines) {
      let report = try JSONSerialization.jsonObject(with: Data(line.utf8)) as! [String: Any]
      if report["verdict"] as? String == "empty" { continue }
      let models = (report["models"] as! [[String: Any]]).map { ($0["name"] as! String, $0["verdict"] as! String) }
      let found = Dictionary(uniqueKeysWithValues: models)
      // No operation in this history succeeds. Knossos reports it as linearizable, but there is nothing to check.
      if row[0].hasSuffix("mongodb-v0-ack-rollback-11.edn") {
        #expect(found["linearizable"] == "inconclusive")
        continue
      }

      for (model, holds) in Self.expected(question: row[2], answer: row[3]) where found[model] != nil {
        #expect(found[model] == (holds ? "holds" : "violated"), "\(row[0]): \(model)")
      }
    }
  }

  /// The verdicts that a published answer implies, for the models that the history is checked against.
  private static func expected(question: String, answer: String) -> [String: Bool] {
    if question == "linearizable" {
      return ["linearizable": answer == "true", "strict-serializable": answer == "true"]
    }
    guard question.hasPrefix("strongest") else { return ["serializable": false] }
    let levels = [
      ("read-committed", "strong-session-read-committed"), ("read-atomic", "strong-session-read-atomic"),
      ("causal", "transactional-causal"),
    ]
    let strongest = levels.firstIndex { $0.0 == answer } ?? -1
    return Dictionary(uniqueKeysWithValues: levels.enumerated().map { ($1.1, $0 <= strongest) })
  }
}
