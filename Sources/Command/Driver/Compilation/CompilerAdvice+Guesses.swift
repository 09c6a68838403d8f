// Advice for plausible but wrong guesses at the library's API.
extension CompilerAdvice {
  /// Returns advice if the code uses an API that the library does not have. The compiler's message for such code
  /// varies, so the advice is mostly based on the source.
  static func adviceForGuess(_ error: CompilerMessage) -> Advice? {
    let checks: [(CompilerMessage) -> Advice?] = [
      returnInList, guessedName, missingName, leadsToLabel, fairnessAsMethod, processesAsCollection, handlerWithoutCase,
      guessedNetworkMember, mapAsCollection, guessedProcess, unsupportedChoices, numberAsCollection,
    ]
    return checks.lazy.compactMap { $0(error) }.first
  }

  private static func returnInList(_ error: CompilerMessage) -> Advice? {
    let pattern = /^cannot convert return expression of type '([^']*)'.* to return type '(\w+)/
    guard let (_, found, wanted) = error.text.firstMatch(of: pattern)?.output,
      ["Initial", "Actions", "Properties", "Models"].contains(wanted),
      found.wholeMatch(of: /(?:.*\.)?State|(?:Action|Property)<.*>|Model/) != nil,
      let keyword = (0...error.index).last(where: { error.code[$0] == "return" }),
      error.code.braces(around: keyword) == error.braces, let list = error.list
    else { return nil }

    // If the list has an early `return`, do not advise removing the keyword: the code after it would then add entries
    // too.
    let hasEarlyExit =
      error.code.list(openedAt: error.braces[0]) == nil
      || (error.braces[0]..<keyword).contains {
        error.code[$0] == "return" && !error.code.isInClosure($0, below: error.braces[0])
      }
    return Advice(
      hasEarlyExit
        ? "\(list) is a list, so put brackets around every returned value: return […]"
        : "\(list) is a list with one entry on each line; remove the word return", at: keyword)
  }

  private static func numberAsCollection(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    // A string is not a token, so the action's name is not counted.
    let value = error.index + 5
    guard error.text.hasPrefix("no exact matches"), code[error.index] == "Action", code[value - 2] == "for",
      [")", ","].contains(code[value + 1])
    else { return nil }

    let isNumber = code.tokens.indices.contains {
      code[$0] == code[value] && (code[$0 + 2] == "Int" || code[$0 + 1] == "=" && Int(code[$0 + 2]) != nil)
    }
    guard isNumber || Int(code[value]) != nil else { return nil }
    return Advice("for: takes a collection or a type, not a number; write 0..<\(code[value])", at: value)
  }

  // MARK: Names

  private static func guessedName(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    let name = code[error.index]
    guard ["(", "{"].contains(code[error.index + 1]), code[error.index - 1] != ".", !code.declares(name),
      let brace = error.braces.first, code.parameters(ofClosure: brace) == nil,
      error.text.hasPrefix("cannot find '\(name)'") || ["Never", "Step"].contains(name)
    else { return nil }

    switch (error.isInProgram ? "program" : error.list, name) {
    case ("program", "Step"), ("program", "Atomic"), ("program", "Do"), ("program", "Label"):
      return Advice("a role uses Line for its steps; replace every \(name) in it with Line(\"name\") { s, me in … }")
    case ("program", "Wait"), ("program", "WaitUntil"), ("program", "When"):
      return Advice("instead of \(name), write Await(\"name\") { s, me in condition }")
    case ("program", "Send"):
      return Advice("instead of Send, write Line(\"name\") { s, me in s.network.send(…) }")
    case ("program", "Forever"):
      return Advice("instead of Forever, write Loop { … }")
    case ("properties", "Never"), ("properties", "Unreachable"):
      return Advice("instead of \(name), negate the condition: Always(\"name\") { s in !(condition) }")
    case ("properties", "Invariant"), ("properties", "Safety"):
      return Advice("instead of \(name), write Always(\"name\") { s in … }")
    case ("properties", "Reachable"), ("properties", "Possibly"), ("properties", "Exists"):
      return Advice("instead of \(name), write Sometimes(\"name\") { s in … }")
    case ("properties", "Liveness"), ("properties", "Finally"):
      return Advice("instead of \(name), write Eventually(\"name\") { s in … }")
    case ("actions", "Transition"), ("actions", "Rule"):
      return Advice("instead of \(name), write Action(\"name\") { s in condition } then: { s in … }")
    case ("actions", "Lose"), ("actions", "Drop"):
      return Advice(
        "instead of \(name), write Action(\"Lose\", losing: \\.network), and add .losing to the network's transport")
    default: return nil
    }
  }

  private static func guessedProcess(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    let name = (error.index - 1...error.index).first { ["Process", "Processes"].contains(code[$0]) }
    guard let name, code[name + 1] == "<", code[name + 3] == ">", !code.declares(code[name]),
      error.text.contains(/'Process(?:es)?'/)
    else { return nil }

    let locals = code[name + 2]
    if code[name - 1] == "." {
      return code[name] == "Process" ? Advice("write \(code[name - 2]).Processes<\(locals)>") : nil
    }
    return Advice(
      "for one process, write Single.Processes<\(locals)>; for one process per identity, write "
        + "Node.Processes<\(locals)>, with typealias Node = ID<Nodes, 3>")
  }

  /// Advice for a combination of `for:` and `each:` that no initialiser of `Action` takes.
  private static func unsupportedChoices(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    guard let call = code.occurrences(of: "Action", "(").last(where: { $0 <= error.index }),
      let close = code.partners[call + 1], error.index <= code.endOfClosures(after: close)
    else { return nil }

    let words: [String] = code.outerIndices(from: call + 2, to: close).map { code[$0] }
    var depth = 0
    let arguments = words.split { word in
      depth += ["[": 1, "]": -1][word] ?? 0
      return word == "," && depth == 0
    }
    let choices = arguments.filter { $0.starts(with: ["each", ":"]) }
    let constants = arguments.drop { !$0.starts(with: ["for", ":"]) }.prefix { !$0.starts(with: ["each", ":"]) }
    let types = constants.count { $0.last == "self" }
    guard !choices.isEmpty else { return nil }

    if choices.count > (constants.isEmpty ? 3 : 2) || constants.count > 3 {
      return Advice(
        "an action can have at most three each:, or at most three parameters after for: and at most two each:",
        at: call)
    }
    if types > 0, choices.count == 2 ? constants.count > 1 : constants.count == 3 && types < 3 {
      return Advice("with this many parameters, write a type after for: as Node.all instead of Node.self", at: call)
    }
    guard choices.count == (constants.isEmpty ? 3 : 2),
      choices.dropFirst(constants.count <= 1 ? 1 : 0).contains(where: { $0.starts(with: ["each", ":", "\\"]) })
    else { return nil }
    return Advice(
      "with this many parameters, each: takes a closure instead of a key path; the closure takes the state and the "
        + "earlier parameters", at: call)
  }

  private static func missingName(_ error: CompilerMessage) -> Advice? {
    let name = error.code[error.index]
    guard error.text.hasPrefix("missing argument for parameter #1"), error.code[error.index + 1] == "{",
      ["Action", "Line", "Await", "Always", "Sometimes", "Eventually", "LeadsTo"].contains(name)
    else { return nil }
    return Advice("\(name) needs a name for reports: \(name)(\"name\") { … }")
  }

  private static func leadsToLabel(_ error: CompilerMessage) -> Advice? {
    guard error.text.hasPrefix("extra trailing closure"), error.code[error.index] == "{", error.callee == "LeadsTo"
    else { return nil }
    return Advice("LeadsTo takes two closures: LeadsTo(\"name\") { s in … } then: { s in … }")
  }

  // MARK: Members

  private static func fairnessAsMethod(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    let method = (error.index - 3...error.index).last { code[$0 - 1] == "." && code[$0].lowercased().contains("fair") }
    guard let method, code[method - 2] == "}", let closure = code.partners[method - 2],
      let call = code.callee(ofClosure: closure), ["Action", "On", "Role", "Serve"].contains(call),
      error.text.contains(/has no member|^missing argument .*'where/),
      code[method] != "fair" || [")", "."].contains(code[method + 2])
    else { return nil }

    let isStrong = code[method].hasPrefix("strong") || code[method + 3] == "strong"
    let fairness = (isStrong ? ".strong" : ".weak") + (code[method + 5] == "each" ? ".each" : "")
    return Advice(
      "fairness is an argument; remove every .\(code[method])(…) like this one, and write "
        + "\(call)(…, fairness: \(fairness)) { … }")
  }

  private static let collectionMembers: Set<String> = [
    "allSatisfy", "compactMap", "contains", "filter", "first", "flatMap", "forEach", "map", "max", "min", "reduce",
    "sorted", "values",
  ]

  private static func mapAsCollection(_ error: CompilerMessage) -> Advice? {
    let member = error.code[error.index]
    guard error.text.contains(/'Map<[^']*>'\)? has no member/), collectionMembers.contains(member) else { return nil }
    return Advice("write .values.\(member) for the values of a Map, or .entries.\(member) for its (key, value) pairs")
  }

  private static func processesAsCollection(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    let member = code[error.index]

    let field: Int
    if error.text.contains(/Processes<.* has no member/), collectionMembers.contains(member) {
      field = error.index - 2
    } else if error.text.contains(/^for-in loop requires '.*Processes</) {
      field = error.index
    } else if error.text.contains(/'StaticString' that does not accept a closure|expected 'at:'/),
      code[error.index - 1] == "count"
    {
      field = error.index - 3
    } else {
      return nil
    }

    guard let identity = code.identity(ofProcesses: code[field]) else { return nil }
    let path = code[field - 1] == "." ? "s.\(code[field])" : code[field]
    return Advice(
      "\(code[field]) is not a collection; replace \(path)\(member == "values" ? ".values" : "") with "
        + "\(identity).all.map({ \(path)[$0] })")
  }

  private static func guessedNetworkMember(_ error: CompilerMessage) -> Advice? {
    if error.text.hasPrefix("type 'Transport' has no member"), !error.code.declares("Transport") {
      return Advice(
        "write .unordered if messages can be reordered, or .fifo if they arrive in order; either can be followed by "
          + ".losing and .duplicating, as in .unordered.losing")
    }

    guard
      error.text.contains(
        /^value of type '(?:Unbounded)?Network<.*'.* has no member '(?:append|insert|add|push|enqueue)'/),
      !error.code.declares("Network")
    else { return nil }
    return Advice("to put a message into a network, call send(message) instead of \(error.code[error.index])")
  }

  // MARK: Handlers

  private static func handlerWithoutCase(_ error: CompilerMessage) -> Advice? {
    let code = error.code
    guard !code.declares("On"), let call = code.occurrences(of: "On", "(").last(where: { $0 <= error.index }),
      let close = code.partners[call + 1], error.index <= code.endOfClosures(after: close)
    else { return nil }

    // A string literal has no tokens, so the action's name is usually empty here.
    let arguments = (call + 2..<close).map { code[$0] }.joined()
    let pattern = /\w*,(\\[\w.]+)(?:,([\w.]+))?(,(?:fairness|fault):.*)?/
    guard let (_, network, kind, rest) = arguments.wholeMatch(of: pattern)?.output else { return nil }

    if let kind, !kind.hasSuffix(".self") {
      guard kind.hasPrefix("."), error.text.contains("'AddressedMessage'"), let type = error.quoted.dropLast().last,
        let message = code.type(named: type), code.members(of: message).contains(String(kind.dropFirst()))
      else { return nil }
      return Advice("On needs the enum's name before the case name: write \(message.name)\(kind)", at: call)
    }

    let options = (rest ?? "").replacing(",", with: ", ").replacing(":", with: ": ")
    return Advice(
      "On handles one case of an enum; to handle any message, such as a struct, write "
        + "Action(\"name\", receiving: \(network)\(options)) { s, message in … }", at: call)
  }
}

