import Foundation
import TestSupport
import Testing

/// Tests `Examples/Etcd`: the recorded logs of three etcd nodes match the election specification, and altered logs do
/// not. These tests do not need etcd; `Tests/nightly etcd` runs a real cluster.
@Suite(.timed, .serialized) struct EtcdExampleTests {
  private static let example = Checkout.root.appending(path: "Examples/Etcd").path
  private static let logs = ["n1.log", "n2.log", "n3.log"]

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    for log in Self.logs { try workspace.write(log, Self.contents(of: "recording/\(log)")) }
  }

  private static func contents(of name: String) throws -> String {
    try String(contentsOf: URL(fileURLWithPath: "\(example)/\(name)"), encoding: .utf8)
  }

  private func verify() async throws -> Outcome {
    try await workspace.run(
      "verify", "\(Self.example)/election.swift", "--log", "\(Self.example)/etcd-log.swift", "n1.log", "n2.log",
      "n3.log")
  }

  /// Changes the only line of n1.log that has the text `old`, and expects that this line is rejected.
  ///
  /// - Parameter action: The action that the report has to name as not enabled.
  private func expectRejection(of old: String, changedTo new: String, action: String) async throws {
    var lines = try workspace.contents(of: "n1.log").components(separatedBy: "\n")
    let indices = lines.indices.filter { lines[$0].contains(old) }
    try #require(indices.count == 1, "\(old)")
    let index = indices[0]
    lines[index] = lines[index].replacingOccurrences(of: old, with: new)
    try workspace.write("n1.log", lines.joined(separator: "\n"))

    let outcome = try await verify()
    #expect(outcome.code == 12, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains(": rejected at n1.log:\(index + 1)\n"), "\(outcome.output)")
    #expect(outcome.output.contains("\n    \(action): not enabled"), "\(outcome.output)")
  }

  @Test func models() async throws {
    let outcome = try await workspace.run("\(Self.example)/election.swift", "--verbose")
    #expect(outcome.code == 0 && outcome.output.contains("two elections: holds\n"), "\(outcome.output)")
  }

  @Test func recordingIsAccepted() async throws {
    let outcome = try await verify()
    #expect(outcome.code == 0 && outcome.output.contains("n3.log: accepted\n"), "\(outcome.output)\(outcome.errors)")
    // A mapping that skips nearly every line would accept the recording, too.
    let checked = outcome.output.matches(of: #/skipped, (\d+) checked/#).compactMap { Int($0.output.1) }
    #expect(checked == [37, 40, 39], "\(outcome.output)")
  }

  // In the recording, n1 is 7a32d137fe8e1fdd and n2 is 5a4e96d236282cf1.

  /// n1 cannot become the leader in term 4, because n2 won that term.
  @Test func secondLeader() async throws {
    try await expectRejection(
      of: "raft.node: 7a32d137fe8e1fdd elected leader 5a4e96d236282cf1 at term 4",
      changedTo: "7a32d137fe8e1fdd became leader at term 4", action: "BecomeLeader(7a32d137fe8e1fdd)")
  }

  /// n1 cannot vote for n2 in term 6, because n1 is a candidate too and has voted for itself.
  @Test func secondVote() async throws {
    try await expectRejection(
      of: "rejected MsgVote from 5a4e96d236282cf1 [logterm: 5, index: 11] at term 6",
      changedTo: "cast MsgVote for 5a4e96d236282cf1 [logterm: 5, index: 11] at term 6",
      action: "Vote(7a32d137fe8e1fdd, 5a4e96d236282cf1)")
  }

  /// n1 cannot receive a vote from n2 in term 3, because n2 refused to vote for it.
  @Test func voteThatNobodyCast() async throws {
    try await expectRejection(
      of: "received MsgVoteResp rejection from 5a4e96d236282cf1 at term 3",
      changedTo: "received MsgVoteResp from 5a4e96d236282cf1 at term 3",
      action: "ReceiveVote(7a32d137fe8e1fdd, 5a4e96d236282cf1)")
  }

  /// n1 cannot become the leader in term 3, because it has only its own vote.
  @Test func leaderWithoutMajority() async throws {
    try await expectRejection(
      of: "has received 1 MsgVoteResp votes and 1 vote rejections", changedTo: "became leader at term 3",
      action: "BecomeLeader(7a32d137fe8e1fdd)")
  }

  /// n1 cannot go back to term 6, because it has already been the leader in term 7.
  @Test func termThatGoesBack() async throws {
    try await expectRejection(
      of: "became follower at term 8", changedTo: "became follower at term 6",
      action: "BecomeFollower(7a32d137fe8e1fdd, 6)")
  }
}
