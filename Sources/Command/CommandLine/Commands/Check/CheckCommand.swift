import ArgumentParser
import DistCheckDriver
import DistCheckKernel
import DistCheckMessages

/// `distcheck check`, the default command, which explores the models of specifications.
struct CheckCommand: AsyncParsableCommand, TimeLimited, StateLimited, Shardable {
  static let configuration = CommandConfiguration(
    commandName: "check", abstract: "Check the models of specifications.")

  @Argument(help: "The specification files to check, or folders that contain them.", completion: .swiftFile)
  var paths: [String]

  @OptionGroup var models: ModelsOption

  @OptionGroup var compilation: CompilationOptions

  @Flag(help: "List the models with their constants and expected results, without checking them.")
  var list = false

  @OptionGroup var constants: ConstantsOption

  @Option(
    help: ArgumentHelp(
      "The search order: breadth-first, depth-first (which finds longer counterexamples) or iterative-deepening.",
      valueName: "order"), completion: SearchOptions.Strategy.completion, transform: { try .init($0, of: "--strategy") }
  )
  var strategy: SearchOptions.Strategy?

  @Option(
    help: """
      Do not explore paths longer than this many states. If a path is cut short, the verdict is inconclusive. (default \
      for depth-first: 10,000)
      """
  )
  var maxDepth: Int?

  @OptionGroup var maxStates: MaxStatesOption<Self>
  static let maxStatesHelp = "Stop after this many distinct states."

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = """
    The time limit for each model, including its compilation, such as 90s, 5m or 2h. With an open range, the limit is \
    for the whole sweep, and its default is 5m.
    """

  @OptionGroup var threads: ThreadsOption

  @OptionGroup var distributed: DistributedFlag

  @OptionGroup var shard: ShardOption<Self>
  static let shardHelp = """
    Check only the models or sweep values in this shard. With --lossy, every shard checks all models, each with a \
    different hash function.
    """

  @Option(
    help: ArgumentHelp(
      """
      How to store states: full (uncompressed), compact (4 or 8 bytes per state, with shared parts stored once) or \
      auto.
      """,
      valueName: "kind", visibility: .hidden), completion: SearchOptions.Storage.completion,
    transform: { try .init($0, of: "--storage") })
  var storage: SearchOptions.Storage?

  @Option(
    help: ArgumentHelp(
      """
      Save memory by storing only a hash of each state. The search may then miss states, and the report estimates how \
      many. Use bits=8 to bits=32 for the size of the hash, or bitstate for a bit array, optionally with a size: \
      bitstate=256M.
      """,
      valueName: "kind"), transform: { try LossyOption($0) })
  var lossy: LossyOption?

  @Flag(
    help: """
      Use partial-order reduction (unless the state has a Network), and reset fields that can no longer matter. In a \
      program with calls, merge the steps that nothing else can observe. This explores fewer states and gives the \
      same verdict, except that it may miss an exceeded capacity. See distcheck help reduction for its limits.
      """
  )
  var reduce = false

  @Flag(
    help: ArgumentHelp(
      """
      With --reduce, wait for the specification to be analysed, instead of starting an unreduced search in the \
      meantime. The analysis counts towards --timeout. This option turns off the merging of calls.
      """, visibility: .hidden))
  var analyzeFirst = false

  @Flag(
    help: """
      Allow any number of messages in flight, instead of the model's bound. This often needs far fewer states, but \
      checks only invariants, goals and step properties that do not read the network.
      """)
  var anyMessages: Bool = false

  @Option(
    help: ArgumentHelp(
      """
      When to use the transition cache and the step cache, which look up steps instead of recomputing them: auto (as \
      long as they save time), always or never. This affects only the speed.
      """,
      valueName: "when", visibility: .hidden))
  var tables: ShortcutUse?

  @Option(
    help: ArgumentHelp(
      """
      When to treat all networks of a state as one set: auto (if that finds states far faster), always or never. The \
      verdict and the counts stay the same.
      """,
      valueName: "when"))
  var networkSets: ShortcutUse?

  /// For tests: limits the transition cache to this many rows, and compares every state with the compiled code.
  @Option(help: .private) var tableRows: Int?
  /// For tests: every n-th action bypasses the transition cache, and runs as compiled code.
  @Option(help: .private) var directEvery: Int?

  @OptionGroup var memory: MemoryOption

  @Option(
    help: ArgumentHelp("When memory runs out, move states to this folder on disk.", valueName: "folder"),
    completion: .directory)
  var spill: String?

  @Option(
    help: ArgumentHelp(
      """
      Save the search in this folder, both periodically and when it is stopped. Continue it with "distcheck resume".
      """,
      valueName: "folder"), completion: .directory)
  var checkpoint: String?

  @Option(
    help: ArgumentHelp("How often to save the search, such as 30s or 5m. (default: 5m)", valueName: "time"),
    transform: { try TimeLimit($0, of: "--checkpoint-every", examples: "30s or 5m") })
  var checkpointEvery: TimeLimit?

