import DistCheckRuntime

extension HistoryReport {
  /// The role of a part of the text, which selects its colour.
  package enum Emphasis: Sendable { case name, good, bad, doubtful, faint }

  static let maxLines = 40

  /// The report as text. It has at most forty lines before its list of anomalies.
  package func text(_ style: (Emphasis, String) -> String = { $1 }) -> [String] { text(style, after: nil) }

  /// Formats the report as lines of text.
  ///
  /// - Parameter early: The report of the first violation, if that has been printed. Its explanation is not repeated.
  package func text(_ style: (Emphasis, String) -> String, after early: HistoryReport?) -> [String] {
    var lines = ["\(style(.name, file)): \(headline(style))"]
    lines.append("  " + reading)
    for remark in history.remarks { lines.append("  " + style(.faint, remark)) }
    guard summary != .empty else { return lines }
    // Omit the overview if there is only one verdict, since the heading already states it.
    if findings.count > 1 || !findings.undecided.isEmpty { lines += overview(style) }
    let reasons = openReasons
    let notes = gaps.filter { !reasons.contains($0.reason) }.map { "Gap: \($0.reason)." } + notes
    if !notes.isEmpty { lines += [""] + notes.flatMap { wrapped($0) }.map { "  " + $0 } }

    let printed = early?.boundaries.map(\.violation) ?? []
    let boundaries = boundaries.filter { boundary in !printed.contains { $0.isSame(as: boundary.violation) } }
    var left = Self.maxLines - lines.count
    for (index, boundary) in boundaries.enumerated() {
      let room = left / (boundaries.count - index)
      let explanation = explain(boundary, style, room: room)
      lines += explanation
      left -= explanation.count
    }

    if isEarly {
      return lines + ["", "  " + style(.faint, "The other models are still being checked. Press Ctrl-C to stop."), ""]
    }
    return lines + list(style, explained: printed + boundaries.map(\.violation))
  }

  private func list(_ style: (Emphasis, String) -> String, explained: [Violation]) -> [String] {
    guard !anomalies.isEmpty else { return [] }
    var lines = ["", "  Anomalies:"]
    let width = anomalies.map(\.name.count).max() ?? 0
    for anomaly in anomalies {
      let example = anomaly.example
      let names = anomaly.witnesses.prefix(10).joined(separator: ", ") + (anomaly.witnesses.count > 10 ? ", …" : "")
      let head = style(.bad, anomaly.name) + String(repeating: " ", count: width - anomaly.name.count)
      lines.append("    \(head)  \(groupedDigits(anomaly.count))" + (names.isEmpty ? "" : ": \(names)"))
      if explained.contains(where: example.isSame) { continue }
      let special = example.anomaly.flatMap { $0.replacing(" ", with: "-") == anomaly.name ? nil : "\($0): " } ?? ""
      let places = Set(example.core.map { history.span($0).line }).sorted().prefix(8).map(String.init)
      let sentence =
        "\(special)\(example.summaryBesideEdges) (line\(places.count == 1 ? "" : "s") "
        + "\(places.joined(separator: ", ")))"
      var edges = example.edges.prefix(8).map { "\(label($0.from)) → \(label($0.to)): \($0.reason)" }
      if example.edges.count > 8 {
        edges.append(omission(ofEdges: example.edges.count - 8))
      }
      lines += (wrapped(sentence) + edges).map { "      " + $0 }
    }
    return lines
  }

  private func headline(_ style: (Emphasis, String) -> String) -> String {
    switch summary {
    case .empty: return style(.doubtful, "has no operations, so there is nothing to check")
    case .holds: return style(.good, conclusion)
    case .violated:
      return style(isSelective || findings.holding.isEmpty && !findings.undecided.isEmpty ? .bad : .name, conclusion)
    case .inconclusive: return style(.doubtful, conclusion)
    }
  }

  /// The conclusion in one line.
  package var conclusion: String {
    if summary == .empty { return "has no operations" }
    let broken = boundaries.flatMap(\.models).map(title)
    if isSelective, !broken.isEmpty { return "violates \(enumerated(broken))" }
    let strongest = (isSelective ? findings.holding : findings.strongest(in: lattice)).map { title($0.model) }
    if !strongest.isEmpty { return "satisfies \(enumerated(strongest))" }
    if broken.isEmpty { return "no answer" }
    return findings.undecided.isEmpty ? "satisfies none of the models" : "violates \(enumerated(broken))"
  }

  /// Why the result is inconclusive, in one line. The conclusion would name only the models that hold.
  package var obstacle: String {
    guard summary != .empty else { return conclusion }
    return "no answer" + ((gaps.first?.reason ?? openReasons.first).map { ": \($0)" } ?? "")
  }

  /// How the file was read, and how long the checks took.
  private var reading: String {
    let unit = history.hasTransactions ? "transaction" : "operation"
    let reading = history.reading
    var parts = [history.object?.name ?? history.typeName, counted(history.count, unit)]
    parts.append(counted(history.processes.count, "process") + (reading.processField.map { " (field \($0))" } ?? ""))
    let hasKeys = reading.keys != nil || history.hasTransactions || history.workload == .kafka
    parts.append(hasKeys ? counted(history.keys.count, "key") + (reading.keys.map { " (\($0))" } ?? "") : "no keys")
    if let initial = reading.initial { parts.append("initial value \(initial)") }
    parts.append(counted(history.finalReads, "final read"))
    let hundredths = Int((seconds * 100).rounded())
    let digits = hundredths % 100 < 10 ? "0\(hundredths % 100)" : "\(hundredths % 100)"
    parts.append(
      hundredths < 6000 ? "\(hundredths / 100).\(digits) s" : "\(hundredths / 6000) min \(hundredths / 100 % 60) s")
    return parts.joined(separator: ", ")
  }

