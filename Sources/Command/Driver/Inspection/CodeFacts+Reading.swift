import DistCheckKernel
import DistCheckSystem

extension CodeFacts {
  /// The facts about each specification in the code.
  static func all(in code: CompiledCode) -> [CodeFacts] {
    code.tables.filter(\.isOfSpecification).map(\.type).withoutRepetitions.map {
      CodeFacts(CodeReach(of: $0, in: code), $0)
    }
  }

  private init(_ reach: CodeReach, _ name: Substring) {
    self.init(specification: String(name))
    let influence = Influence(in: reach)
    HiddenInputSearch(reach: reach, influence: influence).add(to: &self)
    addOrders(reach, WalkSearch(for: .tables, in: reach, influence))
    if case let kinds = Self.interchangeableKinds(in: reach), !kinds.isEmpty {
      addIdentities(reach, WalkSearch(for: .identities(kinds), in: reach, influence))
    }
    for call in reach.steps.flatMap(\.calls) where call.callee.isForeign { add(call, reach) }
  }

  private mutating func addOrders(_ reach: CodeReach, _ search: WalkSearch) {
    orders = Self.sight(of: search, from: reach.searchedEntries, reach)
    // The initial states are few, and are compared as a whole.
    guard let walk = search.firstWalk(in: reach.constants + reach.declarations) else { return }
    hasOrdersInSetup = true
    orders = Sight(at: orders?.location ?? walk.location)
  }

  private mutating func addIdentities(_ reach: CodeReach, _ search: WalkSearch) {
    // The ordinals of the user's finite types are tested before the search, and links only divide a network.
    let entries = reach.searchedEntries.filter { entry in
      !["Finite.", "Enumeration.", "NetworkMessage.", "LayoutDescribing."].contains(where: entry.requirement.begins)
    }
    // The search evaluates properties just outside the state constraint too, where only the other actions lead.
    let hasConstraint = entries.contains { $0.requirement.hasSuffix(".constraint") && !$0.function.references.isEmpty }
    identities = Self.sight(of: search, from: entries, reach, isAboutOutside: hasConstraint)
    // A constant that orders identities is found by its type.
    if let walk = search.firstWalk(in: reach.declarations) {
      identities = Sight(at: identities?.location ?? walk.location)
    }
    usesNumbersOfIdentities = search.usesNumbers
  }

  private static func interchangeableKinds(in reach: CodeReach) -> [Substring] {
    let calls = reach.declarations.filter { $0.text.includes("InterchangeableBuilder") }.flatMap(\.calls)
    return calls.filter { $0.callee.name.begins(with: "InterchangeableBuilder.buildExpression") }
      .compactMap { $0.substitutions.first?.type.identifiers.last }
  }

  /// - Parameter isAboutOutside: Whether a predicate makes all parts suspect.
  private static func sight(
    of search: WalkSearch, from entries: [CodeReach.Entry], _ reach: CodeReach, isAboutOutside: Bool = false
  )
    -> Sight?
  {
    guard let first = search.firstWalk(in: reach.reached(from: entries.map(\.function))) else { return nil }
    var parts: [SourceLocation] = []
    for entry in entries where search.firstWalk(in: reach.reached(from: [entry.function])) != nil {
      let member = entry.requirement.after(".")
      let use = entry.use.flatMap { $0.isCall ? $0 : nil }
      // These two predicates are always tested.
      if member == "mayStop" || member == "constraint" && !isAboutOutside { continue }
      // A closure that a step makes is a part of that step.
      if let maker = entry.use?.function, !reach.setup.contains(maker), reach.steps.contains(maker) { continue }

      guard let use, use.callee.declaresAction || use.callee.declaresProperty && !isAboutOutside,
        let line = use.location
      else { return Sight(at: first.location) }
      parts.append(line)
    }
    return Sight(at: first.location, parts: parts)
  }

  // MARK: Single calls

  private static let comparingMembers: Set<Substring> = [
    "contains", "count", "formIntersection", "formSymmetricDifference", "formUnion", "insert", "intersection",
    "isDisjoint",
    "isStrictSubset", "isStrictSuperset", "isSubset", "isSuperset", "multiplicity", "remove", "subtract", "subtracting",
    "symmetricDifference", "union", "== infix",
  ]

  private mutating func add(_ call: CodeInstruction, _ reach: CodeReach) {
    let callee = call.callee
    let takesClosure = call.signature.includes("@noescape")
    let types = call.substitutions.map(\.type)
    // Other operations walk a set visibly, whatever their closure does.
    let isOfCollection = ["Set", "Dictionary", "Sequence", "Collection", "Network"].contains(callee.owner)
    if takesClosure && isOfCollection && !["forEach", "reduce"].contains(callee.member)
      && call.getsImpureClosure(in: reach)
    {
      if callee.owner == "Network" { hasImpureMessagePredicate = true } else { hasImpureClosure = true }
    }

    let hasIndex = call.signature.includes(">.Index") && ["Set", "Dictionary"].contains(callee.owner)
    if hasIndex || callee.member == "+ infix" && types.contains(where: { $0.includes("ArraySlice") }) {
      hasUnusualIndices = true
    }

    let compares = !takesClosure && !callee.name.includes(".getter") && Self.comparingMembers.contains(callee.member)
    guard ignoredEquality == nil, compares, ["Bag", "Network", "ValueSet"].contains(callee.owner),
      callee.owner == "ValueSet" || callee.member != "insert",
      let type = types.lazy.compactMap({ reach.type(withOwn: "Equatable", in: $0) }).first, let location = call.location
    else { return }
    ignoredEquality = IgnoredEquality(of: String(type), in: String(callee.owner), at: location)
  }
}
