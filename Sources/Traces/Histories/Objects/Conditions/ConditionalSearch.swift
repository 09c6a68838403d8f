/// Searches for a linearization of one key whose updates can have conditions.
///
/// Like ``LinearizationSearch``, this is a depth-first search that remembers its configurations. It differs in how it
/// treats updates with an unknown outcome: they are ``SpareUpdates``, which it tries only where the other operations
/// lead nowhere, even in another order. It also tries the updates in the order that their readers suggest. A correct history with unique
/// values then takes linear time.
struct ConditionalSearch {
  /// How the search accounts for the spare updates that it has used.
  enum Supply {
    /// Each can be used again. Only `impossible` is then a valid answer.
    case unlimited
    /// A configuration is visited again only if fewer have been used. `impossible` is valid unless `wasShort` is true.
    case greedy
    /// The number used from each group is part of the configuration.
    case exact
  }

  enum Answer { case possible, impossible, stalled, stopped }

  /// A configuration on the current path. `stack` has its pending operations, followed by its other choices.
  private struct Frame {
    var state: KeyState
    /// The first operation in `timed` that has not begun.
    var next: Int
    /// The earliest end of a pending operation.
    var limit: Int64
    var pending: Range<Int>
    var cursor: Int
    var hasOtherChoices: Bool = false
    var orderCount: Int
    /// The group of the spare update that led here, or -1.
    var spare: Int32
    /// The value of `sparesUntil` when the frame began to try its choices.
    var sparesUntil: Int64
  }

  private let entries: [KeyHistory.Entry]
  /// The places of the operations that have to take effect by some time, if at all.
  private let timed: [Int32]
  private let horizons: [Int]
  private let supply: Supply
  private var rules: KeyRules
  private var spares: SpareUpdates
  private var usedCount: Int32 = 0
  private var usage: FingerprintSet.Fingerprint = FingerprintSet.Fingerprint()
  private var seen: [FingerprintSet.Fingerprint: Int32] = [:]
  private var frames: [Frame] = []
  private var stack: [Int32] = []
  private var isComplete: Bool = false
  /// Spare updates are tried only up to this time. A spare update can also cover up a wrong order of the others, and
  /// would then be missing much later, so the time advances only when the search is stuck.
  private var sparesUntil: Int64 = .min
  private var depthAtProgress: Int = 0

  /// How many visits and how many steps back the search tries without spare updates before it counts as stuck.
  private static var frugalEffort: (visits: Int, depth: Int) { (100, 12) }

  /// The places of the operations that have been linearized, in their order.
  private(set) var order: [Int32] = []
  /// The latest time that the search has reached.
  private(set) var furthest: Int64 = .min
  private(set) var visits: Int = 0
  /// Whether the search has wanted a spare update from a group that was used up.
  private(set) var wasShort: Bool = false
  private var visitsAtProgress: Int = 0

  init(_ whole: KeyHistory, supply: Supply) {
    let key = whole.withoutUnnoticedValues
    self.supply = supply
    entries = key.entries
    rules = key.rules
    spares = SpareUpdates(key)
    timed = key.entries.indices.compactMap { key.entries[$0].interval.end == .max ? nil : Int32($0) }
    horizons = spares.groups.isEmpty || key.rules.kind == .opaque ? [] : Self.horizons(of: key.entries, timed: timed)
    if supply == .unlimited || spares.groups.isEmpty { sparesUntil = .max }
    enter(key.initial, next: 0, pending: 0..<0, without: -1, spare: -1)
  }

