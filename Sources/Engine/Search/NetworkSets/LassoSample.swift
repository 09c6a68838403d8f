import DistCheckKernel

/// Tests a verdict of the network sets on the real specification: no random walk may be a fair violation, whether it
/// stops where it is, or returns to an earlier state.
struct LassoSample {
  private static var walkCount: Int { 8 }
  private static var walkLength: Int { 40 }

  private let system: TransitionSystem
  private let conditions: FairnessConditions

  init(_ system: TransitionSystem, _ conditions: FairnessConditions) {
    self.system = system
    self.conditions = conditions
  }

  func hasViolation(of property: TemporalProperty) -> Bool {
    (0..<Self.walkCount).contains { seed in
      (unlessFailing { lassos(seed: seed) } ?? []).contains {
        LassoCheck.confirms($0, violating: property, of: system, conditions)
      }
    }
  }

  /// The walk up to its end, and up to its last return to an earlier state.
  private func lassos(seed: Int) -> [Lasso] {
    let walk = PlainWalk(system, seed: seed)
    guard let initial = system.initialStates.firstIndex(of: walk.state),
      evaluating({ system.isWithinConstraint(walk.state) })
    else { return [] }

    var path = Path(initial: initial, choices: [])
    var states = [walk.state]
    var looping: Lasso?
    for _ in 0..<Self.walkLength {
      guard let choice = try? walk.stepEvenly() else { break }
      guard walk.state != states.last else { continue }
      path.choices.append(choice)
      if let loop = states.firstIndex(of: walk.state) { looping = Lasso(path: path, loop: loop) }
      states.append(walk.state)
    }
    return [Lasso(path: path, loop: path.choices.count), looping].compactMap(\.self)
  }
}

extension LassoCheck {
  /// Whether a lasso is a fair behaviour that violates a property. It is not if the specification fails on it.
  static func confirms(
    _ lasso: Lasso, violating property: TemporalProperty, of system: TransitionSystem, _ conditions: FairnessConditions
  ) -> Bool {
    unlessFailing { (try? LassoCheck(lasso, of: system, conditions)).map { $0.isFair && $0.violates(property) } }
      ?? false
  }
}
