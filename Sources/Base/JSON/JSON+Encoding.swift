/// Encodes `Encodable` values as JSON. Compiled specifications do not link Foundation, so they cannot use its encoder.
///
/// `UInt` and `UInt64` are written as the `Int` with the same bits. Encoding is linear in the size of the value.
extension JSON {
  package init(encoding value: some Encodable) throws {
    let node = Node()
    try value.encode(to: JSONEncoder(node: node, codingPath: []))
    self = node.json
  }
}

extension JSON: Encodable {
  package func encode(to encoder: any Encoder) throws {
    guard let encoder = encoder as? JSONEncoder else {
      throw EncodingError.invalidValue(
        self, .init(codingPath: encoder.codingPath, debugDescription: "expected a JSON encoder"))
    }
    encoder.node.value = self
  }
}

private final class Node {
  /// The value of a node without children.
  var value: JSON = .null
  private(set) var children: [Node] = []
  /// The key of each child, if the node is an object.
  private var keys: [String] = []

  var json: JSON {
    if children.isEmpty { return value }
    if keys.isEmpty { return .array(children.map(\.json)) }
    return .object(zip(keys, children).map { JSON.Member(key: $0, value: $1.json) })
  }

  func addChild(key: String? = nil) -> Node {
    let child = Node()
    children.append(child)
    if let key { keys.append(key) }
    return child
  }
}

private struct JSONEncoder: Encoder, SingleValueEncodingContainer {
  let node: Node
  let codingPath: [any CodingKey]
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    node.value = .object([])
    return KeyedEncodingContainer(Members(node: node, codingPath: codingPath))
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    node.value = .array([])
    return Elements(node: node, codingPath: codingPath)
  }

  func singleValueContainer() -> any SingleValueEncodingContainer { self }

  func encodeNil() { node.value = .null }
  func encode(_ value: Bool) { node.value = .boolean(value) }
  func encode(_ value: String) { node.value = .string(value) }
  func encode(_ value: Double) { node.value = .number(value) }
  func encode(_ value: Float) { node.value = .number(Double(value)) }
  func encode(_ value: Int) { node.value = .integer(value) }
  func encode(_ value: Int8) { encode(Int(value)) }
  func encode(_ value: Int16) { encode(Int(value)) }
  func encode(_ value: Int32) { encode(Int(value)) }
  func encode(_ value: Int64) { encode(Int(value)) }
  func encode(_ value: UInt) { encode(Int(bitPattern: value)) }
  func encode(_ value: UInt8) { encode(Int(value)) }
  func encode(_ value: UInt16) { encode(Int(value)) }
  func encode(_ value: UInt32) { encode(Int(value)) }
  func encode(_ value: UInt64) { encode(Int(truncatingIfNeeded: value)) }
  func encode<T: Encodable>(_ value: T) throws { try value.encode(to: self) }
}

private struct Members<Key: CodingKey>: KeyedEncodingContainerProtocol {
  let node: Node
  let codingPath: [any CodingKey]

  private func encoder(_ key: Key) -> JSONEncoder {
    JSONEncoder(node: node.addChild(key: key.stringValue), codingPath: codingPath + [key])
  }

  func encodeNil(forKey key: Key) { encoder(key).encodeNil() }
  func encode<T: Encodable>(_ value: T, forKey key: Key) throws { try value.encode(to: encoder(key)) }
  func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type, forKey key: Key
  ) -> KeyedEncodingContainer<Nested> { encoder(key).container(keyedBy: type) }
  func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer { encoder(key).unkeyedContainer() }
  func superEncoder() -> any Encoder { JSONEncoder(node: node.addChild(key: "super"), codingPath: codingPath) }
  func superEncoder(forKey key: Key) -> any Encoder { encoder(key) }
}

private struct Elements: UnkeyedEncodingContainer {
  let node: Node
  let codingPath: [any CodingKey]

  private func next() -> JSONEncoder { JSONEncoder(node: node.addChild(), codingPath: codingPath) }

  var count: Int { node.children.count }
  func encodeNil() { next().encodeNil() }
  func encode<T: Encodable>(_ value: T) throws { try value.encode(to: next()) }
  func nestedContainer<Nested: CodingKey>(keyedBy type: Nested.Type) -> KeyedEncodingContainer<Nested> {
    next().container(keyedBy: type)
  }
  func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { next().unkeyedContainer() }
  func superEncoder() -> any Encoder { next() }
}
