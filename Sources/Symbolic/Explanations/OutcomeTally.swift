import DistCheckFormulas

/// Counts the outcomes of the conditions in one part of a specification.
protocol OutcomeTally {
  var cleared: Self { get }

  /// The conditions that always had the same outcome in this tally, but had another outcome in `other`.
  func constants(unlike other: Self, of part: String) -> [Explainer.Constant]

  static func isWorthReporting(_ constant: Explainer.Constant) -> Bool
}

/// Counts the conditions of a guard, which are the operands of `&&`. If the guard is false, the last evaluated
/// condition was false.
struct GuardTally: OutcomeTally {
  var counts: [Conjunct: (evaluated: Int, failed: Int)] = [:]

  var cleared: GuardTally { GuardTally(counts: counts.mapValues { _ in (0, 0) }) }

  mutating func add(_ conditions: [Conjunct], isEnabled: Bool) {
    for condition in conditions {
      // Conditions in the effect are not part of the guard.
      if isEnabled && counts[condition] == nil { continue }
      counts[condition, default: (0, 0)].evaluated += 1
    }
    if !isEnabled, let last = conditions.last { counts[last]!.failed += 1 }
  }

  func constants(unlike other: GuardTally, of part: String) -> [Explainer.Constant] {
    other.counts.keys.sorted { $0.range.lowerBound < $1.range.lowerBound }.compactMap { condition in
      let there = other.counts[condition]!
      let here = counts[condition] ?? (0, 0)
      let outcome: Explainer.Constant.Outcome
      if here.evaluated == 0 {
        outcome = .neverEvaluated
      } else if here.failed == 0 && there.failed > 0 {
        outcome = .alwaysTrue
      } else if here.failed == here.evaluated && there.failed < there.evaluated {
        outcome = .alwaysFalse
      } else {
        return nil
      }
      return Explainer.Constant(line: condition.line, condition: condition.text, outcome: outcome, part: part)
    }
  }

  /// A condition that is never evaluated is not reported, because the cause is an earlier condition that is never true.
  static func isWorthReporting(_ constant: Explainer.Constant) -> Bool { constant.outcome != .neverEvaluated }
}

/// Counts the alternatives of an invariant, which are the operands of `||`. The invariant as a whole is expected to be
/// true, so it is not counted. If an alternative is evaluated right after the previous one, the previous one was false.
struct AlternativeTally: OutcomeTally {
  private struct Count {
    /// How often each of the alternative's Boolean values was evaluated, keyed by source position.
    var evaluated: [SourcePosition: Int] = [:]
    var passedOn = 0
  }

  private let source: SpecificationSource
  private var counts: [SpecificationSource.Alternative: Count] = [:]
  private var known: [SourcePosition: SpecificationSource.Alternative?] = [:]

  init(source: SpecificationSource) { self.source = source }

  var cleared: AlternativeTally { AlternativeTally(source: source) }

  mutating func add(_ truths: [SourcePosition]) {
    var last: SpecificationSource.Alternative?
    for position in truths {
      let alternative = alternative(at: position)
      if let last, let alternative, last.next == alternative.range.lowerBound { counts[last]!.passedOn += 1 }
      if let alternative { counts[alternative, default: Count()].evaluated[position, default: 0] += 1 }
      last = alternative
    }
  }

  private mutating func alternative(at position: SourcePosition) -> SpecificationSource.Alternative? {
    if let alternative = known[position] { return alternative }
    let alternative = source.alternative(at: position)
    known[position] = .some(alternative)
    return alternative
  }

  /// Whether an alternative was false every time it was evaluated.
  private func isFalse(_ alternative: SpecificationSource.Alternative) -> Bool {
    guard let count = counts[alternative] else { return false }
    return count.passedOn > 0 && count.evaluated.values.allSatisfy { $0 == count.passedOn }
  }

  func constants(unlike other: AlternativeTally, of part: String) -> [Explainer.Constant] {
    other.counts.keys.sorted { $0.range.lowerBound < $1.range.lowerBound }.compactMap { alternative in
      let outcome: Explainer.Constant.Outcome
      if counts[alternative] == nil {
        outcome = .neverEvaluated
      } else if isFalse(alternative) && !other.isFalse(alternative) {
        outcome = .alwaysFalse
      } else {
        return nil
      }
      return Explainer.Constant(line: alternative.line, condition: alternative.text, outcome: outcome, part: part)
    }
  }

  static func isWorthReporting(_ constant: Explainer.Constant) -> Bool { true }
}
