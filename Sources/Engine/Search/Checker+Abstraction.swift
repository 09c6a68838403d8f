import DistCheckKernel
import DistCheckStateSpace

// Searches among smaller states: without what is erased (`Erasure`) or dead, and by the representatives of a view.
extension Checker {
  /// The prefix of a checkpoint's note about the erasure.
  private static let erasureNote = "erasure="
  /// The words that end that note. The checkpoints of 4f62dfaa lack all, those of c4f61c70 the last two,
  /// and those of aa9174d5 the last.
  private static let marks: [String] = ["calls", "services", "handlers"]

  /// Whether a checkpoint is of a search that left out behaviour of programs, such as orders of requests or crashes before replies.
  func lacksSteps(_ notes: [String]) -> Bool {
    guard let note = notes.last(where: { $0.hasPrefix(Self.erasureNote) }) else { return false }
    let limitsTimeouts =
      system.faultLimits != nil && system.actions.contains { $0.fault == .delay && $0.messageOffset != nil }
    let correctsHandlers = system.hasCorrectedHandlers || system.beforeHandlerCorrections != nil
    let isCorrected = [system.released != nil || limitsTimeouts, system.uncorrected != nil, correctsHandlers]
    return zip(isCorrected, Self.marks).contains { $0 && !note.contains($1) }
  }

  /// Nil unless the search drops some requests.
  private var dropping: (any RequestDropping)? { system.lateRequests.flatMap { $0.fields.isEmpty ? nil : $0 } }

  /// Fairness and chance tell whether a request is taken. The other reductions are made for the states as they are.
  private var canDropRequests: Bool {
    dropsLateRequests && system.relation == nil && system.deadValues.isEmpty && view == nil && !system.hasChance
      && system.quantities.isEmpty && !(options.checksLiveness && system.properties.contains(where: \.isTemporal))
  }

  /// A reduced search applies no view: its relation is that of the steps as they are written.
  private var view: AbstractView? { system.relation == nil ? system.abstractView : nil }

  private var dependsOnFairness: Bool {
    system.relation == nil && system.properties.contains(where: \.isTemporal)
      && system.actions.contains { $0.fairness.strength != nil }
  }

  /// The system in which lassos are looked for.
  private func forLassos(_ viewed: TransitionSystem, _ erased: TransitionSystem) -> TransitionSystem {
    let hidesChanges = view != nil || system.actions.contains { $0.unnumbered != nil }
    return dependsOnFairness && hidesChanges ? viewed.withPulse(erased.actions) : viewed
  }

  /// The checker of the smaller system, by what the erasure knows now; and the systems that it is made of.
  private var abstraction: (checker: Checker, viewed: TransitionSystem, erased: TransitionSystem) {
    let erased = system.erasure?.erasing(system) ?? system
    let viewed = view?.applied(to: erased) ?? dropping?.applied(to: erased) ?? system.deadValues.applied(to: erased)
    var checker = self
    checker.system = options.checksLiveness ? forLassos(viewed, erased) : viewed
    return (checker, viewed, erased)
  }

  private var hasAbstraction: Bool { system.erasure != nil || view != nil || !system.deadValues.isEmpty }

  /// The checker that `abstractly` hands to its search on another rank, whose erasure knows this.
  func abstracted(knowing knowledge: [UInt64]) -> Checker {
    system.knowledge = knowledge
    return hasAbstraction ? abstraction.checker : self
  }

  /// Searches until nothing erased is read, and shows what was found with whole states.
  ///
  /// - Parameter search: Gets the checker of the smaller system, and whether this is the first attempt.
  func abstractly<Failure>(
    _ search: (Checker, _ isFirst: Bool) throws(Failure) -> CheckResult
  ) throws(Failure) -> CheckResult {
    guard hasAbstraction else { return try search(self, true) }
    if let relation = system.relation {
      if let accesses = relation.accesses {
        system.erasure?.keep(accesses)
      } else {
        _ = system.erasure?.keepEverything()
      }
    }
    if options.checksLiveness && dependsOnFairness { system.erasure?.keepForFairness(of: system.actions) }
    let start = ContinuousClock.now
    if let fault = system.erasure?.learnFromWalks(of: system, checksLiveness: options.checksLiveness) {
      return CheckResult(system, failing: fault)
    }
    if canDropRequests { system.lateRequests?.choose(in: system) }
    var isFirst = true
    while true {
      let abstraction = abstraction
      let (viewed, erased) = (abstraction.viewed, abstraction.erased)
      var checker = abstraction.checker
      checker.bounds.timeout = bounds.timeout.map { max(.milliseconds(1), $0 - (.now - start)) }
      if system.erasure != nil {
        checker.options.checkpoint?.notes.append(
          Self.erasureNote + (system.knowledge.map { "\($0)" } + Self.marks).joined(separator: ","))
      }
      var result = try search(checker, isFirst)
      isFirst = false
      if dropping != nil { result.properties.remove(at: system.properties.count) }
      if show(&result, of: viewed, erased) {
        result.facts.ghosts = system.erasure?.ghosts ?? []
        result.facts.droppedRequests = dropping?.fields ?? []
        for index in result.actions.indices where result.actions[index].coverage.enabled == 0 {
          if dropping?.takers.contains(result.actions[index].name) ?? false { result.actions[index].isOptional = true }
        }
        result.facts.view = view?.name
        result.facts.deadFields = system.deadValues.fields.map(\.name).withoutRepetitions
        result.facts.deadMessages = system.deadValues.messages.map(\.name).withoutRepetitions
        return result
      }
    }
  }

