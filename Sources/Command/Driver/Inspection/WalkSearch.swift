import DistCheckKernel
import DistCheckSystem

/// Finds the code that can see an order which must not matter: that of a `Set` or a `Dictionary`, or that of
/// interchangeable identities.
///
/// It lists the operations that cannot see an order. Code that uses any other only costs the time of a test.
final class WalkSearch {
  enum Subject {
    case tables
    /// The kinds, as SIL names them.
    case identities([Substring])
  }

  private let reach: CodeReach
  private let influence: Influence
  private let subject: Subject
  private var known: [CodeFunction: CodeInstruction?] = [:]
  private(set) var usesNumbers: Bool = false

  init(for subject: Subject, in reach: CodeReach, _ influence: Influence) {
    self.subject = subject
    self.reach = reach
    self.influence = influence
  }

  /// The first instruction of these functions that can see the order.
  func firstWalk(in functions: [CodeFunction]) -> CodeInstruction? {
    // All are examined, so that `usesNumbers` is complete.
    functions.compactMap { function in
      if let walk = known[function] { return walk }
      let walk = mayHaveWalk(function) ? function.instructions.filter(seesOrder).first : nil
      known[function] = .some(walk)
      return walk
    }.first
  }

  private func mayHaveWalk(_ function: CodeFunction) -> Bool {
    guard case .tables = subject else { return true }
    return reach.code.importsPackage || function.mentionedTypes.contains(where: holdsSubject)
      || ["Set<", "Dictionary<", "Foundation", "Interpolation", "(describing:)"].contains(where: function.text.includes)
  }

  private func seesOrder(_ instruction: CodeInstruction) -> Bool {
    if instruction.opcode == "keypath" {
      let isNumber =
        instruction.text.includes("id @$s17DistCheckLanguage2IDV") && hasIdentity(instruction.text, in: instruction)
      return noting(number: isNumber) || instruction.text.includes("5first") && holdsSubject(instruction.text)
    }
    if instruction.opcode.begins(with: "init_existential") {
      return isOrdered(instruction.text.after(", $"), at: instruction)
        && influence.canAffectResult(instruction.originOfMemory)
    }
    guard instruction.isCall, !instruction.callee.name.begins(with: "default argument ") else { return false }

    let callee = instruction.callee
    let types = instruction.substitutions.map(\.type)
    if callee.isForeign && Callee.makesText(named: callee.name) {
      let showsOrder = (types + ["\(callee.owner)<"]).contains(where: holdsSubject)
      return noting(number: showsOrder && influence.canAffectResult(instruction))
    }
    if noting(number: usesNumber(instruction)) || callsUnknownCode(instruction) { return true }
    return walksSubject(instruction) && !hidesOrder(instruction)
  }

  private func noting(number isSeen: Bool) -> Bool {
    if isSeen { usesNumbers = true }
    return isSeen
  }

  // MARK: Types

  private static let tables: Set<Substring> = ["Set", "Dictionary"]
  /// The containers that list their elements in the order of their bytes or of their keys.
  private static let containers: Set<Substring> = [
    "AllValues", "Bag", "Map", "Network", "Processes", "Subset", "Table", "ValueSet", "VectorClock",
  ]

  private func isOrdered(_ type: Substring, at instruction: CodeInstruction) -> Bool {
    let name = type.before("<").split(separator: ".").last ?? ""
    if type.begins(with: "@_opaqueReturnTypeOf") { return true }
    guard case .identities = subject else {
      return Self.tables.contains(name) || type.begins(with: "[") && type.includes(" : ")
    }
    return Self.containers.contains(name) && hasIdentity(type, in: instruction)
  }

  private func holdsSubject(_ type: Substring) -> Bool {
    guard case .identities = subject else {
      return reach.code.type(type) {
        $0.mentions("Set") || $0.mentions("Dictionary") || $0.includes(" : ") && $0.includes("[")
      }
        || type == "Any" || type.includes("any ")
    }
    return reach.code.type(type, stores: namesIdentity) || type == "Any" || type.includes("any ")
  }

  private func namesIdentity(_ text: Substring) -> Bool {
    guard case .identities(let kinds) = subject else { return false }
    // A declaration may use an alias.
    return text.includes("ID<") && kinds.contains { text.mentions($0) }
  }

  /// A generic parameter of the function may stand for an identity too.
  private func hasIdentity(_ type: Substring, in instruction: CodeInstruction) -> Bool {
    guard case .identities = subject else { return false }
    let head = instruction.function.text.before("\n").after(" : $").pieces(" ").first { $0.begins(with: "<") } ?? ""
    let open = head.group("<")?.inside.before(" where ").pieces().filter { !$0.begins(with: "let ") } ?? []
    return reach.code.type(type, stores: namesIdentity) || open.contains(where: type.mentions)
  }

  // MARK: Calls

