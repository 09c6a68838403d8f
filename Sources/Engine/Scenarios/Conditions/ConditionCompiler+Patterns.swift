import DistCheckKernel

// Compiles the other side of a comparison: a literal, which may have wildcards, or another part of the state.
extension ConditionCompiler {
  typealias Pattern = (Scopes, Value) -> Bool

  func pattern(_ syntax: ConditionSyntax, _ shape: Shape) throws(Mistake) -> Pattern {
    if case .quoted(let text) = syntax {
      switch shape.unwrapped {
      case .string: return { $1.asString == text }
      case .packet(_, _, .string): return { $1.children.last?.asString == text }
      case .unknown: return { $1.asString ?? $1.description == text }
      default: return try pattern(.name(text), shape)
      }
    }

    let written = try literal(syntax, shape)
    let other = Result { () throws(Mistake) in try expression(syntax) }
    if case .success(let other) = other, other.shape.isComparable(to: shape) {
      if written != nil, case .name(let name) = syntax, case .oneOf = shape.unwrapped {
        throw Mistake(reason: "\(name) is both a field and a value; write s.\(name) or .\(name)")
      }
      if let written, case .unknown = shape { return written }
      return { Self.areEqual(other.value($0), $1) }
    }

    if let written { return written }
    if case .counter = shape.unwrapped { throw Self.counterMistake }
    switch syntax {
    case .member(_?, _), .index, .not, .binary, .call(.member(_?, _), _): _ = try other.get()
    default: break
    }
    throw Mistake(reason: "\(syntax) is not \(shape.unwrapped.expectation)")
  }

  /// Returns nil if the syntax is not a literal of this shape.
  private func literal(_ syntax: ConditionSyntax, _ shape: Shape) throws(Mistake) -> Pattern? {
    // In `Phase.busy`, the type name is ignored, because shapes do not record it.
    if case .member(.name(let type)?, let name) = syntax, type.first?.isUppercase ?? false,
      (try? expression(syntax)) == nil
    {
      return try literal(.member(nil, name), shape)
    }

    let text = "\(syntax)"
    switch (syntax, shape) {
    case (.name("_"), _): return { _, _ in true }
    case (.name("nil"), .optional), (.member(nil, "none"), .optional): return { $1 == .absent }
    case (.call(.member(nil, "some"), let arguments), .optional(let wrapped)) where arguments.count == 1:
      let matches = try pattern(arguments[0].value, wrapped)
      return { $1 != .absent && matches($0, $1 == .variant("some", .absent) ? .absent : $1) }
    case (.member(nil, "all"), .collection(.oneOf(let all), .set)): return { $1.elements.count == all.count }
    case (_, .optional(let wrapped)):
      guard let matches = try literal(syntax, wrapped) else { return nil }
      return { $1 != .absent && matches($0, $1) }
    case (.name, .text), (.integer, .text), (.decimal, .text): return { $1.description == text }
    case (_, .unknown): return try printed(syntax)
    case (.member(nil, "infinity"), .double): return { $1.asDouble == .infinity }
    case (.entries(let entries), .dictionary):
      let patterns = try entries.map { entry throws(Mistake) in
        try fields([(nil, entry.key), (nil, entry.value)], shape.element!)
      }
      return { $1.children.count == patterns.count && Self.canPair(patterns[...], $1.children, $0) }
    case (_, .oneOf(let values)):
      let found = values.first { value in
        if case .identity(_, let number) = value, text == "\(number)" { true } else { value.description == text }
      }
      return found.map { found in { $1 == found } }
    case (.call(let name, let arguments), .cases(let cases)):
      guard let payload = cases.first(where: { $0.name == "\(name)" })?.payload else { return nil }
      let matches = try payloadPattern(arguments, payload)
      return { [name = "\(name)"] in if case .variant(name, let value) = $1 { matches($0, value) } else { false } }
    case (_, .cases(let cases)) where cases.contains { $0.name == text }:
      return { if case .variant(text, _) = $1 { true } else { $1 == .name(text) } }
    case (.tuple(let arguments), .record), (.tuple(let arguments), .packet): return try fields(arguments, shape)
    // In `Entry(term: 1)`, the type name is ignored, because shapes do not record it.
    case (.call(.name(let name), let arguments), _) where name.first?.isUppercase ?? false && !shape.fields.isEmpty:
      return try fields(arguments, shape)
    case (.packet(let from, let to, let body), .packet): return try fields([from, to, body].map { (nil, $0) }, shape)
    case (_, .packet(_, _, let body)):
      return try literal(syntax, body).map { matches in { matches($0, $1.children[2]) } }
    case (.elements(let elements, _), .collection(let element, let kind)):
      let patterns = try elements.map { syntax throws(Mistake) in try pattern(syntax, element) }
      return { scopes, value in
        let values = value.elements
        // Compare sets by mutual inclusion instead of by size, because a set literal may repeat an element.
        if kind == .set {
          return patterns.allSatisfy { matches in values.contains { matches(scopes, $0) } }
            && values.allSatisfy { value in patterns.contains { $0(scopes, value) } }
        }
        guard values.count == patterns.count else { return false }
        if kind.isOrdered { return zip(patterns, values).allSatisfy { $0(scopes, $1) } }
        return Self.canPair(patterns[...], values, scopes)
      }
    default: return nil
    }
  }

