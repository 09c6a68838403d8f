import DistCheckCore

extension LogTracker {
  private static let mostCandidates = 8
  private static let mostAllowed = 8
  private static let mostRecent = 5
  private static let mostStates = 20

  /// Why the line that ``advance(_:)`` has just rejected cannot be followed.
  public func explain(_ observation: Observation) -> Rejection {
    refreshShown()
    disabledInstances = [:]
    return afterHiddenSteps { rejection(of: observation) }
  }

  private func rejection(of observation: Observation) -> Rejection {
    var candidates: [Rejection.Candidate] = []
    for index in 0..<min(current.count, Self.mostStates) {
      let state = Array(UnsafeBufferPointer(start: current[index], count: current.words))
      for candidate in self.candidates(observation, in: state) {
        if let known = candidates.firstIndex(where: { $0.title == candidate.title && $0.reason == candidate.reason }) {
          candidates[known].states += 1
        } else {
          candidates.append(candidate)
        }
      }
    }
    let (allowed, further) = allowed(observation)
    return Rejection(
      stateCount: current.count, candidates: Array(candidates.prefix(Self.mostCandidates)),
      isCut: candidates.count > Self.mostCandidates || current.count > Self.mostStates, allowed: allowed,
      furtherAllowed: further, recent: recent(observation))
  }

  // MARK: Candidates

  private func candidates(_ observation: Observation, in state: [UInt64]) -> [Rejection.Candidate] {
    let refusal = observation.fields.lazy.filter(\.isBefore).compactMap { self.refusal($0, state, state) }.first
    guard let refusal else { return stepCandidates(observation, in: state) }
    // What the line shows of the state after may be wrong as well, and then says more.
    let further = stepCandidates(observation, in: state).filter { if case .field = $0.reason { true } else { false } }
    return [Rejection.Candidate(title: "before the step", reason: refusal, location: nil)] + further
  }

  private func stepCandidates(_ observation: Observation, in state: [UInt64]) -> [Rejection.Candidate] {
    if observation.alternatives.isEmpty {
      // Any action: those that come nearest, not all that are disabled.
      let all = system.actions.indices.flatMap { candidates(StepPattern(action: $0), observation, in: state) }
      let near = all.filter { if case .field = $0.reason { true } else { false } }
      return near.isEmpty ? [Rejection.Candidate(title: "any action", reason: .notEnabled, location: nil)] : near
    }
    return observation.alternatives.flatMap { steps -> [Rejection.Candidate] in
      guard let first = steps.first else {
        let refusal = observation.fields.lazy.filter { !$0.isBefore }.compactMap { self.refusal($0, state, state) }
          .first
        return refusal.map { [Rejection.Candidate(title: "no step", reason: $0, location: nil)] } ?? []
      }
      return candidates(first, observation, in: state, rest: Array(steps.dropFirst()))
    }
  }

  private func refusal(_ field: StateField, _ before: [UInt64], _ after: [UInt64]) -> Rejection.Reason? {
    let result = Found<Rejection.Reason?>(nil)
    do {
      try catchingEvaluationErrors {
        if !field.agrees(before, after) {
          result.value = .field(name: field.name, logged: field.logged(), specified: field.specified(before, after))
        }
      }
    } catch { return .fault("\(field.name): \(error.message)") }
    return result.value
  }

