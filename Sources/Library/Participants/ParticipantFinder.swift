import DistCheckKernel

/// Finds the participants of a specification whose types do not declare them.
///
/// `StepSurvey` collects steps, `NodeFamilies` finds the values that stand for nodes, and `RoleAssignment` decides who
/// takes each kind of step. Only diagrams depend on the result, and verdicts never do.
struct ParticipantFinder {
  let channels: [String]
  /// The steps of the trace after its initial state, followed by other steps.
  let steps: [SeenStep]

  private let collections: StateCollections
  private let constants: [(name: String, value: Value)]
  private let families: NodeFamilies
  private let groups: [StepGroup]
  private let assignment: RoleAssignment
  /// The group of each step, and the step's position in it. Nil for a step that loses or duplicates a message.
  private let places: [(group: Int, position: Int)?]
  /// The names that `by` gives to nodes in some steps, which also apply to their other steps.
  private var aliases: [String: String] = [:]
  /// For each group, the name of the single participant that takes its steps, if there is one.
  private var singleNames: [String?] = []
  /// For each field of the state, the participants that change it.
  private var writers: [String: Set<String>] = [:]

  init?(_ trace: Trace, of system: TransitionSystem, _ collections: StateCollections, _ finder: InteractionFinder) {
    guard let survey = StepSurvey(trace, of: system, collections) else { return nil }
    let steps = survey.steps
    let given = steps.map { $0.fate == .delivered ? $0.mentions : [] }
    let families = NodeFamilies(survey, given, collections, finder, constants: system.constants)
    let mentions = given.map(families.separatingOutsiders)

    var numbers: [String: Int] = [:]
    var members: [[Int]] = []
    var places: [(group: Int, position: Int)?] = []
    for (index, step) in steps.enumerated() {
      guard step.fate == .delivered else {
        places.append(nil)
        continue
      }
      // One kind of message can go to `.client` and to `.replica(1)`.
      let slot = mentions[index].first { $0.source.side == .received && $0.source.slot.place == .receiver }?.source.slot
      let receiver = "\(slot?.noun ?? "") \(slot?.label ?? "")"
      let name = "\(step.pattern.name) \(step.received.first?.kind ?? "") \(receiver)"
      let group = numbers[name] ?? members.count
      numbers[name] = group
      if group == members.count { members.append([]) }
      places.append((group, members[group].count))
      members[group].append(index)
    }

    var groups = members.map { StepGroup($0.map { steps[$0] }, $0.map { mentions[$0] }, families) }
    let routes = Self.routes(steps, places)
    for route in routes {
      let senders = route.steps.compactMap { pair in
        groups[route.sender].node(ofStep: pair.sender, families).map { (step: pair.receiver, sender: $0) }
      }
      groups[route.receiver].ignore(senders: senders, families)
    }
    self.steps = steps
    self.collections = collections
    self.families = families
    self.groups = groups
    self.places = places
    channels = survey.channels
    constants = system.constants
    assignment = RoleAssignment(groups, routes, families)
    findAliases()
    singleNames = assignment.roles.map { $0.family == nil ? name(of: $0) : nil }
    findWriters()
  }

  private static func routes(_ steps: [SeenStep], _ places: [(group: Int, position: Int)?]) -> [RoleAssignment.Route] {
    var routes: [RoleAssignment.Route] = []
    var senders: [String: (group: Int, position: Int)] = [:]
    for case (let step, let place?) in zip(steps, places) {
      for message in step.received {
        guard let sender = senders[message.identifier] else { continue }
        let index = routes.firstIndex { $0.sender == sender.group && $0.receiver == place.group } ?? routes.count
        if index == routes.count { routes.append(.init(sender: sender.group, receiver: place.group, steps: [])) }
        routes[index].steps.append((sender.position, place.position))
      }
      // A step that puts its message back is not the sender of that message.
      for message in step.sent where !step.received.contains(where: message.isCopy) {
        senders[message.identifier] = place
      }
    }
    return routes
  }

  private mutating func findAliases() {
    for case (let step, let place?) in zip(steps, places) {
      guard let actor = step.step.actor, let family = assignment.roles[place.group].family,
        let key = groups[place.group].node(ofStep: place.position, in: family, families)?.key
      else { continue }
      let words = NameWords(actor).all
      let keyWords = NameWords(key.text).all
      let isSameNoun = families.all[family].noun.map(words.contains) ?? true
      if words == keyWords || isSameNoun && words.reversed().starts(with: keyWords.reversed()) {
        aliases[families.name(of: key, in: family)] = actor
      }
    }
  }

  private mutating func findWriters() {
    for (index, step) in steps.enumerated() {
      guard let name = assignedParticipant(ofStep: index) else { continue }
      for write in step.writes { writers[write.root, default: []].insert(name) }
    }
  }

  // MARK: Names

  func participant(ofStep index: Int) -> String? {
    assignedParticipant(ofStep: index) ?? owner(ofChangesIn: steps[index])
  }

  /// The only participant that changes the same fields as a step without messages, such as the expiry of a lease.
  private func owner(ofChangesIn step: SeenStep) -> String? {
    guard step.sent.isEmpty, step.received.isEmpty, step.dropped.isEmpty, !step.action.isTick else { return nil }
    let roots = step.writes.map(\.root)
    let names = Set(roots.flatMap { writers[$0] ?? [] })
    return names.count == 1 && !roots.contains { NameWords($0).mentions(NameWords.clocks) } ? names.first : nil
  }

