import DistCheckLogs

/// Gives the cells of a table their types, from all cells of their columns and from the operations in the history.
struct CSVTypes {
  typealias Reading = ReadingOptions.Cells

  /// What the cells of a column are compared with.
  private enum Group: Int, CaseIterable { case values, keys, processes }

  private let table: CSVTable
  private let file: String
  /// The group of each column. Cells without a group, such as times and errors, are never compared with other cells.
  private var groups: [Group?]
  /// The columns of a record that hold the reply, and those that can hold a whole request or reply as a map.
  private var outputs: Set<Int> = []
  private var messages: Set<Int> = []
  private var columns: [CellColumn] = Group.allCases.map { _ in CellColumn() }
  private var literal: CellLiteral = CellLiteral()

  private var functions: [String: Function?] = [:]
  /// Whether reads return the elements of a set or a list, rather than a value that was written as a whole.
  private var readsCollections: Bool = true
  /// The reading that the object requires of its values: a counter has numbers, and only text can be appended to.
  private var requiredReading: Reading?
  /// Whether the cells for values hold transactions or `[KEY VALUE]` pairs. Such a cell is a list under every reading,
  /// whatever its function is called, and the keys and values are its elements.
  private var holdsKeys: Bool = false

  init(_ table: CSVTable, file: String, isStopped: () -> Bool) throws(LogError) {
    self.table = table
    self.file = file
    groups = table.header.names.map { _ in nil }
    assignColumns()
    try inferObject(isStopped)

    try table.forEachRow(in: file, isStopped: isStopped) { row, _, cells throws(LogError) in
      guard row.state.isComplete, isOperation(cells) else { return }
      try forEachCell(cells, line: row.line) { column, cell, role, types throws(JSONText.Failure) in
        if let group = types.groups[column] { try types.columns[group.rawValue].note(cell, role) }
      }
    }
    noteInitialValue()
    for index in columns.indices { columns[index].settle() }
  }

  private mutating func assignColumns() {
    let names = table.standardNames
    for (column, name) in names.enumerated() {
      if ["value", "val", "arg", "input", "output", "result"].contains(name) { groups[column] = .values }
      if ["output", "result"].contains(name) { outputs.insert(column) }
      if ["input", "output", "result"].contains(name) { messages.insert(column) }
      if table.hasRecords, ["clientid", "client", "thread"].contains(name) { groups[column] = .processes }
      // Events use these columns only if `--field` names them.
      if !table.hasRecords, name != "value" { groups[column] = nil }
    }
    for (field, group) in [(ReadingOptions.Field.value, Group.values), (.key, .keys), (.process, .processes)] {
      if let column = table.columns[field] { groups[column] = group }
    }
  }

  private mutating func inferObject(_ isStopped: () -> Bool) throws(LogError) {
    let valueColumns = groups.indices.filter { groups[$0] == .values }
    var seen: Set<Function> = []
    var readsNumbers = false
    var lists = KeyedLists()
    try table.forEachRow(in: file, isStopped: isStopped) { _, _, cells in
      guard isOperation(cells) else { return }
      let function = function(of: cells)
      for column in valueColumns where column < cells.cells.count && lists.needsMoreCells {
        let isReply = isReply(cells, in: column, function)
        cells.bytes[cells.cells[column].trimmed].withUnsafeBytes { lists.note($0, isReply: isReply) }
      }

      guard let function else { return }
      seen.insert(function)
      guard function == .append || function.returnsValue && !readsNumbers else { return }
      for column in valueColumns where column < cells.cells.count {
        let text = cells.bytes[cells.cells[column].trimmed]
        if function == .append, text.first == UInt8(ascii: "[") { readsCollections = false }
        if function.returnsValue, text.withUnsafeBytes(CellLiteral.form) == .number { readsNumbers = true }
      }
    }

    let mayHavePairs = table.options.keys == nil && table.columns[.key] == nil
    holdsKeys =
      seen.contains(.txn) || lists.areTransactions || table.options.keys == .pairs || mayHavePairs && lists.arePairs

    if !seen.isDisjoint(with: [.write, .put, .cas]) { readsCollections = false }
    // The object says nothing about the type of its keys.
    guard !holdsKeys else { return }
    if seen.contains(.append) { requiredReading = .text }
    if table.options.type == .counter || seen.contains(.add) && readsNumbers { requiredReading = .typed }
  }

