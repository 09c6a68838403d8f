/// The raw result of a register consistency check. Operations are given as indices in the history.
enum RegisterFinding {
  case holds, stopped
  /// The ordering constraints that the model implies form a cycle.
  case cycle(CausalOrder)
  /// A small set of operations that contradict each other.
  case few([Int])
  /// Some of these operations contradict each other.
  case among([Int])
  /// The model is violated, and any operation may be involved.
  case unexplained

  /// Nil if the check was stopped.
  var isViolated: Bool? {
    switch self {
    case .holds: false
    case .stopped: nil
    default: true
    }
  }
}

/// Checks a consistency model that applies only to registers, and explains any violation.
struct RegisterCheck {
  private let objects: ObjectHistory
  private let model: String
  private let accesses: RegisterAccesses
  private let excerpt: [Int]?

  /// - Parameter excerpt: The ascending indices of the operations to check. By default, all are checked.
  init(_ objects: ObjectHistory, model: String, among excerpt: [Int]? = nil) {
    self.objects = objects
    self.model = model
    accesses = RegisterAccesses(objects, isComplete: model == "safe", among: excerpt)
    self.excerpt = excerpt
  }

  func verdict(isStopped: () -> Bool) -> Verdict {
    if let violation = accesses.unwritten, model != "safe" { return .violated(violation) }
    if !accesses.isUnique, objects.operations.count >= SingleSessionCheck.fewestOperations,
      let verdict = Self.cheapCheck(for: model).verdict(objects, isStopped: isStopped)
    {
      return verdict
    }
    return StaleReadCheck.verdict(for: model, objects, accesses, isStopped: isStopped)
      ?? ownVerdict(isStopped: isStopped)
  }

  /// The verdict of the model's own algorithm, without shortcuts. Each value that is read must have been written.
  func ownVerdict(isStopped: () -> Bool) -> Verdict {
    switch finding(isStopped: isStopped) {
    case .holds: return .holds
    case .stopped: return .unknown(Verdict.noTime)
    case .cycle(let order): return .violated(CycleExplainer(history: objects.history, order: order).violation())
    case .few(let core): return .violated(Violation(core: core, summary: summary))
    case .among(let historyIndices): return .violated(shrunk(historyIndices, isStopped: isStopped))
    case .unexplained: return .violated(shrunk(excerpt ?? Array(objects.operations.indices), isStopped: isStopped))
    }
  }

  static func cheapCheck(for model: String) -> CheapCheck {
    CheapCheck { objects, isStopped in
      easyViolation(of: model, in: objects, isStopped: isStopped)
    } holds: { sample, isStopped in
      let check = RegisterCheck(sample, model: model)
      return check.accesses.unwritten == nil && check.finding(isStopped: isStopped).isViolated == false
    }
  }

  /// Looks for a violation with fast, incomplete checks, if the model would otherwise need an exponential search.
  private static func easyViolation(of model: String, in objects: ObjectHistory, isStopped: () -> Bool) -> Violation? {
    func implies(_ weaker: String) -> Bool {
      Lattice.objects.implies(ConsistencyModel(model), ConsistencyModel(weaker))
    }
    let ordersSessions = implies("pram") || implies("cache")
    guard ordersSessions || model == "causal" else { return nil }

    for weaker in ["read-your-writes", "monotonic-reads", "writes-follow-reads"] where implies(weaker) {
      if let violation = RegisterCheck(objects, model: weaker).verdict(isStopped: isStopped).violation {
        return violation
      }
    }
    return ordersSessions ? SingleSessionCheck(objects: objects).violation() : nil
  }

  private var summary: String {
    switch model {
    case "regular", "safe": "no order of the writes that respects real time explains the reads"
    case "cache": "no order of this key's values agrees with what each process saw"
    case "read-your-writes": "the read returned the initial value, though its process had written the key"
    case "monotonic-reads": "the read returned the initial value, though its process had already read a newer value"
    case "eventual": "the final reads do not agree on the last write"
    default: "these operations contradict each other"
    }
  }

