import DistCheckKernel

/// The result of checking one model. The compiled specification sends the report to the command, which formats it as
/// text or JSON.
///
/// The JSON form is a public format; its fields are documented in Documentation/JSON.md.
package struct Report: Equatable, Sendable {
  package static let schema = 1

  package var specification: String = ""
  package var model: String = ""
  package var constants: [JSON.Member] = []
  package var strategy: SearchOptions.Strategy = .breadthFirst
  package var verdict: CheckResult.Verdict = .inconclusive
  package var isComplete: Bool = false
  package var stopReason: StopReason?
  /// The action or property that was still running when the search stopped: `action Up`.
  package var unfinished: String?
  package var distinctStates: Int = 0
  package var generatedStates: Int = 0
  package var depth: Int = 0
  package var unexploredStates: Int = 0
  package var statesOutsideConstraint: Int = 0
  package var seconds: Double = 0
  package var peakMemory: Int = 0
  package var searchMemory: Int = 0
  package var spilledBytes: Int = 0
  /// Why spilling to disk stopped: the path and the reason.
  package var diskFailure: String?
  /// Whether checkpoints were written, if they were requested.
  package var checkpoint: Checkpoint?
  package var stateBits: Int = 0
  package var threads: Int = 0
  /// Contention between the threads; nil if there was only one.
  package var contention: Contention?
  /// The statistics of each rank in a distributed search. Empty for other searches.
  package var ranks: [RankStatistics] = []
  package var facts: SearchFacts = SearchFacts()
  /// 0, except in reports that releases up to 0.4.3 have saved.
  package var sievedStates: Int = 0
  /// Empty, except in reports that releases up to 0.4.3 have saved: the networks whose dead messages were removed.
  package var deadMessages: [String] = []
  /// The reductions that were applied, such as `symmetry`, `partial-order` or `dead-fields`.
  package var reductions: [String] = []
  /// In a reduced search, the actions and properties whose formulas were not checked against the compiled code on every
  /// branch.
  package var unvalidatedParts: [String] = []
  /// Sentences that say which parts `--reduce` gave up on, or why it removed nothing.
  package var reductionNotes: [String] = []
  package var loss: Loss?
  /// The checksums of the self-check. Only the command uses them.
  package var sums: [[String]] = []
  package var properties: [Property] = []
  package var actions: [Action] = []
  package var fault: Fault?
  /// The fault budget, and the fewest faults that violate a property. Nil without a budget.
  package var faults: FaultFindings?
  /// Conditions that the explored states do not exercise; nil if conditions were not measured.
  package var conditions: ConditionCoverage?
  /// The actions and properties that allocate on the heap each time they are evaluated.
  package var allocations: [Allocation] = []
  package var expectation: Expectation = .blank
  /// Parts of the specification that have no effect or leave behaviour out.
  package var specificationRemarks: [Remark] = []
  package var quantities: [Quantity] = []
  /// Nil if no quantities were computed.
  package var markov: MarkovSummary?
  /// Nil if this is the report of a search.
  package var scenario: Scenario?
  /// The names of the properties and quantities that the search was given. A run cannot pass if one of them has no
  /// outcome.
  package var declaredProperties: [String] = []

  package struct Remark: Equatable, Sendable {
    package var line: Int = 0
    package var text: String = ""
    /// How to add the missing behaviour, if `text` names a behaviour that the model lacks.
    package var remedy: String?
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
  }

  package struct Scenario: Equatable, Sendable {
    package var steps: Int = 0
    /// Nil if the scenario did not run to its end.
    package var trace: Trace?
    /// The next step of the scenario, if it is not enabled.
    package var disabledStep: String?
  }

  package struct Property: Equatable, Sendable {
    package var name: String = ""
    /// The line of the declaration; nil for the deadlock check, which has none.
    package var line: Int?
    package var kind: CheckResult.Property.Kind = .always
    package var verdict: CheckResult.Property.Verdict = .inconclusive
    package var temporal: CheckResult.Temporal?
    package var trace: Trace?
    /// For a violated refinement, the step that the abstract specification does not allow.
    package var image: Image?
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
  }

  package struct Checkpoint: Equatable, Sendable {
    package var isWritten: Bool = false
    package var failure: String?
  }

  package struct Action: Equatable, Sendable {
    package var name: String = ""
    package var line: Int = 0
    package var isOptional: Bool = false
    /// The kind of fault, if the action is a fault.
    package var fault: String?
    package var coverage: ActionCoverage = ActionCoverage()
    /// Whether the library added the action. Users do not see it, but the self-check needs its position.
    package var isImplicit = false
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
  }

  package struct Fault: Equatable, Sendable {
    package var message: String = ""
    package var place: String = ""
    /// The line of the specification, once it is known.
    package var line: Int?
    /// Code addresses in the compiled specification, from which the line can be found.
    package var frames: [UInt64] = []
    package var trace: Trace?
    /// The file that contains `line`, or nil if that is the specification's main file.
    package var file: String?
    package var capacityError: CapacityError?
    /// See `EvaluationError.origin`. The command turns it into a file and a line.
    package var origin: String?
    /// See `EvaluationError.lacksReason`. The command then looks for the reason.
    package var lacksReason: Bool = false
  }

  package struct Allocation: Equatable, Sendable {
    /// The code that allocates, such as `action Up` or `property "calm"`.
    package var place: String = ""
    /// The line of the specification, once it is known.
    package var line: Int?
    package var frames: [UInt64] = []
  }

  package struct Expectation: Equatable, Sendable {
    package var outcome: String
    package var mismatches: [String]
    package init(outcome: String, mismatches: [String]) {
      self.outcome = outcome
      self.mismatches = mismatches
    }
    package var isMet: Bool { mismatches.isEmpty }

    package var expectsToHold: Bool { outcome == "holds" }

    package func expectsViolation(of name: String, kind: CheckResult.Property.Kind = .always) -> Bool {
      outcome == (kind == .deadlock ? "deadlocks" : "violates \"\(name)\"")
    }
  }

  package struct Trace: Equatable, Sendable {
    package var token: String = ""
    /// For a lasso, the index of the step that the last step leads back to. It is the last index if the behaviour stops
    /// there.
    package var loop: Int?
    package var steps: [Step] = []
    /// Lines that name the values in the last state that cause the violation. Empty if no individual values can be
    /// blamed.
    package var reasons: [String] = []
    /// A sentence about the first message that overtakes another, because their field names give them different links.
    package var overtaking: String?
    /// The complexity of the trace, if it was chosen as the simplest of its length.
    package var simplicity: Simplicity?
    /// The number of steps missing from the middle of `steps`. Only traces that are printed as text omit any.
    var omittedSteps = 0
    /// The specification with its constants as Swift source: `Raft<3>(maxTerm: 2)`.
    package var declaration: String?
    /// The modifiers of the model: `.checking("one leader")`.
    package var modifiers: [String] = []
    /// With `--from`, the titles of the steps before the first state.
    package var earlierSteps: [String] = []
    /// The type of the states, as `JSON.init(_: Shape)` writes it. Only the command uses it.
    package var shape = JSON.null
    package var presentation: TracePresentation = TracePresentation()

    static let shownAtEachEnd = 100
    package var length: Int { steps.count + omittedSteps }
  }

  package struct Step: Equatable, Sendable {
    package var action: String?
    package var arguments: [JSON] = []
    /// The action with its arguments, such as `RMPrepare(2)`.
    package var title: String = ""
    /// The kind of fault, if the action is a fault.
    package var fault: String?
    package var changes: [Change] = []
    /// For a step in the loop of a liveness counterexample, the fairness assumptions that this step satisfies.
    package var fairness: [String] = []
    /// The process that takes the step, and the messages that it sends and receives.
    package var interaction = Interaction()
    /// Whether the step only lets time pass.
    package var isTick = false
    /// The note and the result that a driver reported for the step.
    package var notes: [String] = []
    package var state: JSON = .null
    /// The whole state as lines of path and text.
    package var lines: [Line] = []
  }

  package struct Change: Equatable, Sendable {
    package var path: String = ""
    package var before: String?
    package var after: String?
    package var added: [String] = []
    package var removed: [String] = []
  }

  package struct Line: Equatable, Sendable {
    package var path: String = ""
    package var text: String = ""
    /// The elements of the value, if its text is long.
    package var elements: [String] = []
  }
}

