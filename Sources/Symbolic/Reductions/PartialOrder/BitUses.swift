import DistCheckFormulas

/// Computes which bits of which variables can affect the value of some terms.
///
/// The analysis goes from a term to its operands, tracking which bits are needed. Compilers call this demanded bits
/// (Warren, "Hacker's Delight", 2002).
struct BitUses {
  private let terms: Terms
  private var seen: [Term: UInt64] = [:]
  /// The demanded bits of each variable, keyed by its number.
  private(set) var variables: [Int: UInt64] = [:]

  init(_ terms: Terms) { self.terms = terms }

  mutating func add(_ term: Term, _ bits: UInt64 = .max) {
    var stack = [(term, bits)]
    while let (term, asked) = stack.popLast() {
      let node = terms.node(term)
      let new = asked & terms.facts(of: term).bits & ~seen[term, default: 0]
      if new == 0 || node.operation == .constant { continue }
      seen[term, default: 0] |= new
      if node.operation == .variable {
        variables[Int(node.value), default: 0] |= new
      } else {
        stack += parts(of: node, new)
      }
    }
  }

  private func parts(of node: Terms.Node, _ bits: UInt64) -> [(Term, UInt64)] {
    let all = UInt64.max
    // All bits from the lowest up to the highest demanded bit.
    let below = all >> UInt64(bits.leadingZeroBitCount)
    switch node.operation {
    case .constant, .variable: return []
    case .not: return [(node.a, bits)]
    case .xor: return [(node.a, bits), (node.b, bits)]
    case .and: return [(node.a, bits & terms.facts(of: node.b).bits), (node.b, bits & terms.facts(of: node.a).bits)]
    case .or:
      return [(node.a, bits & ~(terms.value(node.b) ?? 0)), (node.b, bits & ~(terms.value(node.a) ?? 0))]
    case .add, .multiply: return [(node.a, below), (node.b, below)]
    case .extract: return [(node.a, bits << node.value)]
    case .zeroExtend: return [(node.a, bits)]
    case .signExtend:
      let width = terms.width(node.a)
      return [(node.a, bits & Facts.mask(width) | (bits >> UInt64(width) == 0 ? 0 : 1 << UInt64(width - 1)))]
    case .concatenate:
      return [(node.a, bits & Facts.mask(terms.width(node.a))), (node.b, bits >> UInt64(terms.width(node.a)))]
    case .choose: return [(node.a, 1), (node.b, bits), (node.c, bits)]
    case .shiftLeft, .shiftRight:
      guard let shift = terms.value(node.b), shift < 64 else { return [(node.a, all), (node.b, all)] }
      return [(node.a, node.operation == .shiftLeft ? bits >> shift : bits << shift)]
    default: return [node.a, node.b, node.c].filter { $0.number >= 0 }.map { ($0, all) }
    }
  }
}

/// Traces each bit of a term back to a constant, or to the variable bit that it was copied from.
struct BitOrigins {
  enum Origin: Equatable {
    case constant(Bool)
    case variable(Int, bit: Int)
    case unknown
  }

  private let terms: Terms
  private var known: [UInt64: Origin] = [:]

  init(_ terms: Terms) { self.terms = terms }

  mutating func origin(of term: Term, _ bit: Int, depth: Int = 0) -> Origin {
    let node = terms.node(term)
    if node.operation == .constant { return .constant(node.value >> UInt64(bit) & 1 == 1) }
    if terms.facts(of: term).bits >> UInt64(bit) & 1 == 0 { return .constant(false) }
    if node.operation == .variable { return .variable(Int(node.value), bit: bit) }
    if depth > 500 { return .unknown }
    let key = UInt64(UInt32(bitPattern: term.number)) << 6 | UInt64(bit)
    if let found = known[key] { return found }
    let found = copied(node, bit, depth + 1)
    known[key] = found
    return found
  }

  private mutating func copied(_ node: Terms.Node, _ bit: Int, _ depth: Int) -> Origin {
    switch node.operation {
    case .and, .or, .xor:
      let first = origin(of: node.a, bit, depth: depth)
      let second = origin(of: node.b, bit, depth: depth)
      let neutral = Origin.constant(node.operation == .and)
      if first == neutral { return second }
      if second == neutral { return first }
      if node.operation == .xor { return .unknown }
      let absorbing = Origin.constant(node.operation == .or)
      if first == absorbing || second == absorbing { return absorbing }
      return first == second ? first : .unknown
    case .choose:
      let first = origin(of: node.b, bit, depth: depth)
      return first != .unknown && first == origin(of: node.c, bit, depth: depth) ? first : .unknown
    case .extract: return origin(of: node.a, bit + Int(node.value), depth: depth)
    case .zeroExtend: return bit < terms.width(node.a) ? origin(of: node.a, bit, depth: depth) : .constant(false)
    case .concatenate:
      let width = terms.width(node.a)
      return bit < width ? origin(of: node.a, bit, depth: depth) : origin(of: node.b, bit - width, depth: depth)
    case .shiftLeft, .shiftRight:
      guard let shift = terms.value(node.b), shift < 64 else { return .unknown }
      let source = node.operation == .shiftLeft ? bit - Int(shift) : bit + Int(shift)
      return (0..<Int(node.width)).contains(source) ? origin(of: node.a, source, depth: depth) : .constant(false)
    default: return .unknown
    }
  }
}
