import DistCheckDriver
import DistCheckSystem

/// A specification file whose builds are in progress, along with the searches that need no optimised build.
struct PreparedFile {
  let runner: ModelRunner
  let settings: [ConstantSetting]
  let share: FileShare
  let isAlone: Bool
  /// The searches in the unoptimised build, or nil if that build is not tried first.
  let early: EarlyVerdicts?
  private let work: Task<Void, Never>

  /// How long the unoptimised build may search if no optimised build is being compiled in parallel.
  private static let patience = Duration.seconds(1)

  /// - Parameters:
  ///   - isAlone: Whether this is the only file, so that the other cores are idle.
  ///   - isAhead: Whether the file is being compiled ahead, while another file is searched.
  init(
    _ file: SpecificationFile, _ share: FileShare, _ options: CheckCommand, _ optimization: Optimization, isAlone: Bool,
    isAhead: Bool
  ) throws(CommandError) {
    let settings = try ConstantSetting.all(options.constants.settings)
    let runner = try ModelRunner(
      file, optimization: optimization, faults: options.environment.faults, shownValues: options.show.names,
      start: options.start.name, acceptsGenericCode: !options.needsSpecializedCode)

    let manner: Builds.Manner = isAhead ? .background : .quiet
    // Trying the unoptimised build first may run a search twice. That is not allowed for a search that writes files,
    // and is pointless for lossy and distributed searches, which are meant for large models.
    let mayRepeat =
      options.checkpoint == nil && options.spill == nil && options.lossy == nil && !options.distributed.isSet
    let searches = !options.list && options.replay == nil
    self.runner = runner
    self.settings = settings
    self.share = share
    self.isAlone = isAlone

    let isCompiled = runner.builds.isCached(Build(runner.kind))
    guard optimization == .auto, mayRepeat, !isCompiled else {
      early = nil
      let willCompare =
        !isCompiled && !isAhead && runner.kind == .optimized && options.comparesBuilds && settings.isEmpty
      work = Task {
        async let other = willCompare ? try? runner.builds.program(Build(.unoptimized), .background) : nil
        _ = try? await runner.builds.program(Build(runner.kind), manner)
        _ = await other
      }
      return
    }

    let races = isAlone && searches && settings.isEmpty && Machine.processors > 1
    let early = EarlyVerdicts(
      runner,
      patience: races ? .untilOptimized(comparesBuilds: options.comparesBuilds) : .limited(Self.patience),
      manner: manner, solver: options.solver)
    self.early = early

    work = Task {
      await early.run { all in
        guard searches, let models = try? options.choose(from: all, runner) else { return [] }
        let searches = models.flatMap { model -> [EarlyVerdicts.Search] in
          let request = options.request(model, of: file)
          return ConstantSetting.combinations(settings).map { (model: model, values: $0, request: request) }
        }
        return searches.indices.filter(share.contains).map { searches[$0] }
      }
    }
  }

  /// Cancels any build that turned out not to be needed.
  func stop() async {
    work.cancel()
    await work.value
  }
}
