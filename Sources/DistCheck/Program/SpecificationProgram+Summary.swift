import CDistCheckEngine
import DistCheckCore
import DistCheckMessages
import DistCheckReporting
import DistCheckStateSpace

extension Program {
  /// Sends what another version of the specification is compared with; or the path to one of the states.
  func summarize(_ system: TransitionSystem, _ options: Request.Summary) throws(Event.Failure) {
    channel.beginSearch(timeoutMilliseconds: nil)
    if let state = options.state {
      guard let trace = StateSummary.trace(to: state, of: system) else { return }
      return channel.send(.replayed(Event.Replay(trace: Report.Trace(trace))))
    }
    let graph: StateGraph
    do throws(StateGraph.Obstacle) {
      graph = try StateGraph(system, limit: options.maxStates) { ce_interrupted() }
    } catch {
      switch error {
      case .tooManyStates: return channel.send(.summary(nil))
      case .fault(let fault) where !fault.isEndless:
        var failed = Event.Summary(fields: [], states: [], transitions: [])
        failed.failure = fault.message
        return channel.send(.summary(failed))
      case .fault, .stopped: throw Event.Failure(status: .inconclusive, message: "interrupted")
      }
    }
    let summary = StateSummary(of: graph, fields: options.fields.map { Set($0) })
    var answer = Event.Summary(fields: summary.fields, states: summary.states, transitions: summary.transitions)
    answer.initialCount = summary.initialCount
    channel.send(.summary(answer))
  }
}
