/// A reference implementation of roles, calls, ghosts, counters, views and scenarios, based only on the documentation.
enum Programs {}

extension Programs {
  /// The type of a variable. The interpreter holds each value as a number.
  enum Sort {
    /// These hold 0, 1 or 2. A flag holds 0 or 1. An optional holds 0 for nil, and 3 for a reply of 0.
    case bounded, flag, hue, optional, integer
    /// An integer that only grows. The code reads only its parity, so a view can reduce it to 0 or 1.
    case parity
    /// These hold any natural number. An optional counter holds -1 for nil.
    case counter, optionalCounter

    static let plain: [Sort] = [.bounded, .flag, .hue, .optional, .integer]

    var isCounter: Bool { self == .counter || self == .optionalCounter }

    /// The value that a variable of this type holds after `value` is assigned to it.
    func fit(_ value: Int) -> Int { self == .flag ? value % 2 : value }
  }

  struct Field {
    var name: String
    var sort: Sort
    var initial = 0
  }

  /// The indices of the shared variables.
  enum Shared {
    static let plain = [0, 1]
    static let ghost = 2
    static let time = 3
    static let entries = [4, 5, 6]
    static let counters = [7, 8, 9, 10]
    static let optionalCounter = 10
  }

  /// The indices of the locals that are not among `Role.locals`.
  enum Local {
    /// Only a role's first thread uses `cursor` and `votes`.
    static let cursor = -1
    static let votes = -2
    static let perRequest = -3
    static let cache = -4
    static let all = [cursor, votes, perRequest, cache]
  }

  indirect enum Cell {
    case shared(Int), local(Int), argument(Int)
    case entry(Term)
    /// The cached version of a key, or the cache's revision if `key` is nil.
    case cachedVersion(key: Int?)
  }

  /// A condition on a process that code outside the process can test.
  enum Question {
    case isAt(String), isDone, hasCrashed
    case has(local: Int, value: Int)
  }

  /// An expression whose value is 0, 1 or 2.
  indirect enum Term {
    case constant(Int), cell(Cell), sum(Term, Term)
    /// The number of a role's processes for which the question is true. `usesSets` chooses between
    /// two ways to write it.
    case census(role: Int, Question, usesSets: Bool)
    case ordinal, spread
    /// `current` is the current element of a `ForEach`, and `stored` is the store's value for a key.
    case current, stored(key: Int)
    /// The number of collected replies whose value is less than `below`.
    case votes(below: Int)
    /// How many requests and replies of a service are in flight.
    case traffic(Int)
    /// The cached value of a key, or the number of cached keys if `key` is nil.
    case cached(key: Int?)
  }

  indirect enum Condition {
    case equal(Term, Term), less(Term, Term), older(Cell, Cell)
    case not(Condition), and(Condition, Condition), or(Condition, Condition)
    case owns, always, isSynced
    /// Whether the `ForEach` cursor has any elements left.
    case hasNext
    /// The invariant formed by all `Assert`s with this name.
    case asserted(String)
  }

  indirect enum Effect {
    case assign(Cell, Term)
    /// Updates a variable in place: a number moves to its next value, and a counter becomes the largest.
    case turn(Cell)
    case copy(Cell, from: Cell, isNext: Bool)
    case clearCounter
    case when(Condition, [Effect], [Effect])
    /// Sets the entries of the map in a loop over a range of `Bounded`.
    case fill(end: Term, isClosed: Bool, Int)
    /// Sends a message with the given number of payload values, if the network has room.
    case send(payloads: Int, Term, counter: Cell?)
    /// Sends a packet if the network has room. With `toAll`, it goes to all other clients. Otherwise it goes to the
    /// owner, or to the sender itself if there is no owner.
    case post(Term, toAll: Bool)
    case claim, release, disconnect
    /// Adds a job, or clears the collection of jobs if it is full.
    case push(Term)
    /// Sets the state's `owner` to the current element of the `ForEach`.
    case appoint
    /// These change the store without a call.
    case put(key: Int, Term), compact
    case leave(Jump, returns: Bool)
  }