  @Flag(
    name: .customLong("continue"),
    help: """
      Resume from the --checkpoint folder if its checkpoint matches this specification and these options. Otherwise, \
      delete the checkpoint and start again.
      """
  )
  var continues = false

  @Flag(
    help: """
      Evaluate every state twice, and again in an unoptimised build of the specification, and compare the results. \
      This is slow.
      """)
  var selfCheck = false

  @Flag(
    help:
      "Do not check in the background whether an unoptimised build of the specification gives the same results.")
  var noSelfCheck = false

  @Flag(
    help:
      "Check only safety properties, and skip temporal properties and quantities. The report lists what was skipped.")
  var safety = false

  @Flag(
    help: """
      Show which fairness assumptions each temporal property needs in order to hold, even if that takes a long time.
      """)
  var explain = false

  @OptionGroup var environment: SweptEnvironmentOptions

  @OptionGroup var start: StartOption

  @Flag(help: "Show how many values each field takes, and suggest ways to make the state space smaller.")
  var whyLarge = false

  @Flag(
    help: ArgumentHelp(
      "Keep requests whose caller has stopped waiting, even if they can no longer change anything.", visibility: .hidden
    ))
  var keepLateRequests: Bool = false

  @Option(
    help: ArgumentHelp(
      "Find the smallest number of faults that breaks a property, up to this many.", valueName: "count"))
  var fewestFaults: Int?

  @Option(help: .hidden)
  var resumeFrom: String?
  var resumesWithoutDeadlocks: Bool = false

  @Flag(help: "Also check the models that are marked as nightly, which are skipped by default because they are slow.")
  var nightly = false

  @OptionGroup var json: JSONFlag

  @OptionGroup var quantities: QuantityOptions

  @OptionGroup var exports: ExportOptions

  @OptionGroup var verbose: VerboseFlag

  @OptionGroup var rewrite: RewriteFlag

  @OptionGroup var full: FullFlag

  @OptionGroup var show: ShowOption

  @OptionGroup var coverage: CoverageFlag

  @Flag(
    help: "Use symmetry reduction: treat states as equal if they differ only by swapping interchangeable identities.")
  var symmetry = false

  @Flag(
    help: """
      Among the shortest counterexamples, show the easiest one to read: the one with the fewest processes, context \
      switches, faults and changes.
      """
  )
  var minimize = false

  @Option(parsing: .singleValue, help: "Show a shortest path to a state in which this Sometimes property is true.")
  var witness: [String] = []

  @Option(help: "Replay an execution, using the token that is printed below its trace.")
  var replay: String?

  @Option(
    help: ArgumentHelp(
      """
      Show which conditions keep an action from being enabled. With --replay, this looks at the last state of that \
      execution, and can also explain why a property is false.
      """,
      valueName: "name"))
  var whyNot: String?

