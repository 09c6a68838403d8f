import DistCheckKernel

/// Explains why a log line was rejected: which steps come closest to matching it, and which steps were possible
/// instead.
final class RejectionAnalysis {
  private static let maxCandidates = 8
  private static let maxAllowed = 8
  /// If more instances of a step are disabled, the guards of the first few have to stand for all.
  private static let maxExplained: Int = 3
  private static let maxRecent = 5
  private static let maxStates = 20

  private let tracker: LogTracker
  private let observation: Observation
  /// For each disabled step, where it was first found, and its false condition if that is known.
  private var explained: [String: (state: [UInt64], choice: Path.Choice, condition: WatchedCondition?)] = [:]
  private(set) var disabledInstances: [String: (state: [UInt64], choice: Path.Choice)] = [:]

  init(_ tracker: LogTracker, _ observation: Observation) {
    self.tracker = tracker
    self.observation = observation
  }

  func rejection() -> Rejection {
    var candidates: [Rejection.Candidate] = []
    for index in 0..<min(tracker.current.count, Self.maxStates) {
      for candidate in self.candidates(in: tracker.current.state(index)) {
        if let known = candidates.firstIndex(where: { $0.key == candidate.key && $0.reason == candidate.reason }) {
          candidates[known].states += 1
        } else {
          candidates.append(candidate)
        }
      }
    }
    let behaviour = tracker.lastSteps(count: tracker.maxTracedSteps)
    for index in candidates.indices.prefix(Self.maxCandidates) where candidates[index].reason == .notEnabled {
      explainGuard(of: &candidates[index], first: behaviour)
    }
    let allowed = allowedSteps()
    return Rejection(
      stateCount: tracker.current.count, candidates: Array(candidates.prefix(Self.maxCandidates)),
      isCut: candidates.count > Self.maxCandidates || tracker.current.count > Self.maxStates,
      allowed: Array(allowed.prefix(Self.maxAllowed)), furtherAllowed: max(0, allowed.count - Self.maxAllowed),
      recent: recent(in: behaviour.suffix(LogTracker.shownSteps)))
  }

  // MARK: Candidates

  private func candidates(in state: [UInt64]) -> [Rejection.Candidate] {
    let refusal = observation.fields.lazy.filter(\.isBefore).compactMap { self.refusal($0, state, state) }.first
    guard let refusal else { return stepCandidates(in: state) }
    // Also report mismatches in the state after the step, since these often explain the rejection better.
    let further = stepCandidates(in: state).filter { if case .field = $0.reason { true } else { false } }
    return [Rejection.Candidate(title: "before the step", reason: refusal, location: nil)] + further
  }

  private func stepCandidates(in state: [UInt64]) -> [Rejection.Candidate] {
    if observation.alternatives.isEmpty {
      // The line does not name an action. Show only the closest matches, rather than every disabled step.
      let all = tracker.system.actions.indices.flatMap { candidates(StepPattern(action: $0), in: state) }
      let near = all.filter { if case .field = $0.reason { true } else { false } }
      return near.isEmpty ? [Rejection.Candidate(title: "any action", reason: .notEnabled, location: nil)] : near
    }
    return observation.alternatives.flatMap { steps -> [Rejection.Candidate] in
      guard let first = steps.first else {
        let refusal = observation.fields.lazy.filter { !$0.isBefore }.compactMap { self.refusal($0, state, state) }
          .first
        return refusal.map { [Rejection.Candidate(title: "no step", reason: $0, location: nil)] } ?? []
      }
      return candidates(first, in: state, rest: Array(steps.dropFirst()))
    }
  }

  private func refusal(_ field: StateField, _ before: [UInt64], _ after: [UInt64]) -> Rejection.Reason? {
    var result: Rejection.Reason?
    do {
      try catchingEvaluationErrors {
        if !field.agrees(before, after) {
          result = .field(name: field.name, logged: field.logged(), specified: field.specified(before, after))
        }
      }
    } catch { return .fault("\(field.name): \(error.message)") }
    return result
  }

