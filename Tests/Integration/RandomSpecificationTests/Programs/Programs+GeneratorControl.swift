/// Generates the control flow of random programs.
extension Programs.Generator {
  typealias Instruction = Programs.Instruction

  /// The constructs that enclose the code being generated.
  struct Context {
    var mayJump = false
    var isInFirstThread = false
    var isInHandler = false
    var isConcurrent = false
    var hasPerRequestLocal = false
    var isInLoop = false
    /// Whether the code is in a procedure or a Swift `for` loop.
    var isRepeated = false
    /// Whether the code is in a `ForEach`.
    var hasCurrent = false
  }

  mutating func program(size: Int, answering methods: [Int]) -> [Instruction] {
    context = Context(mayJump: true, isInFirstThread: design.roles[role!].routines.isEmpty)
    defer { context = Context() }
    var program = block(size: size - (design.services.isEmpty ? 0 : 1), beginsWithStep: false)
    var steps = methods.map { answer($0) }
    for (index, service) in design.services.enumerated() where random.chance(0.8) {
      if role != 0 && service.kind == .service {
        steps.append(answer(index))
      } else if design.goal == .nestedCall && index > 0 {
        continue
      } else if role == 0 || service.role != role {
        steps += (0..<(service.kind == .store && design.goal != .starvation ? random.int(1...3) : 1)).map { _ in
          call(index)
        }
      }
    }
    if design.goal == .secondElement && role == 0 && context.isInFirstThread { steps.append(forEach(size: 1)) }
    for step in steps { program.insert(step, at: random.int(0...program.count)) }
    if program.flatMap(\.all).allSatisfy({ $0.name == nil || $0.isProcedure }) { program.append(step()) }
    if context.isInFirstThread && role == 0 ? chance(0.25, for: .renewal, .starvation) : random.chance(0.25) {
      program = [Instruction(.loop(nil), [[step()] + program])]
    }
    return completed(program)
  }

  /// Completes a thread's program by choosing its jump targets and naming its actions.
  mutating func completed(_ program: [Instruction]) -> [Instruction] {
    var counts: [String: Int] = [:]
    func entitle(_ block: [Instruction], prefix: String) {
      for statement in block {
        if let name = statement.name.map({ prefix + $0 }), !statement.isProcedure {
          counts[name, default: 0] += 1
          statement.title = counts[name] == 1 ? name : "\(name) \(counts[name]!)"
        }
        for inner in statement.blocks {
          entitle(inner, prefix: statement.isProcedure ? "\(prefix)\(statement.name!)." : prefix)
        }
      }
    }
    entitle(program, prefix: "")
    aimJumps(in: program, around: [])
    return program
  }

  /// Points each `Goto` at a line in its own procedure or an enclosing one. If there is no such line, the `Goto`
  /// becomes a `Return`.
  ///
  /// Jumps never enter a `ForEach` or a Swift `for` loop.
  private mutating func aimJumps(in block: [Instruction], around: [String], hasTargets: Bool = true) {
    func isClosed(_ statement: Instruction) -> Bool {
      switch statement.kind {
      case .procedure, .round, .forEach: true
      default: false
      }
    }
    func own(_ block: [Instruction]) -> [Instruction] {
      block.flatMap { isClosed($0) ? [$0] : [$0] + $0.blocks.flatMap(own) }
    }
    let statements = own(block)
    let firsts = statements.flatMap { if case .either = $0.kind { $0.blocks.map { $0[0] } } else { [Instruction]() } }
    let lines = statements.filter { hasTargets && !firsts.contains($0) }.compactMap(\.name)
    let targets = around + lines.filter { $0.hasPrefix("l") && !$0.hasSuffix("next") }
    var starts: [String?: RandomSource] = [:]
    for statement in statements {
      if case .goto = statement.kind {
        statement.kind = targets.isEmpty ? .jump(.exit) : .goto(random.pick(targets))
      } else if isClosed(statement) {
        // Both uses of a procedure, and both loop iterations, get the same random numbers, and so the same targets.
        random = starts[statement.name] ?? random
        starts[statement.name] = random
        aimJumps(in: statement.blocks[0], around: targets, hasTargets: hasTargets && statement.name != nil)
      }
    }
  }

  private mutating func newName(_ letter: String) -> String {
    nameCount += 1
    names[role!].append("\(letter)\(nameCount)")
    return "\(letter)\(nameCount)"
  }

  mutating func named(_ kind: Instruction.Kind) -> Instruction { Instruction(kind, name: newName("l")) }

  private mutating func answer(_ service: Int) -> Instruction {
    named(.answer(server(of: service, mayBeFaulty: random.chance(0.2))))
  }

