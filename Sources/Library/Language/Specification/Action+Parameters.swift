import DistCheckKernel

// Before the search, `Parameters` checks that an action over finite types has at most 2^32 instances. The products of
// counts in this file therefore cannot overflow.
//
// Every initialiser spells out the closure that expands a state, so that the closure captures the guard and the effect
// directly. With one more function between them and the loop, they would no longer be inlined.

// MARK: Parameters over finite types

extension Action {
  /// An action without parameters.
  @inlinable @inline(__always)
  public init(
    _ name: String, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State) -> Bool = { _ in true },
    then effect: @escaping (inout State) -> Void
  ) {
    table = ActionTable(name, file, line, fairness, fault, .finite()) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: 1, isEnabled: { s, _ in isEnabled(s.pointee) },
        effect: { s, _, _ in effect(&s.pointee) })
    }
  }

  /// An action with a parameter that ranges over a finite type.
  @inlinable @inline(__always)
  public init<A: Finite>(
    _ name: String, for a: A.Type, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when isEnabled: @escaping (borrowing State, A) -> Bool = { _, _ in true },
    then effect: @escaping (inout State, A) -> Void
  ) {
    table = ActionTable(name, file, line, fairness, fault, .finite(A.self)) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: A.count,
        isEnabled: { s, k in isEnabled(s.pointee, A(uncheckedOrdinal: k)) },
        effect: { s, _, k in effect(&s.pointee, A(uncheckedOrdinal: k)) })
    }
  }

  /// An action with two parameters that range over finite types.
  @inlinable @inline(__always)
  public init<A: Finite, B: Finite>(
    _ name: String, for a: A.Type, _ b: B.Type, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A, B) -> Void
  ) {
    table = ActionTable(name, file, line, fairness, fault, .finite(A.self, B.self)) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: A.count &* B.count,
        isEnabled: { s, k in isEnabled(s.pointee, A(uncheckedOrdinal: k % A.count), B(uncheckedOrdinal: k / A.count)) },
        effect: { s, _, k in effect(&s.pointee, A(uncheckedOrdinal: k % A.count), B(uncheckedOrdinal: k / A.count)) })
    }
  }

  /// An action with three parameters that range over finite types.
  @inlinable @inline(__always)
  public init<A: Finite, B: Finite, C: Finite>(
    _ name: String, for a: A.Type, _ b: B.Type, _ c: C.Type, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B, C) -> Bool = { _, _, _, _ in true },
    then effect: @escaping (inout State, A, B, C) -> Void
  ) {
    table = ActionTable(name, file, line, fairness, fault, .finite(A.self, B.self, C.self)) {
      source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: A.count &* B.count &* C.count,
        isEnabled: { s, k in
          isEnabled(
            s.pointee, A(uncheckedOrdinal: k % A.count), B(uncheckedOrdinal: (k / A.count) % B.count),
            C(uncheckedOrdinal: k / (A.count &* B.count)))
        },
        effect: { s, _, k in
          effect(
            &s.pointee, A(uncheckedOrdinal: k % A.count), B(uncheckedOrdinal: (k / A.count) % B.count),
            C(uncheckedOrdinal: k / (A.count &* B.count)))
        })
    }
  }

  /// An action with four parameters that range over finite types.
  @inlinable @inline(__always)
  public init<A: Finite, B: Finite, C: Finite, D: Finite>(
    _ name: String, for a: A.Type, _ b: B.Type, _ c: C.Type, _ d: D.Type, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B, C, D) -> Bool = { _, _, _, _, _ in true },
    then effect: @escaping (inout State, A, B, C, D) -> Void
  ) {
    table = ActionTable(name, file, line, fairness, fault, .finite(A.self, B.self, C.self, D.self)) {
      source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: A.count &* B.count &* C.count &* D.count,
        isEnabled: { s, k in
          isEnabled(
            s.pointee, A(uncheckedOrdinal: k % A.count), B(uncheckedOrdinal: (k / A.count) % B.count),
            C(uncheckedOrdinal: (k / (A.count &* B.count)) % C.count),
            D(uncheckedOrdinal: k / (A.count &* B.count &* C.count)))
        },
        effect: { s, _, k in
          effect(
            &s.pointee, A(uncheckedOrdinal: k % A.count), B(uncheckedOrdinal: (k / A.count) % B.count),
            C(uncheckedOrdinal: (k / (A.count &* B.count)) % C.count),
            D(uncheckedOrdinal: k / (A.count &* B.count &* C.count)))
        })
    }
  }
}

