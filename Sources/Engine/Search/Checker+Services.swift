import DistCheckKernel
import DistCheckStateSpace

// Entry points through which other modules run searches.
extension Checker {
  package static func search(_ system: TransitionSystem, _ bounds: Bounds, threads: Int?) -> CheckResult {
    Checker(system, bounds: bounds, options: SearchOptions(threads: threads)).check()
  }

  /// Searches only for fair lassos that violate temporal properties. Simulation uses this function.
  package static func lassos(in system: TransitionSystem, _ bounds: Bounds, threads: Int?) -> CheckResult {
    var options = SearchOptions(threads: threads, storage: .full)
    options.seeksLassosOnly = true
    options.looksAtLivenessOnTheWay = false
    return Checker(system, bounds: bounds, options: options).check()
  }

  /// Explores all states, and works out which outcomes can be reached from them.
  ///
  /// - Parameter names: The properties to treat as goals. These can be `sometimes` properties, or `temporal` properties
  ///   that say that something eventually becomes true. If the list is empty, all such properties are used, but the
  ///   temporal ones do not count as competing outcomes.
  /// - Throws: `OutcomesFailure`.
  package func outcomes(of names: [String], isStopped: () -> Bool) throws(OutcomesFailure) -> Outcomes {
    let analysis = OutcomeAnalysis(system, bounds: bounds) { system in
      var checker = self
      checker.system = system
      return checker.check()
    }
    return try analysis.outcomes(of: names, isStopped: isStopped)
  }
}

extension TransitionSystem {
  /// Returns whether some execution violates the named property, or nil if a search within these limits cannot tell.
  package func isViolated(_ name: String, maxStates: Int, timeout: Duration) -> Bool? {
    isViolated(name, maxStates: maxStates, timeout: timeout, search: Checker.search)
  }
}

extension GuidedExecution {
  /// Searches from the current state for a violation of a property, or for a witness of a `sometimes` or `possible`
  /// property.
  package func search(for predicate: PropertyTable.Predicate, bounds: Bounds) -> Search {
    var fault: CheckResult.Fault?
    return search(for: predicate, bounds: bounds, fault: &fault)
  }

  /// - Parameter fault: Receives the evaluation error that ended the search, if any.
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
