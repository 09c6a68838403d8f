extension Report {
  /// Conditions of guards and invariants that had the same outcome in all examined states.
  package struct ConditionCoverage: Equatable, Sendable {
    package enum Outcome: String, Sendable {
      case alwaysTrue = "always-true"
      case alwaysFalse = "always-false"
      case neverEvaluated = "never-evaluated"
    }

    package struct Condition: Equatable, Sendable {
      package var line: Int
      package var condition: String
      package var outcome: Outcome
      /// The name of the action, or the name of the property in quotes.
      package var part: String

      package init(line: Int, condition: String, outcome: Outcome, part: String) {
        self.line = line
        self.condition = condition
        self.outcome = outcome
        self.part = part
      }
    }

    /// The number of examined states.
    package var states: Int
    package var conditions: [Condition]

    package init(states: Int, conditions: [Condition]) {
      self.states = states
      self.conditions = conditions
    }
  }

  /// Lines that list the conditions that are redundant, or that the model does not exercise.
  package func conditionList(_ style: Style) -> [String] {
    guard let conditions, !conditions.conditions.isEmpty else { return [] }
    return ["conditions that never varied in \(counted(conditions.states, "state")):"]
      + conditions.conditions.map { condition in
        let outcome =
          switch condition.outcome {
          case .alwaysTrue: "never false"
          case .alwaysFalse: "never true"
          case .neverEvaluated: "never evaluated"
          }
        return "  line \(condition.line) \(condition.condition): \(outcome), \(style.dim(condition.part))"
      }
  }
}
