/// What the declarations in some sources store, as far as their text shows.
///
/// Names are not resolved by scope, and types are not inferred. An answer is therefore only "yes" if it holds for every
/// declaration with the name.
struct DeclaredTypes {
  private typealias Words = ArraySlice<SourceWord>

  /// The text from which the type of a value can be read.
  private enum Typing {
    case annotation(Words)
    case initializer(Words)
  }

  /// A struct, an enum, a class or a type alias.
  private struct Declaration {
    var name: String
    var protocols: [String]
    /// The index of the declaration that contains this one.
    var owner: Int?
    var isReference: Bool = false
    /// The stored properties, the payloads of the cases, or the aliased type.
    var parts: [Typing] = []
  }

  private var declarations: [Declaration] = []
  private var extensions: [Declaration] = []
  private var variables: [String: [Typing]] = [:]
  /// The names that the default of a field can refer to: enum cases, and static or global constants and functions.
  private var constants: [String: [Typing]] = [:]

  private static let keywords: Set<String> = [
    "{", "}", "actor", "case", "class", "enum", "extension", "func", "let", "struct", "typealias", "var",
  ]
  private static let protocolsOfParts: Set<String> = ["Variables", "NetworkMessage", "Volatile"]
  private static let swiftTypes: Set<String> = [
    "Array", "ArraySlice", "Character", "ContiguousArray", "Data", "Dictionary", "Set", "String", "Substring",
    "StandIns",
  ]
  /// The library's types that take the type of their contents from the last argument of their initialiser.
  private static let wrappers: Set<String> = ["Disk", "Ghost", "InlineArray", "Map", "Optional", "PerRequest", "Table"]
  private static let arrayMethods: Set<String> = ["compactMap", "map", "sorted"]

  init(in sources: [String], _ codes: [SourceTokens]? = nil) {
    for (source, code) in zip(sources, codes ?? sources.map(SourceTokens.init)) {
      read(SourceWord.all(in: source, code)[...])
    }
  }

  // MARK: Questions

  /// Whether a state, a message or a similar type holds a Swift collection.
  var storesCollections: Bool {
    hasCollectionInState || hasCollection { !Self.protocolsOfParts.isDisjoint(with: $0.protocols) }
  }

  var hasCollectionInState: Bool { declarations.contains { $0.name == "State" && holdsCollection($0, within: []) } }

  /// Whether all variables with this name are an array, a set or a dictionary.
  func isSwiftCollection(_ name: String) -> Bool {
    variables[name]?.allSatisfy { typing in
      let words: Words =
        switch typing {
        case .annotation(let words): words.dropFirst()
        case .initializer(let words): words
        }
      if words.first?.text == "[" { return words.dropFirst(2).first?.text != "of" }
      return ["Array", "Dictionary", "Set"].contains(words.first?.text)
    } ?? false
  }

  func declares(_ name: String) -> Bool { declarations.contains { $0.name == name } }

  private func hasCollection(inType isWanted: (Declaration) -> Bool) -> Bool {
    declarations.contains { isWanted($0) && holdsCollection($0, within: []) }
      || extensions.contains { isWanted($0) && holdsCollection(named: $0.name, within: []) }
  }

  // In these methods, `path` has the names that are being examined, so that a recursive declaration ends the search.

  private func holdsCollection(_ type: Declaration, within path: Set<String>) -> Bool {
    type.isReference || type.parts.contains { holdsCollection($0, within: path) }
  }

  private func holdsCollection(_ typing: Typing, within path: Set<String>) -> Bool {
    switch typing {
    case .annotation(let words): holdsCollection(type: words, within: path)
    case .initializer(let words): holdsCollection(value: words, within: path)
    }
  }

  private func holdsCollection(named name: String, within path: Set<String>) -> Bool {
    let named = declarations.filter { $0.name == name }
    return !path.contains(name) && !named.isEmpty
      && named.allSatisfy { holdsCollection($0, within: path.union([name])) }
  }

  /// - Parameter type: A type, or a list of types.
  private func holdsCollection(type: Words, within path: Set<String>) -> Bool {
    var rest = type
    while let first = rest.first {
      // `[3 of Bool]` is an `InlineArray`.
      if first.text == "[", rest.dropFirst(2).first?.text != "of" { return true }
      guard let (name, arguments, after) = rest.path else {
        rest = rest.dropFirst()
        continue
      }

      // A qualified name such as `Node.Set` is not one of Swift's types, and an `ID` stores nothing of its kind.
      let isSwifts = Self.swiftTypes.contains(name) && [name, "Swift"].contains(first.text) && !declares(name)
      if isSwifts || holdsCollection(named: name, within: path) { return true }
      if name != "ID", holdsCollection(type: arguments, within: path) { return true }
      rest = after
    }
    return false
  }

