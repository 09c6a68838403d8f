import DistCheck

/// Raft's single-server membership changes: the originally published algorithm, which can lose committed entries, and
/// the corrected version.
///
/// Ongaro, Consensus: Bridging Theory and Practice, 2014, chapter 4. Ongaro reported the bug in 2015, and lists it in
/// the errata at https://github.com/ongardie/dissertation. We use the same names as ``Raft`` and the dissertation.
///
/// Configurations are stored as log entries. Each server uses the latest one in its log, whether or not it is
/// committed. If two configurations differ by only one server, their majorities always overlap, so a leader adds or
/// removes one server at a time.
///
/// The bug arises when leaders in two different terms each change the same configuration without seeing the other's
/// entry. The resulting configurations differ by two servers, and can have disjoint majorities. The fix is for a leader
/// to commit an entry from its own term first. A majority of the old configuration then holds that entry, and will no
/// longer vote for an earlier leader.
///
/// ``RaftReplication``, below, defines the state and the configuration-independent rules, and lists the assumptions.
///
/// The state constraint bounds terms and logs. Not modelled: how new servers catch up (section 4.2.1), and how removed
/// ones disrupt the others (section 4.2.3).
struct RaftMembership<let servers: Int>: Specification {
  /// Whether the fix is enabled: a leader commits an entry from its own term before changing the configuration.
  var commitsInTermFirst = true
  /// Whether a leader commits a change before it begins the next (section 4.1).
  var commitsChangeFirst = true
  /// Whether a server that is no longer a member can still be elected (section 4.2.2).
  var electsRemoved = true
  var maxTerm = 3
  /// The maximum length of a log, including its initial entry.
  var maxEntries = 4
  /// The servers that may stop permanently at any time. If any are listed, the rest must still make progress.
  var failing = Server.Set()
  /// The servers that are not members initially.
  var joining = Server.Set()

  typealias Server = ID<Servers, servers>
  typealias Base = RaftReplication<servers, Server.Set>
  typealias State = Base.State

  var base: Base { Base(maxTerm: maxTerm, maxEntries: maxEntries, failing: failing) }
  var initial: Initial<State> { base.start(in: joining.complement) }
  var interchangeable: Interchangeable { if failing.isEmpty && joining.isEmpty { Server.self } }

  func isQuorum(_ s: State, _ group: Server.Set, for i: Server) -> Bool {
    2 * group.intersection(s.configuration(i)).count > s.configuration(i).count
  }

  func canChangeConfiguration(_ s: State, _ i: Server) -> Bool {
    s.role[i] == .leader
      && (s.lastCommitted(i).term == s.currentTerm[i] || !commitsInTermFirst)
      && (s.lastCommitted(i).configuration == s.configuration(i) || !commitsChangeFirst)
  }

  var survivors: Server.Set { failing.complement }

  var actions: Actions<State> {
    /// Server i is elected by a majority of its configuration. It votes for itself if it is a member.
    Action("BecomeLeader", for: Server.self, Server.Set.self, fairness: base.fairness) { s, i, voters in
      s.role[i] == .follower && voters.isSubset(of: s.configuration(i)) && isQuorum(s, voters, for: i)
        && (voters.contains(i) || !s.configuration(i).contains(i) && electsRemoved)
        && voters.allSatisfy { j in s.isUpToDate(i, for: j) }
    } then: { s, i, voters in
      let group = voters.union([i])
      let term = s.newTerm(for: group)
      for j in group { s.becomeFollower(j, term) }
      s.role[i] = .leader
    }
    .fair(for: Server.self, Server.Set.self) { s, i, voters in
      voters.union([i]).isSubset(of: survivors) && s.currentTerm.max < maxTerm
    }

    /// Leader i crashes and restarts. Restarting a follower would not change its state.
    Action("Restart", for: Server.self, fault: .crash) { s, i in
      s.role[i] == .leader
    } then: { s, i in
      s.becomeFollower(i, s.currentTerm[i])
    }

    base.clientRequest

    Action("AddServer", for: Server.self, Server.self, fairness: base.fairness) { s, i, new in
      canChangeConfiguration(s, i) && !s.configuration(i).contains(new)
    } then: { s, i, new in
      s.append(s.configuration(i).union([new]), i)
    }
    .fair(for: Server.self, Server.self) { s, i, new in
      failing.isDisjoint(with: [i, new]) && s.log[i].count < maxEntries
    }

    Action("RemoveServer", for: Server.self, Server.self, fairness: base.fairness) { s, i, old in
      canChangeConfiguration(s, i) && s.configuration(i).contains(old) && s.configuration(i) != [old]
    } then: { s, i, old in
      s.append(s.configuration(i).subtracting([old]), i)
    }
    .fair(for: Server.self, Server.self) { s, i, old in
      survivors.contains(i) && failing.contains(old) && s.log[i].count < maxEntries
    }

    base.appendEntries
    base.advanceCommitIndex { s, i, group in isQuorum(s, group, for: i) }
  }

