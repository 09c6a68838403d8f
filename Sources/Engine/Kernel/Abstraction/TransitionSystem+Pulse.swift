extension TransitionSystem {
  /// A copy of the system in which a fair step is not mistaken for stuttering when renumbering or a view hides its
  /// change.
  ///
  /// Fairness counts only steps that change the state. If such a step seemed to change nothing, fairness would force a
  /// different step, which could hide a behaviour. So the step flips an extra bit, called the pulse, that is appended
  /// to the state. The system still has the same paths.
  ///
  /// - Parameter plain: The actions before a view is applied.
  package func withPulse(_ plain: [ActionTable]) -> TransitionSystem {
    let words = layout.words
    let packing = Packing(layout.withFreshCounters)
    var system = self
    system.addHiddenField(Layout(typeName: "pulse", size: 1, stride: 1, kind: .ordinal([.integer(0), .integer(1)])))
    system.reductions.flawOfView = reductions.flawOfView.map { flaw in { flaw(Array($0.prefix(words))) } }

    for (index, action) in actions.enumerated() {
      let expand = action.expand
      let isFair = action.fairness.strength != nil
      let asWritten = plain[index].unnumbered ?? plain[index].expand
      system.actions[index].expand = { state, buffer, first, limit in
        let before = buffer.pointee
        let next = expand(state, buffer, first, limit)
        let source = state.assumingMemoryBound(to: UInt64.self)
        for k in 0..<before.room &- buffer.pointee.room {
          let successor = (before.next + k &* before.stride).assumingMemoryBound(to: UInt64.self)
          let isHidden =
            isFair && packing.isSame(successor, source) && packing.changes(source, asWritten, Int(before.ordinals[k]))
          successor[words] = (source[words] ^ (isHidden ? 1 : 0)) & 1
        }
        return next
      }
    }
    return system
  }
}

extension TransitionSystem {
  /// Whether an enabled instance changes a state, before any counter is renumbered.
  package func changes(_ state: [UInt64], by action: ActionTable, ordinal: Int) -> Bool {
    let packing = Packing(layout.withFreshCounters)
    return evaluating { packing.changes(state, action.unnumbered ?? action.expand, ordinal) }
  }
}

extension Packing {
  fileprivate func isSame(_ one: UnsafePointer<UInt64>, _ other: UnsafePointer<UInt64>) -> Bool {
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: 2 * stateWords) { memory in
      let first = memory.baseAddress!
      let second = memory.baseAddress! + stateWords
      first.initialize(from: one, count: stateWords)
      second.initialize(from: other, count: stateWords)
      clearUnusedPayloads(first, count: 2)
      return haveSameBits(first, second)
    }
  }

  package func changes(_ state: UnsafePointer<UInt64>, _ expand: ActionTable.Expand, _ ordinal: Int) -> Bool {
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: stateWords + 1) { memory in
      let successor = memory.baseAddress!
      successor.initialize(from: state, count: stateWords)
      let ordinals = UnsafeMutableRawPointer(successor + stateWords).assumingMemoryBound(to: UInt32.self)
      var buffer = SuccessorBuffer(next: successor, room: 1, stride: stateWords * 8, ordinals: ordinals)
      _ = expand(state, &buffer, ordinal, ordinal + 1)
      return !isSame(successor, state)
    }
  }
}
