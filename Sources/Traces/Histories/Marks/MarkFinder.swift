/// Finds the marks of a history, among the operations that count as successful. Takes O(unexplained values) time.
struct MarkFinder {
  private typealias Text = UnexplainedValues.Text
  private typealias Group = FieldContrast.Group

  private struct Cell: Hashable {
    let column: Int32
    let function: Int32
    let text: Text
  }

  private let traits: OperationTraits
  private let options: ReadingOptions
  private let routine: RoutineValues
  /// `answered` counts the queries that have returned a value, or the writes whose value was read.
  private var counts: [Cell: (all: Int, answered: Int)] = [:]
  private var totals: [(all: Int, answered: Int)]
  /// The counts among the updates that the store has refused.
  private var refusals: [Cell: Int] = [:]
  /// For each field, a hash of the set of successful operations that have it.
  private var presences: [Int32: UInt64] = [:]
  /// The fields that do more than repeat the key, as the name in a request's metadata does.
  private var unlikeKeys: Set<Int32> = []
  /// The functions that have been used with a condition.
  private var conditional: Set<Int32> = []
  /// The results that no update has written, and that may be error messages, with the functions that returned them.
  private var oddResults: [(function: String, text: String)] = []

  /// - Parameter returnsWrittenValues: Whether a query can only return a value that an update has as its argument.
  init(_ builder: borrowing HistoryBuilder, returnsWrittenValues: Bool) {
    traits = builder.traits
    options = builder.options
    routine = RoutineValues(builder)
    totals = traits.functions.map { _ in (0, 0) }
    let unwritten = returnsWrittenValues ? Self.unwrittenResults(builder.operations, builder.names) : []
    guard !traits.values.columns.isEmpty || !unwritten.isEmpty else { return }

    let results = Set(builder.operations.lazy.map(\.result).filter(Names.isValue))
    let refused = builder.answers.refusedOperations
    var strays: [Int32: Set<Int32>] = [:]
    for (index, operation) in traits.operations.enumerated() {
      let isTransaction = !builder.transactions.isEmpty
      let span = isTransaction ? builder.transactions[index].span : builder.operations[index].span
      guard span.outcome == .ok else { continue }
      guard !refused.contains(index) else {
        countRefusal(operation)
        continue
      }

      let isStray = !isTransaction && unwritten.contains(builder.operations[index].result)
      if isStray { strays[builder.operations[index].result, default: []].insert(operation.function) }
      let isRead = returnsWrittenValues && builder.operations[index].call.writtenValue.map(results.contains) == true
      count(operation, isAnswered: operation.isAnswered && !isStray || isRead)
      let key = isTransaction ? HistoryBuilder.openKey : builder.operations[index].key
      noteFields(of: index, key: key < 0 ? nil : builder.keys.text(of: key))
    }
    findOddResults(among: strays, builder.names, unwritten: unwritten)
  }

  private static func unwrittenResults(_ operations: [RecordedHistory.Operation], _ names: Names) -> Set<Int32> {
    var isWritten = [Bool](repeating: false, count: names.count)
    for operation in operations {
      switch operation.call {
      case .write(let value), .compareAndSet(_, let value), .enqueue(let value), .push(let value):
        if Names.isValue(value) { isWritten[Int(value)] = true }
      default: break
      }
    }
    return Set(operations.lazy.map(\.result).filter { Names.isValue($0) && !isWritten[Int($0)] })
  }

  private mutating func count(_ operation: OperationTraits.Operation, isAnswered: Bool) {
    if operation.isConditional { conditional.insert(operation.function) }
    let answers = isAnswered ? 1 : 0
    totals[Int(operation.function)].all += 1
    totals[Int(operation.function)].answered += answers
    func add(_ column: Int32, _ text: Text) {
      let cell = Cell(column: column, function: operation.function, text: text)
      counts[cell, default: (0, 0)].all += 1
      if isAnswered { counts[cell]!.answered += 1 }
    }
    let traits = traits
    traits.forEachEntry(of: operation) { if $0.text != UnexplainedValues.none { add($0.column, $0.text) } }
    if let column = traits.replyColumn, operation.reply != UnexplainedValues.none { add(column, operation.reply) }
  }

  private mutating func noteFields(of index: Int, key: @autoclosure () -> String?) {
    let traits = traits
    traits.forEachEntry(of: traits.operations[index]) { entry in
      guard entry.text != UnexplainedValues.none else { return }
      presences[entry.column] = ((presences[entry.column] ?? 0) ^ UInt64(index + 1)) &* 0x100_0000_01b3
      if !unlikeKeys.contains(entry.column), traits.values.text(entry.text, in: entry.column) != key() {
        unlikeKeys.insert(entry.column)
      }
    }
  }

  private mutating func countRefusal(_ operation: OperationTraits.Operation) {
    let traits = traits
    traits.forEachEntry(of: operation) {
      refusals[Cell(column: $0.column, function: operation.function, text: $0.text), default: 0] += 1
    }
  }

