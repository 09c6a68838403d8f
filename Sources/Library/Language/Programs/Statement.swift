import DistCheckKernel

/// A part of a sequential program: a line, a call, a branch, a loop, or several of them.
///
/// A function that returns one is a procedure that several programs can use; see ``Steps``.
@frozen
public struct Statement<State, Identity: Finite, Locals: Variables> {
  @usableFromInline let node: ProgramNode

  @inlinable @inline(__always)
  init(_ node: ProgramNode) { self.node = node }
}

/// A `Procedure` of the processes in one field of the state, for a function to return.
///
/// ```swift
/// func acquire() -> Steps {
///   Steps("acquire", of: \State.client) { Line("lock") { s, me in !s.isLocked } then: { s, me in s.isLocked = true } }
/// }
/// ```
public struct Steps: ProgramPart {
  public var steps: Steps { self }
  let statement: Any
  let location: SourceLocation

  public init<State, Kind, let size: Int, Locals>(
    _ name: String, of processes: KeyPath<State, Processes<Kind, size, Locals>>, file: String = #fileID,
    line: Int = #line,
    @ProgramBuilder<State, ID<Kind, size>, Locals> body: () -> Statement<State, ID<Kind, size>, Locals>
  ) {
    statement = Procedure(name, body: body)
    location = SourceLocation(file: file, line: line)
  }
}

/// Lets a program include ``Steps``. Without this protocol, the compiler would take many seconds to report a mistake.
public protocol ProgramPart {
  var steps: Steps { get }
}

/// Builds a program. Swift's own `if` and `for` select lines based on a model's constants, whereas `If` and `While`
/// decide while the program runs.
@resultBuilder
public enum ProgramBuilder<State, Identity: Finite, Locals: Variables> {
  public typealias Part = Statement<State, Identity, Locals>

  public static func buildExpression(_ statement: Part) -> Part { statement }
  @_disfavoredOverload
  public static func buildExpression(_ part: some ProgramPart) -> Part {
    let steps = part.steps
    return steps.statement as? Part
      ?? Part(.flaw("these Steps were declared for a different Processes type", steps.location))
  }
  public static func buildBlock(_ parts: Part...) -> Part { Part(.sequence(parts.map(\.node))) }
  public static func buildOptional(_ part: Part?) -> Part { part ?? buildBlock() }
  public static func buildEither(first: Part) -> Part { first }
  public static func buildEither(second: Part) -> Part { second }
  public static func buildArray(_ parts: [Part]) -> Part { Part(.rounds(parts.map(\.node))) }
}

/// A program with its types erased.
@usableFromInline
indirect enum ProgramNode {
  case sequence([ProgramNode])
  /// The iterations of a Swift `for` loop.
  case rounds([ProgramNode])
  case step(ProgramStep)
  case branch(ProgramTest, then: ProgramNode, else: ProgramNode)
  /// A loop. Without a test, it is endless.
  case loop(ProgramTest?, ProgramNode, SourceLocation)
  case choice([ProgramNode], SourceLocation)
  case procedure(String, ProgramNode)
  case routine(String, ProgramNode, isDaemon: Bool, SourceLocation)
  case goto(String, SourceLocation)
  case leave(Exit, SourceLocation)
  case cleanup(Cleanup)
  case option(Option, SourceLocation)
  /// A `Branch`, which only `Either` can use.
  case alternative(ProgramNode, SourceLocation)
  /// A handler of one step.
  case handler(ProgramNode, SourceLocation)
  /// A multi-step handler. The values are the step that takes a request, the body, the effect that discards an
  /// unanswered request, and the number of this thread within the handler.
  case longHandler(ProgramStep, ProgramNode, end: Cleanup, number: Int)
  case flaw(String, SourceLocation)

  @usableFromInline
  enum Option: String {
    case crashesWhenDone = "MayCrashWhenDone()"
    case keepsInitialLocals = "KeepsInitialLocals()"
  }

  /// The numbers of a handler's threads. The range is empty if `concurrency:` is out of range.
  @usableFromInline
  static func threadNumbers(_ concurrency: Int) -> Range<Int> {
    0..<((1...RoleTable.maxThreads).contains(concurrency) ? concurrency : 0)
  }

  @usableFromInline
  static func handler(threads: [ProgramNode], _ file: String, _ line: Int) -> ProgramNode {
    threads.isEmpty
      ? .flaw("concurrency: must be 1 to \(RoleTable.maxThreads)", SourceLocation(file: file, line: line))
      : .sequence(threads)
  }

  @usableFromInline
  func addAssertion(_ probe: PrivacyProbe, _ assertion: @escaping ProgramStep.Assertion) {
    guard case .step(let step) = self else { return }
    step.assertion = assertion
    step.probes = [probe]
  }

  /// The node's statements, with sequences flattened. A Swift loop is flattened too, unless its iterations are
  /// consecutive steps.
  var statements: [ProgramNode] {
    switch self {
    case .sequence(let parts): return parts.flatMap(\.statements)
    case .rounds(let rounds):
      let all = rounds.flatMap(\.statements)
      return all.allSatisfy(\.isDeclaration) || all.contains(where: \.runsIndependently) ? all : [self]
    default: return [self]
    }
  }

  /// Whether the node applies to the whole role, wherever it is written.
  var isDeclaration: Bool {
    switch self {
    case .cleanup, .option: true
    default: false
    }
  }

  /// Whether the node runs independently, instead of after the previous statement.
  var runsIndependently: Bool {
    switch self {
    case .routine, .handler, .longHandler, .alternative: true
    default: false
    }
  }

  @usableFromInline
  enum Exit: String {
    case loop = "Break"
    case round = "Continue"
    case procedure = "Return"
  }
}

