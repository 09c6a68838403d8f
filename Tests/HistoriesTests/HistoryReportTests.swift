import DistCheckHistories
import Foundation
import TestSupport
import Testing

#if canImport(FoundationXML)
  import FoundationXML
#endif

/// Tests the lattice of consistency models, the order in which they are checked, and the printed report.
@Suite(.timed) struct HistoryReportTests {
  /// The lattice has the same implications as the oracle's lattice.
  @Test(.needs(.python)) func lattice() async throws {
    let output = try await Python.oracle(["--lattice"])
    let expected = try JSONSerialization.jsonObject(with: Data(output.utf8)) as! [String: [String]]
    for entry in Lattice.objects.entries + Lattice.transactions.entries {
      #expect(Set(entry.implies.map(\.name)) == Set(expected[entry.model.name] ?? []), "\(entry.model.name)")
    }
  }

  /// The findings match the true verdicts, each model on the boundary is checked directly, and few checks are needed.
  @Test(arguments: [Lattice.objects, Lattice.transactions]) func findings(lattice: Lattice) {
    var generator = SplitMix64(seed: 1)
    var most = 0
    for _ in Scale.first(25, of: 0..<500) {
      // Some models are violated, and so is every model that implies one of them.
      let broken = lattice.entries.filter { _ in Int.random(in: 0..<8, using: &generator) == 0 }.map(\.model)
      func holds(_ model: ConsistencyModel) -> Bool { !broken.contains { lattice.implies(model, $0) } }
      var checked: [ConsistencyModel] = []
      let check = HistoryCheck(lattice) { model, _ in
        checked.append(model)
        return holds(model) ? .holds : .violated(Violation(core: [], summary: ""))
      }
      let findings = check.findings()
      #expect(findings.map(\.model) == lattice.entries.map(\.model))
      for finding in findings {
        let found = if case .holds = finding.verdict { true } else { false }
        #expect(found == holds(finding.model))
      }
      for finding in findings.strongest(in: lattice) + findings.weakestViolated(in: lattice) {
        #expect(finding.follows == nil && checked.contains(finding.model))
      }
      #expect(Set(checked).count == checked.count)
      most = max(most, checked.count)
    }
    #expect(most < lattice.entries.count)
  }

  /// A consistency model that is slow to check must not use up the time for the other models.
  @Test func timeLimit() {
    let check = HistoryCheck(.objects) { model, isStopped in
      guard model.name == "linearizable" else { return .holds }
      while !isStopped() {}
      return .unknown("no time")
    }
    let findings = check.findings(limit: .milliseconds(50))
    #expect(findings[0].isStopped && findings.undecided.count == 1)
  }

  private func report(_ name: String) throws -> HistoryReport {
    let path = HistoryReaderTests.fixtures.appending(path: name).path
    return HistoryReport(checking: try RecordedHistory(reading: path), file: name)
  }

  private static let files = [
    "bank.edn", "jepsen.log", "keys.edn", "lists.edn", "lock.json", "long-fork.txt", "queue.ndjson", "set.edn",
    "stale-read.edn",
    "store.txt", "write-skew.ndjson",
  ]

