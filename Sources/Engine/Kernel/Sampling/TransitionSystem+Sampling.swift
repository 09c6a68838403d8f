extension TransitionSystem {
  /// A copy of the system whose actions add their firings to a new `sample`, for a run that is not a search.
  package func sampling() -> TransitionSystem {
    let sample = StepSample(self, hasLevels: false)
    var system = self
    system.sample = sample
    for (index, action) in actions.enumerated() {
      system.actions[index].expand = { [expand = action.expand] state, buffer, first, limit in
        let start = buffer.pointee
        let next = expand(state, buffer, first, limit)
        guard buffer.pointee.room < start.room, let hash = sample.hash.of(state: state) else { return next }

        let reservoir = StepSample.reservoir(ofAction: index)
        if hash < sample.threshold(of: reservoir) {
          sample.offer(
            Path.Choice(action: index, ordinal: Int(start.ordinals[0])), in: state, hash: hash, to: reservoir)
        }
        return next
      }
    }
    return system
  }

  /// Adapts a state of a variant of this system, which may have other hidden fields such as fault counts. Missing
  /// fields are zero.
  package func state(from words: [UInt64]) -> [UInt64] {
    canonical(Array((words + [UInt64](repeating: 0, count: layout.words)).prefix(layout.words)))
  }
}
