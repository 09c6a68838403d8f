import DistCheckKernel

// `each:` after two or three `for:` parameters. Swift cannot infer a closure's types from a parameter pack, so each
// form needs an initialiser of its own.
//
// If the last `each:` takes a closure, the guard has no default, and the form without a guard calls its last argument
// `effect:`. Otherwise Swift would try the trailing guard of an action with one `each:` fewer as that closure, which
// makes type-checking ten times slower, and the error messages misleading.

// MARK: A closure after each:

extension Action {
  /// An action with two parameters that range over constant collections, and a third that ranges over a collection that
  /// depends on them: `for: 0..<workers, 0..<workers, each: { s, from, to in s.jobs[from] }`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, Elements: Sequence>(
    _ name: String, for a: A, _ b: B, each elements: @escaping (borrowing State, A.Element, B.Element) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, Elements.Element) -> Bool,
    then effect: @escaping (inout State, A.Element, B.Element, Elements.Element) -> Void
  ) {
    table = InstanceLoop<State>.choosing(
      name, file, line, fairness, fault, after: Combinations(a).adding(b),
      elements: { s, o in elements(s.pointee, o.0, o.1) },
      isEnabled: { s, o, x in isEnabled(s.pointee, o.0, o.1, x) },
      effect: { s, o, x in effect(&s.pointee, o.0, o.1, x) })
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, Elements: Sequence>(
    _ name: String, for a: A, _ b: B, each elements: @escaping (borrowing State, A.Element, B.Element) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A.Element, B.Element, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with two parameters that range over finite types, and a third that depends on them.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B.Type, each elements: @escaping (borrowing State, A, B) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B, Elements.Element) -> Bool,
    then effect: @escaping (inout State, A, B, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, B.inOrder, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B.Type, each elements: @escaping (borrowing State, A, B) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A, B, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with parameters that range over a finite type, a constant collection, and a collection that depends on
  /// both.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Sequence, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B, each elements: @escaping (borrowing State, A, B.Element) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B.Element, Elements.Element) -> Bool,
    then effect: @escaping (inout State, A, B.Element, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Sequence, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B, each elements: @escaping (borrowing State, A, B.Element) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A, B.Element, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with parameters that range over a constant collection, a finite type, and a collection that depends on
  /// both.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Finite, Elements: Sequence>(
    _ name: String, for a: A, _ b: B.Type, each elements: @escaping (borrowing State, A.Element, B) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B, Elements.Element) -> Bool,
    then effect: @escaping (inout State, A.Element, B, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, B.inOrder, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Finite, Elements: Sequence>(
    _ name: String, for a: A, _ b: B.Type, each elements: @escaping (borrowing State, A.Element, B) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A.Element, B, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _ in true }, then: effect)
  }

  /// An action with three parameters that range over constant collections, and a fourth that depends on them. For a
  /// finite type among collections, write `Node.all`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, Elements: Sequence>(
    _ name: String, for a: A, _ b: B, _ c: C,
    each elements: @escaping (borrowing State, A.Element, B.Element, C.Element) -> Elements, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, C.Element, Elements.Element) -> Bool,
    then effect: @escaping (inout State, A.Element, B.Element, C.Element, Elements.Element) -> Void
  ) {
    table = InstanceLoop<State>.choosing(
      name, file, line, fairness, fault, after: Combinations(a).adding(b).adding(c),
      elements: { s, o in elements(s.pointee, o.0.0, o.0.1, o.1) },
      isEnabled: { s, o, x in isEnabled(s.pointee, o.0.0, o.0.1, o.1, x) },
      effect: { s, o, x in effect(&s.pointee, o.0.0, o.0.1, o.1, x) })
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, Elements: Sequence>(
    _ name: String, for a: A, _ b: B, _ c: C,
    each elements: @escaping (borrowing State, A.Element, B.Element, C.Element) -> Elements, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A.Element, B.Element, C.Element, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _, _ in true }, then: effect)
  }

  /// An action with three parameters that range over finite types, and a fourth that depends on them.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, C: Finite, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B.Type, _ c: C.Type,
    each elements: @escaping (borrowing State, A, B, C) -> Elements, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B, C, Elements.Element) -> Bool,
    then effect: @escaping (inout State, A, B, C, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, B.inOrder, C.inOrder, each: elements, fairness: fairness, fault: fault, file: file,
      line: line, when: isEnabled, then: effect)
  }

  /// An action without a guard, and with the parameters of the initialiser that also takes `when:`.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, C: Finite, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B.Type, _ c: C.Type,
    each elements: @escaping (borrowing State, A, B, C) -> Elements, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    effect: @escaping (inout State, A, B, C, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { _, _, _, _, _ in true }, then: effect)
  }
}

