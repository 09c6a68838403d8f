/// The names that some sources declare, in any scope.
struct DeclaredNames {
  /// Types, type aliases and generic parameters.
  private(set) var types: Set<String> = []
  /// Constants, variables, functions and enum cases.
  private(set) var values: Set<String> = []
  private(set) var functions: Set<String> = []
  /// The functions that have several declarations, of which some are generic.
  private(set) var overloadsWithGenerics: Set<String> = []

  private static let typeKeywords: Set<String> = ["struct", "enum", "protocol", "typealias", "associatedtype"]

  init(in codes: [SourceTokens]) {
    var areGeneric: [String: [Bool]] = [:]
    for code in codes {
      for index in code.tokens.indices where code[index - 1] != "." && code.isWord(index + 1) {
        let name = code[index + 1]
        switch code[index] {
        case "let", "var", "case": values.formUnion(Self.names(listedAfter: index, in: code))
        case "func":
          values.insert(name)
          areGeneric[name, default: []].append(Self.isGeneric(function: index, in: code))
          types.formUnion(Self.genericParameters(at: index + 2, in: code))
        case let keyword where Self.typeKeywords.contains(keyword):
          types.insert(name)
          types.formUnion(Self.genericParameters(at: index + 2, in: code))
        default: break
        }
      }
    }
    functions = Set(areGeneric.keys)
    overloadsWithGenerics = Set(areGeneric.filter { $0.value.count > 1 && $0.value.contains(true) }.keys)
  }

  /// The first name of a declaration, and those that follow a comma in the same line: `var a = 1, b = 2`.
  private static func names(listedAfter keyword: Int, in code: SourceTokens) -> [String] {
    var names = [code[keyword + 1]]
    var index = keyword + 2
    while index < code.tokens.count, !code.startsLine(index) || code[index - 1] == ",", code[index] != "}" {
      let isName = code[keyword] == "case" ? code[index + 2] != "." : ["=", ":"].contains(code[index + 2])
      if code[index] == "," && isName { names.append(code[index + 1]) }
      index = max(index, code.partners[index] ?? index) + 1
    }
    return names
  }

  private static func genericParameters(at start: Int, in code: SourceTokens) -> [String] {
    guard code[start] == "<" else { return [] }
    return (start..<code.tokens.count).prefix { !["(", "{", "="].contains(code[$0]) }
      .filter { ["<", ","].contains(code[$0]) }.map { code[$0 + 1] }
  }

  private static func isGeneric(function start: Int, in code: SourceTokens) -> Bool {
    code[start + 2] == "<" || (start + 2..<(code.partners[start + 2] ?? start + 2)).contains { code[$0] == "some" }
  }
}
