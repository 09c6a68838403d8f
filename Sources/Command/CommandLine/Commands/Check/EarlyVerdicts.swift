import DistCheckDriver
import DistCheckReporting

/// Gets verdicts from the unoptimised build before an optimised build of a file is ready.
///
/// After an edit, optimising takes most of the time. The unoptimised build is ready in a fraction of that time, and
/// finishes small models at once. Those models need no optimised build, and no comparison with one.
///
/// The searches are in two queues, which are tried at the same time: those that the first optimised build would speed up,
/// and the others. The first search of a queue that does not finish, and all after it, are left to an optimised build.
/// That build is compiled only then, unless it is already racing.
final class EarlyVerdicts: Sendable {
  typealias Search = (model: ModelRunner.Model, values: ConstantValues)
  /// A report, and what the specification has printed during the search.
  typealias Finding = (report: Report, printed: String)
  private typealias Channel<Element> = (stream: AsyncStream<Element>, continuation: AsyncStream<Element>.Continuation)

  private let job: CheckJob
  private let runner: ModelRunner
  /// Whether the first optimised build starts at once, on another core.
  private let races: Bool
  private let manner: Builds.Manner
  private let listing: Channel<[ModelRunner.Model]> = AsyncStream.makeStream()
  private let firstFindings: Channel<Finding> = AsyncStream.makeStream()
  private let otherFindings: Channel<Finding> = AsyncStream.makeStream()

  init(_ job: CheckJob, _ runner: ModelRunner, races: Bool, manner: Builds.Manner) {
    self.job = job
    self.runner = runner
    self.races = races
    self.manner = manner
  }

  /// The models as the unoptimised build lists them, or nil if it fails to.
  func models() async -> [ModelRunner.Model]? { await listing.stream.first { _ in true } }

  /// Waits for the next search of a model, and passes on what the specification has printed during it.
  func nextOutcome(about model: ModelRunner.Model) async -> Attempt.Outcome<Report> {
    for await finding in (isInFirstQueue(model) ? firstFindings : otherFindings).stream {
      Terminal.passOn(finding.printed)
      return .report(finding.report)
    }
    // A queue ends at the first search that the unoptimised build does not finish.
    return .retry(.needsOptimizedBuild)
  }

  private func isInFirstQueue(_ model: ModelRunner.Model) -> Bool {
    runner.scope(of: model) == runner.firstBuild.scope && model.isSmall != true
  }

  /// Tries the searches, and compiles the optimised builds that are still needed. The caller should cancel the task once
  /// it has finished with the file.
  ///
  /// - Parameter plan: The searches that are wanted, given the models of the file.
  func run(_ plan: ([ModelRunner.Model]) -> [Search]) async {
    let first = Trial(races ? .untilOptimized(runner.firstBuild) : .limited(Patience.briefTime), in: runner)
    let other = Trial(.limited(races ? Patience.hopelessTime : Patience.briefTime), in: runner)
    await withDiscardingTaskGroup { group in
      let race = Task(executorPreference: .largeStacks) { [self] in
        guard races else { return }
        _ = try? await runner.builds.program(runner.firstBuild, manner)
        first.overtake()
      }
      group.addTask { await withTaskCancellationHandler(operation: { await race.value }, onCancel: { race.cancel() }) }

      let searches: [Search]? = await list(first).map(plan)
      let firstQueue: [Search] = searches?.filter { isInFirstQueue($0.model) } ?? []
      let otherQueue: [Search] = searches?.filter { !isInFirstQueue($0.model) } ?? []
      group.addTask { [self] in
        let isDone = await work(through: firstQueue, first, firstFindings)
        // The first build would only take a core from the other models.
        if isDone && searches != nil { race.cancel() }
      }
      group.addTask { [self] in await work(through: otherQueue, other, otherFindings) }
    }
  }

  private func list(_ trial: Trial) async -> [ModelRunner.Model]? {
    defer { listing.continuation.finish() }
    guard let program = try? await runner.builds.program(Build(.unoptimized), manner) else { return nil }
    let models = await ModelRunner.models(of: program) { await trial.listing(of: program) }
    guard ModelRunner.isFlawless(models) else { return nil }
    listing.continuation.yield(models)
    return models
  }

  /// - Returns: Whether the unoptimised build has finished all searches.
  @discardableResult
  private func work(through queue: [Search], _ trial: Trial, _ findings: Channel<Finding>) async -> Bool {
    var left = queue[...]
    if let model = queue.first?.model, !runner.builds.isCached(Build(runner.kind, scope: runner.scope(of: model))) {
      while let search = left.first, case .report(let report) = await attempt(search, trial, queued: left.count) {
        findings.continuation.yield((report, trial.takePrinted()))
        left.removeFirst()
      }
    }
    findings.continuation.finish()

    // Until the optimised build is ready, there is time for the unoptimised build's half of the comparisons.
    for search in left where job.comparison == .firstStates && trial.hasIdleCore {
      try? await OptimizerCheck.prepare(search.model, runner)
    }
    if let next = left.first { _ = try? await runner.configure(next.model, next.values, runner.kind, manner) }
    return left.isEmpty
  }

  private func attempt(_ search: Search, _ trial: Trial, queued: Int) async -> Attempt.Outcome<Report> {
    trial.expect(searches: queued)
    do {
      let compiled = try await runner.with(.unoptimized).configure(search.model, search.values, nil, manner)
      return try await ModelSearch(job: job, compiled: compiled, process: .trial(trial)).run(Attempt(build: .trial))
    } catch {
      // The optimised build will report the problem, if it has the problem too.
      return .retry(.needsOptimizedBuild)
    }
  }
}
