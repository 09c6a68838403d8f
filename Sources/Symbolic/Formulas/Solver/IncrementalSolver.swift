/// Answers many small queries about one large formula, which Z3 converts to clauses only once.
///
/// Its answers only suggest invariants and counterexamples. ``Solving`` then proves the invariants, and the
/// counterexamples are replayed.
package final class IncrementalSolver {
  private let solver: Z3
  private var text: SMTText
  private var named: Set<Term> = []
  package private(set) var queryCount = 0
  /// Set once Z3 has rejected an option or an assertion. All further answers are unknown then.
  package private(set) var error: SolverError?

  /// Returns nil if Z3 is not available, or is interrupted while it starts. All queries assume `axioms`.
  package init?(_ terms: Terms, axioms: Term, isStopped: @escaping () -> Bool) {
    guard let solver = Z3(isStopped: isStopped) else { return nil }
    self.solver = solver
    text = SMTText(terms)
    // A context created through the C API rejects the standard option `:produce-unsat-cores`.
    do {
      guard try solver.setOptions("(set-option :unsat_core true)") else { return nil }
    } catch {
      self.error = error
    }
    send("(set-logic QF_BV)\n\(text.claim(axioms))")
  }

  package func assume(_ term: Term) { send(text.claim(term)) }

  /// The commands must produce no output.
  private func send(_ commands: String) {
    let output = solver.evaluate(commands)
    guard output.contains("error"), error == nil else { return }
    error = SolverError("rejected an assertion: \(output.prefix { $0 != "\n" })")
  }

  package func check(_ assumptions: [Term]) -> SolverAnswer {
    guard error == nil else { return .unknown }
    queryCount += 1
    var commands = ""
    for term in assumptions where named.insert(term).inserted {
      commands += "(declare-const p\(term.number) Bool)\n\(text.claim(term, if: "p\(term.number)"))"
    }
    let names = assumptions.map { "p\($0.number)" }.joined(separator: " ")
    return solver.answer(to: "\(commands)(check-sat-assuming (\(names)))\n", text)
  }

  /// The unsatisfiable core after the answer `impossible`: a subset of the assumptions that is enough to cause that
  /// answer.
  package func core() -> Set<Term> {
    let answer = solver.evaluate("(get-unsat-core)\n")
    if answer.hasPrefix("(error") { return named }
    let words = answer.utf8.split { $0 < 48 || $0 > 57 }
    return Set(words.compactMap { Int32(Substring($0)) }.map { Term(number: $0) })
  }
}
