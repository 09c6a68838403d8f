import DistCheckExports
import DistCheckKernel
import DistCheckReporting
import Foundation
import TestSupport
import Testing

/// Tests the contents of the HTML report, and how a browser renders it.
@Suite(.timed) struct HTMLTests {
  private static let sharedPage: String = HTMLPage(Fixture.run).text
  private let page: String = HTMLTests.sharedPage

  @Test func nothingFromASpecificationIsMarkup() {
    // The only script elements are the page's own data and code.
    #expect(page.matches(of: /<script/.ignoresCase()).count == 2)
    #expect(page.matches(of: /<\/script/.ignoresCase()).count == 2)
    #expect(!page.contains("<!--"))
    #expect(page.contains("&lt;script&gt;alert(1)&lt;/script&gt;"))
    #expect(!page.unicodeScalars.contains("\u{1B}"))
    #expect(page.contains("🗳️ 投票"))
  }

  @Test func noRequests() {
    #expect(page.matches(of: /\b(src|href|action)="(?!#)|@import|url\((?!#)/).isEmpty)
    #expect(page.contains("default-src 'none'"))
  }

  /// The content security policy allows the script by its hash, so a wrong hash would disable the script.
  @Test(.needs(.tool("sha256sum", isMandatoryInCI: true))) func scriptHash() async throws {
    let start = try #require(page.ranges(of: "<script>").last)
    let end = try #require(page.ranges(of: "</script>").last)
    let workspace = try Workspace()
    try workspace.write("script", String(page[start.upperBound..<end.lowerBound]))
    let outcome = try await Outcome.of(
      URL(fileURLWithPath: "/usr/bin/env"), ["sha256sum", "script"], in: workspace.folder)
    let digits = Array(outcome.output.prefix(64))
    let bytes = stride(from: 0, to: 64, by: 2).compactMap { UInt8(String(digits[$0...$0 + 1]), radix: 16) }
    #expect(page.contains("script-src 'sha256-\(Data(bytes).base64EncodedString())'"))
  }

  /// The page shows both ends of a long execution. Its size depends on the changes, and not on the size of a state.
  @Test(.needs(.fullSize)) func longExecutions() throws {
    var trace = Fixture.trace
    trace.loop = nil
    let rest = try #require(trace.steps.last)
    trace.steps += Array(repeating: rest, count: 5_000)
    let recorder = RunRecorder()
    recorder.record(.checked(Fixture.report(named: "long", trace: trace), .init(values: [], isChosen: true)))
    let page = HTMLPage(recorder.run).text
    #expect(page.contains("5,005 states"))
    #expect(page.matches(of: /<li value=/).count == 2_000)
    #expect(page.utf8.count < 600_000)
  }

  @Test(arguments: [["votes.swift"], ["votes.swift", "next.swift"]]) func linksInASummary(paths: [String]) {
    var report = Fixture.report(named: "votes")
    report.expectation.mismatches = []
    report.facts.links = [.init(network: "wire", text: "links of wire: one for each node")]
    report.facts.links[0].warning = "ask and its reply share a link"
    var lines: [String] = []
    let summary = SummaryRecorder(paths: paths, style: .plain, options: .init()) { lines.append($0) }
    for report in [report, report, Fixture.report(named: "next", in: "next.swift")] {
      summary.record(.checked(report, .init(values: [], isChosen: false)))
    }
    #expect(lines.count { $0.contains("its reply share a link") } == 1)
    #expect(lines.count { $0.contains("links of wire") } == (paths.count == 1 ? 1 : 0))
  }

  @Test func remarksOnTheSpecification() {
    var report = Fixture.report(named: "votes")
    #expect(report.published["remarks"].isNull)
    report.specificationRemarks = [Report.Remark(json: .object(["line": 7, "text": "it forgets"]))!]
    #expect(Report(report.json) == report && report.published["remarks"].array.count == 1)
    report.expectation.mismatches = []
    var lines: [String] = []
    let summary = SummaryRecorder(paths: ["votes.swift"], style: .plain, options: .init()) { lines.append($0) }
    let recorder = RunRecorder()
    for report in [report, report, Fixture.report(named: "next", in: "next.swift")] {
      summary.record(.checked(report, .init(values: [], isChosen: false)))
      recorder.record(.checked(report, .init(values: [], isChosen: false)))
    }
    #expect(lines.filter { $0.contains("forgets") } == ["it forgets (votes.swift:7)"])
    #expect(HTMLPage(recorder.run).text.contains("<li>it forgets (votes.swift:7)</li>"))
  }

