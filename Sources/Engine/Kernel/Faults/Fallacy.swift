/// The fallacies of distributed computing (Deutsch 1994, the eighth by Gosling): assumptions that are taken for granted
/// until they fail.
package enum Fallacy: String, CaseIterable, Sendable {
  case reliableNetwork = "the network is reliable"
  case zeroLatency = "latency is zero"
  case infiniteBandwidth = "bandwidth is infinite"
  case secureNetwork = "the network is secure"
  case fixedTopology = "topology does not change"
  case oneAdministrator = "there is one administrator"
  case freeTransport = "transport cost is zero"
  case homogeneousNetwork = "the network is homogeneous"

  /// The kinds of faults that put this assumption to the test.
  package var faults: [FaultKind] {
    switch self {
    case .reliableNetwork: [.loss, .duplication, .partition]
    case .zeroLatency: [.delay, .reordering, .pause]
    case .infiniteBandwidth: [.overflow]
    case .secureNetwork: [.replay, .forgery, .byzantine]
    case .fixedTopology: [.crash, .reconfiguration]
    case .oneAdministrator: [.version, .misconfiguration]
    case .freeTransport: []
    case .homogeneousNetwork: [.drift, .clockJump, .lostWrite, .tornWrite]
    }
  }

  /// An example of a declaration with which a specification tests the fallacy.
  package var declaration: String {
    switch self {
    case .reliableNetwork: #"Action("Lose", losing: \.network) or a service, over a .losing transport"#
    case .zeroLatency: #"Action("Pause", for: Node.self, fault: .pause) { … } then: { … }"#
    case .infiniteBandwidth: #"Action("Overflow", losing: \.network, above: 2)"#
    case .secureNetwork: #"Action("Forge", for: Message.self, fault: .forgery) { … } then: { … }"#
    case .fixedTopology: #"Action("Crash", for: Node.self, fault: .crash) { … } then: { … }"#
    case .oneAdministrator: #"Action("Misconfigure", for: Node.self, fault: .misconfiguration) { … } then: { … }"#
    case .freeTransport: "var network: Network<8, Message>"
    case .homogeneousNetwork: #"Action("Drift", for: Node.self, fault: .drift) { … } then: { … }"#
    }
  }
}
