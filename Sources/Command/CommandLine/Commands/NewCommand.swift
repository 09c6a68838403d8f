import ArgumentParser
import DistCheckDriver
import DistCheckReporting
import Foundation

/// `distcheck new` writes a starter specification to edit.
struct NewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new", abstract: "Write a specification that runs, to start from.",
    discussion: "Beside it goes compile_flags.txt, which gives completion in any editor with sourcekit-lsp.")

  @Argument(
    help: "The name of the specification, or the path of its file: leader-lease, Specs/leader-lease.swift.",
    completion: .file())
  var name: String

  enum Style: String, ExpressibleByArgument, CaseIterable { case actions, program }

  @Option(
    help: "Sequential programs that call a server, or guarded actions as in papers. (default: program)"
  )
  var style: Style?

  @Option(
    help: ArgumentHelp(
      "Begin with a copy from the catalogue, which \"distcheck help specs\" lists: raft.", valueName: "name"),
    completion: .catalogue)
  var from: String?

  /// Names used by the templates, or by the code that they are compiled with. A struct with such a name would shadow
  /// them.
  private static let taken: Set<String> = [
    "Action", "Actions", "Always", "Any", "BitwiseCopyable", "Bool", "CheckedSpecificationMain", "Client", "DistCheck",
    "ID", "Initial", "Int", "Kind", "Message", "Model", "Models", "Network", "NetworkMessage", "Optional", "Properties",
    "Protocol", "Self", "Set", "Sometimes", "Specification", "SpecificationProgram", "State", "String", "Swift", "Type",
    "Call", "Clients", "Line", "Locals", "Loop", "On", "Request", "Role", "Serve", "Service", "Variables", "Void",
  ]

  func validate() throws {
    if name.isEmpty { throw ValidationError("new: the name is empty") }
    if style != nil && from != nil { throw ValidationError("--style and --from exclude each other") }
  }

  func run() throws {
    let path = name.hasSuffix(".swift") ? name : name + ".swift"
    let type = try typeName(of: path)
    let url = URL(fileURLWithPath: path)
    let original = try from.map(Self.catalogued)
    var files = [(path: path, text: original.map(Self.withoutCounts) ?? (style ?? .program).template(type: type))]

    // Copy the files that the specification is compiled with into the same folder, unless they are already there.
    for directive in files[0].text.matches(of: SpecificationFile.directive) {
      let other = String((path.lastIndex(of: "/").map { path[...$0] } ?? "") + directive.path)
      if other == path {
        throw CommandError(.usage, "\(path): is the name of a file that \(from ?? "") needs; choose another")
      }
      let text = try Self.catalogued(String(directive.path)).joinedSource
      if (try? String(contentsOfFile: other, encoding: .utf8)) != text { files.append((other, text)) }
    }

    // A dangling symbolic link also counts as an existing file.
    if let file = files.first(where: { (try? FileManager.default.attributesOfItem(atPath: $0.path)) != nil }) {
      throw CommandError(.usage, "\(file.path): exists already; nothing was changed")
    }

    for file in files {
      do { try Data(file.text.utf8).write(to: URL(fileURLWithPath: file.path), options: .withoutOverwriting) } catch {
        throw CommandError(.internalError, "\(file.path): cannot be written: \(systemReason(error))")
      }
    }

    writeEditorFlags(in: url.deletingLastPathComponent())
    let others = files.count > 1 ? ", with \(files.dropFirst().map(\.path).joined(separator: " and "))" : ""
    Terminal.print("\(path) is written\(others); check it with: distcheck \(path.shellPath)")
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
      let advice =
        alike.isEmpty ? "distcheck help specs lists what it has" : "it has \(alike.prefix(10).joined(separator: ", "))"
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
        .usage, "\(name): a specification's name begins with a letter and has letters, digits and dashes")
    }
    if from == nil && Self.taken.contains(type) {
      throw CommandError(
        .usage, "\(name): \(type) is a name of Swift or of distcheck; choose another, such as my-\(name)")
    }
    return type
  }

  /// Tells sourcekit-lsp how the Swift files of a folder are compiled, in `compile_flags.txt`.
  ///
  /// A file that distcheck wrote earlier is replaced, because the library may have moved. The specification has already
  /// been written, so a failure here is only a warning.
  private func writeEditorFlags(in folder: URL) {
    let file = folder.appending(path: "compile_flags.txt")
    let common = ["-swift-version", "6", "-parse-as-library", "-module-name", "CheckedSpecification"]
    do {
      let flags = try CompiledLibrary().compilerFlags + common
      if (try? FileManager.default.attributesOfItem(atPath: file.path)) != nil {
        let old = (try? String(contentsOf: file, encoding: .utf8))?.split(separator: "\n").map(String.init) ?? []
        guard old.suffix(common.count) == common[...] else {
          return Terminal.complain(
            "\(file.relativePath): exists already and stays as it is; an editor needs these lines in it: "
              + flags.joined(separator: " "))
        }
      }
      try Data((flags.joined(separator: "\n") + "\n").utf8).write(to: file, options: .atomic)
    } catch {
      Terminal.complain(
        "\(file.relativePath), which editors need, is not written: \((error as? CommandError)?.message ?? systemReason(error))"
      )
    }
  }
}
