import DistCheckKernel
import DistCheckRuntime

// The search relies on this side condition: other messages in flight never enable a step, and never change its effect.
// The networks are *sealed*, which blocks all reads except `count` and `contains`. An evaluation that calls either of
// those is repeated with every answer that the capacity allows, so the condition is checked on every step. Only larger
// counts are tried on a sample; see `LargeCounts`.
extension StepRunner {
  /// Whether the state passed to `look(at:)` satisfies the state constraint. Additional messages must not turn a
  /// violated constraint into a satisfied one.
  @inline(never)
  func isWithinConstraint() -> Bool {
    position.pointee = Position(part: .constraint)
    others.reset(limit: .max)
    let isWithin = evaluate(constraint)
    if others.queries.indices.contains(where: { !others.queries[$0].isCount }) { refuse { _ = evaluate(constraint) } }
    if isWithin { return true }

    position.pointee.isHypothetical = true
    while others.advance(forAction: nil) {
      if evaluate(constraint) { refuse { _ = evaluate(constraint) } }
    }
    return false
  }

  /// Checks that other messages in flight cannot enable an instance of this action, or change its effect. It is called
  /// for actions that have queried a network.
  @inline(never)
  func checkQueries(of action: Action, receiving message: UnsafePointer<UInt64>?) {
    position.pointee.isHypothetical = true
    others.reset(limit: 0)
    let count = Int(truncatingIfNeeded: evaluating { action.instanceCount.call(UnsafeRawPointer(source).word) })

    if message != nil {
      check(0..<count, of: action, receiving: message)
    } else {
      for ordinal in 0..<count { check(ordinal..<ordinal + 1, of: action, receiving: nil) }
    }
    others.reset(limit: .max)
  }

  /// - Parameter instances: One instance, or all receipts of one message. The search takes only the first of them.
  private func check(_ instances: Range<Int>, of action: Action, receiving message: UnsafePointer<UInt64>?) {
    let first = steps.count
    others.reset(limit: .max)
    addSteps(of: action, instances, receiving: message)
    let taken = steps.count > first && steps[first].ordinal == instances.lowerBound ? first : nil
    let end = steps.count

    var isHarmless = areSubsumed(from: taken == nil ? first : first + 1, by: taken)
    while isHarmless && others.advance(forAction: action.index) {
      removeSteps(from: end)
      addSteps(of: action, instances, receiving: message)
      isHarmless = areSubsumed(from: end, by: taken)

      if let taken, !steps[taken].isIdle, steps.count == end || !subsumes(end, taken) {
        isHarmless = isHarmless && onlyLimitsSending(taken)
      }
    }

    if !isHarmless { refuse { addSteps(of: action, instances, receiving: message) } }
    removeSteps(from: first)
  }

  private func areSubsumed(from first: Int, by taken: Int?) -> Bool {
    guard let taken else { return steps.count == first }
    return (first..<steps.count).allSatisfy { subsumes(taken, $0) }
  }

  /// Which messages a step removes could depend on the answers too, so such a step subsumes no other.
  private func subsumes(_ step: Int, _ other: Int) -> Bool { !steps[step].removes && includes(step, other) }

  /// Whether `step` has the same effect as `other` outside the networks, and sends every message that `other` sends.
  func includes(_ step: Int, _ other: Int) -> Bool {
    equal(target(of: step), target(of: other), width: ownWords)
      && steps[other].sent.allSatisfy { sends(step, record($0)) }
  }

  private func sends(_ step: Int, _ message: UnsafePointer<UInt64>) -> Bool {
    steps[step].sent.contains { equal(record($0), message, width: networks.recordWords) }
  }

  /// Whether the assumed network contents disable a step only to limit sending: either a message that it sends is
  /// already in flight, or the network that it sends to has too many messages.
  ///
  /// Any other reason is unsafe. Suppose that a step waits until some other message has left the network. In the
  /// specification, that message cannot be received after the step. This search never removes messages, so it would
  /// take the step and then receive the message, reaching states that the specification cannot reach.
  private func onlyLimitsSending(_ step: Int) -> Bool {
    others.queries.indices.contains { index in
      let query = others.queries[index]
      guard query.answer > 0 else { return false }
      guard query.isCount else { return sends(step, others.subject(of: index)) }
      return steps[step].sent.contains { record($0)[0] == query.network.word }
    }
  }

  /// Repeats an evaluation, and makes it fail in the network query that changed its result, so that the error has that
  /// query's line.
  private func refuse(_ evaluation: () -> Void) -> Never {
    others.failAtDecidingQuery()
    evaluation()
    raiseSignal(.networkRead)
  }
}
