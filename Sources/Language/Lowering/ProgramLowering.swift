import DistCheckCore

/// Turns the roles and services of a specification into plain actions, and completes the layout of the state with their
/// program counters and addresses.
struct ProgramLowering {
  private(set) var actions: [ActionTable] = []
  private(set) var roles: [LoweredRole] = []
  /// By action, the role that it belongs to, and what it does to that role's program counters.
  private(set) var flows: [Int: (role: Int, flow: LoweredRole.Flow)] = [:]
  private(set) var layout: Layout
  private(set) var initialStates: [[UInt64]]
  private(set) var mayStop: (UnsafeRawPointer) -> Bool
  /// By offset, the fields of all services.
  private var services: [Int: String] = [:]

  init(
    _ entries: [(table: ActionTable, declaration: ActionDeclaration?)], _ layout: Layout, _ initialStates: [[UInt64]],
    mayStop: @escaping (UnsafeRawPointer) -> Bool
  ) throws(SpecificationError) {
    (self.layout, self.initialStates) = (layout, initialStates)
    self.mayStop = mayStop
    for site in layout.sites(where: { $0 == .service }) { services[site.offset] = site.field }
    try lowerRoles(entries.compactMap { if case .role(let role)? = $0.declaration { role } else { nil } })
    var servers: [ServiceDeclaration] = []
    let names = roles.flatMap(\.names) + entries.filter { $0.declaration?.isRole != true }.map(\.table.name)
    var pending = roles[...]
    for (var table, declaration) in entries {
      switch declaration {
      case .role?:
        let role = pending.removeFirst()
        for (table, flow) in role.actions(isUnique: { name in names.count { $0 == name } == 1 }) {
          flows[actions.count] = (role.table.pointee.number, flow)
          actions.append(table)
        }
        servers += role.threads.flatMap(\.graph.steps).compactMap(\.step.answered)
        continue
      case .server(let service)?:
        let name = services[service.offset] ?? ""
        table.actor = table.actor ?? { _, _, _ in name }
        servers.append(service)
      case nil: table.isTick = table.isTick || table.name.lowercased() == "tick"
      }
      actions.append(table)
    }
    if !roles.isEmpty { for action in actions { try action.validateParameters() } }
    try connect(servers)
  }

  private mutating func lowerRoles(_ declarations: [RoleDeclaration]) throws(SpecificationError) {
    let sites = layout.sites { $0 == .processes }
    var stopping: ((UnsafeRawPointer) -> Bool)?
    for declaration in declarations {
      let name = sites.first { $0.offset == declaration.offset }?.field ?? ""
      guard !roles.contains(where: { $0.name == name }) else {
        throw .program(
          of: name, declaration.location, "these processes have a Role already; threads are Routines in one Role")
      }
      let role = try LoweredRole(declaration, named: name, number: roles.count)
      roles.append(role)
      layout = layout.changingFeatures { part, field in
        if part.feature == .processes && field == name { role.describe(&part) }
      }
      stopping = declaration.mayStop(mayStop, stopping)
    }
    // Not `??`, which would wrap the function in a thunk that proofs cannot translate.
    if let stopping { mayStop = stopping }
    for site in sites where !declarations.contains(where: { $0.offset == site.offset }) {
      throw .layout(type: "State", LayoutError("no Role says what these processes do", path: site.field))
    }
    do {
      initialStates = try resultCatchingFaults { [roles, initialStates] () throws(Never) in
        initialStates.map { state in roles.reduce(into: state) { $1.start(&$0) } }
      }.get()
    } catch { throw .fault(error) }
  }

  // MARK: Services

  /// Gives each thread that calls a service its connection, and the service its addresses and its loss.
  private mutating func connect(_ servers: [ServiceDeclaration]) throws(SpecificationError) {
    for (offset, name) in services.sorted(by: { $0.key < $1.key }) {
      var callers: [String] = []
      var calls: [ProgramStep] = []
      for role in roles {
        for thread in role.threads {
          let own = thread.graph.steps.map(\.step).filter { $0.call?.service == offset }
          for call in own { call.table.pointee.port = UInt8(truncatingIfNeeded: callers.count) }
          if let other = own.first(where: { $0.call?.acceptsAnyReply != own[0].call?.acceptsAnyReply }) {
            throw .action(
              other.name, other.location, reason: "of a thread's calls of \(name), all or none accept .toAnyCall")
          }
          if !own.isEmpty { callers.append(role.name) }
          calls += own
        }
      }
      guard var loss = servers.first(where: { $0.offset == offset })?.loss else {
        guard let call = calls.first else { continue }
        throw .action(call.name, call.location, reason: "nothing answers \(name); add a Serve, or an Answer in a Role")
      }
      let isOfRole = roles.flatMap(\.threads).flatMap(\.graph.steps).contains { $0.step.answered?.offset == offset }
      var service = layout
      layout = layout.changingFeatures { part, field in
        guard part.feature == .service && field == name else { return }
        part.address(to: isOfRole ? Interaction.anyServer : name, from: callers)
        service = part
      }
      loss.name = "\(name): loss"
      let message = service.offsetOfMessage
      loss.messageOffset = { offset + message($0 + offset, $1) }
      loss.arguments = { [service] in [service.element(at: message($0 + offset, $1), in: $0 + offset)].compactMap { $0 }
      }
      actions.append(loss)
    }
  }
}