extension CompilerMessage {
  fileprivate var list: String? { braces.lazy.compactMap(code.list(openedAt:)).first }
}

extension SourceTokens {
  func list(openedAt brace: Int) -> String? {
    guard let start = (0..<brace).last(where: { ["var", "func", "{", "}"].contains(self[$0]) }), self[start] == "var",
      ["initial", "actions", "properties", "models"].contains(self[start + 1])
    else { return nil }
    return self[start + 1]
  }

  func isInClosure(_ index: Int, below brace: Int) -> Bool {
    braces(around: index).contains { $0 > brace && parameters(ofClosure: $0) != nil }
  }

  func declares(_ name: String) -> Bool {
    occurrences(of: name).contains { ["struct", "enum", "class", "typealias", "func"].contains(self[$0 - 1]) }
  }

  func endOfClosures(after close: Int) -> Int {
    guard self[close + 1] == "{", var end = partners[close + 1] else { return close }
    while self[end + 2] == ":", self[end + 3] == "{", let next = partners[end + 3] { end = next }
    return end
  }

  /// The identity type of a field that holds processes: `Client` for a field of type `Client.Processes`.
  fileprivate func identity(ofProcesses field: String) -> String? {
    occurrences(of: "var", field).lazy.compactMap { start in
      let declaration = (start + 2..<start + 14).map { self[$0] }.joined()
      let type = declaration.prefixMatch(of: /[:=](\w+(?:<\w+,\w+>)?)\.Processes/)?.1
      return type.map { String($0).replacing(",", with: ", ") }
    }.first
  }
}
