import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime

/// Checks runs against a thin specification, which has properties but no actions. The driver lists the possible steps
/// and reports the states.
final class ThinJudge: Judge {
  private let system: TransitionSystem
  private let reply: Reply
  private let coverage: Coverage
  private let decoder: PlainDecoder
  private let results: ResultCheck
  private let omissions: OmittedFields
  private var initialState: [UInt64] = []
  private let words: Int
  /// The states of the run, one after another.
  @exclusivity(unchecked) private var states: [UInt64] = []
  @exclusivity(unchecked) private var taken: [Step] = []
  @exclusivity(unchecked) private var notes: [[String]] = []
  @exclusivity(unchecked) private var offered: [Step] = []
  /// The steps that the driver has listed, by the hash of their text.
  @exclusivity(unchecked) private var known: [UInt64: Step] = [:]
  @exclusivity(unchecked) private var actionHashes: [UInt64] = []
  private let predicates: [PropertyTable.Predicate]
  let probes: [Step] = []

  init(_ system: TransitionSystem, _ reply: Reply, _ coverage: Coverage) throws(Halt) {
    results = try ResultCheck(system, reply, coverage)
    self.system = system
    self.reply = reply
    self.coverage = coverage
    words = system.layout.words
    decoder = PlainDecoder(system.layout)
    omissions = OmittedFields(system, reply, coverage)
    predicates = system.properties.map { $0.refinement.map { .step($0.allows) } ?? $0.writtenPredicate ?? $0.predicate }
  }

  var stateHash: UInt64 { states.withUnsafeBufferPointer { hash($0.baseAddress! + $0.count - words, width: words) } }
  func willAsk() {}
  func canAsk(_ step: Step) -> Bool { offered.contains { $0.hash == step.hash } }
  func hasListed(_ step: Step) -> Bool { known.values.contains { $0.hash == step.hash } }
  func options(into steps: inout [Step]) { steps += offered }

  func begin(initial: Int) throws(Halt) {
    states = system.initialStates[initial]
    taken = []
    initialState = states
    notes = [reply.notes]
    try read()
    for property in system.properties
    where unlessFailing({ [states] in property.refinement?.begins(in: states) }) == false {
      throw violation(of: property, "the state is not an initial state of \(property.refinement!.name)")
    }
    try check()
  }

  func follow(_ step: Step) throws(Halt) {
    guard reply.fields.refused == nil else {
      throw .found(Finding(.refused, "the driver refuses \(step.title), although it listed that step"))
    }
    let actual = try reply.step(insteadOf: step) ?? step
    if !system.results.isEmpty, !actionHashes.contains(actual.actionHash) {
      coverage.unchecked =
        "a reply names \(actual.action), which the driver has not listed, so its result cannot be checked"
    }

    for _ in 0..<words { states.append(states[states.count - words]) }
    do { try read() } catch {
      states.removeLast(words)
      throw error
    }

    taken.append(actual)
    notes.append(reply.notes)
    coverage.actions[actionHashes.firstIndex(of: step.actionHash)!].taken += 1
    coverage.noteFields(of: reply)
    try check(resultOf: results.expect(actual, asked: step) ? actual : nil)
  }

  private func read() throws(Halt) {
    guard reply.fields.hasSteps, reply.fields.steps.map(reply.kind) ?? .array == .array else {
      throw .malformed("with a thin specification, every reply must list the possible next steps in a \"steps\" array")
    }
    if reply.fields.refuses != nil { coverage.unchecked = "the driver lists its own steps, so \"refuses\" is ignored" }

    if known.count > 100_000 { known = [:] }
    offered.removeAll(keepingCapacity: true)
    if let steps = reply.fields.steps { for value in reply.children(steps) { offered.append(try step(value)) } }
    // Sort the steps, because a driver may list them in the order of a hash table.
    offered.sort { $0.hash < $1.hash }

    guard let state = reply.fields.state else { return }
    do throws(PlainDecoder.Failure) {
      try states.withUnsafeMutableBufferPointer { all throws(PlainDecoder.Failure) in
        try decoder.decode(state, of: reply, to: all.baseAddress! + all.count - words)
        system.packing.clearUnusedPayloads(all.baseAddress! + all.count - words)
        guard reply.fields.partial == nil else { return }

        let current = all.baseAddress! + all.count - words
        if let key = decoder.lostKey(in: state, of: reply, current, initial: initialState) { coverage.noteLostKey(key) }
        if coverage.unchecked == nil, decoder.hasMapOfStructs,
          let key = decoder.lostKey(in: state, of: reply, current, initial: initialState, ofStructs: true)
        {
          coverage.noteLostKey(key)
        }
      }
    } catch {
      guard error.isTooLarge else { throw .malformed("state\(error.path): \(error.reason)") }
      var finding = Finding(.overflow, "the code's \(error.path.dropFirst()) does not fit its type: \(error.reason)")
      finding.details = ["if the code is right, make the type larger, or end such runs earlier with a state constraint"]
      throw .found(finding)
    }
  }

