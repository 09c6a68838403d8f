import DistCheckDriver
import DistCheckReporting

// What people and scripts are told of a search.
extension FileCheck {
  func show(
    _ report: Report, _ values: [(name: String, value: String)], isChosen: Bool, model: ModelRunner.Model? = nil
  ) {
    tally.count(Status(of: report), passes: report.expectation.isMet)
    var context = RunEvent.Context(values: values, isChosen: isChosen)
    context.traits = model?.traits
    if let folder = options.checkpoint, report.checkpoint?.isWritten ?? false, report.verdict == .inconclusive,
      !options.continues
    {
      context.resumeCommand =
        options.distributed.isSet && !(report.isComplete && report.stopReason == nil)
        ? "mpirun -n \(report.ranks.count) distcheck resume \(folder.shellPath) --distributed"
        : "distcheck resume \(folder.shellPath)"
    }
    context.replayCommand = (report.counterexample ?? report.scenario?.trace).map {
      runner.replayCommand(options.constants.settings, options.compilation.companions, $0.token, model: report.model)
    }
    context.replayPrefix = runner.replayCommand(
      values.map { "\($0.name)=\($0.value)" }, options.compilation.companions, "", model: report.model)
    tally.record(.checked(report, context))
  }
}
