import DistCheckKernel
import DistCheckRuntime

/// A service or a method after lowering. Each calling thread has been given a port number, and each step has been
/// linked to the servers.
struct LoweredService {
  typealias Serve = (table: ActionTable, service: ServiceDeclaration)

  let site: Layout.Site
  let declaration: ServiceDeclaration
  private(set) var callers: [LoweredRole] = []
  private var addresses = ServiceAddresses()
  /// Whether this service lets requests arrive in orders that 0.3.0 did not explore.
  private(set) var isCorrected = false
  let answering: [LoweredRole]
  let calls: [ProgramStep]
  private(set) var table: ServerTable = ServerTable()
  /// The service's transport in each initial state.
  let transports: [Transport]
  /// The store that this method belongs to. For any other service, both this and `hasStaleReads` are nil.
  let store: StoreDeclaration?
  let hasStaleReads: Bool?

  var hasLateRequests: Bool {
    calls.compactMap(\.call).contains { $0.isToAll || $0.policy.timesOut }
      || callers.contains { $0.declaration.crashes != .never }
  }

  /// Whether the duplicate of a request can be served after its target has crashed.
  var keepsCopiesAfterCrash: Bool { transports.contains(where: \.duplicates) && table.down == nil }

  /// Returns nil if nothing calls or answers the service.
  init?(
    _ site: Layout.Site, _ roles: [LoweredRole], _ allServes: [Serve], _ prefixes: UniquePrefixes,
    _ initialStates: [[UInt64]]
  )
    throws(SpecificationError)
  {
    self.site = site
    let serves = allServes.filter { $0.service.offset == site.offset }
    let steps = roles.flatMap(\.steps).map(\.step)
    let calls = steps.filter { $0.call?.service == site.offset }
    let answers = steps.filter { $0.answered?.offset == site.offset }

    guard let declaration = serves.first?.service ?? answers.first?.answered else {
      guard let call = calls.first else { return nil }
      let statement = site.layout.storedFields.count > 2 ? "a Handle" : "an Answer"
      throw .action(
        call.name, call.location,
        reason: "nothing answers calls to \(site.field); add a Serve, or \(statement) in a Role")
    }

    self.declaration = declaration
    let answering = roles.filter { $0.steps.contains { $0.step.answered?.offset == site.offset } }
    self.answering = answering
    self.calls = calls
    let transport = site.offset + site.layout.storedFields[0].layout.storedFields[0].offset
    transports = initialStates.map { $0.withUnsafeBytes { $0.load(fromByteOffset: transport, as: Transport.self) } }
    store = serves.compactMap(\.service.store).first
    hasStaleReads = store.map { store in initialStates.contains { store.hasStaleReads($0) } }

    if declaration.isMethod && answering.count > 1, let last = answers.last {
      throw .action(
        last.name, last.location,
        reason: "\(answering[0].name) already handles \(site.field); give each role its own Method")
    }

    try assignPorts(roles)
    store?.hasOneWayCalls = calls.contains { $0.call?.isToAll == true }
    table.inert = .copying([InertRequests()])
    table.endOfLeases = store?.endOfLeases.map { .passRetained($0) }
    table.servers = .init(
      lasting:
        serves.filter { !$0.table.isAlwaysFault }.map {
          ServerTable.Server(condition: .passRetained($0.service.condition))
        }
        + answering.flatMap { role in role.threads.indices.flatMap { servers(of: role, thread: $0) } })
    table.waits = .init(lasting: answering.flatMap(\.waits))
    table.areSeveral = !declaration.isMethod && answering.reduce(0) { $0 + $1.declaration.count } > 1

    if serves.isEmpty, let role = answering.first {
      var down = role.place(of: answers[0], declaration.condition)
      if let crashed = role.threads[down.thread].crashed {
        down.line = UInt8(role.threads[down.thread].counter(crashed))
        table.down = UnsafeBufferPointer(lasting: [down]).baseAddress
      }
    }
    for step in calls + answers { step.table.pointee.servers = table }

    let hasOrder = transports.contains(where: \.isFIFO)
    let canClose =
      declaration.isMethod || SourceTraits.disconnects
      || (callers + answering).contains { $0.declaration.crashes != .never }
    isCorrected = hasOrder && (canClose || table.areSeveral)
    addresses.marksEnds = hasOrder && canClose

    addresses.callers = callers.map {
      ($0.name, $0.declaration.isSingle ? nil : try? prefixes.applied(to: Layout.of($0.declaration.identity)))
    }
    addresses.server = answering.isEmpty ? site.field : Interaction.anyServer

    guard declaration.isMethod else { return }
    addresses.server = answering.first?.name ?? serves.compactMap(\.table.actorName).first ?? site.field
    addresses.method = String(site.field.split(separator: ".").last ?? "")

    if let store, store.endOfLeases != nil {
      guard let key = try? prefixes.applied(to: Layout.of(store.key)), key.identity != nil || key.identityKinds.isEmpty,
        store.key.count <= 256, answering.isEmpty
      else {
        throw .action(
          serves[0].table.name, serves[0].table.location,
          reason: ".whenHolderIsDown needs a store that has no Handle and at most 256 keys; "
            + "each key must be an identity, or contain no identities")
      }
      addresses.leasedKey =
        key.identity != nil
        ? key : Layout(typeName: "key", size: 1, stride: 1, kind: ServiceAddresses.numbers(store.key.count))
    }

    addresses.hasRounds = calls.contains { $0.call?.isToAll == true }
    addresses.hasHandlers = answers.contains { $0.table.pointee.endOfHandler != nil }
  }

