internal import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime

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
  func call(_ call: Call, _ path: inout Path, _ frame: inout [Int]) throws(Untranslatable) -> SymbolicValue? {
    let name = try name(of: call, path)
    if name.hasPrefix("llvm.") {
      let result = try callIntrinsic(name, call.arguments, &path.memory, call.location)
      if result == nil { failures.append(Failure(condition: path.condition.term(terms), location: call.location)) }
      return result
    }
    if let message = try failure(name, call, path.memory) {
      failures.append(Failure(condition: path.condition.term(terms), message: message, location: call.location))
      return nil
    }
    if name.hasPrefix("__swift_instantiateConcreteTypeFromMangledName") || name.hasSuffix("Wl") || name.hasSuffix("Ma")
    {
      // Finds the description of a type or of a conformance, and remembers it.
      if let type = callNatively(name, call) { return type }
    }
    if let known = try callRuntime(name, call.arguments, &path.memory, &frame, call.location) { return known }
    guard let function = try code.function(named: name) else {
      if let known = callNatively(name, call) { return known }
      throw .function(name, at: call.location)
    }
    guard let outcome = try self.call(function, call.arguments, path.memory, path.condition) else { return nil }
    path.memory = outcome.memory
    path.condition = outcome.condition
    return outcome.value ?? .aggregate([])
  }

  private func name(of call: Call, _ path: Path) throws(Untranslatable) -> String {
    if case .symbol(let symbol) = call.callee { return symbol }
    let address = try scalar(try value(call.callee, path.registers, call.location), call.location)
    guard let value = terms.value(address), let symbol = symbols.symbol(at: value) else {
      throw Untranslatable("it calls one of several functions", at: call.location)
    }
    return symbol
  }

  /// What a function says that never returns; nil for all others.
  private func failure(_ name: String, _ call: Call, _ memory: Memory) throws(Untranslatable) -> String? {
    if name.contains("17_assertionFailure") || name.contains("18_fatalErrorMessage") { return "a failed precondition" }
    guard name.contains("20specificationFailure"), call.arguments.count > 2 else { return nil }
    let address = try scalar(call.arguments[0], call.location)
    let count = terms.value(try scalar(call.arguments[1], call.location)) ?? 0
    let text = try loadBytes(min(Int(count), 200), from: address, memory, call.location)
    return String(decoding: text.map { UInt8(terms.value($0) ?? 0) }, as: UTF8.self).replacing("%", with: "n")
  }

  // MARK: The runtime

  /// What functions of the Swift runtime and of the engine do, as far as it matters; nil for all others.
  private func callRuntime(
    _ name: String, _ arguments: [SymbolicValue], _ memory: inout Memory, _ frame: inout [Int], _ location: Int?
  ) throws(Untranslatable) -> SymbolicValue? {
    switch name {
    case "swift_retain", "swift_bridgeObjectRetain", "swift_initStackObject", "swift_initStaticObject":
      return arguments[name.hasPrefix("swift_init") ? 1 : 0]
    case "swift_release", "swift_bridgeObjectRelease", "swift_setDeallocating", "swift_deallocClassInstance",
      "swift_deallocObject", "swift_beginAccess", "swift_endAccess":
      return .aggregate([])
    case "swift_allocObject":
      // Closures that are handed on.
      guard let size = terms.value(try scalar(arguments[1], location)) else { break }
      let region = newRegion(zeros: Int(size), in: &memory)
      frame.append(region)
      return .scalar(terms.constant(Memory.address(of: region), 64))
    case "swift_isUniquelyReferenced_nonNull_native":
      // What the specification has made itself nobody else has.
      let object = terms.value(try scalar(arguments[0], location)).flatMap(Memory.region)
      return .scalar(terms.boolean(object != nil))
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

  /// What a function says that this process has, but not as text: a size, or the description of a type.
  ///
  /// It has to be one that only computes something. That is so of whatever a specification can call without allocating or
  /// printing, which is refused elsewhere. Nil where it cannot be called with what is known.
  private func callNatively(_ name: String, _ call: Call) -> SymbolicValue? {
    guard let address = symbols.address(of: name) ?? ProcessMemory.address(of: name) else { return nil }
    var words: [UInt64] = []
    var own: UInt64 = 0
    for (index, argument) in call.arguments.enumerated() {
      guard case .scalar(let term) = argument, let value = terms.value(term), Memory.region(at: value) == nil else {
        return nil
      }
      if index == call.context { own = value } else { words.append(value) }
    }
    guard words.count <= 4 else { return nil }
    words += Array(repeating: 0, count: 4 - words.count)
    // A fault leaves the call by a jump, so the result is behind a pointer.
    let returned = UnsafeMutablePointer<ce_two_words>.allocate(capacity: 1)
    defer { returned.deallocate() }
    let (function, self_) = (UnsafeRawPointer(bitPattern: UInt(address)), UnsafeRawPointer(bitPattern: UInt(own)))
    do { try catchingFaults { returned.pointee = ce_call(function, words, self_) } } catch { return nil }
    let found = returned.pointee
    switch call.result {
    case .pointer: return .scalar(terms.constant(found.first, 64))
    case .integer(let bits) where bits <= 64: return .scalar(terms.constant(found.first, bits))
    case .structure(let members, _) where members.count == 2:
      return .aggregate([.scalar(terms.constant(found.first, 64)), .scalar(terms.constant(found.second, 64))])
    default: return nil
    }
  }
}
