import DistCheckKernel

extension NetworkSetStatistics: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("obstacle", \.obstacle), .key("cores", \.cores), .key("exactDepth", \.hasExactDepth),
    .key("exactSteps", \.hasCountedSteps), .sparse("unconfirmed", \.suspicion),
  ]
}

extension NetworkSetStatistics.Obstacle: JSONRecord {
  package static let blank: Self = Self(reason: "")
  package static let keys: [JSONKey<Self>] = [
    .key("reason", \.reason), .sparse("line", \.line), .sparse("file", \.file), .sparse("frames", \.frames),
    .sparse("failedTest", \.isFailedTest) { $0.isFailedTest },
  ]
}

extension Report {
  /// Why the search did not use network sets, with the line that is responsible. Nil if it did, or never tried them.
  package var reasonAgainstNetworkSets: String? {
    facts.networkSets?.obstacle.map { obstacle in
      obstacle.reason + (obstacle.line.map { " (\(obstacle.file ?? specification):\($0))" } ?? "")
    }
  }

  /// The plan, with what has become of the network sets during the search.
  var finalPlan: [PlanEntry] {
    facts.plan.map { entry in
      guard entry.subject == .feature(.networkSets) else { return entry }
      let untried = facts.networkSets == nil ? "the search was too small to try them" : nil
      return PlanEntry(.networkSets, reason: entry.reason ?? reasonAgainstNetworkSets ?? untried)
    }
  }

  /// Why a long search had to do without network sets. Nil if nothing but their own speed has kept them out.
  var noteOnMissingNetworkSets: String? {
    guard seconds >= 10, facts.networkSets?.obstacle != .slowness else { return nil }
    guard let entry = facts.plan.entry(for: .networkSets) else {
      // Without flat collections, the search cannot observe a `Set`.
      return facts.rewriting.flatMap { $0.isUsed ? nil : $0.text }
    }
    return PlanEntry(.networkSets, reason: entry.reason ?? reasonAgainstNetworkSets).note
  }

  /// Whether the search knows how many steps of each action have led to new states.
  package var hasCountedNewStates: Bool { spilledBytes == 0 && facts.networkSets?.hasExactDepth != false }

  var depthText: String { facts.networkSets?.hasExactDepth == false ? "–" : "\(depth)" }

  /// A count of `Int.max` stands for any larger number.
  var distinctText: String { (distinctStates == .max ? "at least " : "") + grouped(distinctStates) }

  /// Nil if the search was stopped before it counted its steps.
  var generatedText: String? {
    guard facts.networkSets?.hasCountedSteps != false else { return nil }
    return (generatedStates == .max ? "at least " : "") + grouped(generatedStates)
  }
}
