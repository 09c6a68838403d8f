internal import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime
import DistCheckSymmetry

extension BreadthFirstSearch {
  /// Runs the periodic liveness check between two levels, if one is due.
  func checkLivenessPeriodically() {
    guard let liveness, storedStates >= liveness.nextPeriodicCheck, !isOver, !frontier.isEmpty,
      !system.hasFairnessWithinOrbits
    else { return }
    liveness.notePeriodicCheck(at: storedStates)
    checkLiveness(isFinal: false, mostVisits: storedStates / 32)
  }

  /// Checks what temporal properties there are on the states that are stored.
  func checkLiveness(isFinal: Bool, mostVisits: Int? = nil) {
    guard let liveness else { return }
    // By name, so that all that the check does is compiled for each of the stores.
    switch self {
    case let search as BreadthFirstSearch<CompactStore>: search.check(liveness, isFinal, mostVisits)
    case let search as BreadthFirstSearch<FullStore>: search.check(liveness, isFinal, mostVisits)
    default: liveness.refuse(.lossy)
    }
  }
}

extension BreadthFirstSearch where Store: NumberedStore {
  private func check(_ liveness: Liveness, _ isFinal: Bool, _ mostVisits: Int?) {
    if let obstacle = livenessObstacle { return liveness.refuse(obstacle) }
    let initial = initialNumbers
    let oneWayBits = isFinal ? BitChanges.oneWayBits(workerStates.map(\.pointee.changes)) : []
    let partComponents = isFinal && isExplored && !isAcyclic && liveness.entersCycles ? findPartComponents() : nil
    var round = LivenessRound(
      liveness: liveness, isFinal: isFinal, isClosed: isExplored && counters.statesOutsideConstraint == initial.outside,
      initial: initial.numbers, frontierRuns: store.keepsFrontiers ? (kept + [next]).flatMap(\.runs) : [],
      expansions: (0..<min(pool.count, NodeOrder.mostSearches)).map { worker in
        NumberedExpansion(
          system.copy(), packing, store, worker: worker, excludesMany: excludesMany, oneWayBits: oneWayBits,
          partComponents: partComponents)
      }, results: LivenessResults(count: liveness.properties.count, workers: pool.count))
    defer { round.results.deallocate() }
    if isFinal && !isAcyclic && !system.hasFairnessWithinOrbits {
      let automata = liveness.properties.map {
        $0.beginsWithEnding(isClosed: round.isClosed) ? $0.ending! : $0.automaton
      }
      round.entries = EntryStates.find(for: automata, by: livenessPool(round))
      round.results.commonBytes = round.entries.reduce(0) { $0 + $1.byteCount }
    }
    let rest = isFinal ? checkTogether(round) : Array(liveness.properties.indices)
    checkSideBySide(rest, round, mostVisits)
    liveness.current = nil
    for (number, property) in liveness.properties.enumerated() {
      liveness.outcomes[property.index] = round.results.outcomes[number]
      guard let (fault, state) = round.results.evaluationErrors[number] else { continue }
      findings.note(
        Findings.EvaluationError(
          part: .property(property.index), at: .state(state, depth: depth(of: state), nil), fault: fault))
    }
    if isFinal && !liveness.seeksLassosOnly { takeBackWithoutBehaviour(liveness, round.initial, round.frontierRuns) }
  }

  private var sharesProperties: Bool { pool.count > 1 && storedStates >= thresholds.leastShared }

  /// All workers, or the first one where there are few states.
  private func livenessPool(_ round: LivenessRound<Store>) -> LivenessWorkerPool<Store> {
    let expansions = sharesProperties ? round.expansions : [round.expansions[0]]
    return LivenessWorkerPool(pool, store, round.frontierRuns, expansions, report: { [self] in pause() }) { [self] in
      livenessPause(round.results, $0, $1)
    }
  }

