// The atoms by which a temporal formula refers to an action, or to some of its instances.
extension ActionTable {
  /// An atom that is true if the guard of some instance is true. It costs no more than evaluating the guards.
  ///
  /// - Parameter arguments: The ordinals of the leading parameters, which must have finite types. The other parameters
  ///   may have any value.
  package func enabledAtom(_ arguments: [Int] = []) -> TemporalProperty.Atom {
    .state { state in contains(arguments, in: state) { firstEnabled(in: state, from: $0, $1) >= 0 } }
  }

  /// An atom that is true if a step takes the action: the step changes the state, and some instance leads from its
  /// source to its target, even if other actions do too (Lamport's ⟨A⟩ over all variables). It costs one expansion of
  /// the action.
  ///
  /// `arguments` holds the ordinals of the leading parameters, as for `enabledAtom`.
  package func takenAtom(_ arguments: [Int] = [], in layout: Layout) -> TemporalProperty.Atom {
    let packing = Packing(layout)
    let transports = layout.networks.map(\.transport)
    return .step { before, after in
      StepMatch.with(packing, transports: transports) { match in
        UnsafeMutableRawPointer(match.before).copyMemory(from: before, byteCount: layout.size)
        UnsafeMutableRawPointer(match.after).copyMemory(from: after, byteCount: layout.size)
        match.begin()
        return match.isChange
          && contains(arguments, in: before) { first, limit in match.isStep(expand, from: before, first, limit) }
      }
    }
  }

  private func contains(
    _ arguments: [Int], in state: UnsafeRawPointer, _ holds: (_ first: Int, _ limit: Int) -> Bool
  ) -> Bool {
    if arguments.isEmpty { return holds(0, .max) }
    switch identity {
    case .ordinals(_, let counts):
      // An ordinal is a mixed-radix number in which the first parameter is the least significant digit.
      var first = 0
      var distance = 1
      for (argument, count) in zip(arguments, counts()) {
        first += argument * distance
        distance *= count
      }
      return stride(from: first, to: instanceCount(state), by: distance).contains { holds($0, $0 + 1) }
    case .bytes(_, let limit, let write):
      return withUnsafeTemporaryAllocation(byteCount: max(8, limit), alignment: 8) { bytes in
        guard let bytes = bytes.baseAddress else { return false }
        // Call `holds` before reading the arguments, because a disabled ordinal may have none.
        let count = instanceCount(state)
        return sequence(first: 0) { ordinal(after: $0, in: state) }.lazy.prefix { $0 < count }.contains { instance in
          holds(instance, instance + 1)
            && arguments.enumerated().allSatisfy { parameter, argument in
              write(state, instance, parameter, bytes) == 8 && bytes.load(as: Int.self) == argument
            }
        }
      }
    }
  }
}
