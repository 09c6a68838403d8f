import DistCheckKernel

extension LassoCheck {
  /// The fairness assumptions that would each be enough to rule out this behaviour. For each action, the list has the
  /// weakest such assumption that a model can declare.
  var exclusions: [(text: String, remedy: FairnessRemedy?)] {
    let instances = conditions { _ in .weak.each }
    let callers = conditions { $0.connection == nil ? .none : .weak.eachCaller }
    let enabledBy = Dictionary(grouping: enabled.joined(), by: \.choice.action)
    let takenBy = Dictionary(grouping: taken.joined(), by: \.choice.action)
    return system.actions.enumerated().compactMap { index, action -> (String, FairnessRemedy?)? in
      // Never suggest assuming that a fault has to happen.
      guard var own = enabledBy[index], !action.isAlwaysFault else { return nil }
      var steps = takenBy[index] ?? []
      if action.hasWrittenFaultCondition {
        func isEarly(_ timeout: Instance) -> Bool {
          action.fault(of: timeout.choice.ordinal, in: state(of: timeout)) != nil
        }
        own.removeAll(where: isEarly)
        steps.removeAll(where: isEarly)
      }

      for strength in [Fairness.Strength.weak, .strong] {
        func missed(_ conditions: FairnessConditions?) -> Instance? {
          func condition(_ instance: Instance) -> Int {
            conditions?.condition(of: index, instance.choice.ordinal, in: state(of: instance)) ?? 0
          }
          let met = Set(steps.map(condition))
          let positions = Dictionary(grouping: own, by: condition).mapValues { Set($0.map(\.position)).count }
          return own.first {
            !met.contains(condition($0)) && (strength == .strong || positions[condition($0)] == enabled.count)
          }
        }

        func exclusion(_ scope: FairnessRemedy.Scope, _ subject: String) -> (String, FairnessRemedy?) {
          let remedy = FairnessRemedy(action: action.name, isStrong: strength == .strong, scope: scope)
          return ("\(strength.rawValue) fairness of \(subject)", action.isImplicit ? nil : remedy)
        }

        if missed(nil) != nil { return exclusion(.action, action.name) }
        if action.connection != nil, let instance = missed(callers) {
          return exclusion(
            .eachCaller,
            "\(action.name) for each caller (.\(strength.rawValue).eachCaller), here \(caller(of: instance))")
        }
        if canBeFairToEach(action), let instance = missed(instances) {
          return exclusion(
            .each, "each \(action.name), here \(action.name)(\(arguments(of: instance).joined(separator: ", ")))")
        }
      }
      return nil
    }
  }

  private func canBeFairToEach(_ action: ActionTable) -> Bool {
    if case .ordinals(_, let counts) = action.identity {
      return counts().reduce(1) { $0 * Double($1) } <= Double(Fairness.maxInstances)
    }
    return !action.parameterTypes.contains { system.describeParameter($0)?.layout.has(\.isCounter) ?? false }
  }

  /// The conditions that the system would have if each action had the given fairness instead.
  private func conditions(_ fairness: (ActionTable) -> Fairness) -> FairnessConditions {
    var other = system
    for action in other.actions.indices {
      other.actions[action].fairness = fairness(other.actions[action])
      other.actions[action].isFair = nil
      other.actions[action].isFairOnlyWithoutFault = false
      // Discover the instances lazily, because there can be millions.
      guard case .ordinals = other.actions[action].identity else { continue }
      other.actions[action].identity = .bytes(parameters: 1, limit: 8) { _, ordinal, _, bytes in
        bytes.storeBytes(of: ordinal, as: Int.self)
        return 8
      }
    }
    return FairnessConditions(other)
  }
}
