import DistCheckKernel

/// Turns the roles and services of a specification into plain actions, and completes the layout of the state with their
/// program counters and addresses.
struct ProgramLowering {
  private(set) var actions: [ActionTable] = []
  private(set) var roles: [LoweredRole] = []
  private(set) var services: [LoweredService] = []
  /// For the offset of each service, the actions that can take its late requests.
  private(set) var servers: [Int: [Int]] = [:]
  /// For each action of a role, that role and the action's effect on the role's program counters.
  private(set) var flows: [Int: (role: Int, flow: LoweredRole.Flow)] = [:]
  /// For each action of a role, the thread that takes it.
  private(set) var threads: [Int: Int] = [:]
  /// For each step of a program, the indices of its actions, in the order of `ProgramStep.actions`.
  private(set) var actionsOfSteps: [ObjectIdentifier: [Int]] = [:]
  private(set) var losses: Range<Int> = 0..<0
  private(set) var layout: Layout
  private(set) var initialStates: [[UInt64]]
  private(set) var mayStop: (UnsafeRawPointer) -> Bool
  private(set) var assertions: [PropertyTable] = []
  private(set) var remarks: [(location: SourceLocation, text: String)] = []
  /// The system as 0.3.0 built it, if that version left out steps.
  private(set) var released: Release0_3_0.Form?
  private let bridge: StateBridge?

  init(
    _ entries: [(table: ActionTable, declaration: ActionDeclaration?)], _ declared: Layout, _ prefixes: UniquePrefixes,
    _ initialStates: [[UInt64]], _ bridge: StateBridge?,
    mayStop: @escaping (UnsafeRawPointer) -> Bool
  ) throws(SpecificationError) {
    let layout = prefixes.applied(to: declared)
    self.layout = layout
    self.initialStates = initialStates
    self.mayStop = mayStop
    self.bridge = bridge

    try lowerRoles(entries.compactMap { if case .role(let role)? = $0.declaration { role } else { nil } })

    let serves: [LoweredService.Serve] = entries.compactMap {
      if case .server(let service)? = $0.declaration { ($0.table, service) } else { nil }
    }
    for site in layout.sites(where: { $0 == .service }).sorted(by: { $0.offset < $1.offset }) {
      if let service = try LoweredService(site, roles, serves, prefixes, initialStates) { services.append(service) }
    }

    func complete(_ table: inout ActionTable, answering answered: ServiceDeclaration?) {
      services.first { $0.site.offset == answered?.offset }?.complete(&table)
    }
    let names = roles.flatMap(\.names) + entries.filter { $0.declaration?.isRole != true }.map(\.table.name)
    var pending = roles[...]
    // Version 0.3.0 had no timeout actions for calls without `attempts:`. Put those actions last,
    // because replay tokens from that release refer to actions by number.
    var last: [(role: LoweredRole, action: LoweredRole.RoleAction)] = []
    var crashes = last
    for (var table, declaration) in entries {
      switch declaration {
      case .role?:
        let role = pending.removeFirst()
        for var action in role.actions(isUnique: { name in names.count { $0 == name } == 1 }) {
          complete(&action.table, answering: action.step?.answered)
          if action.table.isCrashBeforeReply {
            let service = services.first { $0.site.offset == action.step?.answered?.offset }
            if !action.leavesCopy || service?.keepsCopiesAfterCrash == true { crashes.append((role, action)) }
            continue
          }
          let isLast = action.table.fault == .delay && action.step?.call?.policy.statesAttempts == false
          if isLast { last.append((role, action)) } else { add(action, of: role) }
        }
        continue
      case .server(let service)?:
        complete(&table, answering: service)
        servers[service.offset, default: []].append(actions.count)
      case nil: table.isTick = table.isTick || table.name.lowercased() == "tick"
      }
      actions.append(table)
    }

    if !roles.isEmpty { for action in actions { try action.validateParameters() } }
    losses = actions.count..<actions.count + services.count
    actions += services.map(\.loss)

    if !last.isEmpty || services.contains(where: \.isCorrected)
      || roles.flatMap(\.threads).contains(where: \.graph.leavesFor)
    {
      released = .init(
        layout: services.reduce(self.layout) { $1.described(in: $0, asReleased: true) }, actionCount: actions.count)
    }
    self.layout = services.reduce(self.layout) { $1.described(in: $0) }

    last += crashes.filter { !$0.action.table.compatibility.isAddedCrash }
    last += crashes.filter { $0.action.table.compatibility.isAddedCrash }
    for (role, action) in last { add(action, of: role) }
    collectAssertions()
    if let bridge { adapt(by: bridge) }
    if FixedRandomNumbers.areOn { actions = actions.map { FixedRandomNumbers.adapted($0) } }
    actions = actions.map { [whole = self.layout] in prefixes.applied(to: $0, in: whole) { try? Layout.of($0) } }
  }

