import DistCheckKernel

/// A server that handles a request in one atomic step. Declare it among the actions. Its closure returns the reply.
///
/// ```swift
/// Serve("swap", \.catalog) { s, writer, base in
///   if s.pointer != base { return false }
///   s.pointer = writer
///   return true
/// }
/// ```
/// With a guard, a request waits until the guard is true. One service can have several `Serve` actions, for example one
/// for each kind of request, or a faulty one next to the regular one. The loss of requests and replies needs no
/// separate action.
///
/// With `fairness: .weak`, the server eventually answers some request. `.weak.each(0)` assumes this for each value of
/// the closure's first argument after the state, and `.weak.eachCaller` for each calling thread.
@inlinable @inline(__always)
public func Serve<State, Caller, let capacity: Int, Request, Reply>(
  _ name: String, _ path: WritableKeyPath<State, Service<Caller, capacity, Request, Reply>>,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Caller, Request) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, Caller, Request) -> Reply
) -> Action<State> {
  endpoint(path).serve(name, fairness, fault, file, line, when: isEnabled) { s, request in
    effect(&s, request.caller, request.body)
  }
}

/// A server that handles a request to a method in one atomic step. The closures receive the target instead of the
/// caller.
@inlinable @inline(__always)
public func Serve<State, Target, let capacity: Int, Request, Reply>(
  _ name: String, _ path: WritableKeyPath<State, Method<Target, capacity, Request, Reply>>,
  fairness: Fairness = .none, fault: FaultKind? = nil, file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Target, Request) -> Bool = { _, _, _ in true },
  then effect: @escaping (inout State, Target, Request) -> Reply
) -> Action<State> {
  endpoint(path).serve(
    name, fairness, fault, file, line, when: { s, route, request in isEnabled(s, route.target, request) },
    then: { s, request in effect(&s, request.caller.target, request.body) })
}

extension Endpoint {
  @inlinable @inline(__always)
  func serve(
    _ name: String, _ fairness: Fairness, _ fault: FaultKind?, _ file: String, _ line: Int,
    when isEnabled: @escaping (borrowing State, Address, Request) -> Bool,
    then effect: @escaping (inout State, Envelope<Address, Request>) -> Reply
  ) -> Action<State> {
    let table = ActionTable(
      name, file, line, fairness, fault, Receipts(requestsOf: self, takenBy: nil),
      instanceCount: { of($0).pointee.requests.receiptCount },
      expand: { source, buffer, first, limit in
        InstanceLoop<State>.explore(
          source, buffer, first, limit, count: of(source).pointee.requests.receiptCount,
          isEnabled: { s, k in
            guard let request = request(k, in: s) else { return false }
            return isEnabled(s.pointee, request.caller, request.body)
          },
          effect: { s, _, k in
            let request = of(s).pointee.requests.receive(k)
            let reply = effect(&s.pointee, request)
            of(s).pointee.reply(reply, to: request)
          })
      })

    let declaration = ServiceDeclaration(self, file, line) { state, _, index in
      let request = of(state).pointee.requests.elements[index]
      return isEnabled(state.assumingMemoryBound(to: State.self).pointee, request.caller, request.body)
    }
    return Action(table: table, declaration: .server(declaration))
  }

  /// Whether a process can take a request that is not the oldest on its connection, because the earlier ones may go to
  /// other processes.
  @inlinable @inline(never)
  func canOvertake(_ index: Int, to process: Int, _ step: UnsafeMutablePointer<StepTable>, in state: UnsafeRawPointer)
    -> Bool
  {
    let role = step.pointee.role.unsafelyUnwrapped.pointee.number
    var earlier = index
    while !of(state).pointee.isDeliverable(at: earlier) {
      earlier &-= 1
      if step.pointee.servers.isOnly(for: process, of: role, earlier, in: state) { return false }
    }
    return true
  }
}

