import DistCheckRuntime

extension Trace {
  /// The fields that a counterexample can omit: the library's bookkeeping, and fields that never change and do not
  /// affect a violated property.
  ///
  /// Compiled code does not reveal what it reads. So a field counts as read if a different value changes the result of
  /// a predicate in the first or last step, or in any step of a lasso. A field that differs among the initial states is
  /// a choice of this trace, and is always relevant.
  func fields(irrelevantTo names: [String], of system: TransitionSystem, _ states: [[UInt64]]) -> [String] {
    guard system.start == nil else { return [] }
    let bookkeeping = TracePresentation(self).bookkeeping
    let properties = system.properties.filter { names.contains($0.name) }
    // For a deadlock, an evaluation error or a refinement, any field that a guard reads may be relevant.
    guard properties.count == names.count, properties.allSatisfy({ [.always, .step, .temporal].contains($0.kind) })
    else {
      return bookkeeping
    }

    let changed = Set(steps.lazy.flatMap(\.changes).map { Value.field(of: $0.path) })
    let isTemporal = properties.contains { $0.kind == .temporal }
    if isTemporal && states.count > Self.longestTriedLasso { return bookkeeping }

    var unread: Set<String>?
    for index in isTemporal ? Array(states.indices) : [states.count - 1, 0] where unread?.isEmpty != true {
      let trial = Counterfactuals(system, of: states[index], among: states)
      defer { trial.end() }
      let fields = Dictionary(grouping: trial.parts) { Value.field(of: $0.path) }.filter { field, parts in
        unread?.contains(field) ?? true && !bookkeeping.covers(field) && !changed.contains(where: [field].covers)
          && !parts.contains(where: trial.differsInitially)
      }

      let tests = properties.flatMap { Self.tests(of: $0, states[max(0, index - 1)], states[index]) }
      var rest = fields.filter { _, parts in !tests.contains { trial.isAffected($0, by: parts) } }
      for test in tests {
        for part in trial.affectingTogether(test, rest.values.joined().sorted { $0.offset < $1.offset }) {
          rest[Value.field(of: part.path)] = nil
        }
      }
      unread = Set(rest.keys)
      if trial.isOver { return bookkeeping }
    }
    return bookkeeping + (unread ?? []).sorted()
  }

  private static let longestTriedLasso: Int = 64

  private static func tests(of property: PropertyTable, _ before: [UInt64], _ after: [UInt64])
    -> [(UnsafeRawPointer) -> Bool]
  {
    var atoms = property.predicate.atoms
    if case .step(let holds) = property.writtenPredicate ?? property.predicate { atoms = [.step(holds)] }
    return atoms.map { atom in
      switch atom {
      case .state(let holds): return holds
      case .step(let holds):
        // The step does not change the field that is being varied, so vary it in the earlier state too.
        return { state in
          let words = state.assumingMemoryBound(to: UInt64.self)
          let earlier: [UInt64] = before.indices.map { before[$0] ^ after[$0] ^ words[$0] }
          return holds(earlier, state)
        }
      }
    }
  }
}

extension Counterfactuals {
  fileprivate func differsInitially(_ part: Part) -> Bool {
    let first = bytes(of: part, in: initial)
    return system.initialStates.count > 1000 || system.initialStates.contains { bytes(of: part, in: $0) != first }
  }

  /// The parts of the state that affect a predicate only when changed together. They are found by trying random values.
  fileprivate func affectingTogether(_ holds: @escaping (UnsafeRawPointer) -> Bool, _ parts: [Part]) -> [Part] {
    let isTrueNow = isTrue([], holds)
    let samples = parts.map { ($0, $0.layout.samples) }.filter { $1.count > 1 }
    return (0..<(samples.count > 1 ? 32 : 0)).flatMap { (round: Int) -> [Part] in
      var changes: [Replacement] = samples.map { part, values in
        (part, values[Int(hash(UInt64(part.offset * 32 + round + 1)) >> 32) % values.count])
      }
      guard isTrue(changes, holds) != isTrueNow else { return [] }
      for index in changes.indices.reversed() {
        let change = changes.remove(at: index)
        if isTrue(changes, holds) == isTrueNow { changes.append(change) }
      }
      return changes.map(\.part)
    }
  }

  /// The current values of all integer parts with the same size as this part. They are worth trying, because a
  /// specification usually compares a large number with one of these other integers.
  private func integers(like part: Part) -> [[UInt8]] {
    func isInteger(_ other: Part) -> Bool {
      if case .integer = other.layout.kind { other.layout.size == part.layout.size } else { false }
    }
    return isInteger(part) ? parts.filter(isInteger).map { bytes(of: $0, in: own) } : []
  }

  /// Whether a different value in one of the parts, or in all of them, changes a predicate. A part without values to
  /// try is assumed to change it.
  fileprivate func isAffected(_ holds: @escaping (UnsafeRawPointer) -> Bool, by parts: [Part]) -> Bool {
    let isTrueNow = isTrue([], holds)
    return parts.contains { part in
      let own = bytes(of: part, in: own)
      let smaller = (0..<part.layout.elementCount(of: own)).map { part.layout.removing($0, from: own) }
      let values = Set(part.layout.samples + integers(like: part) + part.layout.additions(to: own) + smaller)
        .subtracting([own])
      if values.isEmpty { return part.layout.samples.isEmpty }
      return values.contains { value in
        isTrue([(part, value)], holds) != isTrueNow || isTrue(parts.map { ($0, value) }, holds) != isTrueNow
      }
    }
  }
}
