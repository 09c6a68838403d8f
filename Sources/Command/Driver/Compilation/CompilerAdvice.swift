/// Advice for compiler errors that are hard to understand without knowing the library.
enum CompilerAdvice {
  private static let readOnly = "guards and properties only read; what changes the state stands behind then:"

  /// A placeholder for the name of the field that the error is about.
  private static let field: String = "FIELD"

  /// Maps patterns in compiler messages to advice. The property is computed, because regular expressions are not
  /// Sendable.
  private static var rules: KeyValuePairs<Regex<Substring>, String> {
    [
      /missing argument for parameter 'then' in call|this guard has no effect behind it/:
        "an action has a guard and an effect: Action(…) { s in … } then: { s in … }",
      /value of type '\w*KeyPath<.*, Store<.*' to expected argument type '.*WatchedStore</:
        "a Watch needs a store that keeps its changes: WatchedStore<Key, keys, Value, capacity, history>",
      /value of type '\w*KeyPath<.*, (?:Watched)?Store<.*' to expected argument type '.*(?:Service|Method)</:
        "a program calls the method api of a store: write to: \\.\(field).api",
      /generic type '(?:Method|Service)' specialized with too few/:
        "\(field) needs a capacity: Method<Target, capacity, Request, Reply>, or Service<Caller, capacity, Request, Reply>",
      /generic type '(?:Watched)?Store' specialized with too few/:
        "\(field) needs its sizes: Store<Key, keys, Value, capacity>, or WatchedStore<Key, keys, Value, capacity, history>",
      /generic type '(?:Network|Log|Queue|Bag|ValueSet)' specialized with too few/:
        "\(field) needs a capacity before the type of its elements: <4, Element>",
      /pack expansion requires that ''/:
        "the parameters of the closures have no types: name them after the action, for: Client.self",
      /contextual closure type '\(Me<.*-> Bool' expects 1 argument/:
        "a condition without a name sees only the locals, { me in … }; to read the shared state is a step, and needs a "
        + "name: If(\"check\", { s, me in … })",
      /contextual closure type '\(.*\bMe<.*' expects \d+ arguments?, but/:
        "a closure of a program has the state and the process, { s, me in … }, and then what the line chooses or receives",
      /cannot find '(?:s|me)' in scope/:
        "s and me exist only in the closures of statements: put the code into Line(\"…\") { s, me in … }, and branch with "
        + "If({ me in … }) { … }",
      /this statement is not part of a program/:
        "a statement stands in a Role, outside the closures of lines; a function of several statements returns "
        + "Steps(\"name\", of: \\State.field) { … } as Steps, or Procedure(\"name\") { … } as a Statement",
      /to expected argument type 'Statement</:
        "a program consists of statements: put code into Line(\"…\") { s, me in … }, and Action and Serve beside the Role",
      /cannot convert value of type 'Cursor<|value of type 'Cursor<.*' has no member|assign value of type 'Cursor</:
        "the current element of a ForEach is the value of its cursor: me.peer.value",
      /consecutive statements on a line/:
        "if a further closure begins here, its label needs a colon: } else: {, } then: {",
      /control flow statement cannot be used with result builder 'ProgramBuilder/:
        "a program loops with While({ me in … }) { … } or Loop { … }, and leaves a loop with Break() or Continue()",
      /explicit 'return' statement in the body of result builder 'ProgramBuilder/:
        "the statements of a program are Return(), Break() and Continue()",
      /has no dynamic member '\w+' using key path/:
        "me has id and the fields of the locals; the shared state is s, and methods are those of me.locals",
      /through dynamic lookup property: subscript is get-only/:
        "only its own program changes the locals of a process, through me; what others change goes into the state",
      /does not conform to protocol 'Variables'/:
        "write struct Locals: Variables, and give each field a default",
      /does not conform to protocol 'Specification'/:
        "a specification has State, actions and initial; write struct State: Variables if the defaults of the fields are the "
        + "initial state, and give each constant a default",
      /to expected argument type 'WritableKeyPath<.*Processes</:
        "a role names the field of the state that holds its processes: Role(\\.writer) { … }",
      /operator function '[!=]=' on '\w+' requires that|binary operator '[!=]=' cannot be applied to two '|'[!=]=' cannot be synthesized|requires that '.*' conform to 'Equatable'/:
        "to compare your own struct or enum, declare it Equatable: struct Record: Equatable { … }",
      /overlapping accesses to 's'/:
        "this closure runs while a part of s is being changed; save what it needs of s in a let before it",
      /contextual closure type '\((?:borrowing|inout) .*'\)? expects \d+ arguments?, but \d+ w/:
        "guard and effect have the state, then a parameter for each type after for: and for what each: or receiving: "
        + "chooses; the effect has one more for what the guard finds, if that returns an optional",
      /cannot convert value of type '\(\)' to closure result type 'Bool'/:
        "guards and properties say what is true: == compares, = assigns",
      /cannot convert value of type '(?:Int|Double|Bounded<.*>)' to .* type 'Fraction'/:
        "weights, rates, rewards and times are fractions: declare var p: Fraction = 0.1, or write Fraction(n) or Fraction(1, n)",
      /: '\w+' is a 'let' constant/: readOnly,
      /'\w+' is borrowed and cannot be consumed/:
        "a helper whose closures use the state takes it as `_ s: State`, or is a method of State",
      /requires that '.*' conform to 'Finite'|does not conform to protocol 'Finite'/:
        "parameters, keys and elements of a Subset are finite: Bounded<0, 9>, Bool, an Enumeration, an ID",
      /cannot be used on instance of nested type '.*State'/:
        "constants of the specification are out of reach in State; make it a method of the specification that takes "
        + "`_ s: State`",
      /has non-bitwise-copyable type/:
        "a state has no arrays, strings, dictionaries or classes: take Log, Queue, ValueSet, Bag, Map or Subset",
      /cannot assign value of type 'Int' to type 'Bounded</:
        "say that it is one, Bounded(number); where the number is out of range, that is an error of this line",
      /closure passed to parameter of type 'KeyPath<.*' that does not accept a closure/:
        "each: and receiving: name a stored property of the state, \\.network; for a part that belongs to one identity "
        + "there is for: Server.self, each: { s, i in s.inbox[i] }",
      /declared closure result '.*' is incompatible with contextual type 'Bool'/:
        "a guard that finds something out returns an optional, and the effect has a parameter for what it finds",
      /cannot conform to 'BinaryInteger'/:
        "what stands in angle brackets is a number or the name of a size; a sum is a size of its own, "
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
