import Foundation
import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct CallMistakeTests {
  private static let mistakes: [(String, String)] = [
    (
      #"Role(\.a, fairness: .weak, crashes: .restarting, durable: [\.x, \.y]) { Break() }"#,
      "crashes: must come before fairness: in Role; the order is the key path, crashes:, durable:, fairness:"
    ),
    (#"Action("a", fairness: .weak, for: A.self, B.self) { s, a, b in }"#, "for: must come before fairness:"),
    (#"Call("a", to: \.b) { s, me in 1 } timeout: { s, me in } reply: { s, me, r in }"#, "reply: must come before"),
    (#"Action("a", for: 0..<2, fairnes: .weak) { s, n in }"#, "cannot take fairnes: here; write fairness:"),
    (#"Action("a") { s in true } than: { s in }"#, "write then:"),
    (#"Action("a") { s in true } { s in }"#, "needs a label: write then:"),
    (#"Action("a", Node.self) { s, n in }"#, "needs a label: write for:"),
    (#"Action("a", for: Node.self, .weak) { s, n in }"#, "write fairness: before it"),
    (#"Always(name: "a") { s in true }"#, "remove name:"),
    (#"Action("a", for: xs, ys) { s, x in true } then: { s, x, y in }"#, "takes 3 parameters, but has 2"),
    (#"Action("a", each: \.jobs) { s, j in true } then: { s in }"#, "after then: of Action takes 2 parameters"),
    (#"enum M { case a, b(Int, to: Int) }; On("a", \.net, M.b) { s, x in }"#, "takes 3 parameters, but has 2"),
    (#"Serve("a", \.store, expiry)"#, "needs a label: write fairness: or expiry:"),
    (#"LeadsTo("a") { s in true }"#, "LeadsTo needs then:"),
    (#"Always("a") { s.xs.allSatisfy { $0 > 0 } }"#, "takes 1 parameter, but has none"),
    ("Loop { s, me in Break() }", "takes no parameters, but has 2"),
    (#"Receive("a") { s, me, m in }"#, "Receive needs from:"),
    (#"Action("a", for: a, b, c, d, e) { s, a, b, c, d, e in }"#, "at most 4 after for:"),
    (#"Action("a", each: 0..<n) { s, n in }"#, "cannot take each: here; write for:"),
    (#"Action("a", 1...n) { s, n in }"#, "write for: before it"),
    (#"On("a", Message.request, \.net) { s, x in }"#, "the key path must come before"),
    (#"Model(Lock(), "a")"#, "the name must come before"),
    (#"Model("a", Lock(), expects: .deadlocks)"#, "as in Model(…).expects(…)"),
  ]

  @Test(arguments: mistakes) func aMistakeGetsItsRepair(source: String, text: String) {
    let repairs = CallMistake.all(in: [source])[0].map { $0.repair?.text ?? "" }
    #expect(repairs.count == 1 && repairs[0].contains(text), "\(repairs)")
  }

  @Test func aNameOfTheFileIsLeftAlone() {
    #expect(CallMistake.all(in: ["let step = Step(kind: 1)", "struct Step { var kind: Int }"]).joined().isEmpty)
  }

  @Test(arguments: ["Specs", "Examples", "Benchmarks"]) func correctFilesHaveNone(folder: String) throws {
    let root = Checkout.root.appending(path: folder)
    let names = try FileManager.default.subpathsOfDirectory(atPath: root.path).filter { $0.hasSuffix(".swift") }
    #expect(names.count > 10)
    for name in names.sorted().enumerated().filter({ Scale.isNightly || $0.offset % 6 == 0 }).map(\.element) {
      let source = try String(contentsOf: root.appending(path: name), encoding: .utf8)
      #expect(CallMistake.all(in: [source])[0].map(\.call.name) == [], "\(name)")
      #expect(UnusableKeyPath.all(in: [source]) == [[]], "\(name)")
    }
  }

  @Test func onlyEachCanTakeASubscript() {
    let fields = "var inbox = Node.Map(Inbox())\nvar logs: [[Int]]\n"
    let calls = [#"receiving: \.logs[0]"#, #"each: \.inbox[0]"#, #"each: \.logs[0]"#]
    #expect(calls.map { UnusableKeyPath.all(in: [fields + "Action(name, \($0)) { s, m in }"])[0].count } == [1, 1, 0])
  }

  @Test func laterActionsOverRangesAreSeparatedToo() {
    let source = ["0..<2", "xs", "0...n", "xs"].map { "Action(a, for: \($0)) { s, n in s.x = n }" }
    let lines = SeparatedClosures(source.joined(separator: "\n"), actionsAt: [2]).text.split(separator: "\n")
    #expect(lines.map { $0.hasSuffix(";()}") } == [false, true, true, false])
  }

  @Test func aGuardNeedsNoNamesAndNoEffectInBraces() {
    let separated = SeparatedClosures(#"Action("a", when: {$0.x > 1 }, then: bump)"#, actionsAt: [1])
    #expect(separated.text == #"Action("a",when:{();return $0.x > 1 }, then: bump)"#)
  }

  @Test func separatingClosuresKeepsTheColumnsOfAGuard() {
    let source = """
          Action("a, b", for: xs) { s, n in s.x > n } then: { s, n in s.x = n }
          Action("c", for: xs) { s, n in
            guard s.x > n else { return false }
            return true
          } then: { s, n in for _ in xs { s.x += 1 } }
          Action("d", for: xs) { s, n in s.x = n }
      """
    let separated = SeparatedClosures(source, actionsAt: [1, 3])
    let lines = separated.text.split(separator: "\n")
    #expect(lines[0] == #"Action("a, b",for:xs){s,n in();return s.x > n } then: { s, n in s.x = n ;()}"#)
    #expect(lines[0].firstRange(of: "s.x")?.lowerBound == source.firstRange(of: "s.x")?.lowerBound)
    #expect(lines.dropFirst() == source.split(separator: "\n").dropFirst())
    #expect(separated.restored("1 | \(lines[0])") == "1 | \(source.split(separator: "\n")[0])")
  }
}
