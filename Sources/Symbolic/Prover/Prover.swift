import DistCheckFormulas
import DistCheckKernel

/// Proves invariants of a specification for any number of steps.
package struct Prover {
  package struct Options {
    /// The time limit for one SMT query.
    package var milliseconds = 10_000
    /// The number of consecutive states in which the invariants are assumed (the k of k-induction). See ``Unrolling``.
    package var bound = 1
    /// Whether to look for invariants that are missing.
    package var looksForInvariants = true
    /// Whether to keep a transcript of the SMT queries, so that another solver can check them.
    package var keepsQuestions = false
    /// How long to look for invariants.
    package var patience = Duration.seconds(60)
    /// Invariants that were found for a model of another size, in the form of ``Result/found``.
    package var knownLemmas: [String] = []
    package var generality: Generality?
    /// Whether to search longer for an evaluation error that the proved invariants do not exclude.
    package var searchesForErrors: Bool = false
    /// The specification's source text. Together with its integer generic parameters in `sizes`, it provides the names
    /// of types.
    package var source = ""
    package var sizes: [String: Int] = [:]
    package var specification = ""
    package var progress: (String) -> Void = { _ in }
    /// Gets the actions and claims that cannot be translated, before the first query. That is fatal for
    /// an action, or if the proof has been stopped.
    package var onGaps: ([TranslatedSystem.Gap], _ isFatal: Bool) -> Void = { _, _ in }

    package init() {}
  }

  /// The result for one property.
  package enum Outcome {
    case proved
    /// The property is not inductive: an action leads from a state in which all the claims hold to a state in which
    /// this property is false.
    case fails(state: [UInt64], action: Int, ordinal: Int)
    case isFalseInitially
    /// The solver gave no answer in time, for this action.
    case unanswered(action: String)
    case untranslatable(reason: String, line: Int?)
    /// The time ran out before the proof finished. `shownSteps` is the number of steps that had been shown to preserve
    /// the property, assuming all the claims that had not been dropped.
    case open(shownSteps: Int)

    var isProved: Bool { if case .proved = self { true } else { false } }
  }

  /// The result of searching for a violation of a property that is not proved.
  package struct Finding {
    /// Whether a run violates the property, or nil if that is unknown.
    package var isViolated: Bool?
    package var counterexample: Trace?
    /// Whether a ghost field overflows in the counterexample, whose states therefore lack the ghosts.
    package var overflowsGhost: Bool = false
  }

  package struct Result {
    package var properties: [(name: String, isStrengthening: Bool, outcome: Outcome)] = []
    /// A finding for each element of `properties`.
    package var findings: [Finding] = []
    /// Further assumptions and bounds that the verdicts depend on, as sentences for the report.
    package var notes: [String] = []
    /// Invariants that the proof needs and the specification lacks, as Swift source.
    package var found: [String] = []
    /// The evaluation errors that the proved invariants do not exclude.
    package var failures: [(action: String, message: String, line: Int?)] = []
    /// The first evaluation error that a run has reached, with the trace of that run.
    package var reachedError: (message: String, trace: Trace?)?
    /// The `notes` that name an evaluation error.
    package var errorNotes: [String] = []
    /// The elements of `failures`, by index, and the `notes` that are about a full network or set of values.
    package var capacityFailures: [Int] = []
    package var capacityNotes: [String] = []
    /// The actions that are disabled in every state that satisfies the proved invariants.
    package var idleActions: [String] = []
    /// The number of action instances.
    package var steps = 0
    package var questions = 0
    /// The SMT queries in SMT-LIB, if `keepsQuestions` was set.
    package var transcript: String?
    /// Whether the proof was stopped before it finished.
    package var isStopped = false
  }

  package enum Stop: Error {
    case noSolver
    case nothingToProve
    /// An action cannot be translated into formulas, so no property can be proved.
    case untranslatable(part: String, reason: String, line: Int?)
    /// The formulas disagree with the compiled code.
    case disagreement(String)
    /// The proof was stopped before its first query.
    case stopped
  }

  /// - Parameter search: Looks for runs that violate a property.
  package static func prove(
    _ system: TransitionSystem, _ program: ProgramCode, _ options: Options, search: @escaping SearchFunction,
    isStopped: @escaping () -> Bool
  ) throws(Stop) -> Result {
    try Proof(system, program, options, search, isStopped).run()
  }

  /// Whether an action is enabled in any state, reachable or not. Nil if that is unknown.
  package static func canHappen(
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
