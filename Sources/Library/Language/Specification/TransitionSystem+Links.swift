import DistCheckKernel

extension TransitionSystem {
  /// Finds the `.fifo` networks that order their messages by address and describes their links.
  ///
  /// - Throws: `SpecificationError` if a message type has a `link` that the network cannot use.
  mutating func examineLinks() throws(SpecificationError) {
    for network in networkAudit.networks {
      guard let links = network.list.links else { continue }
      // This registers the message type, for networks that come from a checkpoint and not from an initialiser.
      let hasAddresses = links.addressOrder() != nil
      let keepsOrder = network.keepsOrder(in: initialStates)
      guard network.list.capacity > 1, !links.declaresLink() else { continue }
      networkAudit.withInferredLinks.append(network)
      guard keepsOrder != false else { continue }

      let unused = UnusedLink(in: network.list.element, links.messageType)
      if let unused, unused.isOfMessage, keepsOrder == true, UnusedLink.isRefused {
        throw .layout(type: "State", LayoutError(unused.refusal, path: network.name))
      }
      if hasAddresses || unused != nil {
        let place = keepsOrder == true ? network.name : "\(network.name), if it is .fifo"
        let text =
          "links of \(place): " + (network.linkRules + [unused?.note].compactMap { $0 }).joined(separator: "; ")
        let inferred = InferredLinks(network: network.name, text: text)
        if !presentation.links.contains(inferred) { presentation.links.append(inferred) }
      }

      if hasAddresses { compatibility.addressedNetworks.append(network) }
    }
  }
}

extension DeclaredNetwork {
  /// Phrases that together say which messages share a link.
  fileprivate var linkRules: [String] {
    let forms = MessageAddresses(list.element).forms
    let pairs = forms.filter { $0.sender != nil && $0.receiver != nil }
    let receivers = forms.filter { $0.sender == nil && $0.receiver != nil }
    let cases = receivers.map { $0.cases.joined(separator: ".") }.joined(separator: ", ")

    var rules = pairs.isEmpty ? [] : ["one for each pair of `from` and `to`"]
    if !receivers.isEmpty {
      rules.append("one for each value of `to`" + (receivers.count == forms.count ? "" : " in \(cases)"))
    }
    if pairs.count + receivers.count < forms.count {
      rules.append(rules.isEmpty ? "one for all messages" : "one for all other messages")
    }
    return rules
  }
}
