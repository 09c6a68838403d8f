/// Type aliases that give the library's generic types the constraints that they had in version 0.4.1.
///
/// In extensions and generic functions, Swift infers an alias's constraints just as it inferred those of the type in
/// 0.4.1. But Swift does not allow a conformance to be declared through a constrained alias, and a nested name such as
/// `Node.Map` cannot be shadowed. `Dialect.renamedTypes` therefore gives the type a second name in those places. That
/// name is as long as the first, so that no position in the source moves.
struct ReleasedConstraints {
  static let types: [(name: String, parameters: String)] = [
    ("Action", "State: BitwiseCopyable"),
    ("Actions", "State: BitwiseCopyable"),
    ("Answers", "Kind, let size: Int, Reply: BitwiseCopyable"),
    ("Disk", "Content: BitwiseCopyable"),
    ("Formula", "State: BitwiseCopyable"),
    ("Ghost", "Value: BitwiseCopyable"),
    ("LogEvent", "Spec: DistCheck.Specification"),
    ("Map", "Key: Finite, let size: Int, Value: BitwiseCopyable"),
    ("Me", "Identity: Finite, Locals: DistCheck.Variables"),
    ("Method", "Target: Finite, let capacity: Int, Request: BitwiseCopyable, Reply: BitwiseCopyable"),
    ("Network", "let capacity: Int, Message: DistCheck.NetworkMessage"),
    ("PerRequest", "Value: BitwiseCopyable"),
    ("ProcessState", "Locals: DistCheck.Variables"),
    ("Processes", "Kind, let size: Int, Locals: DistCheck.Variables"),
    ("Properties", "State: BitwiseCopyable"),
    ("Property", "State: BitwiseCopyable"),
    ("Quorum", "Identity: Finite, Locals: DistCheck.Variables"),
    ("Reward", "State: BitwiseCopyable"),
    ("ScenarioItem", "State: BitwiseCopyable"),
    ("Service", "Caller: Finite, let capacity: Int, Request: BitwiseCopyable, Reply: BitwiseCopyable"),
    ("Statement", "State: BitwiseCopyable, Identity: Finite, Locals: DistCheck.Variables"),
    ("Table", "Key: Finite, let room: Int, Value: BitwiseCopyable"),
  ]

  /// The nested names of those types: the type that contains the name, and the alias's parameter and meaning.
  private static let nestedTypes: [(owner: String, name: String, definition: String)] = [
    ("Bounded", "Map", "<Value: BitwiseCopyable> = DistCheck.Table<Self, upper, Value>"),
    ("Finite", "Map", "<Value: BitwiseCopyable> = DistCheck.Table<Self, 7, Value>"),
    ("ID", "Map", "<Value: BitwiseCopyable> = DistCheck.Map<Self, size, Value>"),
    ("ID", "Answers", "<Reply: BitwiseCopyable> = DistCheck.Answers<Kind, size, Reply>"),
    ("ID", "Processes", "<Locals: DistCheck.Variables> = DistCheck.Processes<Kind, size, Locals>"),
  ]

  /// Each protocol, with the parent protocol that it did not have in 0.4.1.
  static let parents: KeyValuePairs<String, String> = [
    "LogMapping": "ValueLogMapping", "NetworkMessage": "ValueMessage", "Specification": "ValueSpecification",
    "Variables": "ValueVariables", "Volatile": "ValueVolatile",
  ]

  /// The requirements of Swift's and the library's protocols that have a default implementation.
  private static let defaultedRequirements: Set<String> = [
    "count", "customMirror", "description", "distance", "encode", "formIndex", "hash", "hashValue", "id", "index",
    "indices", "isEmpty", "layout", "link", "makeIterator", "underestimatedCount",
  ]

  private let sources: [String]
  private let codes: [SourceTokens]
  private let renamesTypes: Bool
  /// The names that the sources declare at the top level.
  private let taken: Set<String>

  init(for sources: [String], renamesTypes: Bool) {
    self.sources = sources
    self.renamesTypes = renamesTypes
    codes = sources.map(SourceTokens.init)
    taken = Set(sources.flatMap { SourceOutline($0).types })
  }

