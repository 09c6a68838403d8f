import Foundation
import TestSupport
import Testing

/// Tests `--help`, `help TOPIC` and `--version`.
@Suite(.timed) struct HelpTests {
  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  @Test func examplesOfTheFirstPageRun() async throws {
    let help = try await workspace.run("--help").output
    let examples = help.matches(of: /\n  distcheck (\S+(?: \S+)*)/).map(\.1)
    #expect(examples.count == 3)
    for example in examples { #expect(try await workspace.shell("\"$distcheck\" \(example)").code == 0, "\(example)") }
  }

  @Test(arguments: ["help check", "check --help", "x.swift -h"])
  func everyOptionOfCheckIsInAGroup(line: String) async throws {
    let sections = try await workspace.shell("\"$distcheck\" \(line)").output.components(separatedBy: "\n\n").dropFirst(
      3)
    let groups = sections.map { section in section.matches(of: /\n  (-[\w-]+)/).map(\.1) }
    #expect(sections.first?.hasPrefix("MOST USED:") == true && groups.first?.count == 10)
    #expect(groups.last == ["--version", "-h"] && !groups.contains([]))
  }

  @Test(arguments: [("verify", "--log"), ("history", "--model"), ("drive", "--stub"), ("watch", "--model")])
  func helpBeginsWithTheMostNeededOption(command: String, option: String) async throws {
    #expect(try await workspace.run("help", command).output.contains("\n\nMOST USED:\n  \(option) "))
  }

  @Test func optionsForTestingTheEngineAreHidden() async throws {
    #expect(try await !workspace.run("check", "--help").output.contains("--storage"))
    #expect(try await workspace.run("check", "--help-hidden").output.contains("--storage"))
  }

  @Test func noArgumentsPrintTheHelp() async throws {
    let outcome = try await workspace.shell("\"$distcheck\"")
    #expect(outcome.code == 64 && outcome.output.hasPrefix("OVERVIEW: A model checker"))
  }

  @Test func topics() async throws {
    #expect(try await workspace.run("help", "exit-codes").output.hasPrefix("# Exit codes\n"))
    #expect(try await workspace.run("help", "brief").output.hasPrefix("# The language\n"))
    #expect(try await workspace.run("help", "symmetry").output.hasPrefix("# Symmetry\n"))
    #expect(try await workspace.run("help", "topics").output.contains(/\nBegin\n  Installing +archives/))
    #expect(try await workspace.run("help", "outcomes").output.hasPrefix("OVERVIEW"))
    let unknown = try await workspace.run("help", "../README")
    #expect(unknown.code == 64 && unknown.errors.contains("help topics"))
  }

  /// The lookups run one after another, so that only the first has to fill the cache.
  @Test func declarationsAndMistypedTopics() async throws {
    let expected = [
      ("ValueSet", "A bounded set"), ("valueset", "func insert("), ("Network.send", "Network: mutating func send("),
      ("mayStop", "func mayStop("), ("Always", "func Always<"), ("always", "func always<"), ("Fairness", " weak"),
      ("LogMonitor", "var verdict"), ("LogValue", "var integer"), ("DriveReport", "var agrees"),
      ("Expectation.holds", "Expectation.Outcome: case holds"),
    ]
    for (name, text) in expected {
      #expect(try await workspace.run("help", name).output.contains(text), "\(name)")
    }

    for (typed, meant) in [("ValeuSet", "ValueSet"), ("livenes", "liveness"), ("prvoe", "prove")] {
      #expect(try await workspace.run("help", typed).errors.contains("did you mean distcheck help \(meant)?"))
    }
  }

  @Test func mistypedTopicWithoutAToolchain() async throws {
    let outcome = try await workspace.run("help", "livenes", environment: ["PATH": "/nowhere"])
    #expect(outcome.code == 64 && outcome.errors.contains("declarations cannot be looked up (swiftc is not on PATH"))
    #expect(outcome.errors.contains("did you mean distcheck help liveness?"))
  }

  @Test func versionIsThatOfTheChangelog() async throws {
    let changelog = try String(contentsOf: Checkout.root.appending(path: "CHANGELOG.md"), encoding: .utf8)
    let newest = try #require(changelog.firstMatch(of: /\n## (.*)/)).1
    #expect(try await workspace.run("--version").output == "\(newest)\n")
  }
}
