import DistCheckKernel

/// The special values of `attempts:`. The argument was released as `Int?`, so it cannot become an enum.
@usableFromInline
enum Attempts {
  /// One attempt if the call has a `timeout:` closure, and no timeout otherwise.
  @inlinable @inline(__always) static var notGiven: Int? { .min }
  @inlinable @inline(__always) static var withoutTimeout: Int? { nil }
  @inlinable @inline(__always) static var endless: Int? { .max }
}

@frozen @usableFromInline
struct CallPolicy {
  /// The number of program locations at which the call waits. Each counted attempt has its own location.
  @usableFromInline let waits: Int
  @usableFromInline let timesOut: Bool
  @usableFromInline let isEndless: Bool
  @usableFromInline let replies: Replies
  @usableFromInline let reconnects: Bool
  @usableFromInline let hasTimeout: Bool
  @usableFromInline let statesAttempts: Bool
  /// Whether receiving a reply leaves the other replies from the same target in flight.
  @usableFromInline let takesCopies: Bool

  /// - Parameter hasTimeout: Whether the call is known to have a `timeout:` closure.
  @inlinable @inline(__always)
  init(
    _ attempts: Int?, _ replies: Replies, reconnects: Bool = false, hasTimeout: Bool = false, deduplicates: Bool = true
  ) {
    takesCopies = replies == .toAnyCall || !deduplicates
    statesAttempts = attempts != Attempts.notGiven
    timesOut = statesAttempts ? attempts != Attempts.withoutTimeout : hasTimeout
    isEndless = attempts == Attempts.endless
    waits = isEndless || !statesAttempts ? 1 : attempts ?? 1
    self.replies = replies
    self.reconnects = reconnects
    self.hasTimeout = hasTimeout
  }

  @inlinable @inline(__always)
  func isWaiting(at line: UInt8, _ step: UnsafeMutablePointer<StepTable>) -> Bool {
    Int(line) >= step.pointee.other.target && Int(line) < step.pointee.other.target &+ waits
  }

  /// The program location at which the next attempt waits, or -1 after the last attempt.
  @inlinable @inline(__always)
  func retry(after line: UInt8, _ step: UnsafeMutablePointer<StepTable>) -> Int {
    isEndless ? Int(line) : isWaiting(at: line &+ 1, step) ? Int(line) &+ 1 : -1
  }

  var retries: Bool { waits > 1 || isEndless }
  var givesUp: Bool { timesOut && !isEndless }

  var argumentRemarks: [String] {
    [
      (hasTimeout && isEndless, "the timeout: closure never runs, because attempts: .max retries forever"),
      (reconnects && !timesOut, "reconnects: has no effect, because the call never times out; add attempts:"),
      (replies == .toAnyAttempt && !retries, ".toAnyAttempt has no effect, because the call is never retried"),
    ].filter(\.0).map(\.1)
  }
}

extension Endpoint {
  @inlinable @inline(__always)
  func isAwaited<Identity, Locals>(
    _ receipt: Int, by process: Me<Identity, Locals>.Type, _ policy: CallPolicy,
    _ step: UnsafeMutablePointer<StepTable>, in state: UnsafeRawPointer
  ) -> Bool {
    guard let message = of(state).pointee.replies.choice(at: of(state).pointee.replies.receipt(receipt).index) else {
      return false
    }
    // Skip duplicating the reply. Ending the call discards any duplicates, so the resulting state would be the same.
    if !policy.takesCopies && of(state).pointee.replies.isDuplication(receipt) { return false }
    return message.port == step.pointee.port
      && policy.isWaiting(at: process.line(of: caller(message.caller), in: state, step), step)
  }

  @inlinable @inline(__always)
  func call<Identity, Locals>(
    _ name: String, _ policy: CallPolicy, into path: PartialKeyPath<Locals>?, _ file: String, _ line: Int,
    target: @escaping (borrowing State, Me<Identity, Locals>) -> Int,
    request: @escaping (borrowing State, Me<Identity, Locals>) -> Request,
    reply: @escaping (inout State, inout Me<Identity, Locals>, Reply) -> Void,
    timeout: @escaping (inout State, inout Me<Identity, Locals>) -> Void
  ) -> ProgramStep {
    typealias Process = Me<Identity, Locals>
    let step = StepTable.allocate()
    let local = Local<Reply>(path)

    let send = ActionTable("", file, line, .none, nil, .process(Identity.self)) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: Identity.count, isEnabled: { s, k in Process.isAt(step, k, in: s) },
        effect: { s, old, k in
          let me = Process(k, in: old, step)
          let route = address(k, isMethod ? target(old.pointee, me) : 0)
          self.send(request(old.pointee, me), along: route, step, in: s)
          me.go(Jump(to: step.pointee.other.target), in: s, from: old, step)
        })
    }

    let receive = ActionTable(
      ": reply", file, line, .none, nil, Receipts(repliesOf: self, to: Identity.self),
      instanceCount: { of($0).pointee.replies.receiptCount },
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: of(source).pointee.replies.receiptCount,
          isEnabled: { s, k in isAwaited(k, by: Process.self, policy, step, in: s) },
          effect: { s, old, k in
            let message = of(s).pointee.replies.receive(k)
            var me = Process(caller(message.caller), in: old, step)
            if !policy.takesCopies { abandon(me.id.ordinal, step, in: s) }
            if isMethod { local.write(message.body, in: &me) }
            reply(&s.pointee, &me, message.body)
            me.go(step.pointee.next, in: s, from: old, step)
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
          if policy.replies == .toLastAttempt || retry < 0 && policy.replies == .toAnyAttempt {
            abandon(k, step, in: s)
          }
          if isMethod && policy.reconnects { close(k, port, in: s) }

          if retry < 0 {
            if isMethod { local.clear(in: &me) }
            timeout(&s.pointee, &me)
            me.go(step.pointee.next, in: s, from: old, step)
          } else {
            let route = address(k, isMethod ? target(old.pointee, me) : 0)
            self.send(request(old.pointee, me), along: route, step, in: s)
            me.go(Jump(to: retry), in: s, from: old, step)
          }
        })
    }
    timeOut.isTimeout = true
    timeOut.isFaulty = { pendingTargets(of: $1, step, in: $0, depth: ServerTable.maxDepth) != 0 }

    let call = ProgramStep(
      name, file, line, step, policy.timesOut ? [send, receive, timeOut] : [send, receive],
      call: ProgramStep.Call(service: offset, policy, isToAll: false, result: local.offset),
      onCrash: crashOfCaller(Process.self, step),
      flaw: local.flaw, canProceed: StateTest { pendingTargets(of: $1, step, in: $0, depth: $2) != 0 })

    call.add(
      PrivacyProbe { address in
        let frame = ProbeFrame<State, Process>(address)
        frame.keep((frame.evaluate(request), frame.evaluate(target)))
        return true
      })
    call.add(
      PrivacyProbe { address in
        let frame = ProbeFrame<State, Process>(address)
        let body = frame.value.assumingMemoryBound(to: Envelope<Address, Reply>.self).pointee.body
        if isMethod { local.write(body, in: &frame.me.pointee) }
        reply(&frame.state.pointee, &frame.me.pointee, body)
        return true
      })
    call.add(
      PrivacyProbe { address in
        let frame = ProbeFrame<State, Process>(address)
        if isMethod { local.clear(in: &frame.me.pointee) }
        timeout(&frame.state.pointee, &frame.me.pointee)
        return true
      })
    return call
  }
}