  /// Whether a cell may hold an acknowledgement or an error, instead of the operation's value.
  private func isReply(_ row: CSVRow, in column: Int, _ function: Function?) -> Bool {
    let type = table.hasRecords ? nil : table.type(of: row)
    let isCall = type.map { $0 == "invoke" } ?? !outputs.contains(column)
    return type == "fail" || type == "info" || !isCall && function?.returnsValue == false
  }

  /// The initial value counts as a value that was written.
  private mutating func noteInitialValue() {
    let text = Array(table.options.initial?.utf8 ?? "".utf8)
    text.withUnsafeBytes { text in
      guard CellLiteral.form(of: text) == .number else { return }
      try? columns[Group.values.rawValue].note(.init(text: text, trimmed: text, isQuoted: false), .argument)
    }
  }

  // MARK: Ambiguities

  /// What the verdict may depend on, and the readings that differ from the inferred types. Nil if the types are certain.
  var ambiguity: (description: String, readings: [Reading])? {
    let open = Group.allCases.filter {
      columns[$0.rawValue].ambiguity != nil && ($0 != .values || requiredReading == nil)
    }
    guard table.options.cells == nil, let first = open.first else { return nil }
    let readings = Reading.allCases.filter { reading in open.contains { columns[$0.rawValue].differs(under: reading) } }
    return (columns[first.rawValue].ambiguity!, readings)
  }

  // MARK: Events

  /// Appends a row as a map from the column names to typed values.
  ///
  /// - Parameter reading: The reading for the ambiguous columns, or nil to use the inferred types.
  mutating func append(_ cells: CSVRow, line: Int, _ reading: Reading?, to buffer: inout EventBuffer) throws(LogError) {
    let event = buffer.open(.object)
    try forEachCell(cells, line: line) { column, cell, role, types throws(JSONText.Failure) in
      buffer.append(string: types.table.header.names[column])
      guard let group = types.groups[column] else {
        let isValue = try types.literal.append(cell.trimmed, CellLiteral.form(of: cell.trimmed), to: &buffer)
        if !isValue { buffer.append(.string, cell.trimmed) }
        return
      }

      let open = types.columns[group.rawValue].ambiguity == nil ? nil : reading
      let chosen = types.table.options.cells ?? (group == .values ? types.requiredReading : nil) ?? open
      try types.columns[group.rawValue].append(cell, role, chosen, to: &buffer)
    }
    buffer.close(event)
  }

  private mutating func forEachCell(
    _ row: CSVRow, line: Int,
    _ body: (Int, CellColumn.Cell, CellColumn.Role, inout CSVTypes) throws(JSONText.Failure) -> Void
  ) throws(LogError) {
    let function = function(of: row)
    let type = table.hasRecords ? nil : table.type(of: row)
    let hasBareCell = row.cells.contains { !$0.isQuoted && !$0.range.isEmpty }

    do throws(JSONText.Failure) {
      try row.bytes.withUnsafeBufferPointer { bytes throws(JSONText.Failure) in
        func text(_ range: Range<Int>) -> UnsafeRawBufferPointer {
          UnsafeRawBufferPointer(UnsafeBufferPointer(rebasing: bytes[range]))
        }
        for (column, found) in row.cells.prefix(groups.count).enumerated() where !table.header.names[column].isEmpty {
          let cell = CellColumn.Cell(
            text: text(table.isPadded ? found.trimmed : found.range), trimmed: text(found.trimmed),
            isQuoted: found.isQuoted && hasBareCell, isEmptyString: found.isQuoted && found.range.isEmpty)
          let role = groups[column] == .values ? role(of: cell, in: column, function, type: type) : .argument
          try body(column, cell, role, &self)
        }
      }
    } catch { throw LogError(error.reason, file: file, line: line) }
  }