extension ActionDeclaration {
  fileprivate var isRole: Bool { if case .role = self { true } else { false } }
}

// The layout of a `Service`.
extension Layout {
  /// Its requests and its replies.
  private var networks: [(offset: Int, list: List)] {
    guard case .record(let fields) = kind else { return [] }
    return fields.compactMap { field in
      guard case .hidden(_, let shown) = field.layout.kind, case .list(let list) = shown.layout.kind else { return nil }
      return (field.offset + shown.offset, list)
    }
  }

  /// Where the message with a number lies in a service, if the requests come first.
  fileprivate var offsetOfMessage: (_ service: UnsafeRawPointer, _ number: Int) -> Int {
    let networks = networks
    return { service, number in
      let requests = networks[0].list.count(at: service + networks[0].offset)
      let (offset, list) = networks[number < requests ? 0 : 1]
      return offset + list.elementsOffset + (number < requests ? number : number - requests) * list.element.stride
    }
  }

  /// Shows the envelopes as packets between callers and server.
  ///
  /// - Parameter callers: By port, the role that has it.
  fileprivate mutating func address(to server: String, from callers: [String]) {
    guard case .record(var fields) = kind else { return }
    for index in fields.indices {
      guard case .hidden(let transport, var messages) = fields[index].layout.kind,
        case .list(var list) = messages.layout.kind,
        case .record(let envelope) = list.element.kind
      else { continue }
      let isRequest = index == 0
      let start = envelope[1].offset
      var parts = envelope.dropFirst().map { Field(name: $0.name, offset: $0.offset - start, layout: $0.layout) }
      parts[1].layout.kind = .ordinal((callers.isEmpty ? [""] : callers).map { .name($0) })
      if !isRequest { parts.removeLast() }
      // A role with one instance has no identity to show.
      let shown = parts.remove(at: parts[0].layout.identity == Single.kind ? 1 : 0)
      let size = list.element.size - start
      let (rest, restStart) = (parts.filter { $0.offset > shown.offset }, shown.offset + shown.layout.size)
      let hidden = Layout(
        typeName: "connection", size: size - restStart, stride: size - restStart,
        kind: .record(rest.map { Field(name: $0.name, offset: $0.offset - restStart, layout: $0.layout) }))
      let caller = Field(
        name: "caller", offset: start,
        layout: Layout(
          typeName: shown.layout.typeName, size: size, stride: size,
          kind: .hidden(Field(name: "connection", offset: restStart, layout: hidden), behind: shown)))
      let address = Field(
        name: "server", offset: 0,
        layout: Layout(typeName: "server", size: 0, stride: 1, kind: .ordinal([.name(server)])))
      list.element.kind = .packet(
        from: isRequest ? caller : address, to: isRequest ? address : caller, body: envelope[0])
      messages.layout.kind = .list(list)
      fields[index].layout.kind = .hidden(transport, behind: messages)
    }
    kind = .record(fields)
  }
}

/// The successor under one instance of an action; nil where that is not enabled.
func successor(of state: [UInt64], by expand: ActionTable.Expand, _ ordinal: Int) -> [UInt64]? {
  var (successor, number): ([UInt64], UInt32) = (state, 0)
  let isEnabled = successor.withUnsafeMutableBytes { bytes in
    withUnsafeMutablePointer(to: &number) { ordinals in
      var buffer = SuccessorBuffer(next: bytes.baseAddress!, room: 1, stride: bytes.count, ordinals: ordinals)
      _ = expand(state, &buffer, ordinal, ordinal + 1)
      return buffer.room == 0
    }
  }
  return isEnabled ? successor : nil
}
