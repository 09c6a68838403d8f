import ArgumentParser
import DistCheckDriver
import DistCheckMessages

/// `distcheck log` writes logs from the behaviours of a specification.
struct LogCommand: AsyncParsableCommand, StateLimited {
  static let configuration = CommandConfiguration(
    commandName: "log",
    abstract: "Write a random log of a specification, or sequences that take every transition of a small model.",
    discussion: """
      Each line is a step: {"action": …, "args": […], "changes": {…}}. "distcheck verify SPEC LOG" reads it, but no tour. With --mutate one \
      thing is changed. The first line then says what, and whether the specification allows the changed log all the same.
      """)

  @OptionGroup var choice: ModelChoice

  @Option(help: "The number of steps, if the run does not end before.")
  var length = 100

  @OptionGroup var seed: SeedOption

  @Flag(help: "Change one thing in the log.")
  var mutate = false

  @Flag(help: "Write sequences that take every transition at least once; each begins with a line \"initial\".")
  var tour = false

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "Refuse --tour for models with more states than this. (default: 2,000,000)"

  func validate() throws {
    if length < 1 { throw ValidationError("--length \(length): must be at least 1") }
    if length > 1_000_000 { throw ValidationError("--length \(length): must be at most 1,000,000") }
    if tour && mutate { throw ValidationError("--tour and --mutate exclude each other") }
    if tour && seed.given != nil { throw ValidationError("--tour has nothing random: leave out --seed") }
    if maxStates.count != nil && !tour { throw ValidationError("--max-states is for --tour") }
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
