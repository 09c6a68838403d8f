import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting
import Foundation

struct DriveCommand: AsyncParsableCommand, StateLimited, TimeLimited {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "drive",
    abstract: "Test your code against a specification (model-based testing), and shrink any failing run.",
    discussion: """
      The driver is a small program that wraps your code, and answers each line of JSON with one line of JSON \
      (distcheck help drivers). Use --stub to print a skeleton driver.

      The exit code is 0 if your code agrees with the specification, 12 if it differs or the driver fails, 20 if the \
      run was cut short or something was not checked, and 65 if nothing was compared.
      """)

  @OptionGroup var choice: ModelChoice
  @OptionGroup var environment: EnvironmentOptions

  @Option(
    help: ArgumentHelp("Print a skeleton driver for this specification, in this language.", valueName: "language"))
  var stub: DriverStub?

  @Option(
    name: .customLong("log"),
    help: ArgumentHelp("Treat each reply as a log line, and interpret it with this log mapping.", valueName: "file"),
    completion: .file())
  var mapping: String?

  @Option(
    parsing: .singleValue,
    help: ArgumentHelp(
      "An action that your code takes by itself, without being asked. Repeatable.", valueName: "action"))
  var hidden: [String] = []

  @Option(help: "The maximum number of hidden steps before and after each requested step.")
  var hiddenSteps: Int = DriveOptions().hiddenSteps

  @Option(help: "The number of random walks. (default: 1,000, or as many as --timeout allows)")
  var walks: Int?

  @Option(help: "The maximum number of steps in a walk.")
  var depth: Int = DriveOptions().depth

  @Option(
    name: .customLong("weight"), parsing: .singleValue,
    help: ArgumentHelp(
      """
      Fix an action's weight in random walks, as in Timeout=0.01. Each walk gives the other actions random weights of \
      at most 1. Repeatable.
      """,
      valueName: "action=weight"),
    transform: { text in
      guard let sign = text.lastIndex(of: "="), let weight = Double(text[sign...].dropFirst()), 0...1e9 ~= weight else {
        throw ValidationError("write ACTION=WEIGHT, with a weight from 0 to 1e9")
      }
      return (String(text[..<sign]), weight)
    })
  var weights: [(String, Double)] = []

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp: String =
    "Skip the tour of all transitions if the model has more states than this. (default: 2,000,000)"

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp: String = "The time limit, such as 90s, 5m or 2h."

  @OptionGroup var seed: SeedOption

  @Option(help: "Run this many drivers at once.")
  var drivers: Int = 1

  @Option(
    help: "Treat the driver as hung if a reply takes longer than this. (default: 5s, and 30s for its first reply)",
    transform: { try TimeLimit($0, of: "--reply-timeout") })
  var replyTimeout: TimeLimit?

  @Option(
    help: ArgumentHelp("Save a failure in this file. (default: a new file in the current folder)", valueName: "file"),
    completion: .file())
  var save: String?

  @Option(help: ArgumentHelp("Replay the failure that is saved in this file.", valueName: "file"), completion: .file())
  var replay: String?

  @OptionGroup var json: JSONFlag
  @OptionGroup var exports: ExportOptions

  @Argument(parsing: .postTerminator, help: "The driver and its arguments.")
  var command: [String] = []

  func validate() throws {
    if command.isEmpty == (stub == nil) {
      throw ValidationError("give either a driver command after -- (as in -- python3 driver.py) or --stub")
    }
    for (name, value, range) in [
      ("--walks", walks ?? 0, 0...1_000_000_000), ("--depth", depth, 1...100_000), ("--drivers", drivers, 1...64),
      ("--hidden-steps", hiddenSteps, 1...1000),
    ] where !range.contains(value) {
      throw ValidationError(
        "\(name) \(value): must be between \(grouped(range.lowerBound)) and \(grouped(range.upperBound))")
    }

    if mapping != nil, choice.model != nil || !hidden.isEmpty {
      throw ValidationError(
        "--log: the mapping already sets the constants and the hidden actions; leave out --model and --hidden")
    }
    if replay != nil, walks != nil || seed.given != nil || drivers > 1 || save != nil || !weights.isEmpty {
      throw ValidationError(
        "--replay runs only the saved failure; leave out --walks, --weight, --seed, --drivers and --save")
    }

    let inputs = (command + [choice.path, mapping, replay]).compactMap {
      $0.map { URL(filePath: $0).resolvingSymlinksInPath().path }
    }
    for (option, path) in exports.files + (save.map { [(.save, $0)] } ?? [])
    where inputs.contains(URL(filePath: path).resolvingSymlinksInPath().path) {
      throw ValidationError("\(option) \(path): would overwrite an input")
    }
    if let save, let obstacle = ExportOptions.obstacle(to: save), save != "/dev/null" {
      throw ValidationError("--save \(save): \(obstacle)")
    }

    if json.isSet, exports.takesOutput {
      throw ValidationError("--json and --trace-format both write to standard output; add --trace-to FILE")
    }
  }

  func run() async throws {
    do { try await drive() } catch let error as CommandError where error.status != .usage {
      var run = Run()
      run.models = [ModelRun(error.notChecked(choice.path))]
      _ = exports.reports.write(run.withRelativePaths)
      throw error
    }
  }

  private func drive() async throws {
    var request = try request()
    let (runner, program, subject) = try await compile()
    request.options.timeoutMilliseconds = timeout.limit?.millisecondsLeft
    let events = try await runner.ask(program, .drive(subject, request), about: nil, deadline: timeout.limit?.deadline)
    { event in
      guard case .line(let line) = event else { return "" }
      guard let stub else { return line }
      Terminal.put(text: stub.text(for: choice.path, examples: JSON(parsing: line) ?? .null))
      return ""
    }
    guard stub == nil else { return }

    guard case .driven(let report)? = events.last else { throw CommandError.noReport }
    let file = replay ?? saved(report)
    let replayCommand = file.map(replayCommand)
    if json.isSet {
      Terminal.print(report.json.with("replay", JSON(file)))
    } else if !exports.takesOutput {
      let lanes: (Report.Trace) -> [String] = { $0.lanes(width: Terminal.columns - 2) }
      for line in report.text(Terminal.outputStyle, drawing: exports.lanes ? lanes : nil) { Terminal.print(line) }
      if let replayCommand, replay == nil { for line in ["", "  replay: \(replayCommand)"] { Terminal.print(line) } }
    }

    try Status.mostSerious([report.status] + exports.write(Run(report, replayCommand: replayCommand)))
      .exitUnlessSuccess()
  }

  private func request() throws -> Request.Driving {
    var options = DriveOptions(seed: seed.choose(), walks: walks)
    options.depth = depth
    options.maxStates = maxStates.count ?? options.maxStates
    options.hidden = hidden
    options.hiddenSteps = hiddenSteps
    options.weights = Dictionary(weights) { _, last in last }

    if let replay {
      try requireFile(replay)
      do throws(LogError) {
        let input = try LogInput(path: replay, name: replay)
        var text = ""
        while let line = try input.next() {
          text += String(decoding: line, as: UTF8.self) + "\n"
          guard text.utf8.count < 64 << 20 else {
            throw LogError("a saved run cannot be larger than 64 MB", file: replay)
          }
        }
        options.replay = text
      } catch { throw CommandError(.notASpecification, error.description) }
    }

    var request = Request.Driving(command: command, options: options)
    request.drivers = drivers
    request.replyMilliseconds = replyTimeout?.milliseconds
    return request
  }

  private func compile() async throws -> (ModelRunner, URL, Request.Subject) {
    guard let mapping, stub == nil else {
      let chosen = try await choice.compile(
        for: "drive", faults: environment.faults, prefersHolding: true, marksConditions: stub == nil
      ).chosen
      return (chosen.runner, chosen.program, chosen.subject)
    }

    var file = try SpecificationFile.file(at: choice.path, with: choice.compilation.companions, command: "drive")
    let plain = try ModelRunner(file, optimization: .never)
    try file.addMapping(mapping)
    file.marksConditions = true
    let runner = try ModelRunner(file, optimization: choice.compilation.optimization.value)
    let values = try ConstantSetting.values(choice.constants.settings, command: "drive")
    let names = file.mapping?.sizeNames ?? []

    var sizes: [Int] = []
    for name in names {
      let size =
        if let given = values.first(where: { $0.name == name }) { Int(given.value) } else {
          (try? await plain.models())?[0].sizes[name].integer
        }
      guard let size, 1...65_535 ~= size else {
        throw CommandError(.usage, "\(mapping): needs -D \(name)=N, with N in 1...65535")
      }
      sizes.append(size)
    }

    let constants = values.filter { !names.contains($0.name) }.map { Request.Constant(name: $0.name, text: $0.value) }
    let program = try await runner.builds.program(
      Build(runner.kind, sizes: Build.Sizes(of: file.mapping?.name ?? "", sizes)))
    return (
      runner, program,
      Request.Subject(model: 0, name: "log", constants: constants, faults: environment.faults, isChanged: true)
    )
  }

  /// Saves a failed run.
  /// - Returns: The path of the file, or nil if there is nothing to replay or the file cannot be written.
  private func saved(_ report: DriveReport) -> String? {
    guard let text = report.replay, save != nil || report.finding?.trace != nil, save != "/dev/null" else { return nil }
    // Name the file after its content, so that it never overwrites a different failure.
    let path =
      save
      ?? "\(URL(filePath: choice.path).deletingPathExtension().lastPathComponent)-\(Checksum.name(of: text).prefix(8)).replay"
    do { try writeOutput(Data(text.utf8), to: path, of: "--save") } catch {
      Terminal.complain(error.message)
      return nil
    }
    return path
  }

  private func replayCommand(_ file: String) -> String {
    var options: [(String, String?)] = [
      ("--model", choice.model), ("--log", mapping), ("--faults", environment.faults),
      ("--reply-timeout", replyTimeout?.text),
    ]
    options += choice.compilation.companions.map { ("--with", $0) } + choice.constants.settings.map { ("-D", $0) }
    options += hidden.map { ("--hidden", $0) }
    options += [
      ("--hidden-steps", hiddenSteps == DriveOptions().hiddenSteps ? nil : "\(hiddenSteps)"), ("--replay", file),
    ]
    let words = options.compactMap { name, value in value.map { name + ($0.hasPrefix("-") ? "=" : " ") + $0.shellWord }
    }
    return (["distcheck drive", choice.path.shellPath] + words + ["--"] + command.map(\.shellWord)).joined(
      separator: " ")
  }
}

extension DriverStub: ExpressibleByArgument {}

extension DriveCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.stub, .model, .constants, .timeout, .replay, .save, .json],
    "THE DRIVER": [.hidden, .hiddenSteps, .log, .drivers, .replyTimeout],
    "WHAT IS TRIED": [.faults, .walks, .depth, .weight, .seed, .maxStates],
    "COUNTEREXAMPLES": [.lanes, .html, .traceFormat, .traceTo],
    "REPORTS FOR CI": OptionGroups.reportsForCI,
  ]
}
