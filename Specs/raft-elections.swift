import DistCheck

/// Raft's elections with unbounded terms. This shows when a leader is elected, and how votes can be split forever.
///
/// Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm (extended version), 2014, sections 5.2 and
/// 5.6; Ongaro, Consensus: Bridging Theory and Practice, 2014, chapter 3. The actions have the same names as in
/// ``Raft``, which also models logs and messages but bounds the number of terms.
///
/// Terms are stored relative to the lowest current term. Before a server can fall more than `maxLag` terms behind the
/// highest, it learns of a newer term, as if from a delayed message. This makes the state space finite, and a cycle
/// represents a run in which terms increase forever. Every run of the model is a valid run of Raft, but runs in which a
/// server lags further behind are not covered.
///
/// A request and its reply form one atomic step, which can be delayed. A candidate's requests are no longer delivered
/// once it has moved on to the next term. Logs are omitted, and all servers are treated as equally up-to-date.
///
/// Liveness assumes weak fairness: a repeated request is eventually answered, a candidate with a majority becomes
/// leader, and some election timeout expires while there is no leader. It also assumes broadcastTime ≪ electionTimeout,
/// as in section 5.6, so a server does not time out while it is waiting for replies or receiving heartbeats
/// (`timeoutsAreLong`). Finally, it assumes that servers eventually stop crashing, and that one server eventually times
/// out well before the others, which is the purpose of randomised timeouts.
struct RaftElections<let servers: Int, let maxLag: Int>: Specification {
  /// Whether an election timeout is longer than an election takes.
  var timeoutsAreLong = true
  /// How many servers can be down at once.
  var maxDown = (servers - 1) / 2
  /// Whether to check that a leader is elected even if timeouts compete forever.
  var claimsAnyway = false
  /// Whether to also check that all live servers eventually follow the leader.
  var claimsFollowers = false
  /// Whether to check that the timeouts of server 0 are enough to elect a leader.
  var claimsOneTimer = false

  typealias Server = ID<Servers, servers>
  /// A term, relative to the lowest term of any server. The range leaves room for one more timeout.
  typealias Term = Bounded<0, 8>
  enum Role: Enumeration { case follower, candidate, leader }

  struct State: Variables {
    var currentTerm = Server.Map<Term>(0)
    /// The candidate that each server voted for in its current term.
    var votedFor = Server.Map<Server?>(nil)
    var role = Server.Map<Role>(.follower)
    /// For each candidate, the servers that have answered, and those that have voted for it.
    var answered = Server.Map<Server.Set>(Server.Set())
    var votesGranted = Server.Map<Server.Set>(Server.Set())
    var down = Server.Set()
    /// The last server to time out, or nil if a server has crashed since. Only the properties read this.
    var lastTimeout: Server? = nil

    mutating func becomeFollower(_ i: Server) {
      role[i] = .follower
      answered[i].removeAll()
      votesGranted[i].removeAll()
    }

    mutating func updateTerm(_ i: Server, _ term: Term) {
      if term <= currentTerm[i] { return }
      becomeFollower(i)
      currentTerm[i] = term
      votedFor[i] = nil
    }

    /// Whether server i's term has a leader, whose heartbeats keep i from timing out.
    func hearsFromLeader(_ i: Server) -> Bool {
      Server.all.contains { j in role[j] == .leader && currentTerm[j] == currentTerm[i] }
    }

    /// Whether server i's election can still succeed.
    func awaitsVotes(_ i: Server) -> Bool {
      role[i] == .candidate && (votesGranted[i].isMajority || answered[i].union(down) != .all)
    }

    /// Lets servers that are too far behind catch up, and makes the terms relative to the lowest again.
    mutating func settleTerms() {
      let highest = currentTerm.max
      for i in Server.all where currentTerm[i] < highest - maxLag { updateTerm(i, highest - maxLag) }
      let lowest = currentTerm.min
      for i in Server.all { currentTerm[i] -= lowest }
    }
  }

  var assumptions: Assumptions {
    Assume("the type has room for one term more") { 1 <= maxLag && maxLag < 8 }
  }

