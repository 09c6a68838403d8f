import DistCheck

/// ZooKeeper's fast leader election: the servers elect a leader whose history is at least as recent as those of a
/// majority. The leader therefore already has every committed transaction and, unlike in ``Zab``, need not fetch a
/// history.
///
/// There is no paper on this election, so this file follows `lookForLeader` in ZooKeeper's `FastLeaderElection.java`.
///
/// Each server starts by voting for itself, and switches its vote whenever it learns of a better candidate. It decides
/// once a majority votes for the same candidate. Because votes can change, a server may settle on a candidate that
/// never becomes leader, in which case it times out and starts the next round. A latecomer follows the leader reported
/// by a majority.
///
/// Assumptions: servers can crash and restart, losing everything except their history. A server in the looking state
/// keeps resending its notification and all the others reply, so it can hear from any server at any time. A
/// notification is either delivered immediately or lost, but the receiver's record of it can become stale. Timeouts are
/// longer than an election, unless a fault makes one fire early.
///
/// Not modelled: observers, weights, reconfiguration, and the synchronisation after an election. As a result, histories
/// never change, and a vote only has to name its candidate. The fault budget bounds the number of rounds.
struct FastLeaderElection<let servers: Int>: Specification {
  var comparesEpochs = true
  /// Whether a server gives up an election that has produced no leader with a majority.
  var timesOut = true
  var restarts = false
  /// Whether two servers have the same history, so that their IDs break the tie.
  var hasTie = false

  typealias Server = ID<Servers, servers>
  /// The election round, called `logicalclock` and `electionEpoch` in ZooKeeper.
  typealias Round = Bounded<1, 5>
  enum Status: Enumeration { case looking, following, leading, down }

  struct History: Variables {
    /// The epoch of the last leader with which the server has synchronised.
    var epoch: Bounded<1, 2> = 1
    /// The server's last transaction.
    var zxid: Bounded<1, 2> = 1
  }

  struct Notification: Equatable, BitwiseCopyable {
    var status: Status
    var round: Round
    var vote: Server
  }

  struct Peer: Equatable, BitwiseCopyable {
    var status = Status.looking
    var round: Round = .min
    var vote: Server
    /// The other servers' votes in this round, called `recvset` in ZooKeeper.
    var received = Server.Map<Server?>(nil)
    /// The notifications from servers that have already decided, in any round.
    var outOfElection = Server.Map<Notification?>(nil)

    var notification: Notification { Notification(status: status, round: round, vote: vote) }
    var hasDecided: Bool { status == .following || status == .leading }
  }

  struct State: Variables {
    var history = Server.Map(History())
    var peer = Server.Map { i in Peer(vote: i) }
  }

  /// Server 0 has synchronised with a later leader, which never had the second transaction of server 1.
  var initial: Initial<State> {
    State(
      history: Server.Map { i in History(epoch: i == 0 && !hasTie ? 2 : 1, zxid: i == 1 || i == 0 && hasTie ? 2 : 1) })
  }

  /// The better of two candidates, according to ZooKeeper's `totalOrderPredicate`.
  func better(_ s: State, _ a: Server, _ b: Server) -> Server {
    let x = s.history[a]
    let y = s.history[b]
    if comparesEpochs && x.epoch != y.epoch { return x.epoch > y.epoch ? a : b }
    return (x.zxid, a.index) > (y.zxid, b.index) ? a : b
  }

  func hasQuorum(_ i: Server, _ me: Peer, for candidate: Server) -> Bool {
    Server.Set { j in (j == i ? me.vote : me.received[j]) == candidate }.isMajority
  }

  func decided(_ i: Server, for leader: Server, in round: Round) -> Peer {
    Peer(status: leader == i ? .leading : .following, round: round, vote: leader)
  }

