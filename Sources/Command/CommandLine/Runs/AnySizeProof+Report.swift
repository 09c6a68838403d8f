import DistCheckAnySize
import DistCheckDriver
import DistCheckReporting
import Foundation

// Validates and reports a finished proof, or explains why there is no proof.
extension AnySizeProof {
  func addAdvice(to report: inout ProofReport, _ sample: Sample) {
    if Interrupts.count > 0 {
      summary.obstacles.append("interrupted")
    } else if isStopped() {
      let hasBetterAdvice = needsLemma || sample.evaluationError != nil
      summary.obstacles.append(hasBetterAdvice ? "timed out" : "timed out; use a longer --timeout")
    }

    if let error = sample.evaluationError {
      var lines = ["a run reaches an evaluation error; fix it first: \(error.message)"]
      if let token = error.token {
        let constants = chosen.values.map { "\($0.name)=\($0.value)" }
        lines.append(
          "  replay: "
            + chosen.runner.replayCommand(chosen.model, constants, command.choice.compilation.companions, token))
      }
      summary.obstacles.insert(contentsOf: lines, at: 0)
      report.notes.removeAll(where: report.errorNotes.contains)
      return
    }

    if needsLemma {
      summary.obstacles.append(
        "if no run reaches the state before that step, exclude that state with a lemma: Inductive(\"…\") { s in … }")
    }
    if let name = promising.first {
      summary.obstacles.append("\"\(name)\" may be provable on its own: add --property \(name.shellWord)")
    }
  }

  func text(_ gap: GenericInduction.Gap) -> String {
    let claim = gap.claim.kind == .inferred ? "the lemma \(gap.claim.name)" : "\"\(gap.claim.name)\""
    guard let sizes = gap.sizes else {
      let tests = gap.branch.map { "\($1) at \(URL(filePath: $0.file).lastPathComponent):\($0.line)" }
      let branch = tests.isEmpty ? "" : ", in the branch where the condition is " + tests.joined(separator: " and ")
      let advice =
        "it may be false at a larger size, so use -D to check a larger model"
        + (gap.hasCountsOrSums ? ", or write a lemma that relies less on counting" : "")
      return
        "Z3 could not decide for all sizes whether \(claim) holds \(gap.action.map { "after \($0)" } ?? "initially")"
        + branch
        + (gap.isBeyondAxioms ? ": no small size violates it, but the axioms cannot prove it; \(advice)" : "")
    }
    return "at \(label(sizes)), "
      + (gap.action.map { "\($0) can make \(claim) false, from a state that may be unreachable" }
        ?? "\(claim) is false initially")
  }

  func report(_ claims: [GenericSystem.Claim], _ verdict: ProofReport.Verdict, _ induction: GenericInduction)
    -> ProofReport
  {
    ProofReport(
      specification: chosen.runner.file.path, model: chosen.model.name,
      properties: claims.filter { $0.kind != .inferred }.map {
        .init(name: $0.name, isStrengthening: $0.kind == .written, verdict: verdict)
      },
      idleActions: [], steps: system.actionCount, questions: induction.queryCount, seconds: 0)
  }

  func success(_ first: GenericInduction.Result, _ induction: GenericInduction) throws -> ProofReport {
    guard !validations.isEmpty else {
      throw CommandError(
        .inconclusive,
        """
        \(chosen.title): no size is small enough to compare the formulas with the compiled code; turn the \
        specification's ranges into size parameters
        """
      )
    }

    var result = first
    var (idle, failing) = try induction.examineActions(given: first.proved, validations)
    // Even a lemma that no property depends on may help to prove that an action cannot cause an evaluation error.
    if !failing.isEmpty, result.proved.count(where: { $0.kind != .inferred }) < system.claims.count,
      case let wider = try prove(induction, until: deadline, allWritten: true),
      !wider.gaps.contains(where: { $0.claim.kind == .property })
    {
      result = wider
      (idle, failing) = try induction.examineActions(given: wider.proved, validations)
    }

    show("evaluating the queries")
    try induction.validate(result)
    let hasStates = try induction.hasInitialStates()
    if hasStates != true { summary.conditions.append("if there is an initial state") }
    let partial = try induction.partlyDeclaredProperties()
    summary.conditions += partial.map { "if \"\($0)\" is declared" }
    summary.excludesSizes = try hasStates == false || !partial.isEmpty || induction.excludesSizes()
    summary.limits = try induction.limitsOfSizes()
    guard !isStopped() else {
      throw CommandError(.inconclusive, "\(chosen.title): stopped while the proof was being validated")
    }

    var report = report(result.proved, .proved, induction)
    report.found = result.proved.filter { $0.kind == .inferred }.map(\.name)
    report.idleActions = idle
    report.failures = failing
    summary.isProved = true
    summary.axioms = result.axioms
    summary.obstacles = []
    summary.conditions += system.assumptions.map { "if \"\($0)\"" }
    summary.leftOut += system.claims.map(\.name).filter { !result.proved.map(\.name).contains($0) }

    if !summary.limits.isEmpty {
      report.notes.append(
        "the assumptions, constants, types and initial states allow only \(summary.limits.joined(separator: ", "))")
    }

    for sizes in induction.validation.sizes {
      if induction.validation.incomplete.contains(sizes) {
        report.notes.append("some SMT queries are too large to be evaluated at \(label(sizes))")
      } else {
        summary.evaluated.append(label(sizes))
      }
    }

    if system.hasCapacities { report.notes.append("networks and sets of values have unlimited capacity in this proof") }
    if system.hasUnboundedIntegers { report.notes.append("Int is unbounded in this proof, so it never overflows") }
    if system.hasConstraint { report.notes.append("the proof ignores steps from states outside the state constraint") }
    return report
  }

  /// A note on the numbers that the model sets, because a reader may expect them to grow with the sizes.
  static func notes(onGivenNumbers names: [String]) -> [String] {
    if names.isEmpty { return [] }
    let subject =
      names.count == 1
      ? "\(names[0]) keeps this model's value" : "\(names.joined(separator: ", ")) keep this model's values"
    return ["\(subject) at every size; only a constant's default value can depend on the sizes"]
  }
}
