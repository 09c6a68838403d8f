import DistCheckKernel

/// Decides which participant takes the steps of each group.
///
/// Every group starts with a role of its own. The rules in `init` then name roles and join them, from the most reliable
/// rule to the least. A later rule never overrules an earlier one, and never makes a participant send a message to
/// itself.
struct RoleAssignment {
  enum Role: Hashable {
    /// One node of a family. Each step says which.
    case family(Int)
    /// A single participant. The name is in lower case.
    case named(String)
    /// A single participant for which the specification has no name.
    case unnamed(Int)

    var isUnnamed: Bool { if case .unnamed = self { true } else { false } }
    var family: Int? { if case .family(let number) = self { number } else { nil } }
  }

  /// The messages from the steps of one group to the steps of another.
  struct Route {
    var sender: Int
    var receiver: Int
    /// The positions of the sending and the receiving step in their groups.
    var steps: [(sender: Int, receiver: Int)]
  }

  private(set) var roles: [Role]
  private(set) var spellings: [String: String] = [:]
  /// The pairs of roles that have separate state, and were joined only because they have the same partners. Each role is
  /// given as its groups.
  private(set) var assumptions: [(first: [Int], second: [Int])] = []

  private let groups: [StepGroup]
  private let routes: [Route]
  private let families: NodeFamilies
  /// The groups that receive nothing come first, because they begin each exchange.
  private let order: [Int]

  init(_ groups: [StepGroup], _ routes: [Route], _ families: NodeFamilies) {
    self.groups = groups
    self.routes = routes
    self.families = families
    roles = groups.indices.map(Role.unnamed)
    order = groups.indices.filter { groups[$0].received == nil } + groups.indices.filter { groups[$0].received != nil }

    useDeclarationsAndAddresses()
    useOwnedState()
    useActionNames()
    useChannelNames()
    useFieldPrefixes()
    useStructs()
    join { $0.received.map { [$0.kind] } ?? [] }
    useLocalSteps()
    join { $0.writes.filter { $0.key != nil }.map(\.field) }
    join { group in group.mentions.indices.compactMap { group.address(ofStep: $0)?.key.text }.withoutRepetitions.single
    }
    join { $0.communicates ? $0.writes.map(\.root) : [] }
    for index in order where groups[index].received == nil { joinWriter(index, usesReads: false) }
    for index in order where !isServer(index) { assignFamily(index) }
    join { $0.sent.map(\.kind) }
    joinEndsOfChannels()
    for index in order { joinReader(index) }
    for index in order { joinWriter(index, usesReads: true) }
    useParallelChannels()
    useWeakNames()
    joinPartners()
    for index in order { assignFamily(index) }
    for index in order { joinWriter(index, usesReads: true) }
    useObjects()
  }

  private func members(of role: Role) -> [StepGroup] { order.filter { roles[$0] == role }.map { groups[$0] } }

  // MARK: Changing roles

  private mutating func named(_ name: String) -> Role {
    if spellings[name.lowercased()] == nil { spellings[name.lowercased()] = name }
    return .named(name.lowercased())
  }

  /// The role that a noun refers to, if some group or family already has it. `server` can refer to `lockServer`.
  private func existingRole(_ noun: String) -> Role? {
    if roles.contains(.named(noun)) { return .named(noun) }
    if let family = families.all.firstIndex(where: { $0.noun == noun }) { return .family(family) }
    let longer = spellings.filter { roles.contains(.named($0.key)) && NameWords($0.value).all.contains(noun) }
    return longer.count == 1 ? longer.first.map { .named($0.key) } : nil
  }

  /// Gives a role to a group that has no name yet, and to the groups that are joined with it.
  @discardableResult
  private mutating func assign(_ index: Int, _ role: Role) -> Bool {
    let old = roles[index]
    guard old.isUnnamed, old != role else { return old == role }
    let moved = groups.indices.filter { roles[$0] == old }
    if let family = role.family, !moved.allSatisfy({ namesNodes($0, of: family) }) { return false }

    for route in routes where route.sender != route.receiver {
      let ends = [roles[route.sender], roles[route.receiver]]
      guard ends.contains(old), ends.allSatisfy({ $0 == old || $0 == role }) else { continue }
      guard let family = role.family else { return false }
      let hasTwoNodes = route.steps.contains {
        let sender = groups[route.sender].node(ofStep: $0.sender, in: family, families)
        let receiver = groups[route.receiver].node(ofStep: $0.receiver, in: family, families)
        return sender != nil && receiver != nil && sender?.key.text != receiver?.key.text
      }
      if !hasTwoNodes { return false }
    }
    for group in moved { roles[group] = role }
    return true
  }

