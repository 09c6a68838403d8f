import DistCheck

/// HotStuff: replicas agree on a block of commands, even if some of them are Byzantine. A leader combines their votes
/// into certificates. A new leader can propose as soon as it has heard from n - f replicas.
///
/// Yin, Malkhi, Reiter, Golan Gueta and Abraham, "HotStuff: BFT Consensus in the Lens of Blockchain", 2019, section 4
/// (Basic HotStuff). We use the same names.
///
/// In each view, the leader proposes a node that contains a block, and the replicas vote on it in three phases. Votes
/// from n - f replicas form a quorum certificate (QC).
/// 1. A prepareQC guarantees that no other node can obtain a prepareQC in the same view.
/// 2. A precommitQC guarantees that enough replicas hold the prepareQC for every new leader to learn of it. Only then
///    do replicas lock on the node, rejecting other nodes unless the leader presents a later prepareQC.
/// 3. A commitQC guarantees that too many replicas are locked for any other node to obtain a prepareQC, so the node is
///    decided.
///
/// Assumptions: at most f of the 3f + 1 replicas are faulty, and signatures cannot be forged. Faulty replicas are
/// modelled without state, by an action that can vote for any node. A faulty leader can propose any node that it can
/// justify.
///
/// The model has two conflicting nodes. Any extension of a node is treated as the node itself. Views are bounded, and
/// end for all replicas at once. There is no loss of generality: no step depends on a later view, so the steps can be
/// reordered until the views no longer overlap.
///
/// Liveness: every view but the last ends with a timeout. In the last view, we assume that the network has stabilised
/// and that timeouts are long enough.
struct HotStuff<let correct: Int>: Specification {
  /// The number of faulty replicas, in addition to the correct ones.
  var f = 1
  /// The number of views, which is at most 3.
  var views = 2
  /// Whether replicas keep their locks across view changes.
  var keepsLock = true
  /// Whether replicas lock a node one phase early, when it has a prepareQC, as two-phase protocols do. Their new
  /// leaders have to wait until they know of every lock, as in ``Tendermint``.
  var locksEarly = false
  /// Whether a later certificate overrides a replica's lock on another node.
  var hasLivenessRule = true
  /// How many more replicas are down forever, besides the f that are tolerated.
  var down = 0

  /// The correct replicas.
  enum Replicas {}
  typealias Replica = ID<Replicas, correct>
  typealias Node = ID<Nodes, 2>
  /// Views begin with 1. View 0 stands for the prepareQC of the root, which all nodes extend.
  typealias View = Bounded<0, 3>

  struct QC {
    var viewNumber: View
    var node: Node
  }

  struct State: BitwiseCopyable {
    /// The latest prepareQC that a replica has received.
    var prepareQC = Replica.Map<QC?>(nil)
    var lockedQC = Replica.Map<QC?>(nil)
    var decided = Replica.Map<Node?>(nil)
    /// The views in which a node got a prepareQC.
    var certified = Node.Map<Subset<View>>([0])

    // The remaining variables describe the current view.
    var curView: View = 1
    /// It does not matter which correct replica leads, so the state only records whether the leader is faulty.
    var isLeaderFaulty: Bool
    /// The nodes that the leader has proposed, each with the view of the certificate that justifies it.
    var justify = Node.Map<View?>(nil)
    var prepareVotes = Node.Map<Replica.Set>([])
    var preCommitVotes = Node.Map<Replica.Set>([])
    var commitVotes = Node.Map<Replica.Set>([])
    /// The nodes for which the faulty replicas have voted, in all phases.
    var faultyVotes = Node.Set()
  }

  var initial: Initial<State> {
    State(isLeaderFaulty: false)
    State(isLeaderFaulty: true)
  }

  var interchangeable: Interchangeable {
    Replica.self
    Node.self
  }

  /// A quorum is n - f replicas, since nobody can wait for more.
  var quorum: Int { correct + down }

  func hasQC(_ s: State, _ node: Node, _ votes: Node.Map<Replica.Set>) -> Bool {
    votes[node].count + (s.faultyVotes.contains(node) ? f : 0) >= quorum
  }

  func hasVoted(_ i: Replica, _ votes: Node.Map<Replica.Set>) -> Bool { votes.contains { $0.contains(i) } }

  /// Whether replica i can vote for a node, given the view of the certificate that justifies it.
  func safeNode(_ s: State, _ i: Replica, _ node: Node, _ justify: View) -> Bool {
    guard let lockedQC = s.lockedQC[i] else { return true }
    return lockedQC.node == node || hasLivenessRule && justify > lockedQC.viewNumber
  }

