import DistCheckKernel

/// The result of mutation testing: which small changes to a specification are caught by its properties.
package struct MutationReport {
  package var specification: String
  package var models: [Model]
  /// The mutants, in source order.
  package var mutants: [Mutant]
  /// The number of additional mutants that did not compile.
  package var notCompiled = 0

  package struct Model {
    package var name: String
    package var distinctStates: Int
    package var fixedInputs: [FixedInput] = []

    package init(name: String, distinctStates: Int) {
      self.name = name
      self.distinctStates = distinctStates
    }

    /// - Parameter report: The result of checking the model without any mutation.
    package init(name: String, _ report: Report) {
      self.init(name: name, distinctStates: report.distinctStates)
      fixedInputs = report.facts.fixedInputs
    }
  }

  /// One change to the source, and its outcome.
  package struct Mutant {
    /// The file that contains the change, or nil if that is the specification's main file.
    package var file: String?
    /// The number of the first changed line.
    package var line: Int
    /// The action or function that contains the change.
    package var place: String
    /// The changed lines before the mutation. `after` has the lines that replace them.
    package var before: [String]
    package var after: [String]
    package var outcome: Outcome

    package init(line: Int, place: String, before: [String], after: [String], outcome: Outcome) {
      self.line = line
      self.place = place
      self.before = before
      self.after = after
      self.outcome = outcome
    }

    fileprivate var differences: [Difference] { if case .unnoticed(let found) = outcome { found } else { [] } }
  }

  package enum Outcome {
    /// A check failed. The associated text says which check.
    case noticed(String)
    /// Every property holds, although the mutant reaches different states or takes different steps.
    case unnoticed([Difference])
    /// The same states are reached by the same steps.
    case same
    /// At least one search was incomplete, and none found a violation.
    case unfinished
    /// The run reached its time limit, or was interrupted, before this mutant was tried.
    case untried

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

  /// How a mutant changes the counts of a model.
  package struct Difference {
    package var model: String
    package var statesBefore: Int
    package var statesAfter: Int
    package var stepsBefore: Int
    package var stepsAfter: Int

    package init(model: String, before: Report, after: Report) {
      self.model = model
      statesBefore = before.distinctStates
      statesAfter = after.distinctStates
      stepsBefore = before.generatedStates
      stepsAfter = after.generatedStates
    }
  }

  package init(specification: String, models: [Model], mutants: [Mutant]) {
    self.specification = specification
    self.models = models
    self.mutants = mutants
  }

  /// The number of mutants with the given verdict, which is spelt as in the JSON report.
  package func count(_ verdict: String) -> Int { mutants.count { $0.outcome.verdict == verdict } }
}

// MARK: Text

extension MutationReport {
  func text(_ style: Style) -> [String] {
    let names = models.map { "\"\($0.name)\" (\(counted($0.distinctStates, "state"))\($0.fixedInputs.clause))" }
    var lines = [style.heading(specification), "  checked with \(names.joined(separator: ", "))"]
    lines += list("no property notices", "unnoticed", style)
    lines += list("the search did not finish for", "unfinished", style)
    return lines + [summary(style)]
  }

  private func list(_ title: String, _ verdict: String, _ style: Style) -> [String] {
    let found = mutants.filter { $0.outcome.verdict == verdict }
    if found.isEmpty { return [] }
    var lines = ["  \(title) \(found.count == 1 ? "this change" : "these changes"):"]
    for mutant in found {
      lines.append("    \(mutant.file ?? specification):\(mutant.line), in \(mutant.place)")
      lines += mutant.before.map { "      " + style.red("− \($0)") }
      lines += mutant.after.map { "      " + style.green("+ \($0)") }
      lines += mutant.differences.prefix(1).map { "      \($0.text)" }
    }
    return lines
  }

  package func summary(_ style: Style) -> String {
    let same = count("same")
    func unlessZero(_ count: Int, _ label: String) -> [String] { count > 0 ? ["\(count) \(label)"] : [] }
    var parts = unlessZero(count("noticed"), "noticed")
    parts += unlessZero(same, same == 1 ? "changes nothing" : "change nothing")
    parts.append("\(count("unnoticed")) unnoticed")
    parts += unlessZero(count("unfinished"), "not finished")
    parts += unlessZero(count("untried"), "not tried")
    return "\(mutants.count) \(mutants.count == 1 ? "mutant" : "mutants"): \(parts.joined(separator: ", "))"
      + (notCompiled > 0 ? "; \(notCompiled) more did not compile" : "")
  }
}

extension MutationReport.Difference {
  fileprivate var text: String {
    func change(_ before: Int, _ after: Int, _ what: String) -> String {
      counted(abs(after - before), "\(after > before ? "more" : "fewer") \(what)")
    }
    if statesBefore != statesAfter { return "\(model): \(change(statesBefore, statesAfter, "state"))" }
    if stepsBefore != stepsAfter {
      return "\(model): the same number of states, but \(change(stepsBefore, stepsAfter, "step")) between them"
    }
    return "\(model): the same number of states and steps, but different ones"
  }
}

// MARK: JSON

extension MutationReport: JSONRecord {
  package static var blank: Self { Self(specification: "", models: [], mutants: []) }
  package static let keys: [JSONKey<Self>] = [
    .constant("schema", Report.schema.json), .key("spec", \.specification), .key("models", \.models),
    .key("mutants", \.mutants), .later("notCompiled", \.notCompiled),
  ]
}

extension MutationReport.Model: JSONRecord {
  package static var blank: Self { Self(name: "", distinctStates: 0) }
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("distinctStates", \.distinctStates), .sparse("assumes", \.fixedInputs),
  ]
}

extension MutationReport.Mutant: JSONRepresentable {
  package var json: JSON {
    let reason: String? = if case .noticed(let reason) = outcome { reason } else { nil }
    return .object([
      "verdict": outcome.verdict.json, "file": file.json, "line": line.json, "in": place.json, "before": before.json,
      "after": after.json,
      "finding": reason.json, "differences": differences.json,
    ])
  }

  package init?(json: JSON) {
    let outcomes: [MutationReport.Outcome?] = [
      json["finding"].string.map { .noticed($0) }, Array(json: json["differences"]).map { .unnoticed($0) }, .same,
      .unfinished, .untried,
    ]
    guard case let outcome?? = outcomes.first(where: { $0?.verdict == json["verdict"].string }),
      let line = json["line"].integer, let place = json["in"].string, let before = [String](json: json["before"]),
      let after = [String](json: json["after"])
    else { return nil }
    self.init(line: line, place: place, before: before, after: after, outcome: outcome)
    file = json["file"].string
  }
}

extension MutationReport.Difference: JSONRepresentable {
  package var json: JSON {
    .object([
      "model": model.json, "distinctStates": [statesBefore, statesAfter].json,
      "generatedStates": [stepsBefore, stepsAfter].json,
    ])
  }

  package init?(json: JSON) {
    guard let model = json["model"].string, let states = [Int](json: json["distinctStates"]), states.count == 2,
      let steps = [Int](json: json["generatedStates"]), steps.count == 2
    else { return nil }
    self.model = model
    statesBefore = states[0]
    statesAfter = states[1]
    stepsBefore = steps[0]
    stepsAfter = steps[1]
  }
}
