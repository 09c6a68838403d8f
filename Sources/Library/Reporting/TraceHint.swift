import DistCheckKernel

struct TraceHint: Equatable {
  var text: String
  /// Swift code to paste, which is printed on its own line and never wrapped.
  var code: String?

  /// The hints for a deadlock. The checker cannot tell normal termination from a bug, so they leave that decision to
  /// the user.
  static let deadlock: [TraceHint] = [
    TraceHint(
      text: "if this state is a valid final state, make the specification's mayStop return true for it:",
      code: "func mayStop(_ s: State) -> Bool { <#all work is done#> }"),
    TraceHint(text: "to allow stopping in every state, add this to the model:", code: ".mayStopAnywhere()"),
  ]

  /// The hints for an error that has been traced to a single full container.
  static func capacity(_ fault: Report.Fault) -> [TraceHint] {
    let types: [CapacityError.Container: String] = [
      .network: "Network", .log: "Log", .queue: "Queue", .bag: "Bag", .set: "ValueSet",
    ]
    guard let full = fault.capacityError, let field = full.field, let type = types[full.container] else { return [] }
    let capacity = full.capacity

    // The field's path omits the keys of maps, so it is a valid Swift expression only if it reaches the container
    // without passing through a map.
    let value = field.split(separator: ".").reduce(fault.trace?.steps.first?.state ?? .null) { $0[String($1)] }
    let raise = "raise the capacity in the type of \(field)"
    guard case .array = value else { return [TraceHint(text: "\(raise) from \(capacity) to \(raised(capacity))")] }

    return [
      TraceHint(text: "\(raise): \(type)<\(raised(capacity)), …>"),
      TraceHint(
        text: "if \(field) fills up at any capacity, also limit the search with a state constraint:",
        code: "func constraint(_ s: State) -> Bool { s.\(field).count <= \(capacity) }"),
    ]
  }

  private static func raised(_ capacity: Int) -> Int { max(1, 2 * capacity) }

  /// The model modifier that declares the weakest kind of assumption that would exclude a counterexample.
  static func fairness(_ remedies: [FairnessRemedy]) -> [TraceHint] {
    guard let weakest = remedies.min(by: { $0.rank < $1.rank }) else { return [] }
    let names = remedies.filter { $0.rank == weakest.rank }.map(\.action).withoutRepetitions
    let subject = names.count == 1 ? "this action" : "these actions"
    let list = names.map(\.debugDescription).joined(separator: ", ")
    let scope = weakest.scope == .action ? "" : ".\(weakest.scope.rawValue)"
    return [
      TraceHint(
        text: "if the real system never postpones \(subject) forever, add fairness to the model:",
        code: ".fairness(.\(weakest.isStrong ? "strong" : "weak")\(scope), of: \(list))")
    ]
  }
}

extension FairnessRemedy {
  /// Remedies that assume less have a lower rank.
  fileprivate var rank: Int { (isStrong ? Scope.allCases.count : 0) + Scope.allCases.firstIndex(of: scope)! }
}

extension Report {
  /// A model that fails as expected needs no hints.
  var hints: [TraceHint] {
    if expectation.isMet { return [] }
    if let fault { return TraceHint.capacity(fault) }
    if violatedProperty?.kind == .deadlock { return TraceHint.deadlock }

    return TraceHint.fairness(violatedProperty?.temporal?.remedies ?? [])
  }
}

extension SimulationReport {
  /// A model that fails as expected needs no hints.
  var hints: [TraceHint] {
    if expectation.isMet { return [] }
    if let fault { return TraceHint.capacity(fault) }

    return properties.contains { $0.kind == .deadlock && $0.trace != nil } ? TraceHint.deadlock : []
  }
}
