import DistCheckRuntime
import DistCheckSymmetry

/// Whether behaviours come to an end by themselves.
///
/// If each step leads to a state of the next level, or changes nothing, then no behaviour comes to a state twice. Many protocols
/// are like that: whoever sends messages that nobody takes away never undoes a step. Temporal properties are easier to check there.
extension Expander {
  /// Notes whether that is still so with the steps of the block, which was just looked up.
  func checkLevels() {
    let width = packing.width
    var first = 0
    for run in 0..<workerState.pointee.runCount {
      let (end, source) = (block.runs[run].end, block.runs[run].source)
      var rest = end &- first &- block.runs[run].deeper
      if source >= 0 && rest > 0 {
        // Under symmetry, a step from one member of an orbit to another leads back to the same representative.
        guard canonicalizer == nil else {
          workerState.pointee.isAcyclicSoFar = false
          return
        }
        let state = block.packedSources + source &* width
        for k in first..<end where equal(block.packed + k &* width, state, width: width) { rest &-= 1 }
        if rest > 0 {
          workerState.pointee.isAcyclicSoFar = false
          return
        }
      }
      first = end
    }
  }
}
