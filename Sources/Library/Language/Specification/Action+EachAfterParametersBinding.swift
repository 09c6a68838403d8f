import DistCheckKernel

// The forms of Action+EachAfterParameters.swift, with binding guards. They need the label `finding:`, because Swift
// would otherwise try each of them for every other action with as many parameters.
extension Action {
  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A, _ b: B, each elements: @escaping (borrowing State, A.Element, B.Element) -> Elements,
    finding: Content.Type, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when content: @escaping (borrowing State, A.Element, B.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, Elements: Sequence, Content>(
    _ name: String, for a: A.Type, _ b: B.Type, each elements: @escaping (borrowing State, A, B) -> Elements,
    finding: Content.Type, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when content: @escaping (borrowing State, A, B, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, B, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A.Type, _ b: B, each elements: @escaping (borrowing State, A, B.Element) -> Elements,
    finding: Content.Type, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when content: @escaping (borrowing State, A, B.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, B.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Finite, Elements: Sequence, Content>(
    _ name: String, for a: A, _ b: B.Type, each elements: @escaping (borrowing State, A.Element, B) -> Elements,
    finding: Content.Type, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when content: @escaping (borrowing State, A.Element, B, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A, _ b: B, _ c: C,
    each elements: @escaping (borrowing State, A.Element, B.Element, C.Element) -> Elements, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B.Element, C.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B.Element, C.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r, t in content(s, p, q, r, t) != nil },
      then: { s, p, q, r, t in effect(&s, p, q, r, t, content(s, p, q, r, t)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, C: Finite, Elements: Sequence, Content>(
    _ name: String, for a: A.Type, _ b: B.Type, _ c: C.Type,
    each elements: @escaping (borrowing State, A, B, C) -> Elements, finding: Content.Type, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, B, C, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, B, C, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r, t in content(s, p, q, r, t) != nil },
      then: { s, p, q, r, t in effect(&s, p, q, r, t, content(s, p, q, r, t)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A, _ b: B, each path: KeyPath<State, Elements>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, Elements: Sequence, Content>(
    _ name: String, for a: A.Type, _ b: B.Type, each path: KeyPath<State, Elements>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, B, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, B, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A.Type, _ b: B, each path: KeyPath<State, Elements>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, B.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, B.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Finite, Elements: Sequence, Content>(
    _ name: String, for a: A, _ b: B.Type, each path: KeyPath<State, Elements>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A, _ b: B, _ c: C, each path: KeyPath<State, Elements>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B.Element, C.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B.Element, C.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r, t in content(s, p, q, r, t) != nil },
      then: { s, p, q, r, t in effect(&s, p, q, r, t, content(s, p, q, r, t)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Finite, C: Finite, Elements: Sequence, Content>(
    _ name: String, for a: A.Type, _ b: B.Type, _ c: C.Type, each path: KeyPath<State, Elements>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, B, C, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, B, C, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r, t in content(s, p, q, r, t) != nil },
      then: { s, p, q, r, t in effect(&s, p, q, r, t, content(s, p, q, r, t)!) })
  }
}
