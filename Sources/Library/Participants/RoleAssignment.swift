import DistCheckKernel

/// Decides which participant takes the steps of each group.
///
/// Every group starts with an unnamed role of its own. Heuristic rules then name roles and join them, from the most
/// reliable rule to the least, so the order of the rules matters. `init` lists the phases, and each phase lists its
/// rules. A group is identified by its index in `groups`.
///
/// The first rule records what the specification declares. Every later change goes through `assign`, which keeps three
/// invariants:
/// - A group that has a named role or a family keeps it, so a later rule never overrules an earlier one.
/// - Groups that have been joined stay together.
/// - No rule makes a participant send a message to itself, from one group to another.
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

  /// The role of each group.
  private(set) var roles: [Role]
  /// The first spelling that was seen for each lower-case name. A name can be here although no group has its role.
  private(set) var spellings: [String: String] = [:]
  /// The pairs of roles that have separate state, and were joined only because they have the same partners. Each role is
  /// given as its groups.
  private(set) var assumptions: [(first: [Int], second: [Int])] = []

  let groups: [StepGroup]
  let routes: [Route]
  let families: NodeFamilies
  /// The order in which the rules visit the groups. The groups that receive nothing come first, because they begin each
  /// exchange.
  let order: [Int]

  init(_ groups: [StepGroup], _ routes: [Route], _ families: NodeFamilies) {
    self.groups = groups
    self.routes = routes
    self.families = families
    roles = groups.indices.map(Role.unnamed)
    order = groups.indices.filter { groups[$0].received == nil } + groups.indices.filter { groups[$0].received != nil }

    useClearNames()
    joinSimilarGroupsAndFindNodes()
    followMessagesAndData()
    guessNames()
    joinConversations()
    placeRemainingGroups()
  }

  // MARK: Phases

  /// Phase 1 uses the names that the specification gives to its participants. For example, a step belongs to `broker`
  /// if it changes `broker.queue`, or if its action is called "Broker gets PUBLISH".
  private mutating func useClearNames() {
    useDeclarationsAndAddresses()
    useOwnedState()
    useActionNames()
    useChannelNames()
    useFieldPrefixes()
    useStructs()
  }

  /// Phase 2 joins the groups that receive the same messages or change the same state, and gives the steps that mention
  /// a node to that node. For example, "Accept" and "Refuse" belong together if both receive `prepare`, and
  /// "Timeout(n)" belongs to node `n` if it changes only `term[n]`.
  private mutating func joinSimilarGroupsAndFindNodes() {
    joinReceiversOfSameKind()
    useLocalSteps()
    joinWritersOfSameEntries()
    joinGroupsWithSameAddress()
    joinCommunicatingWritersOfSameField()
    for index in order where groups[index].received == nil { joinWriter(index, usesReads: false) }
    for index in order where !isServer(index) { assignFamily(index) }
  }

  /// Phase 3 follows weaker links: who sends the same messages, who shares a channel, and who reads what another group
  /// writes. For example, "Send" and "Retry" belong together if both send `request`.
  private mutating func followMessagesAndData() {
    joinSendersOfSameKind()
    joinEndsOfChannels()
    for index in order { joinReader(index) }
    for index in order { joinWriter(index, usesReads: true) }
  }

  /// Phase 4 names roles after words that only suggest a participant. For example, a role whose actions are "StoreRead"
  /// and "StoreWrite" becomes `store`. The guess depends on all the actions of a role, so it follows the joins above.
  private mutating func guessNames() {
    useParallelChannels()
    useWeakNames()
  }

  /// Phase 5 joins the roles that talk to the same participant. For example, the step that sends a request to `server`
  /// and the step that receives the reply belong to one client.
  private mutating func joinConversations() {
    joinPartners(onlyAcrossReplies: true)
    joinPartners(onlyAcrossReplies: false)
    // A join changes who is whose partner, so a second pass can find more.
    joinPartners(onlyAcrossReplies: false)
  }

  /// Phase 6 gives each group that is still unnamed to any participant that it mentions or shares state with. For
  /// example, "Crash coordinator" goes to `coordinator`. A group that no rule places keeps its unnamed role.
  private mutating func placeRemainingGroups() {
    for index in order { assignFamily(index) }
    for index in order { joinWriter(index, usesReads: true) }
    useObjects()
  }

  // MARK: Looking up roles

  /// The indices of the groups that have a role.
  func memberIndices(of role: Role) -> [Int] { order.filter { roles[$0] == role } }

  func members(of role: Role) -> [StepGroup] { memberIndices(of: role).map { groups[$0] } }

  /// The entries of `spellings` whose role some group has.
  var spellingsInUse: [String: String] { spellings.filter { roles.contains(.named($0.key)) } }

  /// The role that a noun refers to, if some group or family already has it. `server` can refer to `lockServer`.
  func existingRole(_ noun: String) -> Role? {
    if roles.contains(.named(noun)) { return .named(noun) }
    if let family = families.all.firstIndex(where: { $0.noun == noun }) { return .family(family) }
    let longerNames = spellingsInUse.filter { NameWords($0.value).all.contains(noun) }
    return longerNames.count == 1 ? longerNames.first.map { .named($0.key) } : nil
  }

  /// Whether a group changes a top-level field, or anything inside it.
  func changes(_ root: String, in index: Int) -> Bool { groups[index].writes.contains { $0.root == root } }

  // MARK: Changing roles

  /// Returns the role with a name, and remembers how the name is spelled.
  mutating func named(_ name: String) -> Role {
    let key = name.lowercased()
    if spellings[key] == nil { spellings[key] = name }
    return .named(key)
  }

  /// Uses the actor after `by`, or else the address in a message. These are facts rather than guesses, so they do not
  /// go through `assign`.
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

  /// Gives a role to a group that has no name yet, and to the groups that are joined with it. Does nothing if that
  /// would break an invariant, so a rule can propose a role without checking first.
  ///
  /// - Returns: Whether the group now has the role.
  @discardableResult
  mutating func assign(_ index: Int, _ role: Role) -> Bool {
    let old = roles[index]
    if old == role { return true }
    guard old.isUnnamed else { return false }

    let moved = groups.indices.filter { roles[$0] == old }
    if let family = role.family, !moved.allSatisfy({ namesNodes($0, of: family) }) { return false }
    if wouldSendToItself(replacing: old, with: role) { return false }
    for group in moved { roles[group] = role }
    return true
  }

  /// Assigns the role that a noun refers to, or else a new role with that name.
  @discardableResult
  mutating func assign(_ index: Int, noun: String) -> Bool {
    let role = existingRole(noun) ?? named(noun)
    return assign(index, role)
  }

  /// Gives two groups the same role, if at least one of them is unnamed and the invariants allow it.
  @discardableResult
  mutating func join(_ first: Int, _ second: Int) -> Bool {
    assign(first, roles[second]) || assign(second, roles[first])
  }

  /// Assigns a role like `assign`, and records in `assumptions` that the two roles might be different participants.
  mutating func assume(_ index: Int, belongsTo role: Role) {
    let parts = (memberIndices(of: roles[index]), memberIndices(of: role))
    if assign(index, role) { assumptions.append(parts) }
  }

  /// Whether at least half of a group's steps say which node of a family takes them.
  private func namesNodes(_ index: Int, of family: Int) -> Bool {
    let group = groups[index]
    let stepsWithNode = group.steps.indices.count { group.node(ofStep: $0, in: family, families) != nil }
    return 2 * stepsWithNode >= group.steps.count
  }

  /// Whether some route would have the same participant at both ends if the groups of one role were given another.
  private func wouldSendToItself(replacing old: Role, with new: Role) -> Bool {
    for route in routes where route.sender != route.receiver {
      let ends = [roles[route.sender], roles[route.receiver]]
      let becomesInternal = ends.contains(old) && ends.allSatisfy { $0 == old || $0 == new }
      guard becomesInternal else { continue }
      // The nodes of a family share a role, but can send messages to each other.
      guard let family = new.family, connectsDifferentNodes(route, of: family) else { return true }
    }
    return false
  }

  private func connectsDifferentNodes(_ route: Route, of family: Int) -> Bool {
    route.steps.contains { step in
      guard let sender = groups[route.sender].node(ofStep: step.sender, in: family, families),
        let receiver = groups[route.receiver].node(ofStep: step.receiver, in: family, families)
      else { return false }
      return sender.key.text != receiver.key.text
    }
  }
}
