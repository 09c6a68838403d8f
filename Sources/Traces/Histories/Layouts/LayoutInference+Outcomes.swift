// Finds the fields that say how an operation ended.
extension LayoutInference {
  /// Whether the fields beside an event's type may say that its operation failed.
  private var hasOwnOutcomes: Bool {
    layout.hasRecords || operations.contains { if case .unstated = eventType(of: $0) { true } else { false } }
      || cells(layout.typeField).contains { OutcomeWords.doubtfulFailures.contains($0.text.lowercased()) }
  }

  /// Whether the reader finds a field's role by its name, unless the translation takes the field.
  private func isStandard(_ name: String, _ names: String...) -> Bool {
    layout.hasRecords && names.contains(RecordLayout.plain(name))
  }

  mutating func findOutcomes() {
    findErrors()
    findStatus()
    findFailureFlags()
    // The reader would let one of these contradict the translation.
    guard layout.translates, layout.hasRecords else { return }
    if layout.field(for: .error) == nil, layout.field(for: .status) != nil,
      let name = sample.spelling(of: "error") ?? sample.spelling(of: "err")
    {
      assign(.error, to: name, isStandard: true)
    }
  }

  private mutating func findErrors() {
    let known = standard("error", "err")
    if let name = named(given.roles[.error]) {
      if let known, known != name { assign(.none, to: known) }
      if let name { assign(.error, to: name) }
      return
    }
    let other = unused.first { name in FieldName(name).isError && cells(name).allSatisfy { $0.type != .boolean } }
    guard hasOwnOutcomes, let name = known ?? other else { return used.formUnion([known].compactMap(\.self)) }
    used.insert(name)

    let texts = cells(name, in: operations).filter(\.isScalar).map(\.text).filter { !OperationRecords.isZero($0) }
    let blanks = Set(texts.filter { OutcomeWords.isNoError($0, given) } + commonError(in: name))
    options.successes.formUnion(blanks)
    if !isStandard(name, "error", "err") || !blanks.isEmpty { assign(.error, to: name, isStandard: name == known) }
    if let blank = blanks.min() { layout.choices.append("\(blank) in \(name) is no error") }
  }

  /// An unknown text that most operations have, including reads with a value, is the writer's word for success.
  private func commonError(in name: String) -> [String] {
    let written = written
    let answered = reads.filter { item in returned.flatMap { item[$0] }.map { written.contains($0.text) } ?? false }
    guard let text = answered.first?[name]?.text, ErrorMeaning(of: text, given) == nil, !OperationRecords.isZero(text),
      answered.allSatisfy({ $0[name]?.text == text }),
      2 * cells(name, in: operations).count(where: { $0.text == text }) > operations.count
    else { return [] }
    return [text]
  }

  /// Whether a flag such as `read` only repeats what kind of operation it is.
  private func tellsFunction(_ name: String) -> Bool {
    let kinds = Dictionary(grouping: operations) { function(of: $0) }.values.map {
      Set(cells(name, in: $0).map(\.text))
    }
    return kinds.allSatisfy { $0.count == 1 } && Set(kinds) == [["true"], ["false"]]
  }

  private mutating func findStatus() {
    let known = standard("status", "outcome")
    let asType = layout.hasRecords ? named(given.fields[.type]) ?? standard("type") : nil
    func hasStatuses(_ name: String) -> Bool {
      let cells = cells(name, in: operations)
      return 2 * cells.count { $0.type != .boolean && OutcomeWords.status($0.text, given) == .outcome(.ok) }
        > cells.count
    }

    guard layout.field(for: .status) == nil else { return }
    let written = written
    let leftResults = unused.filter { FieldName($0).isResult && isStatus($0, written) && !tellsFunction($0) }
    let byValues = unused.first { name in
      let field = FieldName(name)
      return hasStatuses(name) && (field.isStatus || field.isResult)
        || field.isSuccess && !isStandard(name, "ok", "success")
    }
    let chosen = named(given.roles[.status]) ?? (hasOwnOutcomes ? known ?? leftResults.first ?? byValues : nil)
    for name in unused where name != chosen && layout.hasRecords {
      // The reader would take these for a status or a result.
      if name == known || isStandard(name, "result", "output") { assign(.none, to: name) }
    }
    guard let name = chosen else { return }
    used.insert(name)

    let words: Set<String> = Set(cells(name, in: operations).map(\.text))
    if words.isSubset(of: ["0", "1"]), !words.isEmpty, !words.contains(where: { OutcomeWords.status($0, given) != nil })
    {
      // An exit code is 0 on success, and a flag is 1.
      let isZero =
        2 * cells(name, in: operations).count { $0.text == "0" } > operations.count && !FieldName(name).isSuccess
      options.setError(isZero ? "0" : "1", to: ReadingOptions.success)
      options.refusals.insert(isZero ? "1" : "0")
      layout.choices.append("\(isZero ? 0 : 1) in \(name) is success")
    }
    doubtFailures(among: words, in: name)
    let isPlain = words.allSatisfy { OperationRecords.isStatus($0) && ErrorMeaning(declaredFor: $0, given) == nil }
    let isKnown = layout.hasRecords && (name == known || name == asType) && given.roles[.status] == nil
    guard !(isKnown && isPlain && given.successes.isEmpty) else { return }
    assign(.status, to: name, isStandard: isKnown)
    if name == asType { options.fields[.type] = nil }

    if !layout.hasRecords, ErrorMeaning(declaredFor: "false", given) == nil,
      cells(name, in: conditionals).contains(where: { $0.text == "false" })
    {
      alternatives.append(
        .init(
          doubt: "whether \(name)=false means that the store has refused", own: [Option("--error", "false=info")],
          other: [Option("--error", "false=mismatch")], isLikelier: true))
    }
  }

