import DistCheckLogs

/// Finds out what the fields of a history are for, from their names and their values in a sample.
///
/// It settles on one reading, and lists the others that are plausible. Each of those is defined by the options that
/// choose it, so the reading that is compared is the one that the user gets by pasting them.
struct LayoutInference {
  typealias Item = FieldSample.Item
  typealias Option = HistoryGap.Option

  struct Alternative {
    /// What is in doubt, as the end of the sentence "the verdict depends on …".
    var doubt: String
    /// The options that confirm the chosen reading, and those that choose the other one.
    var own: [Option]
    var other: [Option]
    var isLikelier: Bool = false
    /// The unused field to which the other reading gives a role. Two such readings of one field exclude each other.
    var field: String?
    /// Whether the other reading only makes writes conditional, so that it cannot explain a violation.
    var addsConditions: Bool = false
    /// Whether nothing speaks for the other reading unless it explains a violation.
    var needsViolation: Bool = false

    /// The fields that the other reading takes for conditions or versions.
    var fieldsOfConditions: [String] {
      guard addsConditions else { return [] }
      return other.filter { $0.name == "--field" }.map { String($0.value.drop { $0 != "=" }.dropFirst()) }
    }
  }

  let sample: FieldSample
  let file: String
  private(set) var given: ReadingOptions
  var options: ReadingOptions
  var alternatives: [Alternative] = []
  /// The items that are records or events, and not unrelated output.
  var items: [Item] = []
  /// The fields that have a role.
  var used: Set<String> = []
  /// The fields in which records or events have their process, key, argument and result.
  var process: String?
  var key: String?
  var argument: String?
  var result: String?

  var layout: FieldLayout {
    get { options.layout }
    set { options.layout = newValue }
  }

  /// - Throws: `LogError` if the file has records whose times cannot be found.
  init(_ sample: FieldSample, file: String, options: ReadingOptions) throws(LogError) {
    self.sample = sample
    self.file = file
    given = options
    self.options = options
    items = sample.items
    guard !items.isEmpty else { return }

    try requireGivenFields()
    try findRoles()
    try requireGivenRoles()
    noteFields()
  }

  private mutating func findRoles() throws(LogError) {
    findFunction()
    findSpellingsOfFunctions()
    if !findEventType() {
      if let name = layout.functionField { items.removeAll { $0[name] == nil } }
      findProcessByName()
      guard try findTimes() else {
        layout.candidates[.type] = unused.first { name in (2...4).contains(words(in: name)?.count ?? 0) }
        return
      }
      layout.hasRecords = true
    }

    // A user-defined type gets its requests and replies as they are.
    guard given.workload == nil, operations.contains(where: { function(of: $0) != nil }) else {
      assignGivenRoles()
      return
    }
    used.formUnion([named(given.fields[.final]) ?? standard("final", "final?")].compactMap(\.self))
    findProcess()
    findValues()
    findOutcomes()
    findPresence()
    findFlagOfConditionals()
    findKey()
    findConditions()
    findTypesOfValues()
    combineAlternatives()
  }

  /// Tells `UnexplainedValues` which fields have a role.
  private mutating func noteFields() {
    layout.explained = used
    layout.requestField = layout.hasRecords ? request : nil
    let output = layout.hasRecords ? standard("output", "result").flatMap { layout.roles[$0] == nil ? $0 : nil } : nil
    let ownValue = layout.hasRecords ? "output" : argument ?? "value"
    layout.replyField = result ?? output ?? ownValue
    layout.returnedField = returned ?? layout.replyField
    layout.repliesHaveValues = !cells(sample.spelling(of: "\(layout.replyField).value"), in: reads).isEmpty
    layout.nestedResult = nestedResult
    layout.functionNames = Set(cells(layout.functionField).map(\.text))

    let times = sample.names.filter {
      [.start, .end, .duration].contains(layout.roles[$0])
        || (RecordLayout.calls + RecordLayout.returns).contains(RecordLayout.plain($0))
    }
    let names = [layout.typeField, layout.functionField, process, key, argument].compactMap(\.self)
    layout.essentialFields = Set(names + times).intersection(sample.names)
  }

