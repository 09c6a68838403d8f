import DistCheckLogs

extension HistoryBuilder {
  /// Applies the initial value that the user has given or that the file implies, and notes it for the report.
  func setInitialValue(of history: inout RecordedHistory) throws(LogError) {
    guard let text = options.initial else { return inferInitialValue(of: &history) }
    let unfit = LogError("--initial \(text): not a valid initial value for type \(history.typeName)", file: file)
    // The option may not be valid JSON or EDN, because the shell strips the quotes from a string.
    let isCell = isTable && history.names.existingNumber(of: text) == nil
    let saved = (isCell ? EventBuffer(cell: text) : nil) ?? EventBuffer(parsing: Array(text.utf8))
    let (shown, type) = saved?.withText { ($0.shown(0), $0.type(of: 0)) } ?? (text, .string)
    history.reading.initial = shown
    guard workload == nil else { throw unfit }
    switch history.type {
    case .register, .casRegister, .versioned, .rwRegister:
      guard type != .null else { return }
      // The shell strips the quotes from a string such as "1.10", so fall back on the text as it was given.
      let typed = history.names.existingNumber(of: shown).flatMap { history.names.existingNumber($0, as: type) }
      let isVerbatim = type == .number || history.names.existingNumber(of: text) != nil
      history.begin(with: typed ?? history.names.number(of: isVerbatim ? text : shown))
      history.reading.initial = history.names.initialText
    case .counter:
      guard let count = Int(shown) else { throw unfit }
      history.initialCount = count
    case .bank:
      let given = saved?.withText { event in event.members(0).map { (event.shown($0), Int(event.shown($1))) } }
      let byAccount = Dictionary(given ?? []) { first, _ in first }
      let balances = (0..<Int32(keys.count)).compactMap { byAccount[keys[$0]] ?? Int(shown) }
      guard balances.count == keys.count else {
        throw LogError(
          "--initial \(text): give either one balance for all accounts, or a map that lists every account", file: file)
      }
      if let unread = Set(byAccount.keys).subtracting((0..<Int32(keys.count)).map { keys[$0] }).min() {
        history.gaps.note("--initial names the account \(unread), which appears in no read")
      }
      history.initialBalances = balances
    default: throw unfit
    }
  }

  private func inferInitialValue(of history: inout RecordedHistory) {
    guard workload == nil else { return }
    history.isInitialValueAssumed =
      [.register, .casRegister, .versioned, .rwRegister, .counter].contains(history.type)
      || history.type == .kv && !seen.contains(.append)
    switch history.type {
    case .register, .casRegister, .versioned, .rwRegister: history.reading.initial = "nil"
    case .counter: return history.reading.initial = "0"
    case .bank: return history.reading.initial = "as first read"
    case .mutex: return history.reading.initial = "free"
    default: return history.reading.initial = "empty"
    }
    guard hasEvents, !history.readsNil, let number = history.onlyValueReadBeforeItsWrite() else { return }
    let value = names[number]
    let mayBeLostWrite = history.mayHaveLostWrite(of: value)
    // Jepsen's multi-register tests initialise every key to 0, but do not record that in the history.
    if value == "0", history.type == .rwRegister, !isStrict {
      history.begin(with: number)
      if mayBeLostWrite { history.damage.lostValues.insert(Names.none) }
      history.reading.initial = "0 (inferred)"
      history.remarks.append(
        "The initial value is assumed to be 0, because 0 was read before it was written and nil was never read. "
          + "See --initial.")
    } else if !mayBeLostWrite {
      history.remarks.append(
        "\(value) was read before it was written. If it is the store's initial value, "
          + "pass \(ReadingOptions.initialOption(names.literal(of: number))).")
    }
  }
}

extension RecordedHistory {
  mutating func begin(with text: String) {
    let number = names.number(of: text)
    begin(with: number)
  }

  /// The checks represent the initial value as `Names.none`, so nil becomes an ordinary value.
  mutating func begin(with initial: Int32) {
    let word = names.number(of: "nil")
    let null = names.number(word, as: .null)
    names.initialText = names[initial]
    absentValue = null
    isInitialValueAssumed = false
    lacksValues = false
    func swapped(_ value: Int32) -> Int32 {
      if value == initial { return Names.none }
      return value == Names.none ? null : value
    }
    for index in accesses.indices { accesses[index].value = swapped(accesses[index].value) }
    guard case .operations(var operations) = content else { return }
    for index in operations.indices {
      switch operations[index].call {
      case .write(let value): operations[index].call = .write(swapped(value))
      case .compareAndSet(let old, let new):
        operations[index].call = .compareAndSet(expected: swapped(old), new: swapped(new))
      default: operations[index].result = swapped(operations[index].result)
      }
    }
    content = .operations(operations)
  }

  /// Whether the write of `value` may have been lost in a damaged part of the file. This is false if the value was
  /// already read before the damage.
  fileprivate func mayHaveLostWrite(of value: String) -> Bool {
    guard case .from(let event) = damage.loss else { return damage.loss == .anywhere }
    var isReadEarlier = false
    forEachAccess { access, span in
      if access.kind == .read, span.outcome == .ok, span.end < event, names[access.value] == value {
        isReadEarlier = true
      }
    }
    return !isReadEarlier
  }

  fileprivate var readsNil: Bool {
    var readsNil = false
    forEachAccess { access, span in
      readsNil = readsNil || access.kind == .read && span.outcome == .ok && access.value == Names.none
    }
    return readsNil
  }

  /// Guesses the store's initial value, by finding a value that was read before anyone wrote it. Returns nil if there
  /// is not exactly one such value.
  func onlyValueReadBeforeItsWrite() -> Int32? {
    var firstWrites = VersionTable(values: names.count)
    forEachAccess { access, span in
      guard access.kind == .write, access.value >= 0 else { return }
      firstWrites[access.key, access.value] = min(firstWrites[access.key, access.value], span.begin)
    }

    var early: Set<Int32> = []
    forEachAccess { access, span in
      guard access.kind == .read, span.outcome == .ok, access.value >= 0,
        firstWrites[access.key, access.value] > (hasRealTime ? span.end : .max - 1)
      else { return }
      early.insert(access.value)
    }
    return early.count == 1 ? early.first : nil
  }

  func forEachAccess(_ body: (Access, Span) -> Void) {
    switch content {
    case .registerTransactions(let transactions), .listTransactions(let transactions):
      for transaction in transactions {
        for access in accesses(of: transaction) { body(access, transaction.span) }
      }
    case .operations(let operations):
      for operation in operations {
        func visit(_ kind: Access.Kind, _ value: Int32) {
          body(Access(kind: kind, key: operation.key, value: value), operation.span)
        }
        switch operation.call {
        case .write where operation.isRefused: break
        case .write(let value): visit(.write, value)
        case .compareAndSet where operation.answer == 0: break
        case .compareAndSet(let expected, let new):
          visit(.read, expected)
          visit(.write, new)
        default: visit(.read, operation.result)
        }
      }
    }
  }
}
