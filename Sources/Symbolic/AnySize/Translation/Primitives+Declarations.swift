import DistCheckSystem

// The translations of the functions that declare the initial states, actions, properties and assumptions.
extension Primitives {
  mutating func addDeclarations() {
    for name in ["Initial", "Actions", "Properties", "Assumptions"] { addResultBuilder("\(name)Builder") }
    addDefaultMembers()

    add(.function, "Lemmas(_:)") { call, body in try call.machine.call(body) }
    addVariadic("Action.init(…) On(…) Assume.init(_:file:line:holds:)") { call in .declared(call) }
    addVariadic("Action.by(_:) Action.fair(…) Action.tick()") { call in
      call.ignoreClosures()
      return try call.receiver
    }
  }

  private mutating func addResultBuilder(_ builder: String) {
    addVariadic("\(builder).buildExpression(_:)") { call in
      // The overload for a statement takes `()`, for which SIL passes nothing.
      if call.callee.text.includes("Expression(())") { return .array([]) }
      let expression = try call.argument("_")
      if case .array = expression { return expression }
      return .array([Element(expression)])
    }
    add(.static, "\(builder).buildBlock(_:) \(builder).buildArray(_:)") { _, parts in
      .array(
        try parts.elements.flatMap { part in
          try part.value.elements.map { $0.only(if: part.condition, for: part.unknowns) }
        })
    }
    add(.static, "\(builder).buildOptional(_:)") { _, part in
      part["some"].merged(if: try part.isPresent, else: .array([]))
    }
    add(.static, "\(builder).buildEither(first:) \(builder).buildEither(second:)") { _, part in part }
  }

  /// The members that a specification may leave out.
  private mutating func addDefaultMembers() {
    add(.instance, "Specification.assumptions Specification.properties") { _, _ in .array([]) }
    add(.instance, "Specification.constraint(_:)") { _, _, _ in .scalar(.yes) }
    add(.instance, "Specification.initial") { call, _ in
      let state = call.machine.types.type("Self.State", ["Self": call.selfType])
      let initializer = try call.machine.module.witness("Variables.init", of: state)
      return .array([Element(try call.machine.call(.closure(initializer), [.type(state)]))])
    }
  }
}
