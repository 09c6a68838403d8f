/// Checks histories of single objects, or of stores in which each key is one, against consistency models.
///
/// All objects can be linearizable or sequentially consistent. The other models are about registers that are read and written.
/// Definitions and sources are at the checks, and in `Tests/Oracles/consistency.py` in their shortest form.
public struct ObjectChecks {
  /// All models of single objects, stronger ones first.
  public static let models = [
    "linearizable", "sequential", "causal-memory", "causal-convergence", "processor", "causal", "pram", "cache",
    "regular",
    "safe", "eventual", "read-your-writes", "monotonic-reads", "writes-follow-reads", "monotonic-writes",
  ].map(ConsistencyModel.init)

  public init() {}

  /// Whether a history satisfies a model.
  ///
  /// - Parameter isStopped: Asked now and then whether to give up.
  public func verdict(
    of history: RecordedHistory, for model: ConsistencyModel, isStopped: () -> Bool = { false }
  ) -> Verdict {
    guard let objects = ObjectHistory(history) else { return .unknown("the history has transactions") }
    return objects.verdict(model.name, isStopped: isStopped)
  }

  /// The least number of versions for which each read can have returned one of the last: 1 if the history is linearizable.
  public func versionsStale(of history: RecordedHistory, isStopped: () -> Bool = { false }) -> Staleness {
    guard let objects = ObjectHistory(history), objects.hasRegisters else {
      return .unknown(ObjectHistory.onlyRegisters)
    }
    return objects.versionsStale(isStopped: isStopped)
  }

  /// For how long a value can have been overwritten when it was read, at least: 0 if the history is linearizable.
  ///
  /// In the unit of the history's times, or in events if it has none.
  public func timeStale(of history: RecordedHistory, isStopped: () -> Bool = { false }) -> Staleness {
    guard let objects = ObjectHistory(history), objects.hasRegisters else {
      return .unknown(ObjectHistory.onlyRegisters)
    }
    return objects.timeStale(isStopped: isStopped)
  }

  /// The greatest sets of session guarantees that can have held together; all four together are causal consistency.
  ///
  /// Where a set is not all four, the history does not tell which of the guarantees was broken. Nothing if that was not found
  /// out.
  public func sessionGuaranteesTogether(
    of history: RecordedHistory, isStopped: () -> Bool = { false }
  ) -> [[ConsistencyModel]]? {
    guard let objects = ObjectHistory(history), objects.hasRegisters,
      objects.operations.count <= ObjectHistory.mostForGuarantees
    else { return nil }
    return objects.guaranteesTogether(RegisterAccesses(objects), isStopped: isStopped)?.map {
      $0.names.map(ConsistencyModel.init)
    }
  }
}

extension ObjectHistory {
  static let onlyRegisters = "this is only defined for registers that are read and written"
  private static let noTime = "there was not enough time"

  func verdict(_ model: String, isStopped: () -> Bool) -> Verdict {
    switch model {
    case "linearizable": return linearizable(isStopped: isStopped)
    case "sequential":
      // Of queues and stacks, say, it is far easier to see that they are linearizable, as most histories are.
      var patience = 50_000
      let isLate = {
        patience -= 1
        return patience < 0 || isStopped()
      }
      if type == .set, let verdict = growingSetOrder(isStopped: isStopped) { return verdict }
      if !hasRegisters, case .holds = linearizable(explains: false, isStopped: isLate) { return .holds }
      switch sequential(isStopped: isStopped) {
      case .possible: return .holds
      case .stopped: return .unknown(Self.noTime)
      case .impossible: return .violated(sequentialCore(isStopped: isStopped))
      }
    default: break
    }
    guard ObjectChecks.models.contains(ConsistencyModel(model)) else {
      return .unknown("\(model) is no model of single objects")
    }
    guard hasRegisters else { return .unknown(Self.onlyRegisters) }
    let accesses = RegisterAccesses(self, isComplete: model == "safe")
    if let read = accesses.unwritten, model != "safe" {
      let historyIndex = Int(accesses.historyIndices[Int(read)])
      return .violated(Violation(core: [historyIndex], summary: "the read returned what nobody wrote"))
    }
    let finding = finding(model, accesses, isStopped: isStopped)
    switch finding {
    case .holds: return .holds
    case .stopped: return .unknown(Self.noTime)
    case .cycle(let order): return .violated(violation(order))
    case .few(let core): return .violated(Violation(core: core, summary: Self.summary(model)))
    case .some(let historyIndices):
      return .violated(
        violation(historyIndices, isStopped: isStopped) { objects in
          switch objects.finding(model, RegisterAccesses(objects, isComplete: model == "safe"), isStopped: isStopped) {
          case .holds: false
          case .stopped: nil
          default: true
          }
        })
    }
  }

