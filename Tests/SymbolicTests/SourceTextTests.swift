import TestSupport
import Testing

@testable import DistCheckProofs

/// A lemma names a type as the specification does, so that it compiles at every size.
@Suite(.timed) struct SourceTextTests {
  @Test(arguments: [
    ("typealias Node = ID<Nodes, nodes>", "Node"), ("var holder: ID<Nodes,nodes>?", "ID<Nodes, nodes>"),
    ("var holder: ID<Nodes, 3>?", "ID<Nodes, 3>"),
  ])
  func identities(source: String, name: String) {
    #expect(SourceText(source: source, sizes: ["nodes": 3]).name(of: "ID<Nodes, 3>") == name)
  }
}
