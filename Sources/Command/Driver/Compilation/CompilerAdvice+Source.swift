// Advice that depends on the source around an error.
extension CompilerAdvice {
  struct Advice {
    let text: String
    /// The token to change, if that is not where the compiler points.
    let index: Int?

    init(_ text: String, at index: Int? = nil) {
      self.text = text
      self.index = index
    }
  }

  static var examinations: KeyValuePairs<Regex<Substring>, (CompilerMessage) -> Advice?> {
    [
      /: '\w+' is a 'let' constant/: changeOfParameter,
      /: 'self' is immutable/: changeOfConstant,
      /^cannot find '\w+' in scope/: unknownName,
      /' has no member '\w+'$/: unknownMember,
      /^consecutive statements on a line/: labelWithoutColon,
      /^contextual closure type '\((?:borrowing|inout) .*'\)? expects \d+ arguments?, but \d+ w/: wrongParameters,
      /^cannot convert value of type '\(\)' to closure result type 'Bool'/: conditionWithoutResult,
      /^declared closure result '.*' is incompatible with contextual type 'Bool'/: guardWithValue,
      /^closure passed to parameter of type '\w*KeyPath<.*' that does not accept a closure/: closureForKeyPath,
      /(?:type|that) '(?:\(\)|Bool)' (?:cannot )?conform to '(?:Sequence|Collection|Choosable)'/: guardTakenForEach,
      /^initializer 'init\(_:each:.*' conform to 'Collection'/: { _ in keyPathAdvice },
      /^the compiler is unable to type-check/: slowInference,
      /^missing argument for parameter 'then' in call/: missingEffect,
      /^missing argument for parameter #1 in call/: missingTransport,
      /^consecutive declarations on a line|cannot conform to 'BinaryInteger'/: expressionAsSize,
      /^expected ',' separator|\(Formula<State>, Formula<State>\) -> Formula<State>/: infixFormula,
      /^binary operator '[!=]=' cannot be applied to two '/: { conformance(of: $0.quoted[1], to: "Equatable", $0) },
      /operator function '[!=]=' on 'BinaryInteger' requires that '/: comparisonWithoutEquatable,
      /' (?:does not )?conform to (?:protocol )?'/: missingConformance,
    ]
  }

  // MARK: Mutating the state

  private static func changeOfParameter(_ error: CompilerMessage) -> Advice? {
    guard let name = error.text.firstMatch(of: /'(\w+)' is a 'let' constant/).map({ String($0.1) }) else { return nil }
    let code = error.code

    if let closure = error.braces.first(where: { code[$0 + 1] == name && [",", "in", "-"].contains(code[$0 + 2]) }) {
      guard error.isCondition(closure) else { return nil }
      return Advice("guards and properties can only read the state; move this change into an action's then: closure")
    }

    guard let signature = error.signature, !["constraint", "mayStop"].contains(code[signature.lowerBound]),
      let parameter = signature.first(where: { code[$0] == name && code[$0 + 1] == ":" && code[$0 + 2] == "State" })
    else { return nil }
    return Advice("to change the state in this function, declare \(name): inout State, and pass &s", at: parameter)
  }

  private static func changeOfConstant(_ error: CompilerMessage) -> Advice? {
    guard let type = error.code.type(around: error.index),
      type.header.contains(where: { error.code[$0] == "Specification" })
    else { return nil }

    let code = error.code
    let members = code.members(of: type)
    let statement = (0...error.index).reversed().prefix {
      code.line(of: $0) == code.line(of: error.index) && !["{", ";"].contains(code[$0])
    }
    guard let target = statement.last(where: { members.contains(code[$0]) }) else { return nil }

    let name = code[target]
    if !code.occurrences(of: "func", name).isEmpty { return nil }
    return Advice(
      "\(name) is a constant of the specification; to change it, move its declaration into State, and write s.\(name)")
  }

  // MARK: Names and arguments

  private static func unknownName(_ error: CompilerMessage) -> Advice? {
    let name = String(error.quoted[0])
    let code = error.code
    if ["s", "me"].contains(name), error.isInProgram {
      return Advice(
        "`s` and `me` exist only inside a statement's closure: put the code in Line(\"…\") { s, me in … }, and branch "
          + "with If({ me in … }) { … }")
    }

    guard let state = code.type(named: "State"), code.members(of: state).contains(name),
      error.braces.contains(where: { code.parameters(ofClosure: $0)?.first.map { code[$0] } == "s" })
    else { return nil }
    return Advice("\(name) belongs to the state; write s.\(name)")
  }

  private static func unknownMember(_ error: CompilerMessage) -> Advice? {
    guard let name = error.quoted.last, let type = error.code.type(named: error.quoted[0]),
      let meant = Spelling.closest(to: String(name), among: error.code.members(of: type))
    else { return nil }
    return Advice("\(type.name) has no member \(name); did you mean \(meant)?")
  }

  private static func missingTransport(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    guard code[error.index - 2] == ">",
      let sign = (0..<error.index - 1).last(where: { ["=", "("].contains(code[$0]) }),
      case let type = code[sign + 1], type == "Network" || type == "UnboundedNetwork"
    else { return nil }
    return Advice("specify how the network delivers messages: \(type)<…>(.unordered), or \(type)<…>(.fifo)")
  }

  private static func expressionAsSize(_ error: CompilerMessage) -> Advice? {
    guard error.line.contains(/[A-Z]\w* < (?:\w+ , )*\w+ [-+*\/] \w+ [,>]/) else { return nil }
    return Advice(
      "angle brackets take a number or a size parameter, not an expression; add a separate size parameter, as in "
        + "struct Lock<let clients: Int, let room: Int>")
  }

  private static func infixFormula(_ error: CompilerMessage) -> Advice? {
    guard error.line.contains(/[})] (?:until|weakUntil|release) \w/) else { return nil }
    return Advice("`until`, `weakUntil` and `release` must be called as functions: until(f, g)")
  }

  // MARK: Closures

  private static func labelWithoutColon(_ error: CompilerMessage) -> Advice? {
    let label = error.code[error.index + 1]
    if error.code[error.index] == "}", label == "{" {
      return Advice("each closure after the first needs a label, such as then:, reply: or else:")
    }
    guard error.code[error.index] == "}", error.code[error.index + 2] == "{",
      ["else", "then", "or", "reply", "timeout", "until", "listed"].contains(label)
    else { return nil }
    return Advice("add a colon after the closure's label: } \(label): {")
  }

  private static func missingEffect(_ error: CompilerMessage) -> Advice? {
    // Find the call that lacks its `then:` closure. For `LeadsTo` that closure is not an effect, so the advice does not
    // apply.
    let call = (0...error.index).last { ["Action", "On", "Line", "Receive", "LeadsTo"].contains(error.code[$0]) }
    guard let call, error.code[call] != "LeadsTo" else { return nil }
    return Advice(needsEffect, at: call)
  }

  private static func wrongParameters(_ error: CompilerMessage) -> Advice? {
    if error.closure.map({ error.code[$0 - 2] }) == "each" {
      return Advice(
        "the closure after each: takes the state and all earlier parameters, as in "
          + "for: 0..<2, 0..<2, each: { s, a, b in … }")
    }

    if error.callee == "On" {
      return Advice(
        "the closures of On take the state, then the packet if the network carries packets, and then one parameter "
          + "for each value of the case: for case vote(Int, Bool), write { s, term, isGranted in … }")
    }

    if error.callee == "Action", error.isInProgram {
      return Advice("a role uses Line for its steps; replace every Action in it with Line(\"name\") { s, me in … }")
    }

    return error.callee == "Action" ? parameterAdvice : nil
  }

  /// If the effect has a parameter too many, the compiler takes the guard for the closure of one more `each:`.
  private static func guardTakenForEach(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    guard code[error.index] == "Action", let close = code.partners[error.index + 1], code.isGuard(close + 1) else {
      return nil
    }
    return parameterAdvice
  }

  private static func slowInference(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    guard code[error.index] == "Action", let close = code.partners[error.index + 1],
      (error.index..<close).contains(where: { ["for", "each"].contains(code[$0]) && code[$0 + 1] == ":" })
    else { return nil }
    return Advice(
      "Swift needs help with the types of this action's parameters; declare them in the first closure after the "
        + "parentheses, as in { (s, a: Int, b: Int) in … }")
  }

  private static var parameterAdvice: Advice {
    Advice(
      "the guard and the effect take the state, then one parameter for each type or collection after for: and for the "
        + "value that each: or receiving: chooses, as in { s, client in … }; if the guard returns an optional, the "
        + "effect also takes the unwrapped value, and some forms need the argument finding: Value.self")
  }

  private static func conditionWithoutResult(_ error: CompilerMessage) -> Advice? {
    guard let closure = error.closure, error.isCondition(closure) else { return nil }
    return Advice("a guard or a property must return a Bool; note that == compares, but = assigns")
  }

  private static func guardWithValue(_ error: CompilerMessage) -> Advice? {
    guard let closure = error.closure, error.callee == "Action", error.code.isGuard(closure) else { return nil }
    return Advice(
      "to pass a value from the guard to the effect, return an optional, and add a parameter for it to the effect: "
        + "{ s -> Value? in … } then: { s, value in … }; with each: after several parameters, also add finding: Value.self"
    )
  }

  private static func closureForKeyPath(_ error: CompilerMessage) -> Advice? {
    guard ["each", "receiving"].contains(error.code[error.index - 2]) else { return nil }
    return keyPathAdvice
  }

  private static var keyPathAdvice: Advice {
    Advice(
      "each: and receiving: take a key path to a stored property of the state, such as \\.network; "
        + "each: also takes a closure that returns a Swift collection, such as an Array; for a part that "
        + "belongs to one identity, write for: Server.self, each: { s, i in s.inbox[i] }")
  }

  // MARK: Conformances

  private static func missingConformance(_ error: CompilerMessage) -> Advice? {
    let pattern = /'([^']*)' (?:\(aka '[^']*'\) )?(?:does not )?conform to (?:protocol )?'(\w+)'/
    guard let (_, subject, wanted) = error.text.firstMatch(of: pattern)?.output else { return nil }
    let declared = error.code.type(at: error.index - 1)

    switch wanted {
    case "Equatable", "Hashable":
      return conformance(of: subject, to: String(wanted), error)
    case "NetworkMessage":
      guard ["Int", "Bool", "String"].contains(subject) else {
        return conformance(of: subject, to: "NetworkMessage", error)
      }
      return Advice("declare a message type for the network: enum Message: NetworkMessage { case value(\(subject)) }")
    case "Variables":
      guard let declared else { return conformance(of: subject, to: "Variables", error) }
      return missingDefault(in: declared, error.code)
    case "Specification":
      return declared.flatMap { missingDefault(in: $0, error.code) ?? missingInitialState(in: $0, error.code) }
    case "BitwiseCopyable" where ["Store", "WatchedStore", "History", "Sessions"].contains(error.code[error.index]):
      return Advice(
        "the values in a \(error.code[error.index]) need a fixed size; use an enum instead of a string, and "
          + "Log<4, Element> instead of an array")
    case "BitwiseCopyable" where ["Queue", "Log", "Bag", "ValueSet"].contains(error.code[error.index]):
      let container = error.code[error.index]
      let element =
        subject.hasSuffix("]") || subject.hasSuffix(">") ? subject : subject.split(separator: ".").last ?? ""
      let replacement = container == "ValueSet" ? "Set<\(element)>" : "[\(element)]"
      return Advice(
        "the elements of a \(container) need a fixed size; write \(replacement) instead"
          + (container == "Log" ? ", which is indexed from 0" : ""))
    case "Finite" where declared == nil:
      return infiniteType(subject, error)
    default: return nil
    }
  }

  /// The compiler sometimes blames the operator for integers, even if neither operand is one.
  private static func comparisonWithoutEquatable(_ error: CompilerMessage) -> Advice? {
    let hasNumber = (-1...2).contains { error.code[error.index + $0].first?.isNumber == true }
    return hasNumber ? nil : conformance(of: error.quoted[2], to: "Equatable", error)
  }

  private static func conformance(of subject: Substring, to wanted: String, _ error: CompilerMessage) -> Advice? {
    guard let type = error.code.type(named: subject), !type.header.contains(where: { error.code[$0] == wanted }),
      !type.header.contains(error.index)
    else { return nil }

    let written = type.header.dropFirst().map { error.code[$0] }
    if written.contains("<") { return Advice("add \(wanted) to the protocols of \(type.name)", at: type.header.first) }

    let header = written.map { [":", ","].contains($0) ? $0 + " " : $0 }.joined() + (written.count > 1 ? "," : ":")
    return Advice(
      "\(type.name) must conform to \(wanted); write \(type.keyword) \(header) \(wanted)", at: type.header.first)
  }

  private static func missingDefault(in type: SourceTokens.TypeDeclaration, _ code: SourceTokens) -> Advice? {
    let hasInitializer = type.body.contains { code[$0] == "init" && code[$0 + 2] == ")" }
    guard !hasInitializer, let field = code.fieldsWithoutDefaults(in: type).first else { return nil }

    let examples: KeyValuePairs<Regex<Substring>, String> = [
      /.*\?/: "nil", /U?Int\d*|Double/: "0", /Bool/: "false", /String/: "\"\"", /\[[\w.]+: .*\]/: "[:]",
      /\[.*\]|Set<.*>/: "[]",
    ]
    let value = examples.first { field.type.wholeMatch(of: $0.key) != nil }?.value ?? "<#value#>"
    return Advice(
      "every stored property of \(type.name) needs a default value: var \(code[field.index]): \(field.type) = \(value)",
      at: field.index)
  }

  private static func missingInitialState(in type: SourceTokens.TypeDeclaration, _ code: SourceTokens) -> Advice? {
    guard code.occurrences(of: "var", "initial").isEmpty,
      let state = type.body.lazy.compactMap(code.type(at:)).first(where: { $0.name == "State" }),
      state.keyword == "struct", !state.header.contains(where: { code[$0].hasSuffix("Variables") })
    else { return nil }
    return Advice(
      "\(type.name) has no initial state; to start from the fields' defaults, write struct State: Variables",
      at: state.header.first)
  }

  private static func infiniteType(_ subject: Substring, _ error: CompilerMessage) -> Advice? {
    if let type = error.code.type(named: subject), type.keyword == "enum",
      !type.body.contains(where: { error.code[$0] == "(" })
    {
      return conformance(of: subject, to: "Enumeration", error)
    }

    if subject == "Int", ["Action", "Line"].contains(error.code[error.index]) {
      return Advice("Int has too many values to enumerate; give a range, as in for: 0..<3")
    }
    return Advice(
      "a type after for:, the keys of a Map and the elements of a Subset need a finite type, such as Bounded<0, 9>, "
        + "Bool, an Enumeration or an ID")
  }
}
