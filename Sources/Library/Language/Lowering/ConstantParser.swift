import DistCheckKernel
import DistCheckSystem

/// Reads the value of a constant from the text after `-D name=`.
///
/// Reports print values in two notations, and the parser accepts both: that of traces, as in `{"a", "b"}` and `nil`,
/// and JSON, as in `["a","b"]` and `null`. A string needs quotes only if it could be mistaken for something else.
struct ConstantParser {
  private let constant: StoredProperty

  /// Returns a function that gives the constant the value of the text, in the specification at an address.
  static func assignment(of text: String, to constant: StoredProperty) throws(ConstantError)
    -> (UnsafeMutableRawPointer) -> Void
  {
    let parser = ConstantParser(constant: constant)
    guard let layout = try? Layout.of(constant.type) else { throw parser.unsupported }
    let image = try parser.image(of: text[...], layout)
    guard layout.hasPooledValues else {
      return { ($0 + constant.offset).copyMemory(from: image, byteCount: layout.size) }
    }

    guard let codec = try? ImageCodec.validated(constant.type) else { throw parser.unsupported }
    func open<T>(_: T.Type) -> (UnsafeMutableRawPointer) -> Void {
      // Decode at once, because a simulation frees pool entries.
      let value: T = codec.load(from: image)
      return { ($0 + constant.offset).assumingMemoryBound(to: T.self).pointee = value }
    }
    return _openExistential(constant.type, do: open)
  }

  private var unsupported: ConstantError {
    ConstantError(constant.name, "a constant of type \(constant.type) cannot be set by -D")
  }

  private func error(_ text: Substring, isNot expected: String) -> ConstantError {
    ConstantError(constant.name, "\(text.first == "\"" ? "\(text)" : "\"\(text)\"") is not \(expected)")
  }

  private func image(of text: Substring, _ layout: Layout) throws(ConstantError) -> [UInt8] {
    try layout.image { target throws(ConstantError) in try store(text, layout, at: target) }
  }

  /// The target must be zeroed memory.
  private func store(_ text: Substring, _ layout: Layout, at target: UnsafeMutableRawPointer) throws(ConstantError) {
    if let pooled = layout.pooled { return try store(text, layout, pooled, at: target) }

    // JSON has quotes around names, durations, fractions and the keys of a dictionary.
    let word = text.unquoted ?? String(text)
    switch (layout.kind, layout.feature) {
    case (_, .floatingPoint?):
      guard layout.store(parsing: word, at: target) else { throw error(text, isNot: "a number") }
    case (_, .duration?):
      guard layout.store(parsing: Self.inSeconds(word), at: target) else {
        throw error(text, isNot: "a duration, such as 1.5 seconds, 200ms, 90s, 5m or 2h")
      }
    case (_, .fraction?):
      guard let value = Fraction(text: word) else {
        throw error(text, isNot: "a fraction of up to 18 digits, such as 1/10 or 0.25")
      }
      target.storeBytes(of: value, as: Fraction.self)
    case (.integer(let isSigned), _):
      target.storeInteger(try integer(word, bits: layout.size * 8, isSigned: isSigned), size: layout.size)
    case (.ordinal(let values), _):
      target.storeInteger(try ordinal(of: word, among: values, layout.identity), size: layout.size)
    case (.subset(let values), _):
      var bits = 0
      for element in try elements(of: text, example: "a set, such as {a, b}") {
        bits |= 1 << (try ordinal(of: element.unquoted ?? String(element), among: values, nil))
      }
      target.storeInteger(bits, size: layout.size)
    case (.record(let fields), nil):
      try store(text, fields, at: target)
    case (.enumeration(let enumeration), nil):
      let cases = enumeration.cases.map { (name: $0.name, payload: $0.payload) }
      let (index, payload) = try choice(text, among: cases, isOptional: enumeration.isOptional)
      if let layout = cases[index].payload { try store(payload, layout, at: target) }
      enumeration.inject(target, index)
    default: throw unsupported
    }
  }

  // MARK: Numbers and names

