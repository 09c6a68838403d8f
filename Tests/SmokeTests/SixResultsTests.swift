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
}
