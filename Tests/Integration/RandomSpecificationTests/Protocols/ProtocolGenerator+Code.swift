/// Generates conditions and statements. They never name a specific process, so every protocol is symmetric.
extension ProtocolGenerator {
  var isPacket: Bool { if case .packet = message { true } else { false } }
  var slowest: RandomExpression { extreme(.smallest, in: .state) }
  var fastest: RandomExpression { extreme(.largest, in: .state) }

  private func extreme(_ operation: Operation, in state: Variable) -> RandomExpression {
    .apply(operation, .map(Self.process, Self.stageType), [.read(Place(root: state, path: [.field(0)]))])
  }

  func stage(_ number: Int) -> RandomExpression { .literal(Self.stageType, .number(number)) }

  func stage(of process: RandomExpression) -> Place {
    Place(root: .state, path: [.field(0), .key(Self.process, process)])
  }

  mutating func send(from me: RandomExpression, into medium: Field) -> Statement {
    let body = random.chance(0.3) ? condition(of: me) : .literal(.bool, .bool(random.chance(0.5)))
    if isPacket { return .mutate(.broadcast, medium.place, medium.type, [body, me]) }
    let mutation: Mutation = if case .network = medium.type { .send } else { .insert }
    return .mutate(mutation, medium.place, medium.type, [.construct(message, [body, me])])
  }

  /// A random update of a shared variable by a process.
  mutating func change(by me: RandomExpression) -> Statement {
    let (place, type) = random.pick(variables)
    let isSet = isSet((place, type), for: me)
    let (set, reset): (Statement, Statement) =
      switch type {
      case .optional: (.assign(place, .construct(type, [me])), .assign(place, .literal(type, .none)))
      case .subset: (.mutate(.insert, place, type, [me]), .mutate(.remove, place, type, [me]))
      case .map:
        (
          .assign(place.then(.key(Self.process, me)), .literal(.bool, .bool(true))),
          .assign(place.then(.key(Self.process, me)), .literal(.bool, .bool(false)))
        )
      default: (.mutate(.add(1), place, type, []), .assign(place, .literal(type, .number(0))))
      }
    return .conditional(isSet.negated, [set], random.chance(0.5) ? [reset] : [])
  }

  /// Whether a process holds a lock, has voted or has set its flag, or whether a round is the last one.
  private func isSet(_ field: Field, for me: RandomExpression) -> RandomExpression {
    switch field.type {
    case .optional: .read(field.place).equals(.construct(field.type, [me]))
    case .subset: .apply(.contains, field.type, [.read(field.place), me])
    case .map: .read(field.place.then(.key(Self.process, me)))
    default: .read(field.place).equals(.literal(field.type, .number(2)))
    }
  }

  /// A random condition that a process tests on the messages or a shared variable.
  mutating func condition(of me: RandomExpression) -> RandomExpression {
    var condition = isSet(random.pick(variables), for: me)
    if let medium, onlyLooksUp {
      let wanted = RandomExpression.construct(message, [condition, me])
      condition = .apply(.contains, medium.type, [.read(medium.place), wanted])
    } else if let medium, random.chance(0.6) {
      let element = variable()
      let parts = [0, 1].map {
        RandomExpression.read(Place(root: element, path: [isPacket ? .packet($0) : .field($0)]))
      }
      let isMine = parts[1].equals(me)
      condition = .quantified(
        random.pick([.some, .every, .atLeast(2)]), medium.type, .read(medium.place), element,
        random.pick([isMine, isMine.negated, parts[0].or(isMine)]))
    }
    return random.chance(0.4) ? condition.negated : condition
  }

  /// A random condition on the processes' stages, whose value changes only late in a run.
  mutating func progress() -> RandomExpression {
    let subject = random.pick([slowest, fastest])
    let last = loop.upperBound + specification.actions.count { $0.name == "finish" }
    let stage = stage(random.int(loop.lowerBound...last))
    let condition = random.chance(0.5) ? subject.equals(stage) : subject.isBelow(stage).negated
    return random.chance(0.25) ? condition.negated : condition
  }

  /// A condition on the messages or a shared variable.
  mutating func observation() -> RandomExpression {
    let process = variable()
    return .overAll(random.pick([.some, .every]), Self.process, process, condition(of: .read(Place(root: process))))
  }

  /// A condition on a step.
  mutating func relation() -> RandomExpression {
    if random.chance(0.4) {
      let place = random.pick(variables).place
      return .read(place).equals(.read(Place(root: .after, path: place.path)))
    }
    let operation = random.pick([Operation.smallest, .largest])
    return extreme(operation, in: .after).isBelow(extreme(operation, in: .state)).negated
  }
}

/// Shorthands for building expressions. Their type argument is arbitrary, because the interpreter and
/// renderer ignore it.
extension RandomExpression {
  var negated: Self {
    if case .apply(.not, _, let operands) = self { operands[0] } else { .apply(.not, .bool, [self]) }
  }
  func and(_ other: Self) -> Self { .apply(.and, .bool, [self, other]) }
  func or(_ other: Self) -> Self { .apply(.or, .bool, [self, other]) }
  func equals(_ other: Self) -> Self { .apply(.equal, .bool, [self, other]) }
  func isBelow(_ other: Self) -> Self { .apply(.less, .bool, [self, other]) }
}
