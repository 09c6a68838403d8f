import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

struct OutcomesCommand: AsyncParsableCommand, StateLimited, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "outcomes",
    abstract: "Show which goals can still be reached from each state of a model, and which steps decide the outcome.",
    discussion: """
      The goals are the model's Sometimes and Eventually properties. For a consensus protocol, the goals "decides 0" \
      and "decides 1" show whether each state is bivalent or univalent. If the state has a network, the report also \
      says how many messages it takes to reach each goal.
      """)

  @OptionGroup var choice: ModelChoice
  @OptionGroup var environment: EnvironmentOptions

  @Option(
    name: .customLong("goal"), parsing: .singleValue,
    help: "The Sometimes or Eventually property to use as a goal. Repeatable. (default: all)")
  var goals: [String] = []

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "Give up if there are more states than this."

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "The time limit, such as 90s, 5m or 2h."

  @OptionGroup var json: JSONFlag

  @OptionGroup var full: FullFlag

  func validate() throws {
    if json.isSet && full.isSet { throw ValidationError("--json already includes whole states: leave out --full") }
  }

  func run() async throws {
    let chosen = try await choice.compile(for: "outcomes", faults: environment.faults).chosen
    let limit = timeout.limit
    let events = try await chosen.ask(
      .outcomes(chosen.subject, goals: goals, maxStates: maxStates.count, timeoutMilliseconds: limit?.millisecondsLeft),
      deadline: limit?.deadline)
    guard case .outcomes(let report)? = events.last else { throw CommandError.noReport }
    let command = report.undecided.map {
      chosen.runner.replayCommand(chosen.model, choice.constants.settings, choice.compilation.companions, $0.token)
    }
    var options = TextRecorder.Options()
    options.isFull = full.isSet
    Terminal.recorders(writesJSON: json.isSet, options).record(.outcomes(report, replayCommand: command))
  }
}

extension OutcomesCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .goal, .constants, .faults, .json]
  ]
}
