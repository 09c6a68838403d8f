internal import CDistCheckEngine
import DistCheckCore
import DistCheckStateSpace

extension Checker {
  /// Checks what is to stay possible: whether from each state another one that satisfies the property can be reached
  /// (`AG EF` of computation tree logic; Clarke, Emerson 1981).
  ///
  /// Done once all states were explored, whatever came of the other properties, on a graph of its own. A state outside the
  /// constraint counts as one from which the goal can be reached, because nothing is known of it.
  func checkPossibilities(_ result: inout CheckResult) {
    let properties = system.properties.indices.filter { system.properties[$0].kind == .possible }
    // Where not all states are known, nothing was claimed of them yet.
    guard !properties.isEmpty, result.isComplete, result.verdict != .specificationError else { return }
    let end = bounds.timeout.map { ContinuousClock.now + $0 - result.elapsed }
    func leaveOut(_ reason: StopReason) {
      for index in properties { result.properties[index].verdict = .inconclusive }
      guard result.verdict == .holds else { return }
      result.verdict = .inconclusive
      result.stopReason = reason
    }
    let graph: StateGraph
    do throws(StateGraph.Obstacle) {
      graph = try StateGraph(system, memory: bounds.memory) {
        ce_interrupted() || end.map { ContinuousClock.now > $0 } ?? false
      }
    } catch {
      switch error {
      case .tooManyStates: return leaveOut(.memory)
      case .stopped: return leaveOut(ce_interrupted() ? .interrupt : .timeout)
      case .fault: return leaveOut(.memory)  // all states were explored before, so there is none
      }
    }
    for index in properties {
      guard case .possible(let holds) = system.properties[index].predicate else { continue }
      var goals = graph.holding(holds)
      for node in graph.outside { goals[node] = true }
      guard let lost = graph.reaching(goals).firstIndex(of: false) else { continue }
      result.properties[index].verdict = .violated
      result.properties[index].trace = try? Trace(graph.path(to: lost), of: system)
      result.verdict = .violated
    }
  }
}
