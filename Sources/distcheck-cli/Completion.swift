import ArgumentParser
import DistCheckDriver
import Foundation

/// The command line as shells complete it. `check` is the default command, but the parser's scripts know of no default, so
/// here its arguments also belong to the root.
struct CompletedCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "distcheck", version: Product.version, subcommands: Command.configuration.subcommands)

  @OptionGroup var check: CheckCommand

  /// Whether a command line asks for a script, or comes from one.
  static func isMeant(by arguments: [String]) -> Bool {
    arguments.first.map { $0 == "---completion" || $0.hasPrefix("--generate-completion-script") } ?? false
  }
}

extension CompletionKind {
  static var swiftFile: CompletionKind { .file(extensions: ["swift"]) }

  /// The models of the specifications on the command line. Nothing is compiled for that.
  static var models: CompletionKind {
    .custom { words, _, _ in
      words.map { NSString(string: $0.shellWords.first ?? "").expandingTildeInPath }.filter { $0.hasSuffix(".swift") }
        .compactMap { try? SpecificationFile(path: $0) }.flatMap(modelNames).map { $0.visible() }
    }
  }

  static var catalogue: CompletionKind {
    .custom { _, _, _ in (try? Installation.names(in: "Specs", suffix: ".swift")) ?? [] }
  }

  /// Before a file was checked, only names that stand in it as they are can be known.
  private static func modelNames(in file: SpecificationFile) -> [String] {
    if let models = try? ModelRunner(file, optimization: .auto).cachedModels { return models.map(\.name) }
    return file.source.matches(of: /\b(?:Model|Scenario)\(\s*"([^"\\]*)"/).map { String($0.1) }
  }
}
