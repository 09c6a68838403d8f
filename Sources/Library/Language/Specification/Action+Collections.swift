import DistCheckKernel

// Parameters that range over Swift's collections. These initialisers are disfavoured, so that the library's own
// containers keep using theirs, which are faster.

// MARK: Constant collections

extension Action {
  /// An action with a parameter that ranges over a range or another constant collection: `for: 0..<workers`.
  @inlinable @inline(__always) @_disfavoredOverload
  public init<A: Sequence>(
    _ name: String, for a: A, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when isEnabled: @escaping (borrowing State, A.Element) -> Bool = { _, _ in true },
    then effect: @escaping (inout State, A.Element) -> Void
  ) {
    let a = ConstantChoices(a)
    table = ActionTable(
      name, file, line, fairness, fault, choosing: [a.parameter(period: 1)], instanceCount: { _ in a.count },
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: a.count, isEnabled: { s, k in isEnabled(s.pointee, a[k]) },
          effect: { s, _, k in effect(&s.pointee, a[k]) })
      })
  }

  /// An action with two parameters that range over constant collections.
  @inlinable @inline(__always) @_disfavoredOverload
  public init<A: Sequence, B: Sequence>(
    _ name: String, for a: A, _ b: B, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when isEnabled: @escaping (borrowing State, A.Element, B.Element) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A.Element, B.Element) -> Void
  ) {
    let a = ConstantChoices(a)
    let b = ConstantChoices(b)
    let count = instances(a.count, b.count)

    table = ActionTable(
      name, file, line, fairness, fault, choosing: [a.parameter(period: 1), b.parameter(period: a.count)],
      instanceCount: { _ in count },
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: count,
          isEnabled: { s, k in isEnabled(s.pointee, a[k], b[k / a.count]) },
          effect: { s, _, k in effect(&s.pointee, a[k], b[k / a.count]) })
      })
  }

  /// An action with three parameters that range over constant collections. For a finite type, write `Node.all`.
  @inlinable @inline(__always) @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence>(
    _ name: String, for a: A, _ b: B, _ c: C, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, C.Element) -> Bool = { _, _, _, _ in true },
    then effect: @escaping (inout State, A.Element, B.Element, C.Element) -> Void
  ) {
    let a = ConstantChoices(a)
    let b = ConstantChoices(b)
    let c = ConstantChoices(c)
    let pairs = instances(a.count, b.count)
    let count = instances(pairs, c.count)

    table = ActionTable(
      name, file, line, fairness, fault,
      choosing: [a.parameter(period: 1), b.parameter(period: a.count), c.parameter(period: pairs)],
      instanceCount: { _ in count },
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: count,
          isEnabled: { s, k in isEnabled(s.pointee, a[k], b[k / a.count], c[k / pairs]) },
          effect: { s, _, k in effect(&s.pointee, a[k], b[k / a.count], c[k / pairs]) })
      })
  }

  /// An action with four parameters that range over constant collections.
  @inlinable @inline(__always) @_disfavoredOverload
  public init<A: Sequence, B: Sequence, C: Sequence, D: Sequence>(
    _ name: String, for a: A, _ b: B, _ c: C, _ d: D, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, B.Element, C.Element, D.Element) -> Bool = { _, _, _, _, _ in
      true
    },
    then effect: @escaping (inout State, A.Element, B.Element, C.Element, D.Element) -> Void
  ) {
    let a = ConstantChoices(a)
    let b = ConstantChoices(b)
    let c = ConstantChoices(c)
    let d = ConstantChoices(d)
    let pairs = instances(a.count, b.count)
    let triples = instances(pairs, c.count)
    let count = instances(triples, d.count)

    table = ActionTable(
      name, file, line, fairness, fault,
      choosing: [
        a.parameter(period: 1), b.parameter(period: a.count), c.parameter(period: pairs), d.parameter(period: triples),
      ], instanceCount: { _ in count },
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: count,
          isEnabled: { s, k in isEnabled(s.pointee, a[k], b[k / a.count], c[k / pairs], d[k / triples]) },
          effect: { s, _, k in effect(&s.pointee, a[k], b[k / a.count], c[k / pairs], d[k / triples]) })
      })
  }

  /// An action with a parameter that ranges over a finite type, and one that ranges over a constant collection.
  @inlinable @inline(__always) @_disfavoredOverload
  public init<A: Finite, B: Sequence>(
    _ name: String, for a: A.Type, _ b: B, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when isEnabled: @escaping (borrowing State, A, B.Element) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A, B.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, b, fairness: fairness, fault: fault, file: file, line: line, when: isEnabled, then: effect)
  }

  /// An action with a parameter that ranges over a constant collection, and one that ranges over a finite type.
  @inlinable @inline(__always) @_disfavoredOverload
  public init<A: Sequence, B: Finite>(
    _ name: String, for a: A, _ b: B.Type, fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID,
    line: Int = #line, when isEnabled: @escaping (borrowing State, A.Element, B) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A.Element, B) -> Void
  ) {
    self.init(
      name, for: a, B.inOrder, fairness: fairness, fault: fault, file: file, line: line, when: isEnabled, then: effect)
  }
}

