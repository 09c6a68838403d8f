/// The syntax tree of a condition: a Swift expression in which values can also be written as they appear in traces.
indirect enum ConditionSyntax: CustomStringConvertible {
  typealias Argument = (label: String?, value: ConditionSyntax)

  case integer(Int)
  case decimal(Double)
  /// An identifier, which may consist of several words.
  case name(String)
  /// Quoted text. It is read as a string where one is expected, and otherwise as a name.
  case quoted(String)
  case entries([(key: ConditionSyntax, value: ConditionSyntax)])
  /// A member access: `a.b`, or `.b` without a base.
  case member(ConditionSyntax?, String)
  case index(ConditionSyntax, ConditionSyntax)
  case call(ConditionSyntax, [Argument])
  case closure(parameter: String, ConditionSyntax)
  case tuple([Argument])
  case elements([ConditionSyntax], isBraced: Bool)
  /// A packet with its sender and receiver: `n0→n1 vote`.
  case packet(ConditionSyntax, ConditionSyntax, ConditionSyntax)
  case not(ConditionSyntax)
  case binary(ConditionSyntax, String, ConditionSyntax)

  /// Values are printed as they appear in traces.
  var description: String {
    func list(_ arguments: [Argument]) -> String {
      arguments.map { ($0.label.map { "\($0): " } ?? "") + "\($0.value)" }.joined(separator: ", ")
    }
    return switch self {
    case .integer(let value): "\(value)"
    case .decimal(let value): "\(value)"
    case .name(let name), .quoted(let name): name
    case .entries(let entries):
      entries.isEmpty ? "[:]" : "[" + entries.map { "\($0.key): \($0.value)" }.joined(separator: ", ") + "]"
    case .member(let base, let name): base.map { "\($0).\(name)" } ?? name
    case .index(let base, let key): "\(base)[\(key)]"
    case .call(let function, let arguments): "\(function)(\(list(arguments)))"
    case .closure(_, let body): "{ \(body) }"
    case .tuple(let arguments): "(\(list(arguments)))"
    case .elements(let elements, let isBraced):
      (isBraced ? "{" : "[") + elements.map(\.description).joined(separator: ", ") + (isBraced ? "}" : "]")
    case .packet(let from, let to, let body): "\(from)→\(to) \(body)"
    case .not(let operand): "!\(operand)"
    case .binary(let left, let sign, let right): "\(left) \(sign) \(right)"
    }
  }

  /// The description of a literal, with all quoted text printed as string literals.
  var withQuotes: String {
    changingLeaves { if case .quoted(let text) = $0 { .name(text.debugDescription) } else { $0 } }.description
  }

  func changingLeaves(_ change: (ConditionSyntax) -> ConditionSyntax) -> ConditionSyntax {
    switch self {
    case .call(let name, let arguments): .call(name, arguments.map { ($0.label, $0.value.changingLeaves(change)) })
    case .tuple(let arguments): .tuple(arguments.map { ($0.label, $0.value.changingLeaves(change)) })
    case .elements(let all, let isBraced): .elements(all.map { $0.changingLeaves(change) }, isBraced: isBraced)
    case .entries(let all): .entries(all.map { ($0.key.changingLeaves(change), $0.value.changingLeaves(change)) })
    case .packet(let from, let to, let body): .packet(from, to, body.changingLeaves(change))
    default: change(self)
    }
  }
}

/// Reads a condition by recursive descent, with the precedences of Swift.
struct ConditionParser {
  typealias Mistake = FieldCondition.Mistake

  private enum Token: Equatable {
    case integer(Int)
    case decimal(Double)
    case word(String)
    case backticked(String)
    case quoted(String)
    case sign(String)
  }

  private var tokens: ArraySlice<Token> = []
  private var depth = 0

  /// Longer operators come first, so that `<=` is not read as `<`.
  private static let signs = ["&&", "||", "==", "!=", "<=", ">=", "->", "??"] + "<>!+-*/%.,:?()[]{}→".map(String.init)
  private static let comparisons = ["==", "!=", "<", "<=", ">", ">=", "contains"]
  /// The operators, from the lowest precedence to the highest.
  private static let levels = [["||"], ["&&"], comparisons, ["??"], ["+", "-"], ["*", "/", "%"]]
  /// Parsing and evaluation are recursive, so these limits keep them from overflowing the stack.
  private static let maxTokens: Int = 1_000
  private static let maxDepth: Int = 32