  /// One property after another, each by all workers.
  ///
  /// - Returns: The numbers of those that are left, as one thread can do as much for them.
  private func checkTogether(_ round: LivenessRound<Store>) -> [Int] {
    let properties = round.liveness.properties
    let livenessPool = sharesProperties ? livenessPool(round) : nil
    var rest: [Int] = []
    pool.run(alone: true) { _ in
      var holdByEnds = properties.map { _ in false }
      var ends: EndSearch<Store>?
      if isAcyclic {
        let conditions = properties[0].conditions
        let search = EndSearch(
          expansion: round.expansions[0], frontierRuns: round.frontierRuns, conditions: conditions,
          pause: { [self] in livenessPause(round.results, 0, $0) }, livenessPool: livenessPool)
        ends = search
        let found = FoundEnds()
        // Should the specification fail, the check of one of the properties will say how.
        ignoringFaults {
          found.holding = search.holding(properties.map(\.automaton), conditions.assumptions.map(\.strength))
        }
        if !found.holding.isEmpty { holdByEnds = found.holding }
      }
      for (number, property) in properties.enumerated() {
        let canShare =
          (property.automaton.automaton.pairsAll || round.isClosed && property.ending != nil)
          && !system.hasFairnessWithinOrbits
        if holdByEnds[number] || livenessPool != nil && canShare {
          check(number, round, ends: ends, holdsByEnds: holdByEnds[number], livenessPool: livenessPool)
        } else {
          rest.append(number)
        }
      }
    }
    return rest
  }

  /// Each property by one thread, and several at once as long as what they take is no more than what the states take.
  private func checkSideBySide(_ numbers: [Int], _ round: LivenessRound<Store>, _ mostVisits: Int?) {
    let (properties, results) = (round.liveness.properties, round.results)
    let arrayBytes = (numbers.map { properties[$0].automaton.stateCount }.max() ?? 0) * store.numberLimit * 4
    let atOnce = max(1, min(round.expansions.count, numbers.count, store.byteCount / max(1, arrayBytes)))
    pool.run(alone: atOnce == 1, whileWaiting: { [self] in pause() }) { [self] worker in
      guard worker < atOnce else { return }
      let periodicCheck = mostVisits.map {
        LivenessCheck.PeriodicCheck(
          first: FirstStates(round.expansions[worker], initial: round.initial), mostVisits: $0)
      }
      while true {
        let next = Int(ce_add(results.next, 1))
        guard next < numbers.count else { break }
        check(numbers[next], round, worker: worker, periodicCheck)
      }
    }
  }

  private func check(
    _ number: Int, _ round: LivenessRound<Store>, worker: Int = 0,
    _ periodicCheck: LivenessCheck<Store>.PeriodicCheck? = nil,
    ends: EndSearch<Store>? = nil, holdsByEnds: Bool = false, livenessPool: LivenessWorkerPool<Store>? = nil
  ) {
    let (liveness, results, expansion) = (round.liveness, round.results, round.expansions[worker])
    if worker == 0 { liveness.current = liveness.properties[number].index }
    let check = LivenessCheck(
      property: liveness.properties[number], explains: liveness.explains,
      expansion: expansion, ends: ends, holdsByEnds: holdsByEnds, stateCount: storedStates, isClosed: round.isClosed,
      initial: round.initial, frontierRuns: round.frontierRuns, entries: round.entries, livenessPool: livenessPool,
      pause: { [self] in livenessPause(results, worker, $0) },
      obstacle: { [self] _ in byteCount + results.byteCount > bounds.memory ? .memory : .stopped })
    do throws(SpecificationFault) {
      try catchingEvaluationErrors {
        results.outcomes[number] = check.check(
          isFinal: round.isFinal && !liveness.seeksLassosOnly, periodicCheck: periodicCheck)
      }
    } catch {
      if !error.isEndless { results.evaluationErrors[number] = (error, expansion.packedState) }
    }
    if livenessPool != nil { results.forgetBytes() } else { ce_store(results.bytes + worker, 0) }
  }

  private func livenessPause(_ results: LivenessResults, _ worker: Int, _ bytes: Int) -> Bool {
    ce_store(results.bytes + worker, UInt64(bytes))
    return livenessPause(results.byteCount, reports: worker == 0)
  }

