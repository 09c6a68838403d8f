import DistCheckLogs

/// Rewrites the records or events of a home-made history, so that they have the fields that the reader knows.
struct ItemTranslator {
  private typealias Role = FieldLayout.Role
  private typealias Value = EventText.Value

  private enum Use {
    case copied, type, function
    case role(Role)
    /// A map whose fields have roles of their own. It is kept if it has a role too, or is a request or a reply.
    case parent([(name: String, role: Role)], own: Role?, isKept: Bool)
  }

  private let options: ReadingOptions
  private var layout: FieldLayout { options.layout }
  private let file: String
  private var spellings: Names = Names()
  private var uses: [Use] = []
  private var statuses: [String: OutcomeWords.Status?] = [:]
  /// The values of the item's fields that have roles.
  private var values: [Role: Value] = [:]
  private(set) var buffer: EventBuffer = EventBuffer()

  init(file: String, _ options: ReadingOptions) {
    self.file = file
    self.options = options
  }

  /// Returns whether `buffer` holds a translation. Otherwise the item is to be read as it is.
  mutating func translate(_ item: EventText, _ traits: borrowing OperationTraits) throws(LogError) -> Bool {
    guard layout.translates else { return false }

    buffer.removeAll()
    values.removeAll(keepingCapacity: true)
    let map = buffer.open(.object)
    let (type, name) = sortFields(of: item)
    // Anything else is unrelated output.
    guard layout.hasRecords ? name != nil || layout.functionField == nil : type != nil else { return false }
    let named = name.flatMap { options.function(named: Self.word($0, item)) }
    if let list = values[.arguments] { sortArguments(list, of: name.map(item.shown), named, item) }
    // A condition decides what an update's errors mean.
    let isCreation = name.map { options.isCreation(Self.word($0, item)) } == true
    let function = appendCondition(of: named, item, traits) || isCreation ? .cas : named
    let isVersion = layout.isConditionAlsoVersion && named?.returnsValue == true
    append("version", values[isVersion ? .ifVersion : .version], item)

    var outcome = try outcome(of: item, function)
    var isCall = false
    if let type {
      guard let kind = OutcomeWords.eventType(item.shown(type), options) else { return false }
      isCall = appendType(kind, item.shown(type), &outcome, function)
    } else {
      try appendTimes(item)
      append(outcome)
    }
    if let error = outcome.error, !isCall { append("error", text: error) }
    try appendValues(item, named, isCall: isCall)
    buffer.close(map)
    return true
  }

  private static func word(_ value: Value, _ item: EventText) -> String {
    String(item.shown(value).trimmingPrefix(":"))
  }

  // MARK: Fields

  /// Copies the fields that stay as they are, and notes the others. Returns the event's type and the operation's name.
  private mutating func sortFields(of item: EventText) -> (type: Value?, function: Value?) {
    var type: Value?
    var function: Value?
    for (name, value) in item.members(0) {
      let isNull = item.kind(value) == .null
      switch use(of: name, in: item) {
      case .copied: copy(name, value, item)
      case .type: type = isNull ? nil : value
      case .function where isNull: break
      case .function:
        function = value
        buffer.append(name, of: item)
        buffer.append(string: Self.word(value, item))
      case .role(.timeout): if !isNull, isSet(item.shown(value)) { values[.timeout] = value }
      case .role(let role):
        if !isNull || role == .ifVersion || role == .value && values[role] == nil { values[role] = value }
      case .parent(let parts, let own, let isKept):
        for (path, role) in parts {
          guard let part = item.value(at: path[...], in: value), role != .timeout || isSet(item.shown(part)) else {
            continue
          }
          if item.kind(part) != .null || role == .ifVersion { values[role] = part }
        }
        if let own, !isNull { values[own] = value } else if isKept { copy(name, value, item) }
      }
    }

    if let path = layout.functionField?.split(separator: ".", maxSplits: 1), path.count == 2, function == nil {
      let request = item.members(0).first { item.shown($0.name) == path[0] }?.value
      function = request.flatMap { item.members($0).first { item.shown($0.name) == path[1] }?.value }
    }
    return (type, function)
  }

  /// Takes apart a list of a key and its values. `UnexplainedValues` looks at any other elements.
  private mutating func sortArguments(_ list: Value, of name: String?, _ function: Function?, _ item: EventText) {
    let parts = Array(item.elements(list))
    let isSwap = function == .cas && parts.count > 2
    let position = isSwap ? 2 : name.flatMap { layout.valuePositions[$0] } ?? 1
    values[.key] = parts.first
    if isSwap { values[.expected] = parts[1] }
    if position < parts.count { values[.value] = parts[position] }
  }

  /// Appends the condition of an update, and returns whether there is one.
  private mutating func appendCondition(of function: Function?, _ item: EventText, _ traits: borrowing OperationTraits)
    -> Bool
  {
    guard let function, function.mayHaveCondition else { return false }
    let expected = function == .cas ? nil : values[.expected].flatMap { item.isText($0, "") ? nil : $0 }
    let requiresAbsence =
      values[.ifAbsent].map { item.isText($0, "*") || isSet(item.shown($0)) } == true
      || traits.requiresAbsence(item.item, function)

    append("if-value", expected, item)
    append("if-version", values[.ifVersion], item)
    if requiresAbsence { append("if-absent", text: "true") }
    return expected != nil || requiresAbsence || values[.ifVersion].map(item.kind) ?? .null != .null
  }

