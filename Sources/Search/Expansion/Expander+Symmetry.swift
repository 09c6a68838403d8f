import DistCheckCore
import DistCheckRuntime
import DistCheckSymmetry

extension Expander {
  var samplesSymmetryOften: Bool { symmetryCheck != nil && workerState.pointee.storedBefore < 1_000_000 }

  /// Compares sources of the block with states of their orbits: all of them as long as few states are stored, and in the
  /// self-check; a sample later on. Which ones does not depend on who explores them.
  ///
  /// - Parameter isSample: Whether the sources are a sample already.
  func checkSymmetry(isSample: Bool = false) {
    guard symmetryCheck != nil else { return }
    let isThorough = workerState.pointee.storedBefore < 10_000 || sums != nil
    let rate: UInt64 = isSample ? 1 : samplesSymmetryOften ? 64 : 1024
    for source in 0..<workerState.pointee.sourceCount where !control.pointee.isLeft {
      let seed = hash(block.packedSources + source * packing.width, width: packing.width)
      guard isThorough || seed & (rate - 1) == 0 else { continue }
      if let asymmetry = asymmetry(of: source, isThorough: isThorough, seed: Int(truncatingIfNeeded: seed >> 8)) {
        workerState.pointee.findings.note(asymmetry, at: position(ofSource: source))
      }
    }
  }

  func asymmetry(of source: Int, isThorough: Bool, seed: Int) -> Flaw? {
    guard let symmetryCheck else { return nil }
    let state = block.sources + source * packing.stateWords
    let found = UnsafeMutablePointer<Flaw?>.allocate(capacity: 1)
    found.initialize(to: nil)
    defer { found.deallocate() }
    // What fails here fails where it is explored, too, and is reported there.
    ignoringFaults { found.pointee = symmetryCheck.asymmetry(of: state, thorough: isThorough, seed: seed) }
    return found.move()
  }

  func checkInitialSymmetry() {
    // What can follow one state is as symmetric as what can follow its images.
    if system.start == nil, let asymmetry = symmetryCheck?.asymmetryOfInitialStates() {
      workerState.pointee.findings.flaw = (asymmetry, .state(packing.pack(system.initialStates[0]), depth: 1, nil))
    }
  }
}
