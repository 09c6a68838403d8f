/// Advice for compiler errors that are hard to understand without knowing the library.
enum CompilerAdvice {
  private static let readOnly =
    "guards and properties can only read the state; move this change into an action's then: closure"

  /// A placeholder for the name of the field that the error is about.
  private static let field: String = "FIELD"

  /// Maps patterns in compiler messages to advice. The property is computed, because regular expressions are not
  /// Sendable.
  private static var rules: KeyValuePairs<Regex<Substring>, String> {
    [
      /missing argument for parameter 'then' in call|this guard is not followed by an effect/:
        "an action with a guard also needs an effect: Action(…) { s in … } then: { s in … }",
      /value of type '\w*KeyPath<.*, Store<.*' to expected argument type '.*WatchedStore</:
        "a Watch needs a store that keeps its changes: WatchedStore<Key, keys, Value, capacity, history>",
      /value of type '\w*KeyPath<.*, (?:Watched)?Store<.*' to expected argument type '.*(?:Service|Method)</:
        "to call a store, use its api method: write to: \\.\(field).api",
      /generic type '(?:Method|Service)' specialized with too few/:
        """
      \(field) needs a capacity: Method<Target, capacity, Request, Reply>, or Service<Caller, capacity, Request, \
      Reply>
      """,
      /generic type '(?:Watched)?Store' specialized with too few/:
        """
      \(field) needs its sizes: Store<Key, keys, Value, capacity>, or WatchedStore<Key, keys, Value, capacity, \
      history>
      """,
      /generic type '(?:Network|Log|Queue|Bag|ValueSet)' specialized with too few/:
        "\(field) needs a capacity before the type of its elements: <4, Element>",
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
      /cannot find '(?:s|me)' in scope/:
        """
      s and me exist only in the closures of statements: put the code into Line("…") { s, me in … }, and branch with \
      If({ me in … }) { … }
      """,
      /this statement is not part of a program/:
        "a statement must be inside a Role, and outside any line's closure; a function with several statements returns "
        + "Steps(\"name\", of: \\State.field) { … } as Steps, or Procedure(\"name\") { … } as a Statement",
      /to expected argument type 'Statement</:
        """
      a program consists of statements: put code into Line("…") { s, me in … }, and put Action and Serve outside the \
      Role
      """,
      /cannot convert value of type 'Cursor<|value of type 'Cursor<.*' has no member|assign value of type 'Cursor</:
        "to get the current element of a ForEach, read its cursor's value, as in me.peer.value",
      /consecutive statements on a line/:
        "if another closure begins here, its label needs a colon: } else: {, } then: {",
      /control flow statement cannot be used with result builder 'ProgramBuilder/:
        "a program loops with While({ me in … }) { … } or Loop { … }, and leaves a loop with Break() or Continue()",
      /explicit 'return' statement in the body of result builder 'ProgramBuilder/:
        "in a program, use the statements Return(), Break() and Continue() instead of Swift's keywords",
      /has no dynamic member '\w+' using key path/:
        "me has only id and the fields of the locals; use s for the shared state, and me.locals to call a method",
      /through dynamic lookup property: subscript is get-only/:
        """
      a process's locals can be changed only by its own program, through me; move any field that others change into \
      the shared state
      """,
      /does not conform to protocol 'Variables'/:
        "write struct Locals: Variables, and give each field a default",
      /does not conform to protocol 'Specification'/:
        """
      a specification needs State, actions and initial; write struct State: Variables if the fields' defaults are \
      the initial state, and give each constant a default
      """,
      /to expected argument type 'WritableKeyPath<.*Processes</:
        "a role names the field of the state that holds its processes: Role(\\.writer) { … }",
      /operator function '[!=]=' on '\w+' requires that|binary operator '[!=]=' cannot be applied to two '|'[!=]=' cannot be synthesized|requires that '.*' conform to 'Equatable'/:
        "to compare your own struct or enum, declare it Equatable: struct Record: Equatable { … }",
      /overlapping accesses to 's'/:
        "this closure runs while a part of s is being changed; copy the values that it needs from s into a let first",
      /contextual closure type '\((?:borrowing|inout) .*'\)? expects \d+ arguments?, but \d+ w/:
        """
      the guard and the effect take the state, then one parameter for each type after for: and for the value that \
      each: or receiving: chooses; if the guard returns an optional, the effect also takes the unwrapped value
      """,
      /cannot convert value of type '\(\)' to closure result type 'Bool'/:
        "a guard or a property must return a Bool; note that == compares, but = assigns",
      /cannot convert value of type '(?:Int|Double|Bounded<.*>)' to .* type 'Fraction'/:
        """
      weights, rates, rewards and times are fractions: declare var p: Fraction = 0.1, or write Fraction(n) or \
      Fraction(1, n)
      """,
      /: '\w+' is a 'let' constant/: readOnly,
      /'\w+' is borrowed and cannot be consumed/:
        "if a helper's closures use the state, declare its parameter as `_ s: State`, or make it a method of State",
      /requires that '.*' conform to 'Finite'|does not conform to protocol 'Finite'/:
        "parameters, keys and Subset elements need a finite type, such as Bounded<0, 9>, Bool, an Enumeration or an ID",
      /cannot be used on instance of nested type '.*State'/:
        "State cannot read the specification's constants; move this code to a method of the specification that takes "
        + "`_ s: State`",
      /has non-bitwise-copyable type/:
        "a state cannot contain arrays, strings, dictionaries or classes; use Log, Queue, ValueSet, Bag, Map or Subset",
      /cannot assign value of type 'Int' to type 'Bounded</:
        "convert the Int with Bounded(number); a number that is out of range is then reported as an error on this line",
      /closure passed to parameter of type 'KeyPath<.*' that does not accept a closure/:
        """
      each: and receiving: take a key path to a stored property of the state, such as \\.network; for a part that \
      belongs to one identity, write for: Server.self, each: { s, i in s.inbox[i] }
      """,
      /declared closure result '.*' is incompatible with contextual type 'Bool'/:
        """
      to pass a value from the guard to the effect, return an optional from the guard, and add a parameter for it to \
      the effect
      """,
      /cannot conform to 'BinaryInteger'/:
        "angle brackets take a number or a size parameter, not an expression; add a separate size parameter, as in "
        + "struct Lock<let clients: Int, let room: Int>",
      /\(Formula<State>, Formula<State>\) -> Formula<State>/:
        "until, weakUntil and release are functions: until(f, g)",
    ]
  }

  /// The advice for the compiler's diagnostics. Each piece of advice appears once, with the line of the first error
  /// that it applies to.
  static func lines(for diagnostics: String) -> [String] {
    var given: Set<String> = []
    var lines: [String] = []
    // If the compiler cannot resolve a member, it fails to infer the closures' types, and wrongly calls every state a
    // constant.
    let rules = Self.rules.filter { $0.value != readOnly || !diagnostics.contains("has no member") }
    for line in diagnostics.split(separator: "\n") {
      guard let error = line.firstMatch(of: /^(\S.*?:(\d+)):(\d+): error: (.*)$/) else { continue }
      guard let rule = rules.first(where: { error.output.4.firstMatch(of: $0.key) != nil }) else { continue }
      let name = name(in: diagnostics[line.endIndex...], line: error.output.2, column: Int(error.output.3) ?? 1)
      let advice = rule.value.replacing(field, with: name ?? "field")
      if given.insert(advice).inserted { lines.append("\(error.output.1): \(advice)") }
    }
    return lines
  }

  /// The key path that begins at a position in a source excerpt, or else the property that is declared there.
  private static func name(in excerpt: Substring, line: Substring, column: Int) -> Substring? {
    let rows = excerpt.split(separator: "\n").lazy.compactMap { $0.wholeMatch(of: /\s*(\d+) \| (.*)/)?.output }
    guard let source = rows.first(where: { $0.1 == line })?.2.utf8 else { return nil }
    return Substring(source.dropFirst(max(0, column - 1))).prefixMatch(of: /\\\w*\.([\w.]+)/)?.1
      ?? Substring(source.prefix(column)).matches(of: /(\w+) *[=:]/).last?.1
  }
}
