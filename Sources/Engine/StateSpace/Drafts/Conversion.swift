import DistCheckKernel
import DistCheckRuntime

/// Lists what a draft has to change before it can be proved: each field, message and parameter, with its new declaration.
package struct Conversion {
  package struct Goal {
    package var specification: String
    package var hasSizes: Bool
    package var isForAllSizes: Bool
    package var hasUnboundedNetworks: Bool

    package init(specification: String, hasSizes: Bool, isForAllSizes: Bool, hasUnboundedNetworks: Bool) {
      self.specification = specification
      self.hasSizes = hasSizes
      self.isForAllSizes = isForAllSizes
      self.hasUnboundedNetworks = hasUnboundedNetworks
    }
  }

  /// A map has a slot for every key, so larger keys get a set of entries instead.
  private static var maxSmallNumber: Int { 15 }

  private let sample: DraftSample
  private let goal: Goal
  private var types: TypeDeclarations
  /// The sites of the numbers that have to be bounded: keys, elements of sets and, for all sizes, those in messages.
  private var boundedSites: Set<String> = []
  /// One type for all the small ones among them, so that the code needs no conversions between them.
  private var smallNumber: (name: String, upper: Int)?
  private var entryTypes: [String] = []
  private var members: [(owner: String, line: String)] = []
  private var parameters: [String] = []
  private var hasQueues: Bool = false

  package init(_ sample: DraftSample, for goal: Goal) {
    self.sample = sample
    self.goal = goal
    // A draft that has only an unbounded network left to change may keep its numbers.
    let keepsNumbers = !sample.system.hasPooledValues && !goal.isForAllSizes
    types = TypeDeclarations(keepsNumbers ? [] : sample.namings(), in: sample.root, specification: goal.specification)
    chooseBoundedNumbers()

    var listed: Set<String> = []
    for owner in sample.root.all where owner.form == .structure || owner.form == .enumeration {
      guard !owner.layout.typeName.contains("<"), listed.insert(owner.layout.typeName).inserted else { continue }
      for (name, part) in owner.children {
        guard let type = replacement(of: part) else { continue }
        let payload = part.form == .tuple ? type : "(\(type))"
        members.append(
          (owner.layout.typeName, owner.form == .structure ? "var \(name): \(type)" : "case \(name)\(payload)"))
      }
    }
    parameters = sample.system.actions.indices.compactMap { declaration(ofAction: $0) }
  }

  /// The capacity that all networks need, if nothing else has to change.
  package var onlyNetworkCapacity: Int? {
    let networks = sample.root.all.filter { $0.form == .network }
    return sample.system.hasPooledValues || !parameters.isEmpty ? nil : networks.map(capacity).max()
  }

  package var lines: [String] {
    var code = types.lines(hasSizes: goal.hasSizes)
    code += [smallNumber.map { "typealias \($0.name) = \(bounded(0...$0.upper))" }].compactMap(\.self) + entryTypes
    for owner in members.map(\.owner).withoutRepetitions {
      code += ["// In \(owner):"] + members.filter { $0.owner == owner }.map(\.line)
    }
    if !parameters.isEmpty { code += ["// In the actions:"] + parameters }

    let origin =
      "The types and capacities come from \(sample.isComplete ? "all" : "a sample of") \(groupedDigits(sample.stateCount)) "
      + "states. A search of the changed file must find as many states as before, and says if a capacity is too small."
    return obstacles + code.map { "  " + $0 } + [origin, "See distcheck help draft-to-proof."]
  }

  /// What no declaration can cure.
  private var obstacles: [String] {
    let system = sample.system
    var found = sample.root.all.filter { $0.form == .foreign }.map {
      "No proof can cover the type \($0.layout.typeName) of \($0.path); model it with numbers, structs and enums."
    }
    let ordered = system.layout.networks.filter { site in
      system.initialStates.first.map { site.isFIFO(in: $0) } ?? false
    }
    for name in ordered.map(\.name).withoutRepetitions {
      found.append("A proof for all sizes is impossible while \(name) is .fifo. A proof for one size is possible.")
    }
    if system.layout.has({ $0 == .processes || $0 == .service }) {
      found.append("A proof for all sizes is impossible with roles or services. A proof for one size is possible.")
    }
    if hasQueues {
      found.append(
        "A proof for all sizes cannot use a Queue. Use a Log if no entry leaves at the front, or else a Network, which "
          + "has no order.")
    }
    if system.properties.contains(where: \.isTemporal) { found.append("No proof covers the temporal properties.") }
    return found.withoutRepetitions
  }

  // MARK: Types

  private var margin: Int { sample.isComplete ? 0 : 1 }

  private func capacity(of part: StatePart) -> Int {
    max(1, (sample.usage(of: part).lengths?.upperBound ?? 0) + margin)
  }

  private func range(of part: StatePart) -> ClosedRange<Int> {
    let numbers = sample.usage(of: part).values.compactMap(\.integer)
    return min(0, numbers.min() ?? 0)...max(1, min(numbers.max() ?? 0, .max - 1) + margin)
  }

  private func isSmall(_ part: StatePart) -> Bool {
    part.form == .integer && range(of: part).lowerBound == 0 && range(of: part).upperBound <= Self.maxSmallNumber
  }

  private mutating func chooseBoundedNumbers() {
    let inMessages = goal.isForAllSizes ? sample.root.all.filter { $0.form == .network }.flatMap(\.all) : []
    let numbers = (sample.keys + inMessages).filter { $0.form == .integer && types.type(of: $0) == nil }
    boundedSites = Set(numbers.map(\.site))
    smallNumber = numbers.filter(isSmall).map { range(of: $0).upperBound }.max().map {
      (types.unusedName("Number", or: "Type"), $0)
    }
  }

  private func bounded(_ range: ClosedRange<Int>) -> String { "Bounded<\(range.lowerBound), \(range.upperBound)>" }

  /// The type of a key or an element as a finite type with at most 64 values, or nil if there is none.
  private func smallType(of part: StatePart) -> String? {
    if let declared = types.type(of: part) { return declared.name }
    if part.layout.identity != nil { return part.layout.typeName }
    return isSmall(part) ? smallNumber?.name : nil
  }

  private mutating func type(of part: StatePart) -> String { replacement(of: part) ?? part.layout.typeName }

  /// Returns nil if the type can stay as it is written. The members of a struct or an enum are listed separately.
  private mutating func replacement(of part: StatePart) -> String? {
    let first = part.children.first?.part
    switch part.form {
    case .finite, .foreign, .enumeration: return nil
    case .structure where !part.layout.typeName.contains("<"): return nil
    case .text: return types.type(of: part)?.name
    case .integer:
      if let declared = types.type(of: part) { return declared.name }
      guard boundedSites.contains(part.site), case let range = range(of: part) else { return nil }
      if isSmall(part) { return smallNumber?.name }
      return range.lowerBound > -30_000 && range.upperBound < 30_000 ? bounded(range) : nil
    case .optional: return first.flatMap { replacement(of: $0) }.map { "\($0)?" }
    case .tuple:
      let changed = part.children.map { replacement(of: $0.part) }
      guard changed.contains(where: { $0 != nil }) else { return nil }
      let fields = zip(part.children, changed).map { child, type in
        (child.name.first?.isNumber ?? true ? "" : "\(child.name): ") + (type ?? child.part.layout.typeName)
      }
      return "(\(fields.joined(separator: ", ")))"
    case .array: return replacement(ofArray: part, type(of: first!))
    case .set:
      guard let small = smallType(of: first!) else { return "ValueSet<\(capacity(of: part)), \(type(of: first!))>" }
      return types.type(of: first!)?.kind == nil ? "Subset<\(small)>" : "\(small).Set"
    case .dictionary: return replacement(ofDictionary: part, key: first!.children[0].part, first!.children[1].part)
    case .network:
      guard case .list(let list) = part.layout.kind else { return nil }
      let isUnbounded = goal.hasUnboundedNetworks && list.capacity >= Gauges.largeCapacity
      guard isUnbounded || replacement(of: first!) != nil else { return nil }
      return "Network<\(isUnbounded ? capacity(of: part) : list.capacity), \(type(of: first!))>"
    case .container, .structure: return replacement(ofGeneric: part)
    }
  }

  private mutating func replacement(ofArray part: StatePart, _ element: String) -> String {
    if let index = types.index(of: part) { return "\(index.name).Map<\(element)>" }
    if let lengths = sample.usage(of: part).lengths, lengths.count == 1, 1...64 ~= lengths.lowerBound {
      return "\(bounded(0...lengths.lowerBound - 1)).Map<\(element)>"
    }
    hasQueues = true
    return "Queue<\(capacity(of: part)), \(element)>"
  }

  private mutating func replacement(ofDictionary part: StatePart, key: StatePart, _ value: StatePart) -> String {
    let valueType = type(of: value)
    if let small = smallType(of: key) {
      let isTotal = sample.usage(of: part).lengths?.lowerBound == types.type(of: key)?.naming.values.count ?? -1
      return "\(small).Map<\(valueType)\(isTotal ? "" : "?")>"
    }
    let name = types.unusedName(part.label + "Entry", or: "Entry")
    entryTypes.append("struct \(name) { var key: \(type(of: key)), value: \(valueType) }")
    return "ValueSet<\(capacity(of: part)), \(name)>"
  }

  private mutating func replacement(ofGeneric part: StatePart) -> String? {
    var name = part.layout.typeName
    for (_, child) in part.children {
      guard let type = replacement(of: child) else { continue }
      if case .hidden = part.layout.kind, child.form == .network || part.layout.feature == .ghost { return type }
      if let key = part.layout.domain?.layout.typeName { return "\(key).Map<\(type)>" }
      name = name.replacing(child.layout.typeName, with: type)
    }
    return name == part.layout.typeName ? nil : name
  }

  // MARK: Parameters

  private func declaration(ofAction index: Int) -> String? {
    let action = sample.system.actions[index]
    guard action.hasFixedArguments || action.listsChoices, action.takesMessage == nil else { return nil }

    var needsGuard = action.listsChoices
    var isChanged = action.listsChoices || goal.isForAllSizes
    let names = zip(action.parameterTypes, sample.arguments[index]).map { type, values -> String? in
      if let declared = types.type(ofValues: values) {
        isChanged = true
        return declared.name
      }
      guard type == Int.self else { return type == Bool.self || "\(type)".hasPrefix("ID<") ? "\(type)" : nil }
      let numbers = values.compactMap(\.integer)
      if let smallNumber, numbers.allSatisfy((0...smallNumber.upper).contains) {
        if numbers.count <= smallNumber.upper { needsGuard = true }
        return smallNumber.name
      }
      return bounded((numbers.min() ?? 0)...(numbers.max() ?? 0) + (action.listsChoices ? margin : 0))
    }
    guard isChanged else { return nil }

    let start = "Action(\(String(reflecting: action.name)), "
    guard !names.contains(nil) else {
      return "// \(action.name): write `each: \\.field` for a set or a queue of the state, or `for:` with finite types"
    }
    let list = "for: \(names.map { "\($0!).self" }.joined(separator: ", ")))"
    return start + list + (needsGuard ? "  // with a guard that allows only the former values" : "")
  }
}