  private mutating func assignPorts(_ roles: [LoweredRole]) throws(SpecificationError) {
    for role in roles {
      for thread in role.threads {
        let calls = thread.graph.steps.map(\.step).filter { $0.call?.service == site.offset }
        let takeAny = calls.map { $0.call?.policy.replies == .toAnyCall }
        for (call, takesAny) in zip(calls, takeAny) {
          call.table.pointee.port = UInt8(truncatingIfNeeded: callers.count)
          if takesAny && declaration.isMethod {
            throw .action(call.name, call.location, reason: ".toAnyCall works only with a Service, not with a Method")
          }
          if takesAny != takeAny[0] {
            throw .action(
              call.name, call.location,
              reason: "either all of a thread's calls to \(site.field) must accept .toAnyCall, or none of them")
          }
        }
        if !calls.isEmpty { callers.append(role) }
      }
    }
  }

  private func servers(of role: LoweredRole, thread: Int) -> [ServerTable.Server] {
    func bits(_ lines: [Int]) -> UInt64 { lines.reduce(0) { $0 | 1 << UInt64($1 % RoleTable.maxLines) } }
    let steps = role.threads[thread].graph.steps
    let answers = steps.map(\.step).filter { $0.answered?.offset == site.offset && !$0.actions[0].isAlwaysFault }
    let flows = steps.flatMap { placed in
      placed.step.actions.indices.map { role.flow(of: placed, action: $0, thread: thread, withExits: false) }
    }

    let own = bits(answers.map { Int($0.table.pointee.line) })
    var leading = own
    for _ in flows { for flow in flows where bits(flow.targets) & leading != 0 { leading |= bits(flow.sources) } }
    return zip(answers, answers.compactMap(\.answered)).map { step, answered in
      var server = role.place(of: step, answered.condition)
      server.earlierLines = leading & ~own
      return server
    }
  }

  /// A copy of the state layout in which this service's messages show their senders and receivers.
  func described(in state: Layout, asReleased: Bool = false) -> Layout {
    var addresses = addresses
    if asReleased { addresses.marksEnds = false }
    return state.changingFeatures { part, field in
      if part.feature == .service && field == site.field { _ = addresses.add(to: &part) }
    }
  }

