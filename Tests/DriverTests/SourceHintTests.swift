import Foundation
import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct SourceHintTests {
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
