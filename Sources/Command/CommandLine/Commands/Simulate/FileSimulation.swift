import DistCheckDriver
import DistCheckExports
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem

/// One specification file: compiled, its models chosen, walked through at random and reported.
struct FileSimulation {
  let runner: ModelRunner
  var options: SimulateCommand
  var seed: Int
  var limit: TimeLimit?
  let tally: Tally

  func run() async throws {
    let values = try ConstantSetting.values(options.constants.settings, command: "simulate")
    let all = try await runner.models(limit: limit?.duration)
    let chosen = try runner.choose(from: all, named: options.models.names, setsConstants: !values.isEmpty)
    if options.models.names.isEmpty && chosen.allSatisfy({ $0.isScenario == true }) {
      throw CommandError(.inconclusive, "\(runner.file.path): nothing was simulated: there are only scenarios")
    }
    for model in chosen where model.isScenario != true || !options.models.names.isEmpty {
      tally.place = ShardPlace(file: 0, search: model.index)
      if Interrupts.count > 0 {
        tally.noteInterruption(before: model, values)
        continue
      }
      try await tally.attempt(model, values) {
        show(try await simulate(runner.configure(model, values)), values)
      }
    }
  }

  private func simulate(_ compiled: CompiledModel) async throws -> SimulationReport {
    let strategy: Request.Simulation.Strategy =
      switch options.strategy {
      case .swarm: .swarm
      case .uniform: .uniform
      case .pct: .priorities(changePoints: options.changePoints ?? 3)
      }
    var request = Request.Simulation(
      strategy: strategy, seed: seed, depth: options.depth ?? 100,
      threads: options.threads.count ?? min(256, Machine.processors), walks: options.walks,
      timeoutMilliseconds: limit?.milliseconds)
    request.runDepth = options.depth
    request.checksLiveness = !options.safety
    let events = try await compiled.ask(
      .simulate(compiled.subject, request), deadline: limit?.deadline, progress: Self.progress())
    guard case .simulationReport(var report)? = events.last else { throw CommandError.noReport }
    if let fault = report.fault {
      report.fault = await runner.locate(fault, in: compiled.program)
    }
    return report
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

  private func show(_ report: SimulationReport, _ values: ConstantValues) {
    let status = Status(of: report)
    tally.count(status)
    var context = RunEvent.Context(
      values: values, isChosen: !options.models.names.isEmpty || !options.constants.settings.isEmpty)
    context.replayCommand = report.counterexample.map {
      runner.replayCommand(options.constants.settings, options.compilation.companions, $0.token, model: report.model)
    }
    tally.record(.simulated(report, context))
  }
}