  /// A history that is misread in two ways has the same verdict if only one of them is corrected.
  private mutating func combineAlternatives() {
    var fields: Set<String> = []
    let likelier = alternatives.filter {
      $0.isLikelier && !$0.addsConditions && $0.field.map { fields.insert($0).inserted } ?? true
    }.prefix(
      3)
    guard likelier.count > 1 else { return }
    let both = Alternative(
      doubt: likelier.map(\.doubt).joined(separator: ", and on "), own: likelier.flatMap(\.own),
      other: likelier.flatMap(\.other), isLikelier: true)
    alternatives.insert(both, at: min(alternatives.count, 3))
  }

  // MARK: The sample

  var unused: [String] { sample.names.filter { !used.contains($0) && !given.ignored.contains($0) } }

  /// The fields inside the maps that have no role of their own, or that are the request.
  var unusedNested: [String] {
    let parents = unused + [request].compactMap(\.self)
    return sample.nestedNames.filter { name in
      !used.contains(name) && !given.ignored.contains(name) && parents.contains { name.hasPrefix("\($0).") }
    }
  }

  /// The map that has the name of the operation, if there is one.
  var request: String? {
    guard let name = layout.functionField, sample.nestedNames.contains(name) else { return nil }
    return String(name.prefix { $0 != "." })
  }

  func cells(_ name: String?, in items: [Item]? = nil) -> [FieldSample.Cell] {
    name.map { name in (items ?? self.items).compactMap { $0[name] } } ?? []
  }

  /// The distinct values of a field, if they are all strings.
  func words(in name: String) -> Set<String>? {
    let cells = cells(name)
    return !cells.isEmpty && cells.allSatisfy { $0.type == .string } ? Set(cells.map(\.text)) : nil
  }

  func function(of item: Item) -> Function? {
    layout.functionField.flatMap { item[$0] }.flatMap { given.function(named: String($0.text.trimmingPrefix(":"))) }
  }

  func eventType(of item: Item) -> OutcomeWords.EventType? {
    layout.typeField.flatMap { item[$0] }.flatMap { OutcomeWords.eventType($0.text, options) }
  }

  func isInvocation(_ item: Item) -> Bool { if case .invoke = eventType(of: item) { true } else { false } }

  /// One item for each operation that has ended.
  var operations: [Item] { layout.hasRecords ? items : items.filter { !isInvocation($0) } }
  var calls: [Item] { layout.hasRecords || !items.contains(where: isInvocation) ? items : items.filter(isInvocation) }
  var reads: [Item] { operations.filter { function(of: $0)?.returnsValue == true } }
  var updates: [Item] { items.filter { function(of: $0)?.takesArgument == true } }

  /// The first of some standard names that the sample has, in the file's spelling.
  func standard(_ names: String...) -> String? {
    names.lazy.compactMap(sample.spelling).first { !used.contains($0) }
  }

  /// The field that the user has named. The outer optional is nil if the role is left to the inference.
  func named(_ name: String?) -> String?? {
    name.map { $0 == ReadingOptions.absent ? nil : sample.spelling(of: $0) ?? $0 }
  }

  // MARK: Choices

  /// Gives a field a role in the translation.
  ///
  /// - Parameter isStandard: Whether the reader gives it that role by itself, so that the report need not say so.
  mutating func assign(_ role: FieldLayout.Role, to name: String, isStandard: Bool = false) {
    used.insert(name)
    layout.roles[name] = role
    if !isStandard { layout.choices.append(role == .none ? "\(name) is ignored" : "\(role.rawValue)=\(name)") }
  }

  mutating func rename(_ field: ReadingOptions.Field, to name: String) {
    used.insert(name)
    options.fields[field] = name
    layout.choices.append("\(field.rawValue)=\(name)")
  }

