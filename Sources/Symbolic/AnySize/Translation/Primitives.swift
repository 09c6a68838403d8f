/// The translations of library functions into formulas, by module and declaration. `LibraryCall.result` rejects nearly
/// all other calls.
///
/// Each translation is a closure that takes the call, and then names the operands in the order of Swift source code.
/// This is the translation of `network.contains(message)`:
///
///     add(.instance, "Network.contains(_:)") { call, network, message in … }
///
/// An `inout` operand, such as the receiver of a mutating method, is an address. A call is refused unless it has
/// exactly as many operands as the closure names.
struct Primitives {
  typealias Meaning = @Sendable (LibraryCall) throws -> Symbolic

  static let table: [String: Meaning] = {
    var all = Primitives()
    all.addLanguage()
    all.addEquality()
    all.addNumbers()
    all.addRanges()
    all.addSequences()
    all.addSets()
    all.addMaps()
    all.addLogs()
    all.addNetworks()
    all.addGhosts()
    all.addDeclarations()
    return all.meanings
  }()

  private var meanings: [String: Meaning] = [:]

  /// Adds functions whose number of arguments in SIL varies, or differs from their number of parameters.
  ///
  /// - Parameter names: Function names separated by spaces. The default module is `DistCheckLanguage`, and `(…)`
  ///   matches any labels. The functions of Swift's runtime, whose names start with `swift_`, have no module.
  mutating func addVariadic(_ names: String, _ meaning: @escaping Meaning) {
    for name in names.split(separator: " ") {
      let isComplete = name.hasPrefix("Swift.") || name.hasPrefix("swift_")
      meanings[isComplete ? String(name) : "DistCheckLanguage.\(name)"] = meaning
    }
  }

  // MARK: One overload for each number of operands

  mutating func add(_ kind: LibraryCall.Kind, _ names: String, _ meaning: @escaping Meaning) {
    add(kind, names, operandCount: 0) { call, _ in try meaning(call) }
  }

  mutating func add(
    _ kind: LibraryCall.Kind, _ names: String, _ meaning: @escaping @Sendable (LibraryCall, Symbolic) throws -> Symbolic
  ) {
    add(kind, names, operandCount: 1) { call, operands in try meaning(call, operands[0]) }
  }

  mutating func add(
    _ kind: LibraryCall.Kind, _ names: String,
    _ meaning: @escaping @Sendable (LibraryCall, Symbolic, Symbolic) throws -> Symbolic
  ) {
    add(kind, names, operandCount: 2) { call, operands in try meaning(call, operands[0], operands[1]) }
  }

  mutating func add(
    _ kind: LibraryCall.Kind, _ names: String,
    _ meaning: @escaping @Sendable (LibraryCall, Symbolic, Symbolic, Symbolic) throws -> Symbolic
  ) {
    add(kind, names, operandCount: 3) { call, operands in try meaning(call, operands[0], operands[1], operands[2]) }
  }

  mutating func add(
    _ kind: LibraryCall.Kind, _ names: String,
    _ meaning: @escaping @Sendable (LibraryCall, Symbolic, Symbolic, Symbolic, Symbolic) throws -> Symbolic
  ) {
    add(kind, names, operandCount: 4) { call, operands in
      try meaning(call, operands[0], operands[1], operands[2], operands[3])
    }
  }

  private mutating func add(
    _ kind: LibraryCall.Kind, _ names: String, operandCount: Int,
    _ meaning: @escaping @Sendable (LibraryCall, [Symbolic]) throws -> Symbolic
  ) {
    addVariadic(names) { call in
      let operands = try call.operands(as: kind)
      guard operands.count == operandCount else { throw call.refusal }
      return try meaning(call, operands)
    }
  }
}