  /// What few operations show that violate a model.
  private static func summary(_ model: String) -> String {
    switch model {
    case "regular", "safe": "no order of the writes within their times explains what was read"
    case "cache": "no order of this key's values agrees with what each process saw"
    case "read-your-writes": "the read returned the initial value, though its process had written the key"
    case "monotonic-reads": "the read returned the initial value, though its process had read another one"
    case "eventual": "the final reads show no common last write"
    default: "these operations contradict each other"
    }
  }

  enum Finding {
    case holds, stopped
    /// An order of the operations that follows from the model, with a cycle.
    case cycle(CausalOrder)
    /// Few operations that contradict each other.
    case few([Int])
    /// Operations among which some do.
    case some([Int])
  }

  private func finding(_ model: String, _ accesses: RegisterAccesses, isStopped: () -> Bool) -> Finding {
    switch model {
    case "regular", "safe": return regular(accesses, isSafe: model == "safe", isStopped: isStopped)
    case "cache": return cache(accesses, isStopped: isStopped)
    case "read-your-writes": return readYourWrites(accesses).map { .few($0) } ?? .holds
    case "monotonic-reads": return monotonicReads(accesses).map { .few($0) } ?? .holds
    case "monotonic-writes": return .holds
    case "writes-follow-reads", "eventual":
      guard hasCauses(accesses) else {
        guard accesses.isUnique else { return .some(Array(operations.indices)) }
        var order = CausalOrder(accesses, sources: accesses.sources)
        order.addSources(of: 0..<Int32(accesses.count))
        return .cycle(order)
      }
      return model == "eventual" ? disagreement(accesses).map { .few($0) } ?? .holds : .holds
    default: break
    }
    guard accesses.count * accesses.processCount <= CausalOrder.mostNumbers else { return .stopped }
    if accesses.isUnique {
      var order = CausalOrder(accesses, sources: accesses.sources)
      switch model {
      case "causal": return causal(&order)
      case "causal-convergence": return causalConvergence(&order)
      case "processor": return processor(accesses, isStopped: isStopped)
      default: return memory(order, isCausal: model == "causal-memory", isStopped: isStopped)
      }
    }
    return repeated(model, accesses, isStopped: isStopped)
  }

  /// The same where a value was written twice: then which write a read is from is not known.
  private func repeated(_ model: String, _ accesses: RegisterAccesses, isStopped: () -> Bool) -> Finding {
    // What is linearizable satisfies all models, and that is found out quickly.
    if case .holds = linearizable(explains: false, isStopped: isStopped) { return .holds }
    let answer: SerialAnswer
    switch model {
    case "pram": answer = searchMemory(accesses, isStopped: isStopped)
    case "processor": answer = searchProcessor(accesses, isStopped: isStopped)
    default:
      answer = anySources(accesses, isStopped: isStopped) { sources, isAbsent in
        var order = CausalOrder(accesses, sources: sources, isAbsent: isAbsent)
        let finding: Finding
        switch model {
        case "causal": finding = causal(&order)
        case "causal-convergence": finding = causalConvergence(&order)
        default:
          order.addSources(of: 0..<Int32(accesses.count))
          return order.close() ? searchMemory(accesses, order: order, isStopped: isStopped) : .impossible
        }
        if case .holds = finding { return .possible }
        return .impossible
      }
    }
    return answer == .possible ? .holds : answer == .stopped ? .stopped : .some(Array(operations.indices))
  }
}
