/// Computes decision diagrams for the inputs under which a gate can be true, or can be affected by certain inputs. Each
/// diagram is an over-approximation, and is less precise where the exact diagram would be too large.
final class GateBounds {
  typealias Diagram = DecisionDiagrams.Diagram

  let diagrams = DecisionDiagrams()
  private let circuit: Circuit
  private let preferredInputs: Set<Int32>
  /// The inputs that a diagram keeps when it gets too large to mention all inputs.
  private let preferred: DecisionDiagrams.Variables
  /// For each node, the inputs under which it can be true, and those under which it can be false.
  private var bounds: [(Diagram, Diagram)?] = [(DecisionDiagrams.never, DecisionDiagrams.always)]

  /// The work limit for one BDD operation, in steps.
  enum Effort: Int {
    case gate = 300
    case result = 20_000
  }

  init(_ circuit: Circuit, preferring inputs: Set<Int32>) {
    self.circuit = circuit
    preferredInputs = inputs
    preferred = diagrams.variables(inputs)
    for input in 0..<Int32(circuit.inputCount) {
      let any = DecisionDiagrams.always
      bounds.append((diagrams.literal(input, is: true) ?? any, diagrams.literal(input, is: false) ?? any))
    }
  }

  /// Returns `self`, or a fresh instance if the BDD node table is half full, since nodes are never freed.
  var withRoom: GateBounds { diagrams.isHalfFull ? GateBounds(circuit, preferring: preferredInputs) : self }

  func both(_ first: Diagram, _ second: Diagram, effort: Effort = .gate) -> Diagram {
    diagrams.and(first, second, within: effort.rawValue)
      ?? diagrams.and(coarse(first, effort), coarse(second, effort), within: effort.rawValue) ?? min(first, second)
  }

  func either(_ first: Diagram, _ second: Diagram, effort: Effort = .gate) -> Diagram {
    diagrams.or(first, second, within: effort.rawValue)
      ?? diagrams.or(coarse(first, effort), coarse(second, effort), within: effort.rawValue) ?? DecisionDiagrams.always
  }

  private func coarse(_ diagram: Diagram, _ effort: Effort) -> Diagram {
    diagrams.projection(of: diagram, onto: preferred, within: 4 * effort.rawValue) ?? DecisionDiagrams.always
  }

  func projection(of diagram: Diagram, onto kept: DecisionDiagrams.Variables) -> Diagram {
    diagrams.projection(of: diagram, onto: kept, within: Effort.result.rawValue) ?? DecisionDiagrams.always
  }

  /// The inputs under which a literal can be true.
  func truth(of literal: Circuit.Literal) -> Diagram {
    bounds += repeatElement(nil, count: circuit.gates.count - bounds.count)
    if bounds[literal.node] == nil {
      for node in circuit.cone(of: [literal], without: { bounds[$0] != nil }) {
        let gate = circuit.gates[node]
        bounds[node] = (
          select(gate.test, known(gate.yes), known(gate.no)), select(gate.test, known(!gate.yes), known(!gate.no))
        )
      }
    }
    return known(literal)
  }

  private func known(_ literal: Circuit.Literal) -> Diagram {
    bounds[literal.node].map { literal.isNegated ? $1 : $0 } ?? DecisionDiagrams.always
  }

  /// If-then-else on diagrams: `yes` where the literal can be true, and `no` where it can be false.
  func select(_ test: Circuit.Literal, _ yes: Diagram, _ no: Diagram, effort: Effort = .gate) -> Diagram {
    if yes == no { return yes }
    return either(
      both(truth(of: test), yes, effort: effort), both(truth(of: !test), no, effort: effort), effort: effort)
  }

  /// Computes, for each gate, the input values under which changing a chosen set of inputs can change the gate's
  /// output. (Tiwari and others, "Complete Information Flow Tracking from the Gates Up", 2009.)
  struct Influence {
    private let bounds: GateBounds
    /// The result for each node, or nil if the node depends on the chosen inputs and has not been computed yet.
    private var changes: [Diagram?]
    private let isDependent: [Bool]

    init(of inputs: Set<Int32>, _ bounds: GateBounds) {
      let circuit = bounds.circuit
      var isDependent = [Bool](repeating: false, count: circuit.gates.count)
      for input in inputs { isDependent[Int(input) + 1] = true }
      for (node, gate) in circuit.gates.enumerated().dropFirst(circuit.inputCount + 1) {
        isDependent[node] = isDependent[gate.test.node] || isDependent[gate.yes.node] || isDependent[gate.no.node]
      }
      self.bounds = bounds
      self.isDependent = isDependent
      changes = isDependent.map { $0 ? nil : DecisionDiagrams.never }
      for input in inputs { changes[Int(input) + 1] = DecisionDiagrams.always }
    }

    func reaches(_ node: Int) -> Bool { isDependent[node] }

    /// The inputs under which a literal can be affected by the chosen inputs.
    ///
    /// - Parameter literal: A literal that already existed when this value was created.
    mutating func change(of literal: Circuit.Literal) -> Diagram {
      if let known = changes[literal.node] { return known }
      for node in bounds.circuit.cone(of: [literal], without: { changes[$0] != nil }) {
        let gate = bounds.circuit.gates[node]
        let test = change(of: gate.test)
        let yes = change(of: gate.yes)
        let no = change(of: gate.no)
        var result = bounds.select(gate.test, yes, no)
        if test != DecisionDiagrams.never {
          let differs = bounds.select(gate.yes, bounds.truth(of: !gate.no), bounds.truth(of: gate.no))
          result = bounds.either(result, bounds.both(test, bounds.either(differs, bounds.either(yes, no))))
        }
        changes[node] = result
      }
      return change(of: literal)
    }
  }
}
