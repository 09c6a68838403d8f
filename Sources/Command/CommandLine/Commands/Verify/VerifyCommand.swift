import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting

struct VerifyCommand: AsyncParsableCommand, StateLimited, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Verify the log of a real system against a specification (trace validation).",
    discussion: """
      A log mapping is a Swift file that says what the lines of the log mean (distcheck help logs).

      The exit code is 0 if the log is a behaviour of the specification, or the beginning of one, and 12 if it is \
      not. It is 20 if a limit or a signal stopped the check, or if part of the log was not checked. It is 65 if \
      the mapping cannot read a line, or if no line was checked.
      """)

  enum Strategy: String, ExpressibleByArgument, CaseIterable { case auto, breadth, depth }

  @Argument(help: "A specification file.", completion: .swiftFile)
  var path: String

  @Option(
    name: .customLong("log"),
    help: ArgumentHelp(
      """
      The log mapping: a Swift file that says what each log line means. Without it, the log must be in the format that \
      "distcheck log" writes.
      """,
      valueName: "file"), completion: .file())
  var mapping: String?

  @Option(
    name: .customLong("model"),
    help: "Without --log, the model to verify the log against. (default: the first)", completion: .models)
  var model: String?

  @Argument(
    help: "The log files or pipes, one for each process. Omit them, or use \"-\", to read standard input.",
    completion: .file())
  var logs: [String] = []

  @Option(
    name: .customLong("config"), parsing: .singleValue,
    help: ArgumentHelp("A file of JSON lines from which the mapping takes sizes and names.", valueName: "file"),
    completion: .file())
  var configurations: [String] = []

  @Option(
    name: .customLong("pattern"), parsing: .singleValue,
    help: ArgumentHelp(
      """
      For plain-text logs, a regular expression whose named groups are the fields of a line. FILE=REGEX applies it to \
      one of the logs only, and FILE= reads that log without a pattern. Repeatable.
      """, valueName: "regex"))
  var patterns: [String] = []

  @OptionGroup var constants: ConstantsOption

  @OptionGroup var compilation: CompilationOptions

  @Option(
    help: """
      Follow all possible behaviours at once (breadth), or one at a time (depth). With auto, distcheck switches to \
      depth when a line needs too much work.
      """)
  var strategy = Strategy.auto

  @Flag(help: "With several processes, also try the orderings that differ only in events that appear to commute.")
  var allOrders = false

  @Flag(
    help:
      "Treat the files as separate logs, even if their names suggest one rotated log, such as app.log.1 and app.log.")
  var separate = false

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "Stop if the number of states that match the log exceeds this limit. (default: 1,000,000)"

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "The time limit, such as 90s, 5m or 2h."

  @OptionGroup var memory: MemoryOption

  @Option(
    name: .customLong("allow"), parsing: .singleValue,
    help: ArgumentHelp(
      "Accept the log even if part of it could not be checked for this reason. Repeatable.", valueName: "gap"))
  var allowedGaps: [Request.Verification.Gap] = []

  @Flag(help: "Assume that the logs may be truncated, and reject them only if missing lines cannot be the cause.")
  var truncated: Bool = false

  @Flag(help: "Draw the behaviours of the specification that match the log's last lines.")
  var explain = false

  @Flag(help: "Show which actions the log lines matched, and how often each action was enabled.")
  var coverage = false

  @Option(
    help: ArgumentHelp(
      "Accumulate the --coverage counts of many logs in this file, which is created if it does not exist.",
      valueName: "file"), completion: .file())
  var coverageFile: String?

  @OptionGroup var json: JSONFlag

  @Flag(help: "Show the longest behaviour that fits the log.")
  var full = false

  @OptionGroup var reports: ReportOptions

  func validate() throws {
    if model != nil && mapping != nil {
      throw ValidationError("--model and --log cannot be used together: the mapping already sets the constants")
    }
    if mapping == nil && !patterns.isEmpty { throw ValidationError("--pattern: needs a mapping; give one with --log") }
    if mapping == nil && !configurations.isEmpty {
      throw ValidationError("--config: needs a mapping; give one with --log")
    }
    if strategy == .depth && explain {
      throw ValidationError("--explain needs all the behaviours that fit the log; leave out --strategy depth")
    }
    if json.isSet && full { throw ValidationError("--json already includes the behaviour: leave out --full") }
    if (logs + configurations).count(where: { $0 == "-" }) > 1 {
      throw ValidationError("-: standard input can be read only once")
    }
    let plain = logs.map(RotatedFiles.withoutCompression)
    if !separate, let twice = plain.first(where: { name in plain.count { $0 == name } > 1 }) {
      throw ValidationError("\(twice): is given twice; pass --separate to treat the files as separate logs")
    }
    try reports.validate(inputs: logs + configurations + [path, mapping, coverageFile].compactMap { $0 })
  }

  func run() async throws {
    var textOptions = TextRecorder.Options()
    textOptions.isFull = full
    textOptions.countsModels = false

    let ledger = Ledger()
    let collector = RunRecorder(ledger: ledger)
    let recorders = [collector] + Terminal.recorders(writesJSON: json.isSet, textOptions)
    let reporter = FileReporter(ledger.open(.file, path), in: ledger, recorders: recorders)
    do {
      var file = try SpecificationFile.file(at: path, with: compilation.companions, command: "verify")
      if let mapping { try file.addMapping(mapping) }
      file.marksConditions = file.needsMarkedConditions
      let runner = try ModelRunner(file, optimization: compilation.optimization.value)
      try await FileVerification(runner: runner, options: self, reporter: reporter).run()
    } catch let error as CommandError {
      reporter.fail(error)
    }
    collector.record(ledger.ending)
    ledger.write(collector.run, to: reports)
    try ledger.status.exitUnlessSuccess()
  }
}

extension Request.Verification.Gap: ExpressibleByArgument {}

extension VerifyCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.log, .model, .constants, .explain, .html, .json],
    "HOW TO READ THE LOGS": [.pattern, .config, .separate, .truncated, .allow],
    "EXPLANATIONS": [.full, .coverage, .coverageFile],
    "THE SEARCH": [.timeout, .maxStates, .memory, .strategy, .allOrders],
    "REPORTS FOR CI": OptionGroups.reportsForCI,
  ]
}
