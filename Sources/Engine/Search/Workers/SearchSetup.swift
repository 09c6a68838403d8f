import DistCheckKernel

struct SearchSetup {
  /// The system has a `sample` that no other search uses.
  let system: TransitionSystem
  let plan: SearchPlan
  /// Thresholds and other details. Only `plan` decides whether a feature is used.
  let options: SearchOptions
  let bounds: Bounds
  let workerCount: Int
  /// Whether further checks run after the search. If so, even a complete search has to leave a checkpoint.
  let isFollowedByChecks: Bool
  let onProgress: ((Progress) -> Void)?
  /// Nil unless the search skips covered states.
  let coverIndex: CoverIndex?

  var sample: StepSample { system.sample! }
}
