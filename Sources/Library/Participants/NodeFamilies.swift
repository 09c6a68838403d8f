import DistCheckKernel

/// Finds the groups of nodes that differ only in a number or a name, such as the replicas.
///
/// The type `Int` does not say whether a value is a node or a term. So two slots are taken to hold the same sort of
/// value if they agree in every step of some action. (Guo, Perkins, McCamant and Ernst call such sorts abstract types:
/// "Dynamic Inference of Abstract Types", 2006.) A sort is a family if it is used like an address, or named like a node.
struct NodeFamilies {
  typealias Slot = NodeMention.Slot

  struct Family {
    var slots: [Slot]
    var keys: Set<String>
    /// The specification's word for one node.
    var noun: String?
    /// The keys of its collections, if they have an entry for each node from the start.
    var entries: Set<String> = []

    var isAddressed: Bool { slots.contains(where: \.isAddress) }
  }

  private(set) var all: [Family] = []
  private(set) var numbers: [Slot: Int] = [:]
  /// The collections with one entry for each node that are named after those nodes, such as `replicas`.
  private(set) var nouns: [String: String] = [:]

  private let collections: StateCollections
  /// The constants that count or list something, with the singular of their name and their keys.
  private var constants: [(noun: String, count: Int, keys: Set<String>?)] = []
  private var fixedCollections: Set<String> = []
  private var numericSlots: Set<Slot> = []
  private var processSlots: Set<Slot> = []
  private var dataSlots: Set<Slot> = []
  private var sorts: [Family] = []

  init(
    _ survey: StepSurvey, _ mentions: [[NodeMention]], _ collections: StateCollections, _ finder: InteractionFinder,
    constants: [(name: String, value: Value)]
  ) {
    let steps = survey.steps
    self.collections = collections
    for (name, value) in constants { addConstant(name, value) }
    addSlots(steps, mentions, finder)
    addRanges(survey.ranges)
    joinAgreeingSlots(steps, mentions)
    joinPeers(mentions)
    joinProtocolsOfPeers(mentions)
    joinParameters(steps)

    all = sorts.filter(isFamily)
    for (number, family) in all.enumerated() { for slot in family.slots { numbers[slot] = number } }
    nameFamilies(steps, mentions)
  }

  private mutating func addConstant(_ name: String, _ value: Value) {
    let words = NameWords(name).all.filter {
      !["count", "num", "number", "of", "n", "ids", "names", "total"].contains($0)
    }
    guard let last = words.last, !words.contains("max"), words.count == 1 else { return }
    let noun = NameWords.singular(last)
    guard noun != last || words.count < NameWords(name).all.count else { return }
    if case .integer(let count) = value { return constants.append((noun, count, nil)) }
    let keys = value.elements.compactMap { NodeKey($0)?.text }
    if !keys.isEmpty { constants.append((noun, keys.count, Set(keys))) }
  }

  // MARK: Sorts

  private mutating func addSlots(_ steps: [SeenStep], _ mentions: [[NodeMention]], _ finder: InteractionFinder) {
    var fixedKeys: [String: [Value]] = [:]
    var resized: Set<String> = []
    for write in steps.lazy.flatMap(\.writes) {
      guard let collection = write.collection else { continue }
      if let keys = write.fixedKeys { fixedKeys[collection] = keys } else { resized.insert(collection) }
    }
    fixedCollections = Set(fixedKeys.keys).subtracting(resized)
    for collection in fixedCollections {
      let isStruct = collections.structNames[collection] != nil
      let list =
        isStruct ? NameWords.roles : NameWords.lastingRoles.subtracting(NameWords.alsoVerbs)
      // `server.clients` is what the server knows about its clients.
      guard !collection.contains(".") || !NameWords(String(collection.prefix { $0 != "." })).mentions(NameWords.roles)
      else { continue }
      let name = NameWords(collection)
      guard isStruct || name.all.count == 1 else { continue }
      nouns[collection] =
        name.head(in: list) ?? collections.structNames[collection].flatMap { NameWords($0).words(in: list).last }
    }

    var positions: [Slot: Int] = [:]
    for mention in mentions.joined() {
      let slot = mention.source.slot
      if positions[slot] == nil {
        positions[slot] = sorts.count
        let keys = fixedCollections.contains(slot.owner) && slot.place == .entry ? fixedKeys[slot.owner] ?? [] : []
        let noun = slot.noun ?? (slot.place == .entry ? nouns[slot.owner] : nil)
        let entries = Set(keys.compactMap { NodeKey($0)?.text })
        sorts.append(Family(slots: [slot], keys: entries, noun: noun, entries: entries))
        if mention.key.isNumber { numericSlots.insert(slot) }
        if let value = mention.value, case .identity = value {
          if finder.processes(in: value).isEmpty { dataSlots.insert(slot) } else { processSlots.insert(slot) }
        }
      }
      sorts[positions[slot]!].keys.insert(mention.key.text)
    }
  }

