import DistCheckKernel

// The forms of Action+SecondEach.swift and Action+ThirdEach.swift, with binding guards. They need the label `finding:`, because Swift
// would otherwise try each of them for every other action with as many parameters.
extension Action {
  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<First: Sequence, Second: Sequence, Content>(
    _ name: String, each first: @escaping (State) -> First,
    each second: @escaping (borrowing State, First.Element) -> Second, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, First.Element, Second.Element) -> Content?,
    then effect: @escaping (inout State, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<First: Sequence, Second: Sequence, Content>(
    _ name: String, each first: @escaping (State) -> First, each second: KeyPath<State, Second>, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, First.Element, Second.Element) -> Content?,
    then effect: @escaping (inout State, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, First: Sequence, Second: Sequence, Content>(
    _ name: String, for a: A, each first: @escaping (borrowing State, A.Element) -> First,
    each second: @escaping (borrowing State, A.Element, First.Element) -> Second, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, First.Element, Second.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, First: Sequence, Second: Sequence, Content>(
    _ name: String, for a: A.Type, each first: @escaping (borrowing State, A) -> First,
    each second: @escaping (borrowing State, A, First.Element) -> Second, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, First.Element, Second.Element) -> Content?,
    then effect: @escaping (inout State, A, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, First: Sequence, Second: Sequence, Content>(
    _ name: String, for a: A, each first: KeyPath<State, First>,
    each second: @escaping (borrowing State, A.Element, First.Element) -> Second, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, First.Element, Second.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, First: Sequence, Second: Sequence, Content>(
    _ name: String, for a: A.Type, each first: KeyPath<State, First>,
    each second: @escaping (borrowing State, A, First.Element) -> Second, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, First.Element, Second.Element) -> Content?,
    then effect: @escaping (inout State, A, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, First: Sequence, Second: Sequence, Content>(
    _ name: String, for a: A, _ b: B, each first: @escaping (borrowing State, A.Element, B.Element) -> First,
    each second: @escaping (borrowing State, A.Element, B.Element, First.Element) -> Second, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B.Element, First.Element, Second.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B.Element, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r, t in content(s, p, q, r, t) != nil },
      then: { s, p, q, r, t in effect(&s, p, q, r, t, content(s, p, q, r, t)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, First: Sequence, Second: Sequence, Content>(
    _ name: String, for a: A, _ b: B, _ c: C,
    each first: @escaping (borrowing State, A.Element, B.Element, C.Element) -> First,
    each second: @escaping (borrowing State, A.Element, B.Element, C.Element, First.Element) -> Second,
    finding: Content.Type, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line,
    when content:
      @escaping (borrowing State, A.Element, B.Element, C.Element, First.Element, Second.Element) -> Content?,
    then effect:
      @escaping (inout State, A.Element, B.Element, C.Element, First.Element, Second.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, c, each: first, each: second, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r, t, u in content(s, p, q, r, t, u) != nil },
      then: { s, p, q, r, t, u in effect(&s, p, q, r, t, u, content(s, p, q, r, t, u)!) })
  }
}

extension Action {
  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<First: Sequence, Second: Sequence, Third: Sequence, Content>(
    _ name: String, each first: @escaping (State) -> First,
    each second: @escaping (borrowing State, First.Element) -> Second,
    each third: @escaping (borrowing State, First.Element, Second.Element) -> Third, finding: Content.Type,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, First.Element, Second.Element, Third.Element) -> Content?,
    then effect: @escaping (inout State, First.Element, Second.Element, Third.Element, Content) -> Void
  ) {
    self.init(
      name, each: first, each: second, each: third, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }
}
