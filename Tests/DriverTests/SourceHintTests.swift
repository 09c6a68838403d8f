import Foundation
import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct SourceHintTests {
  @Test(arguments: [
    ("s.jobs.randomElement()", "each: \\.jobs"), ("s.jobs.shuffled()", "each: \\.jobs"),
    ("Int.random(in: 1...6)", "for: 1...6"), ("Bool.random()", "for: Bool.self"), ("Date()", "var now = 0"),
    ("Date.now", "var now = 0"), ("UUID()", "s.nextID += 1"),
  ])
  func nondeterministicCall(call: String, code: String) {
    let text = SourceHints.nondeterminism(in: "\nlet x = \(call)", path: "a.swift").joined()
    #expect(text.hasPrefix("a.swift:2: ") && text.contains(code), "\(text)")
  }

  @Test(arguments: [
    "// Bool.random()", "\"UUID()\"", "Int.random(in: 0..<2, using: &s.generator)", "struct Date {}; Date()",
    "Date(timeIntervalSince1970: 0)", "policy == .random",
  ])
  func deterministicCode(source: String) { #expect(SourceHints.nondeterminism(in: source, path: "a.swift").isEmpty) }

  @Test(arguments: ["Specification", "Equatable"], ["State", "Initial<State>"])
  func ignoredInitialState(conformance: String, type: String) {
    let source = "struct A: \(conformance) {\nvar initial: \(type) { State() } }"
    let text = SourceHints.ignoredInitialStates(in: source, path: "a.swift").joined()
    #expect(text.hasPrefix("a.swift:2: this initial state") == (conformance == "Specification" && type == "State"))
  }

  @Test(arguments: ["", ".symmetric()"])
  func unusedSymmetry(modifier: String) throws {
    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    let source = "struct A: Specification {\nvar interchangeable: Interchangeable { N.self }\nModel()\(modifier) }"
    let file = try SpecificationFile(path: workspace.write("a.swift", source).path)

    let hint = SourceHints.unusedSymmetry(in: file) ?? ""
    #expect(hint.contains("a.swift:2: interchangeable") == modifier.isEmpty)
  }
}
