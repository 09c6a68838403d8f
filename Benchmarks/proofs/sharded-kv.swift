import DistCheck

/// A key-value store whose nodes hand keys to each other. No key is ever stored twice.
///
/// The benchmark `sharded_kv` of mypyvy, as used by IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and
/// Tripakis 2022). In the beginning each key has one owner or none. A message is received at most once.
struct ShardedStore<let nodes: Int, let keys: Int, let values: Int>: Specification {
  enum Nodes {}
  enum Keys {}
  enum Values {}
  typealias Node = ID<Nodes, nodes>
  typealias Key = ID<Keys, keys>
  typealias Value = ID<Values, values>

  /// Whether a node stops owning a key when it sends the key away.
  var givesUpKey = true

  struct State: BitwiseCopyable {
    /// The keys that each node owns.
    var owned: Node.Map<Key.Set>
    /// The values that each node stores for each key.
    var table = Node.Map(Key.Map<Value.Set>([]))
    /// The keys and values that are in flight to each node.
    var transfers = Node.Map(Key.Map<Value.Set>([]))
  }

  var initial: Initial<State> {
    for owner in Key.Map<Node?>.allValues {
      State(owned: Node.Map { n in owner.keys { $0 == n } })
    }
  }

  var actions: Actions<State> {
    Action("Put", for: Node.self, Key.self, Value.self) { s, n, k, _ in
      s.owned[n].contains(k)
    } then: { s, n, k, v in
      s.table[n][k] = Value.Set(v)
    }
    Action("Reshard", for: Node.self, Node.self, Key.self, Value.self) { s, from, _, k, v in
      s.table[from][k].contains(v)
    } then: { s, from, to, k, v in
      s.table[from][k].remove(v)
      if givesUpKey { s.owned[from].remove(k) }
      s.transfers[to][k].insert(v)
    }
    Action("Receive", for: Node.self, Key.self, Value.self) { s, n, k, v in
      s.transfers[n][k].contains(v)
    } then: { s, n, k, v in
      s.transfers[n][k].remove(v)
      s.table[n][k].insert(v)
      s.owned[n].insert(k)
    }
  }

  var properties: Properties<State> {
    Always("a key is stored once") { s in
      Key.all.allSatisfy { k in
        Node.all.allSatisfy { n in
          s.table[n][k].count <= 1
            && Node.all.allSatisfy { m in n == m || s.table[n][k].isEmpty || s.table[m][k].isEmpty }
        }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Key.self
    Value.self
  }

  static var models: Models {
    Model("three", ShardedStore<3, 2, 2>()).expects(.holds)
    Model("broken", ShardedStore<3, 2, 2>(givesUpKey: false)).expects(.violates("a key is stored once"))
  }
}
