/// Rewrites a source for flat collections, and keeps every line where it is.
///
/// The names `Array`, `Set` and `Dictionary` need no change, because the generated source shadows them. A wrong guess
/// either leaves a Swift collection, which still works, or causes a compile error.
struct FlatRewriter {
  private static let declarationKeywords: Set<String> = [
    "case", "enum", "extension", "func", "import", "init", "let", "protocol", "struct", "subscript", "typealias", "var",
  ]
  /// The library asks for Swift's own arrays of these.
  private static let listedTypes: Set<String> = ["Action", "Assume", "Formula", "Model", "Property"]
  /// The methods that take a function of one element. A generic specification would build a key path on every call.
  private static let methodsOnElements: Set<String> = [
    "allSatisfy", "compactMap", "compactMapValues", "contains", "count", "filter", "first", "firstIndex", "flatMap",
    "last", "lastIndex", "map", "mapValues", "removeAll",
  ]

  private let bytes: [UInt8]
  private let code: SourceTokens
  private let names: DeclaredNames
  private let types: DeclaredTypes
  /// Maps each opening square bracket to the closing one.
  private var closers: [Int: Int] = [:]
  /// The text before, in place of and after each token that changes.
  private var edits: [Int: (before: String, own: String?, after: String)] = [:]

  init(_ source: String, _ code: SourceTokens, _ names: DeclaredNames, _ types: DeclaredTypes) {
    bytes = Array(source.utf8)
    self.code = code
    self.names = names
    self.types = types
    var openers: [Int] = []
    for index in code.tokens.indices {
      if code[index] == "[" { openers.append(index) }
      if code[index] == "]", let opener = openers.popLast() { closers[opener] = index }
    }
  }

  /// The source with only its key paths changed, which also helps a build with Swift's own collections.
  consuming func withClosuresForKeyPaths() -> String {
    for index in code.occurrences(of: "\\", ".") { rewriteKeyPath(at: index) }
    return text
  }

  consuming func flat() -> String {
    for index in code.tokens.indices {
      if code[index] == "[" { rewriteBrackets(at: index) }
      if code[index] == "allCases" { rewriteCases(at: index) }
      // Other modifiers may come between the two keywords.
      if code[index] == "static",
        let keyword = (index..<code.tokens.count).first(where: { Self.declarationKeywords.contains(code[$0]) }),
        ["let", "var"].contains(code[keyword])
      {
        protectConstants(after: keyword)
      }
    }
    for declaration in code.extensions { rewriteOwnType(in: declaration) }
    for index in code.outerIndices(from: 0, to: code.tokens.count) where ["let", "var"].contains(code[index]) {
      // The size of a specification is declared with `let` too.
      if !["<", ","].contains(code[index - 1]) { protectConstants(after: index) }
    }
    return withClosuresForKeyPaths()
  }

  private var text: String {
    var text: [UInt8] = []
    var copied = 0
    for (index, edit) in edits.sorted(by: { $0.key < $1.key }) {
      let token = code.tokens[index]
      text += bytes[copied..<token.offset]
      text += "\(edit.before)\(edit.own ?? token.text)\(edit.after)".utf8
      copied = token.offset + token.text.utf8.count
    }
    return String(decoding: text + bytes[copied...], as: UTF8.self)
  }

  private mutating func edit(_ index: Int, before: String = "", own: String? = nil, after: String = "") {
    let old = edits[index] ?? ("", nil, "")
    edits[index] = (old.before + before, own ?? old.own, after + old.after)
  }

  /// The tokens directly between a pair of square brackets.
  private func items(from opener: Int, to closer: Int) -> [Int] {
    func next(after index: Int) -> Int { max(index, closers[index] ?? code.partners[index] ?? index) + 1 }
    return Array(sequence(first: opener + 1, next: next).prefix { $0 < closer })
  }

  /// Strings and comments are not tokens.
  private func hasString(from first: Int, to last: Int) -> Bool {
    bytes[code.tokens[first].offset..<code.tokens[last].offset].contains(UInt8(ascii: "\""))
  }

  // MARK: Types and literals

  private mutating func rewriteBrackets(at opener: Int) {
    guard let closer = closers[opener] else { return }
    if endOfType(at: opener) != nil, !hasString(from: opener, to: closer) {
      if Self.listedTypes.contains(code[opener + 1]) && !names.types.contains(code[opener + 1]) { return }
      let colon = items(from: opener, to: closer).first { code[$0] == ":" }
      edit(opener, own: colon == nil ? "Array<" : "Dictionary<")
      edit(closer, own: ">")
      if let colon { edit(colon, own: ",") }
    } else if code[opener - 1] == "=", ["let", "var", ","].contains(code[opener - 3]), code.isWord(opener - 2),
      ![".", "as"].contains(code[closer + 1]), !hasString(from: opener - 1, to: opener)
    {
      giveType(toLiteral: opener, closer)
    }
  }

  /// The compiler declares `allCases` with Swift's own array. `map` gives whichever array an assignment needs.
  private mutating func rewriteCases(at member: Int) {
    guard !names.values.contains("allCases"), code[member - 1] == ".", code[member - 3] == "=",
      ![".", "["].contains(code[member + 1])
    else { return }
    edit(member, after: ".map({ $0 })")
  }

  /// In an extension of `Set`, that name needs no generic arguments. An alias does not have this privilege.
  private mutating func rewriteOwnType(in declaration: Range<Int>) {
    let name = code[declaration.lowerBound + 1]
    guard ["Array", "Dictionary", "Set"].contains(name) else { return }
    for index in declaration.dropFirst(2)
    where code[index] == name && code[index - 1] != "." && !["<", "(", "."].contains(code[index + 1]) {
      edit(index, own: "Self")
    }
  }

