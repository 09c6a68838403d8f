import DistCheckKernel

/// The new types that stand for a draft's numbers and strings, and the lines that declare them.
struct TypeDeclarations {
  struct Declared {
    var naming: Naming
    var name: String
    /// The kind of an identity. Nil for an enum or a range of numbers.
    var kind: String?
  }

  /// A map can have an enum as its key only if that has at most this many cases.
  private static var maxCases: Int { 8 }

  private let specification: String
  private var taken: Set<String>
  private(set) var types: [Declared] = []

  init(_ namings: [Naming], in root: StatePart, specification: String) {
    self.specification = specification
    taken = Set(root.all.map(\.layout.typeName)).union([specification, "Log", "Map", "Queue", "Set", "State", "Type"])
    for naming in namings {
      let isIdentity =
        naming.hasConstant || naming.gain != nil || naming.range == nil && naming.values.count > Self.maxCases
      let name = unusedName(naming.singular, or: isIdentity || naming.range != nil ? "ID" : "Name")
      types.append(Declared(naming: naming, name: name, kind: isIdentity ? unusedName(naming.plural, or: "Kind") : nil))
    }
  }

  mutating func unusedName(_ word: String, or suffix: String) -> String {
    var name = word.prefix(1).uppercased() + word.dropFirst()
    while name.isEmpty || !taken.insert(name).inserted { name += suffix }
    return name
  }

  func type(of part: StatePart) -> Declared? { types.first { $0.naming.sites.contains(part.site) } }
  func index(of array: StatePart) -> Declared? { types.first { $0.naming.arrays.contains(array.site) } }

  /// A number may stand for anything, so a parameter needs all the values of a naming. A string needs only one.
  func type(ofValues values: Set<Naming.Atom>) -> Declared? {
    types.first { type in
      let own = Set(type.naming.values)
      return values.first?.integer == nil ? !values.isDisjoint(with: own) : values == own
    }
  }

  /// - Parameter hasSizes: Whether the specification has size parameters already.
  func lines(hasSizes: Bool) -> [String] {
    let sized = hasSizes ? [] : types.filter { $0.kind != nil && $0.naming.hasConstant }.map(\.naming)
    var lines: [String] = []
    if !sized.isEmpty {
      let parameters = sized.map { "let \($0.plural): Int" }.joined(separator: ", ")
      let sizes = sized.map { "\($0.values.count)" }.joined(separator: ", ")
      lines += [
        "// Delete \(sized.map { "`var \($0.plural)`" }.joined(separator: " and ")), and write models as \(specification)<\(sizes)>().",
        "struct \(specification)<\(parameters)>: Specification {",
      ]
    }

    for type in types {
      if type.kind == nil, let range = type.naming.range {
        // The draft may calculate with these numbers, which it could not do with identities.
        lines.append("typealias \(type.name) = Bounded<\(range.lowerBound), \(range.upperBound)>")
        continue
      }
      guard let kind = type.kind else {
        lines.append("enum \(type.name): Enumeration { case \(Self.cases(type.naming).joined(separator: ", ")) }")
        continue
      }
      let isSized = sized.contains { $0.plural == type.naming.plural }
      let size = isSized ? type.naming.plural : "\(min(64, type.naming.values.count))"
      lines += ["enum \(kind) {}", "typealias \(type.name) = ID<\(kind), \(size)>"]
    }
    return lines
  }

  private static func cases(_ naming: Naming) -> [String] {
    var cases: [String] = []
    for case .text(let text) in naming.values {
      let words = text.split { !$0.isASCII || !$0.isLetter && !$0.isNumber }
      var name = words.dropFirst().reduce(words.first?.lowercased() ?? "empty") {
        $0 + $1.prefix(1).uppercased() + $1.dropFirst()
      }
      if name.first?.isNumber == true { name = "v" + name }
      while cases.contains(name) { name += "_" }
      cases.append(name)
    }
    return cases.isEmpty ? ["first"] : cases.map { keywords.contains($0) ? "`\($0)`" : $0 }
  }

  private static let keywords: Set<String> = Set(
    """
    as break case catch class continue default defer deinit do else enum extension false for func guard if import in init \
    inout internal is let nil operator private protocol public repeat rethrows return self static struct subscript super \
    switch throw throws true try typealias var where while
    """.split(separator: " ").map(String.init))
}
