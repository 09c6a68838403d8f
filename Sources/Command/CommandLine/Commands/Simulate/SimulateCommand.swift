import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting

struct SimulateCommand: AsyncParsableCommand, TimeLimited, Shardable {
  static let configuration = CommandConfiguration(
    commandName: "simulate",
    abstract: "Take random walks through the models of a specification, and shrink any counterexample.",
    discussion: """
      A simulation proves nothing: if it finds no violation in a model, the verdict is inconclusive. The exit code \
      is then 0 if the model is expected to hold, and 20 if it is not.
      """)

  enum Strategy: String, ExpressibleByArgument, CaseIterable { case swarm, uniform, pct }

  @Argument(help: "A specification file.", completion: .swiftFile)
  var path: String

  @OptionGroup var models: ModelsOption

  @OptionGroup var constants: ConstantsOption

  @OptionGroup var compilation: CompilationOptions

  @OptionGroup var rewrite: RewriteFlag
  @OptionGroup var environment: EnvironmentOptions
  @OptionGroup var start: StartOption

  @OptionGroup var seed: SeedOption

  @Option(
    help: """
      The maximum number of states in a walk. (default: 100; 1,000,000 when estimating a quantity, or 10,000 for a \
      long-run quantity)
      """)
  var depth: Int?

  @Option(help: "Stop each model after this many walks.")
  var walks: Int?

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp =
    "The time limit for each model, such as 90s, 5m or 2h. (default: 10s, or none with --walks)"

  @Option(
    help: """
      How a walk chooses its steps: with random weights for each walk (swarm), with equal probability (uniform), or by \
      priority (pct).
      """)
  var strategy = Strategy.swarm

  @Option(
    help: ArgumentHelp(
      "With --strategy pct, the number of times that a walk changes priorities. (default: 3)", visibility: .hidden))
  var changePoints: Int?

  @Flag(
    help: ArgumentHelp(
      "Start every swarm walk from an initial state, never from a rare state that an earlier walk found.",
      visibility: .hidden))
  var independentWalks: Bool = false

  @OptionGroup var threads: ThreadsOption

  @OptionGroup var shard: ShardOption<Self>
  static let shardHelp = "Run only this shard's share of the walks. Each shard uses a different seed."

  @Flag(help: "Show how long walks were, how they ended, and how often each action was enabled and taken.")
  var statistics = false

  @Flag(help: "Do not look for loops that violate temporal properties. This makes the walks faster.")
  var safety = false

  @OptionGroup var json: JSONFlag

  @OptionGroup var exports: ExportOptions

  @OptionGroup var full: FullFlag

  @OptionGroup var show: ShowOption

  @Flag(help: .hidden)
  var minimize = false

  func validate() throws {
    if minimize {
      throw ValidationError(
        "--minimize chooses among the shortest counterexamples, which random walks do not find; use distcheck check")
    }

    for (name, value, limit) in [
      ("--walks", walks, Int.max), ("--depth", depth, 100_000), ("--threads", threads.count, 256),
    ] {
      guard let value else { continue }
      if value < 1 { throw ValidationError("\(name) \(value): must be at least 1") }
      if value > limit { throw ValidationError("\(name) \(value): must be at most \(grouped(limit))") }
    }

    if let changePoints {
      if strategy != .pct { throw ValidationError("--change-points needs --strategy pct") }
      if changePoints < 0 { throw ValidationError("--change-points \(changePoints): must be at least 0") }
      if changePoints > 1000 { throw ValidationError("--change-points \(changePoints): must be at most 1,000") }
    }
    if let walks, let count = shard.value?.count, walks < count {
      throw ValidationError("--walks \(walks): must be at least the number of shards, \(count)")
    }

    if json.isSet && statistics {
      throw ValidationError("--json already includes the statistics: leave out --statistics")
    }
    if json.isSet && full.isSet { throw ValidationError("--json already includes whole states: leave out --full") }
  }

  func run() async throws {
    let ledger = Ledger()
    let collector = RunRecorder(ledger: ledger)
    let shards = json.isSet ? shard.value.map { ShardRecorder($0, job, ledger: ledger) { Terminal.print($0) } } : nil
    let textOptions = exports.textOptions(isFull: full.isSet, showsCoverage: statistics)
    let printers = shards.map { [$0] } ?? Terminal.recorders(writesJSON: json.isSet, textOptions, ledger: ledger)
    let recorders = [collector] + (exports.takesOutput ? [] : printers)

    let reporter = FileReporter(ledger.open(.file, path, number: 0), in: ledger, recorders: recorders)
    do {
      let runner = try ModelRunner(
        SpecificationFile.file(at: path, with: compilation.companions, command: "simulate"),
        optimization: compilation.optimization.value, faults: environment.faults, shownValues: show.names,
        start: start.name
      ).preferringFlatBuild(unless: rewrite.option)
      var options = self
      options.models.names = try await start.models(models.names, of: path, constants, compilation)
      options.walks = walks.map { shard.value?.share(of: $0) ?? $0 }
      let seed = seed.choose()
      let simulation = FileSimulation(
        runner: runner, options: options,
        seed: shard.value?.seed(from: seed) ?? seed,
        limit: timeout.limit ?? (walks == nil ? TimeLimit(seconds: 10, "10s") : nil), reporter: reporter)
      try await simulation.run()
    } catch let error as CommandError {
      reporter.fail(error)
    }
    reporter.finish()

    ledger.endOutput(recorders)
    ledger.write(collector.run, to: exports)
    try ledger.status.exitUnlessSuccess()
  }

  private var job: ShardedJob {
    ShardedJob(
      .simulation, files: [try? SpecificationFile.file(at: path, with: compilation.companions, command: "simulate")],
      options: [
        Setting(.model, models.names), Setting(.constants, constants.settings), Setting(.faults, environment.faults),
        Setting(.from, start.name),
        Setting(.seed, seed.given), Setting(.depth, depth), Setting(.walks, walks),
        Setting(.strategy, strategy),
        Setting(.changePoints, changePoints),
        Setting(.safety, safety),
        Setting(.independentWalks, independentWalks),
      ])
  }
}

extension SimulateCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .constants, .timeout, .walks, .depth, .seed, .faults, .json],
    "HOW TO WALK": [.strategy, .from, .safety, .statistics, .threads, .shard],
    "COUNTEREXAMPLES": [.lanes, .html, .full, .show, .traceFormat, .traceTo],
    "REPORTS FOR CI": OptionGroups.reportsForCI,
  ]
}
