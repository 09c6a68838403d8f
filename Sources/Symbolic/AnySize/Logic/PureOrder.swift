/// An uninterpreted sort that stands for the integers. The solver knows their order and their successors, but no other
/// arithmetic.
struct PureOrder {
  let name: String

  static let variables: [String] = ["u", "v", "w"]

  private var atMost: String { "atMost" + name }
  private var zero: String { "zero" + name }
  var successor: String { "successor" + name }
  var predecessor: String { "predecessor" + name }

  var declarations: [String] {
    [
      "(declare-sort \(name) 0)", "(declare-fun \(zero) () \(name))", "(declare-fun \(atMost) (\(name) \(name)) Bool)",
      "(declare-fun \(successor) (\(name)) \(name))", "(declare-fun \(predecessor) (\(name)) \(name))",
    ]
  }

  /// The operation on integers that each function represents. Validation evaluates queries with these meanings.
  var meanings: [String: (variables: [Term], term: Term)] {
    let left = Term.make(.variable("a0"), [], .integer)
    let right = Term.make(.variable("a1"), [], .integer)
    return [
      zero: ([], .number(0)), atMost: ([left, right], left.isAtMost(right)),
      successor: ([left], left + .number(1)), predecessor: ([left], left - .number(1)),
    ]
  }

  var axioms: [String] {
    let next = "(\(successor) u)"
    let previous = "(\(predecessor) u)"
    let ascends = compare("u", "v")
    let descends = compare("v", "u")

    return [
      axiom(2, "(or \(ascends) \(descends))", triggers: ascends),
      axiom(2, "(=> (and \(ascends) \(descends)) (= u v))", triggers: ascends),
      axiom(3, "(=> \(chain(Self.variables)) \(compare("u", "w")))", triggers: ascends + compare("v", "w")),
      axiom(1, "(not \(compare(next, "u")))", triggers: next),
      axiom(2, "(or \(descends) \(compare(next, "v")))", triggers: next + descends, compare(next, "v")),
      axiom(1, "(= (\(successor) \(previous)) u)", triggers: previous),
    ]
  }

  func literal(_ value: Int) -> String { value == 0 ? zero : "(\(successor) \(literal(value - 1)))" }

  func chain(_ operands: [String], isStrict: Bool = false) -> String {
    let links = zip(operands, operands.dropFirst()).map { isStrict ? "(not \(compare($1, $0)))" : compare($0, $1) }
    return links.count == 1 ? links[0] : "(and \(links.joined(separator: " ")))"
  }

  private func compare(_ left: String, _ right: String) -> String { "(\(atMost) \(left) \(right))" }

  /// The axioms have finitely many instances. Their weight is 0, so that they do not use up an attempt's depth.
  private func axiom(_ variableCount: Int, _ claim: String, triggers: String...) -> String {
    let variables = Self.variables.prefix(variableCount).map { "(\($0) \(name))" }.joined()
    return "(forall (\(variables)) (! \(claim) :weight 0\(triggers.map { " :pattern (\($0))" }.joined())))"
  }
}
