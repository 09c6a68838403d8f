import DistCheckKernel

/// A component of a search worker. Any state that it changes while a block is expanded must be stored behind a pointer,
/// because an evaluation error jumps out of that code.
protocol WorkerFeature {
  var workspace: WorkerBlock { get }
}

extension WorkerFeature {
  @inline(__always) var block: SuccessorBlock { workspace.block }
  @inline(__always) var workerState: UnsafeMutablePointer<WorkerState> { workspace.workerState }
  @inline(__always) var control: UnsafeMutablePointer<SearchControl> { workspace.control }
}
