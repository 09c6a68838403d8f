import DistCheckFormulas

/// A sample of reachable states, each given as the values of its variables. A lemma that is false in any of them is not
/// an invariant.
final class Samples {
  private let all: [[UInt64]]
  private let terms: Terms
  /// The small subset of states from which candidate lemmas are generated. Any other state is added here when it
  /// refutes a candidate.
  private(set) var chosen: [[UInt64]]

  init(_ states: [[UInt64]], _ terms: Terms) {
    all = states
    self.terms = terms
    chosen = stride(from: 0, to: states.count, by: max(1, states.count / 200)).map { states[$0] }
  }

  /// A few states in which a term is false. They are also added to `chosen`.
  func counterexamples(to term: Term) -> [[UInt64]] {
    let found = Self.states(violating: term, among: all, terms)
    let few = stride(from: 0, to: found.count, by: max(1, found.count / 8)).map { found[$0] }
    chosen += few
    return few
  }

  static func states(violating term: Term, among states: [[UInt64]], _ terms: Terms) -> [[UInt64]] {
    let evaluation = ColumnEvaluation(of: [term], terms)
    let truths = evaluation.bytes(of: term)
    var found: [[UInt64]] = []
    evaluation.run(states) { rows in
      for row in rows where truths[row - rows.lowerBound] == 0 { found.append(states[row]) }
    }
    return found
  }
}
