import DistCheckKernel
import DistCheckRuntime

/// The numbers or strings with which a draft names things of one kind, such as its nodes.
///
/// It is a guess from a sample, so it may only serve as advice.
struct Naming {
  typealias Atom = DraftSample.Atom

  var values: [Atom]
  /// The name of the constant that counts or lists the values, or else a name for them all.
  var plural: String
  var hasConstant: Bool
  /// The sites of the parts that hold such a value.
  var sites: Set<String> = []
  /// The sites of the arrays that have an element for each value.
  var arrays: Set<String> = []
  /// How many times fewer of the sample's states there are under symmetry. Nil if the states are not symmetric.
  var gain: Double?

  /// Nil if the values are strings.
  var range: ClosedRange<Int>? { values.first?.integer.map { $0...$0 + values.count - 1 } }

  var singular: String {
    if plural.hasSuffix("sses") { return String(plural.dropLast(2)) }
    if plural.hasSuffix("ries") { return plural.dropLast(3) + "y" }
    return plural.hasSuffix("s") ? String(plural.dropLast()) : plural
  }
}

extension DraftSample {
  private static let nodeWords: [String] = [
    "node", "server", "replica", "client", "worker", "peer", "process", "follower", "backup", "member", "participant",
    "acceptor", "broker",
  ]
  private static let addressWords: [String] = [
    "from", "to", "sender", "receiver", "leader", "owner", "holder", "votedFor", "candidate",
  ]

  private static func isNodeWord(_ plural: String) -> Bool {
    nodeWords.contains { plural.lowercased().hasSuffix($0 + "s") || plural.lowercased().hasSuffix($0 + "es") }
  }

  /// The elements of sets, and the keys of dictionaries.
  var keys: [StatePart] {
    root.all.compactMap { part in
      let element = part.children.first?.part
      return part.form == .set ? element : part.form == .dictionary ? element?.children.first?.part : nil
    }
  }

  /// Every string belongs to a naming. A number does so only if it seems to stand for a node.
  func namings() -> [Naming] {
    var found: [Naming] = []
    for var naming in namingsOfStrings() + candidatesAmongNumbers() {
      naming.sites.subtract(found.flatMap(\.sites))
      naming.arrays.subtract(found.flatMap(\.arrays))
      naming.gain = gain(of: naming)
      let labels = root.all.filter { naming.arrays.contains($0.site) }.map(\.label)
      let isNode =
        naming.hasConstant && (Self.isNodeWord(naming.plural) || labels.contains(naming.plural))
        || labels.contains(where: Self.isNodeWord)
      let isUsed = !(naming.sites.isEmpty && naming.arrays.isEmpty)
      guard naming.values.first?.integer == nil || isUsed && (isNode || naming.gain != nil) else { continue }

      // Without symmetry, the counts cannot show which sets hold nodes.
      for key in keys where naming.gain == nil && naming.range != nil && mayHoldNodes(key, of: naming) {
        if !found.contains(where: { $0.sites.contains(key.site) }) { naming.sites.insert(key.site) }
      }
      found.append(naming)
    }
    return found
  }

  /// A set of nodes may lack one of them in every state of the sample.
  private func mayHoldNodes(_ key: StatePart, of naming: Naming) -> Bool {
    let values = usage(of: key).values
    return values.isSubset(of: naming.values) && values.count >= max(2, naming.values.count - 1)
  }

  /// Parts that have a string in common get the same naming.
  private func namingsOfStrings() -> [Naming] {
    let lists: [(name: String, values: Set<Atom>)] = system.constants.map {
      ($0.name, Set($0.value.elements.compactMap(Atom.init).filter { $0.integer == nil }))
    }
    let parts = root.all.filter { $0.form == .text }
    let parameters = arguments.joined().filter { $0.contains { $0.integer == nil } }
    let uses: [(label: String, sites: Set<String>, values: Set<Atom>)] =
      parts.map { ($0.label, [$0.site], usage(of: $0).values) } + parameters.map { ("name", [], $0) }

    var namings: [Naming] = []
    for use in uses {
      let list = lists.first { !use.values.isEmpty && use.values.isSubset(of: $0.values) }
      var values = list?.values ?? use.values
      var own = Naming(values: [], plural: list?.name ?? use.label, hasConstant: list != nil, sites: use.sites)
      for other in namings where !values.isDisjoint(with: other.values) || !other.sites.isDisjoint(with: use.sites) {
        if list == nil { own.plural = other.plural }
        values.formUnion(other.values)
        own.sites.formUnion(other.sites)
      }
      own.values = values.sorted()
      own.hasConstant = lists.contains { $0.name == own.plural && $0.values == values && !values.isEmpty }
      namings.removeAll { !values.isDisjoint(with: $0.values) || !$0.sites.isDisjoint(with: own.sites) }
      namings.append(own)
    }
    return namings
  }

