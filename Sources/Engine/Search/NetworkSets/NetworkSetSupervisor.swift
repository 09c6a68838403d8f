import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Lets a search of network sets take turns with the explicit search, between two levels.
///
/// The sets get a small share of the explicit search's work. They keep their turn for as long as they find states far
/// faster than the explicit search would, which they do if the states far outnumber the cores and the nodes of the
/// diagrams. All of this is measured in steps and not in seconds, so the choice is the same in every run. The one
/// exception is the watchdog's time limit for a predicate that may not end; see `SearchControl.isSpeculating`.
final class NetworkSetSupervisor {
  /// What the explicit search has done so far.
  struct ExplicitSearch {
    let counters: SearchCounters
    let byteCount: Int
    /// The `sometimes` properties that have a witness.
    let reachedGoals: Set<Int>
  }

  /// The share of its own work that the explicit search gives to the sets. It is larger the closer they are to paying.
  private static var trialShares: ClosedRange<Double> { 1 / 64...1 / 12 }
  /// The sets keep their turn while they need less than this share of the explicit search's work for their states.
  private static var payingShare: Double { 1 / 2 }

  /// Nil before the first turn, and after the sets have been given up.
  private(set) var search: NetworkSetSearch?
  private var obstacle: NetworkSetStatistics.Obstacle?
  private let setup: SearchSetup
  private let control: UnsafeMutablePointer<SearchControl>
  private let needsPaths: Bool
  private lazy var suitsStepCache: Bool = setup.system.suitsStepCache
  private let options: NetworkSetOptions
  /// The findings of a finished search, in the terms of the real specification.
  private(set) var findings: Findings

  init(_ setup: SearchSetup, _ control: UnsafeMutablePointer<SearchControl>) {
    self.setup = setup
    self.control = control
    options = setup.options.networkSets
    needsPaths = setup.plan.isOn(.witnesses)
    findings = Findings(propertyCount: setup.system.properties.count)
  }

  /// The statistics for a result of the explicit search. Nil if the sets were never tried.
  var unusedStatistics: NetworkSetStatistics? {
    let slow = search.map { _ in Self.slowness }
    return (obstacle ?? slow).map { NetworkSetStatistics(obstacle: $0) }
  }

  private static var slowness: NetworkSetStatistics.Obstacle {
    NetworkSetStatistics.Obstacle(
      reason: "they did not find states much faster; --network-sets always uses them anyway")
  }

  /// - Parameter pause: Is called regularly.
  /// - Returns: Whether the sets have ended the search. They then have its result.
  func takeTurn(after explicit: ExplicitSearch, pause: (NetworkSetSearch) -> Void) -> Bool {
    guard obstacle == nil, options.use == .always || work(of: explicit) >= Double(options.leastExplicitWork),
      let search = search ?? begin(explicit)
    else { return false }

    search.maxBytes = setup.bounds.memory - explicit.byteCount
    // Predicates can fail on messages that are not in flight. A real error is evaluated again for the report.
    holdingTrapMessages {
      var nextPause = 0
      while search.status == .running && (options.use == .always || pays(search, after: explicit)) {
        search.advance()
        guard case let work = search.work.current + search.work.earlier, work >= nextPause else { continue }
        nextPause = work + 20_000
        pause(search)
        if control.pointee.isStopped { break }
      }
    } isReported: { _ in
      false
    }
    pause(search)
    return endsSearch(search, after: explicit)
  }

  private func begin(_ explicit: ExplicitSearch) -> NetworkSetSearch? {
    search = try? NetworkSetSearch(
      setup.system, options, setup.bounds.extent, control, maxBytes: setup.bounds.memory,
      reachedGoals: explicit.reachedGoals, needsPaths: needsPaths)
    if search == nil { obstacle = NetworkSetStatistics.Obstacle(reason: "there is no memory for them") }
    return search
  }

  /// The time of the explicit search, in the unit of the sets' work.
  private func work(of explicit: ExplicitSearch) -> Double {
    // These are the times of a state and of a step with the step cache, or else with the transition cache.
    let costs: (state: Double, step: Double) = suitsStepCache ? (6, 2) : (1, 0.25)
    return costs.state * Double(explicit.counters.exploredStates) + costs.step
      * Double(explicit.counters.generatedStates)
  }

  private func pays(_ search: NetworkSetSearch, after explicit: ExplicitSearch) -> Bool {
    let explicitWork = work(of: explicit)
    let states = Double(search.stateCount) + Double(search.knownStateCount ?? 0) / 4
    let savedWork = states * explicitWork / Double(max(1, explicit.counters.exploredStates))

    let work = Double(search.work.current)
    let trial = min(max(Self.trialShares.lowerBound, savedWork / max(1, work) / 8), Self.trialShares.upperBound)
    // The first levels have few states for each core, so a pass by levels may use as much as the sweep before it.
    let allowance = Double(options.leastTrial) + trial * explicitWork + Double(search.work.earlier)
    return search.isNearlyDone || work < allowance + Self.payingShare * savedWork
  }

  private func endsSearch(_ search: NetworkSetSearch, after explicit: ExplicitSearch) -> Bool {
    switch search.status {
    case .running where control.pointee.isStopped, .stopped:
      let states = search.knownStateCount ?? search.stateCount
      if states > explicit.counters.storedStates || search.suspicion != nil || search.unfinished != nil { return true }
      giveUp(Self.slowness)
    case .running:
      if search.byteCount > setup.bounds.memory / 8 { giveUp(Self.slowness) }
    case .finished:
      if let confirmed = Findings(confirming: search.findings, in: setup.system) {
        findings = confirmed
        return true
      }
      giveUp(NetworkSetStatistics.Obstacle(reason: "the specification does not confirm one of their findings"))
    case .outOfMemory: giveUp(NetworkSetStatistics.Obstacle(reason: "they ran out of memory"))
    case .givenUp(let obstacle): giveUp(obstacle)
    }
    return false
  }

  private func giveUp(_ obstacle: NetworkSetStatistics.Obstacle) {
    self.obstacle = obstacle
    search = nil
  }
}
