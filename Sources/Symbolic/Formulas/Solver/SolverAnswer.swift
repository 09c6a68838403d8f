package enum SolverAnswer {
  /// A satisfying assignment, indexed by variable number.
  case possible([UInt64])
  case impossible
  case unknown

  package var isImpossible: Bool { if case .impossible = self { true } else { false } }

  /// Nil if the solver gave no answer.
  package var isPossible: Bool? { if case .unknown = self { nil } else { !isImpossible } }

  var status: String { isPossible.map { $0 ? "sat" : "unsat" } ?? "unknown" }
}
