import DistCheckLogs

/// Reads a history under the layout that a sample of it suggests, and under each other plausible reading. The other
/// readings become the history's rivals.
///
/// Every reading is defined by options, and is made by reading the file again with them. The reading that is compared
/// is therefore the one that the user gets by pasting those options.
struct LayoutReader {
  typealias Option = HistoryGap.Option

  private static var maxAlternatives: Int { 6 }
  private static var maxMarks: Int { 6 }
  /// How far after the first line with fields a log must have its first operation, unless the user names the fields.
  private static var maxLogPreamble: Int { 10_000 }

  private let source: HistorySource
  private var options: ReadingOptions
  private var survey: Survey

  init(_ source: HistorySource, _ options: ReadingOptions) {
    self.source = source
    self.options = options
    source.isLog = options.pattern != nil && !source.isMapped
    survey = Survey(source, options)
  }

  func history() throws(LogError) -> RecordedHistory {
    do { return try historyWithRivals() } catch {
      guard !source.isStopped() else { throw error }
      guard let log = readerOfLog() else { throw refusal(error) }
      do { return try log.historyWithRivals() } catch { throw log.refusal(error) }
    }
  }

  /// Returns nil unless the file has more of a history if it is read as a log.
  private func readerOfLog() -> LayoutReader? {
    guard !source.isLog, let first = survey.firstLogLine, !survey.namesFunction(options) else { return nil }
    var reader = self
    if options.fields[.f] == nil { reader.options.lastHopefulLine = first + Self.maxLogPreamble }
    source.isLog = true
    reader.survey = Survey(source, reader.options)

    let hasOwnItems = !survey.sample.items.isEmpty && !survey.sample.isTable
    source.isLog = reader.survey.namesFunction(options) || !hasOwnItems && !reader.survey.sample.items.isEmpty
    return source.isLog ? reader : nil
  }

  private func refusal(_ error: LogError) -> LogError {
    // A mapping helps with a home-made layout, but not with a mistake in a standard one, or in an option.
    let isAboutOption = error.reason.hasPrefix("--")
    let isHomeMade = !survey.sample.isStandard || error.reason.contains("--field") || error.reason.contains("--pattern")
    var refusal = TriedAdvice.refusal(error, offersMapping: isHomeMade && !isAboutOption && !source.isMapped) {
      advice in
      do throws(LogError) { _ = try read(adding: advice) } catch { return error }
      return nil
    }

    // An update that returns false is no mistake if it has a condition.
    let inference = isAboutOption ? nil : try? LayoutInference(survey.sample, file: source.name, options: options)
    if let condition = inference?.alternatives.first(where: { $0.addsConditions && tryReading($0.other) != nil }) {
      refusal.reason =
        "\(refusal.reason.prefix { $0 != ";" }); if updates have conditions, pass \(Self.text(condition.other))"
        + refusal.reason.drop { $0 != ";" }
    }
    return refusal
  }

  /// Withdraws the options of a gap that would only lead to the same gap, or to a dead end.
  private func tried(_ gap: HistoryGap) -> HistoryGap {
    TriedAdvice.gap(gap, file: source.name) { advice in
      guard !source.isStopped() else { return nil }
      do throws(LogError) {
        let remains = try read(adding: advice).history.gaps.contains { $0.reason == gap.reason }
        return remains ? LogError(gap.reason, file: source.name) : nil
      } catch { return error }
    }
  }

  // MARK: Readings

  /// - Parameter known: The inference without the added options, if they cannot change the layout.
  private func read(adding added: [Option], to known: LayoutInference? = nil) throws(LogError)
    -> (history: RecordedHistory, LayoutInference)
  {
    if let refusal = survey.refusal { throw refusal }
    var given = options
    for option in added { given.apply(option) }
    var inference =
      if let known { known } else { try LayoutInference(survey.sample, file: source.name, options: given) }
    inference.options.outcomes = given.outcomes
    if source.isMapped { try inference.requireMappedValues() }
    if source.isLog { inference.doubtNumbersInText() }

    var reader = HistoryReader(file: source.name, options: inference.options)
    try source.read(into: &reader)
    var history = try reader.finish()
    try given.requireUse(in: history, hasFields: !survey.sample.items.isEmpty, file: source.name)

    let layout = inference.layout
    if let key = layout.field(for: .key) { history.reading.keys = "field \(key)" }
    if !layout.choices.isEmpty {
      history.remarks.insert("How the fields were read: \(layout.choices.joined(separator: ", ")). See --field.", at: 0)
    }
    return (history, inference)
  }

  /// A reading under which the file is not a history is not what its writer meant.
  private func tryReading(_ added: [Option], to known: LayoutInference? = nil) -> RecordedHistory? {
    source.isStopped() ? nil : try? read(adding: added, to: known).history
  }

