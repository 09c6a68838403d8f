/// The condition under which a path is taken, as a conjunction of terms.
struct PathCondition {
  private(set) var terms: [Term] = []
  var ranges = Ranges()

  /// Returns nil if the result is known to be unsatisfiable.
  func adding(_ term: Term, _ all: Terms) -> PathCondition? {
    if term == all.isTrue || terms.contains(term) { return self }
    if term == all.isFalse || terms.contains(all.not(term)) { return nil }
    let node = all.node(term)
    if node.operation == .and { return adding(node.a, all)?.adding(node.b, all) }
    var result = self
    result.terms.append(term)
    return result.ranges.learn(term, is: true, all) ? result : nil
  }

  /// The value of a Boolean term on this path, or nil if it is not known.
  func decides(_ term: Term, _ all: Terms) -> Bool? {
    if let value = all.value(term) { return value == 1 }
    if terms.contains(term) { return true }
    if terms.contains(all.not(term)) { return false }
    let node = all.node(term)
    if node.operation == .not { return decides(node.a, all).map { !$0 } }
    if let known = ranges.decides(term, all) { return known }
    // A term that is known to equal one constant cannot equal another.
    if node.operation == .equal, let (subject, value) = Self.sides(node, all) {
      for known in terms {
        let other = all.node(known)
        if other.operation == .equal, let (same, second) = Self.sides(other, all), same == subject, second != value {
          return false
        }
      }
    }
    return nil
  }

  func facts(of term: Term, _ all: Terms) -> Facts { ranges.facts(of: term, all) }

  private static func sides(_ node: Terms.Node, _ all: Terms) -> (Term, UInt64)? {
    if let value = all.value(node.a) { return (node.b, value) }
    if let value = all.value(node.b) { return (node.a, value) }
    return nil
  }

  /// `isFirst` tells which of the two paths was taken.
  func joined(_ other: PathCondition, _ all: Terms) -> (condition: PathCondition, isFirst: Term) {
    let common = terms.filter { other.terms.contains($0) }
    let first = terms.filter { !common.contains($0) }
    let second = other.terms.filter { !common.contains($0) }
    let opposite = first.first { second.contains(all.not($0)) }
    let left = all.all(first)
    let right = all.all(second)
    var condition = PathCondition()
    condition.terms = common
    condition.ranges = ranges.union(other.ranges)
    let either = all.or(left, right)
    if let possible = condition.adding(either, all) { return (possible, opposite ?? left) }
    // Merging has revealed that neither path is feasible. Keep the condition, so that they are not mistaken for
    // feasible paths.
    condition.terms.append(either)
    return (condition, opposite ?? left)
  }

  func term(_ all: Terms) -> Term { all.all(terms) }
}
