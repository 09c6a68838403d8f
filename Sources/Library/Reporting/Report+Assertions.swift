extension Report {
  /// Whether a property is an `Assert` that holds only because no process ever gets to it.
  ///
  /// An `Assert` declares an invariant and an unguarded action, with the same name and at the same place. The action is
  /// enabled exactly in the states in which the invariant evaluates its condition.
  package func isUnreachedAssertion(_ property: Property) -> Bool {
    guard property.kind == .always, property.verdict == .holds, scenario == nil else { return false }

    // Assertions with one name share an invariant, so any of their actions counts.
    let namesakes = actions.filter { $0.isLine(named: property.name) }
    let isAssertion = namesakes.contains { $0.line == property.line && $0.file == property.file }
    return isAssertion && namesakes.allSatisfy { $0.coverage.enabled == 0 }
  }
}

extension Report.Action {
  /// Whether this is the action of a program line. Its name can have a prefix for the role or the procedure, and a
  /// number if the line occurs more than once: `worker.lock.is free 2`.
  fileprivate func isLine(named line: String) -> Bool {
    let unnumbered = String(name.reversed().drop(while: \.isNumber).drop { $0 == " " }.reversed())
    return [name, unnumbered].contains { ".\($0)".hasSuffix(".\(line)") }
  }
}
