import DistCheckKernel

extension EvaluationError {
  /// Whether a network or a set of values is full. In a proof for all sizes, these containers have no capacity.
  var exceedsCapacityOfSearch: Bool { capacityError?.container.isUnlimitedInProofs ?? false }
}

extension TransitionSystem {
  /// The system without the steps that overflow a network or a set of values. Each of its runs is also a run with
  /// unlimited capacities, so a violation is real, but a search that finds none proves nothing.
  func skippingOverflows() -> TransitionSystem {
    var system = self
    for (index, action) in actions.enumerated() {
      system.actions[index].expand = { state, buffer, first, limit in
        let before = buffer.pointee
        if let next = unlessFailing({ action.expand(state, buffer, first, limit) }) { return next }

        buffer.pointee = before
        for ordinal in first..<max(first, min(limit, action.instanceCount(state))) {
          var next = -1
          do throws(EvaluationError) {
            try catchingTraps(wantsFrames: false) { next = action.expand(state, buffer, ordinal, ordinal + 1) }
          } catch {
            // Let any other error happen again, where the search sees it.
            if !error.exceedsCapacityOfSearch { next = action.expand(state, buffer, ordinal, ordinal + 1) }
          }
          if next >= 0 { return next }
        }
        return -1
      }
    }
    return system
  }
}
