/// What a search does: each feature that was asked for is either on, or off for a stated reason.
///
/// A plan is a pure function of `RequestedFeatures` and `SearchRule.all`. No other code decides whether two features
/// can be combined. A running search may still use timing to choose among the features that are on. For example, it
/// stops using the transition cache if the cache saves no time.
package struct SearchPlan: Sendable {
  /// Two features that were both asked for explicitly, and cannot be used together.
  package struct Refusal: Sendable {
    package let cause: SearchFeature
    package let feature: SearchFeature
    let rule: SearchRule

    /// - Parameter name: Returns the name to show for a feature, or nil to use the feature's usual command-line option.
    package func message(naming name: (SearchFeature) -> String? = { _ in nil }) -> String {
      let names = [cause, feature].map { name($0) ?? $0.option ?? $0.title }
      let advice = rule.advice.map { "; \($0)" } ?? ""
      return "\(names[0]) and \(names[1]) cannot be used together: \(rule.reason)\(advice)"
    }
  }

  package let requestedFeatures: RequestedFeatures
  /// The first conflict that a command must reject. If the search runs anyway, `refusal.feature` is turned off.
  package private(set) var refusal: Refusal?
  private var activeBits: UInt64 = 0
  private var reasons: [SearchFeature: String] = [:]

  package init(_ requestedFeatures: RequestedFeatures) {
    self.requestedFeatures = requestedFeatures
    for feature in SearchFeature.allCases where requestedFeatures.wanted.contains(feature) { decide(feature) }
  }

  package func isOn(_ feature: SearchFeature) -> Bool { activeBits & 1 << UInt64(feature.rawValue) != 0 }

  package var features: [SearchFeature] { SearchFeature.allCases.filter(isOn) }

  /// Why a feature is off; nil if it is on, or was not asked for.
  package func reason(against feature: SearchFeature) -> String? { reasons[feature] }

  /// A sentence that says why a feature is off; nil if it is on, or was not asked for.
  package func note(on feature: SearchFeature) -> String? {
    PlanEntry(feature, reason: reasons[feature]).note
  }

  package var entries: [PlanEntry] {
    SearchFeature.allCases.filter(requestedFeatures.wanted.contains).map {
      PlanEntry($0, reason: reasons[$0])
    }
  }

  package func restricting(_ system: TransitionSystem) -> TransitionSystem {
    var system = system
    if !isOn(.partialOrder) { system.reductions.relation = nil }
    if !isOn(.view) { system.reductions.abstractView = nil }
    if !isOn(.deadFields) { system.reductions.deadFields = DeadFields() }
    return system
  }

  private mutating func decide(_ feature: SearchFeature) {
    for rule in SearchRule.all where rule.features.contains(feature) && isInForce(rule) {
      let causes = rule.causes.filter(isOn)
      let explicitCause = causes.first(where: requestedFeatures.demanded.contains)
      let hasCircumstance = rule.circumstance.map(requestedFeatures.circumstances.contains) ?? false

      let applies =
        switch rule.effect {
        case .turnsOff, .refuses: !causes.isEmpty || hasCircumstance
        case .refusesExplicitRequests: explicitCause != nil
        case .limits: false
        }
      guard applies else { continue }

      if reasons[feature] == nil { reasons[feature] = rule.reason }
      if refusal == nil, rule.effect != .turnsOff, requestedFeatures.demanded.contains(feature), let explicitCause {
        refusal = Refusal(cause: explicitCause, feature: feature, rule: rule)
      }
    }

    if reasons[feature] == nil { activeBits |= 1 << UInt64(feature.rawValue) }
  }

  private func isInForce(_ rule: SearchRule) -> Bool { rule.condition.map(isOn) ?? true }
}

/// The decision of a `SearchPlan` about one feature.
package struct PlanEntry: Equatable, Sendable {
  package enum Subject: Equatable, Sendable {
    case feature(SearchFeature)
    /// A feature that only the release that has stored the report has.
    case retired(title: String)

    package var title: String {
      switch self {
      case .feature(let feature): feature.title
      case .retired(let title): title
      }
    }
  }

  package var subject: Subject
  /// Why the feature is off; nil if it is on.
  package var reason: String?

  package init(_ feature: SearchFeature, reason: String?) {
    subject = .feature(feature)
    self.reason = reason
  }

  package var note: String? { reason.map { "no \(subject.title), because \($0)" } }
}

extension [PlanEntry] {
  package func entry(for feature: SearchFeature) -> PlanEntry? { first { $0.subject == .feature(feature) } }
}
