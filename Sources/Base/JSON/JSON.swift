/// A JSON value. Objects keep the order of their members, so that reports read the same every time. Foundation's
/// parsers lose that order.
public indirect enum JSON: Equatable, Sendable {
  case null
  case boolean(Bool)
  case integer(Int)
  case number(Double)
  case string(String)
  case array([JSON])
  case object([Member])

  public struct Member: Equatable, Sendable {
    public var key: String
    public var value: JSON
    public init(key: String, value: JSON) {
      self.key = key
      self.value = value
    }
  }

  public static func object(_ members: KeyValuePairs<String, JSON>) -> JSON {
    .object(members.map { Member(key: $0.key, value: $0.value) })
  }
}

extension JSON: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral {
  public init(stringLiteral value: String) { self = .string(value) }
  public init(integerLiteral value: Int) { self = .integer(value) }
  public init(booleanLiteral value: Bool) { self = .boolean(value) }
}

// These initialisers turn nil into `null`.
extension JSON {
  public init(_ value: Int?) { self = if let value { .integer(value) } else { .null } }
  public init(_ value: String?) { self = if let value { .string(value) } else { .null } }
  public init(_ value: Bool?) { self = if let value { .boolean(value) } else { .null } }
}

// MARK: Reading

extension JSON {
  public subscript(key: String) -> JSON {
    guard case .object(let members) = self else { return .null }
    return members.first { $0.key == key }?.value ?? .null
  }

  public var string: String? { if case .string(let value) = self { value } else { nil } }
  public var integer: Int? { if case .integer(let value) = self { value } else { nil } }
  public var boolean: Bool? { if case .boolean(let value) = self { value } else { nil } }
  public var array: [JSON] { if case .array(let values) = self { values } else { [] } }
  public var members: [Member] { if case .object(let members) = self { members } else { [] } }
  public var isNull: Bool { self == .null }
  public var number: Double? {
    switch self {
    case .number(let value): value
    case .integer(let value): Double(value)
    default: nil
    }
  }
}

// MARK: Changing

extension JSON {
  public func replacing(_ key: String, by value: JSON) -> JSON {
    .object(members.map { $0.key == key ? JSON.Member(key: key, value: value) : $0 })
  }

  public func without(_ key: String) -> JSON { .object(members.filter { $0.key != key }) }

  /// Returns a copy of this object with a member appended.
  public func with(_ key: String, _ value: JSON) -> JSON {
    .object(members + [Member(key: key, value: value)])
  }
}
