import DistCheckFormulas

/// The structure of a term, ignoring which variables it uses. Terms about different processes often have the same
/// shape.
///
/// Two terms with the same shape differ only by renaming variables with equal ranges, so either both are satisfiable or
/// neither is.
struct TermShape: Hashable {
  /// For each term, the operation and the indices of its operands, which come first.
  private var nodes: [UInt64] = []

  /// Returns nil if describing the term takes more than `limit` numbers.
  init?(_ root: Term, _ terms: Terms, atMost limit: Int) {
    var indices: [Term: UInt64] = [:]
    var variables: UInt64 = 0
    var stack = [root]
    while let next = stack.last {
      if indices[next] != nil {
        stack.removeLast()
        continue
      }

      let node = terms.node(next)
      let parts = [node.a, node.b, node.c].filter { $0.number >= 0 }
      let missing = parts.filter { indices[$0] == nil }
      if !missing.isEmpty {
        stack += missing.reversed()
        continue
      }

      stack.removeLast()
      indices[next] = UInt64(indices.count)
      nodes.append(UInt64(node.operation.rawValue) << 8 | UInt64(node.width))
      if node.operation == .variable {
        nodes += [variables, terms.facts(of: next).low, terms.facts(of: next).high]
        variables += 1
      } else {
        nodes.append(node.value)
        nodes += parts.map { indices[$0]! }
      }
      if nodes.count > limit { return nil }
    }
  }
}
