/// The types in some sources that have a member named `link`.
///
/// A `.fifo` network can use only `var link: Int`. A compiled specification cannot see any other computed `link`, and
/// would ignore it in silence.
struct LinkMembers {
  /// For each qualified name of a type, whether its member is a property of type `Int`.
  private(set) var types: [String: Bool] = [:]
  /// The qualified name of each declaration, and the words after its name, which include its protocols.
  private var headers: [(type: String, words: [String])] = []

  init(in sources: [String]) {
    for source in sources { read(SourceTokens(source)) }

    // A type also has the members of its protocols' extensions.
    while let (type, isInt) = inheritedMember { types[type] = isInt }
  }

  private var inheritedMember: (type: String, isInt: Bool)? {
    for (type, words) in headers where types[type] == nil {
      if let isInt = words.lazy.compactMap({ types[$0] }).first { return (type, isInt) }
    }
    return nil
  }

  /// The argument of `SpecificationProgram.declare(links:)`, or nil if no type has the member.
  var literal: String? {
    let entries = types.sorted { $0.key < $1.key }.map { "\($0.key.debugDescription): \($0.value)" }
    return entries.isEmpty ? nil : "[\(entries.joined(separator: ", "))]"
  }

  private mutating func read(_ code: SourceTokens) {
    let declarations = ["struct", "enum", "extension", "protocol"].flatMap(code.declarations)
      .sorted { $0.lowerBound < $1.lowerBound }
    func endOfName(_ declaration: Range<Int>) -> Int {
      var end = declaration.lowerBound + 2
      while code[end] == "." { end += 2 }
      return end
    }

    for declaration in declarations {
      guard let brace = code.partners[declaration.upperBound], endOfName(declaration) <= brace else { continue }
      let type = declarations.filter { $0.contains(declaration.lowerBound) }
        .map { outer in ((outer.lowerBound + 1)..<endOfName(outer)).map { code[$0] }.joined() }.joined(separator: ".")
      let header = (endOfName(declaration)..<brace).map { code[$0] }.prefix { $0 != "where" }
      headers.append((type, Array(header.reversed().prefix { $0 != ">" })))

      for index in code.outerIndices(from: brace + 1, to: declaration.upperBound)
      where code[index] == "link" && code[index - 2] != "static" {
        if ["var", "let"].contains(code[index - 1]) {
          // A stored property without an annotation is left to the compiled specification, which knows its type.
          guard code[index + 1] == ":" else { continue }
          types[type] = code[index + 2] == "Int" && !["?", "!", "."].contains(code[index + 3])
        } else if code[index - 1] == "func" && code[index + 2] == ")" {
          types[type] = types[type] ?? false
        }
      }
    }
  }
}
