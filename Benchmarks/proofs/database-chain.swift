import DistCheck

/// Transactions in a sharded database. Each transaction passes along a chain of nodes, and has one operation at each.
/// It aborts where an operation conflicts with the order of the timestamps, and commits at the end of its chain.
///
/// The benchmark `database_chain_replication` of I4 and IC3PO (Goel and Sakallah 2021). There, the operations are
/// constants that satisfy some axioms. They would make too many initial states, so here `Plan` builds each chain before
/// the transaction begins. A transaction's number is its timestamp. Transaction 0 has read and written every key.
struct DatabaseChain<let nodes: Int, let keys: Int, let transactions: Int>: Specification {
  enum Nodes {}
  enum Keys {}
  typealias Node = ID<Nodes, nodes>
  typealias Key = ID<Keys, keys>
  typealias Transaction = Bounded<1, transactions>
  /// A transaction, or 0 for the one that has set up the database.
  typealias Version = Bounded<0, transactions>
  typealias ByTransaction<Content: BitwiseCopyable> = Map<Transaction, transactions, Content>

  /// Whether a write aborts if a later transaction has already read the key.
  var respectsLaterReads = true

  struct Operation: BitwiseCopyable {
    /// The nodes that come earlier in the chain.
    var after = Node.Set()
    var reads: Key? = nil
    var writes: Key? = nil
  }

  struct State: BitwiseCopyable {
    /// The node that stores each key. No action changes it.
    var home: Key.Map<Node>
    var chain = ByTransaction<Node.Set>([])
    var operation = ByTransaction(Node.Map(Operation()))
    /// The nodes at which each transaction has done its operation.
    var precommitted = ByTransaction<Node.Set>([])
    var committed = Subset<Transaction>()
    var aborted = Subset<Transaction>()
    var read = ByTransaction<Key.Set>([])
    var written = ByTransaction<Key.Set>([])
    /// The versions of each key that each transaction has read.
    var seen = ByTransaction(Key.Map<Subset<Version>>([]))
  }

  func isNext(_ s: State, _ t: Transaction, at n: Node) -> Bool {
    !s.aborted.contains(t) && !s.committed.contains(t) && s.chain[t].contains(n) && !s.precommitted[t].contains(n)
      && s.operation[t][n].after.isSubset(of: s.precommitted[t])
  }

  /// The last transaction before t that has written a key, among some transactions.
  func lastWriter(_ s: State, of k: Key, before t: Transaction, among some: Subset<Transaction>) -> Version {
    var last: Version = 0
    for u in Transaction.all where u < t && some.contains(u) && s.written[u].contains(k) { last = Version(u.value) }
    return last
  }

  /// A write must not come after an access by a later transaction. A read must not depend on an uncommitted write.
  func conflicts(_ s: State, _ t: Transaction, at n: Node) -> Bool {
    let alive = s.aborted.complement
    if let k = s.operation[t][n].writes {
      for u in Transaction.all where u >= t && alive.contains(u) {
        if s.written[u].contains(k) || (s.read[u].contains(k) && respectsLaterReads) { return true }
      }
    }
    guard let k = s.operation[t][n].reads else { return false }
    return lastWriter(s, of: k, before: t, among: alive) != lastWriter(s, of: k, before: t, among: s.committed)
  }

  var initial: Initial<State> {
    for home in Key.Map<Node>.allValues { State(home: home) }
  }

  var actions: Actions<State> {
    // An operation uses only keys of its node, and does not write the key that it reads.
    Action("Plan", for: Transaction.self, Node.self, Key?.self, Key?.self) { s, t, n, reads, writes in
      s.precommitted[t].isEmpty && !s.aborted.contains(t) && !s.chain[t].contains(n)
        && Key.all.allSatisfy { k in (reads != k && writes != k) || (s.home[k] == n && reads != writes) }
    } then: { s, t, n, reads, writes in
      s.operation[t][n] = Operation(after: s.chain[t], reads: reads, writes: writes)
      s.chain[t].insert(n)
    }
    Action("Abort", for: Transaction.self, Node.self) { s, t, n in
      isNext(s, t, at: n) && conflicts(s, t, at: n)
    } then: { s, t, _ in
      s.aborted.insert(t)
    }
    Action("Precommit", for: Transaction.self, Node.self) { s, t, n in
      isNext(s, t, at: n) && !conflicts(s, t, at: n)
    } then: { s, t, n in
      if let k = s.operation[t][n].reads {
        let version = lastWriter(s, of: k, before: t, among: s.committed)
        s.seen[t][k].insert(version)
        s.read[t].insert(k)
      }
      if let k = s.operation[t][n].writes { s.written[t].insert(k) }
      s.precommitted[t].insert(n)
      if !s.operation[t].contains(where: { $0.after.contains(n) }) { s.committed.insert(t) }
    }
  }

  var properties: Properties<State> {
    Always("reads miss no write") { s in
      Transaction.all.allSatisfy { t in
        !s.committed.contains(t)
          || Key.all.allSatisfy { k in
            let last = lastWriter(s, of: k, before: t, among: s.committed)
            return Version.all.allSatisfy { version in version >= last || !s.seen[t][k].contains(version) }
          }
      }
    }
    Always("commits are atomic") { s in
      Transaction.all.allSatisfy { t in !s.committed.contains(t) || s.chain[t].isSubset(of: s.precommitted[t]) }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Key.self
  }

  static var models: Models {
    Model("three", DatabaseChain<3, 2, 2>()).expects(.holds)
    Model("broken", DatabaseChain<3, 1, 2>(respectsLaterReads: false)).expects(.violates("reads miss no write"))
  }
}
