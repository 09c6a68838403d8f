import Foundation
import TestSupport
import Testing

@testable import DistCheckCommandLine

@Suite(.timed) struct ManualTests {
  @Test(arguments: [
    ("ValueSet", "func insert("), ("valueset", "# ValueSet\n"), ("Network.send", "Network: func send("),
    ("mayStop", "func mayStop("), ("Always", "func Always<"), ("always", "func always<"),
  ])
  func declarations(name: String, text: String) throws {
    let page = try Manual.page(name)
    #expect(page.contains(text) && !page.contains("\n##"))
  }

  @Test(arguments: [("ValeuSet", "ValueSet"), ("livenes", "liveness"), ("prvoe", "prove")])
  func mistypedTopic(typed: String, meant: String) throws {
    let error = try #require(throws: (any Error).self) { try Manual.page(typed) }
    #expect(Main.refusal(for: error).message.hasSuffix("did you mean distcheck help \(meant)?"))
  }

  /// Each page that some help names, and each topic of the releases.
  @Test func topics() throws {
    let help = Command._dumpHelp()
    let named = Set(help.matches(of: /distcheck help ([\w-]+)/).map { String($0.1) }).subtracting(["topics"])
    #expect(named.count > 5 && !help.contains("Documentation/"))
    let released = """
      Abstraction CI Chance Checkpoints Cluster Commands Compilation Consistency Engine Explanations Exploring Faults FirstSpec \
      Histories HistoryFormats HistoryObjects Idioms Installing JSON Language Limits Liveness LogFormats Logs Mutation Outcomes \
      Programs Proofs.md Reduction Reference Refinement Reports Representation Scenarios Search SelfCheck Sieve Simulation Specs \
      Speed Storage Symmetry Testing Time
      """
    for topic in named.union(released.components(separatedBy: " ")) {
      #expect(try !Command.names.contains(topic) && Manual.page(topic).hasPrefix("# "), "\(topic)")
    }
  }
}
