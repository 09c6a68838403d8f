import DistCheckReporting
import Foundation

/// A source file with one or more specifications, together with its companions. A companion is another file that is
/// compiled with it, for example to share types and functions between specifications.
package struct SpecificationFile: Sendable {
  private var file: SourceFile
  /// The companion files: first those named in `// distcheck:` comments, and then those from the command line.
  private(set) var companions: [SourceFile] = []
  /// The companions that are named in `// distcheck: continued in` comments. They count as part of the main file.
  private var continuations: [SourceFile] = []
  package var specifications: [Declaration]
  /// Whether every build needs the code of the `Inductive` properties.
  package var isForProofs: Bool = false
  /// Whether the programs are built with `MarkedConditions`.
  package var marksConditions: Bool = false
  let knownFacts: KnownFacts = KnownFacts()
  let slowExpressions: SlowExpressions = SlowExpressions()
  let packageBuild: PackageBuild = PackageBuild()

  /// The declaration of a struct, such as `struct Raft<let servers: Int>: Specification`.
  package struct Declaration: Equatable, Sendable {
    package var name: String
    package var sizeNames: [String]
  }

  /// The specifications that companions declare. Their own models are not checked, but the main file's models can use
  /// them.
  var specificationsOfCompanions: [Declaration] {
    companions.filter { $0.source[...].has("Specification") }
      .flatMap { Self.structs(conformingTo: Self.protocols, in: $0) }
      .compactMap { try? $0.get() }
  }

  package private(set) var mapping: Declaration?

  /// The type that histories are checked against, if the file is compiled for `distcheck history --object`.
  package private(set) var object: Declaration?

  /// The type that finds the operations of a history, if the file is compiled for `distcheck history --mapping`.
  private(set) var historyMapping: Declaration?

  /// Whether the file becomes a library that `distcheck history` loads.
  var isForHistories: Bool { object != nil || historyMapping != nil }

  package var path: String { file.path }
  package var source: String { file.source }
  package var url: URL { file.url }
  package var sources: [SourceFile] { [file] + companions }
  package var parts: [SourceFile] { [file] + continuations }

  package var joinedSource: String {
    let texts = [source] + continuations.map { $0.source.replacing(/(?m)^import DistCheck(?:Swift)?\n+/, with: "") }
    return texts.joined(separator: "\n").replacing(/(?m)^\/\/ distcheck: continued in .*\n/, with: "")
  }

  /// - Parameter others: The paths of further companions, from `--with`.
  package init(path: String, with others: [String] = []) throws(CommandError) {
    file = try SourceFile(path: path)
    specifications = try Self.declarations(of: Self.protocols, in: file)
    if specifications.isEmpty {
      var error = CommandError(.notASpecification, "\(path): \(Self.noSpecification)")
      error.lacksSpecification = true
      throw error
    }
    continuations = try addFiles(namedIn: file)
    for other in others { try add(other) }
  }

  package init(objectAt path: String) throws(CommandError) {
    file = try SourceFile(path: path)
    specifications = []
    let objects = try Self.declarations(of: ["RecordedObject"], in: file)
    let mappings = try Self.declarations(of: ["HistoryMapping"], in: file)
    guard max(objects.count, mappings.count) == 1, (objects + mappings).allSatisfy(\.sizeNames.isEmpty) else {
      throw CommandError(
        .notASpecification,
        "\(path): must contain exactly one \"struct Name: RecordedObject\" for --object, or one "
          + "\"struct Name: HistoryMapping\" for --mapping, without generic parameters"
      )
    }
    object = objects.first
    historyMapping = mappings.first
    continuations = try addFiles(namedIn: file)
  }

  /// Adds the files that a source names in `// distcheck:` comments. A `with` comment counts only in the main file.
  ///
  /// - Returns: The continuations of the source.
  private mutating func addFiles(namedIn source: SourceFile) throws(CommandError) -> [SourceFile] {
    var continuations: [SourceFile] = []
    let folder = source.path.lastIndex(of: "/").map { source.path[...$0] } ?? ""
    let lines = source.source.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)

    for (index, line) in lines.enumerated() where line.hasPrefix("// distcheck: ") || line.has("continued in") {
      let directive = line.wholeMatch(of: Self.directive)?.output
      guard directive?.kind == "continued in" || source.path == path && line.hasPrefix("// distcheck: ") else {
        continue
      }

      guard let directive else {
        throw CommandError(
          .notASpecification, in: source.path, line: index + 1,
          "write // distcheck: with FILE.swift, or continued in FILE.swift")
      }

      let named = String(directive.path.hasPrefix("/") ? directive.path : folder + directive.path)
      do {
        let added = try add(named)
        if directive.kind != "with" { continuations += added }
      } catch {
        let isCatalogued =
          (try? Installation.shared("Specs").appending(path: directive.path).checkResourceIsReachable()) ?? false
        let name = String(file.name.dropLast(".swift".count))
        let isOriginal = (try? Installation.names(in: "Specs", suffix: ".swift").contains(name)) ?? false
        let advice =
          "; to copy a catalogue specification with its companion files, run: distcheck new NAME --from \(isOriginal ? name : "ORIGINAL")"
        throw CommandError(
          error.status == .usage ? .notASpecification : error.status, in: source.path, line: index + 1,
          error.message + (isCatalogued && !FileManager.default.fileExists(atPath: named) ? advice : ""))
      }
    }
    return continuations
  }

  package func with(source: String) throws(CommandError) -> SpecificationFile {
    var changed = self
    changed.file = try file.with(source: source)
    return changed
  }

  package func with(source: String, for part: SourceFile) throws(CommandError) -> SpecificationFile {
    if part.path == path { return try with(source: source) }

    let replacement = try part.with(source: source)
    var changed = self
    changed.companions = companions.map { $0.path == part.path ? replacement : $0 }
    changed.continuations = continuations.map { $0.path == part.path ? replacement : $0 }
    return changed
  }

  /// Whether the state seems to hold Swift's collections. No verdict depends on it.
  package var usesCollections: Bool { DeclaredTypes(in: sources.map(\.source)).storesCollections }

  /// Whether only `marksConditions` can explain a rejected line. Otherwise the compiled code is interpreted, which also
  /// looks into the functions that a guard calls.
  package var needsMarkedConditions: Bool {
    usesCollections || sources.contains { $0.source[...].has("openParameters") }
  }

  /// Whether a continuation declares actions, as opposed to models, lemmas or helper functions only.
  package var continuesActions: Bool {
    continuations.map { SourceTokens($0.source) }.contains { code in
      !code.occurrences(of: "var", "actions").isEmpty
        || ["Action", "Line", "On", "Receive", "Role", "Serve"].contains { !code.occurrences(of: $0, "(").isEmpty }
    }
  }

  package var hasRefinement: Bool {
    sources.contains {
      $0.source[...].has("Refines") && !SourceTokens($0.source).occurrences(of: "Refines", "(").isEmpty
    }
  }

  package mutating func addMapping(_ path: String) throws(CommandError) {
    let parts = try add(path)
    let found = try Self.declarations(of: ["LogMapping"], in: parts[0])
    guard let first = found.first else {
      throw CommandError(.notASpecification, "\(path): is not a mapping: no struct in it conforms to LogMapping")
    }
    guard found.count == 1 else {
      let names = found.map(\.name).joined(separator: ", ")
      throw CommandError(.notASpecification, "\(path): has several mappings: \(names); put each in a separate file")
    }
    if let complaint = MappingMembers(of: first.name, in: parts.map(\.source).joined(separator: "\n")).complaint {
      throw CommandError(.notASpecification, "\(path): \(complaint)")
    }
    mapping = first
  }

  /// Returns the added file and its continuations.
  @discardableResult private mutating func add(_ path: String) throws(CommandError) -> [SourceFile] {
    let other = try SourceFile(path: path)
    if sources.contains(where: { $0.url.standardizedFileURL.path == other.url.standardizedFileURL.path }) {
      throw CommandError(.usage, "\(path): is already being compiled with the specification; leave it out")
    }
    // Swift distinguishes private declarations by their file's name, so file names must be unique.
    if let same = sources.first(where: { $0.name == other.name }) {
      throw CommandError(
        .usage, "\(path): \(same.path) has the same name, but files that are compiled together need different names")
    }
    companions.append(other)
    return try [other] + addFiles(namedIn: other)
  }

  /// Matches a comment such as `// distcheck: with messages.swift`. The path is relative to the file's folder.
  ///
  /// Any spacing is accepted for `continued in`. If that comment were ignored, the specification could lose its
  /// properties and still compile.
  package static var directive: Regex<(Substring, kind: Substring, path: Substring)> {
    /(?m)^(?:\/\/ distcheck: +|[\u{FEFF}\h]*\/\/+\h*(?i:distcheck):\h*(?=continued))(?<kind>with|continued in) (?<path>.+?)\h*$/
  }

  /// Reads the specification file at a path. For a folder, reads all its specification files, sorted by name.
  ///
  /// - Parameter others: The companions from `--with`, which are not allowed for a folder.
  package static func files(at path: String, with others: [String] = []) throws(CommandError) -> [SpecificationFile] {
    var isFolder: ObjCBool = false
    guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
      throw CommandError(.usage, "\(path): no such file or folder" + Spelling.suggestion(forPath: path))
    }
    guard isFolder.boolValue else { return [try SpecificationFile(path: path, with: others)] }
    if !others.isEmpty { throw CommandError(.usage, "\(path): is a folder; --with needs a single specification") }
    guard let names = try? FileManager.default.contentsOfDirectory(atPath: path) else {
      throw CommandError(.usage, "\(path): the folder cannot be read")
    }
    var files: [SpecificationFile] = []
    for name in names.sorted() where name.hasSuffix(".swift") {
      let file = path.hasSuffix("/") ? path + name : "\(path)/\(name)"
      do {
        files.append(try SpecificationFile(path: file))
      } catch  where error.lacksSpecification {
        continue  // a folder may hold other Swift files
      }
    }
    if files.isEmpty { throw CommandError(.notASpecification, "\(path): the folder has no specifications") }
    return files
  }

  package static func file(
    at path: String, with others: [String], command: String
  ) throws(CommandError) -> SpecificationFile {
    var isFolder: ObjCBool = false
    if FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), isFolder.boolValue {
      throw CommandError(.usage, "\(path): is a folder; \(command) takes one specification")
    }
    return try files(at: path, with: others)[0]
  }

  private static let protocols: [StaticString] = ["Specification"]

  private static let noSpecification =
    "is not a specification: it does not declare a \"struct Name: Specification\""

  private static func declarations(of kinds: [StaticString], in file: SourceFile) throws(CommandError) -> [Declaration]
  {
    try structs(conformingTo: kinds, in: file).map { result throws(CommandError) in try result.get() }
  }

  /// The declaration of each conforming struct, or an error if one of its generic parameters is not a size.
  private static func structs(conformingTo kinds: [StaticString], in file: SourceFile) -> [Result<
    Declaration, CommandError
  >] {
    var scanner = SourceScanner(file.source)
    var found: [Result<Declaration, CommandError>] = []
    var token = scanner.next()
    while let current = token {
      token = scanner.next()
      guard scanner.isWord(current, "struct"), case .word(let name)? = token else { continue }
      token = scanner.next()
      let parameters = token == .sign(UInt8(ascii: "<")) ? Self.parameters(&scanner, &token) : []
      guard token == .sign(UInt8(ascii: ":")), conforms(to: kinds, &scanner, &token) else { continue }
      found.append(declaration(named: scanner.text(name), parameters: parameters, in: file))
    }
    return found
  }

  private static func declaration(named name: String, parameters: [String], in file: SourceFile) -> Result<
    Declaration, CommandError
  > {
    var sizeNames: [String] = []
    for parameter in parameters {
      let parts = parameter.split(separator: " ")
      guard parts.count == 4, parts[0] == "let", parts[2] == ":", parts[3] == "Int" else {
        let message =
          "\(file.path): \(name): the generic parameter \"\(parameter)\" is not an integer; write \"let n: Int\""
        return .failure(CommandError(.notASpecification, message + adviceForType(parts.first)))
      }
      sizeNames.append(String(parts[1]))
    }
    return .success(Declaration(name: name, sizeNames: sizeNames))
  }

  /// Advice to append to the error message for a generic type parameter. Empty for other kinds of parameter.
  private static func adviceForType(_ name: Substring?) -> String {
    guard let name, name != "let", name != "each" else { return "" }
    return " for a size, or remove the parameter and choose a type inside the struct: typealias \(name) = <#type#>"
  }

  /// Reads a list of generic parameters, and returns the tokens of each parameter joined by spaces. Afterwards, `token`
  /// is the first token after the list.
  private static func parameters(_ scanner: inout SourceScanner, _ token: inout SourceScanner.Token?) -> [String] {
    var words: [String] = []
    token = scanner.next()
    while let current = token, current != .sign(UInt8(ascii: "{")) {
      token = scanner.next()
      if current == .sign(UInt8(ascii: ">")) { break }
      switch current {
      case .sign(let sign): words.append(String(UnicodeScalar(sign)))
      case .word(let range): words.append(scanner.text(range))
      }
    }
    var parameters = words.split(separator: ",", omittingEmptySubsequences: false)
    if parameters.last?.isEmpty == true { parameters.removeLast() }
    return parameters.map { $0.joined(separator: " ") }
  }

  private static func conforms(
    to protocols: [StaticString], _ scanner: inout SourceScanner, _ token: inout SourceScanner.Token?
  ) -> Bool {
    var conforms = false
    var isQualified = false
    token = scanner.next()
    while let current = token, !scanner.isWord(current, "struct") {
      token = scanner.next()
      if current == .sign(UInt8(ascii: "{")) { return conforms }
      if protocols.contains(where: { scanner.isWord(current, $0) }) && !isQualified { conforms = true }
      // `DistCheck.Specification` is the library's protocol, but `Other.Specification` is not.
      if current == .sign(UInt8(ascii: ".")) { continue }
      let isLibrary = scanner.isWord(current, "DistCheck") || scanner.isWord(current, "DistCheckSwift")
      isQualified = token == .sign(UInt8(ascii: ".")) && !isLibrary
    }
    return false
  }

  /// A hash of all source files. If the file imports modules of a package, this waits until they are built.
  package var fingerprint: String {
    let modules = (try? packageBuild.modules(of: SwiftPackage(around: self))) ?? ImportedModules()
    return Checksum.name(of: sources.map(\.source).joined(separator: "\n--\n") + modules.fingerprint)
  }
}
