import ArgumentParser

/// A command whose help lists its options by task, with the most needed first.
protocol GroupsOptions: ParsableCommand {
  typealias HelpGroups = KeyValuePairs<String, [OptionName]>

  static var helpGroups: HelpGroups { get }
  /// Whether the help ends with the options that are in no group.
  static var listsOtherOptions: Bool { get }
}

extension GroupsOptions {
  static var listsOtherOptions: Bool { true }
}

/// ArgumentParser can group only options that are declared together, and lists the others last. So this type rearranges
/// its finished help text.
enum OptionGroups {
  static let reportsForCI: [OptionName] = [.markdown, .junit, .sarif, .codeQuality, .problems]

  /// Returns nil if the help is not that of a command with groups.
  static func sorted(_ help: String) -> String? {
    guard let start = help.firstRange(of: "\nOPTIONS:\n"), let command = command(describedBy: help) else { return nil }
    var entries: [(name: Substring, text: String)] = []
    for line in help[start.upperBound...].split(separator: "\n") {
      if line.hasPrefix("  -") || entries.isEmpty {
        entries.append((line.split(separator: " ").first { !$0.hasSuffix(",") } ?? "", ""))
      }
      entries[entries.count - 1].text += line + "\n"
    }

    var text = String(help[..<start.lowerBound])
    for (title, names) in command.helpGroups {
      let group = names.compactMap { name in
        entries.firstIndex { $0.name == name.description }.map { entries.remove(at: $0).text }
      }
      if !group.isEmpty { text += "\n\(title):\n" + group.joined() }
    }
    return command.listsOtherOptions ? text + "\nOTHER OPTIONS:\n" + entries.map(\.text).joined() : text
  }

  private static func command(describedBy help: String) -> (any GroupsOptions.Type)? {
    let name = help.firstMatch(of: /\nUSAGE: distcheck (\w+)/).map { String($0.1) }
    return Command.configuration.subcommands.first { $0.configuration.commandName == name } as? any GroupsOptions.Type
  }
}
