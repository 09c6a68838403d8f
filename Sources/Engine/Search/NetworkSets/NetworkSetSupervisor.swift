import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Lets a search of network sets take turns with the explicit search, between two levels.
///
/// The sets get a small share of the explicit search's work. They keep their turn for as long as they find states far
/// faster than the explicit search would, which they do if the states far outnumber the cores and the nodes of the
/// diagrams. All of this is measured in steps and not in seconds, so the choice is the same in every run. The one
/// exception is the watchdog's time limit for a predicate that may not end; see `SearchControl.isSpeculating`.
///
/// With temporal properties, the explicit search keeps a small share too, because it finds short lassos sooner. The sets
/// also look for lassos now and then, among the states that they have explored.
///
/// A checkpoint does not have the sets. After one, the explicit search therefore gets half of the work, so that a series
/// of interrupted runs still comes to an end. It gets all of it unless the time limit is a quarter longer than the search
/// has lasted. That is the only choice that depends on a clock.
final class NetworkSetSupervisor {
  /// What the explicit search has done so far.
  struct ExplicitSearch {
    let counters: SearchCounters
    let byteCount: Int
    /// The `sometimes` properties that have a witness.
    let reachedGoals: Set<Int>
    /// The counters in the checkpoint from which the search has resumed, if it has.
    let resumed: SearchCounters?
  }

  /// The temporal or `possible` property that the sets are checking, and how many sets they have looked at.
  typealias Check = (property: Int, visits: Int)

  /// The share of its own work that the explicit search gives to the sets in any case.
  private static var leastTrialShare: Double { 1 / 64 }
  /// The sets keep their turn while they need less than this share of the explicit search's work for their states.
  private static var payingShare: Double { 1 / 2 }
  /// With temporal properties, the explicit search gets another level if that keeps it within this share of the work.
  private static var explicitShare: Double { 1 / 48 }
  /// The sets look for a lasso whenever their work has grown by this factor, and spend this part of it on that.
  private static var lassoSearchFactor: Int { 4 }
  private static var lassoSearchPart: Int { 12 }

  /// Nil before the first turn, and after the sets have been given up.
  private(set) var search: NetworkSetSearch?
  private var obstacle: NetworkSetStatistics.Obstacle?
  private let setup: SearchSetup
  private let control: UnsafeMutablePointer<SearchControl>
  private let needsPaths: Bool
  private lazy var costs: ExplicitCosts = ExplicitCosts(
    setup.system, mayUseTables: setup.plan.isOn(.tables), checkCount: checkCount)
  private let threads: NetworkSetSearch.Threads
  /// The function that the current turn calls regularly.
  private var pause: (NetworkSetSearch, Check?) -> Void = { _, _ in }
  private let options: NetworkSetOptions
  /// The findings of a finished search, in the terms of the real specification.
  private(set) var findings: Findings

  /// The liveness check that has ended the search, and why it was cut short, if it was.
  private(set) var round: SetLivenessRound?
  private(set) var stopOfRound: StopReason?
  /// Nil unless the temporal properties are checked.
  private let liveness: Liveness?
  private lazy var conditions: FairnessConditions = FairnessConditions(setup.system)
  private var nextLassoSearch: Int

  init(
    _ setup: SearchSetup, _ liveness: Liveness?, _ control: UnsafeMutablePointer<SearchControl>, _ watchdog: Watchdog
  ) {
    self.setup = setup
    threads = NetworkSetSearch.Threads(count: setup.workerCount, identity: watchdog.identity)
    self.liveness = liveness?.isWanted == true ? liveness : nil
    nextLassoSearch = self.liveness?.hasPeriodicChecks == true ? setup.options.networkSets.firstLassoSearch : .max
    self.control = control
    options = setup.options.networkSets
    needsPaths = setup.plan.isOn(.witnesses)
    findings = Findings(propertyCount: setup.system.properties.count)
  }

  /// The statistics for a result of the explicit search. Nil if the sets were never tried.
  var unusedStatistics: NetworkSetStatistics? {
    (obstacle ?? search?.slowness).map { NetworkSetStatistics(obstacle: $0) }
  }

