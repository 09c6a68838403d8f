public import CDistCheckEngine

/// Aborts the evaluation of a guard, effect or property because of a mistake in the specification, such as an exceeded
/// capacity, a value out of range, or an index that does not exist.
///
/// The checker reports an evaluation error (exit code 75), with the action, its arguments and the trace that leads
/// there. It never treats the action as disabled, and never truncates a value silently.
///
/// - Parameters:
///   - message: One line of text. Each `%` in it is replaced by the next value.
///   - first: The value for the first `%`.
///   - second: The value for the second `%`.
@inline(never)
@usableFromInline
package func specificationFailure(_ message: StaticString, _ first: Int = 0, _ second: Int = 0) -> Never {
  withUnsafeTemporaryAllocation(of: Int64.self, capacity: 2) { values -> Void in
    values[0] = Int64(first)
    values[1] = Int64(second)
    message.withUTF8Buffer { text in
      ce_raise(UnsafeRawPointer(text.baseAddress!).assumingMemoryBound(to: CChar.self), values.baseAddress!, 2)
    }
  }
  fatalError()
}

/// An evaluation error: a trap or a reported failure in a specification's own code.
public struct EvaluationError: Error, Equatable {
  /// A one-line description, such as "Log is full: its capacity is 3" or "arithmetic overflow or a failed
  /// precondition".
  public var message: String
  /// Code addresses, innermost first, relative to the start of the image that contains them. The array is empty if they
  /// are unknown. Together with the debug information of the compiled specification, they give the source line.
  public var frames: [UInt64]
  /// True if the processor stopped the evaluation, and false if the specification reported the error itself.
  public var isTrap: Bool
  /// Whether the evaluation did not terminate, and was abandoned because the search was stopped.
  public var isEndless = false
  /// Set if distcheck itself ended the evaluation, so that the specification is not to blame.
  package var signal: Signal?
  /// Set if the error is that one of the library's containers is full.
  package var capacityError: CapacityError?
  /// The `FILE:LINE` of a failed assertion in an imported module. The message names it too.
  package var origin: String?
  /// Whether the message only lists the usual causes, because optimised code traps without saying why.
  package var lacksReason: Bool = false

  package init(message: String, frames: [UInt64], isTrap: Bool, isEndless: Bool = false) {
    self.message = message
    self.frames = frames
    self.isTrap = isTrap
    self.isEndless = isEndless
  }

  /// The error in the specification that a signal has revealed. It keeps the source line.
  package func explained(as message: String) -> EvaluationError {
    EvaluationError(message: message, frames: frames, isTrap: false)
  }

  /// The suffix with which a specification's own message reports a full container.
  public static let fullness = " is full"
  /// Whether a container was full. With a larger capacity, the execution would have continued.
  public var isForLackOfRoom: Bool {
    capacityError?.container.isCollection ?? (!isTrap && message.hasSuffix(Self.fullness))
  }
}

/// Runs code of the specification, and turns a trap that would end the process into a thrown error.
///
/// The body must not hold locks or own memory that has to be released, because an evaluation error leaves it by a long
/// jump. (The body is escaping so that its context is on the heap, where the jump does no harm.)
///
/// Collecting the stack frames of an error takes far longer than a step. Omit them if errors are frequent and not
/// reported. A trap then also lacks the message of Swift's runtime.
package func catchingTraps(wantsFrames: Bool = true, _ body: @escaping () -> Void) throws(EvaluationError) {
  let fault = guarded(body, wantsFrames: wantsFrames)
  if fault.kind != CE_OK { throw EvaluationError(fault) }
}

/// Runs code of the engine that calls the specification. A trap in the engine's own code is not thrown, but ends the
/// process.
package func catchingEvaluationErrors(_ body: @escaping () -> Void) throws(EvaluationError) {
  let fault = guarded(body, wantsFrames: true)
  guard fault.kind != CE_OK else { return }
  EngineBug.endProcess(ifItCaused: fault)
  throw EvaluationError(fault)
}

package func resultCatchingTraps<Success, Failure: Error>(
  _ body: @escaping () throws(Failure) -> Success
) throws(EvaluationError) -> Result<Success, Failure> {
  var result: Result<Success, Failure>?
  try catchingTraps { result = Result(catching: body) }
  return result!
}

package func ignoringTraps(_ body: @escaping () -> Void) { _ = guarded(body, wantsFrames: false) }

/// The result of running code of the specification, or nil after an evaluation error.
package func unlessFailing<Success>(_ body: @escaping () -> Success?) -> Success? {
  var result: Success?
  ignoringTraps { result = body() }
  return result
}

@inline(__always)
private func guarded(_ body: @escaping () -> Void, wantsFrames: Bool) -> ce_fault {
  var fault = ce_fault()
  let context = Unmanaged.passRetained(Body(body))
  defer { context.release() }
  ce_guard({ Unmanaged<Body>.fromOpaque($0!).takeUnretainedValue().run() }, context.toOpaque(), &fault, wantsFrames)
  return fault
}

/// Runs a search whose traps may be caused by a shortcut. The Swift runtime's messages about those traps appear only if
/// `isReported` is true of the result.
package func holdingTrapMessages<Success, Failure>(
  _ body: () throws(Failure) -> Success, isReported: (Success) -> Bool
) throws(Failure) -> Success {
  var prints = false
  ce_hold_trap_messages()
  defer { ce_release_trap_messages(prints) }
  let result = try body()
  prints = isReported(result)
  return result
}

/// Evaluates a part of the specification in such a way that a stopped search can abandon it; see `Watchdog`.
@inlinable @inline(__always)
package func evaluating<Value>(_ body: () -> Value) -> Value {
  ce_enter()
  let value = body()
  ce_leave()
  return value
}

private final class Body {
  let run: () -> Void
  init(_ run: @escaping () -> Void) { self.run = run }
}

extension EvaluationError {
  package init(_ fault: ce_fault) {
    isTrap = fault.kind != CE_RAISED && fault.kind != CE_SIGNAL
    isEndless = fault.kind == CE_ENDLESS
    switch fault.kind {
    case CE_RAISED:
      var values = [fault.values.0, fault.values.1][...]
      let template = String(cString: fault.message)
      if fault.isFull, let container = CapacityError.Container(position: Int(fault.values.1)) {
        capacityError = CapacityError(container, capacity: Int(fault.values.0))
      }
      let pieces = template.split(separator: "%", omittingEmptySubsequences: false)
      message = pieces.dropFirst().reduce(String(pieces[0])) { "\($0)\(values.popFirst() ?? 0)\($1)" }
    case CE_SIGNAL:
      let signal = Signal(Signal.Kind(rawValue: fault.signal)!, Int(fault.values.0), Int(fault.values.1))
      self.signal = signal
      message = signal.message
    case CE_TRAP where fault.message != nil:
      message = String(cString: fault.message)
      origin = fault.origin.map { String(cString: $0) }
    case CE_TRAP:
      message = "arithmetic overflow, index out of range or failed precondition"
      lacksReason = true
    case CE_MEMORY: message = "invalid memory access"
    case CE_ARITHMETIC: message = "arithmetic error"
    case CE_ENDLESS: message = "it did not terminate"
    case CE_STACK: message = "stack overflow (infinite recursion?)"
    default: message = "aborted"
    }
    frames = withUnsafeBytes(of: fault.frames) { bytes in
      Array(bytes.bindMemory(to: UInt64.self).prefix(Int(fault.frameCount)))
    }
  }
}
