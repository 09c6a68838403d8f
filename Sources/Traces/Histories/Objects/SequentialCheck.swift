/// Checks sequential consistency (Lamport 1979): all operations must have one total order that respects each process's
/// program order. The problem is NP-complete.
struct SequentialCheck {
  static let summary: String = "no order that respects program order explains these results"

  let objects: ObjectHistory

  func verdict(isStopped: () -> Bool) -> Verdict {
    if let verdict = conditionalVerdict(isStopped: isStopped) { return verdict }
    if objects.hasRegisters, !objects.hasAnswers { return registerVerdict(isStopped: isStopped) }
    let sets = GrowingSetOrder(history: objects.history, operations: objects.operations)
    if objects.type == .set, let verdict = sets.verdict(isStopped: isStopped) { return verdict }
    if let verdict = cheapVerdict([.singleSession], isStopped: isStopped) { return verdict }

    // Try linearizability first. It implies sequential consistency, usually holds, and is much faster to check for
    // queues and stacks.
    var patience = 50_000
    let stronger = LinearizabilityCheck(objects: objects).verdict(explains: false) {
      patience -= 1
      return patience < 0 || isStopped()
    }
    if stronger.isHolding { return .holds }
    if let verdict = cheapVerdict([.weakerModel, .singleKey], isStopped: isStopped) { return verdict }
    return explained(search(isStopped: isStopped), isStopped: isStopped)
  }

  /// Tries the checks for keys with conditions or deletes that need no search for a total order.
  private func conditionalVerdict(isStopped: () -> Bool) -> Verdict? {
    guard objects.hasConditionalKeys else { return nil }
    if objects.type != .versioned {
      guard objects.operations.count >= ConditionalCheck.fewestOperations,
        objects.type != .register
          || objects.operations.contains(where: { $0.call == .write(objects.history.absentValue) }),
        objects.parts().allSatisfy({ KeyHistory($0, of: objects).hasUniqueValues })
      else { return nil }
    }
    if let verdict = cheapVerdict([.versionOrder], isStopped: isStopped) { return verdict }
    var schedule = StaleReadSchedule(objects, isStopped: isStopped)
    return schedule?.finishes() == true ? .holds : nil
  }

  private func cheapVerdict(_ checks: [CheapCheck], isStopped: () -> Bool) -> Verdict? {
    guard objects.operations.count >= SingleSessionCheck.fewestOperations else { return nil }
    for check in checks {
      if let verdict = check.verdict(objects, isStopped: isStopped) { return verdict }
    }
    return nil
  }

  private func registerVerdict(isStopped: () -> Bool) -> Verdict {
    let accesses = RegisterAccesses(objects)
    if let violation = accesses.unwritten { return .violated(violation) }
    if let verdict = StaleReadCheck.verdict(for: "sequential", objects, accesses, isStopped: isStopped) {
      return verdict
    }
    guard accesses.isUnique, CausalOrder.fits(accesses) else {
      if let verdict = cheapVerdict([.singleSession, .weakerModel, .singleKey], isStopped: isStopped) {
        return verdict
      }
      return explained(accesses.searchOrder(of: Array(accesses.all), isStopped: isStopped), isStopped: isStopped)
    }

    switch Self.finding(accesses, isStopped: isStopped) {
    case .holds: return .holds
    case .stopped: return .unknown(Verdict.noTime)
    case .cycle(let order): return .violated(CycleExplainer(history: objects.history, order: order).violation())
    default: return explained(.impossible, isStopped: isStopped)
    }
  }

  /// Checks registers whose values are unique.
  static func finding(_ accesses: RegisterAccesses, isStopped: () -> Bool) -> RegisterFinding {
    // Derive ordering constraints from the values that were read. They expose most violations without a search, and
    // otherwise prune the search.
    var order = CausalOrder(accesses, sources: accesses.sources)
    order.addSources(of: accesses.all)
    var answer = order.saturate(Array(accesses.all), isTotal: true, isStopped: isStopped)
    if answer == .impossible { return .cycle(order) }
    if answer == .possible { answer = accesses.searchOrder(of: Array(accesses.all), order, isStopped: isStopped) }
    return answer == .possible ? .holds : answer == .stopped ? .stopped : .unexplained
  }

  /// Converts a search result to a verdict. A violation is reduced to a few operations that conflict regardless of the
  /// others.
  private func explained(_ answer: SerialAnswer, isStopped: () -> Bool) -> Verdict {
    guard answer == .impossible else { return answer == .possible ? .holds : .unknown(Verdict.noTime) }
    return .violated(explanation(among: Array(objects.operations.indices), isStopped: isStopped))
  }

  func explanation(among indices: [Int], isStopped: () -> Bool) -> Violation {
    let known = indices.filter { objects.operations[$0].span.outcome == .ok }
    let least = LeastCore(of: known, isStopped: isStopped) { some in
      let found = search(among: indices, requiring: Set(some), maxVisits: 20_000, isStopped: isStopped)
      return found == .stopped ? nil : found == .impossible
    }
    let core = objects.type == .versioned ? Set(least.core + sources(of: least.core)).sorted() : least.core
    return Violation(core: core, summary: Self.summary + least.caveat)
  }

  /// The conditional puts whose values some operations have read. A read can be impossible by itself, because the
  /// condition of its put can never be true.
  private func sources(of core: [Int]) -> [Int] {
    core.prefix(20).compactMap { index in
      let read = objects.operations[index]
      guard Names.isValue(read.result) else { return nil }
      return objects.operations.firstIndex {
        $0.key == read.key && $0.call.writtenValue == read.result && $0.condition != nil
      }
    }
  }

  /// By default, the search orders all operations, and requires those that succeeded.
  func search(
    among indices: [Int]? = nil, requiring required: Set<Int>? = nil, maxVisits: Int = .max, isStopped: () -> Bool
  )
    -> SerialAnswer
  {
    let history = objects.history
    var effects: [Effect] = []
    var kept: [Int] = []
    var processNumbers: [Int32: Int] = [:]
    var keyNumbers: [Int32: Int32] = [:]
    var processes: [[SerialCall]] = []
    for index in indices ?? Array(objects.operations.indices) where objects.operations[index].span.outcome != .failed {
      let operation = objects.operations[index]
      let effect = Effect(operation)
      let isCertain = operation.span.outcome == .ok && required?.contains(index) != false
      if !isCertain && effect.isReadOnly { continue }
      let process = processNumbers.number(of: operation.span.process)
      if process == processes.count { processes.append([]) }
      let key = keyNumbers.number(of: operation.key)
      processes[process].append(
        SerialCall(operation: Int32(effects.count), key: key, begin: operation.span.begin, isRequired: isCertain))
      effects.append(effect)
      kept.append(index)
    }

    func run<Object: SequentialSpecification>(_ object: Object) -> SerialAnswer {
      var search = SerialSearch(object, effects: effects, processes: processes, keys: keyNumbers.count)
      return search.run(maxVisits: maxVisits, isStopped: isStopped)
    }
    if let object = history.object { return run(UserObject(effects: effects, object)) }
    switch objects.type {
    case .versioned: return run(VersionedObject(kept, of: objects))
    case .kv: return run(TextObject(effects: effects, names: history.names))
    case .set: return run(SetObject(effects: effects, lists: history.lists))
    case .queue: return run(QueueObject(effects: effects))
    case .stack: return run(StackObject(effects: effects))
    case .mutex: return run(MutexObject(effects: effects))
    case .counter: return run(CounterObject(effects: effects, history))
    default: return run(RegisterObject(effects: effects))
    }
  }
}
