internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Checks all temporal properties once, on the states that a search has stored, and shares that work among its workers.
final class LivenessRound<Store: NumberedStore> {
  private let search: BreadthFirstSearch<Store>
  private let liveness: Liveness
  private let isFinal: Bool
  /// Whether every successor of a stored state is also stored.
  private let isClosed: Bool
  private let excludesMany: Bool
  private let shortcuts: CycleShortcuts
  /// The numbers of the initial states that are stored.
  private let initial: [Int]
  private let frontierRuns: [FrontierRun]
  private let expansions: [NumberedExpansion<Store>]
  private var entries: [EntryStates] = []
  /// For each property, whether an `EndSearch` has shown that it holds. Empty if no `EndSearch` ran.
  private var holdByEnds: [Bool] = []
  /// The number of properties that the workers have claimed, and the results for each property.
  private let taken: UnsafeMutablePointer<UInt64> = .filled(with: 0)
  private let outcomes: UnsafeMutablePointer<LivenessOutcome>
  private let evaluationErrors: UnsafeMutablePointer<(fault: EvaluationError, state: [UInt64])?>
  /// The memory used by each worker, by `entries`, and in total.
  private let bytes: UnsafeMutablePointer<UInt64>
  private var entryBytes: Int = 0
  private var ownBytes: Int { (0..<search.pool.count).reduce(entryBytes) { $0 + Int(ce_load(bytes + $1)) } }

  /// Runs one round. Stores the outcomes in `liveness`, and adds any evaluation errors to the search's findings.
  static func check(_ search: BreadthFirstSearch<Store>, _ liveness: Liveness, _ isFinal: Bool, _ maxVisits: Int?) {
    if search.spiller?.spill.hasStates ?? false { return liveness.refuse(.disk) }
    let round = LivenessRound(search, liveness, isFinal: isFinal)
    liveness.visitCount = { [unowned round] in round.expansions.reduce(0) { $0 + $1.loadCount } }
    round.run(maxVisits)
    liveness.visitCount = { 0 }
    round.taken.deallocate()
    round.outcomes.deinitialize(count: liveness.properties.count).deallocate()
    round.evaluationErrors.deinitialize(count: liveness.properties.count).deallocate()
    round.bytes.deallocate()
  }

  private init(_ search: BreadthFirstSearch<Store>, _ liveness: Liveness, isFinal: Bool) {
    self.search = search
    self.liveness = liveness
    self.isFinal = isFinal

    let counters = search.counters
    let numbers = Self.initialNumbers(search)
    let initialOutside = numbers.count { $0 < 0 }
    initial = numbers.filter { $0 >= 0 }.withoutRepetitions
    isClosed = search.isExplored && counters.statesOutsideConstraint == initialOutside
    frontierRuns = search.store.keepsFrontiers ? search.kept.flatMap(\.runs) + search.next.runs : []
    let excludesMany = SearchCounters.excludesMany(counters.statesOutsideConstraint, of: counters.generatedStates)
    self.excludesMany = excludesMany

    let oneWayBits = isFinal ? BitChanges.oneWayBits(search.workers.map { $0.cycleHints.pointee.changes }) : []
    let seeksCycles = isFinal && search.isExplored && !search.isAcyclic && liveness.entersCycles
    let shortcuts = CycleShortcuts(
      isAcyclic: search.isAcyclic, oneWayBits: oneWayBits,
      partComponents: seeksCycles ? search.tableSupervisor?.findPartComponents() : nil)
    self.shortcuts = shortcuts

    expansions = (0..<min(search.pool.count, NodeOrder.maxSearches)).map { worker in
      NumberedExpansion(
        search.system.copy(), search.packing, search.store, worker: worker, excludesMany: excludesMany,
        shortcuts: shortcuts)
    }

    outcomes = .filled(with: LivenessOutcome(obstacle: .stopped), count: liveness.properties.count)
    evaluationErrors = .filled(with: nil, count: liveness.properties.count)
    bytes = .filled(with: 0, count: search.pool.count)
  }

  /// The number of each initial state in the store, or -1 if it is not stored.
  private static func initialNumbers(_ search: BreadthFirstSearch<Store>) -> [Int] {
    let expansion = NumberedExpansion(search.system, search.packing, search.store)
    let packer = StatePacker(search.packing, search.system.symmetry)
    defer { packer.deallocate() }
    return search.system.initialStates.map { expansion.number(of: packer.pack($0)) }
  }