  private mutating func addRanges(_ ranges: [String: [[Value]]]) {
    for (index, sort) in sorts.enumerated() where sort.slots[0].place == .argument {
      let slot = sort.slots[0]
      let parts = (ranges[slot.owner] ?? []).flatMap { $0.enumerated().flatMap { $1.leaves(label: "\($0)") } }
      let keys = parts.filter { $0.label == slot.label }.compactMap { NodeKey($0.value) }
      sorts[index].keys.formUnion(keys.filter { $0.noun == slot.noun }.map(\.text))
    }
  }

  private func sort(of slot: Slot) -> Int { sorts.firstIndex { $0.slots.contains(slot) }! }

  private mutating func join(_ first: Slot, _ second: Slot) {
    let pair = [sort(of: first), sort(of: second)].sorted()
    guard pair[0] != pair[1], Set(pair.compactMap { sorts[$0].noun }).count < 2 else { return }
    let other = sorts.remove(at: pair[1])
    sorts[pair[0]].slots += other.slots
    sorts[pair[0]].keys.formUnion(other.keys)
    sorts[pair[0]].entries.formUnion(other.entries)
    sorts[pair[0]].noun = sorts[pair[0]].noun ?? other.noun
  }

  private mutating func joinAgreeingSlots(_ steps: [SeenStep], _ mentions: [[NodeMention]]) {
    struct Pair: Hashable {
      /// The action, or nil for the steps of all actions.
      var action: String?
      var first: NodeMention.Source
      var second: NodeMention.Source
    }
    let slots = Set(sorts.flatMap(\.slots))
    var order: [Pair] = []
    var agreements: [Pair: Set<String>] = [:]
    var disagreements: Set<Pair> = []
    for (step, mentions) in zip(steps, mentions) {
      let single = mentions.unambiguous + step.readMentions.filter { slots.contains($0.source.slot) }
      let handler = "\(step.pattern.name) \(step.received.first?.kind ?? "")"
      for (index, first) in single.enumerated() {
        for second in single[(index + 1)...] {
          for action in [handler, nil] {
            let pair = Pair(action: action, first: first.source, second: second.source)
            if first.key.text != second.key.text {
              disagreements.insert(pair)
            } else {
              if agreements[pair] == nil { order.append(pair) }
              agreements[pair, default: []].insert(first.key.text)
            }
          }
        }
      }
    }

    for pair in order where !disagreements.contains(pair) {
      // Two numbers that are always 0 may be unrelated, but two equal names are not.
      if agreements[pair]!.count > 1 || !numericSlots.contains(pair.first.slot) {
        join(pair.first.slot, pair.second.slot)
      }
    }
    for noun in sorts.compactMap(\.noun).withoutRepetitions {
      let slots = sorts.filter { $0.noun == noun }.map { $0.slots[0] }
      for slot in slots.dropFirst() { join(slots[0], slot) }
    }
  }

  /// Joins the two ends of a kind of message if they seem to be peers. A message between two families sometimes goes
  /// from number 0 to number 0, but a node rarely sends a message to itself.
  private mutating func joinPeers(_ mentions: [[NodeMention]]) {
    var pairs: [[Slot]] = []
    var looping: Set<[Slot]> = []
    for mentions in mentions {
      let ends = mentions.filter { $0.source.side == .sent && $0.source.slot.isAddress }
      for (from, to) in zip(ends, ends.dropFirst())
      where from.source.slot.place == .sender && to.source.slot.place == .receiver {
        pairs.append([from.source.slot, to.source.slot])
        if from.key.text == to.key.text { looping.insert([from.source.slot, to.source.slot]) }
      }
    }
    for pair in pairs.withoutRepetitions where !looping.contains(pair) && pair[0].noun == pair[1].noun {
      let keys = pair.map { sorts[sort(of: $0)].keys }
      if keys[0].isSubset(of: keys[1]) || keys[1].isSubset(of: keys[0]) { join(pair[0], pair[1]) }
    }
  }

