import DistCheckKernel

/// Prints the text report: the name of each file, followed by the verdict and any counterexample of each model.
package final class TextRecorder: Recorder {
  /// The details that the user wants to see in addition to the verdicts.
  package struct Options {
    /// Whether traces show whole states, instead of only the changes.
    package var isFull = false
    /// Whether to show how often each action was enabled and taken, or the statistics of a simulation.
    package var showsCoverage = false
    /// The `Sometimes` properties for which the user has asked for a witness path.
    package var witnesses: [String] = []
    /// Draws a trace at the given indentation. If this is nil, traces are printed as lists of steps.
    package var drawing: ((Report.Trace, _ indent: Int) -> [String])?
    /// The width that lines should fit.
    package var columns = 100
    /// Whether the output ends with the number of models.
    package var countsModels = true
    /// Text that is appended to the line with the model counts, if there is room.
    package var hint = ""
    package var showsPlan: Bool = false
    package var showsProofDetails: Bool = false

    package init() {}
  }

  private let style: Style
  private let options: Options
  private let write: (String) -> Void
  /// The file whose name was printed last.
  private var file: String?
  private var sweep: Sweep?
  /// The ledger, from which the end of the report lists the inconclusive and skipped models.
  package var ledger: Ledger = Ledger()

  private struct Sweep {
    var model: String
    var file: String
    var rows: [[String]]
    var quantities: [Int: [Quantity]] = [:]
  }

  package init(style: Style, options: Options = Options(), write: @escaping (String) -> Void) {
    self.style = style
    self.options = options
    self.write = write
  }

  package func record(_ event: RunEvent) {
    switch event {
    case .listed(let models, let file): list(models, file)
    case .beganSweep(let model, let file, let names):
      sweep = Sweep(
        model: model, file: file, rows: [names + ["verdict", "distinct", "generated", "depth", "time", "memory"]])

    case .endedSweep: showSweep()
    case .endedOpenSweep(let report):
      if options.showsPlan { showSweep() } else { sweep = nil }
      head(report.specification)
      say([report.headline(style)], indent: 2)
      say(report.lines(style), indent: 4)

    case .checked(let report, let context):
      if sweep == nil { show(report, context) } else { addRow(report, context) }

    case .simulated(let report, let context): show(report, context)
    case .verified(let report, let replayCommand):
      for line in report.text(style, isFull: options.isFull, replayCommand: replayCommand) { write(line) }

    case .outcomes(let report, let replayCommand):
      for line in report.text(style, isFull: options.isFull, replayCommand: replayCommand) { write(line) }

    case .proved(let report):
      for line in report.text(style, isFull: options.isFull, isVerbose: options.showsProofDetails) { write(line) }

    case .agreement(let report): for line in report.text(style) { write(line) }
    case .explained(let reports, let file):
      write(style.heading(file))
      for line in reports.flatMap({ $0.text(style) }) { write(line) }

    case .fallacies(let report): for line in report.text(style) { write(line) }
    case .mutated(let report): for line in report.text(style) { write(line) }
    case .replayed(let replay): show(replay)
    case .notChecked(let model):
      sweep?.rows.append(model.values.map(\.value) + ["not checked", "", "", "", "", ""])

    case .revised(let report):
      file = nil
      head(report.specification)
      say([report.headline(style)], indent: 2)

    case .ended(let passed, let failed, let leftOut):
      for gap in ledger.gaps where gap.reason.isSurprising {
        say([style.yellow(gap.sentence)], indent: 0)
      }
      showCounts(passed: passed, failed: failed, nightly: leftOut)
    }
  }

  private func showCounts(passed: Int, failed: Int, nightly: Int) {
    let counts = ledger.counts
    guard options.countsModels && passed + failed + counts.open + nightly + counts.onlyProved > 1 else { return }

    var line = "models: \(passed) passed, \(failed) failed"
    if counts.open > 0 { line += ", \(counts.open) inconclusive" }
    if nightly > 0 { line += style.dim("; \(nightly) skipped without --nightly") }
    if counts.onlyProved > 0 { line += style.dim("; \(counts.onlyProved) only for distcheck prove") }

    let hasRoomForHint = !options.hint.isEmpty && line.width + options.hint.width <= options.columns
    write(hasRoomForHint ? line + style.dim(options.hint) : line)
  }

  private func head(_ file: String) {
    if self.file != file { write(style.heading(file)) }
    self.file = file
  }

  private func write(_ lines: [String], indent: Int) {
    for line in lines { write(String(repeating: " ", count: indent) + line) }
  }

  private func say(_ lines: [String], indent: Int) {
    for line in lines {
      let text = String(repeating: " ", count: indent) + line.visible(keepsColors: style.isColored)
      text.wrapped(to: options.columns).forEach(write)
    }
  }

  // MARK: Models

  private func list(_ models: [RunEvent.Listing], _ file: String) {
    head(file)
    for model in models {
      let constants = model.constants.map(\.setting)
      let values = constants.isEmpty ? "" : "  " + constants.joined(separator: " ")
      let remarks =
        (model.isSymmetric ? ", under symmetry" : "")
        + (model.isOnlyProved ? ", only for prove" : model.isNightly ? ", nightly" : "")
      say(["\(model.model): \(model.expectation)\(remarks)\(values)"], indent: 2)
    }
  }

  private func show(_ report: Report, _ context: RunEvent.Context) {
    head(report.specification)
    say([report.headline(style)], indent: 2)
    say(
      [report.counts()] + Remarks(report: report, style: style).scope(context.traits)
        + report.quantityLines(style)
        + report.remarks(style), indent: 4)
    if options.showsPlan {
      say((report.finalPlan.lines + [report.facts.rewriting?.text].compactMap(\.self)).map(style.dim), indent: 4)
    } else if let note = report.noteOnMissingNetworkSets {
      say([style.dim(note)], indent: 4)
    }
    for quantity in report.quantities { showSchedules(of: quantity, context) }

    say([report.forecast?.text].compactMap(\.self) + (report.facts.size?.text(style) ?? []), indent: 4)
    if let suggestions = report.facts.size?.suggestions, !suggestions.isEmpty {
      write("    commands that may help:")
      write(suggestions.flatMap(\.lines), indent: 6)
    }
    if let command = context.resumeCommand { write("    continue with: \(command)") }
    if options.showsCoverage { write(report.coverageTable() + report.conditionList(style), indent: 4) }
    showWitnesses(report)

    if context.isChosen, report.verdict == .holds, let trace = report.scenario?.trace {
      show(trace, nil, of: report.specification, context)
    }

    if let trace = report.shownBeyondConstraint?.trace {
      write(lines(of: trace), indent: 6)
      say(Report.Property.adviceBeyondConstraint, indent: 4)
      write("    \(trace.replayLine(context.replayPrefix + trace.token))")
    }

    guard let trace = report.counterexample else {
      if let fault = report.fault, fault.line != nil { show(fault, of: report.specification) }
      return
    }
    if report.expectation.isMet && !context.isChosen {
      let states = "\(trace.length) \(trace.length == 1 ? "state" : "states")"
      return write("    in \(states); shown by --model \(report.model.shellName)")
    }
    show(
      trace, report.fault, of: report.specification, context, remarks: report.exclusions(style) + report.refusal(style),
      hints: report.hints)
  }

  private func show(
    _ trace: Report.Trace, _ fault: Report.Fault?, of file: String, _ context: RunEvent.Context,
    remarks: [String] = [], hints: [TraceHint] = []
  ) {
    write(lines(of: trace), indent: 6)
    if let fault { show(fault, of: file) }
    say(trace.explanation + (trace.simplicity.map { [style.dim($0.text)] } ?? []) + remarks, indent: 4)
    if let command = context.replayCommand { write("    \(trace.replayLine(command))") }

    for hint in hints {
      say(["hint: \(hint.text)"], indent: 4)
      if let code = hint.code { write([code], indent: 6) }
    }
  }

  private func show(_ fault: Report.Fault, of file: String) {
    let location = fault.line.map { "\(fault.file ?? file):\($0): " } ?? ""
    say(["\(location)\(fault.place): \(fault.message)"], indent: 4)
  }

  private func lines(of trace: Report.Trace) -> [String] {
    options.drawing?(trace, 6) ?? trace.text(style, isFull: options.isFull, columns: options.columns - 6)
  }

  private func showSchedules(of quantity: Quantity, _ context: RunEvent.Context) {
    for schedule in quantity.schedules {
      write("    \(schedule.title(of: quantity.name)):")
      write(schedule.decisionLines, indent: 6)
      for (index, path) in schedule.paths.enumerated() {
        write("      \(schedule.title(ofPath: index)):")
        // By default, paths after the first show only the titles of their steps.
        let titles = path.trace.steps.dropFirst().map(\.title)
        let brief = titles.prefix(12).joined(separator: ", ") + (titles.count > 12 ? ", … (\(titles.count) steps)" : "")
        write(index == 0 || options.isFull || titles.isEmpty ? lines(of: path.trace) : [brief], indent: 8)
        write("        " + path.trace.replayLine(context.replayPrefix + path.trace.token))
      }
    }
  }

  private func showWitnesses(_ report: Report) {
    for property in report.properties where property.kind == .sometimes {
      guard let trace = property.trace else {
        if options.witnesses.contains(property.name) && property.verdict == .holds {
          write("    time ran out while looking for a path to \"\(property.name)\"")
        }
        continue
      }
      write("    a \(report.hasShortestPaths ? "shortest " : "")path to \"\(property.name)\":")
      write(lines(of: trace), indent: 6)
    }
  }

  private func show(_ report: SimulationReport, _ context: RunEvent.Context) {
    head(report.specification)
    write("  \(report.headline(style))")
    write(report.counts() + report.quantities.text(style) + report.remarks(style), indent: 4)
    if options.showsCoverage { write(report.statistics(), indent: 4) }
    guard let shortening = report.shortening(), let trace = report.counterexample else { return }
    if report.expectation.isMet && !context.isChosen {
      return write("    \(shortening); shown by --model \(report.model.shellName)")
    }
    write("    \(shortening)")
    show(trace, report.fault, of: report.specification, context, hints: report.hints)
  }

  private func show(_ replay: RunEvent.Replay) {
    head(replay.specification)
    write("  \(style.heading(replay.model))")
    write(lines(of: replay.trace), indent: 6)
    for name in replay.violated { write(name == "deadlock" ? "    deadlock" : "    violates \"\(name)\"") }
    write(replay.trace.reasons, indent: 4)
    if let overtaking = replay.trace.overtaking { say([overtaking], indent: 4) }
    if let fault = replay.fault { write("    fails: \(fault)\(replay.faultLocation.map { " (\($0))" } ?? "")") }
  }

  // MARK: Sweeps

  private func addRow(_ report: Report, _ context: RunEvent.Context) {
    var verdict = report.finding + report.inEnvironment + report.constraintClause + report.facts.fixedInputs.clause
    if !report.expectation.isMet { verdict += " (unexpected)" }
    if let warning = report.facts.links.shortWarning { verdict += " (\(warning))" }
    if let row = sweep?.rows.count { sweep?.quantities[row] = report.quantities.filter { $0.verdict != .leftOut } }
    sweep?.rows.append(
      context.values.map(\.value) + [
        verdict, report.distinctText, report.generatedText ?? "–", report.depthText,
        formatted(seconds: report.seconds), formatted(bytes: report.peakMemory),
      ])
  }

  private func showSweep() {
    guard let sweep = sweep.take(), sweep.rows.count > 1 else { return }
    head(sweep.file)
    write("  \(style.heading(sweep.model))")
    let quantities = sweep.rows.indices.map { sweep.quantities[$0] ?? [] }
    guard quantities.contains(where: { !$0.isEmpty }) else { return write(table(sweep.rows), indent: 4) }
    // The quantities replace all counts except the number of distinct states.
    write(sweepTable(sweep.rows.map { $0.dropLast(4) }, quantities, style), indent: 4)
  }
}
