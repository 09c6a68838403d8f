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
  }

  let sample: FieldSample
  let file: String
  let given: ReadingOptions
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
    layout.sampledNames = Set(sample.names)

    findFunction()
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
    findKey()
    findPresence()
    findTypesOfValues()
  }

  // MARK: The sample

  var unused: [String] { sample.names.filter { !used.contains($0) && !given.ignored.contains($0) } }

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
    layout.typeField.flatMap { item[$0] }.flatMap { OutcomeWords.eventType($0.text, given) }
  }

  func isInvocation(_ item: Item) -> Bool { if case .invoke = eventType(of: item) { true } else { false } }

  /// One item for each operation that has ended.
  var operations: [Item] { layout.hasRecords ? items : items.filter { !isInvocation($0) } }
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
      let known = cells.count { given.function(named: String($0.text.trimmingPrefix(":"))) != nil }
      return Double(known) / Double(max(1, cells.count))
    }
    let standardNames = ["f", "op", "operation", "method", "kind", "type"]
    let nested = sample.nestedNames.filter { FieldName(String($0.prefix { $0 != "." })).isRequest }
    let standards = (standardNames.map { "input.\($0)" } + standardNames).compactMap(sample.spelling)

    let byValues = (standards + sample.names + nested).first { share(of: $0) > 0.5 }
    let byName = standards.first { RecordLayout.plain($0) != "type" }
    let preferred = byName.flatMap { RecordLayout.plain($0) == "f" || share(of: $0) > 0 ? $0 : nil }
    guard let name = named(given.fields[.f]) ?? preferred ?? byValues ?? byName else {
      layout.candidates[.f] = sample.names.first { name in
        words(in: name).map { (2...8).contains($0.count) && $0.allSatisfy { OutcomeWords.eventType($0, given) == nil } }
          ?? false
      }
      return
    }

    layout.functionField = name
    used.insert(name)
    if cells(name).contains(where: { $0.text.hasPrefix(":") }) { layout.translatesWords = true }
    if given.fields[.f] == nil, name != standards.first, !name.contains(".") { rename(.f, to: name) }
  }

  /// Returns whether the items are events.
  private mutating func findEventType() -> Bool {
    func kinds(_ name: String) -> (invocations: Int, completions: Int, others: Int) {
      let types = cells(name).map { OutcomeWords.eventType($0.text, given) }
      let invocations = types.count { if case .invoke = $0 { true } else { false } }
      let others = types.count { $0 == nil }
      return (invocations, types.count - invocations - others, others)
    }
    let candidates =
      named(given.fields[.type]).map { $0.map { [$0] } ?? [] } ?? [standard("type")].compactMap(\.self) + unused
    let withCalls = candidates.first { name in
      let (invocations, completions, others) = kinds(name)
      return invocations > 0 && completions > 0 && others <= invocations || cells(name).contains { $0.text == "invoke" }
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
    guard process == nil, given.fields[.process] == nil else { return }
    let fitting = unused.filter { name in
      let cells = cells(name)
      return cells.count == items.count && cells.allSatisfy(\.isScalar) && !hasOverlaps(within: name)
    }
    guard let name = fitting.first(where: { FieldName($0).isProcess }) else { return }
    process = name
    rename(.process, to: name)
  }

  /// Whether two operations overlap that have the same value in a field.
  func hasOverlaps(within name: String) -> Bool {
    guard !layout.hasRecords else { return hasOverlaps(within: name, spans(layout)) }
    var running: Set<String> = []
    return items.contains { item in
      let text = item[name]?.text ?? ""
      return isInvocation(item) ? !running.insert(text).inserted : running.remove(text) == nil
    }
  }
}
