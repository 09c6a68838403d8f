import DistCheckReporting

/// The result of model-based testing, in which a specification drives real code.
public struct DriveReport: ReflectedCodable, Sendable {
  package enum Verdict: String, Codable, Sendable {
    case agrees, differs, inconclusive
    case nothingCompared = "nothing-compared"
  }

  /// A part of the state in which the specification and the code disagree.
  package struct Difference: ReflectedCodable, Sendable {
    package var path: String
    package var specification: String
    package var code: String

    package init(path: String, specification: String, code: String) {
      self.path = path
      self.specification = specification
      self.code = code
    }
  }

  package struct Finding: ReflectedCodable, Sendable {
    package enum Kind: String, Codable, Sendable {
      case difference, refused, forbidden, violation, error, died, hangs, malformed, deadlock, overflow
    }

    package var kind: Kind
    package var message: String
    package var property: String?
    package var differences: [Difference] = []
    package var details: [String] = []
    package var trace: Report.Trace?
    /// The lines that were sent to the driver, starting with `reset`. The list is empty if no single run caused the
    /// finding.
    package var requests: [String] = []
    package var originalSteps: Int = 0
    /// The phase of testing that produced the finding, such as `the tour`.
    package var origin: String = ""
    package var standardError: [String] = []

    package init(_ kind: Kind, _ message: String) {
      self.kind = kind
      self.message = message
    }
  }

  package struct Action: ReflectedCodable, Sendable {
    package var name: String
    /// How often the code has taken the action, and how often it has correctly refused it.
    package var taken: Int = 0
    package var refused: Int = 0

    package init(name: String) { self.name = name }
  }

  package var verdict: Verdict = .inconclusive
  package var specification: String = ""
  package var model: String = ""
  package var seed: Int
  package var isThin: Bool = false
  /// The numbers of runs and steps, not counting those made while shrinking.
  package var scenarios: Int = 0
  package var counterexamples: Int = 0
  package var tourRuns: Int = 0
  package var walks: Int = 0
  package var steps: Int = 0
  /// Nil if the model's state graph is not known.
  package var transitions: Int?
  package var transitionsTaken: Int = 0
  package var actions: [Action] = []
  package var fieldsCompared: [String] = []
  package var fieldsNotCompared: [String] = []
  /// The number of leaves in the state. A leaf is a part that is neither a struct nor a map.
  package var leaves: Int = 0
  package var leavesCompared: Int = 0
  /// The parts of the state that were never compared with the code, such as `node[*].vote`. Their nested fields are not
  /// listed.
  package var partsNotCompared: [String] = []
  package var resultsCompared: Int = 0
  package var finding: Finding?
  /// The first difference between two runs with the same requests.
  package var nondeterminism: String?
  package var stopReason: String?
  package var notes: [String] = []
  package var seconds: Double = 0
  /// The processor time that distcheck itself used.
  package var ownSeconds: Double = 0

  package init(seed: Int) { self.seed = seed }

  /// Whether all planned runs were made, something was compared, and nothing differed.
  public var agrees: Bool { verdict == .agrees }

  /// The failing run after shrinking, as text that can be passed to ``DriveOptions/replay``.
  public var replay: String? {
    finding.flatMap { $0.requests.isEmpty ? nil : $0.requests.joined(separator: "\n") + "\n" }
  }

  package var status: Status {
    switch verdict {
    case .agrees: .success
    case .differs: .safety
    case .inconclusive: .inconclusive
    case .nothingCompared: .notASpecification
    }
  }

  package var json: JSON {
    func all(_ texts: [String]) -> JSON { .array(texts.map(JSON.string)) }
    let found: JSON? = finding.map { finding in
      .object([
        "kind": .string(finding.kind.rawValue), "message": .string(finding.message), "property": JSON(finding.property),
        "steps": .integer(max(0, finding.requests.count - 1)), "originalSteps": .integer(finding.originalSteps),
        "origin": .string(finding.origin), "differences": (try? JSON(encoding: finding.differences)) ?? .null,
        "details": all(finding.details), "requests": .array(finding.requests.compactMap { JSON(parsing: $0) }),
        "standardError": all(finding.standardError), "trace": finding.trace?.published.json ?? .null,
      ])
    }

    return .object([
      "schema": 1, "spec": .string(specification), "model": .string(model), "verdict": .string(verdict.rawValue),
      "seed": .integer(seed), "thin": .boolean(isThin),
      "runs": .integer(scenarios + counterexamples + tourRuns + walks),
      "scenarios": .integer(scenarios), "counterexamples": .integer(counterexamples), "walks": .integer(walks),
      "steps": .integer(steps), "transitions": JSON(transitions), "transitionsTaken": .integer(transitionsTaken),
      "actions": (try? JSON(encoding: actions)) ?? .null, "fieldsCompared": all(fieldsCompared),
      "fieldsNotCompared": all(fieldsNotCompared), "leaves": .integer(leaves),
      "leavesCompared": .integer(leavesCompared),
      "partsNotCompared": all(partsNotCompared), "resultsCompared": .integer(resultsCompared),
      "finding": found ?? .null, "nondeterminism": JSON(nondeterminism),
      "stopReason": JSON(stopReason), "notes": all(notes), "seconds": .number(seconds),
      "ownSeconds": .number(ownSeconds),
    ])
  }
}

