/// A non-transactional history, together with the data type of its objects.
struct ObjectHistory {
  let history: RecordedHistory
  let operations: [RecordedHistory.Operation]
  /// The objects are registers unless an operation shows otherwise.
  let type: RecordedHistory.ObjectType
  /// Whether any operation reads the entire contents of a set. If none does, each element is checked as a separate
  /// object.
  let hasWholeSets: Bool

  /// Whether any update returns information about the state, such as whether an element was already present. Only the
  /// general searches can check these results.
  let hasAnswers: Bool

  /// Whether the objects are plain read/write registers. Most consistency models are defined only for these.
  var hasRegisters: Bool { type == .register && history.workload == nil }

  var keyCount: Int { Int(operations.lazy.map(\.key).max() ?? -1) + 1 }

  /// Returns nil if the history has transactions.
  init?(_ history: RecordedHistory) {
    guard case .operations(let operations) = history.content else { return nil }
    self.history = history
    self.operations = operations
    hasAnswers = operations.contains { $0.answer != Names.none }

    var type = RecordedHistory.ObjectType.register
    search: for operation in operations {
      switch operation.call {
      case .read, .write: continue
      case .compareAndSet: type = .casRegister
      case .append: type = .kv
      case .add, .remove, .contains: type = .set
      case .enqueue, .dequeue: type = .queue
      case .push, .pop: type = .stack
      case .acquire, .release: type = .mutex
      case .increment: type = .counter
      }
      break search
    }
    // Strings that are never appended to are registers, for which there are faster checks.
    let isDeclared = history.type == .versioned || type == .register && [.set, .counter].contains(history.type)
    self.type = isDeclared ? history.type : type
    hasWholeSets = self.type == .set && operations.contains { $0.call == .read && $0.span.outcome == .ok }
  }

  /// Splits the history into parts that can be checked independently. Failed operations are dropped, and so are
  /// operations with an unknown outcome whose effects nobody observed.
  func parts() -> [ObjectPart] {
    let isSplit = type == .set && !hasWholeSets
    var parts: [ObjectPart] = []
    var numbers: [UInt64: Int] = [:]

    var lastKey = UInt64.max
    var last = 0
    for (historyIndex, operation) in operations.enumerated() where operation.span.outcome != .failed {
      let effect = Effect(operation)
      let isKnown = operation.span.outcome == .ok
      if !isKnown && effect.isQuery { continue }
      let key = packed(operation.key, isSplit ? effect.value : 0)
      if key != lastKey || parts.isEmpty {
        lastKey = key
        last = numbers.number(of: key)
        if last == parts.count { parts.append(ObjectPart()) }
      }
      let interval = Interval(
        begin: Int64(operation.span.begin), end: isKnown ? Int64(operation.span.end) : .max, isRequired: isKnown)
      parts[last].append(Int32(historyIndex), effect, interval)
    }
    return parts.map(withoutUnnoticed)
  }

  /// Drops the writes that have an unknown outcome and whose values are never observed.
  func withoutUnnoticed(_ part: ObjectPart) -> ObjectPart {
    guard [.register, .casRegister, .queue, .stack].contains(type), history.object == nil,
      part.intervals.contains(where: { !$0.isRequired })
    else { return part }

    var part = part
    while true {
      var needed: Set<Int32> = []
      for effect in part.effects where effect.kind != .write && effect.kind != .put || effect.answer >= 0 {
        needed.insert(effect.value)
      }
      if hasAnswers {
        // An unobserved write can still explain why a `cas` failed, whatever it wrote. Keep these writes, but give them
        // all the same value.
        for (index, effect) in part.effects.enumerated() where !part.intervals[index].isRequired {
          if effect.kind == .write, !needed.contains(effect.value) { part.effects[index].value = .max }
        }
        return part
      }
      let kept = part.filter { index in
        guard !part.intervals[index].isRequired else { return true }
        let effect = part.effects[index]
        switch effect.kind {
        case .write, .put: return needed.contains(effect.value)
        case .compareAndSet: return needed.contains(effect.other)
        default: return true
        }
      }
      if kept.historyIndices.count == part.historyIndices.count { return part }
      part = kept
    }
  }
}
