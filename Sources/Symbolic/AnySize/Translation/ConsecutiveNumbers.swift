/// The elements of a loop that visits a range without gaps. The number of earlier iterations then follows from the
/// element, and so does the length of a log to which each iteration appends.
struct ConsecutiveNumbers {
  let first: Term
  let last: Term

  /// Returns nil unless the condition consists of lower and upper bounds on the element.
  init?(_ element: Term, where condition: Term) {
    guard var (first, last) = element.sort.bounds else { return nil }

    for bound in condition.conjuncts where bound != .yes {
      guard bound.operation == .atMost, let side = bound.parts.firstIndex(of: element) else { return nil }
      let limit = bound.parts[1 - side]
      guard !limit.free.contains(element) else { return nil }

      if side == 0 {
        last = .lesser(limit, last)
      } else {
        first = limit.interval.map { first.isAtMost($0.lower) } == .yes ? limit : .greater(limit, first)
      }
    }
    self.first = first
    self.last = last
  }

  var isEmpty: Term { !first.isAtMost(last) }
}