  enum Jump { case exit, `break`, `continue` }

  /// A guard, if there is one, and an effect.
  struct Body {
    var condition: Condition?
    var effects: [Effect] = []
  }

  enum Accepting: CaseIterable { case toLastAttempt, toAnyAttempt, toAnyCall }

  /// The targets of a call. `owner` means the caller itself while there is no owner.
  enum Targets { case fixed(Int), computed(Term), owner, current, all, others, upTo(Term) }
  enum Quorum { case all, majority, count(Int), condition(Condition) }

  /// A request to the store, without its value and its version.
  struct Operation {
    enum Kind: Int, CaseIterable { case get, put, lease, delete }
    enum Test: Int, CaseIterable { case always, absent, value, version, versionOf }
    var kind: Kind
    var key: Int
    var test: Test
  }

  /// A `Serve`, an `Answer` or a `Handle`.
  struct Server {
    var service: Int
    var body: Body
    /// The value to reply with, or nil for the first step of a multi-step handler.
    var result: Term?
    var isFaulty = false
  }

  struct Call {
    var service: Int
    var attempts: Int?
    var accepting: Accepting
    var request: Term
    var reply: [Effect]
    var timeout: [Effect]
    var targets = Targets.fixed(0)
    /// The replies that a `CallAll` waits for, or nil for a plain `Call`.
    var quorum: Quorum?
    var deduplicates = true
    var reconnects = false
    var into: Int?
    var operation: Operation?

    var givesUp: Bool { attempts != nil && attempts != .max }
  }

  /// One statement of a program. Each use of a procedure has statements of its own.
  final class Instruction: Hashable {
    enum Kind {
      case line(Body, chooses: Bool), each(Body), wait(Condition), assert(Condition), receive(Body, isPacket: Bool)
      case call(Call), answer(Server), reply(Server), watch(event: [Effect], listed: [Effect])
      case branch(Condition), loop(Condition?), either, procedure
      /// The block of a `ForEach` is a loop that begins with `next`. A Swift `for` loop has a `round`
      /// for each iteration.
      case forEach, next(isFixed: Bool), unrolled, round
      case goto(String), jump(Jump)
    }

    var kind: Kind
    let name: String?
    /// The name of the action that runs this statement.
    var title = ""
    var blocks: [[Instruction]]

    init(_ kind: Kind, name: String? = nil, _ blocks: [[Instruction]] = []) {
      self.kind = kind
      self.name = name
      self.blocks = blocks
    }

    var server: Server? { if case .answer(let server) = kind { server } else { nil } }
    var beginsHandler: Bool { server != nil && server?.result == nil }
    var isProcedure: Bool { if case .procedure = kind { true } else { false } }
    var call: Call? { if case .call(let call) = kind { call } else { nil } }
    var all: [Instruction] { [self] + blocks.joined().flatMap(\.all) }

    static func == (a: Instruction, b: Instruction) -> Bool { a === b }
    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
  }

  /// The type of a role's identities. Only clients are interchangeable, can be the state's `owner`, and send packets.
  enum Family: String { case client = "Client", server = "Server", single = "Single" }
  enum Fairness { case none, weak, strong }
  enum Crashes { case never, anywhere, restarting }

  struct Routine {
    /// Single-step handlers form a loop around an `Either`. A multi-step handler is a loop around a
    /// step and a procedure.
    enum Kind { case plain, shortHandlers, longHandler }
    var program: [Instruction]
    var isDaemon = false
    var kind = Kind.plain
    /// The index of this thread among the threads of the same handler.
    var rank = 0
  }

  struct Role {
    var name: String
    var family: Family
    var locals: [Field]
    var routines: [Routine] = []
    var crashes = Crashes.never
    var durable: [Int] = []
    var onCrash: [Effect] = []
    var fairness = Fairness.none
    var mayCrashWhenDone = false
    /// The initial value of the first local variable, as set by `Processes { id in … }`.
    var given: Term?
    var keepsInitialLocals = false
    /// The indices of the services that this role answers.
    var served: Set<Int> = []
    var watches = false

