import DistCheckKernel
import DistCheckReporting

extension FileResults {
  /// If a file has more models than this, only those that need attention or have quantities are listed.
  private static let maxListedModels: Int = 5
  /// If the bounds and caveats of such a file take more lines than this, they are summarised.
  private static let maxScopeLines: Int = 4

  /// - Parameter counts: The numbers of skipped models, or nil if a later line will show them.
  func text(_ style: Style, columns: Int, counts: Ledger.Counts?) -> [String] {
    func paragraph(_ sentences: [String], _ color: (String) -> String = { $0 }) -> [String] {
      sentences.joined(separator: " ").visible().split(separator: " ").map(String.init).flowed(
        to: columns, separator: ""
      ).map(color)
    }

    let listed = models.filter {
      models.count <= Self.maxListedModels || ![.holds, .failsOnPurpose].contains($0.mark)
        || $0.report?.quantities.contains { $0.verdict != .leftOut } ?? false
    }
    let bounds = bounds
    let isShortened = listed.count < models.count
    let star = listed.contains { $0.holdsWithLimits } ? ["*"] : []
    let options =
      (isShortened || bounds.contains(where: \.isAbridged) ? ["--verbose shows each model."] : [])
      + (counts.map(Self.skippedModels) ?? [])

    var remarks = paragraph(anyMessages) + bounds.flatMap { paragraph([$0.text]) }
    remarks += paragraph(star + limits + (isShortened ? budgets + assumptions : []) + ignoredDeadlocks, style.yellow)
    var closing = paragraph(
      (bounds.isEmpty ? [] : ["Nothing \(anyMessages.isEmpty ? "" : "else ")is known beyond these bounds."]) + options)
    if isShortened, !holding.isEmpty, remarks.count + closing.count > Self.maxScopeLines {
      remarks = paragraph(star + scope + (counts.map(Self.skippedModels) ?? []))
      closing = []
    }
    remarks +=
      sharedLinks.flatMap { paragraph([$0], style.yellow) } + closing
    remarks += idleActions.flatMap { $0.visible().wrapped(to: columns) }.map(style.yellow)
    remarks += (links + omissions + specificationNotes + notes).flatMap { $0.visible().wrapped(to: columns) }.map(
      style.dim)

    let parts = [
      "\(path.visible()): \(outcome)".wrapped(to: columns).map(style.heading),
      PropertySummary(self, style, columns: columns).lines, lines(for: listed, style, columns), remarks,
    ]
    return Array(parts.filter { !$0.isEmpty }.joined(separator: [""]))
  }

  private static func skippedModels(_ counts: Ledger.Counts) -> [String] {
    var sentences: [String] = []
    if counts.nightly > 0 { sentences.append("--nightly adds \(counted(counts.nightly, "model")).") }
    if counts.onlyProved > 0 {
      sentences.append("\(counted(counts.onlyProved, "model is", "models are")) only for distcheck prove.")
    }
    return sentences
  }

  /// A phrase such as `24 models, all as expected (6.9 million states, 9.10 s)`.
  private var outcome: String {
    let unexpected = models.count { $0.mark == .fails || $0.mark == .notChecked }
    let open = models.count { $0.mark == .unsettled }
    let others = [(unexpected, "not as expected"), (open, "inconclusive")].filter { $0.0 > 0 }.map { "\($0) \($1)" }
    let reports = models.compactMap(\.report)
    let seconds = reports.reduce(0) { $0 + $1.seconds + ($1.markov?.seconds ?? 0) }
    let states = reports.reduce(0) { $0 + min($1.distinctStates, Int.max - $0) }
    return "\(counted(models.count, "model")), "
      + (others.isEmpty ? models.count == 1 ? "as expected" : "all as expected" : others.joined(separator: ", "))
      + " (\(rounded(states, "state")), \(formatted(seconds: seconds)))"
  }