  /// The new state of the looking server i after it hears from server j.
  func hearing(_ s: State, _ i: Server, from j: Server) -> Peer {
    var me = s.peer[i]
    let n = s.peer[j].notification
    if n.status == .looking {
      if n.round < me.round { return me }
      if n.round > me.round {
        me.round = n.round
        me.received = Server.Map(nil)
        me.vote = i
      }
      me.vote = better(s, n.vote, me.vote)
      me.received[j] = n.vote
      return me
    }
    if n.round == me.round { me.received[j] = n.vote }
    me.outOfElection[j] = n
    let isElected =
      n.round == me.round && hasQuorum(i, me, for: n.vote) || me.outOfElection.keys { $0?.vote == n.vote }.isMajority
    // As in `checkLeader`, the leader itself must confirm, because followers may still report a crashed leader.
    let isConfirmed = n.vote == i ? n.round == me.round : me.outOfElection[n.vote]?.status == .leading
    return isElected && isConfirmed ? decided(i, for: n.vote, in: n.round) : me
  }

  func hasNews(_ s: State, _ i: Server, from j: Server) -> Bool {
    s.peer[i].status == .looking && i != j && s.peer[j].status != .down && hearing(s, i, from: j) != s.peer[i]
  }

  func canDecide(_ s: State, _ i: Server) -> Bool {
    s.peer[i].status == .looking && hasQuorum(i, s.peer[i], for: s.peer[i].vote)
  }

  /// Whether the election has settled.
  func isQuiet(_ s: State) -> Bool {
    !Server.all.contains { i in canDecide(s, i) || Server.all.contains { j in hasNews(s, i, from: j) } }
  }

  func isEstablished(_ s: State, _ leader: Server) -> Bool {
    s.peer[leader].status == .leading && s.peer.keys { $0.hasDecided && $0.vote == leader }.isMajority
  }

  func lookForLeader(_ s: inout State, _ i: Server) { s.peer[i] = Peer(round: s.peer[i].round + 1, vote: i) }

  var actions: Actions<State> {
    Action("Receive", for: Server.self, Server.self, fairness: .weak.each) { s, i, j in
      hasNews(s, i, from: j)
    } then: { s, i, j in
      s.peer[i] = hearing(s, i, from: j)
    }
    // Deciding is a separate step, because the server first waits a moment for a better vote.
    Action("Decide", for: Server.self, fairness: .weak.each) { s, i in
      canDecide(s, i)
    } then: { s, i in
      s.peer[i] = decided(i, for: s.peer[i].vote, in: s.peer[i].round)
    }
    if timesOut {
      Action("Timeout", for: Server.self, fairness: .weak.each) { s, i in
        s.peer[i].hasDecided && !isEstablished(s, s.peer[i].vote) && isQuiet(s)
      } then: { s, i in
        lookForLeader(&s, i)
      }
    }

    Action("EarlyTimeout", for: Server.self, fault: .delay) { s, i in
      s.peer[i].hasDecided
    } then: { s, i in
      lookForLeader(&s, i)
    }
    Action("Crash", for: Server.self, fault: .crash) { s, i in s.peer[i] = Peer(status: .down, vote: i) }
    if restarts {
      Action("Restart", for: Server.self) { s, i in
        s.peer[i].status == .down
      } then: { s, i in
        s.peer[i].status = .looking
      }
    }
  }

