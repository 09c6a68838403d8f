import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Tests that a specification's results depend only on the state, by evaluating states again. Every search tests a
/// sample, and the self-check tests all states.
///
/// Each worker has its own check. The sample consists of the initial states (at most 1,024 per worker), the worker's
/// first states, the `StepSample`, and about one state in a thousand. The very first states are evaluated several times, so that a
/// guard that tosses a coin is noticed even in a model with two states. A few are kept and evaluated again at later
/// levels and at the end, to catch results that depend on the number of calls. Rare nondeterminism can still be missed.
///
/// States are evaluated as they were restored from the store, so a bug in packing cannot look like a flaw of the
/// specification. The check also tests that a state is restored as it was.
final class DeterminismCheck {
  private static let thorough = 4
  private static let firstStates = 256
  /// The minimum number of states to examine, however long that takes, so that unoptimised and optimised builds detect
  /// the same problems.
  private static let leastStates = 32
  private static let firstInitialStates = 1024
  /// The time budget for evaluating all of the first states.
  private static let firstTime = Duration.microseconds(500)
  private static let keptStates = 16
  /// The minimum number of times that the first states are re-evaluated, however long that takes. Several tries are
  /// needed, because two orderings of a `Set` can begin with the same element by chance.
  private static let minimumRepetitions = 5

  private let system: TransitionSystem
  private let packing: Packing
  private let evaluation: StateEvaluation
  private var first: [UInt64]
  private var examined = 0
  private var spent = Duration.zero
  private var kept: [(state: [UInt64], hashes: [UInt64], at: Position)] = []

  init(_ system: TransitionSystem) {
    self.system = system
    packing = system.packing
    evaluation = StateEvaluation(system)
    first = [UInt64](repeating: 0, count: evaluation.count)
  }

  /// The part of the specification that was still being evaluated when the search was stopped, if any.
  var unfinished: Int? { evaluation.isUnfinished ? evaluation.part : nil }

  func wantsNext(depth: Int) -> Bool {
    if examined < Self.leastStates { return true }
    return depth == 1 ? examined < Self.firstInitialStates : examined < Self.firstStates && spent < Self.firstTime
  }

  /// Evaluates a state twice, or several times if it is one of the very first, and returns any flaw.
  func examine(_ packed: UnsafePointer<UInt64>, _ position: @autoclosure () -> Position) -> Flaw? {
    let start = ContinuousClock.now
    defer { spent += ContinuousClock.now - start }
    let state = packing.unpack(Array(UnsafeBufferPointer(start: packed, count: packing.width)))
    let most =
      if examined < Self.thorough {
        16
      } else if examined < 4 * Self.thorough {
        4
      } else {
        2
      }
    if let flaw = repeated(state, most, since: start) { return flaw }
    if evaluation.isUnfinished { return nil }
    if kept.count < Self.keptStates { kept.append((state, first, position())) }
    return restored(state)
  }

  /// Evaluates one action several times.
  func examine(action: Int, in state: [UInt64], rounds: Int) -> Flaw? {
    guard let first = evaluation.result(ofAction: action, in: state, repeats: false) else { return nil }
    for _ in 0..<rounds {
      guard let again = evaluation.result(ofAction: action, in: state, repeats: true) else { return nil }
      if again != first { return .notDeterministic(.action(action), in: system) }
    }
    return nil
  }

  /// - Parameter sums: Accumulates hashes of the truth values, so that builds can be compared.
  func examineThoroughly(_ packed: UnsafePointer<UInt64>, _ sums: UnsafeMutablePointer<UInt64>) -> Flaw? {
    let state = packing.unpack(Array(UnsafeBufferPointer(start: packed, count: packing.width)))
    let flaw = repeated(state, 2, since: nil)
    let hash = hash(packed, width: packing.width)
    for part in system.actions.count..<evaluation.count { sums[part] &+= mix(hash, first[part]) }
    return flaw
  }

