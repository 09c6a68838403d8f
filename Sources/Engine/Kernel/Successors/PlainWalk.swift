import DistCheckRuntime

/// A random walk that checks nothing, for sampling a system's states and steps. It is a class, because an evaluation
/// error leaves its methods by a long jump.
package final class PlainWalk {
  private let system: TransitionSystem
  package let scan: SuccessorScan
  package private(set) var random: RandomSource
  private var path: Path
  package private(set) var state: [UInt64]
  var action: Int?

  package convenience init(_ system: TransitionSystem, seed: Int, from start: [UInt64]? = nil) {
    self.init(system, random: RandomSource(seed: 0, walk: seed))
    if let start { state = start }
  }

  package init(_ system: TransitionSystem, random source: RandomSource) {
    self.system = system
    scan = SuccessorScan(system)
    random = source
    path = Path(initial: random.below(system.initialStates.count), choices: [])
    state = system.initialStates[path.initial]
  }

  deinit { scan.deallocate() }

  /// The distinct states on several walks. An evaluation error ends the walk in which it occurs.
  package static func sample(of system: TransitionSystem, walks: Int, steps: Int, until limit: EvaluationLimit)
    -> [[UInt64]]
  {
    var states: [[UInt64]] = []
    for seed in 0..<walks where !limit.isReached {
      let walk = PlainWalk(system, seed: seed)
      for _ in 0..<steps {
        guard unlessFailing({ walk.step() }) == true else { break }
        states.append(system.canonical(walk.state))
      }
    }
    return states.withoutRepetitions
  }

  package func take(steps: Int, evaluating evaluatesProperties: Bool, checksLiveness: Bool) {
    for _ in 0..<steps {
      let before = state
      if evaluatesProperties { evaluateProperties(checksLiveness) { $0.value(before) } }
      guard step() else { return }
      guard evaluatesProperties else { continue }
      evaluateProperties(checksLiveness) { if case .step(let holds) = $0 { holds(before, state) } else { nil } }
    }
  }

  /// Takes a uniformly random step that stays within the state constraint, or returns nil if there is none.
  package func stepEvenly() throws(EvaluationError) -> Path.Choice? {
    var steps: [(choice: Path.Choice, target: [UInt64])] = []
    try catchingEvaluationErrors { [scan, state] in steps = scan.steps(from: state) }
    steps.removeAll { step in !evaluating { system.isWithinConstraint(step.target) } }
    if steps.isEmpty { return nil }
    let step = steps[random.below(steps.count)]
    path.choices.append(step.choice)
    state = step.target
    return step.choice
  }

  /// Takes a step, which may leave the state constraint.
  ///
  /// - Returns: Whether there was a step to take.
  package func step() -> Bool {
    guard evaluating({ system.isWithinConstraint(state) }) else { return false }

    var chosen: (Path.Choice, [UInt64])?
    var count = 0
    for number in system.actions.indices {
      action = number
      // A fault often ends a walk, so it is taken less often.
      let weight = system.actions[number].isAlwaysFault ? 1 : 8
      scan.forEachSuccessor(of: state, action: number) { choice, successor in
        count += weight
        if random.below(count) < weight {
          chosen = (choice, Array(UnsafeBufferPointer(start: successor, count: state.count)))
        }
        return count < 10_000
      }
    }
    action = nil

    guard let chosen else {
      _ = evaluating { system.mayStop(state) }
      return false
    }
    path.choices.append(chosen.0)
    state = chosen.1
    return true
  }

  private func evaluateProperties(_ checksLiveness: Bool, _ value: (TemporalProperty.Atom) -> Bool?) {
    for property in system.properties where checksLiveness || !property.isTemporal {
      for atom in property.predicate.atoms { _ = evaluating { value(atom) } }
    }
  }

  /// Describes the error that ended the walk in an action. The trace replays the preceding steps in the system `shown`.
  func failure(_ fault: EvaluationError, saying message: String, in shown: TransitionSystem) -> CheckResult.Fault {
    let trace: Trace? = unlessFailing { [path] in try? Trace(path, of: shown) }
    let part = action.map(SpecificationPart.action)
    let place = part?.name(in: system) ?? ""
    return CheckResult.Fault(fault: fault.explained(as: message), place: place, trace: trace, part: part)
  }
}
