/// Which bits of the packed state some step has set, and which some step has cleared. One for each worker.
///
/// If a bit changes in one direction only, then no step that changes it lies on a cycle. Most protocols have such bits: who has
/// crashed, who has decided, the history that properties read, the highest bit of a term.
final class BitChanges {
  private let width: Int
  private let words: UnsafeMutablePointer<(set: UInt64, cleared: UInt64)>

  init(width: Int) {
    self.width = width
    words = .allocate(capacity: width)
    words.initialize(repeating: (0, 0), count: width)
  }

  deinit { words.deallocate() }

  /// Notes the steps of a block whose successors are packed. They are not initial states.
  ///
  /// - Parameter omitted: Marks successors that the constraint excludes.
  func note(_ block: SuccessorBlock, count: Int, omitted: UnsafePointer<Bool>?) {
    for word in 0..<width {
      var (set, cleared) = words[word]
      for k in 0..<count {
        let before = block.packedSources[block.runs[Int(block.runOf[k])].source &* width &+ word]
        let change = (before ^ block.packed[k &* width &+ word]) & ((omitted?[k] ?? false ? 1 : 0) &- 1)
        set |= change & ~before
        cleared |= change & before
      }
      words[word] = (set, cleared)
    }
  }

  /// The bits that have changed in one direction only, by word; empty if there are none, or if a worker has not seen all steps.
  static func oneWayBits(_ workers: [BitChanges?]) -> [UInt64] {
    let all = workers.compactMap { $0 }
    guard all.count == workers.count else { return [] }
    let bits = (0..<all[0].width).map { word in
      all.reduce(0) { $0 | $1.words[word].set } ^ all.reduce(0) { $0 | $1.words[word].cleared }
    }
    return bits.contains { $0 != 0 } ? bits : []
  }
}
