// Finds the fields that make a write conditional.
extension LayoutInference {
  private var writes: [Item] { calls.filter { [.write, .put].contains(function(of: $0)) } }

  private var deletes: [Item] { calls.filter { function(of: $0) == .delete } }

  /// The unused fields at any depth, including those in a reply.
  private var unusedAtAnyDepth: [String] {
    let wholes = used.subtracting([request, result].compactMap(\.self)).union(given.ignored)
    return unused
      + (sample.nestedNames + sample.deepNames).filter { name in
        !used.contains(name) && !given.ignored.contains(name) && !wholes.contains { name.hasPrefix("\($0).") }
      }
  }

  /// The unused fields and the extra arguments that only writes and deletes have.
  private var fieldsOfWrites: [String] {
    let queries = items.filter { function(of: $0)?.returnsValue == true }
    let writes = writes + deletes
    let extras = sample.elementNames.filter { name in
      layout.field(for: .arguments).map { name.hasPrefix("\($0).") } == true && !given.ignored.contains(name)
        && !used.contains(name)
    }
    return (unusedAtAnyDepth + extras).filter { name in
      !name.hasPrefix("\(result ?? "").") && !cells(name, in: writes).isEmpty
        && cells(name, in: writes).allSatisfy(\.isScalar)
        && cells(name, in: queries).allSatisfy { OutcomeWords.isPlaceholder($0.text) }
    }
  }

  mutating func findConditions() {
    assignGivenConditions()
    layout.hasConditionalWrites = given.outcomes.contains { $0.meaning == .ifAbsent }
    if sample.names.contains("if-value") { used.insert("if-value") }
    guard !writes.isEmpty else { return }
    if sample.names.contains("if-value") { doubtWritesWithoutCondition("if-value") }
    findExpectedValues()
    findVersions()
  }

  private mutating func assignGivenConditions() {
    for (role, own) in [
      (ReadingOptions.Role.ifVersion, FieldLayout.Role.ifVersion), (.ifAbsent, .ifAbsent), (.version, .version),
    ] {
      let usual = sample.spelling(of: role.rawValue).flatMap { used.contains($0) ? nil : $0 }
      guard let name = named(given.roles[role]) ?? (role == .version ? nil : usual) else {
        if given.roles[role] != nil, let usual { assign(.none, to: usual) }
        continue
      }
      if let usual, usual != name { assign(.none, to: usual) }
      if layout.roles[name] == .ifVersion { continue }
      if given.roles[role] == nil, name == role.rawValue {
        used.insert(name)
      } else {
        assign(own, to: name, isStandard: given.roles[role] == nil)
      }
    }

    let condition = layout.field(for: .ifVersion)
    layout.isConditionAlsoVersion =
      layout.field(for: .version) == nil && given.roles[.version] != ReadingOptions.absent
      && !cells(condition, in: reads).isEmpty
    if case .some(.some) = named(given.roles[.version]), options.type == nil { options.type = .versioned }
  }

  // MARK: Expected values

  private mutating func findExpectedValues() {
    if layout.field(for: .expected) == nil, given.roles[.expected] == nil {
      let candidates = fieldsOfWrites.filter(holdsEarlierValues)
      if let name = candidates.first(where: { FieldName.leaf($0).isExpectation }) { assign(.expected, to: name) }
      for name in candidates.prefix(2) where layout.field(for: .expected) == nil {
        alternatives.append(
          .init(
            doubt: "whether \(name) is the value that a write expects to replace", own: [Option("--ignore", name)],
            other: [Self.option("expected", name)], isLikelier: true, field: name, addsConditions: true))
      }
    }
    if let name = layout.field(for: .expected), !cells(name, in: writes).isEmpty { doubtWritesWithoutCondition(name) }
  }

