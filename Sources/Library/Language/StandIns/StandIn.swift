import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import Synchronization

/// The object behind a stand-in for a continuation or a task. A state stores only its name.
///
/// Each thread has one object for each name and type. The objects are never freed and never change, because whatever is
/// done to them goes to a `StandIns` instead. `ce_intercept_operations` keeps those operations from reaching Swift's
/// runtime, and no stand-in is created unless that works.
class StandIn {
  private struct Tables: @unchecked Sendable {
    var byName: PointerTable = PointerTable()
    var byIdentity: PointerTable = PointerTable()
  }

  /// These are not dictionaries, because the test for iteration order would take those for the specification's.
  private static let tables: Mutex<Tables> = Mutex(Tables())
  private static let areAvailable: Bool =
    ContinuationStandIn<Void, Never>.hasKnownLayout && ce_intercept_operations { StandIn.perform($0, on: $1, $2) }

  let name: String
  /// The pointer that an `UnsafeContinuation` or a `Task` consists of.
  let identity: UnsafeRawPointer
  private let thread: UnsafeRawPointer = UnsafeRawPointer(ce_current_recorder())

  init(_ name: String, identity: UnsafeRawPointer) {
    self.name = name
    self.identity = identity
  }

  /// Records an operation, and consumes its payload.
  func perform(_ operation: ce_operation, _ payload: UnsafeMutableRawPointer?) {
    preconditionFailure("a subclass of StandIn must override this method")
  }

  private static func object(at address: UnsafeMutableRawPointer) -> StandIn {
    Unmanaged<StandIn>.fromOpaque(address).takeUnretainedValue()
  }

  /// The calling thread's object with a name.
  static func named<Object: StandIn>(_ name: String, _ make: (String) -> Object) -> Object {
    guard areAvailable else { evaluationFailure("stand-ins for continuations and tasks do not work on this system") }
    let thread = UnsafeRawPointer(ce_current_recorder().unsafelyUnwrapped)
    let key = mix(hash(thread.word), name)
    var known: StandIn?
    tables.withLock { tables in
      known = tables.byName.find(key) {
        let candidate = object(at: $0)
        return candidate.thread == thread && candidate.name == name && type(of: candidate) == Object.self
      }.map(object)
    }
    if let known { return unsafeDowncast(known, to: Object.self) }

    let made = make(name)
    let address = UInt(bitPattern: Unmanaged<StandIn>.passRetained(made).toOpaque())
    let identityKey = hash(made.identity.word)
    tables.withLock { tables in
      tables.byName.insert(UnsafeMutableRawPointer(bitPattern: address)!, hash: key)
      tables.byIdentity.insert(UnsafeMutableRawPointer(bitPattern: address)!, hash: identityKey)
    }
    return made
  }

  /// Returns nil for a real continuation or task.
  static func with(identity: UnsafeRawPointer?) -> StandIn? {
    guard let word = identity?.word else { return nil }
    let address = tables.withLock { tables in
      UInt(bitPattern: tables.byIdentity.find(hash(word)) { object(at: $0).identity.word == word })
    }
    return UnsafeMutableRawPointer(bitPattern: address).map(object)
  }

  /// The `UnsafeContinuation` inside a `CheckedContinuation`, which is the first property of the object that it refers to.
  static func identity(ofChecked continuation: UnsafeRawPointer) -> UnsafeRawPointer? {
    continuation.load(as: UnsafeRawPointer.self).load(fromByteOffset: 16, as: UnsafeRawPointer?.self)
  }

  private static func perform(
    _ operation: ce_operation, on subject: UnsafeRawPointer?, _ payload: UnsafeMutableRawPointer?
  )
    -> Bool
  {
    let isChecked = operation == CE_RESUME_CHECKED || operation == CE_THROW_CHECKED
    let standIn = with(identity: isChecked ? subject.flatMap(identity(ofChecked:)) : subject)
    standIn?.perform(operation, payload)
    return standIn != nil
  }
}

/// Stands in for both kinds of continuation.
///
/// Code that resumes an `UnsafeContinuation` follows a pointer in its task to a context, and another from there to the
/// memory for the result. Every word of the imitated task and context holds that pointer, so the offsets do not matter.
final class ContinuationStandIn<Success, Failure: Error>: StandIn {
  /// More words than the header of a task or of a context has.
  private static var wordCount: Int { 32 }

  let unchecked: UnsafeContinuation<Success, Failure>
  let checked: CheckedContinuation<Success, Failure>
  private let result: UnsafeMutablePointer<Success> = .allocate(capacity: 1)

  init(_ name: String) {
    func words(pointingTo target: UnsafeRawPointer) -> UnsafeRawPointer {
      UnsafeRawPointer(UnsafeMutablePointer.copying([UnsafeRawPointer](repeating: target, count: Self.wordCount)))
    }
    let task = words(pointingTo: words(pointingTo: result))
    unchecked = unsafeBitCast(task, to: UnsafeContinuation<Success, Failure>.self)
    checked = CheckedContinuation(continuation: unchecked, function: name)
    super.init(name, identity: task)
  }

  /// Whether `identity(ofChecked:)` works with this version of Swift.
  static var hasKnownLayout: Bool {
    guard MemoryLayout<CheckedContinuation<Success, Failure>>.size == 8 else { return false }
    // Swift would warn if the continuation were freed.
    let example = Unmanaged.passRetained(ContinuationStandIn("")).takeUnretainedValue()
    return withMemory(of: example.checked) { identity(ofChecked: $0) } == example.identity
  }

  override func perform(_ operation: ce_operation, _ payload: UnsafeMutableRawPointer?) {
    let outcome: StandIns.Continuation =
      switch operation {
      case CE_RESUME_CHECKED: Self.returning(payload!.assumingMemoryBound(to: Success.self).move())
      case CE_RESUME_UNSAFE: Self.returning(result.move())
      case CE_THROW_CHECKED: Self.throwing(payload!.assumingMemoryBound(to: Failure.self).move())
      default: Self.throwing(payload!.assumingMemoryBound(to: (any Error).self).move())
      }
    StandIns.recorder(for: name, "resumed").pointee.resume(name, outcome)
  }

  private static func canBeInState(_ value: Any) -> Bool { (try? ImageCodec.validated(type(of: value))) != nil }

  private static func returning(_ value: Success) -> StandIns.Continuation {
    Success.self != Void.self && canBeInState(value) ? .returned(value) : .resumed
  }

  private static func throwing(_ error: any Error) -> StandIns.Continuation {
    .threw(canBeInState(error) ? error : UnrecordedError(type: "\(type(of: error))"))
  }
}

/// Replaces an error that cannot be in a state.
struct UnrecordedError: Error {
  let type: String
}

/// Holds a real task that never starts. It has no result, so it can pass for a task of any type.
final class TaskStandIn: StandIn {
  private final class IdleExecutor: TaskExecutor {
    static let shared: IdleExecutor = IdleExecutor()
    func enqueue(_ job: consuming ExecutorJob) {}
  }

  let task: Task<Void, Never>

  init(_ name: String) {
    task = Task.detached(executorPreference: IdleExecutor.shared) {}
    super.init(name, identity: unsafeBitCast(task, to: UnsafeRawPointer.self))
  }

  override func perform(_ operation: ce_operation, _ payload: UnsafeMutableRawPointer?) {
    if operation == CE_CANCEL { return StandIns.recorder(for: name, "cancelled").pointee.cancel(name) }
    payload?.storeBytes(of: StandIns.recorder(for: name, "examined").pointee.isCancelled(name), as: Bool.self)
  }
}
