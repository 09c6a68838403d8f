import DistCheckKernel
import DistCheckRuntime
import DistCheckTemporal

/// Checks a temporal property on the states that a search has stored, while the workers are at a rendezvous.
struct LivenessCheck<Store: NumberedStore> {
  let property: Liveness.Property
  /// Whether to say which fairness it needs, whatever that costs.
  let explains: Bool
  let expansion: NumberedExpansion<Store>
  /// Where no behaviour comes to a state twice, the search for bad ends, and whether it has shown that the property holds.
  let ends: EndSearch<Store>?
  let holdsByEnds: Bool
  let stateCount: Int
  /// Whether no step leads out of the stored states.
  let isClosed: Bool
  /// The initial states, and all states, by number.
  let initial: [Int]
  let frontierRuns: [FrontierRun]
  /// Where some automata can be entered.
  var entries: [EntryStates] = []
  /// Nil for a check by one thread.
  var livenessPool: LivenessWorkerPool<Store>?
  /// Called now and then with the bytes in use; true to give up.
  let pause: (Int) -> Bool
  /// Why it was given up, with so many bytes in use.
  let obstacle: (Int) -> LivenessOutcome.Obstacle

  /// A periodic check: the states that it begins with, and how many nodes of the product it visits before it gives up.
  struct PeriodicCheck {
    let first: FirstStates<Store>
    let mostVisits: Int
  }

  /// Whether the property is violated by a behaviour within the stored states, and if so by which.
  ///
  /// - Parameters:
  ///   - isFinal: Whether the states are all there are: a property that is not violated holds, and is explained.
  ///   - periodicCheck: For a periodic check; nil for all that can be found.
  func check(isFinal: Bool, periodicCheck: PeriodicCheck? = nil) -> LivenessOutcome {
    let strengths = declared
    var outcome = LivenessOutcome()
    do throws(OutOfMemory) {
      // The result of a periodic check depends on its order of states, which is the same in all searches.
      if let periodicCheck, try !glance(periodicCheck).isViolated { return LivenessOutcome(obstacle: .stopped) }
      if holdsByEnds {
        outcome.productStates = stateCount
        return try explained(outcome)
      }
      if expansion.system.hasFairnessWithinOrbits { return checkOnQuotient(isFinal: isFinal) }
      if isFinal, let ending = property.ending, try holdsHoweverItBegins(strengths) {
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
        let finder = try LassoFinder(search, budget: property.loopPairs) { pause(search.byteCount) }
        guard let lasso = finder.find(from: initial) else { return outcome }
        outcome.lasso = Lasso(lasso, of: expansion.system, property.automaton, property.conditions) {
          expansion.loadPacked($0)
        }
        // No execution: the specification is not what it says it is.
        if outcome.lasso == nil { outcome.isNoExecution = true }
        return outcome
      }
      if isFinal { return try explained(outcome) }
    } catch {
      if !outcome.isViolated { outcome.obstacle = .memory }
    }
    return outcome
  }

