/// A consistency model for single objects, which says what a read may return while other clients write.
///
/// The definitions and the textual names are the same as for `distcheck history` (`Documentation/Histories.md`).
public enum ConsistencyModel: String, Enumeration {
  case linearizable, sequential
  case causalMemory = "causal-memory"
  case causalConvergence = "causal-convergence"
  case causal, processor, pram, cache
  case regular, safe, eventual
  case readYourWrites = "read-your-writes"
  case monotonicReads = "monotonic-reads"
  case writesFollowReads = "writes-follow-reads"
  case monotonicWrites = "monotonic-writes"
}

/// A guarantee for a client that goes from one server to another. (Terry et al., "Session Guarantees for Weakly
/// Consistent Replicated Data", 1994.)
///
/// Each guarantee alone says little about registers, because a read shows only one value. If a client writes 1, writes
/// 2 and then reads 1, either it did not read its last write, or the store reordered its writes. All four together
/// amount to causal consistency.
public enum SessionGuarantee: Enumeration {
  /// A client sees its own writes.
  case readYourWrites
  /// Once a client has read a write, its later reads see that write too.
  case monotonicReads
  /// A client that sees a write also sees every write that the writer had read.
  case writesFollowReads
  /// A client that sees a write also sees the writer's earlier writes.
  case monotonicWrites
}

extension Accesses {
  /// Whether the operations satisfy a model, checked directly from its definition. An operation that has not returned
  /// may or may not have taken effect.
  @usableFromInline
  func satisfy(_ model: ConsistencyModel) -> Bool {
    switch model {
    case .linearizable: isSerial(all, realTime)
    case .sequential: isSerial(all, program)
    case .cache: keys.allSatisfy { isSerial(sameKey[$0], program) }
    case .pram: eachClientSees(program)
    case .processor: anyWriteOrder(of: writes, program) { order in eachClientSees(order) }
    case .causalMemory: anyCausalOrder { causes in eachClientSees(causes) }
    case .causal: anyCausalOrder { causes in eachReadSees(causes, in: causes) }
    case .causalConvergence:
      anyCausalOrder { causes in
        anyWriteOrder(of: writes, causes) { order in eachReadSees(causes, in: order) }
      }
    case .regular: isRegular(reads)
    case .safe: isRegular(Operations { reads.contains($0) && !overlapsWrite($0) })
    case .eventual: anyCausalOrder { _ in true } && keys.allSatisfy { finalReadsAgree(sameKey[$0]) }
    case .readYourWrites: satisfy([.readYourWrites])
    case .monotonicReads: satisfy([.monotonicReads])
    case .writesFollowReads: satisfy([.writesFollowReads])
    case .monotonicWrites: satisfy([.monotonicWrites])
    }
  }

  /// Whether each client can have seen its own operations and all writes in some order that respects `before`. Clients
  /// may see different orders.
  private func eachClientSees(_ before: Order) -> Bool {
    all.allSatisfy { last in
      all.contains { program[$0].contains(last) } || isSerial(writes.union(program[last]).union([last]), before)
    }
  }

  /// Whether each read can be explained by some order of the writes that causally precede it.
  private func eachReadSees(_ causes: Order, in before: Order) -> Bool {
    reads.allSatisfy { read in isSerial(causes[read].intersection(writes).union([read]), before) }
  }

  /// Whether the writes of each key can be ordered so that each of these reads returns either the last write that ended
  /// before the read began, or a later write that overlaps the read.
  private func isRegular(_ reads: Operations) -> Bool {
    let times = Order { realTime[$0].intersection(writes) }
    return keys.allSatisfy { key in
      let written = sameKey[key].intersection(writes)
      return anyWriteOrder(of: written, times) { order in
        sameKey[key].intersection(reads).allSatisfy { read in
          isSerial(Operations { $0 == read || written.contains($0) && !realTime[$0].contains(read) }, order)
        }
      }
    }
  }

  private func overlapsWrite(_ read: Operation) -> Bool {
    sameKey[read].intersection(writes).contains { !realTime[$0].contains(read) && !realTime[read].contains($0) }
  }

  /// Whether the final reads among some operations can all have returned the last write.
  private func finalReadsAgree(_ operations: Operations) -> Bool {
    let finals = operations.intersection(finalReads)
    let known = operations.intersection(writes).subtracting(unfinished)
    func sees(_ read: Operation, _ last: Operations) -> Bool { !sources[read].isDisjoint(with: last.union(unfinished)) }
    return known.isEmpty
      ? finals.allSatisfy { readsOfInitial.contains($0) || sees($0, []) }
      : known.contains { last in finals.allSatisfy { sees($0, [last]) } }
  }

  /// Whether the operations satisfy all of these guarantees at once.
  ///
  /// Each read is served by a server that has applied some writes in some order, and returns the last write of its key.
  /// The guarantees say which writes the server must have, and how they must be ordered.
  @usableFromInline
  func satisfy(_ guarantees: Subset<SessionGuarantee>) -> Bool {
    anySources { source in
      var order = Order([])
      for write in writes {
        if guarantees.contains(.monotonicWrites) { order[write] = program[write].intersection(writes) }
        if guarantees.contains(.writesFollowReads) {
          for read in program[write] { order[write].formUnion(source[read]) }
        }
      }
      order = order.closed
      if order.isCyclic { return false }

      return reads.allSatisfy { read in
        var seen = source[read]
        if guarantees.contains(.readYourWrites) { seen.formUnion(program[read].intersection(writes)) }
        if guarantees.contains(.monotonicReads) { for earlier in program[read] { seen.formUnion(source[earlier]) } }
        for write in seen { seen.formUnion(order[write]) }
        order[read] = seen
        return isSerial(seen.union([read]), order)
      }
    }
  }

  /// Whether some order that respects real time lets each read return one of the last `versions` values. (Aiyer, Alvisi
  /// and Bazzi, "On the Availability of Non-strict Quorum Systems", 2005.)
  @usableFromInline
  func areStale(byAtMost versions: Int) -> Bool { isSerial(all, realTime, versions: versions) }
}