  private func step(_ value: Int) throws(Halt) -> Step {
    let key = fnv1a(reply.source(value))
    if let step = known[key] { return step }
    guard let step = Step(value, of: reply) else {
      throw .malformed(
        #"\#(reply.json(value).brief) is not a valid step; expected JSON such as {"action": "Deliver", "args": [1]}"#)
    }
    known[key] = step
    if !actionHashes.contains(step.actionHash) {
      actionHashes.append(step.actionHash)
      coverage.actions.append(.init(name: step.action))
    }
    return step
  }

  private func check(resultOf step: Step? = nil) throws(Halt) {
    states.withUnsafeBufferPointer { all in
      omissions.examine(isStep: all.count > words, among: 1) { _ in all.baseAddress! + all.count - words }
    }

    var isRight = true
    var isStuck = false
    var broken: Int?
    var isWithin: Bool = true
    let failure: EvaluationError? = states.withUnsafeBufferPointer { all in
      let state = all.baseAddress! + all.count - words
      let isFirst = all.count == words
      do throws(EvaluationError) {
        try catchingTraps { [self] in
          broken = evaluating { predicates.indices.first { !holds($0, in: state, isFirst: isFirst) } }
          isWithin = evaluating { system.isWithinConstraint(state) }
          isRight = step == nil || evaluating { results.agrees(state - words, state) }
          isStuck = isWithin && offered.allSatisfy(\.isFault) && !evaluating { system.mayStop(state) }
        }
      } catch { return error }
      return nil
    }

    if let broken { throw violation(of: system.properties[broken]) }
    if let failure {
      // Report this as a test failure with a trace, because the implementation produced the state that caused the
      // error.
      var finding = Finding(.violation, "the properties cannot be evaluated in the code's state: \(failure.message)")
      finding.trace = trace(then: nil)
      throw .found(finding)
    }
    if let step, !isRight { throw results.difference(after: step, trace: trace(then: nil)) }
    if isStuck {
      var finding = Finding(
        .deadlock, "the code deadlocks: its driver lists no steps\(offered.isEmpty ? "" : " other than faults")")
      finding.details = ["if the code is allowed to stop in this state, declare that in mayStop"]
      finding.trace = trace(then: nil)
      throw .found(finding)
    }
    if !isWithin { throw .outOfBounds("the state is outside the state constraint") }
  }

  private func holds(_ index: Int, in state: UnsafePointer<UInt64>, isFirst: Bool) -> Bool {
    switch predicates[index] {
    case .always(let holds): return holds(state)
    case .step(let holds): return isFirst || holds(state - words, state)
    case .sometimes(let holds):
      if !coverage.reachedGoals.contains(index), holds(state) { coverage.reachedGoals.insert(index) }
    case .possible, .temporal: break
    }
    return true
  }

  private func violation(of property: PropertyTable, _ detail: String? = nil) -> Halt {
    var finding = Finding(violating: property.name)
    let image =
      states.count > words
      ? property.refinement?.image(of: states.suffix(words), after: states.dropLast(words).suffix(words)) : nil
    finding.details = image.map { ["no step of \($0.name) leads to \($0.state)"] } ?? detail.map { [$0] } ?? []
    finding.trace = trace(then: nil)
    return .found(finding)
  }

  func trace(then step: Step?) -> Report.Trace? {
    var begun = system
    begun.initialStates = [Array(states[..<words])]
    begun.presentation.growth = nil
    guard var trace = try? Trace(Path(initial: 0, choices: []), of: begun) else { return nil }
    for (index, step) in taken.enumerated() {
      trace.append(step, to: system.shownValue(of: Array(states[((index + 1) * words)...].prefix(words))))
    }
    if let step { trace.append(step) }
    return Report.Trace(trace, notes: notes + (step == nil ? [] : [reply.notes]))
  }
}
