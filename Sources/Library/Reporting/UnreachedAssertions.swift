/// Finds the `Assert` lines of a program that hold only because no process ever gets to them.
///
/// An `Assert` declares an invariant and an unguarded action, with the same name and at the same place. The action is
/// enabled exactly in the states in which the invariant evaluates its condition.
package struct UnreachedAssertions {
  private let report: Report

  package init(in report: Report) { self.report = report }

  package func contains(_ property: Report.Property) -> Bool {
    guard property.kind == .always, property.verdict == .holds, report.scenario == nil else { return false }

    let candidates = report.actions.filter { $0.line == property.line && $0.file == property.file }
    guard candidates.contains(where: { Self.isAction($0, ofLine: property.name) }) else { return false }

    // Assertions with the same name share one invariant, which counts as reached if any of their actions was enabled.
    return !report.actions.contains { $0.coverage.enabled > 0 && Self.isAction($0, ofLine: property.name) }
  }

  /// Whether an action belongs to the `Assert` line with this name. The action's name can have a prefix for the role or
  /// the procedure, and a number if the line occurs more than once: `worker.lock.is free 2`.
  private static func isAction(_ action: Report.Action, ofLine line: String) -> Bool {
    let unnumbered = String(action.name.reversed().drop(while: \.isNumber).drop { $0 == " " }.reversed())
    return [action.name, unnumbered].contains { ".\($0)".hasSuffix(".\(line)") }
  }
}