// MARK: A key path after each:

extension Action {
  /// An action with two parameters that range over constant collections, and a third that ranges over a collection in
  /// the state: `for: 0..<workers, priorities, each: \.jobs`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, Elements: Sequence>(
    _ name: String, for a: A, _ b: B, each path: KeyPath<State, Elements>, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, Elements.Element) -> Bool = { _, _, _, _ in true
    },
    then effect: @escaping (inout State, A.Element, B.Element, Elements.Element) -> Void
  ) {
    let choices = ChoicePath(path)
    self.init(
      name, for: a, b, each: { s, _, _ in choices.elements(in: s) }, fairness: fairness, fault: fault, file: file,
      line: line,
      when: isEnabled, then: effect)
    table.listingOffset = choices.networkOffset
  }

  /// An action with parameters that range over two finite types and a collection in the state.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B.Type, each path: KeyPath<State, Elements>, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B, Elements.Element) -> Bool = { _, _, _, _ in true },
    then effect: @escaping (inout State, A, B, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, B.inOrder, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }

  /// An action with parameters that range over a finite type, a constant collection and a collection in the state.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Sequence, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B, each path: KeyPath<State, Elements>, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B.Element, Elements.Element) -> Bool = { _, _, _, _ in true },
    then effect: @escaping (inout State, A, B.Element, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, b, each: path, fairness: fairness, fault: fault, file: file, line: line, when: isEnabled,
      then: effect)
  }

  /// An action with parameters that range over a constant collection, a finite type and a collection in the state.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Finite, Elements: Sequence>(
    _ name: String, for a: A, _ b: B.Type, each path: KeyPath<State, Elements>, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B, Elements.Element) -> Bool = { _, _, _, _ in true },
    then effect: @escaping (inout State, A.Element, B, Elements.Element) -> Void
  ) {
    self.init(
      name, for: a, B.inOrder, each: path, fairness: fairness, fault: fault, file: file, line: line, when: isEnabled,
      then: effect)
  }

  /// An action with parameters that range over three constant collections and a collection in the state.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, Elements: Sequence>(
    _ name: String, for a: A, _ b: B, _ c: C, each path: KeyPath<State, Elements>, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, C.Element, Elements.Element) -> Bool = {
      _, _, _, _, _ in true
    },
    then effect: @escaping (inout State, A.Element, B.Element, C.Element, Elements.Element) -> Void
  ) {
    let choices = ChoicePath(path)
    self.init(
      name, for: a, b, c, each: { s, _, _, _ in choices.elements(in: s) }, fairness: fairness, fault: fault, file: file,
      line: line, when: isEnabled, then: effect)
    table.listingOffset = choices.networkOffset
  }

  /// An action with parameters that range over three finite types and a collection in the state.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, C: Finite, Elements: Sequence>(
    _ name: String, for a: A.Type, _ b: B.Type, _ c: C.Type, each path: KeyPath<State, Elements>,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, B, C, Elements.Element) -> Bool = { _, _, _, _, _ in true },
    then effect: @escaping (inout State, A, B, C, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, B.inOrder, C.inOrder, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
  }
}