  private mutating func step() -> Instruction {
    arguments = 0
    if !callable.isEmpty && random.chance(context.hasCurrent ? 0.5 : 0.2) { return call(random.pick(callable)) }
    for (index, service) in design.services.enumerated() where !context.isInHandler {
      let chance = service.role == role ? 0.1 : service.kind != .service ? 0 : role == 0 ? 0.03 : 0.2
      if random.chance(chance) { return answer(index) }
    }
    for (channel, isPacket) in [(design.network, false), (design.packets, true)] where channel != nil {
      if random.chance(0.2) { return named(.receive(body(arguments: 1), isPacket: isPacket)) }
    }
    if has(.jobs) && random.chance(0.2) { return named(.each(body(arguments: 1))) }
    if random.chance(0.08) {
      return Instruction(.assert(condition()), name: "sure\(role!)\(design.roles[role!].routines.count)")
    }
    if random.chance(0.08) { return named(.wait(condition())) }
    let chooses = random.chance(0.2)
    return named(.line(body(arguments: chooses ? 1 : 0), chooses: chooses))
  }

  mutating func block(size: Int, beginsWithStep: Bool) -> [Instruction] {
    var block = beginsWithStep ? [step()] : []
    var rest = size - block.count
    while rest > 0 {
      let part = random.chance(0.45) ? 0 : random.int(1...rest)
      rest -= max(part, 1)
      let outer = context
      if part == 0 {
        block.append(step())
      } else if (has(.jobs) || has(.peers)) && context.isInFirstThread && !context.hasCurrent && random.chance(0.3) {
        block.append(forEach(size: part))
      } else if !context.isRepeated && random.chance(0.3) {
        block += repeated(size: part)
      } else {
        block.append(compound(size: part))
      }
      context = outer
    }
    return block
  }

  private mutating func forEach(size: Int) -> Instruction {
    let name = newName("l")
    let isFixed = (has(.jobs) || has(.asymmetry)) && random.chance(0.5)
    let outer = context
    defer { context = outer }
    context.isInLoop = true
    context.hasCurrent = true
    let body = [Instruction(.next(isFixed: isFixed), name: name + ": next")] + block(size: size, beginsWithStep: false)
    return Instruction(.forEach, name: name, [[Instruction(.loop(.hasNext), [body])]])
  }

  /// Generates one or two uses of a new procedure, or a Swift `for` loop with two iterations.
  private mutating func repeated(size: Int) -> [Instruction] {
    let name = random.chance(0.6) ? newName("f") : nil
    let count = name == nil || random.chance(0.3) ? 2 : 1
    context.isRepeated = true
    context.isInLoop = name == nil
    let start = self
    let uses = (0..<count).map { _ in
      self = start
      var body = block(size: size, beginsWithStep: name == nil || random.chance(0.5))
      if name == nil && random.chance(0.5) {
        body.insert(Instruction(.branch(localCondition()), [jump(chance: 1)]), at: random.int(0...body.count))
      }
      return Instruction(name == nil ? .round : .procedure, name: name, [body])
    }
    return name == nil ? [Instruction(.unrolled, [uses])] : uses
  }

  mutating func jump() -> Programs.Jump {
    context.isInLoop ? random.weighted([(5, .break), (5, .continue), (2, .exit)]) : .exit
  }

  private mutating func jump(chance: Double) -> [Instruction] {
    guard random.chance(chance) else { return [] }
    return [Instruction(random.chance(context.isInLoop ? 0.15 : 0.5) ? .goto("") : .jump(jump()))]
  }

  private mutating func compound(size: Int, mustBeStep: Bool = false) -> Instruction {
    arguments = 0
    let isNamed = mustBeStep || random.chance(0.5)
    let result: Instruction

    // A branch of `Either` cannot begin with a loop.
    switch mustBeStep ? random.pick([0, 6]) : random.int(0...9) {
    case 0...3:
      result = isNamed ? named(.branch(condition())) : Instruction(.branch(localCondition()))
      let leaving = jump(chance: 0.5)
      let first = block(size: leaving.isEmpty ? (size + 1) / 2 : size / 2, beginsWithStep: false)
      result.blocks = [first + leaving]
      if size > 1 && random.chance(0.6) { result.blocks.append(block(size: size / 2, beginsWithStep: true)) }
    case 4...5:
      result = isNamed ? named(.loop(condition())) : Instruction(.loop(localCondition()))
      context.isInLoop = true
      result.blocks = [block(size: size, beginsWithStep: !isNamed || size == 1)]
    case 6...8:
      result = Instruction(.either)
      let count = random.weighted([(5, 2), (2, 3), (1, 4)])
      for branch in 0..<count {
        let first = size > 1 && random.chance(0.25) ? compound(size: 1, mustBeStep: true) : step()
        let rest = block(size: max(0, size / count - 1), beginsWithStep: false)
        result.blocks.append([first] + rest + jump(chance: branch == 0 ? 0 : 0.4))
      }
    default:
      result = Instruction(.loop(nil))
      let exit = Instruction(.branch(localCondition()))
      exit.blocks = [[Instruction(.jump(.break))]]
      context.isInLoop = true
      result.blocks = [block(size: size, beginsWithStep: true) + [exit]]
    }

    return result
  }
}