  var actions: Actions<State> {
    // The leader hears from n - f replicas, and proposes a node that extends highQC: the latest prepareQC among theirs.
    // Faulty replicas can present any existing certificate.
    Action("Propose", for: Node.self, View.self, fairness: .weak) { s, node, highQC in
      !s.isLeaderFaulty && s.justify.allSatisfy { $0 == nil } && s.certified[node].contains(highQC)
        && s.prepareQC.count { qc in (qc?.viewNumber ?? 0) <= highQC } + f >= quorum
    } then: { s, node, highQC in
      s.justify[node] = highQC
    }
    Action("Prepare", for: Replica.self, Node.self, fairness: .weak) { s, i, node in
      guard let justify = s.justify[node] else { return false }
      return !hasVoted(i, s.prepareVotes) && !hasVoted(i, s.preCommitVotes) && safeNode(s, i, node, justify)
    } then: { s, i, node in
      s.prepareVotes[node].insert(i)
    }
    Action("PreCommit", for: Replica.self, Node.self, fairness: .weak) { s, i, node in
      !hasVoted(i, s.preCommitVotes) && hasQC(s, node, s.prepareVotes)
    } then: { s, i, node in
      s.preCommitVotes[node].insert(i)
      s.prepareQC[i] = QC(viewNumber: s.curView, node: node)
      if locksEarly { s.lockedQC[i] = s.prepareQC[i] }
    }
    Action("Commit", for: Replica.self, Node.self, fairness: .weak) { s, i, node in
      hasVoted(i, s.preCommitVotes) && !hasVoted(i, s.commitVotes) && hasQC(s, node, s.preCommitVotes)
    } then: { s, i, node in
      s.commitVotes[node].insert(i)
      s.lockedQC[i] = QC(viewNumber: s.curView, node: node)
    }
    Action("Decide", for: Replica.self, Node.self, fairness: .weak) { s, i, node in
      hasVoted(i, s.commitVotes) && s.decided[i] == nil && hasQC(s, node, s.commitVotes)
    } then: { s, i, node in
      s.decided[i] = node
    }

    // The faulty replicas vote for a node. If one of them leads, it also proposes the node, with its latest
    // certificate.
    Action("FaultyVote", for: Node.self, fault: .byzantine) { s, node in
      !s.faultyVotes.contains(node)
    } then: { s, node in
      s.faultyVotes.insert(node)
      if s.isLeaderFaulty { s.justify[node] = s.certified[node].max() }
    }

    // The pacemaker times out. The next leader may be either correct or faulty.
    Action("NextView", for: Bool.self, fairness: .weak) { s, _ in
      s.curView < views
    } then: { s, isLeaderFaulty in
      for node in Node.all where hasQC(s, node, s.prepareVotes) { s.certified[node].insert(s.curView) }
      s.curView += 1
      s.isLeaderFaulty = isLeaderFaulty
      s.justify = Node.Map(nil)
      s.prepareVotes = Node.Map([])
      s.preCommitVotes = Node.Map([])
      s.commitVotes = Node.Map([])
      s.faultyVotes = []
      if !keepsLock { s.lockedQC = Replica.Map(nil) }
    }
  }

  /// Stopping is not a deadlock, because the model runs out of views.
  func mayStop(_ s: State) -> Bool { true }

  var lastLeaderIsCorrect: Formula<State> { always { s in s.curView < views || !s.isLeaderFaulty } }