  private func assignedParticipant(ofStep index: Int) -> String? {
    if let actor = steps[index].step.actor { return actor }
    guard let (group, position) = places[index] else { return nil }
    if let address = groups[group].address(ofStep: position), let name = name(of: address) { return name }
    guard let family = assignment.roles[group].family else { return singleNames[group] }
    return groups[group].node(ofStep: position, in: family, families).map { name(of: $0.key, in: family) }
  }

  func receiver(of message: SeenMessage, in step: SeenStep) -> String? {
    let mentions = families.separatingOutsiders(message.mentions(on: .received)) + step.offices
    let address = mentions.first { $0.source.slot.place == .receiver }
    let handlers = groups.indices.filter { groups[$0].received?.kind == message.kind }
    let declared = handlers.compactMap { groups[$0].action.actorName }.withoutRepetitions
    if declared.count == 1, handlers.allSatisfy({ groups[$0].action.actorName != nil }) { return declared[0] }
    if let name = address.flatMap(name) { return name }

    if let key = address?.key,
      let role = assignment.roles.first(where: { $0.family == nil && self.address(of: $0)?.text == key.text }),
      handlers.isEmpty || Set(handlers.map { assignment.roles[$0] }).count > 1
    {
      return name(of: role)
    }

    // If no step was seen to receive this kind of message, assume that it goes where the channel's other messages go.
    let others = groups.indices.filter { groups[$0].received?.channel == message.channel }
    let names = (handlers.isEmpty ? others : handlers).map { group -> String? in
      guard let family = assignment.roles[group].family else { return singleNames[group] }
      // An argument chooses among the receivers of a broadcast, so the message does not say who they are.
      let sources = groups[group].sources.filter { families.numbers[$0.slot] == family }
      let own = sources.lazy.compactMap { source in mentions.first { $0.source == source } }.first
      return own.map { name(of: $0.key, in: family) }
    }.withoutRepetitions
    if names.count == 1, let name = names[0] { return name }

    let seen = steps.indices.filter { index in
      steps[index].fate == .delivered
        && steps[index].received.contains { $0.kind == message.kind && $0.place == message.place }
    }.map(participant).withoutRepetitions
    return (seen.count == 1 ? seen[0] : nil) ?? address?.key.text
  }

  func sender(of message: SeenMessage) -> String? {
    families.separatingOutsiders(message.mentions(on: .sent)).first { $0.source.slot.place == .sender }.flatMap(name)
  }

  func label(of message: SeenMessage, sentBy participant: String?) -> String {
    let isForwarded = sender(of: message).map { $0 != participant } ?? false
    let typeName = collections.candidates[message.channel]?.element.typeName ?? "("
    return message.label(showsSender: isForwarded, typeName: typeName)
  }

  /// For each participant without a name, its lane and one of its actions.
  var unnamed: [(lane: String, action: String)] {
    assignment.roles.withoutRepetitions.filter { $0.isUnnamed && address(of: $0) == nil }.compactMap { role in
      guard let lane = name(of: role), let group = members(of: role).first(where: \.communicates) else { return nil }
      return (lane, group.action.name)
    }
  }

  /// The pairs of actions among the first `count` steps that share a lane, although they share no state.
  func assumptions(inFirst count: Int) -> [[String]] {
    let shown = places.prefix(count).compactMap { $0?.group }.filter { groups[$0].communicates }
    return assignment.assumptions.map { first, second in
      [first, second].compactMap { shown.first(where: $0.contains) }.map { groups[$0].action.name }.withoutRepetitions
    }.filter { $0.count == 2 }
  }

  /// The name in an address. Nil for a number that is not known to be a node of a family.
  private func name(of address: NodeMention) -> String? {
    if let family = families.numbers[address.source.slot] { return name(of: address.key, in: family) }
    return address.key.isNumber && !collections.hasPlainPackets ? nil : address.key.text
  }

  private func name(of key: NodeKey, in family: Int) -> String {
    let name = families.name(of: key, in: family)
    return aliases[name] ?? name
  }

  private func members(of role: RoleAssignment.Role) -> [StepGroup] {
    zip(groups, assignment.roles).filter { $1 == role }.map(\.0)
  }

  private func address(of role: RoleAssignment.Role) -> NodeKey? {
    members(of: role).lazy.compactMap { group in group.steps.indices.lazy.compactMap(group.address).first }.first?.key
  }

  /// The name of a single participant. If the specification has none, the participant is called after its address, its
  /// fields or its action. A step that neither sends nor receives, such as a clock tick, gets no lane of its own.
  private func name(of role: RoleAssignment.Role) -> String? {
    if case .named(let name) = role { return assignment.spellings[name] }
    let members = members(of: role)
    guard members.contains(where: \.communicates) else { return nil }

    let writes = members.flatMap(\.writes)
    if let key = address(of: role) {
      // A constant such as `coordinatorID = -1` names the address.
      let names = constants.filter { NodeKey($0.value)?.text == key.text }.map { NameWords($0.name).all }
        .filter { $0.count == 1 || $0.count == 2 && ["id", "address"].contains($0[1]) }.map { $0[0] }
      if let noun = names.first(where: NameWords.roles.contains) { return noun }
      let known = families.all.indices.filter { families.all[$0].isAddressed }
      return known.count == 1 && families.all[known[0]].entries.contains(key.text)
        ? name(of: key, in: known[0]) : key.text
    }

    let shared = zip(groups, assignment.roles).filter { $1 != role && $0.communicates }.flatMap(\.0.writes).map(\.root)
    let own = members[0].steps[0].fields.map(\.name).filter { name in
      writes.contains { $0.root == name } && !shared.contains(name)
    }
    let action = members.first(where: \.communicates)?.action.name
    return own.isEmpty ? action : own.prefix(2).joined(separator: ", ") + (own.count > 2 ? ", …" : "")
  }
}
