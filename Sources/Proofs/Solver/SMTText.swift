/// Terms in the language of SMT solvers, SMT-LIB 2.6 with the theory of bit vectors.
struct SMTText {
  let terms: Terms
  /// What was said of each term already.
  private var isDefined: Set<Int32> = []

  init(_ terms: Terms) { self.terms = terms }

  /// Definitions of what a term consists of, as far as they have not been given before.
  mutating func define(_ term: Term) -> String {
    var text = ""
    for next in news(of: term) {
      let node = terms.node(next)
      if node.operation == .variable {
        text += declaration(next, node)
      } else {
        text += "(define-fun t\(next.number) () \(sort(node)) \(expression(node)))\n"
      }
    }
    return text
  }

  /// The claim that a term is true, by itself. Z3 4.8 reads it twenty times as fast as definitions.
  mutating func claim(_ term: Term) -> String {
    var (declarations, claim, depth) = ("", "(assert ", 0)
    for next in news(of: term) {
      let node = terms.node(next)
      if node.operation == .variable {
        declarations += declaration(next, node)
      } else {
        claim += "(let ((t\(next.number) \(expression(node)))) "
        depth += 1
      }
    }
    return declarations + claim + name(term) + String(repeating: ")", count: depth + 1) + "\n"
  }

  /// What a term consists of and has not been spoken of, parts first. From here on it has.
  private mutating func news(of term: Term) -> [Term] {
    var news: [Term] = []
    var stack = [term]
    while let next = stack.last {
      if isDefined.contains(next.number) {
        stack.removeLast()
        continue
      }
      let node = terms.node(next)
      let missing = [node.a, node.b, node.c].filter { $0.number >= 0 && !isDefined.contains($0.number) }
      if !missing.isEmpty {
        stack += missing
        continue
      }
      stack.removeLast()
      isDefined.insert(next.number)
      if node.operation != .constant { news.append(next) }
    }
    return news
  }

  private func sort(_ node: Terms.Node) -> String { node.width == 1 ? "Bool" : "(_ BitVec \(node.width))" }

  private func declaration(_ variable: Term, _ node: Terms.Node) -> String {
    let text = "(declare-const t\(variable.number) \(sort(node)))\n"
    let facts = terms.facts(of: variable)
    if node.width == 1 || facts.high >= Facts.mask(Int(node.width)) { return text }
    return text + "(assert (bvule t\(variable.number) \(Self.number(facts.high, Int(node.width)))))\n"
  }

  /// Whether a solver has heard of a term.
  func knows(_ term: Term) -> Bool { isDefined.contains(term.number) }

  static func number(_ value: UInt64, _ width: Int) -> String { "(_ bv\(value) \(width))" }

  /// How a term is called where it is used.
  func name(_ term: Term) -> String {
    guard let value = terms.value(term) else { return "t\(term.number)" }
    let width = terms.width(term)
    return width == 1 ? (value == 1 ? "true" : "false") : Self.number(value, width)
  }

  /// The same as a bit vector, also where it is a truth value.
  private func bits(_ term: Term) -> String {
    terms.width(term) == 1 ? "(ite \(name(term)) #b1 #b0)" : name(term)
  }

  private func expression(_ node: Terms.Node) -> String {
    let (a, b) = (name(node.a), node.b.number >= 0 ? name(node.b) : "")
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

  /// The language has no operation that counts bits.
  private func count(_ node: Terms.Node) -> String {
    let width = Int(node.width)
    let facts = terms.facts(of: node.a)
    let positions = (0..<width).filter { facts.bits >> UInt64($0) & 1 == 1 }
    func bit(_ position: Int) -> String { "(= ((_ extract \(position) \(position)) \(name(node.a))) #b1)" }
    if node.operation == .population {
      // Few bits are enough for the number of bits.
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
