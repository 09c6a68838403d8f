/// Decides consistency models for one history, and caches the results that several models need.
final class HistoryChecker {
  private let history: RecordedHistory
  private let lattice: Lattice
  private let rivals: [(checker: HistoryChecker, rival: RecordedHistory.Rival)]
  private lazy var lackOfEvidence: String? = history.lackOfEvidence
  private var knownRelations: HistoryRelations?
  private var levelVerdicts: [IsolationLevel: Verdict] = [:]
  private(set) var knownAnomalies: AnomalyList?

  /// The question to ask the user for each model whose verdict depends on an ambiguity in the file.
  private(set) var openQuestions: [ConsistencyModel: (question: String, isEssential: Bool)] = [:]

  /// For each model, the unchecked parts of the file that make its verdict inconclusive. Parts that affect all models
  /// are not listed here.
  private(set) var decisiveGaps: [ConsistencyModel: [HistoryGap]] = [:]

  private lazy var reliableParts: [(checker: HistoryChecker, isWhole: Bool)] =
    history.reliableParts.filter { $0.history.count > 0 }.map { (HistoryChecker($0.history), $0.isWhole) }
  private lazy var otherOrders: [(checker: HistoryChecker, question: HistoryGap)] = history.unusedTimes.compactMap {
    times in times.sorting(history).map { (HistoryChecker($0), times.question) }
  }
  private lazy var otherVersionReadings: [(checker: HistoryChecker, question: HistoryGap)] =
    history.otherVersionReadings.map { (HistoryChecker($0.history), $0.question) }

  fileprivate static let nothingRead: String = "nothing was read, so the history has no results to check"
  private static let noBeginnings = "the file has only completions, and does not say when operations began"
  private static let noFinalRead =
    "no read is marked as final, so convergence of the replicas cannot be checked; mark the last reads with "
    + "\"final\": true or :final? true, or pass --field final=NAME"

  init(_ history: RecordedHistory) {
    self.history = history
    lattice = .models(of: history)
    rivals = history.rivals.map { rival in
      // Do not recheck alternative interpretations in timestamp order. That is done only for the main interpretation.
      var other = rival.history
      other.unusedTimes = []
      return (HistoryChecker(other), rival)
    }
  }

  /// Checks a model under every plausible interpretation of the file. The verdict is inconclusive if they disagree.
  func verdict(for model: ConsistencyModel, isStopped: () -> Bool) -> Verdict {
    let verdict = confirmedVerdict(for: model, isStopped)
    if case .unknown = verdict { return verdict }

    var gaps: [HistoryGap] = []
    for (checker, question) in verdict.isHolding ? [] : otherVersionReadings {
      let other = checker.confirmedVerdict(for: model, isStopped)
      if other.isOpen { return other }
      guard other.isHolding else { continue }
      gaps.append(question)
      break
    }
    for (checker, question) in lattice[model]?.needsRealTime != false ? otherOrders : [] {
      let other = checker.confirmedVerdict(for: model, isStopped)
      if other.isOpen, isStopped() { return other }
      if other.isOpen || other.isHolding != verdict.isHolding { gaps.append(question) }
    }

    for (checker, rival) in rivals {
      if rival.role != .alternative, rival.role != .otherReading, !verdict.isHolding { continue }
      if rival.refutes == (verdict.isHolding ? .violation : .holding) { continue }
      // Conditional writes leave a history with fewer models.
      if rival.refutes != nil, lattice[model] != nil, checker.lattice[model] == nil { continue }
      let isTotal = ["linearizable", "strict-serializable"].contains(model.name)
      if isTotal, rival.role == .fewerOrders || rival.role == .moreOrders { continue }
      let other = checker.verdict(for: model, isStopped: isStopped)
      if case .unknown = other, isStopped() { return other }
      if rival.role == .otherReading {
        if other.isOpen || other.isHolding != verdict.isHolding {
          gaps.append(HistoryGap(rival.question, readings: rival.readings))
        }
        continue
      }
      if rival.role != .alternative {
        if other.isHolding { continue }
        if !rival.options.isEmpty {
          gaps.append(HistoryGap(rival.question, acceptedBy: rival.options))
          continue
        }
        let counts = rival.role == .fewerOrders || rival.role == .finerTimes && lattice[model]?.needsRealTime == false
        return counts ? other : .unknown(rival.question)
      }
      guard other.isHolding != verdict.isHolding || (other.violation == nil) != (verdict.violation == nil) else {
        continue
      }
      openQuestions[model] = (rival.question, rival.isEssential)
      return .unknown(rival.question)
    }

    guard let gap = gaps.first else { return verdict }
    decisiveGaps[model] = gaps
    return .unknown(gap.reason)
  }