  /// Without a context, a literal would have Swift's own type.
  private mutating func giveType(toLiteral opener: Int, _ closer: Int) {
    let items = items(from: opener, to: closer)
    let conditions = items.count {
      code[$0] == "?" && bytes[code.tokens[$0].offset - 1] <= UInt8(ascii: " ") && code[$0 + 1] != "?"
    }
    let isDictionary = items.count { code[$0] == ":" } > conditions
    edit(opener, before: "(")
    edit(closer, after: isDictionary ? " as Dictionary)" : " as Array)")

    for item in items where ["[", ",", ":"].contains(code[item - 1]) {
      guard let end = closers[item], [",", "]"].contains(code[end + 1]),
        end > item + 1 && code[item + 1] != ":" || hasString(from: item, to: end)
      else { continue }
      giveType(toLiteral: item, end)
    }
  }

  /// The index after the type that begins at a token, or nil if none does.
  private func endOfType(at start: Int) -> Int? {
    var end: Int?
    switch code[start] {
    case "[":
      end = endOfType(at: start + 1).flatMap { code[$0] == ":" ? endOfType(at: $0 + 1) : $0 }
      end = end.flatMap { code[$0] == "]" ? $0 + 1 : nil }
    case "(":
      end = endOfList(at: start + 1, closedBy: ")") {
        endOfType(at: code.isWord($0) && code[$0 + 1] == ":" ? $0 + 2 : $0)
      }
    default: end = endOfName(at: start)
    }
    while let index = end, code[index] == "?" { end = index + 1 }
    return end
  }

  private func endOfName(at start: Int) -> Int? {
    let name = code[start]
    guard name.first?.isUppercase == true, names.types.contains(name) || !names.values.contains(name) else {
      return nil
    }
    guard code[start + 1] == "<" else { return code[start + 1] == "." ? endOfName(at: start + 2) : start + 1 }
    // A generic argument can also be a size.
    let end = endOfList(at: start + 2, closedBy: ">") { endOfType(at: $0) ?? (code.isWord($0) ? $0 + 1 : nil) }
    return end.flatMap { code[$0] == "." ? endOfName(at: $0 + 1) : $0 }
  }

  private func endOfList(at start: Int, closedBy closer: String, endOfItem: (Int) -> Int?) -> Int? {
    var end = endOfItem(start)
    while let index = end, code[index] == "," { end = endOfItem(index + 1) }
    return end.flatMap { code[$0] == closer ? $0 + 1 : nil }
  }

  // MARK: Constants

  /// Puts `FlatConstant` before each initial value in a global or static declaration.
  private mutating func protectConstants(after keyword: Int) {
    var index = keyword + 1
    var isInValue = false
    while index < code.tokens.count, code[index] != "}",
      !Self.declarationKeywords.contains(code[index]) || code[index - 1] == "."
    {
      if code[index] == "=" && !isInValue {
        isInValue = true
        // A number stays as it is, so that the optimiser can fold it.
        if !(isLoneNumber(at: index + 1) && declaresNumber(before: index)) {
          edit(index, after: " FlatConstant() <~~ ")
        }
      } else if code[index] == "," && (code[index + 1] == "(" || ["=", ":"].contains(code[index + 2])) {
        isInValue = false
      }
      index = max(index, closers[index] ?? code.partners[index] ?? index) + 1
    }
  }

  /// Another type can turn an integer literal into a collection.
  private func declaresNumber(before equals: Int) -> Bool {
    ["let", "var", ","].contains(code[equals - 2])
      || code[equals - 2] == ":" && code[equals - 1].wholeMatch(of: /U?Int\d*|Double/) != nil
  }

  private func isLoneNumber(at index: Int) -> Bool {
    code[index].first?.isNumber == true && code[index + 1] != "as"
      && (code.isWord(index + 1) || ["", ",", ";", "}"].contains(code[index + 1]))
  }

  // MARK: Key paths

  private mutating func rewriteKeyPath(at backslash: Int) {
    let end = (backslash + 1..<code.tokens.count).first { !code.isWord($0) && ![".", "?"].contains(code[$0]) } ?? 0
    guard [",", ")"].contains(code[end]), !hasString(from: backslash, to: end) else { return }

    let label = code[backslash - 1] == ":" ? code[backslash - 2] : nil
    let opener = backslash - (label == nil ? 1 : 3)
    if label == "each" {
      // A key path to one of the library's containers selects another initialiser than a closure.
      let isToCollection =
        types.isSwiftCollection(code[end - 1])
        || ["indices", "keys", "values"].contains(code[end - 1]) && types.isSwiftCollection(code[end - 3])
      guard isToCollection, let count = parametersOfAction(before: backslash - 2) else { return }
      edit(backslash, own: "{ s\(String(repeating: ", _", count: count)) in s")
    } else if label == nil || label == "where", code[opener] == "(", Self.methodsOnElements.contains(code[opener - 1]),
      !names.functions.contains(code[opener - 1])
    {
      edit(backslash, own: "{ $0")
    } else {
      return
    }
    edit(end, before: " }")
  }

  /// The number of parameters that an `Action` declares before a label. Nil if the label belongs to another call.
  private func parametersOfAction(before label: Int) -> Int? {
    guard let opener = (0..<label).last(where: { code[$0] == "(" && code.partners[$0] ?? 0 > label }),
      code[opener - 1] == "Action"
    else { return nil }

    // Each parameter follows a comma, because the name comes first. Generic arguments have commas too.
    var depth = 0
    return items(from: opener, to: label - 1).count { index in
      if code[index] == "<" && code[index - 1].first?.isUppercase == true { depth += 1 }
      if code[index] == ">" && depth > 0 { depth -= 1 }
      return code[index] == "," && depth == 0
    }
  }
}
