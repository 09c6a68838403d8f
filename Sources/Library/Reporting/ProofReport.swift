import DistCheckKernel

/// The result of a proof: which invariants of a model hold for any number of steps.
package struct ProofReport: Sendable {
  package static let schema = 1

  package enum Verdict: String, Sendable {
    case proved
    /// A step falsifies the property from a state that satisfies all invariants of the proof.
    case notInductive = "not-inductive"
    case falseInitially = "false-initially"
    /// The solver gave no answer in time.
    case unanswered
    case untranslatable
    /// The time limit was reached before the property was decided.
    case open
  }

  package struct Property: Sendable {
    package var name: String
    /// Whether the property is a lemma, which only supports other properties.
    package var isStrengthening: Bool
    package var verdict: Verdict
    /// Why the property was not proved, if there is no `step` to show.
    package var reason: String?
    /// The step that makes the property false, with the state before that step.
    package var step: Report.Trace?
    /// For a refinement, `step` as the abstract specification sees it.
    package var image: Report.Image?
    /// Whether some run violates the property. Nil if a short search could not decide this.
    package var isViolated: Bool?
    /// A run that violates the property. `replayCommand` shows that run again.
    package var counterexample: Report.Trace?
    package var replayCommand: String?
    /// For an undecided property, the number of action instances that were proved to preserve it before time ran out.
    package var shownSteps: Int?

    package init(name: String, isStrengthening: Bool, verdict: Verdict) {
      self.name = name
      self.isStrengthening = isStrengthening
      self.verdict = verdict
    }
  }

  package var specification: String
  package var model: String
  package var properties: [Property]
  /// The assumptions of the specification about its constants. All of them are true.
  package var assumptions: [String] = []
  /// Why the proof was stopped early, such as `stopped by --timeout`.
  package var stopReason: String?
  /// Invariants that the proof needs and the specification lacks, as Swift source.
  package var found: [String] = []
  /// The constants of the earlier proof that inferred the invariants in `found`, if this proof has reused them.
  package var foundAt: String?
  /// Further assumptions and bounds of the verdict.
  package var notes: [String] = []
  /// Evaluation errors that the proved invariants do not exclude.
  package var failures: [String] = []
  /// The `failures` and `notes` that are about a full network or set of values. Only the command uses them.
  package var capacityRemarks: [String] = []
  /// The `notes` that name an evaluation error. Only the command uses them.
  package var errorNotes: [String] = []
  /// Whether the model lets the proof leave out the steps that end in an evaluation error.
  package var acceptsEvaluationErrors: Bool = false
  package var reachedError: ReachedError?
  /// Actions that are disabled in every state that satisfies the proved invariants.
  package var idleActions: [String]
  /// The number of action instances. `questions` is the number of SMT queries.
  package var steps: Int
  package var questions: Int
  package var seconds: Double
  package var anySize: AnySizeReport?
  /// The properties of the specification about which this report says nothing.
  package var leftOut: [String] = []

  package init(
    specification: String, model: String, properties: [Property], idleActions: [String], steps: Int, questions: Int,
    seconds: Double
  ) {
    self.specification = specification
    self.model = model
    self.properties = properties
    self.idleActions = idleActions
    self.steps = steps
    self.questions = questions
    self.seconds = seconds
  }

  /// Whether every property that is not a lemma was proved, and no step can have an evaluation error that the model
  /// does not accept.
  package var isProved: Bool { provesProperties && !hasUnacceptedErrors }

  /// Whether every property that is not a lemma was proved for the runs without an evaluation error.
  package var provesProperties: Bool {
    anySize?.isProved != false && properties.allSatisfy { $0.verdict == .proved || $0.isStrengthening }
  }

  /// Whether some property is proved only for the runs in which no step overflows or fails. A proof that was stopped
  /// may not have looked for such steps.
  package var excludesFailingSteps: Bool {
    properties.contains { $0.verdict == .proved } && (!failures.isEmpty || reachedError != nil || stopReason != nil)
  }

  package mutating func listPropertiesLeftOut(among declared: [String]) {
    let covered = Set(properties.map(\.name))
    leftOut = declared.filter { !covered.contains($0) }.withoutRepetitions
  }
}

// MARK: Text

extension ProofReport {
  /// Whether to print a list of lemmas or omitted properties. A long list is only counted, except with `--verbose`.
  private static func isShort(_ names: [String]) -> Bool {
    names.count <= 3 || names.joined(separator: "\", \"").count <= 80
  }

  package func text(_ style: Style, isFull: Bool) -> [String] { text(style, isFull: isFull, isVerbose: false) }

