import DistCheckCore

/// Compares the formulas of a specification with its compiled code: whether instances of actions are enabled, the states that
/// they lead to, and what predicates say.
public struct Agreement {
  public var reachedStates = 0
  public var randomStates = 0
  public var comparisons = 0
  /// The first ones.
  public var differences: [String] = []
  /// Parts without a translation.
  public var gaps: [(part: String, reason: String, line: Int?)] = []

  /// - Parameters:
  ///   - reachedStates: The first states of a search, up to so many.
  ///   - randomStates: So many that need not be reachable.
  ///   - instancesPerAction: Where an action has more, some of them, evenly spread.
  ///   - isStopped: Asked now and then.
  public static func compare(
    _ system: TransitionSystem, _ program: ProgramCode, reachedStates: Int, randomStates: Int,
    instancesPerAction: Int = 32, isStopped: @escaping () -> Bool = { false }
  ) -> Agreement {
    let translation = Translation(
      system, program, instancesPerAction: instancesPerAction, patience: 5, isStopped: isStopped)
    let reached = NativeCode(system).reachedStates(atMost: reachedStates, isStopped: isStopped)
    return Agreement(translation, reached, randomStates: randomStates, isStopped: isStopped)
  }

  init(_ translation: Translation, _ reached: [[UInt64]], randomStates limit: Int, isStopped: () -> Bool) {
    gaps = translation.gaps.map { ($0.part, $0.reason, $0.line) }
    var comparison = Comparison(translation)
    var random = RandomStates(translation.formulas)
    let height = ColumnEvaluation.height
    while reachedStates < reached.count, !isStopped() {
      let block = reached[reachedStates..<min(reached.count, reachedStates + height)]
      comparison.run(block)
      reachedStates += block.count
    }
    while randomStates < limit, !isStopped() {
      let block = (0..<min(height, limit - randomStates)).map { _ in random.next(from: reached) }
      comparison.run(block[...])
      randomStates += block.count
    }
    (comparisons, differences) = (comparison.count, comparison.differences)
  }
}
