import DistCheckKernel

/// Looks for states in which a behaviour may stop and thereby violate a property.
///
/// In an acyclic state graph every behaviour stops, so there is no other way to violate a property. The search ignores
/// how a state was reached. So finding no such state proves the property, but finding one does not refute it.
struct EndSearch<Store: NumberedStore> {
  let expansion: NumberedExpansion<Store>
  let frontierRuns: [FrontierRun]
  let conditions: FairnessConditions
  /// Called periodically. Returns true if the search should give up.
  let shouldStop: (Int) -> Bool
  /// Nil for a single-threaded search.
  let livenessPool: LivenessWorkerPool<Store>?

  /// For each property, whether this search proves that it holds. The answer is also false if time ran out.
  ///
  /// - Parameter strengths: The strength of each assumption, or nil to ignore that assumption.
  func holding(_ properties: [ProductAutomaton], _ strengths: [Fairness.Strength?]) -> [Bool] {
    guard let livenessPool else {
      let worker = EndSearchWorker(properties, conditions, strengths, expansion, shouldStop)
      expansion.store.forEachNumber(frontierRuns: frontierRuns) { worker.visit($0) }
      return worker.mayHold
    }
    let workers = livenessPool.members.map { member in
      EndSearchWorker(properties.map { $0.copy() }, member.conditions, strengths, member.expansion, member.shouldStop)
    }
    let isDone = livenessPool.forEachNumber { worker, number in workers[worker].visit(number) }
    return properties.indices.map { property in isDone && workers.allSatisfy { $0.mayHold[property] } }
  }
}

private final class EndSearchWorker<Store: NumberedStore> {
  private let properties: [BadEnds]
  private let conditions: FairnessConditions
  private let expansion: NumberedExpansion<Store>
  private let shouldStop: (Int) -> Bool
  private let scan: SuccessorScan
  private var fair: [Int]
  private var visited = 0
  private var isGivenUp = false

  init(
    _ properties: [ProductAutomaton], _ conditions: FairnessConditions, _ strengths: [Fairness.Strength?],
    _ expansion: NumberedExpansion<Store>, _ shouldStop: @escaping (Int) -> Bool
  ) {
    self.properties = properties.map { BadEnds($0) }
    self.conditions = conditions
    self.expansion = expansion
    self.shouldStop = shouldStop
    fair = zip(conditions.assumptions, strengths).flatMap { $1 == nil ? [] : $0.actions }
    scan = SuccessorScan(expansion.system)
  }

  deinit { scan.deallocate() }

  var mayHold: [Bool] { properties.map { !isGivenUp && !$0.isFound } }

  /// - Returns: Whether to continue.
  func visit(_ number: Int) -> Bool {
    visited += 1
    if visited & 63 == 0 && shouldStop(0) {
      isGivenUp = true
      return false
    }
    expansion.loadInTurn(number)
    var mayStop: Bool?
    var isAnyLeft = false
    for property in properties where !property.isFound {
      if property.contains(expansion.source) {
        mayStop = mayStop ?? self.mayStop()
        property.isFound = mayStop!
      }
      if !property.isFound { isAnyLeft = true }
    }
    return isAnyLeft
  }

  /// Whether fairness allows a behaviour to stop in the current state, because no fair step is enabled.
  private func mayStop() -> Bool {
    let source = expansion.source
    let moving = fair.firstIndex { action in
      !scan.forEachSuccessor(of: source, action: action) { choice, successor in
        expansion.isSource(successor) || conditions.condition(of: action, choice.ordinal, in: source) < 0
      }
    }
    // The same action is usually enabled in the next state, so try it first.
    if let moving { fair.swapAt(0, moving) }
    return moving == nil
  }
}

/// Recognises the states in which stopping may violate a property.
private final class BadEnds {
  private let automaton: ProductAutomaton
  /// Cached answers, keyed by the true atoms. `last` is a shortcut, because the next state usually has the same atoms.
  private var known: [UInt64: Bool] = [:]
  private var last: (letter: UInt64, isBad: Bool)
  var isFound = false

  init(_ automaton: ProductAutomaton) {
    self.automaton = automaton
    last = (0, automaton.mayViolate(stoppingWith: 0))
  }

  func contains(_ state: UnsafeRawPointer) -> Bool {
    let letter = automaton.letter(state) | automaton.letter(state, state)
    if letter != last.letter {
      let isBad = known[letter] ?? automaton.mayViolate(stoppingWith: letter)
      known[letter] = isBad
      last = (letter, isBad)
    }
    return last.isBad
  }
}
