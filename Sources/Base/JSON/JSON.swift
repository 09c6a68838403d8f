/// A JSON value. Objects keep the order of their members, so that reports read the same every time. Foundation's
/// parsers lose that order.
package indirect enum JSON: Equatable, Sendable {
  case null
  case boolean(Bool)
  case integer(Int)
  case number(Double)
  case string(String)
  case array([JSON])
  case object([Member])

  package struct Member: Equatable, Sendable {
    package var key: String
    package var value: JSON
    package init(key: String, value: JSON) {
      self.key = key
      self.value = value
    }
  }

  package static func object(_ members: KeyValuePairs<String, JSON>) -> JSON {
    .object(members.map { Member(key: $0.key, value: $0.value) })
  }
}

extension JSON: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral {
  package init(stringLiteral value: String) { self = .string(value) }
  package init(integerLiteral value: Int) { self = .integer(value) }
  package init(booleanLiteral value: Bool) { self = .boolean(value) }
}

// These initialisers turn nil into `null`.
extension JSON {
  package init(_ value: Int?) { self = if let value { .integer(value) } else { .null } }
  package init(_ value: String?) { self = if let value { .string(value) } else { .null } }
  package init(_ value: Bool?) { self = if let value { .boolean(value) } else { .null } }
}

// MARK: Reading

extension JSON {
  package subscript(key: String) -> JSON {
    guard case .object(let members) = self else { return .null }
    return members.first { $0.key == key }?.value ?? .null
  }

  package var string: String? { if case .string(let value) = self { value } else { nil } }
  package var integer: Int? { if case .integer(let value) = self { value } else { nil } }
  package var boolean: Bool? { if case .boolean(let value) = self { value } else { nil } }
  package var array: [JSON] { if case .array(let values) = self { values } else { [] } }
  package var members: [Member] { if case .object(let members) = self { members } else { [] } }
  package var isNull: Bool { self == .null }
  package var number: Double? {
    switch self {
    case .number(let value): value
    case .integer(let value): Double(value)
    default: nil
    }
  }
}

// MARK: Changing

extension JSON {
  package func replacing(_ key: String, by value: JSON) -> JSON {
    .object(members.map { $0.key == key ? JSON.Member(key: key, value: value) : $0 })
  }

  package func without(_ key: String) -> JSON { .object(members.filter { $0.key != key }) }

  /// Returns a copy of this object with a member appended.
  package func with(_ key: String, _ value: JSON) -> JSON {
    .object(members + [Member(key: key, value: value)])
  }
}