  /// Most programs also call it a failure if they have got no answer. The manual's `fail` is believed, unless the
  /// operation's own error says that there was no answer.
  private mutating func doubtFailures(among words: Set<String>, in name: String) {
    let errors = layout.field(for: .error) ?? sample.spelling(of: "error") ?? sample.spelling(of: "err")
    let hasUnknowns = words.contains { OutcomeWords.status($0, given) == .outcome(.unknown) }
    for word in words.sorted()
    where OutcomeWords.status(word, given) == .outcome(.failed) && given.outcome(declaredFor: word) == nil {
      let texts = cells(errors, in: operations.filter { $0[name]?.text == word }).map(\.text)
      let isManualWord = word == "fail" && !texts.contains { ErrorMeaning(of: $0, given) == .info }
      if word.lowercased() == "fail", isManualWord || hasUnknowns { continue }
      alternatives.append(
        .init(
          doubt: "whether an operation with the status \(word) can have taken effect",
          own: [Option("--error", "\(word)=fail")], other: [Option("--error", "\(word)=info")]))
    }
  }

  /// A field such as `timeout` may mark the operations that got no answer, or be a setting that all of them have.
  private mutating func findFailureFlags() {
    let chosen = named(given.roles[.timeout])
    if case let name?? = chosen { assign(.timeout, to: name) }
    guard hasOwnOutcomes else { return }

    for name in unused where FieldName(name).isFailure && cells(name).allSatisfy(\.isScalar) {
      let isKnown = isStandard(name, "timeout", "timedout", "unknown", "persisted")
      let cells = cells(name, in: operations)
      let marked = cells.count { OutcomeWords.flag($0.text) ?? !OutcomeWords.isNoError($0.text, given) }
      let hasAnswers = reads.contains { item in
        item[name].map { OutcomeWords.flag($0.text) != false } == true
          && returned.flatMap { item[$0] }.map { $0.isScalar && !OutcomeWords.isPlaceholder($0.text) } == true
      }
      let isFlag = cells.allSatisfy { OutcomeWords.flag($0.text) != nil }
      let isSetting = hasAnswers && 2 * marked > operations.count || !isFlag && marked == operations.count && marked > 1

      if chosen != nil || isSetting {
        if isKnown || isSetting { assign(.none, to: name) }
      } else if isKnown, cells.allSatisfy({ OperationRecords.isZero($0.text) || OutcomeWords.flag($0.text) != false }) {
        used.insert(name)
      } else {
        assign(.timeout, to: name, isStandard: isKnown)
      }
    }
  }

  /// A Boolean that exactly the conditional operations have is their result.
  mutating func findFlagOfConditionals() {
    guard layout.hasRecords, result == nil, given.roles[.result] == nil, !conditionals.isEmpty else { return }
    let flag = (unused + unusedNested).first { name in
      !FieldName.leaf(name).isArgument && !isStandard(name, "ok", "success")
        && cells(name, in: operations).count == conditionals.count
        && cells(name, in: conditionals).count { $0.type == .boolean } == conditionals.count
    }
    guard let flag else { return }
    layout.readsValues = true
    result = flag
    assign(.result, to: flag)
  }

  /// Finds a flag that says whether a read has found a value, beside a placeholder such as 0.
  mutating func findPresence() {
    guard let returned else { return }
    func split(by name: String) -> (withValues: Set<Bool?>, withPlaceholders: Set<Bool?>) {
      let flags = reads.compactMap { item -> (isPlaceholder: Bool, flag: Bool?)? in
        guard let value = item[returned], value.isScalar else { return nil }
        return (OutcomeWords.isPlaceholder(value.text), item[name].flatMap { OutcomeWords.flag($0.text) })
      }
      return (Set(flags.filter { !$0.isPlaceholder }.map(\.flag)), Set(flags.filter(\.isPlaceholder).map(\.flag)))
    }
    let flags = unused.filter { name in
      let cells = cells(name, in: reads + operations.filter { function(of: $0) == .contains })
      return !cells.isEmpty && cells.allSatisfy { OutcomeWords.flag($0.text) != nil }
    }

    if let name = named(given.roles[.found])
      ?? flags.first(where: { FieldName($0).isPresence || FieldName($0).isAbsence })
    {
      let byValues = Array(split(by: name).withValues).only ?? nil
      layout.isFoundNegated = FieldName(name).isAbsence || !FieldName(name).isPresence && byValues == false
      return assign(.found, to: name)
    }
    for name in flags where given.roles[.found] == nil {
      let (withValues, withPlaceholders) = split(by: name)
      guard withValues.count <= 1, !withPlaceholders.subtracting(withValues).subtracting([nil]).isEmpty else {
        continue
      }
      alternatives.append(
        .init(
          doubt: "whether \(name) says that a read found nothing", own: [Option("--ignore", name)],
          other: [Self.option("found", name)], isLikelier: true, field: name))
    }
  }
}
