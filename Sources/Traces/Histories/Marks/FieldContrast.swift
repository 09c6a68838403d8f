/// Finds the values of one unexplained field that set operations apart from others with the same function.
///
/// A query that has returned a value has certainly succeeded, so its value in the field is harmless. If such queries
/// have many different values, the field is an id or a place, and only the kinds of its values are compared.
struct FieldContrast {
  /// The number of successful operations with each value, where nil is a missing field.
  typealias Counts = [String?: Int]

  struct Group {
    let function: String
    /// Nil for a function of a user-defined type.
    let builtIn: Function?
    /// Whether some of the operations have a condition.
    let hasConditions: Bool
    var counts: Counts
    /// The counts among the queries that have returned a value, or the writes whose value was read.
    var observed: Counts = [:]

    var total: Int { counts.values.reduce(0, +) }
    var isQuery: Bool { builtIn?.returnsValue == true || builtIn == .contains }
  }

  /// Values that cannot be told apart in their meaning.
  private struct Class: Hashable {
    let kind: ValueKind
    var shape: String = ""
  }

  private let field: String
  private let groups: [Group]
  private let answered: Counts
  private let isReply: Bool
  /// Values that are harmless for a reason that the counts do not show.
  private let harmless: [String?]
  private let options: ReadingOptions
  private var kinds: [String?: ValueKind] = [:]

  /// - Parameter answered: The counts among the queries that have returned a value.
  init(
    _ field: String, _ groups: [Group], answered: Counts, isReply: Bool, harmless: [String?], _ options: ReadingOptions
  ) {
    self.field = field
    self.groups = groups
    self.answered = answered
    self.isReply = isReply
    self.harmless = harmless
    self.options = options

    let numbers = answered.keys.compactMap { $0.flatMap { Int($0) } }
    let hasHTTPCodes = !numbers.isEmpty && numbers.allSatisfy { 200..<400 ~= $0 } && numbers.contains(200)
    for text in Set(groups.flatMap(\.counts.keys) + harmless) {
      let isHTTPError =
        hasHTTPCodes && numbers.count <= 4 && text.flatMap { Int($0) }.map { !(200..<400 ~= $0) } == true
      kinds[text] = .some(isHTTPError ? .error : ValueKind(text, options))
    }
  }

  /// For each way to tell the successes from the rest, the values of each group that are set apart.
  var splits: [[Set<String?>]] {
    let choices = groups.map(splits)
    let count: Int = choices.map(\.count).max() ?? 0
    return (0..<count).map { (index: Int) -> [Set<String?>] in
      choices.map { own in own.dropFirst(index).first ?? own.first ?? Set() }
    }
  }

  func kind(of text: String?) -> ValueKind { kinds[text]! }

  private func splits(_ group: Group) -> [Set<String?>] {
    let classOf = classifier(for: group)
    let members = Dictionary(grouping: group.counts.keys, by: classOf)
    let accepted = group.counts.keys.filter {
      options.outcomes.rule(for: $0, in: field, function: group.function) != nil
    }
    let stated = Set((harmless + accepted + group.counts.keys.filter(saysSuccess)).map(classOf))
    let cleared = stated.union(answered.keys.map(classOf))
    func texts(except successes: Set<Class>) -> Set<String?> {
      Set(members.filter { !successes.contains($0.key) }.values.joined()).subtracting(accepted)
    }

    if group.isQuery, !answered.isEmpty { return [texts(except: cleared)].filter { !$0.isEmpty } }
    guard members.count > 1 else {
      return members.keys.contains { !cleared.contains($0) && standsOut($0, as: group) } ? [texts(except: [])] : []
    }

    // A blank value of a query proves little, because the field may not apply to queries at all.
    let successes = cleared.intersection(members.keys)
    let isSettled = successes.contains { stated.contains($0) || !$0.kind.isBlank }
    let sizes = members.mapValues { $0.reduce(0) { $0 + group.counts[$1]! } }
    let allObserved = group.observed.values.reduce(0, +)
    let frequent = sizes.filter { candidate, size in
      guard !isSettled, !successes.contains(candidate), candidate.kind != .error else { return false }
      // A rare value may stand for success too, if the other writes have left hardly a trace.
      let observed = members[candidate]!.reduce(0) { $0 + (group.observed[$1] ?? 0) }
      let isAlone = observed > 0 && 4 * (allObserved - observed) < group.total - size && 3 * observed >= allObserved
      return 4 * size >= group.total || size == sizes.values.max() || isAlone
    }
    let candidates = frequent.sorted { ($1.value, "\($0.key)") < ($0.value, "\($1.key)") }.prefix(3).map {
      Set([$0.key])
    }
    let all = (successes.isEmpty && !candidates.isEmpty ? [] : [successes]) + candidates
    return all.map(texts).filter { !$0.isEmpty }
  }

