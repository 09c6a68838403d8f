/// The types of a file's models, such as `Raft<3>`, as far as the source spells them out.
///
/// The optimiser takes about as long for each type, and has to start before the models can be listed. This guess tells
/// it which type to start with. A wrong guess only costs time.
package struct ModelTypes {
  private struct Declaration {
    /// The source between the parenthesis and the type, which holds the model's name.
    var label: Substring
    var type: String
    var totalSize: Int
  }

  private var declarations: [Declaration] = []

  package init(in file: SpecificationFile) {
    self.init(sources: file.parts.map(\.source), specifications: file.specifications)
  }

  init(sources: [String], specifications: [SpecificationFile.Declaration]) {
    let codes: [SourceTokens] = sources.map(SourceTokens.init)
    let aliases: [Alias] = codes.flatMap(Self.aliases)

    for (source, code) in zip(sources, codes) {
      // A string literal has no tokens, so the comma directly follows the parenthesis.
      for start in code.occurrences(of: "Model", "(", ",") {
        var type = Spelling(at: start + 3, in: code)
        if let alias = aliases.first(where: { $0.own.name == type.name }) { type = alias.expanding(type) }
        let sizes: [Int] = type.arguments.compactMap { Int($0) }
        guard sizes.count == type.arguments.count,
          specifications.contains(where: { $0.name == type.name && $0.sizeNames.count == sizes.count })
        else { continue }

        let label = source.utf8.prefix(code.tokens[start + 2].offset).dropFirst(code.tokens[start + 1].offset)
        declarations.append(
          Declaration(
            label: Substring(label), type: GeneratedSource.type(type.name, sizes), totalSize: sizes.reduce(0, &+)))
      }
    }
  }

  /// A type's name, and the first word of each of its generic arguments or parameters.
  private struct Spelling {
    var name: String
    var arguments: [String] = []
    /// The index of the token after the type.
    var end: Int

    init(at start: Int, in code: SourceTokens) {
      name = code[start]
      end = start + 1
      guard code[end] == "<" else { return }
      while end < code.tokens.count, code[end] != ">" {
        if code[end] == "<" || code[end] == "," { arguments.append(code[code[end + 1] == "let" ? end + 2 : end + 1]) }
        end += 1
      }
      end += 1
    }
  }

  /// A declaration such as `typealias Raft<let servers: Int> = RaftProtocol<servers, 5, 4>`.
  private struct Alias {
    var own: Spelling
    var target: Spelling

    func expanding(_ use: Spelling) -> Spelling {
      var type = target
      let values = Dictionary(zip(own.arguments, use.arguments)) { first, _ in first }
      type.arguments = target.arguments.map { values[$0] ?? $0 }
      return type
    }
  }

  private static func aliases(in code: SourceTokens) -> [Alias] {
    code.occurrences(of: "typealias").compactMap { start in
      let own = Spelling(at: start + 1, in: code)
      return code[own.end] == "=" ? Alias(own: own, target: Spelling(at: own.end + 1, in: code)) : nil
    }
  }

  /// The type of the model that is named first, or else the type that most models have. In a tie, the larger sizes are
  /// likelier to need optimisation. Nil if there is no choice.
  ///
  /// - Parameter prefersFirst: Whether the default is the type of the first model.
  package func likeliest(named names: [String], prefersFirst: Bool) -> String? {
    let types: [String] = declarations.map(\.type)
    guard Set(types).count > 1 else { return nil }
    if let name = names.first { return declarations.first { $0.label.contains("\"\(name)\"") }?.type }

    let counts: [String: Int] = Dictionary(types.map { ($0, 1) }, uniquingKeysWith: +)
    let commonest: [Declaration] = declarations.filter { counts[$0.type] == counts.values.max() }
    return prefersFirst ? types[0] : commonest.max { $0.totalSize < $1.totalSize }?.type
  }
}
