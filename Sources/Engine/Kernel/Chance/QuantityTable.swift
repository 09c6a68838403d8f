/// A quantity without the code of the specification, as the command gets it to solve.
package struct Question: Codable, Equatable, Sendable {
  package enum Kind: String, Codable, Sendable {
    /// Of reaching the goal: ever, within the bound, or given the condition.
    case probability
    case almostSurely = "almost-surely"
    /// The expected sum of the reward: until the goal, within the bound, or else until the system stops.
    case sum
    /// The expected value in the first state of the goal, or at the bound.
    case value
    case longRun = "long-run"
    /// The least time within which the goal has the probability `bound`.
    case quantile
    /// The probability of the goal within each time up to the bound.
    case distribution
  }

  /// Limits that the quantity has to keep under every scheduler. They are texts, since they can have any length.
  package struct Claim: Codable, Equatable, Sendable {
    package var lower: String?
    package var upper: String?

    package init(lower: String?, upper: String?) { (self.lower, self.upper) = (lower, upper) }

    /// `is 1/3`, `is at most 1/100`
    package var phrase: String {
      guard let lower else { return "is at most \(upper ?? "")" }
      return upper.map { $0 == lower ? "is \($0)" : "is from \(lower) to \($0)" } ?? "is at least \(lower)"
    }
  }

  package enum Scheduler: String, Codable, Sendable, CaseIterable { case least, greatest }

  package var name: String
  package var line: Int
  package var kind: Kind
  /// As text.
  package var bound: String?
  /// Whether it is a share of time, and so at most 1.
  package var isShare = false
  /// Whether code of the specification gives its amounts, so that states which were not seen may have negative ones.
  package var mayBeNegative = false
  package var schedulers = Scheduler.allCases
  package var claims: [Claim] = []

  package init(_ name: String, line: Int, _ kind: Kind, bound: Fraction? = nil) {
    (self.name, self.line, self.kind, self.bound) = (name, line, kind, bound?.description)
  }

  /// Whether the fairness of actions restricts its schedulers.
  package func heedsFairness(hasCondition: Bool) -> Bool {
    kind == .almostSurely || bound == nil && (kind == .sum || kind == .value || kind == .probability && !hasCondition)
  }

  /// The times at which a distribution is given: each step up to the bound, or 21 times in continuous time.
  package static func times(upTo bound: Fraction, isContinuous: Bool) -> [Fraction] {
    isContinuous ? (0...20).map { bound * Fraction($0, 20) } : (0...bound.numerator).map { Fraction($0) }
  }
}

/// The rewards that a run earns in states and by steps.
package struct RewardTable {
  /// For each unit of time in a state.
  package var state: ((UnsafeRawPointer) -> Fraction)?
  package var step: ((_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Fraction)?
  /// Each step of these earns 1.
  package var actions: [String] = []
  /// Whether it is 1 for each unit of time, and nothing else.
  package var isTime = false
  package var mayBeNegative = false

  package init() {}

  /// By action, how often it is named.
  package func counts(of all: [ActionTable]) -> [Int] {
    // A reward that names a thread's action and the shared name still counts the step once.
    all.map { action in action.names.map { name in actions.count { $0 == name } }.max() ?? 0 }
  }
}

/// One quantity of a specification.
package struct QuantityTable {
  package var question: Question
  package var location: SourceLocation
  package var goal: ((UnsafeRawPointer) -> Bool)?
  package var condition: ((UnsafeRawPointer) -> Bool)?
  package var value: ((UnsafeRawPointer) -> Fraction)?
  /// The reward that is summed or averaged, or that a bound counts instead of time.
  package var reward: RewardTable?
  package var per: RewardTable?

  package init(_ question: Question, at location: SourceLocation) {
    (self.question, self.location) = (question, location)
  }
}

extension TransitionSystem {
  /// Whether its effects can draw, or its actions have rates.
  package var hasChance: Bool { actions.contains { $0.outcomes != nil } }

  package var isInContinuousTime: Bool { actions.contains { $0.rate != nil } }

  /// By action, whether a scheduler may leave its faults out, although nothing else is enabled.
  package var avoidableFaults: [Bool] {
    actions.map { $0.rate == nil && $0.fault != nil && $0.fairness.strength == nil }
  }
}
