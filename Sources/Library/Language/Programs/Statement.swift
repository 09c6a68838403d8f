import DistCheckKernel

/// A part of a sequential program: a line, a call, a branch, a loop, or several of them.
///
/// A function that returns one is a procedure that several programs can use; see ``Steps``.
@frozen
public struct Statement<State: BitwiseCopyable, Identity: Finite, Locals: Variables> {
  @usableFromInline let node: ProgramNode

  @inlinable @inline(__always)
  init(_ node: ProgramNode) { self.node = node }
}

/// A ``Procedure`` of the processes in one field of the state, for a function to return.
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

/// The way by which ``Steps`` enter a program. Without this protocol, the compiler takes many seconds to report a slip.
public protocol ProgramPart {
  var steps: Steps { get }
}

/// Swift's own `if` and `for` choose lines by the constants of a model. ``If`` and ``While`` decide while the program runs.
@resultBuilder
public enum ProgramBuilder<State: BitwiseCopyable, Identity: Finite, Locals: Variables> {
  public typealias Part = Statement<State, Identity, Locals>

  public static func buildExpression(_ statement: Part) -> Part { statement }
  @_disfavoredOverload
  public static func buildExpression(_ part: some ProgramPart) -> Part {
    let steps = part.steps
    return steps.statement as? Part ?? Part(.flaw("these Steps are of other processes", steps.location))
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
  /// Those of a `for` of Swift.
  case rounds([ProgramNode])
  case step(ProgramStep)
  case branch(ProgramTest, then: ProgramNode, else: ProgramNode)
  /// Without a test it is endless.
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
  /// The step that takes a request, the body, the effect that forgets a request without a reply, and which of the
  /// handler's threads it is.
  case longHandler(ProgramStep, ProgramNode, end: Cleanup, number: Int)
  case flaw(String, SourceLocation)

  @usableFromInline
  enum Option: String {
    case crashesWhenDone = "MayCrashWhenDone()"
    case keepsInitialLocals = "KeepsInitialLocals()"
  }

  /// Empty for a `concurrency:` that is out of range.
  @usableFromInline
  static func threadNumbers(_ concurrency: Int) -> Range<Int> {
    0..<((1...RoleTable.mostThreads).contains(concurrency) ? concurrency : 0)
  }

  @usableFromInline
  static func handler(threads: [ProgramNode], _ file: String, _ line: Int) -> ProgramNode {
    threads.isEmpty
      ? .flaw("concurrency: can be 1 to \(RoleTable.mostThreads)", SourceLocation(file: file, line: line))
      : .sequence(threads)
  }

  @usableFromInline
  func addAssertion(_ assertion: @escaping ProgramStep.Assertion) {
    if case .step(let step) = self { step.assertion = assertion }
  }

  /// Its statements, with sequences opened, and with those loops of Swift whose rounds are no steps in a row.
  var statements: [ProgramNode] {
    switch self {
    case .sequence(let parts): return parts.flatMap(\.statements)
    case .rounds(let rounds):
      let all = rounds.flatMap(\.statements)
      return all.allSatisfy(\.isDeclaration) || all.contains(where: \.standsAlone) ? all : [self]
    default: return [self]
    }
  }

  /// Whether it applies to the whole role, wherever it stands.
  var isDeclaration: Bool {
    switch self {
    case .cleanup, .option: true
    default: false
    }
  }

  /// Whether it does not follow the statement before it.
  var standsAlone: Bool {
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
  /// On the locals, so that it needs no step.
  case local(Condition, SourceLocation)
  case step(ProgramStep)
}

/// A statement that takes steps, with an action for each kind of them.
@usableFromInline
final class ProgramStep {
  /// The additional data of a step that calls a service.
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

  /// Makes an invariant of an `Assert`, and of what the others of its name have made.
  @usableFromInline
  typealias Assertion = (UnsafeMutablePointer<StepTable>, _ others: ((UnsafeRawPointer) -> Bool)?) -> (UnsafeRawPointer)
    -> Bool

  let name: String
  let location: SourceLocation
  @usableFromInline let table: UnsafeMutablePointer<StepTable>
  /// Their names are what follows the name of the step. Their first parameter is the process, unless that is `Single`.
  let actions: [ActionTable]
  let call: Call?
  /// The service that it answers.
  let answered: ServiceDeclaration?
  /// The part of a crash that concerns its service.
  let onCrash: Cleanup?
  /// Whether the guard of a line is true, or the reply to a call can come.
  let canGoOn: StateTest?
  /// Of a `Reply`, the offset of its method.
  @usableFromInline var repliedMethod: Int?
  var assertion: Assertion?
  /// Of a handler of several steps, the offset of the local that gets the request.
  @usableFromInline var argument: Int?
  /// Of the step in which a `ForEach` chooses, the name of the loop and the offset of its cursor.
  @usableFromInline var iteration: (name: String, cursor: Int)?
  /// The crashes of a one-step handler: when it takes a request, and when a duplicate of the request stays in flight.
  @usableFromInline var crashBeforeReply: ActionTable?
  @usableFromInline var crashBeforeReplyToCopy: ActionTable?
  /// The crash of a `Reply` after its effect.
  @usableFromInline var crashBeforeSending: ActionTable?
  /// Of a `CallAll`: whether it waits at all, and whether it stores replies without the order of their arrival.
  @usableFromInline var awaitsReplies: Bool = true
  @usableFromInline var sortsReplies: Bool = false
  /// Whether it may well never be enabled.
  var isOptional: Bool = false
  /// Of a step of a `Watch`, the offset of its cache.
  var cache: Int?
  /// Of its step that takes an event, how many changes the store keeps.
  var history: Int?
  /// Says which of its arguments have no effect.
  @usableFromInline var remark: String?
  /// Why it cannot be used.
  @usableFromInline var flaw: String?
  /// Whether a role has filled in its table.
  var isPlaced = false

  @usableFromInline var expand: ActionTable.Expand { actions[0].expand }

  @usableFromInline
  init(
    _ name: String, _ file: String, _ line: Int, _ table: UnsafeMutablePointer<StepTable>, _ actions: [ActionTable],
    call: Call? = nil, answering answered: ServiceDeclaration? = nil, onCrash: Cleanup? = nil, flaw: String? = nil,
    canGoOn: StateTest? = nil
  ) {
    self.name = name
    self.table = table
    self.actions = actions
    self.call = call
    self.answered = answered
    self.onCrash = onCrash
    self.flaw = flaw
    self.canGoOn = canGoOn
    location = SourceLocation(file: file, line: line)
  }
}

extension Parameters {
  /// A process and what it chooses. A role with one instance has no parameter for the process.
  @usableFromInline @inline(never)
  static func process<Identity: Finite, each Choice: Finite>(
    _ process: Identity.Type, _ choices: repeat (each Choice).Type
  ) -> Parameters {
    process == Single.self ? finite(repeat each choices) : finite(process, repeat each choices)
  }
}
