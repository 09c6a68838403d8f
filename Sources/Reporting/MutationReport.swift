/// Which small changes to a specification its properties notice.
public struct MutationReport {
  public var specification: String
  public var models: [Model]
  /// In the order of the source.
  public var mutants: [Mutant]
  /// How many further mutants the compiler has refused.
  package var notCompiled = 0

  public struct Model {
    public var name: String
    public var distinctStates: Int

    public init(name: String, distinctStates: Int) {
      self.name = name
      self.distinctStates = distinctStates
    }
  }

  /// One change to the source, and its outcome.
  public struct Mutant {
    /// The number of the first changed line.
    public var line: Int
    /// The action or function that contains the change.
    public var place: String
    /// The lines that differ.
    public var before: [String]
    public var after: [String]
    public var outcome: Outcome

    public init(line: Int, place: String, before: [String], after: [String], outcome: Outcome) {
      self.line = line
      self.place = place
      self.before = before
      self.after = after
      self.outcome = outcome
    }
  }

  public enum Outcome {
    /// A check failed. The text says which.
    case noticed(String)
    /// Every property holds, though other states are reached, or other steps are taken.
    case unnoticed([Difference])
    /// The same states are reached by the same steps.
    case same
    /// At least one search was incomplete, and none found a violation.
    case unfinished
    /// The time limit or an interrupt came before this mutant's turn.
    case untried
  }

  /// How a mutant changes the counts of a model.
  public struct Difference {
    public var model: String
    public var statesBefore: Int
    public var statesAfter: Int
    public var stepsBefore: Int
    public var stepsAfter: Int

    public init(model: String, before: Report, after: Report) {
      self.model = model
      (statesBefore, statesAfter) = (before.distinctStates, after.distinctStates)
      (stepsBefore, stepsAfter) = (before.generatedStates, after.generatedStates)
    }
  }

  public init(specification: String, models: [Model], mutants: [Mutant]) {
    self.specification = specification
    self.models = models
    self.mutants = mutants
  }

  /// The number of mutants with a verdict, named as in JSON.
  public func count(_ verdict: String) -> Int { mutants.count { $0.outcome.verdict == verdict } }
}

extension MutationReport.Outcome {
  fileprivate var verdict: String {
    switch self {
    case .noticed: "noticed"
    case .unnoticed: "unnoticed"
    case .same: "same"
    case .unfinished: "unfinished"
    case .untried: "untried"
    }
  }
}

// MARK: Text

extension MutationReport {
  func text(_ style: Style) -> [String] {
    let names = models.map { "\"\($0.name)\" (\(grouped($0.distinctStates)) states)" }
    var lines = [style.heading(specification), "  checked with \(names.joined(separator: ", "))"]
    lines += list("no property notices", "unnoticed", style)
    lines += list("the search did not come to its end with", "unfinished", style)
    return lines + [summary(style)]
  }

  private func list(_ title: String, _ verdict: String, _ style: Style) -> [String] {
    let found = mutants.filter { $0.outcome.verdict == verdict }
    if found.isEmpty { return [] }
    var lines = ["  \(title) \(found.count == 1 ? "this change" : "these changes"):"]
    for mutant in found {
      lines.append("    \(specification):\(mutant.line), in \(mutant.place)")
      lines += mutant.before.map { "      " + style.red("− \($0)") }
      lines += mutant.after.map { "      " + style.green("+ \($0)") }
      lines += mutant.differences.prefix(1).map { "      \($0.text)" }
    }
    return lines
  }

  package func summary(_ style: Style) -> String {
    let same = count("same")
    let counts = [
      (count("noticed"), "noticed"), (same, same == 1 ? "changes nothing" : "change nothing"),
      (count("unnoticed"), "unnoticed"), (count("unfinished"), "not finished"), (count("untried"), "not tried"),
    ]
    let parts = counts.filter { $0.0 > 0 || $0.1 == "unnoticed" }.map { "\($0.0) \($0.1)" }
    return "\(mutants.count) \(mutants.count == 1 ? "mutant" : "mutants"): \(parts.joined(separator: ", "))"
      + (notCompiled > 0 ? "; \(notCompiled) more did not compile" : "")
  }
}

