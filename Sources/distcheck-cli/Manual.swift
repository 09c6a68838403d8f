import DistCheckDriver
import DistCheckReporting
import Foundation

/// `distcheck help TOPIC`: the installed pages of `Documentation`.
enum Manual {
  /// Prints the page that a command line asks for. The help of a command goes before a page of the same name, unless that
  /// is written as the page is: `outcomes`, `Outcomes`.
  ///
  /// - Returns: False for any other command line.
  static func show(askedFor arguments: [String]) throws(CommandError) -> Bool {
    guard arguments.count == 2, arguments[0] == "help", case let topic = arguments[1], !topic.hasPrefix("-"),
      !Command.names.contains(topic)
    else { return false }
    let text = topic == "topics" ? try index : try page(topic)
    for line in text.trimmingCharacters(in: .newlines).components(separatedBy: "\n") { Terminal.print(line) }
    return true
  }

  /// Each topic with its file.
  static var pages: [(topic: String, file: URL)] {
    get throws(CommandError) {
      let folder = try Installation.shared("Documentation")
      return try Installation.names(in: "Documentation", suffix: ".md").map { ($0, folder.appending(path: "\($0).md")) }
        + [("Specs", try Installation.shared("Specs").appending(path: "README.md"))]
    }
  }

  private static var index: String {
    get throws(CommandError) {
      let lines = try pages.map { topic, file in
        let title = (try? String(contentsOf: file, encoding: .utf8))?.prefix { $0 != "\n" }.drop { "# ".contains($0) }
        return "  \(topic.padding(toLength: max(16, topic.count), withPad: " ", startingAt: 0)) \(title ?? "")"
      }
      let folder = try Installation.shared("Documentation").path
      return (["distcheck help TOPIC prints a page. The pages are in \(folder).", ""] + lines).joined(separator: "\n")
    }
  }

  /// Pages link to each other as `Proofs.md`, so that is a name too.
  private static func page(_ name: String) throws(CommandError) -> String {
    let wanted = name.lowercased()
    guard
      let file = try pages.first(where: { [$0.topic.lowercased(), "\($0.topic.lowercased()).md"].contains(wanted) })?
        .file
    else {
      throw CommandError(
        .usage, "help \(name): there is no such command or page; distcheck help topics lists the pages")
    }
    do { return try String(contentsOf: file, encoding: .utf8) } catch {
      throw CommandError(.internalFault, "\(file.path): cannot be read: \(systemReason(error))")
    }
  }
}
