import DistCheckRuntime

/// The result of searching one model.
public struct CheckResult: HasSearchFacts {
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

  /// The members that a report takes over as they are.
  public var facts: SearchFacts = SearchFacts()
  /// In the self-check, or where steps are summed: for each depth, the sums of what was evaluated up to there, by which
  /// builds or versions are compared.
  public var sums: [[UInt64]] = []
  /// Whether only one state of each orbit was explored. Counts of states are then numbers of orbits.
  public var isSymmetric: Bool = false
  /// Whether the search left out steps that can wait (`--reduce`).
  public var isReduced: Bool = false
  public var elapsed: Duration = .zero
  /// Why the disk could not be used, if that stopped the search.
  public var diskFailure: FileError?
  /// Whether checkpoints were written, if there should be any.
  public var checkpoint: Checkpoint?
  public var constants: [(name: String, value: Value)]
  public var properties: [Property] = []
  public var actions: [Action] = []
  public var fault: Fault?
  package var remarks: [(location: SourceLocation, text: String)] = []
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
    remarks = system.remarks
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