extension Report.Fault {
  /// An evaluation error that happened before the search began.
  package init(message: String, line: Int?, frames: [UInt64]) {
    self.init(message: message, place: "", line: line, frames: frames, trace: nil)
  }
}

extension Report {
  /// The report of a search.
  package init(
    _ result: CheckResult, specification: String, model: String, allocations: [DistCheckKernel.Allocation] = [],
    expectation: Expectation
  ) {
    self.init(
      result, specification: specification, model: model, allocations: allocations, expectation: expectation,
      abridgesTraces: false)
  }

  package init(
    _ result: CheckResult, specification: String, model: String, allocations: [DistCheckKernel.Allocation],
    expectation: Expectation, abridgesTraces: Bool
  ) {
    self.specification = specification
    self.model = model
    self.expectation = expectation
    constants = result.constants.map { JSON.Member(key: $0.name, value: JSON($0.value)) }
    strategy = result.strategy
    verdict = result.verdict
    isComplete = result.isComplete
    stopReason = result.stopReason
    unfinished = result.unfinished
    distinctStates = result.distinctStates
    generatedStates = result.generatedStates
    depth = result.depth
    unexploredStates = result.unexploredStates
    statesOutsideConstraint = result.statesOutsideConstraint
    seconds = (result.elapsed / .microseconds(1)).rounded() / 1e6
    peakMemory = result.peakMemory
    searchMemory = result.searchMemory
    contention = result.contention
    ranks = result.ranks
    facts = result.facts
    spilledBytes = result.spilledBytes
    diskFailure = result.diskFailure?.description
    checkpoint = result.checkpoint.map {
      Checkpoint(isWritten: $0.isWritten, failure: $0.failure?.description)
    }
    stateBits = result.stateBits
    threads = result.threads
    sums = result.sums.map { $0.map { String($0, radix: 36) } }
    reductions = (result.isSymmetric ? ["symmetry"] : []) + (result.isReduced ? ["partial-order"] : [])
    if hasAnyMessages { reductions.append("any-messages") }
    if !facts.deadFields.isEmpty { reductions.append("dead-fields") }
    if !facts.mergedSteps.isEmpty { reductions.append("merged-calls") }
    if !facts.coveredFields.isEmpty { reductions.append("covering") }
    loss = result.loss

    func trace(of property: CheckResult.Property) -> Trace? {
      property.trace.map {
        property.verdict == .violated
          ? Trace(counterexample: $0, isAbridged: abridgesTraces) : Trace($0, isAbridged: abridgesTraces)
      }
    }
    properties = result.properties.map {
      Property(
        name: $0.name, line: $0.location?.line, kind: $0.kind, verdict: $0.verdict, temporal: $0.temporal,
        trace: trace(of: $0), image: $0.image.map { Image($0) },
        file: $0.location?.companion(of: specification))
    }
    actions = result.actions.map {
      Action(
        name: $0.name, line: $0.location.line, isOptional: $0.isOptional, fault: $0.fault?.name, coverage: $0.coverage,
        isImplicit: $0.isImplicit, file: $0.location.companion(of: specification))
    }
    fault = result.fault.map {
      Fault(
        $0, in: specification, at: $0.location ?? $0.action.map { result.actions[$0].location },
        trace: $0.trace.map { Trace(counterexample: $0, isAbridged: abridgesTraces) })
    }

    faults = result.faults
    specificationRemarks = result.remarks.map {
      Remark(line: $0.location.line, text: $0.text, file: $0.location.companion(of: specification))
    }
    if let faults, result.verdict == .holds, !result.isReduced {
      for action in result.actions where action.isTimeout && action.isOptional && action.coverage.enabled == 0 {
        specificationRemarks.append(
          Remark(
            line: action.location.line, text: "\(action.name) never happens \(faults.budget.phrase)",
            file: action.location.companion(of: specification)))
      }
    }
    for omission in result.omissions where omission.matters(result) {
      specificationRemarks.append(
        Remark(
          line: omission.location.line, text: omission.behaviour, remedy: omission.remedy,
          file: omission.location.companion(of: specification)))
    }
    quantities = result.scenarioSteps == nil ? result.questions.map { Quantity($0) } : []
    scenario = result.scenarioSteps.map {
      Scenario(steps: $0, trace: result.scenarioTrace.map { Trace($0) }, disabledStep: result.disabledScenarioStep)
    }
    self.allocations = allocations.map { Allocation(place: $0.place, line: nil, frames: $0.frames) }
  }