  /// A write that expects no value may be unconditional, or may require that its key is absent.
  private mutating func doubtWritesWithoutCondition(_ name: String) {
    let patterns = Set(writes.map { $0[name]?.text ?? OutcomeRule.null }).intersection([OutcomeRule.null, ""])
    // A writer that leaves the field out has no condition in mind.
    guard patterns.contains("") || writes.contains(where: { $0[FieldSample.nullName(name)] != nil }) else { return }
    // A delete never requires an absent key.
    let functions: [String?] = deletes.isEmpty ? [nil] : Set(writes.map { "\(function(of: $0)!.name)" }).sorted()
    let rules = functions.flatMap { function in
      patterns.sorted().map { OutcomeRule(.ifAbsent, function: function, field: name, pattern: $0) }
    }
    guard !given.outcomes.contains(where: { $0.field == name }) else { return }
    alternatives.append(
      .init(
        doubt: "whether a write with an empty \(name) requires an absent key",
        own: rules.map { OutcomeRule(.ok, function: $0.function, field: name, pattern: $0.pattern).option },
        other: rules.map(\.option),
        addsConditions: true))
  }

  /// Whether most writes with the field have in it the value of another write to their key, from about the same time.
  private func holdsEarlierValues(_ name: String) -> Bool {
    var matches = 0
    var texts: [String] = []
    let updates = calls.filter { [.write, .put, .delete].contains(function(of: $0)) }
    for writes in Dictionary(grouping: updates, by: { item in key.flatMap { Self.scalar(item[$0], at: 0) } }).values {
      let values = writes.map { function(of: $0) == .delete ? nil : value(of: $0) }
      for (index, item) in writes.enumerated() {
        guard let text = item[name]?.text, !text.isEmpty, item[name]?.type != .boolean else { continue }
        texts.append(text)
        let near = values[max(0, index - 64)..<min(values.count, index + 8)]
        if text != values[index], near.contains(text) || text == given.initial { matches += 1 }
      }
    }
    // A setting such as a number of retries may equal a value by chance, but it repeats.
    return 2 * matches >= max(1, texts.count) && 4 * Set(texts).count >= min(texts.count, 12)
  }

  private func value(of write: Item) -> String? {
    guard let argument else { return nil }
    let name = layout.functionField.flatMap { write[$0]?.text } ?? ""
    return Self.scalar(write[argument], at: layout.valuePositions[name] ?? 1)
  }

  private static func scalar(_ cell: FieldSample.Cell?, at position: Int) -> String? {
    cell.flatMap { $0.isScalar ? $0.text : $0.parts.dropFirst(position).first?.text }
  }

  // MARK: Versions

  private mutating func findVersions() {
    let others = unusedAtAnyDepth.filter { !FieldName.leaf($0).isPlace && !FieldName.leaf($0).isProcess }
    if let condition = layout.field(for: .ifVersion)
      ?? sample.spelling(of: "if-version").flatMap({ used.contains($0) ? $0 : nil })
    {
      guard given.roles[.version] == nil, !sample.names.contains("version"), !layout.isConditionAlsoVersion,
        let name = others.first(where: { identifiesValues($0) && names(versionsIn: $0, condition) })
      else { return }
      return assign(.version, to: name)
    }
    guard given.roles[.ifVersion] == nil else { return }

    let ofWrites = fieldsOfWrites.filter { name in !alternatives.contains { $0.field == name && $0.addsConditions } }
    let versions = others.filter(identifiesValues)
    let pairs = ofWrites.flatMap { condition in versions.filter { $0 != condition }.map { (condition, $0) } }
    var readings = pairs.filter { names(versionsIn: $1, $0) }.map { (condition: $0, version: Optional($1)) }
    readings += others.filter(isReadAndPassedOn).map { ($0, nil) }
    if readings.isEmpty { readings = ofWrites.filter { others.contains($0) && isCounter($0) }.map { ($0, nil) } }

    for (condition, version) in readings.prefix(2) {
      alternatives.append(
        .init(
          doubt: "whether \(condition) is the version that a write requires", own: [Option("--ignore", condition)],
          other: [Self.option("if-version", condition)] + (version.map { [Self.option("version", $0)] } ?? []),
          isLikelier: true, field: condition, addsConditions: true))
    }
  }

  /// The texts that a field has in some items, each with the key and the value that its item has read or written.
  private func tokens(in name: String, of items: [Item]) -> [(key: String, token: String, value: String)] {
    items.compactMap { item in
      guard let cell = item[name], cell.isScalar, cell.type != .boolean, !OutcomeWords.isPlaceholder(cell.text) else {
        return nil
      }
      let result = returned.flatMap { item["\($0).value"] ?? item[$0] }
      let value = function(of: item)?.returnsValue == true ? result?.text : value(of: item)
      return (key.flatMap { Self.scalar(item[$0], at: 0) } ?? "", cell.text, value ?? "")
    }
  }

