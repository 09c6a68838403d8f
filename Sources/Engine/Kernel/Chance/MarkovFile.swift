/// The format of the file in which a compiled specification hands its Markov model to the command. The file lives for
/// one check, and has these arrays, in this order:
///
/// - the numbers, each a `Number`;
/// - the initial states, as `Int32`;
/// - by state, its `Marks`; and its first choice, as `UInt32`;
/// - by choice, its first branch, as `UInt32`;
/// - the branches, each its target as `Int32` and its number as `UInt32`;
/// - by choice, its condition of fairness or -1, as `Int32`; and by condition, whether it is strong;
/// - for each quantity: by state, whether it is a goal, whether it meets the condition, and the number of its value; by
///   choice, the numbers of its two rewards. What a quantity does not have is empty, and so is a reward that is time.
///   Under a condition, the first reward has only what time earns, and one more array has by branch what steps earn.
package enum MarkovFile {
  /// A fraction, or the sum or product of two earlier numbers, which would not fit one. The first two are 0 and 1.
  package struct Number: BitwiseCopyable, Equatable {
    package enum Kind: UInt64, BitwiseCopyable { case fraction, sum, product }
    package var first: Int
    package var second: Int
    package var kind: Kind

    package init(_ kind: Kind, _ first: Int, _ second: Int) {
      (self.kind, self.first, self.second) = (kind, first, second)
    }
  }

  /// A state with one of the first three marks has one choice, which leads to itself.
  package struct Marks: OptionSet, BitwiseCopyable, Sendable {
    package let rawValue: UInt8
    package init(rawValue: UInt8) { self.rawValue = rawValue }

    package static let stopped = Marks(rawValue: 1)
    /// Outside the state constraint.
    package static let outside = Marks(rawValue: 2)
    /// A limit has ended the search before it.
    package static let unexplored = Marks(rawValue: 4)
    /// In continuous time: its steps have no rates, and take no time.
    package static let instantaneous = Marks(rawValue: 8)
    /// Only faults are enabled, and none has to happen. So its last choice is to stay.
    package static let idle = Marks(rawValue: 16)
  }
}

/// A path through a Markov model, of which the command wants the trace.
package struct MarkovPath: Codable, Sendable {
  package struct Step: Codable, Sendable {
    /// Among the choices of the state.
    package var choice: Int
    package var target: Int

    package init(choice: Int, target: Int) { (self.choice, self.target) = (choice, target) }
  }

  package var start: Int
  package var steps: [Step]

  package init(start: Int, steps: [Step]) { (self.start, self.steps) = (start, steps) }
}
