import ArgumentParser
import DistCheckDriver
import DistCheckReporting

/// The command line: `distcheck Specs/raft.swift`.
struct Command: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "distcheck",
    abstract: "Checks specifications of distributed protocols, and shows how to break them.",
    discussion: """
      "distcheck help language" prints the language of specifications on one page, and "distcheck help topics" lists the \
      other pages of the manual.

      Exit codes:
        0   every expectation is met
        1   with distcheck mutate --strict: no property notices some change
        10  an assumption of a specification is false, or an expected violation or count did not occur
        11  a deadlock
        12  a safety property is violated, a log is rejected, or a history violates a model that was asked for
        13  a liveness property is violated
        20  inconclusive: a bound, a budget or a signal stopped the search
        64  wrong usage
        65  a file does not compile or is not a specification; a log or a history cannot be read
        70  distcheck itself failed, or its surroundings did: no compiler, a full disk
        75  a specification failed while running: overflow, capacity, index; it is not deterministic; two builds differ
      With several models, the most serious result decides: 70, 65, 64, 75, 12, 13, 11, 10, 20.
      """,
    version: Product.version,
    subcommands: [
      CheckCommand.self, SimulateCommand.self, VerifyCommand.self, OutcomesCommand.self, FallaciesCommand.self,
      ProveCommand.self, HistoryCommand.self,
      ExploreCommand.self, WatchCommand.self, GraphCommand.self, DiffCommand.self, MutateCommand.self, LogCommand.self,
      ServeCommand.self,
      ResumeCommand.self, MergeCommand.self, NewCommand.self, DoctorCommand.self,
    ],
    defaultSubcommand: CheckCommand.self)

  static var names: [String] { configuration.subcommands.compactMap { $0.configuration.commandName } + ["help"] }
}

@main
enum Main {
  static func main() async {
    let isDistributed = CommandLine.arguments.prefix { $0 != "--" }.contains("--distributed")
    if isDistributed { Membership.begin() }
    var error = await run()
    if isDistributed, let code = error as? ExitCode { error = ExitCode(await Membership.end(with: code.rawValue)) }
    PrivateFolder.removeAll()
    Command.exit(withError: error)
  }

  /// What the command ends with; nil where all is well.
  private static func run() async -> (any Error)? {
    do {
      let arguments = Array(CommandLine.arguments.dropFirst())
      if let script = CompletionScript.text(askedFor: arguments) {
        Terminal.put(text: script)
        return nil
      }
      if try Manual.show(askedFor: arguments) { return nil }
      try Repetitions.refuse(arguments)
      var command = try Command.parseAsRoot()
      if var command = command as? any AsyncParsableCommand {
        try await command.run()
      } else {
        try command.run()
      }
      return nil
    } catch let error as CommandError {
      Terminal.complain(error.message)
      return ExitCode(error.status)
    } catch let code as ExitCode {
      return code
    } catch  where Command.exitCode(for: error) == .success {
      return error  // --help and --version
    } catch {
      Terminal.complain(message(for: error) + " (see distcheck --help)")
      return ExitCode(.usage)
    }
  }

  /// An option's own refusal of a value names both already, so the parser's words before it are left out.
  private static func message(for error: any Error) -> String {
    let message = Command.message(for: error)
    return message.firstMatch(of: /(?s)' is invalid for '[^']*': (--.*)/).map { String($0.1) } ?? message
  }
}

/// Options that were given twice: of two values one would be ignored.
enum Repetitions {
  /// Each of these adds to those before.
  private static let lists: Set<Substring> = [
    "--model", "--witness", "--with", "--config", "--goal", "--show", "--field", "--function", "--ignore", "--line",
  ]
  /// These give a verdict on one model, which must not pass for a verdict on two.
  private static let commandsOfOneModel: Set<String> = ["prove", "verify"]

  static func refuse(_ arguments: some Collection<String>) throws(CommandError) {
    let lists = lists.subtracting(commandsOfOneModel.contains(arguments.first ?? "") ? ["--model"] : [])
    var seen: Set<Substring> = []
    // A value that begins with a dash is joined to its option by "=", so what begins so is an option.
    for argument in arguments.prefix(while: { $0 != "--" }) where argument.hasPrefix("--") {
      let name = argument.prefix { $0 != "=" }
      if !lists.contains(name) && !seen.insert(name).inserted {
        throw CommandError(.usage, "\(name): is given twice (see distcheck --help)")
      }
    }
  }
}
