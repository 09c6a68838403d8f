/// The links of a `.fifo` network whose message type does not declare `link`, in the words of a report.
package struct InferredLinks: Equatable, Sendable {
  /// The name of the stored property that contains the network.
  package var network: String = ""
  /// A line that says which messages share a link.
  package var text: String = ""
  /// A line that names a request and its reply that share a link, or nil if a sample of the steps had none.
  package var warning: String?

  package init(network: String = "", text: String = "") {
    self.network = network
    self.text = text
  }
}

extension TransitionSystem {
  /// The inferred links with their warnings.
  ///
  /// - Parameters:
  ///   - steps: The number of steps that the run has taken, which limits the sample.
  ///   - walks: Whether the run has reached deep states, so that the sample may follow random walks.
  package func inferredLinks(afterTaking steps: Int, walks: Bool, _ sample: StepSample?) -> [InferredLinks] {
    guard steps > 0, !presentation.links.isEmpty else { return presentation.links }
    let contents = (walks ? sample?.contents : nil) ?? StepSample.Contents()
    let firings = (contents.ofRareActions + contents.ofRareInstances + contents.ofOthers).prefix(500).map { $0[0] }
    return SideBudget.current.run(.sharedLinks) {
      inferredLinks(afterTaking: steps, walks: walks, firings, until: $0)
    }
  }

  private func inferredLinks(
    afterTaking steps: Int, walks: Bool, _ firings: [StepSample.Firing], until limit: EvaluationLimit
  ) -> [InferredLinks] {
    var links = presentation.links
    for network in compatibility.addressedNetworks {
      guard let index = links.firstIndex(where: { $0.network == network.name && $0.warning == nil }),
        var search = SharedLinkSearch(network, of: self, until: limit),
        let (request, reply) = search.run(
          nearStart: min(steps, 500), inWalks: walks ? min(steps / 10, 1500) : 0, firings: firings)
      else { continue }
      links[index].warning =
        "\(request) and its answer \(reply) share a link of \(network.name), so neither direction can overtake the "
        + "other. If they travel between two nodes, give the nodes different addresses. If one node sends to itself, "
        + "declare `var link: Int` to confirm the links"
    }
    return links
  }
}

extension CheckResult {
  package mutating func describeLinks(of system: TransitionSystem) {
    // A search that has run out of time or memory, or has met an error, evaluates nothing more.
    let mayGoOn = fault == nil && [nil, .maxDepth, .maxStates, .lossy].contains(stopReason)
    // A search with any number of messages delivers them in every order.
    facts.links =
      facts.coreCount != nil
      ? [] : system.inferredLinks(afterTaking: mayGoOn ? generatedStates : 0, walks: isComplete, sample)
  }
}
