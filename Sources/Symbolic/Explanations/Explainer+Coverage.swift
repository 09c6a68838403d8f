import DistCheckFormulas
import DistCheckKernel

extension Explainer {
  /// A condition that has the same outcome in all sampled reachable states, but another outcome in some state that may
  /// be unreachable.
  package struct Constant {
    package enum Outcome {
      case alwaysTrue, alwaysFalse
      /// The condition was never evaluated, because an earlier condition always short-circuited it.
      case neverEvaluated
    }
    package var line: Int
    /// The condition as it is written in the specification.
    package var condition: String
    package var outcome: Outcome
    /// The name of the action or property that contains the condition.
    package var part: String
  }

  package struct ConditionCoverage {
    /// The minimum number of states in which each reported condition was examined.
    package var states: Int
    package var constants: [Constant] = []
  }

  /// Finds the conditions of guards and invariants that the reachable states do not exercise.
  ///
  /// A condition is not reported if a constant of the model decides it, so that it has the same outcome in every
  /// possible state. To detect that, each condition is also evaluated in states that need not be reachable. A condition
  /// that has had both outcomes is not examined further.
  ///
  /// - Parameter timeout: The time for all conditions together.
  package func conditionCoverage(timeout: Duration, isStopped: () -> Bool) -> ConditionCoverage {
    let end = ContinuousClock.now + timeout
    let reached = reachedStates(atMost: 10_000, isStopped: isStopped)
    // Spread the sample over all reached states, because the first ones are very similar.
    let distance = max(1, reached.count / 100)
    let sample = (0..<distance).flatMap { first in
      stride(from: first, to: reached.count, by: distance).map { reached[$0] }
    }

    var random = RandomStates(SystemFormulas(system, program, isStopped: { false }))
    let others = (0..<200).map { _ in random.next(from: reached) }
    var result = ConditionCoverage(states: reached.count)
    var parts = system.actionNames.count + system.properties.count

    func measure<Tally: OutcomeTally>(
      _ part: String, _ empty: Tally, _ add: (inout Tally, [UInt64], Int) throws -> Void
    ) {
      let now = ContinuousClock.now
      let share = (end - now) / max(1, parts)
      var anywhere = empty
      for (number, words) in others.enumerated() where ContinuousClock.now < now + share / 4 && !isStopped() {
        // Ignore errors, because the specification's code may trap in unreachable states.
        try? add(&anywhere, words, number)
      }

      var here = anywhere.cleared
      var states = 0
      for (number, words) in sample.enumerated() where ContinuousClock.now < now + share && !isStopped() {
        do { try add(&here, words, number) } catch { return }
        states = number + 1
        if states % 16 == 0, here.constants(unlike: anywhere, of: part).isEmpty { return }
      }

      // Report nothing if the sample is too small to be meaningful.
      guard states >= min(100, reached.count) else { return }
      let constants = here.constants(unlike: anywhere, of: part).filter(Tally.isWorthReporting)
      if !constants.isEmpty { result.states = min(result.states, states) }
      result.constants += constants
    }

    for action in system.actions where !action.isImplicit {
      measure(action.name, GuardTally()) { tally, words, number in
        let count = words.withUnsafeBytes { action.instanceCount($0.baseAddress!) }
        // If there are many instances, try only some, and different ones in each state.
        let distance = max(1, count / 32)
        for ordinal in stride(from: number % distance, to: count, by: distance) {
          let (isEnabled, conditions) = try conjuncts(of: action, ordinal, in: words)
          if !hasFailed { tally.add(conditions, isEnabled: isEnabled) }
        }
      }
      parts -= 1
    }

    for property in system.properties {
      if case .always(let holds) = property.predicate, property.refinement == nil {
        measure("\"\(property.name)\"", AlternativeTally(source: source)) { tally, words, _ in
          _ = try self.holds(holds, in: words)
          tally.add(interpreter.truths)
        }
      }
      parts -= 1
    }
    return result
  }
}
