import DistCheckSystem

/// A transition that represents all instances of an action, or a group of initial states.
struct Transition {
  /// Nil for initial states.
  var name: String?
  var unknowns: Unknowns
  var isTaken: Term
  var mayFail: Term = .no
  /// The part of `isTaken` which says that the code does not trap. A trap that depends on a ghost does not count.
  var succeeds: Term = .yes
  var next: Symbolic
  var line: Int?
  /// The branch conditions in the action's effect that depend only on the state and the parameters.
  var branches: [Branch] = []
  /// The arguments that a counterexample shows. Empty for an action that is declared with `each:`.
  var shownArguments: [(value: Symbolic, shape: Shape)] = []
}

extension Transition {
  init(_ action: LibraryCall, _ element: Element, from state: Symbolic) throws {
    self.init(
      name: action.title, unknowns: element.unknowns, isTaken: element.condition, next: state, line: action.place?.line)
    guard !action.title.contains(Symbolic.unknownText) else {
      throw Refusal(
        "the name of this action is computed at run time; "
          + "use a string literal, and give the action a parameter with `for:`"
      )
    }

    let machine = action.machine
    let usual = ["finding", "fairness", "fault", "file", "line", "when", "then", "effect"]
    // The other arguments after the title say where the action's parameters come from.
    let sources = try action.labelledArguments.dropFirst().filter { !usual.contains($0.label) }
    let labels = sources.map(\.label)
    var arguments: [Symbolic] = []
    if labels.isEmpty || labels[0] == "for" && labels.dropFirst().allSatisfy({ $0 == "_" }) {
      for source in sources {
        guard case .type(let type) = source.value else { throw action.refusal }
        let shape = try machine.types.finite(type)
        let argument = try unknowns.choose(shape)
        arguments.append(argument)
        shownArguments.append((argument, shape))
      }
    } else if labels.last == "each", labels.count > 1 {
      // The generic parameters are the state, and then the type of each argument.
      for (position, source) in zip(1..., sources) {
        let elements: Symbolic
        switch (source.label, source.value) {
        case ("for", .type(let type)), ("_", .type(let type)):
          arguments.append(try unknowns.choose(machine.types.finite(type)))
          continue
        case ("each", .keyPath(let path, _)): elements = state[path]
        case ("each", let closure):
          let (result, failure) = try machine.pure { try machine.call(closure, [state] + arguments) }
          mayFail = mayFail | isTaken & failure.possible
          elements = result
        default: throw action.refusal
        }
        arguments.append(try choose(among: elements, action.types[position], action))
      }
    } else {
      guard case .keyPath(let path, let type)? = sources.first?.value else { throw action.refusal }
      switch (labels, try machine.types.shape(of: type)) {
      case (["each"], _): arguments = [try choose(among: state[path], type, action)]
      case (["receiving"], .network(let shape)), (["losing"], .network(let shape)):
        arguments = [try unknowns.choose(shape)]
        try take(arguments[0], at: path, isLost: labels == ["losing"])
      case (["_", "_"], .network) where action.baseName == "On":
        arguments = try receiveCase(sources.last!.value, of: action, at: path)
      default: throw action.refusal
      }
    }

    let isOffered = isTaken
    machine.ghosts?.beginAction()
    let failure = try machine.pure {
      let result = try machine.call(action.optionalArgument("when") ?? .defaulted, [state] + arguments)
      // A `finding:` closure that always traps has no result.
      let isEnabled = try result.isUndefined && machine.hasTrapped ? .no : (try? result.term) ?? result.isPresent
      if case .record = result { arguments.append(result["some"]) }
      isTaken = isTaken & isEnabled
      guard let effect = try action.optionalArgument("then") ?? action.optionalArgument("effect"), isTaken != .no else {
        return
      }
      let address = machine.allocate(next)
      machine.branches = []
      _ = try machine.assuming(isEnabled) { try machine.call(effect, [address] + arguments) }
      next = try machine.load(address)
      branches = (machine.branches.take() ?? []).filter { $0.condition.free.isSubset(of: unknowns.variables) }
    }.failure

    succeeds = !failure.certain
    if let ghosts = machine.ghosts {
      try ghosts.refuseInfluence(onGuard: isTaken, orState: next, at: action.place)
      let excluded = ghosts.independentPart(of: failure.certain)
      succeeds = !excluded
      if excluded != failure.possible { next = try ghosts.saturated(next) }
    }

    isTaken = isTaken & succeeds
    mayFail = mayFail | isOffered & failure.possible
    narrow()
  }

