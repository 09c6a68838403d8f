import DistCheckKernel
import DistCheckLanguage
import DistCheckMarkov
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime

struct MarkovTask: ModelTask {
  let target: Target
  let system: TransitionSystem
  let request: Request.Check

  /// Writes the Markov model of a system to a file. If an evaluation error occurs along the way, it is recorded in
  /// `result`.
  ///
  /// - Returns: A summary of the Markov model, or nil if no file was written.
  func writeMarkovModel(to path: String, _ result: inout CheckResult) throws(Event.Failure) -> MarkovSummary? {
    guard result.fault == nil, result.stopReason != .interrupt, result.unfinished == nil else { return nil }
    let start = ContinuousClock.now
    // The solver gets at least a third of the time.
    let timeout = request.timeoutMilliseconds.map { max(.milliseconds(1), .milliseconds($0) * 2 / 3 - result.elapsed) }
    let search = MarkovSearch(
      system,
      bounds: Bounds(request.extent, timeout: timeout, memory: request.memory),
      threads: request.options.threads, onProgress: channel.show)

    if let fault = search.fault {
      result.fault = fault
      result.verdict = .specificationError
      result.isComplete = false
      return nil
    }
    defer { result.peakMemory = max(result.peakMemory, MachineMemory.peak) }
    return try write(search, to: path, since: start)
  }

  /// Writes the Markov model before the search, if exploring it may make the search unnecessary.
  ///
  /// - Returns: Nil if no file was written. If the returned `result` is nil, the ordinary search still has to run.
  func writeMarkovModelFirst(to path: String, _ plan: SearchPlan) throws(Event.Failure) -> (
    markov: MarkovSummary, result: CheckResult?
  )? {
    guard request.isPlain, MarkovSearch.canReplaceSearch(of: system, with: plan) else { return nil }
    let start = ContinuousClock.now
    let search = MarkovSearch(
      system, bounds: Bounds(memory: request.memory), threads: request.options.threads, onProgress: channel.show)
    guard search.fault == nil else { return nil }
    var result = search.result
    result?.elapsed = .now - start
    return (try write(search, to: path, since: result == nil ? start : .now), result)
  }

  private func write(
    _ search: MarkovSearch, to path: String, since start: ContinuousClock.Instant
  )
    throws(Event.Failure) -> MarkovSummary
  {
    do { try search.write(to: path) } catch {
      throw .internalError("cannot write \(path): \(error.reason)")
    }
    return MarkovSummary(
      states: search.stateCount, isContinuous: system.isInContinuousTime, stopReason: search.stopReason,
      seconds: (ContinuousClock.now - start) / .seconds(1))
  }

  /// Explores the Markov model again, to translate the state and choice numbers of a scheduler into readable states and
  /// steps. The result is sent as a report with one quantity.
  func show(_ shown: Request.Check.Schedules) {
    channel.beginSearch()
    let search = MarkovSearch(
      system, bounds: Bounds(maxStates: shown.states, memory: .max), threads: request.options.threads)
    var report = Report(
      CheckResult(system, system.actions.map { _ in ActionCoverage() }), specification: specification,
      model: model.name, expectation: .blank)

    if search.stopReason != .interrupt {
      report.quantities[0].schedules = shown.schedules.map { wanted in
        var schedule = Quantity.Schedule(scheduler: nil, reachesGoal: true)
        schedule.decisions = wanted.decisions.map {
          let (state, step) = search.decision($0.steps[0].choice, in: $0.start)
          return Quantity.Schedule.Decision(state: state, step: step)
        }
        schedule.paths = zip(wanted.paths, wanted.probabilities).compactMap { path, probability in
          search.trace(of: path).map { Quantity.Schedule.Path(probability: probability, trace: Report.Trace($0)) }
        }
        return schedule
      }
    }
    channel.send(.report(report))
  }
}

extension TransitionSystem {
  var rateNotes: [String] {
    actions.filter { $0.rate != nil && $0.takesMessage != nil }.map {
      "identical messages count as one instance of \($0.name), so extra copies do not increase its rate"
    }
  }
}

extension Request.Check {
  /// Whether the request has no bounds, and asks for no particular kind of search.
  fileprivate var isPlain: Bool {
    extent.isUnbounded && timeoutMilliseconds == nil && resumeFolder == nil && !demandsSearch
  }
}
