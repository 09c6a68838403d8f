import DistCheckKernel

extension Lasso {
  /// The shortest lasso contained in this one: a loop between two positions with the same state, and a stem without
  /// detours. Even the shortest lasso in the product of the system and the automaton can be longer than necessary,
  /// because the automaton may need another iteration of the loop to return to the same automaton state.
  ///
  /// Each candidate is checked directly against the formula and the fairness conditions. At most a few hundred are
  /// tried, and none once the search is stopped.
  func shortened(
    violating property: TemporalProperty, of system: TransitionSystem, _ conditions: FairnessConditions,
    _ control: UnsafeMutablePointer<SearchControl>
  ) -> Lasso {
    guard let check = try? LassoCheck(self, of: system, conditions, control: control) else { return self }
    let packing = system.packing
    let states = check.states.map { packing.pack($0) }
    guard states.count <= 200 else { return self }

    var candidates: [Lasso] = []
    for end in states.indices {
      for start in 0...end where states[start] == states[end] {
        // Follow the path to the start of the loop, skipping detours: leave each state from its last occurrence.
        var stem: [Path.Choice] = []
        var position = 0
        while true {
          position = states[...start].lastIndex(of: states[position])!
          if position == start { break }
          stem.append(path.choices[position])
          position += 1
        }
        let choices = stem + path.choices[start..<end]
        guard choices.count < path.choices.count else { continue }
        candidates.append(Lasso(path: Path(initial: path.initial, choices: choices), loop: stem.count))
      }
    }

    candidates.sort { ($0.path.choices.count, -$0.loop) < ($1.path.choices.count, -$1.loop) }
    for candidate in candidates.prefix(400) where !control.pointee.isStopped {
      if let check = try? LassoCheck(candidate, of: system, conditions, control: control), check.isFair,
        check.violates(property)
      {
        return candidate
      }
    }
    return self
  }
}
