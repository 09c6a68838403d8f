extension ObjectHistory {
  /// Whether the operations can be ordered, each at a moment within its time, so that all results are right.
  ///
  /// Herlihy and Wing 1990. Where values are written once, registers take O(n log n) (``ValueZones``) and so do queues
  /// (``QueueOrder``). Sets have ``SetOrder``. All else is searched (``LinearizationSearch``).
  ///
  /// - Parameter explains: Whether a violation needs its core.
  func linearizable(explains: Bool = true, isStopped: () -> Bool) -> Verdict {
    var first: (part: ObjectPart, end: Int64)?
    // One hard key must not hide a violation in another. So the keys take turns, with a budget that grows.
    var (open, effort) = (parts(), 1)
    while !open.isEmpty, first == nil, effort == 1 || !isStopped() {
      let isAlone = open.count == 1
      open = open.filter { part in
        // Only what breaks earlier than what is known is of interest.
        let part = first.map { part.beginning(until: $0.end - 1) } ?? part
        let most = isAlone ? .max : effort * (Self.firstBudget + 5 * part.effects.count)
        switch breaking(part, most: most, isStopped: isStopped) {
        case .holds: return false
        case .stopped: return true
        case .violated(let end):
          first = (part, end)
          return false
        }
      }
      effort *= 16
    }
    guard let first else {
      return open.isEmpty
        ? .holds : .unknown("there was not enough time to find an order of the operations, or that there is none")
    }
    guard explains else { return .violated(Violation(core: [], summary: "")) }
    return .violated(
      explanation(first.part.beginning(until: first.end), end: first.end, isFirst: open.isEmpty, isStopped: isStopped))
  }

  /// How many configurations of one key are visited before the other keys get their turn.
  private static let firstBudget = 1000

  enum Linearizability {
    case holds, stopped
    /// What was over before this moment can be ordered, and with the operation that ended then it cannot.
    case violated(Int64)
  }

  private func breaking(_ part: ObjectPart, most: Int, isStopped: () -> Bool) -> Linearizability {
    if let conflict = quickConflict(part) {
      return conflict.isEmpty ? .holds : .violated(firstEnd(of: part) { quickConflict($0)?.isEmpty == false })
    }
    switch search(part, most: most, isStopped: isStopped) {
    case .possible: return .holds
    case .stopped: return .stopped
    case .impossible(let blocked, _):
      let end = part.intervals[blocked].end
      guard type == .kv || hasWholeSets else { return .violated(end) }
      // These searches look ahead, and give up before the history breaks.
      return .violated(
        firstEnd(of: part, from: end) { part in
          if case .impossible = search(part, isStopped: isStopped) { true } else { false }
        })
    }
  }

  /// The first end of an operation from which on the operations cannot be ordered, or the last one if that is not found out.
  private func firstEnd(
    of part: ObjectPart, from least: Int64 = .min, isImpossible: (ObjectPart) -> Bool
  ) -> Int64 {
    let ends = part.intervals.map(\.end).filter { $0 != .max && $0 >= least }.sorted()
    var (low, high) = (0, ends.count - 1)
    while low < high {
      let middle = (low + high) / 2
      if isImpossible(part.beginning(until: ends[middle])) { high = middle } else { low = middle + 1 }
    }
    return ends[low]
  }

  /// Some operations that cannot be ordered, where that is decided without a search: none if all can.
  func quickConflict(_ part: ObjectPart) -> [Int]? {
    switch type {
    case .register where history.object == nil: ValueZones(part).map { $0.conflict() ?? [] }
    case .queue: QueueOrder(part).map { $0.conflict() ?? [] }
    default: nil
    }
  }

  enum Answer {
    case possible, stopped
    /// The operation with whose end it became so; with `keepsOrders` those that nothing can follow, as indices.
    case impossible(blocked: Int, orders: [[Int32]])
  }

  /// - Parameter most: How many configurations to visit.
  func search(
    _ part: ObjectPart, most: Int = .max, keepsOrders: Bool = false, isStopped: () -> Bool
  ) -> Answer {
    let effects = part.effects
    func run(_ object: some SequentialSpecification) -> Answer {
      var search = LinearizationSearch(object, effects: effects, intervals: part.intervals)
      search.keepsOrders = keepsOrders
      return switch search.run(most: most, isStopped: isStopped) {
      case .possible: .possible
      case .stopped: .stopped
      case .impossible(let blocked, let orders): .impossible(blocked: blocked, orders: orders)
      }
    }
    if let object = history.object { return run(UserObject(effects: effects, object)) }
    switch type {
    case .kv: return run(TextObject(effects: effects, names: history.names))
    case .set where hasWholeSets:
      guard !keepsOrders, var order = SetOrder(part, lists: history.lists) else {
        return run(SetObject(effects: effects, lists: history.lists))
      }
      return switch order.run(most: most, isStopped: isStopped) {
      case .possible: .possible
      case .stopped: .stopped
      case .impossible(let blocked): .impossible(blocked: blocked, orders: [])
      }
    case .set: return run(ElementObject(effects: effects))
    case .queue: return run(QueueObject(effects: effects))
    case .stack: return run(StackObject(effects: effects))
    case .mutex: return run(MutexObject(effects: effects))
    case .counter: return run(CounterObject(effects: effects, history))
    default: return run(RegisterObject(effects: effects))
    }
  }
}

extension ObjectPart {
  /// What had begun by a moment. Of what was not over then, queries are left out, and all else happened or did not.
  func beginning(until moment: Int64) -> ObjectPart {
    var result = ObjectPart()
    for index in historyIndices.indices where intervals[index].begin <= moment {
      var interval = intervals[index]
      if interval.end > moment {
        if effects[index].isReadOnly { continue }
        // To take something as the very last is the same as not to take it.
        (interval.end, interval.isRequired) = (.max, false)
      }
      result.append(historyIndices[index], effects[index], interval)
    }
    return result
  }
}
