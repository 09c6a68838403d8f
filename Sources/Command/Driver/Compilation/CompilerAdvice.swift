import DistCheckReporting

enum CompilerAdvice {
  /// A piece of advice for the error at `errorLine`.
  private struct Hint {
    let path: String
    let errorLine: Int
    let lineToChange: Int
    let text: String
  }

  static let needsEffect: String = "an action with a guard also needs an effect: Action(…) { s in … } then: { s in … }"

  /// A placeholder for the name of the field that the error is about.
  private static let field: String = "FIELD"

  /// The advice for messages that have only one cause. The property is computed, because regular expressions are not
  /// Sendable.
  private static var rules: KeyValuePairs<Regex<Substring>, String> {
    [
      /this guard is not followed by an effect/:
        needsEffect,
      /this effect takes the guard's condition/:
        ConditionsAsValues.advice,
      /this key path has a subscript/:
        "give each network or container a field of its own, or keep all messages in one network; to choose from the "
        + "entry of one identity, write for: Node.self, each: { s, n in s.inbox[n] }",
      /value of type '\w*KeyPath<.*, Store<.*' to expected argument type '.*WatchedStore</:
        "a Watch needs a store that keeps a history of its changes: WatchedStore<Key, keys, Value, capacity, history>",
      /value of type '\w*KeyPath<.*, (?:Watched)?Store<.*' to expected argument type '.*(?:Service|Method)</:
        "to call a store, use its api method: write to: \\.\(field).api",
      /generic type '(?:Method|Service)' specialized with too few/:
        """
      \(field) needs a capacity: Method<Target, capacity, Request, Reply>, or Service<Caller, capacity, Request, \
      Reply>
      """,
      /generic type '(?:Watched)?Store' specialized with too few/:
        """
      \(field) needs size arguments: Store<Key, keys, Value, capacity>, or WatchedStore<Key, keys, Value, capacity, \
      history>
      """,
      /generic type 'Network' specialized with too few/:
        "\(field) needs a capacity before the type of its elements: <4, Element>; or write UnboundedNetwork<Element>",
      /generic type '(?:Log|Queue|Bag|ValueSet)' specialized with too few/:
        "\(field) needs a capacity before the type of its elements: <4, Element>",
      /for-in loop requires '(?:\S*\.)?(?:Map|Table)<.* to conform to 'Sequence'/:
        "loop over the keys and values with for (key, value) in map.entries, or over map.keys or map.values",
      /has non-bitwise-copyable type/:
        "a type that holds a collection or a string is not BitwiseCopyable, and need not be; remove that conformance",
      /pack expansion requires that ''/:
        "the types of the closures' parameters are unknown; list them after the action's name, as in for: Client.self",
      /contextual closure type '\(Me<.*-> Bool' expects 1 argument/:
        "an unnamed condition can read only the locals, { me in … }; reading the shared state is a step, so it needs a "
        + "name: If(\"check\", { s, me in … })",
      /contextual closure type '\(.*\bMe<.*' expects \d+ arguments?, but/:
        """
      a closure in a program takes the state and the process, { s, me in … }, followed by any value that the line \
      chooses or receives
      """,
      /this statement is not part of a program/:
        "a statement must be inside a Role, and outside any line's closure; to return several statements "
        + "from a function, wrap them in Steps(\"name\", of: \\State.field) { … } (return type Steps) "
        + "or in Procedure(\"name\") { … } (return type Statement)",
      /to expected argument type 'Statement</:
        """
      a program consists of statements: put code into Line("…") { s, me in … }, and put Action and Serve outside the \
      Role
      """,
      /cannot convert value of type 'Cursor<|value of type 'Cursor<.*' has no member|assign value of type 'Cursor</:
        "to get the current element of a ForEach, read its cursor's value, as in me.peer.value",
      /control flow statement cannot be used with result builder 'ProgramBuilder/:
        "a program loops with While({ me in … }) { … } or Loop { … }, and leaves a loop with Break() or Continue()",
      /explicit 'return' statement in the body of result builder 'ProgramBuilder/:
        "in a program, use the statements Return(), Break() and Continue() instead of Swift's keywords",
      /'Me<.* has no dynamic member '\w+' using key path/:
        "`me` has only `id` and the local variables; use `s` for the shared state, and me.locals to call a method",
      /through dynamic lookup property: subscript is get-only/:
        """
      a process's locals can be changed only by its own program, through `me`; if other code changes a field, \
      move it into the shared state
      """,
      /to expected argument type 'WritableKeyPath<.*Processes</:
        "Role takes a key path to the field of the state that holds its processes: Role(\\.writer) { … }",
      /type '[\w.]+\.Type' cannot conform to 'Specification'/:
        "a model takes a value of the specification, not its type; add () after the name",
      /overlapping accesses to 's'/:
        "`s` is read here while part of it is being modified; first copy the value that you need: let value = s.field",
      /cannot convert value of type '(?:Int|Double|Bounded<.*>)' to .* type 'Fraction'/:
        """
      weights, rates, rewards and times are fractions: declare var p: Fraction = 0.1, or write Fraction(n) or \
      Fraction(1, n)
      """,
      /'\w+' is borrowed and cannot be consumed/:
        "if a helper's closures use the state, declare its parameter as `_ s: State`, or make it a method of State",
      /cannot be used on instance of nested type '.*\.State'/:
        "State cannot read the specification's constants; move this code to a method of the specification that takes "
        + "`_ s: State`",
      /cannot assign value of type 'Int' to type 'Bounded</:
        "convert the Int with Bounded(number); a number that is out of range is then reported as an error on this line",
      /'ID<[^']*>'\)? conform to 'Comparable'|operator '[<>]=?' cannot be applied to two .*'(?:\([^']*)?ID</:
        "identities have no order; compare their indices instead, as in a.index < b.index",
    ]
  }

  /// The advice for the compiler's diagnostics. Each piece of advice appears once, with the line to change.
  ///
  /// - Parameter sources: The texts of the files, keyed by their paths in the diagnostics.
  static func lines(for diagnostics: String, sources: [String: String]) -> [String] {
    hints(for: diagnostics, sources: sources).map { "\($0.path):\($0.lineToChange): \($0.text)" }
  }

  /// The errors of the diagnostics, each with its advice at the end of its message, for annotations and reports.
  static func adding(to errors: [CompileError], diagnostics: String, sources: [String: String]) -> [CompileError] {
    var errors = errors
    for hint in hints(for: diagnostics, sources: sources) {
      guard let index = errors.firstIndex(where: { $0.file == hint.path && $0.line == hint.errorLine }) else {
        continue
      }
      let place = hint.lineToChange == hint.errorLine ? "" : " for line \(hint.lineToChange)"
      errors[index].message += "; hint\(place): \(hint.text)"
    }
    return errors
  }

  private static func hints(for diagnostics: String, sources: [String: String]) -> [Hint] {
    let files = sources.mapValues(SourceTokens.init)
    let texts = Diagnostics.hasSyntaxError(diagnostics) ? [:] : sources
    let mistakes = Dictionary(uniqueKeysWithValues: zip(texts.keys, CallMistake.all(in: Array(texts.values))))
    var given: Set<String> = []
    var hints: [Hint] = []
    for line in diagnostics.split(whereSeparator: \.isNewline) {
      guard let (_, path, row, column, text) = line.wholeMatch(of: /(\S.*?):(\d+):(\d+): error: (.*)/)?.output,
        let errorLine = Int(row), let code = files[String(path)],
        let index = code.index(line: errorLine, column: Int(column) ?? 0),
        case let mistake = mistakes[String(path)]?.last(where: { $0.call.tokens.contains(index) }),
        let advice = advice(for: CompilerMessage(text: text, code: code, index: index), mistake?.repair),
        !given.contains(where: { $0.hasPrefix(advice.text + ";") }), given.insert(advice.text).inserted
      else { continue }

      let lineToChange = advice.index.map { code.line(of: $0) } ?? errorLine
      hints.append(Hint(path: String(path), errorLine: errorLine, lineToChange: lineToChange, text: advice.text))
    }
    return hints
  }

  /// - Parameter repair: The repair of the innermost mistaken call around the error.
  private static func advice(for error: CompilerMessage, _ repair: CallMistake.Repair?) -> Advice? {
    let guess = adviceForOwnType(error) ?? adviceForGuess(error)
    guard let repair else { return guess ?? advice(forMessageOf: error) }

    // After a wrong order or label, the compiler's message tends to point elsewhere.
    let own = Advice(repair.text, at: repair.token)
    let general = Diagnostics.isTooComplex(error.text) ? nil : advice(forMessageOf: error)
    return switch repair.kind {
    case .order: own
    case .label: guess ?? own
    case .argumentCount: guess ?? general ?? own
    case .parameterCount: guess ?? general.map { Advice("\(own.text); \($0.text)", at: own.index) } ?? own
    }
  }

  private static func advice(forMessageOf error: CompilerMessage) -> Advice? {
    if let rule = rules.first(where: { error.text.contains($0.key) }) {
      return Advice(rule.value.replacing(field, with: error.field))
    }
    return examinations.first { error.text.contains($0.key) }?.value(error)
  }
}
