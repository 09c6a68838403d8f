/// A call of one of the language's constructs, such as `Action` or `Role`, as it appears in a source file.
struct CallSyntax {
  struct Argument {
    /// What an argument is, as far as its spelling tells.
    enum Form: Equatable {
      case string, keyPath, type
      /// A member of the expected type, such as `.weak`.
      case member
      case range
      /// A call or a member of a named type, such as `Lock()` or `Message.request`.
      case ofType(isCall: Bool)
      /// The count is nil for a closure that uses `$0`.
      case closure(parameters: Int?)
      case other
    }

    /// Nil if the argument has no label.
    var label: String?
    let form: Form
    /// Whether this is the closure after the parentheses, which needs no label.
    var isFirstTrailing: Bool = false
    /// Whether to take the spelling literally, and so rule out that a name stands for a function, or `.max` for a number.
    var isLiteral: Bool = false
    let words: ArraySlice<SourceWord>

    var isClosure: Bool { if case .closure = form { true } else { false } }
    /// The index in `SourceTokens`.
    var token: Int { words[words.startIndex].token }
  }

  let name: String
  private(set) var arguments: [Argument] = []
  /// The indices in `SourceTokens`, from the name to the end of the last closure.
  let tokens: ClosedRange<Int>

  /// The calls with these names, outer ones first. A name that the sources declare themselves is left out.
  static func all(named names: Set<String>, in sources: [String]) -> [[CallSyntax]] {
    let files: [[SourceWord]] = sources.map { SourceWord.all(in: $0, SourceTokens($0)) }
    let keywords: Set<String> = ["struct", "enum", "class", "typealias", "func", "extension", "protocol", "let", "var"]
    let declared = files.flatMap { zip($0, $0.dropFirst()).filter { keywords.contains($0.0.text) }.map(\.1.text) }
    let wanted = names.subtracting(declared)
    return files.map { words in
      words.indices.compactMap { index in
        // After any of these, the name is a member, a case or a type.
        let isQualified =
          index > 0 && [".", ">", ":", "case"].contains(words[index - 1].text) && !words[index].startsLine
        return wanted.contains(words[index].text) && !isQualified ? CallSyntax(words[index...]) : nil
      }
    }
  }

  private init?(_ words: ArraySlice<SourceWord>) {
    var rest = words.dropFirst()
    guard let opening = rest.first, opening.span > 0, opening.text != "[", !opening.startsLine else { return nil }

    if opening.text == "(" {
      arguments = rest.group.dropFirst().dropLast().items.compactMap(Self.argument)
      rest = rest.afterGroup
    }

    var isFirst = true
    while case let labelLength = Self.startsWithLabel(rest) && !isFirst ? 2 : 0,
      case let closure = rest.dropFirst(labelLength).group, let brace = closure.first, brace.text == "{",
      brace.span > 0, isFirst || labelLength > 0 || !brace.startsLine,
      var argument = Self.argument(rest[..<closure.endIndex])
    {
      argument.isFirstTrailing = isFirst
      arguments.append(argument)
      rest = rest[closure.endIndex...]
      isFirst = false
    }

    name = words[words.startIndex].text
    tokens = words[words.startIndex].token...words[rest.startIndex - 1].token
    arguments.removeAll { $0.label == "file" || $0.label == "line" }
  }

  private static func startsWithLabel(_ words: ArraySlice<SourceWord>) -> Bool {
    guard let first = words.first, first.isName, first.text != "default" else { return false }
    return words.dropFirst().first?.text == ":"
  }

  private static func argument(_ words: ArraySlice<SourceWord>) -> Argument? {
    let hasLabel = startsWithLabel(words)
    let value = words.dropFirst(hasLabel ? 2 : 0)
    guard let first = value.first else { return nil }

    let form: Argument.Form =
      switch first.text {
      case SourceWord.string where value.count == 1: .string
      case "\\": .keyPath
      case ".": .member
      case "{" where value.afterGroup.isEmpty: .closure(parameters: parameterCount(of: value.dropFirst().dropLast()))
      case _ where value.suffix(2).map(\.text) == [".", "self"]: .type
      case _ where value.outline.map(\.text).contains([".", "."]): .range
      case "Self", "String": .other
      default: first.text.first?.isUppercase == true ? .ofType(isCall: value.dropFirst().first?.text == "(") : .other
      }
    let label = words[words.startIndex].text
    return Argument(label: hasLabel && label != "_" ? label : nil, form: form, words: value)
  }

  private static func parameterCount(of closure: ArraySlice<SourceWord>) -> Int? {
    func endsList(_ rest: ArraySlice<SourceWord>) -> Bool {
      ["in", "throws"].contains(rest.first?.text) || rest.prefix(2).map(\.text) == ["-", ">"]
    }
    // A closure with an attribute or a list of captures is left to the compiler.
    if ["@", "["].contains(closure.first?.text) { return nil }
    if closure.first?.text == "(", endsList(closure.afterGroup) {
      return closure.group.dropFirst().dropLast().items.count
    }

    var rest = closure
    var count = 0
    while rest.popFirst()?.isName == true {
      count += 1
      if endsList(rest) { return count }
      guard rest.popFirst()?.text == "," else { break }
    }
    return usesOwnArguments(closure) ? nil : 0
  }

  /// A brace may open a block or another closure, so `$0` inside it only counts in a block of a statement.
  private static func usesOwnArguments(_ closure: ArraySlice<SourceWord>) -> Bool {
    let hasBlocks = closure.contains { ["if", "guard", "for", "while", "switch", "do"].contains($0.text) }
    var rest = closure
    while let word = rest.first, word.text != "$" {
      rest = word.text == "{" && !hasBlocks ? rest.afterGroup : rest.dropFirst()
    }
    return !rest.isEmpty
  }
}
