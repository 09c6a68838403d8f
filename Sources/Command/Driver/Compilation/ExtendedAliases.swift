/// The type aliases with sizes, such as `Raft`, whose nested types some sources extend.
///
/// `Raft` was a struct up to version 0.4.1, and Swift rejects `extension Raft.State` for a generic alias. So the compiler
/// sees a second name in such extensions, which stands for the struct behind the alias. That name is as long as the
/// first, so that no position in the source moves. Sources that Swift accepts have no such extension, and stay unchanged.
struct ExtendedAliases {
  private var targets: [String: String] = [:]
  private let codes: [SourceTokens]

  init(in sources: [String]) {
    codes = sources.filter { $0[...].has("extension") || $0[...].has("typealias") }.map(SourceTokens.init)
    for code in codes {
      for start in code.occurrences(of: "typealias") where code[start + 2] == "<" && code[start + 3] == "let" {
        let name = code[start + 1]
        guard name.count > 1, name.allSatisfy(\.isASCII), code.braces(around: start).isEmpty,
          codes.contains(where: { !$0.occurrences(of: "extension", name, ".").isEmpty }),
          let sign = code.tokens[start...].firstIndex(where: { $0.text == "=" }),
          codes.contains(where: { !$0.occurrences(of: "struct", code[sign + 1], "<").isEmpty })
        else { continue }
        targets[name] = code[sign + 1]
      }
    }
  }

  var isEmpty: Bool { targets.isEmpty }

  private static func secondName(of name: String) -> String { "_" + name.dropLast() }

  /// The declarations of the second names. Inside an extension, the name has to be a member of the extended type. Only
  /// then does it have that type's sizes.
  var declarations: String {
    var lines: Set<String> = []
    for code in codes {
      for range in code.extensions {
        let name = code[range.lowerBound + 1]
        guard let target = targets[name] else { continue }

        let dots = sequence(first: range.lowerBound + 2) { $0 + 2 }.prefix { code[$0] == "." }
        let extended = target + dots.map { "." + code[$0 + 1] }.joined()
        let alias = "typealias \(Self.secondName(of: name)) = \(target)"
        lines.formUnion(["\(alias)\n", "extension \(extended) { \(alias) }\n"])
      }
    }
    return lines.sorted().joined()
  }

  func renaming(_ source: String) -> String {
    let code = SourceTokens(source)
    var bytes = Array(source.utf8)
    for range in code.extensions where targets[code[range.lowerBound + 1]] != nil {
      let name = code[range.lowerBound + 1]
      for index in range where code[index] == name && code[index - 1] != "." && code[index + 1] == "." {
        let offset = code.tokens[index].offset
        bytes.replaceSubrange(offset..<offset + name.utf8.count, with: Self.secondName(of: name).utf8)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// A text, such as the compiler's output, with the first names instead of the second ones.
  func withFirstNames(_ text: String) -> String {
    targets.keys.sorted().reduce(text) { $0.replacing(Self.secondName(of: $1) + ".", with: $1 + ".") }
  }
}
