import DistCheckFormulas
import DistCheckKernel

/// The steps and predicates of a specification as one circuit. Its inputs are the bits of the variables of a state.
struct SystemCircuit {
  typealias Literal = Circuit.Literal
  typealias Diagram = DecisionDiagrams.Diagram

  struct Step {
    /// The condition that the guard is true or has an evaluation error.
    var isEnabled: Literal
    var fails: Literal
    /// The new value of each byte that the step can change, keyed by offset.
    var successor: [Int: BitBlaster.Bits]
  }

  let circuit: Circuit
  private(set) var source: [BitBlaster.Bits] = []
  private(set) var steps: [Step] = []
  /// The values of all properties, the state constraint and `mayStop` in a state, and whether each of them fails.
  private(set) var observations: [Literal] = []
  /// The inputs of each variable, keyed by its number.
  private(set) var inputs: [Int: [Int32]] = [:]
  /// Maps the inputs that a search can read from a state to their bit positions.
  private(set) var places: [Int32: Int] = [:]
  /// For each input, whether its variable is in range.
  private var isInRange: [Int32: Literal] = [:]

  private static let maxGates = 3_000_000
  /// The maximum size of a condition that a search evaluates for each successor.
  static let maxTests = 5_000

  /// `translation` must be complete.
  init(_ translation: TranslatedSystem, isStopped: () -> Bool) throws(Untranslatable) {
    let formulas = translation.formulas
    let terms = translation.terms
    let system = translation.system
    var observed = translation.predicates.flatMap { [$0.term, terms.any($0.failures.map(\.condition))] }
    // A step property reads each state twice: as the source of a step, and as the target of a step.
    let other = formulas.newState(named: "other")
    for case .step(let holds) in system.properties.map(\.predicate) {
      for (before, after) in [(formulas.state, other), (other, formulas.state)] {
        observed.append(try formulas.holds(holds, from: before.bytes, to: after.bytes))
        observed.append(terms.any(formulas.lastErrors.map(\.condition)))
      }
    }

    let variables = Array(formulas.state.variables) + other.variables
    circuit = Circuit(inputCount: variables.reduce(0) { $0 + Self.bits(of: $1, terms).count })
    var blaster = BitBlaster(terms, circuit)
    define(variables, formulas, &blaster)

    let masks = Packing.significantBits(system.layout).withUnsafeBytes { Array($0.prefix(system.layout.size)) }
    func byte(_ term: Term, at offset: Int) throws(Untranslatable) -> BitBlaster.Bits {
      try blaster.bits(of: term, maxGates: Self.maxGates).enumerated().map {
        masks[offset] >> $0 & 1 == 1 ? $1 : .off
      }
    }
    func literal(_ term: Term) throws(Untranslatable) -> Literal {
      try blaster.bits(of: term, maxGates: Self.maxGates)[0]
    }

    for (offset, term) in formulas.state.bytes.enumerated() { source.append(try byte(term, at: offset)) }
    observations = try observed.map(literal)

    for instance in translation.instances {
      let step = instance.step
      if isStopped() { throw Untranslatable(Reason.tooLarge, kind: .limit) }
      var successor: [Int: BitBlaster.Bits] = [:]
      for (offset, term) in step.successorIfEnabled(terms).enumerated()
      where masks[offset] != 0 && step.isEnabled != terms.isFalse {
        let bits = try byte(term, at: offset)
        if bits != source[offset] { successor[offset] = bits }
      }
      let fails = terms.any((step.failures + step.strays).map(\.condition))
      // Use only the guard, because its formula is much smaller than the condition that the whole step succeeds.
      let isDisabled = try formulas.isDisabled(
        system.actions[instance.action], instance.ordinal, in: formulas.state.bytes)
      steps.append(Step(isEnabled: try !literal(isDisabled), fails: try literal(fails), successor: successor))
    }
  }

  /// The bytes of ghost fields. A search may have erased them, so no condition can read them.
  static func ghostBytes(of layout: Layout) -> Set<Int> {
    Set(layout.sites { $0 == .ghost }.flatMap { $0.offset..<$0.offset + $0.layout.size })
  }

  /// The bits of a variable that can be set, the highest first.
  private static func bits(of variable: Int, _ terms: Terms) -> [Int] {
    let possible = terms.facts(of: terms.variables[variable].term).bits
    return (0..<64).reversed().filter { possible >> UInt64($0) & 1 == 1 }
  }

  /// The Boolean variable that a byte equals or negates, if there is one. For example, an optional uses such a byte to
  /// record whether it is nil.
  private static func flag(in byte: Term, _ terms: Terms) -> (variable: Int, isNegated: Bool)? {
    var uses = BitUses(terms)
    uses.add(byte)
    guard let variable = uses.variables.keys.first, uses.variables.count == 1,
      terms.facts(of: terms.variables[variable].term).high == 1
    else { return nil }
    var evaluation = Evaluation(of: [byte], terms)
    var values = [UInt64](repeating: 0, count: terms.variables.count)
    let images = [0, 1].map { (value: UInt64) in
      values[variable] = value
      evaluation.run(values)
      return evaluation[byte]
    }
    return images.sorted() == [0, 1] ? (variable, images[0] == 1) : nil
  }

