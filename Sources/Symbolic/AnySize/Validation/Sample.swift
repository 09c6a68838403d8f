import DistCheckJSON

/// The states and steps of the compiled specification at one size, which `SampleTask` writes.
package struct Sample {
  package let sizes: Sizes
  /// Whether a search has explored all states, and found no violation.
  package let holds: Bool
  /// Whether a search has ended without an evaluation error, even if it was incomplete.
  package let isSearched: Bool
  package let json: JSON
  /// The evaluation error that the search has reached, with the replay token of its run.
  package var evaluationError: (message: String, token: String?)?
  /// The notes about this model that every report of a proof includes.
  package var notes: [String] { json["notes"].array.compactMap(\.string) }
  /// Whether the listed model that is most like this one is expected to violate one of its properties.
  package var resemblesFailingModel: Bool { json["resemblesFailingModel"] == true }
  package var acceptsEvaluationErrors: Bool { json["acceptsEvaluationErrors"] == true }

  /// - Parameter holds: Nil if the search has failed.
  package init(_ json: JSON, sizeNames: [String], holds: Bool?) {
    self.holds = holds == true
    isSearched = holds != nil
    sizes = Dictionary(sizeNames.map { ($0, json["constants"][$0].integer ?? 0) }) { $1 }
    self.json = json
  }
}

/// An error that means that the formulas disagree with the compiled code.
package struct Disagreement: Error {
  package let subject: String
}

/// Compares the formulas with a sample of the compiled code's states and steps.
package final class Validation {
  private let system: GenericSystem
  private let sample: Sample
  private let structure: Structure
  private(set) var taken: Set<String> = []
  private let extent: Int
  private var reached: [[Symbol: [[Int]: Int]]] = []
  private var isRefuted: [Term: Bool] = [:]

  /// Returns nil if the sizes are too large for a comparison, or if it is stopped.
  package init?(_ system: GenericSystem, _ sample: Sample, isStopped: () -> Bool) throws {
    self.system = system
    self.sample = sample
    structure = Structure(sample.sizes)
    guard system.allows(sample.sizes) else {
      throw Disagreement(subject: "the formulas reject model sizes that the compiled code accepts")
    }
    extent = Int(min(100_000, structure.extent(of: system.shape, isSparse: true)))
    guard extent < 100_000 else { return nil }

    let initial = sample.json["initial"].array
    let isDone = try withFuel {
      try compare(
        nil, from: nil, to: initial.map { .object(["state": $0]) },
        areAll: sample.json["initialCount"].integer == initial.count)
    }
    guard isDone else { return nil }

    let start = ContinuousClock.now
    for (index, entry) in sample.json["states"].array.enumerated() {
      // Each action that the sample takes is compared at least once.
      let isNew =
        entry["isReached"] == true && entry["steps"].array.contains { !taken.contains($0["action"].string ?? "") }
      guard index < 4 || isNew || .now - start < .seconds(2) else { continue }
      guard !isStopped(), try withFuel({ try compare(entry) }) else { return nil }
    }
  }

  /// Runs a comparison with a work limit, and returns whether it finished within the limit. If not, the computed values
  /// are meaningless, and any disagreement is ignored.
  private func withFuel(_ body: () throws -> Void) throws -> Bool {
    structure.fuel = 3_000_000
    do { try body() } catch is Disagreement where structure.fuel < 0 {}
    return structure.fuel >= 0
  }

  private func load(_ state: JSON) throws {
    structure.functions = [:]
    try structure.assign(state, to: system.state, system.shape)
  }

  /// Whether an invariant is false in a state that was reached.
  package func refutes(_ claim: GenericSystem.Claim) throws -> Bool {
    guard let formula = claim.before else { return false }
    if let known = isRefuted[formula] { return known }
    for state in sample.json["reached"].array.dropFirst(reached.count) {
      try load(state)
      reached.append(structure.functions)
    }
    isRefuted[formula] = try reached.contains { state in
      structure.functions = state
      var holds = true
      return try withFuel { holds = structure.holds(formula) } && !holds
    }
    return isRefuted[formula]!
  }

  private func compare(_ entry: JSON) throws {
    try load(entry["state"])
    for claim in system.claims {
      guard let formula = claim.before, case let real = entry["holds"][claim.name], real != .null else { continue }
      if structure.holds(formula) ? real == false : real == true && structure.holds(claim.isExact) {
        throw Disagreement(subject: "the results differ for \"\(claim.name)\" in \(entry["state"])")
      }
    }

    let steps = Dictionary(grouping: entry["steps"].array) { $0["action"].string ?? "" }
    if entry["isReached"] == true { taken.formUnion(steps.keys) }
    for name in Set(system.transitions.compactMap(\.name) + steps.keys).sorted() {
      try compare(
        name, from: entry["state"], to: steps[name] ?? [], areAll: !system.hasCapacities && entry["isWhole"] == true)
    }
  }

  /// Checks that the formulas allow each step that the compiled code took. If `areAll` is true, `steps` is complete,
  /// and the formulas may allow other steps only where a trap can occur.
  private func compare(_ name: String?, from state: JSON?, to steps: [JSON], areAll: Bool) throws {
    var real: [[Int]: JSON] = [:]
    for step in steps {
      try load(step["state"])
      real[try structure.numbers(of: system.state, system.shape)] = step["holds"]
    }

    var missing = Set(real.keys)
    var disagreement: Disagreement {
      let part = name.map { "the action \($0) in \(state!)" } ?? "the initial states"
      return Disagreement(subject: "the results differ for \(part)")
    }

    try state.map(load)
    for (index, transition) in system.transitions.enumerated()
    where transition.name == name && (name == nil || structure.holds(system.constraint)) {
      try forEachChoice(of: transition) {
        guard structure.holds(transition.isTaken), structure.spend(extent) else { return }
        let next = try structure.numbers(of: transition.next, system.shape)
        guard let holds = real[next] else {
          if areAll, !structure.holds(transition.mayFail), name == nil || !structure.holds(system.constraintMayFail) {
            throw disagreement
          } else {
            return
          }
        }
        missing.remove(next)
        if system.claims.contains(where: { holds[$0.name] == false && structure.holds($0.after[index]) }) {
          throw disagreement
        }
      }
    }

    guard missing.isEmpty else { throw disagreement }
  }

  private func forEachChoice(of transition: Transition, _ body: () throws -> Void) throws {
    let unknowns = transition.unknowns
    func fill(_ slots: ArraySlice<(Symbol, [Int])>) throws {
      guard let (symbol, keys) = slots.first else {
        return try structure.forEachChoice(
          of: unknowns.variables[...], where: unknowns.isCleared & transition.isTaken, body)
      }
      for value in structure.values(of: symbol.sort) where structure.spend(1) {
        structure.functions[symbol, default: [:]][keys] = value
        try fill(slots.dropFirst())
      }
    }
    try fill(unknowns.functions.flatMap { symbol in structure.tuples(of: symbol.arguments).map { (symbol, $0) } }[...])
  }
}
