internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckStateSpace

extension Checker {
  /// Checks the `possible` properties. Such a property holds if a state that satisfies it can be reached from every
  /// state (`AG EF` in computation tree logic; Clarke, Emerson 1981).
  ///
  /// The check runs after all states have been explored, regardless of the other verdicts, and builds its own state
  /// graph. Nothing is known about states outside the state constraint, so a property is inconclusive if a state
  /// can reach the goal only through them. A model can assume instead that they reach it.
  func checkPossibilities(_ result: inout CheckResult) {
    let properties = system.properties.indices.filter { system.properties[$0].kind == .possible }
    // If the search was incomplete, these properties have already been marked as inconclusive.
    guard !properties.isEmpty, result.isComplete, result.verdict != .specificationError else { return }
    // Network sets check them as a part of their search.
    guard result.facts.networkSets?.isUsed != true else { return }
    let start = ContinuousClock.now
    let end = bounds.timeout.map { start + $0 - result.elapsed }

    func leaveOut(_ reason: StopReason) {
      for index in properties { result.properties[index].verdict = .inconclusive }
      guard result.verdict == .holds else { return }
      result.verdict = .inconclusive
      result.stopReason = reason
    }

    var nextReport = start + .milliseconds(500)
    let graph: StateGraph
    do throws(StateGraph.Obstacle) {
      graph = try StateGraph(system, memory: bounds.memory) {
        ce_interrupted() || end.map { ContinuousClock.now > $0 } ?? false
      } onProgress: { explored in
        guard let onProgress, case let now = ContinuousClock.now, now >= nextReport else { return }
        nextReport = now + .milliseconds(500)
        var progress = Progress(
          distinctStates: result.distinctStates, generatedStates: result.generatedStates, depth: result.depth,
          queued: 0,
          elapsed: result.elapsed + (now - start), memory: MachineMemory.peak)
        progress.property = system.properties[properties[0]].name
        progress.visits = explored
        onProgress(progress)
      }
    } catch {
      switch error {
      case .tooManyStates: return leaveOut(.memory)
      case .fault(let fault) where !fault.isEndless:
        for index in properties { result.properties[index].verdict = .inconclusive }
        // If the search already found a counterexample, that remains the verdict.
        if result.counterexample == nil {
          report(fault, at: "a state that the reduced search had skipped", in: &result)
        }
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

      let certain = system.checksLivenessWithinConstraint || graph.outside.isEmpty ? nil : graph.reaching(goals)
      for node in graph.outside { goals[node] = true }
      guard let lost = graph.reaching(goals).firstIndex(of: false) else {
        guard let certain, let exit = graph.exit(avoiding: certain) else { continue }
        result.properties[index].verdict = .inconclusive
        result.properties[index].trace = try? Trace(exit, of: system)
        result.facts.beyondConstraint.append(system.properties[index].name)
        if result.verdict == .holds { result.verdict = .inconclusive }
        continue
      }
      result.properties[index].verdict = .violated
      result.properties[index].trace = try? Trace(graph.path(to: lost), of: system)
      result.verdict = .violated
    }
  }

  /// Reports an evaluation error in a state that the search skipped. Partial-order reduction can skip the states in
  /// which a container is full, so the search is repeated without the reduction to find the trace.
  private func report(_ fault: EvaluationError, at place: String, in result: inout CheckResult) {
    if plan.isOn(.partialOrder) {
      var checker = self
      checker.system.reductions.relation = nil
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

extension StateGraph {
  /// A shortest path whose last step leaves the state constraint, from a state that is not among the given ones.
  fileprivate func exit(avoiding isAvoided: [Bool]) -> Path? {
    for node in 0..<count where !isAvoided[node] {
      guard let edge = edges(from: node).first(where: { outside.contains(Int($0.target)) }) else { continue }
      return path(to: node).appending(edge.choice)
    }
    return nil
  }
}
