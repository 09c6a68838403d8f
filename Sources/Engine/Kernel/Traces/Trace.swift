/// An execution of a specification, replayed step by step through its own code.
public struct Trace {
  public struct Step {
    /// The action taken, or nil for the initial state.
    public var action: String?
    public var arguments: [Value]
    /// The kind of fault that the step injects, if any.
    public var fault: FaultKind?
    /// The state after the step, or nil if the step has an evaluation error.
    public var state: Value?
    /// The differences from the previous state.
    public var changes: [Change]
    /// On the loop of a lasso, the fairness assumptions that are first satisfied at this step.
    public var fairness: [String] = []
    /// `actor`, `receivedMessage` and `isTick` come from the step's ``ActionTable``.
    package var actor: String?
    package var receivedMessage: Value?
    package var isTick = false
    package var takesMessage = false
    var receivedOffset: Int?
    var envelopesBefore: [ServiceMessage] = []
    var envelopesAfter: [ServiceMessage] = []

    package init(action: String?, arguments: [Value], fault: FaultKind? = nil, state: Value? = nil, changes: [Change]) {
      self.action = action
      self.arguments = arguments
      self.fault = fault
      self.state = state
      self.changes = changes
    }
  }

  /// The steps, starting with the initial state.
  public var steps: [Step]
  /// For a lasso, the index of the step whose state the last step leads back to. If that is the last step itself, the
  /// behaviour stays there forever.
  public var loop: Int?
  /// Lines that explain which parts of the last state make it a counterexample, if individual parts are decisive.
  public var reasons: [String] = []
  /// The fields that a reader of a counterexample does not need to see in its initial state.
  var irrelevantFields: [String] = []
  /// How easy the execution is to read, if it was chosen as the simplest of its length.
  package var simplicity: Simplicity?
  /// The token that replays this execution: `distcheck SPEC --replay TOKEN`.
  public var token: ReplayToken
  /// The words of the last state.
  package internal(set) var lastState: [UInt64]
  package let path: Path
  /// The system that the execution belongs to, if it was replayed from an initial state.
  package var system: TransitionSystem? { origin?.system }
  private var origin: Origin?

  /// A system is large, and every result with a trace would otherwise need code that copies all its fields.
  private final class Origin {
    let system: TransitionSystem

    init(_ system: TransitionSystem) { self.system = system }
  }

  package init(steps: [Step], loop: Int?, token: ReplayToken, lastState: [UInt64], path: Path) {
    self.steps = steps
    self.loop = loop
    self.token = token
    self.lastState = lastState
    self.path = path
  }
}

extension Trace.Step {
  /// The name of the step in a report, such as `RMPrepare(2)` or `Initial state`.
  public var title: String {
    guard let action else { return "Initial state" }
    return TransitionSystem.title(action, arguments)
  }
}

extension Trace {
  /// Replays a path through the typed specification.
  ///
  /// - Parameters:
  ///   - failing: An instance that is known to fail after the path. It is shown as a last step without a state.
  ///   - control: The control of a search that can be stopped, or nil if the replay cannot be interrupted.
  /// - Throws: `ReplayFailure` if a step of the path is not enabled where the path takes it.
  package init(
    _ path: Path, of system: TransitionSystem, failing: Path.Choice? = nil,
    control: UnsafeMutablePointer<SearchControl>? = nil
  ) throws(ReplayFailure) {
    let states = try path.states(in: system, control: control)
    let shown = system.growingStates(path) ?? states
    var value = system.shownValue(of: shown[0])
    steps = [Step(action: nil, arguments: [], state: value, changes: [])]
    self.path = path
    origin = Origin(system)
    token = ReplayToken(path, failing: failing, fingerprint: system.fingerprint)

    let services = system.layout.sites { $0 == .service }
    steps[0].envelopesAfter = ServiceMessage.all(of: services, in: shown[0])
    for (number, choice) in path.choices.enumerated() {
      if control?.pointee.isLeft ?? false { throw .stopped }
      let after = system.shownValue(of: shown[number + 1]).sharing(with: value)
      var step = Step(choice, in: shown[number], of: system)
      step.state = after
      step.changes = Value.changes(from: value, to: after)
      step.envelopesBefore = steps[number].envelopesAfter
      step.envelopesAfter = ServiceMessage.all(of: services, in: shown[number + 1])
      steps.append(step)
      value = after
    }

    if let failing {
      var step = Step(failing, in: shown.last!, of: system)
      step.envelopesBefore = steps[path.choices.count].envelopesAfter
      steps.append(step)
    }
    lastState = states.last!
  }

  /// The same execution in another system, whose states contain more information.
  ///
  /// - Parameter other: The corresponding path in that system.
  /// - Returns: Nil if the other system cannot take the path.
  package func shown(in system: TransitionSystem, as other: Path) -> Trace? {
    let failing = steps.last?.state == nil ? token.path.choices.last : nil
    guard var trace = unlessFailing({ try? Trace(other, of: system, failing: failing) }) else { return nil }
    for index in steps.indices { trace.steps[index].fairness = steps[index].fairness }
    trace.loop = loop
    trace.simplicity = simplicity
    // Keep the original token of a lasso, because its loop may close only in the abstract system.
    if token.loop != nil { trace.token = token.forSystem(system) }
    return trace
  }
}

extension Trace.Step {
  package init(_ choice: Path.Choice, in state: [UInt64], of system: TransitionSystem) {
    let action = system.actions[choice.action]
    let ordinal = choice.ordinal
    self.init(
      action: action.name, arguments: action.arguments(state, ordinal), fault: action.fault(of: ordinal, in: state),
      changes: [])
    actor = action.actor?(state, ordinal, arguments)
    isTick = action.isTick
    takesMessage = action.takesMessage?(state, ordinal) ?? false
    receivedOffset = action.messageOffset?(state, ordinal)
    receivedMessage = receivedOffset.flatMap { system.layout.element(at: $0, in: state) }
  }
}

/// Why a path cannot be replayed.
package enum ReplayFailure: Error, Equatable {
  /// The token was made for other constants, another model, or another version of the specification.
  case otherSystem
  case noSuchInitialState(Int)
  case notEnabled(step: Int)
  /// The search was stopped, which also stopped the replay.
  case stopped
  /// The lasso does not end in the state that it should return to.
  case noLoop
}

extension TransitionSystem {
  /// A title such as `RMPrepare(2)`.
  package func title(of choice: Path.Choice, in state: UnsafePointer<UInt64>) -> String {
    Self.title(actions[choice.action].name, actions[choice.action].arguments(state, choice.ordinal))
  }

  package static func title(_ action: String, _ arguments: [Value]) -> String {
    // Replace the text "too late", which would suggest that the request has no effect.
    verbatimTitle(action, arguments.map { $0 == .lateRequest ? .name(lateRequestTitle) : $0 })
  }

  package static let lateRequestTitle: String = "late request"

  static func verbatimTitle(_ action: String, _ arguments: [Value]) -> String {
    switch arguments.count {
    case 0: action
    // Format a single argument like an enum payload, so that a struct does not get a second pair of parentheses.
    case 1: "\(Value.variant(action, arguments[0]))"
    default: "\(action)(\(arguments.map(\.description).joined(separator: ", ")))"
    }
  }

  /// The trace of one step from any state, reachable or not. Returns nil if the step is not enabled there.
  @usableFromInline
  package func trace(from state: [UInt64], action: Int, ordinal: Int) -> Trace? {
    var system = self
    system.initialStates = [state]
    let path = Path(initial: 0, choices: [Path.Choice(action: action, ordinal: ordinal)])
    return try? Trace(path, of: system)
  }
}
