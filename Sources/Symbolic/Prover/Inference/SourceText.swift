/// The names and numbers in a specification's source. The source says `Node`, whereas the compiled program only knows
/// `ID<Nodes, 3>`.
struct SourceText {
  let text: String
  /// The type aliases, with the longest types first, since they can contain shorter ones.
  private let aliases: [(type: String, name: String)]
  /// Whether the source appears to count the elements of a set, other than to say that there is at most one.
  let mentionsQuorums: Bool

  /// The first few numbers above 1 that occur in the source.
  let numbers: [Int]
  /// The names of private properties, which a lemma cannot use.
  let privateNames: Set<Substring>

  /// `sizes` has the model's integer generic parameters. `specification` is the name of the type into which lemmas are
  /// pasted.
  init(source: String, sizes: [String: Int], specification: String = "") {
    text = source
    mentionsQuorums = ["isMajority", "isQuorum", ".count >", ".count *", "/ 2"].contains { source.contains($0) }

    let words = Self.words(of: source)
    var seen: Set<Int> = [0, 1]
    let all: [Int] = words.compactMap { Int($0.replacing("_", with: "")) }
    numbers = Array(all.filter { seen.insert($0).inserted }.prefix(12))
    privateNames = Set(zip(words, words.dropFirst(2)).filter { $0.0 == "private" }.map(\.1))

    var aliases: [(type: String, name: String)] = []
    for (words, scope) in Self.statements(of: source, in: specification) {
      guard words.count == 4, words[0] == "typealias", words[2] == "=", let end = words[3].firstIndex(of: ">"),
        let start = words[3][..<end].firstIndex(of: "<")
      else { continue }
      let arguments = words[3][start..<end].dropFirst().filter { $0 != " " && $0 != "_" }.split(separator: ",")
      let values = arguments.map { sizes[String($0)].map { "\($0)" } ?? String($0) }
      aliases.append(("\(words[3][..<start])<\(values.joined(separator: ", "))>", scope + words[1]))
    }

    // If a type has several aliases, use the first one that needs no qualification.
    aliases.sort { !$0.name.contains(".") && $1.name.contains(".") }
    // If an `ID` type has no alias, write its size as the name of the generic parameter, as the source does. A lemma is
    // then valid Swift for every model size.
    for part in source.split(separator: "ID<").dropFirst() {
      let arguments = part.prefix { $0 != ">" }.filter { $0 != " " }.split(separator: ",")
      guard arguments.count == 2, let size = sizes[String(arguments[1])] else { continue }
      let type = "ID<\(arguments[0]), \(size)>"
      if !aliases.contains(where: { $0.type == type }) {
        aliases.append((type, "ID<\(arguments[0]), \(arguments[1])>"))
      }
    }
    self.aliases = aliases.sorted { $0.type.count > $1.type.count }
  }

  /// The statements that are visible to a property of the specification, each split into at most four words. Each comes
  /// with the prefix that qualifies the names it declares, such as `Cluster.`.
  private static func statements(of source: String, in specification: String) -> [(words: [Substring], scope: String)] {
    // The prefix of each enclosing scope. It is nil inside a function or a generic type.
    var scopes: [String?] = [""]
    var found: [(words: [Substring], scope: String)] = []
    var statement = ""
    let code = source.replacing(
      /(?s)""".*?"""|"(?:[^"\\\n]|\\.)*"|\/\*.*?\*\/|\/\/[^\r\n]*/.matchingSemantics(.unicodeScalar), with: "")

    var lastHead = ""
    for character in code + "\n" {
      guard character.isNewline || ";{}".contains(character) else {
        statement.append(character.isWhitespace ? " " : character)
        continue
      }

      if let scope = scopes.last! { found.append((statement.split(separator: " ", maxSplits: 3), scope)) }
      if statement.contains(where: \.isLetter) { lastHead = statement }
      if character == "}" && scopes.count > 1 { scopes.removeLast() }
      if character == "{" {
        let type = lastHead.firstMatch(of: /(?:^| )(?:struct|enum|class|extension) +([\w.]+)(<)?/)
        let inner = type.flatMap { type in type.2 == nil ? scopes.last!.map { "\($0)\(type.1)." } : nil }
        scopes.append(type?.1 == specification[...] ? "" : inner)
      }
      statement = ""
    }
    return found
  }

  private static func words(of source: String) -> [Substring] {
    source.split(whereSeparator: \.isNewline).flatMap { (line: Substring) -> [Substring] in
      let code = line.firstRange(of: "//").map { line[..<$0.lowerBound] } ?? line
      return code.split { (character: Character) in !character.isLetter && !character.isNumber && character != "_" }
    }
  }

  /// The name of a type as the source spells it. If the source never spells the type, the name contains this model's
  /// sizes.
  func name(of type: String) -> String {
    // Put a space before a negative generic argument, because Swift would parse `<-` as an operator.
    aliases.reduce(type) { $0.replacing($1.type, with: $1.name) }.replacing("<-", with: "< -")
  }
}
