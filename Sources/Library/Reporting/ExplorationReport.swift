import DistCheckKernel

/// The current state of an execution that the user builds step by step, and the steps that can follow.
package struct ExplorationReport: Sendable {
  package static let schema = 1

  /// A step that can be taken.
  package struct Step: Sendable {
    /// The action with its arguments, such as `RMPrepare(2)`.
    package var title: String = ""
    package var fault: String?
    package var changes: [Report.Change] = []
    /// The evaluation error of this step, if it has one.
    package var failure: String?
    /// Whether the next state satisfies the state constraint.
    package var isWithinConstraint: Bool = false
    /// The replay token of the execution that ends with this step.
    package var token: String = ""

    package init(_ step: GuidedExecution.Step) {
      title = step.title
      fault = step.fault?.name
      changes = step.changes.map { Report.Change($0) }
      failure = step.failure
      isWithinConstraint = step.isWithinConstraint
      token = step.token.description
    }

    fileprivate init() {}
  }

  package var specification: String
  package var model: String
  package var trace: Report.Trace
  /// For each state of the trace, the replay token of the execution that ends there.
  package var tokens: [String]
  /// The properties that the last state, or the step to it, violates.
  package var violated: [String]
  /// The evaluation error that ends the execution, if there is one.
  package var failure: String?
  /// Whether the current state satisfies the state constraint.
  package var isWithinConstraint: Bool
  package var steps: [Step]
  /// The actions that have no enabled instance.
  package var disabled: [String]
  /// For some disabled actions, the condition that would enable them. The text is worded to follow "if", as in
  /// `phase[rm0] were working`.
  package var conditions: [String: String]
  /// The names of the state and step properties that the user can search for.
  package var properties: [String]
  /// The outcome of the requested search. If the search succeeded, `trace` is the execution that it found.
  package var search: Search?

  package var truths: [Truth] = []

  package struct Truth: Sendable {
    package enum Value: String, Sendable {
      case holds = "true here"
      case violated = "violated"
      case reached = "reached here"
      case notReached = "not reached here"
      /// A single state cannot decide the property, or the specification has an evaluation error.
      case open = "not decided here"
    }

    package var name: String
    package var value: Value

    package init(name: String, value: Value) {
      self.name = name
      self.value = value
    }
  }

  package enum Search: String, Sendable { case found, impossible, undecided }

  package init(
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

extension ExplorationReport: JSONRecord {
  package static let blank: Self = Self(
    specification: "", model: "", trace: .blank, tokens: [], violated: [], failure: nil, isWithinConstraint: true,
    steps: [], disabled: [], conditions: [:], properties: [])
  package static let keys: [JSONKey<Self>] = [
    .constant("schema", schema.json), .key("spec", \.specification), .key("model", \.model), .key("trace", \.trace),
    .key("tokens", \.tokens), .key("violated", \.violated), .key("error", \.failure),
    .key("withinConstraint", \.isWithinConstraint), .key("steps", \.steps), .key("disabled", \.disabled),
    .key("conditions", \.sortedConditions.object), .key("properties", \.properties), .later("truths", \.truths),
    .key("search", \.search),
  ]

  private var sortedConditions: [JSON.Member] {
    get { conditions.sorted { $0.key < $1.key }.map { JSON.Member(key: $0, value: $1.json) } }
    set { conditions = newValue.reduce(into: [:]) { $0[$1.key] = $1.value.string } }
  }

  package var json: JSON { Self.keys.json(of: self) }

  /// Decodes the output of `json`. Returns nil for any other value.
  package init?(_ json: JSON) { self.init(json: json) }
}

extension ExplorationReport.Step: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("title", \.title), .key("fault", \.fault), .key("changes", \.changes), .key("error", \.failure),
    .key("withinConstraint", \.isWithinConstraint), .key("token", \.token),
  ]
}

extension ExplorationReport.Truth: JSONRepresentable {
  package var json: JSON { [name, value.rawValue].json }

  package init?(json: JSON) {
    guard let pair = [String](json: json), pair.count == 2, let value = Value(rawValue: pair[1]) else { return nil }
    self.init(name: pair[0], value: value)
  }
}

extension ExplorationReport.Search: JSONScalar {}
