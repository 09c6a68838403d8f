/// The result of checking one file: which consistency models hold, which do not, and why.
package struct HistoryReport: Sendable {
  /// The file, as the user named it.
  package var file: String
  package var history: RecordedHistory
  package var lattice: Lattice
  /// One finding for each model, the strongest first. If the user named models, only those are included.
  package var findings: [HistoryCheck.Finding]
  /// Whether the user selected specific consistency models to check.
  package var isSelective: Bool
  package var seconds: Double
  /// Further remarks, one sentence each.
  package var notes: [String] = []
  /// Each kind of anomaly that was found. If the user named isolation levels, only the anomalies that those levels
  /// forbid are included.
  package var anomalies: [Anomaly] = []
  /// Set if a verdict depends on an ambiguity in the file. It describes the ambiguity and the option that resolves it.
  package var refusal: String?
  /// The parts of the file that were not checked, and the ambiguities that affect a verdict.
  package var gaps: [HistoryGap] = []
  /// Whether the user could get a verdict by passing options that accept all unchecked parts of the file.
  package var canAcceptGaps: Bool { !isOpenDespiteGaps && gaps.allSatisfy { !$0.options.isEmpty } }
  var isOpenDespiteGaps: Bool = false
  /// Whether the report has only the first violation, while other models are still being checked.
  var isEarly = false

  package init(
    file: String, history: RecordedHistory, lattice: Lattice, findings: [HistoryCheck.Finding],
    isSelective: Bool = false, seconds: Double
  ) {
    self.file = file
    self.history = history
    self.lattice = lattice
    self.findings = findings
    self.isSelective = isSelective
    self.seconds = seconds
  }

  package enum Summary: String, Sendable {
    /// Every consistency model that was checked holds.
    case holds
    case violated
    /// No model is known to be violated, but some checks were inconclusive.
    case inconclusive
    /// There was nothing to check.
    case empty
  }

  package var summary: Summary {
    if history.reading.stoppedAtLine != nil { return .inconclusive }
    if history.count == 0 { return .empty }
    if findings.contains(where: { $0.verdict.violation != nil }) { return .violated }
    return findings.undecided.isEmpty ? .holds : .inconclusive
  }

  /// Whether every model is violated that the history can be checked for. A model does not count if the file lacks what
  /// it needs, such as final reads.
  package var violatesEveryModel: Bool {
    guard summary == .violated, findings.holding.isEmpty, !isStopped else { return false }
    return findings.undecided.allSatisfy { finding in
      guard case .unknown(let reason) = finding.verdict else { return true }
      return !gaps.contains { $0.reason == reason }
    }
  }

  /// Whether any check was stopped before it reached a verdict.
  package var isStopped: Bool { findings.contains(where: \.isStopped) }

  /// A violation, together with the weakest consistency models that it violates.
  struct Boundary {
    var models: [ConsistencyModel]
    var violation: Violation
  }

  var boundaries: [Boundary] {
    var boundaries: [Boundary] = []
    let shown = isSelective ? findings : findings.weakestViolated(in: lattice)
    for finding in shown {
      guard case .violated(let violation) = finding.verdict else { continue }
      if let same = boundaries.firstIndex(where: { $0.violation.isSame(as: violation) }) {
        boundaries[same].models.append(finding.model)
      } else {
        boundaries.append(Boundary(models: [finding.model], violation: violation))
      }
    }
    return boundaries
  }

  /// A one-line description of a violation's longest partial linearizations, or nil if it has none.
  func orders(of violation: Violation) -> String? {
    let orders = violation.orders.filter { !$0.isEmpty }
    guard !orders.isEmpty else { return nil }
    let shown = orders.prefix(3).map { order in
      let rest = violation.core.filter { !order.contains($0) }.map(label)
      return "\(order.map(label).joined(separator: " ")) without \(enumerated(rest))"
    }
    let more = orders.count > shown.count ? "; and \(orders.count - shown.count) more" : ""
    return "Possible orders: \(shown.joined(separator: "; "))\(more)"
  }

  package func title(_ model: ConsistencyModel) -> String { lattice[model]?.title ?? model.name }

  func label(_ index: Int) -> String { history.label(index) }
}

extension Violation {
  func isSame(as other: Violation) -> Bool { core == other.core && summary == other.summary }

  /// The summary without the edges' reasons, for reports that list the edges separately.
  var summaryBesideEdges: String { headline ?? summary }
}
