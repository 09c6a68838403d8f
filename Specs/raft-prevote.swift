import DistCheck

/// Raft's elections when some servers cannot reach each other. This shows why pre-vote and check-quorum are needed.
///
/// Ongaro, Consensus: Bridging Theory and Practice, 2014, sections 9.6 (pre-vote) and 6.2 (a leader without a majority
/// steps down, which etcd calls check-quorum). Howard and Abraham, "Raft does not Guarantee Liveness in the face of
/// Network Faults", 2020, analyse a failure at Cloudflare in which etcd had no stable leader for hours.
///
/// A server that cannot reach the leader times out. Without pre-vote, its higher term spreads through a common
/// neighbour and deposes the leader, which then does the same to its successor. With pre-vote, a server polls
/// the others first, and starts an election only if a majority has lost contact with the leader. However, a
/// leader that can reach too few servers to commit anything may still reach enough to block an election, so it
/// must step down voluntarily.
///
/// Assumptions: a link works either in both directions or not at all. Election timeouts are long (section 5.6 of the
/// Raft paper), so a server hears back from every reachable peer before another server times out. The pre-vote, the
/// election and the winner's first heartbeat therefore form one atomic step. Under weak fairness, a leader keeps
/// sending heartbeats, and a server that stops receiving them eventually times out.
///
/// A leader appends one entry when it is elected, and a request carries its whole log. The state space is finite
/// without any extra bounds.
struct RaftPreVote<let servers: Int>: Specification {
  var preVote = true
  var checkQuorum = true
  /// The servers that may stop permanently. To the others, a stopped server appears to have lost all its links.
  var failing = Server.Set()
  /// Whether to require a leader as soon as one server can reach a majority, even if its members cannot reach each
  /// other.
  var claimsOneIsEnough = false

  typealias Server = ID<Servers, servers>
  /// Only the relative order of terms, and of logs, matters. They are renumbered from 0 without gaps, so a rank can
  /// decrease in a trace.
  typealias Rank = Bounded<0, servers>

  struct State: Variables {
    var currentTerm = Server.Map<Rank>(0)
    /// How up-to-date each server's log is.
    var log = Server.Map<Rank>(0)
    /// The leader of each server's term, if the server has heard from it since its last timeout. A leader names itself.
    var leader = Server.Map<Server?>(nil)
    /// The servers that each server can reach, itself included.
    var links = Server.Map<Server.Set>(.all)

    /// Whether server j is receiving heartbeats from leader i, which keep it from timing out.
    func follows(_ j: Server, _ i: Server) -> Bool {
      leader[j] == i && leader[i] == i && links[i].contains(j) && currentTerm[j] == currentTerm[i]
    }

    /// Whether a majority follows server i, and has its log.
    func leads(_ i: Server) -> Bool { Server.Set { j in follows(j, i) && log[j] == log[i] }.isMajority }

    /// Whether server j knows of no other leader, and would vote for server i in i's next term.
    func grantsPreVote(_ j: Server, to i: Server) -> Bool {
      (leader[j] == nil || leader[j] == i) && currentTerm[i] >= currentTerm[j] && log[i] >= log[j]
    }

    mutating func updateTerm(_ i: Server, _ term: Rank) {
      if term <= currentTerm[i] { return }
      leader[i] = nil
      currentTerm[i] = term
    }

    /// The candidate's term is newer than all others, as if it had timed out a few times before.
    mutating func runElection(_ i: Server) {
      let term: Rank = currentTerm.max + 1
      for j in links[i] { updateTerm(j, term) }
      guard links[i].intersection(log.keys { $0 <= log[i] }).isMajority else { return }
      for j in links[i] { leader[j] = i }
      log[i] = log.max + 1
    }

    mutating func renumber() {
      currentTerm = ranks(currentTerm)
      log = ranks(log)
    }

    func ranks(_ values: Server.Map<Rank>) -> Server.Map<Rank> {
      Server.Map { i in Rank(Rank.all.count { $0 < values[i] && values.contains($0) }) }
    }
  }

  var interchangeable: Interchangeable { if failing.isEmpty { Server.self } }

  var actions: Actions<State> {
    /// Server i forgets its leader and requests pre-votes. The request changes no state, but a rejection can carry a
    /// newer term.
    Action("Timeout", for: Server.self, fairness: .weak.each) { s, i in
      !Server.all.contains { s.follows(i, $0) }
    } then: { s, i in
      s.leader[i] = nil
      let granted = Server.Set { j in s.links[i].contains(j) && s.grantsPreVote(j, to: i) }
      for j in s.links[i] { s.updateTerm(i, s.currentTerm[j]) }
      if !preVote || granted.isMajority { s.runElection(i) }
      s.renumber()
    }

    Action("AppendEntries", for: Server.self, Server.self, fairness: .weak.each) { s, i, j in
      s.leader[i] == i && i != j && s.links[i].contains(j)
    } then: { s, i, j in
      s.updateTerm(j, s.currentTerm[i])
      if s.currentTerm[j] == s.currentTerm[i] {
        s.leader[j] = i
        s.log[j] = s.log[i]
      }
      s.updateTerm(i, s.currentTerm[j])
      s.renumber()
    }

    if checkQuorum {
      Action("CheckQuorum", for: Server.self, fairness: .weak.each) { s, i in
        s.leader[i] == i && !s.links[i].isMajority
      } then: { s, i in
        s.leader[i] = nil
      }
    }

    Action("Cut", for: Server.self, Server.self, fault: .partition) { s, i, j in
      i != j && s.links[i].contains(j)
    } then: { s, i, j in
      s.links[i].remove(j)
      s.links[j].remove(i)
    }
    Action("Heal", for: Server.self, Server.self) { s, i, j in
      !s.links[i].contains(j)
    } then: { s, i, j in
      s.links[i].insert(j)
      s.links[j].insert(i)
    }
  }