  /// Checks a model under one interpretation of the file. A violation is reported only if damaged or missing lines
  /// cannot explain it.
  private func confirmedVerdict(for model: ConsistencyModel, _ isStopped: () -> Bool) -> Verdict {
    let verdict = ownVerdict(for: model, isStopped)
    guard verdict.violation != nil, history.damage.needsConfirmation else { return verdict }

    for (checker, isWhole) in reliableParts {
      let confirmed = checker.ownVerdict(for: model, isStopped)
      if confirmed.violation != nil || confirmed.isOpen && isStopped() { return confirmed }
      if confirmed.isHolding, isWhole, checker.lackOfEvidence == nil { return .holds }
    }
    decisiveGaps[model] = [history.damage.question]
    return .unknown(history.damage.question.reason)
  }

  /// The anomalies that cannot be explained by damaged or missing lines in the file.
  func confirmedAnomalies(_ isStopped: () -> Bool) -> AnomalyList {
    guard history.damage.needsConfirmation else { return anomalies(isStopped) }
    return reliableParts.last?.checker.anomalies(isStopped) ?? AnomalyList()
  }

  struct Vacuity {
    let reason: String
    /// Whether more time could remove the reason.
    var isStopped: Bool = false
  }

  /// The reason why a verdict of "holds" would be meaningless: no reply could have been wrong, or a reply was not
  /// checked. It is nil if the verdict is meaningful.
  func vacuity(of model: ConsistencyModel, isStopped: () -> Bool) -> Vacuity? {
    history.gaps.first.map { Vacuity(reason: $0.reason) } ?? vacuityDespiteGaps(of: model, isStopped: isStopped)
  }

  /// Explains why a verdict of "holds" would be vacuous even if the user accepted all unchecked parts of the file. Nil
  /// if it would not be.
  func vacuityDespiteGaps(of model: ConsistencyModel, isStopped: () -> Bool) -> Vacuity? {
    if let lackOfEvidence { return Vacuity(reason: lackOfEvidence) }
    guard Lattice.workloads[model] != nil else {
      guard history.hasUncheckedDrain else { return nil }
      return Vacuity(
        reason: "a value is enqueued twice, so the order within a drain was not checked; "
          + "record individual dequeues instead")
    }
    let list = anomalies(isStopped)
    guard list.isVacuous || list.isStopped, let gap = list.gap else { return nil }
    return Vacuity(reason: gap, isStopped: list.isStopped)
  }

  private func ownVerdict(for model: ConsistencyModel, _ isStopped: () -> Bool) -> Verdict {
    if let derived = DerivedModel.all.first(where: { $0.name == model.name }) {
      let verdict = derived.verdict(anomalies(isStopped), hasLists: history.type == .listAppend) {
        ownVerdict(for: ConsistencyModel($0), isStopped)
      }
      return verdict.isHolding && derived.entry.needsRealTime && !history.hasBeginnings
        ? .unknown(Self.noBeginnings) : verdict
    }

    let isSearchFirst = history.type == .listAppend || history.type == .rwRegister
    func refutation() -> Verdict? {
      let found = anomalies(isStopped).all.filter { $0.violates(model, in: lattice) }
      // The most serious anomaly is the one that the most models forbid.
      let ranks = found.map { anomaly in lattice.entries.count { anomaly.violates($0.model, in: lattice) } }
      return ranks.max().flatMap(ranks.firstIndex).map { .violated(found[$0].example) }
    }

    var verdict = (isSearchFirst ? nil : refutation()) ?? search(for: model, isStopped)
    // If the search gave no verdict or a very long counterexample, use a shorter one from the list of anomalies.
    if isSearchFirst, case let size = verdict.violation?.core.count, verdict.isOpen || size ?? 0 > 40,
      let short = refutation(), short.violation!.core.count < size ?? .max
    {
      verdict = short
    }

    // The file has no start times. If operations started earlier than assumed, the history might be valid, so the
    // violation is not certain.
    if verdict.violation != nil, lattice[model]?.needsRealTime == true, !history.hasBeginnings {
      let weaker = lattice.only { !$0.needsRealTime && lattice.implies(model, $0.model) }.entries.first
      return weaker.flatMap { ownVerdict(for: $0.model, isStopped).violation }.map(Verdict.violated)
        ?? .unknown(Self.noBeginnings)
    }
    return verdict
  }

  private func search(for model: ConsistencyModel, _ isStopped: () -> Bool) -> Verdict {
    if history.type == .bank, model.name == "strict-serializable" {
      return history.strictSerializability(isStopped: isStopped)
    }
    if history.type == .bank || Lattice.workloads[model] != nil {
      return anomalies(isStopped).gap.map(Verdict.unknown) ?? .holds
    }
    if history.type == .counter || history.type == .set, model.name == "eventual" {
      if history.finalReads > 0, case let list = anomalies(isStopped) {
        return (list.undecided[model.name] ?? list.gap ?? history.missingFinalRead).map(Verdict.unknown) ?? .holds
      }
      if (0..<history.count).contains(where: { history.span($0).isFinal }) {
        return .unknown("no final read succeeded")
      }
      if let lackOfEvidence { return .unknown(lackOfEvidence) }
      openQuestions[model] = (Self.noFinalRead, false)
      return .unknown(Self.noFinalRead)
    }

    if history.hasTransactions { return isolation(model, isStopped) }
    let verdict = ObjectChecks().verdict(of: history, for: model, isStopped: isStopped)
    if history.hasUnorderedDrains, verdict.violation != nil {
      return .unknown("a drain returned a set, so the order of its dequeues is unknown; record a list instead")
    }

    guard model.name == "eventual", lackOfEvidence == nil, verdict.isHolding,
      history.finalReads == 0 || history.missingFinalRead != nil,
      !search(for: ConsistencyModel("regular"), isStopped).isHolding
    else { return verdict }
    if history.finalReads > 0, let reason = history.missingFinalRead { return .unknown(reason) }
    openQuestions[model] = (Self.noFinalRead, false)
    return .unknown(Self.noFinalRead)
  }

