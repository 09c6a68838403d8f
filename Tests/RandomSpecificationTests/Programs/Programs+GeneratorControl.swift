/// Random programs.
extension Programs.Generator {
  typealias Instruction = Programs.Instruction

  /// What a block lies in.
  private struct Context {
    var isInLoop = false
    var isInProcedure = false
    /// What stands before and after the name of a line in the name of its action.
    var prefix = ""
    var suffix = ""
  }

  mutating func program(size: Int) -> [Instruction] {
    var program = block(size: size, Context(), beginsWithStep: false)
    if design.service != nil && random.chance(0.8) {
      let step = role == 0 ? named(.call(call()), Context()) : named(answer(), Context())
      program.insert(step, at: random.int(0...program.count))
    }
    if program.flatMap(\.all).allSatisfy(\.title.isEmpty) { program.append(step(Context())) }
    if random.chance(0.25) {
      let loop = Instruction(.loop(nil))
      loop.blocks = [[step(Context())] + program]
      program = [loop]
    }
    aimJumps(in: program, around: [])
    return program
  }

  /// Gives each `Goto` a line of its own procedure or of one around it. Without such a line it becomes a `Return`.
  private mutating func aimJumps(in block: [Instruction], around: [String]) {
    func own(_ block: [Instruction]) -> [Instruction] {
      block.flatMap { $0.isProcedure ? [$0] : [$0] + $0.blocks.flatMap(own) }
    }
    let statements = own(block)
    let firsts = statements.flatMap { if case .either = $0.kind { $0.blocks.map { $0[0] } } else { [Instruction]() } }
    let targets = around + statements.filter { !$0.isProcedure && !firsts.contains($0) }.compactMap(\.name)
    var starts: [String: RandomSource] = [:]
    for statement in statements {
      if case .goto = statement.kind {
        statement.kind = targets.isEmpty ? .leaveProcedure : .goto(random.pick(targets))
      } else if statement.isProcedure, let name = statement.name {
        // Both uses of a procedure get the same random numbers, and so the same targets.
        random = starts[name] ?? random
        starts[name] = random
        aimJumps(in: statement.blocks[0], around: targets)
      }
    }
  }

  private mutating func newName(_ letter: String) -> String {
    nameCount += 1
    names[role!].append("\(letter)\(nameCount)")
    return "\(letter)\(nameCount)"
  }

  private mutating func named(_ kind: Instruction.Kind, _ context: Context) -> Instruction {
    let name = newName("l")
    let instruction = Instruction(kind, name: name)
    instruction.title = context.prefix + name + context.suffix
    return instruction
  }

  private mutating func call() -> Programs.Call {
    Programs.Call(
      attempts: random.pick([nil, 1, 2, 2, 3, .max]), accepting: random.pick(acceptings), request: term(arguments: 0),
      reply: effects(arguments: 1), timeout: effects(arguments: 0))
  }

  private mutating func answer() -> Instruction.Kind { .answer(body(arguments: 1), term(arguments: 1)) }

  private mutating func step(_ context: Context) -> Instruction {
    arguments = 0
    let mayCall = design.service != nil && design.roles[role!].family == design.roles[0].family
    if mayCall && random.chance(0.25) { return named(.call(call()), context) }
    if design.service != nil && random.chance(role == 0 ? 0.03 : 0.2) { return named(answer(), context) }
    for (channel, isPacket) in [(design.network, false), (design.packets, true)] where channel != nil {
      if random.chance(0.2) { return named(.receive(body(arguments: 1), isPacket: isPacket), context) }
    }
    if random.chance(0.08) { return named(.wait(condition()), context) }
    let chooses = random.chance(0.2)
    return named(.line(body(arguments: chooses ? 1 : 0), chooses: chooses), context)
  }

  private mutating func block(size: Int, _ context: Context, beginsWithStep: Bool) -> [Instruction] {
    var block = beginsWithStep ? [step(context)] : []
    var rest = size - block.count
    while rest > 0 {
      let part = random.chance(0.45) ? 0 : random.int(1...rest)
      rest -= max(part, 1)
      if part > 0 && !context.isInProcedure && random.chance(0.2) {
        block += procedures(size: part)
      } else {
        block.append(part == 0 ? step(context) : compound(size: part, context))
      }
    }
    return block
  }

  /// One use of a new procedure, or two.
  private mutating func procedures(size: Int) -> [Instruction] {
    let name = newName("f")
    let suffixes = random.chance(0.3) ? ["", " 2"] : [""]
    let start = self
    return suffixes.map { suffix in
      self = start
      let procedure = Instruction(.procedure, name: name)
      let context = Context(isInProcedure: true, prefix: name + ".", suffix: suffix)
      procedure.blocks = [block(size: size, context, beginsWithStep: random.chance(0.5))]
      return procedure
    }
  }

  private mutating func jump(_ context: Context, chance: Double) -> [Instruction] {
    guard random.chance(chance) else { return [] }
    let inLoop = context.isInLoop ? 5 : 0
    return [
      Instruction(random.weighted([(inLoop, .leaveLoop), (inLoop, .nextRound), (2, .goto("")), (2, .leaveProcedure)]))
    ]
  }

  private mutating func compound(size: Int, _ context: Context, mustBeStep: Bool = false) -> Instruction {
    arguments = 0
    var inLoop = context
    inLoop.isInLoop = true
    let isNamed = mustBeStep || random.chance(0.5)
    let result: Instruction
    // A branch of `Either` cannot begin with a loop.
    switch mustBeStep ? random.pick([0, 6]) : random.int(0...9) {
    case 0...3:
      result = isNamed ? named(.branch(condition()), context) : Instruction(.branch(localCondition()))
      let leaving = jump(context, chance: 0.5)
      let first = block(size: leaving.isEmpty ? (size + 1) / 2 : size / 2, context, beginsWithStep: false)
      result.blocks = [first + leaving]
      if size > 1 && random.chance(0.6) { result.blocks.append(block(size: size / 2, context, beginsWithStep: true)) }
    case 4...5:
      result = isNamed ? named(.loop(condition()), context) : Instruction(.loop(localCondition()))
      result.blocks = [block(size: size, inLoop, beginsWithStep: !isNamed || size == 1)]
    case 6...8:
      result = Instruction(.either)
      let count = random.weighted([(3, 2), (1, 3)])
      for branch in 0..<count {
        let first = size > 1 && random.chance(0.25) ? compound(size: 1, context, mustBeStep: true) : step(context)
        let rest = block(size: max(0, size / count - 1), context, beginsWithStep: false)
        result.blocks.append([first] + rest + jump(context, chance: branch == 0 ? 0 : 0.4))
      }
    default:
      result = Instruction(.loop(nil))
      let exit = Instruction(.branch(localCondition()))
      exit.blocks = [[Instruction(.leaveLoop)]]
      result.blocks = [block(size: size, inLoop, beginsWithStep: true) + [exit]]
    }
    return result
  }
}
