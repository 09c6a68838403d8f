/// A Boolean circuit of multiplexers. Each gate is simplified when it is created, and stored only once.
///
/// (Structural hashing with two-level rules: Brummayer and Biere, "Local Two-Level And-Inverter Graph Minimization
/// without Blowup", 2006.)
final class Circuit {
  /// A node, or its negation. Node 0 is false, and the inputs follow it.
  struct Literal: Hashable, Comparable {
    fileprivate let code: Int32

    static var off: Literal { Literal(code: 0) }
    static var on: Literal { Literal(code: 1) }

    var node: Int { Int(code >> 1) }
    var isNegated: Bool { code & 1 == 1 }

    static prefix func ! (literal: Literal) -> Literal { Literal(code: literal.code ^ 1) }
    static func < (left: Literal, right: Literal) -> Bool { left.code < right.code }
  }

  /// `test ? yes : no`. It is a conjunction if `no` is false.
  struct Gate: Hashable {
    var test: Literal
    var yes: Literal
    var no: Literal

    var inputs: [Literal] { [test, yes, no] }
  }

  let inputCount: Int
  /// The gate of each node. The entries for the constant and for the inputs are unused.
  private(set) var gates: [Gate]
  private var known: [Gate: Literal] = [:]

  init(inputCount: Int) {
    self.inputCount = inputCount
    gates = Array(repeating: Gate(test: .off, yes: .off, no: .off), count: inputCount + 1)
  }

  func input(_ number: Int) -> Literal { Literal(code: Int32(2 * number + 2)) }

  func isGate(_ node: Int) -> Bool { node > inputCount }

  // MARK: Making gates

  func and(_ first: Literal, _ second: Literal) -> Literal {
    let low = min(first, second)
    let high = max(first, second)
    if low == .off || low == !high { return .off }
    if low == .on || low == high { return high }

    // Gates are created after their inputs, so only the newer of the two literals can depend on the other.
    let gate = gates[high.node]
    if isGate(high.node), gate.no == .off {
      for (one, other) in [(gate.test, gate.yes), (gate.yes, gate.test)] {
        if one == low { return high.isNegated ? and(low, !other) : high }
        if one == !low { return high.isNegated ? low : .off }
      }
    } else if isGate(high.node), gate.test.node == low.node {
      return and(low, cofactor(of: high, where: low))
    }

    return keep(Gate(test: low, yes: high, no: .off))
  }

  func or(_ first: Literal, _ second: Literal) -> Literal { !and(!first, !second) }
  func xor(_ first: Literal, _ second: Literal) -> Literal {
    choose(min(first, second), !max(first, second), max(first, second))
  }
  func all(_ literals: some Sequence<Literal>) -> Literal { literals.reduce(.on, and) }
  func any(_ literals: some Sequence<Literal>) -> Literal { literals.reduce(.off, or) }

  func choose(_ test: Literal, _ yes: Literal, _ no: Literal) -> Literal {
    if test.isNegated { return choose(!test, no, yes) }
    if test == .off || yes == no { return no }
    let yes = cofactor(of: yes, where: test)
    let no = cofactor(of: no, where: !test)
    if yes == no { return no }
    if no.node == 0 { return no == .off ? and(test, yes) : or(!test, yes) }
    if yes.node == 0 { return yes == .off ? and(!test, no) : or(test, no) }
    return no.isNegated ? !keep(Gate(test: test, yes: !yes, no: !no)) : keep(Gate(test: test, yes: yes, no: no))
  }

  /// Simplifies a literal by looking at its own gate, assuming that the literal `truth` is true.
  private func cofactor(of literal: Literal, where truth: Literal) -> Literal {
    if literal.node == truth.node { return literal == truth ? .on : .off }
    guard isGate(literal.node) else { return literal }
    let gate = gates[literal.node]
    let result: Literal
    if gate.test.node == truth.node {
      result = gate.test == truth ? gate.yes : gate.no
    } else if gate.no == .off && gate.yes.node == truth.node {
      result = gate.yes == truth ? gate.test : .off
    } else {
      return literal
    }
    return literal.isNegated ? !result : result
  }

  private func keep(_ gate: Gate) -> Literal {
    if let literal = known[gate] { return literal }
    let literal = Literal(code: Int32(2 * gates.count))
    known[gate] = literal
    gates.append(gate)
    return literal
  }

  // MARK: Parts

  /// The gates that some literals depend on, each after its inputs and near the gates that use it.
  ///
  /// - Parameter isKnown: Selects gates to leave out, together with the gates that only they depend on.
  func cone(of roots: [Literal], without isKnown: (Int) -> Bool = { _ in false }) -> [Int] {
    var order = [Int]()
    var seen = Set<Int>()
    var stack = roots.reversed().map { (node: $0.node, isDone: false) }
    while let (node, isDone) = stack.popLast() {
      if isDone {
        order.append(node)
      } else if isGate(node), !isKnown(node), seen.insert(node).inserted {
        stack.append((node, true))
        // In a long chain of gates, the rest of the chain is the input that was created later. Visiting that input
        // first keeps few values live at a time.
        for input in gates[node].inputs.sorted() { stack.append((input.node, false)) }
      }
    }
    return order
  }

  /// Returns the roots with the circuit's inputs replaced by other literals.
  ///
  /// - Parameter cone: The cone of the roots.
  func substituting(_ inputs: [Literal], in roots: [Literal], cone: [Int]) -> [Literal] {
    var images: [Int: Literal] = [:]
    func image(_ literal: Literal) -> Literal {
      let plain = literal.isNegated ? !literal : literal
      let found: Literal =
        if literal.node == 0 {
          .off
        } else if isGate(literal.node) {
          images[literal.node] ?? plain
        } else {
          inputs[literal.node - 1]
        }
      return literal.isNegated ? !found : found
    }

    for node in cone {
      let old = gates[node]
      let new = Gate(test: image(old.test), yes: image(old.yes), no: image(old.no))
      if new != old { images[node] = choose(new.test, new.yes, new.no) }
    }
    return roots.map(image)
  }
}
