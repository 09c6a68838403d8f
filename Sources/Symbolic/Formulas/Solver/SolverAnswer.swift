/// The solver's answer to whether some terms are satisfiable together.
package enum SolverAnswer {
  /// A satisfying assignment, indexed by variable number.
  case possible([UInt64])
  case impossible
  case unknown

  package var isImpossible: Bool { if case .impossible = self { true } else { false } }

  /// Whether the terms are satisfiable, or nil if the solver gave no answer.
  package var isPossible: Bool? { if case .unknown = self { nil } else { !isImpossible } }

  /// The answer as SMT-LIB spells it.
  var status: String { isPossible.map { $0 ? "sat" : "unsat" } ?? "unknown" }
}
