// distcheck: with raft-membership.swift
import DistCheck

/// Raft membership changes using joint consensus, which can move a cluster between any two configurations.
///
/// Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm (extended version), 2014, section 6. We use
/// the same names as ``Raft``. For single-server changes, see ``RaftMembership``.
///
/// Configurations are stored as log entries. Each server uses the latest one in its log, whether or not it is
/// committed, so servers switch at different times. During the transition, some servers need a majority of the old
/// members while others need a majority of the new members, and these majorities can be disjoint (figure 10). The
/// leader therefore first appends a joint configuration, which requires both majorities. Once this is committed, the
/// old members can no longer make decisions on their own, and the leader appends the new configuration.
///
/// ``RaftReplication``, in raft-membership.swift, defines the state and the configuration-independent rules, and lists
/// the assumptions. Servers never restart in this model.
///
/// The state constraint bounds terms and logs. Not modelled: how new servers catch up, when a removed leader steps
/// down, and how removed servers disrupt the others.
struct RaftJointConsensus<let servers: Int>: Specification {
  typealias Server = ID<Servers, servers>
  /// C_old, C_old,new and C_new in the paper.
  enum Configuration: Enumeration { case old, joint, new }

  var old: Server.Set = [0, 1, 2]
  var new = Server.Set.all
  var isJoint = true
  var commitsJointFirst = true
  var maxTerm = 2
  /// The maximum length of a log, including its initial entry.
  var maxEntries = 4
  /// The servers that may stop permanently at any time. If any are listed, the rest must still make progress.
  var failing = Server.Set()
  /// Whether a server that is no longer a member can still be elected (section 4.2.2 of Ongaro's dissertation).
  var electsRemoved = false

  typealias Base = RaftReplication<servers, Configuration>
  typealias State = Base.State

  var base: Base { Base(maxTerm: maxTerm, maxEntries: maxEntries, failing: failing) }
  var initial: Initial<State> { base.start(in: .old) }

  func members(_ configuration: Configuration) -> Server.Set {
    switch configuration {
    case .old: old
    case .joint: old.union(new)
    case .new: new
    }
  }

  /// The servers that take part in server i's election. Only the votes of members count.
  func electorate(_ s: State, _ i: Server) -> Server.Set {
    members(s.configuration(i)).union(electsRemoved && old.contains(i) ? [i] : [])
  }

  func isQuorum(_ group: Server.Set, in configuration: Configuration) -> Bool {
    let isMajorityOfOld = 2 * group.intersection(old).count > old.count
    let isMajorityOfNew = 2 * group.intersection(new).count > new.count
    return switch configuration {
    case .old: isMajorityOfOld
    case .joint: isMajorityOfOld && isMajorityOfNew
    case .new: isMajorityOfNew
    }
  }

  /// Whether leader i can append the next configuration.
  func canChange(_ s: State, _ i: Server, to next: Configuration) -> Bool {
    switch (s.configuration(i), next) {
    case (.old, .joint): isJoint
    case (.old, .new): !isJoint
    case (.joint, .new): !commitsJointFirst || s.log[i][s.commitIndex[i].value].configuration == .joint
    default: false
    }
  }

  var survivors: Server.Set { failing.complement }

  var actions: Actions<State> {
    /// Server i is elected by a quorum of its configuration.
    Action("BecomeLeader", for: Server.self, Server.Set.self, fairness: base.fairness) { s, i, voters in
      s.role[i] == .follower && voters.contains(i) && voters.isSubset(of: electorate(s, i))
        && isQuorum(voters, in: s.configuration(i)) && voters.allSatisfy { j in s.isUpToDate(i, for: j) }
    } then: { s, i, voters in
      let term = s.newTerm(for: voters)
      for j in voters { s.becomeFollower(j, term) }
      s.role[i] = .leader
    }
    .fair(for: Server.self, Server.Set.self) { s, i, voters in
      voters.union([i]).isSubset(of: survivors) && s.currentTerm.max < maxTerm
    }

    base.clientRequest

    Action("ChangeConfiguration", for: Server.self, Configuration.self, fairness: base.fairness) { s, i, next in
      s.role[i] == .leader && canChange(s, i, to: next)
    } then: { s, i, next in
      s.append(next, i)
    }
    .fair(for: Server.self) { s, i in survivors.contains(i) && s.log[i].count < maxEntries }

    base.appendEntries
    base.advanceCommitIndex { s, i, group in isQuorum(group, in: s.configuration(i)) }
  }

  func constraint(_ s: State) -> Bool { base.constraint(s) }

  var properties: Properties<State> {
    base.properties
    Sometimes("the new configuration is committed") { s in s.committed.last!.configuration == .new }
    Sometimes("a leader completes what another has begun") { s in
      let last = s.committed.last!
      return last.configuration == .new && s.committed.contains { $0.configuration == .joint && $0.term < last.term }
    }

    if !failing.isEmpty {
      Eventually("the change is completed") { s in
        let isOutOfTerms = failing.contains { i in s.role[i] == .leader && s.currentTerm[i] == maxTerm }
        return s.committed.last!.configuration == .new || isOutOfTerms
      }
    }
  }

  static var models: Models {
    Model("from three servers to five", RaftJointConsensus<5>())
      .expects(.holds, distinctStates: 136_466, generatedStates: 2_319_889, depth: 21)
    Model("from three servers to five, three terms", RaftJointConsensus<5>(maxTerm: 3)).nightly()
    Model("a server is replaced", RaftJointConsensus<4>(new: [1, 2, 3], maxTerm: 3))
      .expects(.holds, distinctStates: 196_234, generatedStates: 1_469_240, depth: 21)
    Model("all servers are replaced", RaftJointConsensus<4>(old: [0, 1], new: [2, 3], maxTerm: 3))
      .expects(.holds, distinctStates: 9_429, generatedStates: 32_821, depth: 19)

    // Figure 10: in the same term one leader is elected by two of the three old servers, another by three of the five.
    Model("no joint configuration", RaftJointConsensus<5>(isJoint: false)).expects(.violates("election safety"))
    // Old members that are unaware of the change can still make decisions on their own.
    Model("a joint configuration that is not committed", RaftJointConsensus<5>(commitsJointFirst: false))
      .expects(.violates("election safety"))

    Model("from three servers to two", RaftJointConsensus<3>(new: [1, 2], maxTerm: 3))

    Model(
      "one of three stops", RaftJointConsensus<4>(new: [1, 2, 3], maxEntries: 5, failing: [1], electsRemoved: true)
    ).livenessWithinConstraint()
    Model(
      "two of three stop", RaftJointConsensus<4>(new: [1, 2, 3], maxEntries: 5, failing: [1, 3], electsRemoved: true)
    ).expects(.violates("the change is completed"))
    // The leader stops when only the departing server has the new configuration. Its vote is needed, but it refuses.
    Model("removed servers are not elected", RaftJointConsensus<4>(new: [1, 2, 3], maxEntries: 5, failing: [1]))
      .expects(.violates("the change is completed"))
  }
}