  static func parse(_ text: String) throws(Mistake) -> ConditionSyntax {
    var parser = ConditionParser()
    var rest = text[...]
    while let token = try token(&rest, after: parser.tokens.last) { parser.tokens.append(token) }
    guard parser.tokens.count <= maxTokens else { throw Mistake(reason: "the condition is too long") }
    let syntax = try parser.expression()
    guard parser.tokens.isEmpty else { throw parser.unexpected("&&, || or the end") }
    return syntax
  }

  private static func token(_ rest: inout Substring, after previous: Token?) throws(Mistake) -> Token? {
    rest = rest.drop(while: \.isWhitespace)
    guard let first = rest.first else { return nil }

    if first == "\"" { return .quoted(try string(&rest)) }
    // In `pair.0.1`, the numbers are names of fields.
    if first.isNumber, previous != .sign("."), let number = decimal(&rest) { return .decimal(number) }
    if first == "`" {
      guard let end = rest.dropFirst().firstIndex(of: first) else { throw Mistake(reason: "missing closing \(first)") }
      defer { rest = rest[end...].dropFirst() }
      return .backticked(String(rest[..<end].dropFirst()))
    }

    if let sign = signs.first(where: rest.hasPrefix) {
      rest = rest.dropFirst(sign.count)
      return .sign(sign == "->" ? "→" : sign)
    }

    let word = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "$" }
    if word.isEmpty { throw Mistake(reason: first == "=" ? "use == to compare" : "unexpected character \"\(first)\"") }
    rest = rest[word.endIndex...]
    return first.isNumber
      ? Int(word.filter { $0 != "_" }).map { .integer($0) } ?? .word(String(word)) : .word(String(word))
  }

  private static func decimal(_ rest: inout Substring) -> Double? {
    var previous: Character = " "
    let text = rest.prefix { character in
      defer { previous = character }
      return character.isNumber || ".e".contains(character) || previous == "e" && "+-".contains(character)
    }
    guard !text.allSatisfy(\.isNumber), text.last?.isNumber == true, let number = Double(text) else { return nil }

    rest = rest[text.endIndex...]
    return number
  }

  /// Reads a string literal with Swift's escape sequences. Any other backslash stands for itself.
  private static func string(_ rest: inout Substring) throws(Mistake) -> String {
    let escapes: [Unicode.Scalar: Unicode.Scalar] = [
      "n": "\n", "r": "\r", "t": "\t", "0": "\0", "\"": "\"", "'": "'", "\\": "\\",
    ]
    var scalars = rest.unicodeScalars.dropFirst()
    var text = ""

    while var scalar = scalars.popFirst() {
      if scalar == "\"" {
        rest = Substring(scalars)
        return text
      }

      if scalar == "\\", let escaped = scalars.first.flatMap({ escapes[$0] }) {
        scalar = escaped
        scalars = scalars.dropFirst()
      } else if scalar == "\\", scalars.starts(with: "u{".unicodeScalars), let end = scalars.firstIndex(of: "}"),
        let code = UInt32(Substring(scalars[..<end].dropFirst(2)), radix: 16), let escaped = Unicode.Scalar(code)
      {
        scalar = escaped
        scalars = scalars[end...].dropFirst()
      }
      text.unicodeScalars.append(scalar)
    }
    throw Mistake(reason: "missing closing \"")
  }

  private func unexpected(_ wanted: String) -> Mistake {
    switch tokens.first {
    case nil: Mistake(reason: "expected \(wanted) at the end")
    case .integer(let value): Mistake(reason: "expected \(wanted) before \(value)")
    case .decimal(let value): Mistake(reason: "expected \(wanted) before \(value)")
    case .word(let text), .backticked(let text), .quoted(let text), .sign(let text):
      Mistake(reason: "expected \(wanted) before \"\(text)\"")
    }
  }

  private mutating func take(_ sign: String) -> Bool {
    guard tokens.first == .sign(sign) || tokens.first == .word(sign) else { return false }
    tokens.removeFirst()
    return true
  }

  private mutating func expect(_ sign: String) throws(Mistake) { if !take(sign) { throw unexpected("\"\(sign)\"") } }

  private mutating func expression(_ level: Int = 0) throws(Mistake) -> ConditionSyntax {
    guard level < Self.levels.count else { return try prefixed() }
    var left = try expression(level + 1)
    while let sign = Self.levels[level].first(where: { take($0) }) {
      left = .binary(left, sign, try expression(level + 1))
      if Self.comparisons.contains(sign) { break }
    }
    return left
  }

  private mutating func prefixed() throws(Mistake) -> ConditionSyntax {
    depth += 1
    defer { depth -= 1 }
    guard depth <= Self.maxDepth else { throw Mistake(reason: "the condition is nested too deeply") }

    if take("!") { return .not(try prefixed()) }
    if take("-") {
      let operand = try prefixed()
      if case .integer(let value) = operand { return .integer(-value) }
      if case .decimal(let value) = operand { return .decimal(-value) }
      return .binary(.integer(0), "-", operand)
    }

    var syntax = try primary()
    while true {
      if tokens.first == .sign("?"), ![.sign("."), .sign("[")].contains(tokens.dropFirst().first) {
        throw Mistake(reason: "the ?: operator is not supported; use && and || instead")
      }
      if take("?") || take("!") { continue }
      if take(".") {
        syntax = .member(syntax, try name())
        if tokens.first == .sign("{") { syntax = .call(syntax, [(nil, try primary())]) }
      } else if take("[") {
        syntax = .index(syntax, try expression())
        try expect("]")
      } else if take("(") {
        syntax = .call(syntax, try arguments(until: ")"))
      } else if take("→") {
        return .packet(syntax, try word(), try prefixed())
      } else {
        return syntax
      }
    }
  }

  private mutating func primary() throws(Mistake) -> ConditionSyntax {
    if take(".") { return .member(nil, try name()) }
    if take("(") {
      let arguments = try arguments(until: ")")
      return arguments.count == 1 && arguments[0].label == nil ? arguments[0].value : .tuple(arguments)
    }
    if take("[") { return try brackets() }
    if take("{") { return try braces() }
    guard case .word(var name)? = tokens.first else { return try word() }
    tokens.removeFirst()

    // `request 1` is a single name. Operator words such as `and` from other languages must not become part of a name.
    while let next = tokens.first, !["contains", "and", "or"].contains(where: { next == .word($0) }) {
      if case .word(let word) = next {
        name += " \(word)"
      } else if case .integer(let n) = next {
        name += " \(n)"
      } else {
        break
      }
      tokens.removeFirst()
    }
    return .name(name)
  }

  private mutating func brackets() throws(Mistake) -> ConditionSyntax {
    if take(":") {
      try expect("]")
      return .entries([])
    }

    var elements: [ConditionSyntax] = []
    var values: [ConditionSyntax] = []
    while !take("]") {
      if !elements.isEmpty, !take(",") { throw unexpected("\",\" or \"]\"") }
      elements.append(try expression())
      guard elements.count == 1 ? tokens.first == .sign(":") : !values.isEmpty else { continue }
      try expect(":")
      values.append(try expression())
    }
    return values.isEmpty ? .elements(elements, isBraced: false) : .entries(zip(elements, values).map { ($0, $1) })
  }

  private mutating func braces() throws(Mistake) -> ConditionSyntax {
    var parameter = "$0"
    if tokens.dropFirst().first == .word("in") {
      parameter = try name()
      tokens.removeFirst()
    } else if !tokens.prefix(while: { $0 != .sign("}") }).contains(.word("$0")) {
      return .elements(try arguments(until: "}").map(\.value), isBraced: true)
    }
    let body = try expression()
    try expect("}")
    return .closure(parameter: parameter, body)
  }

  private mutating func word() throws(Mistake) -> ConditionSyntax {
    let syntax: ConditionSyntax
    switch tokens.first {
    case .integer(let value): syntax = .integer(value)
    case .decimal(let value): syntax = .decimal(value)
    case .quoted(let text): syntax = .quoted(text)
    default: return .name(try name())
    }
    tokens.removeFirst()
    return syntax
  }

  private mutating func name() throws(Mistake) -> String {
    let name: String
    switch tokens.first {
    case .word(let text), .backticked(let text), .quoted(let text): name = text
    case .integer(let value): name = "\(value)"
    default: throw unexpected("a field or a value")
    }
    tokens.removeFirst()
    return name
  }

  private mutating func arguments(until end: String) throws(Mistake) -> [ConditionSyntax.Argument] {
    var arguments: [ConditionSyntax.Argument] = []
    while !take(end) {
      if !arguments.isEmpty, !take(",") { throw unexpected("\",\" or \"\(end)\"") }
      var label: String?
      if end == ")", tokens.dropFirst().first == .sign(":") {
        label = try name()
        tokens.removeFirst()
      }
      arguments.append((label, try expression()))
    }
    return arguments
  }
}
