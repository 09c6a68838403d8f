import DistCheckKernel
import DistCheckSystem

/// Tests whether an event can be taken before all events that are concurrent with it.
///
/// If the event is a left mover (Lipton 1975), the search can take it first without missing any behaviour. The guards
/// of a specification and the closures of a mapping are compiled code, so this is tested rather than proved. A trial
/// runs the concurrent events with and without the event, both for each process alone and for all processes together.
final class CommutationTrials {
  private let tracker: LogTracker
  private let events: ConcurrentEvents
  private let thresholds: VerificationThresholds
  private let words: Int
  /// Nil unless the search is frugal.
  private let pairs: PairRecord?
  /// Set while the search puts hidden steps off. A trial then does the same.
  @exclusivity(unchecked) var hiddenSteps: HiddenClosure?
  /// Beyond this limit, the events are assumed not to commute.
  private static let maxStates = 64

  /// Whether any event was assumed to commute without being tested against all concurrent events.
  @exclusivity(unchecked) private(set) var wasCutShort = false

  /// The entry in `record` for two kinds of events that have failed a test.
  private static let failed: UInt8 = .max
  private var kinds: [Int: Int] = [:]
  private static let maxKinds = 1024
  /// For each pair of event kinds, the number of commutation tests that it has passed, or `failed`.
  private let record = calloc(maxKinds * maxKinds, 1).assumingMemoryBound(to: UInt8.self)

  /// For each process, the bits of the state that its events have changed.
  @exclusivity(unchecked) private var changes: [UInt64]
  /// Sample states from just before and just after each state bit first changed.
  private(set) var samples: [[UInt64]] = []

  /// The state in which a trial starts, and the states that the event leads to from there.
  private let beforeEvent: StateSet
  private let afterEvent: StateSet
  private let afterOther: StateSet
  /// The states that the event leads to if it is taken after the concurrent events.
  private let afterLateEvent: StateSet
  /// The tracker's result for one step, before the states that have broken a property are left out.
  private let unfiltered: StateSet

  init(_ tracker: LogTracker, _ events: ConcurrentEvents, _ thresholds: VerificationThresholds, isFrugal: Bool) {
    pairs = isFrugal ? PairRecord(tracker) : nil
    self.tracker = tracker
    self.events = events
    self.thresholds = thresholds
    words = tracker.system.layout.words
    changes = Array(repeating: 0, count: events.capacity * words)
    beforeEvent = StateSet(words: words)
    afterEvent = StateSet(words: words)
    afterOther = StateSet(words: words)
    afterLateEvent = StateSet(words: words)
    unfiltered = StateSet(words: words)
  }

  deinit { free(record) }

  private func step(
    _ event: LoggedEvent, from source: StateSet, into target: StateSet, evenIfBroken: Bool, isLazy: Bool
  ) {
    let reached =
      event.isSkipped ? source : tracker.tryOut(event.observation, from: source, into: unfiltered, isLazy: isLazy)
    target.removeAll()
    for index in 0..<reached.count where evenIfBroken || !reached.note(index).isBroken {
      _ = target.insert(reached[index])
    }
  }

  func fits(_ event: LoggedEvent, in state: UnsafePointer<UInt64>, evenIfBroken: Bool, isLazy: Bool = false) -> Bool {
    beforeEvent.removeAll()
    _ = beforeEvent.insert(state)
    step(event, from: beforeEvent, into: afterEvent, evenIfBroken: evenIfBroken, isLazy: isLazy)
    return afterEvent.count > 0
  }

  // MARK: Trials

  /// Whether the event matches and can safely be taken first. Every state that is reachable by taking it after the
  /// concurrent events must also be reachable by taking it before them.
  func commutes(_ event: LoggedEvent, in state: UnsafePointer<UInt64>, at cut: Cut, evenIfBroken: Bool) -> Bool {
    let others = events.next(at: cut).map(\.process).filter { $0 != event.process }
    var isCutShort = false
    for only in [nil] + (others.count > 1 ? others : []) {
      guard fits(event, in: state, evenIfBroken: evenIfBroken, isLazy: hiddenSteps != nil),
        commutes(event, at: cut, with: only, evenIfBroken: evenIfBroken, &isCutShort)
      else { return false }
    }
    if isCutShort { wasCutShort = true }
    return true
  }

  /// The maximum number of events per process in a commutation test. Shorter logs get longer tests.
  private var length: Int {
    thresholds.trialLength * min(32, max(1, 4 * thresholds.lookahead / (events.count * events.processes.count)))
  }

