import DistCheckKernel

// Conditional fairness applies only to those instances of an action that satisfy a condition, which may depend on the
// state.
extension Action {
  /// Makes the action fair only while a condition on the state is true. The result behaves like two actions: a fair one
  /// that has this condition in its guard, and an unfair one.
  ///
  /// ```swift
  /// Action("Deliver", fairness: .strong) { s in … } then: { s in … }
  ///   .fair { s in s.isLinkUp }
  /// ```
  /// ``Model/fairness(_:of:)`` replaces both the fairness and the condition.
  ///
  /// - Parameter holds: The condition. It is evaluated when an instance is enabled and changes the state.
  public func fair(where holds: @escaping (borrowing State) -> Bool) -> Action {
    fair(types: []) { state, _ in holds(state.assumingMemoryBound(to: State.self).pointee) }
  }

  /// Restricts the action's fairness to the instances whose first parameter satisfies a condition:
  ///
  /// ```swift
  /// Action("Receive", receiving: \.network, fairness: .strong.each) { s, m in … } then: { s, m in … }
  ///   .fair(for: Message.self) { s, m in m.isAcknowledgement }
  /// ```
  /// `a` is the type of the first parameter, whether that is declared with `for:`, `each:` or `receiving:`.
  public func fair<A>(
    for a: A.Type, where holds: @escaping (borrowing State, A) -> Bool
  ) -> Action {
    let arguments = InstanceArguments(table.identity)
    return fair(types: [a]) { state, k in
      holds(state.assumingMemoryBound(to: State.self).pointee, arguments[0, of: k, in: state])
    }
  }

  /// Restricts the action's fairness to the instances whose first two parameters satisfy a condition.
  public func fair<A, B>(
    for a: A.Type, _ b: B.Type, where holds: @escaping (borrowing State, A, B) -> Bool
  ) -> Action {
    let arguments = InstanceArguments(table.identity)
    return fair(types: [a, b]) { state, k in
      holds(
        state.assumingMemoryBound(to: State.self).pointee, arguments[0, of: k, in: state],
        arguments[1, of: k, in: state])
    }
  }

  /// Restricts the action's fairness to the instances whose first three parameters satisfy a condition.
  public func fair<A, B, C>(
    for a: A.Type, _ b: B.Type, _ c: C.Type, where holds: @escaping (borrowing State, A, B, C) -> Bool
  ) -> Action {
    let arguments = InstanceArguments(table.identity)
    return fair(types: [a, b, c]) { state, k in
      holds(
        state.assumingMemoryBound(to: State.self).pointee, arguments[0, of: k, in: state],
        arguments[1, of: k, in: state], arguments[2, of: k, in: state])
    }
  }

  private func fair(types: [Any.Type], _ holds: @escaping (UnsafeRawPointer, Int) -> Bool) -> Action {
    with { table in
      table.requireParameters(types, for: "fair(for:)")
      table.isFair = { [isFair = table.isFair] state, k in (isFair?(state, k) ?? true) && holds(state, k) }
    }
  }
}

extension ActionTable {
  /// Makes lowering refuse the action. An earlier reason takes precedence.
  mutating func refuse(_ reason: String) { flaw = { [flaw] in flaw() ?? reason } }

  /// Makes lowering refuse the action unless its first parameters have the types that a modifier expects.
  mutating func requireParameters(_ types: [Any.Type], for modifier: String) {
    if let difference = zip(types, parameterTypes).first(where: { $0 != $1 }) {
      refuse("\(modifier) expects a parameter of type \(difference.0), but the parameter has type \(difference.1)")
    }
    if types.count > parameterTypes.count { refuse("\(modifier) lists more parameters than the action has") }
  }
}

/// Recovers the parameter values of an instance from the action's `InstanceIdentity`.
struct InstanceArguments {
  private let identity: InstanceIdentity
  /// The counts are cached, because computing them allocates memory.
  private let counts: [Int]

  init(_ identity: InstanceIdentity) {
    self.identity = identity
    counts = if case .ordinals(_, let counts) = identity { counts() } else { [] }
  }

  subscript<T>(_ parameter: Int, of instance: Int, in state: UnsafeRawPointer) -> T {
    switch identity {
    case .ordinals:
      var rest = instance
      for count in counts[..<parameter] { rest /= count }
      return value(ofOrdinal: rest % counts[parameter])
    case .bytes(_, let limit, let write):
      return withUnsafeTemporaryAllocation(byteCount: max(8, limit), alignment: 16) { bytes in
        guard let bytes = bytes.baseAddress else {
          specificationFailure("cannot read the action's argument, because the instance does not exist")
        }
        _ = write(state, instance, parameter, bytes)
        if T.self is any Finite.Type { return value(ofOrdinal: bytes.load(as: Int.self)) }
        return Handles.occur(in: T.self) ? Images.loadPooled(bytes) : loadImage(bytes)
      }
    }
  }

  private func value<T>(ofOrdinal ordinal: Int) -> T {
    guard let type = T.self as? any Finite.Type, let value = type.init(uncheckedOrdinal: ordinal) as? T else {
      specificationFailure("cannot read the action's argument, because the instance does not exist")
    }
    return value
  }
}