  /// For each value of `next`, the highest version that matters until an operation pins the version again.
  ///
  /// This relies on the end of the first such operation among those that have not begun: whatever is linearized before
  /// it must have begun by then. All higher versions look the same to those operations.
  private static func horizons(of entries: [KeyHistory.Entry], timed: [Int32]) -> [Int] {
    var highest: [Int] = []
    for entry in entries {
      let own = max(entry.request.version ?? .min, entry.request.expectedVersion ?? .min)
      highest.append(max(highest.last ?? -KeyState.far, own))
    }

    var horizons = [Int](repeating: highest[entries.count - 1], count: timed.count + 1)
    var last = entries.count - 1
    for next in timed.indices.reversed() {
      let entry = entries[Int(timed[next])]
      if entry.interval.isRequired, !entry.request.isRefused,
        entry.request.version != nil || entry.request.expectedVersion != nil
      {
        while entries[last].interval.begin > entry.interval.end { last -= 1 }
      }
      horizons[next] = highest[last]
    }
    return horizons
  }

  /// Continues the search.
  ///
  /// - Parameter patience: The number of visits without progress after which the answer is `stalled`.
  mutating func run(patience: Int = .max, maxVisits: Int, isStopped: () -> Bool) -> Answer {
    while !isComplete {
      guard let frame = frames.last else { return .impossible }
      if visits - visitsAtProgress >= patience { return .stalled }
      guard frame.sparesUntil == sparesUntil else {
        restartFrame()
        continue
      }
      guard frame.cursor < stack.count else {
        if !frame.hasOtherChoices {
          addOtherChoices()
        } else if isStuckWithoutSpares {
          sparesUntil = furthest
          seen = [:]
        } else {
          leave()
        }
        continue
      }

      let before = visits
      frames[frames.count - 1].cursor += 1
      order.removeLast(order.count - frame.orderCount)
      take(stack[frame.cursor], isPending: frame.cursor < frame.pending.upperBound, from: frame)
      if visits > before, !isComplete, visits >= maxVisits || visits & 255 == 0 && isStopped() { return .stopped }
    }
    return .possible
  }

  private var isStuckWithoutSpares: Bool {
    sparesUntil < furthest
      && (visits - visitsAtProgress >= Self.frugalEffort.visits
        || frames.count <= max(1, depthAtProgress - Self.frugalEffort.depth))
  }

  /// Tries the choices of the current frame again, since they may have failed for lack of spare updates.
  private mutating func restartFrame() {
    let last = frames.count - 1
    stack.removeLast(stack.count - frames[last].pending.upperBound)
    frames[last].cursor = frames[last].pending.lowerBound
    frames[last].hasOtherChoices = false
    frames[last].sparesUntil = sparesUntil
  }

  /// A choice that is not a pending operation is a group of spare updates, or the complement of an operation to skip.
  private mutating func take(_ choice: Int32, isPending: Bool, from frame: Frame) {
    if isPending {
      guard let state = rules.state(after: entries[Int(choice)].request, in: frame.state) else { return }
      order.append(choice)
      enter(state, next: frame.next, pending: frame.pending, without: choice, spare: -1)
    } else if choice < 0 {
      enter(frame.state, next: frame.next, pending: frame.pending, without: ~choice, spare: -1)
    } else {
      use(spare: choice, from: frame)
    }
  }

  private mutating func use(spare group: Int32, from frame: Frame) {
    let request = spares.groups[Int(group)].request
    let used = spares.groups[Int(group)].usedCount
    guard spares.groups[Int(group)].members[0].begin <= frame.limit,
      var state = rules.state(after: request, in: frame.state)
    else { return }
    // Writing the same value again only restricts a version about which nothing but a lower bound is known.
    let isOpen = !frame.state.isExact && frame.state.excluded == 0 && state.version >= frame.state.version
    if isOpen, state.value == frame.state.value { return }
    if !horizons.isEmpty { state = rules.merging(versionsAbove: horizons[frame.next], in: state) }
    guard state != frame.state else { return }

    // Any member that has begun serves equally well, now and later, so they are taken in order.
    guard used < spares.groups[Int(group)].members.count, spares.groups[Int(group)].members[used].begin <= frame.limit
    else { return wasShort = true }
    order.append(spares.groups[Int(group)].members[used].place)
    enter(state, next: frame.next, pending: frame.pending, without: -1, spare: supply == .unlimited ? -1 : group)
  }

