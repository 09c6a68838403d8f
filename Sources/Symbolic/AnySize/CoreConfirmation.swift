import DistCheckFormulas

/// Asks Z3 a query again after the query has been reduced to its unsat core.
///
/// A proof trusts the core twice: it proves only the lemmas that the core names, and it validates only the reduced
/// query. So the reduced query must be unsatisfiable by itself. The confirmation has its own solver contexts, which
/// know nothing of the first answer and do not disturb the search for the proof.
final class CoreConfirmation {
  private let solvers: Solvers
  var queryCount: Int { solvers.queryCount }

  /// Fails if Z3 is not available.
  init?(isStopped: @escaping () -> Bool) {
    guard let solvers = Solvers(isStopped: isStopped) else { return nil }
    self.solvers = solvers
  }

  /// - Parameters:
  ///   - attempt: The attempt that found the first answers. Other options are tried if it now gives no answer.
  ///   - seed: The random seed of that attempt.
  /// - Returns: For each query, whether Z3 has refuted it again. If not, the first answer must not be used.
  /// - Throws: `SolverError` if a query turns out to be satisfiable.
  func confirm(_ reduced: [Query], foundBy attempt: Attempt, seed: Int = 0) throws -> [Bool] {
    var isConfirmed = reduced.map { _ in false }
    let effort = max(500, 2 * attempt.effort)

    // A premise outside the core may have supplied a term for a trigger. Deriving that term takes more depth.
    let deeper = (attempt.isBounded ? [0, 1, 2, 4, 8] : [0]).map { extra in
      var next = attempt
      next.effort = effort
      next.depth = attempt.depth.map { $0 + extra }
      return (next, seed + extra)
    }

    for (attempt, seed) in deeper + [(Attempt(effort: effort), 1), (Attempt(effort: effort), 3)] {
      let open = reduced.indices.filter { !isConfirmed[$0] }
      let answers = try solvers.ask(open.map { reduced[$0].script }, attempt, seed: seed)
      guard !answers.contains(.possible) else {
        throw SolverError(
          "contradicted itself: it reported a query as unsatisfiable, and then its unsat core as satisfiable")
      }
      for (index, answer) in zip(open, answers) { isConfirmed[index] = answer.core != nil }
    }
    return isConfirmed
  }
}