  private func isolation(_ model: ConsistencyModel, _ isStopped: () -> Bool) -> Verdict {
    guard let level = IsolationLevel(named: model.name) else {
      return .unknown("\(model.name) does not apply to transactions")
    }
    if let known = levelVerdicts[level] { return known }
    guard let relations = relations(isStopped) else { return .unknown(Verdict.noTime) }
    let verdict = TransactionChecks().verdict(relations, level, isStopped)
    guard case .unknown = verdict else {
      levelVerdicts[level] = verdict
      return verdict
    }
    // Repeated values defeat the dependency graph, but a direct search can still decide strict serializability.
    guard model.name == "strict-serializable", history.type == .rwRegister, history.hasRealTime, !isStopped() else {
      return verdict
    }
    return history.strictSerializability(isStopped: isStopped)
  }

  private func relations(_ isStopped: () -> Bool) -> HistoryRelations? {
    if knownRelations == nil { knownRelations = HistoryRelations(history, isStopped: isStopped) }
    return knownRelations
  }

  /// The anomalies that can be found without searching for an order.
  func anomalies(_ isStopped: () -> Bool) -> AnomalyList {
    if let knownAnomalies { return knownAnomalies }
    var list = AnomalyList()
    if let objects = ObjectHistory(history) {
      switch (history.workload, history.type) {
      case (.uniqueIDs, _): list = SimpleAnomalies(objects: objects).duplicatedIDs()
      case (.object, _) where history.service == .echo: list = SimpleAnomalies(objects: objects).wrongEchoes()
      case (.kafka, _): list = KafkaAnomalies(history, isStopped: isStopped).list
      case (nil, .set): list = SetAnomalies(objects, isStopped: isStopped).list
      case (nil, .queue): list = QueueAnomalies(objects, isStopped: isStopped).list
      case (nil, .counter): list = SimpleAnomalies(objects: objects).counterAnomalies(isStopped: isStopped)
      default: break
      }
      list.addDivergence(of: history)
    } else if history.type == .bank {
      list = history.bankAnomalies(isStopped: isStopped)
    } else if let relations = relations(isStopped) {
      list = TransactionAnomalies(relations, isStopped: isStopped).list
    } else {
      list.stop()
    }
    if history.damage.loss != nil { list.removeUnconfirmedLosses(in: history) }

    // Do not cache a list that was cut short, since a later model has its own time limit.
    if list.gap == nil || !isStopped() { knownAnomalies = list }
    return list
  }
}

extension RecordedHistory {
  var finalReads: Int {
    guard type != .queue, case .operations(let operations) = content else {
      return (0..<count).count { span($0).isFinal && span($0).outcome == .ok }
    }
    return operations.count { $0.call == .read && $0.span.isFinal && $0.span.outcome == .ok }
  }

  /// Explains why checking this history would be vacuous. Nil if the history has at least one result that can be
  /// checked.
  fileprivate var lackOfEvidence: String? {
    guard (0..<count).contains(where: { span($0).outcome == .ok }) else { return "no operation succeeded" }
    let hasResult =
      switch content {
      case .operations where service == .etcd: calls.contains { $0.result != nil && $0.function != "defragment" }
      case .operations(let operations) where workload == .uniqueIDs || type == .mutex:
        operations.count { $0.span.outcome == .ok } > 1
          || operations.contains { $0.span.outcome == .ok && ($0.call == .release || $0.answer == 0) }
      case .operations(let operations):
        workload != nil
          || operations.contains {
            $0.span.outcome == .ok
              && ($0.answer != Names.none || type == .versioned && ($0.condition != nil || $0.version >= 0)
                || ![.write, .append, .add, .remove, .put, .increment].contains(Effect($0).kind))
          }
      case .registerTransactions(let transactions), .listTransactions(let transactions):
        transactions.contains { $0.span.outcome == .ok && accesses(of: $0).contains { $0.kind == .read } }
      }
    guard hasResult else { return HistoryChecker.nothingRead }
    return lacksValues
      ? "no operation has a value, so the history has tested nothing; "
        + "if the field has a different name, pass --field value=NAME" : nil
  }
}
