import DistCheckCore

/// Looks for runs that violate a property. It uses the compiled code, and no formulas.
struct Refutation {
  enum Answer {
    case violated(Trace)
    /// A complete search has found no violation.
    case holds
    /// The search has ended at an evaluation error, in this action or property.
    case fails(String)
    case unknown
  }

  let system: TransitionSystem
  let search: SearchFunction

  func search(for property: Int, maxStates: Int, seconds: Int) -> Answer {
    var system = system
    system.properties = [system.properties[property]]
    system.mayStop = { _ in true }
    let result = search(system, Bounds(maxStates: maxStates, timeout: .seconds(seconds)), nil)
    if let found = result.properties.first, found.verdict == .violated, let trace = found.trace {
      return .violated(trace)
    }
    if let fault = result.fault, !fault.fault.isEndless { return .fails("\(fault.place): \(fault.fault.message)") }
    return result.isComplete && result.fault == nil ? .holds : .unknown
  }

  /// The run through some states, and on with a step that breaks a property; nil if the compiled code has no such run.
  func path(through states: [[UInt64]], breaking property: Int) -> DistCheckCore.Path? {
    guard let initial = system.initialStates.firstIndex(of: states[0]) else { return nil }
    let code = NativeCode(system)
    var choices = zip(states, states.dropFirst()).map { state, next in
      code.successors(of: state).first { $0.state == next }?.choice
    }
    choices.append(code.step(from: states[states.count - 1], breaking: system.properties[property]))
    return choices.contains(nil) ? nil : DistCheckCore.Path(initial: initial, choices: choices.compactMap { $0 })
  }
}
