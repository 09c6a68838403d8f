internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSearch
import DistCheckSymmetry
import DistCheckSystem

/// Builds the Markov model from which a system's quantities are computed. Unlike an ordinary search, it stores every
/// transition.
///
/// Threads expand states and look up their successors. One thread then numbers the new states in their order, so the
/// model is the same for any number of threads.
package final class MarkovSearch {
  /// The original system, before any fields are erased.
  let whole: TransitionSystem
  private(set) var graph: MarkovGraph
  package private(set) var stopReason: StopReason?
  package private(set) var fault: CheckResult.Fault?
  let threads: Int
  private let bounds: Bounds
  private let onProgress: ((Progress) -> Void)?
  private let deadline: ContinuousClock.Instant?

  /// The maximum number of states that a thread expands before the threads synchronise.
  private static let statesAtOnce = 2048
  private static let shuffles = 24

  package init(
    _ given: TransitionSystem, bounds: Bounds, threads: Int?,
    onProgress: ((Progress) -> Void)? = nil
  ) {
    var system = given
    system.reductions.relation = nil
    if MarkovParts.needsFairness(system) {
      system.reductions.erasure?.keepForFairness(of: system.actions)
      // Per-instance fairness rules out symmetry, because the representative of an orbit does not show which process
      // took a step.
      if system.actions.contains(where: { $0.fairness.scope != .action }) { system.isSymmetric = false }
    }
    whole = system
    self.bounds = bounds
    deadline = bounds.timeout.map { .now + $0 }
    self.threads = threads ?? Machine.processors
    self.onProgress = onProgress
    let pool = WorkerPool(count: self.threads)
    graph = Self.emptyGraph(of: system)
    while let failure = explore(pool) {
      guard case .learned? = whole.reductions.erasure?.learn(from: failure.fault, isOfAction: failure.action != nil)
      else {
        if failure.fault.isEndless { stopReason = ce_interrupted() ? .interrupt : .timeout } else { fault = failure }
        break
      }
      graph = Self.emptyGraph(of: whole)
    }
    graph.close()
  }

  package var stateCount: Int { graph.states.count }

  package func write(to path: String) throws(FileError) { try graph.write(to: path) }

  private static func emptyGraph(of whole: TransitionSystem) -> MarkovGraph {
    let system = whole.reductions.erasure?.erasing(whole) ?? whole
    let packer = StatePacker(system.packing, system.symmetry)
    defer { packer.deallocate() }
    return MarkovGraph(system, starts: system.initialStates.map { packer.pack($0) })
  }

  private var limit: StopReason? {
    if ce_interrupted() { return .interrupt }
    if let deadline, ContinuousClock.now > deadline { return .timeout }
    if let bound = bounds.extent.exceededBound(states: graph.exploredCount + 1) { return bound }
    return graph.solverMemory > bounds.memory || graph.branches.count > 1 << 30 || graph.states.count > 1 << 27
      ? .memory : nil
  }

  private func explore(_ pool: WorkerPool) -> CheckResult.Fault? {
    let graph = graph
    let states = graph.states
    let recorders = (0..<pool.count).map { _ in ChoiceRecorder(graph.system, graph.parts) }
    let faults = UnsafeMutableBufferPointer<EvaluationError?>.allocate(capacity: pool.count)
    faults.initialize(repeating: nil)
    defer { faults.deinitialize().deallocate() }

    // Start with small batches, so that the results fit in the CPU cache even if states have thousands of successors.
    var share = 1
    var levelEnd = states.count
    var depth = 1
    var nextSample = 0
    let start = ContinuousClock.now
    var lastProgress = start

    while graph.exploredCount < states.count {
      let first = graph.exploredCount
      if let onProgress, lastProgress + .milliseconds(500) < .now {
        lastProgress = .now
        onProgress(
          Progress(
            distinctStates: states.count, generatedStates: graph.branches.count, depth: graph.level.depth,
            queued: states.count - first, elapsed: lastProgress - start, memory: MachineMemory.peak))
      }

      if first == levelEnd {
        levelEnd = states.count
        depth += 1
      }
      stopReason = bounds.extent.exceededBound(depth: depth) ?? limit
      if stopReason != nil { return nil }

      let end = bounds.maxDepth == nil ? states.count : levelEnd
      let count = min(end - first, bounds.extent.statesLeft(after: first), share * pool.count)
      let workers = count < min(2 * share, 256) ? 1 : pool.count
      pool.run(alone: workers == 1) { worker in
        let recorder = recorders[worker]
        recorder.removeAll()
        do throws(EvaluationError) {
          try catchingEvaluationErrors {
            for state in first + count * worker / workers..<first + count * (worker + 1) / workers {
              recorder.record(states[state])
            }
          }
          recorder.lookUp(in: states)
        } catch {
          faults[worker] = error
          ce_current_draws().pointee.weights = nil
        }
      }

      for worker in 0..<workers {
        let recorder = recorders[worker]
        if let fault = faults[worker] {
          return failure(fault, at: recorder.place, in: graph.exploredCount + recorder.rows.count)
        }
        if let (rated, plain) = graph.append(recorder) { return mixture(rated, plain) }
      }

      share = max(
        1,
        min(
          Self.statesAtOnce, 2 * share,
          8 * Self.statesAtOnce * recorders[0].rows.count / (recorders[0].weights.count + 1)))

      while whole.isSymmetric && nextSample < graph.exploredCount {
        if let fault = asymmetry(at: nextSample, recorders[0]) { return fault }
        nextSample += 1 + nextSample / 64
      }
    }
    return nil
  }

  private func failure(_ fault: EvaluationError, at place: (action: Int?, quantity: Int?), in state: Int)
    -> CheckResult.Fault
  {
    let name =
      place.quantity.map { "quantity \"\(whole.quantities[$0].question.name)\"" }
      ?? place.action.map { "action \(whole.actions[$0].name)" } ?? "state constraint"
    let part = place.action.map(SpecificationPart.action)
    return CheckResult.Fault(fault: fault, place: name, trace: trace(to: state), part: part)
  }

  private func mixture(_ rated: Int, _ plain: Int) -> CheckResult.Fault {
    let message =
      "it has no rate, but is enabled at the same time as \(whole.actions[rated].name), which has one; "
      + "give it a rate, or make their guards mutually exclusive"
    return failure(
      EvaluationError(message: message, frames: [], isTrap: false), at: (plain, nil), in: graph.exploredCount)
  }

  // MARK: Symmetry

  /// Compares a state with other members of its orbit. The search has already compared everything except weights and
  /// quantities.
  private func asymmetry(at state: Int, _ recorder: ChoiceRecorder) -> CheckResult.Fault? {
    guard let (symmetry, permuter) = recorder.orbits else { return nil }
    let packing = graph.system.packing
    let packed = self.packed(state)
    let permutations =
      symmetry.rotations + (0..<Self.shuffles).map { symmetry.shuffle(seed: state * Self.shuffles + $0) }
    let images = Set(permutations.map { packing.pack(permuter.image(of: packing.unpack(packed), under: $0)) })
    let differs = unlessFailing { [self] () -> Bool? in
      let own = signature(of: packed, recorder)
      return images.subtracting([packed]).contains { image in
        !own.elementsEqual(signature(of: image, recorder)) { abs($0 - $1) <= 1e-11 * abs($0) }
      }
    }
    recorder.removeAll()
    // An evaluation error in a permuted state also counts as an asymmetry, because the original state had none.
    guard differs ?? true else { return nil }
    let message =
      "a weight, a rate or a quantity is not symmetric: swapping identities changes its value; "
      + "remove their type from `interchangeable`, or check without symmetry"
    return CheckResult.Fault(fault: EvaluationError(message: message, frames: [], isTrap: false), place: "symmetry")
  }

  /// Summarises a state's weights and quantities. In a symmetric model, all states of an orbit have the same summary.
  private func signature(of packed: [UInt64], _ recorder: ChoiceRecorder) -> [Double] {
    recorder.removeAll()
    recorder.record(packed)
    let width = packed.count
    let steps = graph.parts.stepAmounts.count
    var branch = 0
    let instances = recorder.instances.all.map { instance in
      var sum = 0.0
      while branch < instance.end {
        let weight = recorder.weights[branch]
        let factors = weight.denominator == 0 ? recorder.longWeights[Int(weight.numerator)].map(\.approximate) : []
        var key = mix(hash(recorder.packed.start + branch * width, width: width), UInt64(instance.action))
        for k in 0..<steps { key = mix(key, recorder.stepAmounts[branch * steps + k].approximate.bitPattern) }
        sum +=
          Double(key >> 11)
          * factors.reduce(factors.isEmpty ? Double(weight.numerator) / Double(weight.denominator) : 1, *)
        branch += 1
      }
      return sum
    }
    return instances.sorted() + recorder.truths.all.map { $0 ? 1 : 0 } + recorder.amounts.all.map(\.approximate)
  }
}
