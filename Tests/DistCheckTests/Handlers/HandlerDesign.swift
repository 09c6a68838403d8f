import DistCheck
import TestSupport

/// A random server and its clients, which `HandlerSpecification` can write in several equivalent forms.
struct HandlerDesign {
  /// The feature that the property tests. The other features are random.
  enum Kind: CaseIterable { case race, connection, crash, duplicate, counter, name }

  enum Form {
    /// The handler applies its effect and replies in one step, does so in two steps, or applies the
    /// effect inside a `Reply`.
    case oneStep, effectThenReply, effectInReply
    /// The handler has several threads, which come from `concurrency:` or from copies of the handler.
    case concurrent, repeated
  }

  /// A condition in the handler's body.
  enum Condition: CaseIterable {
    /// These conditions read a local that other requests write, but small sample values do not reveal the read.
    case mixed, behindRareValue, computed
    /// No other request can change the result of these conditions.
    case none, perRequest, steady

    var isRacy: Bool { [.mixed, .behindRareValue, .computed].contains(self) }
  }

  /// The construct that refers to a handler or its steps by name.
  enum Reference: CaseIterable { case isAt, fairness, formula, scenario, assertion }

  var kind: Kind = .crash
  var reference: Reference = .isAt
  var forms: [Form] = []
  /// The constant that the property compares against.
  var threshold: Int = 1
  var threads: Int = 1
  var clients: Int = 1
  var calls: Int = 1
  var attempts: Int?
  var transport: Transport = .unordered
  var crashes: Crashes = .never
  var condition: Condition = .none
  /// The transport to a database, if the handler writes to one.
  var database: Transport?
  var isFaulty: Bool = false
  var fairness: Fairness = .none
  var checksDeadlock: Bool = false
  var budget: [FaultKind: Int] = [:]

  init() {}

  /// Creates a random design. Consecutive seeds cycle through every kind, and through every reference
  /// and condition of each kind.
  init(seed: Int) {
    var random = SplitMix64(seed: seed)
    let round = seed / Kind.allCases.count
    kind = Kind.allCases[seed % Kind.allCases.count]
    reference = Reference.allCases[round % Reference.allCases.count]
    threshold = random.pick(1, 1, 2, 3)

    if kind == .race || kind == .connection || kind == .name && reference != .isAt {
      chooseThreads(round: round, &random)
    } else {
      chooseSteps(&random)
    }
  }

  private mutating func chooseSteps(_ random: inout SplitMix64) {
    forms = random.pick(
      [.oneStep, .effectThenReply], [.oneStep, .effectThenReply], [.effectInReply, .effectThenReply])
    if kind == .crash && random.chance(0.6) { forms = [random.pick(.oneStep, .effectThenReply), .effectInReply] }

    calls = kind == .duplicate ? 1 : random.pick(1, threshold)
    attempts = kind == .crash ? 1 : random.pick(nil, 1)
    if calls == 1 && attempts != nil && random.chance(0.3) { attempts = 2 }
    crashes = random.pick(.restarting, .restarting, kind == .duplicate ? .restarting : .anywhere)
    budget[.crash] = random.pick(threshold, threshold, threshold - 1)
    checksDeadlock = random.chance(0.1)

    transport = kind == .duplicate ? random.pick(.fifo, .fifo, .fifo, .unordered) : random.pick(.fifo, .unordered)
    if kind == .duplicate || calls == 1 && random.chance(0.2) {
      transport = transport.duplicating
      isFaulty = random.chance(0.25)
      budget[isFaulty ? .byzantine : .duplication] = random.pick(threshold, threshold, 1) + (isFaulty ? 1 : 0)
    } else if random.chance(0.2) {
      transport = transport.losing
      budget[.loss] = 1
    }
    if attempts != nil && random.chance(0.15) { budget[.delay] = 1 }
  }

  private mutating func chooseThreads(round: Int, _ random: inout SplitMix64) {
    forms = [.concurrent, .repeated]
    transport = random.pick(.fifo, .unordered)
    if kind == .connection {
      threads = random.pick(1, 2, 2, 2)
      calls = threshold == 1 ? 2 : random.pick(2, 2, 3)
      database = random.pick(.fifo, .fifo, .fifo, .unordered)
      budget[.delay] = random.pick(0, 1, 1, calls - 1)
    } else {
      threads = random.pick(1, 2, 2, 2, 2, 3)
      clients = 2
    }

    condition = kind == .race ? Condition.allCases[round % Condition.allCases.count] : random.pick(.none, .perRequest)
    if kind == .name && (reference == .fairness || reference == .scenario) { return }

    if calls < 3 && threads < 3 && random.chance(0.2) {
      crashes = random.pick(.anywhere, .restarting)
      budget[.crash] = 1
    }
    fairness = random.pick(.none, .none, .weak, .strong)
    checksDeadlock = random.chance(0.1)
  }
}

extension SplitMix64 {
  fileprivate mutating func pick<Value>(_ values: Value...) -> Value { values.randomElement(using: &self)! }
}
