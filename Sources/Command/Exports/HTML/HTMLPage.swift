import CDistCheckCommand
import DistCheckReporting

/// A self-contained page for a whole run. It makes no network requests.
///
/// The content is plain HTML, so the page can be printed and read without scripts. `report.js` replaces each list of steps
/// by a viewer, which draws `HTMLPage.data`.
package struct HTMLPage {
  let run: Run
  /// The largest number of steps that are shown. The middle of a longer execution is omitted.
  static let shownSteps = 2_000

  package init(_ run: Run) { self.run = run }

  package var text: String {
    let models = run.models.indices
    let tables = PropertyMatrix.all(of: run).map(\.html)
    // With only one model, an overview would just repeat that model's section.
    let overview = models.count > 1 && !tables.isEmpty
    let values: [String: String] = [
      "summary": escaped(summary), "style": Self.style, "script": Self.script, "scriptHash": Self.scriptHash,
      "entries":
        ((overview ? ["<a href=\"#properties\"><span class=\"mark\"></span><b>Properties</b></a>"] : [])
        + models.map { entry($0) }).joined(separator: "\n"),
      "overview": overview ? "<div id=\"properties\">\n\(tables.joined(separator: "\n"))\n</div>" : "",
      "sections": (models.map { section($0) } + [gaps, plot]).joined(separator: "\n"), "data": data,
    ]
    return filled(String(cString: cc_report_html), values)
  }

  /// A summary such as `3 models: 2 as expected, 1 failed; 2 skipped; 1 file not checked`.
  private var summary: String {
    let models = run.models.filter { $0.model != nil }
    let counts = [ModelRun.Status.passed, .failed, .inconclusive, .notChecked].compactMap { status in
      let count = models.count { $0.status == status }
      return count == 0 ? nil : "\(grouped(count)) \(status == .passed ? "as expected" : status.rawValue)"
    }
    var parts = [counted(models.count, "model") + (counts.isEmpty ? "" : ": \(counts.joined(separator: ", "))")]

    let skipped = run.gaps.filter { $0.kind == .model }.flatMap(\.names).count
    if skipped > 0 { parts.append("\(grouped(skipped)) skipped") }
    let files = Set(run.models.filter { $0.model == nil }.map(\.specification)).count
    if files > 0 { parts.append("\(counted(files, "file")) not checked") }
    return parts.joined(separator: "; ")
  }

  /// The work that was skipped or never evaluated. The list stays visible whichever model is chosen.
  private var gaps: String {
    let items = run.gaps.map { "<li>\(escaped("\($0.file): \($0.sentence)"))</li>" }
    return items.isEmpty
      ? "" : "<aside class=\"gaps\"><h2>Skipped in this run</h2><ul class=\"remarks\">\(items.joined())</ul></aside>"
  }

  private var plot: String {
    let plot = Plot(run)
    return plot.isEmpty ? "" : "<figure class=\"plot\">\n\(plot.svg)</figure>"
  }

  // MARK: Models

  /// An entry in the list of models. The first model of a file gets the name of the file as a heading.
  private func entry(_ index: Int) -> String {
    let model = run.models[index]
    let isFirst = index == 0 || run.models[index - 1].specification != model.specification
    let heading = isFirst ? "<h2>\(escaped(model.specification))</h2>\n" : ""
    return heading + """
      <a href="#model=\(index + 1)" class="\(model.kind)">\(mark(model))\
      <b>\(escaped(model.label ?? "the file"))</b> <small>\(escaped(model.verdict))</small></a>
      """
  }

  private func mark(_ model: ModelRun) -> String {
    let (sign, name) =
      switch model.status {
      case .passed: model.failsAsExpected ? ("◆", "fails as expected") : ("✓", "as expected")
      case .failed: ("✗", "failed")
      case .inconclusive: ("?", "inconclusive")
      case .notChecked: ("!", "not checked")
      }
    return "<span class=\"mark\" role=\"img\" aria-label=\"\(name)\">\(sign)</span>"
  }

  private func section(_ index: Int) -> String {
    let model = run.models[index]
    let remarks = model.remarks.map { "<li>\(escaped($0))</li>" }.joined()
    let report = model.result?.report
    let constants = report?.shownConstants(model.result?.context.traits) ?? model.constants
    let scope = [model.specification] + constants.map(\.setting) + [report?.faultsOfCounterexample].compactMap { $0 }
    return """
      <section id="model=\(index + 1)" class="\(model.kind)">
      <h2>\(mark(model))\(escaped(model.label ?? model.specification))</h2>
      <p class="file">\(escaped(scope.joined(separator: " · ")))</p>
      <p class="verdict">\(escaped(model.verdict))</p>
      <ul class="remarks">\(remarks)</ul>
      \(model.exhibits.indices.map { exhibit(model.exhibits[$0], index, $0) }.joined(separator: "\n"))
      \(properties(model))
      \(actions(model))
      </section>
      """
  }

  private static let verdictTexts: [String: String] = [
    "inconclusive": "not fully checked", "left-out": "skipped", "never-evaluated": "never evaluated",
  ]

  /// Formats a line number, adding the file name if the line is not in the specification's main file.
  private func location(_ companion: String?, _ line: Int) -> String {
    companion.map { "\(escaped($0)):\(line)" } ?? "\(line)"
  }

  private func properties(_ model: ModelRun) -> String {
    let properties = model.properties.filter { $0.kind != "deadlock" || model.result?.mayStop != true }
    if properties.isEmpty { return "" }
    let rows = properties.map { property in
      let name = property.kind == "deadlock" ? "no deadlock" : escaped(property.name)
      let line = property.line.map { location(property.file, $0) } ?? ""
      let verdict = Self.verdictTexts[property.verdict] ?? property.verdict
      return "<tr class=\"\(property.verdict)\"><th scope=\"row\">\(name)</th>"
        + "<td>\(property.kind)</td><td>\(verdict)</td><td class=\"n\">\(line)</td></tr>"
    }
    return """
      <div class="wide"><table><caption>Properties</caption>
      <thead><tr><th scope="col">property</th><th scope="col">kind</th><th scope="col">verdict</th>\
      <th scope="col" class="n">line</th></tr></thead>
      <tbody>\(rows.joined(separator: "\n"))</tbody></table></div>
      """
  }

  private func actions(_ model: ModelRun) -> String {
    if model.actions.isEmpty { return "" }
    let rows = model.actions.map { action in
      let fault = action.fault.map { " <i>fault: \(escaped($0))</i>" } ?? ""
      let remark = action.isIdle ? " <em>never enabled</em>" : fault
      let counts = [action.enabled, action.taken, action.newStates].map {
        "<td class=\"n\">\($0.map { grouped($0) } ?? "–")</td>"
      }
      return "<tr\(action.isIdle ? " class=\"idle\"" : "")><th scope=\"row\">\(escaped(action.name))\(remark)</th>"
        + counts.joined() + "<td class=\"n\">\(location(action.file, action.line))</td></tr>"
    }
    return """
      <div class="wide"><table><caption>Actions</caption>
      <thead><tr><th scope="col">action</th><th scope="col" class="n">enabled in</th><th scope="col" class="n">taken</th>\
      <th scope="col" class="n">to new states</th><th scope="col" class="n">line</th></tr></thead>
      <tbody>\(rows.joined(separator: "\n"))</tbody></table></div>
      """
  }

  // MARK: Executions

  private func exhibit(_ exhibit: Exhibit, _ model: Int, _ index: Int) -> String {
    let steps = exhibit.trace.steps
    let shown = Self.shown(steps.count)
    let items = shown.map { step in
      let changes = TraceListing(trace: exhibit.trace).changeLines(at: step)
      let loop = step == exhibit.trace.loop ? " <i>\(step == steps.count - 1 ? "stops here forever" : "loop")</i>" : ""
      return "<li value=\"\(step + 1)\"><b>\(escaped(steps[step].title))</b>\(loop)"
        + "<ul>\(changes.map { "<li>\(escaped($0))</li>" }.joined())</ul></li>"
    }
    let rows = exhibit.comparison.enumerated().map { number, row in
      "<tr>\(row.map { number == 0 ? "<th scope=\"col\">\(escaped($0))</th>" : "<td><code>\(escaped($0))</code></td>" }.joined())</tr>"
    }
    let remarks =
      (rows.isEmpty ? "" : "<div class=\"wide\"><table>\(rows.joined())</table></div>")
      + exhibit.remarks.map { "<p>\(escaped($0))</p>" }.joined()
    let replay = exhibit.replayCommand.map { "<p>replay: <code>\(escaped($0))</code></p>" } ?? ""
    return """
      <article data-trace="\(model).\(index)"><h3>\(escaped(exhibit.title)), \(grouped(steps.count)) \
      \(steps.count == 1 ? "state" : "states")</h3>
      \(remarks)<ol class="steps">\(items.joined(separator: "\n"))</ol>\(replay)</article>
      """
  }

  /// The indices of the steps that are shown: all of them, or only those at both ends of a long trace.
  static func shown(_ count: Int) -> [Int] {
    count <= shownSteps
      ? Array(0..<count) : Array(0..<shownSteps / 2) + Array(count - shownSteps / 2..<count)
  }

  private func escaped(_ text: String) -> String { text.escapedForMarkup }
}

extension ModelRun {
  fileprivate var kind: String {
    status == .notChecked ? "not-checked" : status.rawValue + (failsAsExpected ? " expected" : "")
  }
}
