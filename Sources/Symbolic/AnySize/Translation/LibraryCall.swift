import DistCheckSystem

/// A call of a function that the specification does not define.
struct LibraryCall {
  unowned let machine: Machine
  let callee: Callee
  /// The generic arguments: first those of the enclosing type, and then those of the function.
  let types: [SwiftType]
  /// The arguments as SIL passes them. `LibraryCall+Arguments.swift` says which is which.
  let arguments: [Symbolic]
  let place: Place?

  /// The `Self` type of a function that belongs to a protocol.
  var selfType: SwiftType { types[0] }
  /// The name without the module and the labels: `Subset.insert`.
  var baseName: Substring { callee.name[...].after(".").before("(") }
  var title: String { arguments.first?.text ?? Symbolic.unknownText }
  /// Whether the call declares a property that can be proved.
  var isClaim: Bool { ["Always", "Inductive", "Step"].contains(baseName) }

  func result() throws -> Symbolic {
    for name in machine.hiddenTypes where baseName.hasPrefix(name + ".") || callee.result == "Swift." + name {
      throw Refusal.ambiguous(name)
    }
    if let meaning = Primitives.table[callee.name] ?? Primitives.table[callee.name[...].before("(") + "(…)"] {
      return try meaning(self)
    }
    if callee.text.hasPrefix("default argument ") { return .defaulted }
    if !isClaim { ignoreClosures() }
    // Fairness, kinds of faults and temporal formulas have no bearing on invariants.
    if ["DistCheckKernel.Fairness", "DistCheckKernel.FaultKind", "DistCheckLanguage.Formula"].contains(callee.result) {
      return callee.name.hasSuffix(".unsafeMutableAddressor") ? machine.allocate(.opaque) : .opaque
    }
    if callee.result == "DistCheckLanguage.Property" { return .declared(self) }
    throw refusal
  }

  /// Marks captured variables as escaped if the call takes a closure. The library may run that closure, and no formula
  /// describes what it writes.
  func ignoreClosures() { if callee.text.after("->").includes("->") { machine.escaped = machine.captured } }

  var refusal: Refusal {
    if Refusal.concernsRoles(baseName.before(".")) { return .roles }
    if callee.labels == ["_builtinIntegerLiteral"] {
      return Refusal("\(baseName.before(".")) is not supported: use Bounded or Int")
    }
    if callee.symbol.isEmpty {
      return Refusal(
        "calling \(baseName.before("!")) through a protocol is not supported: "
          + "declare the function on the concrete type")
    }

    let advice: String =
      switch (baseName.before("."), baseName.after(".")) {
      case ("Sequence", _) where types.first?.name == "Log": "use the log's indices, or isPrefix(of:)"
      case (_, "reversed"): "use last(where:), or loop forwards and keep the last match"
      case ("ID", "init"):
        "its result can depend on the order of identities; "
          + "use the literal 0, or choose the identities with a for loop in `initial`"
      case ("ID", _), (_, "ordinal"), (_, "first"), (_, "last"), ("Sequence", "min"), ("Sequence", "max"),
        (_, "sorted"), (_, "enumerated"):
        "its result can depend on the order of identities; "
          + "make the identity a parameter of the action, or give each identity a Bounded rank"
      case (_, "Iterator.next"), ("IndexingIterator", _):
        "an iterator, or a loop that always exits in its first iteration, can depend on the order of identities; "
          + "use contains, or a parameter of the action"
      case ("Transport", _): "use an unordered or growing network, with the same transport at all sizes"
      case ("Network", _), ("ValueSet", _):
        "the proof does not model capacities or the order of elements; use contains, allSatisfy, count, or receiving:"
      case ("Queue", _), ("Bag", _), ("Array", _), ("Sequence", _), ("Collection", _):
        "use a Subset, a Map or a Log, with contains, allSatisfy, count or a for loop"
      case ("Action", "rate"): "a proof does not need rates, so add a constant that switches them off"
      case ("Action", _), ("On", _):
        "declare the Action with only one of the labels `for:`, `each:`, `receiving:` and `losing:`"
      case ("DefaultStringInterpolation", _), ("String", _): "use strings only as names"
      default: "run \"distcheck help allsizes\" for the supported operations"
      }
    return Refusal("\(callee.name[...].cut(at: ".")?.after ?? callee.symbol) is not supported: \(advice)")
  }

  /// Changes an `inout` operand, and returns the empty result of a mutating function.
  func update(_ address: Symbolic, _ change: (Symbolic) throws -> Symbolic) throws -> Symbolic {
    try machine.store(change(machine.load(address)), at: address)
    return .nothing
  }

  /// Refuses a type whose `==` the formulas do not model.
  func areEqual(_ left: Symbolic, _ right: Symbolic, as type: SwiftType) throws -> Term {
    try machine.types.equatable(type).equal(left, right)
  }

  // MARK: Numbers

  /// Converts a number to the `Bounded` or `ID` type that the function belongs to, with a range check. An `ID` type is
  /// represented by numbers only if its size is a literal.
  func checked(_ number: Term) throws -> Symbolic {
    if number.literal == 0, case .identity = try ownSort { return .scalar(try ownSort.first) }
    _ = try bounds
    machine.fail(if: try !ownSort.contains(number))
    return .scalar(number)
  }

  /// Notes an operation on `Int` that may overflow in the compiled code even if the state has no `Int`. Sums and small
  /// multiples of sizes, counts and bounded numbers stay far below `Int.max` in any model that can be run.
  func noteUncheckedArithmetic(_ sign: String, _ left: Term, _ right: Term) {
    let isProduct = sign == "*" && left.literal == nil && right.literal == nil
    let isLarge = [left, right].contains { $0.first { $0.literal?.magnitude ?? 0 > Int32.max } != nil }
    if isProduct || isLarge { machine.types.hasUnboundedIntegers = true }
  }

  var ownSort: Sort {
    get throws {
      try machine.types.shape(of: SwiftType(name: String(baseName.before(".")), arguments: Array(types.prefix(2))))
        .sort!
    }
  }
  var bounds: (lower: Term, upper: Term) {
    get throws { if let bounds = try ownSort.bounds { bounds } else { throw refusal } }
  }

  /// Refuses types other than `Int` and `Bounded`, which could have an order of their own.
  func requireNumber(_ type: SwiftType) throws {
    guard ["Int", "Bounded"].contains(type.name) else {
      throw Refusal("ordering values of type \(type.name) is not supported; compare Bounded numbers instead")
    }
  }

  static func quotient(_ number: Term, _ divisor: Term) throws -> Term {
    guard divisor.literal ?? 0 > 0 else {
      throw Refusal("this division is not supported; divide by a positive constant")
    }
    let zero = Term.number(0)
    return zero.isAtMost(number).choose(
      .arithmetic(.divide, number, divisor), else: zero - .arithmetic(.divide, zero - number, divisor))
  }

  func neighbour(_ direction: Term.Operator, of own: Term) throws -> Term {
    machine.hasRing = true
    guard let (lower, upper) = try ownSort.bounds else { return .make(direction, [own], own.sort) }
    return direction == .next
      ? own.equals(upper).choose(lower, else: own + .number(1))
      : own.equals(lower).choose(upper, else: own - .number(1))
  }
}