  @Flag(
    help:
      "For each condition in a guard, show how often it was false, and whether any property is violated without it."
  )
  var explainGuards = false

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
      Setting(.anyMessages, anyMessages, .search, .shared),
      Setting(.whyLarge, whyLarge, .search, .detailed),
      Setting(.keepLateRequests, keepLateRequests, .search, .shared, .saved),
      Setting(.noRewrite, rewrite.noRewrite, .search, .saved, .free),
      Setting(.networkSets, networkSets, .search), Setting(.tables, tables, .search),
      Setting(.distributed, distributed.isSet, .search, .detailed),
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
      throw ValidationError("\(option) and \(other) cannot be used together\(reason.map { ": \($0)" } ?? "")")
    }

    let search = given.with(.search).first(where: \.isGiven)?.name
    let report = exports.given.first(where: \.isGiven)?.name ?? given[.show]
    let bareTrace = exports.takesOutput ? "--trace-format without --trace-to" : nil

    try refuse(given[.list], with: given[.replay], search, given[.constants], report, given[.faults, .from])
    try refuse(given[.selfCheck], with: given[.noSelfCheck])
    try refuse(bareTrace, with: given[.json], because: "both write to standard output")
    try refuse(given[.lanes], with: given[.full, .json])
    try refuse(given[.safety, .anyMessages], with: given[.explain, .exact, .precision, .scheduler])
    try refuse(given[.replay], with: search)
    try refuse(given[.whyNot], with: report, search, given[.list, .explainGuards])
    try refuse(given[.explainGuards], with: report, search, given[.list, .replay])
    try refuse(
      given[.shard], with: given[.checkpoint, .distributed], because: "a shard is one of several independent runs")
  }

  private func refuseConflicts(_ given: [Setting]) throws {
    let quantityOption = given[.exact, .precision, .scheduler]
    var requestedFeatures = RequestedFeatures(searchOptions)
    requestedFeatures.demand(.distribution, if: distributed.isSet)
    requestedFeatures.demand(.fewestFaults, if: fewestFaults != nil)
    requestedFeatures.demand(.witnesses, if: !witness.isEmpty)
    requestedFeatures.demand(.temporalProperties, if: explain)
    requestedFeatures.demand(.quantities, if: quantityOption != nil)
    for reduction in SearchFeature.reductions { requestedFeatures.demand(reduction, if: reduce) }

    guard let refusal = SearchPlan(requestedFeatures).refusal else { return }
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
      throw ValidationError("--fewest-faults \(fewestFaults): must be between 1 and 64")
    }
    if let threads = threads.count, !(1...1024).contains(threads) {
      throw ValidationError("--threads \(threads): must be between 1 and 1,024")
    }

    if spill == "" { throw ValidationError("--spill: the folder name is empty") }
    if checkpoint == "" { throw ValidationError("--checkpoint: the folder name is empty") }

    let settings = settings
    try refuseCombinations(settings)
    try refuseConflicts(settings)

    if analyzeFirst && !reduce { throw ValidationError("--analyze-first needs --reduce") }
    if checkpointEvery != nil && checkpoint == nil { throw ValidationError("--checkpoint-every needs --checkpoint") }
    if continues && checkpoint == nil { throw ValidationError("--continue needs --checkpoint") }

    if openEnds != nil {
      if let other = settings[.shard, .checkpoint, .distributed, .replay, .list, .whyNot, .explainGuards, .fewestFaults]
      {
        throw ValidationError("\(other) and an open range cannot be used together")
      }
      if paths.count > 1 || models.names.count > 1 { throw ValidationError("an open range needs a single model") }
    }

    guard paths.count > 1 else { return }
    if let option = settings[.from, .checkpoint, .distributed] {
      throw ValidationError("\(option) needs a single specification")
    }
    if settings[.model, .constants, .replay, .with] != nil {
      throw ValidationError("--model, -D, --replay and --with need a single specification")
    }
  }

  /// Nil unless the command line has a range without an end. A constant that cannot be read is reported with its file.
  var openEnds: OpenEnds? {
    (try? ConstantSetting.all(constants.settings, allowsOpenEnds: true)).flatMap {
      OpenEnds($0, faults: environment.faults)
    }
  }

  /// The search options for the engine. The command line that a checkpoint stores is added separately.
  var searchOptions: SearchOptions {
    var options = SearchOptions(
      strategy: strategy ?? .breadthFirst, threads: threads.count, storage: storage ?? .automatic, lossy: lossy?.kind,
      spillFolder: spill)
    options.checksItself = selfCheck
    options.checksLiveness = !safety
    options.explains = explain
    options.minimizes = minimize
    options.anyMessages = anyMessages
    options.dropsLateRequests = !keepLateRequests
    if lossy != nil, let shard = shard.value { options.hashSeed = UInt64(shard.number - 1) }

    options.tables.use = tables ?? .auto
    if let tableRows { options.tables = TableThresholds(rows: tableRows) }
    if let directEvery { options.tables.directInterval = directEvery }
    options.networkSets.use = networkSets ?? .auto
    // Only programs need the exact depth, and they read it from JSON.
    if !json.isSet { options.networkSets.depthPass = .never }

    if let checkpoint {
      options.checkpoint = CheckpointOptions(folder: checkpoint)
      if let checkpointEvery { options.checkpoint?.interval = checkpointEvery.duration }
      // Use an absolute path, because the search may be resumed from another working directory.
      options.spillFolder = spill.map(SavedSearch.absolute)
    }
    return options
  }

  var request: Request.Check {
    var request = Request.Check()
    request.options = searchOptions
    request.extent = SearchExtent(maxDepth: maxDepth, maxStates: maxStates.count)
    request.memory = memory.size?.bytes
    request.resumeFolder = resumeFrom
    request.usesSymmetry = symmetry
    request.fewestFaults = fewestFaults
    request.witnesses = witness
    request.demandsSearch = strategy != nil || storage != nil
    request.analyzesSize = whyLarge
    request.adviceDelay = json.isSet ? nil : SuggestedCommands.delay
    request.abridgesTraces = !json.isSet && !full.isSet && !exports.readsTraces
    return request
  }
}

extension ShortcutUse: ExpressibleByArgument {}

extension CheckCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .constants, .list, .verbose, .lanes, .html, .json, .timeout, .faults, .symmetry],
    "WHAT IS CHECKED": [.nightly, .safety, .from, .fewestFaults, .with],
    "COUNTEREXAMPLES": [.replay, .full, .show, .minimize, .witness, .traceFormat, .traceTo],
    "EXPLANATIONS": [.coverage, .whyNot, .explain, .explainGuards, .whyLarge],
    "QUANTITIES": [.exact, .precision, .scheduler, .plot],
    "REPORTS FOR CI": OptionGroups.reportsForCI,
    "LIMITS": [.maxStates, .maxDepth, .memory, .threads],
    "LARGE SEARCHES": [
      .anyMessages, .reduce, .analyzeFirst, .lossy, .strategy, .spill, .checkpoint, .checkpointEvery, .continue, .shard,
      .distributed,
    ],
    "THE ENGINE": [
      .optimize, .noRewrite, .networkSets, .tables, .storage, .selfCheck, .noSelfCheck, .keepLateRequests,
    ],
  ]
}
