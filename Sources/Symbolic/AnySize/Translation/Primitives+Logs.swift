// The translations of `Log` operations. An operation is missing if it renumbers the entries.
extension Primitives {
  mutating func addLogs() {
    add(.static, "Log.init()") { call in try call.emptyLog() }
    add(.static, "Log.init(arrayLiteral:)") { call, entries in
      try call.literal(entries, addedTo: call.emptyLog()) { log, entry in try call.append(entry, to: log) }
    }

    addLogQueries()
    addLogEntries()
    addLogChanges()
  }

  private mutating func addLogQueries() {
    add(.instance, "Log.count Log.lastIndex") { _, log in .scalar(try SymbolicLog(log).count) }
    add(.instance, "Log.capacity") { call, _ in .scalar(try call.machine.types.number(call.capacityType)) }
    add(.instance, "Log.isEmpty") { _, log in .scalar(try SymbolicLog(log).count.isAtMost(.number(0))) }
    add(.instance, "Log.isFull") { _, log in
      let log = try SymbolicLog(log)
      return .scalar(log.capacity.isAtMost(log.count))
    }
    add(.instance, "Log.contains(index:)") { _, log, index in .scalar(try SymbolicLog(log).has(index.term)) }
    add(.instance, "Log.indices") { _, log in
      let log = try SymbolicLog(log)
      return .range(.number(1), log.count + .number(1), limit: log.capacity + .number(1))
    }

    add(.instance, "Log.isPrefix(of:)") { call, log, other in
      let log = try SymbolicLog(log)
      return .scalar(try log.agrees(with: SymbolicLog(other), upTo: log.count, call.equatableEntry))
    }
    add(.instance, "Log.agrees(with:upTo:)") { call, log, other, index in
      .scalar(try SymbolicLog(log).agrees(with: SymbolicLog(other), upTo: index.term, call.equatableEntry))
    }
  }

  private mutating func addLogEntries() {
    add(.instance, "Log.makeIterator()") { _, log in .entries(try SymbolicLog(log)) }
    add(.instance, "Log.first") { _, log in try SymbolicLog(log).optionalEntry(at: .number(1)) }
    add(.instance, "Log.last") { _, log in
      let log = try SymbolicLog(log)
      return log.optionalEntry(at: log.count)
    }
    add(.instance, "Log.subscript") { call, log, index in
      let log = try SymbolicLog(log)
      call.machine.fail(if: try !log.has(index.term))
      return try log[index.term]
    }
    add(.setter, "Log.subscript.setter") { call, log, index, newValue in
      try call.updateLog(log) { log in
        call.machine.fail(if: try !log.has(index.term))
        log.entries = try log.entries.setting(index, to: newValue)
      }
    }
  }

  private mutating func addLogChanges() {
    add(.instance, "Log.append(_:)") { call, log, entry in try call.append(entry, to: log) }
    add(.instance, "Log.truncate(after:)") { call, log, index in try call.truncate(log, after: index) }
    add(.instance, "Log.removeAll()") { call, log in try call.truncate(log, after: .scalar(.number(0))) }
    add(.instance, "Log.removeLast(_:)") { call, log, number in try call.removeLast(number.term, from: log) }
    add(.instance, "Log.removeLast()") { call, log in
      let old = try SymbolicLog(call.machine.load(log))
      _ = try call.removeLast(.number(1), from: log)
      return old[old.count]
    }
    add(.instance, "Log.popLast()") { call, log in
      let old = try SymbolicLog(call.machine.load(log))
      _ = try call.truncate(log, after: .scalar(old.count - .number(1)))
      return old.optionalEntry(at: old.count)
    }
  }
}

extension SymbolicLog {
  fileprivate func optionalEntry(at index: Term) -> Symbolic { .optional(self[index], if: has(index)) }
}

// The generic arguments are those of `Log<capacity, Entry>`.
extension LibraryCall {
  fileprivate var capacityType: SwiftType { types[0] }
  fileprivate var equatableEntry: Shape { get throws { try machine.types.equatable(types[1]) } }

  fileprivate func emptyLog() throws -> Symbolic {
    try SymbolicLog(emptyOf: machine.types.shape(of: SwiftType(name: "Log", arguments: types))).value
  }

  fileprivate func append(_ entry: Symbolic, to address: Symbolic) throws -> Symbolic {
    try updateLog(address) { log in
      machine.fail(if: log.capacity.isAtMost(log.count))
      try log.append(entry)
    }
  }

  fileprivate func truncate(_ address: Symbolic, after index: Symbolic) throws -> Symbolic {
    try updateLog(address) { log in log.count = try .lesser(log.count, .greater(index.term, .number(0))) }
  }

  fileprivate func removeLast(_ number: Term, from address: Symbolic) throws -> Symbolic {
    let count = try SymbolicLog(machine.load(address)).count
    machine.fail(if: !(Term.number(0).isAtMost(number) & number.isAtMost(count)))
    return try truncate(address, after: .scalar(count - number))
  }

  fileprivate func updateLog(_ address: Symbolic, _ change: (inout SymbolicLog) throws -> Void) throws -> Symbolic {
    try update(address) { value in
      var log = try SymbolicLog(value)
      try change(&log)
      return log.value
    }
  }
}