  func constraint(_ s: State) -> Bool { base.constraint(s) }

  /// Whether removing a survivor has left the remaining survivors without a majority in server i's configuration.
  func hasShrunkTooFar(_ s: State, _ i: Server) -> Bool {
    let members = s.configuration(i)
    return !survivors.subtracting(joining).isSubset(of: members)
      && 2 * members.intersection(survivors).count <= members.count
  }

  var properties: Properties<State> {
    base.properties
    Always("a configuration has members") { s in s.log.allSatisfy { !$0.last!.configuration.isEmpty } }

    Sometimes("a server comes back") { s in
      s.committed.last!.configuration == .all && s.committed.contains { $0.configuration != .all }
    }
    Sometimes("two changes of the same configuration compete") { s in
      Server.all.contains { i in
        Server.all.contains { j in
          s.committed.last!.configuration == .all && s.configuration(i) != .all && s.configuration(j) != .all
            && s.configuration(i) != s.configuration(j)
        }
      }
    }

    if !failing.isEmpty {
      Eventually("the failing servers are removed") { s in
        let isOutOfTerms = failing.contains { i in s.role[i] == .leader && s.currentTerm[i] == maxTerm }
        // A smaller configuration tolerates fewer failures.
        let removesSurvivor = Server.all.contains { i in !survivors.isSubset(of: s.configuration(i)) }
        return s.committed.last!.configuration == survivors || isOutOfTerms || removesSurvivor
      }

      /// The last leader commits every change, even its own removal. While its log has room, it keeps adding
      /// survivors and removing other servers. It cannot commit anything if its log is already full of entries from
      /// earlier terms.
      EventuallyAlways("the survivors complete every change") { s in
        guard let i = Server.all.first(where: { s.role[$0] == .leader && s.currentTerm[$0] == s.currentTerm.max })
        else { return false }
        if failing.contains(i) { return s.currentTerm[i] == maxTerm || survivors.contains { hasShrunkTooFar(s, $0) } }
        if hasShrunkTooFar(s, i) { return true }
        let isFull = s.log[i].count == maxEntries
        return s.configuration(i).intersection(survivors).allSatisfy { j in s.log[j] == s.log[i] }
          && (s.commitIndex[i] == s.log[i].count || isFull && s.lastTerm(i) < s.currentTerm[i])
          && (s.configuration(i) == survivors || isFull)
      }
    }
  }

  static var models: Models {
    Model("three servers", RaftMembership<3>())
      .expects(.holds, distinctStates: 41_069, generatedStates: 198_643, depth: 19)
    Model("four servers", RaftMembership<4>()).symmetric()
      .expects(.holds, distinctStates: 47_967, generatedStates: 389_043, depth: 22)

    // A leader removes one server and crashes. The next leader removes a different server and commits the change. The
    // first leader is then re-elected by a majority of its own configuration, without the committed entry.
    Model("a change before anything is committed in its term", RaftMembership<4>(commitsInTermFirst: false))
      .expects(.violates("leader completeness"))
    Model("a change before the last one is committed", RaftMembership<3>(commitsChangeFirst: false))
      .expects(.violates("leader completeness"))
    // Figure 4.6: a leader removes itself, and crashes. The other server cannot be elected without its vote.
    Model("removed servers are not elected", RaftMembership<2>(electsRemoved: false)).expects(.deadlocks)

    Scenario("a leader removes itself, restarts, and completes the change", RaftMembership<2>()) {
      "BecomeLeader(s0, {s0, s1})"
      Check("the first term is 1") { s in s.currentTerm[0] == 1 }
      "ClientRequest(s0)"
      "AppendEntries(s0, s1)"
      "AdvanceCommitIndex(s0, 2)"
      "RemoveServer(s0, s0)"
      "Restart(s0)"
      Check("there is no leader") { s in !s.role.contains(.leader) }
      "BecomeLeader(s0, {s1})"
      "ClientRequest(s0)"
      "AppendEntries(s0, s1)"
      "AppendEntries(s0, s1)"
      "AdvanceCommitIndex(s0, 4)"
      Check("the other server is the only member") { s in s.committed.last!.configuration == [1] }
    }
    Scenario("a deposed leader steps down, and loses its entry", RaftMembership<3>()) {
      "BecomeLeader(s0, {s0, s1})"
      "ClientRequest(s0)"
      "BecomeLeader(s1, {s1, s2})"
      "AppendEntries(s0, s1)"
      Check("the answer deposes it") { s in s.role[0] == .follower && s.currentTerm[0] == 2 }
      "ClientRequest(s1)"
      "AppendEntries(s1, s0)"
      Check("its entry is replaced") { s in s.log[0] == s.log[1] }
      "BecomeLeader(s0, {s0, s2})"
      "AppendEntries(s1, s0)"
      Check("a leader with nothing to send is deposed too") { s in s.role[1] == .follower }
    }

    Model("one of three stops", RaftMembership<3>(maxTerm: 2, failing: [0])).faults(.none).livenessWithinConstraint()
      .checking("the failing servers are removed", "the survivors complete every change")
    Model("two of three stop", RaftMembership<3>(maxTerm: 2, failing: [0, 1])).faults(.none)
      .refutes("the failing servers are removed")
    // A majority of four is three, so once a server has stopped, the new one has to acknowledge its own addition.
    Model("one of three is replaced", RaftMembership<4>(maxTerm: 2, failing: [0], joining: [3])).faults(.none)
      .livenessWithinConstraint()
      .checking("the survivors complete every change", "election safety", "leader completeness", "state machine safety")
    Model("two of three cannot be replaced", RaftMembership<4>(maxTerm: 1, failing: [0, 1], joining: [3])).faults(.none)
      .refutes("the survivors complete every change")
  }
}

