import DistCheckKernel
import DistCheckStateSpace

// These methods run searches on smaller, abstract states. An abstract state omits erased values (see `Erasure`) or dead
// fields, or represents all states that have the same view.
extension Checker {
  private static let erasurePrefix: String = "erasure="

  static func erasureNote(in notes: [String]) -> String? { notes.last { $0.hasPrefix(erasurePrefix) } }

  private var dependsOnFairness: Bool {
    !plan.isOn(.partialOrder) && system.properties.contains(where: \.isTemporal)
      && system.actions.contains { $0.fairness.strength != nil }
  }

  private func forLassos(_ stack: AbstractionStack) -> TransitionSystem {
    let hidesChanges = system.reductions.abstractView != nil || system.actions.contains { $0.unnumbered != nil }
    return dependsOnFairness && hidesChanges ? stack.searched.withPulse(stack.erased.actions) : stack.searched
  }

  private func abstracted(by stack: AbstractionStack) -> Checker {
    var checker = self
    checker.system = options.checksLiveness ? forLassos(stack) : stack.searched
    checker.system.writtenActions = stack.erased.actions
    return checker
  }

  /// The system whose states the search has explored, but with the steps that a reduction of calls has merged.
  var systemWithAllSteps: TransitionSystem {
    var whole = plan.restricting(system)
    whole.reductions.callReduction = nil
    return AbstractionStack(of: whole).searched
  }

  /// Builds the same abstract checker as rank 0, from the data that rank 0's abstractions have learned.
  func abstracted(knowing knowledge: [UInt64]) -> Checker {
    system.knowledge = knowledge
    let stack = AbstractionStack(of: system)
    return stack.isEmpty ? self : abstracted(by: stack)
  }

  /// Repeats the search until no abstraction needs refining, and converts the traces back to the original system.
  ///
  /// - Parameter search: Gets the checker of the abstract system, and whether this is the first attempt.
  func abstractly<Failure>(
    _ search: (Checker, _ isFirst: Bool) throws(Failure) -> CheckResult
  ) throws(Failure) -> CheckResult {
    guard !AbstractionStack.abstractions(of: system).isEmpty else { return try search(self, true) }
    let start = ContinuousClock.now
    if let fault = holdingTrapMessages(prepareAbstractions, isReported: { _ in false }) {
      return CheckResult(system, failing: fault)
    }

    var isFirst = true
    while true {
      let stack = AbstractionStack(of: system)
      var checker = abstracted(by: stack)
      checker.bounds.timeout = bounds.timeout.map { max(.milliseconds(1), $0 - (.now - start)) }
      if system.reductions.erasure != nil {
        checker.options.checkpoint?.notes.append(
          Self.erasurePrefix + (system.knowledge.map { "\($0)" } + Releases.correctionMarks).joined(separator: ","))
      }

      // Correct code can trap in an abstract state, for example when it removes an element from an erased ghost array.
      let result = try holdingTrapMessages { () throws(Failure) in
        stack.concreteResult(of: try search(checker, isFirst))
      } isReported: {
        $0?.fault != nil
      }
      if let result { return result }
      isFirst = false
    }
  }

  /// Lets the abstractions learn as much as possible before the search, which avoids restarts.
  ///
  /// - Returns: The misuse of a ghost field, if a random walk finds one.
  private func prepareAbstractions() -> CheckResult.Fault? {
    // Partial-order reduction may skip the states that read a value, so rely on static analysis to decide what to keep.
    if let relation = system.reductions.relation {
      if let accesses = relation.accesses {
        system.reductions.erasure?.keep(accesses)
      } else {
        _ = system.reductions.erasure?.keepEverything()
      }
    }
    if options.checksLiveness && dependsOnFairness { system.reductions.erasure?.keepForFairness(of: system.actions) }

    if let fault = system.reductions.erasure?.learnFromWalks(of: system, checksLiveness: options.checksLiveness) {
      return fault
    }
    if plan.isOn(.lateRequests) && choosesLateRequests { system.reductions.lateRequests?.choose(in: system) }
    return nil
  }

  func restoreErasure(from notes: [String]) {
    guard let note = Self.erasureNote(in: notes) else { return }
    system.knowledge = note.dropFirst(Self.erasurePrefix.count).split(separator: ",").compactMap { UInt64($0) }
  }

  /// Replays a counterexample that was found on abstract states and is not an execution of the whole system. This is
  /// either a lasso, or a path on which a ghost field overflows.
  func replayAbstractly(_ token: ReplayToken) throws(ReplayFailure) -> Replay {
    if dependsOnFairness { system.reductions.erasure?.keepForFairness(of: system.actions) }
    while true {
      let stack = AbstractionStack(of: system)
      do {
        try catchingEvaluationErrors { Checker.evaluateAll(along: token.path, in: stack.searched) }
      } catch {
        if case .learned? = system.reductions.erasure?.learn(from: error, isOfAction: false) { continue }
      }

      let replayed = forLassos(stack)
      var replay = try Checker(replayed).replayExactly(token.forSystem(replayed))
      replay.trace = stack.lift(replay.trace) ?? replay.trace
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
      _ = system.isWithinConstraint(state)
      scan.forEachSuccessor(of: state) { _, successor in
        for case .step(let holds) in atoms { _ = holds(state, successor) }
        return true
      }
    }
  }

  package func analyzeSize(states limit: Int, within time: Duration, as work: SideWork = .requestedSize) -> SizeAnalysis
  {
    let searched = AbstractionStack(of: plan.restricting(system)).searched
    return SideBudget.current.run(work, atMost: time) { SizeSurvey(searched, limit: limit, until: $0).analysis }
  }

  /// - Parameter unused: Makes a copy of the system that no search is using.
  package func suggestions(tryingOn unused: () -> TransitionSystem?) -> [Suggestion] {
    var safetyChecker = self
    safetyChecker.options.checksLiveness = false
    let advisor = ReductionAdvisor(
      system, requestedFeatures: requestedFeatures, safetyFeatures: safetyChecker.requestedFeatures)
    return advisor.suggestions { system.obstacleToAnyMessages == nil && unused().map(Self.takesAnyMessages) == true }
  }

  /// Whether a short search with any number of messages checks every guarantee, and has no reason to refuse an action.
  private static func takesAnyMessages(_ system: TransitionSystem) -> Bool {
    var checker = Checker(system.withoutHiddenInputTest, bounds: Bounds(maxStates: 20_000, timeout: .seconds(1)))
    checker.options.threads = 1
    checker.options.checksLiveness = false
    checker.options.anyMessages = true
    let result = holdingTrapMessages(checker.check) { _ in false }

    let guarantees = system.properties.filter { [.always, .step].contains($0.kind) }
    let givesUp = guarantees.contains { property in result.remarks.contains { $0.location == property.location } }
    // An action that has not run yet may still read the network.
    let hasTriedAll = result.isComplete || result.actions.allSatisfy { $0.isOptional || $0.coverage.taken > 0 }
    return result.fault == nil && !guarantees.isEmpty && !givesUp && hasTriedAll
  }
}