  static func option(_ role: String, _ name: String?) -> Option {
    Option("--field", "\(role)=\(name ?? ReadingOptions.absent)")
  }

  private mutating func assignGivenRoles() {
    for role in [ReadingOptions.Role.status, .result, .error, .timeout] {
      if case let name?? = named(given.roles[role]) { assign(FieldLayout.Role(rawValue: role.rawValue)!, to: name) }
    }
    if layout.translates, layout.field(for: .value) == nil, let name = named(given.fields[.value]) ?? standard("value")
    {
      options.fields[.value] = nil
      assign(.value, to: name, isStandard: true)
    }
  }

  // MARK: Operations, types and processes

  private mutating func findFunction() {
    func share(of name: String) -> Double {
      let cells = cells(name)
      let known = cells.count { given.meaning(ofFunction: String($0.text.trimmingPrefix(":"))) != nil }
      return Double(known) / Double(max(1, cells.count))
    }
    let standardNames = ["f", "op", "operation", "method", "kind", "type"]
    let nested = sample.nestedNames.filter { FieldName(String($0.prefix { $0 != "." })).isRequest }
    let standards = (standardNames.map { "input.\($0)" } + standardNames).compactMap(sample.spelling)

    let byValues = (standards + sample.names + nested).first { share(of: $0) > 0.5 }
    let byName = standards.first { RecordLayout.plain($0) != "type" }
    let preferred = byName.flatMap { RecordLayout.plain($0) == "f" || share(of: $0) > 0 ? $0 : nil }
    guard let name = named(given.fields[.f]) ?? preferred ?? byValues ?? byName else {
      layout.candidates[.f] = sample.names.filter { !FieldName($0).isKey }.first { name in
        words(in: name).map { (2...8).contains($0.count) && $0.allSatisfy { OutcomeWords.eventType($0, given) == nil } }
          ?? false
      }
      return
    }

    layout.functionField = name
    used.insert(name)
    if cells(name).contains(where: { $0.text.hasPrefix(":") }) { layout.translatesWords = true }
    if sample.nestedNames.contains(name) {
      // The reader looks inside the request by itself.
      options.fields[.f] = String(name.drop { $0 != "." }.dropFirst())
    } else if given.fields[.f] == nil, name != standards.first {
      rename(.f, to: name)
    }
  }

  private mutating func findSpellingsOfFunctions() {
    for name in Set(cells(layout.functionField).map { String($0.text.trimmingPrefix(":")) }).sorted() {
      guard given.function(named: name) == nil, given.functions[name] == nil,
        let meaning = given.meaning(ofFunction: name)
      else { continue }
      given.functions[name] = meaning
      options.functions[name] = meaning
      layout.choices.append("\(name) is \(meaning)")
    }
  }

  /// A field with two words holds the types of events if each client alternates between them.
  private mutating func findEventWords(in name: String) {
    guard let words = words(in: name), words.count == 2, let call = cells(name).first?.text,
      words.contains(where: { OutcomeWords.eventType($0, given) == nil }),
      let reply = words.first(where: { $0 != call })
    else { return }
    var running = 0
    for cell in cells(name).prefix(given.sampleSize / 2) where running >= 0 { running += cell.text == call ? 1 : -1 }
    guard running >= 0, 3 * cells(name).count(where: { $0.text == reply }) > items.count else { return }
    layout.eventWords = (call, reply)
    layout.choices.append("\(call) is an invocation and \(reply) a completion")
  }

