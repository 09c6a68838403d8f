/// A value that has a representation in the JSON that distcheck publishes.
package protocol JSONRepresentable {
  var json: JSON { get }
  init?(json: JSON)
}

/// A value that is represented as a JSON object. The same table of keys is used for both encoding and decoding.
package protocol JSONRecord: JSONRepresentable {
  static var blank: Self { get }
  static var keys: [JSONKey<Self>] { get }
}

extension JSONRecord {
  package var json: JSON { Self.keys.json(of: self) }

  /// Decodes as many keys as possible, and leaves the other properties empty. Public initialisers that cannot fail use
  /// this.
  package init(partial json: JSON) {
    self = .blank
    for key in Self.keys { _ = key.read(&self, json[key.name]) }
  }

  package init?(json: JSON) {
    guard case .object = json else { return nil }
    self = .blank
    for key in Self.keys where !key.read(&self, json[key.name]) { return nil }
  }
}

/// A key of a JSON object, and the property that it stands for. It holds only key paths and constants.
package struct JSONKey<Root>: @unchecked Sendable {
  fileprivate var name: String
  /// Returns the value to write, or nil to omit the key.
  fileprivate var write: (Root) -> JSON?
  fileprivate var read: (inout Root, JSON) -> Bool

  /// A key that is required unless its property is optional. A read-only property is written to JSON, but not read
  /// back.
  package static func key<Value: JSONRepresentable>(_ name: String, _ path: KeyPath<Root, Value>) -> Self {
    let writable = path as? WritableKeyPath<Root, Value>
    // Following a key path is slow, and a trace has many steps. So a stored property is reached by its offset.
    let offset = MemoryLayout<Root>.offset(of: path)
    return Self(name: name) { root in
      guard let offset else { return root[keyPath: path].json }
      return withUnsafeBytes(of: root) { $0.load(fromByteOffset: offset, as: Value.self).json }
    } read: { root, json in
      guard let writable else { return true }
      guard let value = Value(json: json) else { return false }
      if let offset {
        withUnsafeMutableBytes(of: &root) {
          ($0.baseAddress! + offset).assumingMemoryBound(to: Value.self).pointee = value
        }
      } else {
        root[keyPath: writable] = value
      }
      return true
    }
  }

  /// A key that may be null, or missing from reports that an earlier release stored.
  package static func later(_ name: String, _ path: KeyPath<Root, some JSONRepresentable>) -> Self {
    let key = key(name, path)
    return Self(name: name, write: key.write) { $1.isNull || key.read(&$0, $1) }
  }

  /// A key that is written only under a condition; by default, unless its value is null, 0 or an empty array.
  package static func sparse(
    _ name: String, _ path: KeyPath<Root, some JSONRepresentable>, if isWritten: ((Root) -> Bool)? = nil
  ) -> Self {
    let key = later(name, path)
    let empty: [JSON?] = [.null, 0, .array([])]
    func write(_ root: Root) -> JSON? {
      let json = key.write(root)
      return isWritten?(root) ?? !empty.contains(json) ? json : nil
    }
    return Self(name: name, write: write, read: key.read)
  }

  package static func constant(_ name: String, _ value: JSON) -> Self {
    Self(name: name, write: { _ in value }) { $1 == value }
  }
}

extension Array {
  package func json<Root>(of root: Root) -> JSON where Element == JSONKey<Root> {
    var members: [JSON.Member] = []
    members.reserveCapacity(count)
    for key in self { if let value = key.write(root) { members.append(JSON.Member(key: key.name, value: value)) } }
    return .object(members)
  }
}

extension [JSON.Member] {
  package var object: JSON {
    get { .object(self) }
    set { self = newValue.members }
  }
}

/// A type that maps directly to a JSON scalar, such as a number or a string.
package protocol JSONScalar: JSONRepresentable {
  static func value(of json: JSON) -> Self?
}

extension JSONScalar {
  package init?(json: JSON) {
    guard let value = Self.value(of: json) else { return nil }
    self = value
  }
}

extension JSONScalar where Self: RawRepresentable<String> {
  package var json: JSON { .string(rawValue) }
  package static func value(of json: JSON) -> Self? { json.string.flatMap(Self.init) }
}

extension JSON: JSONScalar {
  package var json: JSON { self }
  package static func value(of json: JSON) -> Self? { json }
}

extension Bool: JSONScalar {
  package var json: JSON { .boolean(self) }
  package static func value(of json: JSON) -> Self? { json.boolean }
}

extension Int: JSONScalar {
  package var json: JSON { .integer(self) }
  package static func value(of json: JSON) -> Self? { json.integer }
}

extension UInt64: JSONScalar {
  package var json: JSON { .integer(Int(truncatingIfNeeded: self)) }
  package static func value(of json: JSON) -> Self? { json.integer.map { Self(truncatingIfNeeded: $0) } }
}

extension Double: JSONScalar {
  package var json: JSON { .number(self) }
  package static func value(of json: JSON) -> Self? { json.number }
}

extension String: JSONScalar {
  package var json: JSON { .string(self) }
  package static func value(of json: JSON) -> Self? { json.string }
}

extension Optional: JSONRepresentable, JSONScalar where Wrapped: JSONRepresentable {
  package var json: JSON { self?.json ?? .null }
  package static func value(of json: JSON) -> Self? { json.isNull ? .some(nil) : Wrapped(json: json).map { .some($0) } }
}

extension Array: JSONRepresentable where Element: JSONRepresentable {
  // This avoids `map(\.json)`, because a generic key path is rebuilt on each call. The empty case comes first, because
  // most arrays in a trace step are empty.
  package var json: JSON { isEmpty ? .array([]) : .array(map { $0.json }) }

  package init?(json: JSON) {
    guard case .array(let elements) = json else { return nil }
    self.init()
    for json in elements {
      guard let element = Element(json: json) else { return nil }
      append(element)
    }
  }
}