  private func document(at fragment: String, of page: String? = nil) async throws -> String {
    let workspace = try Workspace()
    let file = try workspace.write("page.html", page ?? self.page)
    let outcome = try await Outcome.of(
      URL(fileURLWithPath: try #require(Browser.path)),
      [
        "--headless", "--no-sandbox", "--disable-gpu", "--user-data-dir=\(workspace.folder.path)/browser",
        "--window-size=1400,900", "--dump-dom",
        "\(file.absoluteString)\(fragment)",
      ], in: workspace.folder)
    return outcome.output
  }

  /// One process sends to all others at once, so the arrows are close together.
  @Test(.needs(.fullSize, .browser), arguments: Scale.first(1, of: [9, 6]))
  func labelsDoNotOverlapAndAllColumnsFit(count: Int) async throws {
    var trace = Fixture.trace
    let messages = (1..<count).map {
      Interaction.Message(sender: "Server 0", receiver: "Server \($0)", text: "vote(term: 1)")
    }
    trace.steps[1].interaction.sent = messages
    trace.steps[2].interaction.received = messages
    let recorder = RunRecorder()
    recorder.record(.checked(Fixture.report(named: "many", trace: trace), .init(values: [], isChosen: true)))
    let probe = """
      <script>
      const boxes = [...document.querySelectorAll(".label")].map(label => label.getBoundingClientRect());
      const covered = boxes.filter(a => boxes.some(b =>
        a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom));
      const pane = document.querySelector(".diagram");
      document.title = `${boxes.length} labels, ${covered.length} covered, ${pane.scrollWidth - pane.clientWidth} clipped`;
      </script>
      """
    let probed = HTMLPage(recorder.run).text.replacing(/'sha256-[^']*'/, with: "'unsafe-inline'") + probe
    let title = try await document(at: "#model=1&step=2", of: probed).firstMatch(of: /<title>(.*)<\/title>/)?.1
    #expect(title == "\(count - 1) labels, 0 covered, 0 clipped")
  }

  /// Tests a crowded page: two arrows cross at their midpoints, a field has a long path, and the model
  /// list takes up space.
  @Test(.needs(.fullSize, .browser)) func labelsStayOnTheirArrowsAndValuesInView() async throws {
    let path = "coordinator.transactionsInFlight.lastAcknowledgedSequence.isDurablyWritten"
    var trace = Report.Trace(JSON(parsing: Fixture.votes.replacing("\"leader\"", with: "\"\(path)\""))!)
    let there = Interaction.Message(sender: "Server 0", receiver: "Server 1", text: "there")
    let back = Interaction.Message(sender: "Server 1", receiver: "Server 0", text: "back")
    for index in trace.steps.indices { trace.steps[index].interaction = Interaction() }
    trace.steps[1].interaction.sent = [there, back]
    trace.steps[4].interaction.received = [there, back]
    let recorder = RunRecorder()
    for name in ["one", "two"] {
      recorder.record(.checked(Fixture.report(named: name, trace: trace), .init(values: [], isChosen: true)))
    }
    let probe = """
      <script>
      const page = document.querySelector(".chosen"), pane = page.querySelector(".state");
      const counts = [...page.querySelectorAll(".label")].map(label => label.getBBox()).map(box =>
        [...page.querySelectorAll(".message")].filter(line => Array.from({ length: 200 }, (_, k) =>
          line.getPointAtLength(line.getTotalLength() * k / 200)).some(({ x, y }) =>
            x > box.x && x < box.x + box.width && y > box.y + 2 && y < box.y + box.height - 2)).length);
      document.title = `labels on ${counts} arrows, ${pane.scrollWidth - pane.clientWidth} clipped`;
      </script>
      """
    let probed = HTMLPage(recorder.run).text.replacing(/'sha256-[^']*'/, with: "'unsafe-inline'") + probe
    let title = try await document(at: "#model=1&step=3", of: probed).firstMatch(of: /<title>(.*)<\/title>/)?.1
    #expect(title == "labels on 1,1 arrows, 0 clipped")
  }

  @Test(.needs(.fullSize, .browser)) func aLongLabelLeavesItsArrowVisible() async throws {
    var trace = Fixture.trace
    let text = #"prewritten(key: "k2", ok: true)"#
    let message = Interaction.Message(sender: "Server 0", receiver: "Server 1", text: text)
    for index in trace.steps.indices { trace.steps[index].interaction = Interaction() }
    trace.steps[1].interaction.sent = [message]
    trace.steps[2].interaction.received = [message]
    let recorder = RunRecorder()
    recorder.record(.checked(Fixture.report(named: "long", trace: trace), .init(values: [], isChosen: true)))

    let probe = """
      <script>
      const [label, arrow] = [".label", ".message"].map(name => document.querySelector(name).getBBox());
      document.title = `${label.x > arrow.x && label.x + label.width < arrow.x + arrow.width}`;
      </script>
      """
    let probed = HTMLPage(recorder.run).text.replacing(/'sha256-[^']*'/, with: "'unsafe-inline'") + probe
    let title = try await document(at: "#model=1&step=2", of: probed).firstMatch(of: /<title>(.*)<\/title>/)?.1
    #expect(title == "true")
  }

  /// Every arrow gets a label, even if the arrows overlap and none belongs to the selected step.
  @Test(.needs(.fullSize, .browser)) func everyArrowHasALabel() async throws {
    var trace = Fixture.trace
    let messages = (1...70).map {
      Interaction.Message(sender: "Server 0", receiver: "Server 1", text: "vote(term: \($0))")
    }
    trace.steps[1].interaction.sent = messages
    trace.steps[2].interaction.received = messages
    let recorder = RunRecorder()
    recorder.record(.checked(Fixture.report(named: "crowded", trace: trace), .init(values: [], isChosen: true)))

    let probe = """
      <script>
      const countOf = selector => document.querySelectorAll(selector).length;
      document.title = [".message", ".label", ".loop", ".loop-label"].map(countOf).join(" ");
      </script>
      """
    let probed = HTMLPage(recorder.run).text.replacing(/'sha256-[^']*'/, with: "'unsafe-inline'") + probe
    let title = try await document(at: "#model=1&step=5", of: probed).firstMatch(of: /<title>(.*)<\/title>/)?.1
    #expect(title == "70 70 1 1")
  }

  /// The strings contain the characters that separate elements and fields.
  @Test(.needs(.fullSize, .browser)) func structsAreTablesAndMessagesAreLines() async throws {
    var trace = Fixture.trace
    trace.presentation.networks = ["network", "inbox"]
    let texts: [[String]] = [
      [#"[(role: idle, note: "a, b: (")]"#, "{0→1 vote, 0→1 no}", "[[], []]"],
      [#"[(role: busy, note: "a, b: (")]"#, "{0→1 no}", "[[], [put(1, 2), get]]"],
    ]
    for (step, texts) in zip([1, 2], texts) {
      trace.steps[step].lines = try zip(["nodes", "network", "inbox"], texts).map {
        try #require(Report.Line(json: .array([.string($0), .string($1)])))
      }
    }
    let recorder = RunRecorder()
    recorder.record(.checked(Fixture.report(named: "tables", trace: trace), .init(values: [], isChosen: true)))

    let probe = """
      <script>
      document.title = [...document.querySelectorAll(".state tr")].map(row => [...row.cells].map(cell =>
        (cell.querySelector("del") ? "-" : cell.closest(".new") ? "+" : "") + (cell.querySelector(".was") ? cell.firstChild : cell).textContent).join("|")).join(" / ");
      </script>
      """
    let probed = HTMLPage(recorder.run).text.replacing(/'sha256-[^']*'/, with: "'unsafe-inline'") + probe
    let title = try await document(at: "#model=1&step=3", of: probed).firstMatch(of: /<title>(.*)<\/title>/)?.1
    let rows: [String] = [
      "nodes|role|note", #"0|+busy|"a, b: (""#, "network", "-0→1 vote", "0→1 no", "inbox", "+1: put(1, 2)", "+1: get",
    ]
    #expect(title.map(String.init) == rows.joined(separator: " / "))
  }

  @Test func everyArrowOfATimelineNamesItsSource() {
    func moment(_ process: String, line: Int, causes: [Int]) -> VerificationReport.Moment {
      let place = VerificationReport.Place(file: "\(process).log", line: line, text: "")
      return VerificationReport.Moment(process: process, place: place, title: "Step", kind: .fits, causes: causes)
    }
    var report = VerificationReport(
      specification: "votes.swift", mapping: nil, logs: ["a.log", "b.log", "c.log"], verdict: .accepted,
      strategy: "breadth")
    report.timeline = [
      moment("a", line: 3, causes: []), moment("c", line: 7, causes: []), moment("b", line: 1, causes: [0, 1]),
    ]

    let timeline = TimelinePage.text(of: report)
    let labels: [String] = timeline.matches(of: /class="label \w+"[^>]*>([^<]*)/).map { String($0.1) }
    #expect(timeline.ranges(of: "class=\"arrow\"").count == 2)
    #expect(labels == ["from a.log:3", "from c.log:7"])
  }

  @Test(.needs(.browser)) func opensAtTheFailure() async throws {
    #expect(try await document(at: "").contains("<output>5 of 5</output>"))
  }

  /// A browser selects the model and step that the URL names, and highlights the changed values.
  @Test(.needs(.browser)) func inABrowser() async throws {
    let result = try await document(at: "#model=4&step=3")
    #expect(result.contains(/<section id="model=4" class="failed chosen">/))
    #expect(result.contains(/id="t3-0-2" aria-label="3\. Receive\(0→1 vote\), Server 1" aria-selected="true"/))
    #expect(result.contains(/<tr class="new"><th scope="row">leader<\/th><td>0<span class="was">was nil/))
    #expect(result.contains("<output>3 of 5</output>"))
    // The entries of a map are shown side by side.
    #expect(result.contains(#"<th scope="col">0</th><th scope="col">1</th>"#))
    #expect(result.contains(#"<th scope="row">term</th><td>1</td><td>0</td>"#))
  }
}
