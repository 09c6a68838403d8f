// distcheck: with voting.swift
// distcheck: with consensus.swift
// distcheck: continued in Companions/paxos-models.swift
// distcheck: continued in Companions/paxos-learner-models.swift
import DistCheck

/// Paxos for a single decision: acceptors choose one value, however many leaders compete for them. It implements
/// ``Voting``. ``PaxosLearner``, below, finds out which value that is.
///
/// Lamport, "The Part-Time Parliament", 1998; actions and names as in the module that goes with his lectures "The Paxos
/// Algorithm, or How to Win a Turing Award", 2019. Each ballot has a leader of its own, who knows only what has been
/// sent.
///
/// Assumed: messages are never forged, but can be lost, delayed, reordered and received again: they form a set that
/// only grows. Acceptors keep their variables on disk, so that a crash is a delay. Most models leave crashes out. Only
/// ballots are bounded.
///
/// Liveness: weak fairness of all phases, so that leaders and acceptors do not stop, and what is sent is received in
/// the end. A minority of the acceptors may be down for ever. A ballot after which no higher one begins then chooses a
/// value. Here there always is such a ballot, as ballots are bounded: in the end the leader of the highest is alone.
/// That is what Paxos needs to make progress, and what the bound takes for granted; in ``DuellingProposers``, which has
/// none, leaders pre-empt each other for ever.
///
/// The models are in `Companions/paxos-models.swift`.
struct Paxos<let acceptors: Int, let values: Int, let maxBallot: Int>: Specification {
  /// How many acceptors are a quorum.
  var quorumSize = acceptors / 2 + 1
  /// How many acceptors can be down at once.
  var maxDown = 0
  /// Whether an acceptor remembers its promise after a crash. It always remembers its vote.
  var remembersPromise = true
  /// Whether a leader heeds the votes that acceptors report to it.
  var heedsVotes = true
  /// Whether each step is compared with those of voting. That finds what is wrong long before two values are chosen.
  var isComparedWithVoting = false
  /// Whether the lemmas that read all messages are checked.
  var checksLemmas = true

  typealias Abstract = Voting<acceptors, values, maxBallot>
  typealias Acceptor = Abstract.Acceptor
  typealias Value = Abstract.Value
  /// Ballots begin with 0; -1 stands for none.
  typealias Ballot = Abstract.Ballot

  enum Message: NetworkMessage {
    case phase1a(bal: Ballot)
    /// Reports the acceptor's latest vote: `mbal` and `mval` are its `maxVBal` and `maxVal`.
    case phase1b(bal: Ballot, mbal: Ballot, mval: Value?, acc: Acceptor)
    case phase2a(bal: Ballot, val: Value)
    case phase2b(bal: Ballot, val: Value, acc: Acceptor)

    /// Whether it says, for ballot b, that a has not voted in any ballot after c.
    func answers(_ b: Ballot, from a: Acceptor, noVoteAfter c: Ballot) -> Bool {
      if case .phase1b(b, let mbal, _, a) = self { mbal <= c } else { false }
    }

    func isProposal(in b: Ballot) -> Bool {
      if case .phase2a(b, _) = self { true } else { false }
    }
  }

  struct State: Variables {
    /// The highest ballot in which an acceptor has taken part. It promises to ignore all lower ones.
    var maxBal = Acceptor.Map<Ballot>(-1)
    /// The ballot of its latest vote.
    var maxVBal = Acceptor.Map<Ballot>(-1)
    /// The value of its latest vote.
    var maxVal = Acceptor.Map<Value?>(nil)
    /// All that has been sent. The capacity is enough for three acceptors and three ballots.
    var msgs = Network<24, Message>(.growing)
    /// The acceptors that have crashed and not restarted yet.
    var down = Acceptor.Set()

    /// Whether all of q have answered ballot b, and have not voted in any ballot after c.
    func answered(_ q: Acceptor.Set, _ b: Ballot, noVoteAfter c: Ballot) -> Bool {
      q.allSatisfy { a in msgs.contains { $0.answers(b, from: a, noVoteAfter: c) } }
    }

