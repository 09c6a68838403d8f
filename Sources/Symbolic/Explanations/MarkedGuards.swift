import DistCheckFormulas
import DistCheckKernel

/// Explains the guards of a build with marked conditions, which may use Swift's collections.
package struct MarkedGuards: GuardReader {
  package typealias Reason = Explainer.Reason

  private let system: TransitionSystem
  private let code: NativeCode
  /// Some states whose values may show what a condition depends on.
  private let samples: [[UInt64]]

  package init(_ system: TransitionSystem) {
    self.system = system
    code = NativeCode(system)
    samples = code.reachedStates(atMost: 200) { false }
  }

  package func reason(_ action: ActionTable, _ ordinal: Int, isDisabledIn words: [UInt64]) -> Reason? {
    guard isDisabled(action, ordinal, in: words) else { return nil }
    guard let last = ConditionWatch.falseCondition(in: { _ = try? code.successor(of: words, action, ordinal) }) else {
      return unmarked(action)
    }
    let process = words.withUnsafeBytes { action.arguments($0.baseAddress!, ordinal).first }
    var reads = reads(of: last, in: words, process: process)
    if let index = system.actions.firstIndex(where: { $0.name == action.name && $0.location == action.location }) {
      let trials = GuardTrials(system, Path.Choice(action: index, ordinal: ordinal), in: words, after: samples)
      reads = trials.values(of: last, named: reads)
    }
    return Reason(line: last.line, column: last.column, condition: last.text, values: reads.map(\.text))
  }

  package func reason(_ predicate: @escaping (UnsafeRawPointer) -> Bool, isFalseIn words: [UInt64])
    throws(ExplanationError) -> Reason?
  {
    if (try? code.holds(predicate, in: words)) == true { return nil }
    guard let last = ConditionWatch.falseCondition(in: { _ = try? code.holds(predicate, in: words) }) else {
      throw ExplanationError(reason: "the property is false, but its conditions cannot be told apart")
    }
    let values = reads(of: last, in: words, process: nil).map(\.text)
    return Reason(line: last.line, column: last.column, condition: last.text, values: values)
  }

  package func conditions(of action: ActionTable, _ ordinal: Int, in words: [UInt64]) -> (isEnabled: Bool, [Reason]) {
    let isDisabled = isDisabled(action, ordinal, in: words)
    let all = ConditionWatch.conditions { _ = try? code.successor(of: words, action, ordinal) }
    let reasons = all.map { Reason(line: $0.line, column: $0.column, condition: $0.text) }
    return (!isDisabled, reasons + (isDisabled && all.last?.holds != false ? [unmarked(action)] : []))
  }

  package func conflict(of action: ActionTable, in states: [[UInt64]], isStopped: () -> Bool) -> [String] { [] }

  /// The condition is implicit, or is in code that has no marks.
  private func unmarked(_ action: ActionTable) -> Reason {
    Reason(line: action.location.line, column: 1, condition: "the action's condition")
  }

  /// An instance that fails is not disabled.
  private func isDisabled(_ action: ActionTable, _ ordinal: Int, in words: [UInt64]) -> Bool {
    do { return try code.successor(of: words, action, ordinal) == nil } catch { return false }
  }

  private func reads(of condition: WatchedCondition, in words: [UInt64], process: Value?) -> [WatchedCondition.Read] {
    let state = (system.ownLayout ?? system.layout).value(at: words)
    return condition.reads(in: state, shown: state, process: process)
  }
}