@usableFromInline
enum ProgramTest {
  /// A test of the locals, which needs no step.
  case local(Condition, SourceLocation)
  case step(ProgramStep)
}

/// A statement that takes steps. It has an action for each kind of step, such as a call's request, reply and timeout.
@usableFromInline
final class ProgramStep {
  @usableFromInline
  struct Call {
    /// The offset of the service in the state.
    let service: Int
    let policy: CallPolicy
    let isToAll: Bool
    /// The offset of the local that gets the reply.
    let result: Int?

    @usableFromInline
    init(service: Int, _ policy: CallPolicy, isToAll: Bool, result: Int) {
      self.result = result < 0 ? nil : result
      self.service = service
      self.policy = policy
      self.isToAll = isToAll
    }
  }

  /// Builds the invariant of an `Assert`, and combines it with the invariant of the other assertions with the same
  /// name.
  @usableFromInline
  typealias Assertion = (UnsafeMutablePointer<StepTable>, _ others: ((UnsafeRawPointer) -> Bool)?) -> (UnsafeRawPointer)
    -> Bool

  let name: String
  let location: SourceLocation
  @usableFromInline let table: UnsafeMutablePointer<StepTable>
  /// The step's actions. Each name is a suffix for the step's name. The first parameter is the process, unless that is
  /// `Single`.
  let actions: [ActionTable]
  let call: Call?
  let answered: ServiceDeclaration?
  let onCrash: Cleanup?
  /// Whether the guard of a line is true, or the reply to a call can come.
  let canProceed: StateTest?
  /// For a `Reply`, the offset of its method.
  @usableFromInline var repliedMethod: Int?
  var assertion: Assertion?
  /// For a multi-step handler, the offset of the local that receives the request.
  @usableFromInline var argument: Int?
  /// For the step in which a `ForEach` chooses an element, the name of the loop and the offset of its cursor.
  @usableFromInline var iteration: (name: String, cursor: Int)?
  /// The crashes of a one-step handler: when it takes a request, and when a duplicate of the request stays in flight.
  @usableFromInline var crashBeforeReply: ActionTable?
  @usableFromInline var crashBeforeReplyToCopy: ActionTable?
  /// The crash of a `Reply` after its effect.
  @usableFromInline var crashBeforeSending: ActionTable?
  /// For a `CallAll`, whether it waits at all, and whether it stores replies regardless of their order of arrival.
  @usableFromInline var awaitsReplies: Bool = true
  @usableFromInline var sortsReplies: Bool = false
  /// Whether it is normal for this step never to be enabled.
  var isOptional: Bool = false
  /// For a step of a `Watch`, the offset of its cache.
  var cache: Int?
  /// For the step of a `Watch` that receives an event, the number of changes that the store keeps.
  var history: Int?
  /// A remark about arguments of the step that have no effect.
  @usableFromInline var remark: String?
  /// The reason why the step is invalid, or nil if it is valid.
  @usableFromInline var flaw: String?
  /// The probes of the first actions. An action without a probe is never merged.
  var probes: [PrivacyProbe] = []
  /// For a `Line` with a parameter, the probe of one of its elements.
  @usableFromInline var choiceProbe: PrivacyProbe?
  /// For a `CallAll`, whether the order of its replies makes no difference, and whether it waits for all of them.
  @usableFromInline var ignoresOrder: Bool = false
  @usableFromInline var awaitsAll: Bool = false
  /// For the step in which a `ForEach` chooses an element, whether there is only one choice.
  @usableFromInline var hasFixedOrder: Bool = false
  /// Whether a role has filled in this step's table.
  var isPlaced = false

  @usableFromInline var expand: ActionTable.Expand { actions[0].expand }

  @usableFromInline
  func add(_ probe: PrivacyProbe) { probes.append(probe) }

  @usableFromInline
  init(
    _ name: String, _ file: String, _ line: Int, _ table: UnsafeMutablePointer<StepTable>, _ actions: [ActionTable],
    call: Call? = nil, answering answered: ServiceDeclaration? = nil, onCrash: Cleanup? = nil, flaw: String? = nil,
    canProceed: StateTest? = nil
  ) {
    self.name = name
    self.table = table
    self.actions = actions
    self.call = call
    self.answered = answered
    self.onCrash = onCrash
    self.flaw = flaw
    self.canProceed = canProceed
    location = SourceLocation(file: file, line: line)
  }
}

extension Parameters {
  /// The parameters of a step: the process, followed by its choices. A role with one instance has no parameter for the
  /// process.
  @usableFromInline @inline(never)
  static func process<Identity: Finite, each Choice: Finite>(
    _ process: Identity.Type, _ choices: repeat (each Choice).Type
  ) -> Parameters {
    process == Single.self ? finite(repeat each choices) : finite(process, repeat each choices)
  }
}