/// A line that waits for a request, and answers it as `Serve` does. Use it if the server has locals, can crash, or is
/// one of several servers.
///
/// ```swift
/// Role(\.replica, crashes: .restarting, daemon: true) {
///   Loop { Answer("get", \.store) { s, me, client, key in me.cache[key] } }
/// }
/// ```
@inlinable @inline(__always)
public func Answer<State, Identity, Locals, Caller, let capacity: Int, Request, Reply>(
  _ name: String, _ path: WritableKeyPath<State, Service<Caller, capacity, Request, Reply>>, fault: FaultKind? = nil,
  file: String = #fileID, line: Int = #line,
  when isEnabled: @escaping (borrowing State, Me<Identity, Locals>, Caller, Request) -> Bool = { _, _, _, _ in true },
  then effect: @escaping (inout State, inout Me<Identity, Locals>, Caller, Request) -> Reply
) -> Statement<State, Identity, Locals> {
  typealias Process = Me<Identity, Locals>
  let step = StepTable.allocate()
  let service = endpoint(path)
  let receipts = Receipts(requestsOf: service, takenBy: Identity.self)

  let action = ActionTable(
    "", file, line, .none, fault, receipts,
    instanceCount: { service.of($0).pointee.requests.receiptCount &* Identity.count },
    expand: { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: service.of(source).pointee.requests.receiptCount &* Identity.count,
        isEnabled: { s, k in
          let index = service.of(s).pointee.requests.receipt(k / Identity.count).index
          guard Process.isAt(step, k % Identity.count, in: s),
            service.of(s).pointee.isDeliverable(at: index)
              || step.pointee.servers.areSeveral && service.of(s).pointee.requests.markedTransport.isFIFO
                && service.canOvertake(index, to: k % Identity.count, step, in: s)
          else { return false }
          let request = service.of(s).pointee.requests.elements[index]
          return isEnabled(s.pointee, Process(k % Identity.count, in: s, step), request.caller, request.body)
        },
        effect: { s, old, k in
          var me = Process(k % Identity.count, in: old, step)
          let request = service.of(s).pointee.requests.receive(k / Identity.count)
          let (index, stays) = service.of(old).pointee.requests.receipt(k / Identity.count)
          if request.endsConnection && !stays && !service.of(old).pointee.isDeliverable(at: index) {
            service.of(s).pointee.requests.elements[index &- 1].endsConnection = true
          }
          let reply = effect(&s.pointee, &me, request.caller, request.body)
          service.of(s).pointee.reply(reply, to: request)
          me.go(step.pointee.next, in: s, from: old, step)
        })
    })

  let declaration = ServiceDeclaration(service, file, line) { state, process, index in
    let request = service.of(state).pointee.requests.elements[index]
    return isEnabled(
      state.assumingMemoryBound(to: State.self).pointee, Process(process, in: state, step), request.caller, request.body
    )
  }

  return Statement(
    .step(
      ProgramStep(
        name, file, line, step, [action], answering: declaration, onCrash: service.crashOfTarget(Process.self, step))))
}

@frozen @usableFromInline
struct ServiceDeclaration {
  @usableFromInline let offset: Int
  /// The action that loses a message. Its instances are the requests, followed by the replies.
  @usableFromInline let loss: ActionTable
  @usableFromInline let condition: StateTest
  @usableFromInline let isMethod: Bool
  @usableFromInline let invariant: (Unmanaged<InertnessTest>) -> (UnsafeRawPointer) -> Bool
  @usableFromInline var store: StoreDeclaration?

  @inlinable
  init<State, let hasTargets: Int, Address, let capacity: Int, Request, Reply>(
    _ service: Endpoint<State, hasTargets, Address, capacity, Request, Reply>, _ file: String, _ line: Int,
    accepts: @escaping (_ state: UnsafeRawPointer, _ process: Int, _ request: Int) -> Bool
  ) {
    offset = service.offset
    isMethod = service.isMethod
    condition = StateTest(accepts)
    invariant = StateRoom<State>.invariant
    store = nil

    loss = ActionTable(
      name: "loss", location: SourceLocation(file: file, line: line), isOptional: true,
      expand: { source, buffer, first, limit in
        let requests = service.of(source).pointee.requests.count
        return InstanceLoop<State>.explore(
          source, buffer, first, limit,
          count: service.of(source).pointee.requests.markedTransport.loses ? service.of(source).pointee.storedCount : 0,
          isEnabled: { s, k in
            k < requests
              ? service.of(s).pointee.isDeliverable(at: k)
              : k < service.of(s).pointee.storedCount && service.of(s).pointee.replies.isDeliverable(at: k &- requests)
          },
          effect: { s, _, k in
            if k < requests {
              service.of(s).pointee.requests.elements.remove(at: k)
            } else {
              service.of(s).pointee.replies.elements.remove(at: k &- requests)
            }
          })
      }, instanceCount: { service.of($0).pointee.storedCount }, arguments: { _, _ in [] }, fault: .loss)
  }
}
