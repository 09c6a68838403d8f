import DistCheckKernel
import DistCheckRuntime
import DistCheckTemporal

/// Checks a temporal property on the states that a search has stored, while exploration is paused.
struct LivenessCheck<Store: NumberedStore> {
  let property: Liveness.Property
  /// Whether to find out which fairness assumptions the property needs, however long that takes.
  let explains: Bool
  let expansion: NumberedExpansion<Store>
  /// In an acyclic state graph, the search for violating final states. `holdsByEnds` says whether it has proved the
  /// property.
  let ends: EndSearch<Store>?
  let holdsByEnds: Bool
  let stateCount: Int
  /// Whether every successor of a stored state is also stored.
  let isClosed: Bool
  /// The numbers of the initial states. `frontierRuns` is needed to enumerate all states.
  let initial: [Int]
  let frontierRuns: [FrontierRun]
  var entries: [EntryStates] = []
  /// Nil for a single-threaded check.
  var livenessPool: LivenessWorkerPool<Store>?
  /// Called periodically with the bytes in use. Returns true if the check should give up.
  let shouldStop: (Int) -> Bool
  let obstacle: (Int) -> LivenessOutcome.Obstacle

  /// The limits of a periodic check: the states that it starts from, and the number of product nodes that it may visit.
  struct PeriodicCheck {
    let first: FirstStates<Store>
    let maxVisits: Int
  }

  /// Looks for a behaviour within the stored states that violates the property.
  ///
  /// - Parameters:
  ///   - isFinal: Whether the store has all reachable states. A property that is not violated then holds, and is
  ///     explained.
  ///   - periodicCheck: The limits of a periodic check, or nil for an exhaustive check.
  func check(isFinal: Bool, periodicCheck: PeriodicCheck? = nil) -> LivenessOutcome {
    let strengths = declared
    var outcome = LivenessOutcome()
    do throws(OutOfMemory) {
      // A periodic check continues only if a quick, bounded search finds a violation. That search visits states in a
      // fixed order, so its result is reproducible.
      if let periodicCheck, try !boundedSearch(periodicCheck).isViolated { return LivenessOutcome(obstacle: .stopped) }

      if holdsByEnds {
        outcome.productStates = stateCount
        return try explained(outcome)
      }
      if expansion.system.hasFairnessWithinOrbits { return checkOnQuotient(isFinal: isFinal) }
      if isFinal, let ending = property.ending, try holdsByEndingAlone(strengths) {
        outcome.productStates = stateCount * ending.stateCount
        outcome.isCut = !isClosed
        return try explained(outcome)
      }

      let search = try product(strengths, isQuick: false)
      outcome.productStates = search.visited
      outcome.isCut = search.isCut
      guard !search.isGivenUp else {
        outcome.obstacle = obstacle(search.byteCount)
        return outcome
      }

      if search.isViolated {
        outcome.isViolated = true
        let finder = try LassoFinder(search, budget: property.loopPairs) { shouldStop(search.byteCount) }
        guard let lasso = finder.find(from: initial) else { return outcome }
        outcome.lasso = Lasso(lasso, of: expansion.system, property.automaton, property.conditions) {
          expansion.loadPacked($0)
        }
        // The lasso could not be replayed, so the specification is not deterministic or not symmetric.
        if outcome.lasso == nil { outcome.hasFailedReplay = true }
        return outcome
      }
      if isFinal { return try explained(outcome) }
    } catch {
      if !outcome.isViolated { outcome.obstacle = .memory }
    }
    return outcome
  }

  /// For a property that holds, adds whether it is vacuous and which fairness assumptions it needs.
  private func explained(
    _ outcome: LivenessOutcome, quotient: QuotientSearch<Store>? = nil
  ) throws(OutOfMemory) -> LivenessOutcome {
    var outcome = outcome
    outcome.isVacuous = isVacuous
    guard explains || outcome.isCheapToExplain(assumptions: declared.count) else { return outcome }

    if expansion.system.hasFairnessWithinOrbits {
      guard let search = quotient ?? (try? quotientSearch()) else { return outcome }
      outcome.needs = property.conditions.needs { weaker, _ in try? search.violation(weaker).map { _ in true } ?? false
      }
      return outcome
    }

    outcome.needs = try property.conditions.needs { weaker, assumption throws(OutOfMemory) in
      if ends?.holding([property.automaton], weaker)[0] ?? false { return false }
      if try holdsByEndingAlone(weaker) { return false }
      // Try the weakened assumption's actions last, because any new counterexample is likely to avoid them.
      let actions = property.conditions.assumptions[assumption].actions.reduce(0 as UInt64) { $0 | 1 << UInt64($1) }
      let search = try product(weaker, isQuick: true, postponed: actions)
      if search.isViolated { return true }
      return search.isGivenUp ? nil : false
    }
    return outcome
  }

  private var declared: [Fairness.Strength?] { property.conditions.assumptions.map(\.strength) }

  func isViolable() throws(LivenessOutcome.Obstacle) -> Bool {
    if expansion.system.hasFairnessWithinOrbits { return try quotientSearch().violation(declared) != nil }
    guard let search = try? product(declared, isQuick: true) else { throw .memory }
    guard search.isViolated || !search.isGivenUp else { throw .stopped }
    return search.isViolated
  }

  // MARK: On orbits, with fairness for each instance

