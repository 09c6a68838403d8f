/// Generates a random specification that resembles a distributed protocol.
///
/// Identical processes move through stages, sending messages and using shared variables. No step returns to an early
/// stage, so cycles occur only deep in the search. The source is kept short, because compiling it takes most of the
/// time.
struct ProtocolGenerator {
  static var process: Type { .identity(0) }
  static var small: Type { .bounded(0, 2) }
  static var stageType: Type { .bounded(0, 15) }

  typealias Field = (place: Place, type: Type)

  var random: RandomSource
  var specification: RandomSpecification
  /// The stages that a process can repeat. The stage after them means that it has finished.
  let loop: ClosedRange<Int>
  /// Whether messages are never removed, and conditions only test for a specific message. The transition cache can then
  /// track each message separately.
  let onlyLooksUp: Bool
  /// A network, a set or a bag of messages.
  private(set) var medium: Field?
  private(set) var message = Type.structure(1)
  /// The shared variables: locks, sets of votes, round numbers and flags.
  private(set) var variables: [Field] = []
  private var transports = [PlainTransport(raw: 0)]

  /// - Parameter attempt: Later attempts tend to have fewer states.
  init(seed: Int, attempt: Int) {
    // All attempts use the same kind of message container. Otherwise retrying would favour the kinds with few states.
    var shared = RandomSource(seed: seed)
    shared = RandomSource(seed: Int(truncatingIfNeeded: shared.next()))
    random = RandomSource(seed: Int(truncatingIfNeeded: shared.next()) &+ attempt &* 1_000_003)
    specification = RandomSpecification(name: "Protocol\(seed)", ranges: [0...2, 0...15])
    onlyLooksUp = seed % 8 == 0
    let start = random.int(3...max(3, 10 - 2 * attempt))
    loop = start...start + random.int(1...max(1, 3 - attempt))
    let count = attempt < 3 && random.chance(0.3) ? 3 : 2
    specification.declarations.identities = [Identity(count: count, isInterchangeable: true)]
    specification.declarations.structures = [
      Structure(fields: [.map(Self.process, Self.stageType)]),
      Structure(fields: [.bool, Self.process], isMessage: true, link: random.pick([nil, nil, 0, 1])),
    ]
    makeMedium(&shared)
    for _ in 0..<(medium == nil ? random.int(1...2) : 1) {
      let types = [.optional(Self.process), .subset(Self.process), Self.small, .map(Self.process, .bool)]
      variables.append(addField(random.pick(types)))
    }
    makeInitialStates()
    makeActions(isInStep: count > 2 || random.chance(start > 5 ? 0.9 : 0.5))
    makeProperties()
    makeModels()
  }

  mutating func variable() -> Variable {
    defer { specification.variableCount += 1 }
    return Variable(number: specification.variableCount)
  }

  private mutating func addField(_ type: Type) -> Field {
    defer { specification.declarations.structures[0].fields.append(type) }
    return (Place(root: .state, path: [.field(specification.declarations.structures[0].fields.count)]), type)
  }

  private mutating func makeMedium(_ shared: inout RandomSource) {
    // The transition cache splits a list only if its capacity is 9 or more.
    let capacity = shared.pick([8, 9, 9, 12])
    switch shared.int(onlyLooksUp ? 2...4 : 0...9) {
    case 0, 1: return
    case 2: medium = addField(.valueSet(capacity, message))
    case 3: medium = addField(.bag(capacity, message))
    case let kind:
      if shared.chance(0.3) && !onlyLooksUp { message = .packet(Self.process, .bool) }
      medium = addField(.network(capacity, message))
      guard kind > 4 else { return }
      let orders = [0, 4, 8].shuffled(using: &shared).prefix(shared.pick([1, 2, 2, 2, 3]))
      transports = orders.map { PlainTransport(raw: $0 + random.pick([0, 0, 0, 1, 2, 3])) }
    }
  }

  private mutating func makeInitialStates() {
    let declarations = specification.declarations
    func empty(_ type: Type, _ transport: PlainTransport) -> Plain {
      switch type {
      case .network: .tagged(transport.raw, [])
      case .map(let key, _): .list(declarations.values(of: key).map { _ in .number(0) })
      case .bag, .valueSet: .list([])
      default: declarations.values(of: type)[0]
      }
    }
    specification.initial = transports.map { transport in
      InitialState(fields: declarations.structures[0].fields.map { .literal($0, empty($0, transport)) })
    }
    if transports.count == 1, random.chance(0.2), let type = variables.last?.type {
      let value = variable()
      specification.initial[0].loop = (value, type)
      specification.initial[0].fields[declarations.structures[0].fields.count - 1] = .read(Place(root: value))
    }
  }

