import DistCheckCore
import DistCheckMessages
import DistCheckReporting
import DistCheckStateSpace

extension Program {
  /// Sends what another version of the specification is compared with; or the path to one of the states.
  func summarize(_ system: TransitionSystem, _ options: Request.Summary) {
    channel.beginSearch(timeoutMilliseconds: nil)
    if let state = options.state {
      guard let trace = StateSummary.trace(to: state, of: system) else { return }
      return channel.send(.replayed(Event.Replay(trace: Report.Trace(trace))))
    }
    let summary = StateSummary(of: system, fields: options.fields.map { Set($0) }, limit: options.maxStates)
    channel.send(
      .summary(
        summary.map { Event.Summary(fields: $0.fields, states: $0.states, transitions: $0.transitions) }))
  }
}
