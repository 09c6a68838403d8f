import DistCheckKernel

/// A place where a function fails instead of returning, because it traps or because the specification reports an error.
package struct Failure {
  package var condition: Term
  package var message: String?
  package var location: Int?
  /// The container that is full, if that is the error.
  package var fullContainer: CapacityError.Container?

  /// See `EvaluationError.isForLackOfRoom`.
  package var isForLackOfRoom: Bool {
    fullContainer?.isCollection ?? message?.hasSuffix(EvaluationError.fullness) ?? false
  }
}

extension Executor {
  /// A function that is compiled with the specification is run symbolically, and others are modelled. Returns nil if
  /// the function never returns.
  func call(_ call: Call, _ path: inout CodePath) throws(Untranslatable) -> SymbolicValue? {
    let name = call.name
    if name.hasPrefix("llvm.") {
      let result = try callIntrinsic(call, &path.memory)
      if result == nil { fail(nil, path) }
      return result
    }
    if let (message, fullContainer) = try failure(call, path.memory) {
      fail(message, path, fullContainer: fullContainer)
      return nil
    }

    if name.hasPrefix("__swift_instantiateConcreteTypeFromMangledName") || name.hasSuffix("Wl") || name.hasSuffix("Ma")
    {
      // These Swift runtime functions only look up type metadata or a protocol conformance, so they can be run
      // directly.
      if let type = call.runNatively(symbols, terms) { return type }
    }
    if let known = try callHeap(call, &path.memory) { return known }
    if let known = try callEngine(call, &path.memory) { return known }

    guard let function = try code.function(named: name) else {
      if let known = call.runNatively(symbols, terms) { return known }
      throw .function(name)
    }

    let outer = callSite
    callSite = specificationLocation(location)
    defer { callSite = outer }
    guard let outcome = try self.call(function, call.arguments, path.memory, path.condition) else { return nil }
    path.memory = outcome.memory
    path.condition = outcome.condition
    return outcome.value ?? .aggregate([])
  }

  private func fail(_ message: String?, _ path: CodePath, fullContainer: CapacityError.Container? = nil) {
    failures.append(
      Failure(
        condition: path.condition.term(terms), message: message, location: specificationLocation(location),
        fullContainer: fullContainer))
  }

  func name(of callee: Operand, _ path: CodePath) throws(Untranslatable) -> String {
    if case .symbol(let symbol) = callee { return symbol }
    let address = try scalar(callee, path.registers)
    guard let value = terms.value(address) else { throw Untranslatable(Reason.severalFunctions) }
    guard let symbol = symbol(at: value) else { throw .function("a Swift library function") }
    return symbol
  }

  /// The evaluation error that the call reports, or nil if it reports none.
  private func failure(_ call: Call, _ memory: Memory) throws(Untranslatable)
    -> (message: String, fullContainer: CapacityError.Container?)?
  {
    if ["ce_query_network", "ce_filter_network"].contains(call.name)
      || call.name.hasPrefix("$s15DistCheckKernel11raiseSignal")
    {
      return ("a read of a value that distcheck has left out", nil)
    }

    // Each prefix starts with a module name, so it cannot match a function of the specification.
    if ["$ss17_assertionFailure", "$ss18_fatalErrorMessage", "ce_begin_failure"].contains(where: call.name.hasPrefix) {
      return ("a failed precondition", nil)
    }

    if call.name.hasPrefix("$s15DistCheckKernel20specificationFailure4full") {
      let container = terms.value(try call.term(0)).flatMap { CapacityError.Container(position: Int($0)) }
      let capacity = terms.value(try call.term(1)).map { "\($0)" } ?? "x"
      // The optimiser may have merged the calls of several containers. The error then counts as an ordinary one.
      let template = container?.template.description ?? "a container has no room"
      return (template.replacing("%", with: capacity), container)
    }

    guard call.name.hasPrefix("$s15DistCheckKernel20specificationFailure"), call.arguments.count > 2 else { return nil }
    let address = try call.term(0)
    let count = terms.value(try call.term(1)) ?? 0
    let text = try loadBytes(min(Int(count), 200), from: address, memory)
    let template = String(decoding: text.map { UInt8(terms.value($0) ?? 0) }, as: UTF8.self)
    let pieces = template.split(separator: "%", omittingEmptySubsequences: false)

    // The last number in a message is usually a capacity or a bound, and so a known constant.
    let message = pieces.indices.dropFirst().reduce(String(pieces[0])) { message, index in
      var number = index == 1 ? "x" : "y"
      if index == pieces.count - 1, call.arguments.indices.contains(index + 2),
        case .scalar(let term) = call.arguments[index + 2], let value = terms.value(term)
      {
        number = "\(Int64(bitPattern: value))"
      }
      return message + number + pieces[index]
    }
    return (message, nil)
  }

