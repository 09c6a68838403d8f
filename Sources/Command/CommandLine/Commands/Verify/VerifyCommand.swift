import ArgumentParser
import DistCheckDriver
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting

/// `distcheck verify` does trace validation: it checks whether the log of a real system is a behaviour of a
/// specification.
struct VerifyCommand: AsyncParsableCommand, StateLimited, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Verify the log of a real system against a specification.",
    discussion: """
      The mapping, a Swift file beside the specification, says what the lines of the log mean \
      (distcheck help logs). Exit code 0: the log is a behaviour of the specification, or the beginning of one; \
      12: it is not; 65: a line cannot be read, or no line of some file was checked; 20: a limit or a signal stopped it, or a part was not checked.
      """)

  enum Strategy: String, ExpressibleByArgument, CaseIterable { case auto, breadth, depth }

  @Argument(help: "A specification file.", completion: .swiftFile)
  var path: String

  @Option(
    name: .customLong("log"),
    help: ArgumentHelp(
      "The Swift file that says what lines of the log mean. Without it, the log has to be in the form of \"distcheck log\".",
      valueName: "file"), completion: .file())
  var mapping: String?

  @Option(
    name: .customLong("model"),
    help: "Without --log: the model that has written the log. (default: the first)", completion: .models)
  var model: String?

  @Argument(
    help: "Files or pipes of the log, one for each process. Without a file, or for \"-\", standard input.",
    completion: .file())
  var logs: [String] = []

  @Option(
    name: .customLong("config"), parsing: .singleValue,
    help: ArgumentHelp("A file of JSON lines from which the mapping takes sizes and names.", valueName: "file"),
    completion: .file())
  var configurations: [String] = []

  @Option(
    help: ArgumentHelp(
      "For logs of text: a regular expression, whose named groups are the fields of a line.", valueName: "regex"))
  var pattern: String?

  @OptionGroup var constants: ConstantsOption

  @OptionGroup var compilation: CompilationOptions

  @Option(
    help:
      "Follow all behaviours at once, or one at a time. auto changes to one at a time when a line needs too much work.")
  var strategy = Strategy.auto

  @Flag(help: "With several processes, also follow the orders that differ only in events which commuted in trials.")
  var allOrders = false

  @Flag(help: "Take files for different logs even if their names say that one log was rotated: app.log.1, app.log.")
  var separate = false

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "Stop if more states than this fit the log. (default: 1,000,000)"

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "Stop after this time: 90, 90s, 5m, 2h."

  @OptionGroup var memory: MemoryOption

  @Option(
    name: .customLong("allow"), parsing: .singleValue,
    help: ArgumentHelp("Accept a log in spite of this gap. Repeatable.", valueName: "gap"))
  var allowedGaps: [Request.Verification.Gap] = []

  @Flag(help: "Draw the behaviours that fit the last lines.")
  var explain = false

  @Flag(help: "Show which actions the lines stood for, and how often each was enabled.")
  var coverage = false

  @Option(
    help: ArgumentHelp(
      "Add the numbers of --coverage up over many logs, in this file. It is created if it does not exist.",
      valueName: "file"), completion: .file())
  var coverageFile: String?

  @OptionGroup var json: JSONFlag

  @Flag(help: "Show the longest behaviour that fits.")
  var full = false

  @Option(
    help: ArgumentHelp("Write a page with a diagram of the last events of all processes.", valueName: "file"),
    completion: .file())
  var html: String?

  func validate() throws {
    if model != nil && mapping != nil {
      throw ValidationError("--model: the mapping of --log says already with which constants the log is compared")
    }
    if mapping == nil && pattern != nil { throw ValidationError("--pattern: needs a mapping; give one with --log") }
    if mapping == nil && !configurations.isEmpty {
      throw ValidationError("--config: needs a mapping; give one with --log")
    }
    if strategy == .depth && explain {
      throw ValidationError("--explain: draws all behaviours that fit; leave out --strategy depth")
    }
    if json.isSet && full { throw ValidationError("--json has the behaviour already: leave out --full") }
    if (logs + configurations).count(where: { $0 == "-" }) > 1 { throw ValidationError("-: is given twice") }
    let plain = logs.map(RotatedFiles.withoutCompression)
    if !separate, let twice = plain.first(where: { name in plain.count { $0 == name } > 1 }) {
      throw ValidationError("\(twice): is given twice; --separate takes the files for different logs")
    }
    if let html, (logs + configurations + [path, mapping]).contains(html) {
      throw ValidationError("--html \(html): would overwrite an input")
    }
  }

  func run() async throws {
    var textOptions = TextRecorder.Options()
    textOptions.isFull = full
    textOptions.countsModels = false

    let ledger = Ledger()
    let recorders = Terminal.recorders(writesJSON: json.isSet, textOptions)
    let reporter = FileReporter(ledger.open(.file, path), in: ledger, recorders: recorders)
    do {
      var file = try SpecificationFile.file(at: path, with: compilation.companions, command: "verify")
      if let mapping { try file.addMapping(mapping) }
      let runner = try ModelRunner(file, optimization: compilation.optimization.value)
      try await FileVerification(runner: runner, options: self, reporter: reporter).run()
    } catch let error as CommandError {
      reporter.fail(error)
    }
    try ledger.status.exitUnlessSuccess()
  }
}

extension Request.Verification.Gap: ExpressibleByArgument {}
