import DistCheck
import TestSupport

/// Describes a small program with remote calls. `CallSpecification` turns the description into actions.
struct CallDesign {
  /// The effect of a closure in the client's program.
  enum Effect: CaseIterable {
    case nothing, local, durable, distant, exit, freshCounter
    case readShared, readLog, writeShared, sometimesShared, compareCounter
  }

  enum Callee: CaseIterable {
    /// `put` is a method that changes its replica, `get` is a read-only method, and `log` is a service.
    case put, get, log
  }

  struct Request {
    var callee: Callee = .put
    /// How many of the two replies a `CallAll` waits for, or nil for a plain `Call`.
    var quorum: Int?
    var collects: Bool = false
    var attempts: Int?
    var accepting: Replies = .toLastAttempt
    var readsShared: Bool = false
    /// For a `CallAll`, `.nothing` means that it has no `reply:` closure.
    var reply: Effect = .local
    var timeout: Effect = .local
  }

  indirect enum Instruction {
    case line(Effect)
    case call(Request)
    case assertion(readsShared: Bool)
    /// Waits until a replica has been written.
    case wait
    case either(Request)
    case conditional(Instruction)
    case forEach(IterationOrder)
    case choice(Effect, Options)
    /// An `Either` whose second branch is a fault.
    case faultyBranch
    case endlessChoice
    /// Sets the client's value to 1 if the clock has reached `delayOfObservations` before the
    /// disturbance (see `hasDisturbance`).
    case readClock
  }

  /// The values from which a line chooses.
  enum Options: CaseIterable {
    case both, range, none
    /// The guard or the collection allows the second value only after the disturbance (see `hasDisturbance`).
    case sharedGuard, sharedCollection
    /// Like `sharedGuard`, but only if the client's value is not 0.
    case sometimesSharedGuard
  }

  enum Server: CaseIterable { case oneStep, guarded, severalSteps, concurrent, nested, answersOnce }

  /// What the properties read, apart from the shared fields and the replicas' values.
  enum Observation: CaseIterable { case local, distant, line, done, crashed, count, hasReply, secondThread }

  enum StepProperty: CaseIterable { case none, increasing, alwaysChanges }

  var program: [Instruction] = []
  var secondThread: [Instruction] = []
  var clients: Int = 1
  var server: Server = .oneStep
  var transport: Transport = .unordered
  var clientCrashes: Crashes = .never
  var serverCrashes: Crashes = .never
  var hasOnCrash: Bool = false
  var budget: FaultBudget?
  var observations: [Observation] = []
  /// The number of clock ticks before properties start to observe the processes. A long delay hides the observations
  /// from random walks.
  var delayOfObservations: Int = 0
  /// Whether the state constraint also makes the observations. Steps that change an observation then cannot be merged.
  var constraintObserves: Bool = false
  var stepProperty: StepProperty = .none
  var hasConstraint: Bool = false
  /// Whether an action changes the shared state once, at any time.
  var hasDisturbance: Bool = false
  var replacesMethod: Bool = false
  var isSymmetric: Bool = false
  var dropsLateRequests: Bool = false
  var covers: Bool = true
}

