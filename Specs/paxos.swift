// distcheck: with voting.swift
// distcheck: with consensus.swift
// distcheck: continued in Companions/paxos-models.swift
// distcheck: continued in Companions/paxos-learner-models.swift
import DistCheck

/// Single-decree Paxos: the acceptors choose a single value, no matter how many leaders compete. This specification
/// implements ``Voting``. ``PaxosLearner``, below, adds a learner that discovers the chosen value.
///
/// The algorithm is from Lamport, "The Part-Time Parliament", 1998. The actions and names follow the TLA+ module for
/// his lectures "The Paxos Algorithm, or How to Win a Turing Award", 2019. Each ballot has its own leader, which acts
/// only on the messages that have been sent.
///
/// Assumptions: messages can be lost, delayed, reordered and duplicated, but never forged. They are modelled as a
/// grow-only set. Acceptors keep their state on disk, so a crash is equivalent to a delay, and most models omit
/// crashes. Only ballots are bounded.
///
/// Liveness: all phases are weakly fair, so leaders and acceptors keep working, and every message is eventually
/// received. A minority of the acceptors may stay down forever. A ballot then chooses a value, provided that no higher
/// ballot begins. Paxos needs this condition to make progress, and here the bound on ballots guarantees it.
/// ``DuellingProposers`` has no such bound, and its leaders can pre-empt each other forever.
///
/// The models are in `Companions/paxos-models.swift`.
struct Paxos<let acceptors: Int, let values: Int, let maxBallot: Int>: Specification {
  /// The number of acceptors in a quorum.
  var quorumSize = acceptors / 2 + 1
  /// How many acceptors can be down at once.
  var maxDown = 0
  /// Whether an acceptor remembers its promise after a crash. It always remembers its vote.
  var remembersPromise = true
  /// Whether a leader takes into account the votes that acceptors report.
  var heedsVotes = true
  /// Whether to check that Paxos refines ``Voting``. This finds a mistake long before two values are chosen.
  var isComparedWithVoting = false
  /// Whether the lemmas that read all messages are checked.
  var checksLemmas = true

  typealias Abstract = Voting<acceptors, values, maxBallot>
  typealias Acceptor = Abstract.Acceptor
  typealias Value = Abstract.Value
  /// Ballots are numbered from 0, and -1 means no ballot.
  typealias Ballot = Abstract.Ballot

  enum Message: NetworkMessage {
    case phase1a(bal: Ballot)
    /// Reports the acceptor's latest vote: `mbal` and `mval` are its `maxVBal` and `maxVal`.
    case phase1b(bal: Ballot, mbal: Ballot, mval: Value?, acc: Acceptor)
    case phase2a(bal: Ballot, val: Value)
    case phase2b(bal: Ballot, val: Value, acc: Acceptor)

    /// Whether this message is acceptor a's promise for ballot b, and reports no vote after ballot c.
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
    /// The ballot of each acceptor's latest vote.
    var maxVBal = Acceptor.Map<Ballot>(-1)
    /// The value of each acceptor's latest vote.
    var maxVal = Acceptor.Map<Value?>(nil)
    /// Every message that has been sent. The capacity is enough for three acceptors and three ballots.
    var msgs = Network<24, Message>(.growing)
    /// The acceptors that have crashed and not restarted yet.
    var down = Acceptor.Set()

    /// Whether every acceptor in q has answered ballot b, and reported no vote after ballot c.
    func answered(_ q: Acceptor.Set, _ b: Ballot, noVoteAfter c: Ballot) -> Bool {
      q.allSatisfy { a in msgs.contains { $0.answers(b, from: a, noVoteAfter: c) } }
    }

    /// Whether the answers of quorum q show that only v can be chosen before ballot b. They do if no member of q has
    /// voted, or if the latest vote was for v.
    func showsSafe(_ q: Acceptor.Set, _ b: Ballot, _ v: Value, last: Acceptor?) -> Bool {
      guard let last else { return answered(q, b, noVoteAfter: -1) }
      return q.contains(last)
        && Ballot.all.contains { c in
          c >= 0 && msgs.contains(.phase1b(bal: b, mbal: c, mval: v, acc: last)) && answered(q, b, noVoteAfter: c)
        }
    }
  }

  // Each ballot and acceptor has only finitely many useful steps, so it is enough to make each action fair as a whole.
  var actions: Actions<State> {
    // A leader starts its ballot.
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
    // The leader proposes a value that is safe. As in TLC, there is one successor for each quorum and last voter that
    // show the value to be safe.
    Action("Phase2a", for: Ballot.self, Value.self, Acceptor.Set.self, Acceptor?.self, fairness: .weak) {
      s, b, v, q, last in
      q.count == quorumSize && !s.msgs.contains { $0.isProposal(in: b) }
        && (s.showsSafe(q, b, v, last: last) || !heedsVotes && s.answered(q, b, noVoteAfter: b))
    } then: { s, b, v, _, _ in
      s.msgs.send(.phase2a(bal: b, val: v))
    }
    // An acceptor votes for the proposed value.
    Action("Phase2b", for: Acceptor.self, Ballot.self, Value.self, fairness: .weak) { s, a, b, v in
      !s.down.contains(a) && b >= s.maxBal[a] && s.msgs.contains(.phase2a(bal: b, val: v))
    } then: { s, a, b, v in
      s.maxBal[a] = b
      s.maxVBal[a] = b
      s.maxVal[a] = v
      s.msgs.send(.phase2b(bal: b, val: v, acc: a))
    }
    // With `remembersPromise`, an acceptor loses nothing in a crash, because all its variables are on disk.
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

  /// The values that have been chosen in any ballot.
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
        // Messages are never removed, so this also shows that `maxBal` and `maxVBal` never decrease.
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
    // This is the theorem of Lamport's module.
    if isComparedWithVoting { Refines("voting", voting) { s in asVoting(s) } }
    Lemmas { sanityChecks }
    // An acceptor that forgets its promise can keep making the same promise forever.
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
/// Acceptors send their votes to the learner. A value is chosen only if a quorum votes for it in the same ballot, so
/// the learner counts votes only for the highest ballot that it has seen. Learners are independent of each other, so it
/// is enough to model one.
///
/// Assumptions: as in ``Paxos``, but every leader except the last may stop, and an acceptor that crashes stays down.
/// The models are in `Companions/paxos-learner-models.swift`.
struct PaxosLearner<let acceptors: Int, let values: Int, let maxBallot: Int>: Specification {
  /// How many acceptors can crash.
  var maxDown = 0

  typealias Synod = Paxos<acceptors, values, maxBallot>

  struct State: Variables {
    var synod = Synod.State()
    /// The highest ballot for which the learner has received a vote.
    var ballot: Ballot = -1
    /// The acceptors from which the learner has received a vote in `ballot`.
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

extension Specification {
  /// No lemmas, in case paxos-models.swift comes from a release that did not have this proof yet.
  @PropertiesBuilder<State> fileprivate var proof: Properties<State> {}
}
