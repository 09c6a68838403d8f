import Testing

@testable import DistCheckKernel

/// Compares the engine's result with the naive reference search.
///
/// - Parameters:
///   - radices: The number of values of each parameter, by action. Arguments are integers, and the
///     first changes fastest.
///   - value: Converts a state number to the value that the engine reports.
func expectAgreement(
  _ result: CheckResult, _ table: TableSystem, radices: [[Int]], seed: Int, value: (Int) -> Value
) {
  let reference = table.explore()
  #expect(result.fault?.fault == nil, "seed \(seed)")
  #expect(result.distinctStates == reference.distinct, "seed \(seed)")
  #expect(result.generatedStates == reference.generated, "seed \(seed)")
  #expect(result.depth == reference.depth, "seed \(seed)")
  #expect(result.statesOutsideConstraint == reference.outside, "seed \(seed)")
  #expect(result.actions.map(\.coverage) == reference.coverage, "seed \(seed)")

  let isEmpty = reference.distinct == 0 && !reference.isViolated
  #expect((result.stopReason == .constraint) == isEmpty, "seed \(seed)")
  #expect(result.isComplete == (!reference.isViolated && !isEmpty), "seed \(seed)")
  if result.isComplete { #expect(result.unexploredStates == 0, "seed \(seed)") }
  #expect(
    result.holds == (!reference.isViolated && !isEmpty && reference.isReached.allSatisfy { $0 }), "seed \(seed)")

  for property in result.properties {
    let number = Int(property.name.split(separator: " ").last!)
    let expected: Int?
    switch property.kind {
    case .always: expected = reference.invariants[number!]
    case .step: expected = reference.steps[number!]
    case .deadlock: expected = reference.deadlock
    case .temporal, .possible, .refinement: continue
    case .sometimes:
      #expect((property.verdict == .holds) == reference.isReached[number!], "seed \(seed)")
      continue
    }
    #expect(property.trace?.steps.count == expected, "seed \(seed): \(property.name)")
    #expect((property.verdict == .violated) == (expected != nil), "seed \(seed): \(property.name)")

    guard let trace = property.trace else { continue }
    expectExecution(trace, table, radices: radices, seed: seed, value: value)
    let last = trace.steps.last!.state
    switch property.kind {
    case .always: #expect(table.broken[number!].contains { value($0) == last }, "seed \(seed)")
    case .deadlock:
      let isStuck = (0..<table.stateCount).contains { value($0) == last && table.isStuck($0) }
      #expect(isStuck, "seed \(seed)")
    default: break
    }
  }
}

/// Expects two results to be equal, apart from their resource usage.
func expectSame(_ result: CheckResult, _ other: CheckResult, _ label: String) {
  #expect(result.verdict == other.verdict, "\(label)")
  #expect(result.isComplete == other.isComplete, "\(label)")
  #expect(result.stopReason == other.stopReason, "\(label)")
  #expect(result.distinctStates == other.distinctStates, "\(label)")
  #expect(result.generatedStates == other.generatedStates, "\(label)")
  #expect(result.depth == other.depth, "\(label)")
  #expect(result.unexploredStates == other.unexploredStates, "\(label)")
  #expect(result.statesOutsideConstraint == other.statesOutsideConstraint, "\(label)")
  #expect(result.actions.map(\.coverage) == other.actions.map(\.coverage), "\(label)")
  #expect(result.properties.map(\.verdict) == other.properties.map(\.verdict), "\(label)")
  #expect(
    result.properties.map { $0.trace?.token.description } == other.properties.map { $0.trace?.token.description },
    "\(label)")
  #expect(result.fault?.place == other.fault?.place, "\(label)")
  #expect(result.fault?.trace?.token.description == other.fault?.trace?.token.description, "\(label)")
}

/// The search configurations, which must all give the same result.
let searches: [(label: String, options: SearchOptions)] =
  [1, 2, 3].flatMap { (threads: Int) in
    [SearchOptions.Storage.full, .compact].map { (storage: SearchOptions.Storage) in
      var options = SearchOptions(threads: threads, storage: storage)
      options.searchThresholds.leastShared = 0
      options.searchThresholds.leastSharedWork = .zero
      return ("\(threads) threads, \(storage.rawValue) storage", options)
    }
  } + [(1, 1), (2, 3), (3, 2), (64, 1), (1, 512)].map { sources, successors in smallBlocks(sources, successors) }

/// Search options that limit a block to these numbers of source states and successors.
private func smallBlocks(_ sources: Int, _ successors: Int) -> (label: String, options: SearchOptions) {
  var options = SearchOptions(threads: 1 + sources % 2, storage: successors == 1 ? .compact : .full)
  options.searchThresholds.sources = sources
  options.searchThresholds.successors = successors
  return ("blocks of \(sources) states and \(successors) successors", options)
}

private func number(_ argument: Value) -> Int? {
  switch argument {
  case .integer(let number), .identity(_, let number): number
  default: nil
  }
}

/// Expects every step of the trace to be a transition of `table`.
func expectExecution(
  _ trace: Trace, _ table: TableSystem, radices: [[Int]], seed: Int, value: (Int) -> Value
) {
  guard var state = table.initial.first(where: { value($0) == trace.steps[0].state }) else {
    Issue.record("seed \(seed): the trace does not begin in an initial state")
    return
  }
  for step in trace.steps.dropFirst() {
    let action = Int(step.action!)!
    var ordinal = 0
    var weight = 1
    for (argument, radix) in zip(step.arguments, radices[action]) {
      guard let digit = number(argument) else { break }
      ordinal += digit * weight
      weight *= radix
    }
    guard let next = table.actions[action][state][ordinal] else {
      Issue.record("seed \(seed): the trace takes an instance that is not enabled")
      return
    }
    state = next
    #expect(step.state == value(state), "seed \(seed)")
  }
}