  /// The instances of a pattern that come nearest, with what is against each.
  private func candidates(
    _ pattern: StepPattern, _ observation: Observation, in state: [UInt64], rest: [StepPattern] = []
  ) -> [Rejection.Candidate] {
    guard let number = pattern.action else {
      return [Rejection.Candidate(title: "any action", reason: .notEnabled, location: nil)]
    }
    let action = system.actions[number]
    let found = Found<[(agreement: Int, candidate: Rejection.Candidate)]>([])
    let ordinals = Found<[Int]>([])
    func add(_ agreement: Int, _ title: String, _ reason: Rejection.Reason) {
      found.value.append((agreement, .init(title: title, reason: reason, location: action.location)))
    }
    do {
      try catchingEvaluationErrors { [matcher] in
        matcher.forEachOrdinal(of: pattern, action: number, in: state) { ordinals.value.append($0) }
      }
    } catch {
      return [Rejection.Candidate(title: action.name, reason: .fault(error.message), location: action.location)]
    }
    for ordinal in ordinals.value.prefix(10_000) {
      let choice = Path.Choice(action: number, ordinal: ordinal)
      do {
        try catchingEvaluationErrors { [self] in
          let agreement = matcher.agreement(observation.parameters, action: number, ordinal, state)
          guard agreement == observation.parameters.count else {
            let field = observation.parameters[agreement]
            let specified = matcher.specified(field, action: number, ordinal, state)
            return add(
              agreement, shown.title(of: choice, in: state),
              .field(name: field.name, logged: field.logged(), specified: specified))
          }
          guard let after = matcher.successor(of: state, choice) else {
            let title = title(choice, state, pattern)
            if disabledInstances[title] == nil { disabledInstances[title] = (state, choice) }
            return add(agreement + 1, title, .notEnabled)
          }
          if !rest.isEmpty {
            return add(
              agreement + 2, shown.title(of: choice, in: state),
              .field(
                name: "the steps after it", logged: rest.map { name(of: $0) }.joined(separator: ", "),
                specified: "not enabled"))
          }
          for (index, field) in observation.fields.enumerated() where !field.isBefore {
            guard let reason = refusal(field, state, after) else { continue }
            return add(agreement + 2 + index, shown.title(of: choice, in: state), reason)
          }
        }
      } catch {
        add(observation.parameters.count + 1, title(choice, state, pattern), .fault(error.message))
      }
    }
    guard let best = found.value.map(\.agreement).max() else {
      return [Rejection.Candidate(title: name(of: pattern), reason: .noInstance, location: action.location)]
    }
    let nearest = found.value.filter { $0.agreement == best }.map(\.candidate)
    // Many instances that are all disabled say no more than one.
    if nearest.count > 3, nearest.allSatisfy({ $0.reason == .notEnabled }) {
      return [Rejection.Candidate(title: name(of: pattern), reason: .notEnabled, location: action.location)]
    }
    return nearest
  }

  /// Where a parameter ranges over what is in the state, an instance that is not enabled may have no arguments.
  private func title(_ choice: Path.Choice, _ state: [UInt64], _ pattern: StepPattern) -> String {
    if case .ordinals = system.actions[choice.action].identity { return shown.title(of: choice, in: state) }
    return name(of: pattern)
  }

  private func name(of pattern: StepPattern) -> String {
    pattern.action.map { system.actions[$0].name } ?? "any action"
  }

  // MARK: Context

  private func allowed(_ observation: Observation) -> ([String], Int) {
    let steps = enabledSteps(limit: 1000, ofFirst: Self.mostStates)
    let (own, others) = (
      steps.filter { isOfActor($0.arguments, observation) }, steps.filter { !isOfActor($0.arguments, observation) }
    )
    // One instance of each action first: many of one would hide the others.
    var seen: Set<String> = []
    let (first, rest) = (own + others).reduce(into: ([String](), [String]())) { lists, step in
      let title = TransitionSystem.title(step.action, step.arguments)
      if seen.insert(step.action).inserted { lists.0.append(title) } else { lists.1.append(title) }
    }
    let all = first + rest
    return (Array(all.prefix(Self.mostAllowed)), max(0, all.count - Self.mostAllowed))
  }

  /// Whether a step is one of whoever acts: its first parameter, or the receiver of its message.
  private func isOfActor(_ arguments: [Value], _ observation: Observation) -> Bool {
    guard let actor = observation.actor?(), let first = arguments.first else { return false }
    switch first {
    case .packet(_, let to, _): return to == actor
    case .record(let fields): return fields.contains { $0.name == "to" && $0.value == actor }
    default: return first == actor
    }
  }

  /// The same of a step that was taken: its line may have said who acted.
  private func isOfActor(
    _ step: BehaviourHistory.Node, _ choice: Path.Choice, _ before: [UInt64], _ observation: Observation
  ) -> Bool {
    guard let actor = observation.actor?() else { return true }
    if !step.isHidden, let known = self.actor(ofLine: Int(step.line)) { return known == actor }
    return isOfActor(shown.actions[choice.action].arguments(before, choice.ordinal), observation)
  }

  private func recent(_ observation: Observation) -> [Rejection.Step] {
    var found: [Rejection.Step] = []
    for (step, before) in lastSteps().reversed() where found.count < Self.mostRecent {
      guard isOfActor(step, step.choice, before, observation) else { continue }
      found.append(
        Rejection.Step(line: Int(step.line), title: shown.title(of: step.choice, in: before), isHidden: step.isHidden))
    }
    return found.reversed()
  }
}

/// A value that code which a fault can leave writes to.
final class Found<T> {
  var value: T
  init(_ value: T) { self.value = value }
}
