import DistCheckKernel

// These methods set the expected values of quantities. An expectation applies to every scheduler, and a quantity that
// does not meet it is violated. `-D`, `--faults` and `--from` drop these expectations, as they drop expected counts.
extension Model {
  /// Expects that a quantity has exactly this value: `.expects("steps", is: 48/7)`.
  ///
  /// To record that a plausible value is wrong, add `.expects(.violates("steps"))`.
  public func expects(_ quantity: String, is value: Fraction) -> Model { expects(quantity, is: "\(value)") }

  /// Expects that a quantity has exactly this value, which is given as text: a fraction of any length, or `"∞"`.
  public func expects(_ quantity: String, is value: String) -> Model { claiming(quantity, value, value) }

  /// Expects that a quantity is within an interval: `.expects("late", in: 0.497...0.498)`.
  public func expects(_ quantity: String, in range: ClosedRange<Fraction>) -> Model {
    claiming(quantity, "\(range.lowerBound)", "\(range.upperBound)")
  }

  /// Expects that a quantity is at most `limit`.
  public func expects(_ quantity: String, atMost limit: Fraction) -> Model { claiming(quantity, nil, "\(limit)") }

  /// Expects that a quantity is at least `limit`.
  public func expects(_ quantity: String, atLeast limit: Fraction) -> Model { claiming(quantity, "\(limit)", nil) }

  private func claiming(_ quantity: String, _ lower: String?, _ upper: String?) -> Model {
    with { $0.claims.append((quantity, Question.Claim(lower: lower, upper: upper))) }
  }

  package func withoutClaims() -> Model { with { $0.claims = [] } }

  private static func isNumber(_ text: String) -> Bool {
    let digits = text.dropFirst(text.hasPrefix("-") ? 1 : 0)
    let parts = digits.split(maxSplits: 1, omittingEmptySubsequences: false) { $0 == "/" || $0 == "." }
    if digits.contains("/") && parts[1].allSatisfy({ $0 == "0" }) { return false }
    return digits == "∞" || parts.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0.isASCII && $0.isNumber } }
  }

  func addClaims(to system: inout TransitionSystem) throws(SpecificationError) {
    for (name, claim) in claims {
      guard let index = system.quantities.firstIndex(where: { $0.question.name == name }) else {
        throw .noSuchProperty(name)
      }
      if let text = claim.lower, !Self.isNumber(text) {
        throw .formula(name, location, reason: "\"\(text)\" is not a number; write a value such as 48/7, 0.25 or ∞")
      }
      system.quantities[index].question.claims.append(claim)
    }

    let wanted = checked + claims.map(\.0)
    if !checked.isEmpty { system.quantities.removeAll { !wanted.contains($0.question.name) } }

    for quantity in system.quantities where quantity.question.kind == .distribution && !quantity.question.claims.isEmpty
    {
      throw .formula(
        quantity.question.name, quantity.location,
        reason: "a Distribution cannot have a bound, because it has many values; use a Probability with within:")
    }
  }
}

extension QuantityTable {
  func validate(in system: TransitionSystem) throws(SpecificationError) {
    func refusal(_ reason: String) -> SpecificationError { .formula(question.name, location, reason: reason) }

    for name in (reward?.actions ?? []) + (per?.actions ?? [])
    where !system.actions.contains(where: { $0.names.contains(name) }) {
      throw refusal("there is no action \"\(name)\"")
    }
    if system.renumber != nil, (reward?.step ?? per?.step) != nil {
      throw refusal(
        "a reward cannot compare two states that contain a Counter, because counters are renumbered after each step; "
          + "use .steps with the name of an action instead")
    }

    let bound = question.bound.flatMap { Fraction(text: $0) }
    if [.probability, .quantile, .distribution].contains(question.kind), reward != nil {
      if system.isInContinuousTime { throw refusal("counting: cannot be used when actions have rates") }
      if bound == nil { throw refusal("counting: needs a time limit; add within:") }
    }

    guard let bound else { return }
    if question.kind == .quantile {
      if bound <= 0 || bound > 1 { throw refusal("the probability must be above 0 and at most 1, not \(bound)") }
    } else if bound < 0 {
      throw refusal("the time \(bound) is negative")
    } else if !system.isInContinuousTime, bound.denominator != 1 {
      throw refusal("without rates, time is counted in steps, so it must be a whole number, not \(bound)")
    } else if !system.isInContinuousTime, question.kind == .distribution, bound > 10_000 {
      throw refusal("a Distribution can cover at most 10,000 steps")
    }
  }
}
