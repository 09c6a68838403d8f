import DistCheckKernel

// The tests on samples that run between levels.
extension BreadthFirstSearch {
  func checkSamplesOfLevel() {
    check(workers[0].samples.takeFirstFirings())
    if activeCache != nil { workers[0].workspace.sample.closeFrequentInstances() }
    if depth & (depth - 1) == 0 { checkDeterminismAgain() }
  }

  func checkSamplesAtEnd() {
    // A checkpoint does not keep the sample, so the firings of an unfinished level have to be tested now.
    if !isStopped || checkpointer != nil {
      check(workers[0].samples.takeFirstFirings())
      if !hasFinalFinding { check(workers[0].samples.takeLaterFirings()) }
    }
    checkDeterminismAgain()
  }

  /// All firings in one state go to one worker, which then tests that state only once.
  private func check(_ tasks: [FiringCheck.Task]) {
    guard tasks.count > 1, storedStates >= thresholds.leastShared else { return workers[0].samples.check(tasks) }
    pool.run { worker in
      workers[worker].samples.check(tasks.filter { $0.firing.hash % pool.count.word == worker.word })
    }
  }

  private func checkDeterminismAgain() {
    for expander in expanders {
      expander.worker.samples.checkDeterminismAgain()
      if let (flaw, position) = expander.workerState.pointee.findings.flaw { findings.note(flaw, at: position) }
    }
  }
}
