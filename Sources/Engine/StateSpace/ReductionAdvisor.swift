import DistCheckKernel

/// Finds the reductions that suit a model, and that its search does not use yet.
///
/// `SearchPlan` decides whether a reduction is compatible with the model and the other options.
package struct ReductionAdvisor {
  private let system: TransitionSystem
  private let requestedFeatures: RequestedFeatures
  private let safetyFeatures: RequestedFeatures

  /// - Parameter safetyFeatures: The features that the same search would request with `--safety`.
  package init(_ system: TransitionSystem, requestedFeatures: RequestedFeatures, safetyFeatures: RequestedFeatures) {
    self.system = system
    self.requestedFeatures = requestedFeatures
    self.safetyFeatures = safetyFeatures
  }

  /// - Parameter allowsAnyMessages: Tries a search with any number of messages.
  package func suggestions(allowsAnyMessages: () -> Bool) -> [Suggestion] {
    let hasRoles = system.layout.has { if case .line = $0 { true } else { false } }
    // With a network, only the merging of calls is likely to help.
    let mayBeReduced = system.layout.has { $0 == .service } || hasRoles && system.layout.networks.isEmpty
    let receives = system.actions.contains { $0.networkOffset != nil }
    var found: [Suggestion?] = []

    if system.interchangeable.contains(where: { $0.count > 1 }) && system.flawOfSymmetry() == nil {
      found.append(suggest([.symmetry], "merge states that differ only in interchangeable identities"))
    }
    if receives, let suggestion = suggest([.anyMessages], "check invariants for any number of messages"),
      allowsAnyMessages()
    {
      found.append(suggestion)
    }
    let isReduced =
      requestedFeatures.circumstances.contains(.reductionRequested) || requestedFeatures.wanted.contains(.mergedCalls)
    // The analysis cannot translate a computed `each:`.
    if mayBeReduced && !isReduced && !system.actions.contains(where: \.listsChoices) {
      found.append(suggest(SearchFeature.reductions, "explore independent steps in only one order"))
    }
    return found.compactMap(\.self)
  }

  /// - Parameter features: The features that one option asks for.
  private func suggest(_ features: [SearchFeature], _ effect: String) -> Suggestion? {
    guard let option = features[0].option, !features.contains(where: requestedFeatures.wanted.contains) else {
      return nil
    }
    if allows(features, requestedFeatures) { return Suggestion(effect: effect, options: [option]) }

    guard allows(features, safetyFeatures) else { return nil }
    return Suggestion(effect: "\(effect) (safety only)", options: [option, "--safety"])
  }

  /// Whether the plan accepts the features, and still checks everything that it checked without them.
  private func allows(_ features: [SearchFeature], _ given: RequestedFeatures) -> Bool {
    var requestedFeatures = given
    // The analysis of --reduce may still be running, but the suggested command has to work with its result.
    for reduction in SearchFeature.reductions {
      requestedFeatures.demand(reduction, if: given.circumstances.contains(.reductionRequested))
    }
    let checks = [SearchFeature.temporalProperties, .quantities].filter(SearchPlan(requestedFeatures).isOn)

    for feature in features { requestedFeatures.demand(feature) }
    let plan = SearchPlan(requestedFeatures)
    return plan.refusal == nil && features.contains(where: plan.isOn) && checks.allSatisfy(plan.isOn)
  }
}
