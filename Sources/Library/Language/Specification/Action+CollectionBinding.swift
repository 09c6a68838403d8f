import DistCheckKernel

// The forms of Action+Collections.swift, with the binding guards that Action+Binding.swift describes.
extension Action {
  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, Content>(
    _ name: String, for a: A, finding: Content.Type = Content.self, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line, when content: @escaping (borrowing State, A.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p in content(s, p) != nil }, then: { s, p in effect(&s, p, content(s, p)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, Content>(
    _ name: String, for a: A, _ b: B, finding: Content.Type = Content.self, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, Content>(
    _ name: String, for a: A, _ b: B, _ c: C, finding: Content.Type = Content.self, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B.Element, C.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, B.Element, C.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, c, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q, r in content(s, p, q, r) != nil },
      then: { s, p, q, r in effect(&s, p, q, r, content(s, p, q, r)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, B: Sequence, Content>(
    _ name: String, for a: A.Type, _ b: B, finding: Content.Type = Content.self, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, B.Element) -> Content?,
    then effect: @escaping (inout State, A, B.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, b, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, B: Finite, Content>(
    _ name: String, for a: A, _ b: B.Type, finding: Content.Type = Content.self, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, B) -> Content?,
    then effect: @escaping (inout State, A.Element, B, Content) -> Void
  ) {
    self.init(
      name, for: a, b, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<Elements: Collection, Content>(
    _ name: String, each elements: @escaping (State) -> Elements, finding: Content.Type = Content.self,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, Elements.Element) -> Content?,
    then effect: @escaping (inout State, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p in content(s, p) != nil }, then: { s, p in effect(&s, p, content(s, p)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A, each elements: @escaping (borrowing State, A.Element) -> Elements,
    finding: Content.Type = Content.self, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when content: @escaping (borrowing State, A.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, Elements: Collection, Content>(
    _ name: String, for a: A.Type, each elements: @escaping (borrowing State, A) -> Elements,
    finding: Content.Type = Content.self, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when content: @escaping (borrowing State, A, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: elements, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, Elements: Sequence, Content>(
    _ name: String, for a: A, each path: KeyPath<State, Elements>, finding: Content.Type = Content.self,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A.Element, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A.Element, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }

  /// The form with the same parameters, for a guard that returns a value for the effect.
  @inlinable @_disfavoredOverload
  public init<A: Finite, Elements: Sequence, Content>(
    _ name: String, for a: A.Type, each path: KeyPath<State, Elements>, finding: Content.Type = Content.self,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when content: @escaping (borrowing State, A, Elements.Element) -> Content?,
    then effect: @escaping (inout State, A, Elements.Element, Content) -> Void
  ) {
    self.init(
      name, for: a, each: path, fairness: fairness, fault: fault, file: file, line: line,
      when: { s, p, q in content(s, p, q) != nil }, then: { s, p, q in effect(&s, p, q, content(s, p, q)!) })
  }
}
