import DistCheckDriver
import DistCheckReporting
import Foundation

/// `distcheck help TOPIC`: the installed pages of `Documentation`.
enum Manual {
  /// Prints the page that a command line asks for. A command's help takes precedence over a page with the same name,
  /// unless the name is capitalised like the page: `outcomes` is the command, and `Outcomes` is the page.
  ///
  /// - Returns: False for any other command line.
  static func show(askedFor arguments: [String]) async throws(CommandError) -> Bool {
    guard arguments.count == 2, arguments[0] == "help", case let topic = arguments[1], !topic.hasPrefix("-"),
      !Command.names.contains(topic)
    else { return false }
    let text = topic == "topics" ? try index : try await page(topic)
    for line in text.trimmingCharacters(in: .newlines).components(separatedBy: "\n") { Terminal.print(line) }
    return true
  }

  /// The page of each topic that has another name, and its heading if the topic is only a section.
  private static let sections: [String: (page: String, heading: String?)] = [
    "brief": ("Language", nil),
    "exit-codes": ("Commands", "Exit codes"), "time": ("Faults", "Time"), "outcomes": ("Liveness", "Outcomes"),
    "explanations": ("Exploring", "Why an action is not enabled"), "scenarios": ("Validation", "Scenarios"),
    "mutation": ("Validation", "What the properties do not check"), "symmetry": ("Reduction", "Symmetry"),
    "logformats": ("Logs", "The forms of a log"), "historyformats": ("Histories", "The forms of a history"),
    "historyobjects": ("Histories", "Your own data type"), "checkpoints": ("LargeSearches", "Checkpoints"),
    "cluster": ("LargeSearches", "Many machines"), "search": ("Engine", "The search"),
    "selfcheck": ("Compilation", "Self-checks"), "representation": ("Storage", "States as bytes"),
  ]

  /// The groups of pages, read from the manual's index, which holds the only list of them.
  static var groups: [(title: Substring, pages: [(topic: Substring, subject: Substring, file: URL)])] {
    get throws(CommandError) {
      let readme = try Installation.shared("Documentation/README.md")
      return try text(of: readme).components(separatedBy: "\n### ").dropFirst().map { group in
        let pages = group.matches(of: /\n- \[(\w+)\]\(([^)]+)\): (.*)/).map {
          (topic: $0.1, subject: $0.3, file: readme.deletingLastPathComponent().appending(path: $0.2))
        }
        return (group.prefix { $0 != "\n" }, pages)
      }
    }
  }

  private static var index: String {
    get throws(CommandError) {
      let lines = try groups.flatMap { title, pages in
        ["", String(title)]
          + pages.map {
            "  \($0.topic.padding(toLength: max(14, $0.topic.count), withPad: " ", startingAt: 0)) \($0.subject)"
          }
      }
      let folder = try Installation.shared("Documentation").path
      return (["distcheck help TOPIC prints a page. The pages are in \(folder)."] + lines).joined(separator: "\n")
    }
  }

  /// Returns the text of a topic. Pages link to each other as `Proofs.md` or `Engine/Tables.md`, so those forms are
  /// accepted too.
  static func page(_ name: String) async throws(CommandError) -> String {
    let wanted = name.lowercased().replacing(/^engine\/|\.md$/, with: "")
    let section = sections[wanted]
    let topic = section?.page.lowercased() ?? wanted
    guard
      let file = try groups.flatMap(\.pages).first(where: { $0.topic.lowercased() == topic.replacing("-", with: "") })?
        .file
    else {
      return try await declaration(name)
    }
    let page = try text(of: file)
    guard let heading = section?.heading, let start = page.range(of: "\n## \(heading)\n") else { return page }
    let rest = page[start.upperBound...]
    return "# \(heading)\n" + rest[..<(rest.range(of: "\n## ")?.lowerBound ?? rest.endIndex)]
  }

  private static func declaration(_ name: String) async throws(CommandError) -> String {
    // Fall back on an empty index, so that a mistyped command or page name still gets a spelling suggestion when the
    // toolchain does not work.
    var reference = ReferenceIndex([])
    var problem = "there is no such command, page or declaration"
    do {
      reference = ReferenceIndex(try await LibraryDeclaration.all())
    } catch {
      problem =
        "there is no such command or page, and declarations cannot be looked up (\(CommandError(error).message))"
    }
    if let text = reference.text(for: name) { return text }

    let pages = try groups.flatMap(\.pages).map { $0.topic.lowercased() }
    let topics = Command.names + ["topics"] + pages + Array(sections.keys)
    let meant = Spelling.closest(to: name, among: topics) ?? Spelling.closest(to: name, among: reference.names)
    let advice = meant.map { "did you mean distcheck help \($0)?" } ?? "run distcheck help topics to list the pages"
    throw CommandError(.usage, "help \(name): \(problem); \(advice)")
  }

  private static func text(of file: URL) throws(CommandError) -> String {
    do { return try String(contentsOf: file, encoding: .utf8) } catch {
      throw CommandError(.internalError, "\(file.path): cannot be read: \(systemReason(error))")
    }
  }
}
