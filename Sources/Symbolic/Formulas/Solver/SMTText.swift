/// Writes terms in SMT-LIB 2.6, using the theory of bit vectors.
struct SMTText {
  let terms: Terms
  /// The ids of the variables and terms that have already been declared or defined.
  private var isDefined: Set<Int32> = []

  init(_ terms: Terms) { self.terms = terms }

  /// The definitions of a term and its subterms, except those that were written before.
  mutating func define(_ term: Term) -> String {
    var text = ""
    for next in undefinedParts(of: term) {
      let node = terms.node(next)
      isDefined.insert(next.number)
      if node.operation == .variable {
        text += declaration(next, node)
      } else {
        text += "(define-fun t\(next.number) () \(sort(node)) \(expression(node)))\n"
      }
    }
    return text
  }

  /// An assertion that a term is true, using `let` instead of definitions. Z3 4.8 parses this form twenty times as
  /// fast.
  ///
  /// - Parameter premise: The name of a Boolean on which the assertion is conditional.
  mutating func claim(_ term: Term, if premise: String = "true") -> String {
    var declarations = ""
    var claim = "(assert (=> \(premise) "
    var depth = 1
    for next in undefinedParts(of: term) {
      let node = terms.node(next)
      if node.operation == .variable {
        isDefined.insert(next.number)
        declarations += declaration(next, node)
      } else {
        claim += "(let ((t\(next.number) \(expression(node)))) "
        depth += 1
      }
    }
    return declarations + claim + name(term) + String(repeating: ")", count: depth + 1) + "\n"
  }

  /// The command that checks whether the assertions are satisfiable.
  ///
  /// The query goes to a SAT solver, which is two to four times as fast as Z3's default between `push` and `pop`.
  static func check(milliseconds: Int) -> String {
    "(check-sat-using (try-for (then simplify propagate-values solve-eqs bit-blast sat) \(milliseconds)))\n"
  }

  /// The parts of a term that the solver does not know yet, each after its operands.
  private func undefinedParts(of term: Term) -> [Term] {
    var seen: Set<Int32> = []
    var stack = [term]
    while let next = stack.popLast() {
      let node = terms.node(next)
      if node.operation == .constant || isDefined.contains(next.number) || !seen.insert(next.number).inserted {
        continue
      }
      node.forEachPart { stack.append($0) }
    }
    // Subterms are created before the terms that use them, so sorting by number puts them first.
    return seen.sorted().map { Term(number: $0) }
  }

  private func sort(_ node: Terms.Node) -> String { node.width == 1 ? "Bool" : "(_ BitVec \(node.width))" }

  private func declaration(_ variable: Term, _ node: Terms.Node) -> String {
    let text = "(declare-const t\(variable.number) \(sort(node)))\n"
    let facts = terms.facts(of: variable)
    if node.width == 1 || facts.high >= Facts.mask(Int(node.width)) { return text }
    return text + "(assert (bvule t\(variable.number) \(Self.number(facts.high, Int(node.width)))))\n"
  }

  func declares(_ variable: Term) -> Bool { isDefined.contains(variable.number) }

  static func number(_ value: UInt64, _ width: Int) -> String { "(_ bv\(value) \(width))" }

  func name(_ term: Term) -> String {
    guard let value = terms.value(term) else { return "t\(term.number)" }
    let width = terms.width(term)
    return width == 1 ? (value == 1 ? "true" : "false") : Self.number(value, width)
  }

  /// The text that refers to a term as a bit vector, even if the term is a Boolean.
  private func bits(_ term: Term) -> String {
    terms.width(term) == 1 ? "(ite \(name(term)) #b1 #b0)" : name(term)
  }

  private func expression(_ node: Terms.Node) -> String {
    let a = name(node.a)
    let b = node.b.number >= 0 ? name(node.b) : ""
    let isLogic = node.width == 1
    let inner = terms.width(node.a)

    switch node.operation {
    case .constant, .variable: return ""
    case .not: return isLogic ? "(not \(a))" : "(bvnot \(a))"
    case .and: return isLogic ? "(and \(a) \(b))" : "(bvand \(a) \(b))"
    case .or: return isLogic ? "(or \(a) \(b))" : "(bvor \(a) \(b))"
    case .xor: return isLogic ? "(xor \(a) \(b))" : "(bvxor \(a) \(b))"
    case .add: return isLogic ? "(xor \(a) \(b))" : "(bvadd \(a) \(b))"
    case .multiply: return isLogic ? "(and \(a) \(b))" : "(bvmul \(a) \(b))"
    case .unsignedDivide: return "(bvudiv \(a) \(b))"
    case .unsignedRemainder: return "(bvurem \(a) \(b))"
    case .signedDivide: return "(bvsdiv \(a) \(b))"
    case .signedRemainder: return "(bvsrem \(a) \(b))"
    case .shiftLeft: return "(bvshl \(a) \(b))"
    case .shiftRight: return "(bvlshr \(a) \(b))"
    case .shiftRightSigned: return "(bvashr \(a) \(b))"

    case .extract:
      let text = "((_ extract \(Int(node.value) + Int(node.width) - 1) \(node.value)) \(a))"
      return isLogic ? "(= \(text) #b1)" : text

    case .zeroExtend: return "((_ zero_extend \(Int(node.width) - inner)) \(bits(node.a)))"
    case .signExtend: return "((_ sign_extend \(Int(node.width) - inner)) \(bits(node.a)))"
    case .concatenate: return "(concat \(bits(node.b)) \(bits(node.a)))"
    case .equal: return "(= \(a) \(b))"
    case .less: return "(bvult \(a) \(b))"
    case .lessSigned: return "(bvslt \(a) \(b))"
    case .choose: return "(ite \(a) \(b) \(name(node.c)))"
    case .trailingZeros, .leadingZeros, .population: return count(node)
    }
  }

  /// SMT-LIB has no operations that count bits.
  private func count(_ node: Terms.Node) -> String {
    let width = Int(node.width)
    let facts = terms.facts(of: node.a)
    let positions = (0..<width).filter { facts.bits >> UInt64($0) & 1 == 1 }
    func bit(_ position: Int) -> String { "(= ((_ extract \(position) \(position)) \(name(node.a))) #b1)" }
    if node.operation == .population {
      // A narrow bit vector is enough to hold the count.
      let narrow = min(width, 64 - positions.count.leadingZeroBitCount)
      let ones = positions.map { "(ite \(bit($0)) \(Self.number(1, narrow)) \(Self.number(0, narrow)))" }
      let sum = ones.count < 2 ? ones.first ?? Self.number(0, narrow) : "(bvadd \(ones.joined(separator: " ")))"
      return "((_ zero_extend \(width - narrow)) \(sum))"
    }
    let isTrailing = node.operation == .trailingZeros
    return (isTrailing ? positions.reversed() : positions).reduce(Self.number(UInt64(width), width)) {
      "(ite \(bit($1)) \(Self.number(UInt64(isTrailing ? $1 : width - 1 - $1), width)) \($0))"
    }
  }
}
