import DistCheckKernel

/// The identity of one of `size` things of the same kind, such as acceptors, servers or resource managers.
///
/// Each kind is a separate type, so that an acceptor cannot be mistaken for a proposer:
/// ```swift
/// enum Acceptors {}
/// typealias Acceptor = ID<Acceptors, 3>
/// ```
/// The library declares common kinds such as `Nodes`, `Servers`, `Clients` and `Values`, for which the `typealias` is
/// enough.
///
/// An identity takes one byte. Identities are numbered from 0 to `size - 1`, and a kind can have at most 64. Traces
/// name them `a0`, `a1`, … after the capital letters in the name of their kind, unless the kind is a ``NamedKind``.
/// Identities can only be compared for equality. If a protocol orders its nodes, compare their `index`.
@frozen
public struct ID<Kind, let size: Int>: Finite, Hashable {
  @usableFromInline let raw: UInt8

  /// Creates the identity with the given index. It is an evaluation error if the index is out of range.
  @inlinable
  public init(_ index: Int) {
    if index < 0 || index >= Self.count {
      specificationFailure("there is no identity %; valid indices are 0 to %", index, size - 1)
    }
    raw = UInt8(truncatingIfNeeded: index)  // less than 64
  }

  @inlinable
  public static var count: Int {
    if size < 1 || size > 64 { specificationFailure("an ID type must have 1 to 64 identities, not %", size) }
    return size
  }

  @inlinable
  public init(ordinal: Int) { self.init(ordinal) }

  @inlinable
  public init(uncheckedOrdinal ordinal: Int) { raw = UInt8(truncatingIfNeeded: ordinal) }  // less than 64

  @inlinable
  public static var hasCheckedOrdinals: Bool { true }

  @inlinable
  public var ordinal: Int { Int(raw) }

  /// The number of this identity, counted from 0.
  @inlinable
  public var index: Int { Int(raw) }

  /// The next identity around a ring, wrapping from the last to the first.
  @inlinable
  public var next: Self { Self(uncheckedOrdinal: index + 1 == size ? 0 : index + 1) }

  /// The previous identity around a ring, wrapping from the first to the last.
  @inlinable
  public var previous: Self { Self(uncheckedOrdinal: index == 0 ? size - 1 : index - 1) }

  /// Whether following ``next`` from `start` reaches this identity before `end`. The result is false unless all three
  /// differ.
  @inlinable public func isBetween(_ start: Self, and end: Self) -> Bool {
    start.raw <= end.raw ? start.raw < raw && raw < end.raw : start.raw < raw || raw < end.raw
  }

  /// A set of identities, which takes eight bytes.
  public typealias Set = Subset<Self>

  /// A map with a value for each identity.
  public typealias Map<Value> = DistCheckLanguage.Map<Self, size, Value>
}

extension ID: CustomStringConvertible {
  /// The name that traces use, such as `a2`.
  public var description: String { "\(Self.name)\(index)" }

  /// The prefix of identity names, such as `n` in `n0`.
  static var name: String {
    if let kind = Kind.self as? any NamedKind.Type { return kind.name }
    let word = "\(Kind.self)"
    // A generic name such as `Kind` or `K` makes a meaningless prefix, so show only the number.
    if word == "Kind" || word.count == 1 { return "" }
    let capitals = word.filter(\.isUppercase)
    return capitals.isEmpty ? word : capitals.lowercased()
  }
}

/// A kind of identity that chooses its own prefix in traces. Other identities are named after the capital letters in
/// the name of their kind. If that name is `Kind` or a single letter, they are shown as bare numbers, unless the
/// specification has two such kinds.
/// ```swift
/// enum Requests: NamedKind { static var name: String { "request " } }
/// typealias Request = ID<Requests, 2>  // request 0, request 1
/// ```
public protocol NamedKind {
  /// The prefix of identity names in traces, such as `n` in `n0`.
  static var name: String { get }
}

extension ID: ExpressibleByIntegerLiteral {
  @inlinable
  public init(integerLiteral index: Int) { self.init(index) }
}

extension ID: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    guard (1...64).contains(size) else {
      let advice = size > 64 ? "; for request ids and other values of which there are many, use String or Int" : ""
      throw LayoutError("an ID type must have 1 to 64 identities, not \(size)\(advice)")
    }
    var layout = Layout(
      typeName: "\(Self.self)", size: 1, stride: 1, kind: .ordinal((0..<size).map { .identity(name, $0) }),
      identity: kind)
    if Kind.self != Singles.self { layout.identity?.prefix = name }
    if Kind.self is any DataKind.Type || ["Values", "Keys"].contains("\(Kind.self)") { layout.feature = .data }
    return layout
  }

  @usableFromInline package static var kind: Layout.IdentityKind {
    Layout.IdentityKind(name: "\(Kind.self)", count: size, type: Kind.self)
  }
}

extension ID {
  // Implemented explicitly, because the prover cannot translate a synthesised `==` unless the library is optimised.
  @inlinable
  public static func == (left: Self, right: Self) -> Bool { left.raw == right.raw }
}