  /// Numbers the inputs. Enum values come first, because they decide what else is read.
  private mutating func define(
    _ variables: [Int], _ formulas: SystemFormulas, _ blaster: inout BitBlaster
  ) {
    let terms = formulas.terms
    var offsets = [Int: [Int: Int]]()
    var negated = Set<Int>()
    let ghosts = SystemCircuit.ghostBytes(of: formulas.system.layout)
    for (offset, byte) in formulas.state.bytes.enumerated() where !ghosts.contains(offset) {
      let node = terms.node(byte)
      let whole = node.operation == .extract ? terms.node(node.a) : node
      let first = node.operation == .extract ? Int(node.value) : 0
      if whole.operation == .variable { offsets[Int(whole.value), default: [:]][first / 8] = offset }
      if let (variable, isNegated) = Self.flag(in: byte, terms), whole.operation != .variable, offsets[variable] == nil
      {
        offsets[variable] = [0: offset]
        if isNegated { negated.insert(variable) }
      }
    }

    let order = variables.filter { offsets[$0] == nil } + variables.filter { offsets[$0] != nil }

    var next: Int32 = 0
    for variable in order {
      let term = terms.variables[variable].term
      var bits = BitBlaster.constant(0, terms.width(term))
      for bit in Self.bits(of: variable, terms) {
        bits[bit] = negated.contains(variable) ? !circuit.input(Int(next)) : circuit.input(Int(next))
        inputs[variable, default: []].append(next)
        places[next] = offsets[variable]?[bit / 8].map { 8 * $0 + bit % 8 }
        next += 1
      }
      // The formulas are undefined for out-of-range values, so replace those values with 0.
      let isOutOfRange = blaster.less(BitBlaster.constant(terms.facts(of: term).high, bits.count), bits)
      for input in inputs[variable] ?? [] { isInRange[input] = !isOutOfRange }
      blaster.define(term, as: bits.map { circuit.and($0, !isOutOfRange) })
    }
  }

  /// The states from which steps can lead to the goal. Only the inputs that the goal depends on are considered.
  ///
  /// - Parameters:
  ///   - goal: A diagram over inputs that are in `places`, and inputs that no step changes.
  ///   - isTaken: For each step, the states in which the step is considered.
  /// - Returns: All states if the computation is abandoned.
  func closure(of goal: Diagram, by isTaken: [Diagram], _ bounds: GateBounds, givesUp: () -> Bool) -> Diagram {
    let diagrams = bounds.diagrams
    let ranges = Set(diagrams.support(of: goal).compactMap { isInRange[$0] }).sorted()
    // Exclude out-of-range values. A failing step can write them, but they never occur in a real state.
    let isState = ranges.reduce(DecisionDiagrams.always) { bounds.both($0, bounds.truth(of: $1), effort: .result) }
    let support = diagrams.support(of: goal).union(diagrams.support(of: isState)).filter { places[$0] != nil }
    let control = diagrams.variables(support)

    var reached = goal
    var before = DecisionDiagrams.never
    while reached != before {
      before = reached
      for (step, isTaken) in zip(steps, isTaken) where isTaken != DecisionDiagrams.never {
        func next(_ input: Int32) -> Literal? { places[input].flatMap { step.successor[$0 / 8]?[$0 % 8] } }
        guard support.contains(where: { next($0) != nil }) else { continue }
        var images: [Diagram: Diagram] = [:]
        let targets = bounds.both(reached, isState, effort: .result)
        for part in diagrams.parts(of: targets) {
          let node = diagrams[part]
          images[part] = bounds.select(
            next(node.variable) ?? circuit.input(Int(node.variable)), images[node.high] ?? node.high,
            images[node.low] ?? node.low, effort: .result)
          if givesUp() { return DecisionDiagrams.always }
        }
        let sources = bounds.both(isTaken, images[targets] ?? targets, effort: .result)
        reached = bounds.either(reached, bounds.projection(of: sources, onto: control), effort: .result)
      }
    }
    return reached
  }

  /// The diagram must be over the inputs in `places`.
  func condition(_ root: Diagram, _ diagrams: DecisionDiagrams) -> BitCondition {
    var numbers: [Diagram: Int32] = [DecisionDiagrams.never: 0, DecisionDiagrams.always: 1]
    var tests: [BitCondition.Test] = []
    for part in diagrams.parts(of: root) {
      let node = diagrams[part]
      tests.append(
        BitCondition.Test(bit: Int32(places[node.variable]!), low: numbers[node.low]!, high: numbers[node.high]!))
      numbers[part] = Int32(numbers.count)
    }
    return BitCondition(tests: tests, first: numbers[root]!)
  }
}