  // MARK: Actions

  /// - Parameter isInStep: Whether processes wait for each other at the early stages. The search then
  ///   begins with many narrow levels.
  private mutating func makeActions(isInStep: Bool) {
    let parameter = variable()
    let me = RandomExpression.read(Place(root: parameter))
    let choice = RandomAction.Choice.finite([(parameter, Self.process)])
    let own = RandomExpression.read(stage(of: me))
    let back = Statement.assign(stage(of: me), stage(loop.lowerBound))
    let onward = Statement.mutate(.add(1), stage(of: me), Self.stageType, [])
    let isRing = random.chance(0.3)
    let late = loop.lowerBound - 1...loop.upperBound - (isRing ? 0 : 1)

    var guards = [own.isBelow(stage(late.upperBound + 1))]
    if isInStep { guards.append(own.equals(slowest).or(slowest.isBelow(stage(loop.lowerBound)).negated)) }
    if random.chance(0.3) { guards.append(own.equals(stage(random.int(loop))).negated.or(condition(of: me))) }
    var effect: [Statement] = []
    if random.chance(0.6) { effect.append(.conditional(own.equals(stage(random.int(late))), [change(by: me)], [])) }
    if let medium {
      let first = loop.lowerBound - random.pick([0, 1, 1, 1, 2])
      for at in first...first + random.pick([0, 0, 1]) where at <= late.upperBound {
        effect.append(.conditional(own.equals(stage(at)), [send(from: me, into: medium)], []))
        // A process can send forever in the loop, so a state constraint has to limit the number of messages.
        if loop.contains(at) {
          let most = random.int(2...3)
          specification.constraint = .apply(.countIsAtLeast(most + 1), medium.type, [.read(medium.place)]).negated
        }
      }
    }
    let isAtEnd = own.equals(stage(loop.upperBound))
    effect.append(isRing ? .conditional(isAtEnd, [back], [onward]) : onward)
    add("advance", choice, .apply(.and, .bool, guards), effect, fair: 0.95)
    if !isRing {
      add("retry", choice, sometimesNarrowed(isAtEnd, me), [back] + (random.chance(0.4) ? [change(by: me)] : []))
    }
    if random.chance(0.6) {
      let guards = sometimesNarrowed(own.equals(stage(random.int(loop))), me)
      add("finish", choice, guards, [.assign(stage(of: me), stage(loop.upperBound + 1))])
    }
    if random.chance(0.25) {
      for index in specification.actions.indices.prefix(2) {
        specification.actions[index].fairness = specification.actions[0].fairness
        specification.actions[index].fairness.group = 0
      }
    } else if random.chance(0.3) {
      let part = RandomAction.FairPart(parameters: [(parameter, Self.process)], condition: condition(of: me))
      specification.actions[specification.actions.count - 1].fairPart = part
    }
    if specification.constraint == nil && random.chance(0.15) {
      specification.constraint = fastest.equals(stage(loop.upperBound)).and(observation()).negated
    }
    makeDeliveries()
  }

  private mutating func makeDeliveries() {
    guard let (place, type) = medium, case .network = type, !onlyLooksUp else { return }
    if random.chance(0.75) {
      let received = variable()
      let process = RandomExpression.read(Place(root: received, path: [isPacket ? .packet(2) : .field(1)]))
      let isEarly = RandomExpression.read(stage(of: process)).isBelow(stage(random.int(loop)))
      add("receive", .receiving(place, type, received), isEarly.negated, [change(by: process)])
    }
    if transports.contains(where: \.loses) && random.chance(0.5) {
      add("lose", .losing(place, type), .literal(.bool, .bool(true)), [], fair: 0)
    }
  }

  private mutating func sometimesNarrowed(_ guards: RandomExpression, _ me: RandomExpression) -> RandomExpression {
    random.chance(0.4) ? guards.and(condition(of: me)) : guards
  }

  /// - Parameter fair: The probability of a fairness assumption. Without one, a behaviour can stop before any cycle.
  private mutating func add(
    _ name: String, _ choice: RandomAction.Choice, _ guards: RandomExpression, _ effect: [Statement],
    fair: Double = 0.75
  ) {
    let fairness = fairness(probability: fair)
    specification.actions.append(
      RandomAction(name: name, choice: choice, guards: guards, effect: effect, fairness: fairness))
  }

  mutating func fairness(probability: Double) -> RandomFairness {
    guard random.chance(probability) else { return RandomFairness() }
    return RandomFairness(strength: random.pick([.weak, .strong]), isEach: random.chance(0.5))
  }
}