  @discardableResult
  private mutating func assign(_ index: Int, noun: String) -> Bool {
    let role = existingRole(noun) ?? named(noun)
    return assign(index, role)
  }

  private func namesNodes(_ index: Int, of family: Int) -> Bool {
    let group = groups[index]
    return 2 * group.steps.indices.count { group.node(ofStep: $0, in: family, families) != nil } >= group.steps.count
  }

  @discardableResult
  private mutating func join(_ first: Int, _ second: Int) -> Bool {
    assign(first, roles[second]) || assign(second, roles[first])
  }

  private mutating func join(by features: (StepGroup) -> [String]) {
    let all = groups.map { Set(features($0)) }
    for first in order {
      for second in order where first != second && !all[first].isDisjoint(with: all[second]) { join(first, second) }
    }
  }

  private mutating func assignFamily(_ index: Int) {
    for family in groups[index].sources.compactMap({ families.numbers[$0.slot] }).withoutRepetitions {
      assign(index, .family(family))
    }
  }

  // MARK: Rules that name a role

  private mutating func useDeclarationsAndAddresses() {
    for (index, group) in groups.enumerated() {
      let actors = group.steps.compactMap(\.step.actor).withoutRepetitions
      let address = group.steps.indices.lazy.compactMap(group.address).first
      if actors.count == 1 && group.action.actorType == nil {
        roles[index] = named(actors[0])
      } else if let family = address.flatMap({ families.numbers[$0.source.slot] }) {
        roles[index] = .family(family)
      } else if let key = address?.key, !key.isNumber {
        roles[index] = named(key.text)
      }
    }
  }

  /// A step belongs to the only participant whose state it changes, such as `broker` or `workers[1]`.
  private mutating func useOwnedState() {
    let known = groups.indices.filter { !roles[$0].isUnnamed }
    var owners: [String: Role] = [:]
    for (index, group) in groups.enumerated() {
      for write in group.writes {
        let entry = NodeMention.Slot(place: .entry, owner: write.collection ?? "", noun: write.key?.noun)
        if let family = families.numbers[entry] {
          let isOwn = roles[index] == .family(family) && group.sources.contains { $0.slot == entry }
          if isOwn || families.nouns[entry.owner] != nil { owners[write.root] = .family(family) }
        }
        guard owners[write.root] == nil, isParticipant(write, of: group) else { continue }
        // The specification may have another name for this participant, in an address or after `by`.
        let others = known.filter { groups[$0].communicates && groups[$0].writes.contains { $0.root == write.root } }
          .map { roles[$0] }.withoutRepetitions.filter { $0.family == nil }
        let isNamed = roles.contains(.named(write.root.lowercased()))
        owners[write.root] = others.count == 1 && !isNamed ? others[0] : named(write.root)
      }
    }

    for index in order where roles[index].isUnnamed {
      var changed = groups[index].writes.compactMap { owners[$0.root] }.withoutRepetitions
      // A receiver that changes a node's entry and its own struct is not that node.
      if changed.count > 1, let subject = groups[index].name.subject {
        changed = changed.filter { $0 == .named(subject) || $0.family.map { families.all[$0].noun == subject } == true }
      }
      if changed.count == 1 { assign(index, changed[0]) }
    }
  }

  /// Whether the top-level field of a change holds the state of one participant.
  private func isParticipant(_ write: SeenStep.Write, of group: StepGroup) -> Bool {
    let name = NameWords(write.root)
    let values = group.steps.compactMap { $0.fields.first { $0.name == write.root }?.value }
    guard write.collection != write.root else { return false }
    if write.field != write.root {
      return name.mentions(NameWords.roles) || groups.contains { $0.name.all.starts(with: name.all) }
    }
    // An enum can be the state of a participant, but `leader: Int?` only refers to one.
    return name.head(in: NameWords.roles) != nil
      && values.allSatisfy {
        switch $0 {
        case .name, .variant: $0 != .absent && $0.standardLiteral == nil
        default: false
        }
      }
  }

