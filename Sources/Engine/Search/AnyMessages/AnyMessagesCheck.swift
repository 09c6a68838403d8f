internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSaturation
import DistCheckSymmetry
import DistCheckSystem

/// Checks a system with any number of messages in flight. It runs a `SaturatedSearch`, and confirms each finding by
/// replaying it in the original system.
final class AnyMessagesCheck {
  private static let attemptLimit: Int = 8
  private static let answerLimit: String =
    "its calls of count and contains have more than 100,000 combinations of results, which is distcheck's limit; "
    + "the networks that it counts need smaller capacities for this search"

  private let setup: SearchSetup
  private let wantedWitnesses: Set<String>
  private let start: ContinuousClock.Instant = .now
  private let control: UnsafeMutablePointer<SearchControl> = .filled(with: SearchControl())
  private let pool: WorkerPool
  private let search: SaturatedSearch
  private let confirmation: Confirmation
  private var system: TransitionSystem { setup.system }

  private var result: CheckResult
  private var undecided: Set<Int>
  /// For each property, the findings that did not replay, and the depths at which they were found.
  private var unconfirmed: [Int: [(finding: SaturationFinding, depth: Int)]] = [:]
  private var lastProgress: ContinuousClock.Instant = .now

  static func result(_ setup: SearchSetup, wantedWitnesses: Set<String>, plainSearch: SearchFunction) -> CheckResult {
    guard let obstacle = setup.plan.reason(against: .anyMessages) ?? setup.system.obstacleToAnyMessages else {
      return AnyMessagesCheck(setup, wantedWitnesses: wantedWitnesses).run(plainSearch)
    }

    let error = EvaluationError(message: obstacle, frames: [], isTrap: false)
    var result = CheckResult(setup.system, failing: CheckResult.Fault(fault: error, place: "the specification"))
    result.isRefused = true
    return result
  }

  private init(_ setup: SearchSetup, wantedWitnesses: Set<String>) {
    let system = setup.system
    self.setup = setup
    self.wantedWitnesses = wantedWitnesses
    result = CheckResult(system, system.actions.map { _ in ActionCoverage() })

    let checked = system.properties.indices.filter {
      [.always, .step, .sometimes].contains(system.properties[$0].kind)
    }
    for index in result.properties.indices where !checked.contains(index) {
      result.properties[index].verdict = .leftOut
    }
    undecided = Set(checked)

    pool = WorkerPool(count: setup.workerCount)
    search = SaturatedSearch(system, checking: checked, setup.bounds, setup.options.searchThresholds, pool, control)
    confirmation = Confirmation(system, search, control)
  }

  private func run(_ plainSearch: SearchFunction) -> CheckResult {
    let watchdog = Watchdog(control, deadline: setup.bounds.timeout.map { start + $0 })
    pool.identity = watchdog.identity
    let before = ce_work_for(watchdog.identity)
    defer {
      _ = ce_work_for(before)
      watchdog.end()
      control.deallocate()
    }

    for index in undecided.sorted() where system.properties[index].writtenPredicate != nil {
      giveUp(index, because: "it is a step property, and the state has counters")
    }
    search.onFinding = { [unowned self] in judge($0) }
    search.onProgress = { [unowned self] in showProgress() }

    let ending = search.run()
    confirmRemaining(by: plainSearch)

    let samples = SaturationSamples(system: system, search: search, control: control)
    if result.fault == nil { test(samples, after: ending) }
    conclude(after: ending)
    addCounts()
    if result.isComplete && system.codeFacts?.orders != nil { result.searched = .listed(search.evaluatedStates) }
    return result
  }

  // MARK: Findings

  private func judge(_ finding: SaturationFinding) {
    if finding.error?.isEndless == true {
      result.unfinished = finding.part.name(in: system)
    } else if finding.error?.signal?.kind == .tooManyAnswers {
      search.end()
      refuse(finding, because: Self.answerLimit)
    } else if case .property(let index) = finding.part, finding.error == nil || finding.readsNetwork {
      guard undecided.contains(index) else { return }
      guard finding.readsNetwork else { return confirm(finding, of: index) }
      giveUp(
        index, because: finding.error == nil ? "it forbids steps that change only the network" : "it reads the network")
    } else {
      search.end()
      if finding.readsNetwork { refuse(finding, because: Self.rule(for: finding.part)) } else { confirmError(finding) }
    }
  }

