import DistCheckKernel

/// Compares the formulas of a specification with its compiled code. They must agree on which action instances are
/// enabled, on their successors, and on the values of predicates.
package struct Agreement {
  package var reachedStates = 0
  package var randomStates = 0
  package var comparisons = 0
  /// The number of states that the solver chose so that every branch is taken. They are not counted in `comparisons`.
  package var chosenStates = 0
  /// The actions and properties for which the solver timed out while looking for a state that reaches some branch.
  package var incompleteParts: [String] = []
  /// The first differences that were found.
  package var differences: [String] = []
  /// The parts of the specification that could not be translated.
  package var gaps: [(part: String, reason: String, line: Int?)] = []

  /// Translates a specification, and tests the formulas against its compiled code.
  ///
  /// - Parameters:
  ///   - reachedStates: The maximum number of reachable states to compare, taken from the start of a search.
  ///   - randomStates: The number of random states to compare. They need not be reachable.
  ///   - instancesPerAction: If an action has more instances than this, only an evenly spaced sample is compared.
  ///   - isStopped: Polled regularly to find out whether to stop.
  package static func compare(
    _ system: TransitionSystem, _ program: ProgramCode, reachedStates: Int, randomStates: Int,
    instancesPerAction: Int = 32, isStopped: @escaping () -> Bool = { false }
  ) -> Agreement {
    let translation = TranslatedSystem(
      system, program, instancesPerAction: instancesPerAction, patience: 20, isStopped: isStopped)
    let reached = NativeCode(system).reachedStates(atMost: reachedStates, isStopped: isStopped)
    return Agreement(translation, reached, randomStates: randomStates, isStopped: isStopped)
  }

  init(_ translation: TranslatedSystem, _ reached: [[UInt64]], randomStates limit: Int, isStopped: () -> Bool) {
    gaps = translation.gaps.map { ($0.gap.name, $0.gap.reason, $0.gap.line) }
    var comparison = Comparison(translation)
    var random = RandomStates(translation.formulas)
    reachedStates = comparison.run(reached, isStopped: isStopped)
    var block: [[UInt64]] = []
    while randomStates < limit, !isStopped() {
      block = (0..<min(ColumnEvaluation.height, limit - randomStates)).map { _ in random.next(from: reached) }
      randomStates += comparison.run(block, isStopped: isStopped)
    }
    comparisons = comparison.count
    let witnesses = Witnesses(translation, besides: reached.suffix(ColumnEvaluation.height) + block)
    chosenStates = comparison.run(witnesses.states, isStopped: isStopped)
    incompleteParts = witnesses.incomplete.map(translation.name)
    differences = comparison.differences
  }
}
