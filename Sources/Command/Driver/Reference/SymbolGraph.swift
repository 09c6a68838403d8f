/// The parts of a symbol graph that `distcheck help` reads. This is the file format that the compiler writes for DocC.
struct SymbolGraph: Decodable {
  struct Symbol: Decodable {
    struct Kind: Decodable { let identifier: String }
    struct Fragment: Decodable { let spelling: String }
    struct Line: Decodable { let text: String }

    struct Comment: Decodable {
      /// The module in which the comment was written, which is another one if the comment is inherited.
      let module: String?
      let lines: [Line]
    }

    let kind: Kind
    let pathComponents: [String]
    let declarationFragments: [Fragment]?
    let docComment: Comment?
  }

  let symbols: [Symbol]
}

extension LibraryDeclaration {
  init(_ symbol: SymbolGraph.Symbol) {
    path = symbol.pathComponents.map { String($0.prefix { $0 != "(" }) }
    isType = ["struct", "enum", "protocol", "class", "typealias"].contains { symbol.kind.identifier == "swift.\($0)" }

    // Remove the source location parameters and the attributes from the signature, because callers never write them.
    let location = "file: String = #fileID, line: Int = #line"
    let omitted = [", \(location)", "\(location), ", location, "@escaping ", "@frozen "]
    let whole = (symbol.declarationFragments ?? []).map(\.spelling).joined()
    let short = omitted.reduce(whole) { $0.replacing($1, with: "") }.replacing(" : ", with: ": ")

    // The compiler leaves out module names, so an alias of another module's type would seem to refer to itself.
    signature = short == "typealias \(path[0]) = \(path[0])" ? "typealias \(path[0])" : short

    // Drop comments that are inherited from the standard library. They are long, and their examples are about other
    // types.
    let lines = symbol.docComment?.module == "Swift" ? [] : symbol.docComment?.lines ?? []
    comment = lines.map { $0.text.hasPrefix("```") ? $0.text : $0.text.replacing("``", with: "`") }
  }
}
