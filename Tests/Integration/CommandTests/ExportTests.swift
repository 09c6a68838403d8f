import Foundation
import TestSupport
import Testing

/// Tests the report files that a run can export.
@Suite(.timed) struct ExportTests {
  /// A unique file name, because the fixture folder is shared with other tests.
  private let name = "export-\(UUID().uuidString)"

  private func contents(_ ending: String) throws -> String { try Library.workspace.contents(of: "\(name).\(ending)") }

  @Test func everyFile() async throws {
    let outcome = try await Library.run(
      .verdicts, "--html", "\(name).html", "--junit", "\(name).xml", "--sarif", "\(name).sarif", "--markdown",
      "\(name).md", "--code-quality", "\(name).json", "--trace-to", "\(name).txt", "--max-depth", "9")
    #expect(outcome.output.hasPrefix("verdicts.swift: 11 models"))
    #expect(try contents("html").contains("<title>11 models: 3 as expected, 7 failed, 1 not checked"))
    #expect(try contents("xml").contains(#"<testsuites name="distcheck" tests="11" failures="7" errors="1""#))
    #expect(try contents("md").contains("| verdicts.swift: holds | ✅ holds |"))
    #expect(try contents("txt").hasPrefix("1. Initial state\n     n: 0\n2. Up\n"))
    // Expected violations are not findings, and each finding has the line of its property.
    let findings = try #require(JSON(parsing: try contents("json"))).array
    #expect(!findings.contains { $0["description"].string?.hasPrefix("expected violation") ?? true })
    let violation = try #require(findings.first { $0["check_name"].string == "distcheck/step" })
    let line = try #require(violation["location"]["lines"]["begin"].integer)
    let source = Fixture.verdicts.source.split(separator: "\n", omittingEmptySubsequences: false)
    #expect(source[line - 1].contains("Step("))
    let results = try #require(JSON(parsing: try contents("sarif")))["runs"].array[0]["results"].array
    #expect(results.count == findings.count)
  }

  @Test func simulation() async throws {
    try await Library.compiled.wait(for: .values)
    let outcome = try await Library.workspace.run(
      "simulate", "values.swift", "--walks", "20", "--seed", "1", "--trace-format", "itf")
    #expect(JSON(parsing: outcome.output)?["vars"].array.count == 15)
  }

  // MARK: GitHub

  @Test func underGitHubActions() async throws {
    let summary = try Library.workspace.write("\(name).summary", "before\n")
    let outcome = try await Library.run(
      .values, environment: ["GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": summary.path])
    let annotation = /^::error file=values\.swift,line=\d+,title=values::violates "unfinished" because step = 5%0A/
    #expect(outcome.errors.contains(annotation))
    #expect(try contents("summary").hasPrefix("before\n### values.swift\n\n| property | result | 1 |\n"))
  }

  // MARK: Earlier reports

  /// The second run ends at a full device, at a usage error, or at an unknown option.
  @Test(arguments: ["> /dev/full", "--timeout soon", "--no-such-option"])
  func aRunThatEndsEarlyLeavesNoEarlierReport(ending: String) async throws {
    let workspace: Workspace = try Workspace()
    try workspace.write("run.edn", "{:type :invoke :f :read :process 0}\n{:type :ok :f :read :value nil :process 0}\n")
    let command: String =
      #""$distcheck" history run.edn --html a --junit=b --sarif c --markdown d --code-quality e --svg f"#
    _ = try await workspace.shell(command)
    #expect(workspace.names().count == 7)
    #expect(try await workspace.shell("\(command) \(ending)").code != 0)
    #expect(workspace.names() == ["run.edn"])

    // An input that is mistaken for a report file stays.
    #expect(try await workspace.run("history", "--junit", "run.edn").code == 64)
    #expect(workspace.names() == ["run.edn"])
  }

  // MARK: Unwritable paths

  /// Unwritable paths are reported before the search, and only regular files are overwritten.
  @Test func refusals() async throws {
    let workspace = try Workspace()
    try workspace.write("folder/kept", "")
    for (arguments, reason) in [
      (["--html", "folder"], "--html folder: is not a regular file"),
      (["--junit", "/dev/null"], "--junit /dev/null: is not a regular file"),
      (["--sarif", "none/a"], "--sarif none/a: the folder \(workspace.folder.path)/none does not exist"),
      (["--html", "a", "--markdown", "a"], "--markdown a: --html already writes to this file"),
      (["--trace-format", "itf", "--json"], "cannot be used together: both write to standard output"),
      (["--html", "a", "--list"], "--list and --html cannot be used together"),
    ] {
      let line = "exec \"$distcheck\" counter.swift \(arguments.joined(separator: " "))"
      let outcome = try await workspace.shell(line)
      #expect(outcome.code == 64)
      #expect(outcome.errors.contains(reason))
      #expect(outcome.errors.split(separator: "\n").count == 1)
    }
    #expect(workspace.names() == ["folder"])
  }
}