  /// - Parameter type: The type of the event, or nil if the row is a record.
  private func role(of cell: CellColumn.Cell, in column: Int, _ function: Function?, type: String?) -> CellColumn.Role {
    if holdsKeys, CellLiteral.form(of: cell.trimmed) == .collection { return .collection }
    if type == "fail" || type == "info" { return .reply }
    if messages.contains(column), cell.trimmed.first == UInt8(ascii: "{"), table.hasRecords { return .collection }
    let isCall = type.map { $0 == "invoke" } ?? !outputs.contains(column)

    switch function {
    case .read, .get, .finalRead, .dequeue, .pop, .generate:
      if type == "invoke" { return .placeholder }
      if requiredReading == .text, CellLiteral.form(of: cell.trimmed) != .collection { return .result }
      return readsCollections && [.read, .get, .finalRead].contains(function) ? .collection : .result
    case .contains where Self.isMembership(cell.trimmed): return .collection
    case .write, .put, .append, .add, .remove, .contains, .enqueue, .push, .delete: return isCall ? .argument : .reply
    case .acquire, .release: return .reply
    case .cas: return isCall ? .collection : .reply
    case .echo: return isCall ? .argument : .collection
    case .txn, .transfer, .drain, .send, .poll, .assign, .subscribe, .crash: return .collection
    case nil: return CellLiteral.form(of: cell.trimmed) == .collection ? .collection : isCall ? .argument : .result
    }
  }

  private static func isMembership(_ text: UnsafeRawBufferPointer) -> Bool {
    guard CellLiteral.form(of: text) == .collection else { return false }
    let last = text.dropLast().reversed().prefix { $0 > 0x20 && $0 != UInt8(ascii: ",") }.reversed()
    return [.null, .boolean].contains(Array(last).withUnsafeBytes(CellLiteral.form))
  }

  private mutating func function(of row: CSVRow) -> Function? {
    guard table.options.workload != .object, let name = row.word(table.columns[.f]) else { return nil }
    if let known = functions[name] { return known }
    let function = table.options.function(named: name)
    if functions.count < 1_000 { functions.updateValue(function, forKey: name) }
    return function
  }

  private func isOperation(_ row: CSVRow) -> Bool {
    guard table.isEvent(row), case let process = row.word(table.columns[.process]), process != "nemesis" else {
      return false
    }
    let ignored = table.options.ignored
    return ignored.isEmpty || ![process, row.word(table.columns[.f])].contains { $0.map(ignored.contains) == true }
  }
}

/// Finds out whether the values of a table are transactions, or may be `[KEY VALUE]` pairs. As in other formats, the first
/// value decides. A cell in brackets can also be text, so pairs count only if all other values are in brackets too.
private struct KeyedLists {
  private(set) var areTransactions: Bool = false
  private(set) var arePairs: Bool = false
  private var isFirst: Bool = true

  var needsMoreCells: Bool { isFirst || arePairs }

  mutating func note(_ text: UnsafeRawBufferPointer, isReply: Bool) {
    let form = CellLiteral.form(of: text)
    guard form != .null, !isEqual(text, "[]"), form == .collection || !isReply else { return }
    if form != .collection { arePairs = false }
    guard isFirst else { return }
    isFirst = false

    var literal = CellLiteral()
    var buffer = EventBuffer()
    guard (try? literal.append(text, form, to: &buffer)) == true else { return }
    areTransactions = buffer.withText { $0.isTransaction(0) || $0.isKeyedTransaction(0) }
    arePairs = !areTransactions && buffer.withText { $0.pair(0) != nil }
  }
}

extension CSVTable.Row.State {
  fileprivate var isComplete: Bool {
    switch self {
    case .whole, .unfinished: true
    case .unclosed, .damaged: false
    }
  }
}
