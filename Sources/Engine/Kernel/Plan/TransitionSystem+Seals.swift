extension TransitionSystem {
  /// Whether the step cache and the network sets can run steps on sealed networks.
  ///
  /// That is exact only if all code reaches a network's messages through the methods of `Network`, and cannot copy a
  /// network to a place where the seal goes unnoticed.
  package var hasSealableNetworks: Bool {
    let networks = layout.networks
    return (1...Layout.NetworkSite.sealLimit).contains(networks.count)
      && networks.reduce(0, { $0 + $1.list.capacity }) < UInt16.max && allowsSeals
  }

  /// Whether network sets can run steps on sealed networks, or on views of sets.
  package var suitsNetworkSets: Bool { hasSealableNetworks || !reductions.observedSets.isEmpty && allowsSeals }

  /// Services, the renumbering of counters and refinement mappings work on the bytes of a network.
  private var allowsSeals: Bool {
    actions.count <= UInt16.max && !layout.has { $0 == .service || $0.isCounter }
      && properties.allSatisfy { $0.refinement == nil } && !layout.hasNestedNetwork
      && !layout.pooledTypes.contains { $0.type.form == .existential }
  }

  /// Whether the step cache can search this system, and is likely to make it faster.
  package var suitsStepCache: Bool {
    // Narrow messages in a state of bounded types are what the transition cache and tree compression are best at.
    packing.bits > SearchOptions.Storage.compactKeyBits
      && (hasPooledValues || layout.networks.contains { $0.list.element.size > 8 }) && hasSealableNetworks
  }
}