  /// Moves to the configuration with a new state, after linearizing every read-only operation that fits the state.
  private mutating func enter(
    _ state: KeyState, next first: Int, pending: Range<Int>, without done: Int32, spare: Int32
  ) {
    let start = stack.count
    var limit = Int64.max
    var next = first
    for slot in pending where stack[slot] != done { admit(stack[slot], in: state, &limit) }
    while next < timed.count, entries[Int(timed[next])].interval.begin <= limit {
      admit(timed[next], in: state, &limit)
      next += 1
    }
    guard stack.count > start else { return isComplete = true }

    count(spare, by: 1)
    frames.append(
      Frame(
        state: state, next: next, limit: limit, pending: start..<stack.count, cursor: start, orderCount: order.count,
        spare: spare, sparesUntil: sparesUntil))
    let configuration = fingerprint(of: frames[frames.count - 1])
    if let known = seen[configuration], known <= usedCount { return leave() }
    seen[configuration] = usedCount
    visits += 1
    if limit > furthest {
      furthest = limit
      visitsAtProgress = visits
      depthAtProgress = frames.count
    }
    sortPending(from: start, limit: limit)
  }

  private mutating func admit(_ place: Int32, in state: KeyState, _ limit: inout Int64) {
    let request = entries[Int(place)].request
    if request.isReadOnly, rules.state(after: request, in: state) == state { return order.append(place) }
    stack.append(place)
    limit = min(limit, entries[Int(place)].interval.end)
  }

  private mutating func leave() {
    let frame = frames.removeLast()
    stack.removeLast(stack.count - frame.pending.lowerBound)
    count(frame.spare, by: -1)
  }

  private mutating func addOtherChoices() {
    frames[frames.count - 1].hasOtherChoices = true
    let frame = frames[frames.count - 1]
    for slot in frame.pending {
      let interval = entries[Int(stack[slot])].interval
      if !interval.isRequired, interval.end == frame.limit { stack.append(~stack[slot]) }
    }
    // The unknown state at the start of an excerpt already allows whatever a spare update could lead to.
    guard frame.state.value != Names.unknown, frame.limit <= sparesUntil else { return }
    let horizon = horizons.isEmpty ? .max : horizons[frame.next]
    spares.appendCandidates(in: frame.state, horizon: horizon, to: &stack)
  }

  private mutating func count(_ group: Int32, by change: Int) {
    guard group >= 0 else { return }
    let used = spares.groups[Int(group)].usedCount
    spares.groups[Int(group)].usedCount += change
    usedCount += Int32(change)
    if supply == .exact { usage.toggle(Int(group) << 32 | max(used, used + change), 1) }
  }

  private func fingerprint(of frame: Frame) -> FingerprintSet.Fingerprint {
    var fingerprint = usage
    for slot in frame.pending { fingerprint.toggle(Int(stack[slot])) }
    fingerprint.toggle(frame.next << 32 | Int(UInt32(bitPattern: frame.state.value)), 2)
    fingerprint.toggle(frame.state.version, frame.state.isExact ? 3 : 4)
    fingerprint.toggle(Int(frame.state.excluded) << 32 | Int(frame.state.tokens), 5)
    return fingerprint
  }

  /// Puts the most promising operations first. The order affects only the speed.
  private mutating func sortPending(from start: Int, limit: Int64) {
    for slot in (start + 1)..<stack.count {
      var place = slot
      while place > start, rank(stack[place], limit) < rank(stack[place - 1], limit) {
        stack.swapAt(place, place - 1)
        place -= 1
      }
    }
  }

  /// An operation with a condition has to act before the state changes. After those come the puts whose versions are
  /// lowest, or whose readers have all begun, since no later operation needs their values.
  private func rank(_ place: Int32, _ limit: Int64) -> (Int, Int64) {
    let entry = entries[Int(place)]
    if entry.request.condition != nil || entry.request.expected != Names.unknown { return (0, entry.interval.end) }
    if rules.kind != .opaque, let version = entry.request.version { return (2, Int64(version)) }
    return (entry.lastUse <= limit ? 1 : 3, entry.interval.end)
  }
}
