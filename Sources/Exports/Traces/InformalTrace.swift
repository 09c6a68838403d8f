import DistCheckReporting

extension Exhibit {
  /// The Informal Trace Format of Apalache and Quint (Apalache's ADR 15).
  ///
  /// Each part of the state is a variable, and so is the action, by the name that Quint gives it. Values inside messages and
  /// elements are records and lists, whatever they are in the specification.
  var itf: JSON {
    let names = trace.steps.first?.state.members.map(\.key) ?? []
    let states = trace.steps.filter { !$0.state.isNull }.enumerated().map { index, step -> JSON in
      var lines = step.lines[...]
      let meta = JSON.object(["index": .integer(index), "step": .string(step.title)])
      let variables = step.state.members.map { member in
        JSON.Member(key: member.key, value: Self.typed(member.value, at: member.key, &lines))
      }
      return .object(
        [.init(key: "#meta", value: meta), .init(key: Self.action, value: .string(step.action ?? "init"))] + variables)
    }
    let meta = JSON.object([
      "format": "ITF", "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
      "source": .string(specification), "description": .string("distcheck: \(model): \(title)"),
    ])
    let document = JSON.object([
      "#meta": meta, "vars": .array([.string(Self.action)] + names.map { .string($0) }), "states": .array(states),
    ])
    return trace.loop.map { document.with("loop", .integer($0)) } ?? document
  }

  private static let action = "mbt::actionTaken"

  /// - Parameter lines: The state as text from this part on; those of the part are taken away. They tell sets from lists, and
  ///   maps from records.
  private static func typed(_ value: JSON, at path: String, _ lines: inout ArraySlice<Report.Line>) -> JSON {
    guard case .object(let members) = value, let line = lines.first, line.path != path else {
      return typed(value, isSet: lines.popFirst()?.text.hasPrefix("{") ?? false)
    }
    guard line.path.dropFirst(path.count).first == "[" else {
      return .object(members.map { .init(key: $0.key, value: typed($0.value, at: "\(path).\($0.key)", &lines)) })
    }
    let pairs = members.map { member -> JSON in
      let key: JSON = Int(member.key).map { .object(["#bigint": .string("\($0)")]) } ?? .string(member.key)
      return .array([key, typed(member.value, at: entry(of: path, in: lines), &lines)])
    }
    return .object(["#map": .array(pairs)])
  }

  /// The path of the entry that comes next: `phase[rm1]` of `phase`.
  private static func entry(of path: String, in lines: ArraySlice<Report.Line>) -> String {
    var (entry, depth) = (path, 0)
    for character in (lines.first?.path ?? "").dropFirst(path.count) {
      entry.append(character)
      depth += character == "[" ? 1 : character == "]" ? -1 : 0
      if depth == 0 { break }
    }
    return entry
  }

  /// A value whose text is a single line.
  private static func typed(_ value: JSON, isSet: Bool = false) -> JSON {
    switch value {
    case .integer(let integer): return .object(["#bigint": .string("\(integer)")])
    case .null: return "nil"
    case .array(let elements):
      let values = elements.map { typed($0) }
      let isBag = values.indices.contains { values[..<$0].contains(values[$0]) }
      return isSet && !isBag ? .object(["#set": .array(values)]) : .array(values)
    case .object(let members): return .object(members.map { .init(key: $0.key, value: typed($0.value)) })
    case .boolean, .number, .string: return value
    }
  }
}
