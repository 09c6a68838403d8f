import ArgumentParser
import DistCheckDriver
import DistCheckKernel
import DistCheckMessages

/// `distcheck check`, the default command, which explores the models of specifications. This file declares and
/// validates its options.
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
      valueName: "order"), completion: SearchOptions.Strategy.completion, transform: { try .init($0, of: "--strategy") }
  )
  var strategy: SearchOptions.Strategy?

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
      valueName: "kind"), completion: SearchOptions.Storage.completion, transform: { try .init($0, of: "--storage") })
  var storage: SearchOptions.Storage?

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
  var sieve: ShortcutUse?

  @Option(
    help: ArgumentHelp(
      "When to look steps up in tables, instead of computing them again: auto (as long as that saves time), always, never. The results are the same.",
      valueName: "when"))
  var tables: ShortcutUse?

  /// For tests: limits the transition cache to this many rows, and compares every state with the compiled code.
  @Option(help: .private) var tableRows: Int?
  /// For tests: the tables leave every n-th action to the compiled code.
  @Option(help: .private) var directEvery: Int?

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

  @Flag(help: "Keep the requests for which nobody waits, even if they can change nothing.")
  var keepLateRequests: Bool = false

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

  static let helpGroups: KeyValuePairs<String, [OptionName]> = [
    "MOST USED": [.model, .constants, .list, .verbose, .lanes, .html, .json, .timeout, .faults, .symmetry],
    "WHAT IS CHECKED": [.nightly, .safety, .from, .fewestFaults, .with],
    "COUNTEREXAMPLES": [.replay, .full, .show, .minimize, .witness, .traceFormat, .traceTo],
    "EXPLANATIONS": [.coverage, .whyNot, .explain, .explainGuards, .whyLarge],
    "QUANTITIES": [.exact, .precision, .scheduler, .plot],
    "REPORTS FOR CI": [.markdown, .junit, .sarif, .codeQuality, .problems],
    "LIMITS": [.maxStates, .maxDepth, .memory, .threads],
    "LARGE SEARCHES": [
      .reduce, .analyzeFirst, .lossy, .strategy, .spill, .checkpoint, .checkpointEvery, .continue, .shard, .distributed,
    ],
    "THE ENGINE": [.optimize, .tables, .sieve, .storage, .selfCheck, .noSelfCheck, .keepLateRequests],
  ]

  /// The options that checkpoints, shards and `refuseCombinations` refer to.
  var settings: [Setting] {
    exports.given + [
      Setting(.model, models.names, .shared, .saved, .detailed),
      Setting(.constants, constants.settings, .shared, .detailed),
      Setting(.with, compilation.companions.map(SavedSearch.absolute), .saved, .free),
      Setting(.faults, environment.faults, .shared, .saved), Setting(.from, start.name, .shared, .saved),
      Setting(.nightly, nightly, .shared), Setting(.show, show.names, .saved, .free),
      Setting(.exact, quantities.exact, .search), Setting(.precision, quantities.precision, .search),
      Setting(.scheduler, quantities.scheduler, .search, .detailed),
      Setting(.maxDepth, maxDepth, .search, .shared, .saved),
      Setting(.maxStates, maxStates.count, .search, .shared, .saved, .free),
      Setting(.timeout, timeout.limit?.text, .search), Setting(.strategy, strategy, .search, .shared),
      Setting(.threads, threads.count, .search), Setting(.storage, storage, .search, .saved, .free),
      Setting(.symmetry, symmetry, .search, .shared, .saved),
      Setting(.memory, memory.size?.text, .search, .saved, .free),
      Setting(.spill, spill.map(SavedSearch.absolute), .search, .saved),
      Setting(.checkpoint, checkpoint, .search, .detailed),
      Setting(.checkpointEvery, checkpointEvery?.text, .saved, .free),
      Setting(.lossy, lossy?.text, .search, .shared), Setting(.selfCheck, selfCheck, .search),
      Setting(.noSelfCheck, noSelfCheck, .search), Setting(.coverage, coverage.isSet, .search, .detailed),
      Setting(.explain, explain, .search, .saved, .free, .detailed),
      Setting(.safety, safety, .search, .shared, .saved),
      Setting(.witness, witness, .search, .saved, .free, .detailed),
      Setting(.fewestFaults, fewestFaults, .search, .shared, .detailed),
      Setting(.reduce, reduce, .search, .shared), Setting(.minimize, minimize, .search, .saved, .free),
      Setting(.whyLarge, whyLarge, .search, .detailed), Setting(.sieve, sieve, .search),
      Setting(.keepLateRequests, keepLateRequests, .search, .shared, .saved),
      Setting(.tables, tables, .search), Setting(.distributed, distributed.isSet, .search, .detailed),
      Setting(.shard, shard.value, .search), Setting(.verbose, verbose.isSet, .detailed), Setting(.list, list),
      Setting(.replay, replay), Setting(.whyNot, whyNot), Setting(.explainGuards, explainGuards),
      Setting(.json, json.isSet), Setting(.full, full.isSet), Setting(.lanes, exports.lanes),
    ]
  }

  /// Throws if two options ask for different kinds of run, or for output that cannot be combined.
  ///
  /// `SearchPlan` handles conflicts between the features of a search.
  private func refuseCombinations(_ given: [Setting]) throws {
    func refuse(_ option: String?, with others: String?..., because reason: String? = nil) throws {
      guard let option, let other = others.compactMap(\.self).first else { return }
      throw ValidationError("\(option) and \(other) exclude each other\(reason.map { ": \($0)" } ?? "")")
    }

    let search = given.with(.search).first(where: \.isGiven)?.name
    let report = exports.given.first(where: \.isGiven)?.name ?? given[.show]
    let bareTrace = exports.takesOutput ? "--trace-format without --trace-to" : nil

    try refuse(given[.list], with: given[.replay], search, given[.constants], report, given[.faults, .from])
    try refuse(given[.selfCheck], with: given[.noSelfCheck])
    try refuse(bareTrace, with: given[.json], because: "both are for standard output")
    try refuse(given[.lanes], with: given[.full, .json])
    try refuse(given[.safety], with: given[.explain, .exact, .precision, .scheduler])
    try refuse(given[.replay], with: search)
    try refuse(given[.whyNot], with: report, search, given[.list, .explainGuards])
    try refuse(given[.explainGuards], with: report, search, given[.list, .replay])
    try refuse(
      given[.shard], with: given[.checkpoint, .distributed], because: "a shard is one of several independent runs")
  }

  /// Throws if the options ask for two features that a search cannot have together.
  private func refuseConflicts(_ given: [Setting]) throws {
    let quantityOption = given[.exact, .precision, .scheduler]
    var wishes = SearchWishes(searchOptions)
    wishes.demand(.distribution, if: distributed.isSet)
    wishes.demand(.fewestFaults, if: fewestFaults != nil)
    wishes.demand(.witnesses, if: !witness.isEmpty)
    wishes.demand(.temporalProperties, if: explain)
    wishes.demand(.quantities, if: quantityOption != nil)
    for reduction in SearchFeature.reductions { wishes.demand(reduction, if: reduce) }

    guard let refusal = SearchPlan(wishes).refusal else { return }
    let message = refusal.message { feature in
      switch feature {
      case .depthFirst: given[.strategy, if: true]
      case .threads: given[.threads, if: true]
      case .temporalProperties: given[.explain]
      case .quantities: quantityOption
      default: nil
      }
    }
    throw ValidationError(message)
  }

  func validate() throws {
    if let maxDepth, maxDepth < 1 { throw ValidationError("--max-depth \(maxDepth): must be at least 1") }
    if let tableRows, tableRows < 1 { throw ValidationError("--table-rows \(tableRows): must be at least 1") }
    if let directEvery, directEvery < 1 { throw ValidationError("--direct-every \(directEvery): must be at least 1") }
    if let fewestFaults, !(1...64).contains(fewestFaults) {
      throw ValidationError("--fewest-faults \(fewestFaults): must be 1 to 64")
    }
    if let threads = threads.count, !(1...1024).contains(threads) {
      throw ValidationError("--threads \(threads): must be 1 to 1,024")
    }

    if spill == "" { throw ValidationError("--spill: names no folder") }
    if checkpoint == "" { throw ValidationError("--checkpoint: names no folder") }

    let settings = settings
    try refuseCombinations(settings)
    try refuseConflicts(settings)

    if analyzeFirst && !reduce { throw ValidationError("--analyze-first needs --reduce") }
    if checkpointEvery != nil && checkpoint == nil { throw ValidationError("--checkpoint-every needs --checkpoint") }
    if continues && checkpoint == nil { throw ValidationError("--continue needs --checkpoint") }

    guard paths.count > 1 else { return }
    if let option = settings[.from, .checkpoint, .distributed] {
      throw ValidationError("\(option) needs a single specification")
    }
    if settings[.model, .constants, .replay, .with] != nil {
      throw ValidationError("--model, -D, --replay and --with need a single specification")
    }
  }

  /// The options that the engine gets, apart from the notes of a checkpoint.
  var searchOptions: SearchOptions {
    var options = SearchOptions(
      strategy: strategy ?? .breadthFirst, threads: threads.count, storage: storage ?? .automatic, lossy: lossy?.kind,
      spillFolder: spill)
    options.checksItself = selfCheck
    options.checksLiveness = !safety
    options.explains = explain
    options.minimizes = minimize
    options.dropsLateRequests = !keepLateRequests
    if lossy != nil, let shard = shard.value { options.hashSeed = UInt64(shard.number - 1) }

    options.sieve = sieve ?? .auto
    options.tables.use = tables ?? .auto
    if let tableRows { options.tables = TableThresholds(rows: tableRows) }
    if let directEvery { options.tables.directInterval = directEvery }

    if let checkpoint {
      options.checkpoint = CheckpointOptions(folder: checkpoint)
      if let checkpointEvery { options.checkpoint?.interval = checkpointEvery.duration }
      // Use an absolute path, because the search may be resumed from another working directory.
      options.spillFolder = spill.map(SavedSearch.absolute)
    }
    return options
  }

  /// The search that the options ask for.
  func request(_ model: ModelRunner.Model, of file: SpecificationFile) -> Request.Check {
    var request = Request.Check()
    request.options = searchOptions
    request.options.checkpoint?.notes = SavedSearch.notes(file, model, self)
    request.maxDepth = maxDepth
    request.maxStates = maxStates.count
    request.timeoutMilliseconds = timeout.limit?.milliseconds
    request.memory = memory.size?.bytes
    request.resumeFolder = resumeFrom
    request.usesSymmetry = symmetry
    request.fewestFaults = fewestFaults
    request.witnesses = witness
    request.demandsSearch = strategy != nil || storage != nil
    request.analyzesSize = whyLarge
    request.abridgesTraces = !json.isSet && !full.isSet && !exports.readsTraces
    return request
  }
}

extension ShortcutUse: ExpressibleByArgument {}