  /// Adds to a property that holds whether it is vacuous, and what it needs.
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
      if try holdsHoweverItBegins(weaker) { return false }
      // A behaviour that violates the property only under less fairness avoids these actions.
      let actions = property.conditions.assumptions[assumption].actions.reduce(0 as UInt64) { $0 | 1 << UInt64($1) }
      let search = try product(weaker, isQuick: true, postponed: actions)
      return search.isViolated ? true : search.isGivenUp ? nil : false
    }
    return outcome
  }

  /// The fairness that the specification assumes.
  private var declared: [Fairness.Strength?] { property.conditions.assumptions.map(\.strength) }

  /// Whether there is any fair behaviour within the stored states that violates the property.
  func isViolable() throws(LivenessOutcome.Obstacle) -> Bool {
    if expansion.system.hasFairnessWithinOrbits { return try quotientSearch().violation(declared) != nil }
    guard let search = try? product(declared, isQuick: true) else { throw .memory }
    guard search.isViolated || !search.isGivenUp else { throw .stopped }
    return search.isViolated
  }

  // MARK: On orbits, with fairness for each instance

  private func quotientSearch() throws(LivenessOutcome.Obstacle) -> QuotientSearch<Store> {
    guard let search = try? QuotientSearch(property, expansion, pause: pause) else { throw .memory }
    guard search.product.explore(from: initial, pause: pause) else { throw .stopped }
    return search
  }

  private func checkOnQuotient(isFinal: Bool) -> LivenessOutcome {
    do {
      let search = try quotientSearch()
      var outcome = LivenessOutcome(productStates: search.product.nodeCount, isCut: search.product.isCut)
      guard let violation = try search.violation(declared) else {
        return isFinal ? (try? explained(outcome, quotient: search)) ?? outcome : outcome
      }
      (outcome.isViolated, outcome.lasso) = (true, search.lasso(of: violation, declared))
      return outcome
    } catch { return LivenessOutcome(obstacle: error == .stopped ? obstacle(0) : error) }
  }

  // MARK: On states

  /// The property holds where no behaviour can end as a violation does. How it began is not looked at, so this does not
  /// always tell.
  ///
  /// - Returns: False where some behaviour may violate the property, where there was no time to look, and where the whole
  ///   search is no dearer.
  private func holdsHoweverItBegins(_ strengths: [Fairness.Strength?]) throws(OutOfMemory) -> Bool {
    // A search from the initial states has work for no more workers than there are such states.
    let isShared = livenessPool != nil && isClosed && !property.automaton.automaton.pairsAll
    // Under less fairness, the whole search mostly ends soon.
    let pays =
      strengths == declared
      ? property.beginsWithEnding(isClosed: isClosed) || isShared : property.hasBeginning && isClosed
    // Where there are no cycles, the end of a violation is that of a behaviour, and `EndSearch` has looked for it.
    guard ends == nil, property.ending != nil, pays else { return false }
    let search = try product(strengths, isQuick: true, ofEnding: true)
    return !search.isViolated && !search.isGivenUp
  }

  /// - Parameters:
  ///   - ofEnding: Whether only what violations do in the end is looked for.
  ///   - postponed: Actions that are tried last, by their bits.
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
      postponed: postponed, pause: pause)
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

  /// The same by all workers of a pool; each begins with other states. Nil where the specification failed: a search by
  /// one thread will say how.
  private func sharedProduct(
    _ automaton: ProductAutomaton, _ known: EntryStates?, _ strengths: [Fairness.Strength?],
    _ livenessPool: LivenessWorkerPool<Store>, isQuick: Bool, postponed: UInt64
  ) throws(OutOfMemory) -> ProductSearch<Store>? {
    let search = try ProductSearch(
      automaton, property.conditions, strengths: strengths, expansion, worker: 0, isQuick: isQuick,
      postponed: postponed, pause: livenessPool.members[0].pause)
    var searches = [search]
    for member in livenessPool.members.dropFirst() {
      let other = try ProductSearch(
        automaton.copy(), member.conditions, strengths: strengths, member.expansion, worker: searches.count,
        beside: search, isQuick: isQuick, postponed: postponed, pause: member.pause)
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

  /// A quick search from the first states alone.
  private func glance(_ periodicCheck: PeriodicCheck) throws(OutOfMemory) -> ProductSearch<Store> {
    let search = try ProductSearch(
      property.automaton, property.conditions, strengths: declared, expansion, isQuick: true,
      mostVisits: periodicCheck.mostVisits, pause: pause)
    if property.automaton.automaton.entersAnywhere {
      var position = 0
      while position < periodicCheck.mostVisits && !search.isGivenUp, let number = periodicCheck.first[position] {
        search.enter(number)
        position += 1
      }
    } else {
      for number in initial { search.enter(number) }
    }
    return search
  }

  /// Whether what the property hinges on is true in no state.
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
