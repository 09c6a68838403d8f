import DistCheckLogs

extension HistoryBuilder {
  typealias Access = RecordedHistory.Access

  /// The invocation may omit the reads and writes, in which case the completion lists them.
  mutating func beginTransaction(_ span: RecordedHistory.Span, _ event: Event, _ fields: EventFields) throws(LogError) {
    let (store, steps) = storeAndSteps(event, fields)
    if let store { stores[transactions.count] = store }
    transactions.append(RecordedHistory.Transaction(span: span, accesses: try appendAccesses(event, steps, in: store)))
  }

  mutating func endTransaction(_ index: Int, _ event: Event, _ fields: EventFields) throws(LogError) {
    let (named, steps) = storeAndSteps(event, fields)
    let store = stores.removeValue(forKey: index) ?? named
    if transactions[index].accesses.isEmpty, steps.map(event.kind) == .array {
      transactions[index].accesses = try appendAccesses(event, steps, in: store)
    }
    guard transactions[index].span.outcome == .ok else { return }
    guard let value = steps, event.kind(value) == .array else {
      throw error(
        "the transaction has no value; \(options.advice(on: .value))", event.line)
    }
    guard named ?? store == store else {
      throw error("the transaction completes with a different key than it was invoked with", event.line)
    }

    var slots = transactions[index].accesses.makeIterator()
    let changed = "the transaction completes with different reads and writes than it was invoked with"
    for part in event.elements(value) {
      guard let (kind, key, value) = event.access(part) else { throw noAccess(part, event) }
      guard let slot = slots.next().map(Int.init), accesses[slot].kind == kind,
        accesses[slot].key == number(ofKey: key, event, in: store)
      else { throw error(changed, event.line) }
      if kind == .read { accesses[slot].value = try result(event, value, accesses[slot].key) }
      if kind != .read, let value,
        event.kind(value) == .integer || !["nil", "ok", "true"].contains(event.shown(value).lowercased()),
        try number(event, value, accesses[slot].key) != accesses[slot].value
      {
        answers.noteUnrecognisedReply(part, in: event, to: .txn)
      }
    }
    guard slots.next() == nil else { throw error(changed, event.line) }
  }

  /// Splits an event into the key of its transaction, if it has one, and its steps. As in `jepsen.independent`, each such
  /// key is a separate store. The field `key` does not name a store, because it can also be a routing key or an id.
  private mutating func storeAndSteps(_ event: Event, _ fields: EventFields) -> (store: String?, steps: Value?) {
    if fields.key != nil { hasUnusedKey = true }
    guard arePairs == true, !event.isTransaction(fields.value), let (key, steps) = fields.value.flatMap(event.pair)
    else {
      return (nil, fields.value)
    }
    return (event.shown(key), steps)
  }

  private mutating func number(ofKey key: Value, _ event: Event, in store: String?) -> Int32 {
    guard arePairs == true else { return number(ofKey: key, event) }
    // Without the quotes, a slash in a name could give two different keys the same text.
    func quoted(_ name: String) -> String {
      name.utf8.contains(where: "/\"".utf8.contains) ? name.debugDescription : name
    }
    return keys.number(of: (store.map { quoted($0) + "/" } ?? "") + quoted(event.shown(key)))
  }

  /// Appends the accesses of a transaction, without the results of its reads, and returns their range.
  private mutating func appendAccesses(_ event: Event, _ value: Value?, in store: String?) throws(LogError) -> Range<
    Int32
  > {
    let first = Int32(accesses.count)
    guard let value, event.kind(value) != .null else { return first..<first }
    guard event.kind(value) == .array else { throw error("the value of a transaction must be a list", event.line) }
    for part in event.elements(value) {
      guard let (kind, name, value) = event.access(part) else { throw noAccess(part, event) }
      let key = number(ofKey: name, event, in: store)
      guard kind != .read, let value else {
        accesses.append(Access(kind: .read, key: key, value: Names.unknown))
        continue
      }
      guard kind == .write || event.kind(value) != .null else {
        throw error("\(event.shown(part)) has no value", event.line)
      }
      try require(kind == .write ? .rwRegister : .listAppend, kind == .write ? "a write" : "an append", event)
      accesses.append(Access(kind: kind, key: key, value: try number(event, value, key)))
    }
    guard accesses.count < Int(Int32.max) else { throw error("there are too many reads and writes", event.line) }
    return first..<Int32(accesses.count)
  }

  private mutating func result(_ event: Event, _ value: Value?, _ key: Int32) throws(LogError) -> Int32 {
    guard let value, event.kind(value) != .null else { return Names.none }
    if event.kind(value) == .array, types.contains(.listAppend) {
      try require(.listAppend, "a read that returns a list", event)
      return try list(event, value, key)
    }
    try require(.rwRegister, "a read that returns a single value", event)
    return try number(event, value, key)
  }

  private mutating func require(_ type: ObjectType, _ what: StaticString, _ event: Event) throws(LogError) {
    if types.count > 1 || types.first != type { try narrow(to: [type], "\(what)", event.line) }
  }

  private func noAccess(_ part: Value, _ event: Event) -> LogError {
    error("\(event.shown(part).prefix(60)) is not a valid transaction step, such as [r x nil] or [w x 1]", event.line)
  }
}

extension EventText {
  /// Whether a value is a list such as `[[:r 1 nil] [:w 2 5]]`.
  func isTransaction(_ value: Value?) -> Bool {
    guard let value, kind(value) == .array, next(value) > value + 1 else { return false }
    return elements(value).allSatisfy { access($0) != nil }
  }

  /// Whether a value is a pair of a key and a transaction, such as `[7 [[:r 1 nil] [:w 2 5]]]`.
  func isKeyedTransaction(_ value: Value?) -> Bool { isTransaction(value.flatMap(pair)?.1) }

  /// Parses one part of a transaction, such as `[:w 2 5]`. It returns nil for any other value.
  func access(_ part: Value) -> (kind: RecordedHistory.Access.Kind, key: Value, value: Value?)? {
    var all = elements(part)
    guard let name = all.next(), isText(name), let key = all.next() else { return nil }
    let function = text(name)
    let value = all.next()
    guard all.next() == nil else { return nil }

    if isEqual(function, "r") || isEqual(function, "read") { return (.read, key, value) }
    guard value != nil else { return nil }
    if isEqual(function, "w") || isEqual(function, "write") { return (.write, key, value) }
    return isEqual(function, "append") ? (.append, key, value) : nil
  }
}
