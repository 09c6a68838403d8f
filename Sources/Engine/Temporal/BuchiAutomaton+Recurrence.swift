extension BuchiAutomaton {
  /// The recurring part of the automaton: the components in which a run can stay and accept, entered at any position.
  /// The part of a run before that is ignored, so the result accepts every word that this automaton accepts, and
  /// possibly more.
  ///
  /// A search with the whole automaton also pairs the omitted automaton states with every system state that a run
  /// visits while in them. If the smaller automaton accepts nothing, the search can skip those pairs.
  ///
  /// An accepting run sees each mark infinitely often. So it is enough to enter where a transition with the rarest mark
  /// can be taken, because every accepting cycle of a product has such a node.
  ///
  /// - Parameter entryAtoms: The atoms that entries may test.
  /// - Returns: Nil if the recurring part would accept every word.
  package func recurring(entryAtoms: UInt64 = .max) -> BuchiAutomaton? {
    let components = AutomatonComponents(states)
    let kept = states.indices.filter { components.isAccepting(components.of[$0], allMarks) }
    let acceptsAll = kept.contains { state in
      states[state].contains { $0.target == state && $0.cube == .all && $0.marks == allMarks }
    }
    if acceptsAll { return nil }

    var numbers = [Int](repeating: -1, count: states.count)
    for (number, state) in kept.enumerated() { numbers[state] = number }
    var result = self
    result.states = kept.map { state in
      states[state].filter { components.of[$0.target] == components.of[state] }.map {
        $0.leading(to: numbers[$0.target])
      }
    }

    let transitions = result.states.joined()
    func frequency(_ mark: UInt64) -> Int { transitions.count { $0.marks & mark != 0 } }
    let rarest = (0..<markCount).map { 1 << UInt64($0) }.min { frequency($0) < frequency($1) } ?? 0
    result.entries = kept.indices.flatMap { state in
      result.states[state].filter { $0.marks & rarest == rarest }.map {
        Entry(state: state, positive: $0.positive & entryAtoms, negative: $0.negative & entryAtoms)
      }
    }
    result.entersAnywhere = true
    return result
  }

  /// Whether a product search can start from every system state, regardless of the path that leads to it.
  package var pairsAll: Bool { entersAnywhere || readsEveryWord }

  /// Whether the automaton has a single state, and can read every word from its first letter.
  package var readsEveryWord: Bool { isTotal && entries.contains { $0.cube == .all } }

  /// Whether there is a single state, with a transition to itself for every letter. Only the marks then distinguish
  /// words.
  package var isTotal: Bool { states.count == 1 && Cube.all.isCovered(by: states[0].map(\.cube)) }
}