/// Raft with configurations in its log, generic over the type of configuration. ``RaftJointConsensus`` builds on it
/// too.
///
/// Assumptions: servers can crash and restart, but keep their terms and logs. Messages can be lost or delayed. To
/// reduce the state space, a request and its reply form one atomic step, as does a successful election. Failed
/// elections are not modelled. When committing an entry, a leader counts only the servers that are still in its
/// term. This loses no generality, because the same replies could have arrived before any of those servers moved to
/// a later term.
struct RaftReplication<let servers: Int, Configuration: BitwiseCopyable & Equatable> {
  var maxTerm: Int
  var maxEntries: Int
  var failing: Server.Set

  typealias Server = ID<Servers, servers>
  typealias Term = Bounded<0, 4>
  typealias Index = Bounded<0, 5>
  enum Role: Enumeration { case follower, leader }

  struct Entry: Equatable {
    var term: Term
    /// The configuration in effect from this entry on. An ordinary entry repeats the previous configuration.
    var configuration: Configuration
  }

  struct State: BitwiseCopyable {
    var currentTerm = Server.Map<Term>(0)
    var role = Server.Map<Role>(.follower)
    /// Each log begins with the configuration that all servers know from the start.
    var log: Server.Map<Log<5, Entry>>
    /// The last entry that each leader knows to be committed.
    var commitIndex = Server.Map<Index>(1)
    /// Every entry that has ever been committed. Only the properties read this.
    var committed: Log<5, Entry>

    func configuration(_ i: Server) -> Configuration { log[i].last!.configuration }

    func lastTerm(_ i: Server) -> Term { log[i].last!.term }

    func lastCommitted(_ i: Server) -> Entry { log[i][commitIndex[i].value] }

    func isUpToDate(_ i: Server, for j: Server) -> Bool {
      lastTerm(i) > lastTerm(j) || lastTerm(i) == lastTerm(j) && log[i].count >= log[j].count
    }

    /// The index up to which two logs agree.
    func matchIndex(_ i: Server, _ j: Server) -> Int {
      var index = 1
      while log[i].agrees(with: log[j], upTo: index + 1) { index += 1 }
      return index
    }

    /// The first term that is new to every server in a group.
    func newTerm(for group: Server.Set) -> Term {
      var latest: Term = 0
      for i in group { latest = max(latest, currentTerm[i]) }
      return latest + 1
    }

    mutating func becomeFollower(_ i: Server, _ term: Term) {
      role[i] = .follower
      currentTerm[i] = term
      commitIndex[i] = 1
    }

    mutating func append(_ configuration: Configuration, _ i: Server) {
      log[i].append(Entry(term: currentTerm[i], configuration: configuration))
    }
  }

  func start(in configuration: Configuration) -> State {
    var log = Log<5, Entry>()
    log.append(Entry(term: 0, configuration: configuration))
    return State(log: Server.Map(log), committed: log)
  }

  /// Fairness applies only to survivors, so a failing server can stop at any point.
  /// No fair step leaves the state constraint, which would hide the behaviours that stall.
  var fairness: Fairness { failing.isEmpty ? .none : .weak.each }
  var survivors: Server.Set { failing.complement }

