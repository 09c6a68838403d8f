/// How precise an answer should be, and how much work it may take.
///
/// Work is counted in operations, not in seconds, so that an answer does not depend on the machine.
package struct Effort: Sendable {
  /// The widest acceptable interval, as a fraction of its value.
  package var precision = 1e-6
  /// The work to spend on an exact fraction before settling for an interval.
  package var exactWork = 200_000_000
  /// The work budget for the iterative method's first turn. Iteration and elimination take turns on a strongly
  /// connected component until one of them has solved it, and the budget doubles with every turn. Tests set it to
  /// favour one method.
  package var iterationWork: Int = 40_000
  /// The work budget for the elimination method's first turn. Like `iterationWork`, it doubles with every turn.
  package var eliminationWork: Int = 20_000
  package var maxBranches = 50_000_000
  /// Uniformisation is always used if it needs no more than this number of steps.
  package var fewestStiffSteps: Double = 1000
  package var threads: Int = 1
  /// Called periodically. Once it returns true, every answer is the interval found so far.
  package var isStopped: @Sendable () -> Bool = { false }

  package init() {}
}

/// The remaining work budget of one solver attempt.
struct Budget {
  struct Spent: Error {}

  private var rest: Int
  private var untilStopCheck = 0
  private let isStopped: () -> Bool

  init(_ work: Int, _ effort: Effort) {
    rest = work
    isStopped = effort.isStopped
  }

  mutating func spend(_ work: Int) throws(Spent) {
    rest -= work
    untilStopCheck -= work
    if untilStopCheck < 0 {
      untilStopCheck = 1_000_000
      if isStopped() { rest = -1 }
    }
    if rest < 0 { throw Spent() }
  }
}

extension Effort {
  /// Lets two methods take turns with growing budgets, until one of them is done or the solver is stopped.
  ///
  /// - Parameter branches: The size of the problem. A method skips its turn while its budget is smaller than this.
  func takeTurns(
    branches: Int, eliminating: (inout Budget) throws(Budget.Spent) -> Void,
    iterating: (inout Budget) throws(Budget.Spent) -> Void
  ) {
    var elimination = eliminationWork
    var iteration = iterationWork
    while !isStopped() {
      var budget = Budget(elimination, self)
      if elimination >= branches, (try? eliminating(&budget)) != nil { return }
      budget = Budget(iteration, self)
      if iteration >= branches, (try? iterating(&budget)) != nil { return }
      elimination = min(elimination, .max / 4) * 2
      iteration = min(iteration, .max / 4) * 2
    }
  }
}
