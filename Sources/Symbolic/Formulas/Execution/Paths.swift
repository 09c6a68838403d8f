struct CodePath {
  var block = 0
  /// The path's sort key. For each enclosing loop, it holds the position of the loop header and the iteration number.
  /// The position of the current block comes last. Paths are executed in this order, so all paths to a block arrive
  /// before the block is executed.
  var position: [Int] = [0]
  var condition: PathCondition
  var memory: Memory
  var registers: [SymbolicValue?]

  var iteration: Int { position.count < 3 ? 0 : position[position.count - 2] }
}

/// The unfinished paths through one call of a function.
struct Paths {
  let function: CompiledFunction
  let terms: Terms
  private var waiting: [CodePath] = []
  /// The regions on the stack, which are released when the function returns.
  var frame: [Int] = []
  private var outcome: Executor.Outcome?

  init(
    _ function: CompiledFunction, _ arguments: [SymbolicValue], _ memory: Memory, _ condition: PathCondition,
    _ terms: Terms
  ) {
    self.function = function
    self.terms = terms
    var path = CodePath(
      condition: condition, memory: memory, registers: Array(repeating: nil, count: function.registerCount))
    for (parameter, argument) in zip(function.parameters, arguments) { path.registers[parameter] = argument }
    waiting = [path]
  }

  mutating func next() -> CodePath? {
    let first = waiting.indices.min { waiting[$0].position.lexicographicallyPrecedes(waiting[$1].position) }
    guard let first else { return nil }
    return waiting.remove(at: first)
  }

  /// Queues a path at a block, merging it with any path that is waiting there in the same iteration.
  mutating func add(_ path: CodePath, to target: Int) {
    var path = path
    path.position = position(of: target, after: path)
    path.block = target
    if let known = waiting.firstIndex(where: { $0.block == target && $0.position == path.position }) {
      waiting[known] = joined(waiting[known], path)
    } else {
      waiting.append(path)
    }
  }

  private func position(of target: Int, after path: CodePath) -> [Int] {
    let order = function.order
    var result: [Int] = []
    for (level, head) in order.loops[target].enumerated() {
      let isWithin =
        level < order.loops[path.block].count && order.loops[path.block][level] == head
        && result.elementsEqual(path.position.prefix(result.count))
      let iteration = isWithin ? path.position[2 * level + 1] + (target == head ? 1 : 0) : 0
      result += [order.positions[head], iteration]
    }
    return result + [order.positions[target]]
  }

  /// Returns nil if no path returns.
  mutating func finish() -> Executor.Outcome? {
    for region in frame { outcome?.memory[region] = nil }
    return outcome
  }

  // MARK: Joins

  mutating func end(_ path: CodePath, _ value: SymbolicValue?) {
    guard let first = outcome else {
      outcome = Executor.Outcome(value: value, memory: path.memory, condition: path.condition)
      return
    }
    let (condition, isFirst) = first.condition.joined(path.condition, terms)
    var both = first.value
    if let left = first.value, let right = value { both = terms.choose(isFirst, left, right) }
    outcome = Executor.Outcome(
      value: both, memory: first.memory.joined(path.memory, isFirst: isFirst, terms), condition: condition)
  }

  private func joined(_ first: CodePath, _ second: CodePath) -> CodePath {
    let (condition, isFirst) = first.condition.joined(second.condition, terms)
    var result = first
    result.condition = condition
    result.memory = first.memory.joined(second.memory, isFirst: isFirst, terms)

    for index in result.registers.indices {
      guard let left = first.registers[index], let right = second.registers[index] else {
        // A register that is defined on only one of the paths is never used after this point.
        result.registers[index] = nil
        continue
      }
      if left == right { continue }

      let value = terms.choose(isFirst, left, right)
      result.registers[index] = value
      if case (.scalar(let left), .scalar(let right), .scalar(let both)) = (left, right, value), terms.width(both) >= 16
      {
        // Bound each value under its own path condition, which gives a tighter range for the merged value.
        let facts = first.condition.facts(of: left, terms).union(second.condition.facts(of: right, terms))
        result.condition.ranges.note(both, facts, terms)
      }
    }
    return result
  }
}

extension Terms {
  func choose(_ condition: Term, _ first: SymbolicValue, _ second: SymbolicValue) -> SymbolicValue {
    switch (first, second) {
    case (.scalar(let left), .scalar(let right)) where width(left) == width(right):
      .scalar(choose(condition, left, right))
    case (.aggregate(let left), .aggregate(let right)):
      .aggregate(zip(left, right).map { choose(condition, $0, $1) })
    default: first
    }
  }
}
