import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckQuantities
import DistCheckReporting

/// What `distcheck check` has been asked to do with each file. It is derived once from the options. Only an open sweep
/// changes it, in a copy for each combination.
struct CheckJob: Sendable {
  enum Goal: Equatable {
    case search
    case list
    case replay(token: String)
    /// Explains one action or property, or without a name all guards.
    case explain(name: String?, token: String?)
  }

  /// How the results of an optimised build are compared with those of an unoptimised build.
  enum Comparison {
    case none
    /// A resumed search does this too, because the first run may have been stopped before its comparison finished.
    case firstStates
    case allStates
  }

  let goal: Goal
  /// The options as they were given, for checkpoints and for suggested commands.
  let settings: [Setting]

  // MARK: The models

  let modelNames: [String]
  let includesNightly: Bool
  /// The values of `-D`, not yet parsed.
  var constants: [String]
  let openEnds: OpenEnds?
  let companions: [String]
  let faults: String?
  let start: String?
  let mayStopAnywhere: Bool
  let shownValues: [String]

  // MARK: The builds

  let optimization: Optimization
  /// An option that reads the compiled code or compares two builds, and therefore needs the optimised build.
  let optionNeedingOptimization: String?
  let optionAgainstFlatBuild: String?
  /// Whether any option requires an analysis of the compiled code, or can turn a small model into a large one.
  let needsSpecializedCode: Bool
  let comparison: Comparison

  // MARK: The searches

  /// The part of the engine's request that is the same for all models.
  var search: Request.Check
  /// The time for each model, which includes waiting for the compiler.
  let timeLimit: TimeLimit?
  /// In an open sweep, the time that the search may take instead, and when the sweep ends.
  var turn: (time: Duration, end: ContinuousClock.Instant)?
  let solver: QuantitySolver
  let demandsTables: Bool
  let firstReduction: Attempt.Reduction
  let measuresCoverage: Bool
  let isDistributed: Bool
  /// Whether to resume the checkpoint if it belongs to this search, as `--continue` asks.
  let continues: Bool
  /// The quantities whose schedulers are shown.
  let schedulers: [String]
  let writesJSON: Bool

  init(_ command: CheckCommand) throws(CommandError) {
    if command.list {
      goal = .list
    } else if command.whyNot != nil || command.explainGuards {
      goal = .explain(name: command.whyNot, token: command.replay)
    } else {
      goal = command.replay.map(Goal.replay) ?? .search
    }
    settings = command.settings

    modelNames = command.models.names
    includesNightly = command.nightly
    constants = command.constants.settings
    openEnds = command.openEnds
    companions = command.compilation.companions
    faults = command.environment.faults
    start = command.start.name
    mayStopAnywhere = command.resumesWithoutDeadlocks
    shownValues = command.show.names

    search = command.request
    timeLimit = command.timeout.limit
    writesJSON = command.json.isSet
    solver = command.quantities.solver(isChosen: !modelNames.isEmpty || !constants.isEmpty || writesJSON)
    demandsTables = command.tables == .always || command.tableRows != nil
    firstReduction = !command.reduce ? .none : command.analyzeFirst ? .analyzedFirst : .mergedCalls
    measuresCoverage = command.coverage.isSet
    isDistributed = command.distributed.isSet
    continues = command.continues
    schedulers = command.quantities.scheduler

    let readsCode: String? = settings[.reduce, .coverage, .whyNot, .explainGuards]
    let shortcut: String? = demandsTables ? "--tables always" : nil
    optimization = try command.compilation.optimization.value
    optionNeedingOptimization = readsCode ?? settings[.selfCheck] ?? shortcut
    optionAgainstFlatBuild = command.rewrite.option ?? settings[.reduce]
    needsSpecializedCode = readsCode != nil || demandsTables || command.anyMessages
    if command.selfCheck {
      comparison = .allStates
    } else {
      comparison = command.noSelfCheck || command.list || command.replay != nil ? .none : .firstStates
    }
  }

  var checkpoint: String? { search.options.checkpoint?.folder }

  var deadline: SpecificationProcess.Deadline? { turn.map { .init(limit: $0.time) } ?? timeLimit?.deadline }

  /// The time for a search that begins now.
  var millisecondsLeft: Int? {
    turn.map { max(1, Int(min($0.time, $0.end - .now) / .milliseconds(1))) } ?? timeLimit?.millisecondsLeft
  }

  private var changesModel: Bool { !constants.isEmpty || openEnds != nil }
  var choosesModels: Bool { !modelNames.isEmpty || changesModel }

  /// Whether a search may start again, which it must not if it has written files or has other ranks.
  var mayRepeatSearches: Bool { checkpoint == nil && !isDistributed }

  var replayToken: String? {
    switch goal {
    case .replay(let token): token
    case .explain(_, let token): token
    case .search, .list: nil
    }
  }

  func choose(from all: [ModelRunner.Model], _ runner: ModelRunner) throws -> [ModelRunner.Model] {
    // A replay token can belong to any model, even with -D.
    if replayToken != nil && modelNames.isEmpty { return all }
    if choosesModels { return try runner.choose(from: all, named: modelNames, setsConstants: changesModel) }
    return all.filter { includesNightly ? $0.isOnlyProved != true : !$0.isNightly }
  }

  func reasonForSkipping(_ model: ModelRunner.Model) -> Ledger.Reason {
    if !modelNames.isEmpty { return .notNamed }
    if changesModel { return openEnds == nil ? .firstModelOnly : .notSwept }
    return model.isOnlyProved == true ? .onlyProved : .nightly
  }
}