  var loss: ActionTable {
    var service = site.layout
    let lists = addresses.add(to: &service)
    let offset = site.offset
    // The offset of a message in the service. The requests are numbered before the replies.
    let message: (UnsafeRawPointer, Int) -> Int = { address, number in
      let requests = lists[0].list.count(at: address + lists[0].offset)
      let network = lists[number < requests ? 0 : 1]
      return network.offset + network.list.offset(of: number < requests ? number : number - requests)
    }

    var loss = declaration.loss
    loss.name = "\(site.field): loss"
    loss.messageOffset = { offset + message($0 + offset, $1) }
    loss.arguments = { [service] in [service.element(at: message($0 + offset, $1), in: $0 + offset)].compactMap { $0 } }
    return loss
  }

  func complete(_ action: inout ActionTable) {
    addActorAndCaller(to: &action)
    addConnection(to: &action)
  }

  /// Lets fairness distinguish the callers of a server.
  private func addConnection(to action: inout ActionTable) {
    var service = site.layout
    var connection = addresses.add(to: &service)[0].list.element
    guard case .packet(let from, let to, _) = connection.kind, let message = action.messageOffset,
      case .bytes(let count, let limit, let writeOwn) = action.identity
    else { return }

    connection.kind = .record([from, to])
    // Leave out the last byte. It holds flags such as `isLate`, which can change while a request is in flight.
    let mask = Packing.significantBits(connection).withUnsafeBytes { Array($0.prefix(connection.size - 1)) + [0] }

    action.connection = connection
    action.identity = .bytes(parameters: count, limit: limit) { state, k, index, bytes in
      guard index == Fairness.caller else { return writeOwn(state, k, index, bytes) }
      let request = (state + (message(state, k) ?? 0)).assumingMemoryBound(to: UInt8.self)
      for byte in mask.indices { bytes.storeBytes(of: request[byte] & mask[byte], toByteOffset: byte, as: UInt8.self) }
      return mask.count
    }
  }

  /// Sets the actor of an action that answers. For a method, it also adds the caller as the last argument, because only
  /// the roles know the caller's type.
  private func addActorAndCaller(to action: inout ActionTable) {
    var service = site.layout
    guard declaration.isMethod, case .packet(let from, let to, _) = addresses.add(to: &service)[0].list.element.kind,
      let message = action.messageOffset, case .bytes(let count, let limit, let writeOwn) = action.identity
    else { return action.actor = action.actor ?? { [site] _, _, _ in site.field } }
    func address(_ end: Layout.Field, _ state: UnsafeRawPointer, _ k: Int) -> UnsafeRawPointer {
      state + (message(state, k) ?? 0) + end.offset
    }
    action.actor = action.actor ?? { state, k, _ in "\(to.layout.value(at: address(to, state, k)))" }

    guard let first = callers.first, callers.contains(where: { !$0.declaration.isSingle || $0.name != first.name })
    else { return }
    action.arguments = { [own = action.arguments] state, k in
      var arguments = own(state, k)
      arguments.insert(from.layout.value(at: address(from, state, k)), at: count)
      return arguments
    }

    guard !first.declaration.isSingle, callers.allSatisfy({ $0.declaration.identity == first.declaration.identity })
    else { return }
    action.parameterTypes.append(first.declaration.identity)
    action.identity = .bytes(parameters: count + 1, limit: limit) { state, k, index, bytes in
      index < count
        ? writeOwn(state, k, index, bytes) : write(UInt64(address(from, state, k).load(as: UInt8.self)), to: bytes)
    }
  }
}

extension LoweredRole {
  fileprivate func place(of step: ProgramStep, _ condition: StateTest) -> ServerTable.Server {
    let own = step.table.pointee
    return ServerTable.Server(
      condition: .passRetained(condition), count: declaration.count, role: table.pointee.number,
      thread: Int(own.thread),
      counter: own.counter, stride: declaration.entryStride, line: own.line, queries: lineQueries)
  }

  /// The program locations at which the role's threads can block forever: lines outside an `Either`, and calls that
  /// never give up.
  fileprivate var waits: [ServerTable.Server] {
    steps.compactMap { placed in
      guard let canProceed = placed.step.canProceed, !(placed.step.call?.policy.givesUp ?? placed.isAlternative) else {
        return nil
      }
      var wait = place(of: placed.step, canProceed)
      if placed.step.call != nil { wait.line = UInt8(placed.step.table.pointee.other.target) }
      return wait
    }
  }
}
