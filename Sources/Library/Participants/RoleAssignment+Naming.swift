import DistCheckKernel

// The rules that take the name of a role from the names of fields, actions and channels.
extension RoleAssignment {
  // MARK: Names of fields

  /// A step belongs to the only participant whose state it changes, such as `broker` or `workers[1]`.
  mutating func useOwnedState() {
    let owners = findOwnersOfFields()
    for index in order where roles[index].isUnnamed {
      var candidates = groups[index].writes.compactMap { owners[$0.root] }.withoutRepetitions
      // A receiver that changes a node's entry and its own struct is not that node.
      if candidates.count > 1, let subject = groups[index].name.subject {
        candidates = candidates.filter { isCalled(subject, role: $0) }
      }
      if candidates.count == 1 { assign(index, candidates[0]) }
    }
  }

  private func isCalled(_ noun: String, role: Role) -> Bool {
    switch role {
    case .named(let name): name == noun
    case .family(let family): families.all[family].noun == noun
    case .unnamed: false
    }
  }

  /// The owner of each top-level field that holds the state of a participant or a family. This changes no group's role,
  /// but records the spellings of new names.
  private mutating func findOwnersOfFields() -> [String: Role] {
    var owners: [String: Role] = [:]
    for (index, group) in groups.enumerated() {
      for write in group.writes {
        if let family = owningFamily(of: write, in: index) { owners[write.root] = .family(family) }
        if owners[write.root] == nil, isParticipant(write, of: group) {
          owners[write.root] = participant(storedIn: write.root)
        }
      }
    }
    return owners
  }

  /// The family whose state a change belongs to. Either a node changes its own entry, or the collection is named after
  /// the nodes, as `replicas` is.
  private func owningFamily(of write: SeenStep.Write, in index: Int) -> Int? {
    let entry = NodeMention.Slot(place: .entry, owner: write.collection ?? "", noun: write.key?.noun)
    guard let family = families.numbers[entry] else { return nil }
    let isOwnEntry = roles[index] == .family(family) && groups[index].sources.contains { $0.slot == entry }
    let isNamedAfterNodes = families.nouns[entry.owner] != nil
    return isOwnEntry || isNamedAfterNodes ? family : nil
  }

  /// The role of the single participant whose state is in a top-level field.
  private mutating func participant(storedIn root: String) -> Role {
    // The specification may have another name for this participant, in an address or after `by`.
    let knownWriters = groups.indices.filter {
      !roles[$0].isUnnamed && groups[$0].communicates && changes(root, in: $0)
    }
    let otherNames = knownWriters.map { roles[$0] }.withoutRepetitions.filter { $0.family == nil }
    let isFieldNameInUse = roles.contains(.named(root.lowercased()))
    return otherNames.count == 1 && !isFieldNameInUse ? otherNames[0] : named(root)
  }

  /// Whether the top-level field of a change holds the state of one participant.
  private func isParticipant(_ write: SeenStep.Write, of group: StepGroup) -> Bool {
    guard write.collection != write.root else { return false }
    let name = NameWords(write.root)
    let isStruct = write.field != write.root
    if isStruct {
      return name.mentions(NameWords.roles) || groups.contains { $0.name.all.starts(with: name.all) }
    }
    // An enum can be the state of a participant, but `leader: Int?` only refers to one.
    let values = group.steps.compactMap { step in step.fields.first { $0.name == write.root }?.value }
    return name.head(in: NameWords.roles) != nil && values.allSatisfy(Self.isEnumCase)
  }

  private static func isEnumCase(_ value: Value) -> Bool {
    switch value {
    case .name, .variant: value != .absent && value.standardLiteral == nil
    default: false
    }
  }

  /// Uses names such as `serverLog`.
  mutating func useFieldPrefixes() {
    for index in order where roles[index].isUnnamed {
      let nouns = groups[index].writes.compactMap { participantPrefix(of: $0) }.withoutRepetitions
      if nouns.count == 1 { assign(index, noun: nouns[0]) }
    }
  }

  /// The first word of a changed field, if that word names the participant that owns the field.
  private func participantPrefix(of write: SeenStep.Write) -> String? {
    let words = NameWords(write.root).all
    guard words.count > 1, NameWords.roles.contains(words[0]) else { return nil }
    let prefix = words[0]
    guard let family = indexingFamily(of: write) else { return prefix }

    // `leaderOf[n]` and `clientSeq[c]` can belong to the node that they are indexed by, or to another participant.
    guard let nodeNoun = families.all[family].noun else { return nil }
    let canDescribeNode = prefix == nodeNoun || NameWords.offices.contains(prefix)
    return canDescribeNode ? nil : prefix
  }

  /// Takes a struct with any other name, such as `zookeeper`, for the state of a participant.
  mutating func useStructs() {
    for index in order where roles[index].isUnnamed && groups[index].communicates {
      let structs = groups[index].writes.filter { $0.field != $0.root && $0.collection != $0.root }.map(\.root)
      let candidates = structs.filter { NameWords($0).all.allSatisfy(NameWords.canBeName) }.withoutRepetitions
      guard candidates.count == 1 else { continue }
      let root = candidates[0]
      let knownWriter = order.first { !roles[$0].isUnnamed && changes(root, in: $0) }
      let role = knownWriter.map { roles[$0] } ?? named(root)
      assign(index, role)
    }
  }

