import DistCheckKernel

/// A line that waits for one request of a method, and answers it.
@inlinable @inline(__always)
public func Answer<State, Identity, Locals, let capacity: Int, Request, Reply>(
  _ name: String, _ path: WritableKeyPath<State, Method<Identity, capacity, Request, Reply>>, fault: FaultKind? = nil,
  file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Request) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Request) -> Reply
) -> Statement<State, Identity, Locals> {
  let method = endpoint(path)
  let step = method.take(name, fault, file, line, StepTable.allocate(), when: isEnabled) { state, me, request in
    let reply = effect(&state.pointee, &me, request.body)
    method.of(state).pointee.reply(reply, to: request)
  }
  return Statement(.step(step))
}

/// Answers each request of a method in one step, until the process crashes. Declare it at the top level of the targets'
/// role.
///
/// ```swift
/// Handle("get", \.get) { s, me, key in me.values[key] }
/// ```
/// With a guard, a request waits until the guard is true. If the role has crashes, a process can crash between the
/// effect and the reply.
///
/// A method can have several handlers, all in one role. Use `fault:` for a handler that misbehaves. Its steps count
/// only as that kind of fault, plus a crash if the process crashes before the reply. Crashes in handlers count as the
/// action `crash` in formulas and rewards, except that `taken("crash", p)` leaves out those in one-step handlers. In
/// the step `get: crash before reply`, the handler's effect runs before `OnCrash`.
///
/// A role's one-step handlers together count as one of its four threads. A handler that waits for a request does not
/// cause a deadlock, and `isDone` ignores handlers. A process that has only handlers is never done. The role's fairness
/// applies separately to each handler.
@inlinable @inline(__always)
public func Handle<State, Identity, Locals, let capacity: Int, Request, Reply>(
  _ name: String, _ path: WritableKeyPath<State, Method<Identity, capacity, Request, Reply>>, fault: FaultKind? = nil,
  file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Request) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Request) -> Reply
) -> Statement<State, Identity, Locals> {
  let answer = Answer(name, path, fault: fault, file: file, line: line, when: isEnabled, then: effect)
  if case .step(let step) = answer.node {
    step.crashBeforeReply = endpoint(path).crashBeforeReply(
      of: Me<Identity, Locals>.self, step.table, step.expand, leavesCopy: false, file, line)
    step.crashBeforeReplyToCopy = endpoint(path).crashBeforeReply(
      of: Me<Identity, Locals>.self, step.table, step.expand, leavesCopy: true, file, line)
  }
  return Statement(.handler(answer.node, SourceLocation(file: file, line: line)))
}

/// A handler with several steps. It stores the request in the local that `into:` names. The handler has `concurrency`
/// threads. Each thread takes one request at a time, and has its own values of the ``PerRequest`` locals.
///
/// ```swift
/// Handle("put", \.put, into: \.value) {
///   Call("save", to: \.database) { s, me in me.value }
///   Reply(to: \.put) { s, me in true }
/// }
/// ```
/// `when:` restricts the requests that the handler takes. The body is a procedure, so its steps have names such as
/// `put.save`. Replying twice is an evaluation error. A handler that is stuck partway through a request causes a
/// deadlock, unless its role is a daemon. Two handlers cannot share an `into:` local. With `concurrency:`, every local
/// that you pass to `into:` or `as:` must be `@PerRequest`.
///
/// Traces call the steps of a second thread `put#2`, `put#2.save` and so on, and log mappings must use these exact
/// names. Elsewhere, `put.save` means any thread, and `put#1.save` means the first. `isAt("put")` is true while some
/// thread is in the body, and `isAt("put#2: idle")` while the second thread has no request. A request goes to the first
/// idle thread, unless the choice could matter for the handler's own calls or its fairness. `.eachCaller` fairness
/// covers only the step that takes the request.
@inlinable @inline(__always)
public func Handle<State, Identity, Locals, let capacity: Int, Request, Reply>(
  _ name: String, _ path: WritableKeyPath<State, Method<Identity, capacity, Request, Reply>>,
  into local: PartialKeyPath<Locals>? = nil, concurrency: Int = 1, fault: FaultKind? = nil, file: String = #fileID,
  line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Request) -> Bool = { _, _, _ in true },
  @ProgramBuilder<State, Identity, Locals> do body: () -> Statement<State, Identity, Locals>
) -> Statement<State, Identity, Locals> {
  let method = endpoint(path)
  let argument = Local<Request>(local)

  var threads: [ProgramNode] = []
  for number in ProgramNode.threadNumbers(concurrency) {
    let table = StepTable.allocate()
    let step = method.take(name, fault, file, line, table, when: isEnabled) { state, me, request in
      var owed = Envelope(table.pointee.thread, caller: request.caller, port: request.port)
      owed.isLate = request.isLate
      if method.calls(state).pointee.handled.isFull {
        specificationFailure(full: .handlers, capacity: capacity)
      }
      method.calls(state).pointee.handled.insert(owed)
      argument.write(request.body, in: &me)
    }
    step.flaw = argument.flaw
    if argument.exists { step.argument = argument.offset }

    let end = Cleanup { state, me in
      _ = method.takeOwed(
        by: me.assumingMemoryBound(to: Me<Identity, Locals>.self).pointee.id.ordinal, table, in: state)
    }
    threads.append(.longHandler(step, body().node, end: end, number: number))
  }

  return Statement(.handler(threads: threads, file, line))
}

