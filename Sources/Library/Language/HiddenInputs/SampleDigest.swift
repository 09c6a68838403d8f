import DistCheckKernel

/// Hashes of what a system does in a sample of its states, in a form that another process can read.
package struct SampleDigest {
  /// The outline of the system, the hash of its initial states, whether all reachable states follow, and then a row for
  /// each state: the hash of the state, and a hash for each part.
  package let words: [UInt64]

  private static var headerLength: Int { 3 }

  package var isComplete: Bool { words.count >= Self.headerLength && words[2] == 1 }

  package init(words: [UInt64]) { self.words = words }

  package init(of system: TransitionSystem, stepLimit: Int) {
    // The process that has asked for the digest ends this one when its own limit is reached.
    words = SideBudget().run(.preparation, atMost: .seconds(60)) { limit in
      ValueCache.current.whileComparingCopies {
        let digest = BehaviourDigest(system)
        let sample = StateSample(.reachable, of: system, nil, stepLimit: stepLimit, until: limit)
        var words = [digest.outline, system.hashOfInitialStates, sample.isComplete ? 1 : 0]
        for entry in sample.entries {
          let hashes = digest.behaviour(in: entry.state).hashes
          if limit.isReached { break }
          words += [BehaviourDigest.hash(of: entry.state)] + hashes
        }
        return words
      }
    }
  }

  /// A part of the system that behaves differently in the other digest, in a state that both have.
  package func difference(from other: SampleDigest, of system: TransitionSystem) -> (place: String, SourceLocation?)? {
    guard words.count >= 2, other.words.count >= 2, words[0] == other.words[0] else { return ("specification", nil) }
    guard words[1] == other.words[1] else { return ("initial", nil) }

    let parts = BehaviourDigest(system).parts
    let own = rows(width: 1 + parts.count)
    let byState = Dictionary(own.map { ($0[0], $0) }) { first, _ in first }
    for row in other.rows(width: 1 + parts.count) {
      guard let expected = byState[row[0]], let column = row.indices.first(where: { row[$0] != expected[$0] }) else {
        continue
      }
      return (parts[column - 1].name, parts[column - 1].location)
    }
    return nil
  }

  private func rows(width: Int) -> [[UInt64]] {
    stride(from: Self.headerLength, through: words.count - width, by: width).map { Array(words[$0..<$0 + width]) }
  }
}
