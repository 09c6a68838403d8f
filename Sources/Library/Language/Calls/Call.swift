import DistCheckKernel

/// Which replies a ``Call`` takes for its own.
@frozen
public enum Replies: Sendable {
  /// Those to its latest attempt: each request has a number of its own.
  case toLastAttempt
  /// Those to any of its attempts: a retry has the number of the first request.
  case toAnyAttempt
  /// Whatever comes on the connection, also a late or doubled reply to an earlier call: requests have no numbers.
  case toAnyCall
}

/// Sends a request to a service, and waits for the reply. These are two steps.
///
/// ```swift
/// Call("swap", to: \.catalog, attempts: 2) { s, me in me.base } reply: { s, me, isDone in me.isRefused = !isDone }
/// ```
/// A time-out can come at any moment. While a reply can still come, it is a fault of the kind `.delay`.
/// The server may then still do what was requested.
///
/// - Parameters:
///   - attempts: How often the request is sent before the call gives up; `.max` for no end. Without it the call has no
///     time-out, and waits for ever for a reply that is lost.
///   - request: What to send. It is evaluated again for each attempt.
///   - timeout: What happens when the last attempt times out. The program then goes on, as it does after a reply.
@inlinable @inline(__always)
public func Call<State, Identity, Locals, let capacity: Int, Request, Reply>(
  _ name: String, to path: WritableKeyPath<State, Service<Identity, capacity, Request, Reply>>, attempts: Int? = nil,
  accepting replies: Replies = .toLastAttempt, file: String = #fileID, line: Int = #line,
  request: @escaping (borrowing State, Me<Identity, Locals>) -> Request,
  reply: @escaping (inout State, inout Me<Identity, Locals>, Reply) -> Void = { _, _, _ in },
  timeout: @escaping (inout State, inout Me<Identity, Locals>) -> Void = { _, _ in }
) -> Statement<State, Identity, Locals> {
  Statement(
    .step(
      endpoint(path).call(
        name, CallPolicy(attempts, replies), into: nil, file, line, target: { _, _ in 0 }, request: request,
        reply: reply, timeout: timeout)))
}

/// A call of a service with one attempt.
@inlinable @inline(__always)
public func Call<State, Identity, Locals, let capacity: Int, Request, Reply>(
  _ name: String, to path: WritableKeyPath<State, Service<Identity, capacity, Request, Reply>>,
  accepting replies: Replies = .toLastAttempt, file: String = #fileID, line: Int = #line,
  request: @escaping (borrowing State, Me<Identity, Locals>) -> Request,
  reply: @escaping (inout State, inout Me<Identity, Locals>, Reply) -> Void = { _, _, _ in },
  timeout: @escaping (inout State, inout Me<Identity, Locals>) -> Void
) -> Statement<State, Identity, Locals> {
  Statement(
    .step(
      endpoint(path).call(
        name, CallPolicy(Attempts.notGiven, replies, hasTimeout: true), into: nil, file, line, target: { _, _ in 0 },
        request: request, reply: reply, timeout: timeout)))
}

/// Calls a method of one target, and waits for the reply. These are two steps.
///
/// ```swift
/// Call("read", to: \.get, at: 0, into: \.value) { s, me in me.key }
/// ```
/// A `Single` target needs no `at:`, and a `Void` request no closure. `into:` names the local that gets the reply.
/// Without `attempts:` the call waits for ever, or has one attempt if there is a `timeout:`. With `reconnects:`, each
/// time-out closes the connection.
@inlinable @inline(__always)
public func Call<State, Identity, Locals, Target, let capacity: Int, Request, Reply>(
  _ name: String, to path: WritableKeyPath<State, Method<Target, capacity, Request, Reply>>, at target: Target? = nil,
  attempts: Int? = Attempts.notGiven, accepting replies: Replies = .toLastAttempt, reconnects: Bool = false,
  into local: PartialKeyPath<Locals>? = nil, file: String = #fileID, line: Int = #line,
  request: @escaping (borrowing State, Me<Identity, Locals>) -> Request = { _, _ in noRequest() },
  reply: @escaping (inout State, inout Me<Identity, Locals>, Reply) -> Void = { _, _, _ in },
  timeout: ((inout State, inout Me<Identity, Locals>) -> Void)? = nil
) -> Statement<State, Identity, Locals> {
  let ordinal = target?.ordinal ?? 0
  let step = endpoint(path).call(
    name, CallPolicy(attempts, replies, reconnects: reconnects, hasTimeout: timeout != nil), into: local, file, line,
    target: { _, _ in ordinal }, request: request, reply: reply, timeout: { s, me in timeout?(&s, &me) })
  if target == nil && Target.count > 1 {
    step.flaw = "the method has several targets; name one with at:, or use CallAll"
  }
  return Statement(.step(step))
}

/// Calls a method of a target that depends on the state: `at: { s, me in me.leader }`.
@inlinable @inline(__always) @_disfavoredOverload
public func Call<State, Identity, Locals, Target, let capacity: Int, Request, Reply>(
  _ name: String, to path: WritableKeyPath<State, Method<Target, capacity, Request, Reply>>,
  at target: @escaping (borrowing State, Me<Identity, Locals>) -> Target,
  attempts: Int? = Attempts.notGiven, accepting replies: Replies = .toLastAttempt, reconnects: Bool = false,
  into local: PartialKeyPath<Locals>? = nil, file: String = #fileID, line: Int = #line,
  request: @escaping (borrowing State, Me<Identity, Locals>) -> Request = { _, _ in noRequest() },
  reply: @escaping (inout State, inout Me<Identity, Locals>, Reply) -> Void = { _, _, _ in },
  timeout: ((inout State, inout Me<Identity, Locals>) -> Void)? = nil
) -> Statement<State, Identity, Locals> {
  Statement(
    .step(
      endpoint(path).call(
        name, CallPolicy(attempts, replies, reconnects: reconnects, hasTimeout: timeout != nil), into: local, file,
        line,
        target: { s, me in target(s, me).ordinal }, request: request, reply: reply,
        timeout: { s, me in timeout?(&s, &me) })))
}

@inlinable @inline(__always)
func noRequest<Request: BitwiseCopyable>() -> Request {
  if MemoryLayout<Request>.size > 0 { specificationFailure("the call lacks its request; add { s, me in … }") }
  return Elements<1, Request>.zero
}