  private func run(_ maxVisits: Int?) {
    if isFinal, let (flaw, state) = flawInShortcuts {
      search.findings.note(flaw, at: .state(state, depth: depth(of: state), nil))
      return liveness.refuse(.stopped)
    }

    if isFinal && !search.isAcyclic && !search.system.hasFairnessWithinOrbits {
      liveness.current = liveness.properties[0].index
      let automata = liveness.properties.map { $0.beginsWithEnding(isClosed: isClosed) ? $0.ending! : $0.automaton }
      entries = EntryStates.find(for: automata, by: makePool())
      entryBytes = entries.reduce(0) { $0 + $1.byteCount }
    }

    let rest = isFinal ? checkTogether() : Array(liveness.properties.indices)
    checkIndependently(rest, maxVisits)
    liveness.current = nil

    for (number, property) in liveness.properties.enumerated() {
      liveness.outcomes[property.index] = outcomes[number]
      guard let (fault, state) = evaluationErrors[number] else { continue }
      search.findings.note(
        Findings.FailedEvaluation(
          part: .property(property.index), at: .state(state, depth: depth(of: state), nil), fault: fault))
    }
    guard isFinal && !liveness.seeksLassosOnly else { return }
    retractIfBehavioursLeave()
    retractIfNoFairBehaviour()
  }

  private var flawInShortcuts: (Flaw, [UInt64])? {
    let usualInterval = search.tableSupervisor?.trial.thresholds.comparisonInterval ?? 4096
    return shortcuts.flaw(
      of: search.system, in: search.store, frontierRuns: frontierRuns,
      interval: min(usualInterval, 1 + search.storedStates / 64), search.control)
  }

  private var sharesProperties: Bool { search.pool.count > 1 && search.storedStates >= search.thresholds.leastShared }

  private func makePool() -> LivenessWorkerPool<Store> {
    let helpers = sharesProperties ? expansions : [expansions[0]]
    return LivenessWorkerPool(
      search.pool, search.store, frontierRuns, helpers, report: { self.search.pause() },
      shouldStop: { self.shouldGiveUp($0, $1) })
  }

  /// Checks the properties one at a time, each with all workers.
  ///
  /// - Returns: The indices of the remaining properties, which would gain nothing from several threads.
  private func checkTogether() -> [Int] {
    let properties = liveness.properties
    let livenessPool = sharesProperties ? makePool() : nil
    var rest: [Int] = []
    search.pool.run(alone: true) { _ in
      var ends: EndSearch<Store>?
      if search.isAcyclic {
        liveness.current = properties[0].index
        let conditions = properties[0].conditions
        let endSearch = EndSearch(
          expansion: expansions[0], frontierRuns: frontierRuns, conditions: conditions,
          shouldStop: { [self] in shouldGiveUp(0, $0) }, livenessPool: livenessPool)
        ends = endSearch
        // Ignore an evaluation error here. The check of one of the properties will hit it again and report it.
        ignoringTraps { [self] in
          holdByEnds = endSearch.holding(properties.map(\.automaton), conditions.assumptions.map(\.strength))
        }
      }

      for (number, property) in properties.enumerated() {
        let canShare =
          (property.automaton.automaton.pairsAll || isClosed && property.ending != nil)
          && !search.system.hasFairnessWithinOrbits
        let holdsByEnds = !holdByEnds.isEmpty && holdByEnds[number]
        if holdsByEnds || livenessPool != nil && canShare {
          check(number, ends: ends, holdsByEnds: holdsByEnds, livenessPool: livenessPool)
        } else {
          rest.append(number)
        }
      }
    }
    return rest
  }

  /// Checks each property on a single thread. Several checks run in parallel, as long as together they need no more
  /// memory than the state store uses.
  private func checkIndependently(_ numbers: [Int], _ maxVisits: Int?) {
    let properties = liveness.properties
    let arrayBytes = (numbers.map { properties[$0].automaton.stateCount }.max() ?? 0) * search.store.numberLimit * 4
    let atOnce = max(1, min(expansions.count, numbers.count, search.store.byteCount / max(1, arrayBytes)))
    search.pool.run(alone: atOnce == 1, whileWaiting: { [self] in search.pause() }) { [self] worker in
      guard worker < atOnce else { return }
      let periodicCheck = maxVisits.map {
        LivenessCheck.PeriodicCheck(first: FirstStates(expansions[worker], initial: initial), maxVisits: $0)
      }
      while true {
        let next = Int(ce_add(taken, 1))
        guard next < numbers.count else { break }
        check(numbers[next], worker: worker, periodicCheck)
      }
    }
  }

