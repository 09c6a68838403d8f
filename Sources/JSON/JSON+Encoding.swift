/// `Encodable` values as JSON. Compiled specifications do not link Foundation, so they cannot use its encoder.
///
/// `UInt` and `UInt64` are written as the `Int` with the same bits. Encoding is linear in the size of the value.
extension JSON {
  public init(encoding value: some Encodable) throws {
    let node = Node()
    try value.encode(to: JSONEncoder(node: node, codingPath: []))
    self = node.json
  }
}

extension JSON: Encodable {
  public func encode(to encoder: any Encoder) throws {
    guard let encoder = encoder as? JSONEncoder else {
      throw EncodingError.invalidValue(self, .init(codingPath: encoder.codingPath, debugDescription: "not for JSON"))
    }
    encoder.node.content = .value(self)
  }
}

/// A mutable node of the tree that is being encoded.
private final class Node {
  enum Content {
    case value(JSON)
    case object([(key: String, node: Node)])
    case array([Node])
  }

  var content = Content.value(.null)

  var json: JSON {
    switch content {
    case .value(let value): value
    case .object(let members): .object(members.map { JSON.Member(key: $0.key, value: $0.node.json) })
    case .array(let nodes): .array(nodes.map(\.json))
    }
  }

  func add(_ key: String) -> Node {
    let node = Node()
    if case .object(var members) = content {
      content = .value(.null)  // so that the members are not copied
      members.append((key, node))
      content = .object(members)
    } else {
      content = .object([(key, node)])
    }
    return node
  }

  func append() -> Node {
    let node = Node()
    if case .array(var nodes) = content {
      content = .value(.null)
      nodes.append(node)
      content = .array(nodes)
    } else {
      content = .array([node])
    }
    return node
  }

  var count: Int { if case .array(let nodes) = content { nodes.count } else { 0 } }
}

private struct JSONEncoder: Encoder {
  let node: Node
  let codingPath: [any CodingKey]
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    if case .value = node.content { node.content = .object([]) }
    return KeyedEncodingContainer(Members(node: node, codingPath: codingPath))
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    if case .value = node.content { node.content = .array([]) }
    return Elements(node: node, codingPath: codingPath)
  }

  func singleValueContainer() -> any SingleValueEncodingContainer { Single(node: node, codingPath: codingPath) }
}

private struct Single: SingleValueEncodingContainer {
  let node: Node
  let codingPath: [any CodingKey]

  func encodeNil() { node.content = .value(.null) }
  func encode(_ value: Bool) { node.content = .value(.boolean(value)) }
  func encode(_ value: String) { node.content = .value(.string(value)) }
  func encode(_ value: Double) { node.content = .value(.number(value)) }
  func encode(_ value: Float) { node.content = .value(.number(Double(value))) }
  func encode(_ value: Int) { node.content = .value(.integer(value)) }
  func encode(_ value: Int8) { encode(Int(value)) }
  func encode(_ value: Int16) { encode(Int(value)) }
  func encode(_ value: Int32) { encode(Int(value)) }
  func encode(_ value: Int64) { encode(Int(value)) }
  func encode(_ value: UInt) { encode(Int(bitPattern: value)) }
  func encode(_ value: UInt8) { encode(Int(value)) }
  func encode(_ value: UInt16) { encode(Int(value)) }
  func encode(_ value: UInt32) { encode(Int(value)) }
  func encode(_ value: UInt64) { encode(Int(truncatingIfNeeded: value)) }
  func encode<T: Encodable>(_ value: T) throws {
    try value.encode(to: JSONEncoder(node: node, codingPath: codingPath))
  }
}

private struct Members<Key: CodingKey>: KeyedEncodingContainerProtocol {
  let node: Node
  let codingPath: [any CodingKey]

  func encodeNil(forKey key: Key) { node.add(key.stringValue).content = .value(.null) }
  func encode<T: Encodable>(_ value: T, forKey key: Key) throws {
    try Single(node: node.add(key.stringValue), codingPath: codingPath + [key]).encode(value)
  }
  func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type, forKey key: Key
  ) -> KeyedEncodingContainer<Nested> {
    JSONEncoder(node: node.add(key.stringValue), codingPath: codingPath + [key]).container(keyedBy: type)
  }
  func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer {
    JSONEncoder(node: node.add(key.stringValue), codingPath: codingPath + [key]).unkeyedContainer()
  }
  func superEncoder() -> any Encoder { JSONEncoder(node: node.add("super"), codingPath: codingPath) }
  func superEncoder(forKey key: Key) -> any Encoder {
    JSONEncoder(node: node.add(key.stringValue), codingPath: codingPath + [key])
  }
}

private struct Elements: UnkeyedEncodingContainer {
  let node: Node
  let codingPath: [any CodingKey]

  var count: Int { node.count }
  func encodeNil() { node.append().content = .value(.null) }
  func encode<T: Encodable>(_ value: T) throws {
    try Single(node: node.append(), codingPath: codingPath).encode(value)
  }
  func nestedContainer<Nested: CodingKey>(keyedBy type: Nested.Type) -> KeyedEncodingContainer<Nested> {
    JSONEncoder(node: node.append(), codingPath: codingPath).container(keyedBy: type)
  }
  func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer {
    JSONEncoder(node: node.append(), codingPath: codingPath).unkeyedContainer()
  }
  func superEncoder() -> any Encoder { JSONEncoder(node: node.append(), codingPath: codingPath) }
}
