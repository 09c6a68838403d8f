import DistCheckCore

/// The current state of an execution that the user builds step by step, and the steps that can follow.
public struct ExplorationReport: Sendable {
  public static let schema = 1

  /// A step that can be taken.
  public struct Step: Sendable {
    /// `RMPrepare(2)`.
    public var title: String
    public var fault: String?
    public var changes: [Report.Change]
    /// The evaluation error of this step, if it has one.
    public var failure: String?
    /// Whether the next state satisfies the state constraint.
    public var isWithinConstraint: Bool
    /// The execution with this step at its end.
    public var token: String

    public init(_ step: GuidedExecution.Step) {
      title = step.title
      fault = step.fault?.name
      changes = step.changes.map { Report.Change($0) }
      failure = step.failure
      isWithinConstraint = step.isWithinConstraint
      token = step.token.description
    }

    fileprivate init(_ json: JSON) {
      title = json["title"].string ?? ""
      fault = json["fault"].string
      changes = json["changes"].array.map { Report.Change($0) }
      failure = json["error"].string
      isWithinConstraint = json["withinConstraint"].boolean ?? true
      token = json["token"].string ?? ""
    }
  }

  public var specification: String
  public var model: String
  public var trace: Report.Trace
  /// For each state of the trace, the execution that ends there.
  public var tokens: [String]
  /// What the last state, or the step to it, violates.
  public var violated: [String]
  /// The evaluation error that ends the execution, if there is one.
  public var failure: String?
  /// Whether the current state satisfies the state constraint.
  public var isWithinConstraint: Bool
  public var steps: [Step]
  /// Actions none of whose instances is enabled.
  public var disabled: [String]
  /// For some disabled actions, the condition that would enable them: `phase[rm0] were working`.
  public var conditions: [String: String]
  /// The properties of single states and steps, which the user can search for.
  public var properties: [String]
  /// The outcome of the requested search. The trace is what it found.
  public var search: Search?

  /// All properties, as they stand in the current state.
  package var truths: [Truth] = []

  package struct Truth: Sendable {
    package enum Value: String, Sendable {
      case holds = "true here"
      case violated = "violated"
      case reached = "reached here"
      case notReached = "not reached here"
      /// The property is about steps or behaviours, or the specification fails.
      case open = "not decided here"
    }

    package var name: String
    package var value: Value

    package init(name: String, value: Value) { (self.name, self.value) = (name, value) }
  }

  public enum Search: String, Sendable { case found, impossible, undecided }

  public init(
    specification: String, model: String, trace: Report.Trace, tokens: [String], violated: [String],
    failure: String?,
    isWithinConstraint: Bool, steps: [Step], disabled: [String], conditions: [String: String], properties: [String],
    search: Search? = nil
  ) {
    self.specification = specification
    self.model = model
    self.trace = trace
    self.tokens = tokens
    self.violated = violated
    self.failure = failure
    self.isWithinConstraint = isWithinConstraint
    self.steps = steps
    self.disabled = disabled
    self.conditions = conditions
    self.properties = properties
    self.search = search
  }
}

extension ExplorationReport {
  public var json: JSON {
    func list(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    return .object([
      "schema": .integer(Self.schema), "spec": .string(specification), "model": .string(model), "trace": trace.json,
      "tokens": list(tokens),
      "violated": list(violated), "error": JSON(failure), "withinConstraint": .boolean(isWithinConstraint),
      "steps": .array(
        steps.map { step in
          .object([
            "title": .string(step.title), "fault": JSON(step.fault), "changes": .array(step.changes.map(\.json)),
            "error": JSON(step.failure), "withinConstraint": .boolean(step.isWithinConstraint),
            "token": .string(step.token),
          ])
        }),
      "disabled": list(disabled),
      "conditions": .object(conditions.sorted { $0.key < $1.key }.map { .init(key: $0.key, value: .string($0.value)) }),
      "properties": list(properties),
      "truths": .array(truths.map { list([$0.name, $0.value.rawValue]) }),
      "search": JSON(search?.rawValue),
    ])
  }

  public init?(_ json: JSON) {
    guard json["schema"].integer == Self.schema else { return nil }
    func texts(_ name: String) -> [String] { json[name].array.compactMap(\.string) }
    self.init(
      specification: json["spec"].string ?? "", model: json["model"].string ?? "", trace: Report.Trace(json["trace"]),
      tokens: texts("tokens"), violated: texts("violated"), failure: json["error"].string,
      isWithinConstraint: json["withinConstraint"].boolean ?? true,
      steps: json["steps"].array.map { Step($0) },
      disabled: texts("disabled"),
      conditions: Dictionary(
        json["conditions"].members.map { ($0.key, $0.value.string ?? "") }, uniquingKeysWith: { first, _ in first }),
      properties: texts("properties"),
      search: json["search"].string.flatMap { Search(rawValue: $0) })
    truths = json["truths"].array.map { Truth(name: $0.array[0].string ?? "", value: $0.array[1].named() ?? .open) }
  }
}
