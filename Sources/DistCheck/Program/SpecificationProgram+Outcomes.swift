import CDistCheckEngine
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch

extension Program {
  /// Says which goals can still be reached from the states of a model.
  func tellOutcomes(
    _ system: TransitionSystem, _ goals: [String], _ model: Model, maxStates: Int?, timeoutMilliseconds: Int?
  ) throws(Event.Failure) {
    channel.beginSearch(timeoutMilliseconds: timeoutMilliseconds)
    let deadline = timeoutMilliseconds.map { ContinuousClock.now + .milliseconds($0) }
    let checker = Checker(system, bounds: Bounds(maxStates: maxStates))
    do throws(OutcomesFailure) {
      let outcomes = try checker.outcomes(of: goals) {
        ce_interrupted() || deadline.map { ContinuousClock.now > $0 } ?? false
      }
      channel.send(
        .outcomes(
          OutcomesReport(outcomes, specification: request.path, model: model.name, constants: system.constants)))
    } catch {
      switch error {
      case .noGoals:
        throw .specification(
          .usage, "there is no goal: a Sometimes, or an Eventually, says what to look for", model: model)
      case .tooManyGoals:
        throw Event.Failure(status: .usage, message: "there are more than 64 goals; choose some with --goal")
      case .noSuchGoal(let name, let others):
        let list = others.map { "\"\($0)\"" }.joined(separator: ", ")
        throw Event.Failure(
          status: .usage,
          message: "--goal: there is no Sometimes or Eventually \"\(name)\"; "
            + (others.isEmpty ? "there is none at all" : "there are \(list)"))
      case .tooManyStates:
        throw Event.Failure(
          status: .inconclusive, message: "the model has too many states for this: choose a smaller one")
      case .stopped:
        throw Event.Failure(status: .inconclusive, message: ce_interrupted() ? "interrupted" : "stopped by --timeout")
      case .fault(let fault): throw .fault(fault, in: "the specification fails", model: model)
      }
    }
  }
}
