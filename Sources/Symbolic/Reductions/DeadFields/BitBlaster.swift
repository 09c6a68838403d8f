import DistCheckFormulas

/// Turns terms into gates, bit by bit. `Terms.result` defines the meaning of each operation.
///
/// (Kroening and Strichman, "Decision Procedures", 2008, chapter 6.)
struct BitBlaster {
  /// The bits of a number, least significant first.
  typealias Bits = [Circuit.Literal]

  private let terms: Terms
  private let circuit: Circuit
  private var known: [Term: Bits] = [:]

  init(_ terms: Terms, _ circuit: Circuit) {
    self.terms = terms
    self.circuit = circuit
  }

  mutating func define(_ variable: Term, as bits: Bits) { known[variable] = bits }

  /// Gives up when the circuit has more than `maxGates` gates.
  mutating func bits(of root: Term, maxGates: Int = .max) throws(Untranslatable) -> Bits {
    var stack = [root]
    while let term = stack.last {
      if known[term] != nil {
        stack.removeLast()
        continue
      }

      let node = terms.node(term)
      let count = stack.count
      node.forEachPart { if known[$0] == nil { stack.append($0) } }
      guard stack.count == count else { continue }

      guard node.operation != .variable, circuit.gates.count <= maxGates else {
        throw Untranslatable(Reason.tooLarge, kind: .limit)
      }
      let possible = terms.facts(of: term).bits
      known[term] = result(of: node).enumerated().map { possible >> UInt64($0) & 1 == 1 ? $1 : .off }
    }
    return known[root] ?? []
  }

  private func result(of node: Terms.Node) -> Bits {
    let a = known[node.a] ?? []
    let b = known[node.b] ?? []
    let width = Int(node.width)

    switch node.operation {
    case .constant, .variable: return Self.constant(node.value, width)
    case .not: return a.map(!)
    case .and: return zip(a, b).map(circuit.and)
    case .or: return zip(a, b).map(circuit.or)
    case .xor: return zip(a, b).map(circuit.xor)
    case .add: return add(a, b)
    case .multiply: return multiply(a, b)
    case .unsignedDivide: return divide(a, b).quotient
    case .unsignedRemainder: return divide(a, b).remainder

    case .signedDivide, .signedRemainder:
      let first = a[width - 1]
      let second = b[width - 1]
      let (quotient, remainder) = divide(negate(a, if: first), negate(b, if: second))
      return node.operation == .signedDivide
        ? choose(circuit.any(b), negate(quotient, if: circuit.xor(first, second)), negate(a, if: .on))
        : negate(remainder, if: first).map { circuit.and($0, circuit.any(b)) }

    case .shiftLeft: return shiftRight(a.reversed(), by: b, filling: .off).reversed()
    case .shiftRight: return shiftRight(a, by: b, filling: .off)
    case .shiftRightSigned: return shiftRight(a, by: b, filling: a[width - 1])
    case .extract: return Self.resized(a.dropFirst(Int(node.value)), to: width)
    case .zeroExtend: return Self.resized(a, to: width)
    case .signExtend: return Self.resized(a, to: width, filling: a[a.count - 1])
    case .concatenate: return a + b
    case .equal: return [!circuit.any(zip(a, b).map(circuit.xor))]
    case .less: return [less(a, b)]
    case .lessSigned: return [less(a.dropLast() + [!a[a.count - 1]], b.dropLast() + [!b[b.count - 1]])]
    case .choose: return choose(a[0], b, known[node.c] ?? [])
    case .trailingZeros: return trailingZeros(a)
    case .leadingZeros: return trailingZeros(a.reversed())

    case .population:
      return a.reduce(Self.constant(0, width)) { $1 == .off ? $0 : add($0, Self.resized([$1], to: width)) }
    }
  }

  static func constant(_ value: UInt64, _ width: Int) -> Bits {
    (0..<width).map { value >> UInt64($0) & 1 == 1 ? .on : .off }
  }

  private static func resized(
    _ bits: some Collection<Circuit.Literal>, to width: Int, filling: Circuit.Literal = .off
  ) -> Bits {
    Array(bits.prefix(width)) + repeatElement(filling, count: max(0, width - bits.count))
  }

  private func choose(_ test: Circuit.Literal, _ yes: Bits, _ no: Bits) -> Bits {
    zip(yes, no).map { circuit.choose(test, $0, $1) }
  }

  func less(_ a: Bits, _ b: Bits) -> Circuit.Literal {
    zip(a, b).reduce(.off) { below, pair in
      circuit.choose(pair.0, circuit.and(pair.1, below), circuit.or(pair.1, below))
    }
  }

  private func add(_ a: Bits, _ b: Bits, carry: Circuit.Literal = .off) -> Bits {
    var carry = carry
    return zip(a, b).map { first, second in
      let differs = circuit.xor(first, second)
      defer { carry = circuit.choose(differs, carry, first) }
      return circuit.xor(differs, carry)
    }
  }

  private func negate(_ a: Bits, if test: Circuit.Literal) -> Bits {
    add(a.map { circuit.xor($0, test) }, Self.constant(0, a.count), carry: test)
  }

  private func multiply(_ a: Bits, _ b: Bits) -> Bits {
    b.indices.reduce(Self.constant(0, a.count)) { sum, place in
      guard b[place] != .off else { return sum }
      return add(sum, Self.constant(0, place) + a.dropLast(place).map { circuit.and($0, b[place]) })
    }
  }

  /// Long division. Dividing by zero gives the quotient 0, and the dividend as the remainder.
  private func divide(_ a: Bits, _ b: Bits) -> (quotient: Bits, remainder: Bits) {
    let divisor = b + [.off]
    let isDefined = circuit.any(b)
    var quotient = Self.constant(0, a.count)
    var remainder = Self.constant(0, a.count)
    let length = (a.lastIndex { $0 != .off } ?? -1) + 1
    for place in (0..<length).reversed() {
      let part = [a[place]] + remainder
      quotient[place] = circuit.and(isDefined, !less(part, divisor))
      let rest = choose(quotient[place], add(part, divisor.map(!), carry: .on), part)
      remainder = Self.resized(rest.prefix(length - place), to: a.count)
    }
    return (quotient, remainder)
  }

  private func shiftRight(_ a: Bits, by amount: Bits, filling: Circuit.Literal) -> Bits {
    amount.indices.reduce(a) { bits, place in
      guard amount[place] != .off else { return bits }
      return choose(
        amount[place], Self.resized(bits.dropFirst(1 << min(place, 6)), to: a.count, filling: filling), bits)
    }
  }

  private func trailingZeros(_ a: Bits) -> Bits {
    a.indices.reversed().reduce(Self.constant(UInt64(a.count), a.count)) { count, place in
      a[place] == .off ? count : choose(a[place], Self.constant(UInt64(place), a.count), count)
    }
  }
}
