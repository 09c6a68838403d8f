/// A version of a source in which the compiler checks each statement of a program, and each effect, by itself.
///
/// A role is a single expression. If it contains a mistake, the compiler tries all combinations of the overloads in the
/// role, and often blames the wrong line. But the compiler only checks a local function after it has settled the
/// surrounding types. So each statement is wrapped in a local function, without changing line numbers. This version is
/// only type-checked, and never built.
///
/// The effect of an action is wrapped for the same reason: after a mistake in it, the compiler tends to report only
/// that the state is a constant.
struct IsolatedStatements {
  private static let opening = "distcheckIsolate { distcheckSlot in func distcheckCheck() { distcheckSlot.statement = "
  private static let closing = " } /*distcheck*/ }"
  private static let effectOpening: String = " func distcheckEffect() {"
  private static let effectClosing: String = " /*distcheck effect*/ }"
  /// The error message for a statement outside any program, where the compiler cannot infer the statement's types.
  private static let strayMessage = "this statement is not part of a program"
  private static let vagueMessage =
    "the arguments do not match this statement's parameters; check its key paths and closures"

  static let support = """
    import DistCheck
    final class DistCheckSlot<Value> { var statement: Value { get { fatalError() } set {} } }
    func distcheckIsolate<State, Identity, Locals>(
      _ body: (DistCheckSlot<Statement<State, Identity, Locals>>) -> Void
    ) -> Statement<State, Identity, Locals> { fatalError() }

    """

  let text: String
  private let statements: [StatementSyntax]
  /// For each line and column of `text`, the offset in the original source, and whether the byte belongs to an opening
  /// wrapper.
  private var origins: [[(offset: Int, isWrapper: Bool)]] = [[]]

  init(_ source: String, statements: [StatementSyntax]) {
    let wrapped = statements.filter { !$0.isRoot }
    let starts = Set(wrapped.map(\.range.lowerBound))
    let ends = Set(wrapped.map(\.range.upperBound))
    let effects = SourceTokens(source).effects
    let effectStarts = Set(effects.map(\.lowerBound))
    let effectEnds = Set(effects.map(\.upperBound))

    var bytes: [UInt8] = []
    for (offset, byte) in (source + "\n").utf8.enumerated() {
      var wrapper = ends.contains(offset) ? Self.closing : ""
      if effectEnds.contains(offset) { wrapper += Self.effectClosing }
      if effectStarts.contains(offset) { wrapper += Self.effectOpening }
      if starts.contains(offset) { wrapper += Self.opening }

      bytes += wrapper.utf8 + [byte]
      origins[origins.count - 1] += wrapper.utf8.map { _ in (offset, starts.contains(offset)) } + [(offset, false)]
      if byte == UInt8(ascii: "\n") { origins.append([]) }
    }
    self.text = String(decoding: bytes, as: UTF8.self)
    self.statements = statements
  }

  /// The compiler's errors in this file, mapped back to the text and the columns of the original source.
  ///
  /// They are sorted by position, since the compiler's order differs from run to run.
  func errors(in output: String, path: String) -> String {
    var errors: [(key: (Int, Int, Int, String), text: String, isStray: Bool)] = []
    var hasCause = false
    for block in output.replacing("\r\n", with: "\n").split(separator: /\n(?=\S.*?:\d+:\d+: (?:error|warning):)/)
    where block.hasPrefix(path + ":") {
      guard let head = block.dropFirst(path.count).prefixMatch(of: /:(\d+):(\d+): error: (.*)/), let row = Int(head.1),
        let origin = origin(row, Int(head.2) ?? 1)
      else { continue }

      let isVague = head.3.contains(/^failed to produce diagnostic|^type of expression is ambiguous/)
      var message = String(head.3)
      if origin.isWrapper { message = isVague ? Self.vagueMessage : Self.strayMessage }
      let isStray = origin.isWrapper && !isVague
      hasCause = hasCause || !isStray && !Diagnostics.isConsequence(message[...])

      let location = "\(path):\(row):\(origin.column)"
      let excerpt = restored(block[head.range.upperBound...].replacing(head.3, with: message))
      let note = isStray ? nil : form(for: message, at: origin.offset).map { "\(location): note: write \($0)\n" }

      // In a guard, `=` is more often a typo for `==` than an assignment.
      let rank = message.hasPrefix("cannot assign to") ? 1 : 0
      errors.append(
        ((row, rank, origin.column, message), "\(location): error: \(message)\n\(excerpt)\(note ?? "")\n", isStray))
    }
    // A statement also seems to be out of place if the program around it has an error.
    return errors.filter { !(hasCause && $0.isStray) }.sorted { $0.key < $1.key }.map(\.text).joined()
  }

  private func origin(_ row: Int, _ column: Int) -> (offset: Int, column: Int, isWrapper: Bool)? {
    guard origins.indices.contains(row - 1), let byte = origins[row - 1].prefix(column).last else { return nil }
    return (byte.offset, byte.offset - origins[row - 1][0].offset + 1, byte.isWrapper)
  }

  /// The correct syntax of the innermost statement at an offset. Nil unless the error is about that statement's
  /// arguments, as opposed to code inside them.
  private func form(for message: String, at offset: Int) -> String? {
    guard let statement = statements.last(where: { $0.range.contains(offset) }),
      message.contains(/^contextual (?:closure type '.*\b(?:Me|Statement)<|type for closure argument list)/)
        || !statement.closures.contains(where: { $0.contains(offset) })
    else { return nil }
    return StatementSyntax.forms[statement.name]
  }

  /// The lines that the compiler quotes below an error, without the wrappers, and without notes on the library's declarations.
  private func restored(_ excerpt: Substring) -> String {
    var row = 0
    var text = ""
    for line in excerpt.split(separator: "\n") {
      guard let (_, margin, number, indent, rest) = line.wholeMatch(of: /( *(\d*) [|:] ?)( *)((?s).*)/)?.output else {
        break
      }
      row = Int(number) ?? row
      if number.isEmpty, let mark = origin(row, indent.count + 1) {
        if !mark.isWrapper || !rest.contains("- note:") {
          text += "\(margin)\(indent.prefix(mark.column - 1))\(rest)\n"
        }
      } else {
        let wrappers = [Self.opening, Self.closing, Self.effectOpening, Self.effectClosing]
        text += wrappers.reduce(String(line)) { $0.replacing($1, with: "") } + "\n"
      }
    }
    return text
  }
}
