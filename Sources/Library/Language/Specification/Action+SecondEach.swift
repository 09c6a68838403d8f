import DistCheckKernel

// A second `each:`, whose collection can depend on the element that the first has chosen. Action+EachAfterParameters.swift
// explains why the forms without a guard are separate.
extension Action {
  /// An action with two parameters that range over collections in the state. The second collection can depend on the
  /// first parameter.
  ///
  /// ```swift
  /// Action("Split", each: \.jobs, each: { s, job in 1..<job.size }) { s, job, size in … }
  /// ```
  @inlinable @_disfavoredOverload
  public init<First: Sequence, Second: Sequence>(
    _ name: String, each first: @escaping (State) -> First,
    each second: @escaping (borrowing State, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, First.Element, Second.Element) -> Bool,
    then effect: @escaping (inout State, First.Element, Second.Element) -> Void
  ) {
    table = InstanceLoop<State>.choosingTwice(
      name, file, line, fairness, fault, after: Combinations(),
      first: { s, _ in first(s.pointee) },
      second: { s, _, x in second(s.pointee, x) },
      isEnabled: { s, _, x, y in isEnabled(s.pointee, x, y) },
      effect: { s, _, x, y in effect(&s.pointee, x, y) })
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<First: Sequence, Second: Sequence>(
    _ name: String, each first: @escaping (State) -> First,
    each second: @escaping (borrowing State, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _ in true }, then: effect)
  }

  /// An action with two parameters that range over independent collections in the state:
  /// `each: \.jobs, each: \.idleWorkers`.
  @inlinable @_disfavoredOverload
  public init<First: Sequence, Second: Sequence>(
    _ name: String, each first: @escaping (State) -> First, each second: KeyPath<State, Second>,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, First.Element, Second.Element) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, each: first, each: { s, _ in s[keyPath: second] }, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }

  /// An action with a parameter that ranges over a constant collection, and two more that each depend on the parameters
  /// before them: `for: nodes, each: { s, n in s.peers[n] }, each: { s, n, peer in s.log[peer] }`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, each first: @escaping (borrowing State, A.Element) -> First,
    each second: @escaping (borrowing State, A.Element, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, First.Element, Second.Element) -> Bool,
    then effect: @escaping (inout State, A.Element, First.Element, Second.Element) -> Void
  ) {
    table = InstanceLoop<State>.choosingTwice(
      name, file, line, fairness, fault, after: Combinations(a),
      first: { s, o in first(s.pointee, o) },
      second: { s, o, x in second(s.pointee, o, x) },
      isEnabled: { s, o, x, y in isEnabled(s.pointee, o, x, y) },
      effect: { s, o, x, y in effect(&s.pointee, o, x, y) })
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, each first: @escaping (borrowing State, A.Element) -> First,
    each second: @escaping (borrowing State, A.Element, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A.Element, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with a parameter that ranges over a finite type, and two more that each depend on the parameters before
  /// them.
  @inlinable @_disfavoredOverload
  public init<A: Finite, First: Sequence, Second: Sequence>(
    _ name: String, for a: A.Type, each first: @escaping (borrowing State, A) -> First,
    each second: @escaping (borrowing State, A, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, First.Element, Second.Element) -> Bool,
    then effect: @escaping (inout State, A, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Finite, First: Sequence, Second: Sequence>(
    _ name: String, for a: A.Type, each first: @escaping (borrowing State, A) -> First,
    each second: @escaping (borrowing State, A, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with parameters that range over a constant collection, a collection in the state, and a collection that
  /// depends on both.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, each first: KeyPath<State, First>,
    each second: @escaping (borrowing State, A.Element, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, First.Element, Second.Element) -> Bool,
    then effect: @escaping (inout State, A.Element, First.Element, Second.Element) -> Void
  ) {
    let choices = ChoicePath(first)
    self.init(
      name, for: a, each: { s, _ in choices.elements(in: s) }, each: second, fairness: fairness, fault: fault,
      file: file,
      line: line, when: isEnabled, then: effect)
    table.listingOffset = choices.networkOffset
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, each first: KeyPath<State, First>,
    each second: @escaping (borrowing State, A.Element, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A.Element, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with parameters that range over a finite type, a collection in the state, and a collection that depends
  /// on both.
  @inlinable @_disfavoredOverload
  public init<A: Finite, First: Sequence, Second: Sequence>(
    _ name: String, for a: A.Type, each first: KeyPath<State, First>,
    each second: @escaping (borrowing State, A, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, First.Element, Second.Element) -> Bool,
    then effect: @escaping (inout State, A, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Finite, First: Sequence, Second: Sequence>(
    _ name: String, for a: A.Type, each first: KeyPath<State, First>,
    each second: @escaping (borrowing State, A, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with two parameters that range over constant collections, and two more that each depend on the
  /// parameters before them. For a finite type, write `Node.all`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, _ b: B, each first: @escaping (borrowing State, A.Element, B.Element) -> First,
    each second: @escaping (borrowing State, A.Element, B.Element, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, First.Element, Second.Element) -> Bool,
    then effect: @escaping (inout State, A.Element, B.Element, First.Element, Second.Element) -> Void
  ) {
    table = InstanceLoop<State>.choosingTwice(
      name, file, line, fairness, fault, after: Combinations(a).adding(b),
      first: { s, o in first(s.pointee, o.0, o.1) },
      second: { s, o, x in second(s.pointee, o.0, o.1, x) },
      isEnabled: { s, o, x, y in isEnabled(s.pointee, o.0, o.1, x, y) },
      effect: { s, o, x, y in effect(&s.pointee, o.0, o.1, x, y) })
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, _ b: B, each first: @escaping (borrowing State, A.Element, B.Element) -> First,
    each second: @escaping (borrowing State, A.Element, B.Element, First.Element) -> Second, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A.Element, B.Element, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: a, b, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _, _ in true }, then: effect)
  }

  /// An action with three parameters that range over constant collections, and two more that each depend on the
  /// parameters before them. For a finite type, write `Node.all`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, _ b: B, _ c: C,
    each first: @escaping (borrowing State, A.Element, B.Element, C.Element) -> First,
    each second: @escaping (borrowing State, A.Element, B.Element, C.Element, First.Element) -> Second,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, C.Element, First.Element, Second.Element) -> Bool,
    then effect: @escaping (inout State, A.Element, B.Element, C.Element, First.Element, Second.Element) -> Void
  ) {
    table = InstanceLoop<State>.choosingTwice(
      name, file, line, fairness, fault, after: Combinations(a).adding(b).adding(c),
      first: { s, o in first(s.pointee, o.0.0, o.0.1, o.1) },
      second: { s, o, x in second(s.pointee, o.0.0, o.0.1, o.1, x) },
      isEnabled: { s, o, x, y in isEnabled(s.pointee, o.0.0, o.0.1, o.1, x, y) },
      effect: { s, o, x, y in effect(&s.pointee, o.0.0, o.0.1, o.1, x, y) })
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, First: Sequence, Second: Sequence>(
    _ name: String, for a: A, _ b: B, _ c: C,
    each first: @escaping (borrowing State, A.Element, B.Element, C.Element) -> First,
    each second: @escaping (borrowing State, A.Element, B.Element, C.Element, First.Element) -> Second,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A.Element, B.Element, C.Element, First.Element, Second.Element) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _, _, _ in true }, then: effect)
  }
}