  /// If the guard accepts only one case of a message, fixes the tag to that case. This removes the other cases from the
  /// formulas.
  private mutating func narrow() {
    for tag in unknowns.variables {
      guard case .tag = tag.sort else { continue }
      let accepted = tag.sort.literals?.filter { isTaken.substituting([tag], by: [$0]) != .no } ?? []
      guard accepted.count == 1 else { continue }
      isTaken = tag.equals(accepted[0]) & isTaken.substituting([tag], by: accepted)
      succeeds = succeeds.substituting([tag], by: accepted)
      next = next.mapped { $0.substituting([tag], by: accepted) }
      branches = branches.map { Branch(condition: $0.condition.substituting([tag], by: accepted), place: $0.place) }
    }
  }

  private mutating func choose(among elements: Symbolic, _ type: SwiftType, _ action: LibraryCall) throws -> Symbolic {
    if type.name == "Optional" {
      isTaken = try isTaken & elements.isPresent
      return elements["some"]
    }

    if action.libraryName(of: type) == "Log", case let log = try SymbolicLog(elements) {
      let index = try unknowns.choose(log.entries.key).term
      isTaken = isTaken & log.has(index)
      return log[index]
    }

    guard ["Subset", "ValueSet", "Network"].contains(type.name) else {
      throw Refusal(
        "`each:` does not support the type \(type.name); use a Subset, a ValueSet, a Log, a Network or an optional")
    }

    let set = try action.members(elements, of: type)
    let element = try unknowns.choose(set.key)
    isTaken = try isTaken & set.contains(element)
    return element
  }

  /// - Parameter kind: The enum case to receive, which is a function if the case has a payload.
  /// - Returns: The arguments for the closures of an `On` action.
  private mutating func receiveCase(_ kind: Symbolic, of action: LibraryCall, at path: [String]) throws -> [Symbolic] {
    let machine = action.machine
    let hasPacket = action.callee.text.includes("DistCheckLanguage.AddressedMessage")
    let payload = try action.types.dropFirst(3).map { try unknowns.choose(machine.types.shape(of: $0)) }
    var message = payload.isEmpty ? kind : try machine.pure { try machine.call(kind, payload) }.result

    var given: Set<Term> = []
    _ = Symbolic.tuple(payload).mapped { given.insert($0).memberAfterInsert }
    _ = try message.mapped {
      if payload.isEmpty || $0.parts.isEmpty || $0.operation == .member || given.contains($0) {
        $0
      } else {
        throw action.refusal
      }
    }

    if hasPacket {
      guard action.types[2].name == "Packet" else { throw action.refusal }
      let node = try machine.types.shape(of: action.types[2].arguments[0])
      message = .record(["from": try unknowns.choose(node), "to": try unknowns.choose(node), "body": message])
    }
    try take(message, at: path, isLost: false)
    return (hasPacket ? [message] : []) + payload
  }

  private mutating func take(_ message: Symbolic, at path: [String], isLost: Bool) throws {
    var network = try SymbolicNetwork(next[path])
    shownArguments = [(message, network.messages.key)]
    isTaken = try isTaken & network.messages.contains(message) & .truth(!isLost || network.loses)
    guard isLost || !network.isGrowing else { return }
    let stays = network.duplicates && !isLost ? try unknowns.choose(.scalar(.boolean)).term : .no
    try network.remove(message)
    next[path] = next[path].merged(if: stays, else: network.value)
  }
}