  /// The number of properties that need the graph of all states.
  private var checkCount: Int {
    (liveness?.properties.count ?? 0) + setup.system.properties.count { $0.kind == .possible }
  }

  private static var lackOfMemory: NetworkSetStatistics.Obstacle {
    NetworkSetStatistics.Obstacle(reason: "they ran out of memory")
  }

  /// - Parameter pause: Is called regularly.
  /// - Returns: Whether the sets have ended the search. They then have its result.
  func takeTurn(after explicit: ExplicitSearch, pause: @escaping (NetworkSetSearch, Check?) -> Void) -> Bool {
    guard obstacle == nil, options.use == .always || costs.exceeds(options.leastExplicitWork, explicit.counters),
      let search = search ?? begin(explicit)
    else { return false }

    self.pause = pause
    defer { self.pause = { _, _ in } }
    search.maxBytes = setup.bounds.memory - explicit.byteCount
    // Predicates can fail on messages that are not in flight. A real error is evaluated again for the report.
    return holdingTrapMessages {
      var nextPause = 0
      while search.status == .running && (options.use == .always || pays(search, after: explicit)) {
        search.advance()
        guard case let work = search.work.current + search.work.earlier, work >= min(nextPause, nextLassoSearch) else {
          continue
        }
        nextPause = work + 20_000
        pause(search, nil)
        if control.pointee.isStopped { break }
        guard search.isExploring else { continue }

        if work >= nextLassoSearch {
          nextLassoSearch = Self.lassoSearchFactor * (work + 1)
          if findsLasso(search, maxWork: max(options.leastTrial, work / Self.lassoSearchPart)) { return true }
          if obstacle != nil { return false }
        }
        if isTurnOfExplicitSearch(explicit, after: work) { return false }
      }
      pause(search, nil)
      return endsSearch(search, after: explicit)
    } isReported: { _ in
      false
    }
  }

  private func isTurnOfExplicitSearch(_ explicit: ExplicitSearch, after work: Int) -> Bool {
    guard options.use != .always else { return false }
    let done = costs.work(ofSearch: explicit.counters)
    if let resumed = explicit.resumed { return done - costs.work(ofSearch: resumed) < Double(work) }

    // The explicit search finds nothing sooner than the sets do, unless it looks for lassos.
    guard nextLassoSearch != .max, explicit.byteCount < setup.bounds.memory / 16 else { return false }
    let growth = Double(explicit.counters.storedStates) / Double(max(1, explicit.counters.exploredStates))
    return growth * done < Self.explicitShare * Double(work)
  }

  private func begin(_ explicit: ExplicitSearch) -> NetworkSetSearch? {
    if options.use != .always, let earlier = explicit.resumed?.elapsed, let limit = setup.bounds.timeout,
      limit < earlier * 1.25
    {
      obstacle = NetworkSetStatistics.Obstacle(
        reason: "they have to start again, and need a longer --timeout than the search has had so far")
      return nil
    }
    search = try? NetworkSetSearch(
      setup.system, options, setup.bounds.extent, control, maxBytes: setup.bounds.memory,
      reachedGoals: explicit.reachedGoals, needsPaths: needsPaths,
      fairness: liveness.map { _ in conditions.condition(of:_:in:) },
      threads: liveness == nil && checkCount == 0 ? threads : nil)
    if search == nil { obstacle = NetworkSetStatistics.Obstacle(reason: "there is no memory for them") }
    return search
  }

  private func pays(_ search: NetworkSetSearch, after explicit: ExplicitSearch) -> Bool {
    let explicitWork = costs.wholeWork(explicit.counters)
    let savedWork = costs.savedWork(by: search, explicit.counters)
    let work = Double(search.work.current) - costs.sharedWork(with: search)
    let trial = max(Self.leastTrialShare, costs.trialShare(of: search, gain: savedWork / max(1, work)))
    // The first levels have few states for each core, so a pass by levels may use as much as the sweep before it.
    let allowance = Double(options.leastTrial) + trial * explicitWork + Double(search.work.earlier)
    // The explicit search would first have to catch up with sets that are far ahead.
    let payingShare = search.stateCount / 16 > explicit.counters.storedStates ? 1 : Self.payingShare
    return search.isNearlyDone || work < allowance + payingShare * savedWork
  }