  private func confirm(_ finding: SaturationFinding, of index: Int) {
    // Limit the replay attempts per depth, because findings at the same depth tend to fail for the same reason.
    guard unconfirmed[index, default: []].count(where: { $0.depth == search.depth }) < 2 else { return }

    let property = system.properties[index]
    if let trace = confirmation.trace(to: finding) {
      settle(index, by: trace)
    } else {
      unconfirmed[index, default: []].append((finding, search.depth))
      guard unconfirmed[index]?.count == Self.attemptLimit else { return }
      settle(index, as: .inconclusive)
    }
    if property.kind != .sometimes { search.endsAfterLevel = true }
  }

  private func confirmRemaining(by plainSearch: SearchFunction) {
    for (index, findings) in unconfirmed.sorted(by: { $0.key < $1.key })
    where result.fault == nil && result.violated.isEmpty && !control.pointee.isStopped {
      let time = setup.bounds.timeout.map { max(.milliseconds(1), $0 - (.now - start)) }
      let trace = confirmation.trace(like: findings[0].finding, deciding: index, setup, within: time, by: plainSearch)
      if let trace { settle(index, by: trace) }
    }
  }

  private func settle(_ index: Int, by trace: Trace) {
    let property = system.properties[index]
    unconfirmed[index] = nil
    settle(index, as: property.kind == .sometimes ? .holds : .violated)
    if property.kind != .sometimes || wantedWitnesses.contains(property.name) { result.properties[index].trace = trace }
  }

  private func settle(_ index: Int, as verdict: CheckResult.Property.Verdict) {
    result.properties[index].verdict = verdict
    undecided.remove(index)
    search.stopChecking(index)
  }

  /// Stops checking a property. If it is a guarantee, or was asked for by name, the model can no longer pass.
  private func giveUp(_ index: Int, because reason: String) {
    let property = system.properties[index]
    let isGuarantee = property.kind != .sometimes && !system.lemmas.contains(property.name)
    let isNamed = !system.unselected.isEmpty || wantedWitnesses.contains(property.name)
    settle(index, as: isGuarantee || isNamed || unconfirmed[index] != nil ? .inconclusive : .leftOut)
    result.remarks.append(
      (property.location, "\"\(property.name)\" cannot be checked with any number of messages, because \(reason)"))
  }

  private func confirmError(_ finding: SaturationFinding) {
    guard result.violated.isEmpty, var fault = fault(of: finding) else { return }
    guard let trace = confirmation.trace(to: finding) else {
      // A signal needs no confirmation, because the search cannot go on without the value that it has left out.
      guard fault.fault.signal == nil else { return result.fault = fault }
      return remarkOnUnconfirmed(finding, "\(fault.place) fails (\(fault.fault.message))")
    }

    if fault.action != nil, let step = trace.steps.last { fault.place = "action \(step.title)" }
    fault.trace = trace
    result.fault = fault
  }

  private func refuse(_ finding: SaturationFinding, because reason: String) {
    guard result.violated.isEmpty, var fault = fault(of: finding) else { return }
    fault.fault = fault.fault.explained(as: reason)
    result.fault = fault
    result.isRefused = true
  }

  private static func rule(for part: SpecificationPart) -> String {
    part == .constraint
      ? "it depends on the messages in flight; a constraint may only put an upper bound on the network's count"
      : "it reads messages in flight; an action may only receive a message, send messages, drop them with removeAll, "
        + "and skip sending a message if it is already in flight or the network is full; "
        + "see distcheck help any-messages"
  }

  private func fault(of finding: SaturationFinding) -> CheckResult.Fault? {
    finding.error.map { CheckResult.Fault(fault: $0, place: finding.part.name(in: system), part: finding.part) }
  }

  private func remarkOnUnconfirmed(_ finding: SaturationFinding, _ claim: String) {
    let location =
      switch finding.part {
      case .action(let index): system.actions[index].location
      case .property(let index): system.properties[index].location
      case .constraint, .mayStop: system.actions[0].location
      }
    result.remarks.append(
      (location, "with any number of messages, \(claim), but \(confirmation.obstacle(to: finding))"))
  }

  // MARK: The result

  private var asymmetryOfSuspectParts: Flaw? {
    guard let check = system.symmetry.flatMap({ SymmetryCheck.forSuspectParts($0, system) }) else { return nil }
    defer { check.deallocate() }
    for state in search.evaluatedStates {
      if control.pointee.isStopped { break }
      if let flaw = check.asymmetry(of: state, thorough: true, seed: nil) { return flaw }
    }
    return nil
  }

