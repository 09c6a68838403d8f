/// Which steps of a system commute, and which enable others. A reduced search relies on this relation.
///
/// A step is one instance of an action, or several instances together. Steps are numbered across all actions. The
/// engine does not analyse their dependencies itself, but relies on this relation. So the sets must include every
/// dependency that cannot be ruled out.
package struct StepRelation: Sendable {
  /// A set of steps.
  package struct Steps: Equatable, Sendable {
    package private(set) var words: [UInt64]

    /// Creates an empty set, or with `all` a full one, for a system that has `count` steps.
    package init(of count: Int, all: Bool = false) {
      words = Array(repeating: 0, count: max(1, (count + 63) / 64))
      if all { for step in 0..<count { insert(step) } }
    }

    init(words: [UInt64]) { self.words = words }

    package mutating func insert(_ step: Int) { words[step / 64] |= 1 << UInt64(step % 64) }
    package func contains(_ step: Int) -> Bool { words[step / 64] >> UInt64(step % 64) & 1 == 1 }
    package mutating func formUnion(_ other: Steps) {
      for index in words.indices { words[index] |= other.words[index] }
    }
    package var count: Int { words.reduce(0) { $0 + $1.nonzeroBitCount } }
  }

  /// The steps of one action.
  package struct Action: Sendable {
    package var first: Int
    package var division: Division

    package init(first: Int, _ division: Division) {
      self.first = first
      self.division = division
    }
  }

  /// How the instances of an action are divided into steps.
  package enum Division: Sendable {
    /// All instances together form one step.
    case none
    /// Each instance is one step, in the order of the ordinals.
    case instances
    /// The instances of one kind form a step. The function gives the kind, counted from 0, for a state and an ordinal.
    case kinds(@Sendable (UnsafeRawPointer, Int) -> Int)
  }

  /// A necessary condition for a step to be enabled, as a truth table over some bits of the state.
  package struct Condition: Sendable {
    /// Adjacent bits in one word of a state.
    package struct Bits: Equatable, Sendable {
      package var word: Int
      package var first: Int
      package var count: Int

      package init(word: Int, first: Int, count: Int) {
        self.word = word
        self.first = first
        self.count = count
      }
    }

    package var bits: [Bits]
    /// The truth table, indexed by the number that the bits form. The first bits are the least significant.
    package var values: [Bool]
    /// The steps that can make the condition true.
    package var enablers: Steps

    package init(bits: [Bits], values: [Bool], enablers: Steps) {
      self.bits = bits
      self.values = values
      self.enablers = enablers
    }
  }

  /// The parts of the specification for which some branch of the derived formula was not validated against the compiled
  /// code.
  package var unvalidatedParts: [String] = []
  package var actions: [Action]
  /// For each step, the steps that have to be explored together with it in a state in which it is enabled.
  ///
  /// These include the steps that do not commute with it: in some state in which both are enabled, one of them disables
  /// the other, fails, or leads to a different state if it comes second. If the step can make a violated property hold
  /// again, they also include the steps that can violate that property.
  package var conflicts: [Steps]
  /// For each step, the steps that can enable it.
  package var enablers: [Steps]
  package var conditions: [Condition]
  /// For each step, the indices of its necessary conditions. If any of them is false, all instances of the step are
  /// disabled and raise no evaluation error.
  package var guards: [[Int]]
  /// The steps that consist of several instances.
  package var groups: Steps
  /// The bytes that each part of the specification reads, according to its formulas. If this is nil, a reduced search
  /// erases nothing.
  package var accesses: StateAccesses?

  package init(actions: [Action], count: Int) {
    self.actions = actions
    conflicts = Array(repeating: Steps(of: count, all: true), count: count)
    enablers = conflicts
    conditions = []
    guards = Array(repeating: [], count: count)
    groups = Steps(of: count, all: true)
  }

  package var count: Int { conflicts.count }
}

extension StepRelation.Condition {
  package func index(in state: UnsafePointer<UInt64>) -> Int {
    var index = 0
    var shift = 0
    for run in bits {
      let mask: UInt64 = 1 << UInt64(run.count) - 1
      let value: UInt64 = state[run.word] >> UInt64(run.first) & mask
      index |= Int(value) << shift
      shift += run.count
    }
    return index
  }

  package func isTrue(of state: UnsafePointer<UInt64>) -> Bool { values[index(in: state)] }
}
