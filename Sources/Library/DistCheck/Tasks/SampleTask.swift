import DistCheckFormulas
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckSearch
import DistCheckSimulation

/// Provides the data that parameterised verification needs from one size: sample states with their steps, against which
/// it checks its formulas, and the result of a short search.
struct SampleTask: ModelTask {
  let target: Target
  let system: TransitionSystem
  let notes: [String]
  let declared: [String]
  let searchSeconds: Int

  private var isLong: Bool { searchSeconds > 2 }
  private var listedModels: [Model] { ((try? target.program.models()) ?? []).map(\.model) }

  private var claims: [PropertyTable] {
    system.properties.filter { [.always, .step].contains($0.kind) && $0.refinement == nil }
  }

  func run(_ isStopped: @escaping () -> Bool) {
    let start = ContinuousClock.now
    let graph = ReachedStates(system) { isStopped() || .now - start > .seconds(1) }
    graph.explore(atMost: 300)
    graph.walk(steps: 2000)

    let reached = graph.states
    let code = NativeCode(system)
    var random = RandomSource(seed: 0, walk: 0)
    var entries: [JSON] = []
    var steps = 0
    while entries.count < min(60, 4 * reached.count), steps < 3000, entries.count < 8 || .now - start < .seconds(3),
      !isStopped()
    {
      let isReached = entries.count % 2 == 0
      entries.append(
        entry(
          isReached ? reached[random.below(reached.count)] : mixture(of: reached, &random), isReached: isReached, code))
      steps += entries.last!["steps"].array.count
    }

    let sample: JSON = .object([
      "constants": .object(system.constants.map { JSON.Member(key: $0.name, value: JSON($0.value)) }),
      "properties": .object(claims.map { JSON.Member(key: $0.name, value: .boolean($0.isStrengthening)) }),
      "initial": .array(system.initialStates.prefix(500).map(json)),
      "initialCount": .integer(system.initialStates.count),
      "reached": .array(stride(from: 0, to: reached.count, by: 1 + reached.count / 200).map { json(reached[$0]) }),
      "states": .array(entries), "notes": .array(notes.map(JSON.string)),
      "resemblesFailingModel": .boolean(resemblesFailingModel),
      "acceptsEvaluationErrors": .boolean(model.acceptsEvaluationErrors),
    ])
    channel.send(.line(sample.description))
    search(since: start)
  }

  private func json(_ state: [UInt64]) -> JSON { JSON(system.layout.value(at: state)) }

  /// Builds a state that takes each field from a random state, so that properties are also compared in states where
  /// they are false.
  private func mixture(of states: [[UInt64]], _ random: inout RandomSource) -> [UInt64] {
    var mixed = states[0]
    guard case .record(let fields) = system.layout.kind else { return mixed }
    for field in fields {
      let bytes = field.offset..<field.offset + field.layout.size
      states[random.below(states.count)].withUnsafeBytes { other in
        mixed.withUnsafeMutableBytes { $0[bytes] = UnsafeMutableRawBufferPointer(mutating: other)[bytes] }
      }
    }
    return mixed
  }

  private func entry(_ state: [UInt64], isReached: Bool, _ code: NativeCode) -> JSON {
    func truths(then next: [UInt64]?) -> JSON {
      .object(
        claims.compactMap { claim -> JSON.Member? in
          let holds: Bool?
          switch (claim.predicate, next) {
          case (.always(let test), _): holds = try? code.holds(test, in: next ?? state)
          case (.step(let test), let next?): holds = try? code.holds({ test($0, next) }, in: state)
          default: return nil
          }
          return JSON.Member(key: claim.name, value: .boolean(holds == true))
        })
    }

    var seen: Set<[UInt64]> = []
    let all = code.successors(of: state).filter { seen.insert($1 + [UInt64($0.action)]).inserted }
    let steps: [JSON] = all.prefix(500).map {
      .object(["action": .string(system.actions[$0.action].name), "state": json($1), "holds": truths(then: $1)])
    }

    return .object([
      "state": json(state), "isReached": .boolean(isReached), "holds": truths(then: nil), "steps": .array(steps),
      "isWhole": .boolean(steps.count == all.count),
    ])
  }

  /// A long search tries symmetry reduction first if the specification declares interchangeable identities, because it
  /// could not otherwise get deep enough for many nodes to form a quorum.
  private func search(_ searched: TransitionSystem, for time: Duration, usesCaches: Bool = true) -> CheckResult {
    var end = ContinuousClock.now + time
    var bounds: Bounds { Bounds(maxStates: isLong ? 10_000_000 : 100_000, timeout: max(end - .now, .seconds(1))) }
    var options = SearchOptions(threads: nil)
    if !usesCaches { options.tables.use = .never }

    if isLong, !searched.isSymmetric, !searched.interchangeable.isEmpty, let symmetric = try? searched.symmetric() {
      let result = Checker(symmetric, bounds: bounds, options: options).check()
      // The model is not declared symmetric, so confirm "holds" or an evaluation error with a plain search.
      if Self.violation(in: result) != nil, result.verdict != .specificationError { return result }
      // If few states are symmetric, a plain search is the faster one, so it gets some time in any case.
      if result.verdict == .inconclusive { end = .now + .seconds(5) }
    }
    return Checker(searched, bounds: bounds, options: options).check()
  }