  /// The instances of a pattern that come closest to the line, each with the reason why it does not match.
  private func candidates(
    _ pattern: StepPattern, in state: [UInt64], rest: [StepPattern] = []
  ) -> [Rejection.Candidate] {
    guard let number = pattern.action else {
      return [Rejection.Candidate(title: "any action", reason: .notEnabled, location: nil)]
    }
    let action = tracker.system.actions[number]
    var found: [(agreement: Int, candidate: Rejection.Candidate)] = []
    var ordinals: [Int] = []
    var disabledCount = 0
    func add(_ agreement: Int, _ title: String, _ reason: Rejection.Reason) {
      found.append((agreement, .init(title: title, reason: reason, location: action.location)))
    }

    do {
      try catchingEvaluationErrors { [self] in
        tracker.matcher.forEachOrdinal(of: pattern, action: number, in: state) { ordinal in
          if pattern.admits?(state, Path.Choice(action: number, ordinal: ordinal)) != false { ordinals.append(ordinal) }
        }
      }
    } catch {
      return [Rejection.Candidate(title: action.name, reason: .fault(error.message), location: action.location)]
    }

    for ordinal in ordinals.prefix(10_000) {
      let choice = Path.Choice(action: number, ordinal: ordinal)
      do {
        try catchingEvaluationErrors { [self] in
          if let agreement = tracker.matcher.mismatch(observation.parameters, action: number, ordinal, state) {
            let field = observation.parameters[agreement]
            let specified = tracker.matcher.specified(field, action: number, ordinal, state)
            return add(
              agreement, tracker.shown.title(of: choice, in: state),
              .field(name: field.name, logged: field.logged(), specified: specified))
          }
          let agreement = observation.parameters.count
          guard let after = tracker.matcher.successor(of: state, choice) else {
            let title = title(choice, state, pattern)
            if disabledInstances[title] == nil { disabledInstances[title] = (state, choice) }
            disabledCount += 1
            return disabledCount <= Self.maxExplained
              ? found.append((agreement + 1, disabled(choice, in: state, title: title)))
              : add(agreement + 1, title, .notEnabled)
          }
          if !rest.isEmpty {
            return add(
              agreement + 2, tracker.shown.title(of: choice, in: state),
              .field(
                name: "the line's remaining steps", logged: rest.map { name(of: $0) }.joined(separator: ", "),
                specified: "not enabled"))
          }
          for (index, field) in observation.fields.enumerated() where !field.isBefore {
            guard let reason = refusal(field, state, after) else { continue }
            return add(agreement + 2 + index, tracker.shown.title(of: choice, in: state), reason)
          }
        }
      } catch {
        add(observation.parameters.count + 1, title(choice, state, pattern), .fault(error.message))
      }
    }

    guard let best = found.map(\.agreement).max() else {
      var candidate = Rejection.Candidate(title: name(of: pattern), reason: .noInstance, location: action.location)
      candidate.details = unlessFailing { [self] in MissingInstance(tracker, pattern, number, in: state).details } ?? []
      return [candidate]
    }
    let nearest = found.filter { $0.agreement == best }.map(\.candidate)
    // If many candidates are all disabled, a single entry is enough to say so.
    if nearest.count > Self.maxExplained, nearest.allSatisfy({ $0.reason == .notEnabled }) {
      return [Rejection.Candidate(title: name(of: pattern), reason: .notEnabled, location: action.location)]
        + nearest.filter { $0.condition != nil }
    }
    return nearest
  }

  /// The title of a disabled instance. If a parameter ranges over values in the state, such an instance may have no
  /// arguments, so the title is only the action's name.
  private func title(_ choice: Path.Choice, _ state: [UInt64], _ pattern: StepPattern) -> String {
    unlessFailing { [tracker] in tracker.shown.title(of: choice, in: state) } ?? name(of: pattern)
  }

  private func name(of pattern: StepPattern) -> String {
    pattern.action.map { tracker.system.actions[$0].name } ?? "any action"
  }

  // MARK: Context

