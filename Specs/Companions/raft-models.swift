import DistCheck

// The models of raft.swift: their bounds, their initial states, and what each is expected to show.
//
// The actions themselves are unbounded; a state constraint limits terms, logs, restarts and messages in flight. Log
// matching is trivial for single-entry logs, so the later models combine two entries with each of the other bounds.
//
// Differences from raft.tla, which reduce the number of states:
// - A candidate votes for itself immediately, rather than sending itself a message.
// - A request is not sent again while a copy of it is in flight: only the network duplicates it.
// - A follower removes conflicting entries, appends the new entry, and replies in a single step.
// - The variables of candidates and leaders are reset when they become followers. `matchIndex` never decreases.
extension RaftProtocol {
  /// With `maxMessages: .max`, there is no state constraint at all.
  func constraint(_ s: State) -> Bool { isUnbounded || isWithinBounds(s) }

  @AssumptionsBuilder var assumptions: Assumptions {
    Assume("the types have room for one step beyond the bounds") {
      isUnbounded || maxTerm < 5 && maxEntries < 4 && maxRestarts < 4 && maxMessages < 4
    }
  }

  @InitialBuilder<State> var initial: Initial<State> {
    if beginsWithTwoLeaders {
      for copied: Index in [0, 1] { twoLeaders(copied: copied) }
    } else {
      firstBoot
    }
  }

  /// s0 leads term 1 and has two entries, some of which it has copied to s1. It does not know that s1 leads term 2.
  func twoLeaders(copied: Index) -> State {
    var s = firstBoot
    s.currentTerm = Server.Map { $0 == 0 ? 1 : 2 }
    s.votedFor = Server.Map { $0 == 0 ? 0 : 1 }
    s.role[0] = .leader
    s.role[1] = .leader
    s.elected[1] = [0]
    s.elected[2] = [1]
    for _ in 0..<2 { s.log[0].append(1) }
    for _ in 0..<copied.value { s.log[1].append(1) }
    s.matchIndex[0][0] = 2
    s.matchIndex[0][1] = copied
    s.nextIndex[0][1] = copied + 1
    s.matchIndex[1][1] = copied
    s.nextIndex[1] = Server.Map(copied + 1)
    return s
  }

  @InterchangeableBuilder var interchangeable: Interchangeable { Server.self }

