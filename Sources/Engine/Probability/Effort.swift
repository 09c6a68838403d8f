/// How exact an answer is to be, and what it may cost.
///
/// Work is counted in operations, not in seconds, so that an answer does not depend on the machine.
package struct Effort: Sendable {
  /// The widest interval that is wanted, as a share of its value.
  package var precision = 1e-6
  /// The work that is spent on an exact fraction before an interval has to do.
  package var exactWork = 200_000_000
  /// Iteration and elimination take turns on a component, until one has solved it. This is the work of the first turn
  /// of each, and every later turn has twice as much. Tests set these to favour one method.
  package var (iterationWork, eliminationWork) = (40_000, 20_000)
  /// The size of the largest model that is made of copies of the given one.
  package var mostBranches = 50_000_000
  /// Uniformisation is never given up for fewer steps than these.
  package var fewestStiffSteps: Double = 1000
  /// How many threads square a matrix.
  package var threads: Int = 1
  /// Asked now and then. Once it is true, every answer is the interval so far.
  package var isStopped: @Sendable () -> Bool = { false }

  package init() {}
}

/// The work that is left for one attempt.
struct Budget {
  struct Spent: Error {}

  private var rest: Int
  private var untilQuestion = 0
  private let isStopped: () -> Bool

  init(_ work: Int, _ effort: Effort) { (rest, isStopped) = (work, effort.isStopped) }

  mutating func spend(_ work: Int) throws(Spent) {
    rest -= work
    untilQuestion -= work
    if untilQuestion < 0 {
      untilQuestion = 1_000_000
      if isStopped() { rest = -1 }
    }
    if rest < 0 { throw Spent() }
  }
}

extension Effort {
  /// Lets two methods take turns with growing budgets, until one of them is done or the solver is stopped.
  ///
  /// - Parameter branches: The size of the problem. Iteration gets some sweeps over it for a start.
  func takeTurns(
    branches: Int, eliminating: (inout Budget) throws(Budget.Spent) -> Void,
    iterating: (inout Budget) throws(Budget.Spent) -> Void
  ) {
    var (elimination, iteration) = (eliminationWork, iterationWork)
    while !isStopped() {
      var budget = Budget(elimination, self)
      if elimination >= branches, (try? eliminating(&budget)) != nil { return }
      budget = Budget(iteration, self)
      if iteration >= branches, (try? iterating(&budget)) != nil { return }
      (elimination, iteration) = (min(elimination, .max / 4) * 2, min(iteration, .max / 4) * 2)
    }
  }
}
