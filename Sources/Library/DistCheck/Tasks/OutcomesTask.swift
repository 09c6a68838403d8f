import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch

/// Says which goals can still be reached from the states of a model.
struct OutcomesTask: ModelTask {
  let target: Target
  let goals: [String]
  let maxStates: Int?
  let timeoutMilliseconds: Int?

  func run() throws(Event.Failure) {
    let system = try target.system()
    try target.requireFaultsOfTransports(in: system)
    let isStopped = channel.beginSearch(timeoutMilliseconds: timeoutMilliseconds)
    let notes = try target.refuseHiddenInputs(in: system, .reachable)
    let checker = Checker(system, bounds: Bounds(maxStates: maxStates))
    do throws(OutcomesFailure) {
      let outcomes = try checker.outcomes(of: goals) { isStopped() }
      var report = OutcomesReport(
        outcomes, specification: specification, model: model.name, constants: system.constants)
      report.fixedInputs = system.fixedInputs
      report.notes = notes
      channel.send(.outcomes(report))
    } catch {
      switch error {
      case .noGoals:
        throw .specification(
          .usage, "there is no goal to look for; add a Sometimes or Eventually property", model: model)
      case .tooManyGoals:
        throw .usage("there are more than 64 goals; choose some with --goal")
      case .noSuchGoal(let name, let others):
        let list = others.map { "\"\($0)\"" }.joined(separator: ", ")
        throw .usage(
          "--goal: there is no Sometimes or Eventually property \"\(name)\"; "
            + (others.isEmpty ? "the model has none" : "choose from \(list)"))
      case .tooManyStates:
        throw .inconclusive("the model has too many states to analyse its outcomes; use a smaller model")
      case .stopped: throw .stopped
      case .fault(let fault): throw .evaluation(fault, in: "the specification fails", model: model)
      }
    }
  }
}