  /// Joins the addresses of two protocols that the same nodes run side by side, such as transfers and snapshots. If
  /// these were different nodes, some step would mention both kinds.
  private mutating func joinProtocolsOfPeers(_ mentions: [[NodeMention]]) {
    let stepSlots = Set(mentions.map { Set($0.map(\.source.slot)) })
    for slot in sorts.flatMap(\.slots) where slot.place == .sender {
      let peers = sorts[sort(of: slot)]
      guard peers.slots.contains(where: { $0.place == .receiver && $0.owner == slot.owner }) else { continue }
      for other in sorts where other.isAddressed && other.keys == peers.keys {
        let areRelated = stepSlots.contains { !$0.isDisjoint(with: peers.slots) && !$0.isDisjoint(with: other.slots) }
        if !areRelated { join(slot, other.slots[0]) }
      }
    }
  }

  /// Joins the sorts that no message contains to a family with the same keys. A step that changes two nodes, or none,
  /// does not show what its parameter stands for.
  private mutating func joinParameters(_ steps: [SeenStep]) {
    let firm = sorts.filter { isFamily($0) && $0.slots.contains { $0.place != .argument } }
    for sort in sorts where sort.slots.allSatisfy({ $0.place == .office }) {
      let holders = firm.filter { sort.keys.isSubset(of: $0.entries) }
      if holders.count == 1 { join(holders[0].slots[0], sort.slots[0]) }
    }

    for sort in sorts where sort.noun == nil && sort.slots.allSatisfy({ $0.place == .argument || $0.isCollection }) {
      let isParameter = sort.slots.allSatisfy { $0.place == .argument }
      guard isParameter || isFamily(sort) else { continue }
      let counted = constantNouns(of: sort).filter { NameWords.isRole($0) || NameWords.data.contains($0) }
      let same = firm.filter { family in
        guard family.slots != sort.slots, family.keys == sort.keys || family.entries == sort.keys else { return false }
        // "Client retries" is not a step of the replicas, even if there are as many clients.
        let words = sort.slots.flatMap { NameWords($0.owner).all.prefix(1) }.map(NameWords.singular)
        let known = family.slots.flatMap { NameWords("\($0.owner) \($0.label)").all }.map(NameWords.singular)
        return isParameter && counted.count == 1
          || words.allSatisfy {
            !NameWords.lastingRoles.contains($0) || (known + counted.prefix(counted.count == 1 ? 1 : 0)).contains($0)
          }
      }
      let related = same.filter { family in steps.contains { Self.uses(sort, in: $0) && Self.uses(family, in: $0) } }
      let main =
        related.count > 1 ? related.filter { $0.slots.contains { $0.place != .argument && !$0.isCollection } } : related
      if main.count == 1 {
        join(main[0].slots[0], sort.slots[0])
      } else if same.count == 1 && (counted.count == 1 || isParameter && counted.isEmpty) {
        join(same[0].slots[0], sort.slots[0])
      }
    }
  }

  private static func uses(_ sort: Family, in step: SeenStep) -> Bool {
    sort.slots.contains { slot in
      slot.place == .argument
        ? slot.owner == step.pattern.name
        : slot.isCollection && (step.reads.contains(slot.owner) || step.writes.contains { $0.collection == slot.owner })
    }
  }

  // MARK: Families

  private func labels(of sort: Family) -> [NameWords] {
    sort.slots.filter { !$0.isCollection }.map { NameWords($0.label) }
  }

  private func constantNouns(of sort: Family) -> [String] {
    let isNumeric = sort.slots.contains(where: numericSlots.contains)
    return constants.filter { constant in
      constant.keys.map(sort.keys.isSubset) ?? (isNumeric && constant.count == sort.keys.count)
    }.map(\.noun)
  }

  private func isFamily(_ sort: Family) -> Bool {
    func has(_ place: Slot.Place) -> Bool { sort.slots.contains { $0.place == place } }
    if sort.slots.contains(where: processSlots.contains) { return true }
    if sort.slots.contains(where: { $0.place == .entry && nouns[$0.owner] != nil || $0.isAddress && $0.noun != nil }) {
      return true
    }
    if sort.slots.contains(where: dataSlots.contains) { return false }

    let counted = constantNouns(of: sort)
    let isCounted = has(.argument) && counted.contains(where: NameWords.isRole)
    guard sort.keys.count > 1 else { return isCounted && !sort.slots.contains(where: numericSlots.contains) }

    let fixed = sort.slots.filter { $0.place == .entry && fixedCollections.contains($0.owner) }
    // The `from` of a request can also be a position in a log.
    if has(.receiver) || has(.channelIndex) || has(.sender) && (has(.argument) || !fixed.isEmpty) { return true }
    if labels(of: sort).contains(where: { $0.mentions(NameWords.roles) }) { return true }

    // A constant such as `users` decides, unless it can also count something else.
    let hasRival = sorts.contains { other in
      other.slots != sort.slots && other.keys == sort.keys
        && (other.noun != nil || other.isAddressed || labels(of: other).contains { $0.mentions(NameWords.roles) })
    }
    if isCounted && !hasRival && !counted.contains(where: NameWords.data.contains) { return true }

    let structs = sort.slots.filter { $0.isCollection && collections.structNames[$0.owner] != nil }
    if (labels(of: sort) + structs.map { NameWords($0.owner) }).contains(where: { $0.head(in: NameWords.data) != nil })
    {
      return false
    }
    if isCounted || has(.argument) && fixed.contains(where: { NameWords($0.owner).mentions(NameWords.roles) }) {
      return true
    }
    return !fixed.isEmpty && sort.slots.contains { $0.place == .argument && $0.label == "0" }
      && !counted.contains(where: NameWords.data.contains)
  }

