import DistCheckDriver
import DistCheckSystem

/// A specification file whose builds are in progress, along with the searches that need no optimised build.
struct PreparedFile {
  var runner: ModelRunner
  let settings: [ConstantSetting]
  let share: FileShare
  let isAlone: Bool
  /// Nil if the unoptimised build is not tried first.
  let early: EarlyVerdicts?
  private let work: Task<Void, Never>

  /// - Parameters:
  ///   - isAlone: Whether this is the only file, so that the other cores are idle.
  ///   - isAhead: Whether the file is being compiled ahead, while another file is searched.
  init(_ file: SpecificationFile, _ share: FileShare, _ job: CheckJob, isAlone: Bool, isAhead: Bool)
    throws(CommandError)
  {
    let settings = try ConstantSetting.all(job.constants, allowsOpenEnds: true)
    let (runner, triesUnoptimized) = try Self.runner(for: file, job)
    let manner: Builds.Manner = isAhead ? .background : .quiet
    self.runner = runner
    self.settings = settings
    self.share = share
    self.isAlone = isAlone

    // An open sweep compiles each size when it gets there.
    guard job.openEnds == nil else {
      early = nil
      work = Task(executorPreference: .largeStacks) {}
      return
    }
    guard triesUnoptimized else {
      early = nil
      let willCompare =
        !isAhead && runner.kind != .unoptimized && job.comparison == .firstStates && settings.isEmpty
        && !runner.builds.isCached(runner.firstBuild)
      work = Task(executorPreference: .largeStacks) {
        async let other = willCompare ? try? runner.builds.program(Build(.unoptimized), .background) : nil
        _ = try? await runner.builds.program(runner.firstBuild, manner)
        _ = await other
      }
      return
    }

    let races = isAlone && job.goal == .search && settings.isEmpty && Machine.processors > 1
    let early = EarlyVerdicts(job, runner, races: races, manner: manner)
    self.early = early
    work = Task(executorPreference: .largeStacks) {
      await early.run { all in
        guard job.goal == .search, let models = try? job.choose(from: all, runner) else { return [] }
        let searches: [EarlyVerdicts.Search] = models.flatMap { model in
          ConstantSetting.combinations(settings).map { (model: model, values: $0) }
        }
        return searches.indices.filter(share.contains).map { searches[$0] }
      }
    }
  }

  private static func runner(for file: SpecificationFile, _ job: CheckJob) throws(CommandError)
    -> (ModelRunner, triesUnoptimized: Bool)
  {
    var file = file
    if case .explain(_?, _) = job.goal { file.marksConditions = file.usesCollections }
    var runner = try ModelRunner(
      file, optimization: job.optimization, kind: job.optionNeedingOptimization.map { _ in .optimized },
      purpose: job.optionNeedingOptimization, faults: job.faults, shownValues: job.shownValues, start: job.start,
      acceptsGenericCode: !job.needsSpecializedCode)
    runner.mayStopAnywhere = job.mayStopAnywhere
    if job.goal == .search { runner = runner.preferringFlatBuild(unless: job.optionAgainstFlatBuild) }
    guard job.optimization == .auto, !runner.builds.isCached(runner.firstBuild) else { return (runner, false) }

    // A lossy search, or one that spills, is meant for a large model.
    let triesUnoptimized =
      job.optionNeedingOptimization == nil && job.mayRepeatSearches && job.search.options.spillFolder == nil
      && job.search.options.lossy == nil
    if triesUnoptimized || job.modelNames.count == 1 {
      runner.firstType = ModelTypes(in: file).likeliest(named: job.modelNames, prefersFirst: job.choosesModels)
    }
    return (runner, triesUnoptimized)
  }

  func stop() async {
    work.cancel()
    await work.value
  }
}