  private func integer(_ word: String, bits: Int, isSigned: Bool) throws(ConstantError) -> Int {
    let range =
      isSigned ? (Int.min >> (64 - bits))...(Int.max >> (64 - bits)) : 0...(bits == 64 ? Int.max : (1 << bits) - 1)
    guard let value = Int(word) ?? ["Int.max": Int.max, "Int.min": Int.min][word] else {
      throw error(word[...], isNot: "an integer")
    }
    guard range.contains(value) else {
      throw ConstantError(constant.name, "\(value) is not in \(range.lowerBound)...\(range.upperBound)")
    }
    return value
  }

  /// An identity can be written without its prefix, or with the long prefix that traces use when two kinds look alike.
  private func ordinal(of word: String, among values: [Value], _ kind: Layout.IdentityKind?) throws(ConstantError)
    -> Int
  {
    let prefixes = [""] + (kind.map { [UniquePrefixes.longPrefix(of: $0)] } ?? [])
    let ordinal = values.firstIndex { value in
      guard case .identity(_, let index) = value else { return value.description == word }
      return value.description == word || prefixes.contains { "\($0)\(index)" == word }
    }
    if let ordinal { return ordinal }

    let list =
      values.count > 12
      ? "\(values[0]) to \(values[values.count - 1])" : values.map(\.description).joined(separator: ", ")
    throw error(word[...], isNot: "one of \(list)")
  }

  /// Rewrites a duration with a short unit, such as `200ms`, as reports print it.
  private static func inSeconds(_ word: String) -> String {
    let units: KeyValuePairs<String, Double> = ["ms": 0.001, "s": 1, "m": 60, "h": 3600]
    for (unit, seconds) in units where word.hasSuffix(unit) {
      if let number = Double(word.dropLast(unit.count)) { return "\(number * seconds) seconds" }
    }
    return word
  }

  // MARK: Strings and collections

  private func store(
    _ text: Substring, _ layout: Layout, _ pooled: PooledType, at target: UnsafeMutableRawPointer
  ) throws(ConstantError) {
    var tag: UInt64 = 0
    var images: [[UInt8]] = []
    switch pooled.form {
    case .text:
      guard let string = text.unquoted ?? (text.isBareString ? String(text) : nil) else {
        throw error(text, isNot: "a string; put it in double quotes, and escape it as in Swift")
      }
      guard layout.store(parsing: string, at: target) else { throw error(text, isNot: "a single character") }
      return
    case .sequence, .set:
      guard let element = pooled.element() else { throw unsupported }
      let example = pooled.form == .set ? "a set, such as {a, b}" : "an array, such as [a, b]"
      for part in try elements(of: text, example: example) { images.append(try image(of: part, element)) }
    case .dictionary:
      guard let entry = pooled.element() else { throw unsupported }
      let example = "a dictionary, such as [a: 1, b: 2]"
      for part in try elements(of: text == "[:]" ? "[]" : text, example: example) {
        let halves = part.splitOutsideBrackets(at: ":").map(\.trimmed)
        guard halves.count == 2 else { throw error(text, isNot: example) }
        images.append(try image(of: "(\(halves[0]), \(halves[1]))", entry))
      }
    case .cases(_, let isOptional):
      let (index, payload) = try choice(text, among: pooled.cases, isOptional: isOptional)
      tag = pooled.tags[index]
      if let layout = pooled.cases[index].payload { images = [try image(of: payload, layout)] }
    case .wrapper, .object, .existential, .opaque, .ignored: throw unsupported
    }

    var keys: Set<String> = []
    for key in pooled.isSorted ? images.map(pooled.key) : [] where !keys.insert(key).inserted {
      throw ConstantError(constant.name, "\(text) contains \(key) twice")
    }
    pooled.content(tag: tag, elements: images).store(at: target, size: layout.size)
  }

  private func elements(of text: Substring, in brackets: [String] = ["[]", "{}"], example: String)
    throws(ConstantError) -> [Substring]
  {
    guard brackets.contains(where: { $0.first == text.first && $0.last == text.last }) else {
      throw error(text, isNot: example)
    }
    let inside = text.dropFirst().dropLast().trimmed
    let parts = inside.isEmpty ? [] : inside.splitOutsideBrackets(at: ",").map(\.trimmed)
    if parts.contains(where: \.isEmpty) { throw error(text, isNot: example) }
    return parts
  }

  // MARK: Structs, tuples and enums

