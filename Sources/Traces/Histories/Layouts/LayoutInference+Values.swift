// Finds the arguments, the results and the keys of operations.
extension LayoutInference {
  /// The texts that updates have written, or that the store has from the start.
  var written: Set<String> {
    let values = cells(argument, in: updates).flatMap { [$0] + $0.parts + $0.parts.flatMap(\.parts) }
    return Set(values.filter { $0.isScalar && $0.type != .null }.map(\.text) + [given.initial].compactMap(\.self))
  }

  var conditionals: [Item] { operations.filter { function(of: $0)?.isConditional == true } }

  /// The field in which reads have their results.
  var returned: String? { layout.readsValues ? argument : result ?? argument }

  /// The first field deep inside the reply in which most reads have a value that was written.
  var nestedResult: String? {
    let names = sample.deepNames.filter { $0.hasPrefix("\(layout.replyField).") }
    guard !names.isEmpty else { return nil }
    let written = written
    let reads = reads
    return names.first { name in
      2 * cells(name, in: reads).count { written.contains($0.text) } > cells(name, in: reads).count
    }
  }

  mutating func findValues() {
    findMessages()
    findArgument()
    let hasOwnNames = layout.translatesWords || layout.field(for: .value) != nil
    if layout.hasRecords || given.roles[.result] != nil || hasOwnNames {
      findResult()
    }
    findPositionsOfValues()
    findWordsInResults()

    let swaps = cells(argument, in: items.filter { function(of: $0) == .cas })
    let isSplit = !sample.isTable && !swaps.isEmpty && swaps.allSatisfy(\.isScalar)
    if swaps.isEmpty, !conditionals.isEmpty,
      let old = named(given.roles[.expected]) ?? unused.first(where: { FieldName($0).isExpectation }),
      let new = unused.first(where: { FieldName($0).isArgument && !cells($0, in: conditionals).isEmpty })
    {
      // A `cas` has a field of its own for its new value.
      assign(.expected, to: old)
      return assign(.value, to: new)
    }
    if let name = named(given.roles[.expected]) ?? (isSplit ? unused.first { FieldName($0).isExpectation } : nil) {
      assign(.expected, to: name)
    }
  }

  /// Finds the maps that hold a record's request and its reply.
  private mutating func findMessages() {
    guard layout.hasRecords, let request else { return }
    used.insert(request)
    if RecordLayout.plain(request) != "input" { assign(.request, to: request) }
    key = standard("\(request).key")
    argument = standard("\(request).value", "\(request).val", "\(request).arg")
    used.formUnion([key, argument].compactMap(\.self))
  }

  private mutating func findArgument() {
    if let name = given.fields[.value] {
      // The reader handles a top-level name, which may be that of the results alone.
      let own = named(name) ?? nil
      argument = argument ?? (cells(own, in: updates).isEmpty ? standard("value") : own)
      if let own, sample.isNested(own) { lift(.value, from: own) } else if own != argument { result = own }
      return used.formUnion([own, argument].compactMap(\.self))
    }
    guard argument == nil else { return }

    let known = layout.hasRecords ? standard("value", "val", "arg", "input") : standard("value")
    if let known {
      argument = known
      used.insert(known)
      return findKeysInValues(known)
    }
    let calls = calls.filter { function(of: $0)?.takesArgument == true }
    let candidates = (unused + unusedNested).filter { name in
      let cells = cells(name, in: calls)
      return 2 * cells.count > calls.count && !FieldName(name).isMoment && !FieldName.leaf(name).isKey
        && cells.contains { $0.type != .boolean }
    }
    if let name = candidates.first(where: { FieldName.leaf($0).isArgument }) {
      argument = name
      assign(.value, to: name)
    } else if let name = candidates.first(where: hasPositionalArguments) {
      key = name
      argument = name
      assign(.arguments, to: name)
    } else if !calls.isEmpty, operations.allSatisfy({ [.add, .remove, .contains].contains(function(of: $0)) }),
      given.fields[.key] == nil, let name = standard("key")
    {
      // A set's elements are often called its keys.
      argument = name
      assign(.value, to: name)
    } else {
      // Values are seldom written twice, and are read again.
      layout.candidates[.value] = candidates.max { matches(in: $0, of: $0) < matches(in: $1, of: $1) }
    }
  }

  /// Whether a field has lists such as `["x", 1]` for writes, and `["x"]` for reads.
  private func hasPositionalArguments(_ name: String) -> Bool {
    let lists = cells(name, in: calls.filter { function(of: $0)?.returnsValue == true })
    return FieldName(name).isRequest && !lists.isEmpty && lists.allSatisfy { $0.type == .list && $0.parts.count == 1 }
  }

