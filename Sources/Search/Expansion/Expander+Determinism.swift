import DistCheckCore

extension Expander {
  /// Evaluates sources of the block again, those of the sample or in the self-check all.
  func checkDeterminism() {
    defer { workerState.pointee.unfinished = workerState.pointee.unfinished ?? determinism.unfinished }
    let (depth, count, explored) = (
      workerState.pointee.depth, workerState.pointee.sourceCount, workerState.pointee.exploredStates
    )
    func note(_ flaw: Flaw?, _ source: Int) {
      if let flaw { workerState.pointee.findings.note(flaw, at: position(ofSource: source)) }
    }
    if let sums, sums.isThorough {
      for source in 0..<count {
        note(determinism.examineThoroughly(block.packedSources + source * packing.width, sums.sums), source)
      }
      return
    }
    if determinism.wantsNext(depth: depth) {
      for source in 0..<count where determinism.wantsNext(depth: depth) && !control.pointee.isLeft { examine(source) }
    } else if explored >> 10 != (explored + count) >> 10 {
      examine((explored >> 10) % count)
    }
    func examine(_ source: Int) {
      let packed = block.packedSources + source * packing.width
      note(determinism.examine(packed, position(ofSource: source)), source)
    }
  }

  /// Evaluates some of the first states once more.
  func checkDeterminismAgain() {
    if let (flaw, position) = determinism.examineAgain() { workerState.pointee.findings.note(flaw, at: position) }
  }
}