  private func test(_ samples: SaturationSamples, after ending: SaturatedSearch.Ending) {
    // Skip the symmetry test after a violation, because the replay has already confirmed the counterexample.
    var flaw = samples.flawOfSpecification(testsSymmetry: result.violated.isEmpty)
    if flaw == nil && ending == .complete && result.violated.isEmpty { flaw = asymmetryOfSuspectParts }
    if flaw == nil && ending == .inconsistent {
      flaw = Flaw(
        place: "the specification",
        message: "it is not deterministic: receiving a message gave different results in the same state; "
          + "the usual cause is the iteration order of a Set or a Dictionary")
    }
    if flaw == nil, ending == .complete, let state = samples.uncoveredState() {
      let cause = system.isSymmetric ? "the specification is not symmetric, or this is" : "this is"
      let text = system.text(system.packing.pack(state))
      flaw = Flaw(
        engineBug:
          "the search with any number of messages has missed a reachable state (\(text)); \(cause) a bug in distcheck")
      result.isEngineFault = true
    }
    if flaw == nil && ending == .tooManyMessages {
      flaw = Flaw(
        place: "the specification",
        message: "it can send more than 16,384 different messages, which is distcheck's limit for this search; "
          + "bound the values in them")
      result.isRefused = true
    }
    guard let flaw else { return }

    let error = EvaluationError(message: flaw.message, frames: [], isTrap: false)
    result.fault = CheckResult.Fault(fault: error, place: flaw.place, part: flaw.part)
    for index in result.properties.indices where result.properties[index].verdict != .leftOut {
      result.properties[index].verdict = .inconclusive
      result.properties[index].trace = nil
    }
  }

  private func conclude(after ending: SaturatedSearch.Ending) {
    result.stopReason = ending == .decided ? nil : control.pointee.stopReason
    if ending == .complete
      && !system.initialStates.contains(where: MoveInterpreter(system, search.networks).mayContinue)
    {
      result.stopReason = .constraint
    }
    result.isComplete = ending == .complete && result.fault == nil && result.stopReason == nil

    for index in undecided where result.isComplete && unconfirmed[index] == nil {
      result.properties[index].verdict = system.properties[index].kind == .sometimes ? .violated : .holds
    }

    if result.fault != nil {
      result.verdict = .specificationError
    } else if !result.violated.isEmpty {
      result.verdict = .violated
    } else if result.isComplete && !result.properties.contains(where: { $0.verdict == .inconclusive }) {
      let isAnythingChecked = result.properties.contains { $0.verdict == .holds }
      if isAnythingChecked { result.verdict = .holds }
    }

    for (index, findings) in unconfirmed.sorted(by: { $0.key < $1.key }) where result.verdict == .inconclusive {
      let property = system.properties[index]
      remarkOnUnconfirmed(
        findings[0].finding, "\"\(property.name)\" is \(property.kind == .sometimes ? "reached" : "violated")")
    }
  }

  private var generatedStates: Int {
    system.actions.indices.reduce(system.initialStates.count) { $0 + search.coverage(of: $1).taken }
  }

  private func addCounts() {
    result.facts.coreCount = search.coreCount
    result.distinctStates = search.exploredStates
    result.generatedStates = generatedStates
    result.depth = search.depth
    result.unexploredStates = search.queuedStates
    result.statesOutsideConstraint = search.statesOutsideConstraint
    result.stateBits = system.packing.bits
    result.threads = pool.count
    result.searchMemory = search.byteCount
    result.peakMemory = Machine.peakMemory
    result.elapsed = .now - start

    for (index, action) in system.actions.enumerated() {
      result.actions[index].coverage = search.coverage(of: index)
      // Suppress the "never enabled" warning for actions that receive. This search skips messages that have no effect,
      // so their coverage is incomplete.
      if system.network(of: action) != nil { result.actions[index].isOptional = true }
    }
  }

  private func showProgress() {
    guard let onProgress = setup.onProgress, .now - lastProgress >= .milliseconds(500) else { return }
    lastProgress = .now

    let progress = Progress(
      distinctStates: search.exploredStates, generatedStates: generatedStates, depth: search.depth,
      queued: search.queuedStates, elapsed: .now - start, memory: Machine.peakMemory)
    onProgress(progress)
  }
}
