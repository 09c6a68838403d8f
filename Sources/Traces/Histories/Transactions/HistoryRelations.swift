/// A recorded history of transactions, and what its reads and writes reveal about the committed ones.
///
/// Building it takes time linear in the history or, for lists, in the total length of the lists that were read.
struct HistoryRelations {
  let history: RecordedHistory
  let transactions: [RecordedHistory.Transaction]
  let isLists: Bool
  private(set) var committed = CommittedTransactions()
  /// The first invalid read of each kind, indexed by `ReadProblem.Kind`.
  private(set) var problems: [ReadProblem?] = Array(repeating: nil, count: ReadProblem.Kind.allCases.count)
  /// A non-repeatable read: a transaction read two different values from a key, without writing that key in between.
  private(set) var unrepeatable: (transaction: Int, first: RecordedHistory.Access, second: RecordedHistory.Access)?
  private(set) var unrepeatableReaders: [Int] = []

  /// In a list-append history, the order in which transactions appended. The nodes are indices in the history.
  var appends = CommitGraph(count: 0)

  /// In a list-append history, the values that committed transactions appended to each key, in program order.
  private(set) var certainAppends: [[(value: Int32, writer: Int32)]] = []

  private var table: VersionTable
  /// Keys to which the initial value was written.
  private var reset: Set<Int32> = []
  private var wasRead: [Bool] = []
  private var keys: [KeyState]

  /// The last transaction that wrote a key and the last that read it, each with its value.
  private struct KeyState {
    var written = Int32(-1)
    var value = Int32(-1)
    var read = Int32(-1)
    var found = Int32(-1)
  }

  /// Returns nil if the history has no transactions, or if the work was stopped.
  init?(_ history: RecordedHistory, isStopped: () -> Bool) {
    switch history.content {
    case .registerTransactions(let some):
      transactions = some
      isLists = false
    case .listTransactions(let some):
      transactions = some
      isLists = true
    case .operations: return nil
    }
    self.history = history

    var keyCount = Int32(0)
    var valueCount = Int32(0)
    for access in history.accesses {
      keyCount = max(keyCount, access.key + 1)
      if access.kind != .read { valueCount = max(valueCount, access.value + 1) }
    }

    table = VersionTable(values: Int(valueCount))
    keys = [KeyState](repeating: KeyState(), count: Int(keyCount))
    committed.keyCount = Int(keyCount)
    committed.isLists = isLists
    if isLists { certainAppends = Array(repeating: [], count: Int(keyCount)) }

    readWrites()
    if isStopped() { return nil }
    wasRead = [Bool](repeating: false, count: committed.count)
    if isLists {
      appends = CommitGraph(count: transactions.count)
      ListOrders.read(into: &self)
    } else {
      readRegisters()
    }
    if isStopped() { return nil }

    table = VersionTable(values: 0)
    certainAppends = []
    let wasRead = wasRead
    let outcomes = transactions.map(\.span.outcome)
    let historyIndices = committed.historyIndices
    if outcomes.contains(.unknown) {
      committed = committed.restricted { wasRead[$0] || outcomes[Int(historyIndices[$0])] == .ok }
    }
  }

  func accesses(of transaction: Int) -> Range<Int> {
    Int(transactions[transaction].accesses.lowerBound)..<Int(transactions[transaction].accesses.upperBound)
  }

  private mutating func readWrites() {
    var own: [(key: Int32, value: Int32)] = []
    for (historyIndex, transaction) in transactions.enumerated() {
      let node = Int32(committed.count)
      own.removeAll(keepingCapacity: true)
      for number in accesses(of: historyIndex).reversed() where history.accesses[number].kind != .read {
        let access = history.accesses[number]
        if access.value < 0, transaction.span.outcome != .failed { reset.insert(access.key) }
        let isLast = keys[Int(access.key)].written != Int32(historyIndex)
        keys[Int(access.key)].written = Int32(historyIndex)
        if transaction.span.outcome == .failed || !isLast && !isLists {
          if access.value >= 0, table[entryOf: access.key, access.value] == .missing {
            table[entryOf: access.key, access.value] = VersionTable.Entry(invisibleWriter: Int32(historyIndex))
          }
        } else if isLast {
          own.append((access.key, access.value))
        }
      }

      if transaction.span.outcome == .failed { continue }
      if own.count > 1 { own.sort { $0.key < $1.key } }
      for (key, value) in own {
        if value >= 0, !isLists { add(Int32(committed.versionKeys.count), key, value) }
        committed.versionKeys.append(key)
        committed.versionOwners.append(node)
      }
      if isLists {
        for number in accesses(of: historyIndex) where history.accesses[number].kind != .read {
          let access = history.accesses[number]
          var version = Int(committed.versionStarts[Int(node)])
          while committed.versionKeys[version] != access.key { version += 1 }
          add(Int32(version), access.key, access.value)
          if transaction.span.outcome == .ok {
            certainAppends[Int(access.key)].append((access.value, Int32(historyIndex)))
          }
        }
      }

      committed.versionStarts.append(Int32(committed.versionKeys.count))
      committed.historyIndices.append(Int32(historyIndex))
      committed.processes.append(transaction.span.process)
      committed.begins.append(transaction.span.begin)
      committed.ends.append(transaction.span.end)
    }
    for key in keys.indices { keys[key] = KeyState() }
  }

