import DistCheckLogs
import DistCheckSystem

extension HistoryReport {
  /// How long to wait for the remaining checks before printing a violation that has already been found.
  private static let patience = Duration.milliseconds(300)

  /// Checks a history, and creates a report of the results.
  ///
  /// - Parameters:
  ///   - file: The name of the history in the report.
  ///   - models: The models to check. If it is empty, all models are checked.
  ///   - limit: The time limit.
  ///   - isStopped: Polled periodically to find out whether to give up.
  package init(
    checking history: RecordedHistory, file: String, models: [ConsistencyModel] = [], limit: Duration? = nil,
    isStopped: () -> Bool = { false }
  ) {
    self.init(checking: history, file: file, models: models, limit: limit, memory: nil, isStopped: isStopped) { _ in }
  }

  /// Checks a history within a memory limit, and can announce the first violation early.
  ///
  /// - Parameters:
  ///   - memory: The number of bytes that a search may use.
  ///   - announce: Called with a report of the first violation, if the other models take a long time.
  package init(
    checking history: RecordedHistory, file: String, models: [ConsistencyModel], limit: Duration?, memory: Int?,
    isStopped: () -> Bool, announce: (HistoryReport) -> Void
  ) {
    let start = ContinuousClock.now
    let lattice = models.isEmpty ? Lattice.models(of: history) : .models(of: history, named: models)
    self.init(file: file, history: history, lattice: lattice, findings: [], isSelective: !models.isEmpty, seconds: 0)
    if let line = history.reading.stoppedAtLine {
      let verdict = Verdict.unknown("reading was stopped at line \(line)")
      findings = lattice.entries.map { HistoryCheck.Finding(model: $0.model, verdict: verdict, isStopped: true) }
      return
    }

    let checker = HistoryChecker(history)
    var first: (finding: HistoryCheck.Finding, time: ContinuousClock.Instant)?
    var check = HistoryCheck(lattice, hasRealTime: history.hasRealTime) { model, isStopped in
      let verdict = checker.verdict(for: model, isStopped: isStopped)
      if first == nil, verdict.violation != nil { first = (HistoryCheck.Finding(model: model, verdict: verdict), .now) }
      return verdict
    }
    check.memory = memory

    var early: HistoryReport? = history.rivals.allSatisfy { $0.role != .alternative } ? self : nil
    func stops() -> Bool {
      if let first, early != nil, ContinuousClock.now - first.time >= Self.patience, var report = early.take() {
        report.findings = [first.finding]
        report.isSelective = true
        report.isEarly = true
        report.seconds = (first.time - start) / .seconds(1)
        announce(report)
      }
      return isStopped()
    }

    // Reserve a tenth of the time for the list of anomalies.
    findings = check.findings(limit: limit.map { $0 * 0.9 }, isStopped: stops)
    if isSelective, !self.isStopped {
      early = nil
      settleByRelatives(checker, limit: limit.map { $0 * 0.9 - (.now - start) }, memory: memory, isStopped: isStopped)
    }

    var memoryGuard = MemoryGuard(limit: memory)
    func isLate() -> Bool {
      let now = ContinuousClock.now
      return stops() || limit.map { now - start >= $0 } ?? false || memoryGuard.isExceeded(at: now)
    }
    for index in findings.indices where findings[index].verdict.isHolding {
      guard let vacuity = checker.vacuity(of: findings[index].model, isStopped: isLate) else { continue }
      findings[index] = HistoryCheck.Finding(
        model: findings[index].model, verdict: .unknown(vacuity.reason), isStopped: vacuity.isStopped)
    }

    if history.count > 0 {
      if summary != .holds || checker.knownAnomalies != nil {
        take(checker.confirmedAnomalies(isLate), sparing: Array(checker.decisiveGaps.keys))
      }
      notes += Self.notes(on: history, findings, isSelective: isSelective, isStopped: isLate)

      // The verdicts are known, so do not spend much longer on this note than on them.
      let deadline = ContinuousClock.now + .seconds(1) + (ContinuousClock.now - start) * 2
      let note = InitialValueSearch(history: history).note(on: boundaries.flatMap(\.models), in: lattice) {
        isLate() || ContinuousClock.now >= deadline
      }
      if let note { notes.append(note) }
    }

    for gap in history.gaps + findings.undecided.flatMap({ checker.decisiveGaps[$0.model] ?? [] })
    where !gaps.contains(gap) {
      gaps.append(gap)
    }

    noteObstacles(checker, isStopped: isLate)
    let violations = findings.filter { $0.follows == nil }.compactMap(\.verdict.violation)
    if let assumption = violations.lazy.compactMap(history.assumption).first { notes.append(assumption) }

    let questions = findings.undecided.compactMap { checker.openQuestions[$0.model] }
    refusal =
      questions.first { $0.isEssential || isSelective && summary != .violated && history.damage.loss == nil }?.question
    seconds = (ContinuousClock.now - start) / .seconds(1)
  }

