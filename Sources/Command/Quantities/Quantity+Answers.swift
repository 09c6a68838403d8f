import DistCheckKernel
import DistCheckProbability
import DistCheckReporting

extension Quantity {
  /// Combines the minimum and maximum of a quantity, and checks them against its expected value or bounds.
  ///
  /// - Parameter limit: A description of the limit that stopped the search or the solver.
  init(_ question: Question, _ answers: [Answer], _ effort: Effort, limit: String?) {
    self.init(question)
    let least = answers[0]
    let greatest = answers[answers.count - 1]
    let loaded = least.loaded
    let all = answers.flatMap(\.values)
    hasChoices = loaded.hasChoices
    assumesFairness =
      hasChoices && loaded.fairness != nil && question.dependsOnFairness(hasCondition: least.labels.condition != nil)
    digits = max(7, min(16, Int(-_log10(effort.precision).rounded(.down)) + 1))

    verdict = .inconclusive
    if let refusal = least.refusal ?? greatest.refusal {
      notes = [loaded.allMarks.contains(.unexplored) ? limit ?? refusal : refusal]
      return
    }

    let ranges = zip(least.values, greatest.values).map { Range(least: Interval($0), greatest: Interval($1)) }
    if question.kind == .distribution {
      points = zip(least.times, ranges).map { Point(time: $0, probability: $1) }
    } else {
      value = ranges[0]
    }

    // Each bound may be off by the precision, so the interval may be twice that wide.
    let isNarrow = all.allSatisfy { $0.isNarrow(2 * effort.precision) }
    let isWidened = answers.contains(where: \.isWidened)
    if all.contains(where: \.isInfinite), greatest.isOnlyDelayed {
      notes.append("there is no upper bound: fairness ensures that the goal is reached, but not how soon")
    } else if all.contains(where: \.isInfinite) {
      notes.append(
        reasonForInfinity(isForAll: all.allSatisfy(\.isInfinite), isConditional: least.labels.condition != nil))
    }
    if isWidened && loaded.allMarks.contains(.outside) {
      notes.append(
        "runs can leave the state constraint, so the interval covers every possible continuation of those runs")
    }

    // A scheduler that avoids the unexplored states might do better by entering them.
    let assumesSign =
      question.mayBeNegative && (isWidened || least.isCut && hasChoices && question.bound == nil)
      && all.contains { $0.lower > -.infinity }
    if assumesSign {
      notes.append("the lower bound assumes that no value is negative in the unexplored states")
    }

    if let limit, !isNarrow {
      notes.append("\(limit); showing the interval so far")
    } else if answers.contains(where: \.isBoundedByCondition) {
      notes.append("only bounds are known, since the probability of the `given:` condition depends on the scheduler")
    } else if !isWidened, effort.exactWork > 0, all.contains(where: { $0.exact == nil && !$0.isInfinite }),
      !loaded.isContinuous || question.bound == nil
    {
      notes.append(
        "the exact fraction is expensive to compute, so an interval is shown; use --exact to compute it anyway")
    } else if !isWidened && !isNarrow {
      notes.append("the interval is wider than requested, because of rounding errors")
    }

    let certain = assumesSign ? all.map { Enclosure(lower: -.infinity, upper: $0.upper) } : all
    let judged = question.claims.flatMap { claim in certain.map { claim.isMet(by: $0) } }
    if judged.contains(false) {
      verdict = .violated
    } else if judged.contains(nil) {
      notes.append("the computed interval is too wide to tell whether the expectation is met")
    } else if isNarrow || limit == nil || !judged.isEmpty {
      verdict = .holds
    }
  }

  private func reasonForInfinity(isForAll: Bool, isConditional: Bool) -> String {
    var who = ""
    if hasChoices {
      who = isForAll && question.schedulers != [.greatest] ? " under every scheduler" : " under some scheduler"
    }
    if question.kind == .quantile { return "infinite, since the goal is never reached with that probability\(who)" }

    let ending =
      switch (isConditional, assumesFairness) {
      case (true, true): ", or may take arbitrarily long to reach it"
      case (true, false): ""
      case (false, _): "; use `given:` to exclude such runs"
      }
    return "infinite, since a run may never reach the goal\(who)" + ending
  }
}

extension Quantity.Interval {
  fileprivate init(_ value: Enclosure) {
    var exact = value.exact?.description
    if value.isInfinite { exact = value.lower > 0 ? "∞" : "-∞" }
    self.init(lower: value.lower, upper: value.upper, exact: exact)
    if value.isNearOne { complement = value.complement.lower...value.complement.upper }
  }
}

extension Question.Claim {
  /// Whether the value meets the claim, or nil if the enclosure straddles one of its limits.
  func isMet(by value: Enclosure) -> Bool? {
    let sides = [keepsLower(value), keepsUpper(value)]
    if sides.contains(false) { return false }
    return sides.contains(nil) ? nil : true
  }

  /// Whether the value respects the claim's lower limit, or nil if the enclosure cannot decide that.
  func keepsLower(_ value: Enclosure) -> Bool? {
    guard let lower, lower != "-∞" else { return true }
    guard let limit = Rational(lower) else {
      if value.lower == .infinity { return true }
      return value.upper < .infinity ? false : nil
    }
    if value.isAtLeast(limit) { return true }
    return value.isBelow(limit) ? false : nil
  }

  /// Whether the value respects the claim's upper limit, or nil if the enclosure cannot decide that.
  func keepsUpper(_ value: Enclosure) -> Bool? {
    guard let upper, upper != "∞" else { return true }
    guard let limit = Rational(upper) else {
      if value.upper == -.infinity { return true }
      return value.lower > -.infinity ? false : nil
    }
    if value.isAtMost(limit) { return true }
    return value.isAbove(limit) ? false : nil
  }
}
