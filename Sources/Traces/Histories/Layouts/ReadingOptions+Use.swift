import DistCheckLogs

// An option is obeyed or refused. These checks refuse the options that the reader has had no use for.
extension ReadingOptions {
  /// - Parameter hasFields: Whether the file's format has named fields.
  func requireUse(in history: RecordedHistory, hasFields: Bool, file: String) throws(LogError) {
    guard history.count > 0 else { return }
    func refuse(_ option: String, _ reason: String) throws(LogError) {
      throw LogError("\(option): \(reason); leave the option out", file: file)
    }

    if !hasFields {
      let named = fields.map { ($0.rawValue, $1) } + roles.map { ($0.rawValue, $1) }
      if let (role, name) = named.filter({ $0.1 != Self.absent }).min(by: <) {
        try refuse("--field \(role)=\(name)", "the file's format has no named fields")
      }
      if let cells { try refuse("--cells \(cells)", "the file's format has no cells") }
    }
    if let rule = outcomes.first, history.service == .etcd {
      try refuse("\(rule.option)", "the outcomes in etcd's format are fixed")
    }
    if let rule = outcomes.first(where: { $0.meaning == .ifAbsent }), history.workload != nil || !hasFields {
      try refuse("\(rule.option)", "no field of this history can hold a condition")
    }
    if allowsNegativeBalances, history.type != .bank {
      try refuse("--negative-balances", "the history has the type \(history.typeName), and not bank")
    }
    if keys == .pairs, let field = history.reading.keys, field.hasPrefix("field ") {
      try refuse("--keys pairs", "the keys are in the \(field)")
    }
  }
}

extension LayoutInference {
  /// The roles that a file need not use, because only some operations have them.
  private static let rareRoles: Set<String> = [
    "error", "timeout", "found", "final", "expected", "if-version", "if-absent",
  ]

  /// Refuses a `--field` that names no field of the file.
  mutating func requireGivenFields() throws(LogError) {
    let named = given.fields.map { ($0.rawValue, $1) } + given.roles.map { ($0.rawValue, $1) }
    for (role, text) in named.sorted(by: <) where text != ReadingOptions.absent && role != "duration" {
      let names =
        role == "key" && sample.spelling(of: text) == nil ? text.split(separator: "+").map(String.init) : [text]
      // The reader also looks inside a request and a reply.
      let leaves = ["f", "key", "value", "final"].contains(role) ? sample.nestedNames.map(Self.plainLeaf) : []
      guard names.contains(where: { sample.spelling(of: $0) == nil && !leaves.contains(RecordLayout.plain($0)) }) else {
        continue
      }
      guard Self.rareRoles.contains(role), !sample.isTable else {
        throw LogError(
          "--field \(role)=\(text): there is no such field; the file has \(sample.names.prefix(12).joined(separator: ", "))",
          file: file)
      }
      layout.choices.append("no operation has the field \(text)")
    }
  }

  private static func plainLeaf(_ name: String) -> String {
    RecordLayout.plain(String(name.split(separator: ".").last ?? ""))
  }

  /// Refuses a `--field` whose role the layout has no place for.
  func requireGivenRoles() throws(LogError) {
    guard layout.hasRecords || layout.typeField != nil else { return }
    func refusal(_ role: String, _ name: String, _ reason: String) -> LogError {
      LogError("--field \(role)=\(name): \(reason)", file: file)
    }

    for (role, text) in given.roles.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
      guard text != ReadingOptions.absent, let name = sample.spelling(of: text),
        layout.roles[name]?.rawValue != role.rawValue, role != .version || !layout.isConditionAlsoVersion
      else { continue }
      let reason =
        if let other = layout.roles[name], other != .none {
          "the field already has the role \(other.rawValue)"
        } else if [.start, .end, .duration].contains(role) {
          layout.hasRecords ? "give only two of start, end and duration" : "events have only a time; write time=\(text)"
        } else {
          "the operations of this history have no use for that role"
        }
      throw refusal(role.rawValue, text, reason)
    }

    // The name may also be that of a function, such as `error`.
    let functions = Set(cells(layout.functionField).map(\.text))
    if let name = given.ignored.intersection(used).subtracting(functions).filter({
      layout.roles[$0] != FieldLayout.Role.none
    }).min() {
      throw LogError("--ignore \(name): the field has a role; take it away with --field ROLE=none", file: file)
    }
    if layout.hasRecords, let name = given.fields[.time], name != ReadingOptions.absent {
      throw refusal("time", name, "a record has a start and an end; write start=\(name) or end=\(name)")
    }
    for field in [ReadingOptions.Field.process, .time, .f] {
      // The reader finds a function one level down, in the request.
      guard let name = given.fields[field], sample.isNested(name), field != .f || !sample.nestedNames.contains(name)
      else { continue }
      throw refusal(field.rawValue, name, "the field must not be nested; \(TriedAdvice.mapping)")
    }
  }
}
