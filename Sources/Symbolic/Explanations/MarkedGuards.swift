import DistCheckFormulas
import DistCheckKernel

/// Explains the guards of a build with marked conditions, which may use Swift's collections.
package struct MarkedGuards: GuardReader {
  package typealias Reason = Explainer.Reason

  private let system: TransitionSystem
  private let code: NativeCode

  package init(_ system: TransitionSystem) {
    self.system = system
    code = NativeCode(system)
  }

  package func reason(_ action: ActionTable, _ ordinal: Int, isDisabledIn words: [UInt64]) -> Reason? {
    guard let conditions = conditions(disabling: action, ordinal, in: words) else { return nil }
    let process = words.withUnsafeBytes { action.arguments($0.baseAddress!, ordinal).first }
    return reason(among: conditions, in: words, process: process) ?? unmarked(action)
  }

  package func reason(_ predicate: @escaping (UnsafeRawPointer) -> Bool, isFalseIn words: [UInt64])
    throws(ExplanationError) -> Reason?
  {
    if (try? code.holds(predicate, in: words)) == true { return nil }
    let conditions = ConditionWatch.conditions { _ = try? code.holds(predicate, in: words) }
    guard let reason = reason(among: conditions, in: words, process: nil) else {
      throw ExplanationError(reason: "the property is false, but its conditions cannot be told apart")
    }
    return reason
  }

  package func conditions(of action: ActionTable, _ ordinal: Int, in words: [UInt64]) -> (isEnabled: Bool, [Reason]) {
    let disabling = conditions(disabling: action, ordinal, in: words)
    let all = disabling ?? watch(action, ordinal, in: words)
    let reasons = all.map { Reason(line: $0.line, column: $0.column, condition: $0.text) }
    return (disabling == nil, reasons + (disabling != nil && all.last?.holds != false ? [unmarked(action)] : []))
  }

  package func conflict(of action: ActionTable, in states: [[UInt64]], isStopped: () -> Bool) -> [String] { [] }

  /// The condition is implicit, or is in code that has no marks.
  private func unmarked(_ action: ActionTable) -> Reason {
    Reason(line: action.location.line, column: 1, condition: "the action's condition")
  }

  /// Nil if the instance is enabled or fails.
  private func conditions(disabling action: ActionTable, _ ordinal: Int, in words: [UInt64]) -> [WatchedCondition]? {
    do { return try code.successor(of: words, action, ordinal) == nil ? watch(action, ordinal, in: words) : nil } catch
    {
      return nil
    }
  }

  private func watch(_ action: ActionTable, _ ordinal: Int, in words: [UInt64]) -> [WatchedCondition] {
    ConditionWatch.conditions { _ = try? code.successor(of: words, action, ordinal) }
  }

  private func reason(among conditions: [WatchedCondition], in words: [UInt64], process: Value?) -> Reason? {
    guard let last = conditions.last, !last.holds else { return nil }
    let state = (system.ownLayout ?? system.layout).value(at: words)
    let values = last.values(in: state, shown: state, process: process).map { "\($0.path): \($0.value)" }
    return Reason(line: last.line, column: last.column, condition: last.text, values: values)
  }
}
