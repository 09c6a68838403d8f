import DistCheckKernel
import DistCheckProbability

/// The value of one quantity under the scheduler that minimises or maximises it.
///
/// Nothing is known about what follows an unexplored state. So the lower bound assumes the worst case there, and the
/// upper bound the best case.
struct Answer: Sendable {
  /// The value or, for a distribution, one value for each time. Empty if the question has no answer.
  var values: [Enclosure] = []
  var refusal: String?
  /// Whether unexplored states have widened the interval.
  var isWidened = false
  /// Whether only bounds are known, because the probability of the `given:` condition depends on the scheduler.
  var isBoundedByCondition = false
  /// The solver's solution, which includes the scheduler. Nil if the scheduler is not known.
  var solution: Solver.Solution?
  /// The states in which a fair run can stay without reaching the goal.
  var traps: [Bool]?

  let loaded: LoadedModel
  let question: Question
  let labels: LoadedModel.Labels
  private let optimum: Optimum
  private(set) var solver: Solver

  init(_ question: Question, _ labels: LoadedModel.Labels, _ optimum: Optimum, in loaded: LoadedModel, _ effort: Effort)
  {
    self.question = question
    self.labels = labels
    self.optimum = optimum
    self.loaded = loaded
    solver = loaded.solver
    solver.effort = effort
    if loaded.hasExtremeWeight {
      refusal = "a step has a probability or rate below 1e-45; spread its random choices over several steps"
    } else if loaded.allMarks.contains(.instantaneous) && question.bound != nil {
      refusal = "a time bound or a quantile needs a rate on every action"
    } else if loaded.allMarks.contains(.idle) && question.kind == .sum && question.bound == nil && labels.goal == nil {
      refusal =
        "the total is ambiguous, because a run may either stop or continue when only faults are enabled; add a goal"
    } else {
      do { try solve() } catch { refusal = Self.reason(error) }
    }
  }

  private static func reason(_ refusal: Solver.Refusal) -> String {
    switch refusal {
    case .impossibleCondition: "no run reaches the `given:` condition"
    case .undefinedRatio:
      "the average is undefined: its denominator (`per:`, or time by default) is negative or may stop growing"
    case .mixedSigns:
      """
      rewards of both signs are supported only for a finite sum in a model without nondeterminism; compute the \
      positive and negative parts separately
      """
    case .lossesBesideMisses: "negative rewards are not supported if some schedulers can miss the goal"
    case .choicesInContinuousTime: "a time bound needs a rate on every action"
    case .conditionalLosses:
      "a conditional mean (`given:`) does not support negative values; use one quantity for gains and one for losses"
    case .uncertainGoal:
      "the value at the goal is undefined, because the goal is not reached with probability 1"
    }
  }

  private var bound: Rational { question.bound.flatMap { Rational($0) } ?? 0 }
  /// The bound, if it is a number of steps.
  private var steps: Int { question.bound.flatMap { Int($0) } ?? 0 }
  private var fairness: FairChoices? { loaded.hasChoices ? loaded.fairness : nil }
  /// Whether a sum is infinite only because a fair scheduler may wait as long as it likes.
  var isOnlyDelayed: Bool { question.kind == .sum && fairness.map { solver.isSure(goal, fairness: $0) } == true }
  /// Whether the model has states whose successors were not explored.
  var isCut: Bool { !loaded.allMarks.isDisjoint(with: LoadedModel.unknown) }

  /// For a sum without a goal, the goal states are those in which the system stops.
  var goal: [Bool] { labels.goal ?? loaded.has(.stopped) }
  private var goalOrUnknown: [Bool] { zip(goal, loaded.has(LoadedModel.unknown)).map { $0 || $1 } }

  var times: [Fraction] {
    let limit = question.bound.flatMap { Fraction(text: $0) } ?? 0
    return Question.times(upTo: loaded.isContinuous ? limit : Fraction(steps), isContinuous: loaded.isContinuous)
  }

  private mutating func solve() throws(Solver.Refusal) {
    switch question.kind {
    case .probability where labels.condition != nil:
      isWidened = isCut
      values = [
        isCut ? Enclosure(lower: 0, upper: 1) : try solver.probability(of: goal, given: labels.condition ?? [], optimum)
      ]
    case .probability, .almostSurely, .distribution:
      // Compute the upper bound first, which treats unexplored states as goal states. Only the scheduler from the last
      // computation is kept, and it should be the one for the real goal.
      let upper = isCut ? try probabilities(of: goalOrUnknown) : nil
      values = try probabilities(of: goal)
      if let upper { values = zip(values, upper).map { between($0, $1) } }
    case .quantile:
      let value = try quantile(goal)
      values = [isCut ? between(try quantile(goalOrUnknown), value) : value]
    case .sum where labels.condition != nil, .value where labels.condition != nil: values = [try conditionalMean()]
    case .sum where question.bound == nil: values = [try sum()]
    case .sum, .value: values = [try bounded()]
    case .longRun: values = [try longRun()]
    }
  }

  private mutating func between(_ lower: Enclosure, _ upper: Enclosure) -> Enclosure {
    if lower == upper { return lower }
    isWidened = true
    return Enclosure(lower: lower.lower, upper: upper.upper)
  }