  private mutating func useActionNames() {
    for index in order where roles[index].isUnnamed {
      let name = groups[index].name
      let spelled = spellings.filter {
        roles.contains(.named($0.key)) && name.all.starts(with: NameWords($0.value).all)
      }
      if let key = spelled.keys.max(), assign(index, .named(key)) { continue }
      guard let subject = name.subject else { continue }
      if existingRole(subject) == nil {
        // "Leader commits" can be a step of any node, and "TM commits" can be a step of `coordinator`.
        for other in order where groups[other].name.subject == subject && !roles[other].isUnnamed {
          assign(index, roles[other])
        }
        let hasHolder = groups[index].sources.contains { $0.slot.place == .office }
        if NameWords.offices.contains(subject), hasHolder || groups[index].received == nil && isLocal(index) {
          assignFamily(index)
        }
      }
      assign(index, noun: subject)
    }
  }

  /// Uses names such as `clientToServer` and `serverInbox`.
  private mutating func useChannelNames() {
    func ends(of channel: String) -> (sender: String?, receiver: String?) {
      let name = NameWords(channel)
      if name.head(in: NameWords.inboxes) != nil { return (nil, name.all.dropLast().last.map(NameWords.singular)) }
      let before = name.all.firstIndex(of: "to").flatMap { name.all[..<$0].last }.map(NameWords.singular)
      let isContent = before.map { NameWords.messages.union(NameWords.channels).contains($0) } ?? false
      return (name.word(after: ["from"]) ?? (isContent ? nil : before), name.word(after: ["to"]))
    }
    for index in order where roles[index].isUnnamed {
      let nouns =
        [groups[index].received.flatMap { ends(of: $0.channel).receiver }]
        + groups[index].sent.map { ends(of: $0.channel).sender }
      for case let noun? in nouns where roles[index].isUnnamed { assign(index, noun: noun) }
    }
  }

  /// If `inventory` receives from `inventoryCommands`, then an action "PaymentDeclines" that receives from
  /// `paymentCommands` belongs to `payment`.
  private mutating func useParallelChannels() {
    let channels = groups.map { NameWords($0.received?.channel ?? "").all }
    let endings = order.compactMap { index -> ArraySlice<String>? in
      let words = channels[index]
      return words.count > 1 && roles[index] == existingRole(words[0]) ? words.dropFirst() : nil
    }
    for index in order where roles[index].isUnnamed && endings.contains(channels[index].dropFirst()) {
      if groups[index].name.all.first == channels[index][0] { assign(index, noun: channels[index][0]) }
    }
  }

  /// Uses names such as `serverLog`.
  private mutating func useFieldPrefixes() {
    for index in order where roles[index].isUnnamed {
      let nouns = groups[index].writes.compactMap { write -> String? in
        let words = NameWords(write.root).all
        guard words.count > 1, NameWords.roles.contains(words[0]) else { return nil }
        // `leaderOf[n]` and `clientSeq[c]` can belong to the node that they are indexed by, or to another participant.
        let family = families.numbers[NodeMention.Slot(place: .entry, owner: write.collection ?? "")]
        let noun = family.map { families.all[$0].noun ?? words[0] }
        return noun == nil || noun != words[0] && !NameWords.offices.contains(words[0]) ? words[0] : nil
      }.withoutRepetitions
      if nouns.count == 1 { assign(index, noun: nouns[0]) }
    }
  }

  /// Takes a struct with any other name, such as `zookeeper`, for the state of a participant.
  private mutating func useStructs() {
    for index in order where roles[index].isUnnamed && groups[index].communicates {
      let roots = groups[index].writes.filter { $0.field != $0.root && $0.collection != $0.root }.map(\.root)
        .filter { NameWords($0).all.allSatisfy(NameWords.canBeName) }.withoutRepetitions
      guard roots.count == 1 else { continue }
      let known = order.first { other in
        !roles[other].isUnnamed && groups[other].writes.contains { $0.root == roots[0] }
      }
      let role = known.map { roles[$0] } ?? named(roots[0])
      assign(index, role)
    }
  }

