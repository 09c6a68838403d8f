import DistCheck
import TestSupport
import Testing

@testable import Specs

/// Random walks find the violation in each Raft model that is expected to fail.
@Suite(.timed) struct SimulationTests {
  static let failing = [
    "a restart that forgets the vote", "votes for any log", "entries after any log", "four terms, any entry committed",
  ]

  /// The models with liveness violations, which these walks do not detect.
  static let failingForever = ["messages lost for ever", "two of three stop"]

  @Test(.needs(.fullSize), arguments: Scale.isNightly ? failing : [failing[0]])
  func findsTheBugOfRaft(name: String) throws {
    let model = try #require(Raft<3>.models.first { $0.name == name })
    guard case .violates(let property) = model.expectation.outcome else { throw Unexpected() }
    let result = try simulate(
      model,
      SimulationOptions(seed: 1, timeout: .seconds(1800), threads: 2, awaited: .violation(property: property)))
    #expect(result.verdict == .violated)
    let violated = try #require(result.properties.first { $0.verdict == .violated })
    #expect(violated.name == property)
    #expect(violated.trace != nil)
  }

  private struct Unexpected: Error {}

  @Test func everyModelOfRaftThatMustFailIsAmongThem() {
    let failing = Raft<3>.models.filter { $0.expectation.outcome != .holds }
    #expect(failing.map(\.name) == Self.failing + Self.failingForever)
  }
}
