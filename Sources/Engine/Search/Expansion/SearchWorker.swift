import DistCheckKernel
import DistCheckRuntime

/// One worker of a search, with its features. It outlives its `Expander` when the search migrates to another store.
final class SearchWorker {
  let number: Int
  let workspace: WorkerBlock
  let recovery: ErrorRecovery
  let stopping: StoppingCheck
  let sampler: StepSampler
  let samples: SampleChecks
  let stepScreen: StepScreen?
  let tabled: TabledExpansion
  let cycleHints: UnsafeMutablePointer<CycleHints> = .filled(with: CycleHints())
  /// Nil unless the search uses partial-order reduction.
  let selection: StepSelection?
  /// Nil unless the search skips covered states.
  let coverCheck: CoverCheck?
  /// Nil unless the search is distributed.
  @exclusivity(unchecked) var courier: Courier?

  init(number: Int, _ workspace: WorkerBlock, _ setup: SearchSetup) {
    let checksItself = setup.plan.isOn(.selfCheck)
    self.number = number
    self.workspace = workspace
    stopping = StoppingCheck(workspace)
    recovery = ErrorRecovery(workspace: workspace, stopping: stopping)
    selection = workspace.system.reductions.relation.map { StepSelection($0, workspace) }
    coverCheck = setup.coverIndex.map { CoverCheck($0, workspace.system) }
    sampler = StepSampler(workspace)
    samples = SampleChecks(
      workspace, selection?.chooser, checksItself: checksItself, sumsSteps: setup.options.sumsSteps)
    stepScreen = checksItself ? nil : StepScreen(workspace)
    tabled = TabledExpansion(workspace, samples, setup.options.tables)
  }

  /// A `deinit` might never run, because an evaluation error exits by a long jump, which can leak a reference to the
  /// worker.
  func deallocate() {
    workspace.deallocate()
    recovery.state.deallocate()
    stopping.deallocate()
    sampler.deallocate()
    samples.deallocate()
    stepScreen?.deallocate()
    tabled.deallocate()
    cycleHints.deinitialize(count: 1).deallocate()
    selection?.deallocate()
    coverCheck?.deallocate()
  }
}
