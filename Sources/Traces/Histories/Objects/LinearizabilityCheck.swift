/// Checks linearizability: each operation must appear to take effect at one instant between its invocation and its
/// response.
///
/// The model is from Herlihy and Wing 1990. If values are written only once, registers
/// (``ValueZones``) and queues (``QueueOrder``) take O(n log n). Stacks use ``StackOrder``, and sets use ``SetOrder``.
/// Keys with conditions or deletes use ``ConditionalCheck``. Everything else needs a ``LinearizationSearch``.
struct LinearizabilityCheck {
  let objects: ObjectHistory

  /// If `explains` is true, a violation is reduced to a small set of conflicting operations for the report.
  func verdict(explains: Bool = true, isStopped: () -> Bool) -> Verdict {
    var first: (part: ObjectPart, end: Int64)?
    var conditional: ConditionalExplainer?
    // Search the keys round-robin with a growing budget, so that one slow key cannot hide a violation on another key.
    var open = objects.parts()
    var effort = 1

    // The full search gives better explanations, so fall back on the fast check only if the search is taking long.
    var patience = 100 + objects.operations.count / 10
    var easy: Verdict?
    func givesUp() -> Bool {
      patience -= 1
      if patience == 0 { easy = CheapCheck.singleSession.verdict(objects) { false } }
      return easy != nil || isStopped()
    }

    while !open.isEmpty, first == nil, effort == 1 || !givesUp() {
      let isAlone = open.count == 1
      open = open.filter { part in
        // Once a violation is known, check only the operations before it, since the earliest violation is the one to
        // report.
        let part = first.map { part.beginning(until: $0.end - 1) } ?? part
        let maxVisits = isAlone ? .max : effort * (Self.firstBudget + 5 * part.effects.count)
        switch breaking(part, maxVisits: maxVisits, isStopped: givesUp) {
        case .holds: return false
        case .stopped: return true
        case .violated(let end):
          first = (part, end)
          conditional = nil
          return false
        case .conflict(let explainer):
          first = (part, explainer.conflict.end)
          conditional = explainer
          return false
        }
      }
      effort *= 16
    }

    if let easy { return easy }
    guard let first else {
      return open.isEmpty
        ? .holds : .unknown("there was not enough time to find a valid order of the operations or to rule one out")
    }
    guard explains else { return .violated(Violation(core: [], summary: "")) }
    if let conditional { return .violated(conditional.violation(isStopped: isStopped)) }
    let explainer = LinearizabilityExplainer(check: self)
    return .violated(explainer.violation(first.part, end: first.end, isFirst: open.isEmpty, isStopped: isStopped))
  }

  /// The initial number of search states to visit for one key before moving on to the next key.
  private static let firstBudget = 1000

  private enum Outcome {
    case holds, stopped
    /// The history is not linearizable. The payload is the time at which the violation first becomes visible.
    case violated(Int64)
    case conflict(ConditionalExplainer)
  }

  private func breaking(_ part: ObjectPart, maxVisits: Int, isStopped: () -> Bool) -> Outcome {
    if let conflict = quickConflict(part) {
      guard !conflict.isEmpty else { return .holds }
      func isImpossible(_ prefix: ObjectPart) -> Bool { quickConflict(prefix)?.isEmpty == false }
      // A history often has one violation, which shows when the last of its operations ends. Two tests confirm that.
      if let end = conflict.map({ part.intervals[$0].end }).filter({ $0 != .max }).max(),
        isImpossible(part.beginning(until: end)), !isImpossible(part.beginning(until: end - 1))
      {
        return .violated(end)
      }
      return .violated(firstEnd(of: part, isImpossible: isImpossible))
    }
    if let check = ConditionalCheck(part, of: objects) {
      switch check.answer(maxVisits: maxVisits, isStopped: isStopped) {
      case .possible: return .holds
      case .stopped: return .stopped
      case .impossible(let conflict):
        return .conflict(ConditionalExplainer(history: objects.history, key: check.key, conflict: conflict))
      }
    }
    switch search(part, maxVisits: maxVisits, isStopped: isStopped) {
    case .possible: return .holds
    case .stopped: return .stopped
    case .impossible(let blocked, _):
      let end = part.intervals[blocked].end
      guard objects.type == .kv || objects.hasWholeSets else { return .violated(end) }
      // The searches for strings and sets look ahead, so they can fail too early. Find the exact time of the violation.
      return .violated(firstEnd(of: part, from: end) { search($0, isStopped: isStopped).isImpossible == true })
    }
  }

  /// Finds the shortest prefix of the history that is not linearizable, by binary search, and returns the time at which
  /// it ends. If the tests are inconclusive, returns the last completion time.
  private func firstEnd(of part: ObjectPart, from least: Int64 = .min, isImpossible: (ObjectPart) -> Bool) -> Int64 {
    let ends = part.intervals.map(\.end).filter { $0 != .max && $0 >= least }.sorted()
    return ends[(0..<ends.count - 1).bisect { isImpossible(part.beginning(until: ends[$0])) }]
  }

  /// Checks linearizability with a fast algorithm for the data type. Returns the conflicting operations, an empty list
  /// if there are none, or nil if the general search is needed.
  func quickConflict(_ part: ObjectPart) -> [Int]? {
    switch objects.type {
    case .register where objects.history.object == nil && !objects.hasAnswers:
      ValueZones(part).map { $0.conflict() ?? [] }
    case .queue: QueueOrder(part).map { $0.conflict() ?? [] }
    case .stack:
      StackOrder(part).flatMap { order in
        var order = order
        return order.conflict()
      }
    default: nil
    }
  }

  func search(
    _ part: ObjectPart, maxVisits: Int = .max, keepsOrders: Bool = false, isStopped: () -> Bool
  ) -> LinearizationAnswer {
    let effects = part.effects
    func run(_ object: some SequentialSpecification) -> LinearizationAnswer {
      var search = LinearizationSearch(object, effects: effects, intervals: part.intervals)
      search.keepsOrders = keepsOrders
      return search.run(maxVisits: maxVisits, isStopped: isStopped)
    }
    if let object = objects.history.object { return run(UserObject(effects: effects, object)) }
    switch objects.type {
    case .kv: return run(TextObject(effects: effects, names: objects.history.names))
    case .set where objects.hasWholeSets:
      guard !keepsOrders, var order = SetOrder(part, lists: objects.history.lists) else {
        return run(SetObject(effects: effects, lists: objects.history.lists))
      }
      return order.run(maxVisits: maxVisits, isStopped: isStopped)
    case .set: return run(ElementObject(effects: effects))
    case .queue: return run(QueueObject(effects: effects))
    case .stack: return run(StackObject(effects: effects))
    case .mutex: return run(MutexObject(effects: effects))
    case .counter: return run(CounterObject(effects: effects, objects.history))
    default: return run(RegisterObject(effects: effects))
    }
  }
}
