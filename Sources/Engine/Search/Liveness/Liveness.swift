import DistCheckKernel
import DistCheckTemporal

/// The temporal properties of a system, and what has come of them.
final class Liveness {
  struct Property {
    /// Its number among the properties of the system.
    var index: Int
    var automaton: ProductAutomaton
    /// The automaton of the recurring part of violations; nil if violations may end in any way.
    var ending: ProductAutomaton?
    /// Whether violations begin in another way, with a part of the automaton that they leave.
    var hasBeginning: Bool { ending.map { $0.stateCount < automaton.stateCount } ?? false }
    /// Each property has its own numbering, because conditions are discovered during its check.
    var conditions: FairnessConditions
    /// As in `SearchThresholds`.
    var loopPairs = 0

    /// Whether it pays to look for the end of a violation before the whole product is searched.
    ///
    /// - Parameter isClosed: Whether no step leads out of the stored states. Otherwise the report has to say whether the product
    ///   has such a step. That is known without a search only if every state is in the product.
    func beginsWithEnding(isClosed: Bool) -> Bool {
      let whole = automaton.automaton
      // Where only some states can begin a violation, the whole product is mostly the smaller one.
      let entersEverywhere = whole.entersAnywhere && !automaton.isChoosy
      return ending != nil && (isClosed && (hasBeginning || entersEverywhere) || whole.readsEveryWord)
    }
  }

  let properties: [Property]
  var outcomes: [Int: LivenessOutcome] = [:]
  /// A search that goes on is interrupted for a periodic check when it has so many states, and then at eight times as
  /// many. A check visits an eighth of them for each property, so all of them together take a seventh of the time of
  /// the check at the end; and a violation that is everywhere is found early.
  var nextPeriodicCheck: Int
  private let periodicCheckFactor: Int
  /// The property that is being checked.
  var current: Int?
  /// Whether the plan has the properties checked.
  let isWanted: Bool
  /// Why the plan does not, although the user has asked for them.
  let exclusion: String?
  /// Whether some check may look at cycles alone, so that it pays to know steps that lie on none.
  var entersCycles: Bool { properties.contains { $0.beginsWithEnding(isClosed: true) } }
  /// Whether to say which fairness each property needs, whatever that costs.
  let explains: Bool
  /// Whether nothing is to be said of a property that is not violated.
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

  /// The next periodic check is at more states than there are.
  func notePeriodicCheck(at storedStates: Int) {
    while nextPeriodicCheck <= storedStates { nextPeriodicCheck *= periodicCheckFactor }
  }

  /// None of the properties can be checked.
  func refuse(_ obstacle: LivenessOutcome.Obstacle) {
    for property in properties { outcomes[property.index] = LivenessOutcome(obstacle: obstacle) }
  }

  /// Whether there are properties that would be said to hold.
  var isAnythingHeld: Bool { outcomes.values.contains { !$0.isViolated && $0.obstacle == nil } }

  /// Makes every property inconclusive that would otherwise be said to hold.
  func takeBack(because obstacle: LivenessOutcome.Obstacle) {
    for (index, outcome) in outcomes where !outcome.isViolated && outcome.obstacle == nil {
      outcomes[index] = LivenessOutcome(obstacle: obstacle)
    }
  }

  var isViolated: Bool { outcomes.values.contains { $0.isViolated } }
}

/// The result of checking a temporal property.
struct LivenessOutcome {
  /// Why nothing is known.
  enum Obstacle: String, Error {
    case unwanted = "only safety was asked for"
    case disk = "temporal properties are checked only while all states are in memory"
    case memory = "there was not enough memory to check it"
    case symmetry =
      """
      the fair instances of an action do not follow their arguments when identities are exchanged; check it without \
      symmetry
      """
    case stopped = "the search was stopped first"
    case noBehaviour = "every fair behaviour leaves the state constraint"
  }

  /// Whether some behaviour violates it, and one that does; nil where there was no time or memory to find it.
  var isViolated = false
  var lasso: Lasso?
  var obstacle: Obstacle?
  /// Whether what was found of stored states is no execution of the specification.
  var isNoExecution = false
  /// Nodes of the product that were visited, or ruled out without a visit.
  var productStates = 0
  /// Whether behaviour that leaves the stored states was left out.
  var isCut = false
  /// Whether nothing ever triggers it.
  var isVacuous = false
  /// The fairness assumptions that are enough for it, none of which can be left out; nil when that was not looked for.
  var needs: [String]?

  /// Each assumption costs about as much as the check itself.
  func isCheapToExplain(assumptions: Int) -> Bool { productStates * (assumptions + 1) <= 1 << 19 }
}