  /// The number of distinct values that updates have in one field, and reads in another.
  private func matches(in read: String, of write: String) -> Int {
    Set(cells(read, in: reads).map(\.text)).intersection(cells(write, in: updates).map(\.text)).count
  }

  private mutating func lift(_ role: FieldLayout.Role, from name: String) {
    options.fields[role == .key ? .key : .value] = nil
    if role == .key { key = name } else { argument = name }
    assign(role, to: name)
  }

  /// Recognises the values `{"key": "x", "value": 1}` and `{"x": 1}`, by the reads that name a key but have no value.
  private mutating func findKeysInValues(_ name: String) {
    let maps = cells(name).filter { $0.type == .map }
    guard given.keys == nil, given.fields[.key] == nil, standard("key") == nil, !sample.isTable, !maps.isEmpty,
      2 * maps.count > items.count,
      items.allSatisfy({ function(of: $0)?.types.isDisjoint(with: [.register, .casRegister]) != true })
    else { return }

    let keyName = maps[0].names.first { FieldName($0).isKey }
    let valueName = maps.lazy.flatMap(\.names).first { FieldName($0).isArgument }
    let readMaps = cells(name, in: items.filter { function(of: $0)?.returnsValue == true })
    if let keyName, let valueName,
      maps.allSatisfy({ $0.names.contains(keyName) && Set($0.names).isSubset(of: [keyName, valueName]) })
    {
      guard readMaps.contains(where: { $0.parts.count { $0.type != .null } == 1 }) else {
        let other = [Self.option("key", "\(name).\(keyName)"), Self.option("value", "\(name).\(valueName)")]
        return alternatives.append(
          .init(
            doubt: "whether \(name).\(keyName) is a key", own: [Option("--keys", "none")], other: other,
            isLikelier: true))
      }
      lift(.key, from: "\(name).\(keyName)")
      lift(.value, from: "\(name).\(valueName)")
    } else if maps.allSatisfy({ $0.names.count == 1 }), readMaps.contains(where: { $0.parts.first?.type == .null }) {
      options.keys = .pairs
      layout.hasEntries = true
      layout.choices.append("each \(name) maps a key to a value")
    }
  }

  private mutating func findResult() {
    let known = layout.hasRecords ? standard("output", "result") : nil
    if let name = named(given.roles[.result]) {
      result = name
      if let known, known != name, known != given.roles[.status] { assign(.none, to: known) }
      if let name { assign(.result, to: name) }
      return
    }
    guard result == nil else {
      // The name that the user has given may be that of a field inside the reply.
      if let known, cells(known).contains(where: { $0.type == .map }) { used.insert(known) }
      return
    }

    let written = written
    func score(_ name: String?) -> Int { cells(name, in: reads).count { written.contains($0.text) && $0.isScalar } }
    let candidates = unused.filter { FieldName($0).isResult && $0 != given.roles[.status] }
    if splitReply(among: candidates + [known].compactMap(\.self)) { return }
    // If reads have their values next to a reply, and not inside it, the reply holds only details such as a version.
    let replies = candidates.filter { name in
      let parts = cells(name, in: reads).flatMap(\.parts)
      let hasOnlyDetails = score(argument) > 0 && !parts.isEmpty && !parts.contains { written.contains($0.text) }
      return cells(name).contains { $0.type == .map } && known == nil && !hasOnlyDetails
    }
    let best = candidates.filter { score($0) > 0 || argument == nil }.max { score($0) < score($1) }

    if let known, known != given.roles[.status], score(known) >= score(best), !isStatus(known, written) {
      result = known
      used.insert(known)
      // The field may have results only for some operations, such as `cas`.
      layout.readsValues = cells(known, in: reads).isEmpty && score(argument) > 0
      if layout.readsValues { assign(.result, to: known, isStandard: true) }
    } else if let name = (score(best) > score(argument) ? best : nil) ?? replies.first ?? emptyResults(candidates) {
      result = name
      assign(.result, to: name)
    }

    guard let result, let argument, !layout.readsValues, score(argument) > 0,
      cells(result, in: reads).allSatisfy(\.isScalar),
      reads.contains(where: {
        $0[argument] != nil && $0[argument]?.text != $0[result]?.text && !OutcomeWords.isPlaceholder($0[argument]!.text)
      })
    else { return }
    alternatives.append(
      .init(
        doubt: "whether reads return \(result) or \(argument)", own: [Self.option("result", result)],
        other: [Self.option("result", nil)]))
  }