  private func allowedSteps() -> [String] {
    let steps = tracker.enabledSteps(limit: 1000, ofFirst: Self.maxStates, abridgesWideActions: true)
    var seen: Set<String> = []
    var titles: [String] = []
    for step in steps.filter({ isOfActor($0.arguments) }) + steps.filter({ !isOfActor($0.arguments) }) {
      // List one instance of each action first, so that one action cannot crowd out the others.
      let position = seen.insert(step.action).inserted ? seen.count - 1 : titles.count
      titles.insert(TransitionSystem.title(step.action, step.arguments), at: position)
    }
    return titles
  }

  /// Whether a step belongs to the line's actor, judging by its first parameter or by the receiver of its message.
  private func isOfActor(_ arguments: [Value]) -> Bool {
    guard let actor = observation.actor?(), let first = arguments.first else { return false }
    switch first {
    case .packet(_, let to, _): return to == actor
    case .record(let fields): return fields.contains { $0.name == "to" && $0.value == actor }
    default: return first == actor
    }
  }

  /// Whether an earlier step was taken by the same node as the rejected line. If the mapping named the step's node,
  /// that name is used.
  private func isOfActor(_ step: BehaviourHistory.Node, _ before: [UInt64]) -> Bool {
    guard let actor = observation.actor?() else { return true }
    if !step.isHidden, let known = tracker.actor(ofLine: Int(step.line)) { return known == actor }
    return isOfActor(tracker.shown.actions[step.choice.action].arguments(before, step.choice.ordinal))
  }

  private func recent(in behaviour: ArraySlice<LogTracker.TakenStep>) -> [Rejection.Step] {
    var found: [Rejection.Step] = []
    for (step, before) in behaviour.reversed() where found.count < Self.maxRecent && isOfActor(step, before) {
      found.append(describe((step, before)))
    }
    return found.reversed()
  }

  private func describe(_ taken: LogTracker.TakenStep) -> Rejection.Step {
    let title = tracker.shown.title(of: taken.step.choice, in: taken.before)
    let place = tracker.history.place(of: taken.step)
    return Rejection.Step(
      file: place?.file, line: place?.line ?? Int(taken.step.line), title: title, isHidden: taken.step.isHidden)
  }

  // MARK: Guards

  private func disabled(_ choice: Path.Choice, in state: [UInt64], title: String) -> Rejection.Candidate {
    let action = tracker.system.actions[choice.action]
    var candidate = Rejection.Candidate(title: title, reason: .notEnabled, location: action.location)
    let condition = ConditionWatch.falseCondition { [tracker] in _ = tracker.matcher.successor(of: state, choice) }
    candidate.condition = condition?.text
    if explained[candidate.key] == nil { explained[candidate.key] = (state, choice, condition) }
    return candidate
  }

  /// - Parameter first: The steps that lead to the first state.
  private func explainGuard(of candidate: inout Rejection.Candidate, first: [LogTracker.TakenStep]) {
    guard let (state, choice, condition) = explained[candidate.key], let index = tracker.current.index(of: state)
    else { return }
    let steps = index == 0 ? first : tracker.lastSteps(to: index, count: tracker.maxTracedSteps)
    let earlier = steps.map(\.before)
    let trials = GuardTrials(tracker.shown, choice, in: state, after: earlier.suffix(LogTracker.shownSteps))
    let layout = tracker.shown.ownLayout ?? tracker.shown.layout

    var paths = layout.pathsOfParts
    if let condition {
      let named = condition.reads(
        in: (tracker.system.ownLayout ?? tracker.system.layout).value(at: state), shown: layout.value(at: state),
        process: unlessFailing { [tracker] in tracker.system.actions[choice.action].arguments(state, choice.ordinal) }?
          .first)
      let reads = trials.values(of: condition, named: named)
      candidate.values = reads.map(\.text)
      paths = reads.map(\.path)
    } else {
      candidate.remedy = trials.remedy
    }
    candidate.changes = layout.lastChanges(of: paths, in: earlier + [state]).map {
      Rejection.Change(path: $0.path, step: describe(steps[$0.step]))
    }
  }
}

extension Rejection.Candidate {
  fileprivate var key: String { "\(title) \(condition ?? "")" }
}
