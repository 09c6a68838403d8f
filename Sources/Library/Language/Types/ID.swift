import DistCheckKernel

/// The identity of one of `size` things of a kind: an acceptor, a server, a resource manager.
///
/// The kind is a type of its own, so that an acceptor is never taken for a proposer:
/// ```swift
/// enum Acceptors {}
/// typealias Acceptor = ID<Acceptors, 3>
/// ```
/// The library has the usual kinds, such as `Nodes`, `Servers`, `Clients` and `Values`, so their identities take one line.
///
/// Takes one byte. Identities are 0, 1, … `size - 1`, at most 64 of a kind. Traces call them `a0`, `a1`, …, after the
/// capital letters in the name of their kind, or as the kind itself says (``NamedKind``). Identities can only be
/// compared for equality. If a protocol orders its nodes, compare their `index`.
@frozen
public struct ID<Kind, let size: Int>: Finite, Hashable {
  @usableFromInline let raw: UInt8

  /// The identity with a number; an error of the specification when there is none.
  @inlinable @inline(__always)
  public init(_ index: Int) {
    if index < 0 || index >= Self.count {
      specificationFailure("there is no identity %: they are 0 to %", index, size - 1)
    }
    raw = UInt8(truncatingIfNeeded: index)  // less than 64
  }

  @inlinable @inline(__always)
  public static var count: Int {
    if size < 1 || size > 64 { specificationFailure("there can be 1 to 64 identities of a kind, not %", size) }
    return size
  }

  @inlinable @inline(__always)
  public init(ordinal: Int) { self.init(ordinal) }

  @inlinable @inline(__always)
  public init(uncheckedOrdinal ordinal: Int) { raw = UInt8(truncatingIfNeeded: ordinal) }  // less than 64

  @inlinable @inline(__always)
  public static var hasCheckedOrdinals: Bool { true }

  @inlinable @inline(__always)
  public var ordinal: Int { Int(raw) }

  /// Its number, from 0.
  @inlinable @inline(__always)
  public var index: Int { Int(raw) }

  /// The next one around a ring: after the last comes the first.
  @inlinable @inline(__always)
  public var next: Self { Self(uncheckedOrdinal: index + 1 == size ? 0 : index + 1) }

  /// The one before, around a ring.
  @inlinable @inline(__always)
  public var previous: Self { Self(uncheckedOrdinal: index == 0 ? size - 1 : index - 1) }

  /// Whether the way from `start` by ``next`` passes this one before it comes to `end`. False unless all three differ.
  @inlinable public func isBetween(_ start: Self, and end: Self) -> Bool {
    start.raw <= end.raw ? start.raw < raw && raw < end.raw : start.raw < raw || raw < end.raw
  }

  /// A set of identities: eight bytes.
  public typealias Set = Subset<Self>

  /// A value for each identity.
  public typealias Map<Value: BitwiseCopyable> = DistCheckLanguage.Map<Self, size, Value>
}

extension ID: CustomStringConvertible {
  /// As in traces: `a2`.
  public var description: String { "\(Self.name)\(index)" }

  /// The prefix of each identity's number.
  static var name: String {
    if let kind = Kind.self as? any NamedKind.Type { return kind.name }
    let word = "\(Kind.self)"
    // These say nothing; a number says as much.
    if word == "Kind" || word.count == 1 { return "" }
    let capitals = word.filter(\.isUppercase)
    return capitals.isEmpty ? word : capitals.lowercased()
  }
}

/// A kind of identities that says how traces call them. Other identities are called after the capital letters in the
/// name of their kind. If the kind is called `Kind`, or by a single letter, they are bare numbers, unless the
/// specification has two such kinds.
/// ```swift
/// enum Requests: NamedKind { static var name: String { "request " } }
/// typealias Request = ID<Requests, 2>  // request 0, request 1
/// ```
public protocol NamedKind {
  /// The prefix of each identity's number.
  static var name: String { get }
}

extension ID: ExpressibleByIntegerLiteral {
  @inlinable @inline(__always)
  public init(integerLiteral index: Int) { self.init(index) }
}

extension ID: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    guard (1...64).contains(size) else {
      throw LayoutError("there can be 1 to 64 identities of a kind, not \(size)")
    }
    var layout = Layout(
      typeName: "\(Self.self)", size: 1, stride: 1, kind: .ordinal((0..<size).map { .identity(name, $0) }),
      identity: kind)
    if Kind.self != Singles.self { layout.identity?.prefix = name }
    if Kind.self is any DataKind.Type || ["Values", "Keys"].contains("\(Kind.self)") { layout.feature = .data }
    return layout
  }

  /// The kind, as a symmetry knows it.
  @usableFromInline package static var kind: Layout.IdentityKind {
    Layout.IdentityKind(name: "\(Kind.self)", count: size, type: Kind.self)
  }
}

extension ID {
  // Written out, since proofs see a derived `==` only where the library is optimised.
  @inlinable @inline(__always)
  public static func == (left: Self, right: Self) -> Bool { left.raw == right.raw }
}
