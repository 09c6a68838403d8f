import DistCheckKernel

extension Checker {
  /// Replays a token.
  ///
  /// - Returns: The trace and the names of the properties that its last state or step violates, or the evaluation error
  ///   that ended it.
  /// - Throws: `ReplayFailure` if the token does not fit the system.
  package func replay(_ token: ReplayToken) throws(ReplayFailure) -> Replay {
    let token = try system.upgraded(token)
    guard system.reductions.erasure != nil || system.reductions.abstractView != nil else {
      return try replayExactly(token)
    }
    if token.loop == nil, let replay = try? replayExactly(token) { return replay }
    return try replayAbstractly(token)
  }

  func replayExactly(_ token: ReplayToken) throws(ReplayFailure) -> Replay {
    if let loop = token.loop { return try replay(Lasso(path: token.path, loop: loop)) }
    var path = token.path
    switch try attempt({ () throws(ReplayFailure) in try Trace(token.path, of: system) }) {
    case .success(var trace):
      let violated = violatedProperties(trace)
      trace.addReasons(against: violated, of: system)
      return Replay(trace: trace, violated: violated, fault: nil)
    case .failure(let fault):
      // Either the last step fails, or the token comes from another build of the specification.
      guard let last = path.choices.popLast() else { throw .notEnabled(step: 1) }
      let failing = try attempt { [path] () throws(ReplayFailure) in try Trace(path, of: system, failing: last) }
      guard case .success(let trace) = failing else { throw .notEnabled(step: path.choices.count + 1) }
      return Replay(trace: trace, violated: [], fault: fault)
    }
  }

  /// Replays a lasso and finds the temporal properties that it violates. The token's fingerprint guarantees that the
  /// lasso is fair, unless it comes from an earlier release.
  private func replay(_ lasso: Lasso) throws(ReplayFailure) -> Replay {
    let outcome = try attempt { () throws(ReplayFailure) -> Replay in
      let check = try LassoCheck(lasso, of: system, FairnessConditions(system))
      let isFair = !Releases.mayHaveUnfairLassos(in: system) || check.isFair
      let violated = system.properties.filter {
        if case .temporal(let property) = $0.predicate { isFair && check.violates(property) } else { false }
      }
      return Replay(trace: try Trace(check), violated: violated.map(\.name), fault: nil)
    }
    guard case .success(var replayed) = outcome else { throw .notEnabled(step: lasso.path.choices.count) }
    replayed.trace.addReasons(against: replayed.violated, of: system)
    return replayed
  }

  private func attempt<Value>(
    _ body: @escaping () throws(ReplayFailure) -> Value
  ) throws(ReplayFailure) -> Result<Value, EvaluationError> {
    var outcome: Result<Value, ReplayFailure>?
    do throws(EvaluationError) {
      try catchingEvaluationErrors { outcome = Result(catching: body) }
    } catch { return .failure(error) }
    return .success(try outcome!.get())
  }

  private func violatedProperties(_ trace: Trace) -> [String] {
    let before = trace.path.choices.isEmpty ? nil : try? trace.path.dropLast().states(in: system).last
    var violated: [String] = []
    for property in system.properties {
      var holds = true
      do {
        try catchingEvaluationErrors {
          switch property.predicate {
          case .always(let predicate): holds = predicate(trace.lastState)
          case .step(let predicate): holds = before.map { predicate($0, trace.lastState) } ?? true
          case .sometimes, .possible, .temporal: break
          }
        }
      } catch { holds = false }
      if !holds { violated.append(property.name) }
    }

    guard violated.isEmpty else { return violated }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    return scan.isDeadlock(trace.lastState) ? ["deadlock"] : []
  }
}

package struct Replay {
  package var trace: Trace
  /// The invariants that are false in the last state, and the step properties that the last step violates. If there are
  /// none and the last state is a deadlock, this contains only "deadlock".
  package var violated: [String]
  package var fault: EvaluationError?
}
