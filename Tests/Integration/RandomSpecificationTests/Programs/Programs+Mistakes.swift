extension Programs {
  /// Detects two specification errors: replying twice, and writing a local that an unnamed `If` or `While` has tested.
  struct Mistakes {
    /// For each role and thread, the locals that unnamed conditions test on the way to each statement.
    private let tested: [[[Instruction?: Set<Int>]]]
    /// A mistake is possible but not certain if the documentation leaves the case open, for example if the budget
    /// forbids the write.
    private(set) var isPossible = false
    private(set) var isCertain = false

    init(_ design: Design) { tested = design.roles.map { $0.routines.map { Self.tested(in: $0.program) } } }

    private static func tested(in program: [Instruction]) -> [Instruction?: Set<Int>] {
      var tested: [Instruction?: Set<Int>] = [:]
      for stack in [Frame]().places(in: program) where stack.next!.name == nil {
        switch stack.next!.kind {
        case .branch(let test), .loop(let test?):
          for next in stack.ahead(in: program, passesSteps: false) { tested[next, default: []].formUnion(locals(test)) }
        default: break
        }
      }
      return tested
    }

    private static func locals(_ condition: Condition) -> [Int] {
      switch condition {
      case .equal(.cell(.local(let index)), _): [index]
      case .not(let a): locals(a)
      case .or(let a, let b): locals(a) + locals(b)
      default: []
      }
    }

    mutating func note(isCertain: Bool) {
      isPossible = true
      if isCertain { self.isCertain = true }
    }

    mutating func noteWrites(_ evaluation: Evaluation, thread: Int, isTaken: Bool) {
      let before = evaluation.before.processes[evaluation.role][evaluation.identity]
      for (index, other) in before.threads.enumerated() where index != thread && other.attempt == 0 {
        let locals = tested[evaluation.role][index][other.stack.next] ?? []
        if !evaluation.written.isDisjoint(with: locals) {
          note(isCertain: isTaken && other.stack.next?.beginsHandler != true)
        }
      }
    }
  }
}
