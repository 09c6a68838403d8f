import DistCheck

/// The specification of a `CallDesign`.
///
/// Unoptimised code copies a state of a known layout before it calls a closure, and a probe counts that
/// copy as a read. The state here has a field of a generic type, so it is passed by address, as in the
/// optimised build that `--reduce` uses.
struct CallSpecification<Opaque: Variables>: Specification {
  typealias Client = ID<Clients, 2>
  typealias Replica = ID<Replicas, 2>
  typealias Body = Statement<State, Client, CallerLocals>

  var design: CallDesign = CallDesign()

  struct State: Variables {
    var client = Client.Processes<CallerLocals>()
    var replica = Replica.Processes<ReplicaLocals>()
    var put = Method<Replica, 6, Int8, Int8>()
    var get = Method<Replica, 6, Int8, Int8>()
    var log = Service<Client, 4, Int8, Int8>()
    var save = Method<Single, 4, Int8, Int8>()
    var shared: Int8 = 0
    var logged: Int8 = 0
    var clock: Int16 = 0
    var token = Counter()
    var isDisturbed = false
    var opaque = Opaque()
  }

  var initial: Initial<State> {
    State(put: Method(design.transport), get: Method(design.transport), log: Service(design.transport))
  }

  var interchangeable: Interchangeable { Client.self }

  static var models: Models { Model("empty", Self()) }

  /// Combines two values in such a way that their order matters.
  private static func fold(_ old: Int8, _ new: Int8) -> Int8 { (2 * old + new + 1) % 7 }

  var actions: Actions<State> {
    Role(\.client, crashes: design.clientCrashes, durable: [\.durable]) {
      if design.hasOnCrash { OnCrash { s, me in s.shared = Self.fold(s.shared, me.value) } }
      Routine("main") { thread(design.program) }
      if !design.secondThread.isEmpty { Routine("second") { thread(design.secondThread) } }
    }
    Role(\.replica, crashes: design.serverCrashes, durable: [\.value], daemon: design.server == .answersOnce) {
      server()
      Handle("get", \.get) { s, me, _ in me.value + Int8(me.id.index) }
    }
    Serve("log", \.log) { s, _, value in
      s.logged = Self.fold(s.logged, value)
      return s.logged
    }
    Serve("save", \.save) { s, _, value in
      s.logged = Self.fold(s.logged, value)
      return s.logged
    }
    Action("disturb") { [isOn = design.hasDisturbance] s in
      isOn && !s.isDisturbed
    } then: { [replacesMethod = design.replacesMethod] s in
      s.isDisturbed = true
      s.shared = Self.fold(s.shared, 3)
      s.token.makeLargest()
      if replacesMethod { s.put = Method() }
    }
    Action("wait") { [delay = design.delayOfObservations] s in
      s.clock < delay
    } then: { s in
      s.clock += 1
    }
  }

  // MARK: Clients

  private static func apply(
    _ effect: CallDesign.Effect, _ input: Int8, _ s: inout State, _ me: inout Me<Client, CallerLocals>
  ) {
    switch effect {
    case .nothing: break
    case .local: me.value = fold(me.value, input)
    case .durable: me.durable = fold(me.durable, input)
    case .distant: me.distant = fold(me.distant, input)
    case .exit: if input % 2 == 1 { me.exit() }
    case .freshCounter: me.token.makeLargest()
    case .readShared: me.value = s.shared
    case .readLog: me.value = 3 * s.logged % 7
    case .writeShared:
      let answers = fold(me.answers[0] ?? -1, me.answers[1] ?? 8)
      s.shared = fold(s.shared, me.value + me.durable + me.distant + answers)
    case .sometimesShared: if input == 1 { s.shared = fold(s.shared, 0) }
    case .compareCounter: s.shared = fold(s.shared, me.token > s.token ? 1 : 0)
    }
  }