  package func text(_ style: Style, isFull: Bool, isVerbose: Bool) -> [String] {
    let names = { (names: [String]) in names.map { "\"\($0)\"" }.joined(separator: ", ") }
    let quoted = { (properties: [Property]) in names(properties.map(\.name)) }
    let open = properties.filter { $0.verdict != .proved && !$0.isStrengthening }
    let proved = properties.filter { $0.verdict == .proved }
    let exception = excludesFailingSteps ? ", excluding steps that overflow or fail" : ""
    let isBlocked: Bool = provesProperties && hasUnacceptedErrors

    let headline: String
    let violated = open.filter { $0.isViolated == true }
    if let stopReason, violated.isEmpty, open.contains(where: { $0.verdict == .open }) {
      headline = style.yellow("\(stopReason) before \(quoted(open.filter { $0.verdict == .open })) could be proved")
    } else if properties.isEmpty {
      headline = style.green("proves \(names(assumptions)), which depends only on the constants")
    } else if isBlocked {
      headline = headlineOfErrors(in: quoted(proved.filter { !$0.isStrengthening }), style)
    } else if let anySize, open.isEmpty {
      let claim = "proves \(quoted(proved.filter { !$0.isStrengthening }))"
      headline =
        anySize.isProved
        ? style.green("\(claim) \(anySize.extent), and any number of steps\(exception)")
        : style.yellow("inconclusive for all sizes; \(claim) for this size only\(exception)")
    } else {
      headline =
        open.isEmpty
        ? style.green("proves \(quoted(proved.filter { !$0.isStrengthening })) for any number of steps\(exception)")
        : style.red("cannot prove \(quoted(open))" + (violated.isEmpty ? "" : "; a run violates \(quoted(violated))"))
    }

    var lines = [style.heading(specification), "  \(style.bold(model)): \(headline)"]
    var isShortened = false
    func listing(_ all: [String], after title: String, counted count: String) -> [String] {
      if Self.isShort(all) { return all.isEmpty ? [] : ["\(title) \(names(all))"] }
      if isVerbose { return ["\(title) \(count):"] + all.map { "  \"\($0)\"" } }
      isShortened = true
      return ["\(title) \(count)"]
    }

    let omissions = listing(leftOut, after: "not part of this proof:", counted: "\(leftOut.count) other properties")
    if properties.isEmpty { return lines + omissions.map { "    \($0)" } }

    lines += (anySize?.scope ?? []).map { "    \($0)" }
    let supports = proved.filter(\.isStrengthening).map(\.name)
    if open.isEmpty {
      lines += listing(supports, after: "with the help of", counted: counted(supports.count, "lemma")).map {
        "    \($0)"
      }
    } else if !proved.isEmpty {
      let goals = proved.filter { !$0.isStrengthening }
      let countsLemmas = !Self.isShort(supports) && !isVerbose
      let list = countsLemmas ? [quoted(goals), counted(supports.count, "lemma")] : [quoted(proved)]
      let text = list.filter { !$0.isEmpty }.joined(separator: " and ")
      lines.append("    proved\(anySize == nil ? "" : " for this size"): \(text)\(exception)")
      isShortened = isShortened || countsLemmas
    }
    let work = counted(steps, anySize?.isProved == true ? "action" : "step")
    lines.append("    \(work), \(counted(questions, "SMT query", "SMT queries")), \(formatted(seconds: seconds))")
    if !assumptions.isEmpty {
      lines.append("    assumptions that the constants satisfy: \(names(assumptions))")
    }
    if let stopReason, !properties.contains(where: { $0.verdict == .open }) {
      lines.append("    " + style.yellow("\(stopReason) before the last SMT query"))
    }

    let details = isVerbose ? anySize?.details ?? [] : []
    let remarks: [String] = isBlocked && reachedError != nil ? notes.filter { !errorNotes.contains($0) } : notes
    lines += (omissions + (anySize?.explanation ?? []) + details + lemmas + remarks).map { "    \($0)" }
    // A proof for all sizes names only the actions, so one line is enough.
    let failing = anySize?.isProved == true && !failures.isEmpty ? [failures.joined(separator: ", ")] : failures
    lines += failing.map { "    " + style.yellow("may overflow or fail: \($0)") }
    if isBlocked { lines += adviceOnErrors.map { "    \($0)" } }
    for action in idleActions {
      lines.append("    " + style.yellow("never enabled while these invariants hold: \(action)"))
    }

    lines += progress.map { "    \($0)" }
    if stopReason != nil, open.contains(where: { $0.isViolated == nil }) {
      lines.append("    a search may find a violation sooner: run the same command without \"prove\"")
    }
    for property in properties where property.verdict != .proved && property.verdict != .open {
      lines += explanation(of: property, style, isFull: isFull).map { "    \($0)" }
    }
    if !isVerbose, isShortened || anySize?.isProved == true {
      let parts = (isShortened ? ["the names"] : []) + (anySize?.isProved == true ? ["the axioms and self-checks"] : [])
      lines.append("    " + style.dim("--verbose lists \(parts.joined(separator: ", and "))"))
    }
    return lines
  }