  /// Takes a reply apart if the reader would not understand its status, such as an HTTP code.
  private mutating func splitReply(among replies: [String]) -> Bool {
    for reply in replies where given.roles[.status] == nil {
      let parts = sample.nestedNames.filter { $0.hasPrefix("\(reply).") }
      guard let status = parts.first(where: { FieldName.leaf($0).isStatus }),
        !cells(status).allSatisfy({ OperationRecords.isStatus($0.text) }),
        let value = parts.first(where: { FieldName.leaf($0).isArgument || FieldName.leaf($0).isResult && $0 != status })
      else { continue }
      used.insert(reply)
      result = value
      assign(.result, to: value)
      assign(.status, to: status)
      if let error = parts.first(where: { FieldName.leaf($0).isError }) { assign(.error, to: error) }
      return true
    }
    return false
  }

  /// A field for results in which no read has a value that was written. That may be just what is wrong with the store.
  private func emptyResults(_ candidates: [String]) -> String? {
    guard cells(argument, in: reads).allSatisfy({ OutcomeWords.isPlaceholder($0.text) && $0.isScalar }) else {
      return nil
    }
    return candidates.first { !isStatus($0, written) && !cells($0, in: reads).isEmpty }
  }

  /// Whether the reads have only words such as `ok` in a field, and no values.
  func isStatus(_ name: String, _ written: Set<String>) -> Bool {
    let cells = cells(name, in: reads)
    let successes = cells.filter { OutcomeWords.status($0.text, given) == .outcome(.ok) }
    // A counter returns numbers that nobody has written.
    let isCounted =
      items.contains { function(of: $0) == .add } && successes.allSatisfy { $0.type == .number }
      && self.cells(argument, in: reads).allSatisfy { OutcomeWords.isPlaceholder($0.text) }
    return 2 * successes.count > cells.count && !isCounted
      && cells.allSatisfy { $0.isScalar && !written.contains($0.text) }
  }

  /// Finds the words among the results that nobody has written, and that are errors or say that there is no value.
  private mutating func findWordsInResults() {
    guard let returned else { return }
    let plain = operations.filter { item in
      guard let function = function(of: item), !Answers.functions.contains(function), function != .contains else {
        return false
      }
      return function.returnsValue || returned == result
    }
    let texts = cells(returned, in: plain).filter { $0.type == .string || $0.text == "-1" }.map(\.text)
    let isCounter = items.contains { function(of: $0) == .add }
    for word in Set(texts).subtracting(written).sorted() where !(isCounter && word == "-1") {
      let isDeclared = given.errors.contains { !$0.text.isEmpty && word.contains($0.text) }
      let status = OutcomeWords.status(word, given)
      if OutcomeWords.maySayNothing(word), !isDeclared, status != .outcome(.ok), status == nil || returned != result {
        alternatives.append(
          .init(
            doubt: "whether \(word) means that there is no value", own: [Option("--error", "\(word)=ok")],
            other: [Option("--error", "\(word)=absent")], isLikelier: true))
      } else if isDeclared || Int(word) == nil && ![nil, .outcome(.ok), .refusal].contains(status),
        layout.hasRecords || isDeclared || returned == result
      {
        layout.errorsInResults.insert(word)
      }
    }
    guard !layout.errorsInResults.isEmpty else { return }
    if layout.roles[returned] == nil { assign(returned == result ? .result : .value, to: returned, isStandard: true) }
    layout.choices.append(
      "\(layout.errorsInResults.sorted().prefix(5).joined(separator: " and ")) in \(returned) is no value")
  }

  // MARK: Keys

  mutating func findKey() {
    if let parts = given.fields[.key]?.split(separator: "+").map(String.init), parts.count == 2,
      parts.allSatisfy(sample.names.contains)
    {
      assign(.scope, to: parts[0])
      return lift(.key, from: parts[1])
    }
    defer { findScope() }
    if case let name?? = named(given.fields[.key]), sample.isNested(name), layout.field(for: .key) == nil {
      return lift(.key, from: name)
    }
    key = key ?? named(given.fields[.key]) ?? standard("key")
    let hasOwnKeys = cells(argument).contains { $0.type == .list } || options.keys == .pairs
    guard key == nil, given.fields[.key] == nil, !hasOwnKeys, !items.contains(where: { function(of: $0) == .transfer })
    else {
      return used.formUnion([key].compactMap(\.self))
    }

    let nested = unusedNested.filter { $0 != argument }
    let candidates = (unused + nested).filter(mayBeKey)
    if let name = candidates.first(where: { FieldName.leaf($0).isKey }) {
      key = name
      return nested.contains(name) ? lift(.key, from: name) : rename(.key, to: name)
    }
    // The results of a lock, a counter or a set do not come from one update, so they cannot tell a key from a host.
    let hasNoSources = updates.allSatisfy { [.add, .remove, .contains].contains(function(of: $0)) }
    for name in candidates.filter({ FieldName.leaf($0).isObject || separatesValues($0) }).prefix(3) {
      alternatives.append(
        .init(
          doubt: "whether the field \(name) is a key", own: [Self.option("key", nil)],
          other: [Self.option("key", name)], isLikelier: true, field: name,
          needsViolation: hasNoSources && !FieldName.leaf(name).isObject))
    }
  }

