import DistCheckReporting
import TestSupport
import Testing

/// Tests how a whole state is laid out on a terminal.
@Suite(.timed) struct StateTextTests {
  /// - Parameter lines: Each value's path and text, followed by its elements if the text is long.
  private func text(_ lines: [[String]], columns: Int) throws -> [String] {
    let step = JSON.object([
      "arguments": .array([]), "changes": .array([]), "fairness": .array([]),
      "title": "Initial state", "state": .object([]), "lines": .array(lines.map { .array($0.map { .string($0) }) }),
    ])
    // The state follows "1. Initial state", indented by five spaces.
    return Report.Trace(.object(["token": "", "steps": .array([step])])).text(.plain, columns: columns + 5).dropFirst()
      .map { String($0.dropFirst(5)) }
  }

  private func matrix(_ name: String, _ values: [[String]]) -> [[String]] {
    values.enumerated().flatMap { row, values in
      values.enumerated().map { column, value in ["\(name)[s\(row)][s\(column)]", value] }
    }
  }

  /// A value that only some entries have is not reported for all of them.
  @Test func mapOfOptionals() throws {
    let lines = [["seen[a]", "nil"], ["seen[b]", "nil"], ["seen[c].term", "1"], ["seen[d].term", "1"]]
    #expect(try text(lines, columns: 60) == lines.map { $0.joined(separator: ": ") })
    #expect(try text(Array(lines.prefix(2)), columns: 60) == ["seen: nil for all"])
  }

  @Test func mapOfMaps() throws {
    let next = matrix("nextIndex", [["1", "12"], ["1", "1"]])
    #expect(try text(next, columns: 60) == ["nextIndex: [s0: [s0: 1, s1: 12], s1: [s0: 1, s1: 1]]"])
    #expect(
      try text(next, columns: 40) == [
        "nextIndex:  s0  s1",
        "  s0         1  12",
        "  s1         1   1",
      ])
    #expect(try text(matrix("nextIndex", [["1", "1"], ["1", "1"]]), columns: 40) == ["nextIndex: 1 for all"])
  }

  /// A map inside a field of another map's values becomes a table, with a row for each outer key.
  @Test func namesOfRows() throws {
    let lines = [
      ["node[a].sent[x]", "no"], ["node[a].sent[y]", "yes"], ["node[b].sent[x]", "no"], ["node[b].sent[y]", "no"],
    ]
    #expect(
      try text(lines, columns: 30) == [
        "node.sent:   x    y",
        "  a         no  yes",
        "  b         no   no",
      ])
    let deep = lines.map { ["all[1].\($0[0])", $0[1]] }
    #expect(try text(deep, columns: 30).dropFirst().first == "  1, a          no  yes")
  }

  /// If a table would be too wide, each value is printed on its own line.
  @Test func tooWide() throws {
    let long = String(repeating: "x", count: 30)
    let lines = matrix("votes", [[long, "{}"], ["{}", "{}"]])
    #expect(
      try text(lines, columns: 40) == [
        "votes[s0][s0]: \(long)", "votes[s0][s1]: {}", "votes[s1]: {} for all",
      ])
  }

  @Test func elements() throws {
    let links = ["n0 → n1: [marker, token]", "n1 → n0: [token]"]
    let lines = [["network", links.joined(separator: ", ")] + links]
    #expect(try text(lines, columns: 60) == ["network: n0 → n1: [marker, token], n1 → n0: [token]"])
    #expect(try text(lines, columns: 40) == ["network:", "  n0 → n1: [marker, token]", "  n1 → n0: [token]"])
    // A single element stays on the same line, even if it is too long.
    #expect(try text([["log", "[abc]", "abc"]], columns: 4) == ["log: [abc]"])
  }

  @Test func aLongPathBreaksBetweenItsParts() {
    let path = ["controller.seen.entries[s0].value:"]
    #expect(path.flowed(to: 20, separator: "") == ["controller.seen", ".entries[s0].value:"])
    #expect(["unbreakable"].flowed(to: 6, separator: "") == ["unbrea", "kable"])
  }

  @Test func changes() throws {
    let trace = Fixture.trace
    #expect(trace.text(.plain, columns: 40).contains("     network: + 0→1 vote, + 0→1 no"))
    let lines = trace.text(.plain, columns: 30)
    let place = try #require(lines.firstIndex(of: "     network:"))
    #expect(lines[(place + 1)...].prefix(2) == ["       + 0→1 vote", "       + 0→1 no"])
  }
}
