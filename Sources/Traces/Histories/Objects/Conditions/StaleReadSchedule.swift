/// Proves sequential consistency for a store whose updates are linearizable, but some of whose reads are stale.
///
/// The updates of each key keep the order of a linearization from which the offending reads were left out. The
/// processes are then replayed against the store's rules, and an update waits for the reads of the value that it
/// replaces. A replay that finishes is a valid order. One that gets stuck proves nothing.
struct StaleReadSchedule {
  /// The time between two updates of a key.
  private struct Slot {
    /// The number of read-only operations that have to run before the slot ends.
    var readsLeft: Int32 = 0
    /// The processes that wait for the slot to begin.
    var waiting: [Int32] = []
    /// The process that waits to end the slot, or -1.
    var updater: Int32 = -1
  }

  private struct Step {
    let request: KeyRequest
    let key: Int32
    /// For an update, the slot that it ends. For any other operation, the last slot in which it can run.
    let slot: Int32
  }

  /// The number of conflicts on one key that are removed one by one, before all its reads are left out.
  private static let maxConflicts: Int = 2

  private let objects: ObjectHistory
  private var rules: KeyRules
  private var steps: [Step?]
  private var slots: [Slot] = []
  private var keys: [(state: KeyState, slot: Int32)] = []

  /// Returns nil if the updates of some key are not linearizable, or if the search is stopped.
  init?(_ objects: ObjectHistory, isStopped: () -> Bool) {
    self.objects = objects
    rules = KeyRules(objects.history)
    steps = Array(repeating: nil, count: objects.operations.count)
    let deadlines = Self.deadlines(of: objects.operations)
    for part in objects.parts() {
      var check = ConditionalCheck(KeyHistory(part, of: objects))
      for place in check.key.entries.indices where check.key.entries[place].interval.end == .max {
        check.key.entries[place].interval.end = deadlines[check.key.entries[place].index] ?? .max
      }
      guard let (order, stale) = linearize(check, isStopped), add(order, stale: stale) else { return nil }
    }
  }

  /// If a process goes on after an unknown outcome, that operation has to take effect before the next one begins.
  private static func deadlines(of operations: [RecordedHistory.Operation]) -> [Int32: Int64] {
    var deadlines: [Int32: Int64] = [:]
    var open: [Int32: Int32] = [:]
    for (index, operation) in operations.enumerated() where operation.span.outcome != .failed {
      if let last = open.removeValue(forKey: operation.span.process) {
        deadlines[last] = Int64(operation.span.begin) - 1
      }
      if operation.span.outcome == .unknown { open[operation.span.process] = Int32(index) }
    }
    return deadlines
  }

  private func linearize(_ whole: ConditionalCheck, _ isStopped: () -> Bool) -> (
    order: [KeyHistory.Entry], stale: [KeyHistory.Entry]
  )? {
    var check = whole
    var stale: [KeyHistory.Entry] = []
    for round in 0...Self.maxConflicts + 1 {
      switch check.answer(maxVisits: 50_000 + 100 * whole.key.entries.count, isStopped: isStopped) {
      case .stopped: return nil
      case .possible(let order): return (order.map { check.key.entries[Int($0)] }, stale)
      case .impossible(let conflict):
        let core = ConditionalExplainer(history: objects.history, key: check.key, conflict: conflict)
          .core(isStopped: isStopped).places.map { conflict.excerpt.entries[$0] }
        let reads = Set(core.filter(\.request.isReadOnly).map(\.index))
        guard !reads.isEmpty else { return nil }
        func isStale(_ entry: KeyHistory.Entry) -> Bool {
          round < Self.maxConflicts ? reads.contains(entry.index) : entry.request.isReadOnly
        }
        stale += check.key.entries.filter(isStale)
        check.key.entries.removeAll(where: isStale)
      }
    }
    return nil
  }

  /// Gives each operation of a key its slot, and returns false if a stale read fits none.
  private mutating func add(_ order: [KeyHistory.Entry], stale: [KeyHistory.Entry]) -> Bool {
    let first = slots.count
    var states = [KeyState(value: Names.none)]
    // For each slot, the latest start of an update before it.
    var begins: [Int64] = [.min]
    keys.append((states[0], Int32(first)))
    slots.append(Slot())
    for entry in order {
      add(entry, to: slots.count - 1)
      guard let state = rules.state(after: entry.request, in: states[states.count - 1]) else { return false }
      if entry.request.isReadOnly { continue }
      states.append(state)
      begins.append(max(begins[begins.count - 1], entry.interval.begin))
      slots.append(Slot())
    }

    for entry in stale {
      let now = begins.partitionIndex { $0 > entry.interval.end } - 1
      func fits(_ slot: Int) -> Bool { rules.state(after: entry.request, in: states[slot]) != nil }
      // A client has seen the version that it expects, so a wrong refusal can only be explained by a later state.
      let later = entry.request.isRefused ? (now..<states.count).first(where: fits) : nil
      guard let slot = later ?? (0...now).last(where: fits) else { return false }
      add(entry, to: first + slot)
    }
    return true
  }

  private mutating func add(_ entry: KeyHistory.Entry, to slot: Int) {
    steps[Int(entry.index)] = Step(request: entry.request, key: Int32(keys.count - 1), slot: Int32(slot))
    if entry.request.isReadOnly { slots[slot].readsLeft += 1 }
  }

  /// Replays the processes, and returns whether all of them finish. This takes linear time.
  mutating func finishes() -> Bool {
    var numbers: [Int32: Int] = [:]
    var programs: [[Int32]] = []
    for (index, operation) in objects.operations.enumerated().reversed() where steps[index] != nil {
      let process = numbers.number(of: operation.span.process)
      if process == programs.count { programs.append([]) }
      programs[process].append(Int32(index))
    }

    var ready = programs.indices.map { Int32($0) }
    while let process = ready.popLast() {
      while let index = programs[Int(process)].last, let step = steps[Int(index)], run(step, of: process, &ready) {
        programs[Int(process)].removeLast()
      }
    }
    return programs.allSatisfy(\.isEmpty)
  }

  /// Runs an operation if it can run now. Otherwise its process waits for the operation's slot.
  private mutating func run(_ step: Step, of process: Int32, _ ready: inout [Int32]) -> Bool {
    let key = Int(step.key)
    let slot = Int(step.slot)
    let isDue = keys[key].slot == step.slot
    let state = rules.state(after: step.request, in: keys[key].state)
    guard isDue || step.request.isReadOnly && state == keys[key].state else {
      slots[slot].waiting.append(process)
      return false
    }
    guard step.request.isReadOnly || slots[slot].readsLeft == 0 else {
      slots[slot].updater = process
      return false
    }
    guard let state else { return false }

    keys[key].state = state
    if step.request.isReadOnly {
      slots[slot].readsLeft -= 1
      if slots[slot].readsLeft == 0, slots[slot].updater >= 0 { ready.append(slots[slot].updater) }
    } else {
      keys[key].slot += 1
      ready += slots[slot + 1].waiting
    }
    return true
  }
}
