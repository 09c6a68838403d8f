import DistCheckSystem

extension CodeInstruction {
  /// Whether a call gets a closure that changes something outside itself, so that the order and the number of its
  /// calls can matter.
  func getsImpureClosure(in reach: CodeReach) -> Bool {
    guard signature.includes("@noescape") else { return false }
    let closures = arguments.map(function.callee).filter { !$0.isUnknown }
    let reached = reach.reached(from: closures.flatMap(\.targets))
    if reached.contains(where: \.changesCaptures) { return true }

    // A closure that comes from a variable, a parameter or a call may be any that the user's code keeps as a value.
    let isKnown = closures.count >= max(1, closureParameters) && !reached.contains(where: \.callsUnknownClosure)
    return !isKnown && reach.hasImpureClosureValue
  }

  private var closureParameters: Int {
    let parameters = signature.pieces(" ").first { $0.begins(with: "(") }?.group("(")?.inside.pieces() ?? []
    return parameters.count { $0.includes("@noescape") }
  }
}

extension Callee {
  fileprivate var isUnknown: Bool { name.isEmpty && symbol.isEmpty }
}

extension CodeReach {
  func findImpureClosureValue() -> Bool { reached(from: closureValues).contains(where: \.changesCaptures) }

  /// The closures that are neither called on the spot nor handed straight to a library.
  private var closureValues: [CodeFunction] {
    all.flatMap { function in
      function.instructions.filter { $0.opcode == "function_ref" }.flatMap { reference -> [CodeFunction] in
        let closures = function.callee(reference.results[0]).targets.filter { !$0.isThunk }
        let isKept = function.finalUses(of: reference.results[0]).contains { use, _ in
          !use.isCall || !use.callee.isForeign && use.callee.targets != closures
        }
        return isKept ? closures : []
      }
    }
  }
}

extension CodeFunction {
  /// A thunk calls the closure that its maker has given it.
  fileprivate var isThunk: Bool { name.begins(with: "thunk for ") }

  fileprivate var callsUnknownClosure: Bool { !isThunk && calls.contains(where: \.callee.isUnknown) }

  fileprivate var changesCaptures: Bool {
    if calleeNames.contains(where: { $0.begins(with: "Chance.") || $0.begins(with: "Me.") && !$0.includes(".getter") })
    {
      return true
    }
    guard text.includes("begin_access [modify]") else { return false }
    return instructions.contains { access in
      guard access.opcode == "begin_access", access.text.begins(with: "[modify]") else { return false }
      switch root(of: access.operands[0]) {
      case .local: return false
      case .parameter(let value): return parameter(value, has: "@closureCapture")
      case .variable(let variable): return variable.kind != .global
      case .unknown: return true
      }
    }
  }
}
