import DistCheck

/// A rolling upgrade: a cluster is upgraded one node at a time, so the old and new versions run side by side.
///
/// The two phases follow "Upgrading" in Kafka's documentation (https://kafka.apache.org/34/getting-started/upgrade).
/// The new version can read both formats, but the old version can read only the old format. Upgraded nodes therefore
/// keep writing the old format at first, so that any node can still be rolled back. The administrator activates the new
/// format once every node can read it.
///
/// Polling the nodes for their versions is not enough, because a node could be rolled back after it replies. A node
/// that reports the new version therefore also pins it, and refuses any later rollback. Pinning is our own addition.
///
/// Assumptions: nodes stop only to be upgraded, and always restart. Rolling back a node and replicating a record are
/// each one atomic step. Calls are never lost, and each node has an agent that replies even while the node is down.
/// Only the number of rollbacks is bounded.
///
///     distcheck fallacies Specs/rolling-upgrade.swift --model "no pin, and no rollback"
struct RollingUpgrade<let nodes: Int>: Specification {
  /// Whether the new program writes the old format until the new one is activated.
  var hasTwoPhases = true
  /// Whether a node that has reported the new version refuses a rollback.
  var pins = true
  /// Whether the administrator waits for each node to restart before stopping the next.
  var waits = true
  var transport = Transport.unordered

  typealias Node = ID<Nodes, nodes>
  enum Version: Enumeration { case old, new }

  struct Machine: Variables {
    var isUp = true
    var program = Version.old
    var isPinned = false
    var writes = Version.old
    /// The format of the latest record that the node has received.
    var record = Version.old
  }
  struct Administrator: Variables { var versions = Node.Answers<Version>() }

  struct State {
    var node = Node.Map(Machine())
    var administrator = Single.Processes<Administrator>()
    var prepare: Method<Node, 5, Void, Version>
    var activate: Method<Node, 5, Void, Void>

    var up: Node.Set { node.keys { $0.isUp } }
  }

  var initial: Initial<State> { State(prepare: Method(transport), activate: Method(transport)) }

  var actions: Actions<State> {
    Role(\.administrator, fairness: .weak) {
      Loop {
        for n in Node.all {
          Line("install") { s, me in
            guard s.node[n].program == .old else { return }
            s.node[n].isUp = false
            s.node[n].program = .new
            if !hasTwoPhases { s.node[n].writes = .new }
          }
          if waits { Await("wait") { s, me in s.node[n].isUp } }
        }
        CallAll("prepare", to: \.prepare, into: \.versions)
        If({ me in me.versions.allSatisfy { $0 == .new } }) { Break() }
      }
      CallAll("activate", to: \.activate)
    }
    Serve("Report", \.prepare, fairness: .weak) { s, n, _ in
      if pins && s.node[n].program == .new { s.node[n].isPinned = true }
      return s.node[n].program
    }
    Serve("Switch", \.activate, fairness: .weak) { s, n, _ in s.node[n].writes = s.node[n].program }

    Action("Start", for: Node.self, fairness: .weak.each) { s, n in s.node[n].isUp = true }
    // A node writes a record, and copies it to all nodes that are up.
    Action("Write", for: Node.self) { s, n in
      s.node[n].isUp
    } then: { s, n in
      for m in s.up { s.node[m].record = s.node[n].writes }
    }
    Action("RollBack", for: Node.self, fault: .version) { s, n in
      s.node[n].program == .new && !s.node[n].isPinned
    } then: { s, n in
      s.node[n].program = .old
      s.node[n].writes = .old
    }
  }

  var properties: Properties<State> {
    Always("every node can read its records") { s in s.node.allSatisfy { $0.record == .old || $0.program == .new } }
    Always("at most one node is down") { s in s.up.count >= nodes - 1 }
    Always("only the new program is pinned") { s in s.node.allSatisfy { !$0.isPinned || $0.program == .new } }
    EventuallyAlways("the upgrade is complete") { s in s.node.allSatisfy { $0.isUp && $0.writes == .new } }
    Eventually("the administrator finishes") { s in s.administrator.done == .all }
    Sometimes("old and new nodes serve while one is down") { s in
      s.up != .all && Version.all.allSatisfy { v in s.up.contains { s.node[$0].program == v } }
    }
    Sometimes("a node reads the new format before it writes it") { s in
      s.node.contains { $0.record == .new && $0.writes == .old }
    }
  }

  static var models: Models {
    let readable = "every node can read its records"
    Model("two phases", RollingUpgrade<3>()).faults([.version: 2])
    Model("the new format at once", RollingUpgrade<3>(hasTwoPhases: false)).faults(.none).refutes(readable)
    Model("no pin, and no rollback", RollingUpgrade<3>(pins: false)).faults(.none)
    Model("no pin, and a rollback", RollingUpgrade<3>(pins: false)).faults([.version: 1]).refutes(readable)
    Model("no wait between nodes", RollingUpgrade<3>(waits: false)).faults(.none).refutes("at most one node is down")

    Scenario("a rollback in the first phase", RollingUpgrade<3>()) {
      "install"
      "Start(n0)"
      "Write(n0)"
      "RollBack(n0)"
      Check("all is as before") { s in s.node.allSatisfy { $0.program == .old && $0.record == .old } }
    }
  }
}