  @ProgramBuilder<State, Client, CallerLocals>
  private func thread(_ instructions: [CallDesign.Instruction]) -> Body {
    If({ [count = design.clients] me in me.id.index < count }) {
      for (index, instruction) in instructions.enumerated() { statement(instruction, named: "step \(index)") }
    }
  }

  private func statement(_ instruction: CallDesign.Instruction, named name: String) -> Body {
    switch instruction {
    case .line(let effect): return Line(name) { s, me in Self.apply(effect, 1, &s, &me) }
    case .call(let request): return call(request, named: name)
    case .assertion(let readsShared): return Assert(name) { s, me in readsShared ? s.shared != 4 : me.value != 2 }
    case .wait: return Await(name) { s, me in s.replica[0].value != 0 }
    case .either(let request):
      return Either {
        call(request, named: name)
      } or: {
        statement(.line(.local), named: "instead")
      }
    case .choice(let effect, let options): return choice(effect, from: options, named: name)
    case .faultyBranch:
      return Either {
        statement(.line(.local), named: name)
      } or: {
        Line("fail", fault: .loss) { s, me in me.value = 5 }
      }
    case .endlessChoice: return While({ me in true }) { choice(.nothing, from: .both, named: name) }
    case .readClock:
      return Line(name) { [delay = design.delayOfObservations] s, me in
        me.value = s.clock == delay && !s.isDisturbed ? 1 : 0
      }
    case .conditional(let inner): return If({ me in me.value % 2 == 0 }) { statement(inner, named: name) }
    case .forEach(let order):
      guard design.secondThread.isEmpty else { return statement(.line(.local), named: name) }
      return ForEach(name, { s, me in Replica.Set.all }, as: \.cursor, order: order) {
        Line("visit") { s, me in me.value = Self.fold(me.value, Int8(me.cursor.value.index)) }
      }
    }
  }

  private func choice(_ effect: CallDesign.Effect, from options: CallDesign.Options, named name: String) -> Body {
    typealias Process = Me<Client, CallerLocals>
    let choose: (inout State, inout Process, Int8) -> Void = { s, me, value in Self.apply(effect, value, &s, &me) }

    switch options {
    case .range: return Line(name, for: Int8(1)...2, then: choose)
    case .sharedCollection:
      let elements: (borrowing State, Process) -> [Int8] = { s, me in s.isDisturbed ? [0, 1] : [0] }
      return Line(name, each: elements, then: choose)
    case .both, .none, .sharedGuard, .sometimesSharedGuard:
      return Line(name, for: Bool.self) { s, me, isSecond in
        if options == .none { return false }
        if options == .both || !isSecond { return true }
        if options == .sometimesSharedGuard && me.value == 0 { return true }
        return s.isDisturbed
      } then: { s, me, isSecond in
        Self.apply(effect, isSecond ? 1 : 0, &s, &me)
      }
    }
  }

  private func call(_ call: CallDesign.Request, named name: String) -> Body {
    typealias Process = Me<Client, CallerLocals>
    let method: WritableKeyPath<State, Method<Replica, 6, Int8, Int8>> = call.callee == .put ? \.put : \.get
    let request: (borrowing State, Process) -> Int8 = { s, me in call.readsShared ? s.shared : me.value }
    let reply: (inout State, inout Process, Int8) -> Void = { s, me, value in Self.apply(call.reply, value, &s, &me) }
    let timeout: (inout State, inout Process) -> Void = { s, me in Self.apply(call.timeout, 3, &s, &me) }

    if call.callee == .log {
      return Call(
        name, to: \.log, attempts: call.attempts, accepting: call.accepting, request: request, reply: reply,
        timeout: timeout)
    }
    guard let quorum = call.quorum else {
      return Call(
        name, to: method, at: 0, attempts: call.attempts, accepting: call.accepting, request: request, reply: reply,
        timeout: timeout)
    }

    let each: (inout State, inout Process, Replica, Int8) -> Void = { s, me, _, value in reply(&s, &me, value) }
    let answers: WritableKeyPath<CallerLocals, Replica.Answers<Int8>> = \.answers
    return CallAll(
      name, to: method, until: quorum == 2 ? .all : .count(quorum), attempts: call.attempts, accepting: call.accepting,
      into: call.collects ? answers : nil, request: request, reply: call.reply == .nothing ? nil : each,
      timeout: timeout)
  }