  private func saysSuccess(_ text: String?) -> Bool {
    guard let text, isReply || text != "true" else { return false }
    return OutcomeWords.status(text, options) == .outcome(.ok) && (Int(text) == nil || text.hasPrefix("20"))
  }

  /// Whether a value that all operations of a function have may say more than which function it is. That is so if the
  /// function has hardly been used, and all others agree.
  private func standsOut(_ own: Class, as group: Group) -> Bool {
    if own.kind == .flag(false), group.builtIn.map(Answers.functions.contains) == true { return true }
    let others = groups.filter { $0.function != group.function }
    let texts = Set(others.flatMap(\.counts.keys))
    if isReply, own.kind == .null, group.builtIn == .cas { return texts.contains(where: saysSuccess) }
    if own.kind == .error { return isReply || texts.contains { kind(of: $0) != .error } }
    return group.total < 3 && texts.count == 1 && !isReply && !group.counts.keys.contains(texts.first!)
      && (others.count > 1 || own.kind == .flag(false) || own.kind == .negative) && own.kind != .null
  }

  // MARK: Classes

  private func classifier(for group: Group) -> (String?) -> Class {
    guard hasManyValues(group) else {
      return { text in
        let kind = kind(of: text)
        return Class(kind: kind, shape: kind == .text ? ValueKind.shape(of: text!) : text ?? "")
      }
    }

    // Zero is one number among others, unless those are tokens such as revisions, for which a client writes 0 on failure.
    let tokens = group.counts.filter { kind(of: $0.key) == .number }
    let areTokens =
      !isPlace && tokens.allSatisfy { $0.value == 1 || $0.key == UnexplainedValues.otherNumber }
      && (group.counts["0"] ?? 0 > 1 || !groups.contains { $0.counts["1"] != nil })
    return { text in
      let kind = kind(of: text)
      return Class(kind: kind == .zero && !areTokens ? .number : kind, shape: kind == .error ? text! : "")
    }
  }

  private var isPlace: Bool {
    let name = FieldName.leaf(field)
    return name.isPlace || name.isProcess || name.isDuration || name.isMoment
  }

  /// Whether the values differ among successful operations too, so that a new value is no surprise.
  private func hasManyValues(_ group: Group) -> Bool {
    func varying(_ counts: Counts) -> Counts {
      counts.filter { [.zero, .number, .text, .collection].contains(kind(of: $0.key)) }
    }
    // A field that has a word for success is a status, however many other words it has.
    if group.counts.keys.contains(where: { kind(of: $0) == .text && saysSuccess($0) }), answered.count < 3, !isPlace {
      return false
    }
    let seen = varying(answered)
    if isPlace || seen.count > 2 || seen.count == 2 && seen.values.reduce(0, +) < 20 { return true }

    let all = varying(groups.reduce(into: [:]) { $0.merge($1.counts, uniquingKeysWith: +) })
    if all.count > 2, all.values.allSatisfy({ $0 == 1 }) { return true }

    let others = [UnexplainedValues.otherNumber, UnexplainedValues.otherText]
    if others.contains(where: { answered[$0] != nil }) { return true }
    let own = varying(group.counts)
    guard own.count > 4, let top = own.filter({ !others.contains($0.key ?? "") }).values.max() else { return false }
    return 3 * top < own.values.reduce(0, +) && !own.contains { $0.value == top && answered[$0.key] != nil && top > 1 }
  }
}
