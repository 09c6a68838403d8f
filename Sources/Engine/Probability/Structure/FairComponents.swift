/// The choices that a fair scheduler must not postpone forever.
package struct FairChoices: Sendable {
  /// For each choice, the fairness condition that it belongs to, or -1. A condition is enabled in any state that has
  /// one of its choices.
  package var conditions: [Int32]
  /// For each condition, whether it is strong. A strong condition must be taken if it is enabled infinitely often, and
  /// a weak one only if it stays enabled.
  package var isStrong: [Bool]

  package init(conditions: [Int32], isStrong: [Bool]) {
    self.conditions = conditions
    self.isStrong = isStrong
  }

  /// For each state, whether a fair scheduler can stay forever in an end component that contains the state and no goal
  /// state.
  ///
  /// Taking all choices of a component in turn is the fairest way to stay in it. If that still misses a condition, the
  /// states that enable the condition are removed (de Alfaro, Formal Verification of Probabilistic Systems, 1997).
  func canStay(_ attractors: Attractors, avoiding goal: [Bool]) -> [Bool] {
    let model = attractors.model
    var isOut = goal
    while true {
      let components = EndComponents(attractors) { !isOut[Int(attractors.owners[$0])] }
      let all = components.members
      var isSettled = true
      for members in (0..<components.count).map({ all[$0].map { Int($0) } }) {
        var taken: Set<Int32> = []
        var enabling: [Int32: Set<Int>] = [:]
        for state in members {
          for choice in model.choices(of: state) where conditions[choice] >= 0 {
            enabling[conditions[choice], default: []].insert(state)
            if components.isInside[choice] { taken.insert(conditions[choice]) }
          }
        }

        for (condition, states) in enabling where !taken.contains(condition) {
          guard isStrong[Int(condition)] || states.count == members.count else { continue }
          for state in states { isOut[state] = true }
          isSettled = false
        }
      }

      if isSettled { return components.ofState.map { $0 >= 0 } }
    }
  }
}