  /// Whether a field may hold versions, because each of its texts goes with one value of a key.
  private func identifiesValues(_ name: String) -> Bool {
    let fromReads = tokens(in: name, of: reads)
    let all = fromReads.isEmpty ? tokens(in: name, of: operations) : fromReads
    let values = Dictionary(grouping: all) { [$0.key, $0.token] }.values.map { Set($0.map(\.value)).count }
    // A faulty store may break the rule now and then.
    return !all.isEmpty && 10 * values.count { $0 > 1 } <= values.count
  }

  /// Whether most conditions are texts that the same key has in another field of another operation.
  private func names(versionsIn name: String, _ condition: String) -> Bool {
    let versions = Set(tokens(in: name, of: operations).map { [$0.key, $0.token] })
    let conditions = tokens(in: condition, of: (writes + deletes).filter { $0[condition]?.text != $0[name]?.text })
    let matches = conditions.filter { versions.contains([$0.key, $0.token]) }
    return 2 * matches.count >= max(1, conditions.count)
      && 4 * Set(matches.map(\.token)).count >= min(matches.count, 12)
  }

  /// Whether writes have in a field the version that was read with an earlier value, rather than their own version.
  private func isReadAndPassedOn(_ name: String) -> Bool {
    let read = tokens(in: name, of: reads)
    let written = tokens(in: name, of: writes)
    guard !read.isEmpty, !written.isEmpty, identifiesValues(name) else { return false }
    let values = Dictionary(read.map { ([$0.key, $0.token], $0.value) }) { first, _ in first }
    let versions = Dictionary(grouping: read) { [$0.key, $0.value] }.values.map { Set($0.map(\.token)).count }
    let passed = written.count { write in values[[write.key, write.token]].map { $0 != write.value } ?? false }
    let ownVersions = Set(read.map { [$0.key, $0.value, $0.token] })
    return 2 * passed > written.count && 10 * versions.count { $0 > 1 } <= versions.count
      && !written.contains { ownVersions.contains([$0.key, $0.value, $0.token]) }
  }

  /// Whether a field counts the writes of each key, apart from a few that have the same number.
  private func isCounter(_ name: String) -> Bool {
    let all = writes.compactMap { item in
      item[name].flatMap { Int($0.text) }.map { (key: key.flatMap { Self.scalar(item[$0], at: 0) }, number: $0) }
    }
    let numbers = Dictionary(grouping: all, by: \.key).values.map { Set($0.map(\.number)) }
    return all.count > 2 && all.count == cells(name, in: writes).count && numbers.contains { $0.count > 1 }
      && 3 * numbers.reduce(0) { $0 + $1.count } >= 2 * all.count
      && numbers.allSatisfy { -1...1 ~= $0.min()! && $0.max()! < $0.count + 2 }
  }

  // MARK: Lists of arguments

  /// In `SET x a EX 600` the value follows the key, and in `SETEX x 600 a` it does not. The reads show where it is.
  mutating func findPositionsOfValues() {
    guard let name = layout.field(for: .arguments) else { return }
    let results = Set(cells(result, in: reads).map(\.text))
    let updates = Dictionary(grouping: updates.filter { function(of: $0) != .cas }) {
      layout.functionField.flatMap($0.text) ?? ""
    }
    for (function, items) in updates {
      let lists = cells(name, in: items).map(\.parts)
      let scores = (1..<max(2, lists.map(\.count).min() ?? 0)).map { position in
        Set(lists.compactMap { $0.dropFirst(position).first?.text }).intersection(results).count
      }
      let position = scores[0] > 0 ? 1 : 1 + scores.firstIndex(of: scores.max()!)!
      layout.valuePositions[function] = position
      if position > 1 { layout.choices.append("the value of \(function) is \(name).\(position)") }
    }
  }
}

extension FieldSample.Item {
  fileprivate func text(_ name: String) -> String? { self[name]?.text }
}

extension Function {
  var mayHaveCondition: Bool { [.put, .write, .delete, .cas].contains(self) }
}
