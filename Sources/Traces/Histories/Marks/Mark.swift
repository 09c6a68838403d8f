/// Values without a role that set some operations apart from the others. They may mean that those operations failed,
/// may have failed, or were conditional, so a verdict has to hold under those readings too.
struct Mark: Equatable, Sendable {
  let field: String
  /// The rules that give the marked operations an unknown outcome.
  var rules: [OutcomeRule]
  /// The options that declare the values to be harmless.
  var dismissal: [HistoryGap.Option]
  /// What the mark can mean besides an unknown outcome.
  var otherMeanings: [OutcomeRule.Meaning]

  func options(for meaning: OutcomeRule.Meaning) -> [HistoryGap.Option] {
    rules.map { rule in
      var rule = rule
      if rule.meaning != .ok { rule.meaning = meaning }
      return rule.option
    }
  }

  /// The marked values, such as `acked=false or null`.
  var description: String {
    var seen: Set<String> = []
    let patterns = rules.filter { $0.meaning != .ok && seen.insert($0.pattern).inserted }.map {
      $0.pattern.isEmpty ? "\"\"" : $0.pattern.count > 40 ? $0.pattern.prefix(39) + "…" : $0.pattern
    }
    return "\(field)=\(patterns.prefix(3).joined(separator: " or "))" + (patterns.count > 3 ? " or others" : "")
  }
}
