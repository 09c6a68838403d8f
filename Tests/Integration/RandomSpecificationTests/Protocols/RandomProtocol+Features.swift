/// The features that a protocol's models exercise.
extension RandomProtocol {
  /// The feature name that marks a model whose temporal verdicts are compared.
  static let temporal = "temporal"

  static var allFeatures: Set<String> {
    let fairnesses = ["none", "weak", "strong", "weak each", "strong each", "a group", "a part"]
    let ofForms = ProtocolGenerator.Form.allCases.flatMap { form in
      (["holds", "violated"] + fairnesses.map { "under \($0)" }).map { "\(form.name) \($0)" }
    }
    let combined = [
      "2 processes", "3 processes", "20 levels", "several transports", "constraint", "large set", "large bag",
      "large growing network", "calls", "calls and a budget",
    ].flatMap { ["\($0), \(temporal)", "\($0), symmetric"] }
    let safety = ["invariant", "step", "deadlock"].flatMap { ["\($0) holds", "\($0) violated"] }
    return Set(ofForms + combined + safety + ["counters, symmetric"])
  }

  /// The features of the models whose names satisfy the predicate.
  func features(where counts: (String) -> Bool) -> Set<String> {
    switch self {
    case .plain(let expected):
      Set(expected.models.filter { counts($0.model.name) }.flatMap { Self.features(expected.specification, $0, $1) })
    case .program(let trial): Set(trial.models.filter { counts($0.name) }.flatMap { Self.features(trial, $0) })
    }
  }

  private static func combined(_ features: [String], isTemporal: Bool, isSymmetric: Bool) -> [String] {
    let searches = (isTemporal ? [temporal] : []) + (isSymmetric ? ["symmetric"] : [])
    return searches + searches.flatMap { search in features.map { "\($0), \(search)" } }
  }

  private static func features(_ trial: Programs.Trial, _ model: Programs.Model) -> [String] {
    var found = ["calls"]
    let hasBudget = if case .unlimited = trial.design.budget { false } else { true }
    if hasBudget && trial.graph.edges.joined().contains(where: { $0.step.fault != nil }) {
      found.append("calls and a budget")
    }
    if trial.design.features.contains(.counters) { found.append("counters") }
    let isTemporal = ["eventually", "leads"].contains(model.property.name)
    return combined(found, isTemporal: isTemporal, isSymmetric: model.isSymmetric)
  }

  private static func features(_ specification: RandomSpecification, _ model: RandomModel, _ right: Exploration)
    -> [String]
  {
    guard right.verdict != .fails && right.hasFairBehaviour else { return [] }
    var found = ["\(specification.declarations.identities[0].count) processes"]
    if right.depth >= 20 { found.append("20 levels") }
    if right.outside > 0 { found.append("constraint") }
    switch specification.initial[0].fields[1] {
    case _ where specification.initial.count > 1: found.append("several transports")
    case .literal(.valueSet(9..., _), _): found.append("large set")
    case .literal(.bag(9..., _), _): found.append("large bag")
    case .literal(.network(9..., _), .tagged(0, _)): found.append("large growing network")
    default: break
    }
    let formulas = right.outcomes.map(\.name).filter { $0.hasPrefix("temporal") }
    found = combined(found, isTemporal: !formulas.isEmpty, isSymmetric: model.isSymmetric)
    let safety = if case .step = specification.properties[0].kind { "step" } else { "invariant" }
    for (name, verdict, _) in right.outcomes where name != "deadlock" || !model.mayStopAnywhere {
      found.append("\(name == "safety" ? safety : name) \(verdict)")
    }
    let fairnesses = specification.actions.compactMap { action -> String? in
      let fairness = model.fairness ?? action.fairness
      guard let strength = fairness.strength else { return nil }
      if model.fairness == nil && action.fairPart != nil { return "a part" }
      return fairness.group != nil ? "a group" : "\(strength)\(fairness.isEach ? " each" : "")"
    }
    for fairness in fairnesses.isEmpty ? ["none"] : fairnesses { found += formulas.map { "\($0) under \(fairness)" } }
    return found
  }
}
