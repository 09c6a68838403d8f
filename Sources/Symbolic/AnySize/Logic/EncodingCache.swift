/// Remembers how terms were prepared for encoding. The queries of a proof share most of their terms, in different
/// combinations and styles.
final class EncodingCache {
  var abstractions: [Term: (pattern: Term, parameters: [Term], arguments: [Term])] = [:]
  /// The reads that can be triggers, keyed by a quantifier's variables followed by its body.
  var reads: [[Term]: [Term]] = [:]
  private var openings: [Term: (variable: Term, body: Term)] = [:]
  private var plainFormulas: [Term: Term] = [:]

  /// Opens a binder with the same variable as last time, unless that would capture a variable of the other terms.
  func opened(_ binder: Term, beside others: [Term] = []) -> (variable: Term, body: Term) {
    let opening = openings[binder] ?? binder.opened
    openings[binder] = opening
    return others.contains { $0.free.contains(opening.variable) } ? binder.opened : opening
  }

  func namingElements(in formula: Term) -> Term {
    let plain = plainFormulas[formula] ?? formula.namingElements
    plainFormulas[formula] = plain
    return plain
  }
}
