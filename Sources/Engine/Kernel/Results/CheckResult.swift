import DistCheckRuntime

/// The result of searching one model.
public struct CheckResult {
  public enum Verdict: String, Sendable {
    /// The search was complete, and every property that it was asked to check holds.
    case holds
    /// A property is violated, or there is a deadlock.
    case violated
    /// The search stopped early, without having found a violation.
    case inconclusive
    /// The specification had an evaluation error, such as an overflow, a full container or an index out of range.
    case specificationError = "spec-error"
  }

  public struct Property {
    public enum Kind: String, Sendable { case always, step, refinement, sometimes, possible, temporal, deadlock }
    public enum Verdict: String, Sendable {
      case holds, violated, inconclusive
      /// The property was excluded from the check.
      case leftOut = "left-out"
    }
    public var name: String
    /// Where the property is declared. Nil for the deadlock check, which has no declaration.
    public var location: SourceLocation?
    public var kind: Kind
    public var verdict: Verdict
    /// Further details, if this is a temporal property.
    public var temporal: Temporal?
    /// For a violated refinement, the last step as the abstract specification sees it. That specification does not
    /// allow the step.
    @usableFromInline package var image: Refinement.Image?
    /// A counterexample or, for a `sometimes` property whose witness was requested, a path to a state in which it is
    /// true. For a property that is inconclusive because of the state constraint, a path that leaves it.
    /// The path is as short as possible, unless the search was depth-first or lossy.
    public var trace: Trace?
  }

  public struct Temporal: Equatable, Sendable {
    /// The number of pairs of a state and an automaton state that were visited, or ruled out without a visit.
    public var productStates: Int
    /// Whether some behaviour leaves the state constraint or the bounds. Such a behaviour was not checked, and could
    /// violate the property.
    public var isCut: Bool
    /// Whether the property holds only because its condition, such as the left side of a `LeadsTo`, is never true.
    public var isVacuous: Bool
    /// For a property that holds, a minimal set of fairness assumptions under which it holds. Nil if the set was not
    /// computed.
    public var needs: [String]?
    /// For a counterexample, the fairness assumptions of which any one would rule it out.
    public var excludedBy: [String]
    /// The elements of `excludedBy` that a model can declare by the name of an action.
    package var remedies: [FairnessRemedy] = []
    /// The reason why the property was not checked, if it was not.
    public var obstacle: String?

    public init(
      productStates: Int, isCut: Bool, isVacuous: Bool, needs: [String]?, excludedBy: [String], obstacle: String?
    ) {
      self.productStates = productStates
      self.isCut = isCut
      self.isVacuous = isVacuous
      self.needs = needs
      self.excludedBy = excludedBy
      self.obstacle = obstacle
    }
  }

  @usableFromInline
  package struct Checkpoint {
    /// Whether there is a checkpoint to resume from.
    @usableFromInline package var isWritten: Bool
    /// The error that prevented the last checkpoint from being written, if any.
    @usableFromInline package var failure: FileError?

    package init(isWritten: Bool, failure: FileError? = nil) {
      self.isWritten = isWritten
      self.failure = failure
    }
  }

  public struct Action {
    public var name: String
    public var location: SourceLocation
    public var coverage: ActionCoverage
    public var isOptional: Bool
    /// The kind of fault, if the action always injects one.
    public var fault: FaultKind?
    package var isImplicit = false
    package var isTimeout: Bool = false
  }

  public struct Fault {
    public var fault: EvaluationError
    /// Where the error happened, such as `action RMPrepare(2)` or `property "consistent"`.
    public var place: String
    /// The steps that lead to the error. If the last step is the one that failed, it has no state.
    public var trace: Trace?
    /// The part that failed, if it is known.
    package var part: SpecificationPart?
    /// The declaration to blame, if it is not that of `action`.
    package var location: SourceLocation?

    package var action: Int? { part?.action }

    package init(fault: EvaluationError, place: String, trace: Trace? = nil, part: SpecificationPart? = nil) {
      self.part = part
      self.fault = fault
      self.place = place
      self.trace = trace
    }
  }