  /// The links no longer change, and some majority of the servers is fully connected.
  var linksStay: Formula<State> {
    step { before, after in before.links == after.links }
      && now { s in
        Server.Set.allValues.contains { group in
          group.isMajority && group.count { group.isSubset(of: s.links[$0]) } >= (claimsOneIsEnough ? 1 : group.count)
        }
      }
  }
  var leaderStays: Formula<State> {
    step { before, after in Server.all.contains { i in before.leads(i) && after.leads(i) } }
  }

  var properties: Properties<State> {
    Temporal("a leader stays once links do", eventually(always(linksStay)) ==> eventually(always(leaderStays)))
    Always("election safety") { s in
      Rank.all.allSatisfy { term in Server.all.count { i in s.leader[i] == i && s.currentTerm[i] == term } <= 1 }
    }
    // These are the guarantees that pre-vote adds.
    if preVote {
      Step("nobody is elected while a majority follows a leader") { s, t in
        !Server.all.contains { s.leads($0) } || Server.all.allSatisfy { i in s.leader[i] == i || t.leader[i] != i }
      }
      /// With ranks, we can tell that a new term has begun when some server no longer has the latest one.
      Step("only a winner begins a new term") { s, t in
        let latest = t.currentTerm.keys { $0 == t.currentTerm.max }
        return s.currentTerm.keys { $0 == s.currentTerm.max }.isSubset(of: latest)
          || latest.contains { t.leader[$0] == $0 }
      }
    }
    Step("a server hears only from a leader that it reaches") { s, t in
      Server.all.allSatisfy { i in t.leader[i] == s.leader[i] || s.links[i].contains(t.leader[i] ?? i) }
    }
    Always("links work in both directions") { s in
      Server.all.allSatisfy { i in s.links[i].allSatisfy { j in s.links[j].contains(i) } }
    }
    AlwaysPossible("all links work") { s in s.links.allSatisfy { $0 == .all } }
    Sometimes("there are two leaders") { s in Server.all.count { s.leader[$0] == $0 } > 1 }
    if !failing.isEmpty {
      let haveStopped: Formula<State> = now { s in
        Server.all.allSatisfy { i in s.links[i] == (failing.contains(i) ? [i] : failing.complement) }
      }
      Temporal(
        "a survivor leads",
        eventually(always(haveStopped)) ==> eventually(always { s in failing.complement.contains { i in s.leads(i) } }))
    }
  }

  static var models: Models {
    Model("three servers", RaftPreVote<3>()).expects(.holds, distinctStates: 3_896, generatedStates: 35_107, depth: 16)
    Model("four servers", RaftPreVote<4>()).symmetric()
      .expects(.holds, distinctStates: 27_191, generatedStates: 446_545, depth: 26)

    // One link is down, and its two ends depose each other.
    Model("no pre-vote", RaftPreVote<3>(preVote: false)).expects(.violates("a leader stays once links do"))
    // The leader reaches only one of its three followers. That follower refuses to help the others elect a leader.
    Model("no check-quorum", RaftPreVote<4>(checkQuorum: false)).symmetric()
      .expects(.violates("a leader stays once links do"))
    Model("neither", RaftPreVote<3>(preVote: false, checkQuorum: false))
      .expects(.violates("a leader stays once links do"))
    // Only one server reaches a majority, and its log is behind. It asks for pre-votes forever.
    Model("one server reaches a majority", RaftPreVote<4>(claimsOneIsEnough: true)).symmetric()
      .refutes("a leader stays once links do")

    Scenario("a leader steps down, and comes back", RaftPreVote<3>()) {
      for step in ["Cut(s0, s2)", "Timeout(s0)", "Cut(s0, s1)", "CheckQuorum(s0)", "Heal(s0, s1)", "Timeout(s0)"] {
        step
      }
      Check("its follower elects it without a timeout") { s in s.leader[0] == 0 }
      for step in ["Heal(s0, s2)", "AppendEntries(s0, s2)"] { step }
      Check("a request brings the term and the new entry") { s in s.follows(2, 0) && s.log[2] > s.log[1] }
    }

    Model("one of three stops", RaftPreVote<3>(failing: [0]))
    Model("two of three stop", RaftPreVote<3>(failing: [0, 1])).expects(.violates("a survivor leads"))
  }
}
