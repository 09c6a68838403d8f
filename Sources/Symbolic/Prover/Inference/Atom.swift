import DistCheckFormulas

/// A condition on a state, with holes for variables: `s.votes[_].contains(_)`.
struct Atom {
  /// Lemmas are first made of plain atoms alone.
  enum Kind {
    case plain
    /// A majority satisfies a condition. The negation often only says "at most one of three".
    case majority
    /// A majority satisfies one of two conditions.
    case pair
    /// Counts, sums and most constants: they are true of a small model by chance more often than by design.
    case arithmetic
  }

  /// The sort of each hole.
  var holes: [Int]
  /// How hard it is to read, and how unlikely to be meant.
  var cost = 1
  var kind = Kind.plain
  /// In Swift, by the names in the holes. No `||` stands outside of brackets.
  var text: ([String]) -> String
  var negation: ([String]) -> String
  /// By the values in the holes and the bytes of a state.
  var term: ([Int], [Term]) -> Term
  /// Whether it says nothing of the state.
  var isStatic = false
  /// A hole that needs no quantifier of its own, because there are atoms such as `isEmpty` for that.
  var elementHole: Int?

  func of(_ kind: Kind) -> Atom {
    var result = self
    result.kind = kind
    return result
  }

  func negated(_ terms: Terms) -> Atom {
    var result = self
    (result.text, result.negation) = (negation, text)
    result.term = { terms.not(term($0, $1)) }
    return result
  }
}

/// All ways to choose one value below each of some numbers. The last changes fastest.
func combinations(_ counts: [Int]) -> [[Int]] {
  counts.reduce([[]]) { all, count in all.flatMap { first in (0..<count).map { first + [$0] } } }
}

extension Terms {
  /// Whether more than half of some truth values are true.
  func isMajority(_ truths: [Term]) -> Term { areTrue(atLeast: truths.count / 2 + 1, of: truths) }

  func areTrue(atLeast wanted: Int, of truths: [Term]) -> Term {
    // By number: whether at least so many of the truths so far are true.
    var atLeast = [isTrue] + Array(repeating: isFalse, count: wanted)
    for truth in truths {
      for count in atLeast.indices.dropFirst().reversed() {
        atLeast[count] = or(atLeast[count], and(atLeast[count - 1], truth))
      }
    }
    return atLeast[atLeast.count - 1]
  }

  /// Up to eight bytes, the lowest first.
  func number(of bytes: [Term]) -> Term {
    bytes.isEmpty ? constant(0, 8) : bytes.dropFirst().reduce(bytes[0]) { concatenate($0, $1) }
  }
}