  /// Withdraws the verdict, because another build of the specification disagrees.
  package mutating func differ(_ difference: String) {
    verdict = .specificationError
    isComplete = false
    properties = properties.map {
      Property(name: $0.name, line: $0.line, kind: $0.kind, verdict: .inconclusive, file: $0.file)
    }
    quantities = quantities.map { Quantity($0.question) }
    fault = Fault(message: difference, place: "self-check", line: nil, frames: [], trace: nil)
    expectation.mismatches = ["\(expectation.phrase), but two builds of the specification differ"]
  }

  package var shownActions: [Action] { actions.filter { !$0.isImplicit } }

  /// The trace that leads to the evaluation error or violation, if there is one.
  package var counterexample: Trace? {
    fault?.trace ?? violatedProperty?.trace
  }

  /// Whether the search was depth-first, in which case its traces need not be the shortest.
  package var isDepthFirst: Bool { strategy == .depthFirst }

  package var hasAnyMessages: Bool { facts.coreCount != nil }

  /// Whether the search has explored only some orders of independent steps.
  package var hasSkippedOrders: Bool { reductions.contains("partial-order") || !deadMessages.isEmpty }

  var hasShortestPaths: Bool { !isDepthFirst && !hasAnyMessages && !hasSkippedOrders && !facts.hasReducedCalls }

