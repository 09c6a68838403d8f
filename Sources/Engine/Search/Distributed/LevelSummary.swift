import DistCheckCluster
import DistCheckKernel

/// The message that a rank sends to all others at the end of a level, or the sum of those messages.
struct LevelSummary {
  /// The totals since the search began.
  var counters: SearchCounters
  var hasNextLevel = false
  var findings: Findings
  /// A bit for each kind of fault that the fault budget has prevented.
  var refusedFaults: UInt64 = 0
  var stopReason: StopReason?
  var isCheckpointDue = false
}

extension LevelSummary {
  init(_ words: [UInt64]) {
    var reader = WordReader(words)
    counters = SearchCounters(
      storedStates: reader.number(), exploredStates: reader.number(), generatedStates: reader.number(),
      statesOutsideConstraint: reader.number())
    counters.coverage = (0..<reader.number()).map { _ in
      var action = ActionCoverage()
      action.enabled = reader.number()
      action.taken = reader.number()
      action.newStates = reader.number()
      return action
    }
    counters.stopping = StoppingFacts(numbers: (0..<reader.number()).map { _ in reader.number() })
    if reader.flag() { AmbientReads.noteReadOfAnotherProcess() }
    hasNextLevel = reader.flag()
    refusedFaults = reader.word()
    stopReason = StopReason(code: reader.word())
    isCheckpointDue = reader.flag()
    findings = Findings(&reader)
  }

  var words: [UInt64] {
    var writer = WordWriter()
    let totals = [
      counters.storedStates, counters.exploredStates, counters.generatedStates, counters.statesOutsideConstraint,
      counters.coverage.count,
    ]
    for number in totals + counters.coverage.flatMap({ [$0.enabled, $0.taken, $0.newStates] }) { writer.put(number) }
    let stopping = counters.stopping.numbers
    for number in [stopping.count] + stopping { writer.put(number) }
    writer.put(AmbientReads.hasOwnRead)
    writer.put(hasNextLevel)
    writer.put(refusedFaults)
    writer.put(stopReason?.code ?? 0)
    writer.put(isCheckpointDue)
    findings.write(to: &writer)
    return writer.words
  }

  mutating func add(_ other: LevelSummary) {
    counters.add(other.counters)
    hasNextLevel = hasNextLevel || other.hasNextLevel
    findings.merge(other.findings)
    refusedFaults |= other.refusedFaults
    stopReason = stopReason ?? other.stopReason
    isCheckpointDue = isCheckpointDue || other.isCheckpointDue
  }
}
