import DistCheckJSON

/// The states and steps of the compiled specification at one size, which `SampleTask` writes.
package struct Sample {
  package let sizes: Sizes
  /// Whether a search has explored all states, and found no violation.
  package let holds: Bool
  /// Whether a search has ended without a failure of the specification, complete or not.
  package let isSearched: Bool
  package let json: JSON
  /// The notes about this model that every report of a proof includes.
  package var notes: [String] { json["notes"].array.compactMap(\.string) }

  /// - Parameter holds: Nil if the search has failed.
  package init(_ json: JSON, sizeNames: [String], holds: Bool?) {
    self.holds = holds == true
    isSearched = holds != nil
    (sizes, self.json) = (Dictionary(sizeNames.map { ($0, json["constants"][$0].integer ?? 0) }) { $1 }, json)
  }
}

/// The formulas are not what the compiled code does.
package struct Disagreement: Error {
  package let subject: String
}

/// Compares formulas with a sample.
package final class Validation {
  private let (system, sample, structure): (GenericSystem, Sample, Structure)
  /// The actions that the code takes from a reached state.
  private(set) var taken: Set<String> = []
  private var isRefuted: [Term: Bool] = [:]

  /// Nil if the sizes are too large for a comparison.
  package init?(_ system: GenericSystem, _ sample: Sample, isStopped: () -> Bool) throws {
    (self.system, self.sample, structure) = (system, sample, Structure(sample.sizes))
    guard system.allows(sample.sizes) else { throw Disagreement(subject: "the assumptions") }
    let extent = structure.extent(of: system.shape)
    guard extent < 100_000 else { return nil }
    let work = system.transitions.map { transition in
      slots(of: transition).reduce(extent + structure.cost(of: transition.isTaken)) { $0 * Double($1.values.count) }
    }.reduce(system.claims.compactMap(\.before).map(structure.cost).reduce(0, +), +)
    guard work < 20_000_000 else { return nil }
    let initial = sample.json["initial"].array
    try compare(
      nil, from: nil, to: initial.map { .object(["state": $0]) },
      areAll: sample.json["initialCount"].integer == initial.count)
    let start = ContinuousClock.now
    for (index, entry) in sample.json["states"].array.enumerated() where index < 4 || .now - start < .seconds(2) {
      if isStopped() { return nil }
      try compare(entry)
    }
  }

  private func load(_ state: JSON) throws {
    structure.functions = [:]
    try structure.assign(state, to: system.state, system.shape)
  }

  /// Whether an invariant is false in a state that was reached.
  package func refutes(_ claim: GenericSystem.Claim) throws -> Bool {
    guard let formula = claim.before else { return false }
    if let known = isRefuted[formula] { return known }
    isRefuted[formula] = try sample.json["reached"].array.contains { state in
      try load(state)
      return !structure.holds(formula)
    }
    return isRefuted[formula]!
  }

  private func compare(_ entry: JSON) throws {
    try load(entry["state"])
    for claim in system.claims {
      guard let formula = claim.before, case let real = entry["holds"][claim.name], real != .null else { continue }
      if structure.holds(formula) ? real == false : real == true && structure.holds(claim.isExact) {
        throw Disagreement(subject: "\"\(claim.name)\" in \(entry["state"])")
      }
    }
    let steps = Dictionary(grouping: entry["steps"].array) { $0["action"].string ?? "" }
    if entry["isReached"] == true { taken.formUnion(steps.keys) }
    for name in Set(system.transitions.compactMap(\.name) + steps.keys).sorted() {
      try compare(
        name, from: entry["state"], to: steps[name] ?? [], areAll: !system.hasCapacities && entry["isWhole"] == true)
    }
  }

  /// The formulas must allow each real step. With `areAll`, they may allow other steps only where a trap can occur.
  private func compare(_ name: String?, from state: JSON?, to steps: [JSON], areAll: Bool) throws {
    var real: [[Int]: JSON] = [:]
    for step in steps {
      try load(step["state"])
      real[try structure.numbers(of: system.state, system.shape)] = step["holds"]
    }
    var missing = Set(real.keys)
    var disagreement: Disagreement {
      Disagreement(subject: name.map { "the action \($0) in \(state!)" } ?? "the initial states")
    }
    try state.map(load)
    for (index, transition) in system.transitions.enumerated()
    where transition.name == name && (name == nil || structure.holds(system.constraint)) {
      try forEachChoice(slots(of: transition)[...]) {
        guard structure.holds(transition.isTaken) else { return }
        let next = try structure.numbers(of: transition.next, system.shape)
        guard let holds = real[next] else {
          if areAll, !structure.holds(transition.mayFail) { throw disagreement } else { return }
        }
        missing.remove(next)
        if system.claims.contains(where: { holds[$0.name] == false && structure.holds($0.after[index]) }) {
          throw disagreement
        }
      }
    }
    guard missing.isEmpty else { throw disagreement }
  }

  private typealias Slot = (values: Range<Int>, set: (Int) -> Void)

  private func slots(of transition: Transition) -> [Slot] {
    let structure = structure
    return transition.unknowns.variables.map { variable in
      (structure.values(of: variable.sort), { structure.variables[variable] = $0 })
    }
      + transition.unknowns.functions.flatMap { symbol in
        structure.tuples(of: symbol.arguments).map { keys in
          (structure.values(of: symbol.sort), { structure.functions[symbol, default: [:]][keys] = $0 })
        }
      }
  }

  private func forEachChoice(_ slots: ArraySlice<Slot>, _ body: () throws -> Void) rethrows {
    guard let slot = slots.first else { return try body() }
    for value in slot.values {
      slot.set(value)
      try forEachChoice(slots.dropFirst(), body)
    }
  }
}
