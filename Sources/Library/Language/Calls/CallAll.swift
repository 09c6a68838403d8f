import DistCheckKernel

/// Sends a request to every target of a method in one step. It then receives one reply per step, until it has enough.
///
/// ```swift
/// CallAll("prepare", to: \.prepare, until: .majority, into: \.promises) { s, me in me.ballot }
/// ```
/// The remaining requests can still arrive at any later time. A retry goes only to the targets that have not replied.
/// With `deduplicates: false`, a second reply from the same target counts too. The other arguments are the same as for
/// `Call`.
///
/// `until:` is tested after the requests are sent and after each reply. If another thread makes it true, the call ends
/// in a separate step, such as `prepare: end`. The closure `reply: { s, me, target, reply in … }` can also end the
/// call, with `me.exit()`, `me.break()` or `me.continue()`. A timeout is a fault as long as any target's reply can
/// still arrive.
///
/// Each call clears its `into:` local just after it has evaluated its first request. Do not read that local in the
/// request closure, or the request could differ between attempts. With `deduplicates: false`, `into:` still keeps one
/// reply for each target, and each repeated reply counts as another target towards the method's capacity.
@inlinable @inline(__always)
public func CallAll<State, Identity, Locals, Kind, let size: Int, let capacity: Int, Request, Reply>(
  _ name: String, to path: WritableKeyPath<State, Method<ID<Kind, size>, capacity, Request, Reply>>,
  until quorum: Quorum<Identity, Locals> = .all, deduplicates: Bool = true, attempts: Int? = Attempts.notGiven,
  accepting replies: Replies = .toLastAttempt,
  reconnects: Bool = false,
  into local: WritableKeyPath<Locals, Answers<Kind, size, Reply>>? = nil, file: String = #fileID, line: Int = #line,
  request: @escaping (borrowing State, Me<Identity, Locals>) -> Request = { _, _ in noRequest() },
  reply: ((inout State, inout Me<Identity, Locals>, ID<Kind, size>, Reply) -> Void)? = nil,
  timeout: ((inout State, inout Me<Identity, Locals>) -> Void)? = nil
) -> Statement<State, Identity, Locals> {
  CallAll(
    name, to: path, among: { _, _ in .all }, until: quorum, deduplicates: deduplicates, attempts: attempts,
    accepting: replies,
    reconnects: reconnects,
    into: local, file: file, line: line, request: request, reply: reply, timeout: timeout)
}