  private mutating func use(of token: Value, in item: EventText) -> Use {
    let index = Int(spellings.number(of: token, in: item))
    guard index == uses.count else { return uses[index] }

    let name = item.shown(token)
    let parts = layout.roles.filter { $0.key.hasPrefix(name + ".") }.map {
      (String($0.key.dropFirst(name.count + 1)), $0.value)
    }
    if name == layout.typeField {
      uses.append(.type)
    } else if name == layout.functionField {
      uses.append(.function)
    } else if !parts.isEmpty {
      let isMessage = ["input", "output"].contains(RecordLayout.plain(name)) && !parts.contains { $0.1 == .result }
      uses.append(.parent(parts, own: layout.roles[name], isKept: isMessage))
    } else {
      uses.append(layout.roles[name].map(Use.role) ?? .copied)
    }
    return uses[index]
  }

  private mutating func copy(_ name: Value, _ value: Value, _ item: EventText) {
    buffer.append(name, of: item)
    buffer.append(value, of: item)
  }

  private mutating func append(_ name: StaticString, text: String) {
    buffer.append(.string, word: name)
    buffer.append(string: text)
  }

  private mutating func append(_ name: StaticString, _ value: Value?, _ item: EventText) {
    guard let value else { return }
    buffer.append(.string, word: name)
    buffer.append(value, of: item)
  }

  // MARK: Times

  private mutating func appendTimes(_ item: EventText) throws(LogError) {
    guard let length = values[.duration], let anchor = values[.start] ?? values[.end] else {
      append("start", values[.start], item)
      if layout.convertsEnd, let end = values[.end].flatMap({ RecordedDuration(item.shown($0)) }), end.amount > 0,
        let ticks = end.ticks(scale: layout.scale)
      {
        return append("end", ticks: ticks)
      }
      return append("end", values[.end], item)
    }

    guard let moment = EventTime(anchor, item)?.ticks,
      let duration = RecordedDuration(item.shown(length))?.ticks(scale: layout.scale)
    else {
      let time = item.shown(anchor).prefix(40)
      let duration = item.shown(length).prefix(40)
      throw LogError("\(time) and \(duration) are not a time and a duration", file: file, line: item.line)
    }
    let hasStart = values[.start] != nil
    let (other, overflows) = moment.addingReportingOverflow(hasStart ? duration : -duration)
    guard !overflows else { throw LogError("the duration is too long", file: file, line: item.line) }

    append("start", ticks: hasStart ? moment : other)
    // A negative duration marks an operation that has not returned.
    if duration >= 0 { append("end", ticks: hasStart ? other : moment) }
  }

  private mutating func append(_ name: StaticString, ticks: Int128) {
    buffer.append(.string, word: name)
    Array("\(ticks)e-18".utf8).withUnsafeBytes { _ = buffer.append(.number, $0) }
  }

  // MARK: Outcomes

  private struct Outcome {
    var stated: RecordedHistory.Outcome?
    var flag: Bool?
    var error: String?
    /// Whether the field for errors says that there was none.
    var lacksError: Bool = false
  }

  private mutating func outcome(of item: EventText, _ function: Function?) throws(LogError) -> Outcome {
    var outcome = Outcome(lacksError: values[.error] != nil)
    outcome.error = values[.error].map(item.shown).flatMap { OutcomeWords.isNoError($0, options) ? nil : $0 }
    let returned: Role = values[.result] == nil && function?.returnsValue == true ? .value : .result
    if !layout.errorsInResults.isEmpty, let text = values[returned].map(item.shown),
      layout.errorsInResults.contains(text)
    {
      values[.status] = values.removeValue(forKey: returned)
    }

    if let word = values[.status].map(item.shown), !word.isEmpty {
      if statuses[word] == nil, statuses.count < 1_000 { statuses[word] = .some(OutcomeWords.status(word, options)) }
      switch statuses[word] ?? OutcomeWords.status(word, options) {
      case .outcome(.ok) where word.lowercased() == "true": outcome.flag = true
      case .outcome(let stated): outcome.stated = stated
      case .refusal: outcome.flag = false
      case .error(let text) where OperationRecords.isZero(text):
        // The reader would not take a text such as `false` or `nil` for an error.
        switch ErrorMeaning(of: text, options) {
        case .absent: outcome.error = "key not found"
        case .mismatch: outcome.error = "compare failed"
        case .fail: outcome.stated = .failed
        case .info, nil: outcome.stated = .unknown
        }
      case .error(let text): outcome.error = outcome.error ?? text
      case nil: throw LogError(OperationRecords.refusal(ofStatus: word), file: file, line: item.line)
      }
    }
    if values[.timeout] != nil { outcome.stated = .unknown }
    return outcome
  }