// MARK: Collections in the state

extension Action {
  /// An action with a parameter that ranges over any collection that is in the state, or is computed from it:
  /// `each: \.jobs`, `each: \.jobs.keys` or `each: { s in s.jobs.filter(\.isReady) }`.
  @inlinable @_disfavoredOverload
  public init<Elements: Collection>(
    _ name: String, each elements: @escaping (State) -> Elements, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, Elements.Element) -> Bool = { _, _ in true },
    then effect: @escaping (inout State, Elements.Element) -> Void
  ) {
    table = InstanceLoop<State>.choosing(
      name, file, line, fairness, fault, owners: 1, [], elements: { s, _ in elements(s.pointee) },
      isEnabled: { s, _, choice in isEnabled(s.pointee, choice) },
      effect: { s, _, _, choice in effect(&s.pointee, choice) })
  }

  /// An action with two parameters. The first ranges over a constant collection, and the second over a collection that
  /// depends on the first: `for: 0..<workers, each: { s, w in s.inbox[w] }`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, Elements: Sequence>(
    _ name: String, for a: A, each elements: @escaping (borrowing State, A.Element) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, Elements.Element) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A.Element, Elements.Element) -> Void
  ) {
    let a = ConstantChoices(a)
    table = InstanceLoop<State>.choosing(
      name, file, line, fairness, fault, owners: a.count, [a.parameter(period: 1)],
      elements: { s, owner in elements(s.pointee, a[owner]) },
      isEnabled: { s, owner, choice in isEnabled(s.pointee, a[owner], choice) },
      effect: { s, _, owner, choice in effect(&s.pointee, a[owner], choice) })
  }

  /// An action with two parameters. The first ranges over a finite type, and the second over a Swift collection that
  /// depends on the first.
  @inlinable @_disfavoredOverload
  public init<A: Finite, Elements: Collection>(
    _ name: String, for a: A.Type, each elements: @escaping (borrowing State, A) -> Elements,
    fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, Elements.Element) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, each: elements, fairness: fairness, fault: fault, file: file, line: line, when: isEnabled,
      then: effect)
  }

  /// An action with two parameters. The first ranges over a constant collection, and the second over a collection in
  /// the state: `for: 0..<workers, each: \.jobs`.
  @inlinable @_disfavoredOverload
  public init<A: Sequence, Elements: Sequence>(
    _ name: String, for a: A, each path: KeyPath<State, Elements>, fairness: Fairness = .none, fault: FaultKind? = nil,
    file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A.Element, Elements.Element) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A.Element, Elements.Element) -> Void
  ) {
    let choices = ChoicePath(path)
    self.init(
      name, for: a, each: { s, _ in choices.elements(in: s) }, fairness: fairness, fault: fault, file: file, line: line,
      when: isEnabled, then: effect)
    table.listingOffset = choices.networkOffset
  }

  /// An action with two parameters. The first ranges over a finite type, and the second over a collection in the state.
  @inlinable @_disfavoredOverload
  public init<A: Finite, Elements: Sequence>(
    _ name: String, for a: A.Type, each path: KeyPath<State, Elements>, fairness: Fairness = .none,
    fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
    when isEnabled: @escaping (borrowing State, A, Elements.Element) -> Bool = { _, _, _ in true },
    then effect: @escaping (inout State, A, Elements.Element) -> Void
  ) {
    self.init(
      name, for: A.inOrder, each: path, fairness: fairness, fault: fault, file: file, line: line, when: isEnabled,
      then: effect)
  }
}

/// The elements that a parameter can choose. A bag offers each element once, and a network only what it can deliver.
@inlinable
func choices<Elements: Sequence>(in elements: Elements) -> [Elements.Element] {
  guard let container = elements as? any Choosable else { return Array(elements) }
  return (0..<container.choiceCount).compactMap { index in
    container.choice(at: index).flatMap { $0 as? Elements.Element }
  }
}
