extension Programs.Evaluation {
  /// Evaluates a request's payload. A store request holds a key, a value, a version, an operation and a precondition.
  mutating func request(of call: Programs.Call) -> [Int] {
    guard let operation = call.operation else { return [value(call.request)] }
    let stored = operation.kind == .put || operation.kind == .lease ? value(call.request) % 2 + 1 : 0
    let hasVersion = operation.test == .version || operation.test == .versionOf
    let version = hasVersion ? value(.local(process.locals.count - 1)) : 0
    return [operation.key, stored, version, operation.kind.rawValue, operation.test.rawValue]
  }

  /// Writes a value to a key in the store. Writing 0 deletes the key.
  mutating func write(_ value: Int, to key: Int, isLeased: Bool = false) {
    let old = state.entries[key].withoutLease
    guard value != 0 || old.value != 0 else { return }
    let change = Programs.Change(key: key, value: value, revision: newCounter(), old: old)
    state.entries[key] = change.entry
    state.entries[key].isLeased = isLeased
    if design.features.contains(.staleReads) && design.history == 0 { state.entries[key + 2] = old }
    guard design.history > 0 else { return }
    state.changes.append(change)
    state.compact(keeping: design.history)
  }
}

extension Programs.Change {
  var entry: Programs.Entry { Programs.Entry(value: value, version: value == 0 ? 0 : revision) }
}

extension Programs.Message {
  fileprivate var key: Int { values[0] }
  fileprivate var kind: Programs.Operation.Kind { .init(rawValue: values[3])! }

  fileprivate func succeeds(on entries: [Programs.Entry]) -> Bool {
    switch Programs.Operation.Test(rawValue: values[4])! {
    case .always: true
    case .absent: entries[key].value == 0
    case .value: entries[key].value == 1
    case .version: entries[key].version == values[2]
    case .versionOf: entries[1 - key].version == values[2]
    }
  }
}

extension Programs.State {
  mutating func compact(keeping count: Int) {
    while changes.count > count { compacted = changes.removeFirst().revision }
  }

  /// Detaches a process from the leases that it holds or has requested.
  mutating func orphanLeases(of process: [Int]) {
    holders = holders.filter { !$0.value.starts(with: process) }
    for (index, request) in requests.last!.enumerated() where request.kind == .lease {
      if request.link.starts(with: process) { requests[request.service][index].isOrphan = true }
    }
  }
}

/// Interprets the key-value store. A reply consists of a value, a success flag and a version.
extension Programs.Interpreter {
  func addStore(_ action: Int, _ start: Evaluation) {
    let name = design.actions[action].name
    let service = design.services.count - 1
    let entries = start.state.entries

    for delivery in deliveries(\.requests[service], design.services[service].channel, start) {
      var evaluation = delivery.evaluation
      let request = delivery.message
      let key = request.key
      let succeeds = request.succeeds(on: entries)

      func answer(_ name: String, _ entry: Programs.Entry, _ fault: Programs.Fault?) {
        var next = evaluation.state
        next.reply([entry.value, succeeds ? 1 : 0, entry.version], to: request)
        let agent = agent(ofAction: action, taking: request)
        add(name, texts(ofRequest: request) + delivery.remark, next, fault: fault, agent: agent)
      }

      if succeeds && request.kind != .get {
        evaluation.write(request.values[1], to: key, isLeased: request.kind == .lease)
        let isHeld = design.hasHolders && request.kind == .lease && !request.isOrphan
        evaluation.state.holders[key] = isHeld ? Array(request.link.prefix(3)) : nil
      }
      if !succeeds { goals.insert(.refusedWrite) }
      answer(name, evaluation.state.entries[key], delivery.fault)

      guard request.kind == .get && design.features.contains(.staleReads) && delivery.fault == nil else { continue }
      var past = start.state.changes.filter { $0.key == key }.map(\.old)
      if design.history == 0 && entries[key] != entries[key + 2] { past = [entries[key + 2]] }
      for (depth, entry) in zip(1..., past.reversed()) {
        answer(name + ": stale read" + (depth == 1 ? "" : " \(depth)"), entry, .staleRead)
      }
    }

    for key in 0...1 where entries[key].isLeased && start.state.holders[key] == nil {
      var evaluation = start
      evaluation.write(0, to: key)
      // A late request could count as a renewal only if it came from a `CallAll` to the store,
      // which is never generated.
      let isRenewed = start.state.requests[service].contains {
        $0.number != 0 && $0.key == key && $0.kind == .lease && $0.succeeds(on: entries)
      }
      let isFair = design.actions[action].fairness != .none && !isRenewed
      add(name + ": expiry", ["\(key == 1)"], evaluation.state, agent: isFair ? .expiry(key: key) : nil)
      if design.hasHolders { goals.insert(.deadHolder) }
    }
  }
}
