extension BuchiAutomaton {
  /// Gives every transition that leaves its component the same marks.
  ///
  /// A run takes such transitions only finitely often, so any marks are correct. The best choice depends on the next
  /// simplification.
  mutating func markBridges(_ marks: UInt64) {
    let components = AutomatonComponents(states)
    for state in states.indices {
      for index in states[state].indices where components.of[states[state][index].target] != components.of[state] {
        states[state][index].marks = marks
      }
    }
  }

  /// Minimises the number of acceptance marks, and removes all marks from components that are not accepting.
  ///
  /// Within a component, a mark is redundant if all transitions have it, or if every transition with some other mark
  /// has it too. Components can reuse the same mark numbers, because a run ends up in only one of them.
  mutating func reduceMarks() {
    let components = AutomatonComponents(states)
    let all = allMarks
    let numbers = 0..<components.count
    let needed: [[UInt64]] = numbers.map { components.isAccepting($0, all) ? neededMarks($0, components) : [] }
    let isRejecting = numbers.contains { components.isCyclic[$0] && !components.isAccepting($0, all) }
    markCount = max(needed.map(\.count).max() ?? 0, isRejecting ? 1 : 0)

    for state in states.indices {
      let component = components.of[state]
      let bits = needed[component]
      for index in states[state].indices {
        let transition = states[state][index]
        guard components.of[transition.target] == component, components.isAccepting(component, all) else {
          states[state][index].marks = 0
          continue
        }
        var marks = allMarks & ~Self.mask(bits.count)
        for (number, bit) in bits.enumerated() where transition.marks & bit != 0 { marks |= 1 << UInt64(number) }
        states[state][index].marks = marks
      }
    }
  }

  private func neededMarks(_ component: Int, _ components: AutomatonComponents) -> [UInt64] {
    var kinds: Set<UInt64> = []
    for state in states.indices where components.of[state] == component {
      for transition in states[state] where components.of[transition.target] == component {
        kinds.insert(transition.marks)
      }
    }

    var needed = (0..<markCount).map { 1 << UInt64($0) as UInt64 }
    needed.removeAll { bit in kinds.allSatisfy { $0 & bit != 0 } }
    for bit in needed {
      let isImplied = needed.contains { other in
        other != bit && kinds.allSatisfy { $0 & other == 0 || $0 & bit != 0 }
      }
      if isImplied { needed.removeAll { $0 == bit } }
    }
    return needed
  }
}
