import ArgumentParser
import DistCheckDriver
import DistCheckReporting
import Foundation

/// The command line: `distcheck Specs/raft.swift`.
struct Command: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "distcheck",
    abstract: "A model checker for distributed protocols, whose specifications are written in Swift.",
    discussion: """
        distcheck new lock          creates a starter specification
        distcheck lock.swift        checks all its models
        distcheck lock.swift --model "careless server" --lanes
                                    draws one model's counterexample

      "distcheck help brief" explains how to write a specification, "distcheck help topics" lists the pages of the \
      manual, "distcheck help ValueSet" describes a type, and "distcheck help exit-codes" says what each exit code means.
      """,
    version: Product.description,
    groupedSubcommands: [
      CommandGroup(
        name: "Design",
        subcommands: [CheckCommand.self, NewCommand.self, WatchCommand.self, SimulateCommand.self, ProveCommand.self]),
      CommandGroup(
        name: "Insight",
        subcommands: [
          ExploreCommand.self, GraphCommand.self, DiffCommand.self, OutcomesCommand.self, FallaciesCommand.self,
          MutateCommand.self,
        ]),
      CommandGroup(
        name: "Real system",
        subcommands: [DriveCommand.self, VerifyCommand.self, HistoryCommand.self, LogCommand.self, ServeCommand.self]),
      CommandGroup(name: "Other", subcommands: [ResumeCommand.self, MergeCommand.self, DoctorCommand.self]),
    ],
    defaultSubcommand: CheckCommand.self)

  static var names: [String] { configuration.subcommands.compactMap { $0.configuration.commandName } + ["help"] }

  static func parsed(_ arguments: [String]) throws -> any ParsableCommand {
    try Repetitions.refuse(arguments)
    try refuseMistypedCommand(in: arguments)
    return try subcommand(for: arguments) ?? parseAsRoot(arguments)
  }

  /// Rejects a first argument that resembles a command, which `check` would otherwise take for a path.
  private static func refuseMistypedCommand(in arguments: [String]) throws(CommandError) {
    guard let word = arguments.first, word.allSatisfy(\.isLetter), !names.contains(word),
      ![word, word + ".swift"].contains(where: FileManager.default.fileExists(atPath:)),
      let meant = word == "version" ? "--version" : Spelling.closest(to: word, among: names)
    else { return }
    throw CommandError(.usage, "\(word): no such command, file or folder; did you mean distcheck \(meant)?")
  }

  /// Parses an ordinary command line without going through the root command.
  ///
  /// The root command would collect all the options of `check` two more times, which in a debug build accounts for a
  /// third of a short run.
  ///
  /// - Returns: Nil for invalid command lines and requests for help, whose messages need the root command.
  private static func subcommand(for arguments: [String]) -> (any ParsableCommand)? {
    guard let first = arguments.first, first != "help", !first.hasPrefix("-") else { return nil }
    let named = configuration.subcommands.first { $0.configuration.commandName == first }
    return try? (named ?? CheckCommand.self).parse(Array(arguments.dropFirst(named == nil ? 0 : 1)))
  }
}

package enum Main {
  package static func main() async { await withTaskExecutorPreference(.largeStacks) { await runAndExit() } }

  private static func runAndExit() async {
    let isDistributed = CommandLine.arguments.prefix { $0 != "--" }.contains("--distributed")
    if isDistributed { Membership.begin() }
    var error = await run()
    if isDistributed, let code = error as? ExitCode { error = ExitCode(await Membership.end(with: code.rawValue)) }
    PrivateFolder.removeAll()
    Command.exit(withError: error)
  }

  /// Returns the command's error or exit code, or nil on success.
  private static func run() async -> (any Error)? {
    do {
      let arguments = Array(CommandLine.arguments.dropFirst())
      if arguments.isEmpty {
        // Exit with an error, so that a script that passes an empty list of files does not succeed without checking
        // anything.
        Terminal.put(text: Command.helpMessage() + "\n")
        return ExitCode(Status.usage)
      }
      if let script = CompletionScript.text(askedFor: arguments) {
        Terminal.put(text: script)
        return nil
      }
      if try await Manual.show(askedFor: arguments) { return nil }

      var command = try parseAndRemoveReports(arguments)
      (command as? any TimeLimited)?.limitCompilation()
      if var command = command as? any AsyncParsableCommand {
        try await command.run()
      } else {
        try command.run()
      }
      return nil
    } catch let code as ExitCode {
      return code
    } catch  where !(error is CommandError) && Command.exitCode(for: error) == .success {
      // The parser reports --help and --version by throwing, so print their text here.
      guard let help = OptionGroups.sorted(Command.fullMessage(for: error)) else { return error }
      Terminal.put(text: help)
      return nil
    } catch {
      let refusal = refusal(for: error)
      Terminal.complain(refusal.message, details: refusal.details)
      return ExitCode(refusal.status)
    }
  }

  private static func parseAndRemoveReports(_ arguments: [String]) throws -> any ParsableCommand {
    let reports: EarlierReports = EarlierReports(namedIn: arguments)
    do {
      let command: any ParsableCommand = try Command.parsed(arguments)
      // The parser returns a command of its own for --help.
      if Command.configuration.subcommands.contains(where: { $0 == type(of: command) }) { reports.remove() }
      return command
    } catch {
      if Command.exitCode(for: error) != .success { reports.removeRecognised() }
      throw error
    }
  }

  static func refusal(for error: any Error) -> CommandError {
    if error is CommandError || error is CocoaError { return CommandError(error) }
    let message = Command.message(for: error)
    // An option's own error message already names the option and the value, so drop the parser's prefix.
    let own = message.firstMatch(of: /(?s)' is invalid for '[^']*': (--.*)/).map { String($0.1) }
    return CommandError(.usage, "\(own ?? message) (see distcheck --help)")
  }
}

extension ExitCode {
  init(_ status: Status) { self.init(status.exitCode) }
}

extension Status {
  func exitUnlessSuccess() throws { if self != .success { throw ExitCode(self) } }
}
