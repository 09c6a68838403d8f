/// Finds networks that allow fewer behaviours than their declarations suggest, which could hide a violation.
///
/// A transport may promise a fault that no action injects. And a `.fifo` network may keep two messages in order only
/// because their fields do not tell their connections apart.
package struct NetworkAudit {
  package struct Finding {
    package let network: String
    package let reason: String
  }

  /// An action that loses or duplicates messages.
  package struct Injector {
    let fault: FaultKind
    /// The offset of the network in the state. Nil for a hand-written fault, which may change any network.
    let offset: Int?

    package init(_ fault: FaultKind, offset: Int?) {
      self.fault = fault
      self.offset = offset
    }
  }

  package var networks: [DeclaredNetwork] = []
  package var injectors: [Injector] = []
  /// The networks whose message type does not declare `link`.
  package var withInferredLinks: [DeclaredNetwork] = []
  /// Where the fields that contain the networks are declared, if that is known.
  package var locations: [String: SourceLocation] = [:]

  package init() {}

  // MARK: Faults

  /// The first network in a state whose transport has a fault that the budget allows, and that no action injects.
  package func missingFault(in state: UnsafeRawPointer, budget: FaultBudget) -> Finding? {
    for network in networks {
      for list in network.lists(state) {
        let transport = (list + network.transport).load(as: UInt8.self)
        func lacks(_ fault: FaultKind) -> Bool {
          budget.allows(fault) && !injectors.contains { $0.fault == fault && $0.offset ?? list - state == list - state }
        }
        if transport & Layout.NetworkSite.losing != 0 && lacks(.loss) { return Self.missingLoss(in: network) }
        if transport & Layout.NetworkSite.duplicating != 0 && !network.list.isSet(list) && lacks(.duplication) {
          return Self.missingDuplication(in: network)
        }
      }
    }
    return nil
  }

  private static func missingLoss(in network: DeclaredNetwork) -> Finding {
    let remedy =
      network.path.map { "add `Action(\"Lose \(network.name)\", losing: \\.\($0))`" }
      ?? "add an action with `fault: .loss` that removes a message"
    return Finding(network: network.name, reason: "the transport is .losing, but no action loses messages; \(remedy)")
  }

  private static func missingDuplication(in network: DeclaredNetwork) -> Finding {
    let ready = network.path.map { "receive them with `On` or `Action(…, receiving: \\.\($0))`, or " } ?? ""
    return Finding(
      network: network.name,
      reason: "the transport is .duplicating, but no action duplicates messages; \(ready)"
        + "add an action with `fault: .duplication` that sends a message again")
  }

  // MARK: Links

  /// The first two different messages in a state that are in order only because their link is uncertain.
  package func sharedLink(in state: UnsafeRawPointer) -> Finding? {
    for network in withInferredLinks {
      guard let links = network.list.links else { continue }
      for list in network.lists(state) where links.keepsOrder(list) {
        // The messages of a link are next to each other.
        for index in (0..<network.list.count(at: list)).dropFirst() {
          let earlier = list + network.list.offset(of: index - 1)
          let later = list + network.list.offset(of: index)
          let order = links.addressOrder()
          // If a message holds an object, only a real one can tell whether its type declares `link`.
          guard links.link(later) == Layout.Links.byAddress, order?.compare(earlier, later) ?? 0 == 0 else { continue }
          let isToItself = order?.isToSameNumber(later) ?? false
          guard isToItself || order?.hasBothAddresses(later) != true else { continue }

          let first = network.list.element.value(at: earlier)
          let second = network.list.element.value(at: later)
          if first == second { continue }
          let reason = "\(second) cannot overtake \(first), but only because " + network.doubt(isToItself: isToItself)
          return Finding(network: network.name, reason: reason)
        }
      }
    }
    return nil
  }

  /// The first network whose message type allows an uncertain link. A proof cannot tell whether that link is used.
  package func uncertainLinks(in states: [[UInt64]]) -> Finding? {
    let network = withInferredLinks.first {
      $0.keepsOrder(in: states) != false && ($0.lacksAddress || $0.hasNumbersAsAddresses)
        && Packing.significantBits($0.list.element).contains { $0 != 0 }
    }
    return network.map {
      Finding(
        network: $0.name,
        reason: "a proof needs to know which messages keep their order, but " + $0.doubt(isToItself: !$0.lacksAddress))
    }
  }

  /// Whether a state that is not initial can have a finding.
  ///
  /// - Parameter events: What the steps of the search have done, or may have done.
  package func needsSearch(from states: [[UInt64]], budget: FaultBudget, after events: Set<NetworkWatch.Event>) -> Bool
  {
    for (fault, event) in [(FaultKind.loss, NetworkWatch.Event.losing), (.duplication, .duplicating)]
    where budget.allows(fault) {
      for network in networks {
        // A network that no initial state has may be a copy of a constant, which no step creates.
        guard events.contains(event) || network.keepsOrder(in: states) == nil else { continue }
        let offset =
          network.path == nil ? nil : states[0].withUnsafeBytes { network.lists($0.baseAddress!)[0] - $0.baseAddress! }
        if !injectors.contains(where: { $0.fault == fault && ($0.offset == nil || $0.offset == offset) }) {
          return true
        }
      }
    }

    return withInferredLinks.contains { network in
      guard events.contains(.fifo) || network.keepsOrder(in: states) != false else { return false }
      return network.lacksAddress
        || network.hasNumbersAsAddresses && (events.contains(.selfLink) || states.contains(where: network.hasSelfLink))
    }
  }
}

extension DeclaredNetwork {
  fileprivate var lacksAddress: Bool {
    MessageAddresses(list.element).forms.contains { $0.sender == nil || $0.receiver == nil }
  }

  fileprivate var hasNumbersAsAddresses: Bool { list.links?.addressOrder()?.hasNumbers ?? false }

  fileprivate func hasSelfLink(in state: [UInt64]) -> Bool {
    messages(in: state) { list.links?.addressOrder()?.isToSameNumber($0) }.joined().contains(true)
  }

  /// Why a link is uncertain, and how to declare it.
  fileprivate func doubt(isToItself: Bool) -> String {
    let type = list.element.typeName.prefix { $0 != "<" }
    return isToItself
      ? "`from` and `to` can be the same number. If that number means two nodes, such as client 0 and server 0, give "
        + "them different addresses. If a node sends to itself, declare the links in \(type), as in "
        + "`var link: Int { from * 100 + to }`"
      : "messages that lack `from` or `to` share a link. If the real system has one queue for all messages, add "
        + "`var link: Int { 0 }` to \(type). Otherwise add the fields `from` and `to`, "
        + "or let `link` number the connections"
  }
}