  private func holdsCollection(value: Words, within path: Set<String>) -> Bool {
    guard let first = value.first else { return false }
    let outline = value.outline
    let lastName = outline.lastIndex { !["(", "{"].contains($0.text) } ?? 0
    if lastName > 0, outline[lastName - 1].text == ".", Self.arrayMethods.contains(outline[lastName].text) {
      return lastName < outline.count - 1
    }

    switch first.text {
    case SourceWord.string: return value.count == 1
    case "[": return value.afterGroup.afterCall.isEmpty && holdsCollection(type: value.group, within: path)
    case "(": return value.afterGroup.isEmpty && holdsCollection(lastOf: value, within: path)
    default: break
    }

    guard let (name, arguments, rest) = value.path, rest.afterCall.isEmpty else { return false }
    if let typings = constants[name], !path.contains(name) {
      return typings.allSatisfy { holdsCollection($0, within: path.union([name])) }
    }
    if Self.wrappers.contains(name), arguments.isEmpty, !rest.isEmpty {
      return holdsCollection(lastOf: rest, within: path)
    }
    return holdsCollection(type: value[..<rest.startIndex], within: path)
  }

  /// Examines the last value in the parentheses at the start of `list`.
  private func holdsCollection(lastOf list: Words, within path: Set<String>) -> Bool {
    guard list.first?.text == "(", let last = list.group.dropFirst().dropLast().items.last else { return false }
    return holdsCollection(value: last.dropFirst().first?.text == ":" ? last.dropFirst(2) : last, within: path)
  }

  // MARK: Reading

  private mutating func read(_ words: Words) {
    // For each open brace, the declaration whose body it begins.
    var scopes: [Int?] = []
    var rest = words
    while let word = rest.popFirst() {
      guard Self.keywords.contains(word.text) else { continue }
      let owner = scopes.last ?? nil
      let before = words[..<(rest.startIndex - 1)]
      if word.isName, before.last?.text == "." { continue }
      var isShared: Bool { scopes.isEmpty || before.suffix(2).contains { $0.text == "static" } }

      switch word.text {
      case "{": scopes.append(nil)
      case "}": _ = scopes.popLast()
      case "struct", "enum", "class", "actor", "extension":
        guard rest.first?.startsLine == false, let (name, _, after) = rest.path,
          [":", "where", "{"].contains(after.first?.text)
        else { continue }

        let header = after.prefix { $0.text != "{" }
        let protocols = header.prefix { $0.text != "where" }.map(\.text)
        var type = Declaration(name: name, protocols: protocols, owner: owner)
        type.isReference = ["class", "actor"].contains(word.text) || before.last?.text == "indirect"
        scopes.append(word.text == "extension" ? nil : declarations.count)
        if word.text == "extension" { extensions.append(type) } else { declarations.append(type) }
        rest = rest[header.endIndex...].dropFirst()
      case "typealias":
        guard let (name, _, after) = rest.path, after.first?.text == "=" else { continue }
        let aliased = Typing.annotation(after.statement)
        declarations.append(Declaration(name: name, protocols: [], owner: owner, parts: [aliased]))
      case "case":
        guard let owner else { continue }
        if before.last?.text == "indirect" { declarations[owner].isReference = true }
        let type = Typing.annotation([SourceWord(text: declarations[owner].name, startsLine: false, token: 0)])
        for item in rest.statement.items {
          constants[item[item.startIndex].text, default: []].append(type)
          guard item.dropFirst().first?.text == "(" else { continue }
          let fields = item.dropFirst().group.dropFirst().dropLast().items
          declarations[owner].parts += fields.map { .annotation($0.prefix { $0.text != "=" }) }
        }
      case "var", "let":
        for (name, typing, isStored) in rest.statement.items.compactMap(Self.variable) {
          variables[name, default: []].append(typing)
          if isShared {
            constants[name, default: []].append(typing)
          } else if let owner, isStored {
            declarations[owner].parts.append(typing)
          }
        }
      case "func" where isShared:
        let signature = rest.statement.prefix { !["{", "where"].contains($0.text) }
        guard let name = signature.first?.text, let end = signature.outline.first(where: { $0.text == "(" })?.index
        else { continue }
        constants[name, default: []].append(.annotation(signature[end...].afterGroup))
      default: break
      }
    }
  }

  /// Reads `name: Type = value`, in which the type or the value may be missing.
  private static func variable(_ words: Words) -> (name: String, typing: Typing, isStored: Bool)? {
    guard let name = words.first?.text else { return nil }
    let rest = words.dropFirst()
    let body = rest.outline.first { ["=", "{"].contains($0.text) }?.index ?? rest.endIndex
    let typing: Typing
    switch rest.first?.text {
    case ":": typing = .annotation(rest[..<body])
    case "=": typing = .initializer(rest.dropFirst())
    default: return nil
    }

    let accessors = rest[body...].prefix(2).map(\.text)
    return (name, typing, accessors.first != "{" || ["didSet", "willSet"].contains(accessors.last))
  }
}
