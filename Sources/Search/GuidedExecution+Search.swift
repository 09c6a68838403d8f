import DistCheckCore

extension GuidedExecution {
  /// Looks for a state, or a step, that violates a property from here on; of one that is sought, for a state that satisfies it.
  public func search(for predicate: PropertyTable.Predicate, bounds: Bounds) -> Search {
    var fault: CheckResult.Fault?
    return search(for: predicate, bounds: bounds, fault: &fault)
  }

  /// - Parameter fault: Gets the evaluation error that ends the search, if one does.
  package func search(for predicate: PropertyTable.Predicate, bounds: Bounds, fault: inout CheckResult.Fault?) -> Search
  {
    var system = system
    system.initialStates = [state]
    let wanted: PropertyTable.Predicate
    switch predicate {
    case .always, .step: wanted = predicate
    case .sometimes(let holds), .possible(let holds): wanted = .always { !holds($0) }
    case .temporal: return .undecided
    }
    system.properties = [
      PropertyTable(name: "", location: SourceLocation(file: "", line: 0), predicate: wanted)
    ]
    system.mayStop = { _ in true }
    let result = Checker(system, bounds: bounds).check()
    fault = result.fault
    guard let trace = result.properties.first?.trace else { return result.isComplete ? .impossible : .undecided }
    return .found(token(of: Path(initial: path.initial, choices: path.choices + trace.path.choices)))
  }
}
