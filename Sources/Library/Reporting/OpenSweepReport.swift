/// How far a sweep with open ends has got. Only the combinations that it has checked have a verdict.
package struct OpenSweepReport: Sendable {
  /// The values that the sweep varies, by name.
  package typealias Combination = [(name: String, value: String)]

  package enum Ending: String, Sendable {
    /// No further combination is expected to fit into the time.
    case timeout
    /// No further combination is expected to have more states, or to fit into the other limits.
    case exhausted
    /// A combination has a violation or an error, or no verdict for another reason than its size.
    case failure
    case interrupt
  }

  /// A combination that holds, and has no checked combination above it.
  package struct Largest: Sendable {
    var combination: Combination
    var report: Report
    var nextSteps: [Step]

    package init(_ combination: Combination, _ report: Report, nextSteps: [Step]) {
      self.combination = combination
      self.report = report
      self.nextSteps = nextSteps
    }
  }

  /// The next value in one direction.
  package struct Step: Sendable {
    var name: String
    var value: Int
    /// The estimated time of its search, or nil if the last steps in this direction have added no states.
    var seconds: Double?

    package init(name: String, value: Int, seconds: Double?) {
      self.name = name
      self.value = value
      self.seconds = seconds
    }
  }

  /// A combination that was begun, and has no verdict.
  package struct Unfinished: Sendable {
    var combination: Combination
    var reason: String

    package init(_ combination: Combination, reason: String) {
      self.combination = combination
      self.reason = reason
    }
  }

  package var specification: String
  package var model: String
  package var ending: Ending = .timeout
  package var seconds: Double = 0
  package var holdingCount: Int = 0
  package var largest: [Largest] = []
  package var unfinished: [Unfinished] = []
  /// The combinations for which an assumption is false.
  package var excluded: [Combination] = []
  /// The combinations that do not reach some `Sometimes` goal, although another one does.
  package var tooSmall: [Combination] = []

  package init(specification: String, model: String) {
    self.specification = specification
    self.model = model
  }

  // MARK: Text

  func headline(_ style: Style) -> String {
    let count = holdingCount == 1 ? "1 combination holds" : "\(grouped(holdingCount)) combinations hold"
    let end =
      switch ending {
      case .timeout where holdingCount == 0: "start with smaller values, or allow more time"
      case .timeout: "no larger one fits into the time"
      case .exhausted: "no larger one is left to try"
      case .failure: "the sweep has stopped at the one below"
      case .interrupt: "interrupted"
      }
    return "\(style.bold(model)): \(count); \(end) (\(formatted(seconds: seconds)))"
  }

  func lines(_ style: Style) -> [String] {
    var lines: [String] = largest.isEmpty ? [] : [largest.count == 1 ? "the largest:" : "the largest ones:"]
    for entry in largest {
      lines += ["  \(Self.text(entry.combination)): \(entry.report.outcome(style))", "    \(entry.report.counts())"]
      let steps = entry.nextSteps.map { step in
        "\(step.name)=\(step.value) \(step.seconds.map(approximate) ?? "seems to add no states")"
      }
      if !steps.isEmpty { lines.append(style.dim("    not checked: \(steps.joined(separator: "; "))")) }
    }

    lines += unfinished.map { "no verdict for \(Self.text($0.combination)): \($0.reason)" }
    lines += Self.list(tooSmall, "too small to reach every Sometimes goal")
    return lines + Self.list(excluded, "skipped, because an assumption is false")
  }

  private static func text(_ combination: Combination) -> String {
    combination.map { "\($0.name)=\($0.value)" }.joined(separator: " ")
  }

  private static func list(_ combinations: [Combination], _ title: String) -> [String] {
    let shown = 4
    let rest = combinations.count > shown ? "; and \(grouped(combinations.count - shown)) more" : ""
    return combinations.isEmpty
      ? [] : ["\(title): \(combinations.prefix(shown).map(text).joined(separator: "; "))\(rest)"]
  }

  // MARK: JSON

  var json: JSON {
    let sweep: JSON = .object([
      "ending": .string(ending.rawValue), "seconds": .number(seconds), "holding": .integer(holdingCount),
      "largest": .array(largest.map(Self.json)),
      "unfinished": .array(
        unfinished.map { .object(["values": Self.json($0.combination), "reason": .string($0.reason)]) }),
      "tooSmall": .array(tooSmall.map(Self.json)), "excluded": .array(excluded.map(Self.json)),
    ])
    return .object([
      "schema": .integer(Report.schema), "spec": .string(specification), "model": .string(model), "openSweep": sweep,
    ])
  }

  private static func json(_ entry: Largest) -> JSON {
    let steps: [JSON] = entry.nextSteps.map { step in
      .object([
        "name": .string(step.name), "value": .integer(step.value),
        "estimatedSeconds": step.seconds.map { .number(($0 * 10).rounded() / 10) } ?? .null,
      ])
    }
    return .object([
      "values": json(entry.combination), "distinctStates": .integer(entry.report.distinctStates),
      "seconds": .number(entry.report.seconds), "next": .array(steps),
    ])
  }

  private static func json(_ combination: Combination) -> JSON {
    .object(
      combination.map { name, text in
        JSON.Member(
          key: name, value: Int(text).map { .integer($0) } ?? Bool(text).map { .boolean($0) } ?? .string(text))
      })
  }
}