  // MARK: Replicas

  private static func write(_ value: Int8, _ me: inout Me<Replica, ReplicaLocals>) -> Int8 {
    me.value = fold(me.value, value)
    return me.value + Int8(me.id.index)
  }

  private func server() -> Statement<State, Replica, ReplicaLocals> {
    switch design.server {
    case .oneStep, .guarded:
      // The second replica adds the first replica's value, so the result depends on the order of their steps.
      return Handle("put", \.put) { [isGuarded = design.server == .guarded] s, me, value in
        !isGuarded || me.value <= value
      } then: { s, me, value in
        Self.write(value + s.replica[0].value, &me)
      }
    case .answersOnce:
      return Procedure("once") {
        Line("prepare") { s, me in }
        Answer("put", \.put) { s, me, value in Self.write(value, &me) }
      }
    case .severalSteps, .concurrent, .nested:
      return Handle("put", \.put, into: \.argument, concurrency: design.server == .concurrent ? 2 : 1) {
        Line("apply") { s, me in me.argument = Self.write(me.argument, &me) }
        if design.server == .nested {
          Call("forward", to: \.save, attempts: 1, into: \.argument) { s, me in me.argument }
        }
        Reply(to: \.put) { s, me in me.argument }
      }
    }
  }

  // MARK: Properties

  func constraint(_ s: State) -> Bool {
    if design.constraintObserves && observe(s).isEmpty { return false }
    return !design.hasConstraint || s.replica[0].value != 1 || s.replica[1].value != 0
  }

  var properties: Properties<State> {
    if design.stepProperty == .increasing {
      Step("increasing") { old, new in
        new.replica[0].value >= old.replica[0].value && (old.logged, new.logged) != (0, 1)
      }
    }
    if design.stepProperty == .alwaysChanges {
      Step("always changes") { old, new in old.logged == 0 || old.logged != new.logged || old.shared != new.shared }
    }
  }

  /// Returns all the values that the design's properties can read in a state. The result does not depend on the order
  /// of the clients.
  func observe(_ s: State) -> [Int] {
    let values = [s.shared, s.logged, s.replica[0].value, s.replica[1].value].map { Int($0) }
    guard s.clock == design.delayOfObservations else { return values }

    return values
      + design.observations.flatMap { observation in
        [observe(observation, of: 0, s), observe(observation, of: 1, s)].sorted()
      }
  }

  private func observe(_ observation: CallDesign.Observation, of client: Client, _ s: State) -> Int {
    switch observation {
    case .local: Int(s.client[client].value)
    case .distant: Int(s.client[client].distant)
    case .line: s.client[client].isAt("step 0") ? 1 : 0
    case .done: s.client[client].isDone ? 1 : 0
    case .crashed: s.client.crashed.count + 3 * s.replica.crashed.count
    case .count: s.put.count
    case .hasReply: s.log.hasReply(for: client) ? 1 : 0
    case .secondThread: design.server == .concurrent ? s.replica.count(at: "put#2.apply") : 0
    }
  }
}

struct CallerLocals: Variables {
  var value: Int8 = 0
  var durable: Int8 = 0
  var token = Counter()
  var answers = ID<Replicas, 2>.Answers<Int8>()
  var cursor = Cursor<ID<Replicas, 2>.Set>()
  /// Moves `distant` beyond the first 64 bytes, where erasure does not see its reads.
  var filler = ID<Keys, 60>.Map(false)
  var distant: Int8 = 0
}

struct ReplicaLocals: Variables {
  var value: Int8 = 0
  @PerRequest var argument: Int8 = 0
}