  /// Two tables may each have a row with the same key.
  private mutating func findScope() {
    guard let key, given.fields[.key] == nil, sample.names.contains(key), layout.roles[key] != .arguments else {
      return
    }
    for name in unused where FieldName(name).isObject && mayBeKey(name) {
      alternatives.append(
        .init(
          doubt: "whether the field \(name) is a part of the key", own: [Self.option("key", key)],
          other: [Self.option("key", "\(name)+\(key)")], isLikelier: true))
    }
  }

  /// Whether every operation has one of a few names in a field, which do not just tell its kind or its place.
  private func mayBeKey(_ name: String) -> Bool {
    let cells = cells(name, in: calls)
    let count = Set(cells.map(\.text)).count
    guard cells.count == calls.count, count > 1, cells.allSatisfy({ $0.type == .string || $0.type == .number }) else {
      return false
    }
    let field = FieldName.leaf(name)
    if field.isKey || field.isObject { return true }

    let kinds = Dictionary(grouping: calls) { function(of: $0) }.values
    let isTime = field.isMoment || field.isStart || field.isEnd || field.isDuration
    return count < cells.count && !field.isPlace && !isTime
      && kinds.contains { Set(self.cells(name, in: $0).map(\.text)).count > 1 }
  }

  /// Whether reads return what was written with the same value in a field. A faulty store may break that now and then.
  private func separatesValues(_ name: String) -> Bool {
    guard let argument, let returned else { return false }
    var groups: [String: Set<String>] = [:]
    for item in updates {
      if let value = item[argument]?.text, let group = item[name]?.text { groups[value, default: []].insert(group) }
    }
    let agreements = reads.compactMap { item -> Bool? in
      guard let group = item[name]?.text, let value = (item["\(returned).value"] ?? item[returned])?.text else {
        return nil
      }
      return groups[value]?.contains(group)
    }
    return 10 * agreements.count { !$0 } <= agreements.count
  }

  // MARK: Types

  /// Some stores return every value as a string. Then no read would equal any write.
  mutating func findTypesOfValues() {
    defer { finishTranslation() }
    guard !sample.isTable else { return }
    layout.comparesText = given.cells == .text
    let writes = cells(argument, in: items.filter { [.write, .put].contains(function(of: $0)) })
    let results = cells(returned, in: reads)
    let types = Set(writes.map(\.type))
    guard given.cells == nil, let type = Array(types).only, type == .number || type == .string, !results.isEmpty,
      results.allSatisfy({ $0.type == (type == .number ? .string : .number) }),
      !Set(writes.map(\.text)).isDisjoint(with: results.map(\.text))
    else { return }
    alternatives.append(
      .init(
        doubt: "whether a number equals a string with the same digits", own: [Option("--cells", "typed")],
        other: [Option("--cells", "text")], isLikelier: true))
  }

  /// A log has no types, so a value such as `1.10` may be a number or a text.
  mutating func doubtNumbersInText() {
    let cells = [argument, returned, key].flatMap { self.cells($0) }
    guard given.cells == nil,
      let cell = cells.first(where: {
        $0.type == .string && Array($0.text.utf8).withUnsafeBytes(CellLiteral.form) == .number
      })
    else { return }
    alternatives.append(
      .init(
        doubt: "whether \(cell.text) is a number", own: [Option("--cells", "text")], other: [Option("--cells", "typed")]
      ))
  }

  /// The translation writes the values itself, so it has to know their fields even if they are standard.
  private mutating func finishTranslation() {
    guard layout.translates else { return }
    if let argument, !argument.contains(".") || sample.names.contains(argument), layout.roles[argument] == nil {
      assign(.value, to: argument, isStandard: true)
    }
    for role in [FieldLayout.Role.ifVersion, .ifAbsent]
    where used.contains(role.rawValue) && layout.roles[role.rawValue] == nil {
      assign(role, to: role.rawValue, isStandard: true)
    }
    if let result, layout.roles[result] == nil { assign(.result, to: result, isStandard: true) }
    if layout.roles[named(given.fields[.value]).flatMap(\.self) ?? ""] != nil { options.fields[.value] = nil }
  }
}