  /// One entry per term is enough. It has no content, and exists only to be committed.
  var clientRequest: Action<State> {
    Action("ClientRequest", for: Server.self, fairness: fairness) { s, i in
      s.role[i] == .leader && s.lastTerm(i) < s.currentTerm[i]
    } then: { s, i in
      s.append(s.configuration(i), i)
    }
    .fair(for: Server.self) { s, i in survivors.contains(i) && s.log[i].count < maxEntries }
  }

  /// Leader i sends server j the next entry that j is missing, and receives the reply.
  var appendEntries: Action<State> {
    Action("AppendEntries", for: Server.self, Server.self, fairness: fairness) { s, i, j in
      s.role[i] == .leader && i != j && (s.currentTerm[j] > s.currentTerm[i] || s.matchIndex(i, j) < s.log[i].count)
    } then: { s, i, j in
      if s.currentTerm[j] > s.currentTerm[i] {
        s.becomeFollower(i, s.currentTerm[j])
      } else {
        s.becomeFollower(j, s.currentTerm[i])
        let matchIndex = s.matchIndex(i, j)
        s.log[j].truncate(after: matchIndex)
        s.log[j].append(s.log[i][matchIndex + 1])
      }
    }
    .fair(for: Server.self, Server.self) { _, i, j in failing.isDisjoint(with: [i, j]) }
  }

  /// Leader i commits the entries up to index n once a quorum has stored them.
  @inline(__always)
  func advanceCommitIndex(isQuorum: @escaping (State, Server, Server.Set) -> Bool) -> Action<State> {
    Action("AdvanceCommitIndex", for: Server.self, Index.self, fairness: fairness) { s, i, n in
      s.role[i] == .leader && n > s.commitIndex[i] && n <= s.log[i].count && s.log[i][n.value].term == s.currentTerm[i]
        && isQuorum(s, i, Server.Set { j in s.currentTerm[j] == s.currentTerm[i] && s.matchIndex(i, j) >= n.value })
    } then: { s, i, n in
      s.commitIndex[i] = n
      while s.committed.count < n.value { s.committed.append(s.log[i][s.committed.count + 1]) }
    }
    .fair(for: Server.self) { _, i in survivors.contains(i) }
  }

  func constraint(_ s: State) -> Bool {
    s.currentTerm.allSatisfy { $0 <= maxTerm } && s.log.allSatisfy { $0.count <= maxEntries }
  }

  @PropertiesBuilder<State> var properties: Properties<State> {
    Always("election safety") { s in
      Server.all.allSatisfy { i in
        Server.all.allSatisfy { j in
          i == j || s.role[i] != .leader || s.role[j] != .leader || s.currentTerm[i] != s.currentTerm[j]
        }
      }
    }

    Always("log matching") { s in
      s.log.allSatisfy { a in
        s.log.allSatisfy { b in a.count > b.count || a.last!.term != b[a.count].term || a.isPrefix(of: b) }
      }
    }

    /// A leader holds every entry committed in earlier terms. `committed.last!.term` is the term of the latest commit.
    Always("leader completeness") { s in
      Server.all.allSatisfy { i in
        s.role[i] != .leader || s.currentTerm[i] <= s.committed.last!.term || s.committed.isPrefix(of: s.log[i])
      }
    }

    Always("state machine safety") { s in
      Server.all.allSatisfy { i in s.log[i].agrees(with: s.committed, upTo: s.commitIndex[i].value) }
    }

    Lemmas {
      Always("no entry is of a later term than its server") { s in
        Server.all.allSatisfy { i in s.log[i].allSatisfy { $0.term <= s.currentTerm[i] } }
      }
      Step("terms never fall") { s, t in Server.all.allSatisfy { i in s.currentTerm[i] <= t.currentTerm[i] } }
      /// It follows that a follower never creates entries or changes the configuration.
      Step("a log grows only towards that of the leader of its term") { s, t in
        Server.all.allSatisfy { j in
          s.log[j] == t.log[j]
            || !t.log[j].isPrefix(of: s.log[j])
              && Server.all.contains { i in
                t.role[i] == .leader && t.currentTerm[i] == t.currentTerm[j] && t.log[j].isPrefix(of: t.log[i])
              }
        }
      }
      Step("a leader keeps its term, its entries and what it has committed") { s, t in
        Server.all.allSatisfy { i in
          s.role[i] != .leader || t.role[i] != .leader
            || s.currentTerm[i] == t.currentTerm[i] && s.log[i].isPrefix(of: t.log[i])
              && s.commitIndex[i] <= t.commitIndex[i]
        }
      }
      Step("only a leader commits") { s, t in
        Server.all.allSatisfy { i in s.role[i] == .leader || t.commitIndex[i] <= s.commitIndex[i] }
      }
    }
  }
}
