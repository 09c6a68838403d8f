import CDistCheckEngine
import DistCheckKernel

/// Gives Swift's `SystemRandomNumberGenerator` a fixed sequence, which starts again for each evaluation. A step's result
/// then depends only on the state and the instance, and not on what its thread has evaluated before.
package enum FixedRandomNumbers {
  private static var settings: UnsafeMutablePointer<ce_randomness> { ce_current_randomness() }

  /// Whether the generator can be fixed and watched on this system. The first use takes control of it.
  package static var areAvailable: Bool { ce_intercept_randomness() }

  static var areOn: Bool { settings.pointee.isFixed }

  /// Runs the body with the fixed sequence.
  package static func fromStart<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
    let settings = settings
    let outer = settings.pointee
    settings.pointee = ce_randomness(isFixed: true, position: 0)
    defer { settings.pointee = outer }
    return try body()
  }

  /// The warning for a run in which a step has called `UUID()`.
  static let sameUUIDs: String = """
    with fixed random numbers, every step gets the same UUID, so the result is wrong if the protocol relies on different \
    identifiers; make them from a counter in the state
    """

  static func restart() { settings.pointee.position = 0 }

  // MARK: Adapting functions

  static func adapted<Result>(_ function: @escaping (UnsafeRawPointer) -> Result) -> (UnsafeRawPointer) -> Result {
    { state in fromStart { function(state) } }
  }

  private static func adapted<Argument, Result>(binary function: @escaping (UnsafeRawPointer, Argument) -> Result)
    -> (UnsafeRawPointer, Argument) -> Result
  {
    { state, argument in fromStart { function(state, argument) } }
  }

  static func adapted(_ action: ActionTable) -> ActionTable {
    var fixed = action
    let instanceCount = adapted(action.instanceCount)
    fixed.instanceCount = instanceCount
    fixed.expand = { [expand = action.expand] state, buffer, first, limit in
      for ordinal in stride(from: max(0, first), to: min(limit, instanceCount(state)), by: 1) {
        let next = fromStart { expand(state, buffer, ordinal, ordinal + 1) }
        if next >= 0 { return next }
      }
      return -1
    }

    fixed.arguments = adapted(binary: action.arguments)
    fixed.isFair = action.isFair.map { adapted(binary: $0) }
    fixed.isFaulty = action.isFaulty.map { adapted(binary: $0) }
    fixed.takesMessage = action.takesMessage.map { adapted(binary: $0) }
    fixed.messageOffset = action.messageOffset.map { adapted(binary: $0) }
    fixed.rate = action.rate.map { adapted(binary: $0) }
    if let actor = action.actor {
      fixed.actor = { state, ordinal, arguments in fromStart { actor(state, ordinal, arguments) } }
    }
    if case .bytes(let parameters, let limit, let write) = action.identity {
      fixed.identity = .bytes(parameters: parameters, limit: limit) { state, ordinal, parameter, bytes in
        fromStart { write(state, ordinal, parameter, bytes) }
      }
    }
    return fixed
  }

  private static func adapted(_ predicate: PropertyTable.Predicate) -> PropertyTable.Predicate {
    switch predicate {
    case .always(let holds): return .always(adapted(holds))
    case .sometimes(let holds): return .sometimes(adapted(holds))
    case .possible(let holds): return .possible(adapted(holds))
    case .step(let holds): return .step(adapted(binary: holds))
    case .temporal(var temporal):
      temporal.atoms = temporal.atoms.map { atom in
        switch atom {
        case .state(let holds): .state(adapted(holds))
        case .step(let holds): .step(adapted(binary: holds))
        }
      }
      return .temporal(temporal)
    }
  }

  private static func adapted(_ quantity: QuantityTable) -> QuantityTable {
    func adapted(reward: RewardTable) -> RewardTable {
      var fixed = reward
      fixed.state = reward.state.map { Self.adapted($0) }
      fixed.step = reward.step.map { Self.adapted(binary: $0) }
      return fixed
    }

    var fixed = quantity
    fixed.goal = quantity.goal.map { Self.adapted($0) }
    fixed.condition = quantity.condition.map { Self.adapted($0) }
    fixed.value = quantity.value.map { Self.adapted($0) }
    fixed.reward = quantity.reward.map(adapted(reward:))
    fixed.per = quantity.per.map(adapted(reward:))
    return fixed
  }

  /// Adapts everything but the actions, which are adapted before other parts of the system are derived from them.
  static func adapt(_ system: inout TransitionSystem) {
    for index in system.properties.indices {
      system.properties[index].predicate = adapted(system.properties[index].predicate)
    }
    for index in system.views.indices { system.views[index].value = adapted(system.views[index].value) }
    system.isWithinConstraint = adapted(system.isWithinConstraint)
    system.mayStop = adapted(system.mayStop)
    system.quantities = system.quantities.map { adapted($0) }
    if let represent = system.reductions.abstractView?.represent {
      system.reductions.abstractView?.represent = { state in fromStart { represent(state) } }
    }

    // These reductions run the lines of a program directly.
    system.reductions.makeCallReduction = nil
    system.reductions.lateRequests = nil
  }
}
