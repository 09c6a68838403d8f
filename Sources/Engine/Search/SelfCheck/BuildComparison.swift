import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Hashes everything that a specification computes for its first states, in a fixed order. Two builds of the
/// specification must agree on these hashes.
///
/// The order is breadth-first from the initial states, on one thread and without symmetry. States outside the
/// constraint are evaluated but not expanded. Builds that agree on all states so far also agree on the next state. So
/// the first state whose hashes differ is one that both builds reach, at the same position.
package final class BuildComparison {
  /// The number of states that one hash covers.
  package static let blockSize = ComparisonBlock.size
  /// The processor time, in seconds, after which the evaluation of a state is abandoned.
  private static let patience = 2
  private static let maxStates = 200_000

  private let system: TransitionSystem
  private let packing: Packing
  private let evaluation: StateEvaluation
  /// The packed states in order of discovery, and their depths.
  private var states: [UInt64] = []
  private var depths: [Int32] = []
  /// The hashes of the discovered states. A hash collision causes a state to be skipped, but both builds skip the same
  /// state.
  private var seen: Set<UInt64> = []

  package struct Outcome {
    /// How many states were evaluated.
    package var states = 0
    /// One hash for each block of states.
    package var blocks: [UInt64] = []
    /// The part of the specification that did not terminate, if that ended the comparison.
    package var endless: Int?
  }

  package init(_ system: TransitionSystem) {
    self.system = system
    packing = system.packing
    evaluation = StateEvaluation(system)
    for state in system.initialStates { packing.pack(state).withUnsafeBufferPointer { add($0.baseAddress!, depth: 1) } }
  }

  private func add(_ packed: UnsafePointer<UInt64>, depth: Int32) {
    guard depths.count < Self.maxStates, seen.insert(hash(packed, width: packing.width)).inserted else { return }
    for word in 0..<packing.width { states.append(packed[word]) }
    depths.append(depth)
  }

  private func state(_ index: Int) -> [UInt64] { Array(states[index * packing.width..<(index + 1) * packing.width]) }

  // MARK: Exploration

  /// Evaluates states until `limit` states are done or the processor time is used up.
  ///
  /// - Parameter visit: Called with the number of each state, and its hashes.
  package func explore(
    limit: Int = .max, time: Duration = .seconds(1 << 30), _ visit: (Int, UnsafePointer<UInt64>) -> Void = { _, _ in }
  ) -> Outcome {
    let start = clock()
    let ticks = time / .microseconds(1) * Double(CLOCKS_PER_SEC) / 1e6

    var outcome = Outcome()
    var hash: UInt64 = 0
    for word in states { hash = mix(hash, word) }
    outcome.blocks.append(hash)
    hash = 0

    while outcome.states < min(limit, depths.count) && Double(clock() - start) < ticks {
      let index = outcome.states
      let depth = depths[index]
      Stopwatch.run(seconds: Self.patience) { [self] in
        evaluation.evaluate(packing.unpack(state(index))) { [self] in add($0, depth: depth + 1) }
      }
      if Stopwatch.hasExpired {
        outcome.endless = evaluation.part
        break
      }

      for part in 0..<evaluation.count { hash = mix(hash, evaluation.hashes[part]) }
      visit(index, evaluation.hashes)
      outcome.states += 1
      if outcome.states % Self.blockSize == 0 { outcome.blocks.append(hash) }
    }
    outcome.blocks.append(hash)
    return outcome
  }

  // MARK: One state

  package var placeCount: Int { evaluation.count }

  package struct Details {
    package var place: String
    package var depth: Int
    package var state: String
    /// The changes that each instance makes, or the value of a predicate.
    package var results: [(title: String, text: String)]
    /// The time of the evaluation; nil if it did not end.
    package var seconds: Double?
  }

  /// Evaluates one part of the specification in an explored state, for a report.
  package func details(state index: Int, place: Int) -> Details? {
    guard depths.indices.contains(index), (0..<placeCount).contains(place) else { return nil }
    var details = Details(
      place: StateEvaluation.name(of: place, in: system), depth: Int(depths[index]),
      state: system.text(state(index)), results: [], seconds: nil)
    let start = clock()
    Stopwatch.run(seconds: Self.patience) { [self] in
      details.results = evaluation.results(at: place, of: packing.unpack(state(index)))
    }
    if !Stopwatch.hasExpired { details.seconds = Double(clock() - start) / Double(CLOCKS_PER_SEC) }
    return details
  }
}

/// Aborts an evaluation that runs for too long, as if the specification had called `abort`. That is caught like any
/// other evaluation error. The process must have only one thread.
enum Stopwatch {
  nonisolated(unsafe) private static var isRunning = false
  nonisolated(unsafe) private(set) static var hasExpired = false

  /// The body must catch evaluation errors.
  static func run(seconds: Int, _ body: () -> Void) {
    signal(SIGVTALRM) { _ in
      guard Stopwatch.isRunning else { return }
      Stopwatch.hasExpired = true
      raise(SIGABRT)
    }
    hasExpired = false
    isRunning = true
    setProcessorAlarm(seconds: seconds)
    body()
    isRunning = false
    setProcessorAlarm(seconds: 0)
  }
}