extension CallDesign {
  init(seed: Int) {
    var dice = Dice(generator: SplitMix64(seed: seed))
    clients = dice.pick(1, 1, 2)
    program = (0..<dice.pick(0, 1, 3 - clients)).map { _ in dice.instruction() }
    program.insert(.call(dice.request()), at: dice.pick(0, program.count))
    if dice.pick(true, true, true, false) {
      program.append(.line(dice.pick(.writeShared, .writeShared, .compareCounter)))
    }
    if clients == 1 && dice.oneIn(5) { secondThread = [dice.instruction()] }

    server = dice.oneIn(2) ? .oneStep : dice.pick(from: Server.allCases)
    transport = dice.pick(.unordered, .unordered, .fifo)
    if dice.oneIn(4) { transport = transport.losing }
    if dice.oneIn(10) { transport = transport.duplicating }
    clientCrashes = dice.pick(.never, .never, .anywhere, .restarting)
    serverCrashes = dice.oneIn(4) ? dice.pick(.anywhere, .restarting) : .never
    hasOnCrash = dice.oneIn(5)
    budget = [.crash: 1, .delay: dice.pick(0, 1, .max), .loss: dice.pick(1, .max), .duplication: 1]
    if dice.oneIn(8) { budget = FaultBudget(limits: [:], others: 2, total: dice.pick(1, 2)) }

    observations = Observation.allCases.filter { _ in dice.oneIn(10) }
    stepProperty = dice.oneIn(5) ? dice.pick(.increasing, .increasing, .alwaysChanges) : .none
    if dice.oneIn(4) { observations.append(dice.pick(.line, .done)) }
    constraintObserves = dice.oneIn(4)
    hasConstraint = dice.oneIn(6)
    hasDisturbance = dice.oneIn(2)
    isSymmetric = clients == 2 && dice.oneIn(2)
    dropsLateRequests = dice.oneIn(2)
    covers = !dice.oneIn(6)
  }

  /// A random design with a choice.
  static func choosing(seed: Int) -> CallDesign {
    var dice = Dice(generator: SplitMix64(seed: ~seed))
    var design = CallDesign(seed: seed)
    let options = dice.oneIn(2) ? .both : dice.pick(from: Options.allCases)
    let choice: Instruction = dice.oneIn(4) ? .either(dice.request()) : .choice(dice.effect(), options)

    // Two clients need a short program without faults, or the plain search has too many states.
    if design.clients == 2 {
      design.program = [.call(Request(callee: dice.pick(.put, .log)))]
      design.budget = [.crash: 0]
    } else if design.program.count > 2 {
      design.program = [.call(dice.request()), .line(.writeShared)]
    }
    design.program.insert(choice, at: dice.pick(0, 1))
    return design
  }

  /// A random design with late reads that cannot be dropped, because they can use up the fault budget.
  static func abandoningReads(seed: Int) -> CallDesign {
    var dice = Dice(generator: SplitMix64(seed: ~seed))
    var design = CallDesign(seed: seed)
    let read = Request(callee: .get, quorum: dice.pick(nil, 0, 1), attempts: 1, reply: dice.pick(.nothing, .local))

    design.program = [.call(read)] + design.program.suffix(dice.pick(1, 1, 2))
    design.clients = design.isSymmetric ? 2 : 1
    design.transport = dice.pick(.unordered.losing, .unordered.losing, .unordered.duplicating, .fifo)
    design.budget = [.crash: 1, .delay: 1, .loss: 1, .duplication: 1]
    design.dropsLateRequests = true
    return design
  }

  private struct Dice {
    var generator: SplitMix64

    mutating func pick<Value>(from values: [Value]) -> Value { values.randomElement(using: &generator)! }
    mutating func pick<Value>(_ values: Value...) -> Value { pick(from: values) }
    mutating func oneIn(_ count: Int) -> Bool { Int.random(in: 0..<count, using: &generator) == 0 }
    mutating func effect() -> Effect { oneIn(2) ? .local : pick(from: Effect.allCases) }

    mutating func request() -> Request {
      var request = Request(
        callee: pick(.put, .put, .get, .log), attempts: pick(nil, nil, 1, 2),
        accepting: oneIn(5) ? .toAnyAttempt : .toLastAttempt, readsShared: oneIn(6), reply: effect(), timeout: effect())
      if request.callee != .log && oneIn(2) {
        request.quorum = pick(0, 1, 1, 1, 2, 2)
        request.collects = oneIn(2)
        if !oneIn(4) { request.reply = .nothing }
      }
      return request
    }

    mutating func instruction() -> Instruction {
      switch pick(from: Array(0..<13)) {
      case 0..<4: .call(request())
      case 4..<8: .line(pick(from: Effect.allCases))
      case 8: .assertion(readsShared: oneIn(2))
      case 9: .wait
      case 10: .either(request())
      case 11: .conditional(instruction())
      default: .forEach(pick(.fixed, .any))
      }
    }
  }
}
