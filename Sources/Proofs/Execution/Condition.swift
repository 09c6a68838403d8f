/// Under which condition a path is taken: all of these terms are true.
struct Condition {
  private(set) var terms: [Term] = []
  /// What they say of single numbers, in short.
  private var ranges = Ranges()

  /// The condition with one more term; nil if that cannot be.
  func adding(_ term: Term, _ all: Terms) -> Condition? {
    if term == all.isTrue || terms.contains(term) { return self }
    if term == all.isFalse || terms.contains(all.not(term)) { return nil }
    let node = all.node(term)
    if node.operation == .and { return adding(node.a, all)?.adding(node.b, all) }
    var result = self
    result.terms.append(term)
    return result.ranges.learn(term, is: true, all) ? result : nil
  }

  /// What the condition says of a truth value: nil where it depends.
  func decides(_ term: Term, _ all: Terms) -> Bool? {
    if let value = all.value(term) { return value == 1 }
    if terms.contains(term) { return true }
    if terms.contains(all.not(term)) { return false }
    let node = all.node(term)
    if node.operation == .not { return decides(node.a, all).map { !$0 } }
    if let known = ranges.decides(term, all) { return known }
    // If something has one value, it has no other.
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

  /// What is known of a term where the condition is true.
  func facts(of term: Term, _ all: Terms) -> Facts { ranges.facts(of: term, all) }

  /// Learns the range of a number that is one of two, each of which has its range on its own path.
  mutating func learn(
    _ term: Term, from first: Term, _ firstPath: Condition, _ second: Term, _ secondPath: Condition, _ all: Terms
  ) {
    if all.width(term) < 16 { return }
    ranges.note(term, firstPath.facts(of: first, all).union(secondPath.facts(of: second, all)), all)
  }

  private static func sides(_ node: Terms.Node, _ all: Terms) -> (Term, UInt64)? {
    if let value = all.value(node.a) { return (node.b, value) }
    if let value = all.value(node.b) { return (node.a, value) }
    return nil
  }

  /// Where two paths meet: what holds on both, and on which of them one is.
  func joined(_ other: Condition, _ all: Terms) -> (condition: Condition, isFirst: Term) {
    let common = terms.filter { other.terms.contains($0) }
    let (first, second) = (terms.filter { !common.contains($0) }, other.terms.filter { !common.contains($0) })
    let opposite = first.first { second.contains(all.not($0)) }
    let left = all.all(first)
    let right = all.all(second)
    var condition = Condition()
    condition.terms = common
    condition.ranges = ranges.union(other.ranges)
    let either = all.or(left, right)
    if let possible = condition.adding(either, all) { return (possible, opposite ?? left) }
    // Neither path can be taken, which shows only now. They still have to be told from those that can.
    condition.terms.append(either)
    return (condition, opposite ?? left)
  }

  func term(_ all: Terms) -> Term { all.all(terms) }
}
