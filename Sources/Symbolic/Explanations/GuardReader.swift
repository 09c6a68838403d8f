import DistCheckKernel

/// Finds the conditions that decide a guard or a property.
package protocol GuardReader {
  /// Why an instance of an action is not enabled, or nil if it is enabled or fails.
  func reason(_ action: ActionTable, _ ordinal: Int, isDisabledIn words: [UInt64]) throws(ExplanationError) -> Explainer
    .Reason?

  /// Why a predicate is false, or nil if it is true.
  func reason(_ predicate: @escaping (UnsafeRawPointer) -> Bool, isFalseIn words: [UInt64]) throws(ExplanationError)
    -> Explainer.Reason?

  /// Whether an instance is enabled, and the conditions that were evaluated to decide that, ordered by their last
  /// evaluation. If the instance is disabled, the last condition was false. The values are left out.
  func conditions(of action: ActionTable, _ ordinal: Int, in words: [UInt64]) throws(ExplanationError) -> (
    isEnabled: Bool, [Explainer.Reason]
  )

  /// Conditions of a guard that are never true together. The result is empty if they cannot be determined.
  func conflict(of action: ActionTable, in states: [[UInt64]], isStopped: () -> Bool) -> [String]
}

extension GuardReader {
  /// The name of an instance as traces write it, such as `Enter(0)`.
  package func name(of action: ActionTable, _ ordinal: Int, in words: [UInt64]) -> String {
    let arguments = words.withUnsafeBytes { action.arguments($0.baseAddress!, ordinal) }.map(\.description)
    return arguments.isEmpty ? action.name : "\(action.name)(\(arguments.joined(separator: ", ")))"
  }

  /// Counts how often each condition in an action's guard disables the action.
  package func summary(
    of action: ActionTable, in states: [[UInt64]], isStopped: () -> Bool
  ) throws(ExplanationError) -> Explainer.Summary {
    var summary = Explainer.Summary()
    var found: [[Int]: Explainer.Tally] = [:]
    // Enabled instances are counted separately, because their conditions include those of the effect.
    var passed: [[Int]: Int] = [:]

    for words in states where !isStopped() {
      summary.states += 1
      for ordinal in 0..<words.withUnsafeBytes({ action.instanceCount($0.baseAddress!) }) {
        summary.instances += 1
        let (isEnabled, evaluated) = try conditions(of: action, ordinal, in: words)
        if isEnabled {
          summary.enabled += 1
          for condition in evaluated { passed[[condition.line, condition.column], default: 0] += 1 }
          continue
        }
        for (index, condition) in evaluated.enumerated() {
          var tally = found[[condition.line, condition.column]] ?? Explainer.Tally(reason: condition, example: "")
          tally.evaluated += 1
          if index == evaluated.count - 1 {
            if tally.failed == 0 {
              tally.reason.values = try reason(action, ordinal, isDisabledIn: words)?.values ?? []
              tally.example = name(of: action, ordinal, in: words)
            }
            tally.failed += 1
          }
          found[[condition.line, condition.column]] = tally
        }
      }
    }

    for (position, count) in passed { found[position]?.evaluated += count }
    summary.conditions = found.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value)
    if summary.enabled == 0 { summary.conflict = conflict(of: action, in: states, isStopped: isStopped) }
    return summary
  }
}
