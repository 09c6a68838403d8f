import TestSupport
import Testing

/// Checks the six main results in `Specs`, each with a small model that holds and one that fails.
@Suite(.timed, .serialized) struct SixResultsTests {
  @Test(arguments: [
    ("raft", "four servers elect a leader", "a restart that forgets the vote", "election safety"),
    ("paxos", "two ballots", "headstrong leader", "agreement"),
    ("cap", "consistency, no partition", "confirms, and answers 0", "consistent"),
    ("flp", "nobody crashes", "one may crash", "termination"),
    ("pbft", "five replicas", "three replicas", "agreement"),
    ("crdt", "G-Counter", "G-Counter with one entry for all", "every increment counts"),
  ])
  func oneModelHoldsAndOneFails(name: String, holding: String, failing: String, property: String) async throws {
    let models = ["--model", holding, "--model", failing]
    let outcome = try await Runner(folder: Checkout.root).run(["Specs/\(name).swift", "--json"] + models)

    // Code 0 means that both models have met their expectations, including any counts that the specification gives.
    #expect(outcome.code == 0, "\(outcome.errors)")

    let held = try #require(outcome.report(of: holding))
    #expect(held.string("verdict") == "holds")
    #expect(held.boolean("complete") == true)

    let failed = try #require(outcome.report(of: failing))
    #expect(failed.string("verdict") == "violated")
    #expect(failed.propertyVerdicts[property] == "violated")
  }

  /// `-D` cannot set an optional constant, so a bound that became optional would break existing command lines.
  @Test func boundsOfRaftCanBeSet() async throws {
    let bounds = ["maxTerm": 3, "maxEntries": 2, "maxRestarts": 2, "maxMessages": 3]
    let options = ["--model", "two terms", "--max-states", "10"] + bounds.flatMap { ["-D", "\($0.key)=\($0.value)"] }
    let outcome = try await Runner(folder: Checkout.root).run(["Specs/raft.swift", "--json"] + options)

    let constants = try #require(outcome.report(of: "two terms")?.object("constants"), "\(outcome.errors)")
    for (name, value) in bounds { #expect(constants.integer(name) == value) }
  }
}
