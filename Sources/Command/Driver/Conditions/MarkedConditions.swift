/// A version of a source in which guards and invariants report their conditions to `ConditionWatch`.
///
/// This explains a guard whose compiled code cannot be interpreted, such as one that uses Swift's collections. Each
/// condition is passed through a function that returns it, so the meaning stays the same. Every line keeps its number.
struct MarkedConditions {
  private typealias Words = ArraySlice<SourceWord>

  /// What applies to a block of a closure.
  private struct Scope {
    var reads: StateReads
    /// Whether the closure returns an optional, which is nil if the action is not enabled.
    let findsValue: Bool
    /// What has led into the block, if it belongs to an `if`.
    var head: Words?
    /// The head of the `if` that would have returned, if nothing else comes before the current statement.
    var skipped: Words?
    /// The closure's body.
    let body: Words
  }

  private static let keywords: Set<String> = [
    "guard", "if", "let", "var", "for", "while", "switch", "case", "default", "return", "func", "do", "repeat", "defer",
  ]
  private static let properties: Set<String> = ["Always", "AlwaysPossible", "Sometimes"]

  private let code: SourceCode
  private var insertions: [Int: String] = [:]

  static func texts(for sources: [String]) -> [String] {
    let helpers = StateReads.Helpers(in: sources)
    let calls = CallSyntax.all(named: properties.union(["Action", "On", "Line", "Receive", "Await"]), in: sources)
    let hasOwnOperators = sources.contains(where: SourceCode.redeclaresOperator)
    return zip(sources, calls).map { source, calls in
      var marked = MarkedConditions(code: SourceCode(source, hasOwnOperators: hasOwnOperators))
      for call in calls { marked.mark(call, helpers) }
      return marked.code.text(inserting: marked.insertions)
    }
  }

  // MARK: Closures

  private mutating func mark(_ call: CallSyntax, _ helpers: StateReads.Helpers) {
    let isCondition = call.name == "Await" || Self.properties.contains(call.name)
    let closures = call.arguments.filter(\.isClosure)
    let beforeEffect = closures.last?.label == "then" ? closures.dropLast().last : nil
    guard let closure = isCondition ? closures.last : closures.first(where: { $0.label == "when" }) ?? beforeEffect,
      closure.label != "each", !closure.words.contains(where: { $0.text == "#" })
    else { return }

    let inner = closure.words.dropFirst().dropLast()
    var head = inner.prefix(0)
    if case .closure(let count?) = closure.form, count > 0 { head = inner.prefix { $0.text != "in" } }
    let body = inner.dropFirst(head.isEmpty ? 0 : head.count + 1)
    let list = head.first?.text == "(" ? head.group.dropFirst().dropLast() : head
    let reads = StateReads(
      parameters: list.items.compactMap(\.first?.text), isOfRole: ["Line", "Receive", "Await"].contains(call.name),
      code, helpers)
    let findsValue = head.last?.text == "?" || call.arguments.contains { $0.label == "finding" }
    mark(block: body, Scope(reads: reads, findsValue: findsValue, body: body), isResult: true)
  }

  // MARK: Statements

  /// - Parameter isResult: Whether a single expression in the block is the result of the closure.
  private mutating func mark(block: Words, _ outer: Scope, isResult: Bool) {
    var scope = outer
    let all = statements(of: block)
    for (index, statement) in all.enumerated() {
      let rest = statement.dropFirst()
      scope.skipped = index == 1 ? skippedHead(of: all[0]) : nil
      switch statement.first?.text {
      case "return": mark(result: rest, scope)
      case "guard": mark(guard: rest, &scope)
      case "let", "var":
        for declaration in statement.parts(separatedBy: ",") {
          scope.reads.bind(declaration, isVariable: statement.first?.text == "var")
        }
      case "if", "for", "while", "do", "repeat":
        mark(branches: statement, scope, isResult: isResult && all.count == 1 && statement.first?.text == "if")
      case "switch": mark(switch: statement, scope, isResult: isResult && all.count == 1)
      default: if isResult && all.count == 1 { mark(result: statement, scope) }
      }
    }
  }

  private func skippedHead(of statement: Words) -> Words? {
    guard statement.first?.text == "if", let brace = statement.outsideBrackets.last, statement[brace].text == "{",
      statement[brace + 1].text == "return", !statement.contains(where: { $0.text == "else" })
    else { return nil }
    return statement[..<brace].dropFirst()
  }

  /// An expression statement stays with the statement before it, which does no harm.
  private func statements(of block: Words) -> [Words] {
    let starts = block.outsideBrackets.filter { index in
      guard index > block.startIndex else { return true }
      let previous = block[index - 1].text
      let isLabel = block[(index + 1)...].first?.text == ":" && block[index].isName && previous == "}"
      return (isLabel || Self.keywords.contains(block[index].text)) && (block[index].startsLine || previous == ";")
        && ![",", "else", "=", "return", "guard", "if"].contains(previous)
    }
    return zip(starts, starts.dropFirst() + [block.endIndex]).map { block[$0..<$1].withoutSemicolon }
      .map { $0.dropFirst().first?.text == ":" ? $0.dropFirst(2) : $0 }
  }

