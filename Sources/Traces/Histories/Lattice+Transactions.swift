extension Lattice {
  /// The isolation levels for transactions. As in Adya 1999, a level constrains the order of one process's transactions
  /// only if its name says so, as `strong-session-serializable` does.
  package static let transactions = Lattice([
    Entry(
      "strict-serializable", "strict serializability", "Papadimitriou 1979; Herlihy, Wing 1990",
      implies: ["strong-session-serializable", "strong-snapshot-isolation"], needsRealTime: true,
      "Transactions take effect one after the other, each between its beginning and its end."),
    Entry(
      "strong-session-serializable", "strong session serializability", "Daudjee, Salem 2004",
      implies: ["serializable", "strong-session-snapshot-isolation"],
      "Serializability, in an order that respects the program order of each process."),
    Entry(
      "strong-snapshot-isolation", "strong snapshot isolation", "Daudjee, Salem 2006",
      implies: ["strong-session-snapshot-isolation"], needsRealTime: true,
      "Snapshot isolation, where a snapshot includes everything committed before the transaction began."),
    Entry(
      "strong-session-snapshot-isolation", "strong session snapshot isolation", "Daudjee, Salem 2006",
      implies: ["snapshot-isolation", "strong-session-parallel-snapshot-isolation", "strong-session-prefix"],
      "Snapshot isolation, where a snapshot includes the earlier transactions of the same process."),
    Entry(
      "strong-session-parallel-snapshot-isolation", "strong session parallel snapshot isolation", "Sovran et al. 2011",
      implies: ["parallel-snapshot-isolation", "transactional-causal"],
      "Parallel snapshot isolation, where a transaction sees the earlier transactions of its process."),
    Entry(
      "strong-session-prefix", "strong session prefix consistency", "Biswas, Enea 2019",
      implies: ["prefix", "transactional-causal"],
      "Prefix consistency, where a transaction sees the earlier transactions of its process."),
    Entry(
      "transactional-causal", "transactional causal consistency", "Biswas, Enea 2019",
      implies: ["strong-session-read-atomic"],
      "A transaction sees its process's earlier transactions, those it reads from, and everything they see."),
    Entry(
      "strong-session-read-atomic", "strong session read atomic", "Biswas, Enea 2019",
      implies: ["read-atomic", "strong-session-monotonic-atomic-view"],
      "Read atomic isolation, where a transaction sees the earlier transactions of its process."),
    Entry(
      "strong-session-monotonic-atomic-view", "strong session monotonic atomic view", "Biswas, Enea 2019",
      implies: ["monotonic-atomic-view", "strong-session-read-committed"],
      "Monotonic atomic view, in an order that respects the program order of each process."),
    Entry(
      "strong-session-read-committed", "strong session read committed", "Adya 1999", implies: ["read-committed"],
      "Read committed, in an order that respects the program order of each process."),
    Entry(
      "serializable", "serializability", "Papadimitriou 1979; Adya 1999: PL-3",
      implies: ["snapshot-isolation", "update-serializable", "repeatable-read"],
      "Transactions take effect one after the other."),
    Entry(
      "repeatable-read", "repeatable read", "Adya 1999: PL-2.99",
      implies: ["cursor-stability", "monotonic-atomic-view", "item-cut-isolation"],
      "Serializability, except for predicate reads. Histories contain no predicate reads, so the verdict is the same."),
    Entry(
      "update-serializable", "update serializability", "Hansdah, Patnaik 1986; Adya 1999: PL-3U",
      implies: ["parallel-snapshot-isolation"],
      "The transactions that write, together with any single read-only transaction, are serializable."),
    Entry(
      "snapshot-isolation", "snapshot isolation", "Berenson et al. 1995; Crooks et al. 2017",
      implies: ["parallel-snapshot-isolation", "prefix"],
      "A transaction reads from one snapshot, and no concurrent transaction writes the keys that it writes."),
    Entry(
      "parallel-snapshot-isolation", "parallel snapshot isolation", "Sovran et al. 2011; Adya 1999: PL-2+",
      implies: ["non-monotonic-snapshot-isolation"],
      "Like snapshot isolation, but causally unrelated transactions may be seen in different orders."),
    Entry(
      "non-monotonic-snapshot-isolation", "non-monotonic snapshot isolation", "Ardekani et al. 2013",
      implies: ["read-atomic", "cursor-stability"],
      "Like parallel snapshot isolation, but a snapshot may include later transactions and miss earlier ones."),
    Entry(
      "prefix", "prefix consistency", "Burckhardt et al. 2015; Biswas, Enea 2019", implies: ["read-atomic"],
      "A transaction reads from one snapshot. Concurrent transactions may write the same keys."),
    Entry(
      "read-atomic", "read atomic", "Bailis et al. 2014", implies: ["monotonic-atomic-view", "item-cut-isolation"],
      "A transaction sees either all or none of another transaction's writes."),
    Entry(
      "monotonic-atomic-view", "monotonic atomic view", "Bailis et al. 2013", implies: ["read-committed"],
      "Once a transaction has seen one write of another transaction, it sees all of them."),
    Entry(
      "cursor-stability", "cursor stability", "Adya 1999: PL-CS", implies: ["read-committed"],
      "Read committed, where no other transaction writes a key between a transaction's read and its write of "
        + "that key."),
    Entry(
      "item-cut-isolation", "item cut isolation", "Bailis et al. 2013", implies: [],
      "A transaction that reads a key twice gets the same value."),
    Entry(
      "read-committed", "read committed", "Adya 1999: PL-2", implies: ["read-uncommitted"],
      "Only committed values are read, and information never flows in a cycle."),
    Entry(
      "read-uncommitted", "read uncommitted", "Adya 1999: PL-1", implies: [],
      "The writes of two transactions are never interleaved."),
  ])
}
