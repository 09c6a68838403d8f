import ArgumentParser
import DistCheckCore
import DistCheckDriver
import DistCheckExports
import DistCheckReporting
import Foundation

/// `distcheck check`, the default: explores the models of specifications.
struct CheckCommand: AsyncParsableCommand, TimeLimited, StateLimited, Shardable {
  static let configuration = CommandConfiguration(
    commandName: "check", abstract: "Check the models of specifications.")

  @Argument(help: "Specification files, or folders of them.", completion: .swiftFile)
  var paths: [String]

  @OptionGroup var models: ModelsOption

  @OptionGroup var compilation: CompilationOptions

  @Flag(help: "List the models with their constants and expected results, without checking them.")
  var list = false

  @OptionGroup var constants: ConstantsOption

  @Option(
    help: ArgumentHelp(
      "The order of exploration: breadth-first, depth-first (its counterexamples are long), iterative-deepening.",
      valueName: "order"), completion: .list(["breadth-first", "depth-first", "iterative-deepening"]))
  var strategy: String?

  @Option(
    help:
      "Do not explore paths of more states than this. The verdict is then inconclusive. (default for depth-first: 10,000)"
  )
  var maxDepth: Int?

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "Stop after this many distinct states."

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "Stop each model after this time: 90, 90s, 5m, 2h."

  @OptionGroup var threads: ThreadsOption

  @OptionGroup var distributed: DistributedFlag

  @OptionGroup var shard: ShardOption<Self>
  static let shardHelp =
    "Check only a share of the models, or of a sweep; with --lossy all, with another hash function."

  @Option(
    help: ArgumentHelp(
      "How states are stored: full (as a whole), compact (four or eight bytes each; parts that states share are stored once), or auto.",
      valueName: "kind"), completion: .list(["auto", "full", "compact"]))
  var storage: String?

  @Option(
    help: ArgumentHelp(
      "Save memory by storing only a hash of each state. Some states may then be missed; the report estimates how many. bits=8 to bits=32 (of the hash), bitstate, or bitstate=256M.",
      valueName: "kind"), transform: { try LossyOption($0) })
  var lossy: LossyOption?

  @Flag(
    help:
      "Explore steps that do not affect each other in one order only, and reset fields that are dead. Fewer states, the same verdict."
  )
  var reduce = false

  @Flag(help: "With --reduce: wait for the analysis of the specification, instead of searching all states meanwhile.")
  var analyzeFirst = false

  @Option(
    help: ArgumentHelp(
      "When to make the circuit that tests the guards of many states at once: auto (beside a search that takes a while), always (before the search), never. The results are the same.",
      valueName: "when"))
  var sieve: SieveUse?

  @Option(
    help: ArgumentHelp(
      "When to look steps up in tables, instead of computing them again: auto (as long as that saves time), always, never. The results are the same.",
      valueName: "when"))
  var tables: TableThresholds.Use?

  /// For tests: the tables hold so many rows, and every state is compared with the compiled code.
  @Option(help: .private) var tableRows: Int?

  @OptionGroup var memory: MemoryOption

  @Option(
    help: ArgumentHelp("When the memory is used up, move states to this folder on disk.", valueName: "folder"),
    completion: .directory)
  var spill: String?

  @Option(
    help: ArgumentHelp(
      "Save the search in this folder, from time to time and when it is stopped. \"distcheck resume\" continues it.",
      valueName: "folder"), completion: .directory)
  var checkpoint: String?

  @Option(
    help: ArgumentHelp("How often to save the search: 30s, 5m. (default: 5m)", valueName: "time"),
    transform: { try TimeLimit($0, of: "--checkpoint-every", examples: "30s or 5m") })
  var checkpointEvery: TimeLimit?

  @Flag(
    name: .customLong("continue"),
    help:
      "Continue the search in the folder of --checkpoint if it is of this specification and these options. Otherwise remove it, and begin anew."
  )
  var continues = false

  @Flag(
    help: "Evaluate every state twice, then once more in an unoptimized build of the specification, and compare. Slow.")
  var selfCheck = false

  @Flag(
    help:
      "Do not check in the background whether an unoptimized build of the specification gives the same results.")
  var noSelfCheck = false

  @Flag(help: "Do not check temporal properties, and compute no quantities. The verdict says so.")
  var safety = false

  @Flag(
    help: "For every temporal property that holds, say which fairness assumptions it needs, even if that takes long.")
  var explain = false

  @OptionGroup var environment: EnvironmentOptions

  @OptionGroup var start: StartOption

  @Flag(help: "List the fields by their number of values, and say how to make the state space smaller.")
  var whyLarge = false

  @Option(
    help: ArgumentHelp(
      "Find the smallest number of faults that breaks a property, up to this many.", valueName: "count"))
  var fewestFaults: Int?

  @Option(help: .hidden)
  var resumeFrom: String?

  @Flag(help: "Also check the models that are marked as nightly, because they take long.")
  var nightly = false

  @OptionGroup var json: JSONFlag

  @OptionGroup var quantities: QuantityOptions

  @OptionGroup var exports: ExportOptions

  @OptionGroup var verbose: VerboseFlag

  @OptionGroup var full: FullFlag

