import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting

struct MutateCommand: AsyncParsableCommand, TimeLimited, Shardable {
  static let configuration = CommandConfiguration(
    commandName: "mutate",
    abstract: "Make small changes to a specification (mutation testing), and list those that no property detects.",
    discussion: """
      Each change removes or negates a condition, makes a comparison or an integer off by one, or removes a \
      statement (distcheck help mutation). Without --model, each change is tried on the models that are expected to \
      hold and have up to 50,000 states.
      """)

  @Argument(help: "A specification file.", completion: .swiftFile)
  var path: String

  @OptionGroup var models: ModelsOption

  @Option(name: .customLong("line"), help: "Try only the changes on this line of the specification. Repeatable.")
  var lines: [Int] = []

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "The time limit for trying all changes, such as 90s or 5m. (default: 10m)"
  var limit: TimeLimit { timeout.limit ?? TimeLimit(seconds: 600, "10m") }

  @Flag(help: "Exit with code 1 if any change goes undetected.")
  var strict = false

  @OptionGroup var shard: ShardOption<Self>
  static let shardHelp = "Try only the changes that are assigned to this shard."

  @OptionGroup var json: JSONFlag

  @OptionGroup var compilation: CompilationOptions

  func run() async throws {
    let ledger = Ledger()
    let entry = ledger.open(.file, path, number: 0)
    let file = try SpecificationFile.file(at: path, with: compilation.companions, command: "mutate")
    let runner = try ModelRunner(
      await Builds(of: file).fileWithSeparatedClosures(), optimization: compilation.optimization.value)
    let all = try await runner.models()
    let chosen = try choose(from: all, runner)

    try await runner.builds.require(.syntaxTree)
    let trees = try await SyntaxTree.all(of: runner.builds)
    let found = MutantFinder.mutants(in: trees)
    let wanted = try onLines(found, in: trees)
    // Compile all mutants, so that one cached program works for any value of --line.
    let (program, compiled) = try await runner.program(with: found, in: trees)
    let ofAllShards = compiled.filter { wanted.contains($0.number) }
    if strict, ofAllShards.isEmpty {
      let cause =
        wanted.isEmpty
        ? "its actions have nothing to mutate, or are in a file that is not named in // distcheck: continued in"
        : "none of its mutants compiles"
      throw CommandError(.inconclusive, "\(path): no mutant was tried, because \(cause)")
    }
    let mutants = ofAllShards.indices.filter { shard.value?.contains($0) ?? true }.map { ofAllShards[$0] }

    let trial = try await MutantTrial(
      chosen, isChosen: !models.names.isEmpty, runner, program, limit: limit.timeLeft)
    if trial.models.isEmpty {
      let most = grouped(MutantTrial.maxStates)
      throw CommandError(
        .usage, "\(path): each model that is expected to hold has more than \(most) states; name one with --model")
    }

    var report = MutationReport(
      specification: path,
      models: trial.models.map { .init(name: $0.model.name, $0.report) }, mutants: [])
    report.notCompiled = wanted.count - ofAllShards.count
    for (index, (number, mutant)) in mutants.enumerated() {
      ProgressLine.show("mutant \(index + 1) of \(mutants.count), \(report.count("unnoticed")) unnoticed")
      report.mutants.append(mutant.reported(try await trial.outcome(of: number), in: trees))
    }
    entry.close(as: Ledger.Outcome(Status(of: report, isStrict: strict)))

    let job = ShardedJob(
      .mutation, files: [file],
      options: [Setting(.model, models.names), Setting(.line, lines), Setting(.strict, strict)])
    if json.isSet, let shard = shard.value {
      let recorder = ShardRecorder(shard, job, ledger: ledger) { Terminal.print($0) }
      for event in [RunEvent.mutated(report), ledger.ending] { recorder.record(event) }
    } else {
      Terminal.recorders(writesJSON: json.isSet).record(.mutated(report))
    }
    try ledger.status.exitUnlessSuccess()
  }

  private func onLines(_ mutants: [Mutant], in trees: [SyntaxTree]) throws -> Set<Int> {
    let found = mutants.prefix { $0.part == 0 }.map { $0.reported(.untried, in: trees).line }
    if let line = lines.first(where: { !found.contains($0) }) {
      throw CommandError(.usage, "--line \(line): there is nothing to mutate on that line of \(path)")
    }
    let wanted = lines.isEmpty ? Array(mutants.indices) : found.indices.filter { lines.contains(found[$0]) }
    return Set(wanted.map { $0 + 1 })
  }

  /// Chooses among the models whose properties are expected to hold. In a model that is expected to fail, a mutant
  /// could be detected only if it made the failure disappear.
  private func choose(from all: [ModelRunner.Model], _ runner: ModelRunner) throws -> [ModelRunner.Model] {
    let named = try runner.choose(from: all, named: models.names, setsConstants: false)
    if !models.names.isEmpty, let other = named.first(where: { $0.expectation != "holds" }) {
      throw CommandError(
        .usage,
        """
        --model "\(other.name)": this model is not expected to hold, so it cannot detect a mutation; choose a model \
        that holds
        """)
    }
    let holding = named.filter { $0.expectation == "holds" && (!$0.isNightly || !models.names.isEmpty) }
    if holding.isEmpty {
      throw CommandError(
        .usage, "\(path): no model is expected to hold, so none can detect a mutation; add a model that holds")
    }
    return holding
  }
}
