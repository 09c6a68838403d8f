import DistCheckKernel
import DistCheckReporting

extension Report {
  /// The caveats on a "holds" verdict, apart from sizes and the fault budget. Each is a phrase that follows the word
  /// "properties", such as `hold only if the view "v" is right`.
  var limits: [String] { constraintLimit + rareLimits }

  fileprivate var constraintLimit: [String] {
    scenario == nil && statesOutsideConstraint > 0 ? ["were checked only within the state constraint"] : []
  }

  fileprivate var rareLimits: [String] {
    guard scenario == nil else { return [] }
    var limits: [String] = []
    if let view = facts.view { limits.append("hold only if the view \(view.quoted) is right") }
    if let phrase = facts.fixedInputs.phrase { limits.append("were checked only with \(phrase)") }
    if let start = facts.start { limits.append("were checked only from \(start.quoted) onwards") }
    if hasSkippedOrders || facts.hasReducedCalls {
      limits.append("hold only if no container overflows, which a reduced search does not check")
    }
    if !unvalidatedParts.isEmpty {
      limits.append("hold only if the formulas that Z3 could not compare with the code are correct")
    }
    return limits
  }

  var isLimited: Bool { !limits.isEmpty || scenario == nil && faults != nil }

  fileprivate var hasClaimThatHolds: Bool {
    verdict == .holds || properties.contains { $0.verdict == .holds && $0.kind != .sometimes }
  }

  /// Whether an option has left out temporal properties or quantities.
  var isOfSafetyOnly: Bool {
    scenario == nil && !hasAnyMessages
      && (properties.contains { $0.kind == .temporal && $0.verdict == .leftOut }
        || quantities.contains { $0.verdict == .leftOut })
  }
}

extension FileResults {
  var budgets: [String] {
    let found = collect { $0.hasClaimThatHolds && $0.scenario == nil ? $0.faults.map { [$0.budget.phrase] } ?? [] : [] }
    guard let first = found.first else { return [] }
    let each = found.map { $0.text.trimmingPrefix("with ") }.joined(separator: "; ")
    let limit = found.count == 1 ? first.text : "within a fault budget (\(each))"
    return ["In \(names(found.flatMap(\.models))), properties were checked only \(limit)."]
  }

  var limits: [String] {
    let cut = collect { report in
      report.properties.filter { $0.verdict == .holds && $0.temporal?.isCut ?? false }.map(\.name)
    }
    let beyond =
      cut.isEmpty
      ? ""
      : "; runs that leave it could violate \(cut.count == 1 ? cut[0].text.quoted : "\(cut.count) temporal properties")"
    return collect { $0.hasClaimThatHolds ? $0.constraintLimit : [] }.map {
      "In \(names($0.models)), properties \($0.text)\(beyond)."
    } + rareLimits
  }

  /// The limits other than the state constraint.
  var rareLimits: [String] {
    collect { $0.hasClaimThatHolds ? $0.rareLimits : [] }.map {
      "In \(names($0.models)), properties \($0.text)."
    } + (isOfSafetyOnly ? [Self.safetyLimit] : [])
  }

  private static let safetyLimit: String = "Only safety was checked: temporal properties and quantities were left out."

  var isOfSafetyOnly: Bool { models.contains { $0.report?.verdict == .holds && $0.report?.isOfSafetyOnly ?? false } }

  /// Whether some "holds" verdict comes with a caveat other than the sizes and constants of the models, such as
  /// fairness.
  var isQualified: Bool {
    let isAssumed = !(assumptions + ignoredDeadlocks).isEmpty
    return properties.contains { $0.mark == .holds && !$0.isGoal && (isAssumed || $0.isLimited || $0.needsFairness) }
  }

  /// Sentences that name the models that override fairness or assume symmetry, for a summary that does not list each
  /// model.
  var assumptions: [String] {
    sentence("Different fairness is assumed", withOtherFairness)
      + sentence(
        "Symmetry is assumed",
        holding.filter { models[$0].report!.reductions.contains("symmetry") })
  }

  private var withOtherFairness: [Int] {
    Set(properties.filter(\.needsFairness).flatMap { $0.models(.holds) }).sorted().filter {
      models[$0].hasOtherFairness
    }
  }

  var assumesOtherFairness: Bool { !withOtherFairness.isEmpty }

  var ignoredDeadlocks: [String] {
    sentence("Deadlocks were not looked for", holding.filter { models[$0].mayStop || withAnyMessages.contains($0) })
  }

  private var withAnyMessages: [Int] { holding.filter { models[$0].report?.hasAnyMessages ?? false } }

  /// A sentence that names the guarantees that hold without a bound on messages, if there are any.
  var anyMessages: [String] {
    let guarantees = groupedProperties.filter {
      $0.rank == .guarantee && $0.mark == .holds && $0.models(.holds).contains(where: withAnyMessages.contains)
    }
    guard !guarantees.isEmpty else { return [] }

    let list = guarantees.map(\.name).joined(separator: ", ")
    return ["Holds for any number of messages in flight, in \(names(withAnyMessages)): \(list)."]
  }

  private func sentence(_ text: String, _ indices: [Int]) -> [String] {
    indices.isEmpty ? [] : [indices == holding ? "\(text)." : "\(text) in \(names(indices))."]
  }

  /// Lines that report the actions that are never enabled in any model. An action is reported only on the evidence of a
  /// complete search. If another search was stopped early, the action might still be enabled in its unexplored states.
  var idleActions: [String] {
    let reports = models.compactMap(\.report)
    let enabled = Set(reports.flatMap { $0.actions.filter { $0.coverage.enabled > 0 }.map($0.subject) })
    let scope = reports.contains { $0.verdict == .inconclusive } ? "the states that were explored" : "any model"
    return collect { report in
      guard report.isComplete && report.scenario == nil else { return [] }
      let required = report.actions.filter { !$0.isOptional && $0.fault == nil }
      return required.map(report.subject).filter { !enabled.contains($0) }
    }.map { "never enabled in \(scope): \($0.text)" }
  }

  var specificationNotes: [String] { collect(\.specificationNotes).map(\.text) }

  /// A line for each network whose links come from field names.
  var links: [String] { collect { $0.facts.links.map(\.text) }.map(\.text) }

  var sharedLinks: [String] { collect(\.facts.links.warnings).map { "In \(names($0.models)), \($0.text)." } }

  /// Lines that list the behaviours missing from the models in which all properties hold.
  var omissions: [String] {
    let lines = collect(\.omissions).map { "  \($0)\($1.count < holding.count ? ", in \(names($1))" : "")" }
    return lines.isEmpty ? [] : ["Not modelled:"] + lines
  }

  /// Notes on the assumptions under which quantities were computed, and on why searches were slow.
  var notes: [String] {
    let withQuantities = models.count { $0.report?.quantities.isEmpty == false }
    let assumptions = collect { $0.expectation.isMet ? $0.quantities.notes + $0.chanceNotes : [] }
    return assumptions.map { $1.count == withQuantities ? $0 : "\($0) (\(names($1)))" }
      + collect { $0.expectation.isMet ? $0.allocationNotes : [] }.map(\.text)
  }

  private func collect(_ texts: (Report) -> [String]) -> [(text: String, models: [Int])] {
    let found = models.indices.flatMap { index -> [(text: String, model: Int)] in
      (models[index].report.map(texts) ?? []).withoutRepetitions.map { ($0, index) }
    }
    return found.groups(by: \.text).map { ($0.key, $0.members.map(\.model)) }
  }
}