  /// Whether a group changes only entries for nodes.
  private func isLocal(_ index: Int) -> Bool {
    let group = groups[index]
    let own = group.sources.filter { $0.slot.isCollection && families.numbers[$0.slot] != nil }.map(\.slot.owner)
    return !group.writes.isEmpty && group.writes.allSatisfy { $0.collection.map(own.contains) ?? false }
  }

  /// A step that changes only one node's entries belongs to that node. Both ends of an exchange can look like that, so
  /// the end that begins it gets the node, unless such nodes usually respond.
  private mutating func useLocalSteps() {
    let responds = families.all.contains { $0.noun.map(NameWords.responders.contains) ?? false }
    let receivers = order.filter { groups[$0].received != nil }
    if !responds {
      for index in order where groups[index].received == nil && groups[index].writes.isEmpty { assignFamily(index) }
    }
    for index in (responds ? receivers : []) + order where isLocal(index) { assignFamily(index) }
  }

  /// Whether a group answers messages from state that no node uses. The node in its messages is then only its client.
  private func isServer(_ index: Int) -> Bool {
    guard groups[index].received != nil, !groups[index].sent.isEmpty else { return false }
    let ofNodes = order.filter { roles[$0].family != nil }.flatMap { groups[$0].writes.map(\.root) }
    let indexed = groups.flatMap(\.writes).filter {
      families.numbers[.init(place: .entry, owner: $0.collection ?? "")] != nil
    }
    return (groups[index].writes.map(\.root) + groups[index].reads).contains { root in
      !NameWords.offices.contains(root) && !ofNodes.contains(root) && !indexed.contains { $0.root == root }
    }
  }

  /// Names a role after a field such as `database`, or after the first word of all its actions, as in "StoreRead" and
  /// "StoreWrite".
  private mutating func useWeakNames() {
    for index in order where roles[index].isUnnamed && groups[index].communicates {
      let members = members(of: roles[index])
      let actions = members.filter(\.communicates).map(\.name.all).withoutRepetitions
      let isReceiver = members.contains { $0.received != nil }
      if let word = actions[0].first, actions.allSatisfy({ $0.first == word }), NameWords.canBeName(word),
        actions.count > 1 || isReceiver && NameWords.alsoVerbs.contains(word) && actions[0].count == 1
      {
        assign(index, noun: word)
      }
      let fields = members.flatMap(\.writes).filter { NameWords.lastingRoles.contains($0.root.lowercased()) }.map(
        \.root
      )
      .withoutRepetitions
      if isReceiver && fields.count == 1 { assign(index, noun: fields[0].lowercased()) }
    }
  }

  /// Uses a participant that is the object in the name of an action, as in "Crash coordinator".
  private mutating func useObjects() {
    for index in order where !groups[index].communicates {
      if let role = groups[index].name.words(in: NameWords.roles).compactMap(existingRole).first { assign(index, role) }
    }
  }

  // MARK: Rules that join roles

  /// Joins a step without messages to a participant that changes the same field, or else to one that reads it.
  private mutating func joinWriter(_ index: Int, usesReads: Bool) {
    let group = groups[index]
    guard !group.communicates, !group.action.isTick else { return }
    let roots = group.writes.map(\.root).filter { !NameWords($0).mentions(NameWords.clocks) }
    var users = order.filter { $0 != index && groups[$0].writes.contains { roots.contains($0.root) } }
    if usesReads && users.allSatisfy({ !groups[$0].communicates && roles[$0].isUnnamed }) {
      users = order.filter { $0 != index && groups[$0].reads.contains(where: roots.contains) }
    }
    // A step that changes the state of two participants, such as a broken connection, belongs to neither.
    let candidates = users.filter { groups[$0].communicates || !roles[$0].isUnnamed }.map { roles[$0] }
      .withoutRepetitions
    if candidates.count == 1 { assign(index, candidates[0]) }
  }

  private mutating func joinReader(_ index: Int) {
    guard groups[index].communicates else { return }
    for root in groups[index].reads where !NameWords(root).mentions(NameWords.clocks) {
      let writers = order.filter { other in
        (groups[other].communicates || !roles[other].isUnnamed) && groups[other].writes.contains { $0.root == root }
      }
      if writers.map({ roles[$0] }).withoutRepetitions.count == 1 { join(index, writers[0]) }
    }
  }

