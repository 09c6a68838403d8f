/// Checks whether a design reaches the goal that its seed selects.
extension Programs.Graph {
  func reaches(_ goal: Programs.Goal) -> Bool {
    func hasRequests(_ test: ([Programs.Message]) -> Bool) -> Bool {
      states.contains { $0.requests.contains(where: test) }
    }
    return switch goal {
    case .mistake: interpreter.mistakes.isCertain
    case .nestedCall: states.contains { $0.threads.contains { $0.held != nil && $0.attempt > 0 } }
    case .twoCallingRoles: hasRequests { Set($0.map { $0.link[0] }).count > 1 }
    case .twoConnections: hasRequests { Set($0.map(\.connection)).count > Set($0.map(\.link)).count }
    case .twoRequests: edges.joined().contains { $0.step.title.contains("#") }
    case .lateRead: lateRequests.values.contains { $0.contains(false) }
    case .renewal: renewsForever
    case .starvation: needsFairnessToEachCaller
    default: interpreter.goals.contains(goal)
    }
  }

  /// For the steps that consume a late request, whether they change anything else, keyed by step title.
  var lateRequests: [String: Set<Bool>] {
    var changes: [String: Set<Bool>] = [:]
    for (state, edges) in zip(states, edges) {
      for (step, _) in edges where step.fault == nil && step.title.hasSuffix("too late)") {
        var after = step.state
        after.requests = state.requests
        changes[step.title, default: []].insert(after != state)
      }
    }
    return changes
  }

  /// Whether a lease can last forever, although it can expire at any time and the store is fair.
  private var renewsForever: Bool {
    design.hasStore && !design.hasHolders && design.actions.last!.fairness != .none
      && Programs.FairBehaviours(self, observed: []).avoid(from: Array(states.indices)) {
        !states[$0].entries[0].isLeased
      }
  }

  /// Whether the property "leads" holds only because the servers are fair to each caller separately.
  private var needsFairnessToEachCaller: Bool {
    let claim = design.properties.first { $0.name == "leads" }!.claim
    guard design.isFairToEachCaller, !Programs.FairBehaviours(self, observed: []).violate(claim) else { return false }
    var unfair = design
    unfair.isFairToEachCaller = false
    return Programs.FairBehaviours(Self(unfair, limit: states.count)!, observed: []).violate(claim)
  }
}