  /// The violated property that the report shows. This is the expected property if it was violated, and otherwise the
  /// one with the shortest counterexample.
  package var violatedProperty: Property? {
    let violated = properties.filter { $0.verdict == .violated }
    func isExpected(_ property: Property) -> Bool {
      expectation.expectsViolation(of: property.name, kind: property.kind)
    }
    func length(_ property: Property) -> Int { property.trace?.length ?? Int.max }
    return violated.first(where: isExpected) ?? violated.min { length($0) < length($1) }
  }
}

extension Report.Trace {
  package init(_ trace: DistCheckKernel.Trace) { self.init(trace, isAbridged: false) }

  init(_ trace: DistCheckKernel.Trace, isAbridged: Bool) {
    token = trace.token.description
    loop = trace.loop
    reasons = trace.reasons
    declaration = trace.system?.presentation.declaration
    modifiers = trace.system?.presentation.modifiers ?? []
    earlierSteps = trace.system?.presentation.earlierSteps ?? []
    simplicity = trace.simplicity
    shape = isAbridged ? .null : trace.system.map { JSON($0.shownShape) } ?? .null
    omittedSteps = isAbridged ? max(0, trace.steps.count - 2 * Self.shownAtEachEnd) : 0
    let kept =
      omittedSteps == 0
      ? trace.steps : Array(trace.steps.prefix(Self.shownAtEachEnd) + trace.steps.suffix(Self.shownAtEachEnd))
    // An abridged trace is only printed as text, which does not show interactions.
    let (interactions, presentation) =
      omittedSteps == 0
      ? trace.diagram(infersParticipants: !isAbridged) : (kept.map { _ in Interaction() }, TracePresentation(trace))
    self.presentation = presentation
    var state = JSON.null
    steps = zip(kept, interactions).map { step, interaction in
      state = step.state.map { JSON($0).sharing(with: state) } ?? .null
      return Report.Step(
        action: step.action, arguments: step.arguments.map { JSON($0) }, title: step.title,
        fault: step.fault?.name, changes: step.changes.map { Report.Change($0) }, fairness: step.fairness,
        interaction: interaction, isTick: step.isTick, state: state,
        lines: step.state.map { Report.Line.all(of: $0) } ?? [])
    }
  }
}

extension Report.Change {
  init(_ change: DistCheckKernel.Change) {
    path = change.path
    switch change.kind {
    case .replaced(let old, let new):
      before = old
      after = new
    case .membership(let new, let old):
      added = new
      removed = old
    }
  }
}

extension JSON {
  /// Converts a value of a specification to JSON. Sets and sequences become arrays, and maps become objects. An enum
  /// case with a payload becomes an object with a `case` member.
  package init(_ value: Value) {
    switch value {
    case .variant(_, .name(let text)) where value.asString != nil: self = .string(text)
    case .variant(_, .name(let text)) where value.asDouble != nil:
      self = value.asDouble.flatMap { $0.isFinite ? JSON.number($0) : nil } ?? .string(text)
    case .variant(_, let elements) where value.asArray != nil || value.asDictionary != nil: self.init(elements)
    case .integer(let integer), .identity(_, let integer): self = .integer(integer)
    case .boolean(let boolean): self = .boolean(boolean)
    case .name("nil"): self = .null
    case .name(let name): self = .string(name)
    case .variant(let name, .record(let fields)):
      self = .object([Member(key: "case", value: .string(name))] + Self.members(fields))
    case .variant(let name, let payload): self = .object(["case": .string(name), "value": JSON(payload)])
    case .record(let fields): self = .object(Self.members(fields))
    case .map(let entries):
      self = .object(entries.map { Member(key: Self.key($0.key), value: JSON($0.value)) })
    case .set(let elements), .sequence(let elements): self = .array(elements.map { JSON($0) })
    case .links(let links): self = .array(links.flatMap { $0 }.map { JSON($0) })
    case .packet(let from, let to, let body):
      self = .object(["from": JSON(from), "to": JSON(to), "body": JSON(body)])
    }
  }

  private static func key(_ value: Value) -> String {
    if case .identity(_, let index) = value { "\(index)" } else { value.asString ?? value.description }
  }

  private static func members(_ fields: [Value.Field]) -> [Member] {
    fields.enumerated().map { Member(key: $1.name.isEmpty ? "\($0)" : $1.name, value: JSON($1.value)) }
  }
}
