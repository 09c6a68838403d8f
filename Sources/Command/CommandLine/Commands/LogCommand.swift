import ArgumentParser
import DistCheckDriver
import DistCheckMessages

struct LogCommand: AsyncParsableCommand, StateLimited {
  static let configuration = CommandConfiguration(
    commandName: "log",
    abstract:
      "Generate a random log from a specification, or step sequences that cover every transition of a small model.",
    discussion: """
      Each line is a step: {"action": …, "args": […], "changes": {…}}. "distcheck verify SPEC LOG" can read the log, \
      but not the output of --tour. With --mutate, the log has one random change. Its first line then describes the \
      change, and says whether the specification still allows the log.
      """)

  @OptionGroup var choice: ModelChoice

  @Option(help: "The maximum number of steps in the log.")
  var length = 100

  @OptionGroup var seed: SeedOption

  @Flag(help: "Make one random change to the log.")
  var mutate = false

  @Flag(
    help: "Write step sequences that together cover every transition. Each sequence starts with an \"initial\" line.")
  var tour = false

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "With --tour, give up if the model has more states than this. (default: 2,000,000)"

  func validate() throws {
    if length < 1 { throw ValidationError("--length \(length): must be at least 1") }
    if length > 1_000_000 { throw ValidationError("--length \(length): must be at most 1,000,000") }
    if tour && mutate { throw ValidationError("--tour and --mutate cannot be used together") }
    if tour && seed.given != nil { throw ValidationError("--tour is not random: leave out --seed") }
    if maxStates.count != nil && !tour { throw ValidationError("--max-states needs --tour") }
  }

  func run() async throws {
    let chosen = try await choice.compile(for: "log").chosen
    let request = Request.LogWriting(
      seed: seed.choose(), length: length, mutates: mutate,
      tourLimit: tour ? maxStates.count ?? DriveOptions().maxStates : nil)
    _ = try await chosen.ask(.write(chosen.subject, request)) { event in
      if case .line(let line) = event { print(Terminal.harmless(line, isJSON: true)) }
      return ""
    }
  }
}

extension LogCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .length, .seed, .tour, .mutate, .constants]
  ]
}
