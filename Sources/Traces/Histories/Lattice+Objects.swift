extension Lattice {
  /// Consistency models for single objects, and for stores in which each key is a separate object.
  package static let objects = Lattice([
    Entry(
      "linearizable", "linearizability", "Herlihy, Wing 1990", implies: ["sequential", "regular"], needsRealTime: true,
      "Each operation takes effect at a single instant between its invocation and its response."),
    Entry(
      "sequential", "sequential consistency", "Lamport 1979",
      implies: ["causal-memory", "causal-convergence", "processor"],
      "There is a total order of all operations that respects the program order of each process."),
    Entry(
      "causal-memory", "causal memory", "Ahamad et al. 1995", implies: ["causal", "pram"],
      "Each process sees all writes in its own order, in which causes come before their effects."),
    Entry(
      "causal-convergence", "causal convergence", "Bouajjani et al. 2017", implies: ["causal", "cache"],
      "All writes are totally ordered, and a read returns the last write that causally precedes it."),
    Entry(
      "causal", "causal consistency", "Bouajjani et al. 2017; Perrin et al. 2016",
      implies: ["read-your-writes", "monotonic-reads", "writes-follow-reads"],
      "Each read can be explained by some order of the operations that causally precede it."),
    Entry(
      "processor", "processor consistency", "Ahamad et al. 1993", implies: ["pram", "cache"],
      "PRAM consistency holds, and all processes see the writes of each key in the same order."),
    Entry(
      "pram", "PRAM consistency", "Lipton, Sandberg 1988", implies: ["read-your-writes", "monotonic-reads"],
      "Each process sees the writes of each other process in the order in which they were issued."),
    Entry(
      "cache", "cache consistency", "Goodman 1989", implies: ["read-your-writes", "monotonic-reads"],
      "Each key on its own is sequentially consistent."),
    Entry(
      "regular", "regular register semantics", "Lamport 1986; Viotti, Vukolić 2016",
      implies: ["safe", "eventual", "read-your-writes"], needsRealTime: true,
      "A read returns the last write that completed before the read began, or a concurrent write."),
    Entry(
      "safe", "safe register semantics", "Lamport 1986; Viotti, Vukolić 2016", implies: [], needsRealTime: true,
      "A read that overlaps no write returns the latest write. Other reads may return anything."),
    Entry(
      "eventual", "eventual consistency", "Viotti, Vukolić 2016", implies: ["writes-follow-reads"],
      "The reads of a key that are marked as final agree on the last write."),
    Entry(
      "read-your-writes", "read your writes", "Terry et al. 1994", implies: ["monotonic-writes"],
      "A process always sees its own earlier writes."),
    Entry(
      "monotonic-reads", "monotonic reads", "Terry et al. 1994", implies: ["monotonic-writes"],
      "Once a process has seen a write, its later reads also see that write."),
    Entry(
      "writes-follow-reads", "writes follow reads", "Terry et al. 1994", implies: ["monotonic-writes"],
      "A process that sees a write also sees every write that the writer had read."),
    Entry(
      "monotonic-writes", "monotonic writes", "Terry et al. 1994", implies: [],
      "A process that sees a write also sees the writer's earlier writes."),
  ])
}
