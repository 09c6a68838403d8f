import DistCheck

/// A counter on a primary and a backup: the specification of store.py.
///
/// The primary logs each write, copies it to the backup, and applies it when the backup has acknowledged it. A client
/// retries its write until the primary confirms it. The backup may take over at any time, in a new epoch.
///
/// Assumptions: at most one message is in flight to each node, and a newer one replaces it. A node that crashes
/// restarts immediately, with its epoch and log intact.
struct PrimaryBackup<let clients: Int, let capacity: Int>: Specification {
  typealias Client = ID<Clients, clients>
  typealias Node = ID<Nodes, 2>

  /// How many times a backup may take over. This only bounds the model.
  var failovers = 1
  /// Whether the primary confirms only what the backup has acknowledged.
  var waitsForBackup = true

  /// Client 0 adds 1 to the counter, client 1 adds 2, and so on.
  struct Write: BitwiseCopyable, Equatable {
    var client: Client
    var sequence: Int
  }

  /// A log entry for the backup, or the backup's acknowledgement if `write` is nil.
  struct Message: BitwiseCopyable, Equatable {
    var epoch: Int
    var index: Int
    var write: Write?
  }

  struct Replica: Variables {
    var epoch = 0
    var log = Log<capacity, Write>()
    /// How many entries the node has applied as the primary, since it last started.
    var applied = 0
    var total = 0
  }

  struct State: Variables {
    var node = Node.Map(Replica())
    var inbox = Node.Map<Message?>(nil)
    /// How many writes of each client have been confirmed.
    var confirmed = Client.Map(0)

    func isPrimary(_ n: Node) -> Bool { node[n].epoch % 2 == n.index }
    func pendingWrite(of c: Client) -> Write { Write(client: c, sequence: confirmed[c] + 1) }
  }

  func peer(of n: Node) -> Node { n == 0 ? 1 : 0 }

  var actions: Actions<State> {
    Action("Submit", for: Client.self, Node.self) { s, c, n in
      s.isPrimary(n) && (!s.node[n].log.isFull || s.node[n].log.contains(s.pendingWrite(of: c)))
    } then: { s, c, n in
      let write = s.pendingWrite(of: c)
      let log = s.node[n].log
      if let index = log.indices.first(where: { log[$0] == write }) {
        if index <= s.node[n].applied || !waitsForBackup { s.confirmed[c] += 1 }
      } else {
        s.node[n].log.append(write)
      }
    }
    Action("Replicate", for: Node.self) { s, n in
      s.isPrimary(n) && s.node[n].applied < s.node[n].log.count
    } then: { s, n in
      let index = s.node[n].applied + 1
      s.inbox[peer(of: n)] = Message(epoch: s.node[n].epoch, index: index, write: s.node[n].log[index])
    }
    Action("Deliver", for: Node.self) { s, n in
      s.inbox[n] != nil
    } then: { s, n in
      let message = s.inbox[n]!
      s.inbox[n] = nil
      if let reply = receive(message, at: &s.node[n]) { s.inbox[peer(of: n)] = reply }
    }
    Action("Promote", for: Node.self) { s, n in
      !s.isPrimary(n) && s.node[n].epoch < failovers
    } then: { s, n in
      s.node[n].epoch += 1
    }
    Action("Lose", for: Node.self, fault: .loss) { s, n in
      s.inbox[n] != nil
    } then: { s, n in
      s.inbox[n] = nil
    }
    Action("Crash", for: Node.self, fault: .crash) { s, n in
      s.node[n] = Replica(epoch: s.node[n].epoch, log: s.node[n].log)
    }
  }

  func receive(_ message: Message, at node: inout Replica) -> Message? {
    if message.epoch < node.epoch { return nil }
    if message.epoch > node.epoch { node = Replica(epoch: message.epoch, log: node.log) }
    if let write = message.write {
      if !node.log.contains(index: message.index) || node.log[message.index] != write {
        node.log.truncate(after: message.index - 1)
        node.log.append(write)
      }
      return Message(epoch: message.epoch, index: message.index)
    }
    while node.applied < message.index {
      node.applied += 1
      node.total += node.log[node.applied].client.index + 1
    }
    return nil
  }

  var properties: Properties<State> {
    Always("both nodes have what is applied") { s in
      s.node.allSatisfy { s.node[0].log.agrees(with: s.node[1].log, upTo: $0.applied) }
    }
    Always("both nodes have what is confirmed") { s in
      Client.all.allSatisfy { c in
        s.node.allSatisfy { node in node.log.count { $0.client == c } >= s.confirmed[c] }
      }
    }
    Always("no write is logged twice") { s in
      s.node.allSatisfy { node in node.log.allSatisfy { write in node.log.count { $0 == write } == 1 } }
    }
    Sometimes("the new primary applies a full log") { s in s.node[1].applied == capacity }
  }

  static var models: Models {
    Model("one failover", PrimaryBackup<2, 2>())
    Model("hasty primary", PrimaryBackup<2, 2>(waitsForBackup: false)).refutes("both nodes have what is confirmed")
    Scenario("a retry after a failover", PrimaryBackup<2, 2>()) {
      "Submit(c0, n0)"
      "Replicate(n0)"
      "Deliver(n1)"
      "Lose(n0)"
      "Promote(n1)"
      "Submit(c0, n1)"
      "Replicate(n1)"
      "Deliver(n0)"
      "Deliver(n1)"
      "Submit(c0, n1)"
      Check("the write counts once") { s in s.confirmed[0] == 1 && s.node[1].total == 1 }
    }
  }
}
