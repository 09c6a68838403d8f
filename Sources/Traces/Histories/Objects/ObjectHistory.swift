/// The operations of a history of single objects, with the type of those objects. Every check of objects starts from
/// it.
struct ObjectHistory {
  let history: RecordedHistory
  let operations: [RecordedHistory.Operation]
  /// The type of the objects. They are registers unless an operation shows otherwise.
  let type: RecordedHistory.ObjectType
  /// Whether the history has sets that are read as a whole. Otherwise each element of a set is a separate object.
  let hasWholeSets: Bool

  /// Whether any reply to an update reports what the update found. Only the searches can use such replies.
  let hasAnswers: Bool

  /// Whether the objects are registers that are read and written, for which most models are defined.
  var hasRegisters: Bool { type == .register && history.workload == nil }

  var keyCount: Int { Int(operations.lazy.map(\.key).max() ?? -1) + 1 }

  /// Fails if the history has transactions.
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
    self.type = type == .register && [.set, .counter, .kv].contains(history.type) ? history.type : type
    hasWholeSets = self.type == .set && operations.contains { $0.call == .read && $0.span.outcome == .ok }
  }

  /// Splits the history into independent parts. It drops the operations that say nothing: failed ones, and those with
  /// an unknown outcome that nothing observed.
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

  /// Drops the operations with an unknown outcome that store values which no other operation needs.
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
        // A refused `cas` may depend on such a write, but not on its value. So keep these writes, and give them all the
        // same value.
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