extension MutationReport.Mutant {
  fileprivate var differences: [MutationReport.Difference] {
    if case .unnoticed(let differences) = outcome { differences } else { [] }
  }
}

extension MutationReport.Difference {
  fileprivate var text: String {
    func change(_ before: Int, _ after: Int, _ what: String) -> String {
      let count = abs(after - before)
      return "\(grouped(count)) \(after > before ? "more" : "fewer") \(what)\(count == 1 ? "" : "s")"
    }
    if statesBefore != statesAfter { return "\(model): \(change(statesBefore, statesAfter, "state"))" }
    if stepsBefore != stepsAfter {
      return "\(model): as many states, and \(change(stepsBefore, stepsAfter, "step")) between them"
    }
    return "\(model): as many states and steps, but not the same"
  }
}

// MARK: JSON

extension MutationReport {
  var json: JSON {
    .object([
      "schema": .integer(Report.schema), "spec": .string(specification),
      "models": .array(
        models.map { .object(["name": .string($0.name), "distinctStates": .integer($0.distinctStates)]) }),
      "mutants": .array(mutants.map(\.json)), "notCompiled": .integer(notCompiled),
    ])
  }
}

extension MutationReport.Mutant {
  fileprivate var json: JSON {
    let reason: String? = if case .noticed(let reason) = outcome { reason } else { nil }
    return .object([
      "verdict": .string(outcome.verdict), "line": .integer(line), "in": .string(place),
      "before": .array(before.map { .string($0) }), "after": .array(after.map { .string($0) }),
      "finding": JSON(reason), "differences": .array(differences.map(\.json)),
    ])
  }
}

extension MutationReport.Difference {
  fileprivate var json: JSON {
    .object([
      "model": .string(model), "distinctStates": .array([.integer(statesBefore), .integer(statesAfter)]),
      "generatedStates": .array([.integer(stepsBefore), .integer(stepsAfter)]),
    ])
  }
}

// MARK: Reading JSON

extension MutationReport {
  /// Reads what `json` has written; nil for any other value.
  init?(_ json: JSON) {
    let mutants = json["mutants"].array.compactMap { Mutant($0) }
    guard let specification = json["spec"].string, case .array(let all) = json["mutants"], all.count == mutants.count
    else { return nil }
    let models = json["models"].array.map {
      Model(name: $0["name"].string ?? "", distinctStates: $0["distinctStates"].integer ?? 0)
    }
    self.init(specification: specification, models: models, mutants: mutants)
    notCompiled = json["notCompiled"].integer ?? 0
  }
}

extension MutationReport.Mutant {
  fileprivate init?(_ json: JSON) {
    let outcomes: [MutationReport.Outcome] = [
      .noticed(json["finding"].string ?? ""),
      .unnoticed(json["differences"].array.map { MutationReport.Difference($0) }),
      .same, .unfinished, .untried,
    ]
    guard let outcome = outcomes.first(where: { $0.verdict == json["verdict"].string }) else { return nil }
    self.init(
      line: json["line"].integer ?? 0, place: json["in"].string ?? "",
      before: json["before"].array.compactMap(\.string),
      after: json["after"].array.compactMap(\.string), outcome: outcome)
  }
}

extension MutationReport.Difference {
  fileprivate init(_ json: JSON) {
    let (states, steps) = (json["distinctStates"].array, json["generatedStates"].array)
    model = json["model"].string ?? ""
    (statesBefore, statesAfter) = (states.first?.integer ?? 0, states.last?.integer ?? 0)
    (stepsBefore, stepsAfter) = (steps.first?.integer ?? 0, steps.last?.integer ?? 0)
  }
}
