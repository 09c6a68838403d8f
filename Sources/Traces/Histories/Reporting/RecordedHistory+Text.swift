/// Formats operations for display, such as `write x = 4 → ok` or `read x → 3`.
extension RecordedHistory {
  /// The number of operations or transactions.
  package var count: Int {
    switch content {
    case .operations(let operations): operations.count
    case .registerTransactions(let transactions), .listTransactions(let transactions): transactions.count
    }
  }

  package var hasTransactions: Bool { if case .operations = content { false } else { true } }

  /// The process, timing and outcome of the operation or transaction at `index`.
  package func span(_ index: Int) -> Span {
    switch content {
    case .operations(let operations): operations[index].span
    case .registerTransactions(let transactions), .listTransactions(let transactions): transactions[index].span
    }
  }

  func label(_ index: Int) -> String { "\(hasTransactions ? "T" : "#")\(index + 1)" }

  func process(_ index: Int) -> String { "process \(processes[span(index).process])" }

  /// Formats an operation and its result as separate strings, which a diagram can show on separate lines.
  ///
  /// - Parameter keys: The keys that ``sharedKeys(_:)`` has found relevant. Other accesses or elements are not listed,
  ///   and only their number is shown.
  func parts(_ index: Int, keys: Set<Int32> = []) -> [String] {
    let listing = listing(index, keys: keys)
    return listing.items + (listing.omitted > 0 ? [Listing.more(listing.omitted)] : []) + listing.outcome
  }

  private struct Listing {
    /// The operation, or the accesses of a transaction.
    var items: [String]
    var omitted: Int = 0
    /// Empty unless a transaction has failed, or may have.
    var outcome: [String] = []

    static func more(_ count: Int) -> String { "… and \(count) more" }
  }

  private func listing(_ index: Int, keys: Set<Int32>) -> Listing {
    let transaction: Transaction
    let read: (Int32) -> String
    switch content {
    case .operations where service == .etcd: return Listing(items: [EtcdStore.text(of: calls[index])])
    case .operations where workload != nil: return Listing(items: [text(calls[index], span(index).outcome)])
    case .operations(let operations) where type == .versioned: return Listing(items: [versionedText(operations[index])])
    case .operations(let operations): return Listing(items: [text(operations[index], elements: keys)])
    case .registerTransactions(let transactions):
      transaction = transactions[index]
      read = { names[$0] }
    case .listTransactions(let transactions):
      transaction = transactions[index]
      read = { list($0) }
    }

    let all = accesses(of: transaction)
    let some = all.count > 4 ? all.filter { keys.contains($0.key) } : []
    let shown = some.isEmpty ? Array(all) : some
    let outcome: [String] =
      switch transaction.span.outcome {
      case .ok: []
      case .failed: ["→ failed"]
      case .unknown: ["→ ?"]
      }
    return Listing(
      items: shown.isEmpty ? ["nothing"] : shown.map { text($0, read) }, omitted: all.count - shown.count,
      outcome: outcome)
  }

  /// The keys on which the given transactions conflict: several access the key, and at least one writes it. For a set,
  /// returns the elements that the operations refer to.
  func sharedKeys(_ indices: [Int]) -> Set<Int32> {
    if type == .set, case .operations(let operations) = content {
      return disputedElements(indices.map { operations[$0] })
    }
    guard hasTransactions, indices.count > 1 else { return [] }

    var users: [Int32: (last: Int, count: Int, isWritten: Bool)] = [:]
    for index in indices {
      let range: Range<Int32> =
        switch content {
        case .operations: 0..<0
        case .registerTransactions(let transactions), .listTransactions(let transactions): transactions[index].accesses
        }
      for access in accesses[Int(range.lowerBound)..<Int(range.upperBound)] {
        var user = users[access.key] ?? (-1, 0, false)
        if user.last != index {
          user.last = index
          user.count += 1
        }
        user.isWritten = user.isWritten || access.kind != .read
        users[access.key] = user
      }
    }
    return Set(users.filter { $0.value.count > 1 && $0.value.isWritten }.keys)
  }

  private func disputedElements(_ operations: [Operation]) -> Set<Int32> {
    let named = operations.filter { $0.call != .read }.map { Effect($0).value }
    guard named.isEmpty else { return Set(named) }
    let reads = operations.prefix(4).map { Set(elements($0.result)) }
    return Set(reads.flatMap { one in reads.compactMap { one.subtracting($0).min() } })
  }

  /// Formats an operation on one line, omitting any accesses that do not fit in `limit` characters.
  package func line(_ operation: Int, limit: Int = 90, keys: Set<Int32> = []) -> String {
    let listing = listing(operation, keys: keys)
    var line = listing.items[0]
    for (index, item) in listing.items.enumerated().dropFirst() {
      guard line.count + item.count + 2 <= limit else {
        return "\(line), \(Listing.more(listing.items.count - index + listing.omitted))"
      }
      line += ", " + item
    }
    if listing.omitted > 0 { line += ", " + Listing.more(listing.omitted) }
    return ([line] + listing.outcome).joined(separator: " ")
  }

  private func list(_ number: Int32) -> String {
    if number == Names.unknown { return "?" }
    let values = elements(number)
    let shown = values.suffix(8).map { names[$0] }.joined(separator: " ")
    return values.count > 8 ? "[… \(shown)]" : "[\(shown)]"
  }

  private func set(_ number: Int32, elements relevant: Set<Int32>) -> String {
    if number == Names.unknown { return "?" }
    let all = elements(number)
    guard all.count > 8 else { return "{\(all.map { names[$0] }.joined(separator: ", "))}" }
    let some = relevant.filter { $0 >= 0 }.sorted().prefix(4).map {
      "\(all.contains($0) ? "with" : "without") \(names[$0])"
    }
    return "{\(([counted(all.count, "element")] + some).joined(separator: ", "))}"
  }

  private func text(_ call: WrittenCall, _ outcome: Outcome) -> String {
    func short(_ json: String) -> String { json.count <= 120 ? json : json.prefix(119) + "…" }
    let isRepeated = call.result == call.argument
    let hidesArgument = workload == .kafka && call.result != nil && !isRepeated
    let words = [call.function] + [call.key, hidesArgument ? "null" : call.argument].filter { $0 != "null" }.map(short)
    let result = call.result.map { isRepeated && $0 != "null" ? "ok" : short($0) }
    return "\(words.joined(separator: " ")) → \(result ?? (outcome == .failed ? "failed" : "?"))"
  }

  private func text(_ access: Access, _ read: (Int32) -> String) -> String {
    let key = keys[access.key]
    return switch access.kind {
    case .read: "read \(key) → \(read(access.value))"
    case .write: "write \(key) = \(names[access.value])"
    case .append: "append \(names[access.value]) to \(key)"
    case .increase: "add \(names[access.value]) to \(key)"
    }
  }

  private func text(_ operation: Operation, elements: Set<Int32>) -> String {
    let name = keys[operation.key]
    let key = name.isEmpty ? "" : " \(name)"
    func at(_ word: String) -> String { name.isEmpty ? "" : " \(word) \(name)" }
    func assign(_ value: String) -> String { name.isEmpty ? " \(value)" : " \(name) = \(value)" }

    let (call, result): (String, String?) =
      switch operation.call {
      case .read: ("read\(key)", type == .set ? set(operation.result, elements: elements) : value(operation.result))
      case .write where operation.answer >= 0: ("delete\(key)", nil)
      case .contains(let value) where operation.answer == 0:
        (operation.result == 1 ? "add \(names[value])\(at("to"))" : "remove \(names[value])\(at("from"))", nil)
      case .write(let value): ("write\(assign(self.value(value)))", nil)
      case .compareAndSet(let expected, let new): ("cas\(key) from \(names[expected]) to \(names[new])", nil)
      case .append(let value): ("append \(self.value(value))\(at("to"))", nil)
      case .add(let value): ("add \(names[value])\(at("to"))", nil)
      case .remove(let value): ("remove \(names[value])\(at("from"))", nil)
      case .contains(let value):
        ("contains\(key) \(names[value])", operation.result < 0 ? "?" : operation.result == 1 ? "true" : "false")
      case .enqueue(let value): ("enqueue \(names[value])\(at("into"))", nil)
      case .dequeue: ("dequeue\(at("from"))", operation.result == Names.none ? "empty" : names[operation.result])
      case .push(let value): ("push \(names[value])\(at("onto"))", nil)
      case .pop: ("pop\(at("from"))", operation.result == Names.none ? "empty" : names[operation.result])
      case .acquire: ("acquire\(key)", nil)
      case .release: ("release\(key)", nil)
      case .increment(let amount): ("add \(amount)\(at("to"))", nil)
      }
    return switch operation.span.outcome {
    case .ok where operation.answer >= 0:
      "\(call) → \(type == .counter ? names[operation.answer] : "\(operation.answer == 1)")"
    case .ok: "\(call) → \(result ?? "ok")"
    case .failed: "\(call) → failed"
    case .unknown: "\(call) → ?"
    }
  }

  /// Formats an operation such as `put x = b if version 3 → ok, version 4`.
  private func versionedText(_ operation: Operation) -> String {
    func name(_ version: Int32) -> String { versions?.names[version] ?? "\(version)" }
    func shown(_ value: Int32) -> String { value == absentValue ? "absent" : names[value] }
    let key = keys[operation.key].isEmpty ? "" : " \(keys[operation.key])"
    let written = operation.call.writtenValue

    var call = "get\(key)"
    if let written {
      call = written == absentValue ? "delete\(key)" : "put\(key)\(key.isEmpty ? "" : " =") \(names[written])"
    }
    var conditions = versions?.condition(of: operation).map { [$0.map(name).text] } ?? []
    if case .compareAndSet(let expected, _) = operation.call {
      conditions =
        [expected == absentValue ? "absent" : "value \(names[expected])"] + conditions.filter { $0 != "present" }
    }
    if !conditions.isEmpty { call += " if \(conditions.joined(separator: " and "))" }

    guard operation.span.outcome == .ok else {
      return "\(call) → \(operation.span.outcome == .failed ? "failed" : "?")"
    }
    if operation.answer == 0 { return "\(call) → \(Effect(operation).kind == .mismatch ? "refused" : "absent")" }
    let hasVersion = operation.version >= 0 && written ?? operation.result != absentValue
    return
      "\(call) → \(written == nil ? shown(operation.result) : "ok")\(hasVersion ? ", version \(name(operation.version))" : "")"
  }

  /// The strings of a key-value store are quoted, so that an empty one is visible.
  private func value(_ number: Int32) -> String {
    guard type == .kv, number != Names.unknown else { return names[number] }
    let text = number == Names.none ? "" : names[number]
    return text.count <= 60 ? "\"\(text)\"" : "\"…\(text.suffix(59))\""
  }
}
