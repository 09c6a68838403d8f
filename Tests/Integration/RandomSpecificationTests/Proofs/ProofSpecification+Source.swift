extension ProofSpecification {
  /// Returns the source of one file that contains all the given specifications, so that they are compiled together.
  static func file(of specifications: [ProofSpecification], _ version: Version) -> String {
    (["import DistCheck"] + specifications.map { $0.source(version) }).joined(separator: "\n\n") + "\n"
  }

  /// The second version may declare its fields in another order. It ignores `startsHigher` and `isStricter`.
  private func source(_ version: Version) -> String {
    var lines = [
      "enum Question { case claims, opposites, duplicate, nothing }", "var question = Question.claims",
      "var startsHigher = false", "var isStricter = false", "enum Nodes {}", "typealias Node = ID<Nodes, \(nodeCount)>",
      "enum Slots {}", "typealias Slot = ID<Slots, 8>",
    ]
    lines += block("struct State: BitwiseCopyable {", version == .first ? fields : secondFields)
    if isSymmetric { lines.append("var interchangeable: Interchangeable { Node.self }") }
    lines += members
    let initial = version == .first ? "State(level: startsHigher ? -1 : -2)" : "State()"
    lines.append("var initial: Initial<State> { \(initial) }")
    var actions = actions
    if version == .first && !isRare {
      lines += block("func isAllowed(_ s: State) -> Bool {", stricterGuard)
      actions[0].condition.insert("if isStricter && !isAllowed(s) { return false }", at: 0)
    }
    lines += block("var actions: Actions<State> {", actions.flatMap(Self.declaration))
    let stops = isRare ? ["true"] : ["if question != .nothing { return true }"] + mayStop
    lines += block("func mayStop(_ s: State) -> Bool {", stops)
    lines += block("var properties: Properties<State> {", properties)
    lines += block("static var models: Models {", models)
    return block("struct \(typeName): Specification {", lines).joined(separator: "\n")
  }

  private static func declaration(of action: Action) -> [String] {
    let arguments = [
      literal(action.name), action.parameter.map { "for: \($0).self" }, action.fault.map { "fault: .\($0)" },
    ]
    let parameters = action.parameter.map { $0 == "Node" ? "s, n" : "s, b" } ?? "s"
    let opening = "Action(\(arguments.compactMap { $0 }.joined(separator: ", "))) { \(parameters) in"
    return block(opening, action.condition).dropLast() + block("} then: { \(parameters) in", action.effect)
  }

  private var properties: [String] {
    var claims = invariants.flatMap { Self.declaration($0.isHelper ? "Inductive" : "Always", $0.names, $0.condition) }
    if let step { claims.append("Step(\(Self.literal(step.name))) { s, t in \(step.condition) }") }
    if hasDuplicate {
      claims.append("if question == .duplicate { Always(\(Self.literal(singleInvariant))) { s in true } }")
    }
    let opposites = invariants.flatMap { Self.declaration("Sometimes", $0.names, "!(\($0.condition))") }
    return block("if question == .claims || question == .duplicate {", claims)
      + block("if question == .opposites {", opposites)
      + block("if question != .nothing {", Self.declaration("Sometimes", [goal.name], goal.condition))
  }

  private static func declaration(_ kind: String, _ names: [String], _ condition: String) -> [String] {
    if names.count == 1 { return ["\(kind)(\(literal(names[0]))) { s in \(condition) }"] }
    return block(
      "for (residue, name) in [\(names.map(literal).joined(separator: ", "))].enumerated() {",
      ["\(kind)(name) { s in \(condition) }"])
  }

  private var models: [String] {
    func declaration(_ name: String, _ constants: String = "", checking property: String? = nil) -> String {
      "Model(\(Self.literal(name)), Self(\(constants)))" + (property.map { ".checking(\(Self.literal($0)))" } ?? "")
    }
    let ofRoles = roles.map { role in
      switch role {
      case .claims: declaration(model(role))
      case .opposites: declaration(model(role), "question: .opposites")
      case .single: declaration(model(role), checking: singleInvariant)
      case .step: declaration(model(role), checking: step?.name)
      case .deadlock: declaration(model(role), "question: .nothing")
      case .faults: declaration(model(role), checking: faultInvariant)
      case .duplicate: declaration(model(role), "question: .duplicate")
      case .otherStart: declaration(model(role), "question: .opposites, startsHigher: true")
      case .otherGuard: declaration(model(role), "question: .opposites, isStricter: true")
      }
    }
    guard let faultInvariant else { return ofRoles }
    return ofRoles
      + Self.budgets.map {
        declaration(model($0), checking: faultInvariant) + ".faults([.crash: \($0.crash), .loss: \($0.loss)])"
      }
  }

  private static func literal(_ text: String) -> String { text.debugDescription }
}