  private func historyWithRivals() throws(LogError) -> RecordedHistory {
    var (history, inference) = try read(adding: [])
    for (index, gap) in history.gaps.enumerated() {
      history.gaps[index] = tried(gap)
      if history.damage.doubt == gap { history.damage.doubt = history.gaps[index] }
    }

    // The fields that seem to be conditions or versions.
    var questions: [String: HistoryGap] = [:]
    for alternative in inference.alternatives.prefix(Self.maxAlternatives) {
      guard var other = tryReading(alternative.other), other.typeName == history.typeName || alternative.addsConditions
      else { continue }
      // A violation may disappear only if both mistakes are corrected.
      if !alternative.addsConditions { addRival(doubtingAll: other.marks, besides: alternative.other, to: &other) }

      let readings =
        alternative.isLikelier ? [alternative.other, alternative.own] : [alternative.own, alternative.other]
      let choices = readings.map(Self.text).joined(separator: ", or ")
      let question = HistoryGap("the verdict depends on \(alternative.doubt); pass \(choices)", readings: readings)
      // A condition can explain a violation if it has been taken for the version that the store returned.
      let isMistaken =
        history.type == .versioned && alternative.field.map { FieldName.leaf($0).words == ["version"] } == true
      let isStricter = alternative.addsConditions && !isMistaken
      history.addRival(
        other, question.reason, readings, refutes: isStricter ? .holding : alternative.needsViolation ? .violation : nil
      )
      for field in alternative.fieldsOfConditions where questions[field] == nil { questions[field] = question }
    }

    for token in history.repeatedTokens where questions[token.field] == nil {
      history.gaps.append(gap(for: token, inference))
    }
    if let shared = history.sharedValues { addRival(for: shared, to: &history) }
    // Once a field has its role, the questions about the others may change.
    history.marks =
      history.marks.filter { questions[$0.field] != nil } + history.marks.filter { questions[$0.field] == nil }
    for mark in history.marks.prefix(Self.maxMarks) {
      addRivals(for: mark, inference, asking: questions[mark.field], to: &history)
    }
    if Set(history.marks.map(\.field)).count > 1 { addRival(doubtingAll: history.marks, besides: [], to: &history) }
    if history.marks.count > Self.maxMarks {
      let fields = history.marks.dropFirst(Self.maxMarks)
      history.gaps.append(
        HistoryGap(
          "too many fields set operations apart to try what each means; pass --ignore for those that mean nothing",
          acceptedBy: fields.flatMap(\.dismissal)))
    }
    return history
  }

  private static func text(_ options: [Option]) -> String { options.map(\.description).joined(separator: " ") }

  // MARK: Marks

  private func gap(for token: RepeatedToken, _ inference: LayoutInference) -> HistoryGap {
    let dismissal = Option("--ignore", token.field)
    let condition = LayoutInference.option("if-version", token.field)
    // Only one field can have that role.
    let isTaken = inference.layout.field(for: .ifVersion) != nil || inference.used.contains("if-version")
    let isReadable = !isTaken && tryReading([condition])?.type == .versioned
    return HistoryGap(
      "the updates in lines \(token.lines[0]) and \(token.lines[1]) both succeeded with the same \(token.field), which "
        + "is a lost update if that is their condition; \(isReadable ? "pass \(condition)" : TriedAdvice.mapping), "
        + "or pass \(dismissal) if it is irrelevant",
      acceptedBy: isReadable ? [] : [dismissal], readings: isReadable ? [[condition], [dismissal]] : [])
  }

  private func addRival(for shared: SharedValues, to history: inout RecordedHistory) {
    guard let other = tryReading([shared.condition]) else { return }
    let question =
      "the verdict depends on whether \(shared.description), which every write has, is a condition; pass "
      + "\(shared.condition) if \(Self.phrase(for: .ifAbsent)), or \(Self.text(shared.dismissal)) if it is irrelevant"
    history.addRival(other, question, [[shared.condition], shared.dismissal], refutes: .holding)
  }

  /// - Parameter likelier: The question to ask first, if the field seems to have a role.
  private func addRivals(
    for mark: Mark, _ inference: LayoutInference, asking likelier: HistoryGap?, to history: inout RecordedHistory
  ) {
    let others = ([.info] + mark.otherMeanings).compactMap { meaning in
      tryReading(mark.options(for: meaning), to: meaning == .ifAbsent ? nil : inference).map {
        (meaning: meaning, history: $0)
      }
    }
    let readings = others.map { mark.options(for: $0.meaning) } + [mark.dismissal]
    let choices = others.map { "\(Self.text(mark.options(for: $0.meaning))) if \(Self.phrase(for: $0.meaning))" }
    let question =
      "the verdict depends on what \(mark.description) means; pass "
      + (choices + ["\(Self.text(mark.dismissal)) if it is irrelevant"]).joined(separator: ", or ")

    // An unknown outcome allows more than any other meaning, so only that can explain a violation.
    for (meaning, other) in others {
      // A condition cannot explain a violation.
      let first = meaning == .info ? nil : likelier
      history.addRival(
        other, first?.reason ?? question, first?.readings ?? readings, refutes: meaning == .info ? .violation : .holding
      )
    }
    if others.first?.meaning != .info { history.gaps.append(HistoryGap(question, acceptedBy: mark.dismissal)) }
  }

  private static func phrase(for meaning: OutcomeRule.Meaning) -> String {
    switch meaning {
    case .ok: "it has succeeded"
    case .info: "its outcome is unknown"
    case .fail: "it had no effect"
    case .absent: "it found nothing"
    case .mismatch: "its condition was false"
    case .ifAbsent: "it requires an absent key"
    }
  }

  /// Adds the reading in which all fields mark unknown outcomes at once.
  private func addRival(doubtingAll all: [Mark], besides added: [Option], to history: inout RecordedHistory) {
    var fields: Set<String> = []
    let marks = all.filter { fields.insert($0.field).inserted }
    let readings = [marks.flatMap { $0.options(for: .info) }, marks.flatMap(\.dismissal)]
    guard !marks.isEmpty, let other = tryReading(added + readings[0]) else { return }
    let question =
      "the verdict depends on whether \(enumerated(marks.map(\.description))) mean that the outcome is unknown; pass "
      + readings.map(Self.text).joined(separator: ", or ")
    history.addRival(other, question, readings, refutes: .violation)
  }
}

extension RecordedHistory {
  fileprivate mutating func addRival(
    _ other: RecordedHistory, _ question: String, _ readings: [[HistoryGap.Option]], refutes: Rival.Refutation?
  ) {
    var rival = Rival(history: other, question: question, isEssential: false, role: .otherReading)
    rival.readings = readings
    rival.refutes = refutes
    rivals.append(rival)
  }
}
