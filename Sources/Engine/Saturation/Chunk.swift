import DistCheckKernel
import DistCheckRuntime

/// A violation, a reached goal or an evaluation error. It still has to be confirmed in the specification itself.
package struct SaturationFinding {
  package var part: SpecificationPart
  /// The number of the stored state in which the finding was made.
  package var state: Int
  /// The successor state without its messages, if the finding is about a step or its successor.
  package var target: [UInt64]?
  package var error: EvaluationError?
  /// Whether the evaluated code depends on the messages in flight, in which case this search cannot evaluate it.
  package var readsNetwork: Bool = false
}

/// A batch of consecutive states that one worker processes, together with the results.
///
/// Workers only read the store. The search adds the results of the chunks in order, so nothing depends on timing.
final class Chunk {
  /// A successor to add to the search. Either no stored state covers it, or its step or its sent messages have not been
  /// recorded for its local states yet.
  struct Candidate {
    var parent: Int
    var action: Int
    var permutation: Int
  }

  /// The positions in the frontier that are still to be processed. A worker stops at an unknown message or an error.
  var pending: Range<Int> = 0..<0
  let candidates: FlatList<Candidate> = FlatList()
  /// For each candidate, the packed state without messages, followed by its set of messages.
  let words: FlatList<UInt64> = FlatList()
  let unknownMessages: FlatList<UInt64> = FlatList()
  var findings: [SaturationFinding] = []

  deinit {
    candidates.deallocate()
    words.deallocate()
    unknownMessages.deallocate()
  }
}
