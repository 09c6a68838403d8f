import DistCheckKernel

/// A violation, a reached goal or an evaluation error. It still has to be confirmed in the specification itself.
package struct SaturationFinding {
  package var part: SpecificationPart
  /// The stored state in which it was found.
  package var state: Int
  /// The core after the step from that state, if the finding is about a step or its target.
  package var target: [UInt64]?
  package var error: EvaluationError?
  /// Whether the part depends on the messages in flight, so that the search cannot evaluate it.
  package var readsNetwork: Bool = false
}

/// A run of states that one worker processes, and the results.
///
/// Workers only read the store. The search adds the results of the chunks in order, so nothing depends on timing.
final class Chunk {
  /// A successor that the store did not cover, or whose step or sent messages are new to its local states.
  struct Candidate {
    var parent: Int
    var action: Int
    var permutation: Int
  }

  /// The positions in the frontier that are still to be processed. A worker stops at an unknown message or an error.
  var pending: Range<Int> = 0..<0
  let candidates: FlatList<Candidate> = FlatList()
  /// The packed core and the set of messages of each candidate.
  let words: FlatList<UInt64> = FlatList()
  /// The records of sent messages that have no number yet.
  let unknownMessages: FlatList<UInt64> = FlatList()
  var findings: [SaturationFinding] = []

  deinit {
    candidates.deallocate()
    words.deallocate()
    unknownMessages.deallocate()
  }
}