  var properties: Properties<State> {
    Always("agreement") { s in !(s.decided.contains(0) && s.decided.contains(1)) }
    Temporal("all decide", lastLeaderIsCorrect ==> eventually { s in !s.decided.contains(nil) })
    Step("a decision is final") { s, t in
      Replica.all.allSatisfy { i in s.decided[i] == nil || s.decided[i] == t.decided[i] }
    }
    Lemmas {
      // This implies that conflicting nodes cannot both be certified in the same phase and view.
      Always("a replica votes for one node in each phase") { s in
        s.prepareVotes[0].isDisjoint(with: s.prepareVotes[1])
          && s.preCommitVotes[0].isDisjoint(with: s.preCommitVotes[1])
          && s.commitVotes[0].isDisjoint(with: s.commitVotes[1])
      }
      // A replica that rejects the proposal casts no prepare vote, but still takes part in later phases.
      Step("a replica takes the phases in order") { s, t in
        Replica.all.allSatisfy { i in
          (hasVoted(i, s.prepareVotes) || !hasVoted(i, t.prepareVotes) || !hasVoted(i, s.preCommitVotes))
            && (!hasVoted(i, t.commitVotes) || hasVoted(i, s.preCommitVotes))
            && (s.decided[i] == t.decided[i] || hasVoted(i, s.commitVotes))
        }
      }
      Always("a correct leader proposes one node") { s in s.isLeaderFaulty || s.justify.contains(nil) }
      Step("the view, and the views of a replica's certificates, never fall") { s, t in
        s.curView <= t.curView
          && Replica.all.allSatisfy { i in
            (s.prepareQC[i]?.viewNumber ?? 0) <= (t.prepareQC[i]?.viewNumber ?? 0)
              && (s.lockedQC[i]?.viewNumber ?? 0) <= (t.lockedQC[i]?.viewNumber ?? 0)
          }
      }
      Always("a replica holds only certificates that exist") { s in
        func exists(_ qc: QC?) -> Bool {
          guard let qc else { return true }
          if qc.viewNumber == s.curView { return s.prepareVotes[qc.node].count >= correct - f }
          return s.certified[qc.node].contains(qc.viewNumber)
        }
        return s.prepareQC.allSatisfy(exists) && s.lockedQC.allSatisfy(exists)
      }
      // Every quorum intersects every set of n - 2f correct replicas. Liveness relies on the first invariant, and
      // safety on the second.
      Always("n - 2f correct replicas have a prepareQC as late as any lock") { s in
        s.lockedQC.allSatisfy { lock in
          s.prepareQC.count { qc in (qc?.viewNumber ?? 0) >= (lock?.viewNumber ?? 0) } >= correct - f
        }
      }
      Always("n - 2f correct replicas are locked on a decided node") { s in
        s.decided.allSatisfy { node in node == nil || s.lockedQC.count { $0?.node == node } >= correct - f }
      }
    }
    Sometimes("a view gives up what another has certified") { s in
      Node.all.allSatisfy { node in s.certified[node].count > 1 || !s.preCommitVotes[node].isEmpty }
    }
  }

  static var models: Models {
    // The expected numbers of orbits come from hotstuff.py, an independent search.
    Model("four replicas", HotStuff<3>()).symmetric()
      .expects(.holds, distinctStates: 3_753, generatedStates: 11_729, depth: 24)
    Model("three views", HotStuff<3>(views: 3)).symmetric()
      .expects(.holds, distinctStates: 37_929, generatedStates: 125_732, depth: 30)

    // n = 3f: the faulty replica votes for both nodes, and each correct one hears of one certificate.
    Model("three replicas", HotStuff<2>(views: 1)).symmetric().refutes("agreement")
    // If faulty replicas only stay silent, then 2f + 1 replicas are enough.
    Model("three replicas, one silent", HotStuff<2>()).symmetric().faults(.none)
    Model("forgotten lock", HotStuff<3>(keepsLock: false)).symmetric().refutes("agreement")
    Model("no timeout", HotStuff<3>()).symmetric().fairness(.none, of: "NextView").expects(.violates("all decide"))
    // One replica has locked a node, and the next leader does not hear of its certificate (section 4.4).
    Model("two phases", HotStuff<3>(locksEarly: true)).symmetric().refutes("all decide")
    // A locked replica ignores later certificates, so it never casts the vote that a quorum needs.
    Model("no liveness rule", HotStuff<3>(views: 3, hasLivenessRule: false)).symmetric()
      .expects(.violates("all decide"))

    Scenario("a faulty leader is replaced", HotStuff<3>()) {
      // The leader proposes both nodes. Only the first gets a prepareQC, and only one replica receives that.
      "FaultyVote(n0)"
      "FaultyVote(n1)"
      "Prepare(r0, n0)"
      "Prepare(r1, n0)"
      "Prepare(r2, n1)"
      "PreCommit(r0, n0)"
      "NextView(false)"
      // The next leader does not hear from that replica. Nobody is locked, so the other node can be decided.
      "Propose(n1, 0)"
      "Prepare(r0, n1)"
      "Prepare(r1, n1)"
      "FaultyVote(n1)"
      "PreCommit(r0, n1)"
      "PreCommit(r1, n1)"
      "Commit(r0, n1)"
      "Commit(r1, n1)"
      "Decide(r0, n1)"
    }

    Model("one of four is silent", HotStuff<3>()).symmetric().faults(.none)
    Model("two of four are silent", HotStuff<2>(down: 1)).symmetric().faults(.none).refutes("all decide")
  }
}
