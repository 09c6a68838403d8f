extension Report.Trace {
  /// The runs of two or more ticks, each of which is shown as one step: by the index of its first step, that of its last.
  ///
  /// A tick that is a fault, or that the loop of a lasso needs, stays a step of its own.
  package var runsOfTicks: [Int: Int] {
    guard omittedSteps == 0 else { return [:] }
    var runs: [Int: Int] = [:]
    var first: Int?
    for (index, step) in steps.enumerated() {
      let isQuiet = step.interaction.sent.isEmpty && step.interaction.received.isEmpty
      guard step.isTick, isQuiet, step.fault == nil, step.fairness.isEmpty, !step.state.isNull, index != loop else {
        first = nil
        continue
      }
      if let first { runs[first] = index } else { first = index }
    }
    return runs
  }

  /// A run of ticks as one step: `Tick(n0) × 3, Tick(n1) × 2`, with what they change together.
  package func folding(_ run: ClosedRange<Int>) -> Report.Step {
    var counts: [(title: String, count: Int)] = []
    var folded = steps[run.upperBound]
    folded.changes = []
    for step in steps[run] {
      if let index = counts.firstIndex(where: { $0.title == step.title }) {
        counts[index].count += 1
      } else {
        counts.append((step.title, 1))
      }
      for change in step.changes {
        guard let index = folded.changes.firstIndex(where: { $0.path == change.path && $0.after != nil }),
          change.after != nil
        else {
          folded.changes.append(change)
          continue
        }
        folded.changes[index].after = change.after
      }
    }
    folded.changes.removeAll { $0.before != nil && $0.before == $0.after }
    folded.title = counts.map { $1 == 1 ? $0 : "\($0) × \($1)" }.joined(separator: ", ")
    return folded
  }

  /// The steps with their indices, a run of ticks as one step with the index of its last.
  package var foldedSteps: [(index: Int, step: Report.Step, isRun: Bool)] {
    let runs = runsOfTicks
    var folded: [(index: Int, step: Report.Step, isRun: Bool)] = []
    var index = 0
    while index < steps.count {
      let last = runs[index] ?? index
      folded.append((last, last == index ? steps[index] : folding(index...last), last > index))
      index = last + 1
    }
    return folded
  }
}