  /// Lines that list the inferred invariants, under names that no property uses.
  private var lemmas: [String] {
    if found.isEmpty { return [] }
    if let foundAt { return ["using the invariants inferred for \(foundAt)"] }
    let names = (1...).lazy.map { "lemma \($0)" }.filter { name in !properties.contains { $0.name == name } }
    return ["using inferred invariants; to keep them, add these properties:"]
      + zip(found, names).map { "  Inductive(\"\($1)\") { s in \($0) }" }
  }

  private var progress: [String] {
    let open = properties.filter { $0.verdict == .open }
    return Set(open.map { $0.shownSteps ?? 0 }).sorted(by: >).map { shown in
      let group = open.filter { ($0.shownSteps ?? 0) == shown }
      let names = group.map { "\"\($0.name)\"" }.joined(separator: ", ")
      if shown == 0 { return "no step has been checked yet for \(names)" }

      let claim = group.count > 1 ? "the conjunction of \(names)" : names
      return "\(grouped(shown)) of \(grouped(steps)) steps have been shown to preserve \(claim)"
    }
  }

  private func explanation(of property: Property, _ style: Style, isFull: Bool) -> [String] {
    let name = "\"\(property.name)\""
    if let run = property.counterexample {
      let title =
        property.verdict == .falseInitially
        ? "\(name): it is false in an initial state:" : "\(name): a run violates the property:"
      let remarks: [String] = (property.image?.refusal(style) ?? []) + [run.overtaking].compactMap { $0 }
      return [style.red(title)] + run.text(style, isFull: isFull).map { "  \($0)" } + remarks
        + (property.replayCommand.map { [run.replayLine($0)] } ?? [])
    }
    guard let step = property.step else { return ["\(name): \(property.reason ?? "no answer")"] }
    let advice = "add an invariant that excludes the first state: Inductive(\"…\") { s in … }"
    return ["\(name) can become false in one step:"] + step.text(style, isFull: isFull).map { "  \($0)" }
      + (property.image?.refusal(style) ?? [])
      + [property.isViolated == false ? "no run takes this step; \(advice)" : "if no run takes this step, \(advice)"]
  }
}

// MARK: JSON

extension ProofReport: JSONRecord {
  package static let blank: Self = Self(
    specification: "", model: "", properties: [], idleActions: [], steps: 0, questions: 0, seconds: 0)
  package static let keys: [JSONKey<Self>] = [
    .constant("schema", schema.json), .key("spec", \.specification), .key("model", \.model), .key("proved", \.isProved),
    .key("properties", \.properties), .key("assumptions", \.assumptions), .key("stopReason", \.stopReason),
    .key("found", \.found), .key("foundAt", \.foundAt), .later("notes", \.notes), .key("failures", \.failures),
    .key("neverEnabled", \.idleActions), .key("steps", \.steps), .key("questions", \.questions),
    .key("seconds", \.seconds), .sparse("anySize", \.anySize),
    .later("excludesFailingSteps", \.excludesFailingSteps), .later("leftOut", \.leftOut),
    .sparse("capacityRemarks", \.capacityRemarks), .sparse("errorNotes", \.errorNotes),
    .later("acceptsEvaluationErrors", \.acceptsEvaluationErrors), .sparse("reachedError", \.reachedError),
  ]

  package var json: JSON { Self.keys.json(of: self) }

  /// Decodes the output of `json`. Returns nil for any other value.
  package init?(_ json: JSON) { self.init(json: json) }
}

extension ProofReport.Property: JSONRecord {
  package static let blank: Self = Self(name: "", isStrengthening: false, verdict: .unanswered)
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("strengthening", \.isStrengthening), .key("verdict", \.verdict),
    .key("reason", \.reason), .key("step", \.step), .key("violated", \.isViolated), .key("abstract", \.image),
    .key("shownSteps", \.shownSteps), .key("trace", \.counterexample), .key("replay", \.replayCommand),
  ]
}

extension ProofReport.Verdict: JSONScalar {}
