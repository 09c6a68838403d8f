/// Checks histories against consistency models, for single objects and for stores that have one object per key.
///
/// Any object can be checked for linearizability and sequential consistency. The other models apply only to registers
/// that are read and written. Each check documents its definition and source, and `Tests/Oracles/consistency.py` has
/// the definitions in their shortest form.
package struct ObjectChecks {
  /// All consistency models for non-transactional histories, with the stronger ones first.
  package static let models = [
    "linearizable", "sequential", "causal-memory", "causal-convergence", "processor", "causal", "pram", "cache",
    "regular",
    "safe", "eventual", "read-your-writes", "monotonic-reads", "writes-follow-reads", "monotonic-writes",
  ].map(ConsistencyModel.init)

  private static let onlyRegisters: String = "this model is only defined for read/write registers"

  package init() {}

  /// Whether a history satisfies a model.
  ///
  /// - Parameter isStopped: Polled periodically to find out whether to give up.
  package func verdict(
    of history: RecordedHistory, for model: ConsistencyModel, isStopped: () -> Bool = { false }
  ) -> Verdict {
    guard let objects = ObjectHistory(history) else {
      return .unknown("this model does not apply to a history of transactions")
    }
    if model.name == "linearizable" || model.name == "sequential" {
      if let lost = LostUpdate(in: objects) { return .violated(lost.violation(in: history)) }
      return model.name == "linearizable"
        ? LinearizabilityCheck(objects: objects).verdict(isStopped: isStopped)
        : SequentialCheck(objects: objects).verdict(isStopped: isStopped)
    }
    guard Self.models.contains(model) else { return .unknown("\(model.name) does not apply to single objects") }
    guard objects.hasRegisters else { return .unknown(Self.onlyRegisters) }
    return RegisterCheck(objects, model: model.name).verdict(isStopped: isStopped)
  }

  /// The smallest k such that each read could have returned one of the last k versions. It is 1 if the history is
  /// linearizable.
  package func versionsStale(of history: RecordedHistory, isStopped: () -> Bool = { false }) -> Staleness {
    guard let objects = ObjectHistory(history), objects.hasRegisters else { return .unknown(Self.onlyRegisters) }
    return StalenessCheck(objects: objects).versionsStale(isStopped: isStopped)
  }

  /// The maximum staleness of the reads: how long after being overwritten a value was still read. It is 0 if the
  /// history is linearizable.
  ///
  /// The result is in the unit of the history's times, or in events if it has none.
  package func timeStale(of history: RecordedHistory, isStopped: () -> Bool = { false }) -> Staleness {
    guard let objects = ObjectHistory(history), objects.hasRegisters else { return .unknown(Self.onlyRegisters) }
    return StalenessCheck(objects: objects).timeStale(isStopped: isStopped)
  }

  /// The maximal combinations of session guarantees that the history satisfies. All four together are causal
  /// consistency.
  ///
  /// If no set has all four, the history does not show which guarantee was broken. The result is nil if the sets could
  /// not be determined.
  package func sessionGuaranteesTogether(
    of history: RecordedHistory, isStopped: () -> Bool = { false }
  ) -> [[ConsistencyModel]]? {
    guard let objects = ObjectHistory(history), objects.hasRegisters,
      objects.operations.count <= GuaranteeSearch.maxOperations
    else { return nil }
    return GuaranteeSearch(accesses: RegisterAccesses(objects)).greatestSets(isStopped: isStopped)?.map {
      $0.names.map(ConsistencyModel.init)
    }
  }
}