  private func endsSearch(_ search: NetworkSetSearch, after explicit: ExplicitSearch) -> Bool {
    switch search.status {
    case .running where control.pointee.isStopped, .stopped:
      let states = search.knownStateCount ?? search.stateCount
      if states > explicit.counters.storedStates || search.suspicion != nil || search.unfinished != nil { return true }
      giveUp(search.slowness)
    case .running:
      if search.byteCount > setup.bounds.memory / 8 { giveUp(search.slowness) }
    case .finished:
      if let confirmed = Findings(confirming: search.findings, in: setup.system) {
        findings = confirmed
        // As in the explicit search, a safety violation leaves the other properties open.
        return !search.isComplete && !search.isCut || checksLiveness(search, after: explicit)
      }
      giveUp(NetworkSetStatistics.Obstacle(reason: "the specification does not confirm one of their findings"))
    case .outOfMemory: giveUp(Self.lackOfMemory)
    case .givenUp(let obstacle): giveUp(obstacle)
    }
    return false
  }

  // MARK: Liveness

  /// Returns the round, and why it has ended early, if it has.
  private func runRound(on search: NetworkSetSearch, maxWork: Int) -> (round: SetLivenessRound, halt: SetHalt?) {
    let round = SetLivenessRound(setup.system, liveness, conditions, options)
    do {
      try round.run(on: search, maxWork: maxWork) { [pause] visits in pause(search, round.current.map { ($0, visits) })
      }
      return (round, nil)
    } catch { return (round, error) }
  }

  private func findsLasso(_ search: NetworkSetSearch, maxWork: Int) -> Bool {
    let (round, halt) = runRound(on: search, maxWork: maxWork)
    if case .aborted(.givenUp(let obstacle)) = halt { giveUp(obstacle) }
    guard obstacle == nil, round.isViolated, halt != .aborted(.outOfMemory) else { return false }

    // The path to a witness is known only once its level is finished.
    if !needsPaths { findings = Findings(confirming: search.findings, in: setup.system) ?? findings }
    accept(round) { $0.isViolated }
    return true
  }

  /// Returns false if the explicit search has to go on.
  private func checksLiveness(_ search: NetworkSetSearch, after explicit: ExplicitSearch) -> Bool {
    if needsPaths { search.keepWitnessPaths() }
    let affordable = Double(options.leastExplanationWork) + 2 * costs.savedWork(by: search, explicit.counters)
    let maxWork = options.use == .always ? .max : Int(min(affordable, 1e18))
    let (round, halt) = runRound(on: search, maxWork: maxWork)

    // A state takes at least a few bytes.
    let isTooLarge = search.stateCount > setup.bounds.memory / 8
    switch halt {
    case nil: break
    case .workLimit: giveUp(.slowness)
    case .aborted(.givenUp(let obstacle)): giveUp(obstacle)
    case .aborted(.outOfMemory) where !isTooLarge: giveUp(Self.lackOfMemory)
    case .aborted(.outOfMemory): stopOfRound = .memory
    case .aborted: stopOfRound = control.pointee.stopReason
    }
    guard obstacle == nil else { return false }

    if stopOfRound == .memory { liveness?.refuse(.memory) }
    accept(round) { _ in true }
    return true
  }

  private func accept(_ round: SetLivenessRound, where isAccepted: (LivenessOutcome) -> Bool) {
    self.round = round
    for (index, outcome) in round.outcomes where isAccepted(outcome) { liveness?.outcomes[index] = outcome }
  }

  private func giveUp(_ obstacle: NetworkSetStatistics.Obstacle) {
    self.obstacle = obstacle
    search = nil
  }
}
