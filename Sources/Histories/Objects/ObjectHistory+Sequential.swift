/// Orders that only have to contain the order of each process.
extension ObjectHistory {
  /// Sequential consistency: one order of all operations for all processes. Lamport 1979. NP-complete.
  func sequential(isStopped: () -> Bool) -> SerialAnswer {
    if hasRegisters {
      let accesses = RegisterAccesses(self)
      if accesses.unwritten != nil { return .impossible }
      if accesses.isUnique, accesses.count * accesses.processCount <= CausalOrder.mostNumbers {
        // What follows from the values refutes most histories without a search, and guides it else.
        var order = CausalOrder(accesses, sources: accesses.sources)
        order.addSources(of: 0..<Int32(accesses.count))
        switch order.saturate(Array(0..<Int32(accesses.count)), isTotal: true, isStopped: isStopped) {
        case .cycle: return .impossible
        case .stopped: return .stopped
        case .holds: return serial(accesses, order: order, isStopped: isStopped)
        }
      }
      return serial(accesses, isStopped: isStopped)
    }
    return serial(Array(operations.indices), isStopped: isStopped)
  }

  enum SerialAnswer { case possible, impossible, stopped }

  /// Whether some reads and writes can be ordered so; all if nothing is said.
  func serial(
    _ accesses: RegisterAccesses, _ some: [Int32]? = nil, order: CausalOrder? = nil,
    isRequired: (Int32) -> Bool = { _ in false },
    isStopped: () -> Bool
  ) -> SerialAnswer {
    let effects = accesses.historyIndices.map { Effect(operations[Int($0)]) }
    var numbers: [UInt64: Int32] = [:]
    func number(_ key: Int32, _ value: Int32) -> Int32 {
      let name = UInt64(UInt32(bitPattern: key)) << 32 | UInt64(UInt32(bitPattern: value))
      let number = numbers[name, default: Int32(numbers.count)]
      numbers[name] = number
      return number
    }
    let initial = (0..<Int32(accesses.keyCount)).map { number($0, Names.none) }
    var processes = [[SerialSearch<RegisterObject>.Invocation]](repeating: [], count: accesses.processCount)
    for index in some ?? Array(0..<Int32(accesses.count)) {
      let access = Int(index)
      processes[Int(accesses.processes[access])].append(
        SerialSearch.Invocation(
          operation: index, key: accesses.keys[access], begin: accesses.intervals[access].begin,
          isRequired: accesses.isKnown[access] || isRequired(index),
          value: number(accesses.keys[access], accesses.values[access]), accessIndex: index))
    }
    var search = SerialSearch(
      RegisterObject(effects: effects), effects: effects, processes: processes, keys: accesses.keyCount,
      values: initial,
      order: order)
    return answer(search.run(isStopped: isStopped))
  }

  /// Whether operations can be ordered so, whatever the objects are.
  func serial(
    _ some: [Int], isRequired: ((Int) -> Bool)? = nil, most: Int = .max, isStopped: () -> Bool
  ) -> SerialAnswer {
    var effects: [Effect] = []
    var (processNumbers, keyNumbers) = ([Int32: Int](), [Int32: Int32]())
    var invocations: [[(key: Int32, begin: Int32, isRequired: Bool, operation: Int32)]] = []
    for historyIndex in some {
      let operation = operations[historyIndex]
      let effect = Effect(operation)
      let isCertain = operation.span.outcome == .ok && isRequired?(historyIndex) ?? true
      if operation.span.outcome == .failed || !isCertain && effect.isReadOnly || !isCertain && effect.isQuery {
        continue
      }
      let process = processNumbers[operation.span.process, default: processNumbers.count]
      processNumbers[operation.span.process] = process
      if process == invocations.count { invocations.append([]) }
      let key = keyNumbers[operation.key, default: Int32(keyNumbers.count)]
      keyNumbers[operation.key] = key
      invocations[process].append((key, operation.span.begin, isCertain, Int32(effects.count)))
      effects.append(effect)
    }
    func run<Object: SequentialSpecification>(_ object: Object) -> SerialAnswer {
      let processes = invocations.map {
        $0.map {
          SerialSearch<Object>.Invocation(
            operation: $0.operation, key: $0.key, begin: $0.begin, isRequired: $0.isRequired)
        }
      }
      var search = SerialSearch(object, effects: effects, processes: processes, keys: keyNumbers.count)
      return answer(search.run(most: most, isStopped: isStopped))
    }
    if let object = history.object { return run(UserObject(effects: effects, object)) }
    switch type {
    case .kv: return run(TextObject(effects: effects, names: history.names))
    case .set: return run(SetObject(effects: effects, lists: history.lists))
    case .queue: return run(QueueObject(effects: effects))
    case .stack: return run(StackObject(effects: effects))
    case .mutex: return run(MutexObject(effects: effects))
    case .counter: return run(CounterObject(effects: effects, history))
    default: return run(RegisterObject(effects: effects))
    }
  }

  /// Few operations that have no such order. As for linearizability: on the others one does not insist.
  func sequentialCore(isStopped: () -> Bool) -> Violation {
    if hasRegisters {
      let accesses = RegisterAccesses(self)
      if let read = accesses.unwritten {
        let historyIndex = Int(accesses.historyIndices[Int(read)])
        return Violation(core: [historyIndex], summary: "the read returned what nobody wrote")
      }
      if accesses.isUnique, accesses.count * accesses.processCount <= CausalOrder.mostNumbers {
        var order = CausalOrder(accesses, sources: accesses.sources)
        order.addSources(of: 0..<Int32(accesses.count))
        if case .cycle = order.saturate(Array(0..<Int32(accesses.count)), isTotal: true, isStopped: isStopped) {
          return violation(order)
        }
      }
    }
    let known = operations.indices.filter { operations[$0].span.outcome == .ok }
    let least = LeastCore(of: known, isStopped: isStopped) { some in
      let insisted = Set(some)
      return
        switch serial(
          Array(operations.indices), isRequired: insisted.contains, most: 20_000, isStopped: isStopped)
      {
      case .possible: false
      case .impossible: true
      case .stopped: nil
      }
    }
    return Violation(
      core: least.core,
      summary: "no order that keeps that of each process explains what they returned"
        + (least.isLeast ? "" : "; fewer may be enough, which there was no time to try"))
  }

  private func answer<Object>(_ answer: SerialSearch<Object>.Answer) -> SerialAnswer {
    switch answer {
    case .possible: .possible
    case .impossible: .impossible
    case .stopped: .stopped
    }
  }
}
