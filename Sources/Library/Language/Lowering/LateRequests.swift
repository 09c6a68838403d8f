import DistCheckKernel
import DistCheckRuntime

/// Chooses the late requests that a search can drop. A request is late if its caller no longer waits for the reply.
final class LateRequests: RequestDropping {
  /// A service whose requests can become late.
  private struct Source {
    let service: LoweredService
    let list: RequestList
    let body: Layout
    /// The number of addresses that a server can distinguish: the targets of a method, or the callers of a service.
    let addresses: Int
    let servers: [ActionTable]
    /// For each server, whether it may take a dropped request.
    let takers: UnsafeMutablePointer<Bool>
  }

  /// A group of requests that differ only in their identities. To preserve symmetry, either all or none are dropped.
  private struct Kind: Equatable {
    let source: Int
    let bodies: [[UInt8]]
  }

  static let testName: String = "dropped requests change nothing"

  /// The maximum number of test requests. Each one adds the cost of one step to every state.
  private static let maxProbes: Int = 32

  private let sources: [Source]
  private var kinds: [Kind] = []

  init?(_ programs: ProgramLowering) {
    let sites = programs.layout.sites { $0 == .service }
    sources = programs.services.filter(\.hasLateRequests).compactMap { service in
      guard let list = sites.first(where: { $0.offset == service.site.offset }).flatMap(RequestList.init),
        let (body, addressCount) = service.requestLayout
      else { return nil }
      let servers = programs.servers[service.site.offset, default: []].map { programs.actions[$0] }
      return Source(
        service: service, list: list, body: body, addresses: addressCount,
        servers: servers, takers: .copying(servers.map { _ in true }))
    }
    if sources.isEmpty { return nil }
  }

  private var used: [Int] { sources.indices.filter { source in kinds.contains { $0.source == source } } }
  var fields: [String] { used.map { sources[$0].service.site.field } }

  var takers: [String] {
    used.map { sources[$0] }.flatMap { source in
      source.servers.indices.filter { source.takers[$0] }.map { source.servers[$0].name }
    }
  }

  /// The three-bit tag that identifies a service in the state. Services may share a tag. If code inspects one of them,
  /// the search then keeps the late requests of both.
  private func mark(of source: Int) -> UInt8 { UInt8(source % 7 + 1) }

  var knowledge: [UInt64] {
    get { kinds.flatMap { [UInt64($0.source)] + $0.bodies[0].map { UInt64($0) } } }
    set {
      kinds = []
      var words = newValue[...]
      while let source = words.popFirst().map({ Int(clamping: $0) }), source < sources.count,
        words.count >= sources[source].body.size
      {
        let body = words.prefix(sources[source].body.size).map { UInt8(truncatingIfNeeded: $0) }
        words.removeFirst(body.count)
        if let kind = kind(of: body, source) { kinds.append(kind) }
      }
    }
  }

  func learn(from fault: EvaluationError) -> Bool {
    let before = kinds
    switch ErasedRead(fault) {
    case .request(let kind)? where kinds.indices.contains(kind): kinds.remove(at: kind)
    case .service(let seen)?: kinds.removeAll { mark(of: $0.source) == seen }
    default: break
    }
    return kinds != before
  }

  // MARK: Choosing

  func choose(in system: TransitionSystem) {
    kinds = []
    let eligible = sources.indices.filter { isEligible(sources[$0], in: system) }
    guard !eligible.isEmpty, !system.failsToRefineAtOnce else { return }
    SideBudget.current.run(.preparation, atMost: .seconds(20)) { choose(among: eligible, in: system, until: $0) }
  }

  private func choose(among eligible: [Int], in system: TransitionSystem, until limit: EvaluationLimit) {
    let states = PlainWalk.sample(of: system, walks: 16, steps: 100, until: limit)
    var room = Self.maxProbes
    for source in eligible {
      let list = sources[source].list
      var late: [[UInt8]] = []
      for state in states {
        state.withUnsafeBytes { bytes in
          for index in 0..<list.count(in: bytes.baseAddress!) {
            let request = list.request(index, in: bytes.baseAddress!)
            guard request[list.marks] & RequestList.lateMark != 0 else { continue }
            late.append(Array(UnsafeBufferPointer(start: request, count: list.bodySize)))
          }
        }
      }

      sources[source].takers.update(repeating: false, count: sources[source].servers.count)
      var tried: [Kind] = []
      for case let kind? in late.withoutRepetitions.map({ kind(of: $0, source) }) where !tried.contains(kind) {
        tried.append(kind)
        let cost = kind.bodies.count * sources[source].addresses
        guard cost <= room, !limit.isReached else { continue }
        let isInert = test(of: [kind], in: system)
        guard unlessFailing({ states.allSatisfy { state in evaluating { isInert(state) } } }) == true else { continue }
        kinds.append(kind)
        room -= cost
      }
    }
  }