  /// A channel that carries messages in one direction has one kind of participant at each end.
  private mutating func joinEndsOfChannels() {
    let twoWay = groups.compactMap { group in
      group.received.flatMap { message in group.sent.contains { $0.channel == message.channel } ? message.channel : nil
      }
    }
    join { $0.received.map { twoWay.contains($0.channel) ? [] : [$0.channel] } ?? [] }
    join { $0.sent.map(\.channel).filter { !twoWay.contains($0) } }
  }

  /// Joins the roles that exchange messages with the same participant, such as the sender of a request and the receiver
  /// of its reply. A named role could also be an earlier stage of a pipeline, so it needs more evidence.
  private mutating func joinPartners() {
    func partners(of role: Role) -> Set<Role> {
      Set(
        routes.flatMap { route in
          (roles[route.sender] == role ? [roles[route.receiver]] : [])
            + (roles[route.receiver] == role ? [roles[route.sender]] : [])
        })
    }
    func follows(_ first: Int, _ second: Int) -> Bool {
      routes.contains { request in
        request.sender == first && routes.contains { $0.sender == request.receiver && $0.receiver == second }
      }
    }
    // Two services with their own state can have the same clients.
    func isService(_ role: Role) -> Bool {
      hasState(role) && members(of: role).contains { $0.received != nil && !$0.sent.isEmpty }
    }
    func hasState(_ role: Role) -> Bool { members(of: role).contains { !$0.writes.isEmpty } }
    func changesData(_ writer: Role, of user: Role) -> Bool {
      let used = members(of: user).flatMap { $0.reads + $0.writes.map(\.root) }
      return members(of: writer).contains { $0.writes.contains { used.contains($0.root) } }
    }
    // A coordinator collects answers, but a server answers every message and starts no exchange. So the server is not
    // part of a participant that takes messages into other fields.
    func isOwnServer(_ role: Role, beside other: Role) -> Bool {
      let steps = members(of: role).filter(\.communicates).flatMap(\.steps)
      return steps.allSatisfy { $0.received.count == 1 && $0.sent.count == 1 }
        && members(of: other).contains { $0.received != nil && !$0.writes.isEmpty }
    }
    func isReply(_ first: Int, _ second: Int) -> Bool {
      guard let message = groups[second].received,
        NameWords("\(message.kind) \(groups[second].action.name)").mentions(NameWords.replies)
      else { return false }
      // A consumer also sends messages to the broker, but the broker's acknowledgement answers the producer.
      let requesters = order.filter { follows($0, second) }
      if isService(roles[first]) && !requesters.isEmpty && !requesters.contains(first) { return false }
      return routes.contains { request in
        request.sender == first
          && routes.contains { $0.receiver == second && roles[$0.sender] == roles[request.receiver] }
      }
    }
    func joinIfPlausible(_ first: Int, _ second: Int, servesNodes: Bool) {
      let one = roles[first]
      let other = roles[second]
      let isStateless = !hasState(one) || !hasState(other)
      let isHub = other.family == nil && servesNodes
      guard isHub || other.isUnnamed && (isStateless || follows(first, second) || follows(second, first)) else {
        return
      }

      let hasSeparateState = !isStateless && !changesData(one, of: other) && !changesData(other, of: one)
      if isHub && hasSeparateState && (isOwnServer(one, beside: other) || isOwnServer(other, beside: one)) { return }
      let parts = (order.filter { roles[$0] == one }, order.filter { roles[$0] == other })
      if assign(first, other) && hasSeparateState { assumptions.append(parts) }
    }

    for needsReply in [true, false, false] {
      for first in order where groups[first].communicates {
        for second in order where roles[first].isUnnamed && roles[first] != roles[second] && groups[second].communicates
        {
          let shared = partners(of: roles[first]).intersection(partners(of: roles[second]))
          guard !shared.isEmpty, !isService(roles[first]) || !isService(roles[second]) else { continue }
          if isReply(first, second) || isReply(second, first) {
            assign(first, roles[second])
          } else if !needsReply {
            joinIfPlausible(first, second, servesNodes: shared.contains { $0.family != nil })
          }
        }
      }
    }
  }
}

extension [String] {
  fileprivate var single: [String] { count == 1 ? self : [] }
}