  private var libraryTypes: [(name: String, parameters: String)] { Self.types.filter { !taken.contains($0.name) } }

  /// The library's types to which the sources add a conformance.
  private var conforming: Set<String> {
    let extended = codes.flatMap { code in
      code.occurrences(of: "extension").filter { code[$0 + 2] == ":" }.map { code[$0 + 1] }
    }
    return Set(libraryTypes.map(\.name)).intersection(extended)
  }

  // MARK: Aliases

  var aliases: String {
    let conforming = conforming
    var text = ""
    for (name, parameters) in libraryTypes {
      let target = "DistCheck.\(name)<\(parameters.replacing(/let |: [\w.]+/, with: ""))>"
      if renamesTypes || !conforming.contains(name) { text += "public typealias \(name)<\(parameters)> = \(target)\n" }
      if renamesTypes, conforming.contains(name) {
        text += "public typealias \(Self.secondName(of: name))<\(Self.relaxed(parameters))> = \(target)\n"
      }
    }

    // A conditional conformance to a composition is also a conformance to the parent protocol.
    for (name, parent) in Self.parents where !taken.contains(name) && lacks(parent, of: name) {
      text += "public typealias \(name) = DistCheck.\(name) & DistCheck.\(parent)\n"
    }

    for (owner, name, definition) in Self.nestedTypes where renamesTypes {
      text += "extension DistCheck.\(owner) { public typealias \(Self.secondName(of: name))\(definition) }\n"
    }
    return text
  }

  private static func relaxed(_ parameters: String) -> String {
    parents.reduce(parameters.replacing(": BitwiseCopyable", with: "")) {
      $0.replacing("DistCheck.\($1.key)", with: "DistCheck.\($1.value)")
    }
  }

  /// Whether the sources declare a conditional conformance to a protocol, and never name its parent.
  private func lacks(_ parent: String, of name: String) -> Bool {
    codes.allSatisfy { $0.occurrences(of: parent).isEmpty }
      && codes.contains { code in
        code.extensions.contains { range in
          let header = range.map { code[$0] }.prefix { $0 != "{" }
          return header.firstIndex(of: "where").map { header[..<$0].contains(name) } ?? false
        }
      }
  }

  // MARK: Second names

  private static func secondName(of name: String) -> String { "_" + name.dropLast() }

  /// A text, such as the compiler's output, with the first names instead of the second ones.
  static func withFirstNames(_ text: String) -> String {
    text.replacing(/\b_[A-Z]\w*/.wordBoundaryKind(.simple)) { match in
      types.first { secondName(of: $0.name) == match.0 }?.name ?? String(match.0)
    }
  }

  var renamedSources: [String] {
    let conforming = conforming
    let requirements = Self.defaultedRequirements.union(
      codes.flatMap { code in code.declarations(with: "protocol").flatMap(code.memberNames) })
    let nested = Set(Self.nestedTypes.map(\.name)).filter { name in
      !codes.contains { code in code.occurrences(of: name).contains { code.isDeclaredType(at: $0) } }
    }

    return zip(sources, codes).map { source, code in
      // An extension also stays unconstrained if it may implement a requirement. Otherwise Swift would silently take
      // the protocol's default implementation instead.
      let unconstrained = code.extensions.filter { range in
        conforming.contains(code[range.lowerBound + 1])
          && (code[range.lowerBound + 2] == ":" || !requirements.isDisjoint(with: code.memberNames(in: range))
            || code.hasUnnamedMember(in: range))
      }

      var bytes = Array(source.utf8)
      for (index, token) in code.tokens.enumerated() {
        let isQualified = code[index - 1] == "."
        let isRenamed =
          if let range = unconstrained.first(where: { $0.contains(index) }) {
            !isQualified && token.text == code[range.lowerBound + 1]
          } else {
            isQualified && nested.contains(token.text) && code[index + 1] == "<"
              && !code[index - 2].hasPrefix("DistCheck")
          }
        guard isRenamed else { continue }
        bytes.replaceSubrange(
          token.offset..<token.offset + token.text.utf8.count, with: Self.secondName(of: token.text).utf8)
      }
      return String(decoding: bytes, as: UTF8.self)
    }
  }
}