  private mutating func nameFamilies(_ steps: [SeenStep], _ mentions: [[NodeMention]]) {
    var subjects: [[String]] = all.map { _ in [] }
    for (step, mentions) in zip(steps, mentions) {
      guard let subject = NameWords(step.action.name).subject else { continue }
      let own = mentions.first {
        $0.source.slot.place == ($0.source.side == .sent ? .sender : .receiver)
          || $0.source.slot.place == .argument && !mentions.contains { $0.source.slot.place == .receiver }
      }
      if let number = own.flatMap({ numbers[$0.source.slot] }) { subjects[number].append(subject) }
    }

    // A constant that fits two families goes to the one that uses its noun.
    for isGuessing in [false, true] {
      for (number, family) in all.enumerated() where family.noun == nil {
        let taken = all.compactMap(\.noun)
        let counted = constantNouns(of: family).filter { NameWords.isRole($0) && !taken.contains($0) }
        let owners = family.slots.filter(\.isCollection).map(\.owner)
        let labelled = labels(of: family).flatMap { $0.words(in: NameWords.lastingRoles) }
        let subject =
          Set(subjects[number]).count == 1 ? subjects[number].prefix(1).filter(NameWords.lastingRoles.contains) : []
        let prefixes = owners.filter { !$0.contains(".") }.flatMap {
          NameWords($0).words(in: NameWords.lastingRoles.subtracting(NameWords.alsoVerbs))
        }
        let used = labelled + subject + prefixes
        let plural = owners.first {
          collections.structNames[$0] != nil && fixedCollections.contains($0) && $0.hasSuffix("s")
        }
        let guesses =
          (family.isAddressed ? [] : labelled) + (counted.count == 1 ? counted : []) + used
          + [plural.flatMap { NameWords($0).all.last }.map(NameWords.singular)].compactMap { $0 }
        all[number].noun = isGuessing ? guesses.first : (used + subjects[number]).first(where: counted.contains)
      }
    }
  }

  /// Moves an address that is not among a family's entries to a slot of its own. A specification with three replicas
  /// may give its client the number 3 or -1.
  func separatingOutsiders(_ mentions: [NodeMention]) -> [NodeMention] {
    mentions.map { mention in
      guard mention.source.slot.isAddress, let number = numbers[mention.source.slot], !all[number].entries.isEmpty,
        !all[number].entries.contains(mention.key.text)
      else { return mention }
      var outsider = mention
      outsider.source.slot.label = "outside \(mention.key.text)"
      return outsider
    }
  }

  /// The name of one node. A string or an identity is its own name, and a number follows its family's noun.
  func name(of key: NodeKey, in number: Int) -> String {
    if collections.hasPlainPackets { return key.noun.map { "\($0)(\(key.text))" } ?? key.text }
    guard key.isNumber || key.noun != nil else { return key.text }
    let family = all[number]
    if let noun = key.noun ?? family.noun { return "\(noun) \(key.text)" }

    let isAmbiguous = all.indices.contains {
      $0 != number && all[$0].noun == nil && !all[$0].keys.isDisjoint(with: family.keys)
    }
    let collection = family.slots.first { $0.place == .entry }?.owner
    return collection.flatMap { isAmbiguous || !family.isAddressed ? "\($0)[\(key.text)]" : nil } ?? key.text
  }
}

extension [NodeMention] {
  /// One mention for each source that has a single value. A broadcast has several receivers, so it has no such source.
  var unambiguous: [NodeMention] {
    var keys: [NodeMention.Source: Set<String>] = [:]
    for mention in self { keys[mention.source, default: []].insert(mention.key.text) }
    return filter { keys.removeValue(forKey: $0.source)?.count == 1 }
  }
}