  /// Matches a value of an unknown type, such as the inner part of a recursive enum, by its text in a trace.
  private func printed(_ syntax: ConditionSyntax) throws(Mistake) -> Pattern {
    var hasWildcard = false
    _ = syntax.changingLeaves { leaf in
      if case .name("_") = leaf { hasWildcard = true }
      return leaf
    }
    if hasWildcard { throw Mistake(reason: "_ cannot be used inside \(syntax); write that value as a trace shows it") }

    let texts = ["\(syntax)", syntax.withQuotes]
    return { texts.contains($1.description) }
  }

  /// Matches the payload of an enum case. Traces omit the parentheses of a struct that is the whole payload.
  private func payloadPattern(_ arguments: [ConditionSyntax.Argument], _ payload: Shape) throws(Mistake) -> Pattern {
    let isSingle = arguments.count == 1 && arguments[0].label == nil
    guard case .record(let parts) = payload else {
      return try pattern(isSingle ? arguments[0].value : .tuple(arguments), payload)
    }
    if isSingle, let whole = try? pattern(arguments[0].value, payload) { return whole }
    guard parts.count == 1, parts[0].name.isEmpty else { return try fields(arguments, payload) }
    let inner = try payloadPattern(arguments, parts[0].shape)
    return { inner($0, $1.children[0]) }
  }

  /// Labelled fields can be omitted, and unlabelled fields are matched by position.
  private func fields(_ arguments: [ConditionSyntax.Argument], _ shape: Shape) throws(Mistake) -> Pattern {
    let fields = shape.fields
    var parts: [(index: Int, matches: Pattern)] = []
    for (position, argument) in arguments.enumerated() {
      let index = argument.label.map { label in fields.firstIndex { $0.name == label } } ?? position
      guard let index, index < fields.count else {
        throw Mistake(reason: "\(ConditionSyntax.tuple(arguments)) is not \(shape.expectation)")
      }
      parts.append((index, try pattern(argument.value, fields[index].shape)))
    }
    return { scopes, value in
      let values = value.children
      return parts.allSatisfy { $0.index < values.count && $0.matches(scopes, values[$0.index]) }
    }
  }

  /// Whether each pattern can be matched with a different value.
  private static func canPair(_ patterns: ArraySlice<Pattern>, _ values: [Value], _ scopes: Scopes) -> Bool {
    guard let first = patterns.first else { return true }
    return values.indices.contains { index in
      first(scopes, values[index])
        && canPair(patterns.dropFirst(), Array(values[..<index] + values[(index + 1)...]), scopes)
    }
  }

