import ArgumentParser
import DistCheckDriver
import DistCheckReporting
import Foundation

struct NewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new", abstract: "Create a working starter specification.",
    discussion: """
      This also writes compile_flags.txt in the same folder, which enables code completion in any editor that uses \
      sourcekit-lsp.
      """)

  @Argument(
    help: "The name of the specification, or the path of its file, such as leader-lease or Specs/leader-lease.swift.",
    completion: .file())
  var name: String

  enum Style: String, ExpressibleByArgument, CaseIterable { case actions, program }

  @Option(
    help: """
      The style of the specification: guarded actions over Swift's collections, as in the tutorial, or a program of \
      roles that call a server. (default: actions)
      """
  )
  var style: Style?

  @Option(
    help: ArgumentHelp(
      """
      Start from a copy of a specification in the catalogue, such as raft. "distcheck help specs" lists them all.
      """,
      valueName: "name"),
    completion: .catalogue)
  var from: String?

  /// Names used by the templates, or by the code that they are compiled with. A struct with such a name would shadow
  /// them.
  private static let taken: Set<String> = [
    "Action", "Actions", "Always", "Any", "BitwiseCopyable", "Bool", "CheckedSpecificationMain", "Client", "DistCheck",
    "ID", "Initial", "Int", "Kind", "Message", "Model", "Models", "Network", "NetworkMessage", "Optional", "Properties",
    "Protocol", "Self", "Set", "Sometimes", "Specification", "SpecificationProgram", "State", "String", "Swift", "Type",
    "Call", "Clients", "Line", "Locals", "Loop", "On", "Request", "Role", "Serve", "Service", "Variables", "Void",
    "DistCheckSwift", "Array", "Phase", "UnboundedNetwork",
  ]

  private static let flagsFile: String = "compile_flags.txt"

  func validate() throws {
    if name.isEmpty { throw ValidationError("new: the name is empty") }
    if style != nil && from != nil { throw ValidationError("--style and --from cannot be used together") }
  }

  func run() throws {
    let path = name.hasSuffix(".swift") ? name : name + ".swift"
    let type = try typeName(of: path)
    let url = URL(fileURLWithPath: path)
    let original = try from.map(Self.catalogued)
    var files = [(path: path, text: original.map(Self.withoutCounts) ?? (style ?? .actions).template(type: type))]

    // Copy the files that the specification is compiled with into the same folder, unless they are already there.
    for directive in files[0].text.matches(of: SpecificationFile.directive) {
      let other = Self.neighbour(of: path, named: String(directive.path))
      if other == path {
        throw CommandError(.usage, "\(path): \(from ?? "") needs another file with this name; choose a different name")
      }
      let text = try Self.catalogued(String(directive.path)).joinedSource
      if (try? String(contentsOfFile: other, encoding: .utf8)) != text { files.append((other, text)) }
    }

    // A dangling symbolic link also counts as an existing file.
    if let file = files.first(where: { (try? FileManager.default.attributesOfItem(atPath: $0.path)) != nil }) {
      throw CommandError(.usage, "\(file.path): already exists; nothing was changed")
    }

    for file in files {
      do { try Data(file.text.utf8).write(to: URL(fileURLWithPath: file.path), options: .withoutOverwriting) } catch {
        throw CommandError(.internalError, "\(file.path): cannot be written: \(systemReason(error))")
      }
    }

    if writeEditorFlags(in: url.deletingLastPathComponent()) {
      let flags = Self.neighbour(of: path, named: Self.flagsFile)
      Terminal.print("wrote \(flags), which editors need for code completion")
    }
    let others = files.count > 1 ? ", with \(files.dropFirst().map(\.path).joined(separator: " and "))" : ""
    Terminal.print("created \(path)\(others); check it with: distcheck \(path.shellPath)")
  }

  /// The path of another file in the same folder, with the folder spelled as the user gave it.
  private static func neighbour(of path: String, named name: String) -> String {
    String(path.lastIndex(of: "/").map { path[...$0] } ?? "") + name
  }

  /// The source without its expected state counts, which the first edit would invalidate.
  private static func withoutCounts(_ file: SpecificationFile) -> String {
    file.joinedSource.replacing(/`?Companions\/[\w-]+\.swift`?(?=[ ,.])/, with: "the rest of this file")
      .replacing("The folder Companions", with: "The rest of this file").replacing(
        /(\.expects\()\s*(\.\w+(?:\("[^"]*"\))?)(?:,\s*(?:distinctStates|generatedStates|depth): [\d_]+)+\s*/
      ) { $0.1 + $0.2 }
      .replacing(/(?m)^\h*\.expects\(\.holds\)\n|\.expects\(\.holds\)/, with: "")
  }

  private static func catalogued(_ given: String) throws -> SpecificationFile {
    let name = String(given.trimmingPrefix("Specs/").dropLast(given.hasSuffix(".swift") ? ".swift".count : 0))
    let all = try Installation.names(in: "Specs", suffix: ".swift")
    guard all.contains(name) else {
      let alike = all.filter { $0.contains(name.lowercased()) }
      let names = alike.prefix(10).joined(separator: ", ")
      let advice = alike.isEmpty ? "run distcheck help specs for a list" : "similar names: \(names)"
      throw CommandError(.usage, "--from \(given): is not in the catalogue; \(advice)")
    }
    return try SpecificationFile(path: Installation.shared("Specs").appending(path: "\(name).swift").path)
  }

  private func typeName(of path: String) throws(CommandError) -> String {
    // "name/" and "/" name folders.
    let file = path.split(separator: "/", omittingEmptySubsequences: false).last.map(String.init) ?? ""
    let words = file.dropLast(".swift".count).split { !$0.isLetter && !$0.isNumber }
    let type = words.map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
    guard let first = type.first, first.isLetter, type.allSatisfy({ $0.isASCII }) else {
      throw CommandError(
        .usage, "\(name): a specification's name must start with a letter, and contain only letters, digits and dashes")
    }
    if from == nil && Self.taken.contains(type) {
      throw CommandError(
        .usage, "\(name): \(type) is already used by Swift or distcheck; choose another name, such as my-\(name)")
    }
    return type
  }

  /// Tells sourcekit-lsp how the Swift files of a folder are compiled, in `compile_flags.txt`.
  ///
  /// A file that distcheck wrote earlier is replaced, because the library may have moved. The specification has already
  /// been written, so a failure here is only a warning.
  ///
  /// - Returns: Whether the file was written.
  private func writeEditorFlags(in folder: URL) -> Bool {
    let file = folder.appending(path: Self.flagsFile)
    let common = ["-swift-version", "6", "-parse-as-library", "-module-name", "CheckedSpecification"]
    do {
      let flags = try CompiledLibrary().compilerFlags + common
      if (try? FileManager.default.attributesOfItem(atPath: file.path)) != nil {
        let old = (try? String(contentsOf: file, encoding: .utf8))?.split(separator: "\n").map(String.init) ?? []
        guard old.suffix(common.count) == common[...] else {
          Terminal.complain(
            """
            \(file.relativePath): already exists and was left unchanged; for editor support, add these flags, one per \
            line: \(flags.joined(separator: " "))
            """)
          return false
        }
      }
      try Data((flags.joined(separator: "\n") + "\n").utf8).write(to: file, options: .atomic)
      return true
    } catch {
      Terminal.complain(
        """
        \(file.relativePath), which editors need, could not be written: \
        \((error as? CommandError)?.message ?? systemReason(error))
        """
      )
      return false
    }
  }
}