/// Sends a request to some targets of a method, and waits for enough replies: `among: { s, me in me.members }`.
@inlinable @inline(__always) @_disfavoredOverload
public func CallAll<State, Identity, Locals, Kind, let size: Int, let capacity: Int, Request, Reply>(
  _ name: String, to path: WritableKeyPath<State, Method<ID<Kind, size>, capacity, Request, Reply>>,
  among targets: @escaping (borrowing State, Me<Identity, Locals>) -> ID<Kind, size>.Set,
  until quorum: Quorum<Identity, Locals> = .all, deduplicates: Bool = true, attempts: Int? = Attempts.notGiven,
  accepting replies: Replies = .toLastAttempt,
  reconnects: Bool = false,
  into local: WritableKeyPath<Locals, Answers<Kind, size, Reply>>? = nil, file: String = #fileID, line: Int = #line,
  request: @escaping (borrowing State, Me<Identity, Locals>) -> Request = { _, _ in noRequest() },
  reply: ((inout State, inout Me<Identity, Locals>, ID<Kind, size>, Reply) -> Void)? = nil,
  timeout: ((inout State, inout Me<Identity, Locals>) -> Void)? = nil
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let step = StepTable.allocate()
  let method = endpoint(path)
  let answers = Local<Answers<Kind, size, Reply>>(local)
  let policy = CallPolicy(
    attempts, replies, reconnects: reconnects, hasTimeout: timeout != nil, deduplicates: deduplicates)

  let send = ActionTable("", file, line, .none, nil, .process(Identity.self)) { source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: Identity.count, isEnabled: { s, k in Process.isAt(step, k, in: s) },
      effect: { s, old, k in
        var me = Process(k, in: old, step)
        let port = step.pointee.port
        let asked = targets(old.pointee, me)
        method.send(request(old.pointee, me), to: asked.bits, from: k, step, in: s)
        answers.write(Answers(), in: &me)

        if quorum.isReached(by: 0, of: asked.bits, me) {
          method.end(k, step, in: s)
          return me.go(step.pointee.next, in: s, from: old, step)
        }

        for target in 0..<size where asked.contains(ID(uncheckedOrdinal: target)) {
          method.note(Envelope(false, caller: method.address(k, target), port: port), in: s)
        }
        me.go(Jump(to: step.pointee.other.target), in: s, from: old, step)
      })
  }

  let receive = ActionTable(
    ": reply", file, line, .none, nil, Receipts(repliesOf: method, to: Identity.self),
    instanceCount: { method.of($0).pointee.replies.receiptCount },
    expand: { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: method.of(source).pointee.replies.receiptCount,
        isEnabled: { s, k in method.isAwaited(k, by: Process.self, policy, step, in: s) },
        effect: { s, old, k in
          let message = method.of(s).pointee.replies.receive(k)
          let process = method.caller(message.caller)
          var me = Process(process, in: old, step)

          if deduplicates { method.abandon(process, step, target: message.caller.target.ordinal, in: s) }
          let awaited = Envelope(false, caller: message.caller, port: message.port)
          if deduplicates || method.calls(s).pointee.asked.contains(awaited) {
            method.calls(s).pointee.asked.remove(awaited)
          }
          method.note(Envelope(true, caller: message.caller, port: message.port), in: s)

          if answers.exists {
            var all = answers.read(in: me)
            all.replies[message.caller.target] = message.body
            answers.write(all, in: &me)
          }

          let round = method.round(of: process, message.port, in: s)
          reply?(&s.pointee, &me, message.caller.target, message.body)
          if me.chosenExit != 0 || quorum.isReached(by: round.replies, of: round.asked, me) {
            method.end(process, step, in: s)
            return me.go(step.pointee.next, in: s, from: old, step)
          }
          me.stay(at: Process.line(of: process, in: old, step), in: s, from: old, step)
        })
    })

  var timeOut = ActionTable(": timeout", file, line, .none, .delay, .process(Identity.self)) {
    source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: Identity.count,
      isEnabled: { s, k in policy.isWaiting(at: Process.line(of: k, in: s, step), step) },
      effect: { s, old, k in
        var me = Process(k, in: old, step)
        let port = step.pointee.port
        let retry = policy.retry(after: Process.line(of: k, in: old, step), step)
        if policy.reconnects { method.close(k, port, in: s) }

        if retry < 0 {
          method.end(k, step, in: s)
          timeout?(&s.pointee, &me)
          return me.go(step.pointee.next, in: s, from: old, step)
        }

        if policy.replies == .toLastAttempt { method.abandon(k, step, in: s) }
        let round = method.round(of: k, port, in: old)
        method.send(request(old.pointee, me), to: round.asked & ~round.replied, from: k, step, in: s)
        me.go(Jump(to: retry), in: s, from: old, step)
      })
  }
  timeOut.isTimeout = true
  timeOut.isFaulty = { method.pendingTargets(of: $1, step, in: $0, depth: ServerTable.maxDepth) != 0 }

  var actions = policy.timesOut ? [send, receive, timeOut] : [send, receive]
  if let condition = quorum.condition {
    // Another thread can make the quorum's condition true, so the call needs a step that ends it without a reply.
    actions.append(
      ActionTable(": end", file, line, .none, nil, .process(Identity.self)) { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: Identity.count,
          isEnabled: { s, k in
            policy.isWaiting(at: Process.line(of: k, in: s, step), step) && condition(Process(k, in: s, step))
          },
          effect: { s, old, k in
            method.end(k, step, in: s)
            Process(k, in: old, step).go(step.pointee.next, in: s, from: old, step)
          })
      })
  }

  let call = ProgramStep(
    name, file, line, step, actions,
    call: ProgramStep.Call(service: method.offset, policy, isToAll: true, result: answers.offset),
    onCrash: method.crashOfCaller(Process.self, step), flaw: answers.flaw ?? quorum.flaw(targets: size),
    canProceed: StateTest { method.pendingTargets(of: $1, step, in: $0, depth: $2) != 0 })
  call.awaitsReplies = quorum.size != .count || quorum.number != 0
  call.sortsReplies = answers.exists && size > 1 && MemoryLayout<Reply>.size > 0

  if !deduplicates && answers.exists {
    call.remark = "into: keeps only one reply per target; duplicate replies affect only until: and the reply: closure"
  }
  if !call.awaitsReplies && (reply != nil || answers.exists || policy.timesOut) {
    call.remark = "with .count(0) the call does not wait for replies, so it receives none and never times out"
  }

  call.ignoresOrder = reply == nil && quorum.condition == nil
  call.awaitsAll = quorum.size == .all
  call.add(
    PrivacyProbe { address in
      let frame = ProbeFrame<State, Process>(address)
      let asked = frame.evaluate(targets)
      let body = frame.evaluate(request)
      answers.write(Answers(), in: &frame.me.pointee)
      frame.keep((body, asked, quorum.isReached(by: 0, of: asked.bits, frame.me.pointee)))
      return true
    })
  call.add(
    PrivacyProbe { address in
      guard answers.exists else { return true }
      let frame = ProbeFrame<State, Process>(address)
      let message = frame.value.assumingMemoryBound(to: Envelope<Route<ID<Kind, size>>, Reply>.self).pointee
      var all = answers.read(in: frame.me.pointee)
      all.replies[message.caller.target] = message.body
      answers.write(all, in: &frame.me.pointee)
      return true
    })
  return Statement(.step(call))
}

// A set of targets is represented as a bit mask.
extension Endpoint {
  @inlinable
  func send(
    _ request: Request, to targets: UInt64, from process: Int, _ step: UnsafeMutablePointer<StepTable>,
    in state: UnsafeMutableRawPointer
  ) {
    for target in 0..<Address.count / 64 where targets &>> UInt64(target) & 1 != 0 {
      send(request, along: address(process, target), step, in: state)
    }
  }

  @inlinable
  func note(_ target: Envelope<Address, Bool>, in state: UnsafeMutableRawPointer) {
    if calls(state).pointee.asked.isFull {
      specificationFailure(full: .calls, capacity: capacity)
    }
    calls(state).pointee.asked.insert(target)
  }

  /// The targets that a thread's running call has asked, those that have replied, and the number of replies.
  @inlinable
  func round(of process: Int, _ port: UInt8, in state: UnsafeRawPointer) -> (
    asked: UInt64, replied: UInt64, replies: Int
  ) {
    var round: (asked: UInt64, replied: UInt64, replies: Int) = (0, 0, 0)
    for index in 0..<calls(state).pointee.asked.count {
      let entry = calls(state).pointee.asked.elements[index]
      guard caller(entry.caller) == process && entry.port == port else { continue }
      let bit: UInt64 = 1 &<< UInt64(truncatingIfNeeded: target(entry.caller))
      round.asked |= bit
      round.replied |= entry.body ? bit : 0
      round.replies &+= entry.body ? 1 : 0
    }
    return round
  }
}
