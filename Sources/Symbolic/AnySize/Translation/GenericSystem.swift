import DistCheckJSON

/// A specification as formulas in which its sizes are symbolic parameters.
package final class GenericSystem {
  package struct Claim {
    package enum Kind { case property, written, inferred }

    /// The declared name, or the text of an inferred lemma.
    package var name: String
    package var kind: Kind
    /// The claim in the state before a step. Nil for a step property.
    var before: Term?
    /// The claim after each transition.
    var after: [Term]
    /// The condition under which the formula agrees with the code. Otherwise the code may trap.
    var isExact: Term = .yes
    /// The condition on the sizes under which the specification declares the claim.
    var isDeclared: Term = .yes
  }

  private let machine: Machine
  private let type: SwiftType
  private var specification: Symbolic = .undefined
  private(set) var shape: Shape = .record([])
  private(set) var state: Symbolic = .undefined
  private(set) var transitions: [Transition] = []
  private(set) var constraint: Term = .yes
  private(set) var constraintMayFail: Term = .no
  /// The condition on the sizes under which an assumption, or the code that lists the actions or properties, may trap.
  private(set) var declarationsMayFail: Term = .no
  private(set) var assumed: Term = .yes
  package private(set) var claims: [Claim] = []
  /// The properties that the proof leaves out, such as those that are neither invariants nor step properties.
  package private(set) var leftOut: [String] = []
  package private(set) var assumptions: [String] = []
  /// The constants that keep the model's values. `derivedConstants` has those whose defaults are computed from the
  /// sizes.
  package private(set) var fixedConstants: [String] = []
  package private(set) var derivedConstants: [String] = []
  /// The fixed numeric constants whose values the model may have computed from its own sizes.
  package private(set) var givenNumbers: Set<String> = []
  /// The constants that the model explicitly sets to their default value. These values also have to be set at other
  /// sizes.
  package private(set) var pinnedConstants: [String] = []
  /// The conditions that the values of constants put on the sizes.
  private var fittingConstants: Set<String> = []
  package let start: Sizes

  package struct Input {
    let module: SILModule
    let type: SwiftType
    let model: (name: String, sizes: [Int])
    let defined: [String]
    let sample: Sample

    /// - Parameters:
    ///   - model: The model's name and sizes as written in the source, ignoring `-D`.
    ///   - defined: The constants that are set with `-D`.
    ///   - sample: A sample of the model, which provides the constants and the checked properties.
    package init(
      sil: String, name: String, sizeNames: [String], model: (name: String, sizes: [Int]), defined: [String],
      _ sample: Sample
    ) throws {
      module = try SILModule(sil)
      type = SwiftType(name: name, arguments: sizeNames.map(SwiftType.size))
      self.model = model
      self.defined = defined
      self.sample = sample
    }
  }

  /// This takes at most ten seconds. The same source line can occur several times.
  package static func obstacles(in input: Input, isStopped: @escaping () -> Bool) -> [Refusal] {
    let survey = Survey()
    let end = ContinuousClock.now + .seconds(10)
    _ = try? GenericSystem(input, survey) { isStopped() || .now > end }
    return survey.obstacles
  }

  package convenience init(_ input: Input, isStopped: @escaping () -> Bool) throws {
    try self.init(input, nil, isStopped: isStopped)
  }

  private init(_ input: Input, _ survey: Survey?, isStopped: @escaping () -> Bool) throws {
    machine = Machine(input.module, isStopped: isStopped)
    type = input.type
    start = input.sample.sizes
    machine.types.survey = survey
    do {
      shape = try machine.types.shape(of: machine.types.type("Self.State", ["Self": type]))
      machine.types.isReadingState = false
      lazy var listing = ModelListing(machine.module, type, model: input.model, isStopped: isStopped)
      try readConstants(input.sample.json["constants"]) { name, value in
        if input.defined.contains(name) { return true }
        guard let hasDefault = listing.hasDefault(name, value) else {
          throw Refusal(
            "cannot tell whether the model sets \(name) or uses its default; "
              + "list the model first, as Model(\"name\", \(type.name)<…>()), or use -D",
            quoting: "var models")
        }
        if !hasDefault { pinnedConstants.append(name) }
        return !hasDefault
      }
      declarationsMayFail = try machine.isolated {
        try machine.recovering(with: (), isDeclaration: true, readAssumptions)
        try machine.recovering(with: (), isDeclaration: true, readTransitions)
        try readClaims(input.sample.json["properties"])
      }.failure.possible
    } catch var refusal as Refusal {
      refusal.place = refusal.place ?? machine.place
      throw refusal
    }
  }

  // MARK: Sizes

  package var symbolicSizes: [String] {
    type.arguments.map { String($0.name.dropFirst()) }.filter(machine.types.usedSizes.contains)
  }
  package var fixedTypes: [String] { machine.types.fixed.sorted() }
  package var hasCapacities: Bool { machine.types.hasCapacities }
  package var hasUnboundedIntegers: Bool { machine.types.hasUnboundedIntegers }
  package var hasConstraint: Bool { constraint != .yes }

  package var actionCount: Int { transitions.count { $0.name != nil } }
  package var hasRing: Bool { machine.hasRing }

  package var conditions: [String] {
    var all = Set(machine.types.conditions.keys)
    for size in symbolicSizes {
      let weaker = Types.condition(size, atLeast: "0")
      if all.contains(Types.condition(size, atLeast: "1")) { all.remove(weaker) } else { all.insert(weaker) }
    }
    return all.sorted() + fittingConstants.sorted()
  }

  /// The facts that are known about the sizes.
  var premise: Term { demandsOfTypes & assumed }

  var demandsOfTypes: Term {
    .all(
      symbolicSizes.map { Term.number(0).isAtMost(.make(.size($0), [], .integer)) }
        + machine.types.conditions.sorted { $0.key < $1.key }.map(\.value))
  }

  /// The condition that an initial state exists. The maps that the initial states choose remain uninterpreted.
  var hasInitialState: Term {
    .any(transitions.filter { $0.name == nil }.map { .exists($0.unknowns.variables, $0.isTaken) })
  }

  var obligations: [String: (condition: Term, place: Place?)] { machine.types.obligations }

  func allows(_ sizes: Sizes) -> Bool { Structure(sizes).holds(premise) }

  package private(set) lazy var ladder: [Sizes] = ladder(where: premise)

  /// The first three sizes at which no type is empty. The axioms hold at these sizes, whatever the specification
  /// assumes.
  var smallSizes: [Sizes] {
    let ladder = ladder(where: demandsOfTypes & .all(obligations.sorted { $0.key < $1.key }.map(\.value.condition)))
    return ladder.isEmpty ? [start] : Array(ladder.prefix(3))
  }

  /// For each limit from 1 to 8, the largest sizes within that limit that satisfy a condition.
  private func ladder(where condition: Term) -> [Sizes] {
    (1...8).reduce(into: []) { ladder, limit in
      let choices = product(symbolicSizes.prefix(5).map { _ in (0...limit).reversed().map { [$0] } })
      let found = choices.lazy.map { self.start.merging(zip(self.symbolicSizes, $0)) { $1 } }.first {
        Structure($0).holds(condition)
      }
      if let found, !ladder.contains(found) { ladder.append(found) }
    }
  }

  /// The allowed sizes with a lower value of one parameter, in ascending order.
  package func lowering(_ name: String, in sizes: Sizes) -> [Sizes] {
    (0..<sizes[name]!).map { sizes.merging([name: $0]) { $1 } }.filter(allows)
  }

  // MARK: Translation

  private func member(_ name: String, _ arguments: [Symbolic]) throws -> Symbolic {
    try machine.call(.closure(machine.module.witness("Specification.\(name)", of: type)), arguments)
  }

  private func declarations(_ name: String) throws -> [(LibraryCall, Element)] {
    try member(name, [specification]).elements.compactMap {
      if case .declared(let call) = $0.value {
        (call, $0)
      } else {
        try machine.recovering(with: nil) { throw Symbolic.unusable }
      }
    }
  }

  /// Whether a value changes with the sizes, as a majority or the set of all nodes does.
  private static func followsSizes(_ value: Symbolic) -> Bool {
    var follows = false
    _ = value.zipped(with: value) { term, _, keys in
      let hasSymbolicKeys = keys.contains { $0.sort != .boolean && $0.sort.size?.literal == nil }
      let hasSize = term!.height > 0 || term!.first { $0.parts.isEmpty && $0.literal == nil && !$0.isVariable } != nil
      follows = follows || hasSymbolicKeys && term != .no || hasSize && term!.operation != .first
      return .yes
    }
    return follows
  }

  /// Reads the constants. A constant that the model sets keeps its value, and any other constant varies with the sizes.
  ///
  /// - Parameter isGiven: Decides whether the model sets a constant explicitly. It is called if the default depends on
  ///   the sizes, and equals the constant's actual value at the sizes `start`.
  private func readConstants(_ values: JSON, isGiven: (String, Symbolic) throws -> Bool) throws {
    specification = try member("init", [.type(type)])
    for case (let name, let own?) in try machine.types.members(of: type) {
      var symbols: [Symbol] = []
      let structure = Structure(start)
      // A constant of an unsupported type is reported only where it is used, so do not record it here.
      let survey = machine.types.survey.take()
      defer { machine.types.survey = survey }
      guard values.members.contains(where: { $0.key == name }), let shape = try? machine.types.shape(of: own),
        let given = try? shape.unknown(name, symbols: &symbols)
      else {
        specification[[name]] = .opaque
        continue
      }

      try structure.assign(values[name], to: given, shape)
      if try structure.numbers(of: given, shape) != structure.numbers(of: specification[name], shape)
        || Self.followsSizes(specification[name]) && isGiven(name, specification[name])
      {
        specification[[name]] = try given.mapped { term in
          guard term.parts.isEmpty, term.sort.bounds != nil || [.boolean, .integer].contains(term.sort) else {
            throw Refusal(
              "the model gives \(name) a value that fits only one size; "
                + "give the constant a default that is computed from the sizes",
              quoting: "var \(name)")
          }
          if term.sort != .boolean, values[name].string == nil, values[name] != .null { givenNumbers.insert(name) }
          let fits = term.sort.contains(.number(structure[term]))
          if fits != .yes { fittingConstants.insert("\(name) within its type") }
          assumed = assumed & fits
          return term.sort == .boolean ? .truth(structure.holds(term)) : .number(structure[term])
        }
      }

      let isFixed =
        (try? specification[name].mapped { if $0.literal != nil { $0 } else { throw Symbolic.unusable } }) != nil
      if isFixed {
        fixedConstants.append("\(name)=\(values[name].string ?? values[name].description)")
      } else {
        derivedConstants.append(name)
      }
    }
  }

  private func readAssumptions() throws {
    for (assumption, element) in try declarations("assumptions") {
      machine.place = assumption.place
      guard element.unknowns.isEmpty else {
        throw Refusal(
          "assumptions that are declared in a loop are not supported; "
            + "replace the loop with a single declaration that uses allSatisfy"
        )
      }
      // The list of assumptions can depend on the sizes, so an assumption applies only at the sizes that declare it.
      let (holds, failure) = try machine.pure { try machine.call(assumption.argument("holds")).term }
      machine.fail(if: .no, possibly: element.condition & failure.possible)
      if holds != .yes { assumptions.append(assumption.title) }
      assumed = assumed & (!element.condition | holds)
    }
  }

  private func readTransitions() throws {
    let (initial, failure) = try machine.isolated {
      try machine.recovering(with: []) { try member("initial", [specification]).elements }
    }
    transitions = initial.map {
      Transition(
        unknowns: $0.unknowns, isTaken: $0.condition & !failure.certain, mayFail: failure.possible, next: $0.value)
    }

    var symbols: [Symbol] = []
    let unknown = try shape.unknown("s", symbols: &symbols)
    var transports: [Symbol: Term] = [:]
    func noteTransports(in next: Symbolic) throws {
      _ = try unknown.zipped(with: next) { own, value, _ in
        guard let symbol = own?.symbol, symbol.name.hasPrefix("transport") else { return .yes }
        guard let new = value, new.literal != nil, transports.updateValue(new, forKey: symbol) ?? new == new else {
          throw Refusal(
            "a network's transport is not always the same; give the network a single, constant transport",
            at: value.flatMap { machine.placesOfTransports[$0] })
        }
        return .yes
      }
    }
    for transition in transitions { try noteTransports(in: transition.next) }
    state = unknown.mapped { $0.symbol.flatMap { transports[$0] } ?? $0 }

    if machine.types.survey == nil {
      machine.ghosts = try GhostFields(in: state, of: machine.types.type("Self.State", ["Self": type]), machine)
    }
    let evaluated = try machine.pure { try machine.condition(member("constraint", [state, specification])) }
    constraint = evaluated.result & !evaluated.failure.certain
    constraintMayFail = evaluated.failure.possible

    for (action, element) in try declarations("actions") {
      machine.place = action.place
      try machine.recovering(with: (), isDeclaration: true) {
        transitions.append(try Transition(action, element, from: state))
        try noteTransports(in: transitions.last!.next)
      }
    }
  }

  private func claim(_ property: LibraryCall, _ element: Element, _ name: String, _ kind: Claim.Kind) throws -> Claim {
    let machine = property.machine
    machine.place = property.place
    guard element.unknowns.isEmpty, let holds = try property.optionalArgument("holds") else {
      throw Refusal(
        "properties that are declared in a loop are not supported; "
          + "replace the loop with a single declaration that uses allSatisfy"
      )
    }

    func formula(_ states: Symbolic...) throws -> (holds: Term, isExact: Term) {
      let (value, failure) = try machine.pure { try machine.call(holds, states).term }
      return (!element.condition | value & !failure.possible, element.condition & !failure.possible)
    }

    if property.baseName == "Step" {
      return Claim(
        name: name, kind: kind, after: try transitions.map { $0.name == nil ? .yes : try formula(state, $0.next).holds }
      )
    }

    let before = try formula(state)
    return Claim(
      name: name, kind: kind, before: before.holds, after: try transitions.map { try formula($0.next).holds },
      isExact: before.isExact)
  }

  /// - Parameter checked: An object that says for each checked property whether the property is only a lemma.
  private func readClaims(_ checked: JSON) throws {
    machine.isListingProperties = true
    let properties = try declarations("properties")
    machine.isListingProperties = false

    for (property, element) in properties where property.baseName != "Show" {
      let name = property.title.replacing(Symbolic.unknownText, with: "…")
      // A property that is declared only at other sizes is proved too.
      let isWanted =
        checked[property.title] != .null || !element.unknowns.isEmpty || !Structure(start).holds(element.condition)
      guard isWanted, property.isClaim, try property.optionalArgument("holds") != nil else {
        leftOut.append(name)
        continue
      }

      let isInductive = property.baseName == "Inductive"
      let isLemma =
        isInductive
        ? checked[property.title] != false
        : checked[property.title] == true && element.unknowns.isEmpty && Structure(start).holds(element.condition)
      // Properties in `Lemmas` are optional help for the proof, so it is not an error if one cannot be translated.
      let isOptional = isLemma && !isInductive
      func read() throws -> Claim { try claim(property, element, name, isLemma ? .written : .property) }
      var found =
        try isOptional ? machine.types.ifHarmless(read) : machine.recovering(with: nil, isDeclaration: true, read)
      found?.isDeclared = element.condition
      if let found { claims.append(found) } else { leftOut.append(name) }
    }

    for name in checked.members.map(\.key) where checked[name] != true && !claims.contains(where: { $0.name == name }) {
      // A computed name cannot be found in the source, so the error points to the first property that has a computed
      // name.
      machine.place =
        properties.lazy.map(\.0).first { $0.isClaim && $0.title.contains(Symbolic.unknownText) }?.place ?? machine.place
      throw Refusal(
        "the property \"\(name)\" is not supported; "
          + "make it an Always or a Step whose name does not depend on a size, "
          + "or choose another property with --property",
        quoting: "\"\(name)\""
      )
    }
  }

  // MARK: Inferred lemmas

  /// Source code to append to the specification, so that the compiler sees the lemmas as if the user had pasted them
  /// in.
  package func source(of lemmas: [String]) -> String {
    """

    protocol InferredLemmas: Specification { var inferredLemmas: Properties<State> { get } }
    extension \(type.name): InferredLemmas {
      @PropertiesBuilder<State> var inferredLemmas: Properties<State> {
    \(lemmas.map { "Inductive(\"\") { (s: State) -> Bool in \($0) }\n" }.joined())  }
    }
    """
  }

  /// Lemmas that cannot be translated are skipped.
  package func claims(of lemmas: [String], sil: String) throws -> [Claim] {
    let other = Machine(try SILModule(sil)) { false }
    defer { withExtendedLifetime(other) {} }
    let elements = try other.call(
      .closure(other.module.witness("InferredLemmas.inferredLemmas", of: type)), [specification]
    ).elements
    return zip(lemmas, elements).compactMap {
      if case .declared(let call) = $1.value { try? claim(call, $1, $0, .inferred) } else { nil }
    }
  }
}