  func finding(isStopped: () -> Bool) -> RegisterFinding {
    let sessions = SessionCheck(accesses: accesses)
    switch model {
    case "regular", "safe":
      return RegularCheck(accesses: accesses, isSafe: model == "safe").finding(isStopped: isStopped)
    case "cache": return CacheCheck(accesses: accesses).finding(isStopped: isStopped)
    case "read-your-writes": return sessions.readYourWrites().map { .few($0) } ?? .holds
    case "monotonic-reads": return sessions.monotonicReads().map { .few($0) } ?? .holds
    case "monotonic-writes": return .holds
    case "writes-follow-reads", "eventual":
      guard sessions.hasCauses() else {
        guard accesses.isUnique else { return .unexplained }
        var order = CausalOrder(accesses, sources: accesses.sources)
        order.addSources(of: accesses.all)
        return .cycle(order)
      }
      return model == "eventual" ? sessions.disagreement(in: objects.operations).map { .few($0) } ?? .holds : .holds
    default: break
    }

    guard CausalOrder.fits(accesses) else { return .stopped }
    guard accesses.isUnique else {
      switch search(isStopped: isStopped) {
      case .possible: return .holds
      case .stopped: return .stopped
      case .impossible: return .unexplained
      }
    }
    if model == "sequential" { return SequentialCheck.finding(accesses, isStopped: isStopped) }
    if model == "processor" { return ProcessorCheck(accesses: accesses).finding(isStopped: isStopped) }
    var check = CausalCheck(order: CausalOrder(accesses, sources: accesses.sources))
    if model == "causal" || model == "causal-convergence" { return check.causal(converges: model != "causal") }
    return check.memory(isCausal: model == "causal-memory", isStopped: isStopped)
  }

  /// Checks the model by exhaustive search. This is needed when a value is written twice, so that a read does not
  /// identify its write.
  private func search(isStopped: () -> Bool) -> SerialAnswer {
    // A linearizable history satisfies all models, and that check is quick.
    if LinearizabilityCheck(objects: objects).verdict(explains: false, isStopped: isStopped).isHolding {
      return .possible
    }
    if model == "pram" { return accesses.searchMemory(isStopped: isStopped) }
    if model == "processor" { return ProcessorCheck(accesses: accesses).search(isStopped: isStopped) }
    return accesses.anySources(isStopped: isStopped) { sources, isAbsent in
      var check = CausalCheck(order: CausalOrder(accesses, sources: sources, isAbsent: isAbsent))
      guard model == "causal-memory" else {
        return check.causal(converges: model != "causal").isViolated == false ? .possible : .impossible
      }
      check.order.addSources(of: accesses.all)
      return check.order.close() ? accesses.searchMemory(order: check.order, isStopped: isStopped) : .impossible
    }
  }

  /// Shrinks a set of operations that violate the model, when there is no cycle to explain the violation.
  ///
  /// Leaving out a write also leaves out the reads whose value no other write provides.
  private func shrunk(_ historyIndices: [Int], isStopped: () -> Bool) -> Violation {
    let operations = objects.operations
    func closed(_ some: [Int]) -> [Int] {
      var written: Set<UInt64> = []
      for historyIndex in some {
        if case .write(let value) = operations[historyIndex].call {
          written.insert(packed(operations[historyIndex].key, value))
        }
      }
      return some.filter {
        operations[$0].call != .read || operations[$0].result == Names.none
          || written.contains(packed(operations[$0].key, operations[$0].result))
      }
    }

    let least = LeastCore(of: historyIndices.filter { operations[$0].span.outcome != .failed }, isStopped: isStopped) {
      some in
      var history = objects.history
      let kept = closed(some)
      history.content = .operations(kept.map { operations[$0] })
      if kept.isEmpty { return false }
      return RegisterCheck(ObjectHistory(history)!, model: model).finding(isStopped: isStopped).isViolated
    }
    let core = closed(least.core)
    return Violation(
      core: core.isEmpty ? least.core : core, summary: "these operations contradict each other" + least.caveat)
  }
}