  private var openReasons: [String] {
    var reasons: [String] = []
    for case .unknown(let reason) in findings.map(\.verdict) where !reasons.contains(reason) { reasons.append(reason) }
    return Array(reasons.prefix(3))
  }

  private func overview(_ style: (Emphasis, String) -> String) -> [String] {
    var groups: [(String, Emphasis, [String])] = [
      ("holds", .good, []), ("violated", .bad, []), ("open", .doubtful, []),
    ]
    for finding in findings {
      switch finding.verdict {
      case .holds: groups[0].2.append(finding.model.name)
      case .violated: groups[1].2.append(finding.model.name)
      case .unknown: groups[2].2.append(finding.model.name)
      }
    }

    var lines = [""]
    for (name, emphasis, models) in groups where !models.isEmpty {
      let head = name + String(repeating: " ", count: 11 - name.count)
      for (index, row) in wrapped(models, separator: ",").enumerated() {
        lines.append("  " + (index == 0 ? style(emphasis, head) : String(repeating: " ", count: 11)) + row)
      }
    }
    for row in openReasons.flatMap({ wrapped("no answer: \($0)") }) {
      lines.append("             " + style(.faint, row))
    }
    return lines
  }

  private func wrapped(_ text: String, first: Int = 0) -> [String] {
    wrapped(text.split(separator: " ").map(String.init), separator: "", first: first)
  }

  /// Wraps words at about 105 characters, with a separator between them.
  ///
  /// - Parameter first: The number of characters of the first line that are already in use.
  private func wrapped(_ words: [String], separator: String, first: Int = 0) -> [String] {
    var lines: [String] = [""]
    var room = 105 - first
    for (index, word) in words.enumerated() {
      let text = index == words.count - 1 ? word : word + separator
      let last = lines[lines.count - 1]
      if !last.isEmpty && last.count + text.count + 1 > room {
        lines.append(text)
        room = 105
      } else {
        lines[lines.count - 1] += (last.isEmpty ? "" : " ") + text
      }
    }
    return lines
  }

  private func explain(_ boundary: Boundary, _ style: (Emphasis, String) -> String, room: Int) -> [String] {
    let violation = boundary.violation
    let names = style(.bad, "Violates \(enumerated(boundary.models.map(title)))")
    let anomaly = violation.anomaly.map { " (\($0))" } ?? ""
    var lines = [""]
    // Measure the heading without its colour codes, which have no width.
    let head = "Violates \(enumerated(boundary.models.map(title)))\(anomaly): "
    for (index, row) in wrapped(violation.summaryBesideEdges, first: head.count).enumerated() {
      lines.append(index == 0 ? "  \(names)\(anomaly): \(row)" : "    " + row)
    }

    // Show the operations in the cycle first, and then the latest of the others, which are closest to the violation.
    let inCycle = Set(violation.edges.flatMap { [$0.from, $0.to] })
    let operations =
      violation.core.filter(inCycle.contains) + violation.core.reversed().filter { !inCycle.contains($0) }
    let keys = history.sharedKeys(violation.core)
    var rows = operations.map { operation in
      (operation, "\(label(operation)) \(history.process(operation)): \(history.line(operation, keys: keys))")
    }
    var edges = violation.edges.map { "\(label($0.from)) → \(label($0.to)): \($0.reason)" }
    if let orders = orders(of: violation) { edges.append(orders) }

    // Truncate the lists of operations and edges if they do not fit in the remaining lines.
    let most = max(room - lines.count, 2)
    let shownRows =
      rows.count + edges.count <= most ? rows.count : max(1, min(rows.count, most - min(edges.count, most / 2) - 1))
    let omitted = rows.count - shownRows
    rows = rows.prefix(shownRows).sorted { (history.span($0.0).begin, $0.0) < (history.span($1.0).begin, $1.0) }
    let leftForEdges = max(0, most - rows.count - (omitted > 0 ? 1 : 0))
    if violation.edges.count > max(1, leftForEdges) {
      edges = Array(edges.prefix(max(0, leftForEdges - 1)))
      edges.append(omission(ofEdges: violation.edges.count - edges.count))
    } else {
      edges = Array(edges.prefix(max(violation.edges.count, leftForEdges)))
    }

    let width = min(rows.map { $0.1.count }.max() ?? 0, 100)
    for (operation, text) in rows {
      let padding = String(repeating: " ", count: max(0, width - text.count))
      lines.append("    \(text)\(padding)  " + style(.faint, "line \(history.span(operation).line)"))
    }
    if omitted > 0 { lines.append("    … and \(omitted) more; use --json to see all") }
    lines += edges.map { "    " + $0 }
    return lines
  }

  /// Explains a violation for a report file. `line` is the line of the history at which the violation shows.
  package func explanation(of violation: Violation) -> (summary: String, details: [String], line: Int?) {
    let keys = history.sharedKeys(violation.core)
    let operations = violation.core.prefix(Self.maxLines).map {
      "\(label($0)) \(history.process($0)): \(history.line($0, keys: keys)) (line \(history.span($0).line))"
    }
    let edges = violation.edges.prefix(Self.maxLines).map { "\(label($0.from)) → \(label($0.to)): \($0.reason)" }
    let last = violation.failingOperation
    return (violation.summaryBesideEdges, operations + edges, last.map { Int(history.span($0).line) })
  }
}

private func omission(ofEdges count: Int) -> String {
  "… \(counted(count, "more edge")) not shown; use --json to see all"
}
