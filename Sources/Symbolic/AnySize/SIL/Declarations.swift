import DistCheckSystem

/// The declarations at the start of a SIL file: the specification's types, with their stored properties and cases.
struct Declarations {
  struct Declaration {
    var kind: Substring
    var parameters: [String]
    /// Stored properties, or cases with their payloads.
    var members: [(name: String, type: Substring)] = []
    var aliased: Substring?
  }

  /// The names of library types that the translation recognises, or that an action can choose from. They are reserved
  /// because SIL prints types without their modules.
  private static let reserved: Set<String> = [
    "Bool", "Int", "String", "Optional", "Array", "ID", "Bounded", "Subset", "AllValues", "Map", "Table", "Network",
    "Packet", "ValueSet", "Transport", "CrashPoint", "ConsistencyModel", "SessionGuarantee",
    "Equatable", "CaseIterable", "RawRepresentable", "Finite", "Specification", "Variables",
  ]
  /// Library types whose names a specification may reuse for its own types, provided that it does not also use the
  /// library's.
  static let hideable: Set<String> = ["Log", "Ghost", "Range", "ClosedRange"]
  private static let keywords: [Substring] = [
    "struct", "enum", "class", "actor", "protocol", "extension", "typealias", "case", "var", "let", "func",
  ]

  private var byName: [String: Declaration] = [:]

  subscript(name: String) -> Declaration? { byName[name] }
  func isTaken(_ name: String) -> Bool { byName[name] != nil || Self.reserved.contains(name) }
  /// The name of a library type; empty for a type of the specification.
  func libraryName(of type: SwiftType) -> String { byName[type.name] == nil ? type.name : "" }

  /// Reads the declarations, and removes their lines from `lines`.
  init(_ lines: inout ArraySlice<Substring>) throws {
    var scopes: [String] = []
    while let line = lines.first, !line.hasPrefix("sil"), !line.hasPrefix("//") {
      try Self.removeDeclaration(from: &lines)
      let text = line.drop { $0 == " " }
      if text == "}" { _ = scopes.popLast() }
      guard line.count - text.count == 2 * scopes.count else { throw Refusal.unknown(text) }
      let name = try read(text, in: scopes.last ?? "")
      if text.pieces(" ").last == "{" { scopes.append(name ?? "?") }
    }
    guard scopes.isEmpty else { throw Refusal.unknown(scopes[0]) }
  }

  /// Removes the lines of one declaration. SIL prints default values as the user wrote them, so a declaration continues
  /// until its parentheses are closed.
  private static func removeDeclaration(from lines: inout ArraySlice<Substring>) throws {
    var depth = 0
    var isQuoted = false
    var isEscaped = false
    let first = lines.first!
    repeat {
      guard let line = lines.popFirst(), depth >= 0 else {
        throw Refusal(
          "this default value cannot be parsed; move it into a let constant",
          quoting: String(first.after(" = ").prefix(6)))
      }
      for scalar in line.unicodeScalars {
        if scalar == "\"", !isEscaped { isQuoted.toggle() }
        if !isQuoted { depth += scalar == "(" ? 1 : scalar == ")" ? -1 : 0 }
        isEscaped = scalar == "\\" && !isEscaped
      }
    } while depth != 0
  }

  /// - Returns: The name of the type that the line declares or extends.
  private mutating func read(_ line: Substring, in owner: String) throws -> String? {
    for (index, name) in line.before("\"").split(separator: "`", omittingEmptySubsequences: false).enumerated()
    where index % 2 == 1 && !name.allSatisfy({ $0.isLetter || $0.isNumber || $0 == "_" }) {
      throw Refusal(
        "the name `\(name)` is not supported; use only letters, digits and underscores", quoting: "`\(name)`")
    }

    let words = line.pieces(" ")
    guard let index = words.dropLast().firstIndex(where: Self.keywords.contains) else { return nil }
    let kind = words[index]
    let head = words[index + 1]
    let rest = line[words[index + 1].startIndex...]
    switch kind {
    case "extension": return head.unquoted
    case "func": break
    case "class" where Self.keywords.contains(head): break
    case "case":
      guard rest.pieces().allSatisfy({ !$0.includes("(") || $0.group("(") != nil }) else { throw Refusal.unknown(line) }
      byName[owner]?.members += rest.pieces().map { ($0.before("(").unquoted, $0.drop { $0 != "(" }) }
    case "var", "let":
      guard words.contains("@_hasStorage"), !words.contains("static") else { break }
      byName[owner]?.members.append((rest.before(":").unquoted, rest.after(": ").before(" {")))
    default:
      let name = (owner.isEmpty ? "" : owner + ".") + head.before("<").unquoted
      guard !isTaken(name) else { throw Refusal.ambiguous(name, quoting: "\(kind) \(head.before("<"))") }
      byName[name] = Declaration(
        kind: kind, parameters: head.drop { $0 != "<" }.genericParameters,
        aliased: kind == "typealias" ? rest.after(" = ").before(" where ") : nil)
      return name
    }
    return nil
  }
}