/// The step in which a multi-step handler sends its reply. The handler then continues.
///
/// If the role has crashes, a process can crash after the closure's effect, but before the reply is sent.
@inlinable @inline(__always)
public func Reply<State, Identity, Locals, let capacity: Int, Request, Result>(
  to path: WritableKeyPath<State, Method<Identity, capacity, Request, Result>>, file: String = #fileID,
  line: Int = #line,
  with effect: @escaping (inout State, inout Me<Identity, Locals>) -> Result
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let method = endpoint(path)
  let table = StepTable.allocate()

  let action = ActionTable("", file, line, .none, nil, .process(Identity.self)) { source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: Identity.count, isEnabled: { s, k in Process.isAt(table, k, in: s) },
      effect: { s, old, k in
        guard let owed = method.takeOwed(by: k, table, in: s) else {
          specificationFailure("the handler has already replied; add Return() after the first Reply")
        }
        var me = Process(k, in: old, table)
        let reply = effect(&s.pointee, &me)
        if !owed.isLate { method.of(s).pointee.replies.send(Envelope(reply, caller: owed.caller, port: owed.port)) }
        me.go(table.pointee.next, in: s, from: old, table)
      })
  }

  let crash = ActionTable(": crash before sending", file, line, .none, .crash, .process(Identity.self)) {
    source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: Identity.count, isEnabled: { s, k in Process.isAt(table, k, in: s) },
      effect: { s, old, k in
        var me = Process(k, in: old, table)
        _ = effect(&s.pointee, &me)
        me.stay(at: table.pointee.line, in: s, from: old, table)
        Process.crashAfterEffect(k, in: s, from: old, table.pointee.role.unsafelyUnwrapped)
      })
  }

  let step = ProgramStep("reply", file, line, table, [action])
  step.crashBeforeSending = crash
  step.repliedMethod = method.offset
  step.add(
    PrivacyProbe { address in
      let frame = ProbeFrame<State, Process>(address)
      frame.keep(effect(&frame.state.pointee, &frame.me.pointee))
      return true
    })
  return Statement(.step(step))
}

extension Endpoint {
  @inlinable @inline(__always)
  func take<Identity, Locals>(
    _ name: String, _ fault: FaultKind?, _ file: String, _ line: Int, _ step: UnsafeMutablePointer<StepTable>,
    when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Request) -> Bool,
    then effect: @escaping (UnsafeMutablePointer<State>, inout Me<Identity, Locals>, Envelope<Address, Request>) -> Void
  ) -> ProgramStep {
    typealias Process = Me<Identity, Locals>
    let action = ActionTable(
      "", file, line, .none, fault, Receipts(requestsOf: self, takenBy: nil),
      instanceCount: { of($0).pointee.requests.receiptCount },
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: of(source).pointee.requests.receiptCount,
          isEnabled: { s, k in
            guard let request = request(k, in: s), Process.isAt(step, target(request.caller), in: s) else {
              return false
            }
            // Leave the request to an earlier thread if one is idle. Program counters are adjacent bytes, so
            // subtracting from the state's address selects an earlier thread.
            var earlier = step.pointee.preferredThreads
            while earlier > 0 {
              if Process.isAt(step, target(request.caller), in: UnsafeRawPointer(s) - earlier) { return false }
              earlier &-= 1
            }
            return isEnabled(s.pointee, Process(target(request.caller), in: s, step), request.body)
          },
          effect: { s, old, k in
            let request = of(s).pointee.requests.receive(k)
            var me = Process(target(request.caller), in: old, step)
            effect(s, &me, request)
            me.go(step.pointee.next, in: s, from: old, step)
          })
      })

    let declaration = ServiceDeclaration(self, file, line) { state, process, index in
      isEnabled(
        state.assumingMemoryBound(to: State.self).pointee, Process(process, in: state, step),
        of(state).pointee.requests.elements[index].body)
    }
    return ProgramStep(
      name, file, line, step, [action], answering: declaration, onCrash: crashOfTarget(Process.self, step))
  }

  @inlinable
  func takeOwed(by process: Int, _ step: UnsafeMutablePointer<StepTable>, in state: UnsafeMutableRawPointer)
    -> Envelope<Address, UInt8>?
  {
    for index in 0..<calls(state).pointee.handled.count {
      let owed = calls(state).pointee.handled.elements[index]
      guard target(owed.caller) == process && owed.body == step.pointee.thread else { continue }
      calls(state).pointee.handled.elements.remove(at: index)
      return owed
    }
    return nil
  }
}
