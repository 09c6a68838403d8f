import DistCheckKernel

extension TransitionSystem {
  /// Lists the networks, and the actions that lose or duplicate their messages.
  ///
  /// - Parameter written: The actions that the specification declares, without those of its services.
  mutating func prepareNetworkAudit(written: [ActionTable]) {
    networkAudit.networks = DeclaredNetwork.all(in: layout)
    for network in networkAudit.networks {
      networkAudit.locations[network.name] = ProgramTraits.location(ofField: network.name, in: layout)
    }

    for action in written {
      let received = action.networkOffset ?? action.receiptOffset
      let offset = received ?? action.lossOffset ?? action.choiceOffset
      if let fault = action.fault, action.isAlwaysFault, fault == .loss || fault == .duplication {
        networkAudit.injectors.append(.init(fault, offset: offset))
      }
      // A loss with a guard also counts as receiving a message, but never leaves a duplicate.
      if received != nil, action.fault != .loss, action.fault != .overflow {
        networkAudit.injectors.append(.init(.duplication, offset: offset))
      }
    }
  }

  /// Throws if the transport of a network in an initial state has a fault that no action injects.
  ///
  /// Lowering does not call this, because replay tokens, checkpoints and logs of such a model must still open.
  package func requireFaultsOfTransports(within budget: FaultBudget) throws(SpecificationError) {
    for state in initialStates { try refuse(networkAudit.missingFault(in: state, budget: budget)) }
  }

  /// Throws if the message type of a `.fifo` network leaves its links open. This is for proofs, which search no states.
  package func requireCertainLinks() throws(SpecificationError) {
    try refuse(networkAudit.uncertainLinks(in: initialStates))
  }

  private func refuse(_ finding: NetworkAudit.Finding?) throws(SpecificationError) {
    if let finding { throw .layout(type: "State", LayoutError(finding.reason, path: finding.network)) }
  }
}