  var properties: Properties<State> {
    // A committed transaction is on a majority, and the two majorities intersect.
    Always("a leader is as recent as a majority") { s in
      s.peer.allSatisfy { p in
        let elected = s.history[p.vote]
        return !p.hasDecided || s.history.keys { ($0.epoch, $0.zxid) <= (elected.epoch, elected.zxid) }.isMajority
      }
    }
    EventuallyAlways("all that are up follow one leader") { s in
      s.peer.count { $0.status == .leading } == 1
        && s.peer.allSatisfy { p in p.status == .down || p.status != .looking && s.peer[p.vote].status == .leading }
    }
    Always("nobody votes for a worse candidate than itself") { s in
      Server.all.allSatisfy { i in s.peer[i].hasDecided || better(s, s.peer[i].vote, i) == s.peer[i].vote }
    }
    // A crash resets the round, and a server that joins a leader adopts the round in the notification.
    Step("rounds never fall, and in one round a vote only improves") { s, t in
      Server.all.allSatisfy { i in
        let old = s.peer[i]
        let new = t.peer[i]
        return new.status != .looking || new.round > old.round
          || new.round == old.round && !old.hasDecided && better(s, new.vote, old.vote) == new.vote
      }
    }
    Step("a vote counts only in the round in which it was cast") { s, t in
      Server.all.allSatisfy { i in
        let old = s.peer[i]
        let new = t.peer[i]
        return new.received.keys { $0 != nil }.allSatisfy { j in
          new.round == old.round && new.received[j] == old.received[j]
            || new.round == s.peer[j].round && new.received[j] == s.peer[j].vote
        }
      }
    }
    // Otherwise the servers could elect a crashed candidate repeatedly.
    Step("a candidate is not carried over to the next round") { s, t in
      Server.all.allSatisfy { i in
        let new = t.peer[i]
        return new.vote == i || s.peer.contains { $0.round == new.round && $0.vote == new.vote }
      }
    }
    Step("a server decides with a majority, and joins only a leader that has spoken") { s, t in
      Server.all.allSatisfy { i in
        let old = s.peer[i]
        let leader = t.peer[i].vote
        guard old.status == .looking && t.peer[i].hasDecided else { return true }
        let voters = Server.Set { j in
          s.peer[j].vote == leader || old.received[j] == leader || old.outOfElection[j]?.vote == leader
        }
        let hasSpoken = s.peer[leader].status == .leading || old.outOfElection[leader]?.status == .leading
        return voters.isMajority && (leader == i ? t.peer[i].round == old.round : leader == old.vote || hasSpoken)
      }
    }
    Step("only a looking server listens, and only to others that are up") { s, t in
      Server.all.allSatisfy { i in
        let old = s.peer[i]
        let new = t.peer[i]
        return new.received[i] == nil && !new.outOfElection.contains { $0?.status == .down }
          && (!old.hasDecided || !new.hasDecided || old == new)
      }
    }
    Sometimes("a server follows one that does not lead") { s in
      s.peer.contains { $0.status == .following && s.peer[$0.vote].status == .following }
    }
    Sometimes("a better candidate comes late, and follows") { s in
      Server.all.contains { i in s.peer[i].status == .following && better(s, s.peer[i].vote, i) == i }
    }
    // The election alone can produce two leaders, but only one of them can get a majority for its epoch.
    Sometimes("two servers lead") { s in s.peer.count { $0.status == .leading } > 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("one of three stops", FastLeaderElection<3>()).faults([.crash: 1])
    Model("equal histories", FastLeaderElection<3>(hasTie: true)).faults([.crash: 1])
    Model("a restart", FastLeaderElection<3>(restarts: true)).faults([.crash: 1])
    Model("an early time-out", FastLeaderElection<3>()).faults([.delay: 1])
    Model("an early time-out and a restart", FastLeaderElection<3>(restarts: true)).faults([.crash: 1, .delay: 1])

    Model("two of three stop", FastLeaderElection<3>()).faults([.crash: 2])
      .expects(.violates("all that are up follow one leader"))
    // A server settles on a candidate that then hears of a better one.
    Model("no time-outs", FastLeaderElection<3>(timesOut: false)).faults(.none)
      .refutes("all that are up follow one leader")
    Model("the highest transaction wins", FastLeaderElection<3>(comparesEpochs: false)).faults(.none)
      .refutes("a leader is as recent as a majority")

    Scenario("the best candidate restarts, and joins", FastLeaderElection<3>(restarts: true)) {
      "Crash(s0)"
      for step in ["Receive(s2, s1)", "Receive(s1, s2)", "Decide(s1)", "Decide(s2)", "Restart(s0)", "Receive(s0, s1)"] {
        step
      }
      Check("the leader's word is not enough") { s in s.peer[0].status == .looking }
      "Receive(s0, s2)"
      Check("it follows") { s in s.peer[0].status == .following && s.peer[0].vote == 1 }
      "EarlyTimeout(s0)"
      Check("it looks again") { s in s.peer[0].status == .looking && s.peer[0].round == 2 }
    }
  }
}
