/// Access to a `Service` or a `Method` in the state, for the steps that call it and answer it.
///
/// Callers and targets are ordinals here. A service's messages are addressed by their caller, and a method's by a
/// `Route`. `hasTargets` is 1 for a method and 0 for a service, so that the compiler can omit the code for the other
/// case.
@frozen @usableFromInline
struct Endpoint<
  State, let hasTargets: Int, Address: Finite, let capacity: Int, Request, Reply
> {
  @usableFromInline typealias Calls = OpenCalls<Address, capacity, Request, Reply>

  @usableFromInline let offset: Int

  @inlinable @inline(__always)
  init(offset: Int) { self.offset = offset }

  @inlinable @inline(__always)
  var isMethod: Bool { hasTargets == 1 }

  @inlinable @inline(__always)
  func of(_ state: UnsafeRawPointer) -> UnsafeMutablePointer<Service<Address, capacity, Request, Reply>> {
    UnsafeMutableRawPointer(mutating: state + offset).assumingMemoryBound(to: Service.self)
  }

  /// The bookkeeping for calls in progress. A `Method` has it, but a `Service` does not.
  @inlinable @inline(__always)
  func calls(_ state: UnsafeRawPointer) -> UnsafeMutablePointer<Calls> {
    UnsafeMutableRawPointer(mutating: state + offset).assumingMemoryBound(to: Calls.self)
  }

  @inlinable @inline(__always)
  func caller(_ address: Address) -> Int { isMethod ? address.ordinal & 63 : address.ordinal }
  @inlinable @inline(__always)
  func target(_ address: Address) -> Int { isMethod ? address.ordinal &>> 6 : 0 }
  @inlinable @inline(__always)
  func address(_ caller: Int, _ target: Int) -> Address { Address(uncheckedOrdinal: target &* 64 &+ caller) }

  /// The request that an instance of a receiving action would get, or nil if the transport cannot deliver it yet.
  @inlinable @inline(__always)
  func request(_ receipt: Int, in state: UnsafeRawPointer) -> Envelope<Address, Request>? {
    let index = of(state).pointee.requests.receipt(receipt).index
    return of(state).pointee.isDeliverable(at: index) ? of(state).pointee.requests.elements[index] : nil
  }

  /// A request is not sent if its target has crashed permanently, because it would only fill the network.
  @inlinable @inline(__always)
  func send(
    _ request: Request, along route: Address, _ step: UnsafeMutablePointer<StepTable>, in state: UnsafeMutableRawPointer
  ) {
    if isMethod, let down = step.pointee.servers.down, down.pointee.isAtLine(target(route), in: state) { return }
    of(state).pointee.requests.send(Envelope(request, caller: route, port: step.pointee.port))
  }

  /// Marks a thread's requests as late, and drops its replies. This affects one target, or all targets if `only` is -1.
  @inlinable
  func abandon(
    _ process: Int, _ step: UnsafeMutablePointer<StepTable>, target only: Int = -1, in state: UnsafeMutableRawPointer
  ) {
    let port = step.pointee.port
    @inline(__always) func isOver(_ address: Address, _ other: UInt8) -> Bool {
      caller(address) == process && other == port && (!isMethod || only < 0 || target(address) == only)
    }

    of(state).pointee.abandon(where: isOver)
    if let inert = step.pointee.servers.inert, inert.pointee.count > 0 {
      editingBytes(of: State.self, at: state) { InertRequests.drop(inert, in: state) }
    }

    guard isMethod, !calls(state).pointee.handled.isEmpty else { return }
    for index in 0..<calls(state).pointee.handled.count {
      let request = calls(state).pointee.handled.elements[index]
      if isOver(request.caller, request.port) { calls(state).pointee.handled.elements[index].isLate = true }
    }
    calls(state).pointee.handled.elements.sort(droppingCopies: false)
  }

  @inlinable
  func end(_ process: Int, _ step: UnsafeMutablePointer<StepTable>, in state: UnsafeMutableRawPointer) {
    abandon(process, step, in: state)
    guard isMethod, !calls(state).pointee.asked.isEmpty else { return }
    calls(state).pointee.asked.elements.removeAll { caller($0.caller) == process && $0.port == step.pointee.port }
  }

  @inlinable
  func close(_ process: Int, _ port: UInt8, in state: UnsafeMutableRawPointer) {
    of(state).pointee.close { caller($0) == process && $1 == port }
  }

  @inlinable
  func crashOfCaller<Identity, Locals>(_ type: Me<Identity, Locals>.Type, _ step: UnsafeMutablePointer<StepTable>)
    -> Cleanup
  {
    Cleanup { state, me in
      let process = me.assumingMemoryBound(to: Me<Identity, Locals>.self).pointee.id.ordinal
      end(process, step, in: state)
      close(process, step.pointee.port, in: state)
      var thread = (process, step.pointee.port)
      step.pointee.servers.endOfLeases?._withUnsafeGuaranteedRef { $0.run(state, &thread) }
    }
  }

  @inlinable
  func crashOfTarget<Identity, Locals>(_ type: Me<Identity, Locals>.Type, _ step: UnsafeMutablePointer<StepTable>)
    -> Cleanup
  {
    Cleanup { state, me in
      let process = me.assumingMemoryBound(to: Me<Identity, Locals>.self).pointee.id.ordinal
      of(state).pointee.close { address, _ in !isMethod || target(address) == process }
      guard isMethod else { return }
      calls(state).pointee.handled.elements.removeAll { target($0.caller) == process }
      if step.pointee.servers.down != nil { of(state).pointee.requests.removeAll { target($0.caller) == process } }
    }
  }

  /// The bit mask of the targets from which a reply can still reach the step's thread.
  @inlinable
  func pendingTargets(of process: Int, _ step: UnsafeMutablePointer<StepTable>, in state: UnsafeRawPointer, depth: Int)
    -> UInt64
  {
    @inline(__always) func bit<Body>(_ message: Envelope<Address, Body>) -> UInt64 {
      let isOwn = !message.isLate && caller(message.caller) == process && message.port == step.pointee.port
      return isOwn ? 1 &<< UInt64(truncatingIfNeeded: target(message.caller)) : 0
    }

    var targets: UInt64 = 0
    for index in 0..<of(state).pointee.replies.count { targets |= bit(of(state).pointee.replies.elements[index]) }
    if isMethod {
      for index in 0..<calls(state).pointee.handled.count {
        let owed = calls(state).pointee.handled.elements[index]
        if bit(owed) != 0
          && !step.pointee.servers.isStalled(target(owed.caller), thread: Int(owed.body), in: state, depth: depth)
        {
          targets |= bit(owed)
        }
      }
    }

    var oldest = 0
    for index in 0..<of(state).pointee.requests.count {
      if step.pointee.servers.areSeveral || of(state).pointee.isDeliverable(at: index) { oldest = index }
      let request = of(state).pointee.requests.elements[index]
      if bit(request) != 0
        && step.pointee.servers.isReady(isMethod ? target(request.caller) : -1, for: oldest, in: state, depth: depth)
      {
        targets |= bit(request)
      }
    }
    return targets
  }
}

@inlinable @inline(__always)
func endpoint<State, Caller, let capacity: Int, Request, Reply>(
  _ path: KeyPath<State, Service<Caller, capacity, Request, Reply>>
) -> Endpoint<State, 0, Caller, capacity, Request, Reply> { Endpoint(offset: Part(path).offset) }

@inlinable @inline(__always)
func endpoint<State, Target, let capacity: Int, Request, Reply>(
  _ path: KeyPath<State, Method<Target, capacity, Request, Reply>>
) -> Endpoint<State, 1, Route<Target>, capacity, Request, Reply> { Endpoint(offset: Part(path).offset) }
