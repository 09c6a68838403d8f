import DistCheckFormulas

/// Asks an SMT solver whether two steps depend on each other, when there are too many states to try.
///
/// Each order of the two steps is expressed as a formula over symbolic states: the starting state, the state after one
/// of the steps, and the state after both.
final class StepQueries {
  private let formulas: SystemFormulas
  private let isStopped: () -> Bool
  /// The states after the first step, after the second step, and after both.
  private let afterFirst: StateVariables
  private let afterSecond: StateVariables
  private let afterBoth: StateVariables
  private var steps: [StepKey: Step?] = [:]
  private var claims: [Int: (Term, Term)?] = [:]
  private var answers: [TermShape: Bool] = [:]
  private var budget: Int = StepQueries.maxQueries
  /// The number of further inconclusive queries to tolerate before giving up on the solver.
  private var remainingFailures = 3
  private var isExhausted: Bool { budget < 0 || remainingFailures <= 0 || isStopped() }
  /// The number of queries that were assumed to be satisfiable because they had no answer.
  private(set) var unanswered = 0
  /// The reason for the first unanswered query.
  private(set) var obstacle: String?
  private static let maxQueries: Int = 1_000
  /// In practice, even much smaller queries time out.
  private static let largestShape = 1 << 17

  private struct StepKey: Hashable {
    var action: Int
    var ordinal: Int
    /// The variables of the state before the step.
    var origin: Range<Int>
  }

  private struct Step {
    var isTaken: Term
    var fails: Term
    var successor: [Term]
  }

  /// Returns nil if no solver is available.
  init?(_ formulas: SystemFormulas, isStopped: @escaping () -> Bool) {
    guard formulas.solver.isAvailable else { return nil }
    self.formulas = formulas
    self.isStopped = isStopped
    afterFirst = formulas.newState(named: "first")
    afterSecond = formulas.newState(named: "second")
    afterBoth = formulas.newState(named: "both")
  }

  /// The dependencies between two steps, or nil if there is no answer.
  ///
  /// - Parameters:
  ///   - offsets: The bytes that one of the steps reads or writes.
  ///   - known: Dependencies that a sample has shown, and that need no query.
  func relation(
    _ first: StepProbe.Step, _ second: StepProbe.Step, _ offsets: Set<Int>, known: StepProbe.Relation
  ) -> StepProbe.Relation? {
    if isExhausted { return nil }
    guard let one = step(first, from: formulas.state), let other = step(second, from: formulas.state),
      let otherAfter = step(second, from: afterFirst), let oneAfter = step(first, from: afterSecond)
    else { return nil }

    let terms = formulas.terms
    func all(_ parts: Term...) -> Term { terms.all(parts) }
    func any(_ parts: Term...) -> Term { terms.any(parts) }
    func leads(_ step: Step, to state: StateVariables) -> Term {
      terms.and(step.isTaken, state.isMeant(by: step.successor, at: offsets, terms))
    }

    let toFirst = leads(one, to: afterFirst)
    let toSecond = leads(other, to: afterSecond)
    let throughFirst = leads(otherAfter, to: afterBoth)
    let throughSecond = leads(oneAfter, to: afterBoth)
    let bothFail = all(otherAfter.fails, oneAfter.fails)
    let differs = all(
      toFirst, toSecond,
      any(all(throughFirst, terms.not(throughSecond)), all(terms.not(otherAfter.isTaken), terms.not(bothFail))))
    let saves = any(
      all(one.fails, toSecond, terms.not(oneAfter.fails)), all(other.fails, toFirst, terms.not(otherAfter.fails)))

    func enables(_ leads: Term, _ before: Step, _ after: Step) -> Bool {
      canBe(all(leads, terms.not(any(before.isTaken, before.fails)), any(after.isTaken, after.fails)))
    }
    return StepProbe.Relation(
      conflicts: known.conflicts || canBe(any(differs, saves)),
      firstEnablesSecond: known.firstEnablesSecond || enables(toFirst, other, otherAfter),
      secondEnablesFirst: known.secondEnablesFirst || enables(toSecond, one, oneAfter))
  }

  // MARK: A step and a predicate

  typealias Predicate = (number: Int, holds: (UnsafeRawPointer) -> Bool)

  /// The ways in which a step can change a predicate; nil if there is no answer.
  ///
  /// - Parameters:
  ///   - predicate: The predicate, with a unique number under which its formulas are cached.
  ///   - offsets: The bytes that the step reads or writes, and those that decide the predicate.
  func effect(
    _ number: StepProbe.Step, on predicate: Predicate, _ offsets: Set<Int>
  ) -> StepProbe.Effect? {
    if isExhausted { return nil }
    guard let step = step(number, from: formulas.state), let (before, after) = claim(predicate) else { return nil }
    let terms = formulas.terms
    let leads = terms.and(step.isTaken, afterFirst.isMeant(by: step.successor, at: offsets, terms))
    return StepProbe.Effect(
      makesTrue: canBe(terms.and(leads, terms.and(terms.not(before), after))),
      makesFalse: canBe(terms.and(leads, terms.and(before, terms.not(after)))))
  }

  /// The formulas for a predicate before and after a step, or nil if the predicate cannot be translated.
  private func claim(_ predicate: Predicate) -> (before: Term, after: Term)? {
    if let known = claims[predicate.number] { return known }
    var found: (Term, Term)?
    if let before = try? formulas.holds(predicate.holds, in: formulas.state.bytes),
      let after = try? formulas.holds(predicate.holds, in: afterFirst.bytes)
    {
      found = (before, after)
    }
    claims[predicate.number] = .some(found)
    return found
  }

  /// Whether a term is satisfiable. Also returns true if there is no answer.
  private func canBe(_ term: Term) -> Bool {
    if let value = formulas.terms.value(term) { return value == 1 }
    guard let shape = TermShape(term, formulas.terms, atMost: Self.largestShape) else {
      remainingFailures -= 1
      return giveUp("their formulas are too large")
    }
    if let known = answers[shape] { return known }
    budget -= 1
    if isExhausted { return giveUp("the limit of \(Self.maxQueries) SMT queries was reached") }
    guard let answer = formulas.solver.check(term).isPossible else {
      remainingFailures -= 1
      return giveUp("Z3 timed out")
    }
    answers[shape] = answer
    return answer
  }

  private func giveUp(_ reason: String) -> Bool {
    unanswered += 1
    obstacle = obstacle ?? reason
    return true
  }

  private func step(_ step: StepProbe.Step, from state: StateVariables) -> Step? {
    let key = StepKey(action: step.action, ordinal: step.ordinal, origin: state.variables)
    if let known = steps[key] { return known }
    var result: Step?
    if let found = try? formulas.step(formulas.system.actions[step.action], step.ordinal, from: state.bytes) {
      let terms = formulas.terms
      let fails = found.failures.filter { !$0.isForLackOfRoom }.reduce(terms.isFalse) { terms.or($0, $1.condition) }
      result = Step(isTaken: found.isEnabled, fails: fails, successor: found.successor)
    }
    steps[key] = .some(result)
    return result
  }
}
