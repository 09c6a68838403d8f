import DistCheckKernel

/// The replies that a `Call` accepts.
@frozen
public enum Replies: Sendable {
  /// Only replies to the latest attempt, as if each request had its own number.
  case toLastAttempt
  /// Replies to any attempt of this call, as if a retry had the number of the first request.
  case toAnyAttempt
  /// Any reply on the connection, including a late or duplicated reply to an earlier call, as if requests had no
  /// numbers.
  case toAnyCall
}

/// Sends a request to a service, and waits for the reply. These are two steps.
///
/// ```swift
/// Call("swap", to: \.catalog, attempts: 2) { s, me in me.base } reply: { s, me, isDone in me.isRefused = !isDone }
/// ```
/// A timeout can happen at any moment. If a reply could still arrive, the timeout is a fault of the kind `.delay`. The
/// server may still carry out the request after a timeout.
///
/// A reply can still arrive if it is in flight, if a handler is working on the request, or if a server is ready for a
/// request that is in flight and not late. A `Serve` is ready if its guard is true. A thread is ready if it waits at an
/// `Answer` or a `Handle` whose guard is true, or if the structure of its program lets it reach one later. That
/// analysis ignores the values of conditions, crashes, and calls such as `me.exit()`. A server with `fault:` is never
/// ready. On a `.fifo` transport, the server must be ready for the oldest request on the connection.
///
/// A stalled thread is neither ready nor working. A thread is stalled if a false guard blocks it at an `Await`, or at a
/// `Line` that has no parameter and does not begin a branch of `Either`. It is also stalled if it waits in a call that
/// never gives up and to which no reply can arrive. A chain of such calls counts as stalled if it forms a cycle or has
/// more than four servers.
///
/// - Parameters:
///   - name: The name of the call in traces.
///   - path: The service, a stored property of the state.
///   - attempts: How many times the request is sent before the call gives up, or `.max` to retry forever. Without this
///     argument, the call has no timeout, and waits forever if the reply is lost.
///   - replies: The replies that the call accepts.
///   - file: The file of the declaration.
///   - line: The line of the declaration.
///   - request: Returns the request to send. It is evaluated again for each attempt.
///   - reply: Runs in the step that receives the reply.
///   - timeout: Runs when the last attempt times out. The program then continues, as it does after a reply.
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

/// Calls a service without retrying. If the call times out, the `timeout` closure runs.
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
/// Without `attempts:`, the call waits forever, or makes one attempt if it has a `timeout:`. With `reconnects:`, each
/// timeout closes the connection.
///
/// `at:` and the request are evaluated again for each attempt. If the last attempt times out, the `into:` local is
/// reset before `timeout:` runs. A branch of `Either` that begins with a call is chosen as soon as the request is sent.
///
/// In traces, scenarios and logs, the step that takes the reply has the arguments (caller, target, reply), and the
/// handler's step has (target, request, caller). `Void` and `Single` arguments are omitted, but if several roles call
/// the method, a `Single` caller appears as its role's name. A log mapping can specify the caller only if all callers
/// have the same identity type.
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
func noRequest<Request>() -> Request {
  if MemoryLayout<Request>.size > 0 {
    specificationFailure("the call has no request; add a closure that returns one: { s, me in … }")
  }
  return Filler<Request>.value
}
