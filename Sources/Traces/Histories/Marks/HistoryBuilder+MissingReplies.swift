extension HistoryBuilder {
  /// Marks the records of conditional updates that lack the reply or the version that others have. Many clients report
  /// a refusal in no other way, as Redis does for `SET NX`.
  func marksOfMissingReplies() -> [Mark] {
    guard options.layout.hasRecords, workload == nil, transactions.isEmpty else { return [] }
    let refused = answers.refusedOperations
    let accepted = operations.indices.filter {
      traits.operations[$0].isConditional && operations[$0].span.outcome == .ok && !refused.contains($0)
    }
    let groups = Dictionary(grouping: accepted) { traits.operations[$0].function }.sorted { $0.key < $1.key }

    func mark(_ field: String, isPresent: (Int) -> Bool) -> Mark? {
      let rules = groups.compactMap { number, members -> OutcomeRule? in
        let function = traits.functions[Int(number)].name
        guard members.contains(where: isPresent), !members.allSatisfy(isPresent),
          !options.acknowledged.contains(function),
          options.outcomes.rule(for: nil, in: field, function: function) == nil
        else { return nil }
        return OutcomeRule(.info, function: function, field: field, pattern: OutcomeRule.null)
      }
      var mark = Mark(field: field, rules: rules, dismissal: [], otherMeanings: [.mismatch])
      mark.dismissal = mark.options(for: .ok)
      return rules.isEmpty ? nil : mark
    }

    return [
      mark(options.layout.replyField) { traits.operations[$0].reply != UnexplainedValues.none },
      mark(options.layout.field(for: .version) ?? "version") { operations[$0].version >= 0 },
    ].compactMap(\.self)
  }
}
