import DistCheckFormulas
import DistCheckKernel

/// Proves invariants of a specification for any number of steps.
public struct Prover {
  public struct Options {
    /// The time limit of one query to the solver.
    public var milliseconds = 10_000
    /// Over how many states in a row the invariants are assumed, see ``Unrolling``.
    public var bound = 1
    /// Whether to look for invariants that are missing.
    public var looksForInvariants = true
    /// Whether to keep the queries, for another solver.
    public var keepsQuestions = false
    /// How long to look for invariants.
    package var patience = Duration.seconds(60)
    /// Invariants that were found for a model of another size, as ``Result/found`` has them.
    package var knownLemmas: [String] = []
    package var generality: Generality?
    /// The text of the specification and its integer generic parameters, for the names of its types.
    package var source = ""
    package var sizes: [String: Int] = [:]
    /// The name of its type in that text.
    package var specification = ""
    /// Gets a description of each phase.
    package var progress: (String) -> Void = { _ in }

    public init() {}
  }

  /// The result for one property.
  public enum Outcome {
    case proved
    /// An action leads from a state in which everything that was to be proved is true to one in which this is false.
    case fails(state: [UInt64], action: Int, ordinal: Int)
    case isFalseInitially
    /// The solver gave no answer in time, for this action.
    case unanswered(action: String)
    case untranslatable(reason: String, line: Int?)
    /// The time was over first. So many steps had been shown not to make it false where everything else is true that
    /// was not given up.
    case open(shownSteps: Int)

    var isProved: Bool { if case .proved = self { true } else { false } }
  }

  /// The result of searching for a violation of a property that is not proved.
  package struct Finding {
    /// Nil where it is not known.
    package var isViolated: Bool?
    package var counterexample: Trace?
    /// Whether a ghost field overflows in the counterexample, whose states therefore lack the ghosts.
    package var overflowsGhost: Bool = false
  }

  public struct Result {
    public var properties: [(name: String, isStrengthening: Bool, outcome: Outcome)] = []
    /// One for each of the properties.
    package var findings: [Finding] = []
    /// Further assumptions and bounds of the verdicts, as sentences for the report.
    package var notes: [String] = []
    /// Invariants that the proof needs and that the specification does not have, as it would write them.
    public var found: [String] = []
    /// The evaluation errors that the proved invariants do not exclude.
    public var failures: [(action: String, message: String, line: Int?)] = []
    /// Actions that are enabled in no state in which all that was proved is true.
    public var idleActions: [String] = []
    /// How many steps there are: instances of actions.
    public var steps = 0
    public var questions = 0
    /// The queries in SMT-LIB, if they were to be kept.
    public var transcript: String?
    /// Whether it was stopped before it came to its end.
    public var isStopped = false
  }

  public enum Stop: Error {
    case noSolver
    case nothingToProve
    /// An action has no translation, so no property can be proved.
    case untranslatable(part: String, reason: String, line: Int?)
    /// The formulas are not what the compiled code does.
    case disagreement(String)
    /// Before the first query.
    case stopped
  }

  /// - Parameters:
  ///   - search: Looks for runs that violate a property.
  ///   - isStopped: Asked all the time.
  package static func prove(
    _ system: TransitionSystem, _ program: ProgramCode, _ options: Options, search: @escaping SearchFunction,
    isStopped: @escaping () -> Bool
  ) throws(Stop) -> Result {
    try Proof(system, program, options, search, isStopped).run()
  }

  /// Whether an action is enabled in some state, be it reachable or not; nil where that is not known.
  public static func canHappen(
    _ action: ActionTable, of system: TransitionSystem, _ program: ProgramCode, isStopped: @escaping () -> Bool
  ) -> Bool? {
    let formulas = SystemFormulas(system, program, isStopped: isStopped)
    guard formulas.solver.isAvailable else { return nil }
    var isEnabled = formulas.terms.isFalse
    do throws(Untranslatable) {
      for ordinal in 0..<(try formulas.instanceLimit(of: action)) {
        let step = try formulas.step(action, ordinal)
        isEnabled = formulas.terms.any([isEnabled, step.isEnabled] + step.strays.map(\.condition))
      }
    } catch { return nil }
    let query = formulas.terms.and(formulas.state.isOrdered, isEnabled)
    return formulas.solver.check(query, milliseconds: 10_000).isPossible
  }
}