  @Test func text() throws {
    var report = try report("stale-read.edn")
    report.seconds = 0.034
    let text = report.text()
    #expect(text[0] == "stale-read.edn: satisfies sequential consistency and regular register semantics")
    #expect(
      text[1]
        == "  register, 4 operations, 3 processes (field process), no keys, initial value nil, 0 final reads, 0.03 s")
    let ends: [String] = text.suffix(5).map { String($0.suffix(6)) }
    #expect(ends.dropLast() == ["line 2", "line 5", "line 6", "line 8"])
    #expect(text.last == "    Possible orders: #1 #2 #3 without #4")
  }

  @Test(arguments: files) func everyForm(name: String) throws {
    let report = try report(name)
    #expect(report.text().count <= 40)
    let json = try JSONSerialization.jsonObject(with: Data(report.json.utf8)) as! [String: Any]
    #expect(json["schema"] as? Int == 1 && json["history"] as? String == name)
    #expect(XMLParser(data: Data(report.svg.utf8)).parse())
  }

  /// With many operations and control characters in names, the report stays short and the picture stays valid.
  @Test func strangeNames() throws {
    let names = ["a<b>&\\\"", "\\u0001\\u202e", "]]>", "\\ud83d\\ude00"]
    var lines: [String] = []
    for number in 0..<400 {
      for type in ["invoke", "ok"] {
        lines.append(
          "{\"process\": \"\(names[number % 4])\", \"type\": \"\(type)\", \"f\": \"write\", \"key\": \"\(names[number % 3])\", \"value\": \"v\(number)\"}"
        )
      }
    }
    let history = try RecordedHistory(parsing: lines.joined(separator: "\n"))
    var violation = Violation(core: Array(0..<200), summary: "all of <this>")
    violation.edges = (0..<199).map { .init(from: $0, to: $0 + 1, reason: "of & \(names[$0 % 3])") }
    let check = HistoryCheck(.objects) { _, _ in .violated(violation) }
    let report = HistoryReport(
      file: "<&>", history: history, lattice: .objects, findings: check.findings(), seconds: 1)
    #expect(report.text().count <= 40)
    #expect(XMLParser(data: Data(report.svg.utf8)).parse())
    #expect((try? JSONSerialization.jsonObject(with: Data(report.json.utf8))) != nil)
  }

  /// In pictures of random cycles, no arrow crosses the bar of an operation.
  @Test func arrowsPassNoBar() throws {
    for seed in Scale.first(10, of: 0..<200) {
      var generator = SplitMix64(seed: seed)
      let history = try StoreSimulation.history(.serial, type: .rwRegister, using: &generator)
      let cycle = Array((0..<20).shuffled(using: &generator).prefix(6))
      var violation = Violation(core: cycle.sorted(), summary: "a cycle")
      violation.edges = zip(cycle, cycle.dropFirst() + cycle.prefix(1)).map { .init(from: $0, to: $1, reason: "") }
      let findings = HistoryCheck(.transactions) { _, _ in .violated(violation) }.findings()
      let svg = HistoryReport(file: "", history: history, lattice: .transactions, findings: findings, seconds: 0).svg
      let bars = svg.matches(of: /<rect x="(.+?)" y="(.+?)" width="(.+?)" height="(.+?)"/).map { match in
        [match.1, match.2, match.3, match.4].map { Double($0)! }
      }
      let arrows = svg.matches(of: /<path d="M([^"]+)" class="e"/).map { match in
        match.1.split(separator: "L").map { $0.split(separator: " ").map { Double($0)! } }
      }
      #expect(arrows.count == 6 && bars.count >= 6)
      for (from, to) in arrows.flatMap({ zip($0, $0.dropFirst()) }) {
        func overlaps(_ bar: [Double], _ axis: Int) -> Bool {
          let start: Double = bar[axis] + 0.2
          let end: Double = bar[axis] + bar[axis + 2] - 0.2
          return max(from[axis], to[axis]) > start && min(from[axis], to[axis]) < end
        }
        let isCrossing = bars.contains { overlaps($0, 0) && overlaps($0, 1) }
        #expect(!isCrossing, "\(seed): \(from) to \(to)")
      }
    }
  }

  /// A browser highlights the operations that cause the violation.
  @Test(.needs(.browser)) func picture() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "history-\(UUID())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = folder.appending(path: "history.html")
    // The script measures the rendered bars, so an empty picture fails the test.
    let page = """
      <!DOCTYPE html><meta charset="utf-8">\(try report("stale-read.edn").svg)<script>
      const bars = [...document.querySelectorAll("rect.c")]
      const inside = bars.every(bar => bar.parentNode.querySelector("text").getBBox().width < bar.getBBox().width)
      document.title = bars.length + " " + inside + " " + getComputedStyle(bars[0]).fill
      </script>
      """
    try Data(page.utf8).write(to: file)
    let outcome = try await Outcome.of(
      URL(filePath: try #require(Browser.path)),
      ["--headless", "--no-sandbox", "--disable-gpu", "--user-data-dir=\(folder.path)", "--dump-dom", file.path],
      in: folder)
    #expect(outcome.output.contains("<title>4 true rgb(255, 216, 211)</title>"), "\(outcome.output.prefix(300))")
  }
}