  private mutating func mark(branches statement: Words, _ outer: Scope, isResult: Bool) {
    var start = statement.startIndex
    for brace in statement.outsideBrackets where statement[brace].text == "{" {
      let block = statement[brace...].group
      // A closure in the head is followed by more of the head.
      guard ["else", "while", nil].contains(statement[block.endIndex...].first?.text) else { continue }
      let head = statement[start..<brace].drop { $0.text == "else" }
      var scope = outer
      for clause in head.dropFirst().parts(separatedBy: ",") { scope.reads.bind(clause) }
      scope.head = head.first?.text == "if" ? head.dropFirst() : nil
      mark(block: block.dropFirst().dropLast(), scope, isResult: isResult)
      start = block.endIndex
    }
  }

  private mutating func mark(switch statement: Words, _ outer: Scope, isResult: Bool) {
    guard let brace = statement.outsideBrackets.last, statement[brace].text == "{" else { return }
    let subject = statement[..<brace].dropFirst()
    let block = statement[brace...].dropFirst().dropLast()
    let labels = block.outsideBrackets.filter { index in
      ["case", "default"].contains(block[index].text)
        && ![",", "if", "guard", "for"].contains(statement[index - 1].text)
    }
    for (start, end) in zip(labels, labels.dropFirst() + [block.endIndex]) {
      guard let colon = block[start..<end].outsideBrackets.first(where: { block[$0].text == ":" }) else { continue }
      var scope = outer
      scope.head = nil
      scope.reads.bind(pattern: block[start..<colon], to: subject)
      mark(block: block[colon + 1..<end], scope, isResult: isResult)
    }
  }

  private mutating func mark(guard statement: Words, _ scope: inout Scope) {
    guard let end = statement.outsideBrackets.first(where: { statement[$0].text == "else" }) else { return }
    let block = statement[(end + 1)...].group.dropFirst().dropLast()
    let refuses = block.first?.text == "return" && isRefusal(block.dropFirst())
    if !refuses { mark(block: block, scope, isResult: false) }

    for clause in statement[..<end].parts(separatedBy: ",") {
      if refuses, ["let", "var", "case"].contains(clause.first?.text) {
        // Such a clause is no expression, so it counts as false until it has been passed.
        let text = text(ofBinding: clause)
        let call = start(of: "condition", at: clause, text, scope.reads.paths(in: clause))
        scope.reads.bind(clause)
        insertions[code.start(of: clause), default: ""] += " !\(call)false), "
        let passed = start(of: "condition", at: clause, text, [])
        insertions[code.end(of: clause), default: ""] += ", \(passed)true) "
      } else if refuses {
        mark(conjunction: clause, scope)
      } else {
        scope.reads.bind(clause)
      }
    }
  }

  private func text(ofBinding clause: Words) -> String {
    let isOptional = clause.first?.text != "case" && clause.dropFirst(2).first?.text == "=" && clause.count > 3
    return isOptional ? "\(code.text(of: clause.dropFirst(3))) != nil" : code.text(of: clause)
  }

  // MARK: Expressions

  private func isRefusal(_ result: Words) -> Bool {
    result.count == 1 && ["false", "nil"].contains(result.first?.text)
  }

  private mutating func mark(result: Words, _ scope: Scope) {
    guard let first = result.first, first.text != "true" || result.count > 1 else { return }
    if ["if", "switch"].contains(first.text) { return mark(block: result, scope, isResult: true) }
    let function = scope.findsValue ? "finding" : "condition"
    if isRefusal(result), let head = scope.head {
      wrap(result, start(of: function, at: head, "!(\(code.text(of: head)))", scope.reads.paths(in: head)))
    } else if isRefusal(result), let head = scope.skipped {
      wrap(result, start(of: function, at: head, code.text(of: head), scope.reads.paths(in: head, isNested: true)))
    } else if isRefusal(result) {
      let paths = scope.reads.paths(in: scope.body[..<result.startIndex], isNested: true)
      wrap(result, start(of: function, at: result, "the guard", paths))
    } else if scope.findsValue {
      wrap(result, start(of: function, at: result, "\(code.text(of: result)) != nil", scope.reads.paths(in: result)))
    } else {
      mark(conjunction: result, scope)
    }
  }

  private mutating func mark(conjunction: Words, _ scope: Scope) {
    for condition in code.conjuncts(of: conjunction) {
      wrap(condition, start(of: "condition", at: condition, code.text(of: condition), scope.reads.paths(in: condition)))
    }
  }

  private mutating func wrap(_ expression: Words, _ start: String) {
    insertions[code.start(of: expression), default: ""] += " " + start
    insertions[code.end(of: expression), default: ""] += ") "
  }

  /// A call up to its last argument. `WatchedCondition` reads the description.
  private func start(of function: String, at place: Words, _ text: String, _ paths: [StateReads.Path]) -> String {
    let keys: [String] = paths.flatMap(\.keys).withoutRepetitions
    let description = [code.position(of: place), text] + paths.map { $0.description(keys: keys) }.withoutRepetitions
    let literal = description.joined(separator: "\t").debugDescription
    return "SpecificationProgram.\(function)(\(literal), keys: [\(keys.joined(separator: ", "))], "
  }
}