    var statements: [Instruction] { routines.flatMap(\.program).flatMap(\.all) }

    func local(_ index: Int) -> Field {
      index == Local.perRequest ? Field(name: "own", sort: .bounded, initial: 1) : locals[index]
    }
  }

  struct Action {
    enum Kind { case plain, choosing, finding(Term), on(payloads: Int), serve(Server), store }
    var name: String
    var kind: Kind
    var body = Body()
    var fairness = Fairness.none
    var isFairToEachTarget = false
  }

  struct Property {
    enum Claim {
      case always(Condition)
      /// After every step, the first counter is at least as large as the second counter was before the step.
      case step(Cell, Cell)
      case eventually(Condition), leadsTo(Condition, Condition)
    }
    var name: String
    var claim: Claim
  }

  struct Channel {
    var transport: PlainTransport
    var capacity: Int
  }

  /// A state field that receives calls. In a design, only the first can be a `Service`, and only the last a `Store`.
  struct Service {
    enum Kind { case service, method, store }
    var name: String
    var kind: Kind
    var channel: Channel
    var target = Family.single
    /// The role that handles a method.
    var role: Int?
    /// The roles that call this service.
    var callers: Set<Int> = []
    /// Whether requests and replies carry a value. If not, their type is `Void`, and the interpreter sends 0.
    var hasRequest = true
    var hasReply = true

    var path: String { kind == .store ? name + ".api" : name }
  }

  /// The type of the shared collection, which holds up to two numbers.
  enum Jobs: String, CaseIterable { case set = "ValueSet", bag = "Bag", queue = "Queue", log = "Log" }

  enum Fault: String, CaseIterable {
    case crash, loss, duplication, delay, byzantine, compaction, staleRead = "stale-read"
  }

  enum Budget {
    case unlimited, total(Int)
    case kinds([Fault: Int])
  }

  enum Feature: CaseIterable {
    case ghost, view, map, counters, owner, clocks, asymmetry, staleReads
    /// With `jobs`, a `ForEach` iterates over the jobs. With `peers`, it iterates over clients.
    case jobs, peers
  }

  /// A situation that a seed's design must reach. Without a goal, these situations would be rare in small designs.
  enum Goal: String, CaseIterable {
    case mistake, quorum, nestedCall, twoCallingRoles, twoConnections, sharedService, noReadyServer, secondElement
    case refusedWrite, secondReply, twoRequests, deadHolder, renewal, watchEvent, lateRead, starvation
  }

  struct Design {
    var seed: Int
    var goal: Goal?
    var features: Set<Feature> = []
    var clients = 1
    var servers = 1
    var shared: [Field] = []
    var mapKey = Sort.hue
    var drift = 1
    var network: Channel?
    var packets: Channel?
    var services: [Service] = []
    /// The number of past changes that a `WatchedStore` keeps, or 0 for a plain `Store`.
    var history = 0
    /// Whether the store has `expiry: .whenHolderIsDown`.
    var hasHolders = false
    /// Whether each fair `Serve`, and each single-step handler that is not a fault, is fair to each caller.
    var isFairToEachCaller = false
    var jobs = Jobs.set
    var roles: [Role] = []
    var actions: [Action] = []
    var budget = Budget.unlimited
    var properties: [Property] = []

    var hasStore: Bool { services.last?.kind == .store }
    var loopsOverClients: Bool { !features.contains(.jobs) }

    func size(of family: Family) -> Int { family == .client ? clients : family == .server ? servers : 1 }

    /// An identity as it appears in a step's arguments. The identity of a `Single` is omitted.
    func label(_ identity: Int, of family: Family) -> [String] {
      family == .single ? [] : ["\(family == .client ? "c" : "s")\(identity)"]
    }
  }
}
