import DistCheckKernel

/// A type with finitely many values, numbered from 0. You can use it for an action's parameters, a set's elements and a
/// map's keys.
///
/// Identities, bounded integers, `Bool`, subsets and optionals of finite types are finite. An enum without payload is
/// finite if it conforms to ``Enumeration``. A specification can also make a type of its own finite. Before the search,
/// distcheck then checks that every ordinal from 0 to `count - 1` creates a value with that ordinal.
public protocol Finite: BitwiseCopyable, Equatable {
  /// The number of values of this type.
  static var count: Int { get }

  /// Creates the value with the given ordinal. It is an evaluation error if there is no such value.
  ///
  /// - Parameter ordinal: From 0 to `count - 1`.
  init(ordinal: Int)

  /// The number of this value, from 0 to `count - 1`.
  var ordinal: Int { get }

  /// Like ``init(ordinal:)``, but assumes that the ordinal is valid. Only the library should call it.
  init(uncheckedOrdinal ordinal: Int)

  /// Whether the type guarantees that no ordinal is out of range. Only the library's types should implement it.
  static var hasCheckedOrdinals: Bool { get }
}

extension Finite {
  @inlinable
  public init(uncheckedOrdinal ordinal: Int) { self.init(ordinal: ordinal) }

  @inlinable
  public static var hasCheckedOrdinals: Bool { false }

  /// The set of all values. There can be at most 64.
  @inlinable
  public static var all: Subset<Self> { .all }
}

@inlinable
func checkOrdinal(_ ordinal: Int, of count: Int) {
  if ordinal < 0 || ordinal >= count {
    specificationFailure("the ordinal % is out of range; valid ordinals are 0 to %", ordinal, count - 1)
  }
}

/// An enum without payload, as a finite type: `enum Color: Enumeration { case red, green }`.
///
/// Takes one byte, or none if there is only one case. Ordinals follow the order of the declaration.
public protocol Enumeration: Finite, CaseIterable {}

extension Enumeration {
  @inlinable
  public static var count: Int { allCases.count }

  @inlinable
  public init(ordinal: Int) {
    checkOrdinal(ordinal, of: Self.count)
    self.init(uncheckedOrdinal: ordinal)
  }

  @inlinable
  public init(uncheckedOrdinal ordinal: Int) {
    Self.checkSize()
    // An enumeration has at most 256 cases. This avoids `unsafeBitCast`, which crashes Swift 6.3 for an enum of size 0.
    self = withUnsafeBytes(of: UInt8(truncatingIfNeeded: ordinal)) { $0.load(as: Self.self) }
  }

  @inlinable
  public var ordinal: Int {
    Self.checkSize()
    return Int(truncatingIfNeeded: firstWord(self))
  }

  @inlinable
  public static var hasCheckedOrdinals: Bool { true }

  @inlinable
  static func checkSize() {
    if MemoryLayout<Self>.size > 1 {
      specificationFailure("an Enumeration must be an enum with at most 256 cases and no associated values")
    }
  }
}

extension Bool: Finite {
  @inlinable
  public static var count: Int { 2 }
  @inlinable
  public init(ordinal: Int) {
    checkOrdinal(ordinal, of: 2)
    self = ordinal == 1
  }
  @inlinable
  public init(uncheckedOrdinal ordinal: Int) { self = ordinal != 0 }
  @inlinable
  public var ordinal: Int { self ? 1 : 0 }
  @inlinable
  public static var hasCheckedOrdinals: Bool { true }
}

extension Optional: Finite where Wrapped: Finite {
  @inlinable
  public static var count: Int { Wrapped.count + 1 }
  /// Creates the value with the given ordinal. `nil` has ordinal 0, and the wrapped values follow it.
  @inlinable
  public init(ordinal: Int) { self = ordinal == 0 ? nil : Wrapped(ordinal: ordinal - 1) }
  @inlinable
  public init(uncheckedOrdinal ordinal: Int) { self = ordinal == 0 ? nil : Wrapped(uncheckedOrdinal: ordinal - 1) }
  @inlinable
  public var ordinal: Int { map { $0.ordinal + 1 } ?? 0 }
  @inlinable
  public static var hasCheckedOrdinals: Bool { Wrapped.hasCheckedOrdinals }
}

/// Lets a parameter range over an optional in the state, which offers one choice or none: `each: \.pending`.
extension Optional: Choosable {
  @inlinable
  public var choiceCount: Int { 1 }
  @inlinable
  public func choice(at index: Int) -> Wrapped? { self }
}

/// A type that describes how its bytes are to be read. Structs and enums of a specification need not do that: their
/// layout comes from Swift's reflection data.
public protocol LayoutDescribing {
  /// - Throws: `LayoutError` if a part of the type is not finite, or a limit is exceeded.
  static func layout() throws(LayoutError) -> Layout
}

/// The error for a type that cannot be part of a state.
public struct LayoutError: Error, Equatable, CustomStringConvertible {
  /// The path of the offending field, such as `log.entries`. It is empty if the error concerns the type itself.
  public var path: String
  public var reason: String
  /// Whether the type holds a class, a closure or a pointer, which `OpaqueFields` could leave out.
  var isOpaque: Bool

  init(_ reason: String, path: String = "", isOpaque: Bool = false) {
    self.path = path
    self.reason = reason
    self.isOpaque = isOpaque
  }

  public var description: String { path.isEmpty ? reason : "\(path): \(reason)" }

  func inside(_ field: String) -> LayoutError {
    LayoutError(reason, path: path.isEmpty ? field : "\(field).\(path)", isOpaque: isOpaque)
  }
}

extension Finite {
  /// All values as reports show them, in the order of their ordinals.
  package static func values() throws(LayoutError) -> [Value] {
    let layout = try Layout.of(Self.self)
    return (0..<count).map { layout.value(of: Self(uncheckedOrdinal: $0)) }
  }

  /// Describes the type as the keys of a map or the elements of a subset.
  static func domain() throws(LayoutError) -> Layout.Domain {
    try checkOrdinals()
    return Layout.Domain(
      layout: try Layout.of(Self.self), count: count,
      write: { $1.storeBytes(of: Self(uncheckedOrdinal: $0), as: Self.self) },
      ordinal: { $0.loadUnaligned(as: Self.self).ordinal })
  }
}