  private func usesNumber(_ call: CodeInstruction) -> Bool {
    guard case .identities = subject, call.callee.isForeign else { return false }
    let callee = call.callee
    let types = call.substitutions.map(\.type)
    if callee.owner == "ID" {
      let isNeutral = ["count", "hash"].contains(callee.member) || callee.member.begins(with: "== ")
      return !isNeutral && hasIdentity("ID<\(types.first ?? "")>"[...], in: call)
    }
    let isOrdinal =
      callee.member == "ordinal" || callee.name.includes("rdinal:)") || callee.name.begins(with: "Finite.init")
    let isLiteral = callee.name.begins(with: "ExpressibleByIntegerLiteral.")
    return (isOrdinal || isLiteral) && types.contains { hasIdentity($0, in: call) }
  }

  /// Foundation and the modules whose code is not read may have sets of their own.
  private func callsUnknownCode(_ call: CodeInstruction) -> Bool {
    let callee = call.callee
    guard callee.isForeign, !callee.isOfLibrary, !callee.onlyPrints else { return false }
    guard case .tables = subject else { return callee.owner.begins(with: "JSON") }
    return callee.owner.begins(with: "JSON") || callee.owner.begins(with: "PropertyList")
      || reach.code.importsPackage && callee.isOfDependency
  }

  /// Whether a call gets an ordered value as a sequence, or is a method of one.
  private func walksSubject(_ call: CodeInstruction) -> Bool {
    let callee = call.callee
    let types = call.substitutions.map(\.type)
    if callee.isForeign && isOrdered("\(callee.owner)<\(types.joined(separator: ", "))>"[...], at: call) { return true }

    let constraints = call.signature.pieces(" ").filter { $0.begins(with: "<") }.joined()[...]
    return call.substitutions.contains { parameter, type in
      let protocols = sequence(first: constraints) { $0.cut(at: "\(parameter) : ")?.after }.dropFirst()
      let isSequence = protocols.contains { !Self.plainProtocols.contains($0.identifiers.first ?? "") }
      // The user's generic code may walk an associated type, or use a `<` that calls different values equal.
      let mayHideWalk =
        !callee.isForeign
        && (isSequence && holdsSubject(type) || holdsSubject(call.signature) && reach.hasOwn("Comparable", in: type))
      return mayHideWalk || isSequence && isOrdered(type, at: call) || callee.member == "joined" && holdsSubject(type)
    }
  }

  private static let plainProtocols: Set<Substring> = [
    "BitwiseCopyable", "Comparable", "Copyable", "Equatable", "Escapable", "Finite", "Hashable", "Sendable",
    "Variables",
  ]

  /// The members whose results are the same in every order, unless they get a closure that changes something.
  private static let orderless: Set<Substring> = [
    "allSatisfy", "broadcast", "capacity", "complement", "compactMapValues", "contains", "count", "crashed", "done",
    "entries",
    "formIntersection", "formSymmetricDifference", "formUnion", "insert", "intersection", "isConcurrent",
    "isConsistentCut", "isDisjoint", "isEmpty", "isFull", "isMajority", "isQuorum", "isStrictSubset",
    "isStrictSuperset",
    "isSubset", "isSuperset", "keys", "mapValues", "merge", "merging", "multiplicity", "next", "remove", "removeAll",
    "removeValue", "reserveCapacity", "send", "subscript", "subtract", "subtracting", "symmetricDifference", "tick",
    "transport", "union", "update", "updateValue", "values", "all", "allValues", "firstIndex", "index", "hash",
  ]

  /// The members that return an array in the order of their sequence.
  private static let passing: Set<Substring> = ["compactMap", "filter", "flatMap", "map", "subsets"]

  private func hidesOrder(_ call: CodeInstruction) -> Bool {
    let callee = call.callee
    let member = callee.member
    guard callee.isForeign, !call.getsImpureClosure(in: reach) else { return false }
    if callee.declaresParameters || member.hasSuffix(" infix") && member != "+ infix" && member != "+= infix" {
      return true
    }

    if member == "init" && callee.owner != "Array" {
      let isOrderless = Self.tables.contains(callee.owner) || Self.containers.contains(callee.owner)
      return isOrderless && !callee.name.includes("uniquingKeysWith") && !callee.name.includes("grouping")
    }
    if ["sorted", "min", "max"].contains(member) {
      // Only a comparison of the user's own can call different values equal.
      return callee.name.hasSuffix("()") && !call.substitutions.contains { reach.hasOwn("Comparable", in: $0.type) }
    }
    if member == "index" || member == "firstIndex" {
      return callee.name.includes("(forKey:)") || callee.owner == "Set" && callee.name.includes("(of:)")
    }
    if member == "subscript" {
      // These subscripts take a position instead of a key.
      return callee.owner != "AllValues" && !callee.owner.hasSuffix("Collection") && !callee.name.includes("View.")
    }
    if Self.orderless.contains(member) { return !callee.name.includes("(contentsOf:at:)") }
    guard Self.passing.contains(member) || member == "init" else { return false }

    let givesTable = Self.tables.contains(callee.owner) && ["filter", "subsets"].contains(member)
    if givesTable
      || member == "filter" && ["Subset", "ValueSet"].contains(callee.owner) && !call.signature.includes("Array<")
    {
      return true
    }
    let results =
      call.opcode == "apply" ? call.results : call.successors.prefix(1).flatMap { call.function.blocks[$0].parameters }
    return (results + call.effects.changed).allSatisfy { hidesOrder(of: $0, madeBy: call) }
  }