  /// A result is odd if an update got the same reply, or if it looks like a message and the written values do not.
  private mutating func findOddResults(among strays: [Int32: Set<Int32>], _ names: Names, unwritten: Set<Int32>) {
    guard !strays.isEmpty else { return }
    let written = (0..<Int32(names.count)).lazy.filter { !unwritten.contains($0) }.prefix(1_000).map(names.text)
    let areNumbers = !written.isEmpty && written.allSatisfy { Double($0) != nil }
    let haveSpaces = written.contains { $0.contains(" ") }
    let replies = traits.replyColumn.map { traits.values.columns[Int($0)].texts }

    for value in strays.keys.sorted().prefix(1_000) where names.type(of: value) == .string {
      let text = names.text(of: value)
      guard Double(text) == nil, !OutcomeWords.isPlaceholder(text), !OutcomeWords.maySayNothing(text),
        text != options.initial, names.literal(of: value) != options.initial,
        OutcomeWords.status(text, options) != .outcome(.ok),
        areNumbers || text.split(separator: " ").count > 2 && !haveSpaces || replies?.existingNumber(of: text) != nil
          || ValueKind(text, options) == .error
      else { continue }
      for function in strays[value]!.sorted().map({ traits.functions[Int($0)].name })
      where options.outcomes.rule(for: text, in: options.layout.returnedField, function: function) == nil {
        oddResults.append((function, text))
      }
    }
  }

  // MARK: Marks

  var marks: [Mark] {
    let cells = Dictionary(grouping: counts, by: \.key.column)
    var marks = merged(
      cells.keys.sorted().flatMap { column in self.marks(in: column, cells[column]!).map { (column, $0) } })
    for (column, refused) in Dictionary(grouping: refusals, by: \.key.column).sorted(by: { $0.key < $1.key }) {
      marks += marksOfRefusals(in: column, refused, successes: cells[column] ?? [])
    }
    guard !oddResults.isEmpty else { return marks }

    let field = options.layout.returnedField
    let shapes = oddResults.count > 3 ? oddResults.map { ($0.function, Self.pattern(ofResult: $0.text)) } : oddResults
    var seen: Set<OutcomeRule> = []
    let rules = shapes.map { OutcomeRule(.info, function: $0.0, field: field, pattern: $0.1) }
      .filter { seen.insert($0).inserted }
    let dismissal = rules.map { OutcomeRule(.ok, function: $0.function, field: field, pattern: $0.pattern).option }
    if !marks.contains(where: { $0.field == field }) {
      marks.append(Mark(field: field, rules: [], dismissal: [], otherMeanings: []))
    }
    for index in marks.indices where marks[index].field == field {
      marks[index].rules += rules
      marks[index].dismissal += dismissal
    }
    return marks
  }

  /// Fields that are missing together, such as those of one map, need only one question.
  private func merged(_ all: [(column: Int32, mark: Mark)]) -> [Mark] {
    var kept: [(presence: UInt64?, mark: Mark)] = []
    for (column, mark) in all {
      let presence = mark.rules.allSatisfy { $0.pattern == OutcomeRule.null } ? presences[column] : nil
      let twin = kept.firstIndex {
        presence != nil && $0.presence == presence && $0.mark.rules.map(\.function) == mark.rules.map(\.function)
      }
      if let twin { kept[twin].mark.dismissal += mark.dismissal } else { kept.append((presence, mark)) }
    }
    return kept.map(\.mark)
  }

  /// The pattern must not match the values that were written, so a single word stays as it is.
  private static func pattern(ofResult text: String) -> String { text.contains(" ") ? ValueKind.shape(of: text) : text }

  private func marks(in column: Int32, _ cells: [(key: Cell, value: (all: Int, answered: Int))]) -> [Mark] {
    let field = traits.values.columns[Int(column)]
    guard !field.isExplained else { return [] }
    let isReply = column == traits.replyColumn

    var groups: [Group] = []
    var answered: FieldContrast.Counts = [:]
    for (number, (name, builtIn)) in traits.functions.enumerated() where totals[number].all > 0 {
      if isReply, builtIn.map(OperationTraits.acknowledged.contains) != true || options.acknowledged.contains(name) {
        continue
      }
      var group = Group(
        function: name, builtIn: builtIn,
        hasConditions: builtIn?.isConditional == true || conditional.contains(Int32(number)), counts: [:])
      var rest = totals[number]
      for (cell, count) in cells where cell.function == number {
        // A reply that repeats the argument, or that has a role, counts as a plain acknowledgement.
        let text = cell.text == OperationTraits.noReply ? "ok" : traits.values.text(cell.text, in: column)
        group.counts[text, default: 0] += count.all
        if count.answered > 0 { group.observed[text, default: 0] += count.answered }
        rest.all -= count.all
        rest.answered -= count.answered
      }
      if rest.all > 0 { group.counts[nil] = rest.all }
      if rest.answered > 0 { group.observed[nil] = rest.answered }
      if group.isQuery { answered.merge(group.observed, uniquingKeysWith: +) }
      groups.append(group)
    }

    let texts = Set(groups.flatMap(\.counts.keys))
    if field.hasColumnsInside, texts.isSubset(of: [nil, UnexplainedValues.map]) { return [] }
    var harmless = texts.filter { text in field.isForErrors && text.map { !OutcomeWords.isNoError($0, options) } == true
    }
    if !isReply, !unlikeKeys.contains(column) { harmless = texts.subtracting([nil]) }
    if isReply, traits.repliesAreValues { harmless = texts.filter { ValueKind($0, options) != .error } }

    func marks(except harmless: [String?]) -> [Mark] {
      let contrast = FieldContrast(
        field.name, groups, answered: answered, isReply: isReply, harmless: harmless, options)
      return contrast.splits.map { split in
        var mark = mark(field.name, zip(groups, split).map { ($0, $1) }, contrast, isReply: isReply)
        // The errors in the field still count, so it cannot be ignored.
        if field.isForErrors { mark.dismissal = mark.options(for: .ok) }
        return mark
      }
    }
    let usual = routine.texts(in: column, options)
    guard usual.count > 1 else { return marks(except: Array(harmless)) }
    // Operations with an unknown outcome often take effect too, so one of two such values may still mark them.
    var doubts = usual.count > 2 ? [] : marks(except: Array(harmless))
    for index in doubts.indices { doubts[index].otherMeanings = [] }
    return marks(except: harmless + usual) + doubts
  }