    /// Whether the answers of quorum q show that no value but v has been, or will be, chosen before ballot b: none of q
    /// has voted, or the last to vote voted for v.
    func showsSafe(_ q: Acceptor.Set, _ b: Ballot, _ v: Value, last: Acceptor?) -> Bool {
      guard let last else { return answered(q, b, noVoteAfter: -1) }
      return q.contains(last)
        && Ballot.all.contains { c in
          c >= 0 && msgs.contains(.phase1b(bal: b, mbal: c, mval: v, acc: last)) && answered(q, b, noVoteAfter: c)
        }
    }
  }

  // Fairness of an action as a whole is fairness of each ballot and acceptor: each has few steps that change anything.
  var actions: Actions<State> {
    // The leader of a ballot begins it.
    Action("Phase1a", for: Ballot.self, fairness: .weak) { s, b in
      b >= 0
    } then: { s, b in
      s.msgs.send(.phase1a(bal: b))
    }
    // An acceptor joins, and promises to ignore all lower ballots.
    Action("Phase1b", for: Acceptor.self, Ballot.self, fairness: .weak) { s, a, b in
      !s.down.contains(a) && b > s.maxBal[a] && s.msgs.contains(.phase1a(bal: b))
    } then: { s, a, b in
      s.maxBal[a] = b
      s.msgs.send(.phase1b(bal: b, mbal: s.maxVBal[a], mval: s.maxVal[a], acc: a))
    }
    // The leader proposes a value that is safe. As in TLC, a successor for each quorum and last voter that show it.
    Action("Phase2a", for: Ballot.self, Value.self, Acceptor.Set.self, Acceptor?.self, fairness: .weak) {
      s, b, v, q, last in
      q.count == quorumSize && !s.msgs.contains { $0.isProposal(in: b) }
        && (s.showsSafe(q, b, v, last: last) || !heedsVotes && s.answered(q, b, noVoteAfter: b))
    } then: { s, b, v, _, _ in
      s.msgs.send(.phase2a(bal: b, val: v))
    }
    // An acceptor votes for what is proposed.
    Action("Phase2b", for: Acceptor.self, Ballot.self, Value.self, fairness: .weak) { s, a, b, v in
      !s.down.contains(a) && b >= s.maxBal[a] && s.msgs.contains(.phase2a(bal: b, val: v))
    } then: { s, a, b, v in
      s.maxBal[a] = b
      s.maxVBal[a] = b
      s.maxVal[a] = v
      s.msgs.send(.phase2b(bal: b, val: v, acc: a))
    }
    // A crash takes nothing from an acceptor that remembers: all of its variables are on disk.
    if maxDown > 0 {
      Action("Crash", for: Acceptor.self, fault: .crash) { s, a in
        s.down.count < maxDown && !s.down.contains(a)
      } then: { s, a in
        s.down.insert(a)
        if !remembersPromise { s.maxBal[a] = s.maxVBal[a] }
      }
      Action("Restart", for: Acceptor.self) { s, a in
        s.down.contains(a)
      } then: { s, a in
        s.down.remove(a)
      }
    }
  }

  /// Whether a quorum has voted for v in ballot b.
  func isChosen(_ s: State, _ b: Ballot, _ v: Value) -> Bool {
    Acceptor.Set { a in s.msgs.contains(.phase2b(bal: b, val: v, acc: a)) }.count >= quorumSize
  }

  /// The values chosen, in whatever ballot.
  func chosen(_ s: State) -> Value.Set {
    Value.Set { v in Ballot.all.contains { b in isChosen(s, b, v) } }
  }