  /// Returns whether the items are events.
  private mutating func findEventType() -> Bool {
    if case let name?? = named(given.fields[.type]) { findEventWords(in: name) }
    func kinds(_ name: String) -> (invocations: Int, completions: Int, others: Int) {
      let types = cells(name).map { OutcomeWords.eventType($0.text, options) }
      let invocations = types.count { if case .invoke = $0 { true } else { false } }
      let others = types.count { $0 == nil }
      return (invocations, types.count - invocations - others, others)
    }
    let candidates =
      named(given.fields[.type]).map { $0.map { [$0] } ?? [] } ?? [standard("type")].compactMap(\.self) + unused
    // Records with both their times may have a field such as `phase` for other purposes.
    let hasSpans =
      given.fields[.type] == nil
      && [\FieldName.isStart, \.isEnd].allSatisfy { test in
        sample.names.contains {
          FieldName($0)[keyPath: test] && 2 * cells($0).count { $0.time != nil } > items.count + 1
        }
      }
    let withCalls = candidates.first { name in
      let (invocations, completions, others) = kinds(name)
      return invocations > 0 && completions > 0 && others <= invocations && !hasSpans
        || cells(name).contains { $0.text == "invoke" }
    }
    // A file may have only completions. Records can have such a field too, for their status.
    let own = named(given.fields[.type]) ?? standard("type")
    let hasTimes =
      given.roles[.start] != nil || sample.names.contains { FieldName($0).isStart || FieldName($0).isDuration }
    guard let name = withCalls ?? (hasTimes ? nil : own.flatMap { kinds($0).completions > 0 ? $0 : nil }) else {
      return false
    }

    layout.typeField = name
    used.insert(name)
    items = items.filter { eventType(of: $0) != nil && $0["process"]?.text != "nemesis" }
    if name != own { rename(.type, to: name) }
    if let function = layout.functionField, RecordLayout.plain(function) != "f", options.fields[.f] == nil {
      rename(.f, to: function)
    }
    // Other words are a mistake in a file that has the standard ones, unless they all are known.
    let words = Set(cells(name).map { $0.text.lowercased() })
    if !words.isSubset(of: CSVTable.types), kinds(name).others == 0 { layout.translatesWords = true }
    used.formUnion([named(given.fields[.time]) ?? standard("time"), standard("index")].compactMap(\.self))
    return true
  }

  mutating func findProcessByName() {
    process =
      named(given.fields[.process])
      ?? (layout.typeField == nil ? standard("clientid", "client", "process", "thread") : standard("process"))
    if let process { used.insert(process) }
  }

  private mutating func findProcess() {
    if !layout.hasRecords { findProcessByName() }
    defer { if !layout.hasRecords { findTimeOfEvents() } }
    if given.isJoined, given.fields[.process] == nil, let name = process, Set(cells(name).map(\.text)).count == 1 {
      // Each client has called itself by the same number in its own file.
      process = nil
      return assign(.none, to: name)
    }
    guard process == nil, given.fields[.process] == nil else { return }
    let fitting = unused.filter { name in
      let cells = cells(name)
      return cells.count == items.count && cells.allSatisfy(\.isScalar) && !hasOverlaps(within: name)
    }
    guard let name = fitting.first(where: { FieldName($0).isProcess }) else { return }
    process = name
    rename(.process, to: name)
  }

  /// A time that contradicts the order of the lines must not go unnoticed, whatever it is called.
  private mutating func findTimeOfEvents() {
    guard given.fields[.time] == nil, sample.spelling(of: "time") == nil, let process else { return }
    func rises(_ name: String, in items: [Item]) -> Bool {
      let times = cells(name, in: items).compactMap { $0.time?.ticks }
      return times.count == items.count && zip(times, times.dropFirst()).allSatisfy(<=)
    }
    let histories = Dictionary(grouping: items) { $0[process]?.text }.values
    let found = unused.first { name in
      FieldName(name).mayBeDuration && (given.isJoined || !rises(name, in: items))
        && histories.allSatisfy { rises(name, in: $0) }
    }
    if let found { rename(.time, to: found) }
  }

  /// Whether two operations overlap that have the same value in a field.
  func hasOverlaps(within name: String) -> Bool {
    guard !layout.hasRecords else { return hasOverlaps(within: name, spans(layout)) }
    var running: Set<String> = []
    // The later parts of the sample lack the events in between.
    return items.prefix(given.sampleSize / 2).contains { item in
      let text = item[name]?.text ?? ""
      return isInvocation(item) ? !running.insert(text).inserted : running.remove(text) == nil
    }
  }
}
