import DistCheckKernel

extension Report {
  /// The properties that have no verdict, because a behaviour leaves the state constraint before it has satisfied them.
  package var propertiesBeyondConstraint: [Property] {
    properties.filter { $0.verdict == .inconclusive && facts.beyondConstraint.contains($0.name) }
  }

  /// The first of these properties, if it is a reason for the verdict.
  package var shownBeyondConstraint: Property? { verdict == .inconclusive ? propertiesBeyondConstraint.first : nil }

  /// The end of a headline for a model that accepts such behaviours.
  package var constraintClause: String {
    facts.assumesConstraint ? ", for behaviours that stay within the state constraint" : ""
  }
}

extension Report.Property {
  /// Says why the property depends on the states outside the state constraint.
  package var reasonBeyondConstraint: String {
    kind == .possible
      ? "from some state, \"\(name)\" can only be reached outside the state constraint, if at all"
      : "a fair behaviour leaves the state constraint before it has satisfied \"\(name)\""
  }

  /// The lines below the path that leaves the state constraint.
  package static let adviceBeyondConstraint: [String] = [
    "the last state is outside the state constraint, so nothing is known about what follows it",
    "if the system can go on like this forever, that is a livelock; otherwise bound the model with guards instead",
    "to check only the behaviours that stay within the constraint, add .livenessWithinConstraint() to the model",
  ]
}
