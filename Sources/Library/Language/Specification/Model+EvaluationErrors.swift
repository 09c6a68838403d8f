extension Model {
  /// Lets a proof leave out the steps that end in an evaluation error, such as a term that exceeds its bounded type.
  ///
  /// ```swift
  /// Model("all sizes", Raft<3>()).onlyProved().acceptingEvaluationErrors()
  /// ```
  /// The proof then says nothing about such a step, or about the rest of its run. The verdict says so, and the report
  /// names each action that may fail. A search still reports every evaluation error that it reaches.
  public func acceptingEvaluationErrors() -> Model { with { $0.acceptsEvaluationErrors = true } }
}
