// Why a property is false at the end of an execution, or why nothing can happen there.
//
// Found by trying: each part of the last state gets in turn the values that it had on the way, or its neighbours in a map had. Those
// decide with which, alone, it would be otherwise (counterfactuals, as Beer, Ben-David, Chockler, Orni and Trefler, "Explaining
// Counterexamples Using Causality", 2009, look for them).
extension Trace {
  /// Adds lines that say so: `because phase[rm0] = aborted and phase[rm1] = committed`, where each of these parts alone would make
  /// the property true by another value; of a deadlock, what would let each action happen. What is to be said of several properties
  /// is said once.
  ///
  /// Complexity: as many evaluations of each property as there are parts and different values, 10,000 at most.
  ///
  /// - Parameter names: What the execution violates: properties, or `deadlock`.
  package mutating func addReasons(against names: [String], of system: TransitionSystem) {
    guard !names.isEmpty, steps.last?.state != nil else { return }
    var states: [[UInt64]] = []
    // A ghost field that the search has left out can overflow on the way.
    ignoringTraps { [path] in states = system.growingStates(path) ?? (try? path.states(in: system)) ?? [] }
    guard !states.isEmpty else { return }
    irrelevantFields = fields(irrelevantTo: names, of: system, states)
    reasons = (reasons + names.flatMap { reasons(against: $0, of: system, states) }).withoutRepetitions
  }

  private func reasons(against name: String, of system: TransitionSystem, _ states: [[UInt64]]) -> [String] {
    let property = system.properties.first { $0.name == name }
    guard loop == nil, property?.refinement == nil, let last = states.last else { return [] }
    switch property?.writtenPredicate ?? property?.predicate {
    case .always(let holds):
      let trial = Counterfactuals(system, of: last, among: states)
      defer { trial.end() }
      return because(
        trial.decisiveParts { holds($0) }.map { trial.text(of: $0, against: name) { holds($0) } }, isOver: trial.isOver)
    case .step(let holds): return states.count > 1 ? reasons(against: holds, states, system) : []
    case .sometimes, .possible, .temporal: return []
    // The deadlock is declared nowhere.
    case nil:
      let trial = Counterfactuals(system, of: last, among: states)
      defer { trial.end() }
      return trial.wouldHappen()
    }
  }

  /// The reasons against a step property, from the states before and after the last step.
  private func reasons(
    against holds: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool, _ states: [[UInt64]],
    _ system: TransitionSystem
  ) -> [String] {
    let (before, after) = (states[states.count - 2], states[states.count - 1])
    if before == after { return [] }
    let earlier = Counterfactuals(system, of: before, among: states)
    let first = earlier.decisiveParts { holds($0, after) }
    earlier.end()
    let later = Counterfactuals(system, of: after, among: states)
    defer { later.end() }
    let second = later.decisiveParts { holds(before, $0) }
    let parts = Set(first + second).sorted()
    return because(parts.map { later.text(of: $0, since: before) }, isOver: earlier.isOver || later.isOver)
  }

  /// A reason with more parts is too long to help, and is left out.
  private static let mostParts = 6

  private func because(_ texts: [String], isOver: Bool) -> [String] {
    texts.isEmpty || isOver || texts.count > Self.mostParts ? [] : ["because \(texts.joined(separator: " and "))"]
  }
}
