import DistCheckKernel

/// Rewrites the layout of a service or a method, so that its envelopes are packets between its callers and servers.
struct ServiceAddresses {
  private typealias Field = Layout.Field

  /// This name is used if the server has no identity.
  var server = ""
  /// For each port, the name of its role, and the layout of the role's identities unless the role is `Single`.
  var callers: [(name: String, identity: Layout?)] = []
  /// Whether requests need the `endsConnection` flag.
  var marksEnds = false
  /// Nil for a service.
  var method: String?
  /// Whether the method needs to track running `CallAll`s, and requests that multi-step handlers are working on.
  var hasRounds = false
  var hasHandlers = false
  /// The layout of a key, if a store keeps its lease holders in the `handled` bag.
  var leasedKey: Layout?

  /// - Returns: The lists of the requests and of the replies, each with its offset in the service.
  func add(to service: inout Layout) -> [(offset: Int, list: Layout.List)] {
    var fields = service.storedFields
    var lists: [(offset: Int, list: Layout.List)] = []
    for index in 0..<2 {
      guard case .hidden(let transport, var messages) = fields[index].layout.kind,
        case .list(var list) = messages.layout.kind
      else { continue }
      let isRequest = index == 0
      var (body, caller, target) = parts(
        of: list.element, marks: isRequest ? (leasedKey != nil ? 8 : marksEnds ? 4 : 2) : nil)
      // A store's messages already name their operation, so they are not labelled with the method.
      if let method, !["StoreRequest<", "StoreReply<"].contains(where: body.layout.typeName.hasPrefix) {
        body = Self.field(hiding: [], behind: body)
        body.layout.feature = .named(isRequest ? method : "\(method) reply")
      }
      list.element.kind = .packet(from: isRequest ? caller : target, to: isRequest ? target : caller, body: body)
      messages.layout.kind = .list(list)
      fields[index].layout.kind = .hidden(transport, behind: messages)
      lists.append((fields[index].offset + messages.offset, list))
    }

    var bags: [Field] = []
    for (index, isUsed, bodies) in [(2, hasRounds, 2), (3, hasHandlers || leasedKey != nil, RoleTable.maxThreads)]
    where isUsed {
      guard case .list(var list) = fields[index].layout.kind else { continue }
      var (body, caller, target) = parts(of: list.element, marks: index == 3 ? 2 : nil)
      body.layout.kind = Self.numbers(bodies)
      if index == 3, let leasedKey { body.layout = leasedKey }
      list.element.kind = .record([body, target, caller])
      fields[index].layout.kind = .list(list)
      bags.append(fields[index])
    }

    service.kind = .record([fields[0], bags.isEmpty ? fields[1] : Self.field(hiding: bags, behind: fields[1])])
    return lists
  }

  /// - Parameter marks: The number of values that the envelope's flags can take, or nil if it has no flags.
  private func parts(of element: Layout, marks: Int?) -> (body: Field, caller: Field, target: Field) {
    var envelope = element.storedFields
    var target = Field(
      name: "server", offset: 0, layout: Layout(typeName: "server", size: 0, stride: 1, kind: .ordinal([.name(server)]))
    )
    envelope[2].layout.kind = .ordinal(callers.isEmpty ? [.name("")] : callers.map { .name($0.name) })
    envelope[3].layout.kind = Self.numbers(marks ?? 1)

    var connection = Array(envelope[1...(marks == nil ? 2 : 3)])
    if method != nil {
      let targets = envelope[1].layout.storedFields[0].layout
      if targets.identity != Single.kind { target = Field(name: "server", offset: envelope[1].offset, layout: targets) }
      connection[0].offset = envelope[2].offset - 1
      if callers.contains(where: { $0.identity?.identity != callers[0].identity?.identity }) {
        connection[0].layout = callersOfSeveralTypes
        connection.remove(at: 1)
      } else if let identity = callers.first?.identity {
        connection[0].layout = identity
      } else {
        connection.removeFirst()
      }
    } else if connection[0].layout.identity == Single.kind {
      // A role with one instance has no identity to show.
      connection.removeFirst()
    }

    connection[0].name = "caller"
    return (envelope[0], Self.field(hiding: Array(connection.dropFirst()), behind: connection[0]), target)
  }

  /// An identity and the port that follows it, described as an enum with a case for each port. This tells symmetry
  /// reduction the identity's type.
  private var callersOfSeveralTypes: Layout {
    let enumeration = Layout.Enumeration(
      cases: callers.map { .init(name: $0.name, payload: $0.identity) }, isOptional: false,
      tag: { Int($0.load(fromByteOffset: 1, as: UInt8.self)) }, project: { _ in },
      inject: { [callers] address, port in
        if callers[port].identity == nil { address.storeInteger(0, size: 1) }
        (address + 1).storeInteger(port, size: 1)
      })
    var layout = Layout(typeName: "caller", size: 2, stride: 2, kind: .enumeration(enumeration))
    layout.feature = .untagged
    return layout
  }

  static func numbers(_ count: Int) -> Layout.Kind { .ordinal((0..<count).map { .integer($0) }) }

  /// A field that is displayed as `shown`, and also contains hidden fields that follow it in memory.
  private static func field(hiding fields: [Field], behind shown: Field) -> Field {
    let start = shown.offset + shown.layout.size
    let size = (fields.last.map { $0.offset + $0.layout.size } ?? start) - start
    let hidden = Layout(
      typeName: "connection", size: size, stride: size,
      kind: .record(fields.map { Field(name: $0.name, offset: $0.offset - start, layout: $0.layout) }))
    let whole = Layout(
      typeName: shown.layout.typeName, size: shown.layout.size + size, stride: shown.layout.size + size,
      kind: .hidden(
        Field(name: "connection", offset: shown.layout.size, layout: hidden),
        behind: Field(name: shown.name, offset: 0, layout: shown.layout)))
    return Field(name: shown.name, offset: shown.offset, layout: whole)
  }
}
