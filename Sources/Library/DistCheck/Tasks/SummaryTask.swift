import CDistCheckEngine
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckStateSpace

/// Sends a summary of the state graph for comparison with another version of the specification, or the path to one of
/// its states.
struct SummaryTask: ModelTask {
  let target: Target
  let request: Request.Summary

  func run() throws(Event.Failure) {
    let system = try target.system()
    channel.beginSearch()

    if let state = request.state {
      guard let trace = StateSummary.trace(to: state, of: system) else { return }
      return channel.send(.replayed(Event.Replay(trace: Report.Trace(trace))))
    }

    // A summary is no verdict, so it needs no notes.
    _ = try target.refuseHiddenInputs(in: system, .reachable)
    let graph: StateGraph
    do throws(StateGraph.Obstacle) {
      graph = try StateGraph(system.withShortPrefixes, limit: request.maxStates) { ce_interrupted() }
    } catch {
      switch error {
      case .tooManyStates: return channel.send(.summary(nil))
      case .fault(let fault) where !fault.isEndless:
        var failed = Event.Summary(fields: [], states: [], transitions: [])
        failed.failure = fault.message
        return channel.send(.summary(failed))
      case .fault, .stopped: throw .inconclusive("interrupted")
      }
    }

    let summary = StateSummary(of: graph, fields: request.fields.map { Set($0) })
    var answer = Event.Summary(fields: summary.fields, states: summary.states, transitions: summary.transitions)
    answer.initialCount = summary.initialCount
    channel.send(.summary(answer))
  }
}