  @ModelsBuilder static var models: Models {
    Model("two terms", Raft<3>())
      .expects(.holds, distinctStates: 42_180, generatedStates: 468_991, depth: 35)
    Model("two entries", Raft<3>(maxEntries: 2))
      .expects(.holds, distinctStates: 292_848, generatedStates: 3_265_489, depth: 44).nightly()
    Model("two messages at once", Raft<3>(maxMessages: 2)).nightly()

    // These models ignore `maxMessages`. They cover the nightly ones with the same terms, entries and restarts.
    Model("any messages", Raft<3>(maxEntries: 2)).symmetric().anyMessages()
    Model("any messages, a restart", Raft<3>(maxRestarts: 1)).symmetric().anyMessages()
    Model("any messages, all at once", Raft<3>(maxTerm: 3, maxEntries: 2, maxRestarts: 1)).symmetric().anyMessages()
      .nightly()

    Model("a restart", Raft<3>(maxRestarts: 1))
      .expects(.holds, distinctStates: 169_707, generatedStates: 1_837_783, depth: 37).nightly()
    Model("a restart, two messages at once", Raft<3>(maxRestarts: 1, maxMessages: 2, transport: .unordered))
      .nightly()
    Model("a restart that keeps the vote", Raft<3>(maxTerm: 1, maxRestarts: 1))
    // The restarted server votes a second time in the same term.
    Model("a restart that forgets the vote", Raft<3>(maxTerm: 1, maxRestarts: 1, persistsVote: false))
      .expects(.violates("election safety"))

    Model("votes for any log", Raft<3>(checksLogOnVote: false))
      .expects(.violates("leader completeness"))
    // A follower accepts an entry after a gap.
    Model("entries after any log", Raft<3>(maxEntries: 2, checksPreviousEntry: false))
      .expects(.violates("log matching"))

    // Figure 8 of the paper, for which three servers are enough: the leader of terms 1 and 3 replicates its entry of
    // term 1 to a majority and considers it committed. The leader of term 2 can still win term 4 and overwrite it.
    // Benchmarks compare the first model with other tools, whose models have no lemmas either.
    Model("four terms", Raft<3>(maxTerm: 4, transport: .unordered))
    Model("four terms, with lemmas", Raft<3>(maxTerm: 4, transport: .unordered, lemmasUpToTerm: 4)).nightly()
    Model("four terms, any entry committed", Raft<3>(maxTerm: 4, transport: .unordered, commitsOnlyOwnTerm: false))
      .expects(.violates("leader completeness"))

    // Once timeouts stop competing, it takes one more term, plus one per restart. The constraint allows for these.
    Model("timeouts stop competing", Raft<3>(maxTerm: 3, calmFrom: 2)).livenessWithinConstraint()
    Model("timeouts stop competing, a restart", Raft<3>(maxTerm: 4, maxRestarts: 1, calmFrom: 2, lemmasUpToTerm: 4))
      .livenessWithinConstraint()
      .nightly()
    // With only weak fairness, every vote request can be lost.
    Model("messages lost for ever", Raft<3>(maxTerm: 3, calmFrom: 2))
      .fairness(.weak.each, of: "UpdateTerm", "HandleRequestVoteRequest", "HandleRequestVoteResponse")
      .expects(.violates("a leader stays")).nightly()

    // A smaller version of "timeouts stop competing", for mutation testing.
    Model("timeouts stop competing, no entries", Raft<3>(maxTerm: 3, maxEntries: 0, calmFrom: 2))
      .livenessWithinConstraint().nightly()

    // These start before any election, and pair two entries with each of the other bounds. `.unordered` is lossless.
    Model("two entries, three terms", Raft<3>(maxTerm: 3, maxEntries: 2, transport: .unordered)).symmetric()
    Model("two entries, a restart", Raft<3>(maxEntries: 2, maxRestarts: 1, transport: .unordered)).symmetric()
    Model("two entries, reordered in one term", Raft<3>(maxTerm: 1, maxEntries: 2, maxMessages: 2)).symmetric()
      .nightly()
    Model("two entries, three terms, a restart", Raft<3>(maxTerm: 3, maxEntries: 2, maxRestarts: 1)).symmetric()
      .nightly()
    Model("two entries, reordered in two terms", Raft<3>(maxEntries: 2, maxMessages: 2)).symmetric().nightly()
    // This model raises all bounds at once, which makes it large enough to expose each of the known bugs.
    Model("all at once", Raft<3>(maxTerm: 3, maxEntries: 2, maxRestarts: 1, maxMessages: 2)).symmetric().nightly()

    // These models skip the first two elections and start just before the logs conflict, so they cover only the states
    // reachable from the two scenarios below. In the first model, a leader can still resend a request, but the network
    // never duplicates one.
    Model(
      "two leaders, reordered",
      Raft<3>(maxEntries: 2, maxMessages: 2, transport: .unordered.losing, beginsWithTwoLeaders: true))
    Model("two leaders, a third term", Raft<3>(maxTerm: 3, maxEntries: 2, beginsWithTwoLeaders: true))
    Model("two leaders, a restart", Raft<3>(maxEntries: 2, maxRestarts: 1, beginsWithTwoLeaders: true)).nightly()
    Model("two leaders, no more timeouts", Raft<3>(maxEntries: 2, calmFrom: 2, beginsWithTwoLeaders: true))
      .livenessWithinConstraint()
    Model(
      "two leaders, a third term, reordered, a restart",
      Raft<3>(
        maxTerm: 3, maxEntries: 2, maxRestarts: 1, maxMessages: 2, transport: .unordered.losing,
        beginsWithTwoLeaders: true)
    ).nightly()

    // With three servers, a candidate needs only one other vote, which would hide mistakes in counting votes.
    // The logs stay empty, so the model skips the four guarantees about entries.
    Model("four servers elect a leader", small: Raft<4>(maxTerm: 1, maxEntries: 0)).symmetric()
      .checking(
        "election safety", "a leader is elected", "nothing goes back", "what a server counts is there",
        "only a later term or a restart deposes a leader")
    // A leader restarts and is elected again, while a reply to its earlier request is still in flight.
    Model("a reply outlives a term", Raft<3>(maxRestarts: 1, maxMessages: 2, transport: .unordered)).symmetric()
      .nightly()

    for copied in 0...1 {
      let raft = Raft<3>(transport: .unordered)
      // Only one message is in flight at a time, so the action name is enough to identify the message.
      let vote = ["UpdateTerm", "HandleRequestVoteRequest", "HandleRequestVoteResponse", "BecomeLeader"]
      Scenario("two leaders, \(copied) of 2 entries copied", raft) {
        for step in ["Timeout(s0)", "RequestVote(s0, s1)"] + vote { step }
        for _ in 1...2 { "ClientRequest(s0)" }
        if copied == 1 {
          "AppendEntries(s0, s1)"
          "HandleAppendEntriesRequest"
          "HandleAppendEntriesResponse"
        }
        for step in ["Timeout(s1)", "RequestVote(s1, s2)"] + vote { step }
        Check("the models with two leaders begin here") { s in
          let t = raft.twoLeaders(copied: Raft<3>.Index(copied))
          let same = [
            s.currentTerm == t.currentTerm, s.votedFor == t.votedFor, s.log == t.log, s.role == t.role,
            s.commitIndex == t.commitIndex, s.votesGranted == t.votesGranted, s.nextIndex == t.nextIndex,
            s.matchIndex == t.matchIndex, s.elected == t.elected, s.network.isEmpty, s.committed.isEmpty,
          ]
          return !same.contains(false)
        }
      }.nightly()
    }

    // A three-server cluster tolerates one failure. Server 0 may stop while it is a follower, candidate or leader.
    Model("one of three stops", Raft<3>(maxTerm: 3, transport: .unordered.losing, calmFrom: 1, stopping: [0]))
      .livenessWithinConstraint()
    Model("two of three stop", Raft<3>(maxTerm: 3, maxEntries: 0, calmFrom: 1, stopping: [0, 1]))
      .refutes("a leader stays")

    // No server has to time out or to send requests. So a stale server may hear of the newer term only in a reply.
    Model("only replies bring the newer term", Raft<3>(maxEntries: 0, claimsStaleServersLearn: true))
      .fairness(.none, of: "Timeout", "RequestVote", "AppendEntries").livenessWithinConstraint()
      .checking("a stale leader or candidate learns the newer term")

    // For `prove --any-size`: any number of servers, terms, entries, messages and restarts. The model has no state
    // constraint, so `maxTerm` and `maxEntries` limit nothing.
    Model("all sizes", Raft<3>(maxTerm: .max, maxEntries: .max, maxRestarts: .max, maxMessages: .max))
      .checking("election safety", "leader append-only", "log matching", "leader completeness", "state machine safety")
      .onlyProved().acceptingEvaluationErrors()
  }
}
