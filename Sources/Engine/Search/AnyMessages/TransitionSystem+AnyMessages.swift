import DistCheckKernel
import DistCheckSaturation
import DistCheckSymmetry

extension TransitionSystem {
  /// The reason why the system cannot be searched with any number of messages, or nil if its types reveal no obstacle.
  package var obstacleToAnyMessages: String? {
    let networks = layout.networks
    if layout.has({ $0 == .processes || $0 == .service }) { return "it has roles or services; try --reduce instead" }
    if layout.hasNestedNetwork { return "it has a Network inside a container or an enum" }
    if networks.isEmpty { return "its state has no Network" }
    if case let limit = Layout.NetworkSite.sealLimit, networks.count > limit {
      return "its state has more than \(limit) networks"
    }
    if let action = actions.first(where: { $0.listingOffset != nil }) {
      return "\(action.name) chooses a message after `for:` parameters; declare one action for each of their values"
    }

    // Counters are renumbered after each step. This search keeps messages outside the state, so the renumbering would
    // miss any counters in them.
    if let network = networks.first(where: { $0.list.element.has(\.isCounter) }) {
      return "the messages of `\(network.name)` contain a Counter; use a Bounded number instead"
    }
    if symmetry?.permutationCount ?? 1 > Double(SaturatedSearch.permutationLimit) {
      return "its symmetry has more than 5,040 permutations; check it without symmetry"
    }
    return nil
  }
}