  @OptionGroup var show: ShowOption

  @OptionGroup var coverage: CoverageFlag

  @Flag(help: "Explore only one of several states that differ by an exchange of interchangeable identities.")
  var symmetry = false

  @Flag(
    help:
      "Of all shortest counterexamples, show the one that is easiest to read: fewest processes, switches between them, faults, changes."
  )
  var minimize = false

  @Option(parsing: .singleValue, help: "Show a shortest path to a state in which this Sometimes property is true.")
  var witness: [String] = []

  @Option(help: "Show an execution again, by the token below its trace.")
  var replay: String?

  @Option(
    help: ArgumentHelp(
      "Say which conditions keep an action from being enabled. With --replay, the question is about the last state of that execution, and can also be why a property is false.",
      valueName: "name"))
  var whyNot: String?

  @Flag(
    help:
      "For each condition in a guard, say how often it was false, and whether any property breaks without it."
  )
  var explainGuards = false

  func run() async throws {
    let start = ContinuousClock.now
    var command = self
    if replay == nil, let path = paths.first {
      command.models.names = try await self.start.models(models.names, of: path, constants, compilation)
    }
    let status = try await command.check().status
    if !Product.isOptimized && Terminal.showsProgress && ContinuousClock.now - start > .seconds(20) {
      Terminal.complain("was built without optimisation; ./install builds it to search several times as fast")
    }
    if status != .success { throw ExitCode(status) }
  }

  /// Checks all models and shows what comes of them.
  func check() async throws -> (run: Run, status: Status) {
    let comparisons = Comparisons()
    let collector = RunRecorder()
    let shards = json.isSet ? shard.value.map { ShardRecorder($0, job) { Terminal.print($0) } } : nil
    let files = filesOfShard()
    let printers =
      shards.map { [$0] }
      ?? Terminal.recorders(writesJSON: json.isSet, textOptions, summarizing: wantsDetails ? nil : files.map(\.path))
    let recorders = [collector] + (exports.takesOutput ? [] : printers)
    let tallies = try await check(files, comparisons, recorders)
    var statuses = tallies.flatMap(\.statuses)
    var passed = tallies.reduce(0) { $0 + $1.passed }
    var failed = tallies.reduce(0) { $0 + $1.failed }
    let late = await finish(comparisons, Status.mostSerious(statuses), recorders)
    statuses += late.statuses
    passed -= late.failed
    failed += late.failed
    shards?.otherStatus = Status.mostSerious(late.statuses)
    recorders.record(.ended(passed: passed, failed: failed, leftOut: tallies.reduce(0) { $0 + $1.leftOut }))
    if statuses.isEmpty && shard.value == nil && tallies.contains(where: { $0.leftOut > 0 }) && textOptions.countsModels
      && Membership.isFirst
    {
      Terminal.complain("nothing was checked: all models are nightly ones, which --nightly adds")
      statuses.append(.inconclusive)
    }
    if Membership.isFirst { statuses += exports.write(collector.run) }
    return (collector.run, Status.mostSerious(statuses))
  }

  /// Whether the options ask about single models, or for what a summary has no room for.
  private var wantsDetails: Bool {
    verbose.isSet || !models.names.isEmpty || !constants.settings.isEmpty || coverage.isSet || !witness.isEmpty
      || explain
      || whyLarge || fewestFaults != nil || !quantities.scheduler.isEmpty || checkpoint != nil || distributed.isSet
  }

  private var textOptions: TextRecorder.Options {
    var options = TextRecorder.Options()
    options.isFull = full.isSet
    options.showsCoverage = coverage.isSet
    options.witnesses = witness
    options.drawing = exports.drawing
    options.columns = Terminal.columns
    options.countsModels = !list && replay == nil && whyNot == nil && !explainGuards
    return options
  }

  /// Waits for the comparisons with unoptimised builds where the exit code would be 0, and tells what they have found out.
  private func finish(
    _ comparisons: Comparisons, _ status: Status, _ recorders: [any Recorder]
  ) async -> (statuses: [Status], failed: Int) {
    if status == .success { await comparisons.finish() } else { await comparisons.stop() }
    var statuses: [Status] = []
    var failed = 0
    for entry in comparisons.entries {
      switch entry.outcome {
      case .differs(let difference):
        guard let report = entry.shown else { continue }
        var differing = report
        differing.differ(difference)
        recorders.record(.revised(differing))
        statuses.append(.specificationFault)
        if report.expectation.isMet { failed += 1 }
      case .failed(let error) where status == .success && Interrupts.count == 0:
        if !statuses.contains(error.status) {
          Terminal.complain(error.message)
          Terminal.complain("so verdicts were not compared with an unoptimized build; --no-self-check leaves that out")
        }
        statuses.append(error.status)
      case .agreed, .failed, nil: break
      }
    }
    if status == .success && Interrupts.count > 0 && comparisons.entries.contains(where: { !$0.isDone }) {
      Terminal.complain("interrupted before the comparison with an unoptimized build was done")
      statuses.append(.inconclusive)
    }
    return (statuses, failed)
  }
}

extension SieveUse: ExpressibleByArgument {}
extension TableThresholds.Use: ExpressibleByArgument {}
