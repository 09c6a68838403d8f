import DistCheckKernel

/// The collections in a state that could hold messages, as far as their types and names reveal it.
///
/// A *field* is a path without indices, such as `nodes.inbox`.
struct StateCollections {
  /// How sure it is that a collection holds messages in flight.
  enum Likelihood: Comparable {
    /// The name is a word such as `queue`.
    case possible
    /// The name or the element type is a word such as `requests`.
    case likely
    /// The elements have addresses.
    case addressed
    /// The name is a word such as `inbox`.
    case named
    case network
  }

  struct Candidate {
    var likelihood: Likelihood
    /// The number of indices that select one collection. It is 2 for `channels[from][to]`.
    var depth: Int
    var element: Layout
    var addresses: MessageAddresses
    var isSet: Bool
  }

  private(set) var candidates: [String: Candidate] = [:]
  /// The top-level fields, without ghosts.
  private(set) var roots: [Layout.Field] = []
  /// The type names of the elements of arrays, dictionaries and maps, if those elements are structs.
  private(set) var structNames: [String: String] = [:]
  /// Whether the state has roles, services or packets, whose types name the participants.
  private(set) var declaresParticipants: Bool = false
  /// Whether there are packets whose addresses are numbers or enums, and not identities.
  private(set) var hasPlainPackets: Bool = false

  init(_ system: TransitionSystem) {
    guard case .record(let fields) = (system.ownLayout ?? system.layout).kind else { return }
    roots = fields.filter { $0.layout.feature != .ghost }
    for root in roots { visit(root.layout, root.name, depth: 0, enclosing: []) }
  }

  private mutating func visit(_ layout: Layout, _ field: String, depth: Int, enclosing: [PooledType]) {
    if layout.feature == .ghost { return }
    if layout.feature == .processes || layout.feature == .service { return declaresParticipants = true }

    if let pooled = layout.pooled {
      guard pooled.isCollection, !enclosing.contains(pooled), let element = pooled.element() else { return }
      if pooled.form != .dictionary { add(field, of: element, depth: depth, isSet: pooled.form == .set) }
      guard pooled.form != .set, let value = pooled.form == .sequence ? element : element.storedFields.last?.layout
      else { return }
      return visit(entry: value, field, depth: depth, enclosing: enclosing + [pooled])
    }

    switch layout.kind {
    case .record(let fields):
      for (index, inner) in fields.enumerated() {
        visit(inner.layout, Value.path(field, inner.name, index), depth: depth, enclosing: enclosing)
      }
    case .hidden(_, let shown): visit(shown.layout, field, depth: depth, enclosing: enclosing)
    case .map(_, let value): visit(entry: value, field, depth: depth, enclosing: enclosing)
    case .list(let list):
      add(
        field, of: list.element, depth: depth, isSet: !list.isOrdered && list.links == nil, isNetwork: list.links != nil
      )
      guard list.links != nil, case .packet(let from, _, _) = list.element.kind else { return }
      declaresParticipants = true
      hasPlainPackets = hasPlainPackets || from.layout.identity == nil
    case .integer, .ordinal, .enumeration, .subset, .packet: break
    }
  }

  private mutating func visit(entry: Layout, _ field: String, depth: Int, enclosing: [PooledType]) {
    if case .record = entry.kind, structNames[field] == nil { structNames[field] = entry.typeName }
    visit(entry, field, depth: depth + 1, enclosing: enclosing)
  }

  /// Records a collection. An inner collection replaces the outer one of the same field.
  private mutating func add(_ field: String, of element: Layout, depth: Int, isSet: Bool, isNetwork: Bool = false) {
    let addresses = MessageAddresses(element)
    let likelihood = isNetwork ? .network : Self.likelihood(of: field, element, addresses, isSet: isSet)
    candidates[field] = likelihood.map {
      Candidate(likelihood: $0, depth: depth, element: element, addresses: addresses, isSet: isSet)
    }
  }

  private static func likelihood(of field: String, _ element: Layout, _ addresses: MessageAddresses, isSet: Bool)
    -> Likelihood?
  {
    let path = field.split(separator: ".").map { NameWords(String($0)) }
    guard let first = path.first, let last = path.last else { return nil }
    let isMessageType = NameWords(element.typeName).head(in: NameWords.messages) != nil
    let isDirected = last.all.count > 1 && last.all.dropLast().contains("to")
    // A set of numbers such as `votedTo` or `links` holds nodes, and a collection inside a node is its own memory.
    if isSet, case .integer = element.kind { return nil }
    if path.count > 1, first.head(in: NameWords.channels) == nil {
      return last.head(in: NameWords.inboxes) != nil || isDirected && isMessageType ? .named : nil
    }

    let isLinks = last.head(in: ["link"]) != nil && isSet && !isMessageType
    if isLinks || last.mentions(["blocked", "cut", "partitioned", "delivered", "received", "seen"]) { return nil }
    if path.count > 1 || last.head(in: NameWords.channels) != nil { return .named }
    if isDirected && (isMessageType || last.word(after: ["to"]).map(NameWords.roles.contains) == true) { return .named }
    if addresses.forms.contains(where: \.hasAddress) { return .addressed }
    if isMessageType || last.head(in: NameWords.messages) != nil { return .likely }
    return last.head(in: NameWords.queues) != nil ? .possible : nil
  }

  func messages(in state: Value) -> [SeenMessage] {
    var found: [SeenMessage] = []
    func visit(_ value: Value, _ field: String, _ indices: [Value]) {
      if let candidate = candidates[field], candidate.depth == indices.count {
        found += value.elements.map { SeenMessage($0, in: field, at: indices, addresses: candidate.addresses) }
      } else if !candidates.keys.contains(where: { field.isEmpty || [field].covers($0) }) {
        return
      } else if case .record(let fields) = value {
        for (index, inner) in fields.enumerated() { visit(inner.value, Value.path(field, inner.name, index), indices) }
      } else {
        for entry in value.indexedEntries ?? [] { visit(entry.value, field, indices + [entry.key]) }
      }
    }
    visit(state, "", [])
    return found
  }
}