  /// A client library that retries a request reports a refusal even if an earlier attempt has taken effect. A value
  /// that no successful operation has, such as a number of retries, may say so.
  private func marksOfRefusals(
    in column: Int32, _ cells: [(key: Cell, value: Int)], successes: [(key: Cell, value: (all: Int, answered: Int))]
  ) -> [Mark] {
    let field = traits.values.columns[Int(column)]
    let usual = Set(successes.map { traits.values.text($0.key.text, in: column) })
    guard !field.isExplained, !field.isForErrors, usual.count <= 4 else { return [] }

    let functions = Set(cells.map { traits.functions[Int($0.key.function)].name })
    let marked = Set(cells.compactMap { traits.values.text($0.key.text, in: column) }).filter { text in
      // A refusal leaves the fields of a reply blank.
      let kind = ValueKind(text, options)
      return !usual.contains(text) && kind != .error && !kind.isBlank
        && functions.contains { options.outcomes.rule(for: text, in: field.name, function: $0) == nil }
    }
    guard !marked.isEmpty else { return [] }
    let rules = Self.rules(field.name, nil, marked: Set(marked.map(Optional.some)), usual: usual)
    return [Mark(field: field.name, rules: rules, dismissal: [.init("--ignore", field.name)], otherMeanings: [])]
  }

  private func mark(
    _ field: String, _ parts: [(group: Group, marked: Set<String?>)], _ contrast: FieldContrast, isReply: Bool
  ) -> Mark {
    let affected = parts.filter { !$0.marked.isEmpty }
    let marked = Set(affected.flatMap(\.marked))
    let usual = Set(parts.flatMap { Set($0.group.counts.keys).subtracting($0.marked) })
    let needsFunctions = isReply || field.contains(":") || !marked.isDisjoint(with: usual)
    let rules =
      needsFunctions
      ? affected.flatMap { group, marked in
        Self.rules(field, group.function, marked: marked, usual: Set(group.counts.keys).subtracting(marked))
      } : Self.rules(field, nil, marked: marked, usual: usual)

    let functions = affected.map(\.group.builtIn)
    var meanings: [OutcomeRule.Meaning] = affected.allSatisfy(\.group.isQuery) ? [] : [.fail]
    if affected.contains(where: \.group.hasConditions) { meanings.append(.mismatch) }
    if !isReply, functions.allSatisfy({ $0 == .write || $0 == .put }),
      !marked.contains(where: { [.error, .negative].contains(contrast.kind(of: $0)) })
    {
      meanings.append(.ifAbsent)
    }

    let dismissal: [HistoryGap.Option] =
      isReply ? affected.map { .init("--ignore-reply", $0.group.function) } : [.init("--ignore", field)]
    return Mark(field: field, rules: rules, dismissal: dismissal, otherMeanings: meanings)
  }

  /// Few rules that match the marked values, and none of the usual ones.
  private static func rules(_ field: String, _ function: String?, marked: Set<String?>, usual: Set<String?>)
    -> [OutcomeRule]
  {
    let literals = marked.compactMap(\.self)
    let shapes = Set(literals.map(ValueKind.shape))
    func matched(by patterns: some Collection<String>) -> [String] {
      usual.compactMap(\.self).filter { text in patterns.contains { OutcomeRule.matches($0, text) } }
    }

    var patterns = literals
    if literals.count > 3 {
      // Fewer patterns may need exceptions for the usual values.
      let choices: [[String]] = [literals, Array(shapes), ["*"] + literals.filter(\.isEmpty)]
      patterns = choices.min { $0.count + matched(by: $0).count < $1.count + matched(by: $1).count }!
    }
    if marked.contains(nil) { patterns.append(OutcomeRule.null) }
    return patterns.sorted().map { OutcomeRule(.info, function: function, field: field, pattern: $0) }
      + matched(by: patterns).sorted().map { OutcomeRule(.ok, function: function, field: field, pattern: $0) }
  }
}
