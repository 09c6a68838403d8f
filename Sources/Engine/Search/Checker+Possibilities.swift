internal import CDistCheckEngine
import DistCheckKernel
import DistCheckStateSpace

extension Checker {
  /// Checks what is to stay possible: whether from each state another one that satisfies the property can be reached
  /// (`AG EF` of computation tree logic; Clarke, Emerson 1981).
  ///
  /// Done once all states were explored, whatever came of the other properties, on a graph of its own. A state outside
  /// the constraint counts as one from which the goal can be reached, because nothing is known of it.
  func checkPossibilities(_ result: inout CheckResult) {
    let properties = system.properties.indices.filter { system.properties[$0].kind == .possible }
    // After an incomplete search, these properties are inconclusive already.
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
      case .fault(let fault) where !fault.isEndless:
        for index in properties { result.properties[index].verdict = .inconclusive }
        // A counterexample that was found stays the verdict.
        if result.counterexample == nil { report(fault, at: "a state that the search had left out", in: &result) }
        return
      case .fault, .stopped: return leaveOut(ce_interrupted() ? .interrupt : .timeout)
      }
    }
    for index in properties {
      guard case .possible(let holds) = system.properties[index].predicate else { continue }
      var goals: [Bool]
      do {
        goals = try resultCatchingTraps { () throws(Never) in graph.holding(holds) }.get()
      } catch {
        return report(error, at: "property \"\(system.properties[index].name)\"", in: &result)
      }
      for node in graph.outside { goals[node] = true }
      guard let lost = graph.reaching(goals).firstIndex(of: false) else { continue }
      result.properties[index].verdict = .violated
      result.properties[index].trace = try? Trace(graph.path(to: lost), of: system)
      result.verdict = .violated
    }
  }

  /// Reports an evaluation error in a state that the search has left out. A reduced search can pass by a full
  /// container, so a search without reduction looks for the trace.
  private func report(_ fault: EvaluationError, at place: String, in result: inout CheckResult) {
    if plan.isOn(.partialOrder) {
      var checker = self
      checker.system.relation = nil
      checker.system.properties = []
      checker.bounds.timeout = bounds.timeout.map { max(.milliseconds(1), $0 - result.elapsed) }
      let unreduced = checker.check()
      result.fault = unreduced.fault
      result.elapsed += unreduced.elapsed
    }
    result.fault = result.fault ?? CheckResult.Fault(fault: fault, place: place)
    result.verdict = .specificationError
    result.isComplete = false
    for index in result.properties.indices where result.properties[index].verdict != .leftOut {
      result.properties[index].verdict = .inconclusive
      result.properties[index].trace = nil
    }
  }
}
