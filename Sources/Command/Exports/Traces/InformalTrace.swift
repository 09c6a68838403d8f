import DistCheckReporting

/// The Informal Trace Format of Apalache and Quint (Apalache's ADR 15).
///
/// Each part of the state becomes a variable. The step's action becomes a variable too, with the name that Quint gives
/// it. A value's encoding depends on its type, so a variable has the same form in all states.
struct InformalTrace {
  /// Whether record fields get names that are valid in Python. The itf-py parser needs this, because it turns records
  /// into named tuples.
  var usesPythonNames = false

  private static let action = "mbt::actionTaken"

  func json(of exhibit: Exhibit) -> JSON {
    let trace = exhibit.trace
    let states = trace.steps.filter { !$0.state.isNull }.enumerated().map { index, step -> JSON in
      let meta = JSON.object(["index": .integer(index), "step": .string(step.title)])
      return .object(
        [.init(key: "#meta", value: meta), .init(key: Self.action, value: .string(step.action ?? "init"))]
          + members(step.state.members, trace.shape["record"], naming: Self.unreserved))
    }
    let meta = JSON.object([
      "format": "ITF", "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
      "source": .string(exhibit.specification), "description": .string("distcheck: \(exhibit.model): \(exhibit.title)"),
      "generator": "distcheck",
    ])
    let names = [Self.action] + (trace.steps.first?.state.members ?? []).map { Self.unreserved($0.key) }
    let document = JSON.object(["#meta": meta, "vars": .array(names.map { .string($0) }), "states": .array(states)])
    return trace.loop.map { document.with("loop", .integer($0)) } ?? document
  }

  /// - Parameter shape: See `Report.Trace.shape`. Without one, objects become records and arrays become lists.
  private func typed(_ value: JSON, _ shape: JSON) -> JSON {
    if case let wrapped = shape["optional"], !wrapped.isNull {
      if value.isNull { return .object(["case": "None"]) }
      // In the JSON of a state, `.some` is written explicitly only for the nested optional `.some(nil)`.
      let isMarked = !wrapped["optional"].isNull && value == .object(["case": "some", "value": .null])
      return .object(["case": "Some", "value": typed(isMarked ? .null : value, wrapped)])
    }

    if !shape["cases"].isNull {
      guard let name = value["case"].string else { return .object(["case": value]) }
      let payload = shape["cases"][name]
      // The fields of a struct or tuple payload are siblings of `case`. Any other payload is a single `value`.
      let isOne = payload["record"]["value"].isNull && value.members.map(\.key) == ["case", "value"]
      let fields = isOne ? .object(["value": payload]) : payload["record"]
      let rest = record(.object(Array(value.members.dropFirst())), fields).members
      return .object(
        [.init(key: "case", value: .string(name))]
          + rest.map { $0.key == "case" ? .init(key: "case_", value: $0.value) : $0 })
    }

    switch value {
    case .integer(let integer): return shape == "text" ? .string("\(integer)") : Self.bigint("\(integer)")
    // An unsigned 64-bit integer can be too large for a JSON integer, so the state has it as a string.
    case .string(let text) where shape == "integer" && UInt64(text) != nil: return Self.bigint(text)
    // A `Show` value that had an evaluation error is a string, whatever its type.
    case .string(let text) where ![.null, "plain", "text"].contains(shape):
      return .object(["#unserializable": .string(text)])
    case .null: return "nil"
    case .array(let elements) where shape["set"].isNull: return .array(elements.map { typed($0, shape["list"]) })
    case .array(let elements): return .object(["#set": .array(elements.map { typed($0, shape["set"]) })])
    case .object where shape["map"].isNull: return record(value, shape["record"])
    case .object(let entries) where shape["keys"].isNull:
      let pairs = entries.map { JSON.array([key($0.key, shape["key"]), typed($0.value, shape["map"])]) }
      return .object(["#map": .array(pairs)])
    case .object(let entries):
      let pairs = zip(shape["keys"].array, entries).map {
        JSON.array([typed($0, shape["key"]), typed($1.value, shape["map"])])
      }
      return .object(["#map": .array(pairs)])
    // The format has no floating-point numbers.
    case .number(let number): return .string("\(number)")
    case .boolean, .string: return value
    }
  }

  /// Converts a dictionary key, which the state's JSON stores as text, to a typed value. A compound key remains text.
  private func key(_ text: String, _ shape: JSON) -> JSON {
    if shape == "integer" { return Self.bigint(text) }
    if shape == "plain" {
      return typed(Int(text).map(JSON.integer) ?? Bool(text).map(JSON.boolean) ?? .string(text), shape)
    }

    let isPlainEnum = !shape["cases"].isNull && shape["cases"].members.allSatisfy(\.value.isNull)
    return isPlainEnum ? typed(.string(text), shape) : .string(text)
  }

  private static func bigint(_ digits: String) -> JSON { .object(["#bigint": .string(digits)]) }

  private func record(_ value: JSON, _ fields: JSON) -> JSON {
    .object(members(value.members, fields, naming: usesPythonNames ? Self.pythonName : Self.unreserved))
  }

  private func members(_ members: [JSON.Member], _ fields: JSON, naming name: (String) -> String) -> [JSON.Member] {
    members.map { JSON.Member(key: name($0.key), value: typed($0.value, fields[$0.key])) }
  }

  /// The format reserves names that begin with `#`.
  private static func unreserved(_ name: String) -> String { name.utf8.first == UInt8(ascii: "#") ? "_\(name)" : name }

  private static func pythonName(_ name: String) -> String {
    let word = String(name.unicodeScalars.map { $0.properties.isXIDContinue ? Character($0) : "_" })
    // itf-py would mistake a record with the fields `tag` and `value` for a variant.
    if pythonKeywords.contains(word[...]) || word == "tag" { return word + "_" }
    return word.unicodeScalars.first?.properties.isXIDStart ?? false ? word : "field" + word
  }

  private static let pythonKeywords = Set(
    """
    False None True and as assert async await break class continue def del elif else except finally for from global if \
    import in is lambda nonlocal not or pass raise return try while with yield
    """.split(separator: " "))
}
