extension ProofSpecification {
  /// Generates a specification. The same seed gives the same specification on every machine.
  init(seed: Int) {
    var random = RandomSource(seed: seed)
    self.init(
      seed: seed, typeName: "\(random.pick(OddNames.types))\(seed)", nodeCount: random.int(2...3),
      isSymmetric: random.chance(0.8), isRare: random.chance(0.25))
    let parts = StatePart.some(isSymmetric: isSymmetric, &random)
    var draft = Draft(
      specification: self, parts: parts, actionNames: OddNames(&random), propertyNames: OddNames(&random),
      code: CodeWriter(random: random, parts: parts))
    self = draft.finished()
  }
}

/// A specification under construction.
private struct Draft {
  var specification: ProofSpecification
  let parts: [StatePart]
  // An action and a property may have the same name.
  var actionNames: OddNames
  var propertyNames: OddNames
  var code: CodeWriter
  /// The conditions that every guard begins with.
  var gate: [String] = []

  /// The modulus for computed numbers. Each possible remainder gets its own invariant.
  static let residues = 3

  var random: RandomSource {
    get { code.random }
    set { code.random = newValue }
  }

  /// A condition that fixes the value of every number that the code reads from the state.
  var pin: String { (gate + parts.map(\.pin)).joined(separator: " && ") }

  mutating func finished() -> ProofSpecification {
    specification.goal = (propertyNames.next(), random.pick(parts).pin)
    if specification.isRare { gate = ["s.dial == \(random.int(40_000...49_999))"] }
    addParts()
    addComputingAction()
    addComputingInvariant()
    if specification.isRare { addDial() } else { addWhatNeedsManySearches() }
    specification.singleInvariant = random.pick(specification.invariants.filter { !$0.isHelper }.flatMap(\.names))
    if random.chance(0.2) { addFloatingPoint() }
    specification.hasDuplicate = random.chance(0.2)
    specification.bound = random.chance(0.2) ? 2 : 1
    let fields = specification.fields
    specification.secondFields = random.chance(0.7) ? fields.shuffled(using: &random) : fields
    specification.members = code.members
    specification.idioms = code.used
    return specification
  }

  /// - Parameter readsOthers: Whether the guard gets a further, random condition.
  private mutating func add(_ action: StatePart.Action, fault: String? = nil, readsOthers: Bool) {
    let own = gate + ["(\(action.condition))"]
    let condition = code.body(hasNode: action.parameter == "Node") { code in
      guard readsOthers else { return "return \(own.joined(separator: " && "))" }
      code.statements.append("guard \(own.joined(separator: ", ")) else { return false }")
      return "return \(code.condition(code.random.int(0...1)))"
    }
    specification.actions.append(
      .init(
        name: actionNames.next(), parameter: action.parameter, fault: fault, condition: condition,
        effect: [action.effect]))
  }

  private mutating func addParts() {
    for (index, part) in parts.enumerated() {
      specification.fields += part.fields
      // The first part gets no extra guard conditions, so that no specification is stuck in its initial state.
      for action in part.actions { add(action, readsOthers: index > 0 && random.chance(0.4)) }
    }
    for part in parts.dropFirst(specification.isRare ? 2 : 0) {
      specification.invariants.append(
        .init(names: [propertyNames.next()], condition: part.invariant, isHelper: random.chance(0.2)))
    }
  }

  // A random invariant is rarely inductive, so a translation bug would rarely change its verdict. The next two methods
  // therefore compute a number in the states where `pin` is true, and add an invariant for each remainder, claiming
  // that the number never has that remainder. Exactly one of these invariants is false, and the others are inductive.
  // If the translation computes the wrong remainder, `prove` proves the false invariant.

  private mutating func addComputingAction() {
    specification.fields.append("var result: Bounded<0, \(Self.residues)> = \(Self.residues)")
    let hasNode = random.chance(0.5)
    let effect = code.body(hasNode: hasNode) { "s.result = .init(\($0.residue($0.sum(), Self.residues)))" }
    specification.actions.append(
      .init(
        name: actionNames.next(), parameter: hasNode ? "Node" : nil,
        condition: ["return s.result == \(Self.residues) && \(pin)"], effect: effect))
    addInvariantForEachResidue("s.result != residue")
  }

  private mutating func addComputingInvariant() {
    let name = code.newName("computed")
    let lines = code.body { code in
      let sum = code.bind("Int", "\(code.sum()) + (\(code.condition(1)) ? 1 : 0)")
      return "return \(code.residue(sum, Self.residues))"
    }
    let isPinned = code.newName("isPinned")
    code.members += block("func \(name)(_ s: State) -> Int {", lines)
    code.members += block("func \(isPinned)(_ s: State) -> Bool {", [pin])
    addInvariantForEachResidue("!\(isPinned)(s) || \(name)(s) != residue")
  }

  private mutating func addInvariantForEachResidue(_ condition: String) {
    let names = (0..<Self.residues).map { _ in propertyNames.next() }
    specification.invariants.append(.init(names: names, condition: condition))
  }

  /// Adds a number with 50,000 values. The guards require one of the last values, so a sample of
  /// states misses their actions.
  ///
  /// The values form a binary tree and not a chain, which keeps counterexamples short.
  private mutating func addDial() {
    specification.fields.append("var dial: Bounded<1, 50_000> = 1")
    specification.actions.append(
      .init(
        name: actionNames.next(), parameter: "Bool", condition: ["return Int(s.dial) * 2 + (b ? 1 : 0) <= 50_000"],
        effect: ["s.dial = .init(Int(s.dial) * 2 + (b ? 1 : 0))"]))
  }

  private mutating func addWhatNeedsManySearches() {
    specification.step = (propertyNames.next(), random.pick(parts).step)
    specification.mayStop = code.body { "return \($0.condition(1))" }
    specification.stricterGuard = code.body { "return \($0.condition($0.random.int(0...1)))" }
    if random.chance(0.5) { addFaults() }
  }

  /// Adds crashes and losses that each do a random amount of damage, so that several fault combinations can be minimal.
  private mutating func addFaults() {
    specification.fields.append("var damage: Bounded<0, 4> = 0")
    for kind in ["crash", "loss"] {
      let amount = random.int(1...2)
      add(
        .init(condition: "s.damage <= \(4 - amount)", effect: "s.damage += \(amount)"), fault: kind,
        readsOthers: random.chance(0.4))
    }
    let name = propertyNames.next()
    specification.invariants.append(.init(names: [name], condition: "s.damage < \(random.int(2...4))"))
    specification.faultInvariant = name
  }

  /// Adds floating-point code, which cannot be translated into formulas, to test that it is refused.
  private mutating func addFloatingPoint() {
    let condition = "Double(Int(s.level)).squareRoot() != \(random.pick(["1.0", "1.5"]))"
    if random.chance(0.7) {
      specification.invariants.append(.init(names: [propertyNames.next()], condition: condition))
    } else {
      add(.init(condition: "s.level == 1 && \(condition)", effect: "s.level = 0"), readsOthers: false)
    }
  }
}
