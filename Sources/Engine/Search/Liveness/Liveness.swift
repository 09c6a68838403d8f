import DistCheckKernel
import DistCheckTemporal

final class Liveness {
  struct Property {
    var index: Int
    var automaton: ProductAutomaton
    /// The automaton for the part of a violation that repeats forever, or nil if it would accept every behaviour.
    var ending: ProductAutomaton?
    /// Whether the automaton has a transient part that violations leave before they reach the recurring part.
    var hasBeginning: Bool { ending.map { $0.stateCount < automaton.stateCount } ?? false }
    /// The fairness conditions. Each property has its own numbering, because conditions are discovered during its
    /// check.
    var conditions: FairnessConditions
    /// See `SearchThresholds.loopPairs`.
    var loopPairs = 0

    /// Whether it pays to search with the `ending` automaton before searching the whole product.
    ///
    /// - Parameter isClosed: Whether every successor of a stored state is also stored. If not, the report has to say
    ///   whether the product leaves the stored states. That takes a full search, unless every state is in the product.
    func beginsWithEnding(isClosed: Bool) -> Bool {
      let whole = automaton.automaton
      // If only some states can start a violation, searching the full product from them is usually cheaper.
      let entersEverywhere = whole.entersAnywhere && !automaton.hasGuardedEntries
      return ending != nil && (isClosed && (hasBeginning || entersEverywhere) || whole.readsEveryWord)
    }
  }

  let properties: [Property]
  var outcomes: [Int: LivenessOutcome] = [:]
  /// The number of stored states at which the search next pauses for a periodic check. By default, it grows eightfold
  /// each time. A periodic check visits at most one node per 32 stored states for each property, so these checks cost
  /// little compared with the final one, and still find a widespread violation early.
  var nextPeriodicCheck: Int
  private let periodicCheckFactor: Int
  var hasPeriodicChecks: Bool { nextPeriodicCheck != .max }
  var current: Int?
  /// The number of states that the running round has looked at, for the progress line.
  var visitCount: () -> Int = { 0 }
  let isWanted: Bool
  /// The reason why the plan excludes the temporal properties, although the user asked for them.
  let exclusion: String?
  /// Whether some check may search only for cycles, which makes it worth knowing which steps are not on any cycle.
  var entersCycles: Bool { properties.contains { $0.beginsWithEnding(isClosed: true) } }
  /// Whether to report the fairness assumptions that each property needs, regardless of the cost.
  let explains: Bool
  /// Whether to look only for violations. A property that is not violated then gets no verdict.
  let seeksLassosOnly: Bool

  /// Returns nil if there are no temporal properties.
  init?(_ setup: SearchSetup) {
    let system = setup.system
    let options = setup.options
    isWanted = setup.plan.isOn(.temporalProperties)
    exclusion = setup.plan.reason(against: .temporalProperties)
    explains = options.explains
    seeksLassosOnly = options.seeksLassosOnly
    nextPeriodicCheck = options.looksAtLivenessOnTheWay ? options.searchThresholds.firstPeriodicCheck : .max
    periodicCheckFactor = options.searchThresholds.periodicCheckFactor

    var properties: [Property] = []
    for (index, property) in system.properties.enumerated() {
      guard case .temporal(let temporal) = property.predicate else { continue }
      guard let automaton = try? ProductAutomaton(violating: temporal) else {
        preconditionFailure("property \"\(property.name)\" has no automaton")
      }
      properties.append(
        Property(
          index: index, automaton: automaton, ending: automaton.recurring, conditions: FairnessConditions(system),
          loopPairs: options.searchThresholds.loopPairs))
    }

    guard !properties.isEmpty else { return nil }
    self.properties = properties
  }

  func notePeriodicCheck(at storedStates: Int) {
    while nextPeriodicCheck <= storedStates { nextPeriodicCheck *= periodicCheckFactor }
  }

  func refuse(_ obstacle: LivenessOutcome.Obstacle) {
    for property in properties { outcomes[property.index] = LivenessOutcome(obstacle: obstacle) }
  }

  var passingProperties: [Property] {
    properties.filter { outcomes[$0.index].map { !$0.isViolated && $0.obstacle == nil } ?? false }
  }

  func retractVerdicts(because obstacle: LivenessOutcome.Obstacle) {
    for (index, outcome) in outcomes where !outcome.isViolated && outcome.obstacle == nil {
      outcomes[index] = LivenessOutcome(obstacle: obstacle)
    }
  }

  var isViolated: Bool { outcomes.values.contains { $0.isViolated } }
}

struct LivenessOutcome {
  enum Obstacle: String, Error {
    case unwanted = "only safety was asked for"
    case disk = "temporal properties are checked only while all states are in memory"
    case memory = "there was not enough memory"
    case symmetry =
      """
      an action's fairness is not symmetric: swapping identities does not map its fair instances to each other; \
      check without symmetry
      """
    case stopped = "the search was stopped first"
    case constraint = "a fair behaviour leaves the state constraint before it has satisfied the property"
    case noBehaviour = "every fair behaviour leaves the state constraint"
  }

  /// Whether some behaviour violates the property, and such a behaviour. `lasso` is nil if there was no time or memory
  /// to find it.
  var isViolated = false
  var lasso: Lasso?
  var obstacle: Obstacle?
  /// If the obstacle is the state constraint, a path that leaves it.
  var exit: Path?
  var hasFailedReplay = false
  /// Nodes of the product that were visited, or ruled out without a visit.
  var productStates = 0
  /// Whether behaviours that leave the stored states went unchecked.
  var isCut = false
  /// Whether the property holds vacuously, because its premise is never true.
  var isVacuous = false
  /// A minimal set of fairness assumptions under which the property holds, or nil if it was not computed.
  var needs: [String]?

  /// Each assumption costs about as much to explain as the check itself.
  func isCheapToExplain(assumptions: Int) -> Bool { productStates * (assumptions + 1) <= 1 << 19 }
}

extension LivenessOutcome {
  /// - Parameter path: Nil if the path could not be replayed.
  init(leavingBy path: Path?) {
    self.init(obstacle: .constraint, exit: path, hasFailedReplay: path == nil, isCut: true)
  }
}
