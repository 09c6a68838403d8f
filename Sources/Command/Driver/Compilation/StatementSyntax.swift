/// A statement of a program, as it appears in a source file. Its ranges are byte offsets.
struct StatementSyntax {
  let name: String
  /// The whole statement, from its name to the end of its last trailing closure.
  let range: Range<Int>
  /// The text between the braces of each closure.
  let closures: [Range<Int>]

  /// Whether this statement determines the types of the statements inside it.
  var isRoot: Bool { name == "Role" || name == "Steps" }

  /// How to write each of the library's statements that take closures. `Action` and `Serve` count only within a program.
  static let forms = [
    "Action": #"Action outside the Role, or Line("name") { s, me in effect } inside it"#,
    "Answer":
      #"Answer("name", \.method) { s, me, request in reply }; a service has { s, me, caller, request in reply }"#,
    "Assert": #"Assert("name") { s, me in condition }"#,
    "Await": #"Await("name") { s, me in condition }"#,
    "Branch": "Branch { statements }",
    "Call": #"Call("name", to: \.method, at:, attempts:, accepting:, reconnects:, into: \.local) { s, me in request } "#
      + "reply: { s, me, reply in … } timeout: { s, me in … }, omitting any parts that you do not need; "
      + "a service has no at:, reconnects: or into:",
    "CallAll":
      #"CallAll("name", to: \.method, among:, until:, deduplicates:, attempts:, accepting:, reconnects:, into: \.answers) "#
      + "{ s, me in request } reply: { s, me, target, reply in … } timeout: { s, me in … }, "
      + "omitting any parts that you do not need",
    "Either": "Either { statements } or: { statements }, or Either { Branch { statements }; Branch { statements } }",
    "ForEach": #"ForEach("name", \.collection, as: \.cursor) { statements }, with a local variable of type Cursor"#,
    "Handle":
      #"Handle("name", \.method) { s, me, request in reply }, or Handle("name", \.method, into: \.local, concurrency:) "#
      + "{ statements }, in the role of the method's targets",
    "If":
      #"If({ me in condition }) { statements } else: { statements }, or If("name", { s, me in condition }) { statements }"#,
    "Line": #"Line("name") { s, me in effect }, or Line("name") { s, me in condition } then: { s, me in effect }; "#
      + #"with for: Key.self or each: \.collection, the closures have a third parameter"#,
    "Loop": "Loop { statements }",
    "OnCrash": "OnCrash { s, me in effect }",
    "Procedure": #"Procedure("name") { statements }"#,
    "Receive": #"Receive("name", from: \.network) { s, me, message in effect }"#,
    "Reply": #"Reply(to: \.method) { s, me in reply }"#,
    "Role": #"Role(\.field, crashes:, durable: [\.local], fairness:, daemon:) { statements }, "#
      + "omitting any parts that you do not need; the field must have the type Processes",
    "Routine": #"Routine("name") { statements }"#,
    "Serve": "Serve outside the Role, or Handle or Answer inside it",
    "Steps": #"Steps("name", of: \State.field) { statements }"#,
    "Watch": #"Watch("name", \.store, into: \.cache) { s, me, event in … } listed: { s, me, oldCache in … }, "#
      + "with a WatchedStore and a local variable of that store's Cache type",
    "While": #"While({ me in condition }) { statements }, or While("name", { s, me in condition }) { statements }"#,
  ]

  /// The statements of each source, outer ones first. Names that a source declares itself are not treated as library
  /// statements.
  static func all(in sources: [String]) -> [[StatementSyntax]] {
    let files = sources.map(Tokens.init)
    let names = Set(forms.keys).subtracting(files.flatMap(\.declaredNames))
    return files.map { file in
      let found = file.texts.indices.filter { names.contains(file.texts[$0]) }.compactMap(file.statement)
      let programs = found.filter(\.isRoot).map(\.range)
      return found.filter { !["Action", "Serve"].contains($0.name) || programs.contains(where: $0.range.overlaps) }
    }
  }

  private struct Tokens {
    var texts: [String] = []
    var ends: [Int] = []
    var closers: [Int: Int] = [:]
    var declaredNames: [String] = []

    init(_ source: String) {
      var scanner = SourceScanner(source)
      var openers: [Int] = []
      while let token = scanner.next() {
        let text =
          switch token {
          case .word(let range): scanner.text(range)
          case .sign(let sign): String(UnicodeScalar(sign))
          }
        if text == "(" || text == "{" { openers.append(texts.count) }
        if text == ")" || text == "}", let opener = openers.popLast() { closers[opener] = texts.count }
        if ["struct", "enum", "class", "typealias", "func", "case"].contains(texts.last) { declaredNames.append(text) }
        texts.append(text)
        ends.append(scanner.offset)
      }
    }

    func statement(at first: Int) -> StatementSyntax? {
      // After any of these tokens, the name is a member, a type or a value, and not a statement.
      guard ![".", "=", ">", ","].contains(texts[..<first].last), var last = closers[first + 1] else { return nil }
      if let closer = closers[last + 1], texts[closer] == "}" { last = closer }
      while let closer = closers[last + 3], texts[last + 2] == ":", texts[closer] == "}" { last = closer }
      let closures = (first..<last).compactMap { index in
        texts[index] == "{" ? closers[index].map { ends[index]..<ends[$0] - 1 } : nil
      }
      return StatementSyntax(
        name: texts[first], range: ends[first] - texts[first].utf8.count..<ends[last], closures: closures)
    }
  }
}
