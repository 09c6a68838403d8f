import DistCheck

/// The lock of IronFleet. Its holder sends it on with a higher epoch. A node accepts the lock only with an epoch above
/// its own, and then announces that it holds the lock in that epoch.
///
/// The benchmark `distributed_lock` of I4 and IC3PO (Goel and Sakallah 2021). Any node can be the first holder, in any
/// epoch above zero. A message that was sent can be received any number of times. Epochs end at `epochs`.
struct DistributedLock<let nodes: Int, let epochs: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  typealias Epoch = Bounded<0, epochs>

  /// Whether a node refuses the lock in the epoch in which it has already held it.
  var ignoresDuplicates = true

  struct State: BitwiseCopyable {
    var holders: Node.Set
    var epoch: Node.Map<Epoch>
    /// The epochs with which the lock was sent to each node.
    var transfers = Node.Map<Subset<Epoch>>([])
    /// The epochs for which each node has announced that it holds the lock.
    var announced = Node.Map<Subset<Epoch>>([])
  }

  var initial: Initial<State> {
    for first in Node.all {
      for epoch in Epoch.all where epoch > 0 {
        State(holders: Node.Set(first), epoch: Node.Map { n in n == first ? epoch : .min })
      }
    }
  }

  var actions: Actions<State> {
    Action("Grant", for: Node.self, Node.self, Epoch.self) { s, from, _, e in
      s.holders.contains(from) && e > s.epoch[from]
    } then: { s, from, to, e in
      s.holders.remove(from)
      s.transfers[to].insert(e)
    }
    Action("Accept", for: Node.self, Epoch.self) { s, n, e in
      s.transfers[n].contains(e) && (ignoresDuplicates ? e > s.epoch[n] : e >= s.epoch[n])
    } then: { s, n, e in
      s.holders.insert(n)
      s.epoch[n] = e
      s.announced[n].insert(e)
    }
  }

  var properties: Properties<State> {
    Always("one holder an epoch") { s in
      Node.all.allSatisfy { n in
        Node.all.allSatisfy { m in n == m || s.announced[n].isDisjoint(with: s.announced[m]) }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("three", DistributedLock<3, 4>()).expects(.holds)
    Model("broken", DistributedLock<3, 4>(ignoresDuplicates: false)).expects(.violates("one holder an epoch"))
  }
}
