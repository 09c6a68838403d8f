extension HistoryReport {
  /// The role of a part of the text, which selects its colour.
  public enum Emphasis: Sendable { case name, good, bad, doubtful, faint }

  static let mostLines = 40

  /// The report as text, in at most forty lines.
  public func text(_ style: (Emphasis, String) -> String = { $1 }) -> [String] {
    var lines = ["\(style(.name, file)): \(headline(style))"]
    lines.append("  " + counts)
    for remark in history.remarks { lines.append("  " + style(.faint, remark)) }
    guard history.count > 0 else { return lines }
    // For a single model, the first line says everything.
    if findings.count > 1 || !findings.undecided.isEmpty { lines += overview(style) }
    if !notes.isEmpty { lines += [""] + notes.map { "  " + $0 } }
    let boundaries = boundaries
    var left = Self.mostLines - lines.count
    for (index, boundary) in boundaries.enumerated() {
      let room = left / (boundaries.count - index)
      let explanation = explain(boundary, style, room: room)
      lines += explanation
      left -= explanation.count
    }
    return lines
  }

  private func headline(_ style: (Emphasis, String) -> String) -> String {
    switch summary {
    case .empty: return style(.doubtful, "has no operations, so there is nothing to check")
    case .holds: return style(.good, conclusion)
    case .violated: return style(isSelective || !conclusion.hasPrefix("satisfies") ? .bad : .name, conclusion)
    case .inconclusive: return style(.doubtful, conclusion)
    }
  }

  /// The conclusion in one line.
  var conclusion: String {
    if summary == .empty { return "has no operations" }
    let broken = boundaries.flatMap(\.models).map(title)
    if isSelective, !broken.isEmpty { return "violates \(enumerated(broken))" }
    let strongest = (isSelective ? findings.holding : findings.strongest(in: lattice)).map { title($0.model) }
    if !strongest.isEmpty { return "satisfies \(enumerated(strongest))" }
    if broken.isEmpty { return "no answer" }
    return findings.undecided.isEmpty ? "satisfies none of the models" : "violates \(enumerated(broken))"
  }

  private var counts: String {
    let unit = history.hasTransactions ? "transaction" : "operation"
    var parts = [history.type.rawValue, counted(history.count, unit), counted(history.processes.count, "process")]
    if history.keys.count > 1 { parts.append(counted(history.keys.count, "key")) }
    let hundredths = Int((seconds * 100).rounded())
    let digits = hundredths % 100 < 10 ? "0\(hundredths % 100)" : "\(hundredths % 100)"
    parts.append(
      hundredths < 6000 ? "\(hundredths / 100).\(digits) s" : "\(hundredths / 6000) min \(hundredths / 100 % 60) s")
    return parts.joined(separator: ", ")
  }

  /// Which models hold, which do not, and which are open.
  private func overview(_ style: (Emphasis, String) -> String) -> [String] {
    var groups: [(String, Emphasis, [String])] = [
      ("holds", .good, []), ("violated", .bad, []), ("no answer", .doubtful, []),
    ]
    var reasons: [String] = []
    for finding in findings {
      switch finding.verdict {
      case .holds: groups[0].2.append(finding.model.name)
      case .violated: groups[1].2.append(finding.model.name)
      case .unknown(let reason):
        groups[2].2.append(finding.model.name)
        if !reasons.contains(reason) { reasons.append(reason) }
      }
    }
    var lines = [""]
    for (name, emphasis, models) in groups where !models.isEmpty {
      let head = name + String(repeating: " ", count: 11 - name.count)
      for (index, row) in wrapped(models, separator: ",").enumerated() {
        lines.append("  " + (index == 0 ? style(emphasis, head) : String(repeating: " ", count: 11)) + row)
      }
    }
    for reason in reasons.prefix(3) { lines.append("             " + style(.faint, reason)) }
    return lines
  }

  /// Wraps words at about 105 characters, with a separator between them.
  ///
  /// - Parameter first: How much of the first line is taken.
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
    // Colours have no width.
    let head = "Violates \(enumerated(boundary.models.map(title)))\(anomaly): "
    for (index, row) in wrapped(
      boundary.summary.split(separator: " ").map(String.init), separator: "", first: head.count
    )
    .enumerated() {
      lines.append(index == 0 ? "  \(names)\(anomaly): \(row)" : "    " + row)
    }
    // What edges lead to is more important than the rest, which they refer to.
    let inCycle = Set(violation.edges.flatMap { [$0.from, $0.to] })
    let operations = violation.core.filter(inCycle.contains) + violation.core.filter { !inCycle.contains($0) }
    let keys = history.sharedKeys(violation.core)
    var rows = operations.map { operation in
      (operation, "\(label(operation)) \(history.process(operation)): \(history.line(operation, keys: keys))")
    }
    var edges = violation.edges.map { "\(label($0.from)) → \(label($0.to)): \($0.reason)" }
    if let orders = orders(of: violation) { edges.append(orders) }
    // Where there is no room for all, both lists lose their ends.
    let most = max(room - lines.count, 2)
    let shownRows =
      rows.count + edges.count <= most ? rows.count : max(1, min(rows.count, most - min(edges.count, most / 2) - 1))
    let omitted = rows.count - shownRows
    rows = rows.prefix(shownRows).sorted { history.span($0.0).begin < history.span($1.0).begin }
    let leftForEdges = max(0, most - rows.count - (omitted > 0 ? 1 : 0))
    if edges.count > leftForEdges { edges = Array(edges.prefix(leftForEdges)) }
    let width = min(rows.map { $0.1.count }.max() ?? 0, 100)
    for (operation, text) in rows {
      let padding = String(repeating: " ", count: max(0, width - text.count))
      lines.append("    \(text)\(padding)  " + style(.faint, "line \(history.span(operation).line)"))
    }
    if omitted > 0 { lines.append("    … and \(omitted) more; --json has all") }
    lines += edges.map { "    " + $0 }
    return lines
  }
}
