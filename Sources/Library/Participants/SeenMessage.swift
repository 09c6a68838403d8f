import DistCheckKernel

/// A message in a network, or in a collection that may serve as one.
struct SeenMessage {
  var value: Value
  var channel: String
  /// The indices of the collection within that field, such as 2 for `inbox[2]`.
  var indices: [Value]
  var from: Value?
  var to: Value?
  /// The enum case that says what the message is for. Empty if there is none.
  var caseName: String = ""
  /// The action that sent the message, if nothing else tells requests from replies.
  var origin: String = ""
  /// The number of copies in the collection just before this one is removed.
  var copies: Int = 0
  /// Whether the message is still in flight after the step that receives it.
  var stays: Bool = false

  /// Messages of one kind are assumed to be handled by one kind of participant.
  var kind: String { "\(channel) \(caseName)\(origin)" }
  var place: String { "\(channel)\(indices)" }
  /// A text that all copies of the message share.
  var identifier: String { "\(place) \(value)" }

  init(_ value: Value, in channel: String, at indices: [Value], addresses: MessageAddresses) {
    self.value = value
    self.channel = channel
    self.indices = indices
    var ends = addresses.ends(of: value)
    if ends.from == nil && ends.to == nil {
      // Other labels do not give messages their own order on a network, but they are a hint for a picture.
      let leaves = value.leaves(label: "")
      ends.from = leaves.first { NameWords.senders.contains($0.label) && $0.label != "from" }?.value
      ends.to = leaves.first { NameWords.receivers.contains($0.label) && $0.label != "to" }?.value
    }
    // The ends of an edge in a graph can be compound values, but the ends of a message are not.
    from = ends.from.flatMap { NodeKey($0) == nil ? nil : $0 }
    to = ends.to.flatMap { NodeKey($0) == nil ? nil : $0 }
    caseName = Self.caseName(of: value) ?? ""
  }

  func isAddress(_ label: String, _ value: Value) -> Bool {
    NameWords.senders.contains(label) && value == from || NameWords.receivers.contains(label) && value == to
  }

  func isCopy(of other: SeenMessage) -> Bool {
    value == other.value && channel == other.channel && indices == other.indices
  }

  private static func caseName(of value: Value) -> String? {
    switch value {
    case .name(let name): value == .absent ? nil : name
    case .variant(let name, let payload) where value.standardLiteral == nil:
      if case .variant = payload, let inner = caseName(of: payload) { "\(name) \(inner)" } else { name }
    case .packet(_, _, let body): caseName(of: body)
    case .record(let fields):
      fields.lazy.filter { !NameWords.senders.contains($0.name) && !NameWords.receivers.contains($0.name) }.compactMap {
        caseName(of: $0.value)
      }.first
    default: nil
    }
  }

  /// The text for the message's arrow, without the addresses that the arrow itself shows.
  ///
  /// - Parameter typeName: The name of the message's type, which labels a struct.
  func label(showsSender: Bool, typeName: String) -> String {
    func shortened(_ value: Value) -> Value {
      switch value {
      case .variant(let name, let payload) where value.standardLiteral == nil:
        let rest = shortened(payload)
        return rest == .record([]) ? .name(name) : .variant(name, rest)
      case .record(let fields):
        let rest = fields.filter {
          !isAddress($0.name, $0.value) || showsSender && NameWords.senders.contains($0.name)
        }
        return .record(
          rest.count < fields.count ? rest : fields.map { Value.Field(name: $0.name, value: shortened($0.value)) })
      case .packet(_, _, let body): return body
      default: return value
      }
    }

    let short = shortened(value)
    guard case .record(let fields) = short, !typeName.hasPrefix("(") else { return "\(short)" }
    if fields.count == 1, Self.caseName(of: fields[0].value) != nil, short != value { return "\(fields[0].value)" }
    for field in fields where ["kind", "type", "body"].contains(field.name) {
      // A string in `body` is the content of the message, and not its kind.
      var kind = field.name == "body" ? nil : field.value.asString
      if case .name(let name) = field.value, field.value != .absent { kind = name }
      guard let kind else { continue }
      let rest = fields.filter { $0.name != field.name }
      return rest.isEmpty ? kind : "\(Value.variant(kind, .record(rest)))"
    }
    let name = String(typeName.prefix { $0 != "<" })
    return fields.isEmpty ? name : "\(Value.variant(name, short))"
  }
}

/// A value that can stand for a node: a number, a string, an identity, or an enum case such as `.replica(1)`.
struct NodeKey {
  var text: String
  /// The case that wraps the number.
  var noun: String?
  var isNumber: Bool = false
}

extension NodeKey {
  init?(_ value: Value) {
    guard let key = Self.key(of: value) else { return nil }
    self = key
  }

  private static func key(of value: Value) -> NodeKey? {
    switch value {
    case .integer(let number): NodeKey(text: "\(number)", isNumber: true)
    case .identity: NodeKey(text: "\(value)")
    case .name(let name): value == .absent ? nil : NodeKey(text: name)
    case .record(let fields): fields.count == 1 ? key(of: fields[0].value) : nil
    case .variant(let name, let payload) where value.standardLiteral == nil:
      key(of: payload).map { NodeKey(text: $0.text, noun: name, isNumber: $0.isNumber) }
    default: value.asString.flatMap { $0.isEmpty ? nil : NodeKey(text: $0) }
    }
  }
}
