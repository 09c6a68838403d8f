import DistCheckKernel

/// The result of random walks through one model. The compiled specification sends the report to the command, which
/// formats it as text or JSON.
///
/// The JSON form is a public format; its fields are documented in Documentation/JSON.md.
package struct SimulationReport: Equatable, Sendable {
  package static let schema = 1

  package var specification: String = ""
  package var model: String = ""
  package var constants: [JSON.Member] = []
  package var verdict: CheckResult.Verdict = .inconclusive
  package var stopReason: StopReason?
  /// The name of the strategy: `uniform`, `swarm` or `pct`.
  package var strategy: String = ""
  package var changePoints: Int?
  package var seed: Int = 0
  package var depth: Int = 0
  package var walks: Int = 0
  package var restarts: Int = 0
  package var steps: Int = 0
  package var checkedStates: Int = 0
  package var statesOutsideConstraint: Int = 0
  package var seconds: Double = 0
  package var peakMemory: Int = 0
  package var threads: Int = 0
  package var lengths: SimulationResult.Lengths = .blank
  package var endings: SimulationResult.Endings = .blank
  /// The walk that found a violation, and its length before shrinking.
  package var origin: SimulationResult.Origin?
  /// Whether the walks were searched for lassos that violate temporal properties.
  package var checksLiveness = false
  package var properties: [Property] = []
  package var actions: [Action] = []
  package var fault: Report.Fault?
  package var expectation: Report.Expectation = .blank
  package var quantities: [Quantity] = []
  package var fixedInputs: [FixedInput] = []
  package var notes: [String] = []
  package var links: [InferredLinks] = []
  package var rewriting: Rewriting?

  package struct Property: Equatable, Sendable {
    package var name: String = ""
    /// The line of the declaration; nil for the deadlock check, which has none.
    package var line: Int?
    package var kind: CheckResult.Property.Kind = .always
    package var verdict: CheckResult.Property.Verdict = .inconclusive
    /// For a `Sometimes` property, the number of walks that reached a state that satisfies it.
    package var walks: Int = 0
    package var trace: Report.Trace?
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
  }

  package struct Action: Equatable, Sendable {
    package var name: String = ""
    package var line: Int = 0
    package var isOptional: Bool = false
    package var enabled: Int = 0
    package var taken: Int = 0
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
  }
}

extension SimulationReport {
  package init(
    _ result: SimulationResult, specification: String, model: String, expectation: Report.Expectation
  ) {
    self.specification = specification
    self.model = model
    self.expectation = expectation
    constants = result.constants.map { JSON.Member(key: $0.name, value: JSON($0.value)) }
    verdict = result.verdict
    stopReason = result.stopReason

    switch result.options.strategy {
    case .uniform: strategy = "uniform"
    case .swarm: strategy = "swarm"
    case .priorities(let count):
      strategy = "pct"
      changePoints = count
    }

    seed = result.options.seed
    depth = result.options.depth
    walks = result.walks
    restarts = result.restarts
    steps = result.steps
    checkedStates = result.checkedStates
    statesOutsideConstraint = result.statesOutsideConstraint
    seconds = (result.elapsed / .microseconds(1)).rounded() / 1e6
    peakMemory = result.peakMemory
    threads = result.options.threads
    lengths = result.lengths
    endings = result.endings
    origin = result.origin
    notes = result.notes
    checksLiveness = result.checksLiveness

    properties = result.properties.map {
      Property(
        name: $0.name, line: $0.location?.line, kind: $0.kind, verdict: $0.verdict, walks: $0.walks,
        trace: $0.trace.map { Report.Trace(counterexample: $0) }, file: $0.location?.companion(of: specification))
    }
    actions = result.actions.filter { !$0.isImplicit }.map {
      Action(
        name: $0.name, line: $0.location.line, isOptional: $0.isOptional, enabled: $0.enabled, taken: $0.taken,
        file: $0.location.companion(of: specification))
    }
    fault = result.fault.map {
      Report.Fault(
        $0, in: specification, at: $0.location ?? $0.action.map { result.actions[$0].location },
        trace: $0.trace.map { Report.Trace(counterexample: $0) })
    }
  }

  package var violatedProperty: Property? { properties.first { $0.verdict == .violated } }

  /// The trace that leads to the evaluation error or violation, if there is one.
  package var counterexample: Report.Trace? { fault?.trace ?? violatedProperty?.trace }
}
