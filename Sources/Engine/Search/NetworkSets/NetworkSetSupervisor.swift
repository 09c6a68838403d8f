import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Lets a search of network sets take turns with the explicit search, between two levels.
///
/// The sets get a small share of the explicit search's work. They keep their turn for as long as they find states far
/// faster than the explicit search would, which they do if the states far outnumber the cores and the nodes of the
/// diagrams. All of this is measured in steps and not in seconds, so the choice is the same in every run.
final class NetworkSetSupervisor {
  /// What the explicit search has done so far.
  struct ExplicitSearch {
    let counters: SearchCounters
    let depth: Int
    let byteCount: Int
    /// The `sometimes` properties that have a witness.
    let reachedGoals: Set<Int>
  }

  /// The share of its own work that the explicit search gives to the sets, and the work that they get in any case.
  private static var trialShare: Double { 1 / 32 }
  private static var leastTrial: Double { 100_000 }
  /// The sets keep their turn while they need less than this share of the explicit search's work for their states.
  private static var payingShare: Double { 1 / 2 }
  /// An explicit search needs at least this much memory for a state.
  private static var bytesPerState: UInt64 { 8 }

  /// Nil before the first turn, and after the sets have been given up.
  private(set) var search: NetworkSetSearch?
  private var obstacle: NetworkSetStatistics.Obstacle?
  let setup: SearchSetup
  let control: UnsafeMutablePointer<SearchControl>
  private let needsPaths: Bool
  /// The findings of a finished search, in the terms of the real specification.
  private(set) var findings: Findings

  init(_ setup: SearchSetup, _ control: UnsafeMutablePointer<SearchControl>) {
    self.setup = setup
    self.control = control
    needsPaths = setup.plan.isOn(.witnesses)
    findings = Findings(propertyCount: setup.system.properties.count)
  }

  private var options: NetworkSetOptions { setup.options.networkSets }

  /// The statistics for a result of the explicit search. Nil if the sets were never tried.
  var unusedStatistics: NetworkSetStatistics? {
    let slow = search.map { _ in Self.slowness }
    return (obstacle ?? slow).map { NetworkSetStatistics(obstacle: $0) }
  }

  private static var slowness: NetworkSetStatistics.Obstacle {
    NetworkSetStatistics.Obstacle(reason: "their diagrams grow nearly as fast as the states")
  }

  /// - Parameter pause: Is called regularly.
  /// - Returns: Whether the sets have ended the search. They then have its result.
  func takeTurn(after explicit: ExplicitSearch, pause: (NetworkSetSearch) -> Void) -> Bool {
    guard obstacle == nil, options.use == .always || explicit.counters.storedStates >= options.leastStates,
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
    return endsSearch(search)
  }

  private func begin(_ explicit: ExplicitSearch) -> NetworkSetSearch? {
    search = try? NetworkSetSearch(
      setup.system, options, setup.bounds.extent, control, maxBytes: setup.bounds.memory,
      reachedGoals: explicit.reachedGoals, needsPaths: needsPaths)
    if search == nil { obstacle = NetworkSetStatistics.Obstacle(reason: "there is no memory for them") }
    return search
  }

  private func pays(_ search: NetworkSetSearch, after explicit: ExplicitSearch) -> Bool {
    // A step takes about this long with the step cache, or with the transition cache, in the unit of the sets' work.
    let workPerStep: Double = setup.system.suitsStepCache ? 2 : 0.25
    let counters = explicit.counters
    let explicitWork = workPerStep * Double(counters.generatedStates)
    let workPerState = explicitWork / Double(max(1, counters.exploredStates))

    // The first levels have few states for each core, so a pass by levels may use as much as the sweep before it.
    let allowance = Self.leastTrial + Self.trialShare * explicitWork + Double(search.work.earlier)
    let states = Double(search.stateCount) + Double(search.knownStateCount ?? 0) / 4
    return search.isNearlyDone || Double(search.work.current) < allowance + Self.payingShare * workPerState * states
  }

  private func endsSearch(_ search: NetworkSetSearch) -> Bool {
    switch search.status {
    case .running where control.pointee.isStopped, .stopped: return true
    case .running:
      if search.byteCount > setup.bounds.memory / 8 { giveUp(Self.slowness) }
    case .finished:
      if let confirmed = Findings(confirming: search.findings, in: setup.system) {
        findings = confirmed
        return true
      }
      giveUp(NetworkSetStatistics.Obstacle(reason: "the specification does not confirm one of their findings"))
    case .outOfMemory:
      let mayFit = search.stateCount < setup.bounds.memory.word / Self.bytesPerState || setup.plan.isOn(.spilling)
      guard mayFit else {
        control.pointee.request(.memory)
        return true
      }
      giveUp(NetworkSetStatistics.Obstacle(reason: "they need more memory than single states"))
    case .givenUp(let obstacle): giveUp(obstacle)
    }
    return control.pointee.isStopped && self.search != nil
  }

  private func giveUp(_ obstacle: NetworkSetStatistics.Obstacle) {
    self.obstacle = obstacle
    search = nil
  }
}
