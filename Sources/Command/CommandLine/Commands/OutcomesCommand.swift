import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

/// `distcheck outcomes` reports which goals can still be reached, and which steps decide that.
struct OutcomesCommand: AsyncParsableCommand, StateLimited, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "outcomes",
    abstract: "Say which goals can still be reached from each state of a model, and which steps settle that.",
    discussion: """
      Goals are the Sometimes and Eventually properties of the model. For consensus, the goals "decides 0" and "decides 1" give \
      the valence of each state. If the state has a network, the report also says how many messages each goal takes.
      """)

  @OptionGroup var choice: ModelChoice
  @OptionGroup var environment: EnvironmentOptions

  @Option(
    name: .customLong("goal"), parsing: .singleValue,
    help: "A Sometimes or Eventually property; several can be given. (default: all)")
  var goals: [String] = []

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "Give up if there are more states than this."

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "Give up after this time: 90, 90s, 5m, 2h."

  @OptionGroup var json: JSONFlag

  @OptionGroup var full: FullFlag

  func validate() throws {
    if json.isSet && full.isSet { throw ValidationError("--json has whole states already: leave out --full") }
  }

  func run() async throws {
    let chosen = try await choice.compile(for: "outcomes", faults: environment.faults).chosen
    let limit = timeout.limit
    let events = try await chosen.ask(
      .outcomes(chosen.subject, goals: goals, maxStates: maxStates.count, timeoutMilliseconds: limit?.milliseconds),
      deadline: limit?.deadline)
    guard case .outcomes(let report)? = events.last else { throw CommandError.noReport }
    let command = report.undecided.map {
      chosen.runner.replayCommand(choice.constants.settings, choice.compilation.companions, $0.token)
    }
    var options = TextRecorder.Options()
    options.isFull = full.isSet
    Terminal.recorders(writesJSON: json.isSet, options).record(.outcomes(report, replayCommand: command))
  }
}