  /// A one-line summary, which is used for a file that passed when several files were checked.
  func line(_ style: Style, pathWidth: Int, columns: Int) -> String {
    let broken = models.count { $0.mark == .failsOnPurpose }
    let holding = properties.filter { $0.mark == .holds && $0.isAssertion }
    let star = isQualified ? "*" : ""
    let vacuous = holding.count(where: \.isAlwaysVacuous)
    let unevaluated = properties.count(where: \.isNeverEvaluated)
    let open = properties.count { $0.mark == .unsettled } - unevaluated
    let hasNoDeadlock = holding.isEmpty && properties.contains { $0.rank == .deadlock && $0.mark == .holds }
    let mark = models.contains { $0.mark == .unsettled } ? Mark.unsettled : .holds
    let inferred = models.flatMap { $0.report?.facts.links ?? [] }

    let parts: [(count: Int, text: String)] = [
      (isOfSafetyOnly ? 1 : 0, "safety only"),
      (holding.count, "\(counted(holding.count, "property holds", "properties hold"))\(star)"),
      (hasNoDeadlock ? 1 : 0, "no deadlock\(star)"), (vacuous, "\(vacuous) only trivially"),
      (open, "\(open) not fully checked"),
      (unevaluated, "\(counted(unevaluated, "property", "properties")) never evaluated"),
      (inferred.count, inferred.shortWarning ?? "links by from and to"),
      (idleActions.count, "\(counted(idleActions.count, "action")) never enabled"), (1, counted(models.count, "model")),
      (broken, "\(broken) broken on purpose"),
    ]
    let text = parts.filter { $0.count > 0 }.map(\.text).joined(separator: ", ")
    let name = path.visible().fitted(to: columns / 2).padded(to: min(pathWidth, columns / 2))
    return "\(mark.colored(mark.rawValue, style)) \(name)  \(text.fitted(to: columns - name.width - 4))"
  }

  private func lines(for models: [Model], _ style: Style, _ columns: Int) -> [String] {
    let widest: Int = columns * 2 / 5
    let nameWidth = models.map { $0.name.visible().width }.filter { $0 <= widest }.max() ?? 0
    let verdictWidth = models.map(\.verdict.width).max() ?? 0
    let sizeWidth = models.map(\.size.width).max() ?? 0
    return models.flatMap { model -> [String] in
      let result =
        model.mark.colored(model.verdict.padded(to: verdictWidth), style)
        + "".padded(to: sizeWidth - model.size.width + 2) + model.size
      let mismatches = model.mark == .fails ? model.report?.expectation.mismatches ?? [] : []
      let row = SummaryRow(
        mark: model.mark, name: model.name.visible(), result: result,
        details: settings(of: model) + model.notes + mismatches.map { "(\($0.visible()))" })
      let values = model.isAsExpected ? model.report?.quantities.valueLines(style) ?? [] : []
      return row.lines(nameWidth: nameWidth, style, columns: columns)
        + values.flatMap { "      \($0)".wrapped(to: columns) }
    }
  }
}

/// Formats a count, rounding it if it is large: `4,200 states`, `6.9 million states`.
private func rounded(_ count: Int, _ noun: String) -> String {
  count < 1_000_000 ? counted(count, noun) : "\(fixed(Double(count) / 1e6, digits: 1)) million \(noun)s"
}

extension FileResults.Model {
  fileprivate var holdsWithLimits: Bool {
    guard let report, report.verdict == .holds else { return false }
    return !report.limits.isEmpty || report.isOfSafetyOnly
  }

  fileprivate var verdict: String {
    guard let report else { return mark == .unsettled ? "inconclusive" : "error" }
    return switch report.verdict {
    case .holds:
      report.scenario != nil ? "occurs" : holdsWithLimits ? "holds*" : "holds"
    case .violated: "fails"
    case .specificationError: "error"
    case .inconclusive: "inconclusive"
    }
  }

  fileprivate var size: String {
    guard let report, report.scenario == nil else { return "" }
    return rounded(report.distinctStates, report.reductions.contains("symmetry") ? "orbit" : "state")
  }
}