  /// Evaluates a state repeatedly, and leaves the results in `first`.
  ///
  /// Each part is evaluated several times in a row, and every second state gets one extra evaluation. Otherwise a
  /// result that changes on every second or third call could stay in step with the check.
  private func repeated(_ state: [UInt64], _ most: Int, since start: ContinuousClock.Instant?) -> Flaw? {
    examined += 1
    evaluation.evaluate(state)
    if evaluation.isUnfinished { return nil }
    for part in 0..<evaluation.count { first[part] = evaluation.hashes[part] }
    for round in 1..<(most + examined & 1) {
      // Shift the heap, to expose code that depends on addresses, as the order of a `Set` does.
      let moved = stride(from: 24, to: 1032, by: 16).map { malloc($0) }
      evaluation.evaluate(state, repeats: true)
      for block in moved { free(block) }
      if let flaw = difference(from: first) { return flaw }
      if evaluation.isUnfinished { return nil }
      if round >= Self.minimumRepetitions, let start, ContinuousClock.now - start > Self.firstTime { break }
    }
    return nil
  }

  private func difference(from hashes: [UInt64]) -> Flaw? {
    // The constraint is compared first, because no action is evaluated in a state outside it.
    if evaluation.isUnfinished || memcmp(hashes, evaluation.hashes, 8 * hashes.count) == 0 { return nil }
    return ([evaluation.constraint] + hashes.indices).first { hashes[$0] != evaluation.hashes[$0] }
      .map { .notDeterministic(StateEvaluation.part($0, in: system), in: system) }
  }

  /// Re-evaluates the saved sample states, to detect results that depend on the number of calls.
  func examineAgain() -> (flaw: Flaw, at: Position)? {
    for (state, hashes, position) in kept {
      evaluation.evaluate(state)
      if let flaw = difference(from: hashes) { return (flaw, position) }
    }
    return nil
  }

  // MARK: Bugs in packing

  /// Tests whether the specification treats a successor of the state differently after it is stored and restored.
  private func restored(_ state: [UInt64]) -> Flaw? {
    guard let raw = firstChanged(state) else { return nil }
    evaluation.evaluate(raw)
    if evaluation.isUnfinished { return nil }
    for part in 0..<evaluation.count { first[part] = evaluation.hashes[part] }
    evaluation.evaluate(packing.unpack(packing.pack(raw)))
    guard difference(from: first) != nil else { return nil }
    evaluation.evaluate(raw)
    if evaluation.isUnfinished { return nil }
    return difference(from: first) == nil ? .restoredIncorrectly : nil
  }

  /// The first successor that packing and unpacking would change, usually because its padding is not zero.
  private func firstChanged(_ state: [UInt64]) -> [UInt64]? {
    var found: [UInt64]?
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    ignoringTraps { [packing] in
      scan.forEachSuccessor(of: state) { _, successor in
        let raw = Array(UnsafeBufferPointer(start: successor, count: packing.stateWords))
        if packing.unpack(packing.pack(raw)) == raw { return true }
        found = raw
        return false
      }
    }
    return found
  }

  /// Examines states near the initial ones, to find out why a path from the search cannot be replayed.
  static func reasonForNoExecution(_ system: TransitionSystem) -> Flaw {
    let packing = system.packing
    let check = DeterminismCheck(system)
    var queue = system.initialStates.prefix(1024).map { packing.pack($0) }
    var seen = Set(queue)
    var next = 0
    while next < queue.count && next < 2048 {
      let state = packing.unpack(queue[next])
      next += 1
      if let flaw = check.repeated(state, 2, since: nil) ?? check.restored(state) { return flaw }
      check.evaluation.evaluate(state) { found in
        let packed = Array(UnsafeBufferPointer(start: found, count: packing.width))
        if queue.count < 4096 && seen.insert(packed).inserted { queue.append(packed) }
      }
    }
    return .notDeterministic(nil, in: system)
  }
}
