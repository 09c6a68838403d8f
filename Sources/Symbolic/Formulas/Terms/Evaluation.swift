/// Evaluates terms, given values for their variables.
///
/// The subterms are sorted once, after which each evaluation is a single pass over them.
package struct Evaluation {
  private struct Step {
    var node: Terms.Node
    var target: Int32
    /// The width of the first operand.
    var inner: UInt8
  }

  private var steps: [Step] = []
  private var variables: [(target: Int32, number: Int)] = []
  private var slots: [Int32: Int32] = [:]
  private var values: [UInt64] = []

  package init(of roots: [Term], _ terms: Terms) {
    for term in terms.parts(of: roots) {
      var node = terms.node(term)
      let target = Int32(values.count)
      slots[term.number] = target
      values.append(node.operation == .constant ? node.value : 0)
      if node.operation == .constant { continue }
      if node.operation == .variable {
        variables.append((target, Int(node.value)))
        continue
      }
      let inner = UInt8(terms.width(node.a))
      node.a = Term(number: slots[node.a.number]!)
      if node.b.number >= 0 { node.b = Term(number: slots[node.b.number]!) }
      if node.c.number >= 0 { node.c = Term(number: slots[node.c.number]!) }
      steps.append(Step(node: node, target: target, inner: inner))
    }
  }

  /// `assignment` has the value of each variable, indexed by variable number.
  package mutating func run(_ assignment: [UInt64]) {
    values.withUnsafeMutableBufferPointer { [variables, steps] values in
      for (target, number) in variables { values[Int(target)] = number < assignment.count ? assignment[number] : 0 }
      for step in steps {
        values[Int(step.target)] =
          Self.result(of: step.node, Int(step.inner), values) & Facts.mask(Int(step.node.width))
      }
    }
  }

  /// The value of a term or subterm in the most recent call to `run`.
  package subscript(term: Term) -> UInt64 { values[Int(slots[term.number]!)] }

  private static func result(
    of node: Terms.Node, _ inner: Int, _ values: UnsafeMutableBufferPointer<UInt64>
  ) -> UInt64 {
    let a = values[Int(node.a.number)]
    switch node.operation {
    case .choose: return a == 1 ? values[Int(node.b.number)] : values[Int(node.c.number)]
    case .extract: return a >> node.value
    default:
      let b = node.b.number < 0 ? 0 : values[Int(node.b.number)]
      return Terms.result(of: node.operation, width: Int(node.width), inner: inner, a, b)
    }
  }
}

extension Terms {
  /// The given terms and all their subterms, each after its operands.
  func parts(of roots: [Term]) -> [Term] {
    var isNeeded = [Bool](repeating: false, count: count)
    for root in roots { isNeeded[Int(root.number)] = true }
    // Subterms are created before the terms that use them, so one backward pass finds them all.
    for number in isNeeded.indices.reversed() where isNeeded[number] {
      node(Term(number: Int32(number))).forEachPart { isNeeded[Int($0.number)] = true }
    }
    return isNeeded.indices.lazy.filter { isNeeded[$0] }.map { Term(number: Int32($0)) }
  }

  /// The result of any operation except a choice or an extract. The bits above `width` are unspecified.
  ///
  /// - Parameter inner: The width of the first operand.
  @inline(__always)
  static func result(of operation: Operation, width: Int, inner: Int, _ a: UInt64, _ b: UInt64) -> UInt64 {
    switch operation {
    case .constant, .variable, .choose, .extract: return 0
    case .not: return ~a
    case .zeroExtend: return a
    case .signExtend: return UInt64(bitPattern: signed(a, inner))
    case .trailingZeros: return UInt64(min(width, a.trailingZeroBitCount))
    case .leadingZeros: return UInt64(a.leadingZeroBitCount - (64 - width))
    case .population: return UInt64(a.nonzeroBitCount)
    case .and: return a & b
    case .or: return a | b
    case .xor: return a ^ b
    case .add: return a &+ b
    case .multiply: return a &* b
    case .unsignedDivide: return b == 0 ? 0 : a / b
    case .unsignedRemainder: return b == 0 ? a : a % b

    case .signedDivide, .signedRemainder:
      let left = signed(a, width)
      let right = signed(b, width)
      if right == 0 || right == -1 { return operation == .signedDivide ? 0 &- a : 0 }
      return UInt64(bitPattern: operation == .signedDivide ? left / right : left % right)

    case .shiftLeft: return b >= UInt64(width) ? 0 : a << b
    case .shiftRight: return b >= UInt64(width) ? 0 : a >> b
    case .shiftRightSigned: return UInt64(bitPattern: signed(a, width) >> Int64(min(b, 63)))
    case .concatenate: return a | b << UInt64(inner)
    case .equal: return a == b ? 1 : 0
    case .less: return a < b ? 1 : 0
    case .lessSigned: return signed(a, inner) < signed(b, inner) ? 1 : 0
    }
  }
}
