/// Checks recorded transactions against isolation levels.
package struct TransactionChecks {
  package init() {}

  package func verdict(
    of history: RecordedHistory, for model: ConsistencyModel, isStopped: () -> Bool = { false }
  ) -> Verdict {
    guard let level = IsolationLevel(named: model.name) else {
      return .unknown("\(model.name) does not apply to transactions")
    }
    guard let relations = HistoryRelations(history, isStopped: isStopped) else {
      return .unknown("the check was stopped")
    }
    return verdict(relations, level, isStopped)
  }

  package func verdicts(
    of history: RecordedHistory, isStopped: () -> Bool = { false }
  ) -> [(model: ConsistencyModel, verdict: Verdict)] {
    guard let relations = HistoryRelations(history, isStopped: isStopped) else { return [] }
    return IsolationLevel.named.map { (ConsistencyModel($0.name), verdict(relations, $0.level, isStopped)) }
  }

  func verdict(_ relations: HistoryRelations, _ level: IsolationLevel, _ isStopped: () -> Bool) -> Verdict {
    if level.order == .realTime, !relations.history.hasRealTime {
      return .unknown("the history does not say when transactions began and ended")
    }

    let explainer = ViolationExplainer(relations: relations, level: level)
    var ambiguity: String?
    for problem in relations.problems.compactMap({ $0 }) {
      switch level.rule {
      case .readUncommitted where !problem.kind.breaksReadUncommitted: continue
      case .itemCut where problem.kind != .ownWriteMissing: continue
      default: break
      }
      if problem.kind != .ambiguous { return .violated(explainer.violation(problem)) }
      ambiguity = explainer.ambiguity(problem)
    }

    switch level.rule {
    case .itemCut:
      guard let (transaction, first, second) = relations.unrepeatable else { return .holds }
      return .violated(explainer.unrepeatable(transaction, first, second))
    case .readUncommitted:
      let historyIndices = Array(0..<Int32(relations.appends.count))
      return relations.appends.order(preferring: historyIndices) != nil
        ? .holds : .violated(explainer.appendCycle(isStopped: isStopped))
    default: break
    }

    // Reads whose writer is ambiguous are ignored here. That can hide a violation, but cannot create one.
    for weaker in level.quickTests + [level] {
      switch LevelDecision(committed: relations.committed, level: weaker).answer(isStopped: isStopped) {
      case .holds: continue
      case .stopped: return .unknown("the search was stopped before it finished")
      case .broken(let core):
        // Explain the violation at the weaker isolation level, which is usually simpler, unless that takes more than 40
        // transactions.
        let explained = core.count > 40 ? level : weaker
        return .violated(
          ViolationExplainer(relations: relations, level: explained).violation(core, isStopped: isStopped))
      }
    }
    return ambiguity.map { .unknown($0) } ?? .holds
  }
}