  /// The ranges `0..<n` and `1...n` that a parameter or an array has. A constant with the value n gives them a name.
  private func candidatesAmongNumbers() -> [Naming] {
    let parts = root.all
    var ranges = arguments.joined().filter { $0.allSatisfy { $0.integer != nil } }.map { $0.sorted() }
    for part in parts where part.form == .array {
      if let lengths = usage(of: part).lengths, lengths.count == 1 {
        ranges.append((0..<lengths.lowerBound).map(Atom.integer))
      }
    }

    return ranges.withoutRepetitions.flatMap { values -> [Naming] in
      guard 2...64 ~= values.count, let first = values[0].integer, first == 0 || first == 1,
        values.last?.integer == first + values.count - 1
      else { return [] }
      let names = system.constants.filter {
        $0.value == .integer(values.count) && $0.name.hasSuffix("s") && !$0.name.hasPrefix("max")
      }.map(\.name)
      let namings = (names.isEmpty ? ["nodes"] : names).map {
        Naming(values: values, plural: $0, hasConstant: !names.isEmpty)
      }
      return namings.map { naming in
        // If two constants have the same value, a name tells their parts apart.
        let others = namings.map(\.singular).filter { $0 != naming.singular }
        return filling(naming, among: parts.filter { part in !others.contains { part.label.hasPrefix($0) } })
      }
    }
  }

  private func filling(_ empty: Naming, among parts: [StatePart]) -> Naming {
    var naming = empty
    let all = Set(naming.values)
    for part in parts where part.form == .array && naming.values[0] == .integer(0) {
      if usage(of: part).lengths == all.count...all.count { naming.arrays.insert(part.site) }
    }

    let keys = keys
    let indices = Set(parts.filter { naming.arrays.contains($0.site) }.flatMap { fields(indexing: $0.label) })
    for part in parts where part.form == .integer && usage(of: part).values.isSubset(of: all) {
      let counts = naming.values.map { usage(of: part).counts[$0] ?? 0 }
      // The levels of a search are symmetric, so interchangeable nodes occur equally often in them.
      let isBalanced = counts[0] > 0 && Set(counts).count == 1
      let isDeepKey = counts.allSatisfy { $0 == 0 } && usage(of: part).values == all && keys.contains { $0 === part }
      let isCalledSo = Self.addressWords.contains(part.label) || part.label.lowercased().hasSuffix(naming.singular)
      if isBalanced || isDeepKey || isCalledSo || indices.contains(part.label) { naming.sites.insert(part.site) }
    }
    return naming
  }

  /// The fields that the source uses as an index into an array, directly or through a local constant: `leader` in
  /// `s.nodes[n.leader!]`, or in `let l = n.leader` and `s.nodes[l]`.
  private func fields(indexing array: String) -> [String] {
    guard !array.isEmpty else { return [] }
    let index = /((?:[^\[\]\n]|\[[^\[\]\n]*\])*?)(\w+)!?\]/
    return source.split(separator: array + "[").dropFirst().compactMap { $0.prefixMatch(of: index) }.flatMap { match in
      if match.1.hasSuffix(".") { return [String(match.2)] }
      guard match.1.isEmpty else { return [] }
      let values = source.split(separator: "let \(match.2) = ").dropFirst()
      return values.compactMap { $0.prefixMatch(of: /[\w$.\[\]]*\.(\w+)!?(?:\n|[,;]| else| \{)/).map { String($0.1) } }
    }
  }

  // MARK: Symmetry

  /// A swap and a rotation generate all permutations, so the states that they connect are the orbits.
  private func gain(of naming: Naming) -> Double? {
    let count = naming.values.count
    guard count >= 2 else { return nil }
    let positions = Dictionary(uniqueKeysWithValues: naming.values.enumerated().map { ($1, $0) })
    func digests(_ permute: (Int) -> Int) -> [UInt64] {
      shallowStates.map { state in
        root.digest(at: state) { part, index in
          naming.arrays.contains(part.site) ? permute(index) : index
        } replacement: { part, address in
          guard naming.sites.contains(part.site) else { return nil }
          return atom(of: part, at: address).flatMap { positions[$0] }.map { UInt64(permute($0)) }
        }
      }
    }

    let own = digests { $0 }
    var neighbours = Dictionary(own.map { ($0, [UInt64]()) }) { $1 }
    for images in [digests { $0 < 2 ? 1 - $0 : $0 }, digests { ($0 + 1) % count }] {
      guard images.allSatisfy({ neighbours[$0] != nil }) else { return nil }
      for (state, image) in zip(own, images) { neighbours[state]?.append(image) }
    }

    let stateCount = neighbours.count
    var orbits = 0
    for state in own where neighbours[state] != nil {
      orbits += 1
      var open = [state]
      while let next = open.popLast() { open += neighbours.removeValue(forKey: next) ?? [] }
    }
    return orbits < stateCount ? Double(stateCount) / Double(orbits) : nil
  }
}