  /// Runs one commutation test. On entry, `beforeEvent` holds the starting state, and `afterEvent` holds the states
  /// after the event.
  ///
  /// - Parameter only: The process whose events are run, or nil for all processes.
  private func commutes(
    _ event: LoggedEvent, at start: Cut, with only: Int?, evenIfBroken: Bool, _ isCutShort: inout Bool
  ) -> Bool {
    var without = beforeEvent
    var with = afterEvent
    var next = afterOther
    var cut = Array(UnsafeBufferPointer(start: start, count: events.capacity))
    var candidates: [LoggedEvent] = []
    let length = length
    while !tracker.isStoppedSeldom {
      events.next(at: cut, into: &candidates)
      let other = candidates.first { other in
        guard other.process != event.process, other.process == only ?? other.process else { return false }
        guard cut[other.process] - start[other.process] < length else {
          isCutShort = true
          return false
        }
        step(other, from: without, into: next, evenIfBroken: evenIfBroken, isLazy: hiddenSteps != nil)
        return next.count > 0
      }
      guard let other else { return true }

      cut[other.process] += 1
      swap(&without, &next)
      step(other, from: with, into: next, evenIfBroken: evenIfBroken, isLazy: hiddenSteps != nil)
      swap(&with, &next)

      // The other event may have enabled a hidden step that this event disables.
      let shape = pairs?.pair(event, other) ?? 0
      let isLazy = hiddenSteps != nil && pairs?.hasPassed(shape, thresholds.trustWithoutHiddenSteps) == true
      step(event, from: without, into: afterLateEvent, evenIfBroken: evenIfBroken, isLazy: isLazy)

      func includesLateStates(_ set: StateSet) -> Bool {
        (0..<afterLateEvent.count).allSatisfy { set.index(of: afterLateEvent[$0]) != nil }
      }
      let agrees =
        (1...Self.maxStates).contains(with.count) && without.count <= Self.maxStates
        && (includesLateStates(with) || hiddenSteps.map { includesLateStates($0.closure(of: with)) } == true)
      pairs?.note(shape, agrees: agrees)
      if let pair = pair(event, other), record[pair] != Self.failed {
        record[pair] = agrees ? min(record[pair] + 1, Self.failed - 1) : Self.failed
      }
      if !agrees { return false }
    }
    return false
  }

  // MARK: Kinds that always commute

  /// Whether the event can be assumed to commute without a test. Events of its kind must have passed many tests, and
  /// failed none, against each kind of event that can precede it.
  func isTrusted(_ event: LoggedEvent, at cut: Cut, isSettling: Bool) -> Bool {
    var isCutShort = false
    let length = length
    for number in events.processes.indices where number != event.process {
      let process = events.processes[number]
      var index = Int(cut[number])
      while let other = process[index], !events.isAfter(other, event) {
        if index - Int(cut[number]) == length {
          isCutShort = true
          break
        }
        let count = isSettling ? pair(event, other).map { record[$0] } ?? 0 : 0
        guard
          count >= thresholds.trust && count != Self.failed
            || pairs.map({ $0.hasPassed($0.pair(event, other), thresholds.frugalTrust) }) == true
        else { return false }
        index += 1
      }
    }
    if isCutShort { wasCutShort = true }
    return true
  }

  private func pair(_ first: LoggedEvent, _ second: LoggedEvent) -> Int? {
    let row = first.kind ?? kind(of: first)
    let column = second.kind ?? kind(of: second)
    return row < Self.maxKinds && column < Self.maxKinds ? row * Self.maxKinds + column : nil
  }

  private func kind(of event: LoggedEvent) -> Int {
    var hasher = Hasher()
    hasher.combine(event.isSkipped ? ~event.process : event.process)
    for steps in event.observation.alternatives {
      hasher.combine(steps.count)
      for step in steps {
        hasher.combine(step.action)
        for argument in step.arguments { hasher.combine(argument) }
      }
    }
    for field in event.observation.fields { hasher.combine(field.name) }
    // Hash the logged parameter fields too, because they help to determine which action instance the event matches.
    for field in event.observation.parameters { hasher.combine(field.logged()) }
    let hash = hasher.finalize()
    let next = kinds.count
    let kind = kinds[hash] ?? next
    if kind == next, next < Self.maxKinds { kinds[hash] = kind }
    event.kind = kind
    return kind
  }

  // MARK: Changes by other processes

  func noteChange(by process: Int, from before: UnsafePointer<UInt64>, to after: UnsafePointer<UInt64>) {
    var isNew = false
    for word in 0..<words where (before[word] ^ after[word]) & ~changes[process * words + word] != 0 {
      changes[process * words + word] |= before[word] ^ after[word]
      isNew = true
    }
    guard isNew, samples.count < 4096 else { return }
    samples += [before, after].map { Array(UnsafeBufferPointer(start: $0, count: words)) }
  }

  /// Whether an event is rejected regardless of what the other processes do. The event is tried in copies of `state`,
  /// in which the parts that other processes change are replaced with values from sample states.
  func fitsNowhere(_ event: LoggedEvent, in state: UnsafePointer<UInt64>, others: [[UInt64]]) -> Bool {
    var foreign = [UInt64](repeating: 0, count: words)
    for index in changes.indices where index / words != event.process { foreign[index % words] |= changes[index] }
    foreign.withUnsafeMutableBytes { widen($0.baseAddress!, to: tracker.system.layout) }
    return !(samples + others).contains { other in
      fits(event, in: (0..<words).map { state[$0] & ~foreign[$0] | other[$0] & foreign[$0] }, evenIfBroken: true)
    }
  }

  /// Widens a bit mask so that copying the masked bits from another value always gives a valid value of the layout.
  private func widen(_ mask: UnsafeMutableRawPointer, to layout: Layout) {
    switch layout.kind {
    case .subset: break
    case .record(let fields): for field in fields { widen(mask + field.offset, to: field.layout) }
    case .map(let keys, let value): for index in keys.indices { widen(mask + index * value.stride, to: value) }
    default:
      guard UnsafeRawBufferPointer(start: mask, count: layout.size).contains(where: { $0 != 0 }) else { return }
      mask.initializeMemory(as: UInt8.self, repeating: .max, count: layout.size)
    }
  }
}
