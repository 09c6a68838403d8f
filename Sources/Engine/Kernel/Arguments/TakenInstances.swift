/// The instances that a run has taken, of the actions that have too many to try them all. A verdict on a log does not
/// rest on the other instances, so the test for hidden inputs leaves those out.
package struct TakenInstances {
  private enum Instance {
    case ordinal(Int)
    /// A copy of the model may list a collection in another order, so the ordinal would not do.
    case arguments([InstanceFinder.Argument])
  }

  private struct Taken {
    var byState: [[UInt64]: [Instance]] = [:]
    /// A few instances that are tried in every state.
    var common: [Instance] = []
  }

  private static var maxInstances: Int { 512 }
  private static var commonCount: Int { 2 }

  private var byAction: [String: Taken] = [:]

  package init(_ sample: StepSample?, of system: TransitionSystem) {
    for firing in sample?.contents.all ?? [] {
      let action = system.actions[firing.choice.action]
      let state = system.state(from: firing.state)
      var instance = Instance.ordinal(firing.choice.ordinal)
      if case .bytes(let count, _, _) = action.identity {
        let arguments = unlessFailing { (0..<count).map { action.argument($0, of: firing.choice.ordinal, in: state) } }
        // Without its logged arguments, the instance may not exist.
        guard let arguments, !arguments.contains(nil) else { continue }
        instance = .arguments(arguments)
      }

      var taken = byAction.removeValue(forKey: action.name) ?? Taken()
      taken.byState[state, default: []].append(instance)
      if taken.common.count < Self.commonCount { taken.common.append(instance) }
      byAction[action.name] = taken
    }
  }

  /// A copy of a system, in which an action with many instances has only those that were taken.
  package func restricting(_ original: TransitionSystem) -> TransitionSystem {
    var system = original
    let words = system.layout.words
    for (index, action) in original.actions.enumerated() where action.outcomes == nil {
      guard action.constantInstanceCount > Self.maxInstances || action.domains?.chosen != nil else { continue }
      let taken = byAction[action.name] ?? Taken()
      let finder = InstanceFinder(action)

      system.actions[index].expand = { state, buffer, first, limit in
        guard action.hasInstances(beyond: Self.maxInstances, in: state) else {
          return action.expand(state, buffer, first, limit)
        }
        let key = Array(UnsafeBufferPointer(start: state.assumingMemoryBound(to: UInt64.self), count: words))
        let ordinals = Self.ordinals(of: taken.common + taken.byState[key, default: []], finder, in: state)
        for ordinal in ordinals where first..<limit ~= ordinal {
          if case let next = action.expand(state, buffer, ordinal, ordinal + 1), next >= 0 { return next }
        }
        return -1
      }
    }
    return system
  }

  private static func ordinals(of instances: [Instance], _ finder: InstanceFinder?, in state: UnsafeRawPointer)
    -> [Int]
  {
    var ordinals: [Int] = []
    for instance in instances {
      switch instance {
      case .ordinal(let ordinal): ordinals.append(ordinal)
      case .arguments(let arguments):
        finder?.forEachOrdinal(with: arguments, in: state) {
          ordinals.append($0)
          return false
        }
      }
    }
    ordinals.sort()
    return ordinals.indices.filter { $0 == 0 || ordinals[$0] != ordinals[$0 - 1] }.map { ordinals[$0] }
  }
}
