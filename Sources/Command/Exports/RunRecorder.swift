import DistCheckReporting

/// Collects the results of a run, for the files that are written at its end.
package final class RunRecorder: Recorder {
  package private(set) var run = Run()
  package var failsUnnoticedMutants = false

  package var ledger: Ledger = Ledger()

  package init() {}

  package func record(_ event: RunEvent) {
    switch event {
    case .checked(let report, let context):
      var model = ModelRun(report, replayCommand: context.replayCommand, resumeCommand: context.resumeCommand)
      model.addPaths(replayedBy: context.replayPrefix)
      model.result = FileResults.Model(report, context)
      add(model, context.values)
    case .simulated(let report, let context):
      add(ModelRun(report, replayCommand: context.replayCommand), context.values)
    case .notChecked(let model): add(ModelRun(model), model.values)
    case .replayed(let replay): run.models.append(ModelRun(replay))
    case .mutated(let report): run.models.append(ModelRun(report, isStrict: failsUnnoticedMutants))
    case .revised(let report):
      let revised = ModelRun(report)
      let index = run.models.lastIndex {
        $0.specification == revised.specification && $0.model == revised.model && $0.constants == revised.constants
      }
      if let index {
        let earlier = run.models[index]
        run.models[index] = revised
        run.models[index].variation = earlier.variation
        run.models[index].result = earlier.result
        run.models[index].result?.report = report
      }
    case .verified(let report, let replayCommand):
      run.models.append(ModelRun(report, replayCommand: replayCommand))
      run.makePage = { TimelinePage.text(of: report) }
    case .listed, .beganSweep, .endedSweep, .endedOpenSweep, .outcomes, .proved, .agreement, .explained, .fallacies:
      break
    case .ended: addGaps()
    }
  }

  private func addGaps() {
    for gap in ledger.gaps {
      if gap.reason.permitsSuccess {
        run.gaps.append(gap)
      } else {
        let unchecked = RunEvent.NotChecked(
          specification: gap.file, model: nil, constants: [], values: [], exitCode: Status.inconclusive.rawValue,
          message: gap.message)
        run.models.append(ModelRun(unchecked))
      }
    }
  }

  private func add(_ model: ModelRun, _ values: [(name: String, value: String)]) {
    run.models.append(model)
    run.models[run.models.count - 1].settings = values
    run.models[run.models.count - 1].variation = values.map { "\($0.name)=\($0.value)" }.joined(separator: ", ")
  }
}