  // MARK: Names of actions

  /// Uses the participant that an action's name begins with, or that is its subject, as in "Broker gets PUBLISH".
  mutating func useActionNames() {
    for index in order where roles[index].isUnnamed {
      let name = groups[index].name
      let leadingNames = spellingsInUse.filter { name.all.starts(with: NameWords($0.value).all) }
      // If both `lock` and `lockServer` match, the longer name sorts last.
      if let longest = leadingNames.keys.max(), assign(index, .named(longest)) { continue }

      guard let subject = name.subject else { continue }
      if existingRole(subject) == nil { useOtherName(for: subject, in: index) }
      assign(index, noun: subject)
    }
  }

  /// Looks for an existing role that the subject of an action stands for.
  private mutating func useOtherName(for subject: String, in index: Int) {
    // "TM commits" is a step of `coordinator` if "TM aborts" is.
    for other in order where groups[other].name.subject == subject && !roles[other].isUnnamed {
      assign(index, roles[other])
    }

    // "Leader commits" can be a step of any node.
    guard NameWords.offices.contains(subject) else { return }
    let hasOfficeHolder = groups[index].sources.contains { $0.slot.place == .office }
    let isLocalInitiative = groups[index].received == nil && isLocal(index)
    if hasOfficeHolder || isLocalInitiative { assignFamily(index) }
  }

  /// Uses a participant that is the object in the name of an action, as in "Crash coordinator".
  mutating func useObjects() {
    for index in order where !groups[index].communicates {
      let mentioned = groups[index].name.words(in: NameWords.roles).compactMap(existingRole)
      if let role = mentioned.first { assign(index, role) }
    }
  }

  // MARK: Names of channels

  /// Uses names such as `clientToServer` and `serverInbox`.
  mutating func useChannelNames() {
    for index in order where roles[index].isUnnamed {
      let asReceiver = groups[index].received.flatMap { Self.ends(ofChannel: $0.channel).receiver }
      let asSender = groups[index].sent.map { Self.ends(ofChannel: $0.channel).sender }
      for case let noun? in [asReceiver] + asSender where roles[index].isUnnamed { assign(index, noun: noun) }
    }
  }

  /// The participants that the name of a channel mentions.
  private static func ends(ofChannel channel: String) -> (sender: String?, receiver: String?) {
    let name = NameWords(channel)
    if name.head(in: NameWords.inboxes) != nil {
      let owner = name.all.dropLast().last.map(NameWords.singular)
      return (sender: nil, receiver: owner)
    }

    // The word before "to" is the sender in `clientToServer`, but the content in `requestsToServer`.
    let wordBeforeTo = name.all.firstIndex(of: "to").flatMap { name.all[..<$0].last }.map(NameWords.singular)
    let isContent = wordBeforeTo.map { NameWords.messages.union(NameWords.channels).contains($0) } ?? false
    let sender = name.word(after: ["from"]) ?? (isContent ? nil : wordBeforeTo)
    return (sender: sender, receiver: name.word(after: ["to"]))
  }

  /// If `inventory` receives from `inventoryCommands`, then an action "PaymentDeclines" that receives from
  /// `paymentCommands` belongs to `payment`.
  mutating func useParallelChannels() {
    let channelWords = groups.map { NameWords($0.received?.channel ?? "").all }
    // An ending has at least one word, so a channel that matches an ending has a first word.
    let endings = order.compactMap { index -> ArraySlice<String>? in
      let words = channelWords[index]
      let isNamedAfterReceiver = words.count > 1 && roles[index] == existingRole(words[0])
      return isNamedAfterReceiver ? words.dropFirst() : nil
    }
    for index in order where roles[index].isUnnamed {
      let words = channelWords[index]
      guard endings.contains(words.dropFirst()), groups[index].name.all.first == words[0] else { continue }
      assign(index, noun: words[0])
    }
  }

  // MARK: Weak names

  /// Names a role after the first word of all its actions, as in "StoreRead" and "StoreWrite", or else after a field
  /// such as `database`.
  mutating func useWeakNames() {
    for index in order where roles[index].isUnnamed && groups[index].communicates {
      let members = members(of: roles[index])
      let isReceiver = members.contains { $0.received != nil }
      if let word = Self.commonFirstWord(of: members, isReceiver: isReceiver) { assign(index, noun: word) }

      let changedFields = members.flatMap(\.writes).map(\.root).withoutRepetitions
      let roleFields = changedFields.filter { NameWords.lastingRoles.contains($0.lowercased()) }
      if isReceiver && roleFields.count == 1 { assign(index, noun: roleFields[0].lowercased()) }
    }
  }

  /// The word that begins the name of every communicating action, if that word can name a participant. At least one of
  /// the groups must communicate.
  private static func commonFirstWord(of members: [StepGroup], isReceiver: Bool) -> String? {
    let actions = members.filter(\.communicates).map(\.name.all).withoutRepetitions
    guard let word = actions[0].first, actions.allSatisfy({ $0.first == word }), NameWords.canBeName(word) else {
      return nil
    }
    if actions.count > 1 { return word }
    // A single action is enough only if it receives messages and its whole name is a word such as "Relay".
    let isWholeName = actions[0].count == 1
    return isReceiver && isWholeName && NameWords.alsoVerbs.contains(word) ? word : nil
  }
}
