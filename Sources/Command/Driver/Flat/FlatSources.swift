import DistCheckKernel

/// Decides from its text whether a file is compiled against flat collections, and rewrites it for that.
struct FlatSources {
  private let file: SpecificationFile
  private let codes: [SourceTokens]
  private let names: DeclaredNames
  private let types: DeclaredTypes

  init(_ file: SpecificationFile) {
    self.file = file
    codes = file.sources.map { SourceTokens($0.source) }
    names = DeclaredNames(in: codes)
    types = DeclaredTypes(in: file.sources.map(\.source), codes)
  }

  /// Nil if there is nothing to gain, because the state seems to have only bounded types.
  var rewriting: Rewriting? {
    guard types.hasCollectionInState else { return nil }
    for (source, code) in zip(file.sources, codes) {
      guard let (index, reason) = FlatVocabulary(source.source, code, names).obstacle else { continue }
      let isMain = source.path == file.path
      return .unused(because: isMain ? reason : "\(reason), in \(source.path)", line: index.map(code.line))
    }
    return .used
  }

  var texts: [String] { zip(file.sources, codes).map { FlatRewriter($0.source, $1, names, types).flat() } }

  /// The texts for Swift's own collections, in which closures have replaced some key paths.
  var textsWithoutKeyPaths: [String] {
    zip(file.sources, codes).map { FlatRewriter($0.source, $1, names, types).withClosuresForKeyPaths() }
  }

  /// The declarations that give the names of Swift's collections their new meaning.
  var aliases: String {
    let topLevel = Set(file.sources.flatMap { SourceOutline($0.source).types })
    return [
      ("Array", "FlatArray"), ("ArraySlice", "FlatSlice"), ("Set", "FlatSet"), ("Dictionary", "FlatDictionary"),
      ("NetworkMessage", "FlatMessage"), ("Packet", "FlatPacket"),
    ].filter { !topLevel.contains($0.0) }.map { "public typealias \($0) = DistCheckFlat.\($1)\n" }.joined()
  }
}