  /// Returns nil if the function is not one of the engine's.
  private func callEngine(_ call: Call, _ memory: inout Memory) throws(Untranslatable) -> SymbolicValue? {
    switch call.name {
    case "ce_clear_blanks":
      try PayloadClearing.clear(try call.term(1), program: try call.term(0), &memory, terms)
      return .aggregate([])
    case "$s15DistCheckKernel6BlanksV7compareySiSV_SVtF":
      guard let address = terms.value(try call.term(2)) else { break }
      let mask = Blanks(at: UnsafeRawPointer(bitPattern: UInt(address))!).mask
      var values: [[Term]] = []
      for argument in call.arguments.prefix(2) {
        let bytes = try loadBytes(mask.count, from: try argument.term(), memory)
        values.append(zip(bytes, mask).map { terms.and($0, terms.constant(UInt64($1), 8)) })
      }
      let (isLess, isEqual) = terms.order(values[0], values[1])
      let less = terms.constant(.max, 64)
      let equal = terms.constant(0, 64)
      let more = terms.constant(1, 64)
      return .scalar(terms.choose(isEqual, equal, terms.choose(isLess, less, more)))
    default: break
    }
    return nil
  }

  /// Returns nil if the intrinsic never returns.
  private func callIntrinsic(_ call: Call, _ memory: inout Memory) throws(Untranslatable) -> SymbolicValue? {
    let parts = call.name.split(separator: ".").map(String.init)

    switch parts[1] {
    case "lifetime", "dbg", "assume", "stackrestore", "donothing": return .aggregate([])
    case "experimental" where parts.contains("noalias"): return .aggregate([])
    case "stacksave": return .scalar(terms.constant(0, 64))
    case "expect": return call.arguments[0]
    case "is": return .scalar(terms.isFalse)
    case "trap": return nil

    case "memcpy", "memmove":
      try copy(terms.zeroExtend(try call.term(2), to: 64), from: try call.term(1), to: try call.term(0), &memory)
      return .aggregate([])

    case "memset":
      let amount = terms.zeroExtend(try call.term(2), to: 64)
      let bytes = Array(repeating: try call.term(1), count: try bound(of: amount))
      try store(bytes, needed: terms.value(amount) == nil ? amount : nil, to: try call.term(0), &memory)
      return .aggregate([])

    case "cttz": return .scalar(terms.count(.trailingZeros, try call.term(0)))
    case "ctlz": return .scalar(terms.count(.leadingZeros, try call.term(0)))
    case "ctpop": return .scalar(terms.count(.population, try call.term(0)))

    case "umax", "umin", "smax", "smin":
      let a = try call.term(0)
      let b = try call.term(1)
      let isLess = parts[1].first == "u" ? terms.less(a, b) : terms.lessSigned(a, b)
      return .scalar(parts[1].hasSuffix("max") ? terms.choose(isLess, b, a) : terms.choose(isLess, a, b))

    case "abs":
      let a = try call.term(0)
      return .scalar(terms.choose(terms.lessSigned(a, terms.constant(0, terms.width(a))), terms.negate(a), a))

    case "sadd", "uadd", "ssub", "usub", "smul", "umul":
      guard parts.contains("overflow") else { fallthrough }
      let arithmetic = CheckedArithmetic(terms: terms, condition: condition)
      let (value, overflows) = arithmetic.calculate(parts[1], try call.term(0), try call.term(1))
      return .aggregate([.scalar(value), .scalar(overflows)])

    default: throw Untranslatable(Reason.unknown(call.name))
    }
  }
}