  private static func areEqual(_ first: Value, _ second: Value) -> Bool {
    if first.asDouble != nil || second.asDouble != nil { return first.real == second.real }
    if case .sequence(let elements) = first, let others = second.asArray { return elements == others }
    if case .sequence = second, first.asArray != nil { return areEqual(second, first) }
    guard case (.set(let left), .set(let right)) = (first, second) else { return first == second }
    return left.count == right.count && Value.difference(left, right).isEmpty
  }

  /// Compiles a condition such as `network contains vote`, which tests whether a value occurs anywhere inside another.
  func occurrence(of syntax: ConditionSyntax, in shape: Shape) throws(Mistake) -> Pattern {
    guard let occurs = occurrences(of: syntax, in: shape) else {
      _ = try pattern(syntax, shape.element ?? shape)
      throw Mistake(reason: "\(syntax) can never occur in that part of the state")
    }
    return occurs
  }

  private func occurrences(of syntax: ConditionSyntax, in shape: Shape) -> Pattern? {
    var ways = [try? pattern(syntax, shape)].compactMap { $0 }
    switch shape.unwrapped {
    case .text, .unknown:
      let texts = ["\(syntax)", syntax.withQuotes]
      return { _, value in texts.contains { value.description.contains($0) } }
    case .cases(let cases):
      for case (let name, let payload?) in cases {
        guard let occurs = occurrences(of: syntax, in: payload) else { continue }
        ways.append { if case .variant(name, let value) = $1 { occurs($0, value) } else { false } }
      }
    default:
      for (index, field) in shape.fields.enumerated() {
        guard let occurs = occurrences(of: syntax, in: field.shape) else { continue }
        ways.append { $1 != .absent && occurs($0, $1.children[index]) }
      }
      if let occurs = shape.element.flatMap({ occurrences(of: syntax, in: $0) }) {
        ways.append { scopes, value in value.children.contains { occurs(scopes, $0) } }
      }
    }

    return ways.isEmpty ? nil : { scopes, value in ways.contains { $0(scopes, value) } }
  }
}

extension Shape {
  fileprivate func isComparable(to other: Shape) -> Bool {
    switch (unwrapped, other.unwrapped) {
    case (.integer, .integer), (.counter, .counter), (.boolean, .boolean), (.text, .text), (.unknown, _), (_, .unknown):
      true
    case (.string, .string), (.double, .double), (.integer, .double), (.double, .integer): true
    case (.dictionary(let key, let value), .dictionary(let otherKey, let otherValue)):
      key.isComparable(to: otherKey) && value.isComparable(to: otherValue)
    case (.oneOf(let first), .oneOf(let second)): first.contains { second.contains($0) }
    case (.cases(let first), .cases(let second)): first.map(\.name) == second.map(\.name)
    case (.record, .record), (.packet, .packet):
      fields.elementsEqual(other.fields) { $0.name == $1.name && $0.shape.isComparable(to: $1.shape) }
    case (.map(let keys, _, let first), .map(let others, _, let second)):
      keys == others && first.isComparable(to: second)
    case (.collection(let first, let kind), .collection(let second, let otherKind)):
      kind.isOrdered == otherKind.isOrdered && first.isComparable(to: second)
    default: false
    }
  }

  fileprivate var expectation: String {
    func list(_ names: [String]) -> String {
      names.prefix(20).joined(separator: ", ") + (names.count > 20 ? ", …" : "")
    }
    return switch self {
    case .integer, .counter: "a number, or a field that holds one"
    case .boolean: "true or false"
    case .oneOf(let values): "one of \(list(values.map(\.description)))"
    case .cases(let cases): "one of \(list(cases.map(\.name)))"
    case .record, .packet: "a value with the fields \(list(fields.map(\.name)))"
    case .collection: "a collection such as [a, b]"
    case .map: "a map with the same keys"
    case .dictionary: "a dictionary such as [a: 1]"
    case .double: "a number"
    case .text, .string, .unknown, .optional: "a quoted string"
    }
  }
}
