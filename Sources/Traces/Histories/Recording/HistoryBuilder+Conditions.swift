import DistCheckLogs

/// Reads the conditions of updates, and the versions that the store returns.
extension HistoryBuilder {
  struct Conditions {
    var versions: Names = Names()
    /// The value that each put or delete expects, by the index of the operation.
    var values: [Int: Int32] = [:]
    var hasRefusalWithoutCondition: Bool = false
  }

  /// The function that decides what an operation's replies and errors mean. For any conditional update, it is `cas`.
  func role(of index: Int, _ function: Function) -> Function {
    guard workload == nil, function != .txn else { return function }
    return operations[index].condition != nil || conditions.values[index] != nil ? .cas : function
  }

  /// Records the condition in an invocation, or in a completion if the invocation had none.
  mutating func takeCondition(_ function: Function, _ index: Int, _ event: Event, _ fields: EventFields)
    throws(LogError)
  {
    let isCreation = fields.f.map { options.isCreation(event.shown($0)) } == true
    guard isCreation || fields.hasCondition(in: event), workload == nil, !function.returnsValue else { return }
    guard [.put, .write, .delete, .cas].contains(function) else {
      throw error(
        "this \(function.name) has a condition, but only put, write, delete and cas can have one; "
          + "describe the operation with --object", event.line)
    }

    if let value = fields.ifValue, conditions.values[index] == nil {
      try narrow(to: [.casRegister, .versioned], "a condition on the value", event.line)
      conditions.values[index] = try number(event, value, operations[index].key)
    }
    guard operations[index].condition == nil else { return }
    if isCreation {
      operations[index].condition = .absent
    } else if let flag = fields.ifAbsent, event.truth(flag) != false {
      guard event.truth(flag) == true || event.isText(flag, "*") else {
        throw error("if-absent must be true or false, not \(event.shown(flag).prefix(60))", event.line)
      }
      operations[index].condition = .absent
    } else if let version = fields.ifVersion {
      if event.kind(version) == .null {
        // A cas always has a condition, so its null cannot mean that it has none.
        operations[index].condition = function == .cas ? .absent : .version(conditions.versions.number(of: "null"))
      } else {
        operations[index].condition =
          event.isText(version, "*") ? .present : .version(conditions.versions.number(of: version, in: event))
      }
    }
    if operations[index].condition != nil, !types.isSubset(of: [.versioned]) {
      try narrow(to: [.versioned], "a condition on the version", event.line)
    }
  }

  mutating func takeVersion(_ index: Int, _ event: Event, _ fields: EventFields) {
    guard let version = fields.version, types.contains(.versioned), !event.isText(version, "") else { return }
    operations[index].version = conditions.versions.number(of: version, in: event)
  }

  /// Reads the reply to a conditional put or delete, which says whether the condition was true.
  mutating func take(conditionalReply reply: Value, _ index: Int, _ event: Event, _ fields: EventFields) {
    guard case .write(let value) = operations[index].call else { return }
    let text = event.shown(reply)
    if value >= 0 && names.text(of: value) == text || fields.version.map(event.shown) == text { return }
    var swap = operations[index]
    swap.call = .compareAndSet(expected: value, new: value)
    answers.read(reply, in: event, to: .cas, swap, at: index, names)
  }

  /// Handles an update that the store refused, although the file does not say what its condition was.
  mutating func takeRefusalWithoutCondition(_ index: Int) {
    operations[index].span.outcome = .failed
    guard !conditions.hasRefusalWithoutCondition else { return }
    conditions.hasRefusalWithoutCondition = true
    remarks.append(
      "The update in line \(line(of: index)) was refused, but has no recorded condition. Such updates count as failed.")
  }

  /// Gives the conditional operations their final form. Call this once all operations are known.
  mutating func settleConditions(_ type: ObjectType) {
    for (index, expected) in conditions.values {
      guard case .write(let new) = operations[index].call else { continue }
      operations[index].call = .compareAndSet(expected: expected, new: new)
    }
    // A cas that keeps the value still changes the version. The condition, which it implies, marks it as an update.
    for (index, operation) in operations.enumerated() where type == .versioned && operation.condition == nil {
      guard case .compareAndSet(let old, let new) = operation.call, old == new, old != Names.none else { continue }
      operations[index].condition = .present
    }

    // Go writes "" for a missing value.
    guard type == .versioned || !conditions.values.isEmpty, options.initial == nil,
      let empty = names.existingNumber(of: ""), !operations.contains(where: { $0.call.writtenValue == empty })
    else { return }
    for index in operations.indices {
      if operations[index].result == empty { operations[index].result = Names.none }
      if case .compareAndSet(empty, let new) = operations[index].call {
        operations[index].call = .compareAndSet(expected: Names.none, new: new)
      }
    }
  }

  /// Decides what the versions of a history mean. The initial value must not have been applied yet.
  func interpretVersions(of history: inout RecordedHistory) throws(LogError) {
    guard history.type == .versioned, case .operations(var operations) = history.content else {
      guard options.versions != VersionOptions() else { return }
      throw LogError("--versions: the history has no condition on a version; pass --type versioned", file: file)
    }

    VersionSpellings(conditions.versions).unify(in: &operations)
    if Self.replaceTombstones(in: &operations, conditions.versions) {
      history.gaps.note(
        "an update was refused whose condition is the version of a deleted key, and such versions are not tracked; "
          + "describe the store with --object")
    }
    history.content = .operations(operations)

    let inference = VersionInference(
      operations, names: conditions.versions, options: options.versions, startsEmpty: options.initial == nil)
    guard let versions = inference.versions() else {
      throw LogError("--versions: some versions are not integers; pass --versions opaque", file: file)
    }
    history.versions = versions
    guard versions.names.count > 0 else { return }
    let meanings = versions.reading.meanings.filter { $0.value != .version }.map { id, meaning in
      " The condition \(versions.names[id].isEmpty ? "\"\"" : versions.names[id]) means "
        + (meaning == .absent ? "that the key is missing." : "any version.")
    }
    let kind =
      switch versions.reading.kind {
      case .counter: "counters"
      case .increasing: "increasing numbers"
      case .opaque: "opaque tokens"
      }
    history.remarks.append("Versions are read as \(kind).\(meanings.sorted().joined()) See --versions.")
  }

  /// Some stores also give a version to a missing key. A condition on such a version becomes "if absent".
  ///
  /// - Returns: Whether such a condition was refused. The key may have been missing even so, with another version.
  private static func replaceTombstones(in operations: inout [RecordedHistory.Operation], _ names: Names) -> Bool {
    var tombstones: Set<KeyedValue> = []
    var live: [KeyedValue] = []
    for operation in operations where operation.version >= 0 && operation.answer != 0 {
      let version = KeyedValue(operation.key, operation.version)
      if !operation.leavesKeyMissing {
        live.append(version)
      } else if Int(names[operation.version]) ?? 1 > 0 {
        tombstones.insert(version)
      }
    }
    guard !tombstones.isEmpty else { return false }
    tombstones.subtract(live)

    var isRefused = false
    for (index, operation) in operations.enumerated() {
      guard case .version(let id) = operation.condition, tombstones.contains(KeyedValue(operation.key, id)) else {
        continue
      }
      operations[index].condition = .absent
      guard operation.answer == 0 else { continue }
      operations[index].span.outcome = .failed
      isRefused = true
    }
    return isRefused
  }
}
