/// Why an action is disabled, or why a property is false.
package struct ExplanationReport: Sendable {
  package static let schema = 1

  /// A condition in the source code that was false.
  package struct Reason: Sendable {
    package var line: Int
    package var column: Int
    package var condition: String
    /// The parts of the state that the condition read.
    package var values: [String]
    /// The instance of the action that this reason applies to, or one example.
    package var instance: String
    /// How often the condition was evaluated in the examined states. `failed` counts how often it was the false
    /// condition that decided the result.
    package var evaluated: Int
    package var failed: Int
    /// Whether all properties also hold without the condition; nil if that was not tried.
    package var isIdle: Bool?

    package init(
      line: Int, column: Int, condition: String, values: [String], instance: String, evaluated: Int = 1, failed: Int = 1
    ) {
      self.line = line
      self.column = column
      self.condition = condition
      self.values = values
      self.instance = instance
      self.evaluated = evaluated
      self.failed = failed
    }
  }

  package var specification: String
  package var model: String
  /// The name of the action or property.
  package var name: String
  package var isProperty: Bool
  /// The number of examined states; 0 if the report is about the last state of an execution.
  package var states: Int
  /// The number of the action's instances in all examined states. `enabled` counts those that were enabled.
  package var instances: Int
  package var enabled: Int
  package var reasons: [Reason]
  /// Whether any state enables the action, reachable or not; nil if that is unknown.
  package var isPossible: Bool?
  /// For an action that is never enabled, a minimal set of guard conditions that are never true together.
  package var conflict: [String] = []
  /// Why `isPossible` is unknown, if part of the code could not be translated into formulas.
  package var refusal: String?

  package init(
    specification: String, model: String, name: String, isProperty: Bool, states: Int, instances: Int, enabled: Int,
    reasons: [Reason], isPossible: Bool? = nil
  ) {
    self.specification = specification
    self.model = model
    self.name = name
    self.isProperty = isProperty
    self.states = states
    self.instances = instances
    self.enabled = enabled
    self.reasons = reasons
    self.isPossible = isPossible
  }

  // MARK: Text

  /// The report as lines of text, without the name of the specification.
  package func text(_ style: Style) -> [String] {
    var lines: [String] = ["  \(style.bold(model)): \(headline)"]
    for reason in reasons { lines += states == 0 ? single(reason, style) : counted(reason, style) }
    if !conflict.isEmpty { lines.append("    never true\(conflict.count > 1 ? " together" : ""): \(conflictText)") }
    return lines
  }

  private var conflictText: String {
    conflict.map { $0.contains("||") && $0.first != "(" && conflict.count > 1 ? "(\($0))" : $0 }
      .joined(separator: " && ")
  }

  private var headline: String {
    if let refusal { return "\(name) cannot be explained: \(refusal)" }
    if isProperty {
      return reasons.isEmpty ? "\"\(name)\" is true in the last state" : "\"\(name)\" is false in the last state"
    }
    if states == 0 {
      return enabled > 0
        ? "\(name) is enabled in the last state, for \(grouped(enabled)) of \(grouped(instances)) instances"
        : "\(name) is not enabled in the last state"
    }
    let location = states == 1 ? "in the first state" : "in the first \(grouped(states)) states"
    if enabled > 0 { return "\(name) is enabled in \(grouped(enabled)) of \(grouped(instances)) cases, \(location)" }
    return "\(name) is never enabled \(location)"
      + (isPossible == false
        ? ", and would not be in any other state" : isPossible == true ? ", but would be in some other state" : "")
  }

  private func single(_ reason: Reason, _ style: Style) -> [String] {
    let location = style.dim("line \(reason.line), column \(reason.column)")
    let subject = reason.instance.isEmpty ? "" : "\(reason.instance): "
    return ["    \(subject)\(style.red(reason.condition)) is false, \(location)"]
      + (reason.values.isEmpty ? [] : ["      \(reason.values.joined(separator: ", "))"])
  }

  private func counted(_ reason: Reason, _ style: Style) -> [String] {
    let note = reason.isIdle == true ? [style.yellow("      every property still holds without this condition")] : []
    let line = "    \(style.dim("line \(reason.line)")) \(reason.condition)"
    let cases = DistCheckReporting.counted(reason.evaluated, "case")
    if reason.failed == 0 { return [line, "      never the deciding condition in \(cases)"] + note }
    let values = reason.values.isEmpty ? "" : ", where \(reason.values.joined(separator: ", "))"
    return [
      line,
      "      false in \(grouped(reason.failed)) of \(cases): \(reason.instance)\(values)",
    ] + note
  }
}

extension ExplanationReport: JSONRecord {
  package static let blank: Self = Self(
    specification: "", model: "", name: "", isProperty: false, states: 0, instances: 0, enabled: 0, reasons: [])
  package static let keys: [JSONKey<Self>] = [
    .constant("schema", schema.json), .key("spec", \.specification), .key("model", \.model), .key("name", \.name),
    .key("property", \.isProperty), .key("states", \.states), .key("instances", \.instances),
    .key("enabled", \.enabled), .key("possible", \.isPossible), .key("conflict", \.conflict),
    .key("refusal", \.refusal), .key("conditions", \.reasons),
  ]

  package var json: JSON { Self.keys.json(of: self) }

  /// Decodes the output of `json`. Returns nil for any other value.
  package init?(_ json: JSON) { self.init(json: json) }
}

extension ExplanationReport.Reason: JSONRecord {
  package static let blank: Self = Self(line: 0, column: 0, condition: "", values: [], instance: "")
  package static let keys: [JSONKey<Self>] = [
    .key("line", \.line), .key("column", \.column), .key("condition", \.condition), .key("values", \.values),
    .key("instance", \.instance), .key("evaluated", \.evaluated), .key("false", \.failed), .key("idle", \.isIdle),
  ]
}