  var actions: Actions<State> {
    /// Server i starts an election, and votes for itself.
    Action("Timeout", for: Server.self, fairness: .weak) { s, i in
      !s.down.contains(i) && s.role[i] != .leader && (!timeoutsAreLong || !s.hearsFromLeader(i) && !s.awaitsVotes(i))
    } then: { s, i in
      s.role[i] = .candidate
      s.currentTerm[i] += 1
      s.votedFor[i] = i
      s.answered[i] = Server.Set(i)
      s.votesGranted[i] = Server.Set(i)
      s.lastTimeout = i
      s.settleTerms()
    }

    /// Candidate i asks server j for its vote, and receives the reply.
    Action("RequestVote", for: Server.self, Server.self, fairness: .weak.each) { s, i, j in
      s.role[i] == .candidate && !s.answered[i].contains(j) && !s.down.contains(j)
    } then: { s, i, j in
      s.updateTerm(j, s.currentTerm[i])
      s.answered[i].insert(j)
      if s.currentTerm[j] == s.currentTerm[i] && s.votedFor[j] == nil {
        s.votedFor[j] = i
        s.votesGranted[i].insert(j)
      }
      s.updateTerm(i, s.currentTerm[j])
      s.settleTerms()
    }

    Action("BecomeLeader", for: Server.self, fairness: .weak.each) { s, i in
      s.role[i] == .candidate && s.votesGranted[i].isMajority
    } then: { s, i in
      s.becomeFollower(i)
      s.role[i] = .leader
    }

    Action("AppendEntries", for: Server.self, Server.self, fairness: .weak.each) { s, i, j in
      s.role[i] == .leader && i != j && !s.down.contains(j)
    } then: { s, i, j in
      s.updateTerm(j, s.currentTerm[i])
      if s.currentTerm[j] == s.currentTerm[i] { s.becomeFollower(j) }
      s.updateTerm(i, s.currentTerm[j])
      s.settleTerms()
    }

    if maxDown > 0 {
      Action("Crash", for: Server.self) { s, i in
        s.down.count < maxDown && !s.down.contains(i)
      } then: { s, i in
        s.becomeFollower(i)
        s.down.insert(i)
        s.lastTimeout = nil
      }
      Action("Restart", for: Server.self) { s, i in
        s.down.contains(i)
      } then: { s, i in
        s.down.remove(i)
      }
    }
  }

  var leader: Formula<State> { now { s in s.role.contains(.leader) } }

  var allFollow: Formula<State> {
    now { s in
      s.role.count { $0 == .leader } == 1
        && s.down.complement.allSatisfy { i in
          s.role[i] != .candidate
            && Server.all.contains { j in s.role[j] == .leader && s.currentTerm[j] == s.currentTerm[i] }
        }
    }
  }

  var properties: Properties<State> {
    Always("election safety") { s in
      Server.all.allSatisfy { i in
        Server.all.allSatisfy { j in
          i == j || s.role[i] != .leader || s.role[j] != .leader || s.currentTerm[i] != s.currentTerm[j]
        }
      }
    }
    for i in Server.all {
      Temporal(
        "a leader stays if none but \(i.index) times out",
        eventually(always(now { s in s.lastTimeout == i })) ==> eventually(always(leader)))
    }
    if claimsFollowers {
      for i in Server.all {
        Temporal(
          "all follow if none but \(i.index) times out",
          eventually(always(now { s in s.lastTimeout == i })) ==> eventually(always(allFollow)))
      }
      Always("a server that is down has no office") { s in s.down.allSatisfy { i in s.role[i] == .follower } }
      Step("a server that is down casts no vote") { before, after in
        before.down.allSatisfy { i in after.votedFor[i] == before.votedFor[i] || after.votedFor[i] == nil }
      }
      Always("terms count from the lowest, and none lags too far") { s in
        s.currentTerm.min == 0 && s.currentTerm.max <= maxLag
      }
      Step("a server votes only for a candidate") { before, after in
        Server.all.allSatisfy { j in
          guard let i = after.votedFor[j], before.votedFor[j] != i else { return true }
          return after.role[i] == .candidate
        }
      }
      Step("a server that is down does not hear of the highest term") { before, after in
        before.down.allSatisfy { i in
          before.currentTerm[i] == before.currentTerm.max || after.currentTerm[i] < after.currentTerm.max
        }
      }
      Step("an election starts only where no leader is heard, and no answer is awaited") { before, after in
        Server.all.allSatisfy { i in
          guard timeoutsAreLong, after.answered[i] == [i], before.answered[i] != [i] else { return true }
          return (before.role[i] == .follower || before.answered[i].union(before.down) == .all)
            && Server.all.allSatisfy { j in before.role[j] != .leader || before.currentTerm[j] != before.currentTerm[i]
            }
        }
      }
      Sometimes("a leader is elected while a server is down") { s in
        s.lastTimeout != nil && s.role[s.lastTimeout!] == .leader && !s.down.isEmpty
      }
      AlwaysPossible("all servers are up") { s in s.down.isEmpty }
    }
    Always("a candidate has voted for itself, and counts only votes that were answers") { s in
      Server.all.allSatisfy { i in
        s.role[i] != .candidate
          || s.votedFor[i] == i && s.votesGranted[i].contains(i) && s.votesGranted[i].isSubset(of: s.answered[i])
      }
    }
    Always("a vote that is counted was cast in that term") { s in
      Server.all.allSatisfy { i in
        s.votesGranted[i].allSatisfy { j in
          s.currentTerm[j] > s.currentTerm[i] || s.currentTerm[j] == s.currentTerm[i] && s.votedFor[j] == i
        }
      }
    }
    if claimsAnyway { Temporal("a leader", eventually(leader)) }
    Sometimes("a leader is deposed") { s in
      s.role.contains(.leader) && s.currentTerm.contains { $0 > 0 }
    }
    // If `Timeout` is fair, a candidate that is stuck makes another server time out, and the premises above are false.
    // So this property is for models without that fairness. It assumes only that server 0 times out.
    if claimsOneTimer {
      let first: Server = 0
      let isCalm: Formula<State> =
        now { s in !s.down.contains(first) } && !taken("Crash") && (!taken("Timeout") || taken("Timeout", first))
      // Terms are relative, so a lone candidate's timeout may change nothing. It then does not count as `taken`.
      let standsAlone: Formula<State> = now { s in s.role[first] == .candidate && s.down.complement == [first] }
      let timerRuns: Formula<State> = always(
        eventually(!enabled("Timeout", first) || standsAlone || taken("Timeout", first)))
      Temporal("one timer is enough", (eventually(always(isCalm)) && timerRuns) ==> eventually(always(allFollow)))
    }
  }

