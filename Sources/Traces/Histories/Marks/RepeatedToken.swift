/// An unexplained value that two successful updates of a key share, although such values hardly ever repeat.
///
/// That is how a lost update looks in any layout, even if every update has a condition, the condition is part of a list
/// or an expression, and no reply shows a version.
struct RepeatedToken: Equatable, Sendable {
  let field: String
  /// The lines of the two updates.
  let lines: [Int]
}

/// Finds the repeated tokens of a history of registers. Takes O(unexplained values) time.
struct RepeatedTokenFinder {
  private struct Update {
    /// Stands for a key until it is deleted, because versions may restart then.
    let life: KeyedValue
    let token: UInt64
    let value: Int32
    let line: Int
  }

  private struct Use: Hashable {
    let life: KeyedValue
    let token: UInt64
  }

  /// Two clients that race for one version are at most this many updates apart, unless one of them was very slow.
  private static let maxDistance: Int = 8

  private let values: UnexplainedValues
  private var updates: [Int32: [Update]] = [:]

  init(_ builder: borrowing HistoryBuilder) {
    let traits = builder.traits
    values = traits.values
    guard !values.columns.isEmpty else { return }

    let excluded = Self.columnsWithoutConditions(traits)
    guard excluded.count < values.columns.count else { return }
    let results = Set(builder.operations.lazy.map(\.result).filter(Names.isValue))
    let refused = builder.answers.refusedOperations
    var deletes: [Int32: Int32] = [:]
    for (index, operation) in builder.operations.enumerated() {
      guard let value = operation.call.writtenValue, !traits.operations[index].isConditional, !refused.contains(index),
        operation.span.outcome == .ok || operation.span.outcome == .unknown && results.contains(value)
      else { continue }

      let life = KeyedValue(operation.key, deletes[operation.key] ?? 0)
      traits.forEachEntry(of: traits.operations[index]) { entry in
        guard !excluded.contains(entry.column), entry.digest != 0 else { return }
        updates[entry.column, default: []].append(
          Update(life: life, token: entry.digest, value: value, line: Int(operation.span.line)))
      }
      if operation.deletes { deletes[operation.key, default: 0] += 1 }
    }
  }

  /// The fields that have another purpose. A query has no condition, so it would leave such a field blank.
  private static func columnsWithoutConditions(_ traits: OperationTraits) -> Set<Int32> {
    var columns: Set<Int32> = []
    for (index, column) in traits.values.columns.enumerated() {
      let name = FieldName.leaf(column.name)
      if column.isExplained || column.isForErrors || !column.patterns.isEmpty || name.isPlace || name.isProcess
        || name.isDuration
      {
        columns.insert(Int32(index))
      }
    }
    for operation in traits.operations where operation.isAnswered {
      traits.forEachEntry(of: operation) { entry in
        guard !columns.contains(entry.column), let text = traits.values.text(entry.text, in: entry.column) else {
          return
        }
        if !OutcomeWords.isPlaceholder(text), text != "-" { columns.insert(entry.column) }
      }
    }
    return columns
  }

  var tokens: [RepeatedToken] {
    updates.keys.sorted().compactMap { column in
      let texts = values.columns[Int(column)].texts
      let areNumbers = (0..<Int32(texts.count)).allSatisfy {
        Double(texts[$0]) != nil || texts[$0] == UnexplainedValues.otherNumber
      }
      return Self.repetition(in: updates[column]!, areNumbers: areNumbers).map {
        RepeatedToken(field: values.columns[Int(column)].name, lines: $0)
      }
    }
  }

  /// The lines of the first two updates with the same token, unless chance explains all such pairs.
  private static func repetition(in updates: [Update], areNumbers: Bool) -> [Int]? {
    var lengths: [KeyedValue: Int] = [:]
    var uses: [Use: (count: Int, position: Int, last: Update)] = [:]
    var totals: [UInt64: Int] = [:]
    var firstTokens: Set<UInt64> = []
    var repeats: [(lines: [Int], distance: Int)] = []
    for update in updates {
      let use = Use(life: update.life, token: update.token)
      let position = lengths[update.life, default: 0]
      if position == 0 { firstTokens.insert(update.token) }
      // A size or a checksum repeats with its value.
      if let earlier = uses[use], earlier.last.value != update.value {
        repeats.append(([earlier.last.line, update.line], position - earlier.position))
      }
      uses[use] = ((uses[use]?.count ?? 0) + 1, position, update)
      lengths[update.life] = position + 1
      totals[update.token, default: 0] += 1
    }
    guard let first = repeats.first, totals.count > 1, 3 * repeats.count <= updates.count else { return nil }

    // Every key may be created with the same placeholder for its missing version.
    if firstTokens.count == 1 { totals[firstTokens.first!] = nil }

    // A setting is as likely to be the same for two keys as for one. A counter is far more likely.
    func pairs(_ counts: some Sequence<Int>) -> Double { counts.reduce(0) { $0 + Double($1) * Double($1 - 1) / 2 } }
    let matches = pairs(uses.values.lazy.map(\.count))
    let otherMatches = pairs(totals.values) - pairs(uses.filter { totals[$0.key.token] != nil }.map(\.value.count))
    if matches > 1, otherMatches > 0 {
      let rate = otherMatches / (pairs([updates.count]) - pairs(lengths.values))
      guard 3 * matches <= rate * pairs(lengths.values) else { return nil }
    }
    // A measurement repeats now and then, but seldom in neighbours.
    return !areNumbers || 2 * repeats.count { $0.distance <= maxDistance } >= repeats.count ? first.lines : nil
  }
}