/// A check before the search rules out an overflow.
@inlinable @inline(__always)
func combinations<each P: Finite>(_ types: repeat (each P).Type) -> Int {
  var product = 1
  for count in repeat (each P).count { product &*= count }
  return product
}

/// It is an evaluation error if the ordinals exceed 32 bits.
@inlinable @inline(__always)
func instances(_ owners: Int, _ slots: Int) -> Int {
  let (product, isTooLarge) = owners.multipliedReportingOverflow(by: slots)
  if isTooLarge || product > maxInstances {
    specificationFailure("the action has % times % instances, but distcheck's limit is 4,294,967,296", owners, slots)
  }
  return product
}

/// Ordinals have 32 bits.
@inlinable @inline(__always)
var maxInstances: Int { 1 << 32 }

/// Extracts the value of the next parameter from an ordinal, and leaves the remaining parameters in `rest`.
@inlinable @inline(__always)
func digit<P: Finite>(_: P.Type, _ rest: inout Int) -> P {
  let digit = rest % P.count
  rest /= P.count
  return P(uncheckedOrdinal: digit)
}

// MARK: Parameters over containers in the state

/// A container in the state whose elements a parameter can range over.
public protocol Choosable {
  associatedtype Choice
  /// The number of slots to choose from.
  var choiceCount: Int { get }
  /// The element in a slot, or nil if the slot offers no choice.
  func choice(at index: Int) -> Choice?

  // The versions of `choiceCount` and `choice(at:)` that an action with `each:` calls. An analysis can seal a network
  // to detect code that reads its messages, and these versions let it tell such an action apart from that code.
  var _instanceCount: Int { get }
  func _argument(of instance: Int) -> Choice?
  static var _isNetwork: Bool { get }
}

extension Choosable {
  @inlinable @inline(__always)
  public var _instanceCount: Int { choiceCount }

  @inlinable @inline(__always)
  public func _argument(of instance: Int) -> Choice? { choice(at: instance) }

  @inlinable
  public static var _isNetwork: Bool { false }
}

/// A stored property of a state, accessed by its offset because a key path is too slow for the search.
@frozen @usableFromInline
struct Part<State, Value> {
  @usableFromInline let offset: Int

  @inlinable @inline(__always)
  init(_ path: KeyPath<State, Value>) {
    guard let offset = MemoryLayout<State>.offset(of: path) else {
      specificationFailure("a key path argument, such as each: or receiving:, must name a stored property of the state")
    }
    self.offset = offset
  }

  @inlinable @inline(__always)
  func of(_ state: UnsafeRawPointer) -> UnsafePointer<Value> {
    (state + offset).assumingMemoryBound(to: Value.self)
  }

  @inlinable @inline(__always)
  func of(_ state: UnsafeMutablePointer<State>) -> UnsafeMutablePointer<Value> {
    (UnsafeMutableRawPointer(state) + offset).assumingMemoryBound(to: Value.self)
  }
}

