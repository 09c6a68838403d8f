import DistCheckFormulas
import DistCheckKernel

/// Finds out in which states a field is dead: nothing reads it before it is overwritten.
///
/// A field is *read* in a state if a different value could change a guard, a failure, a property or another field. The
/// fields that decide whether it is read are its *control*. A field is live in the states where it is read, and in the
/// states from which a step leads to a live state without overwriting the field. This is a least fixed point over the
/// values of the control, while all other fields can have any value.
///
/// Two states that differ only in a dead field take the same steps, to states that again differ only in a dead field.
/// So they are bisimilar. (Yorav and Grumberg, "Static Analysis for State-Space Reductions Preserving Temporal Logics",
/// 2004; van de Pol and Timmer, "State Space Reduction of Linear Processes Using Control Flow Reconstruction", 2009.)
///
/// A field that records history never becomes dead, because a property keeps reading it. Once no step reads or changes
/// such a field any more, its value is replaced by the smallest value for which all properties give the same results.
struct DeadFieldAnalysis {
  private typealias Diagram = DecisionDiagrams.Diagram
  private typealias Influence = GateBounds.Influence

  private let system: SystemCircuit
  private var bounds: GateBounds
  private let isStopped: () -> Bool
  private var diagrams: DecisionDiagrams { bounds.diagrams }
  /// The step count at which the analysis of the current field is abandoned.
  private var limit = 0
  private var isExhausted: Bool { diagrams.steps > limit || diagrams.isFull || isStopped() }

  private static let stepsForField = 10_000_000

  /// Also returns the names of the fields whose analysis was abandoned.
  static func fields(
    of formulas: SystemFormulas, _ system: SystemCircuit, _ bounds: GateBounds, isStopped: @escaping () -> Bool
  ) -> (dead: [DeadField], givenUp: [String]) {
    var analysis = DeadFieldAnalysis(system: system, bounds: bounds, isStopped: isStopped)
    let initial = formulas.system.initialStates[0].withUnsafeBytes { Array($0) }
    let layout = formulas.system.layout
    let kept = SystemCircuit.ghostBytes(of: layout).union(layout.networks.flatMap(\.bytes))

    var dead = [DeadField]()
    var givenUp = [String]()
    for part in StateParts(formulas).parts {
      guard let first = part.bytes.first, part.bytes.last == first + part.bytes.count - 1,
        kept.isDisjoint(with: part.bytes)
      else { continue }
      let (name, term) = formulas.terms.variables[part.variables[0]]
      let field = Field(
        bytes: first..<first + part.bytes.count, inputs: part.variables.flatMap { system.inputs[$0] ?? [] },
        valueCount: part.isNumber && part.bytes.count == 1 && formulas.terms.facts(of: term).high < 64
          ? Int(formulas.terms.facts(of: term).high) + 1 : nil)
      let shortName = String(name.dropFirst("s.".count).prefix { !".[ ".contains($0) })

      analysis.bounds = analysis.bounds.withRoom
      analysis.limit = analysis.diagrams.steps + stepsForField
      for (change, live) in analysis.resets(of: field, to: Array(initial[field.bytes])) {
        let isLive = system.condition(live, analysis.diagrams)
        dead.append(DeadField(name: shortName, offset: first, change: change, isLive: isLive))
      }
      if analysis.isExhausted { givenUp.append(shortName) }
    }
    return (dead, givenUp)
  }

  private struct Field {
    var bytes: Range<Int>
    var inputs: [Int32]
    /// Nil unless the field is a small number.
    var valueCount: Int?
  }