  /// Records why the verdicts would remain inconclusive even if the user accepted the unchecked parts of the file, if
  /// that is the case.
  private mutating func noteObstacles(_ checker: HistoryChecker, isStopped: () -> Bool) {
    guard !gaps.isEmpty, summary == .inconclusive else { return }
    var obstacles: [String] = []
    var hidden: String?
    for finding in findings {
      guard case .unknown(let reason) = finding.verdict else { continue }
      if !gaps.contains(where: { $0.reason == reason }) {
        obstacles.append(reason)
      } else if let vacuity = checker.vacuityDespiteGaps(of: finding.model, isStopped: isStopped) {
        obstacles.append(vacuity.reason)
        hidden = vacuity.reason
      }
    }

    isOpenDespiteGaps = isSelective ? !obstacles.isEmpty : obstacles.count == findings.count
    if isOpenDespiteGaps, let hidden {
      notes.append("Even if you accept the unchecked parts, there is no verdict: \(hidden).")
    }
  }

  /// Infers the verdicts of undecided models from stronger and weaker models, as a run without `--model` would.
  private mutating func settleByRelatives(
    _ checker: HistoryChecker, limit: Duration?, memory: Int?, isStopped: () -> Bool
  ) {
    let whole = Lattice.models(of: history)
    let open = findings.undecided.map(\.model).filter { checker.vacuity(of: $0, isStopped: isStopped) == nil }
    let related = whole.only { other in
      open.contains { whole.implies($0, other.model) || whole.implies(other.model, $0) }
    }
    var check = HistoryCheck(related, hasRealTime: history.hasRealTime) { [findings] model, isStopped in
      findings.first { $0.model == model }?.verdict ?? checker.verdict(for: model, isStopped: isStopped)
    }
    check.memory = memory
    for found in check.findings(limit: limit, isStopped: isStopped)
    where open.contains(found.model) && !found.verdict.isOpen {
      findings[findings.firstIndex { $0.model == found.model }!] = found
    }
  }

  /// Adds the relevant anomalies to the report, and marks any undecided model that forbids one of them as violated.
  ///
  /// - Parameter doubted: The models that are inconclusive because part of the file was not checked. The anomalies that
  ///   they forbid are equally uncertain, and are left out.
  private mutating func take(_ list: AnomalyList, sparing doubted: [ConsistencyModel]) {
    let whole = Lattice.models(of: history)
    anomalies = list.all.filter { anomaly in
      if doubted.contains(where: { anomaly.violates($0, in: whole) }) { return false }
      let isTimed = anomaly.forbiddenBy.allSatisfy { whole[$0]?.needsRealTime == true }
      let isAsked = findings.contains { anomaly.violates($0.model, in: whole) || whole[$0.model] == nil }
      return (history.hasBeginnings || !isTimed) && (isAsked || !history.hasTransactions)
    }
    for index in findings.indices where !history.rivals.contains(where: \.isEssential) {
      guard case .unknown = findings[index].verdict,
        let anomaly = anomalies.first(where: { $0.violates(findings[index].model, in: whole) })
      else { continue }
      findings[index] = HistoryCheck.Finding(model: findings[index].model, verdict: .violated(anomaly.example))
    }
    if history.hasBeginnings { notes += list.notes }
    if let gap = list.gap, !anomalies.isEmpty { notes.append("There may be more anomalies: \(gap).") }
  }
}
