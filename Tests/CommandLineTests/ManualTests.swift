import Foundation
import TestSupport
import Testing

@testable import DistCheckCommandLine
@testable import DistCheckDriver

@Suite(.timed) struct ManualTests {
  @Test func typesListSummariesAndMembersHaveWholeComments() {
    let index = ReferenceIndex([
      LibraryDeclaration(
        path: ["Box", "open"], isType: false, signature: "func open()", comment: ["Opens.", "", "More."]),
      LibraryDeclaration(path: ["Box"], isType: true, signature: "struct Box", comment: ["A box."]),
    ])

    #expect(index.text(for: "box") == "# Box\n\nstruct Box\n\nA box.\n\nfunc open()\n  Opens.")
    #expect(index.text(for: "open") == "# open\n\nBox: func open()\n  Opens.\n\n  More.")
    #expect(index.text(for: "close") == nil)
  }

  /// Every page that a help text mentions can be shown, and so can every released help topic.
  @Test(.needs(.fullSize)) func topics() async throws {
    let help = Command._dumpHelp()
    let named = Set(help.matches(of: /distcheck help ([\w-]+)/).map { String($0.1) }).subtracting(["topics"])
    #expect(named.count > 5 && !help.contains("Documentation/"))
    let released = """
      Abstraction CI Chance Checkpoints Cluster Commands Compilation Consistency Engine Explanations Exploring Faults FirstSpec \
      Histories HistoryFormats HistoryObjects Idioms Installing JSON Language Limits Liveness LogFormats Logs Mutation Outcomes \
      Programs Proofs.md Reduction Reference Refinement Reports Representation Scenarios Search SelfCheck Simulation Specs \
      Speed Storage Symmetry Testing Time
      """
    for topic in named.union(released.components(separatedBy: " ")) {
      let page = try await Manual.page(topic)
      #expect(!Command.names.contains(topic) && page.hasPrefix("# "), "\(topic)")
    }
  }
}
