import Foundation
import TestSupport
import Testing

/// `distcheck history`: what it ends with, and its messages. The readers and models have tests of their own.
@Suite(.timed) struct HistoryTests {
  private static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()
  private static let examples = root.appending(path: "Examples/Histories")

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    for name in ["stale-read.edn", "write-skew.ndjson"] {
      _ = try workspace.write(name, String(contentsOf: Self.examples.appending(path: name), encoding: .utf8))
    }
    _ = try workspace.write("empty.ndjson", "")
    _ = try workspace.write("cut.edn", "[{:process 0, :type :invoke,\n :f :read")
  }

  @Test(arguments: [
    ("stale-read.edn", 0, "satisfies sequential consistency and regular register semantics"),
    ("stale-read.edn --model sequential --model regular", 0, "satisfies sequential consistency and regular"),
    ("stale-read.edn --model linearizable", 12, "violates linearizability"),
    ("write-skew.ndjson stale-read.edn --model serializable", 64, "violates serializability"),
    ("- < write-skew.ndjson", 0, "standard input: satisfies strong snapshot isolation"),
    ("empty.ndjson", 20, "has no operations, so there is nothing to check"),
  ])
  func verdicts(arguments: String, code: Int32, text: String) async throws {
    let outcome = try await workspace.shell("\"$distcheck\" history \(arguments)")
    #expect(outcome.code == code, "\(outcome.errors)")
    #expect(outcome.output.contains(text), "\(outcome.output)")
  }

  @Test(arguments: [
    ("cut.edn", 65, "cut.edn:1: the file ends in the midst of the event that begins here"),
    ("none.edn", 64, "none.edn: no such file"),
    (".", 64, ".: is a folder"),
    ("stale-read.edn --model perfect", 64, "--model perfect: is not one of linearizable, sequential, "),
    ("stale-read.edn --model serializable", 64, "--model serializable: stale-read.edn is a history of type register"),
    ("stale-read.edn --type heap", 64, "--type heap: is not one of register, kv, "),
    ("stale-read.edn --type queue", 65, "the operation write does not belong to a queue, which --type says"),
    ("stale-read.edn --timeout soon", 64, "--timeout soon: write a time such as 90, 90s, 5m or 2h"),
    ("stale-read.edn cut.edn --svg a.svg", 64, "--svg: draws one history; give one file"),
    ("stale-read.edn --svg none/a.svg", 70, "--svg none/a.svg: cannot be written: "),
    ("- -", 64, "-: standard input can be read once"),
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
  /// Recorded histories with the verdicts of others.
  @Test(.needs(.shared("histories/verdicts.tsv"), .slow)) func sharedHistories() async throws {
    let folder = Self.root.appending(path: "../shared/histories")
    let table = try String(contentsOf: folder.appending(path: "verdicts.tsv"), encoding: .utf8)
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
      for (model, holds) in Self.expected(question: row[2], answer: row[3]) where found[model] != nil {
        #expect(found[model] == (holds ? "holds" : "violated"), "\(row[0]): \(model)")
      }
    }
  }

  /// What an answer says about models; those that a history is not checked against do not count.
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