  /// Where every fair behaviour leaves the state constraint, all temporal properties are true of those that stay, and
  /// none of them was checked.
  ///
  /// Looks for one fair behaviour, once for all properties. That ends with the first one that is met; only if there is none
  /// it goes through all states.
  private func takeBackWithoutBehaviour(_ liveness: Liveness, _ initial: [Int], _ frontierRuns: [FrontierRun]) {
    guard counters.statesOutsideConstraint > 0, liveness.isAnythingHeld, !liveness.isViolated else { return }
    // Every behaviour violates it.
    guard let automaton = try? ProductAutomaton(violating: TemporalProperty(formula: .constant(false), atoms: []))
    else {
      return liveness.takeBack(because: .stopped)
    }
    let expansion = NumberedExpansion(system, packing, store, excludesMany: excludesMany)
    let check = LivenessCheck(
      property: Liveness.Property(index: 0, automaton: automaton, conditions: FairnessConditions(system)),
      explains: false, expansion: expansion, ends: nil, holdsByEnds: false, stateCount: storedStates, isClosed: false,
      initial: initial, frontierRuns: frontierRuns,
      pause: { [self] in livenessPause($0, reports: true) }, obstacle: { _ in .stopped })
    var obstacle: LivenessOutcome.Obstacle? = .stopped
    ignoringFaults {
      do throws(LivenessOutcome.Obstacle) { obstacle = try check.isViolable() ? nil : .noBehaviour } catch {
        obstacle = error
      }
    }
    if let obstacle { liveness.takeBack(because: obstacle) }
  }

  private var excludesMany: Bool {
    SearchCounters.excludesMany(counters.statesOutsideConstraint, of: counters.generatedStates)
  }

  /// The initial states that are stored, and how many are not.
  private var initialNumbers: (numbers: [Int], outside: Int) {
    let expansion = NumberedExpansion(system, packing, store)
    let packer = StatePacker(packing, system.symmetry)
    defer { packer.deallocate() }
    var numbers: [Int] = []
    var known: Set<Int> = []
    var outside = 0
    for state in system.initialStates {
      let number = expansion.number(of: packer.pack(state))
      if number < 0 { outside += 1 } else if known.insert(number).inserted { numbers.append(number) }
    }
    return (numbers, outside)
  }

  /// Why temporal properties cannot be checked.
  private var livenessObstacle: LivenessOutcome.Obstacle? {
    if !(liveness?.isWanted ?? false) { return .unwanted }
    if system.relation != nil { return .reduction }
    return spiller?.spill.hasStates ?? false ? .disk : nil
  }

  /// The depth at which a state was met.
  private func depth(of state: [UInt64]) -> Int {
    for depth in 1...max(1, depth + 1) {
      var isThere = false
      forEachState(depth: depth, part: 0, of: 1) { packed in
        if (0..<packing.width).allSatisfy({ packed[$0] == state[$0] }) { isThere = true }
      }
      if isThere { return depth }
    }
    return 1
  }
}

/// What the checks of all temporal properties share in one round.
private struct LivenessRound<Store: NumberedStore> {
  let liveness: Liveness
  let isFinal: Bool
  /// Whether no step leads out of the stored states.
  let isClosed: Bool
  let initial: [Int]
  let frontierRuns: [FrontierRun]
  /// One for each worker.
  let expansions: [NumberedExpansion<Store>]
  var results: LivenessResults
  var entries: [EntryStates] = []
}

/// A class, because an evaluation error leaves the function that fills it by a jump.
private final class FoundEnds { var holding: [Bool] = [] }

/// What workers have come to, each property by one of them; and the bytes that each has in use.
private struct LivenessResults {
  let next: UnsafeMutablePointer<UInt64>
  let outcomes: UnsafeMutablePointer<LivenessOutcome>
  let evaluationErrors: UnsafeMutablePointer<(fault: SpecificationFault, state: [UInt64])?>
  let bytes: UnsafeMutablePointer<UInt64>
  /// Bytes in use that belong to no worker.
  var commonBytes = 0
  private let count: Int
  private let workers: Int

  init(count: Int, workers: Int) {
    self.count = count
    self.workers = workers
    next = .allocate(capacity: 1)
    next.initialize(to: 0)
    outcomes = .allocate(capacity: count)
    outcomes.initialize(repeating: LivenessOutcome(obstacle: .stopped), count: count)
    evaluationErrors = .allocate(capacity: count)
    evaluationErrors.initialize(repeating: nil, count: count)
    bytes = .allocate(capacity: workers)
    bytes.initialize(repeating: 0, count: workers)
  }

  func deallocate() {
    next.deallocate()
    outcomes.deinitialize(count: count)
    outcomes.deallocate()
    evaluationErrors.deinitialize(count: count)
    evaluationErrors.deallocate()
    bytes.deallocate()
  }

  /// No worker has anything in use.
  func forgetBytes() { for worker in 0..<workers { ce_store(bytes + worker, 0) } }

  var byteCount: Int { (0..<workers).reduce(commonBytes) { $0 + Int(ce_load(bytes + $1)) } }
}
