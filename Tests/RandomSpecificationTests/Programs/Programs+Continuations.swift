extension [Programs.Frame] {
  typealias Instruction = Programs.Instruction

  func pushing(_ block: some BidirectionalCollection<Instruction>) -> Self { self + block.reversed().map { .run($0) } }

  /// The continuation that runs one of the blocks of a statement, and then goes on with this one.
  func entering(_ statement: Instruction, block: Int = 0, from start: Int = 0) -> Self {
    guard block < statement.blocks.count else { return self }
    switch statement.kind {
    case .loop, .procedure: return (self + [.end(statement)]).pushing(statement.blocks[block][start...])
    default: return pushing(statement.blocks[block][start...])
    }
  }

  /// The continuation after the condition of an `If` or a loop was evaluated.
  func deciding(_ statement: Instruction, _ outcome: Bool) -> Self {
    entering(statement, block: outcome ? 0 : 1)
  }

  /// The steps that the thread can try next, each with what follows it.
  var offers: [(step: Instruction, rest: Self)] {
    guard case .run(let next) = last else { return [] }
    let rest = Self(dropLast())
    guard case .either = next.kind else { return [(next, rest)] }
    return next.blocks.indices.flatMap { rest.entering(next, block: $0).offers }
  }

  /// The continuation that begins at a line of a block, if the line lies there and not in a procedure.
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

  /// Drops frames up to the end of the innermost loop or procedure, and returns that statement.
  private mutating func unwind(toProcedure: Bool) -> Instruction? {
    while let frame = popLast() {
      if case .end(let statement) = frame, statement.isProcedure == toProcedure { return statement }
    }
    return nil
  }

  /// Runs the statements that take no step.
  mutating func settle(in program: [Instruction], _ holds: (Programs.Condition?) -> Bool) {
    while let frame = popLast() {
      switch frame {
      case .end(let statement): if !statement.isProcedure { append(.run(statement)) }
      case .run(let statement):
        switch statement.kind {
        case .branch(let condition) where statement.name == nil: self = deciding(statement, holds(condition))
        case .loop(let condition) where statement.name == nil: self = deciding(statement, holds(condition))
        case .procedure: self = entering(statement)
        case .leaveLoop: _ = unwind(toProcedure: false)
        case .nextRound: append(.run(unwind(toProcedure: false)!))
        case .leaveProcedure: _ = unwind(toProcedure: true)
        case .goto(let name): jump(to: name, in: program)
        default: return append(frame)
        }
      }
    }
  }

  private mutating func jump(to name: String, in program: [Instruction]) {
    while let procedure = unwind(toProcedure: true) {
      if let found = (self + [.end(procedure)]).seeking(name, in: procedure.blocks[0]) { return self = found }
    }
    self = seeking(name, in: program)!
  }
}