extension Action {
  /// An action with a parameter that ranges over the elements of a set, bag, queue, log or network in the state, or
  /// over the value of an optional.
  ///
  /// `path` must name a stored property of the state: `\.members`.
  @inlinable @inline(__always)
  public init<Elements: Choosable>(
    _ name: String, each path: KeyPath<State, Elements>, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, Elements.Choice) -> Bool = { _, _ in true },
    then effect: @escaping (inout State, Elements.Choice) -> Void
  ) {
    let part = Part(path)
    let choices = ValueIdentity<Elements.Choice>()
    table = ActionTable(
      name: name, location: SourceLocation(file: file, line: line),
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: instances(1, part.of(source).pointee._instanceCount),
          isEnabled: { s, k in
            guard let choice = part.of(s).pointee._argument(of: k) else { return false }
            return isEnabled(s.pointee, choice)
          },
          effect: { s, old, k in effect(&s.pointee, part.of(old).pointee._argument(of: k)!) })
      },
      instanceCount: { part.of($0).pointee._instanceCount },
      arguments: { [Value(describing: part.of($0).pointee.choice(at: $1)!)] }, fairness: fairness, fault: fault,
      identity: .bytes(parameters: 1, limit: max(8, MemoryLayout<Elements.Choice>.size)) { source, k, _, bytes in
        choices.write(part.of(source).pointee._argument(of: k), to: bytes)
      }, parameterTypes: [Elements.Choice.self])
    if Elements._isNetwork { table.choiceOffset = part.offset }
  }

  /// An action with two parameters. The first ranges over a finite type, and the second over the elements of a
  /// container that depends on the first: `for: Server.self, each: { s, i in s.inbox[i] }`.
  @inlinable @inline(__always)
  public init<A: Finite, Elements: Choosable>(
    _ name: String, for a: A.Type, each elements: @escaping (borrowing State, A) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, Elements.Choice) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A, Elements.Choice) -> Void
  ) {
    let choices = ValueIdentity<Elements.Choice>()

    // The first parameter is the least significant digit of the ordinal. The second is a slot index, whose range is the
    // size of the largest container.
    table = ActionTable(
      name: name, location: SourceLocation(file: file, line: line),
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: instances(A.count, InstanceLoop<State>.maxSlots(source, elements)),
          isEnabled: { s, k in
            let owner = A(uncheckedOrdinal: k % A.count)
            let elements = elements(s.pointee, owner)
            guard k / A.count < elements.choiceCount, let choice = elements.choice(at: k / A.count) else {
              return false
            }
            return isEnabled(s.pointee, owner, choice)
          },
          effect: { s, old, k in
            let owner = A(uncheckedOrdinal: k % A.count)
            effect(&s.pointee, owner, elements(old.pointee, owner).choice(at: k / A.count)!)
          })
      },
      instanceCount: { instances(A.count, InstanceLoop<State>.maxSlots($0, elements)) },
      arguments: { source, k in
        let owner = A(uncheckedOrdinal: k % A.count)
        let elements = elements(source.assumingMemoryBound(to: State.self).pointee, owner)
        return [Value(describing: owner), Value(describing: elements.choice(at: k / A.count)!)]
      },
      fairness: fairness, fault: fault,
      identity: .bytes(parameters: 2, limit: max(8, MemoryLayout<Elements.Choice>.size)) {
        source, k, parameter, bytes in
        let owner = k % A.count
        if parameter == 0 { return write(UInt64(owner), to: bytes) }
        let elements = elements(source.assumingMemoryBound(to: State.self).pointee, A(uncheckedOrdinal: owner))
        guard k / A.count < elements.choiceCount else { return -1 }
        return choices.write(elements.choice(at: k / A.count), to: bytes)
      }, parameterTypes: [A.self, Elements.Choice.self])
  }
}

extension Finite {
  package static func value<P>(_ ordinal: Int, as _: P.Type) -> P { Self(uncheckedOrdinal: ordinal) as! P }

  package static var readOrdinal: (UnsafeRawPointer) -> Int {
    { $0.assumingMemoryBound(to: Self.self).pointee.ordinal }
  }
}

/// Padding and unused payload bytes are cleared. Returns the size of the value.
@inlinable @inline(__always)
func write<T>(_ value: T, to bytes: UnsafeMutableRawPointer) -> Int {
  UnusedBytes.write(value, to: bytes)
  return MemoryLayout<T>.size
}

extension Value {
  /// Describes a value as traces do if its type is finite, and with Swift's own description otherwise.
  @usableFromInline @inline(never)
  init<T>(describing value: T) { self = (try? Layout.of(T.self))?.value(of: value) ?? .name("\(value)") }
}
