import DistCheckLogs

extension HistoryBuilder {
  mutating func function(_ event: Event, _ fields: EventFields) throws(LogError) -> Function {
    // A user-defined type interprets its own function names, so any name is accepted here.
    if workload == .object, service != .echo {
      guard fields.f != nil else { throw error(noFunction, event.line) }
      return .read
    }
    let function = try declaredFunction(event, fields)
    if seen.isEmpty, workload == nil, options.type == nil {
      workload = function == .txn && event.isKafkaTransaction(fields.value) ? .kafka : function.workload
      if function == .echo { service = .echo }
    }

    guard seen.insert(function).inserted else { return function }
    if let workload {
      guard function.workload == workload || function == .txn && workload == .kafka else {
        throw error(
          "the operation \(function.name) is not part of the \(service?.rawValue ?? workload.rawValue) workload; "
            + "\(Self.ignore(function))",
          event.line
        )
      }
    } else {
      if function == .add { isBroadcast = fields.f.map { isEqualIgnoringCase(event.text($0), "broadcast") } == true }
      try narrow(
        to: isBroadcast && function == .add ? [.set] : function.types, "the operation \(function.name)", event.line)
    }
    return function
  }

  private var noFunction: String { "the event has no field f to name its operation; \(options.advice(on: .f))" }

  private static func ignore(_ function: Function) -> String { "pass --ignore \(function.name) to skip it" }

  private mutating func declaredFunction(_ event: Event, _ fields: EventFields) throws(LogError) -> Function {
    guard let name = fields.f else {
      // Some of Elle's examples contain only transactions, and leave out the function.
      guard let value = fields.value, event.kind(value) == .array else { throw error(noFunction, event.line) }
      return .txn
    }

    if let function = renamed(name, event) { return function }
    let function = event.isText(name) ? Function(event.text(name)) : nil
    if function == .txn { return .txn }
    if workload == nil, event.isTransaction(fields.value) || arePairs == true && event.isKeyedTransaction(fields.value)
    {
      let name = event.shown(name)
      guard operations.isEmpty, types.contains(.rwRegister) || types.contains(.listAppend) else {
        throw error(
          "the value of this \(name) looks like a transaction, but other operations are not transactions; "
            + "pass --function \(name)=txn, or --function \(name)=\(function.map { "\($0.name)" } ?? "write")",
          event.line)
      }
      if !transactionNames.contains(name) { transactionNames.append(name) }
      return .txn
    }

    let shown = function == nil || !transactions.isEmpty ? event.shown(name) : ""
    if !transactions.isEmpty {
      throw error(
        "this \(shown) is not a transaction, but earlier operations are; "
          + "pass --function \(shown)=txn, or --ignore \(shown)",
        event.line)
    }
    guard let function else {
      throw error("unknown operation \"\(shown)\"; \(Self.advice(onFunction: shown))", event.line)
    }
    return function
  }

  private static func advice(onFunction name: String) -> String {
    func option(_ meaning: String) -> HistoryGap.Option { .init("--function", "\(name)=\(meaning)") }
    let guess = Function.guess(for: name)
    // Taking `create` or `setnx` for a plain write would hide lost updates, so neither reading is the default.
    let readings =
      guess == .write
      ? "if it writes only to a missing key, pass \(option("write-if-absent")); "
        + "if it also overwrites a value, pass \(option("write"))"
      : "map it to a known one, as in \(option("\(guess.name)"))"
    return "\(readings); to skip it, pass \(HistoryGap.Option("--ignore", name))"
  }

  func renamed(_ name: Value, _ event: Event) -> Function? {
    options.functions.isEmpty ? nil : options.functions[event.shown(name)].flatMap { Function(named: $0) }
  }

  /// A completion need not name a function at all.
  func requireSame(_ begun: Function, _ index: Int, _ event: Event, _ fields: EventFields) throws(LogError) {
    guard let name = fields.f, begun != .txn, workload != .object else { return }
    let function = renamed(name, event) ?? (event.isText(name) ? Function(event.text(name)) : nil)
    guard let function, function.isSame(as: begun) || begun.isSame(as: function) else {
      throw error(
        "the operation completes as \"\(event.shown(name))\", "
          + "but was invoked as \(begun.name) in line \(line(of: index))", event.line)
    }
  }

  mutating func narrow(to possible: Set<ObjectType>, _ what: String, _ line: Int) throws(LogError) {
    let left = types.intersection(possible)
    if left.isEmpty {
      // A history is versioned only if something says so.
      let known = ObjectType.allCases.filter { types.contains($0) && ($0 != .versioned || types.count == 1) }
        .map { $0 == .versioned ? "versioned store" : $0.rawValue }
      let other = known.dropLast().joined(separator: ", ") + (known.count > 1 ? " or " : "") + known[known.count - 1]
      let source = options.type != nil ? "--type specifies" : "earlier lines imply; see --type, --function and --ignore"
      throw error("\(what) is not valid for a \(other), which \(source)", line)
    }
    types = left
  }

  /// Call this once all operations are known.
  func inferredType() throws(LogError) -> ObjectType {
    if types.count == 1, let type = types.first { return type }
    let (fitting, differ) = fittingTypes()
    let asked = fitting.filter { type in
      let lattice = Lattice.models(
        of: RecordedHistory(type, type == .bank ? .registerTransactions([]) : .operations([])), named: options.models)
      return options.models.allSatisfy { lattice[$0] != nil }
    }
    guard asked.count > 1, differ, operations.contains(where: { $0.span.outcome == .ok }) else {
      return asked.first ?? fitting[0]
    }
    let names = asked.map(\.rawValue)
    throw LogError(
      "the operations could belong to a \(names.joined(separator: " or a ")); "
        + "pass --type \(names.joined(separator: " or --type "))",
      file: file)
  }

  /// The data types that are compatible with the operations, most common first. `differ` says whether the choice
  /// affects how the file is interpreted.
  private func fittingTypes() -> ([ObjectType], differ: Bool) {
    var areIntegers: Bool { (0..<Int32(names.count)).allSatisfy { Int64(names[$0]) != nil } }
    guard types.contains(.counter) else {
      let isStore = types.contains(.kv) && !seen.isDisjoint(with: [.get, .put]) && options.initial == nil
      return ((isStore ? [.kv] : []) + ObjectType.allCases.filter(types.contains), false)
    }
    if seen.contains(.add) {
      if earlyReads.isEmpty, earlySimpleRead != nil || options.initial != nil { return ([.counter], false) }
      return (earlyReads.isEmpty && areIntegers ? [.set, .counter] : [.set], true)
    }
    // The history has only reads, so their results have to determine the type.
    if let saved = earlyReads.first?.result {
      let fitting: [ObjectType] = saved.withText { event in
        if event.kind(0) == .object { return [.bank] }
        return event.isSet(0) ? [.set] : [.register, .set]
      }
      return (fitting, true)
    }
    guard earlySimpleRead != nil else { return ([.register, .set, .counter, .bank], false) }
    let readsOnlyZero = operations.allSatisfy { $0.span.outcome != .ok || names[$0.result] == "0" }
    return (areIntegers ? [.register, .counter] : [.register], readsOnlyZero && options.initial == nil)
  }
}