  /// A heartbeat changes nothing once every server follows the leader.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("three servers", RaftElections<3, 1>())
    Model("two terms behind", RaftElections<3, 2>())
    Model("four servers", RaftElections<4, 1>())
    Model("four servers, two terms behind", RaftElections<4, 2>())
    // Another server times out before the candidate has won.
    Model("competing timeouts", RaftElections<3, 1>(maxDown: 0, claimsAnyway: true)).expects(.violates("a leader"))
    // Even strong fairness does not help: in each term, every server times out before it hears from the others.
    Model("votes are split for ever", RaftElections<3, 1>(maxDown: 0, claimsAnyway: true)).fairness(.strong.each)
      .expects(.violates("a leader"))
    // The candidate times out again before it takes office.
    Model("short timeouts", RaftElections<3, 1>(timeoutsAreLong: false))
      .expects(.violates("a leader stays if none but 0 times out"))
    Model("a majority is down", RaftElections<3, 1>(maxDown: 2))
      .expects(.violates("a leader stays if none but 0 times out"))
    Model("all follow the leader", RaftElections<3, 1>(claimsFollowers: true))

    Scenario("a split vote, and a second election", RaftElections<3, 2>()) {
      "Timeout(s0)"
      "Timeout(s1)"
      "Crash(s2)"
      "RequestVote(s0, s1)"
      "Timeout(s0)"
      Check("only its own answer counts in the new term") { s in s.answered[0] == [0] && s.currentTerm[0] == 2 }
      "RequestVote(s1, s0)"
      Check("the answer tells the rival of the new term") { s in
        s.role[1] == .follower && s.currentTerm[1] == s.currentTerm[0]
      }
      "RequestVote(s0, s1)"
      "BecomeLeader(s0)"
    }
    Scenario("a rival follows the winner", RaftElections<3, 2>()) {
      "Timeout(s0)"
      "Timeout(s1)"
      "RequestVote(s0, s2)"
      "BecomeLeader(s0)"
      "AppendEntries(s0, s1)"
      Check("the rival follows") { s in s.role[1] == .follower }
    }
    Scenario("a server has missed the election", RaftElections<4, 2>()) {
      "Timeout(s0)"
      Check("the next term begins") { s in s.currentTerm[0] == 1 }
      "RequestVote(s0, s1)"
      "RequestVote(s0, s2)"
      "BecomeLeader(s0)"
      "AppendEntries(s0, s3)"
      Check("a heartbeat brings the term") { s in s.currentTerm[3] == s.currentTerm[0] }
    }
    Scenario("a server that has heard nothing times out", RaftElections<3, 2>()) {
      "Timeout(s0)"
      "RequestVote(s0, s1)"
      "BecomeLeader(s0)"
      "Timeout(s2)"
    }
    Scenario("a leader hears of a newer term", RaftElections<3, 2>(timeoutsAreLong: false)) {
      "Timeout(s0)"
      "RequestVote(s0, s1)"
      "BecomeLeader(s0)"
      "Timeout(s1)"
      "AppendEntries(s0, s1)"
      Check("the leader steps down, and the candidate goes on") { s in
        s.role[0] == .follower && s.role[1] == .candidate
      }
    }

    // `Restart` is not fair, so a server may stay down forever.
    Model("one of three stops", RaftElections<3, 1>(claimsOneTimer: true)).fairness(.none, of: "Timeout").checking(
      "one timer is enough")
    Model("two of three stop", RaftElections<3, 1>(maxDown: 2, claimsOneTimer: true)).fairness(.none, of: "Timeout")
      .refutes("one timer is enough")
  }
}