  private func resets(of field: Field, to initial: [UInt8]) -> [(DeadField.Change, live: Diagram)] {
    var influence = Influence(of: Set(field.inputs), bounds)
    let visible = diagrams.variables(Set(system.places.keys).subtracting(field.inputs))
    let observed = system.observations.reduce(DecisionDiagrams.never) {
      $0 == DecisionDiagrams.always ? $0 : either($0, bounds.projection(of: influence.change(of: $1), onto: visible))
    }
    let alike = observed == DecisionDiagrams.never ? nil : representatives(of: field, influence)
    guard observed != DecisionDiagrams.always || alike != nil, let uses = uses(of: field, &influence, visible) else {
      return []
    }

    var found = [(DeadField.Change.reset(initial), live(from: either(observed, uses.read), uses.survives))]
    if let alike {
      // A step that computes a new value from the old one may distinguish values that the properties do not.
      var read = uses.read
      for (step, survives) in zip(system.steps, uses.survives) {
        for (old, new) in zip(system.source[field.bytes.lowerBound], step.successor[field.bytes.lowerBound] ?? []) {
          let changes = bounds.truth(of: system.circuit.xor(old, new))
          read = either(read, bounds.projection(of: both(survives, changes), onto: visible))
        }
      }
      found.append((.replace(alike), live(from: read, uses.survives)))
    }
    return found.filter { $1 != DecisionDiagrams.always && diagrams.parts(of: $1).count <= SystemCircuit.maxTests }
  }

  /// The states in which a field is read and, for each step, the states in which its value survives. Nil if the field
  /// is always read, or if the analysis is abandoned.
  private func uses(
    of field: Field, _ influence: inout Influence, _ visible: DecisionDiagrams.Variables
  ) -> (read: Diagram, survives: [Diagram])? {
    var read = DecisionDiagrams.never
    var survives = [Diagram]()
    for step in system.steps {
      let isTaken = bounds.truth(of: step.isEnabled)
      func note(_ change: Diagram) -> Bool {
        read = either(read, bounds.projection(of: change, onto: visible))
        return read != DecisionDiagrams.always && !isExhausted
      }
      guard note(influence.change(of: step.isEnabled)), note(both(isTaken, influence.change(of: step.fails))) else {
        return nil
      }

      let atMost = bounds.projection(of: isTaken, onto: visible)
      for offset in step.successor.keys.sorted() where !field.bytes.contains(offset) {
        for bit in step.successor[offset] ?? [] where influence.reaches(bit.node) && either(read, atMost) != read {
          guard note(both(isTaken, influence.change(of: bit))) else { return nil }
        }
      }

      let bits = field.bytes.flatMap { step.successor[$0] ?? system.source[$0] }
      let keeps = bits.reduce(DecisionDiagrams.never) { either($0, influence.change(of: $1)) }
      survives.append(both(isTaken, keeps))
    }
    return (read, survives)
  }

  /// Maps each value of a small numeric field to the least equivalent value. Two values are equivalent if every
  /// observation simplifies to the same gate for both. Nil if no two values are equivalent.
  private func representatives(of field: Field, _ influence: Influence) -> [UInt8]? {
    guard let count = field.valueCount else { return nil }
    let circuit = system.circuit
    let cone = circuit.cone(of: system.observations) { !influence.reaches($0) }
    var inputs = (0..<circuit.inputCount).map(circuit.input)
    var least: [[Circuit.Literal]: UInt8] = [:]
    var table = Array(0...UInt8.max)

    for value in 0..<count {
      for input in field.inputs {
        guard let place = system.places[input] else { return nil }
        inputs[Int(input)] = value >> (place % 8) & 1 == 1 ? .on : .off
      }
      let observations = circuit.substituting(inputs, in: system.observations, cone: cone)
      table[value] = least[observations] ?? UInt8(value)
      least[observations] = table[value]
    }
    return least.count < count ? table : nil
  }

  private func live(from read: Diagram, _ survives: [Diagram]) -> Diagram {
    system.closure(of: read, by: survives, bounds) { isExhausted }
  }

  private func both(_ first: Diagram, _ second: Diagram) -> Diagram { bounds.both(first, second, effort: .result) }
  private func either(_ first: Diagram, _ second: Diagram) -> Diagram { bounds.either(first, second, effort: .result) }
}
