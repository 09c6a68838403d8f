import DistCheckDriver
import DistCheckExports
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem

struct FileSimulation {
  let runner: ModelRunner
  var options: SimulateCommand
  var seed: Int
  var limit: TimeLimit?
  let reporter: FileReporter

  func run() async throws {
    let values = try ConstantSetting.values(options.constants.settings, command: "simulate")
    let all = try await runner.models(limit: limit?.duration)
    let chosen = try runner.choose(from: all, named: options.models.names, setsConstants: !values.isEmpty)
    if options.models.names.isEmpty && chosen.allSatisfy({ $0.isScenario == true }) {
      throw CommandError(
        .inconclusive, "\(runner.file.path): nothing was simulated, because the file has only scenarios")
    }

    for run in plan(chosen, among: all, values) {
      if Interrupts.count > 0 {
        reporter.noteInterruption(before: run)
        continue
      }
      try await reporter.attempt(run) {
        let attempts = AttemptPlan(networkCapacities: runner.networkCapacities(for: values))
        let (report, last) = try await attempts.run("\(runner.file.path): \(run.model.name)") { attempt in
          let compiled = try await runner.runner(for: attempt).configure(run.model, values + attempt.constants)
          do { return try await simulate(compiled) } catch let reason as Attempt.Reason { return .retry(reason) }
        }
        show(report, of: run, replayedWith: last.settings)
      }
    }
  }

  private func plan(_ chosen: [ModelRunner.Model], among all: [ModelRunner.Model], _ values: ConstantValues)
    -> [PlannedRun]
  {
    let hasNames = !options.models.names.isEmpty
    var runs: [PlannedRun] = []
    for model in all {
      if !hasNames && model.isScenario == true {
        reporter.skip(model, because: .notSimulated)
      } else if chosen.contains(where: { $0.index == model.index }) {
        runs.append(reporter.plan(model, values, number: model.index))
      } else {
        reporter.skip(model, because: hasNames ? .notNamed : .firstModelOnly)
      }
    }
    return runs
  }

  private func simulate(_ compiled: CompiledModel) async throws -> Attempt.Outcome<SimulationReport> {
    let strategy: Request.Simulation.Strategy =
      switch options.strategy {
      case .swarm: .swarm
      case .uniform: .uniform
      case .pct: .priorities(changePoints: options.changePoints ?? 3)
      }
    var request = Request.Simulation(
      strategy: strategy, seed: seed, depth: options.depth ?? 100,
      threads: options.threads.count ?? min(256, Machine.processors), walks: options.walks,
      timeoutMilliseconds: limit?.millisecondsLeft)
    request.runDepth = options.depth
    request.checksLiveness = !options.safety
    request.restarts = !options.independentWalks

    let events = try await compiled.ask(
      .simulate(compiled.subject, request), deadline: limit?.deadline, progress: Self.progress())
    guard case .simulationReport(var report)? = events.last else { throw CommandError.noReport }
    report.rewriting = report.rewriting ?? compiled.runner.unusedRewriting
    let reason = Attempt.Reason(report.fault)
    if let fault = report.fault { report.fault = await compiled.explain(fault) }
    return Attempt.Outcome(report, unless: reason)
  }

  private static func progress() -> (Event) -> String {
    let rate = Rate()
    return { event in
      guard case .walked(let progress) = event else { return "" }
      return [
        "\(grouped(progress.walks)) walks", "\(grouped(progress.steps)) steps",
        "\(grouped(rate.note(progress.steps, at: progress.seconds)))/s", formatted(seconds: progress.seconds),
      ].joined(separator: ", ")
    }
  }

  // MARK: Reporting

  private func show(_ found: SimulationReport, of run: PlannedRun, replayedWith settings: [String]) {
    let report = runner.companions.resolved(found)
    run.entry.close(with: report)

    var context = RunEvent.Context(
      values: run.values, isChosen: !options.models.names.isEmpty || !options.constants.settings.isEmpty)
    context.replayCommand = report.counterexample.map {
      runner.replayCommand(
        run.model, options.constants.settings + settings, options.compilation.companions, $0.token)
    }
    reporter.record(.simulated(report, context), of: run)
  }
}
