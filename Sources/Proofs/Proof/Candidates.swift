import DistCheckCore

/// Conditions that may well be true in all states, made from the types of the state: which sets of identities lie within each
/// other, are disjoint, or have one element at most.
///
/// Those that some reached state refutes are left out; induction finds out which of the others hold. (As DistAI does it for
/// formulas with quantifiers: Yao et al., "DistAI: Data-Driven Automated Invariant Learning for Distributed Protocols",
/// 2021.)
struct Candidates {
  struct Candidate {
    /// As it is written in a specification.
    var text: String
    /// By the bytes of a state.
    var term: ([Term]) -> Term
  }

  /// A set of values of a finite type, as the state has it or as its maps say.
  private struct Members {
    var text: String
    /// The type of its elements, and how many there are.
    var domain: String
    var count: Int
    /// Of which part of the state it speaks: two sets by the same map are disjoint anyhow.
    var source: String
    var contains: (Int, [Term]) -> Term
  }

  private let terms: Terms
  private var sets: [Members] = []
  private var conditions: [Candidate] = []

  init(_ layout: Layout, _ terms: Terms) {
    self.terms = terms
    add(layout, at: 0, "s")
  }

  /// Far fewer than there are pairs of parts: with more, the solver would take too long.
  private static let most = 4_000

  func all() -> [Candidate] {
    var found: [Candidate] = []
    for set in sets {
      found.append(
        Candidate(text: "\(set.text).count <= 1") { [terms] bytes in
          let members = (0..<set.count).map { set.contains($0, bytes) }
          var isTwo = terms.isFalse
          var isOne = terms.isFalse
          for member in members {
            isTwo = terms.or(isTwo, terms.and(isOne, member))
            isOne = terms.or(isOne, member)
          }
          return terms.not(isTwo)
        })
      for condition in conditions {
        found.append(
          Candidate(text: "\(set.text).isEmpty || \(condition.text)") { [terms] bytes in
            let isEmpty = (0..<set.count).reduce(terms.isTrue) { terms.and($0, terms.not(set.contains($1, bytes))) }
            return terms.or(isEmpty, condition.term(bytes))
          })
      }
    }
    for (index, first) in sets.enumerated() {
      for (other, second) in sets.enumerated() where other != index && first.domain == second.domain {
        if first.source == second.source { continue }
        found.append(
          Candidate(text: "\(first.text).isSubset(of: \(second.text))") { [terms] bytes in
            (0..<first.count).reduce(terms.isTrue) { all, member in
              terms.and(all, terms.or(terms.not(first.contains(member, bytes)), second.contains(member, bytes)))
            }
          })
        if other < index { continue }
        found.append(
          Candidate(text: "\(first.text).isDisjoint(with: \(second.text))") { [terms] bytes in
            (0..<first.count).reduce(terms.isTrue) { all, member in
              terms.and(all, terms.not(terms.and(first.contains(member, bytes), second.contains(member, bytes))))
            }
          })
      }
    }
    return Array(found.prefix(Self.most))
  }

  // MARK: What a state says

  private mutating func add(_ layout: Layout, at offset: Int, _ text: String) {
    switch layout.kind {
    case .record(let fields):
      for field in fields { add(field.layout, at: offset + field.offset, "\(text).\(field.name)") }
    case .subset(let values):
      guard let domain = layout.domain else { return }
      sets.append(
        Members(text: text, domain: domain.layout.typeName, count: values.count, source: text) {
          [terms] member, bytes in
          terms.extract(bytes[offset + member / 8], from: member % 8, width: 1)
        })
    case .map(let keys, let value):
      guard let domain = layout.domain else { return }
      for (test, holds) in tests(of: value) {
        sets.append(
          Members(
            text: "\(text).keys { \(test) }", domain: domain.layout.typeName, count: keys.count, source: text
          ) { key, bytes in holds(Array(bytes[(offset + key * value.stride)...].prefix(value.size))) })
      }
    case .ordinal, .enumeration:
      for (test, holds) in tests(of: layout) {
        conditions.append(
          Candidate(text: test.replacing("$0", with: text)) { bytes in
            holds(Array(bytes[offset...].prefix(layout.size)))
          })
      }
    default: break
    }
  }

  /// What can be asked of a value, `$0`.
  private func tests(of layout: Layout) -> [(text: String, holds: ([Term]) -> Term)] {
    switch layout.kind {
    case .ordinal(let values) where values.count <= 8 && layout.identity == nil:
      return values.enumerated().compactMap { ordinal, value in
        let holds: ([Term]) -> Term = { [terms] bytes in
          let whole = bytes.dropFirst().reduce(bytes[0]) { terms.concatenate($0, $1) }
          return terms.equal(whole, terms.constant(UInt64(ordinal), layout.size * 8))
        }
        return switch value {
        case .boolean(let value): (value ? "$0" : "!$0", holds)
        case .name(let name): ("$0 == .\(name)", holds)
        case .integer(let number): ("$0 == \(number)", holds)
        default: nil
        }
      }
    case .subset(let values):
      let isEmpty: ([Term]) -> Term = { [terms] bytes in
        (0..<values.count).reduce(terms.isTrue) {
          terms.and($0, terms.not(terms.extract(bytes[$1 / 8], from: $1 % 8, width: 1)))
        }
      }
      return [("$0.isEmpty", isEmpty), ("!$0.isEmpty", { [terms] in terms.not(isEmpty($0)) })]
    default: return []
    }
  }
}
