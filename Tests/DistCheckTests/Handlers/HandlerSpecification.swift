import DistCheck

/// One form of a `HandlerDesign`. Its actions are built at run time, so no design needs a compilation.
///
/// A multi-step handler can lose a request in a crash before the request has had its effect. A single-step handler
/// cannot. So the properties that compare those forms are violated only by too many effects, never by too few.
struct HandlerSpecification: Specification {
  typealias Client = ID<Clients, 2>
  typealias Body = Statement<State, Single, Server>

  /// The amount that each request adds to `used`. It is much larger than the sample values used to test conditions
  /// before a search.
  static let size: Int = 60

  var design = HandlerDesign()
  var form = HandlerDesign.Form.oneStep

  struct Server: Variables {
    var used = 0
    @PerRequest var value = 0

    var isSecond: Bool { used == 2 * HandlerSpecification.size }
    var isSane: Bool { used < 10_000 }
  }

  struct State: Variables {
    var client = Client.Processes<NoLocals>()
    var server = Single.Processes<Server>()
    var put = Method<Single, 4, Int, Int>()
    var save = Method<Single, 3, Int, Void>()
    var effects = 0
    var replies = 0
    var highestReply = 0
    var warnings = 0
    var stored = 0
    var reorderings = 0
    var token = Counter()
    var fence = Counter()
  }

  var initial: Initial<State> { State(put: Method(design.transport), save: Method(design.database ?? .unordered)) }

  /// The names of the handlers.
  private var handlers: [String] {
    ["put", "second", "third"].prefix(form == .repeated ? design.threads : 1).map(\.self)
  }

  // MARK: Actions

  var actions: Actions<State> {
    Role(\.client, fairness: .weak) {
      If({ me in me.id.index < design.clients }) {
        for number in 1...design.calls {
          Call("ask", to: \.put, attempts: design.attempts) { s, me in
            number * Self.size
          } reply: { s, me, effects in
            if design.kind == .crash { s.replies += 1 }
            if design.kind == .duplicate { s.highestReply = max(s.highestReply, effects) }
          }
        }
      }
    }
    Role(\.server, crashes: design.crashes, fairness: design.fairness) {
      if design.kind == .counter { OnCrash { s, me in s.fence.makeLargest() } }
      for name in handlers { handler(name) }
    }
    if design.database != nil {
      Serve("database", \.save) { s, _, value in
        if value < s.stored { s.reorderings += 1 }
        s.stored = value
      }
    }
  }

  private func apply(_ s: inout State) -> Int {
    s.effects += 1
    if design.kind == .counter { for _ in 0..<design.threshold { s.token.makeLargest() } }
    return s.effects
  }

  private func handler(_ name: String) -> Body {
    let fault: FaultKind? = design.isFaulty ? .byzantine : nil
    switch form {
    case .oneStep:
      return Handle(name, \.put, fault: fault) { s, me, _ in apply(&s) }
    case .effectThenReply:
      return Handle(name, \.put, fault: fault) {
        Line("apply") { s, me in _ = apply(&s) }
        Reply(to: \.put) { s, me in s.effects }
      }
    case .effectInReply:
      return Handle(name, \.put, fault: fault) { Reply(to: \.put) { s, me in apply(&s) } }
    case .concurrent, .repeated:
      return Handle(name, \.put, into: \.value, concurrency: form == .concurrent ? design.threads : 1) { body() }
    }
  }

  @ProgramBuilder<State, Single, Server> private func body() -> Body {
    if design.kind != .connection { Line("add") { s, me in me.used += Self.size } }
    if design.condition != .none { branch() }
    if design.kind == .name && design.reference == .assertion {
      Assert("few requests") { s, me in me.used <= design.threshold * Self.size }
    }
    if design.database != nil { Call("write", to: \.save, attempts: 1) { s, me in me.value } }
    Reply(to: \.put) { s, me in 0 }
  }

  /// Builds the handler's `If`. A named condition is a separate step, so the named form explores every
  /// outcome of a race.
  private func branch() -> Body {
    let warn: () -> Body = { Line("warn") { s, me in s.warnings += 1 } }
    if design.kind == .race && form == .repeated { return If("test", { s, me in holds(me) }, then: warn) }
    return If({ me in holds(me) }, then: warn)
  }

  private func crossesLimit(_ used: Int, by size: Int) -> Bool { used >= 100 && used - size < 100 }

  private func holds(_ me: Me<Single, Server>) -> Bool {
    switch design.condition {
    case .mixed: crossesLimit(me.used, by: me.value)
    case .behindRareValue: me.value == Self.size && me.used == 2 * Self.size
    case .computed: me.isSecond
    case .none, .perRequest: me.value == Self.size
    case .steady: me.isSane
    }
  }

  // MARK: Properties

  var properties: Properties<State> {
    if design.kind != .name || design.reference == .isAt {
      Always("safe") { s in isSafe(s) }
    } else if design.reference == .fairness {
      Eventually("all are answered") { s in s.client.done == .all }
    } else if design.reference == .formula {
      Temporal("somebody can add", always(now { (s: borrowing State) in s.server.process.isAt("add") } ==> canAdd))
    }
    if design.kind == .counter { Step("the fence never falls") { before, after in before.fence <= after.fence } }
  }

  private var canAdd: Formula<State> {
    handlers.dropFirst().reduce(enabled("put.add")) { $0 || enabled("\($1).add") }
  }

  private func isSafe(_ s: State) -> Bool {
    switch design.kind {
    case .race: s.warnings <= (design.condition.isRacy ? 1 : design.threshold)
    case .connection: s.reorderings < design.threshold
    case .crash: s.client.done != .all || s.effects - s.replies < design.threshold
    case .duplicate: s.highestReply <= design.threshold
    case .counter where design.crashes == .anywhere: !s.server.process.hasCrashed || s.token < s.fence
    case .counter: s.fence == Counter() || s.token < s.fence || s.effects < design.threshold && s.token != s.fence
    case .name: s.server.process.isAt("put") || s.effects < design.threshold
    }
  }

  // MARK: Model

  var model: Model {
    var model = Model("\(form)", self)
    if design.kind == .name && design.reference == .scenario { model = scenario }
    if design.kind == .name && design.reference == .fairness {
      // With the highest threshold, the reply step gets no fairness, so the handler may never reply.
      let steps =
        ["", ".add"] + (design.condition == .none ? [] : [".warn"]) + (design.threshold < 3 ? [".reply"] : [])
      for handler in handlers {
        for step in steps { model = model.fairness(.weak, of: handler + step) }
      }
    }

    model = model.faults(FaultBudget(limits: design.budget, others: 0, total: .max))
    return design.checksDeadlock ? model : model.mayStopAnywhere()
  }

  /// A scenario in which two requests overlap, which is possible only with two threads.
  private var scenario: Model {
    let second = handlers[min(1, handlers.count - 1)]
    return Scenario("\(form)", self) {
      "ask(c0)"
      "ask(c1)"
      "put"
      second
      "\(second).add"
      "put.add"
    }
  }
}