  private mutating func add(_ version: Int32, _ key: Int32, _ value: Int32) {
    if value < 0 { return }
    let known = table[entryOf: key, value]
    let isFirst = known == .missing || known.invisibleWriter != nil
    table[entryOf: key, value] = isFirst ? VersionTable.Entry(version: version) : .ambiguous
  }

  private mutating func readRegisters() {
    for node in 0..<committed.count {
      let historyIndex = Int(committed.historyIndices[node])
      if transactions[historyIndex].span.outcome == .ok {
        for number in accesses(of: historyIndex) {
          let access = history.accesses[number]
          let state = keys[Int(access.key)]
          if access.kind != .read {
            keys[Int(access.key)].written = Int32(historyIndex)
            keys[Int(access.key)].value = access.value
          } else if access.value == Names.unknown {
            continue
          } else if state.written == Int32(historyIndex) {
            if state.value != access.value { note(.ownWriteMissing, historyIndex, access) }
          } else {
            if state.read == Int32(historyIndex), state.found != access.value {
              noteUnrepeatable(historyIndex, .init(kind: .read, key: access.key, value: state.found), access)
            }
            keys[Int(access.key)].read = Int32(historyIndex)
            keys[Int(access.key)].found = access.value
            if let version = source(of: access, in: historyIndex, node: node) { addRead(access.key, version) }
          }
        }
      }
      endReads()
    }
  }

  mutating func addRead(_ key: Int32, _ version: Int32) {
    committed.readKeys.append(key)
    committed.readVersions.append(version)
    if version >= 0 { wasRead[Int(committed.versionOwners[Int(version)])] = true }
  }

  func table(_ key: Int32, _ value: Int32) -> VersionTable.Entry { table[entryOf: key, value] }

  mutating func endReads() { committed.readStarts.append(Int32(committed.readKeys.count)) }

  /// The version that a read returned, or -1 for the initial one. If there is no such version, this records the problem
  /// and returns nil.
  mutating func source(of access: RecordedHistory.Access, in historyIndex: Int, node: Int) -> Int32? {
    if access.value == Names.none {
      if !reset.contains(access.key) { return -1 }
      note(.ambiguous, historyIndex, access, isElement: isLists)
      return nil
    }

    let entry = table[entryOf: access.key, access.value]
    if let version = entry.version {
      if committed.versionOwners[Int(version)] != Int32(node) { return version }
      note(.ownFuture, historyIndex, access, other: historyIndex, isElement: isLists)
    } else if let writer = entry.invisibleWriter {
      let kind: ReadProblem.Kind =
        if writer == historyIndex {
          .ownFuture
        } else if transactions[writer].span.outcome == .failed {
          .aborted
        } else {
          .intermediate
        }
      note(kind, historyIndex, access, other: writer, isElement: isLists)
    } else {
      note(entry == .missing ? .unwritten : .ambiguous, historyIndex, access, isElement: isLists)
    }
    return nil
  }

  mutating func note(
    _ kind: ReadProblem.Kind, _ reader: Int, _ access: RecordedHistory.Access, other: Int? = nil,
    isElement: Bool = false
  ) {
    if problems[kind.rawValue] == nil {
      problems[kind.rawValue] = ReadProblem(
        kind: kind, reader: reader, other: other, access: access, isElement: isElement)
    } else if problems[kind.rawValue]?.lastReader != reader {
      problems[kind.rawValue]?.count += 1
    }
    problems[kind.rawValue]?.lastReader = reader
  }

  mutating func noteUnrepeatable(
    _ transaction: Int, _ first: RecordedHistory.Access, _ second: RecordedHistory.Access
  ) {
    if unrepeatable == nil { unrepeatable = (transaction, first, second) }
    if unrepeatableReaders.last != transaction { unrepeatableReaders.append(transaction) }
  }

  mutating func setVersionOrder(next: [Int32], shown: [Bool], first: [Int32]) {
    committed.nextVersions = next
    committed.isShown = shown
    committed.firstVersions = first
    // An append that appears anywhere in a list that was read proves that its transaction committed.
    for (version, owner) in committed.versionOwners.enumerated() where shown[version] { wasRead[Int(owner)] = true }
  }
}