  private static func violation(in result: CheckResult) -> (name: String, trace: Trace?)? {
    result.properties.first { $0.verdict == .violated }.map { ($0.name, $0.trace) }
  }

  /// For an `onlyProved()` model, the searchable models whose Boolean constants are closest to its own.
  private var closestModels: [Model] {
    guard model.isOnlyProved else { return [] }

    let own = Dictionary(system.constants.map { ($0.name, $0.value) }) { $1 }
    func distance(_ other: Model) -> Int {
      other.constants.count { name, value in
        if case .boolean = value { own[name] != value } else { false }
      }
    }

    let others = listedModels.filter {
      $0.type == model.type && !$0.isOnlyProved && $0.script == nil && $0.faultBudget == .unlimited
    }
    let least = others.map(distance).min()
    return others.filter { distance($0) == least }
  }

  private func expectsViolation(_ other: Model) -> Bool {
    claims.contains { other.expectation.outcome == .violates($0.name) }
  }

  private var resemblesFailingModel: Bool {
    let closest = closestModels
    let others = closest.filter { !expectsViolation($0) }

    // A model that should fail can have the same constants as one that should not, if the default value of a constant
    // switches off a rule of the protocol.
    return closest.filter(expectsViolation).contains { failing in
      others.isEmpty || others.contains { $0.constants.map(\.value) == failing.constants.map(\.value) }
    }
  }

  /// Searches within the state constraints of similar models.
  ///
  /// An `onlyProved()` model has no bounds, so its search soon overflows a network. Any run within another model's
  /// constraint is still a run of this model. A model that expects a violation is preferred, because its constraint is
  /// loose enough to reach one.
  private func searchWithBorrowedConstraint(_ searched: TransitionSystem) -> (name: String, trace: Trace?)? {
    let closest = closestModels
    let lenders = closest.first(where: expectsViolation).map { [$0] } ?? closest

    func violation(of system: TransitionSystem, within lender: Model, for time: Duration) -> (String, Trace?)? {
      guard let constraint = try? lender.lowered().isWithinConstraint else { return nil }

      var bounded = system
      bounded.isWithinConstraint = { constraint($0) && system.isWithinConstraint($0) }
      return Self.violation(in: search(bounded, for: time))
    }

    // Unlimited faults multiply the states, and many violations need none. The actions keep their numbers, so that a
    // replay token fits the model.
    var faultless = searched
    for index in searched.actions.indices where searched.actions[index].isAlwaysFault {
      faultless.actions[index].expand = { _, _, _, _ in -1 }
    }

    // The first constraint may be too tight to reach the violation, so try the others in the remaining time.
    let end = ContinuousClock.now + .seconds(searchSeconds)
    for lender in lenders where .now < end {
      if let found = violation(of: faultless, within: lender, for: end - .now) { return found }
    }

    guard let first = lenders.first, searched.actions.contains(where: \.isAlwaysFault) else { return nil }
    return violation(of: searched, within: first, for: .seconds(searchSeconds))
  }

  /// Sends a line that says whether all properties hold, or describes an evaluation error. It sends a report only if a
  /// property is violated.
  private func search(since start: ContinuousClock.Instant) {
    var searched = system
    searched.properties = claims.filter { !$0.isStrengthening }
    searched.mayStop = { _ in true }
    let time: Duration = .seconds(isLong && model.isOnlyProved ? searchSeconds / 2 : searchSeconds)
    var result = search(searched, for: time)

    // The proof ignores capacities, so a full network must not end the search. A borrowed constraint does that better.
    let skipsSteps =
      result.fault?.fault.exceedsCapacityOfSearch == true && Self.violation(in: result) == nil && closestModels.isEmpty
    if skipsSteps {
      searched = searched.skippingOverflows()
      result = search(searched, for: time, usesCaches: false)
    }
    if result.verdict != .specificationError {
      channel.send(.line(JSON.boolean(result.verdict == .holds && !skipsSteps).description))
    }

    // An `onlyProved()` model has no bounds, so it is expected to overflow a container.
    if result.verdict == .specificationError, !model.isOnlyProved, let error = result.fault, !error.fault.isEndless,
      !error.fault.exceedsCapacityOfSearch
    {
      let trace: Trace? = error.trace
      let line: JSON = .object([
        "error": .string("\(error.place): \(error.fault.message)"),
        "token": trace.map { JSON.string(Report.Trace($0).token) } ?? .null,
      ])
      channel.send(.line(line.description))
    }

    var found = Self.violation(in: result)
    if found == nil, result.verdict != .holds, isLong { found = searchWithBorrowedConstraint(searched) }

    // With many nodes, the search does not get deep enough to form two quorums, so try random walks too.
    if found == nil, result.verdict == .inconclusive {
      found = Simulation(searched, SimulationOptions(walks: 20_000, timeout: .seconds(2))).run().properties
        .first { $0.verdict == .violated }.map { ($0.name, $0.trace) }
    }

    guard let found, let trace = found.trace else { return }
    var property = ProofReport.Property(
      name: found.name, isStrengthening: false, verdict: trace.path.choices.isEmpty ? .falseInitially : .notInductive)
    property.isViolated = true
    property.counterexample = Report.Trace(trace)
    var report = ProofReport(
      specification: specification, model: model.name, properties: [property], idleActions: [],
      steps: trace.path.choices.count, questions: 0, seconds: (.now - start) / .seconds(1))
    report.listPropertiesLeftOut(among: declared)
    channel.send(.proved(report))
  }
}