  /// Adapts all functions to the engine's encoded states. Message-loss actions keep their `arguments` function, which
  /// already reads the encoded form.
  private mutating func adapt(by bridge: StateBridge) {
    let comparison = SuccessorComparison(layout, initial: initialStates[0])
    for (index, action) in actions.enumerated() {
      actions[index] = bridge.adapted(action, comparingBy: comparison)
      if losses.contains(index) { actions[index].arguments = action.arguments }
    }

    for index in assertions.indices { assertions[index].predicate = bridge.adapted(assertions[index].predicate) }
    mayStop = bridge.judging(mayStop)
  }

  private mutating func add(_ action: LoweredRole.RoleAction, of role: LoweredRole) {
    flows[actions.count] = (role.table.pointee.number, action.flow)
    threads[actions.count] = action.step.map { Int($0.table.pointee.thread) }
    if let step = action.step, !action.table.isCrash {
      actionsOfSteps[ObjectIdentifier(step), default: []].append(actions.count)
    }
    if let service = action.step?.answered, !action.table.isCrash {
      servers[service.offset, default: []].append(actions.count)
    }
    actions.append(action.table)
  }

  private mutating func collectAssertions() {
    let steps = roles.flatMap(\.steps).map(\.step).filter { $0.assertion != nil }
    for name in steps.map(\.name).withoutRepetitions {
      let own = steps.filter { $0.name == name }
      var holds: ((UnsafeRawPointer) -> Bool)?
      for step in own { holds = step.assertion?(step.table, holds) }
      if let holds {
        assertions.append(PropertyTable(name: name, location: own[0].location, predicate: .always(holds)))
      }
    }
  }

  private mutating func lowerRoles(_ declarations: [RoleDeclaration]) throws(SpecificationError) {
    let sites = layout.sites { $0 == .processes }
    var stopping: ((UnsafeRawPointer) -> Bool)?
    for declaration in declarations {
      let name = sites.first { $0.offset == declaration.offset }?.field ?? ""
      guard !roles.contains(where: { $0.name == name }) else {
        throw .program(
          of: name, declaration.location,
          "these processes already have a Role; to give them several threads, put Routines in one Role")
      }

      let role = try LoweredRole(declaration, named: name, number: roles.count)
      try role.keepInitialLocals(of: initialStates)
      role.races?.learn(fromInitialStates: initialStates)
      remarks += role.remarks(initialStates: initialStates)
      roles.append(role)
      layout = layout.changingFeatures { part, field in
        if part.feature == .processes && field == name { role.describe(&part) }
      }
      stopping = declaration.mayStop(mayStop, stopping)
    }

    // This avoids `??`, which would wrap the function in a thunk that proofs cannot translate.
    if let stopping { mayStop = stopping }
    for site in sites where !declarations.contains(where: { $0.offset == site.offset }) {
      throw .layout(type: "State", LayoutError("these processes have no program; give them a Role", path: site.field))
    }

    do {
      initialStates = try resultCatchingTraps { [roles, initialStates, bridge] () throws(Never) in
        initialStates.map { state in roles.reduce(into: state) { $1.start(&$0, bridge) } }
      }.get()
    } catch { throw .fault(error) }
  }
}

extension ActionDeclaration {
  fileprivate var isRole: Bool { if case .role = self { true } else { false } }
}

/// Returns nil if the instance is not enabled.
func successor(of state: [UInt64], by expand: ActionTable.Expand, _ ordinal: Int) -> [UInt64]? {
  var successor = state
  var number: UInt32 = 0
  let isEnabled = successor.withUnsafeMutableBytes { bytes in
    withUnsafeMutablePointer(to: &number) { ordinals in
      var buffer = SuccessorBuffer(next: bytes.baseAddress!, room: 1, stride: bytes.count, ordinals: ordinals)
      _ = expand(state, &buffer, ordinal, ordinal + 1)
      return buffer.room == 0
    }
  }
  return isEnabled ? successor : nil
}
