import DistCheckExports
import DistCheckReporting
import Foundation
import TestSupport
import Testing

#if canImport(FoundationXML)
  import FoundationXML
#endif

/// Other programs can parse the exported reports, whatever names a specification uses.
@Suite(.timed) struct ReportTests {
  private let run = Fixture.run

  private func object(_ text: String) throws -> Any { try JSONSerialization.jsonObject(with: Data(text.utf8)) }

  // MARK: JUnit

  @Test func junit() throws {
    let reader = Elements()
    let parser = XMLParser(data: Data(run.junit.utf8))
    parser.delegate = reader
    #expect(parser.parse())
    #expect(reader.names.count { $0 == "testcase" } == Fixture.names.count + 1)
    #expect(reader.names.count { $0 == "failure" } == Fixture.names.count)
    #expect(reader.names.count { $0 == "error" } == 1)
    #expect(reader.attributes.contains { $0["name"] == "a \"quoted\" & 'odd' name" })
    #expect(reader.attributes.contains { $0["name"] == "\\u{1B}[31mred\\u{1B}[0m" })
  }

  @Test(.needs(.python(module: "junitparser"))) func junitparser() async throws {
    let outcome = try await Python.run(
      """
      from junitparser import JUnitXml
      xml = JUnitXml.fromfile(file)
      print(xml.tests, xml.failures, xml.errors, [len(suite) for suite in xml])
      print([type(r).__name__ for suite in xml for case in suite for r in case.result])
      """, on: run.junit)
    #expect(
      outcome.output == """
        11 10 1 [10, 1]
        [\(Array(repeating: "'Failure'", count: 10).joined(separator: ", ")), 'Error']

        """)
  }

  // MARK: SARIF

  @Test func sarif() throws {
    let log = try #require(try object(run.sarif(version: "1")) as? [String: Any])
    let results = try #require((log["runs"] as? [[String: Any]])?.first?["results"] as? [[String: Any]])
    #expect(results.count == Fixture.names.count + 1)
    let flows = try #require(results[0]["codeFlows"] as? [[String: Any]])
    let steps = try #require((flows[0]["threadFlows"] as? [[String: Any]])?.first?["locations"] as? [[String: Any]])
    let lines = steps.map { step in
      let place = (step["location"] as? [String: Any])?["physicalLocation"] as? [String: Any]
      return (place?["region"] as? [String: Any])?["startLine"] as? Int
    }
    // A step whose action is not declared in the file is reported at line 1.
    #expect(lines == [1, 12, 16, 1, 1])
    #expect(run.sarif(version: "1").contains(#""uri":"odd%20%3Cfile%3E.swift"},"region":{"startLine":7}"#))
  }

  @Test(.needs(.python(module: "sarif_pydantic"))) func sarifModel() async throws {
    let outcome = try await Python.run(
      """
      from sarif_pydantic import Sarif
      log = Sarif.model_validate_json(open(file).read())
      run = log.runs[0]
      print(run.tool.driver.name, len(run.results), sorted({str(r.rule_id) for r in run.results}))
      """, on: run.sarif(version: "1"))
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output == "distcheck 11 ['always', 'not-checked']\n")
  }

  // MARK: GitLab and GitHub

  /// Each issue has the fields that GitLab's documentation requires.
  @Test func codeQuality() throws {
    let issues = try #require(try object(run.codeQuality) as? [[String: Any]])
    #expect(issues.count == Fixture.names.count + 1)
    #expect(Set(issues.compactMap { $0["fingerprint"] as? String }).count == issues.count)
    for issue in issues {
      #expect(issue["description"] is String)
      #expect(issue["check_name"] is String)
      #expect(["info", "minor", "major", "critical", "blocker"].contains(issue["severity"] as? String))
      let location = try #require(issue["location"] as? [String: Any])
      #expect(location["path"] is String)
      #expect((location["lines"] as? [String: Any])?["begin"] is Int)
    }
  }

  /// Each workflow command is one line, and a name cannot inject another command.
  @Test func annotations() {
    let lines = run.annotations
    #expect(lines.count == Fixture.names.count + 1)
    #expect(lines.allSatisfy { $0.hasPrefix("::error file=") && !$0.contains("\n") })
    #expect(
      lines[0]
        == "::error file=votes.swift,line=30,title=plain::violates \"plain\"%0AInitial state%0AVote(0)%0A"
        + "Receive(0→1 vote)%0ALose(0→1 no)%0ARest")
    #expect(lines[8].contains("title=]]> --> %250A%3A%3Aerror%3A%3A::"))
  }

  @Test func problems() {
    #expect(run.problems[0] == "votes.swift:30: error: plain: violates \"plain\"")
    #expect(run.problems[2] == "votes.swift:30: error: two\\u{A}lines: violates \"two\\u{A}lines\"")
    #expect(run.problems.last == "odd <file>.swift:7: error: does not compile")
  }

  // MARK: Markdown

  @Test func markdown() {
    let text = run.markdown()
    let rows = Array(text.split(separator: "\n").filter { $0.hasPrefix("| ") }.drop { !$0.hasPrefix("| model |") })
    #expect(rows.count == Fixture.names.count + 2)
    #expect(rows[1].hasSuffix("| ❌ violates \"plain\" | 10 | 0.25 s |"))
    #expect(rows[4].contains("\\<script\\>alert(1)\\</script\\>"))
    #expect(rows[8].contains("\\| \\`a\\` \\*b\\* \\| \\`\\`\\`"))
    #expect(text.contains("```text\n1. Initial state\n"))
  }

  @Test func markdownWithinALimit() {
    let text = run.markdown(limit: 30_000)
    #expect(text.utf8.count < 30_000)
    #expect(text.hasSuffix("left out, to fit the size limit.\n"))
  }
}

private final class Elements: NSObject, XMLParserDelegate {
  var names: [String] = []
  var attributes: [[String: String]] = []

  func parser(
    _ parser: XMLParser, didStartElement name: String, namespaceURI: String?, qualifiedName: String?,
    attributes values: [String: String]
  ) {
    names.append(name)
    attributes.append(values)
  }
}
