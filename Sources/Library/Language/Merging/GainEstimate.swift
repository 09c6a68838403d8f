import DistCheckKernel
import DistCheckRuntime

/// Recognises programs in which reducing calls saves too few states to make up for the loss of the transition cache.
///
/// Most states of such a program are in the middle of quorum calls whose replies cannot be merged. The estimate uses
/// random walks with fixed seeds, does not depend on timing, and never affects a verdict. If the result is unclear, the
/// reduction stays on, which at worst slows the search by a small factor.
struct GainEstimate {
  /// The reduction should at least halve the number of states.
  private static let leastGain: Double = 2

  let rules: MergeRules
  let merger: StepMerger
  let origins: [StepMerger.Origin]

  /// The name of a quorum call that keeps the reduction from saving enough states, or nil if it may be worthwhile.
  func obstacle() -> String? {
    let calls = rules.channels.flatMap(\.service.calls)
    let quorums = calls.filter { $0.call?.isToAll == true && !$0.ignoresOrder }
    guard !quorums.isEmpty, !rules.channels.contains(where: \.duplicates), let counts = unlessFailing(countSteps)
    else { return nil }

    // A quorum call has a state for each combination of its messages. Merging the step that sends the requests saves
    // only one of these states, whereas merging the replies divides their number by a factor for each target.
    var saved = counts.merged
    for call in calls where call.call?.isToAll == true {
      saved[rules.actions(of: call)[0]] = 0
      saved[rules.actions(of: call)[1]] *= 2
    }

    // Each process that skips a share of its steps also skips that share of its local states.
    let factor = 1 + Double(saved.reduce(0, +)) / Double(max(1, counts.separate.reduce(0, +)))
    var gain: Double = 1
    for role in rules.programs.roles {
      let merges = origins.indices.contains { origins[$0].role == role.table.pointee.number && saved[$0] > 0 }
      for _ in 0..<role.declaration.count where merges { gain *= factor }
    }
    return gain < Self.leastGain ? quorums.first { counts.separate[rules.actions(of: $0)[1]] > 0 }?.name : nil
  }

  /// Counts how often a few random walks take each action, as a separate step and as a merged one. Returns nil if a
  /// crash or a timeout is ever enabled, because skipping covered states can then save many states.
  private func countSteps() -> (separate: [Int], merged: [Int])? {
    let system = rules.system
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var separate = system.actions.map { _ in 0 }
    var merged = separate

    for seed in 0..<8 {
      var random = RandomSource(seed: 0, walk: seed)
      var choices: [Path.Choice] = []
      var state = system.initialStates[random.below(system.initialStates.count)].changed { state in
        evaluating { merger.extend(initial: state, noting: &choices) }
      }

      for _ in 0..<60 where evaluating({ system.isWithinConstraint(state) }) {
        let steps = scan.steps(from: state)
        let actions = steps.map { system.actions[$0.choice.action] }
        if actions.contains(where: { $0.isCrash || $0.fault == .delay }) { return nil }
        if steps.isEmpty { break }

        let step = steps[random.below(steps.count)]
        let next = step.target.changed { next in
          evaluating { merger.extend(next, from: state, by: origins[step.choice.action], noting: &choices) }
        }
        if next != state { separate[step.choice.action] += 1 }
        state = next
      }
      for choice in choices { merged[choice.action] += 1 }
    }
    return (separate, merged)
  }
}