  /// Whether all that happens to an array is the same for every order of its elements.
  private func hidesOrder(of array: Int, madeBy maker: CodeInstruction) -> Bool {
    let function = maker.function
    // The memory for an error is never read if the call cannot throw.
    if function.definition(of: array)?.text == "$Never" { return true }
    return function.users(of: array).allSatisfy { use in
      if use === maker || use.isBookkeeping { return true }
      if use.opcode == "return" { return reach.listsChoices(function) }
      if ["load", "move_value", "copy_value"].contains(use.opcode) {
        return hidesOrder(of: use.results[0], madeBy: use)
      }
      if let slot = use.destination {
        if case .parameter(let parameter) = function.root(of: slot) {
          // An action's body also stores into a parameter, which is the state.
          let isResult = parameter == function.parameters.first && function.text.before("\n").includes("-> @out ")
          return isResult && slot != array && reach.listsChoices(function)
        }
        return slot != array && function.definition(of: slot)?.opcode == "alloc_stack"
          && hidesOrder(of: slot, madeBy: use)
      }
      // A method that is harmless for a set may still show or keep the order of an array.
      let member = use.isCall ? use.callee.member : ""
      let keepsOrder = [
        "subscript", "firstIndex", "index", "insert", "send", "update", "updateValue", "merge", "merging", "remove",
        "removeValue", "subsets",
      ]
      let isElement =
        member == "contains" && use.arguments.last != array
        || member == "init" && use.callee.name.includes("(repeating:")
        || member == "init" && !use.callee.declaresParameters
          && !["Set", "Subset", "ValueSet", "Array"].contains(use.callee.owner)
          && !use.callee.name.includes("uniqueKeys")
      return use.isCall && !keepsOrder.contains(String(member)) && !member.hasSuffix(" infix") && !isElement
        && hidesOrder(use)
    }
  }
}

extension Callee {
  /// Whether the function takes collections as the values of parameters, which it tries in every order.
  fileprivate var declaresParameters: Bool {
    declaresAction || isOfLibrary && owner.isEmpty && ["Line", "forAll", "forSome"].contains(member)
  }

  var declaresAction: Bool { isOfLibrary && (owner == "Action" && member == "init" || owner.isEmpty && member == "On") }

  var declaresProperty: Bool {
    let names: [Substring] = [
      "Always", "AlwaysEventually", "AlwaysPossible", "Eventually", "EventuallyAlways", "LeadsTo", "Sometimes", "Step",
    ]
    return isOfLibrary && owner.isEmpty && names.contains(member)
  }
}

extension CodeInstruction {
  /// For an instruction that prepares some memory, the one that has made that memory.
  fileprivate var originOfMemory: CodeInstruction {
    guard opcode.hasSuffix("_addr"), case .local(let value) = function.root(of: operands[0]) else { return self }
    return function.definition(of: value) ?? self
  }
}

extension CodeReach {
  /// Whether a closure returns the values of an action's parameter.
  fileprivate func listsChoices(_ function: CodeFunction) -> Bool {
    let uses = entries.filter { $0.function == function }
    guard !uses.isEmpty, uses.allSatisfy({ $0.use.map { $0.isCall && $0.callee.declaresAction } ?? false }) else {
      return false
    }
    // Other code may call a getter that a key path names.
    return all.allSatisfy { caller in
      !caller.references.contains(function) || caller.name.begins(with: "key path getter for ")
        || !caller.calls.contains { $0.callee.targets.contains(function) }
    }
  }

  /// The first of the user's types in a type that has a hand-written `==` or `<`.
  func type(withOwn protocolName: Substring, in type: Substring) -> Substring? {
    let requirement = protocolName == "Equatable" ? "\"==\"" : "\"<\""
    return code.tables.first { table in
      let witness = table.methods.first { $0.requirement.hasSuffix(requirement) }?.function
      let isWritten = witness?.references.contains { $0.location != nil && !$0.name.includes("__derived_") } ?? false
      return table.protocolName == protocolName && isWritten && code.type(type) { $0.mentions(table.type) }
    }?.type
  }

  fileprivate func hasOwn(_ protocolName: Substring, in type: Substring) -> Bool {
    self.type(withOwn: protocolName, in: type) != nil
  }
}
