import DistCheckKernel

extension TransitionSystem {
  /// Finds the `.fifo` networks that order their messages by address and describes their links. Lists the messages that
  /// lack an address among the behaviours that are not modelled.
  ///
  /// - Throws: `SpecificationError` if a message type has a `link` that the network cannot use.
  mutating func examineLinks() throws(SpecificationError) {
    for network in DeclaredNetwork.all(in: layout) {
      guard let links = network.list.links else { continue }
      // This registers the message type, for networks that come from a checkpoint and not from an initialiser.
      let hasAddresses = links.addressOrder() != nil
      let keepsOrder = network.keepsOrder(in: initialStates)
      guard keepsOrder != false, network.list.capacity > 1, !links.declaresLink() else { continue }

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
      presentation.omissions += network.sharedOrders(isKnownToBeFIFO: keepsOrder == true).map { behaviour, remedy in
        // A search with any number of messages delivers them in every order.
        Omission(behaviour, remedy: remedy, at: actions[0].location) { $0.facts.coreCount == nil }
      }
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

  /// Says which messages share an order because they lack a sender or a receiver, and how to change that.
  fileprivate func sharedOrders(isKnownToBeFIFO: Bool) -> [(behaviour: String, remedy: String)] {
    let forms = MessageAddresses(list.element).forms
    let gaps: [(hasSender: Bool, hasReceiver: Bool, order: String, fields: String)] = [
      (false, false, "one order", "fields named from and to"),
      (false, true, "one order for each receiver", "a field named from"),
      (true, false, "one order, whoever sends them", "a field named to"),
    ]

    return gaps.compactMap { gap in
      let lacking = forms.filter { ($0.sender != nil) == gap.hasSender && ($0.receiver != nil) == gap.hasReceiver }
      if lacking.isEmpty { return nil }
      let cases = lacking.map { $0.cases.joined(separator: ".") }.joined(separator: ", ")
      let messages = lacking.count == forms.count ? "all messages" : "the messages \(cases)"
      let place = isKnownToBeFIFO ? name : "\(name) if it is .fifo"
      return ("overtaking on \(place), where \(messages) share \(gap.order)", "\(gap.fields), or declare link")
    }
  }
}