  /// Reads `(a: 1, b: 2)`, `(1, 2)` or `{"a":1,"b":2}`. Every field needs a value, in the order of their declaration.
  private func store(_ text: Substring, _ fields: [Layout.Field], at target: UnsafeMutableRawPointer)
    throws(ConstantError)
  {
    let example = "of the form (\(fields.map { $0.name.isEmpty ? "…" : "\($0.name): …" }.joined(separator: ", ")))"
    let parts = try elements(of: text, in: ["()", "{}"], example: example)
    guard parts.count == fields.count else { throw error(text, isNot: example) }

    for (index, field) in fields.enumerated() {
      let (label, value) = parts[index].labelled
      guard [nil, field.name, "\(index)"].contains(label) else { throw error(text, isNot: example) }
      try store(value, field.layout, at: target + field.offset)
    }
  }

  /// Finds the case that a text names, and the text of its payload.
  private func choice(_ text: Substring, among cases: [(name: String, payload: Layout?)], isOptional: Bool)
    throws(ConstantError) -> (index: Int, payload: Substring)
  {
    if isOptional {
      let name = ["nil", "null"].contains(text) ? "none" : "some"
      guard let index = cases.firstIndex(where: { $0.name == name }) else { throw unsupported }
      return (index, text)
    }

    let example = "one of " + cases.map { $0.name + ($0.payload == nil ? "" : "(…)") }.joined(separator: ", ")
    var name = text.unquoted ?? String(text.prefix { $0 != "(" })
    var arguments: [Substring] = []
    if text.first == "{" {
      // JSON writes `{"case":"name","value":1}`, or the fields of the payload instead of `value`.
      let members = try elements(of: text, example: example)
      name = members.first?.labelled.value.unquoted ?? ""
      arguments = Array(members.dropFirst())
    } else if text.last == ")" {
      arguments = try elements(of: text.dropFirst(name.count), in: ["()"], example: example)
    }

    guard let index = cases.firstIndex(where: { $0.name == name }), (cases[index].payload == nil) == arguments.isEmpty
    else { throw error(text, isNot: example) }
    guard let payload = cases[index].payload else { return (index, "") }
    if case .record = payload.kind, payload.feature == nil { return (index, "(\(arguments.joined(separator: ", ")))") }
    guard arguments.count == 1 else { throw error(text, isNot: example) }
    return (index, arguments[0].labelled.value)
  }
}

extension Substring {
  fileprivate var trimmed: Substring {
    var rest = drop(while: \.isWhitespace)
    while rest.last?.isWhitespace == true { rest.removeLast() }
    return rest
  }

  /// The two parts of `label: value`. The label is nil if there is none.
  fileprivate var labelled: (label: String?, value: Substring) {
    let halves = splitOutsideBrackets(at: ":").map(\.trimmed)
    return halves.count == 2 ? (halves[0].unquoted ?? String(halves[0]), halves[1]) : (nil, self)
  }

  /// Whether the text can be a string without quotes. Quotes and brackets are more likely to be a mistake.
  fileprivate var isBareString: Bool { first != "'" && !contains(where: "\"[]{}".contains) }

  /// The content of a string literal of Swift or JSON, or nil if the text is not such a literal.
  fileprivate var unquoted: String? {
    let escapes: [Unicode.Scalar: Unicode.Scalar] = [
      "0": "\0", "b": "\u{8}", "f": "\u{C}", "n": "\n", "r": "\r", "t": "\t", "\"": "\"", "'": "'", "/": "/",
      "\\": "\\",
    ]
    var rest = unicodeScalars[...]
    guard rest.popFirst() == "\"" else { return nil }

    var content = ""
    while let scalar = rest.popFirst() {
      if scalar == "\"" { return rest.isEmpty ? content : nil }
      var next: Unicode.Scalar? = scalar
      if scalar == "\\", rest.first == "u" {
        rest.removeFirst()
        let hasBraces = rest.first == "{"
        let digits = hasBraces ? rest.dropFirst().prefix { $0 != "}" } : rest.prefix(4)
        rest = rest.dropFirst(digits.count + (hasBraces ? 2 : 0))
        next = UInt32(String(Substring(digits)), radix: 16).flatMap { Unicode.Scalar($0) }
      } else if scalar == "\\" {
        next = rest.popFirst().flatMap { escapes[$0] }
      }
      guard let next else { return nil }
      content.unicodeScalars.append(next)
    }
    return nil
  }
}
