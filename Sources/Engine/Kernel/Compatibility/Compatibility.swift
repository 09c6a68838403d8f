// Lowering records here how today's system differs from the ones that earlier releases built. The adapters read it.

extension TransitionSystem {
  /// The facts that are needed to recognise this system in stored replay tokens and checkpoints.
  package struct Compatibility {
    /// The names under which replay tokens and checkpoints record the size parameters. They come from the specification
    /// whose `models` list contains this model.
    package var storedSizeNames: [String] = []
    /// The system as 0.3.0 built it, or nil if that release had all of today's steps.
    package var formWithoutCallSteps: Release0_3_0.Form?
    /// Whether the semantics of this system's handlers or threads have changed since 0.4.1.
    package var hasCorrectedHandlers: Bool = false
    /// The `.fifo` networks whose messages keep their order by sender and receiver, without declaring `link`. Up to
    /// 0.4.2, each of these networks kept all its messages in one order.
    package var addressedNetworks: [DeclaredNetwork] = []
    /// The order in which the messages of each initial state were sent to these networks. The list may be empty if no
    /// initial state has several messages in one network.
    package var sendingOrders: [SendingOrder] = []
  }
}

extension ActionTable {
  package struct Compatibility {
    /// The fairness that 0.4.0 gave all instances of this action. Set only for the expiry of leases.
    package var requestedExpiryFairness: Fairness?
    /// Whether this crash was added after 0.4.1. Such actions come after all other crashes before a reply.
    package var isAddedCrash: Bool = false
    /// The fairness that 0.4.1 gave the action, if a model has changed its fairness through `alias`.
    package var fairnessWithoutAlias: Fairness?
  }
}
