extension PropertyTable {
  /// Adapts the property to a system whose successors are normalised after each step. A step property must see the
  /// successor as the effect left it, so the steps that lead to the normalised successor are taken again.
  ///
  /// - Parameter actions: The actions without the normalisation.
  package func judgingSteps(
    of actions: [ActionTable.Expand], _ packing: Packing,
    normalizedBy normalize: @escaping (UnsafeMutableRawPointer) -> Void
  ) -> PropertyTable {
    guard case .step(let holds) = predicate else { return self }
    let words = packing.stateWords
    var property = self
    property.writtenPredicate = writtenPredicate ?? predicate
    property.predicate = .step { before, after in
      withUnsafeTemporaryAllocation(of: UInt64.self, capacity: 3 * words + 1) { memory in
        memory.initialize(repeating: 0)
        let target = memory.baseAddress!
        let successor = target + words
        let normal = target + 2 * words
        let ordinal = UnsafeMutableRawPointer(target + 3 * words).assumingMemoryBound(to: UInt32.self)
        target.update(from: after.assumingMemoryBound(to: UInt64.self), count: words)
        packing.clearUnusedPayloads(target)
        packing.clearPadding(target)

        for expand in actions {
          var next = 0
          while next >= 0 {
            var buffer = SuccessorBuffer(next: successor, room: 1, stride: words * 8, ordinals: ordinal)
            next = expand(before, &buffer, next, .max)
            guard buffer.room == 0, !holds(before, successor) else { continue }
            normal.update(from: successor, count: words)
            normalize(normal)
            packing.clearUnusedPayloads(normal)
            packing.clearPadding(normal)
            if (0..<words).allSatisfy({ normal[$0] == target[$0] }) { return false }
          }
        }
        return true
      }
    }
    return property
  }
}
