import DistCheckCore

/// A call, with what is known of its arguments.
struct Call {
  var callee: Operand
  var arguments: [SymbolicValue]
  /// Which of the arguments is passed as Swift passes `self`.
  var context: Int?
  var result: CodeType
  var location: Int?
}

/// Where a function fails instead of returning: by a trap, or because the specification says so.
struct Failure {
  /// Of the path that ends there.
  var condition: Term
  var message: String?
  var location: Int?

  /// Whether a container is full: see `SpecificationFault.isForLackOfRoom`.
  var isForLackOfRoom: Bool { message?.hasSuffix(SpecificationFault.fullness) ?? false }
}

extension Executor {
  /// Calls a function that is compiled with the specification, or does what one does that is not.
  ///
  /// Nil if it never returns.
  func call(_ call: Call, _ path: inout Path) throws(Untranslatable) -> SymbolicValue? {
    let name = try name(of: call, path)
    if name.hasPrefix("llvm.") {
      let result = try callIntrinsic(name, call.arguments, &path.memory, call.location)
      if result == nil { fail(nil, path, call) }
      return result
    }
    if let message = try failure(name, call, path.memory) {
      fail(message, path, call)
      return nil
    }
    if name.hasPrefix("__swift_instantiateConcreteTypeFromMangledName") || name.hasSuffix("Wl") || name.hasSuffix("Ma")
    {
      // Finds the description of a type or of a conformance, and remembers it.
      if let type = callNatively(name, call) { return type }
    }
    if let known = try callHeap(name, call, &path.memory) { return known }
    if let known = try callEngine(name, call.arguments, &path.memory, call.location) { return known }
    guard let function = try code.function(named: name) else {
      if let known = callNatively(name, call) { return known }
      throw .function(name, at: call.location)
    }
    let outer = callSite
    callSite = specificationLocation(call.location)
    defer { callSite = outer }
    guard let outcome = try self.call(function, call.arguments, path.memory, path.condition) else { return nil }
    path.memory = outcome.memory
    path.condition = outcome.condition
    return outcome.value ?? .aggregate([])
  }

  private func fail(_ message: String?, _ path: Path, _ call: Call) {
    let location = specificationLocation(call.location)
    failures.append(Failure(condition: path.condition.term(terms), message: message, location: location))
  }

  private func name(of call: Call, _ path: Path) throws(Untranslatable) -> String {
    if case .symbol(let symbol) = call.callee { return symbol }
    let address = try scalar(try value(call.callee, path.registers, call.location), call.location)
    guard let value = terms.value(address) else { throw Untranslatable(Reason.severalFunctions, at: call.location) }
    guard let symbol = symbol(at: value) else { throw .function("a function of Swift's library", at: call.location) }
    return symbol
  }

  /// What a function says that never returns; nil for all others.
  private func failure(_ name: String, _ call: Call, _ memory: Memory) throws(Untranslatable) -> String? {
    // Each prefix begins with a module, so that no function of a specification has it.
    if ["$ss17_assertionFailure", "$ss18_fatalErrorMessage"].contains(where: name.hasPrefix) {
      return "a failed precondition"
    }
    guard name.hasPrefix("$s13DistCheckCore20specificationFailure"), call.arguments.count > 2 else { return nil }
    let address = try scalar(call.arguments[0], call.location)
    let count = terms.value(try scalar(call.arguments[1], call.location)) ?? 0
    let text = try loadBytes(min(Int(count), 200), from: address, memory, call.location)
    let pieces = String(decoding: text.map { UInt8(terms.value($0) ?? 0) }, as: UTF8.self)
      .split(separator: "%", omittingEmptySubsequences: false)
    // The last number of a message is mostly a capacity or a bound, and known.
    return pieces.indices.dropFirst().reduce(String(pieces[0])) { message, index in
      var number = index == 1 ? "x" : "y"
      if index == pieces.count - 1, call.arguments.indices.contains(index + 2),
        case .scalar(let term) = call.arguments[index + 2], let value = terms.value(term)
      {
        number = "\(Int64(bitPattern: value))"
      }
      return message + number + pieces[index]
    }
  }

  /// What functions of the engine do; nil for all others.
  private func callEngine(
    _ name: String, _ arguments: [SymbolicValue], _ memory: inout Memory, _ location: Int?
  ) throws(Untranslatable) -> SymbolicValue? {
    switch name {
    case "ce_clear_blanks":
      try clearUnusedPayloads(
        of: try scalar(arguments[1], location), program: try scalar(arguments[0], location), &memory, location)
      return .aggregate([])
    case "$s13DistCheckCore6BlanksV7compareySiSV_SVtF":
      guard let address = terms.value(try scalar(arguments[2], location)) else { break }
      let mask = Blanks(at: UnsafeRawPointer(bitPattern: UInt(address))!).mask
      var values: [[Term]] = []
      for argument in arguments.prefix(2) {
        let bytes = try loadBytes(mask.count, from: try scalar(argument, location), memory, location)
        values.append(zip(bytes, mask).map { terms.and($0, terms.constant(UInt64($1), 8)) })
      }
      let (isLess, isEqual) = terms.order(values[0], values[1])
      let (less, equal, more) = (terms.constant(.max, 64), terms.constant(0, 64), terms.constant(1, 64))
      return .scalar(terms.choose(isEqual, equal, terms.choose(isLess, less, more)))
    default: break
    }
    return nil
  }
}