  @usableFromInline package var strategy: SearchOptions.Strategy = .breadthFirst
  /// For each depth, the checksums of everything evaluated up to that depth. They are used to compare builds or
  /// versions, and are computed only in the self-check or with `sumsSteps`.
  package var sums: [[UInt64]] = []
  /// Whether only one state of each orbit was explored. Counts of states are then numbers of orbits.
  public var isSymmetric: Bool = false
  /// Whether the search used partial-order reduction (`--reduce`).
  public var isReduced: Bool = false
  public var verdict: Verdict = .inconclusive
  /// Whether every reachable state within the state constraint was explored. Always false after a lossy search.
  public var isComplete: Bool = false
  /// The bound or signal that stopped the search, if any.
  public var stopReason: StopReason?
  public var distinctStates: Int = 0
  /// The number of initial states, plus one for every enabled instance of an action in every explored state.
  public var generatedStates: Int = 0
  /// The number of states on a shortest path to the farthest state, including the initial state. After a depth-first
  /// search, this is the number of states on the longest path that was taken.
  public var depth: Int = 0
  /// The number of states that were found but not explored.
  public var unexploredStates: Int = 0
  /// The number of transitions into states that the state constraint excludes.
  public var statesOutsideConstraint: Int = 0
  public var elapsed: Duration = .zero
  /// The peak memory use of the process, in bytes.
  public var peakMemory: Int = 0
  /// The memory that the search was using for states when it ended, in bytes.
  public var searchMemory: Int = 0
  /// For a lossy search: how states were stored, and how many were probably omitted.
  @usableFromInline package var loss: Loss?
  /// The number of bytes that were spilled to disk.
  package var spilledBytes: Int = 0
  /// Why the disk could not be used, if that stopped the search.
  package var diskFailure: FileError?
  /// The status of the checkpoint, or nil if checkpoints were not enabled.
  @usableFromInline package var checkpoint: Checkpoint?
  /// The number of threads that took part.
  public var threads: Int = 1
  /// Statistics on thread contention, or nil for a single-threaded search.
  package var contention: Contention?
  /// The statistics of each rank in a distributed search. Empty otherwise.
  package var ranks: [RankStatistics] = []
  package var facts: SearchFacts = SearchFacts()
  /// The number of bits of a state that can differ between states.
  public var stateBits: Int = 0
  public var constants: [(name: String, value: Value)]
  public var properties: [Property] = []
  public var actions: [Action] = []
  public var fault: Fault?
  /// How many faults were allowed, and the fewest that cause a violation. Nil if there was no fault budget.
  @usableFromInline package var faults: FaultFindings?
  /// The evaluation that was abandoned because it was still running when the search was stopped, such as `action Up` or
  /// `property "calm"`.
  public var unfinished: String?
  package var remarks: [(location: SourceLocation, text: String)] = []
  /// The states that were searched, as long as they may still have to be tested in other iteration orders.
  package var searched: HiddenInputs.SearchedStates?
  package var omissions: [Omission] = []
  /// The steps that the search has sampled, until they have been tested for hidden inputs.
  package var sample: StepSample?
  /// The model's probabilistic quantities. The command computes them after the search.
  package var questions: [Question] = []
  /// The number of steps taken, if this is the result of a scenario instead of a search.
  package var scenarioSteps: Int?
  /// The step at which the scenario has ended, because it is not enabled.
  package var disabledScenarioStep: String?
  /// The execution of a scenario that ran to its end.
  package var scenarioTrace: Trace?
  package var isAbandoned = false
  /// Whether `fault` says why the model cannot be searched with any number of messages.
  package var isRefused: Bool = false
  /// Whether `fault` is a bug in distcheck, and not an error in the specification.
  package var isEngineFault = false

  /// Whether every reachable state was explored, and every property that the search was asked to check holds.
  public var holds: Bool { verdict == .holds }

  /// The trace to the evaluation error or to the first violation, if there is one.
  public var counterexample: Trace? {
    fault?.trace ?? violated.first?.trace
  }

  /// The violated properties, sorted by the length of their counterexamples, shortest first.
  public var violated: [Property] {
    let violated = properties.filter { $0.verdict == .violated }
    func length(_ property: Property) -> Int { property.trace?.steps.count ?? Int.max }
    return violated.enumerated()
      .sorted { (length($0.element), $0.offset) < (length($1.element), $1.offset) }
      .map(\.element)
  }
}

extension CheckResult {
  package init(_ system: TransitionSystem, _ coverage: [ActionCoverage]) {
    isSymmetric = system.isSymmetric
    isReduced = system.reductions.relation != nil
    sample = system.sample
    facts.start = system.start
    facts.fixedInputs = system.fixedInputs
    facts.lemmas = system.lemmas
    facts.links = system.presentation.links
    facts.unselected = system.unselected
    remarks = system.presentation.remarks
    omissions = system.presentation.omissions
    questions = system.quantities.map(\.question)
    facts.hasChance = system.hasChance
    constants = system.constants
    properties =
      system.properties.map { Property(name: $0.name, location: $0.location, kind: $0.kind, verdict: .inconclusive) }
      + [Property(name: "deadlock", kind: .deadlock, verdict: .inconclusive)]
    actions = zip(system.actions, coverage).map {
      Action(
        name: $0.name, location: $0.location, coverage: $1, isOptional: $0.isOptional,
        fault: $0.isAlwaysFault ? $0.fault : nil, isImplicit: $0.isImplicit, isTimeout: $0.isTimeout)
    }
  }
}

extension PropertyTable {
  package var kind: CheckResult.Property.Kind {
    switch predicate {
    case _ where refinement != nil: .refinement
    case .always: .always
    case .step: .step
    case .sometimes: .sometimes
    case .possible: .possible
    case .temporal: .temporal
    }
  }
}
