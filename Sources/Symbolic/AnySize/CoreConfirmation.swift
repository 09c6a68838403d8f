import DistCheckFormulas

/// Asks Z3 a query again after the query has been reduced to its unsat core.
///
/// A proof trusts the core twice: it proves only the lemmas that the core names, and it validates only the reduced
/// query. So the reduced query must be unsatisfiable by itself. The confirmation has its own solver contexts, which
/// know nothing of the first answer and do not disturb the search for the proof.
final class CoreConfirmation {
  private let solvers: Solvers
  var questions: Int { solvers.questions }

  /// Fails if Z3 is not available.
  init?(isStopped: @escaping () -> Bool) {
    guard let solvers = Solvers(isStopped: isStopped) else { return nil }
    self.solvers = solvers
  }

  /// - Parameters:
  ///   - effort: The budget with which the first answers were found.
  ///   - options: The options with which the first answers were found. Other options are tried if these give no answer.
  /// - Returns: For each query, whether Z3 has refuted it again. Without that, the first answer must not be used.
  /// - Throws: `SolverError` if a query turns out to be satisfiable.
  func confirm(_ reduced: [Query], effort: Int, options: String = Solvers.defaults) throws -> [Bool] {
    var isConfirmed = reduced.map { _ in false }

    for options in [options, Attempt(effort: 0).options(seed: 1), Attempt(effort: 0).options(seed: 3)] {
      let open = reduced.indices.filter { !isConfirmed[$0] }
      let answers = try solvers.ask(open.map { reduced[$0].script }, effort: max(500, 2 * effort), options: options)
      guard !answers.contains(.possible) else {
        throw SolverError(
          "contradicted itself: it reported a query as unsatisfiable, and then its unsat core as satisfiable")
      }
      for (index, answer) in zip(open, answers) { isConfirmed[index] = answer.core != nil }
    }
    return isConfirmed
  }
}