  /// Lets the erasure go on with what it knew when a checkpoint was written.
  func restoreErasure(from notes: [String]) {
    guard let note = notes.last(where: { $0.hasPrefix(Self.erasureNote) }) else { return }
    system.knowledge = note.dropFirst(Self.erasureNote.count).split(separator: ",").compactMap { UInt64($0) }
  }

  /// Gives the traces of a result their whole states.
  ///
  /// - Returns: False where the result counts for nothing, and the erasure now keeps more.
  private func show(_ result: inout CheckResult, of searched: TransitionSystem, _ erased: TransitionSystem) -> Bool {
    if let fault = result.fault, let erasure = system.erasure {
      if dropping?.learn(from: fault.fault) ?? false { return false }
      switch erasure.learn(from: fault.fault, isOfAction: fault.action != nil) {
      case .learned: return false
      case _ where keepRequests(): return false
      case .misuse(let message): result.fault?.fault.message = message
      case .unrelated:
        guard isInDoubt(fault, erased), erasure.keepEverything() else { break }
        return false
      }
    }
    for index in result.properties.indices {
      guard let trace = result.properties[index].trace else { continue }
      let isDeadlock = result.properties[index].kind == .deadlock
      guard let whole = whole(trace, of: searched, erased, comesToRest: isDeadlock) else {
        if keepRequests() { return false }
        result = CheckResult(system, failing: noExecution)
        return true
      }
      result.properties[index].trace = whole
    }
    if let trace = result.fault?.trace { result.fault?.trace = whole(trace, of: searched, erased) }
    return true
  }

  /// - Returns: Whether some were dropped until now.
  private func keepRequests() -> Bool {
    guard let dropping else { return false }
    dropping.knowledge = []
    return true
  }

  /// Whether the erasure may be what has caused a failure: an erased ghost has a value that no effect expects, and the
  /// value to which a local is reset can single out an identity.
  private func isInDoubt(_ fault: CheckResult.Fault, _ erased: TransitionSystem) -> Bool {
    guard let trace = fault.trace, trace.steps.last?.state == nil else {
      return system.isSymmetric && fault.fault.frames.isEmpty
    }
    do {
      try catchingEvaluationErrors { [system] in _ = try? trace.token.path.states(in: system) }
      return true
    } catch { return false }
  }

  private var noExecution: CheckResult.Fault {
    let flaw = view?.flaw("what the search has found is no execution of the specification")
    return CheckResult.Fault(
      fault: EvaluationError(message: flaw?.message ?? "", frames: [], isTrap: false), place: flaw?.place ?? "")
  }

  /// The trace with whole states, or with erased ones where a ghost field overflows on the way. Nil where a view has
  /// made it up, or where it needs a dropped request.
  private func whole(
    _ trace: Trace, of searched: TransitionSystem, _ erased: TransitionSystem, comesToRest: Bool = false
  ) -> Trace? {
    var path: Path? = trace.path
    if let view {
      path = unlessFailing { view.execution(of: trace.path, searched, in: erased) }
    } else if let dropping {
      path = unlessFailing { dropping.execution(of: trace.path, searched, in: erased, isDeadlock: comesToRest) }
    } else if !system.deadValues.messages.isEmpty {
      path = unlessFailing { erased.deadValues.execution(of: trace.path, in: erased, comesToRest: comesToRest) }
    }
    guard let path else { return nil }
    if let whole = trace.shown(in: system, as: path) { return whole }
    var partial = trace.shown(in: erased, as: path) ?? trace
    partial.token = partial.token.forSystem(system)
    return partial
  }

  /// Replays what was found among smaller states, and is no execution of the whole ones: a lasso, or a path on which a
  /// ghost field overflows.
  func replayAbstractly(_ token: ReplayToken) throws(ReplayFailure) -> Replay {
    if dependsOnFairness { system.erasure?.keepForFairness(of: system.actions) }
    while true {
      let erased = system.erasure?.erasing(system) ?? system
      let searched = view?.applied(to: erased) ?? erased
      do {
        try catchingEvaluationErrors { Checker.evaluateAll(along: token.path, in: searched) }
      } catch {
        if case .learned? = system.erasure?.learn(from: error, isOfAction: false) { continue }
      }
      let replayed = forLassos(searched, erased)
      var replay = try Checker(replayed).replayExactly(token.forSystem(replayed))
      replay.trace = whole(replay.trace, of: searched, erased) ?? replay.trace
      replay.trace.addReasons(against: replay.violated, of: system)
      return replay
    }
  }

  private static func evaluateAll(along path: Path, in system: TransitionSystem) {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    for state in (try? path.states(in: system)) ?? [] {
      let atoms = system.properties.flatMap(\.predicate.atoms)
      for atom in atoms { _ = atom.value(state) }
      scan.forEachSuccessor(of: state) { _, successor in
        for case .step(let holds) in atoms { _ = holds(state, successor) }
        return true
      }
    }
  }

  /// Which fields make the state space large, among its first states.
  package func analyzeSize(states limit: Int, within time: Duration) -> SizeAnalysis {
    let erased = system.erasure?.erasing(system) ?? system
    let searched = view?.applied(to: erased) ?? dropping?.applied(to: erased) ?? erased
    return SizeSurvey(searched, limit: limit, deadline: .now + time).analysis
  }
}

extension CheckResult {
  fileprivate init(_ system: TransitionSystem, failing fault: Fault) {
    self.init(system, system.actions.map { _ in ActionCoverage() })
    (verdict, self.fault) = (.specificationError, fault)
  }
}
