/// A reduction that lets the search leave some values out of the specification's states.
///
/// A search applies its abstractions in order. If an evaluation error shows that one of them has left out too much, the
/// search refines that abstraction and starts again. At the end it lifts each trace back to the specification.
package protocol Abstraction {
  func applied(to system: TransitionSystem) -> TransitionSystem

  /// Translates a path of the abstract system into a path of the concrete system. Returns nil if no such path exists.
  ///
  /// - Parameter isDeadlock: Whether the path has to end in a state without steps.
  func lift(_ path: Path, from abstract: TransitionSystem, to concrete: TransitionSystem, isDeadlock: Bool) -> Path?

  /// If an evaluation error was caused by an omitted value, keeps that value from now on.
  func refine(after fault: CheckResult.Fault) -> ErasureLesson

  /// Turns the abstraction off if it may have caused an unexplained error, or a trace that the concrete system cannot
  /// replay.
  ///
  /// - Parameter fault: The error; nil for a trace.
  /// - Returns: Whether the search has to start again.
  func withdraw(after fault: CheckResult.Fault?) -> Bool

  func describe(in result: inout CheckResult)
}

// Default implementations for abstractions that never need to be refined or turned off.
extension Abstraction {
  package func refine(after fault: CheckResult.Fault) -> ErasureLesson { .unrelated }
  package func withdraw(after fault: CheckResult.Fault?) -> Bool { false }
}

extension AbstractView: Abstraction {
  package func lift(_ path: Path, from abstract: TransitionSystem, to concrete: TransitionSystem, isDeadlock: Bool)
    -> Path?
  {
    execution(of: path, abstract, in: concrete)
  }

  package func describe(in result: inout CheckResult) { result.facts.view = name }
}

extension DeadFields: Abstraction {
  /// Returns the path unchanged, because resetting a field does not change how steps are numbered.
  package func lift(_ path: Path, from abstract: TransitionSystem, to concrete: TransitionSystem, isDeadlock: Bool)
    -> Path?
  {
    path
  }

  package func describe(in result: inout CheckResult) { result.facts.deadFields = all.map(\.name).withoutRepetitions }
}

/// Adapts a system's `Erasure`, which omits values that nothing reads, to the `Abstraction` protocol.
package struct ErasedValues: Abstraction {
  private let erasure: any Erasure
  private let whole: TransitionSystem

  /// Returns nil if the system has nothing to erase.
  package init?(of system: TransitionSystem) {
    guard let erasure = system.reductions.erasure else { return nil }
    self.erasure = erasure
    whole = system
  }

  package func applied(to system: TransitionSystem) -> TransitionSystem { erasure.erasing(system) }

  /// Returns the path unchanged, because erasing values does not change how steps are numbered.
  package func lift(_ path: Path, from abstract: TransitionSystem, to concrete: TransitionSystem, isDeadlock: Bool)
    -> Path?
  {
    path
  }

  package func refine(after fault: CheckResult.Fault) -> ErasureLesson {
    erasure.learn(from: fault.fault, isOfAction: fault.action != nil)
  }

  package func withdraw(after fault: CheckResult.Fault?) -> Bool {
    guard let fault, mayHaveCaused(fault) else { return false }
    return erasure.keepEverything()
  }

  package func describe(in result: inout CheckResult) { result.facts.ghosts = erasure.ghosts }

  /// Whether erasure may have caused an error. An erased ghost field holds a value that no effect expects, and
  /// resetting a local to a fixed identity can break symmetry.
  private func mayHaveCaused(_ fault: CheckResult.Fault) -> Bool {
    guard let trace = fault.trace, trace.steps.last?.state == nil else {
      return whole.isSymmetric && fault.fault.frames.isEmpty
    }

    // If the original system fails on the same path, erasure did not cause the error.
    do {
      try catchingEvaluationErrors { [whole] in _ = try? trace.token.path.states(in: whole) }
      return true
    } catch {
      return false
    }
  }
}

/// Adapts `RequestDropping`, which removes late requests that have no effect, to the `Abstraction` protocol.
package struct DroppedRequests: Abstraction {
  private let dropping: any RequestDropping
  /// The index of the extra invariant which checks that the dropped requests really have no effect.
  private let testIndex: Int

  /// Returns nil if no request is dropped.
  package init?(of system: TransitionSystem) {
    guard let dropping = system.reductions.lateRequests, !dropping.fields.isEmpty else { return nil }
    self.dropping = dropping
    testIndex = system.properties.count
  }

  package func applied(to system: TransitionSystem) -> TransitionSystem { dropping.applied(to: system) }

  package func lift(_ path: Path, from abstract: TransitionSystem, to concrete: TransitionSystem, isDeadlock: Bool)
    -> Path?
  {
    dropping.execution(of: path, abstract, in: concrete, isDeadlock: isDeadlock)
  }

  package func refine(after fault: CheckResult.Fault) -> ErasureLesson {
    dropping.learn(from: fault.fault) ? .learned : .unrelated
  }

  package func withdraw(after fault: CheckResult.Fault?) -> Bool {
    dropping.knowledge = []
    return true
  }

  package func describe(in result: inout CheckResult) {
    result.properties.remove(at: testIndex)
    result.facts.droppedRequests = dropping.fields

    // An action that handles only dropped requests never appears enabled. Mark it as optional to avoid a coverage
    // warning.
    let takers = dropping.takers
    for (index, action) in result.actions.enumerated() where action.coverage.enabled == 0 {
      if takers.contains(action.name) { result.actions[index].isOptional = true }
    }
  }
}