  private func quotientSearch() throws(LivenessOutcome.Obstacle) -> QuotientSearch<Store> {
    guard let search = try? QuotientSearch(property, expansion, shouldStop: shouldStop) else { throw .memory }
    try search.explore(from: initial)
    return search
  }

  private func checkOnQuotient(isFinal: Bool) -> LivenessOutcome {
    do {
      let search = try quotientSearch()
      var outcome = LivenessOutcome(productStates: search.product.nodeCount, isCut: search.product.isCut)
      guard let violation = try search.violation(declared) else {
        return isFinal ? (try? explained(outcome, quotient: search)) ?? outcome : outcome
      }
      outcome.isViolated = true
      outcome.lasso = search.lasso(of: violation, declared)
      return outcome
    } catch { return LivenessOutcome(obstacle: error == .stopped ? obstacle(0) : error) }
  }

  // MARK: On states

  /// Tries to prove the property by showing that no fair behaviour has a suffix that the `ending` automaton accepts.
  /// The test ignores how behaviours begin, so it can be inconclusive.
  ///
  /// - Returns: False if some behaviour may violate the property, if time ran out, or if the full search would cost no
  ///   more.
  private func holdsByEndingAlone(_ strengths: [Fairness.Strength?]) throws(OutOfMemory) -> Bool {
    // A search from the initial states can keep only one worker busy for each initial state.
    let isShared = livenessPool != nil && isClosed && !property.automaton.automaton.pairsAll
    // With weakened fairness, this shortcut pays off less often, because the full search usually ends quickly.
    let pays =
      strengths == declared
      ? property.beginsWithEnding(isClosed: isClosed) || isShared : property.hasBeginning && isClosed
    // In an acyclic graph a violation ends by stopping, and `EndSearch` has already looked for that.
    guard ends == nil, property.ending != nil, pays else { return false }
    let search = try product(strengths, isQuick: true, ofEnding: true)
    return !search.isViolated && !search.isGivenUp
  }

  /// - Parameters:
  ///   - ofEnding: Whether to use the `ending` automaton, which accepts only the repeating part of a violation.
  ///   - postponed: A bit mask of the actions to try last.
  private func product(
    _ strengths: [Fairness.Strength?], isQuick: Bool, ofEnding: Bool = false, postponed: UInt64 = 0
  ) throws(OutOfMemory) -> ProductSearch<Store> {
    let automaton = ofEnding ? property.ending! : property.automaton
    let known = entries.first { $0.automaton === automaton }
    if let livenessPool, automaton.automaton.pairsAll || initial.count > 1,
      let search = try sharedProduct(automaton, known, strengths, livenessPool, isQuick: isQuick, postponed: postponed)
    {
      return search
    }

    let search = try ProductSearch(
      automaton, property.conditions, strengths: strengths, expansion, isQuick: isQuick,
      postponed: postponed, shouldStop: shouldStop)
    if automaton.automaton.entersAnywhere {
      expansion.store.forEachNumber(frontierRuns: frontierRuns) {
        search.enter($0, known: known)
        return !search.isGivenUp
      }
    } else {
      for number in initial { search.enter(number) }
    }
    return search
  }

  /// Searches the product with all workers of a pool, each starting from different states. Returns nil after an
  /// evaluation error, which a single-threaded search will then report.
  private func sharedProduct(
    _ automaton: ProductAutomaton, _ known: EntryStates?, _ strengths: [Fairness.Strength?],
    _ livenessPool: LivenessWorkerPool<Store>, isQuick: Bool, postponed: UInt64
  ) throws(OutOfMemory) -> ProductSearch<Store>? {
    let search = try ProductSearch(
      automaton, property.conditions, strengths: strengths, expansion, worker: 0, isQuick: isQuick,
      postponed: postponed, shouldStop: livenessPool.members[0].shouldStop)
    var searches = [search]
    for member in livenessPool.members.dropFirst() {
      let other = try ProductSearch(
        automaton.copy(), member.conditions, strengths: strengths, member.expansion, worker: searches.count,
        beside: search, isQuick: isQuick, postponed: postponed, shouldStop: member.shouldStop)
      searches.append(other)
    }

    let isDone = livenessPool.forEachNumber(among: automaton.automaton.pairsAll ? nil : initial) {
      [searches] worker, number in
      searches[worker].enter(number, known: known)
      return !searches[worker].isGivenUp
    }
    for other in searches.dropFirst() { search.add(other) }
    return isDone && !search.isPathTooLong ? search : nil
  }

  private func boundedSearch(_ periodicCheck: PeriodicCheck) throws(OutOfMemory) -> ProductSearch<Store> {
    let search = try ProductSearch(
      property.automaton, property.conditions, strengths: declared, expansion, isQuick: true,
      maxVisits: periodicCheck.maxVisits, shouldStop: shouldStop)
    if property.automaton.automaton.entersAnywhere {
      var position = 0
      while position < periodicCheck.maxVisits && !search.isGivenUp, let number = periodicCheck.first[position] {
        search.enter(number)
        position += 1
      }
    } else {
      for number in initial { search.enter(number) }
    }
    return search
  }

  private var isVacuous: Bool {
    guard let trigger = property.automaton.property.trigger else { return false }
    var isTriggered = false
    expansion.store.forEachNumber(frontierRuns: frontierRuns) { number in
      expansion.load(number)
      isTriggered = evaluating { trigger(expansion.source) }
      return !isTriggered
    }
    return !isTriggered
  }
}
