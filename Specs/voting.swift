// distcheck: with consensus.swift
import DistCheck

/// Voting: how acceptors choose a value by casting votes in ballots, described without messages. It implements
/// ``Consensus``, and ``Paxos`` implements it.
///
/// This follows the TLA+ module of the same name from Lamport's lectures "The Paxos Algorithm, or How to Win a Turing
/// Award", 2019. We use the same actions and names.
///
/// Assumptions: each acceptor can see the votes and promises of every other acceptor. Only ballots are bounded.
struct Voting<let acceptors: Int, let values: Int, let maxBallot: Int>: Specification {
  /// The number of acceptors in a quorum.
  var quorumSize = acceptors / 2 + 1
  /// Whether an acceptor votes only for values that a quorum shows to be safe.
  var votesSafely = true

  typealias Acceptor = ID<Acceptors, acceptors>
  typealias Value = Consensus<values>.Value
  /// Ballots are numbered from 0, and -1 means no ballot.
  typealias Ballot = Bounded<-1, maxBallot>

  struct State: Variables {
    /// The ballots in which an acceptor has voted for a value.
    var votes = Acceptor.Map<Value.Map<Subset<Ballot>>>(Value.Map(Subset()))
    /// An acceptor casts no more votes in ballots below this.
    var maxBal = Acceptor.Map<Ballot>(-1)

    func votedFor(_ a: Acceptor, _ b: Ballot, _ v: Value) -> Bool { votes[a][v].contains(b) }

    func didNotVoteAt(_ a: Acceptor, _ b: Ballot) -> Bool { !votes[a].contains { $0.contains(b) } }

    func cannotVoteAt(_ a: Acceptor, _ b: Ballot) -> Bool { maxBal[a] > b && didNotVoteAt(a, b) }

    /// Whether the latest vote in q before ballot b was cast by `last`, for v. A `last` of nil means that no member of
    /// q has voted. If q is a quorum whose members have all reached b, then only v can be chosen before b.
    func showsSafeAt(_ q: Acceptor.Set, _ b: Ballot, _ v: Value, last: Acceptor?) -> Bool {
      guard q.allSatisfy({ a in maxBal[a] >= b }) else { return false }
      guard let last else { return silent(q, after: -1, before: b) }
      return q.contains(last) && votes[last][v].contains { c in c < b && silent(q, after: c, before: b) }
    }

    /// Whether no member of q has voted in a ballot between c and b.
    func silent(_ q: Acceptor.Set, after c: Ballot, before b: Ballot) -> Bool {
      Ballot.all.allSatisfy { d in d <= c || d >= b || q.allSatisfy { a in didNotVoteAt(a, d) } }
    }
  }

  var assumptions: Assumptions {
    Assume("a quorum is some of the acceptors") { 1 <= quorumSize && quorumSize <= acceptors }
  }

  var interchangeable: Interchangeable {
    Acceptor.self
    Value.self
  }

  var actions: Actions<State> {
    Action("IncreaseMaxBal", for: Acceptor.self, Ballot.self) { s, a, b in
      b > s.maxBal[a]
    } then: { s, a, b in
      s.maxBal[a] = b
    }
    // As in TLC, there is one successor for each quorum and last voter that show v to be safe.
    Action("VoteFor", for: Acceptor.self, Ballot.self, Value.self, Acceptor.Set.self, Acceptor?.self) {
      s, a, b, v, q, last in
      b >= 0 && b >= s.maxBal[a] && q.count == quorumSize && s.didNotVoteAt(a, b)
        && Acceptor.all.allSatisfy { c in s.didNotVoteAt(c, b) || s.votedFor(c, b, v) }
        && (s.showsSafeAt(q, b, v, last: last) || !votesSafely)
    } then: { (s: inout State, a, b, v, _, _) in
      s.votes[a][v].insert(b)
      s.maxBal[a] = b
    }
  }

  /// The values for which a quorum has voted in some ballot.
  func chosen(_ s: State) -> Value.Set {
    Value.Set { v in
      Ballot.all.contains { b in s.votes.count { $0[v].contains(b) } >= quorumSize }
    }
  }

  func chooses(_ s: State, _ b: Ballot) -> Bool {
    Value.all.contains { v in s.votes.count { $0[v].contains(b) } >= quorumSize }
  }

  /// Whether no value but v has been, or will be, chosen in ballot b.
  func noneOtherChoosableAt(_ s: State, _ b: Ballot, _ v: Value) -> Bool {
    Acceptor.Set { a in s.votedFor(a, b, v) || s.cannotVoteAt(a, b) }.count >= quorumSize
  }

  func safeAt(_ s: State, _ b: Ballot, _ v: Value) -> Bool {
    Ballot.all.allSatisfy { c in c < 0 || c >= b || noneOtherChoosableAt(s, c, v) }
  }

  var properties: Properties<State> {
    Always("votes are safe") { s in
      Acceptor.all.allSatisfy { a in
        Value.all.allSatisfy { v in
          s.votes[a][v].allSatisfy { b in safeAt(s, b, v) }
        }
      }
    }
    Always("one value a ballot") { s in
      Ballot.all.allSatisfy { b in
        Value.all.count { v in s.votes.contains { $0[v].contains(b) } } <= 1
      }
    }
    Always("agreement") { s in chosen(s).count <= 1 }
    // The TLA+ module's theorem: each step either is a step of Consensus, or leaves the chosen values unchanged.
    Refines("consensus", Consensus<values>()) { s in Consensus<values>.State(chosen: chosen(s)) }
    Sometimes("a value is chosen") { s in !chosen(s).isEmpty }
    // The rule for safe votes must not be stricter than it has to be.
    Sometimes("every ballot chooses") { s in Ballot.all.allSatisfy { b in b < 0 || chooses(s, b) } }
    AlwaysPossible("the last ballot chooses") { s in chooses(s, .max) }
  }

  /// An acceptor stops only when it reaches the bound on ballots.
  func mayStop(_ s: State) -> Bool { s.maxBal.allSatisfy { $0 == .max } }

  static var models: Models {
    Model("three ballots", Voting<3, 2, 2>())
      .expects(.holds, distinctStates: 6_752, generatedStates: 41_017, depth: 16)
    // A vote is unsafe if an earlier ballot can still choose another value.
    Model("careless votes", Voting<3, 2, 1>(votesSafely: false)).expects(.violates("votes are safe"))
    Model("disjoint quorums", Voting<4, 2, 1>(quorumSize: 2)).expects(.violates("agreement"))
    Model("no consensus", Voting<4, 2, 1>(quorumSize: 2)).refutes("consensus")
  }
}
