extension [Programs.Frame] {
  typealias Instruction = Programs.Instruction

  func pushing(_ block: some BidirectionalCollection<Instruction>) -> Self { self + block.reversed().map { .run($0) } }

  /// Returns a continuation that runs one of the statement's blocks, followed by this continuation.
  func entering(_ statement: Instruction, block: Int = 0, from start: Int = 0) -> Self {
    guard block < statement.blocks.count else { return self }
    switch statement.kind {
    case .loop, .procedure, .unrolled, .round:
      return (self + [.end(statement)]).pushing(statement.blocks[block][start...])
    default: return pushing(statement.blocks[block][start...])
    }
  }

  /// The continuation after the condition of an `If` or a loop was evaluated.
  func deciding(_ statement: Instruction, _ outcome: Bool) -> Self {
    entering(statement, block: outcome ? 0 : 1)
  }

  /// The steps that the thread can try next, each paired with the continuation that follows it.
  var offers: [(step: Instruction, rest: Self)] {
    guard case .run(let next) = last else { return [] }
    let rest = Self(dropLast())
    guard case .either = next.kind else { return [(next, rest)] }
    return next.blocks.indices.flatMap { rest.entering(next, block: $0).offers }
  }

  /// The continuation that starts at the named line, or nil if the block has no such line outside its procedures.
  private func seeking(_ name: String, in block: [Instruction]) -> Self? {
    for (index, statement) in block.enumerated() where !statement.isProcedure {
      if statement.name == name { return pushing(block[index...]) }
      for (number, inner) in statement.blocks.enumerated() {
        let after = pushing(block[(index + 1)...]).entering(statement, block: number, from: inner.count)
        if let found = after.seeking(name, in: inner) { return found }
      }
    }
    return nil
  }

  /// Drops frames up to the end of the innermost statement that a jump belongs to, and returns that statement.
  private mutating func unwind(_ jump: Programs.Jump) -> Instruction? {
    while let frame = popLast() {
      guard case .end(let statement) = frame else { continue }
      switch (statement.kind, jump) {
      case (.procedure, .exit), (.loop, .break), (.loop, .continue), (.unrolled, .break), (.round, .continue):
        return statement
      default: break
      }
    }
    return nil
  }

  mutating func take(_ jump: Programs.Jump) {
    if let statement = unwind(jump), jump == .continue { append(.end(statement)) }
  }

  /// Advances past the control flow that needs no step of its own. Stops at a condition for which `holds` returns nil.
  mutating func settle(in program: [Instruction], _ holds: (Programs.Condition) -> Bool?) {
    while let frame = popLast() {
      switch frame {
      case .end(let statement): if case .loop = statement.kind { append(.run(statement)) }
      case .run(let statement):
        switch statement.kind {
        case .branch(let condition), .loop(let condition?):
          guard statement.name == nil, let outcome = holds(condition) else { return append(frame) }
          self = deciding(statement, outcome)
        case .procedure, .loop(nil), .unrolled, .round: self = entering(statement)
        case .jump(let jump): take(jump)
        case .goto(let name): jump(to: name, in: program)
        default: return append(frame)
        }
      }
    }
  }

  /// The statements that control flow can reach from the next statement, through both branches of
  /// each condition. Nil means the end.
  func ahead(in program: [Instruction], passesSteps: Bool) -> Set<Instruction?> {
    var found: Set<Instruction?> = []
    var pending = [self]
    while var stack = pending.popLast() {
      stack.settle(in: program) { _ in nil }
      let next = stack.next
      guard found.insert(next).inserted, let next else { continue }
      stack.removeLast()
      switch next.kind {
      case .branch, .loop:
        if passesSteps || next.name == nil { pending += [stack.deciding(next, true), stack.deciding(next, false)] }
      case .either: pending += next.blocks.indices.map { stack.entering(next, block: $0) }
      default: if passesSteps { pending.append(stack.entering(next)) }
      }
    }
    return found
  }

  var next: Instruction? { if case .run(let statement) = last { statement } else { nil } }

  /// The continuation at each statement in a block.
  func places(in block: [Instruction]) -> [Self] {
    block.enumerated().flatMap { index, statement -> [Self] in
      let inner = statement.blocks.enumerated().flatMap { number, inner in
        pushing(block[(index + 1)...]).entering(statement, block: number, from: inner.count).places(in: inner)
      }
      return [pushing(block[index...])] + inner
    }
  }

  private mutating func jump(to name: String, in program: [Instruction]) {
    while let procedure = unwind(.exit) {
      if let found = (self + [.end(procedure)]).seeking(name, in: procedure.blocks[0]) { return self = found }
    }
    self = seeking(name, in: program)!
  }
}