  var properties: Properties<State> {
    Always("agreement") { s in chosen(s).count <= 1 }
    proof
    Lemmas {
      if values > 1 {
        Always("one proposal a ballot") { s in
          Ballot.all.allSatisfy { b in s.msgs.count { $0.isProposal(in: b) } <= 1 }
        }
      }
      Always("votes are for proposals") { s in
        Acceptor.all.allSatisfy { a in
          switch s.maxVal[a] {
          case nil: s.maxVBal[a] == -1
          case let v?: s.msgs.contains(.phase2a(bal: s.maxVBal[a], val: v)) && s.maxBal[a] >= s.maxVBal[a]
          }
        }
      }
      if checksLemmas && remembersPromise {
        Always("no promise comes unasked") { s in s.maxBal.allSatisfy { $0 < 0 || s.msgs.contains(.phase1a(bal: $0)) } }
        // Messages stay, so this also says that neither ballot of an acceptor ever falls.
        Always("an acceptor remembers what it has sent") { s in
          s.msgs.allSatisfy { message in
            switch message {
            case .phase1b(let b, _, _, let a): s.maxBal[a] >= b
            case .phase2b(let b, _, let a): s.maxVBal[a] >= b
            default: true
            }
          }
        }
      }
      if checksLemmas && remembersPromise && heedsVotes && values > 1 {
        // No other value has been, or will be, chosen in a lower ballot.
        Always("proposals are safe") { s in
          let state = asVoting(s)
          return s.msgs.allSatisfy { m in
            if case .phase2a(let b, let v) = m { voting.safeAt(state, b, v) } else { true }
          }
        }
      }
    }
    // The theorem of the module.
    if isComparedWithVoting { Refines("voting", voting) { s in asVoting(s) } }
    Lemmas { sanityChecks }
    // An acceptor that forgets can go on for ever making the same promise again.
    if remembersPromise {
      LeadsTo("the highest ballot chooses") { s in
        highest(s) >= 0
      } then: { s in
        Value.all.contains { v in isChosen(s, highest(s), v) }
      }
      Eventually("in the end a value is chosen") { s in !chosen(s).isEmpty }
    }
  }
}

/// Paxos with a learner, which finds out the chosen value: Lamport, "Paxos Made Simple", 2001, section 2.3.
///
/// Acceptors send their votes to the learner. A value is chosen only if a quorum has voted for it in the same ballot, so
/// the learner counts the votes of one ballot: the highest that it has heard of. Learners do not affect each other, so
/// one stands for all.
///
/// Assumed: as in ``Paxos``, but every leader except the last may stop, and an acceptor that crashes stays down. The
/// models are in `Companions/paxos-learner-models.swift`.
struct PaxosLearner<let acceptors: Int, let values: Int, let maxBallot: Int>: Specification {
  /// How many acceptors can crash.
  var maxDown = 0

  typealias Synod = Paxos<acceptors, values, maxBallot>

  struct State: Variables {
    var synod = Synod.State()
    /// The highest ballot of which the learner has received a vote.
    var ballot: Ballot = -1
    /// The acceptors whose votes in that ballot it has received.
    var voters = Acceptor.Set()
    var learned: Value?
  }

  var actions: Actions<State> {
    leadersAndAcceptors
    Action("Learn", for: Acceptor.self, Ballot.self, Value.self, fairness: .weak) { s, a, b, v in
      b >= s.ballot && s.synod.msgs.contains(.phase2b(bal: b, val: v, acc: a))
    } then: { s, a, b, v in
      if b > s.ballot { s.voters = [] }
      s.ballot = b
      s.voters.insert(a)
      if s.voters.isMajority { s.learned = v }
    }
  }

  var properties: Properties<State> {
    Always("only the chosen value is learned") { s in
      s.learned == nil || synod.chosen(s.synod) == Value.Set(s.learned!)
    }
    Lemmas {
      Step("the learner never goes back") { before, after in
        after.ballot >= before.ballot && (before.learned == nil || after.learned == before.learned)
      }
    }
    Eventually("in the end a value is learned") { s in s.learned != nil }
    Lemmas { sanityChecks }
  }
}
