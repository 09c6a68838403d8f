extension TransitionSystem {
  /// What a search needs in order to explore fewer states than the system has. `SearchPlan` decides which parts it
  /// uses.
  package struct Reductions {
    package var relation: StepRelation?
    /// The fields and messages that a reduced search takes out of the states that it stores.
    package var deadFields: DeadFields = DeadFields()
    /// The actions as they were before `deadFields` was applied, or nil if it has not been applied.
    package var actionsWithDeadFields: [ActionTable]?
    /// Removes unread values from a search's states. Nil if the specification has neither ghost fields nor roles.
    package var erasure: (any Erasure)?
    /// Drops late requests from a search's states. Nil if no request can become late.
    package var lateRequests: (any RequestDropping)?
    /// Creates the `callReduction` for one check. Nil if the specification has no calls.
    package var makeCallReduction: ((SearchPlan) -> any CallReducing)?
    /// Set while a check merges calls or covers states.
    package var callReduction: (any CallReducing)?
    /// Set if the search may skip the states that an earlier state covers.
    package var covering: Covering?
    package var abstractView: AbstractView?
    /// Checks that the `View` is sound around the given state. Nil unless a view has been applied.
    package var flawOfView: (([UInt64]) -> Flaw?)?
    /// The sets whose elements network sets can keep outside the state. Only flat code has any.
    package var observedSets: [Layout.SetSite] = []
    /// Whether orbit representatives are chosen by colour refinement alone, as in old checkpoints.
    package var isRefinedOnly: Bool = false
  }

  /// The dependencies between steps. If it is set, the search applies partial-order reduction.
  ///
  /// The reduction needs a breadth-first search that keeps its states in memory.
  package var relation: StepRelation? {
    get { reductions.relation }
    set { reductions.relation = newValue }
  }
}
