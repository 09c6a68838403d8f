/// The result of random walks through one model. Walks can find violations, but never prove that there are none.
public struct SimulationResult {
  public struct Property {
    public var name: String
    /// Where the property is declared. Nil for the deadlock check, which has no declaration.
    public var location: SourceLocation?
    public var kind: CheckResult.Property.Kind
    /// The verdict is `violated` after a violation, `holds` for a `Sometimes` property that was reached, and otherwise
    /// `inconclusive`.
    public var verdict: CheckResult.Property.Verdict
    public var trace: Trace?
    /// For a `Sometimes` property, the number of walks that reached its goal.
    public var walks: Int
  }

  public struct Action {
    public var name: String
    public var location: SourceLocation
    public var isOptional: Bool
    /// The number of states on walks in which at least one instance was enabled.
    public var enabled: Int
    /// The number of times that a walk took this action.
    public var taken: Int
    package var isImplicit = false
  }

  /// The number of walks that ended in each way. A walk that returned to an earlier state counts by how it first ended.
  public struct Endings: Equatable, Sendable {
    /// Walks that reached the depth limit, or the limit on steps after a restart.
    public var depth = 0
    /// Walks that stopped legitimately, in a state in which nothing is enabled.
    public var stopped = 0
    /// Walks that ended in a state outside the state constraint, or in one whose steps all leave the constraint.
    public var constraint = 0
    /// Walks that ended in a state whose steps all lead back to visited states or leave the constraint.
    public var exhausted = 0
    /// Walks that ended with a finding.
    public var found = 0

    public init() {}
  }

  public struct Lengths: Equatable, Sendable {
    public var shortest: Int
    public var mean: Double
    public var longest: Int
    /// The number of walks whose length falls into each tenth of the depth limit.
    public var histogram: [Int]

    public init(shortest: Int, mean: Double, longest: Int, histogram: [Int]) {
      self.shortest = shortest
      self.mean = mean
      self.longest = longest
      self.histogram = histogram
    }
  }

  /// The walk that produced a finding.
  public struct Origin: Equatable, Sendable {
    /// The number of the walk, counted from 1.
    public var walk: Int
    /// The number of states on the path before it was shortened. A failing step counts too.
    public var length: Int

    public init(walk: Int, length: Int) {
      self.walk = walk
      self.length = length
    }
  }

  /// The overall verdict: `violated`, `specificationError` or `inconclusive`.
  public var verdict: CheckResult.Verdict = .inconclusive
  /// Why the simulation stopped early: `timeout` or `interrupt`. Nil if it had a finding or completed all walks.
  public var stopReason: StopReason?
  public var options: SimulationOptions
  public var walks: Int = 0
  /// The number of walks that restarted from a state with a rare value.
  public var restarts: Int = 0
  public var steps: Int = 0
  public var checkedStates: Int = 0
  public var statesOutsideConstraint: Int = 0
  public var lengths: Lengths = Lengths(shortest: 0, mean: 0, longest: 0, histogram: [])
  public var endings: Endings = Endings()
  public var origin: Origin?
  public var elapsed: Duration = .zero
  /// What the test for hidden inputs has assumed, or has not finished.
  package var notes: [String] = []
  /// The hidden inputs that the code can read, and that the model has not accepted.
  package var hiddenInputs: [HiddenInputUse] = []
  public var peakMemory: Int = 0
  public var constants: [(name: String, value: Value)]
  public var properties: [Property]
  public var actions: [Action]
  public var fault: CheckResult.Fault?
  /// Whether the walks were searched for lassos that violate temporal properties.
  public var checksLiveness = false

  /// The trace that leads to the violation or evaluation error, if there is one.
  public var counterexample: Trace? {
    fault?.trace ?? properties.first { $0.verdict == .violated }?.trace
  }
}

extension SimulationResult {
  package init(_ system: TransitionSystem, _ options: SimulationOptions) {
    self.options = options
    constants = system.constants
    properties =
      system.properties.map {
        Property(name: $0.name, location: $0.location, kind: $0.kind, verdict: .inconclusive, walks: 0)
      } + [Property(name: "deadlock", kind: .deadlock, verdict: .inconclusive, walks: 0)]
    actions = system.actions.map {
      Action(
        name: $0.name, location: $0.location, isOptional: $0.isOptional, enabled: 0, taken: 0, isImplicit: $0.isImplicit
      )
    }
  }
}
