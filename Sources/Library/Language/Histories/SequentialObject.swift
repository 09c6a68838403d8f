import DistCheckKernel

/// The sequential specification of an object: how it behaves when operations run one at a time.
///
/// ```swift
/// struct Counter: SequentialObject {
///   enum Operation { case increment }
///   var count = Bounded<0, 9>(0)
///   mutating func apply(_ operation: Operation) -> Bounded<0, 9> {
///     count = count.next
///     return count
///   }
/// }
/// ```
public protocol SequentialObject: BitwiseCopyable, Equatable {
  /// The type of the operations that clients can invoke.
  associatedtype Operation: BitwiseCopyable
  /// The type of the values that operations return.
  associatedtype Response: BitwiseCopyable, Equatable

  /// Carries out an operation, and returns the response. Every operation must be possible at any time.
  mutating func apply(_ operation: Operation) -> Response

  /// Further outcomes of the operation in this state, if the object is not deterministic. By default, none.
  func otherOutcomes(of operation: Operation) -> [(object: Self, response: Response)]
}

extension SequentialObject {
  @inlinable @inline(__always)
  public func otherOutcomes(of operation: Operation) -> [(object: Self, response: Response)] { [] }
}

/// A register, whose reads return the value that was written last.
@frozen
public struct Register<Value: BitwiseCopyable & Equatable>: SequentialObject {
  public enum Operation: BitwiseCopyable, Equatable { case read, write(Value) }
  /// A write returns `ok`, and a read returns the value.
  public enum Response: BitwiseCopyable, Equatable {
    case ok, value(Value)

    /// Implemented explicitly, because a synthesised `==` would not be compiled together with the specification.
    @inlinable
    public static func == (left: Self, right: Self) -> Bool {
      switch (left, right) {
      case (.ok, .ok): true
      case (.value(let first), .value(let second)): first == second
      default: false
      }
    }
  }

  public var value: Value

  @inlinable
  public init(_ value: Value) { self.value = value }

  @inlinable
  public mutating func apply(_ operation: Operation) -> Response {
    switch operation {
    case .read: return .value(value)
    case .write(let new):
      value = new
      return .ok
    }
  }
}

/// Traces show only the register's value.
extension Register: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Layout.of(Value.self)
  }
}

// These operators are written by hand, because proofs can see a synthesised `==` only when the library is optimised.

extension Register {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool { left.value == right.value }
}

extension Register.Operation {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    switch (left, right) {
    case (.read, .read): true
    case (.write(let one), .write(let other)): one == other
    default: false
    }
  }
}
