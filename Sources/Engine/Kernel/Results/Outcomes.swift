/// Which of several goals can still be reached from each state: what Fischer, Lynch and Paterson (1985) call the
/// valence of a configuration, for any number of outcomes.
///
/// A choice is *open* in a state from which at least two of the goals can be reached.
package struct Outcomes {
  package struct Goal {
    package var name: String
    /// The number of states on a shortest path to the goal, or nil if it is unreachable.
    package var depth: Int?
    /// The messages that are sent on the way to the goal. Nil if the state has no network, or the goal is unreachable.
    package var cost: MessageCost?

    package init(name: String, depth: Int?, cost: MessageCost?) {
      self.name = name
      self.depth = depth
      self.cost = cost
    }
  }

  /// The states from which exactly these goals can be reached.
  package struct Valence {
    package var goals: [String]
    package var states: Int
    package var initialStates: Int

    package init(goals: [String], states: Int, initialStates: Int) {
      self.goals = goals
      self.states = states
      self.initialStates = initialStates
    }
  }

  /// How many of an action's steps reduce the number of reachable outcomes.
  package struct Decision {
    package var action: String
    package var decides: Int
    package var steps: Int

    package init(action: String, decides: Int, steps: Int) {
      self.action = action
      self.decides = decides
      self.steps = steps
    }
  }

  package var states: Int
  /// The number of states outside the state constraint. Their successors are unknown, so every outcome counts as
  /// possible there.
  package var statesOutsideConstraint: Int
  package var transitions: Int
  package var goals: [Goal]
  /// The valences, starting with those that have the most outcomes.
  package var valences: [Valence]
  package var decisions: [Decision]
  /// Statistics for lemma 3 of Fischer, Lynch and Paterson. `pairs` counts the enabled steps in undecided states.
  /// `open` counts those steps that can be delayed so that the outcome is still undecided after them. Nil if there are
  /// too many to examine.
  package var postponable: (pairs: Int, open: Int)?
  /// A fair behaviour in which the outcome is never decided.
  package var undecided: Trace?

  package init(
    states: Int, statesOutsideConstraint: Int, transitions: Int, goals: [Goal], valences: [Valence],
    decisions: [Decision],
    postponable: (pairs: Int, open: Int)?, undecided: Trace?
  ) {
    self.states = states
    self.statesOutsideConstraint = statesOutsideConstraint
    self.transitions = transitions
    self.goals = goals
    self.valences = valences
    self.decisions = decisions
    self.postponable = postponable
    self.undecided = undecided
  }
}

/// The reason why the outcomes could not be determined.
package enum OutcomesFailure: Error {
  case noGoals, tooManyGoals, tooManyStates, stopped
  case noSuchGoal(String, others: [String])
  case fault(EvaluationError)
}
