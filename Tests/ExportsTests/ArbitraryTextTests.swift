import DistCheckExports
import DistCheckKernel
import DistCheckReporting
import Foundation
import TestSupport
import Testing

/// Names with arbitrary characters survive a round trip through every export and a third-party parser.
@Suite(.timed) struct ArbitraryTextTests {
  private static let pieces =
    [
      "</script>", "<!--", "]]>", "&amp;", "&#36;", "%0A", "::", "##[", "](", "{0}", "```", "**", "__", "--", "~~",
      "//", "\\n",
      "\\l", "\\N", "$1", "$(x)", "@enduml", "<U+0041>", "<b>", "#35;", "a", "b c", "é", "投", "🗳", "\n::", "\r", "\t",
      "\u{1B}[0m",
      "\u{85}", "\u{2028}", "\u{202E}", "\u{200B}",
    ] + "<>&\"'\\`$%{}[]()|#*_~!=:;,.@^?+-/".map(String.init)
  /// Each of these combines with the preceding or the following character.
  private static let joiners = ["\u{301}", "\u{200D}", "\u{600}", "\u{D4E}"]

  private static func name(seed: Int) -> String {
    var random = SplitMix64(seed: seed)
    let parts = (0..<Int.random(in: 1...8, using: &random)).map { _ in
      pieces.randomElement(using: &random)! + (random.chance(0.4) ? joiners.randomElement(using: &random)! : "")
    }
    // A name that begins with a slash would be an absolute path.
    return (parts[0].utf8.first == UInt8(ascii: "/") ? "a" : "") + parts.joined()
  }

  private static func exports(_ name: String) throws -> JSON {
    var trace = Fixture.trace
    trace.steps[1].title = name
    trace.steps[1].interaction.process = name
    trace.steps[1].changes[0].after = name
    trace.steps[1].lines[1].text = name
    let recorder = RunRecorder()
    recorder.record(.checked(Fixture.report(named: name, in: name, trace: trace), .init(values: [], isChosen: true)))
    let run = recorder.run
    let exhibit = try #require(run.trace)
    var graph = StateDiagram()
    graph.nodes = [.init(parts: [("x", name)], states: 1, isInitial: true)]
    graph.edges = [(.init(from: 0, to: 0, text: name, kind: .step), 1)]
    let texts =
      [
        ("name", name), ("graph", graph.dot(title: name)), ("html", HTMLPage(run).text), ("markdown", run.markdown()),
        ("junit", run.junit),
        ("sarif", run.sarif(version: "1")), ("code quality", run.codeQuality), ("problems", run.problems.joined()),
        ("annotations", run.annotations.joined(separator: "\n")), ("log", name.withoutWorkflowCommands()),
        ("json log", JSON.string(name).description.withoutWorkflowCommands(isJSON: true)), ("shell", name.shellWord),
      ] + TraceFormat.allCases.map { ("trace \($0.rawValue)", $0.text(exhibit)) }
    return .object(texts.map { JSON.Member(key: $0, value: .string($1)) })
  }

  @Test(
    .needs(
      .fullSize, .python(module: "junitparser, sarif_pydantic, itf_py, markdown_it"),
      .tool("dot", isMandatoryInCI: true),
      .tool("plantuml", isMandatoryInCI: true)))
  func everyExport() async throws {
    let names = ["plain"] + Scale.first(small: 4, ci: 20, of: 0..<1_200).map(Self.name)
    let workspace = try Workspace()
    try workspace.write("cases.json", JSON.array(try names.map(Self.exports)).description)
    let outcome = try await Outcome.of(
      URL(filePath: "/usr/bin/env"), ["LC_ALL=C.UTF-8", "python3", Checkout.script("read_exports.py"), "cases.json"],
      in: workspace.folder)
    #expect(outcome.output == "0 of \(names.count) are wrong\n", "\(outcome.errors)")
  }

  /// The explorer reads the replay lines that the command writes.
  @Test func shellWordsAreReadBack() {
    let names = (0..<500).map(Self.name) + [""]
    #expect(
      names.map(\.shellWord).joined(separator: " ").shellWords.map { Array($0.utf8) } == names.map { Array($0.utf8) })
  }
}
