extension StepRelation {
  /// A `StepRelation` in a form that can be cached on disk. It cannot represent `Division.kinds`, which holds a
  /// closure.
  package struct Stored: Codable {
    fileprivate struct Condition: Codable {
      /// The word, the first bit and the length of each run of bits.
      var bits: [[Int]]
      var values: [Bool]
      var enablers: [UInt64]
    }

    fileprivate var unvalidatedParts: [String]
    fileprivate var firstSteps: [Int]
    fileprivate var isDivided: [Bool]
    fileprivate var conflicts: [[UInt64]]
    fileprivate var enablers: [[UInt64]]
    fileprivate var conditions: [Condition]
    fileprivate var guards: [[Int]]
    fileprivate var groups: [UInt64]
    fileprivate var accesses: StateAccesses?

    package init(_ relation: StepRelation) {
      unvalidatedParts = relation.unvalidatedParts
      guards = relation.guards
      accesses = relation.accesses
      firstSteps = relation.actions.map(\.first)
      isDivided = relation.actions.map { action in
        switch action.division {
        case .none: false
        case .instances: true
        case .kinds: preconditionFailure("a step relation that contains a closure cannot be cached")
        }
      }
      conflicts = relation.conflicts.map(\.words)
      enablers = relation.enablers.map(\.words)
      conditions = relation.conditions.map {
        Condition(bits: $0.bits.map { [$0.word, $0.first, $0.count] }, values: $0.values, enablers: $0.enablers.words)
      }
      groups = relation.groups.words
    }
  }

  package init(_ stored: Stored) {
    self.init(
      actions: zip(stored.firstSteps, stored.isDivided).map { Action(first: $0, $1 ? .instances : .none) }, count: 0)
    unvalidatedParts = stored.unvalidatedParts
    guards = stored.guards
    accesses = stored.accesses
    conflicts = stored.conflicts.map(Steps.init(words:))
    enablers = stored.enablers.map(Steps.init(words:))
    conditions = stored.conditions.map {
      Condition(
        bits: $0.bits.map { Condition.Bits(word: $0[0], first: $0[1], count: $0[2]) }, values: $0.values,
        enablers: Steps(words: $0.enablers))
    }
    groups = Steps(words: stored.groups)
  }
}
