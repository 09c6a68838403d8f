import DistCheckKernel

/// A member named `link` in a message that does not implement ``NetworkMessage/link``.
///
/// Swift accepts `var link: String` beside the default `var link: Int`, so a network would ignore it. Stored properties
/// show in the layout. Computed ones are known only to the command, which reads the source.
package struct UnusedLink {
  /// The qualified names of the source's types that have a member `link`, and whether it is an `Int` property.
  nonisolated(unsafe) package static var declarations: [String: Bool] = [:]
  /// False while a token is replayed. The token's execution is still possible, and it must stay readable.
  nonisolated(unsafe) package static var isRefused: Bool = true

  /// The type or the case that has the member.
  private let owner: String
  /// Whether the member belongs to the message type itself. Otherwise it is part of a payload, and may be plain data.
  let isOfMessage: Bool

  /// Returns nil if the messages have no such member.
  init?(in message: Layout, _ type: Any.Type?) {
    let isStored = message.storedFields.contains { $0.name == "link" && $0.layout.typeName != "Int" }
    isOfMessage = isStored || type.map { Self.declarations[Self.qualifiedName(of: $0)] == false } ?? false
    guard let owner = isOfMessage ? Self.name(of: message) : Self.owner(inside: message, named: nil, enclosing: [])
    else { return nil }
    self.owner = owner
  }

  var note: String { "the link in \(owner) is not used" }

  var refusal: String {
    "a .fifo network cannot use \(owner).link, because it is not a property of type Int; "
      + "declare `var link: Int { … }` instead, or rename it if it does not decide which messages keep their order"
  }

  /// Looks into the cases of enums and into wrappers, which is where addresses are found too.
  private static func owner(inside layout: Layout, named label: String?, enclosing: [PooledType]) -> String? {
    var payloads: [(name: String, layout: Layout?)] = []
    if let pooled = layout.pooled {
      guard case .cases(let names, _) = pooled.form, !enclosing.contains(pooled) else { return nil }
      payloads = zip(names, pooled.tags).map { ($0, pooled.element(tag: $1)) }
    } else if case .enumeration(let enumeration) = layout.kind {
      payloads = enumeration.cases.map { ($0.name, $0.payload) }
    }

    let own = name(of: layout)
    let isTuple = layout.typeName.hasPrefix("(")
    let fields = layout.storedFields
    if let label {
      if fields.contains(where: { $0.name == "link" }) { return isTuple ? label : own }
      if declarations.keys.contains(where: { $0.split(separator: ".").last == own[...] }) { return own }
    }
    if isTuple || fields.count == 1 { payloads += fields.map { (label ?? own, $0.layout) } }

    for case (let name, let payload?) in payloads {
      let found = owner(inside: payload, named: name, enclosing: enclosing + [layout.pooled].compactMap { $0 })
      if found != nil { return found }
    }
    return nil
  }

  private static func name(of layout: Layout) -> String { String(layout.typeName.prefix { $0 != "<" }) }

  /// The name without the module, generic arguments, and the contexts in parentheses that private types have.
  private static func qualifiedName(of type: Any.Type) -> String {
    var depth = 0
    var name = ""
    for character in String(reflecting: type) {
      if "<(".contains(character) { depth += 1 }
      if depth == 0 { name.append(character) }
      if ">)".contains(character) { depth -= 1 }
    }
    return name.split(separator: ".").dropFirst().joined(separator: ".")
  }
}
