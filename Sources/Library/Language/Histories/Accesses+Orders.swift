extension Accesses {
  /// Whether the operations can be executed one at a time, in an order that respects `before`, so that each read
  /// returns the last write of its key.
  ///
  /// Reads change nothing, so each read is executed as early as possible. Only the orders of the writes are searched,
  /// in the worst case all of them.
  ///
  /// - Parameter versions: How many of the most recent values a read may return. The initial value counts as one.
  func isSerial(_ operations: Operations, _ before: Order, versions: Int = 1) -> Bool {
    execute(operations, before, versions, after: [], overwritten: Operation.Map(0))
  }

  /// - Parameter overwritten: For each executed write, the number of later writes to the same key.
  private func execute(
    _ operations: Operations, _ before: Order, _ versions: Int, after done: Operations,
    overwritten: Operation.Map<UInt8>
  ) -> Bool {
    func isReady(_ operation: Operation) -> Bool { before[operation].isDisjoint(with: rest) }
    func isRight(_ read: Operation) -> Bool {
      sources[read].intersection(done).contains { overwritten[$0] < versions }
        || readsOfInitial.contains(read) && sameKey[read].intersection(done).intersection(writes).count < versions
    }

    var rest = operations
    while let read = rest.subtracting(writes).first(where: { isReady($0) && isRight($0) }) { rest.remove(read) }
    if rest.isEmpty { return true }

    return rest.intersection(writes).contains { write in
      if !isReady(write) { return false }
      var overwritten = overwritten
      for earlier in sameKey[write].intersection(done).intersection(writes) { overwritten[earlier] += 1 }
      return execute(
        rest.subtracting([write]), before, versions, after: done.union([write]), overwritten: overwritten)
    }
  }

  /// Whether the condition holds for some reads-from relation. Such a relation gives each read the write that it got
  /// its value from, or no write if it returned the initial value.
  func anySources(_ isRight: (Order) -> Bool) -> Bool {
    func choose(_ rest: Operations, _ chosen: Order) -> Bool {
      guard let read = rest.first(where: { _ in true }) else { return isRight(chosen) }
      let others = rest.subtracting([read])
      if readsOfInitial.contains(read), choose(others, chosen) { return true }
      return sources[read].contains { write in
        var chosen = chosen
        chosen[read] = [write]
        return choose(others, chosen)
      }
    }
    return choose(reads, Order([]))
  }

  /// Whether the condition holds for some causal order. In a causal order, a client's earlier operations and the writes
  /// that it has read precede its next operation.
  func anyCausalOrder(_ isRight: (Order) -> Bool) -> Bool {
    anySources { source in
      let causes = Order { program[$0].union(source[$0]) }.closed
      return !causes.isCyclic && isRight(causes)
    }
  }

  /// Whether the condition holds for some extension of the acyclic `order` in which the writes of each key are totally
  /// ordered.
  func anyWriteOrder(of writes: Operations, _ order: Order, _ isRight: (Order) -> Bool) -> Bool {
    for first in writes {
      let open = sameKey[first].intersection(writes).subtracting(order[first])
      guard let second = open.first(where: { $0 != first && !order[$0].contains(first) }) else { continue }
      return anyWriteOrder(of: writes, order.with(first, before: second), isRight)
        || anyWriteOrder(of: writes, order.with(second, before: first), isRight)
    }
    return isRight(order)
  }
}

extension Accesses.Order {
  var closed: Self {
    var order = self
    for middle in Accesses.Operation.all {
      for last in Accesses.Operation.all where order[last].contains(middle) { order[last].formUnion(order[middle]) }
    }
    return order
  }

  /// The order must be transitive.
  var isCyclic: Bool { Accesses.Operation.all.contains { self[$0].contains($0) } }

  /// Adds a pair to a transitive order, and keeps the order transitive.
  func with(_ first: Accesses.Operation, before second: Accesses.Operation) -> Self {
    let past = self[first].union([first])
    return Self { $0 == second || self[$0].contains(second) ? self[$0].union(past) : self[$0] }
  }
}
