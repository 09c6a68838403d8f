import DistCheckKernel

/// Which goals the states of one model can still reach.
///
/// The compiler cannot check the `Sendable` conformance, because the trace in `outcomes` refers to the closures of its
/// system. A report never calls those closures.
package struct OutcomesReport: @unchecked Sendable {
  package static let schema = 1

  package var specification: String
  package var model: String
  package var constants: [JSON.Member]
  package var outcomes: Outcomes
  /// A fair behaviour in which the outcome is never decided.
  package var undecided: Report.Trace?
  package var fixedInputs: [FixedInput] = []
  package var notes: [String] = []

  package init(
    _ outcomes: Outcomes, specification: String, model: String, constants: [(name: String, value: Value)]
  ) {
    self.specification = specification
    self.model = model
    self.constants = constants.map { JSON.Member(key: $0.name, value: JSON($0.value)) }
    self.outcomes = outcomes
    undecided = outcomes.undecided.map { Report.Trace($0) }
  }
}

// MARK: Text

extension OutcomesReport {
  package func text(_ style: Style, isFull: Bool, replayCommand: String?) -> [String] {
    let size = "\(counted(outcomes.states, "state")), \(counted(outcomes.transitions, "transition"))"
    var lines = [style.heading(specification), "  \(style.heading(model)): \(size)\(fixedInputs.clause)"]
    lines += notes.map { "    \(style.dim($0))" }
    if outcomes.statesOutsideConstraint > 0 {
      let subject = counted(outcomes.statesOutsideConstraint, "state is", "states are")
      lines.append("    \(subject) outside the state constraint; every goal counts as reachable from there")
    }

    func add(_ rows: [[String]]) { lines += table(rows).map { "    \($0)" } }
    let knowsCosts = outcomes.goals.contains { $0.cost != nil }
    add(
      [["goal", "first reached at depth"] + (knowsCosts ? ["messages to reach it"] : [])]
        + outcomes.goals.map { goal in
          [goal.name, goal.depth.map { grouped($0) } ?? "never"] + (knowsCosts ? [goal.cost?.text ?? ""] : [])
        })

    lines.append("")
    add(
      [["what can still be reached", "states", "initial states"]]
        + outcomes.valences.map { valence in
          [
            valence.goals.isEmpty ? "none of the goals" : valence.goals.joined(separator: ", or "),
            grouped(valence.states), grouped(valence.initialStates),
          ]
        })

    if !outcomes.decisions.isEmpty {
      lines.append("")
      add(
        [["action in undecided states", "steps", "that rule out a goal"]]
          + outcomes.decisions.map { [$0.action, grouped($0.steps), grouped($0.decides)] })
    }
    if let (pairs, open) = outcomes.postponable, pairs > 0 {
      let share = open == pairs ? "All" : "\(grouped(open)) of the"
      lines.append(
        "    \(share) \(grouped(pairs)) steps enabled in undecided states can be delayed "
          + "so that they leave the outcome undecided.")
    }

    if let undecided {
      lines.append("    The outcome can stay undecided forever, as in this fair behaviour:")
      lines += undecided.text(style, isFull: isFull).map { "      \($0)" }
      if let replayCommand { lines.append("    replay: \(replayCommand)") }
    } else if !outcomes.decisions.isEmpty {
      lines.append("    No fair behaviour stays undecided forever.")
    }
    return lines
  }
}

extension MessageCost {
  /// The number of messages as text: `6`, `6 to 9` or `6 or more`.
  package var text: String {
    guard let greatest else { return "\(grouped(least)) or more" }
    return least == greatest ? grouped(least) : "\(grouped(least)) to \(grouped(greatest))"
  }
}

// MARK: JSON

extension OutcomesReport: JSONRecord {
  package static let blank: Self = Self(
    Outcomes(
      states: 0, statesOutsideConstraint: 0, transitions: 0, goals: [], valences: [], decisions: [], postponable: nil,
      undecided: nil), specification: "", model: "", constants: [])
  package static let keys: [JSONKey<Self>] = [
    .constant("schema", schema.json), .key("spec", \.specification), .key("model", \.model),
    .key("constants", \.constants.object), .key("states", \.outcomes.states),
    .key("statesOutsideConstraint", \.outcomes.statesOutsideConstraint), .key("transitions", \.outcomes.transitions),
    .key("goals", \.outcomes.goals), .key("valences", \.outcomes.valences), .key("decisions", \.outcomes.decisions),
    .key("postponable", \.postponable), .key("undecided", \.undecided), .sparse("assumes", \.fixedInputs),
    .sparse("notes", \.notes),
  ]

  private var postponable: JSON {
    get { outcomes.postponable.map { .object(["pairs": $0.json, "open": $1.json]) } ?? .null }
    set {
      outcomes.postponable = newValue["pairs"].integer.flatMap { pairs in newValue["open"].integer.map { (pairs, $0) } }
    }
  }

  package var json: JSON { Self.keys.json(of: self) }

  /// Decodes the output of `json`. Returns nil for any other value.
  package init?(_ json: JSON) { self.init(json: json) }

  /// The public form of the report, without the fields that only the command needs.
  package var published: JSON {
    var copy = self
    copy.undecided = undecided?.published
    return copy.json
  }
}

extension Outcomes.Goal: JSONRepresentable {
  package var json: JSON {
    .object([
      "name": name.json, "depth": depth.json, "leastMessages": JSON(cost?.least),
      "greatestMessages": JSON(cost?.greatest),
    ])
  }

  package init?(json: JSON) {
    guard let name = json["name"].string else { return nil }
    let cost = json["leastMessages"].integer.map { MessageCost(least: $0, greatest: json["greatestMessages"].integer) }
    self.init(name: name, depth: json["depth"].integer, cost: cost)
  }
}

extension Outcomes.Valence: JSONRecord {
  package static var blank: Self { Self(goals: [], states: 0, initialStates: 0) }
  package static let keys: [JSONKey<Self>] = [
    .key("goals", \.goals), .key("states", \.states), .key("initialStates", \.initialStates),
  ]
}

extension Outcomes.Decision: JSONRecord {
  package static var blank: Self { Self(action: "", decides: 0, steps: 0) }
  package static let keys: [JSONKey<Self>] = [
    .key("action", \.action), .key("steps", \.steps), .key("decides", \.decides),
  ]
}
