// Explains why a property is false at the end of an execution, or why nothing can happen there.
//
// The reasons are found by experiment. Each part of the last state is set in turn to the values that it had earlier, or
// that its neighbours in a map had. A part is decisive if changing it alone changes the result. (These are
// counterfactuals, as in Beer, Ben-David, Chockler, Orni and Trefler, "Explaining Counterexamples Using Causality",
// 2009.)
extension Trace {
  /// Adds explanations such as `because phase[rm0] = aborted and phase[rm1] = committed`, where a different value in
  /// any one of these parts would make the property true. For a deadlock, says what would enable each action. An
  /// explanation that applies to several properties is given once.
  ///
  /// - Complexity: Each property is evaluated once for each part and alternative value, up to a fixed budget.
  ///
  /// - Parameter names: The names of the properties that the execution violates, or `deadlock`.
  package mutating func addReasons(against names: [String], of system: TransitionSystem) {
    guard !names.isEmpty, steps.last?.state != nil else { return }
    var states: [[UInt64]] = []
    // The replay can trap, because a ghost field that the search erased can overflow.
    ignoringTraps { [path] in states = system.growingStates(path) ?? (try? path.states(in: system)) ?? [] }
    guard !states.isEmpty else { return }
    irrelevantFields = fields(irrelevantTo: names, of: system, states)
    reasons = (reasons + names.flatMap { reasons(against: $0, of: system, states) }).withoutRepetitions
  }

  private func reasons(against name: String, of system: TransitionSystem, _ states: [[UInt64]]) -> [String] {
    let property = system.properties.first { $0.name == name }
    if case .temporal(let temporal)? = property?.predicate, let loop {
      return reasons(against: temporal, named: name, Lasso(states, loop: loop), system)
    }
    guard loop == nil, property?.refinement == nil, let last = states.last else { return [] }
    switch property?.writtenPredicate ?? property?.predicate {
    case .always(let holds):
      let trial = Counterfactuals(system, of: last, among: states)
      defer { trial.end() }
      let parts = trial.decisiveParts { holds($0) }
      return because(trial.texts(of: parts, against: name) { holds($0) }?.texts ?? [], isOver: false)
    case .step(let holds): return states.count > 1 ? reasons(against: holds, states, system) : []
    case .sometimes, .possible, .temporal: return []
    // A deadlock has no declared property.
    case nil:
      let trial = Counterfactuals(system, of: last, among: states)
      defer { trial.end() }
      return trial.wouldHappen()
    }
  }

  private func reasons(
    against holds: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool, _ states: [[UInt64]],
    _ system: TransitionSystem
  ) -> [String] {
    let before = states[states.count - 2]
    let after = states[states.count - 1]
    if before == after { return [] }
    let earlier = Counterfactuals(system, of: before, among: states)
    let first = earlier.decisiveParts { holds($0, after) }
    var earlierPaths: [Int: [String]] = [:]
    for part in first { earlierPaths[part] = earlier.decisivePaths(of: part) { holds($0, after) } }
    earlier.end()
    let later = Counterfactuals(system, of: after, among: states)
    defer { later.end() }
    let second = later.decisiveParts { holds(before, $0) }
    let parts = Set(first + second).sorted()
    let isOver = earlier.isOver || later.isOver
    let texts = parts.map { part in
      let paths = later.decisivePaths(of: part) { holds(before, $0) }
      return later.text(of: part, since: before, decisive: paths.isEmpty ? earlierPaths[part] ?? [] : paths)
    }
    return because(texts, isOver: isOver)
  }

  /// The maximum number of state parts in a reason. A reason with more is too long to help, and is left out.
  static let maxParts = 6

  func because(_ texts: [String], isOver: Bool) -> [String] {
    texts.isEmpty || isOver || texts.count > Self.maxParts ? [] : ["because \(texts.joined(separator: " and "))"]
  }
}