  private func check(
    _ number: Int, worker: Int = 0, _ periodicCheck: LivenessCheck<Store>.PeriodicCheck? = nil,
    ends: EndSearch<Store>? = nil, holdsByEnds: Bool = false, livenessPool: LivenessWorkerPool<Store>? = nil
  ) {
    let expansion = expansions[worker]
    if worker == 0 { liveness.current = liveness.properties[number].index }
    let check = LivenessCheck(
      property: liveness.properties[number], explains: liveness.explains,
      expansion: expansion, ends: ends, holdsByEnds: holdsByEnds, stateCount: search.storedStates, isClosed: isClosed,
      initial: initial, frontierRuns: frontierRuns, entries: entries, livenessPool: livenessPool,
      shouldStop: { [self] in shouldGiveUp(worker, $0) },
      obstacle: { [self] _ in search.byteCount + ownBytes > search.bounds.memory ? .memory : .stopped })

    do throws(EvaluationError) {
      try catchingEvaluationErrors { [self] in
        outcomes[number] = check.check(isFinal: isFinal && !liveness.seeksLassosOnly, periodicCheck: periodicCheck)
      }
    } catch {
      if !error.isEndless { evaluationErrors[number] = (error, expansion.packedState) }
    }
    for other in 0..<search.pool.count where other == worker || livenessPool != nil { ce_store(bytes + other, 0) }
  }

  private func shouldGiveUp(_ worker: Int, _ used: Int) -> Bool {
    assert(worker >= 0 && worker < search.pool.count)
    ce_store(bytes + worker, UInt64(used))
    return search.livenessPause(ownBytes, reports: worker == 0)
  }

  /// Withdraws the verdict of each property to which a behaviour owes something when it leaves the state constraint.
  private func retractIfBehavioursLeave() {
    guard search.isExplored, search.counters.statesOutsideConstraint > 0, !search.system.checksLivenessWithinConstraint
    else { return }
    let expansion = NumberedExpansion(search.system, search.packing, search.store, excludesMany: excludesMany)
    liveness.visitCount = { [earlier = liveness.visitCount()] in earlier + expansion.loadCount }
    defer { liveness.current = nil }

    for property in liveness.passingProperties {
      liveness.current = property.index
      var outcome: LivenessOutcome? = LivenessOutcome(obstacle: .memory)
      if let exits = try? ExitSearch(property, expansion) {
        outcome = LivenessOutcome(obstacle: .stopped)
        ignoringTraps { [self] in
          outcome = exits.run(from: initial) { bytes in
            guard search.livenessPause(bytes, reports: true) else { return nil }
            return search.byteCount + bytes > search.bounds.memory ? .memory : .stopped
          }
        }
      }
      if let outcome { liveness.outcomes[property.index] = outcome }
    }
  }

  /// Withdraws the temporal verdicts if every fair behaviour leaves the state constraint. In that case the properties
  /// hold only vacuously, and none of them was really checked.
  ///
  /// One search for a fair behaviour serves all properties. It stops at the first behaviour that it finds, so it visits
  /// every state only if there is none.
  private func retractIfNoFairBehaviour() {
    guard search.counters.statesOutsideConstraint > 0, !liveness.passingProperties.isEmpty, !liveness.isViolated else {
      return
    }
    guard let automaton = try? ProductAutomaton(violating: .never) else {
      return liveness.retractVerdicts(because: .stopped)
    }

    let expansion = NumberedExpansion(search.system, search.packing, search.store, excludesMany: excludesMany)
    let check = LivenessCheck(
      property: Liveness.Property(index: 0, automaton: automaton, conditions: FairnessConditions(search.system)),
      explains: false, expansion: expansion, ends: nil, holdsByEnds: false, stateCount: search.storedStates,
      isClosed: false, initial: initial, frontierRuns: frontierRuns,
      shouldStop: { [self] in search.livenessPause($0, reports: true) }, obstacle: { _ in .stopped })

    var obstacle: LivenessOutcome.Obstacle? = .stopped
    ignoringTraps {
      do throws(LivenessOutcome.Obstacle) { obstacle = try check.isViolable() ? nil : .noBehaviour } catch {
        obstacle = error
      }
    }
    if let obstacle { liveness.retractVerdicts(because: obstacle) }
  }

  private func depth(of state: [UInt64]) -> Int {
    for depth in 1...max(1, search.depth + 1) {
      var isThere = false
      search.forEachState(depth: depth, part: 0, of: 1) { packed in
        if equal(packed, state, width: search.packing.width) { isThere = true }
      }
      if isThere { return depth }
    }
    return 1
  }
}
