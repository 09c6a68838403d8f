import DistCheckKernel

/// The abstractions of a system, applied in order, each with the knowledge that it has learned so far.
struct AbstractionStack {
  private let abstractions: [any Abstraction]
  /// The whole system, and then the result of each abstraction.
  private let systems: [TransitionSystem]

  init(of system: TransitionSystem) {
    abstractions = Self.abstractions(of: system)
    var systems = [system]
    for abstraction in abstractions { systems.append(abstraction.applied(to: systems[systems.count - 1])) }
    self.systems = systems
  }

  /// The abstractions to apply, starting with the erasure of unread values. A `SearchPlan` allows at most one other
  /// abstraction, except that call reduction can be combined with dropping late requests (requests whose callers have
  /// stopped waiting for the reply).
  static func abstractions(of system: TransitionSystem) -> [any Abstraction] {
    let candidates: [(any Abstraction)?] = [
      ErasedValues(of: system), system.reductions.abstractView, DroppedRequests(of: system),
      system.reductions.deadFields.isEmpty ? nil : system.reductions.deadFields, system.reductions.callReduction,
    ]
    return candidates.compactMap { $0 }
  }

  var isEmpty: Bool { abstractions.isEmpty }
  private var whole: TransitionSystem { systems[0] }
  /// The system with only erasure applied. It still has the same steps as the specification.
  var erased: TransitionSystem { systems[whole.reductions.erasure == nil ? 0 : 1] }
  var searched: TransitionSystem { systems[systems.count - 1] }

  /// Converts the result of searching the abstract system into a result for the original system.
  ///
  /// - Returns: Nil if an abstraction has left out too much. It has been refined, and the search has to start again.
  func concreteResult(of abstract: CheckResult) -> CheckResult? {
    if whole.reductions.callReduction?.isOutdated == true { return nil }

    var result = abstract
    if var fault = result.fault {
      if refine(after: &fault) { return nil }
      fault.trace = fault.trace.flatMap { lift($0) }
      result.fault = fault
    }

    for (index, property) in abstract.properties.enumerated() {
      guard let trace = property.trace else { continue }
      guard let lifted = lift(trace, isDeadlock: property.kind == .deadlock) else {
        if withdraw(after: nil) { return nil }
        result = CheckResult(whole, failing: noExecution)
        break
      }
      result.properties[index].trace = lifted
    }

    for abstraction in abstractions { abstraction.describe(in: &result) }
    return result
  }

  /// Converts an abstract trace to one with whole states, or with erased states if a ghost field overflows along it.
  ///
  /// - Returns: Nil if the trace is an artefact of a view, or if it needs a dropped request.
  func lift(_ trace: Trace, isDeadlock: Bool = false) -> Trace? {
    var path = trace.path
    for index in abstractions.indices.reversed() {
      let lifted = unlessFailing { [path] in
        abstractions[index].lift(path, from: systems[index + 1], to: systems[index], isDeadlock: isDeadlock)
      }
      guard let lifted else { return nil }
      path = lifted
    }
    // The last steps before a deadlock may change only what an abstraction hides.
    if isDeadlock, let last = unlessFailing({ [path] in try? path.states(in: erased).last }) {
      path.choices += unlessFailing { erased.stepsToStandstill(from: last) } ?? []
    }

    if let shown = trace.shown(in: whole, as: path) { return shown }
    var partial = trace.shown(in: erased, as: path) ?? trace
    partial.token = partial.token.forSystem(whole)
    return partial
  }

  /// Refines an abstraction that may have caused an evaluation error. If the error is a misuse of a ghost field,
  /// replaces its message with one that says so.
  ///
  /// - Returns: Whether the search has to start again.
  private func refine(after fault: inout CheckResult.Fault) -> Bool {
    var misuse: String?
    for abstraction in abstractions.reversed() {
      switch abstraction.refine(after: fault) {
      case .learned: return true
      case .misuse(let message): misuse = message
      case .unrelated: continue
      }
    }

    guard let misuse else { return withdraw(after: fault) }
    // The error is real, but the search has to run again without dropping requests to find its trace.
    if withdraw(after: nil) { return true }
    fault.fault = fault.fault.explained(as: misuse)
    return false
  }

  private func withdraw(after fault: CheckResult.Fault?) -> Bool {
    abstractions.reversed().contains { $0.withdraw(after: fault) }
  }

  private var noExecution: CheckResult.Fault {
    let flaw = whole.reductions.abstractView?.flaw(
      "the trace that the search found is not an execution of the specification")
    return CheckResult.Fault(
      fault: EvaluationError(message: flaw?.message ?? "", frames: [], isTrap: false), place: flaw?.place ?? "")
  }
}