  private func isEligible(_ source: Source, in system: TransitionSystem) -> Bool {
    let transports = source.service.transports
    let keepsOrder = transports.contains(where: \.isFIFO)
    // Do not drop requests that could stay in flight forever. They keep a step enabled, so dropping them could create a
    // false deadlock.
    if transports.contains(where: \.isGrowing) || keepsOrder && source.service.table.areSeveral { return false }
    // A fault that involves a late request can use up the fault budget, and so lead to a deadlock.
    var faults = source.servers.filter(\.isAlwaysFault).compactMap(\.fault)
    if source.service.hasStaleReads == false { faults.removeAll { $0 == .staleRead } }
    if transports.contains(where: \.loses) { faults.append(.loss) }
    if transports.contains(where: \.duplicates) { faults.append(.duplication) }
    if keepsOrder { faults.append(.delay) }
    guard let limits = system.faultLimits else { return true }
    return faults.allSatisfy { !limits.budget.allows($0) || limits.allowsAnyNumber(of: $0) }
  }

  private func kind(of body: [UInt8], _ source: Int) -> Kind? {
    guard let parts = RenamedByte.all(of: sources[source].body, in: body[...]), !parts.contains(where: \.isCounter),
      let bodies = RenamedByte.variants(of: body, parts, atMost: Self.maxProbes)
    else { return nil }
    return Kind(source: source, bodies: bodies)
  }

  private func test(of kinds: [Kind], in system: TransitionSystem) -> (UnsafeRawPointer) ->
    Bool
  {
    var probes: [InertnessTest.Probe] = []
    for (index, kind) in kinds.enumerated() {
      let source = sources[kind.source]
      let servers = UnsafeBufferPointer(
        lasting: source.servers.enumerated().map {
          InertnessTest.Server(
            expand: Closure(of: $1.expand), isFault: $1.isAlwaysFault, hasTaken: source.takers + $0)
        })

      for body in kind.bodies {
        for address in 0..<source.addresses {
          var request = body + [UInt8](repeating: 0, count: source.list.stride - body.count)
          request[body.count] = UInt8(address)
          request[source.list.marks] = RequestList.lateMark
          probes.append(
            .init(
              kind: index, request: .init(lasting: request), list: source.list, servers: servers,
              keepsOrder: source.service.transports.contains(where: \.isFIFO), target: address,
              down: source.service.declaration.isMethod ? source.service.table.down : nil))
        }
      }
    }

    return sources[0].service.declaration.invariant(.passRetained(InertnessTest(probes, in: system)))
  }

  // MARK: Dropping

  func applied(to system: TransitionSystem) -> TransitionSystem {
    for (index, source) in sources.enumerated() {
      let bodies = kinds.filter { $0.source == index }.flatMap(\.bodies)
      source.service.table.inert?.pointee = InertRequests(
        list: source.list, bodies: .init(lasting: Array(bodies.joined())),
        mask: .init(lasting: Packing.significantBits(source.body).withUnsafeBytes { Array($0) }), count: bodies.count)
    }
    var reduced = system
    reduced.setLayout(withMarks(system.layout), initialStates: system.initialStates.map(image))
    reduced.ownLayout = system.ownLayout.map(withMarks)
    reduced.properties.append(
      PropertyTable(
        name: Self.testName, location: sources[0].service.declaration.loss.location,
        predicate: .always(test(of: kinds, in: reduced))))
    return reduced
  }

  func image(of state: [UInt64]) -> [UInt64] {
    state.changed { state in
      for source in used {
        state.assumingMemoryBound(to: UInt8.self)[sources[source].list.transport] |=
          mark(of: source) << InertRequests.markShift
        if let table = sources[source].service.table.inert { InertRequests.drop(table, in: state) }
      }
    }
  }

  private func withMarks(_ layout: Layout) -> Layout { layout.withMarks(inNetwork: 0, of: fields) }
}

extension Layout {
  /// A copy of the layout in which the transports of these services have room for a tag. `index` is 0 for the request
  /// network and 1 for the reply network.
  func withMarks(inNetwork index: Int, of fields: [String]) -> Layout {
    changingFeatures { part, field in
      guard part.feature == .service, fields.contains(field), case .record(var networks) = part.kind else { return }
      networks[index].layout.widenTransport()
      part.kind = .record(networks)
    }
  }

  private mutating func widenTransport() {
    guard case .hidden(var hidden, var shown) = kind else { return }

    // A method's reply network may be nested in another `.hidden` layout, so recurse until the message list is reached.
    if case .list = shown.layout.kind {
      hidden.layout.kind = .ordinal((0...255).map { .integer($0) })
    } else {
      shown.layout.widenTransport()
    }
    kind = .hidden(hidden, behind: shown)
  }
}
