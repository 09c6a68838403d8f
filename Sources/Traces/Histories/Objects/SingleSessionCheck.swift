/// Looks for a result that contradicts the earlier operations of its own process, whatever the other processes did.
///
/// The check lets the updates of other processes happen at any time and any number of times. A result that is still
/// impossible violates sequential consistency. For registers, it also violates PRAM and cache consistency.
///
/// - Complexity: Linear in the size of the history.
struct SingleSessionCheck {
  /// The minimum history length for this check. On shorter histories, the full search is fast and gives a minimal
  /// counterexample.
  static let fewestOperations: Int = 16

  let objects: ObjectHistory

  /// The operations that may have happened, with their indices in the history.
  private var attempts: some Sequence<(offset: Int, element: RecordedHistory.Operation)> {
    objects.operations.enumerated().lazy.filter { $0.element.span.outcome != .failed }
  }

  func violation() -> Violation? {
    guard objects.history.workload == nil else { return nil }
    let core: [Int]? =
      switch objects.type {
      case .register, .casRegister, .kv: unexplainedChange()
      case .set: missingElement()
      case .counter: shrinkingTotal()
      case .queue, .stack: unexpectedElement()
      default: nil
      }
    guard let core, let last = core.last else { return nil }

    let context = core.count > 1 ? " after the earlier operations of its process" : ""
    return Violation(
      core: core,
      summary: "no update by another process explains the result of \(objects.history.label(last))\(context)")
  }

  /// Finds a register that changes between two operations of a process, to a value that no other process writes.
  private func unexplainedChange() -> [Int]? {
    // The only process that writes each value, or -1 if the value can appear at any time.
    var writers: [KeyedValue: Int32] = [:]
    var appendedKeys: Set<Int32> = []
    for (_, operation) in attempts {
      let effect = Effect(operation)
      if effect.kind == .append { appendedKeys.insert(operation.key) }
      guard effect.kind == .write || effect.kind == .compareAndSet else { continue }
      let value = KeyedValue(operation.key, effect.kind == .write ? effect.value : effect.other)
      let process = operation.span.process
      writers[value] = operation.span.outcome == .ok && writers[value] ?? process == process ? process : -1
    }

    var latest: [KeyedValue: (index: Int, value: Int32)] = [:]
    for (index, operation) in attempts where operation.span.outcome == .ok {
      let effect = Effect(operation)
      let process = operation.span.process
      let session = KeyedValue(operation.key, process)
      if effect.kind == .mismatch || effect.kind == .append && objects.history.names[effect.value].isEmpty { continue }

      // If the key is ever appended to, check only reads of the empty string, since appends could explain any other
      // value.
      if effect.kind == .read || effect.kind == .compareAndSet,
        effect.value == Names.none || !appendedKeys.contains(operation.key),
        effect.value != latest[session]?.value ?? Names.none
      {
        let writer = writers[KeyedValue(operation.key, effect.value)]
        if writer == nil, effect.value != Names.none { return [index] }
        if writer ?? process == process { return [latest[session]?.index, index].compactMap { $0 } }
      }
      latest[session] = (index, effect.kind == .compareAndSet ? effect.other : effect.value)
    }
    return nil
  }

  /// Finds a process that fails to see an element that it added earlier, although the element is never removed.
  private func missingElement() -> [Int]? {
    var removed: Set<KeyedValue> = []
    for (_, operation) in attempts {
      if case .remove(let element) = operation.call { removed.insert(KeyedValue(operation.key, element)) }
    }

    var adds: [KeyedValue: [Int32: Int]] = [:]
    for (index, operation) in attempts where operation.span.outcome == .ok {
      let session = KeyedValue(operation.key, operation.span.process)
      switch operation.call {
      case .add(let element) where !removed.contains(KeyedValue(operation.key, element)):
        adds[session, default: [:]][element] = index
      case .contains(let element) where operation.result == 0:
        if let add = adds[session]?[element] { return [add, index] }
      case .read:
        let found = Set(objects.history.elements(operation.result))
        if let add = adds[session]?.filter({ !found.contains($0.key) }).values.min() { return [add, index] }
      default: break
      }
    }
    return nil
  }

  /// Finds a counter read that returns less than the process's previous read plus the process's own increments since
  /// then. The check applies only if no increment is negative.
  private func shrinkingTotal() -> [Int]? {
    let history = objects.history
    for (_, operation) in attempts {
      if case .increment(let amount) = operation.call, amount < 0 { return nil }
    }

    let start = (total: Int128(history.initialCount), causes: [Int]())
    var bounds: [KeyedValue: (total: Int128, causes: [Int])] = [:]
    for (index, operation) in attempts where operation.span.outcome == .ok {
      let session = KeyedValue(operation.key, operation.span.process)
      if case .increment(let amount) = operation.call {
        bounds[session, default: start].total += Int128(amount)
        bounds[session, default: start].causes.append(index)
      } else if let total = Int128(history.names[operation.result]) {
        let bound = bounds.updateValue((total, [index]), forKey: session) ?? start
        if total < bound.total { return bound.causes + [index] }
      }
    }
    return nil
  }

  /// Finds an element that is taken from a queue or a stack, although nobody inserts it.
  private func unexpectedElement() -> [Int]? {
    var inserted: Set<KeyedValue> = []
    for (_, operation) in attempts where Effect(operation).kind == .put {
      inserted.insert(KeyedValue(operation.key, Effect(operation).value))
    }

    for (index, operation) in attempts {
      let effect = Effect(operation)
      if effect.kind == .take, effect.value >= 0, !inserted.contains(KeyedValue(operation.key, effect.value)) {
        return [index]
      }
    }
    return nil
  }
}
