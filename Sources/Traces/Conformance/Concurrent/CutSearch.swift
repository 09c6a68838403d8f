import DistCheckKernel
import DistCheckSystem

/// Looks for an order of the events of several processes that is a behaviour of the specification.
///
/// A search node consists of a state and a *cut*, which says how many events of each process have happened. A level
/// holds the nodes whose cuts have the same number of events. The search takes the first event that matches, and
/// backtracks to the other events only when it is stuck. It *settles* the levels that it has left far behind, by
/// expanding their remaining nodes and then freeing them. So memory use depends on how many events are concurrent, not
/// on the length of the log. Most logs fit without those nodes, so a *hasty* search frees them without expanding them.
///
/// If an event commutes with all events that can come before it, one order is enough (see `CommutationTrials`). Before
/// the search gives up, it spends a limited amount of work on the orders that it skipped for that reason.
///
/// If the search *stalls*, it asks `OrderGuide` for a better order, and `LoneProcess` whether the log is invalid.
///
/// A step on Swift's collections costs about thirty times as much as one on bounded types, so such a search is *frugal*.
/// It puts hidden steps off (see `HiddenClosure`), trusts pairs of events that have often commuted (see `PairRecord`),
/// and stops retrying skipped orders early if they lead to nothing new.
package final class CutSearch {
  package enum Method: Equatable {
    /// If `yields` is set, the search ends with `needsSweep` at the first stall that no repair resolves.
    case depthFirst(isHasty: Bool, yields: Bool)
    case breadthFirst
    /// Breadth-first with a `StepMemory`. It ends with `needsCare` once it is clear that the orders are too many.
    case sweep
  }

  package enum Outcome: Equatable {
    case accepted
    /// The search ran out of nodes before it reached the end of the log. `impasse()` explains why.
    case stuck
    case tooMany
    case stopped
    /// A hasty or frugal search has got stuck, and may need the nodes that it has dropped. Or a sweep has given up.
    case needsCare
    case needsSweep
  }

  typealias Level = CutLevel
  typealias Task = CutLevel.Task

  let tracker: LogTracker
  let events: ConcurrentEvents
  let trials: CommutationTrials
  private let guide: OrderGuide
  private let loneProcess: LoneProcess
  private let thresholds: VerificationThresholds
  private let isBreadthFirst: Bool
  private let usesTrials: Bool
  private let isHasty: Bool
  private let yields: Bool
  private let memory: StepMemory?
  private let window: Int
  let isFrugal: Bool
  /// Whether a freed level had covered nodes.
  @exclusivity(unchecked) private var hasDroppedCovered = false
  /// Whether the search has found that it may need those. It then has to start again, and must not be frugal.
  @exclusivity(unchecked) package private(set) var needsCoveredNodes = false
  /// Whether a skipped order has led to a new state at the furthest point.
  @exclusivity(unchecked) private var isSurprised = false
  let stateWords: Int
  private let cutWords: Int
  private let limit: Int

  /// The search levels that are still in memory. `levels[offset]` is the level with the number `lowest`.
  @exclusivity(unchecked) private var levels: [Level] = []
  @exclusivity(unchecked) private var offset = 0
  @exclusivity(unchecked) private(set) var lowest = 0
  @exclusivity(unchecked) private var spareLevels: [Level] = []
  /// The deepest search level that was reached without violating a property.
  @exclusivity(unchecked) private(set) var deepest = 0
  /// No level above `topOpen` has an unexpanded node, and no level above `topDeferred` has a deferred node.
  @exclusivity(unchecked) private var topOpen = 0
  @exclusivity(unchecked) private var topDeferred = 0
  /// A lower bound on the levels that still have unexpanded nodes.
  @exclusivity(unchecked) private var bottomOpen = 0
  @exclusivity(unchecked) private var openCount = 0
  @exclusivity(unchecked) private var nodeCount = 0
  /// Counts of the search nodes created: in total, by `settle()`, and up to the last increase of `deepest`.
  @exclusivity(unchecked) private var added = (all: 0, settling: 0, atProgress: 0)
  /// The node count (`added.all`) at which the search began to retry the event orders that were skipped. Nil until then.
  @exclusivity(unchecked) private var confirmationStart: Int?

  /// Whether the search has stalled since the last increase of `deepest`.
  @exclusivity(unchecked) private var hasStalled = false
  @exclusivity(unchecked) private var workAtProgress: Int = 0
  @exclusivity(unchecked) private var reordered: Set<Int> = []
  /// An event that fits no order. It ends the search.
  private(set) var ruledOut: LoggedEvent?

  /// Whether some event orders were skipped, because the events commuted when they were tested.
  @exclusivity(unchecked) package private(set) var isReduced = false
  /// Whether the search dropped nodes to save memory or time. If so, it can no longer prove that the log is invalid.
  @exclusivity(unchecked) package private(set) var isTruncated = false
  /// The first event at which any behaviour violated a property. `firstError` is the first event with an evaluation
  /// error.
  package private(set) var firstBroken: (property: Int, event: LoggedEvent)?
  package private(set) var firstError: (fault: EvaluationError, part: String, event: LoggedEvent)?
  /// The position in the log that a behaviour must reach. It is set only while the search continues behaviours that
  /// violate a property.
  @exclusivity(unchecked) private var goal: [UInt32]?
  /// The node that has reached the end of the log, or the goal.
  @exclusivity(unchecked) private(set) var found: (level: Int, node: Int)?
  @exclusivity(unchecked) private(set) var halt: Outcome?
  /// The number of events of each process that precede the tracker's current state.
  var bestCut: [UInt32] = []

  private let source: StateSet
  private let targets: StateSet
  private let scratch: UnsafeMutablePointer<UInt64>
  @exclusivity(unchecked) private var candidates: [LoggedEvent] = []

  /// `tracker` must hold the states in which the log begins.
  package init(
    _ tracker: LogTracker, _ events: ConcurrentEvents, _ thresholds: VerificationThresholds, _ method: Method,
    usesTrials: Bool
  ) {
    self.tracker = tracker
    self.events = events
    self.thresholds = thresholds
    isBreadthFirst = method == .breadthFirst || method == .sweep
    self.usesTrials = usesTrials && method != .sweep
    isHasty = if case .depthFirst(true, _) = method { true } else { false }
    yields = if case .depthFirst(_, true) = method { true } else { false }
    memory = method == .sweep ? StepMemory(tracker, slots: thresholds.rememberedSteps) : nil
    // A sweep never returns to an old level, and keeps some only for its report.
    window = method == .sweep ? min(512, thresholds.window) : thresholds.window
    isFrugal = usesTrials && !isBreadthFirst && thresholds.isFrugal ?? tracker.system.hasPooledValues
    trials = CommutationTrials(tracker, events, thresholds, isFrugal: isFrugal)
    guide = OrderGuide(tracker, events, patience: thresholds.patience)
    loneProcess = LoneProcess(tracker, events)
    if isFrugal, tracker.options.hidden.limit > 0 { trials.hiddenSteps = HiddenClosure(tracker) }
    stateWords = tracker.system.layout.words
    cutWords = events.capacity / 2 + 1
    limit = min(tracker.options.maxStates, tracker.options.memory / (16 * (stateWords + cutWords) + 64))
    source = StateSet(words: stateWords)
    targets = StateSet(words: stateWords)

    scratch = .allocate(capacity: stateWords + cutWords)
    scratch.initialize(repeating: 0, count: stateWords + cutWords)
    for index in (0..<tracker.current.count).reversed() {
      scratch.update(from: tracker.current[index], count: stateWords)
      add(tracker.current.note(index), to: 0, from: -1, brokenBy: (nil, 0))
    }
  }

  deinit { scratch.deallocate() }

  func level(_ number: Int) -> Level { levels[number - lowest + offset] }

  private var highest: Int { lowest + levels.count - offset - 1 }

  func cut(of node: UnsafePointer<UInt64>) -> Cut {
    UnsafeRawPointer(node + stateWords).assumingMemoryBound(to: UInt32.self)
  }

  // MARK: The search

  package func run() throws -> Outcome {
    let outcome = try search()
    if outcome == .tooMany, memory != nil { return .needsCare }
    let hasFailed = outcome == .stuck || outcome == .tooMany
    if hasFailed, isTruncated, goal == nil, ruledOut == nil {
      ruledOut = loneProcess.firstRuledOut(among: furthestEvents)
    }
    if ruledOut != nil { return .stuck }
    return hasFailed && (isHasty && isTruncated || needsCoveredNodes) ? .needsCare : outcome
  }

  private func search() throws -> Outcome {
    tracker.matcher.sequence = .firstParameterFirst
    defer { tracker.matcher.sequence = .ordinals }
    var round = 0
    while found == nil {
      round &+= 1
      if round & 63 == 0 && tracker.isStopped { return .stopped }
      if let halt { return halt }
      if tracker.history.isFull { tracker.collectHistory(keeping: [tracker.current] + levels[offset...].map(\.nodes)) }
      if tracker.sweeper?.isDue == true, goal == nil { freeValues() }
      if goal == nil, !isBreadthFirst, let outcome = reconsiderOrder() { return outcome }
      if isHasty, isTruncated, added.all - added.atProgress > thresholds.haste { return .needsCare }
      if let memory, goal == nil, max(memory.misses, added.all / 4) > thresholds.sweepSteps * (deepest + 256) {
        return .needsCare
      }

      let confirmation = isFrugal && !isSurprised ? thresholds.frugalConfirmation : thresholds.confirmation
      if let start = confirmationStart, added.all - start > confirmation || nodeCount > limit / 2 {
        isReduced = true
        return .stuck
      }

      let isCrowded = deepest - lowest > window || nodeCount > limit / 2
      if isCrowded, lowest < deepest, goal == nil, confirmationStart == nil {
        try settle()
      } else if nodeCount > limit || isTruncated && added.all - added.atProgress > 2 * limit {
        return .tooMany
      } else if openCount > 0, isBreadthFirst {
        while level(bottomOpen).open.isEmpty { bottomOpen += 1 }
        try expand(at: bottomOpen, isSettling: false)
      } else if openCount > 0 {
        while level(topOpen).open.isEmpty { topOpen -= 1 }
        try expand(at: topOpen, isSettling: false)
      } else if !(try confirm()) {
        return halt ?? .stuck
      }
    }
    return .accepted
  }

  /// The events that could come next in the longest order so far.
  private var furthestEvents: [LoggedEvent] {
    level(deepest).firstSound.map { events.next(at: cut(of: level(deepest).nodes[$0])) } ?? []
  }

  /// How often `OrderRepair` has taken the search further, and how many steps a sweep has remembered.
  package var shortcuts: (repairs: Int, rememberedSteps: Int) { (guide.repairCount, memory?.hits ?? 0) }

  /// The processes whose events the search has tried in more than one order.
  package var processesInOpenOrder: [String] { reordered.sorted().map { events.processes[$0].name } }

  /// Acts on the guide's advice if the search makes no progress. Returns an outcome if the search should end.
  private func reconsiderOrder() -> Outcome? {
    if confirmationStart == nil, guide.wantsRepair(at: deepest, after: tracker.matcher.work - workAtProgress) {
      repair()
    }
    guard !hasStalled, added.all - added.atProgress > guide.patience else { return nil }
    hasStalled = true
    ruledOut = loneProcess.firstRuledOut(among: furthestEvents)
    if ruledOut != nil { return .stuck }
    guard confirmationStart == nil else { return nil }
    if yields { return .needsSweep }
    if guide.restart(stuckAt: furthestEvents) { startOver(from: lowest) }
    return nil
  }

  private func repair() {
    guard let last = level(deepest).firstSound,
      let kept = guide.repair(from: lowest, to: deepest, { sequence(through: ancestors(of: last)) })
    else { return }
    startOver(from: lowest + kept, preferring: ancestors(of: last)[kept])
  }

  /// Forgets the levels after one, whose nodes lead to them, and expands those nodes again.
  private func startOver(from number: Int, preferring preferred: Int? = nil) {
    nodeCount -= levels.suffix(highest - number).reduce(0) { $0 + $1.nodes.count }
    openCount -= levels.suffix(highest - number + 1).reduce(0) { $0 + $1.open.count }
    levels.removeLast(highest - number)
    let first = level(number)
    first.open = []
    first.deferred = first.covered
    deepest = number
    topOpen = number
    topDeferred = number
    noteProgress()
    let covered = Set(first.covered)
    let nodes = (0..<first.nodes.count).filter { !first.nodes.note($0).isBroken && !covered.contains(Int32($0)) }
    for node in nodes.filter({ $0 != preferred }) + nodes.filter({ $0 == preferred }) {
      open(Task(node: Int32(node)), at: number)
    }
  }

  /// Does one unit of work on the oldest search level: expands one of its remaining nodes, or frees the level if none
  /// is left.
  private func settle() throws {
    let first = level(lowest)
    if !first.open.isEmpty {
      if isBreadthFirst && nodeCount > limit { return halt = .tooMany }
      // Limit the work spent on old levels. Expanding them is needed only to prove a rejection, and should not delay a
      // valid log.
      if isBreadthFirst || !isHasty && !isTruncated && nodeCount <= limit && added.settling <= 2 * limit + 16 * deepest
      {
        let before = added.all
        try expand(at: lowest, isSettling: true)
        return added.settling += added.all - before
      }
      isTruncated = true
      openCount -= first.open.count
    }

    if !first.deferred.isEmpty { isReduced = true }
    if !first.covered.isEmpty { hasDroppedCovered = true }
    if lowest % 256 == 0 || thresholds.window < 256 { releaseEvents(before: first) }
    nodeCount -= first.nodes.count
    // Reuse only small levels, so that the memory of large levels is released.
    if first.nodes.count <= 16 { spareLevels.append(first) } else { levels[offset] = Level(source) }

    lowest += 1
    offset += 1
    topOpen = max(topOpen, lowest)
    topDeferred = max(topDeferred, lowest)
    bottomOpen = max(bottomOpen, lowest)
    if 2 * offset > levels.count + 64 {
      levels.removeFirst(offset)
      offset = 0
    }
  }

  private func freeValues() {
    memory?.forget()
    var states = Array(trials.samples.joined()) + loneProcess.initialStates.allWords
    for level in levels[offset...] { states += level.nodes.allWords }
    let lines = events.processes.flatMap { $0.events.map(\.observation) }
    tracker.sweep(keeping: states, lines + (events.repertoire.entries ?? []).map(\.observation))
  }

  private func releaseEvents(before level: Level) {
    for process in events.processes.indices {
      let passed = (0..<level.nodes.count).lazy.map { self.cut(of: level.nodes[$0])[process] }.min() ?? 0
      events.release(process, before: Int(passed))
    }
  }

  /// Tries the skipped event orders at the deepest node that has any. Returns false if no such node is left.
  private func confirm() throws -> Bool {
    while topDeferred > lowest, level(topDeferred).deferred.isEmpty { topDeferred -= 1 }
    guard let node = level(topDeferred).deferred.popLast() else { return false }
    confirmationStart = confirmationStart ?? added.all
    let number = topDeferred
    for event in events.next(at: cut(of: level(number).nodes[Int(node)])) {
      try take(event, from: Int(node), at: number)
    }
    return true
  }

  private func expand(at number: Int, isSettling: Bool) throws {
    let level = level(number)
    let task = level.open.removeLast()
    openCount -= 1
    let node = Int(task.node)
    let state = level.nodes[node]
    let cut = cut(of: level.nodes[node])

    let isFarBehind = isFrugal && confirmationStart == nil && deepest - number > thresholds.distrust
    if task.first >= 0, usesTrials, isSettling || isFarBehind,
      let first = events.processes[Int(task.first)][Int(cut[Int(task.first)])],
      trials.isTrusted(first, at: cut, isSettling: isSettling)
    {
      return postpone(node, at: number)
    }

    events.next(at: cut, into: &candidates)
    // The remaining events all block each other. Read the whole log before reporting that as an error.
    if candidates.isEmpty, number < events.count { throw NeedsWholeLog() }
    guard task.first >= 0 else {
      if !isSettling { guide.arrange(&candidates, in: state, at: cut, level: number) }
      return try takeFirst(from: node, at: number)
    }

    let others = candidates.filter { $0.process != task.first }
    let isBroken = level.nodes.note(node).isBroken
    if usesTrials, confirmationStart == nil {
      // If no other event matches in this state, there is no alternative order to try.
      guard others.contains(where: { trials.fits($0, in: state, evenIfBroken: true) }) else { return }
      let all = candidates.filter { $0.process == task.first } + others
      if let chosen = all.first(where: { trials.commutes($0, in: state, at: cut, evenIfBroken: isBroken) }) {
        if chosen.process != task.first { try take(chosen, from: node, at: number) }
        return postpone(node, at: number)
      }
    }
    for event in others where try take(event, from: node, at: number) {
      reordered.formUnion([event.process, Int(task.first)])
    }
  }

  private func takeFirst(from node: Int, at number: Int) throws {
    for index in candidates.indices {
      let event = candidates[index]
      guard try take(event, from: node, at: number) else { continue }
      if !event.isSkipped, trials.hiddenSteps?.isSensitive(event, in: level(number).nodes[node]) == true {
        openCovered()
      }
      // A skipped line does not change the state, so it can be taken immediately without trying other orders.
      if index + 1 < candidates.count, !event.isSkipped {
        open(Task(node: Int32(node), first: Int32(event.process)), at: number)
      }
      return
    }
    // A retry of skipped orders takes the covered nodes too.
    guard confirmationStart == nil, let hiddenSteps = trials.hiddenSteps else { return }
    if hiddenSteps.mayEnable(candidates, in: level(number).nodes[node]) { openCovered() }
  }

  /// Stops putting hidden steps off, because an event may need some that have to be taken early.
  private func openCovered() {
    trials.hiddenSteps = nil
    isSurprised = true
    needsCoveredNodes = hasDroppedCovered
    for number in lowest...highest {
      for node in level(number).covered { open(Task(node: node), at: number) }
      level(number).covered = []
    }
  }

  private func postpone(_ node: Int, at number: Int) {
    level(number).deferred.append(Int32(node))
    topDeferred = max(topDeferred, number)
  }

  private func open(_ task: Task, at number: Int) {
    level(number).open.append(task)
    bottomOpen = openCount == 0 ? number : min(bottomOpen, number)
    topOpen = openCount == 0 ? number : max(topOpen, number)
    openCount += 1
  }

  /// Adds the nodes that an event leads to.
  ///
  /// - Returns: Whether the event matches without violating a property. Once `goal` is set, violating a property is
  ///   allowed.
  @discardableResult
  private func take(_ event: LoggedEvent, from node: Int, at number: Int) throws -> Bool {
    let level = level(number)
    let origin = level.nodes[node]
    let note = level.nodes.note(node)
    source.removeAll()
    source.setNode(note.node, of: source.insert(origin, broken: note.broken).index)

    var reached = source
    if !event.isSkipped {
      let stop =
        if let memory { memory.step(event, number: number + 1, from: source, into: targets) } else {
          tracker.step(event, number: number + 1, from: source, into: targets)
        }
      if let stop { halt = stop == .stopped ? .stopped : .tooMany }
      if let fault = tracker.lastError, firstError == nil { firstError = (fault.0, fault.1, event) }
      reached = targets
    }
    guard reached.count > 0 else { return false }

    try events.noteFollowed(event)
    (scratch + stateWords).update(from: origin + stateWords, count: cutWords)
    assert(event.process >= 0 && event.process < 2 * cutWords)
    UnsafeMutablePointer(mutating: cut(of: scratch))[event.process] += 1

    var fits = false
    let covered = reached.count > 1 && goal == nil ? trials.hiddenSteps?.covered(among: reached) : nil
    // Add the nodes in reverse, because the last node opened is expanded first.
    for index in (0..<reached.count).reversed() where covered?[index] != true {
      let next = reached.note(index)
      scratch.update(from: reached[index], count: stateWords)
      trials.noteChange(by: event.process, from: origin, to: scratch)
      if next.isBroken, firstBroken == nil, !note.isBroken { firstBroken = (Int(next.broken), event) }
      add(next, to: number + 1, from: node, brokenBy: note.isBroken ? level.breaks[node] : (event, number + 1))
      if !next.isBroken { events.noteExplained(event) }
      fits = fits || !next.isBroken || goal != nil
    }
    for index in 0..<reached.count where covered?[index] == true {
      scratch.update(from: reached[index], count: stateWords)
      add(reached.note(index), to: number + 1, from: node, isCovered: true, brokenBy: nil)
    }
    return fits
  }

  private func add(
    _ note: StateSet.Note, to number: Int, from parent: Int, isCovered: Bool = false,
    brokenBy cause: @autoclosure () -> (LoggedEvent?, Int)?
  ) {
    if number > highest { levels.append(newLevel()) }
    let level = level(number)
    let before = level.nodes.count
    let (node, isNew) =
      if let merging = tracker.merging {
        level.nodes.insert(
          scratch, key: merging.key(of: scratch) + UnsafeBufferPointer(start: scratch + stateWords, count: cutWords),
          broken: note.broken)
      } else { level.nodes.insert(scratch, broken: note.broken) }
    guard isNew else { return }

    level.nodes.setNode(note.node, of: node)
    if node == before { level.parents.append(Int32(parent)) } else { level.parents[node] = Int32(parent) }
    nodeCount += level.nodes.count - before
    added.all += 1
    if note.isBroken {
      level.breaks[node] = cause()
      if goal != nil { openBroken(node, at: number) }
      return
    }

    guard !isCovered else {
      level.covered.append(Int32(node))
      return postpone(node, at: number)
    }

    if number >= deepest, confirmationStart != nil, !isKnown(node, at: number) { isSurprised = true }
    if number > deepest {
      deepest = number
      noteProgress()
      confirmationStart = nil
    }
    if number == events.count && events.isComplete { found = (number, node) }
    open(Task(node: Int32(node)), at: number)
  }

  private func noteProgress() {
    added.atProgress = added.all
    workAtProgress = tracker.matcher.work
    hasStalled = false
  }

  /// Whether hidden steps lead to a node from the first one of its level. Without a limit they would lead to any state
  /// that only has more of them behind it.
  private func isKnown(_ node: Int, at number: Int) -> Bool {
    let nodes = level(number).nodes
    guard node > 0, memcmp(cut(of: nodes[0]), cut(of: nodes[node]), 8 * cutWords) == 0 else { return false }
    return trials.hiddenSteps?.leads(from: nodes[0], to: nodes[node]) == true
  }

  private func newLevel() -> Level {
    guard let level = spareLevels.popLast() else {
      return Level(StateSet(words: stateWords + cutWords, keyWords: tracker.merging.map { $0.width + cutWords } ?? 0))
    }
    level.removeAll()
    return level
  }

  // MARK: Behaviours that violate a property

  /// Follows the behaviours that have violated a property, after all others have got stuck.
  ///
  /// - Returns: Whether one of them reaches `cut`. Its node is then stored in `found`.
  func followBroken(to cut: [UInt32]) throws -> Bool {
    goal = cut
    trials.hiddenSteps = nil
    confirmationStart = nil
    openCount = 0
    for number in lowest...highest {
      level(number).open = []
      level(number).deferred = []
      level(number).covered = []
    }
    for number in lowest...highest {
      for node in level(number).breaks.keys.sorted() where level(number).nodes.note(node).isBroken {
        openBroken(node, at: number)
      }
    }
    let wasReduced = isReduced
    defer { isReduced = wasReduced }
    return try run() == .accepted
  }

  private func openBroken(_ node: Int, at number: Int) {
    let cut = cut(of: level(number).nodes[node])
    if let goal, goal.indices.allSatisfy({ cut[$0] >= goal[$0] }) { found = found ?? (number, node) }
    open(Task(node: Int32(node)), at: number)
  }
}
