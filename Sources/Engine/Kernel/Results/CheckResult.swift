import DistCheckRuntime

/// The result of searching one model.
public struct CheckResult {
  public enum Verdict: String, Sendable {
    /// Every property that was to be checked holds, and the search was complete.
    case holds
    /// A property is violated, or there is a deadlock.
    case violated
    /// The search stopped early and found nothing wrong until then.
    case inconclusive
    /// The specification itself failed: overflow, capacity, index.
    case specificationError = "spec-error"
  }

  public struct Property {
    public enum Kind: String, Sendable { case always, step, refinement, sometimes, possible, temporal, deadlock }
    public enum Verdict: String, Sendable {
      case holds, violated, inconclusive
      /// It was not to be checked.
      case leftOut = "left-out"
    }
    public var name: String
    /// Nil for the deadlock, which is declared nowhere.
    public var location: SourceLocation?
    public var kind: Kind
    public var verdict: Verdict
    /// For a temporal property, what else is known.
    public var temporal: Temporal?
    /// For a refinement that is violated: the last step as the abstract specification sees it, which does not allow it.
    public var image: Refinement.Image?
    /// A counterexample. For a `sometimes`, a path to a state in which it is true, if that was asked for. It is a
    /// shortest path, unless the search was depth-first or lossy.
    public var trace: Trace?
  }

  public struct Temporal: Equatable, Sendable {
    /// Pairs of a state and an automaton state that were visited, or ruled out without a visit.
    public var productStates: Int
    /// Whether some behaviour leaves the state constraint or the bounds, so that it was not checked, and could violate
    /// the property.
    public var isCut: Bool
    /// Whether it holds only because its condition, such as the left side of a `LeadsTo`, is never true.
    public var isVacuous: Bool
    /// For a property that holds: fairness assumptions that are enough for it, none of which can be left out. Nil if
    /// they were not looked for.
    public var needs: [String]?
    /// For a counterexample: fairness assumptions each of which would exclude it.
    public var excludedBy: [String]
    /// Why it was not checked.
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

  public struct Checkpoint {
    /// Whether there is one to resume from.
    public var isWritten: Bool
    /// Why the last one could not be written.
    public var failure: FileError?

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
    /// The kind of fault, if the action is one.
    public var fault: FaultKind?
    package var isImplicit = false
  }

  public struct Fault {
    public var fault: EvaluationError
    /// Where it happened: `action RMPrepare(2)`, `property consistent`.
    public var place: String
    /// The steps that lead there; the last one has no state when it is the one that failed.
    public var trace: Trace?
    /// The index of the action that has failed, if it is one.
    package var action: Int?

    package init(fault: EvaluationError, place: String, trace: Trace? = nil, action: Int? = nil) {
      self.action = action
      self.fault = fault
      self.place = place
      self.trace = trace
    }
  }

  public var strategy: SearchOptions.Strategy = .breadthFirst
  /// In the self-check, or where steps are summed: for each depth, the sums of what was evaluated up to there, by which
  /// builds or versions are compared.
  public var sums: [[UInt64]] = []
  /// Whether only one state of each orbit was explored. Counts of states are then numbers of orbits.
  public var isSymmetric: Bool = false
  /// Whether the search left out steps that can wait (`--reduce`).
  public var isReduced: Bool = false
  public var verdict: Verdict = .inconclusive
  /// Whether every reachable state (within the state constraint) was explored; never known after a lossy search.
  public var isComplete: Bool = false
  /// The bound or signal that stopped the search, if any.
  public var stopReason: StopReason?
  public var distinctStates: Int = 0
  /// Initial states plus one for every enabled instance of an action in every explored state.
  public var generatedStates: Int = 0
  /// The number of states on a shortest path to the state that is farthest from the start, the initial state included.
  /// In a depth-first search, on the longest path that was taken.
  public var depth: Int = 0
  /// States that were found but not explored.
  public var unexploredStates: Int = 0
  /// Transitions into states that the state constraint excludes.
  public var statesOutsideConstraint: Int = 0
  public var elapsed: Duration = .zero
  /// The most memory the process had in use, in bytes.
  public var peakMemory: Int = 0
  /// The memory that the search itself had in use for states when it ended, in bytes.
  public var searchMemory: Int = 0
  /// For a lossy search: how states were stored, and how many were probably omitted.
  public var loss: Loss?
  /// The bytes that were moved to disk.
  public var spilledBytes: Int = 0
  /// Why the disk could not be used, if that stopped the search.
  public var diskFailure: FileError?
  /// Whether checkpoints were written, if there should be any.
  public var checkpoint: Checkpoint?
  /// Threads that took part.
  public var threads: Int = 1
  /// How much the threads were in each other's way; nil if there was only one.
  public var contention: Contention?
  /// Of a distributed search; empty otherwise.
  public var ranks: [RankStatistics] = []
  package var facts: SearchFacts = SearchFacts()
  /// Explored states for which a sieve chose the instances to run.
  public var sievedStates: Int {
    get { facts.statistics.sievedStates }
    set { facts.statistics.sievedStates = newValue }
  }
  /// Bits of a state that can differ between states.
  public var stateBits: Int = 0
  public var constants: [(name: String, value: Value)]
  public var properties: [Property] = []
  public var actions: [Action] = []
  public var fault: Fault?
  /// How often faults were allowed, and the fewest that break something. Nil without a budget.
  public var faults: FaultFindings?
  /// The evaluation that was still running when the search was stopped, and was given up: `action Up`, `property "calm"`.
  public var unfinished: String?
  package var remarks: [(location: SourceLocation, text: String)] = []
  package var omissions: [Omission] = []
  /// The quantities, which a search does not compute.
  package var questions: [Question] = []
  /// For a scenario, which is no search: how many of its steps were taken.
  package var scenarioSteps: Int?
  /// For a scenario that has come to its end: its execution.
  package var scenarioTrace: Trace?
  /// Whether the search was given up, as if it had been killed.
  package var isAbandoned = false
  /// Whether `fault` is one of distcheck, not of the specification.
  public var isEngineFault = false

  /// Whether every property that was to be checked holds, and every reachable state was explored.
  public var holds: Bool { verdict == .holds }

  /// The trace to what is wrong, if anything is.
  public var counterexample: Trace? {
    fault?.trace ?? violated.first?.trace
  }

  /// The violated properties, the one with the shortest counterexample first.
  public var violated: [Property] {
    let violated = properties.filter { $0.verdict == .violated }
    func length(_ property: Property) -> Int { property.trace?.steps.count ?? Int.max }
    return violated.enumerated()
      .sorted { (length($0.element), $0.offset) < (length($1.element), $1.offset) }
      .map(\.element)
  }
}

extension CheckResult {
  /// Nothing is known yet.
  package init(_ system: TransitionSystem, _ coverage: [ActionCoverage]) {
    isSymmetric = system.isSymmetric
    isReduced = system.relation != nil
    facts.start = system.start
    facts.lemmas = system.lemmas
    facts.unselected = system.unselected
    remarks = system.remarks
    omissions = system.omissions
    questions = system.quantities.map(\.question)
    facts.hasChance = system.hasChance
    constants = system.constants
    properties =
      system.properties.map { Property(name: $0.name, location: $0.location, kind: $0.kind, verdict: .inconclusive) }
      + [Property(name: "deadlock", kind: .deadlock, verdict: .inconclusive)]
    actions = zip(system.actions, coverage).map {
      Action(
        name: $0.name, location: $0.location, coverage: $1, isOptional: $0.isOptional,
        fault: $0.isAlwaysFault ? $0.fault : nil, isImplicit: $0.isImplicit)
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