  private mutating func probabilities(of goal: [Bool]) throws(Solver.Refusal) -> [Enclosure] {
    guard question.bound != nil else {
      if let fairness, optimum == .least {
        (solution, traps) = solver.leastProbability(of: goal, fairness: fairness)
      } else {
        solution = solver.probability(of: goal, optimum)
      }
      return solution.map { [$0.value] } ?? []
    }

    if loaded.isContinuous {
      let wanted = question.kind == .distribution ? times.map { Rational($0.numerator, $0.denominator) } : [bound]
      return wanted.map(try solver.distribution(ofTimeTo: goal, optimum))
    }

    if question.kind != .distribution && labels.reward == nil {
      return [solver.probability(of: goal, withinSteps: steps, optimum)]
    }
    let found =
      labels.reward.map { solver.distribution(ofChoices: $0, to: goal, upTo: steps, optimum) ?? [] }
      ?? solver.distribution(ofStepsTo: goal, upTo: steps, optimum)
    // If the solver was stopped, the last probability is a lower bound for all later steps.
    let rest = Enclosure(lower: found.last?.lower ?? 0, upper: 1)
    return (question.kind == .distribution ? 0...steps : steps...steps).map { $0 < found.count ? found[$0] : rest }
  }

  private func quantile(_ goal: [Bool]) throws(Solver.Refusal) -> Enclosure {
    loaded.isContinuous
      ? try solver.quantile(bound, ofTimeTo: goal, optimum)
      : solver.quantile(bound, ofChoices: labels.reward, to: goal, optimum)
  }

  private var reward: Rewards {
    loaded.reward(labels.reward ?? loaded.time, butIn: LoadedModel.unknown, NumberTable.zero)
  }

  /// Bounds a sum of rewards over the whole model, given the bounds for its explored part.
  private mutating func atLeast(_ part: Enclosure, of rewards: Rewards) -> Enclosure {
    isWidened = true
    return Enclosure(lower: rewards.hasLosses ? -.infinity : part.lower, upper: .infinity)
  }

  private mutating func sum() throws(Solver.Refusal) -> Enclosure {
    let reward = reward
    let whole = try solver.expected(reward, until: goal, optimum, fairness: fairness)
    solution = whole
    guard isCut else { return whole.value }
    let part = try solver.expected(reward, until: goalOrUnknown, optimum, fairness: fairness).value
    return reward.hasLosses && part != whole.value ? atLeast(part, of: reward) : between(part, whole.value)
  }

  private mutating func conditionalMean() throws(Solver.Refusal) -> Enclosure {
    if isCut {
      return atLeast(Enclosure(0), of: labels.values ?? labels.steps.flatMap { $0.hasLosses ? $0 : nil } ?? reward)
    }
    let mean = ConditionalMean(solver, until: goal, given: labels.condition ?? [], fairness: fairness)
    let value = try mean.value(of: labels.values.map { .value($0) } ?? .sum(reward, steps: labels.steps), optimum)
    isBoundedByCondition = mean.dependsOnScheduler && !value.isNarrow(2 * solver.effort.precision)
    return value
  }

  /// Solves a time-bounded sum, a value at a given time, or a value in a goal state.
  private mutating func bounded() throws(Solver.Refusal) -> Enclosure {
    let unknown = loaded.has(LoadedModel.unknown)
    guard var values = labels.values else {
      let value =
        loaded.isContinuous
        ? try solver.expected(reward, until: bound, optimum) : try solver.expected(reward, withinSteps: steps, optimum)
      return try mayLeave(unknown) ? atLeast(value, of: reward) : value
    }

    if question.bound == nil {
      let beforeGoal = zip(goal, unknown).map { !$0 && $1 }
      for state in beforeGoal.indices where beforeGoal[state] { values.indices[state] = NumberTable.zero }
      let found = try solver.expected(values, in: goalOrUnknown, optimum, fairness: fairness)
      solution = found
      return isCut && solver.probability(of: goal, .least).value != Enclosure(1)
        ? atLeast(found.value, of: values) : found.value
    }

    for state in unknown.indices where unknown[state] { values.indices[state] = NumberTable.zero }
    let value =
      loaded.isContinuous
      ? try solver.expected(values, at: bound, optimum) : try solver.expected(values, afterSteps: steps, optimum)
    return try mayLeave(unknown) ? atLeast(value, of: values) : value
  }

  /// Whether a run can reach an unexplored state within the bound.
  private func mayLeave(_ unknown: [Bool]) throws(Solver.Refusal) -> Bool {
    guard isCut else { return false }
    if loaded.isContinuous { return try solver.probability(of: unknown, within: bound, .greatest) != Enclosure(0) }
    return solver.canReach(unknown, withinSteps: steps)
  }

  private mutating func longRun() throws(Solver.Refusal) -> Enclosure {
    let per = loaded.reward(labels.per ?? loaded.time, butIn: LoadedModel.unknown, NumberTable.one)
    let value = try solver.average(of: reward, per: per, optimum)
    if question.isShare, !isCut {
      let rest = Rewards(of: zip(per.indices, reward.indices).map { $0 != $1 })
      return try value.refined { () throws(Solver.Refusal) in try solver.average(of: rest, per: per, optimum.opposite) }
    }

    guard isCut else { return value }
    guard question.isShare else { return atLeast(value, of: reward) }
    return between(
      value,
      try solver.average(of: loaded.reward(reward, butIn: LoadedModel.unknown, NumberTable.one), per: per, optimum))
  }
}