  /// Any text but a Boolean, such as the name of an exception, marks a failure too.
  private func isSet(_ flag: String) -> Bool { OutcomeWords.flag(flag) ?? !OutcomeWords.isNoError(flag, options) }

  private static func word(for outcome: RecordedHistory.Outcome) -> String {
    switch outcome {
    case .ok: "ok"
    case .failed: "fail"
    case .unknown: "info"
    }
  }

  private mutating func append(_ outcome: Outcome) {
    if let stated = outcome.stated { append("status", text: Self.word(for: stated)) }
    if let flag = outcome.flag {
      buffer.append(.string, word: "ok")
      buffer.append(.boolean, word: flag ? "true" : "false")
    }
    if outcome.error == nil, outcome.lacksError { append("error", text: "") }
  }

  /// Returns whether the event is an invocation.
  private mutating func appendType(
    _ type: OutcomeWords.EventType, _ word: String, _ outcome: inout Outcome, _ function: Function?
  ) -> Bool {
    var stated = outcome.stated
    switch type {
    case .invoke:
      append(eventType: "invoke")
      return true
    // A client also calls it a failure if it has got no answer.
    case .outcome(.failed) where OutcomeWords.doubtfulFailures.contains(word.lowercased()) && outcome.error != nil:
      break
    case .outcome(let own): stated = own == .ok ? stated ?? own : own
    case .unstated:
      if case .error(let text) = OutcomeWords.status(word, options) { outcome.error = outcome.error ?? text }
    }

    if stated == nil, let error = outcome.error {
      // The reader takes an error for an answer only from an operation that has failed.
      let meaning = ErrorMeaning(of: error, options)
      let mayAnswer = meaning.map { $0 != .info } ?? (function.flatMap(ErrorMeaning.init(possibleAnswerTo:)) != nil)
      stated = mayAnswer && (meaning != nil || function?.isConditional == false) ? .failed : .unknown
    }
    append(eventType: Self.word(for: stated ?? (outcome.flag == false ? .unknown : .ok)))
    return false
  }

  private mutating func append(eventType: String) {
    buffer.append(string: layout.typeField ?? "type")
    buffer.append(string: eventType)
  }

  // MARK: Values

  private mutating func appendValues(_ item: EventText, _ function: Function?, isCall: Bool) throws(LogError) {
    let isRead = function?.returnsValue == true
    var argument = values[.value]
    var result = isRead && layout.readsValues ? nil : values[.result]
    let hasOwnResult = layout.field(for: .result) != nil && !(isRead && layout.readsValues)

    if !isCall, let flag = values[.found].flatMap({ OutcomeWords.flag(item.shown($0)) }) {
      if isRead, flag == layout.isFoundNegated {
        try requirePlaceholder(hasOwnResult ? result : argument, item)
        argument = nil
        result = nil
      } else if function == .contains, result == nil, !layout.isFoundNegated {
        result = values[.found]
      }
    }

    append("input", values[.request], item)
    if let scope = values[.scope], let key = values[.key] {
      append("key", text: "\(item.shown(scope))/\(item.shown(key))")
    } else {
      append("key", values[.key], item)
    }
    if layout.hasRecords {
      appendValue("value", argument, item, isSwap: function == .cas)
      if result != nil || hasOwnResult && isRead { appendValue("output", result, item, mayBeMissing: false) }
    } else {
      let isResult = !isCall && (result != nil || hasOwnResult && isRead)
      appendValue("value", isResult ? result : argument, item, isSwap: function == .cas && !isResult)
    }
  }

  private func requirePlaceholder(_ value: Value?, _ item: EventText) throws(LogError) {
    guard let text = value.map(item.shown), !OutcomeWords.isPlaceholder(text) else { return }
    throw LogError(
      "the field \(layout.field(for: .found) ?? "") says that nothing was found, but the read has the value "
        + "\(text.prefix(40)); to ignore that field, pass --field found=none", file: file, line: item.line)
  }

  private mutating func appendValue(
    _ name: StaticString, _ value: Value?, _ item: EventText, isSwap: Bool = false, mayBeMissing: Bool = true
  ) {
    guard let value else {
      if mayBeMissing { return }
      buffer.append(.string, word: name)
      buffer.append(.null, word: "null")
      return
    }

    buffer.append(.string, word: name)
    let first = buffer.nextValue
    if layout.hasEntries, let entry = Array(item.members(value)).only {
      buffer.appendPair(of: item, entry.name, entry.value)
    } else if isSwap, layout.field(for: .expected) != nil || values[.expected] != nil {
      buffer.appendPair(of: item, values[.expected], value)
    } else {
      buffer.append(value, of: item)
    }
    if layout.comparesText { buffer.convertToStrings([.integer, .number], from: first) { _ in true } }
  }
}

extension Array {
  /// The element of an array that has exactly one.
  var only: Element? { count == 1 ? first : nil }
}

extension EventBuffer {
  fileprivate mutating func appendPair(of item: EventText, _ first: Value?, _ second: Value) {
    let list = open(.array)
    if let first { append(first, of: item) } else { append(.null, word: "null") }
    append(second, of: item)
    close(list)
  }
}