extension DriveReport: CustomStringConvertible {
  public var description: String { text(.plain).joined(separator: "\n") }

  package var conclusion: String {
    switch verdict {
    case .agrees: "the code agrees in \(counted(steps, "step"))"
    case .differs: finding?.message ?? ""
    case .inconclusive: "no difference in \(counted(steps, "step")), but \(stopReason ?? "")"
    case .nothingCompared: "nothing was compared: \(stopReason ?? "")"
    }
  }

  package var remarks: [String] {
    var work: [String] = [(scenarios, "scenario"), (counterexamples, "counterexample")].filter { $0.0 > 0 }.map {
      counted($0, $1)
    }
    if tourRuns > 0 { work.append("a tour of \(counted(tourRuns, "run"))") }
    if walks > 0 { work.append(counted(walks, "walk")) }
    if let finding, !finding.requests.isEmpty {
      let count = finding.requests.count - 1
      work = [
        "found by \(finding.origin)",
        counted(count, "step")
          + (count < finding.originalSteps ? ", shrunk from \(grouped(finding.originalSteps))" : ""),
      ]
    }

    var lines = [(work + ["seed \(seed)", formatted(seconds: seconds)]).joined(separator: ", ")]
    if let nondeterminism { lines.append("the code is nondeterministic: \(nondeterminism)") }
    guard finding == nil else { return lines }

    let share =
      transitions.map { "\(grouped(transitionsTaken)) of \(grouped($0))" }
      ?? "at least \(grouped(transitionsTaken)) distinct"
    lines += ["transitions: \(share)", "actions: \(actions.count { $0.taken > 0 }) of \(actions.count)"]
    let refusals = actions.map(\.refused).reduce(0, +)
    if refusals > 0 { lines[lines.count - 1] += "; \(counted(refusals, "step")) correctly refused" }

    let verb = isThin ? "read" : "compared"
    let counts = leaves > 0 ? " \(grouped(leavesCompared)) of \(counted(leaves, "leaf", "leaves"))" : ""
    let lists = [
      ("never taken", actions.filter { $0.taken == 0 }.map(\.name)), (verb + counts, fieldsCompared),
      ("never \(verb)", partsNotCompared),
    ]
    lines += lists.filter { !$1.isEmpty }.map { "\($0): \($1.joined(separator: ", "))" }
    return lines + (resultsCompared > 0 ? ["compared \(counted(resultsCompared, "result"))"] : []) + notes
  }

  package func text(_ style: Style, drawing: ((Report.Trace) -> [String])? = nil) -> [String] {
    let color = verdict == .agrees ? style.green : verdict == .inconclusive ? style.yellow : style.red
    var lines = remarks
    if let finding {
      let parts = [finding.trace.map(drawing ?? { $0.text(style) }) ?? [], finding.comparison + finding.explanation]
      lines += parts.filter { !$0.isEmpty }.flatMap { [""] + $0 }
    }
    let title = [specification, model].filter { !$0.isEmpty }.joined(separator: ": ")
    return ["\(style.bold(title)): \(color(conclusion))"] + lines.map { $0.isEmpty ? "" : "  " + $0 }
  }
}

extension DriveReport.Finding {
  package var rows: [[String]] {
    differences.isEmpty
      ? [] : [["", "specification", "code"]] + differences.map { [$0.path, $0.specification, $0.code] }
  }

  package var comparison: [String] {
    let widths = (0..<2).map { column in min(50, rows.map { $0[column].count }.max() ?? 0) }
    return rows.map { "\($0[0].padded(to: widths[0]))   \($0[1].padded(to: widths[1]))   \($0[2])" }
  }

  package var explanation: [String] {
    details
      + (standardError.isEmpty ? [] : ["the end of the driver's standard error:"] + standardError.map { "  " + $0 })
  }
}
