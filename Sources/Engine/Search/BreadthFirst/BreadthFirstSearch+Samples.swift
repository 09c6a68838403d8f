import DistCheckKernel

// The tests on samples that run while the workers are idle.
extension BreadthFirstSearch {
  func checkSamplesOfLevel() {
    workers[0].samples.checkFirstFirings()
    if activeCache != nil { workers[0].workspace.sample.closeFrequentInstances() }
    if depth & (depth - 1) == 0 { checkDeterminismAgain() }
  }

  func checkSamplesAtEnd() {
    // A checkpoint does not keep the sample, so the firings of an unfinished level have to be tested now.
    if !isStopped || checkpointer != nil {
      workers[0].samples.checkFirstFirings()
      if !hasFinalFinding { workers[0].samples.checkLaterFirings() }
    }
    checkDeterminismAgain()
  }

  private func checkDeterminismAgain() {
    for expander in expanders {
      expander.worker.samples.checkDeterminismAgain()
      if let (flaw, position) = expander.workerState.pointee.findings.flaw { findings.note(flaw, at: position) }
    }
  }
}
