import DistCheckSystem
import Synchronization

/// A struct or an enum that is coded by reflection, in the same form as with derived `Codable`.
///
/// Derived `Codable` generates a key type for each struct and each case, which is slow to compile. With reflection, the
/// compiler cannot check that all members are `Codable`, and a member that is not makes coding throw. The protocol is
/// public only because released types get their coding from it.
public protocol ReflectedCodable: Codable {}

/// A reflected struct whose missing members get their default values.
package protocol DefaultInitializable { init() }

extension ReflectedCodable {
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: Key.self)
    let shape = try CodedShape.of(Self.self)
    var copy = self
    try withUnsafeMutablePointer(to: &copy) { value in
      guard let enumeration = shape.enumeration else { return try shape.members[0].encode(at: value, to: &container) }
      let tag = enumeration.tag(value)
      var payload = container.nestedContainer(keyedBy: Key.self, forKey: Key(stringValue: enumeration.cases[tag].name))
      enumeration.project(value)
      defer { enumeration.inject(value, tag) }
      try shape.members[tag].encode(at: value, to: &payload)
    }
  }

  public init(from decoder: any Decoder) throws {
    let container = try decoder.container(keyedBy: Key.self)
    let shape = try CodedShape.of(Self.self)
    let value = UnsafeMutablePointer<Self>.allocate(capacity: 1)
    defer { value.deallocate() }
    if let enumeration = shape.enumeration {
      let keys = container.allKeys
      guard keys.count == 1, let tag = enumeration.cases.firstIndex(where: { $0.name == keys[0].stringValue }) else {
        throw DecodingError.typeMismatch(Self.self, .init(codingPath: decoder.codingPath, debugDescription: "no case"))
      }
      try shape.members[tag].initialize(at: value, from: container.nestedContainer(keyedBy: Key.self, forKey: keys[0]))
      enumeration.inject(value, tag)
    } else if let defaults = (Self.self as? any DefaultInitializable.Type)?.init() as? Self {
      try withUnsafePointer(to: defaults) { try shape.members[0].initialize(at: value, from: container, defaults: $0) }
    } else {
      try shape.members[0].initialize(at: value, from: container)
    }
    self = value.move()
  }
}

private struct Key: CodingKey {
  var stringValue: String
  var intValue: Int? { nil }

  init(stringValue: String) { self.stringValue = stringValue }
  init?(intValue: Int) { nil }
}

/// The members of a struct, or of each case of an enum. It refers only to metadata, which never changes.
private struct CodedShape: @unchecked Sendable {
  typealias Member = (key: Key, offset: Int, type: any Codable.Type)

  var enumeration: EnumMetadata?
  var members: [[Member]]

  private static let known: Mutex<[ObjectIdentifier: CodedShape]> = Mutex([:])

  static func of(_ type: Any.Type) throws -> CodedShape {
    if let shape = known.withLock({ $0[ObjectIdentifier(type)] }) { return shape }
    let enumeration = MetadataKind(of: type) == .enumeration ? try EnumMetadata(type) : nil
    let cases = try enumeration?.cases.map { _, payload -> [Member] in
      guard let payload else { return [] }
      return try MetadataKind(of: payload) == .tuple ? members(of: payload) : [member("_0", 0, payload)]
    }
    let shape = try CodedShape(enumeration: enumeration, members: cases ?? [members(of: type)])
    known.withLock { $0[ObjectIdentifier(type)] = shape }
    return shape
  }

  private static func members(of type: Any.Type) throws -> [Member] {
    try StoredProperty.all(of: type).enumerated().map {
      try member($1.name.first ?? "." == "." ? "_\($0)" : $1.name, $1.offset, $1.type)
    }
  }

  private static func member(_ name: String, _ offset: Int, _ type: Any.Type) throws -> Member {
    guard let codable = type as? any Codable.Type else {
      throw EncodingError.invalidValue(type, .init(codingPath: [], debugDescription: "\(name) is not Codable"))
    }
    return (Key(stringValue: name), offset, codable)
  }
}

extension [CodedShape.Member] {
  fileprivate func encode(at base: UnsafeRawPointer, to container: inout KeyedEncodingContainer<Key>) throws {
    for (key, offset, type) in self {
      func encode<T: Codable>(_: T.Type) throws {
        let value = base.load(fromByteOffset: offset, as: T.self)
        if case Optional<Any>.none = value as Any { return }
        try container.encode(value, forKey: key)
      }
      try encode(type)
    }
  }

  /// Decodes all members before it stores any, so that an error leaves the memory uninitialised.
  fileprivate func initialize(
    at base: UnsafeMutableRawPointer, from container: KeyedDecodingContainer<Key>, defaults: UnsafeRawPointer? = nil
  ) throws {
    let stores = try map { key, offset, type in
      func decode<T: Codable>(_: T.Type) throws -> () -> Void {
        var fallback: T?
        if !container.contains(key) {
          fallback = defaults?.load(fromByteOffset: offset, as: T.self) ?? (Never?.none as Any as? T)
        }
        let value = try fallback ?? container.decode(T.self, forKey: key)
        return { (base + offset).initializeMemory(as: T.self, to: value) }
      }
      return try decode(type)
    }
    for store in stores { store() }
  }
}
