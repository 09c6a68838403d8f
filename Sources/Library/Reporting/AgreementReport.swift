/// The result of translation validation: whether the formulas of a model agree with its compiled code.
package struct AgreementReport: Sendable {
  package static let schema = 1

  package var specification: String
  package var model: String
  package var reachedStates: Int
  package var randomStates: Int
  /// The number of extra states that Z3 chose so that each branch of the code is taken.
  package var chosenStates = 0
  /// The parts of the specification that have a branch for which Z3 gave no answer.
  package var incompleteParts: [String] = []
  /// The number of comparisons in the reached and random states.
  package var comparisons: Int
  /// The first differences that were found between the formulas and the compiled code.
  package var differences: [String]
  /// The parts of the specification that could not be translated, each with the reason.
  package var gaps: [String]
  package var seconds: Double
  package var stopReason: String?

  package var status: Status {
    !differences.isEmpty ? .internalError : gaps.isEmpty && stopReason == nil ? .success : .inconclusive
  }

  package init(
    specification: String, model: String, reachedStates: Int, randomStates: Int, comparisons: Int,
    differences: [String], gaps: [String], seconds: Double
  ) {
    self.specification = specification
    self.model = model
    self.reachedStates = reachedStates
    self.randomStates = randomStates
    self.comparisons = comparisons
    self.differences = differences
    self.gaps = gaps
    self.seconds = seconds
  }

  package func text(_ style: Style) -> [String] {
    let verdict =
      differences.isEmpty
      ? style.green("formulas and compiled code agree") : style.red("formulas and compiled code disagree")
    let states = "\(grouped(reachedStates)) reached and \(grouped(randomStates)) random states"
    var remarks: [String] = []
    if chosenStates > 0 {
      remarks.append("also compared in \(counted(chosenStates, "state")) that Z3 chose to cover other branches")
    }
    if let stopReason { remarks.append(style.yellow("inconclusive: \(stopReason)")) }
    if !incompleteParts.isEmpty {
      remarks.append("Z3 gave no answer for some branches of \(incompleteParts.joined(separator: ", "))")
    }
    return [
      style.heading(specification), "  \(style.bold(model)): \(verdict)",
      "    \(states), \(grouped(comparisons)) comparisons, \(formatted(seconds: seconds))",
    ] + (remarks + differences).map { "    \($0)" } + gaps.map { "    " + style.yellow("not translated: \($0)") }
  }
}

extension AgreementReport: JSONRecord {
  package static let blank: Self = Self(
    specification: "", model: "", reachedStates: 0, randomStates: 0, comparisons: 0, differences: [], gaps: [],
    seconds: 0)
  package static let keys: [JSONKey<Self>] = [
    .constant("schema", schema.json), .key("spec", \.specification), .key("model", \.model),
    .key("reachedStates", \.reachedStates), .key("randomStates", \.randomStates), .key("comparisons", \.comparisons),
    .key("differences", \.differences), .key("untranslated", \.gaps), .key("seconds", \.seconds),
    .later("chosenStates", \.chosenStates), .later("incomplete", \.incompleteParts), .key("stopReason", \.stopReason),
  ]

  package var json: JSON { Self.keys.json(of: self) }

  /// Decodes the output of `json`. Returns nil for any other value.
  package init?(_ json: JSON) { self.init(json: json) }
}
