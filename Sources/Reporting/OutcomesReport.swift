import DistCheckCore

/// Which goals the states of one model can still reach.
///
/// The compiler cannot check that it is `Sendable`: the trace in `outcomes` refers to the closures of its system. A report
/// never calls them.
public struct OutcomesReport: @unchecked Sendable {
  public static let schema = 1

  public var specification: String
  public var model: String
  public var constants: [JSON.Member]
  public var outcomes: Outcomes
  /// A fair behaviour in which a choice stays open for ever.
  public var undecided: Report.Trace?

  public init(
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
  public func text(_ style: Style, isFull: Bool, replayCommand: String?) -> [String] {
    var lines = [
      style.heading(specification),
      "  \(style.heading(model)): \(grouped(outcomes.states)) states, \(grouped(outcomes.transitions)) transitions",
    ]
    if outcomes.statesOutsideConstraint > 0 {
      lines.append(
        "    \(grouped(outcomes.statesOutsideConstraint)) states are outside the state constraint: anything may follow there"
      )
    }
    func add(_ rows: [[String]]) { lines += table(rows).map { "    \($0)" } }
    let knowsCosts = outcomes.goals.contains { $0.cost != nil }
    add(
      [["goal", "first in state"] + (knowsCosts ? ["messages until then"] : [])]
        + outcomes.goals.map { goal in
          [goal.name, goal.depth.map { grouped($0) } ?? "never"] + (knowsCosts ? [goal.cost?.text ?? ""] : [])
        })
    lines.append("")
    add(
      [["what can still be reached", "states", "initial states"]]
        + outcomes.valences.map { valence in
          [
            valence.goals.isEmpty ? "nothing of this" : valence.goals.joined(separator: ", or "),
            grouped(valence.states), grouped(valence.initialStates),
          ]
        })
    if !outcomes.decisions.isEmpty {
      lines.append("")
      add(
        [["where a choice is open", "steps", "that narrow it"]]
          + outcomes.decisions.map { [$0.action, grouped($0.steps), grouped($0.decides)] })
    }
    if let (pairs, open) = outcomes.postponable, pairs > 0 {
      lines.append(
        "    \(open == pairs ? "All" : grouped(open)) of \(grouped(pairs)) steps that are enabled in such states can be put off "
          + "until the choice is still open after them.")
    }
    if let undecided {
      lines.append("    A choice can stay open for ever, in a fair behaviour:")
      lines += undecided.text(style, isFull: isFull).map { "      \($0)" }
      if let replayCommand { lines.append("    replay: \(replayCommand)") }
    } else if !outcomes.decisions.isEmpty {
      lines.append("    No fair behaviour leaves an initial choice open for ever.")
    }
    return lines
  }
}

extension MessageCost {
  /// `6`, `6 to 9`, `6 or more`.
  public var text: String {
    guard let greatest else { return "\(grouped(least)) or more" }
    return least == greatest ? grouped(least) : "\(grouped(least)) to \(grouped(greatest))"
  }
}

// MARK: JSON

extension OutcomesReport {
  public var json: JSON {
    .object([
      "schema": .integer(Self.schema), "spec": .string(specification), "model": .string(model),
      "constants": .object(constants), "states": .integer(outcomes.states),
      "statesOutsideConstraint": .integer(outcomes.statesOutsideConstraint),
      "transitions": .integer(outcomes.transitions),
      "goals": .array(
        outcomes.goals.map { goal in
          .object([
            "name": .string(goal.name), "depth": JSON(goal.depth), "leastMessages": JSON(goal.cost?.least),
            "greatestMessages": JSON(goal.cost?.greatest),
          ])
        }),
      "valences": .array(
        outcomes.valences.map { valence in
          .object([
            "goals": .array(valence.goals.map { .string($0) }), "states": .integer(valence.states),
            "initialStates": .integer(valence.initialStates),
          ])
        }),
      "decisions": .array(
        outcomes.decisions.map { decision in
          .object([
            "action": .string(decision.action), "steps": .integer(decision.steps),
            "decides": .integer(decision.decides),
          ])
        }),
      "postponable": outcomes.postponable.map {
        .object(["pairs": .integer($0.pairs), "open": .integer($0.open)])
      } ?? .null,
      "undecided": undecided?.json ?? .null,
    ])
  }

  /// Reads what `json` has written; nil for any other value.
  public init?(_ json: JSON) {
    guard json["schema"].integer == Self.schema else { return nil }
    specification = json["spec"].string ?? ""
    model = json["model"].string ?? ""
    constants = json["constants"].members
    undecided = json["undecided"].isNull ? nil : Report.Trace(json["undecided"])
    let postponable = json["postponable"]
    outcomes = Outcomes(
      states: json["states"].integer ?? 0,
      statesOutsideConstraint: json["statesOutsideConstraint"].integer ?? 0,
      transitions: json["transitions"].integer ?? 0,
      goals: json["goals"].array.map { goal in
        Outcomes.Goal(
          name: goal["name"].string ?? "", depth: goal["depth"].integer,
          cost: goal["leastMessages"].integer.map {
            MessageCost(least: $0, greatest: goal["greatestMessages"].integer)
          })
      },
      valences: json["valences"].array.map { valence in
        Outcomes.Valence(
          goals: valence["goals"].array.compactMap(\.string), states: valence["states"].integer ?? 0,
          initialStates: valence["initialStates"].integer ?? 0)
      },
      decisions: json["decisions"].array.map { decision in
        Outcomes.Decision(
          action: decision["action"].string ?? "", decides: decision["decides"].integer ?? 0,
          steps: decision["steps"].integer ?? 0)
      },
      postponable: postponable.isNull
        ? nil : (pairs: postponable["pairs"].integer ?? 0, open: postponable["open"].integer ?? 0),
      undecided: nil)
  }

  /// The public form of the report, without the fields that only the command needs.
  public var published: JSON {
    var copy = self
    copy.undecided = undecided?.published
    return copy.json
  }
}
