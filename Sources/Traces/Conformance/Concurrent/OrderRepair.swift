import DistCheckKernel
import DistCheckRuntime

/// Continues an order of events past its dead ends, by jumping back to the choice that each of them depends on.
///
/// If a line does not fit, but did in an earlier state, then some event has spoilt it. So the line has to come before that
/// event, or else the event has to come before the one that made the line fit. The repair notes one of these as a
/// *precedence*, and goes on from there. It can miss an order that exists, so it only ever advises the search.
final class OrderRepair {
  private struct Precedence {
    let first: LoggedEvent
    let second: LoggedEvent
  }

  /// A precedence that may resolve a dead end, and the one to try if it leads to another.
  private struct Remedy {
    let precedence: Precedence
    var alternative: Precedence?
  }

  /// After this many jumps without progress, the repair forgets its latest choices, and later it gives up.
  private static var jumpsUntilShake: Int { 100 }
  private static var maxJumps: Int { 300 }
  /// How far the repair first looks back for a state in which a line fits.
  private static var firstReach: Int { 32 }

  private let tracker: LogTracker
  private let events: ConcurrentEvents
  private let steps: SingleSteps
  private var order: EventSequence
  /// The longest order so far, and the length of the prefix that it shares with `order`.
  private var best: [LoggedEvent]
  private var shared: Int
  /// By the number of the event that has to wait.
  private var remedies: [Int: [Remedy]] = [:]
  /// For each process, by how many of its lines it is held back since the last shake.
  private var delays: [Int] = []
  private var random: RandomSource = RandomSource(seed: 1, walk: 0)

  init(_ start: EventSequence, _ tracker: LogTracker, _ events: ConcurrentEvents) {
    self.tracker = tracker
    self.events = events
    steps = SingleSteps(tracker)
    order = start
    best = start.events
    shared = start.count
  }

  /// The longest order that the repair finds, and whether it has ended at the limit or at the end of the log.
  func longestOrder(upTo limit: Int) -> (events: [LoggedEvent], isUnhindered: Bool) {
    var jumps = 0
    var candidates: [LoggedEvent] = []
    while order.count < limit {
      events.next(at: order.cut, into: &candidates)
      if candidates.isEmpty { break }
      if !delays.isEmpty { candidates.sort { delayedRank(of: $0) < delayedRank(of: $1) } }
      if advance(among: candidates) { continue }

      if order.count > best.count + Self.firstReach, jumps < Self.jumpsUntilShake { delays = [] }
      if order.count > best.count { jumps = 0 }
      noteBest()
      jumps += 1
      guard jumps <= Self.maxJumps, !tracker.isStopped else { return (best, false) }
      if jumps >= Self.jumpsUntilShake, jumps % 8 == 0 {
        shake(strength: jumps - Self.jumpsUntilShake)
      } else if !jump(from: candidates) {
        return (best, false)
      }
    }
    return (order.events, true)
  }

  private func noteBest() {
    guard order.count > best.count else { return }
    best.replaceSubrange(shared..., with: order.events[shared...])
    shared = best.count
  }

  private func goBack(to count: Int) {
    order.truncate(to: count)
    shared = min(shared, count)
  }

  // MARK: Going forward

  /// Prefers an event that changes nothing, since that cannot spoil another one.
  private func advance(among candidates: [LoggedEvent]) -> Bool {
    let state = Array(order.state(order.count))
    var chosen: (event: LoggedEvent, state: [UInt64])?
    for event in candidates {
      guard let next = steps.result(of: event, in: state) else { continue }
      let isIdle = next.elementsEqual(state)
      if isIdle || chosen == nil && pending(for: event).isEmpty { chosen = (event, Array(next)) }
      if isIdle { break }
    }
    guard let chosen else { return false }
    order.append(chosen.event, leadingTo: chosen.state)
    return true
  }

  private func pending(for event: LoggedEvent) -> [Remedy] {
    remedies[event.number]?.filter { !order.includes($0.precedence.first) } ?? []
  }

  private func delayedRank(of event: LoggedEvent) -> Double {
    let process = events.processes[event.process]
    return process[min(event.index + delays[event.process], process.count - 1)]?.rank ?? event.rank
  }

  // MARK: Going back

  /// Returns false if no choice seems to be to blame.
  private func jump(from candidates: [LoggedEvent]) -> Bool {
    let stuck = candidates.filter { !fits($0, at: order.count) }
    let waiting = candidates.filter { event in !stuck.contains { $0 === event } }.flatMap(pending)

    var reach = Self.firstReach
    var found = stuck.compactMap { remedy(for: $0, within: reach) }
    while found.isEmpty, waiting.isEmpty, reach < order.count {
      reach *= 4
      found = stuck.compactMap { remedy(for: $0, within: reach) }
    }
    if !found.isEmpty {
      apply(found[random.below(found.count)])
    } else if !waiting.isEmpty {
      let wrong = waiting[random.below(waiting.count)]
      remove(wrong.precedence)
      if let alternative = wrong.alternative { apply(Remedy(precedence: alternative)) }
    }
    return !found.isEmpty || !waiting.isEmpty
  }

  private func remedy(for line: LoggedEvent, within reach: Int) -> Remedy? {
    func lastChange(before end: Int, fromFitting isFitting: Bool) -> Int? {
      (max(0, end - reach)..<end).last { order.state($0) != order.state($0 + 1) && fits(line, at: $0) == isFitting }
    }
    guard let index = lastChange(before: order.count, fromFitting: true) else { return nil }
    let spoiler = order.events[index]
    let early = precedence(line, before: spoiler)
    let late = lastChange(before: index, fromFitting: false).flatMap { precedence(spoiler, before: order.events[$0]) }
    return early.map { Remedy(precedence: $0, alternative: late) } ?? late.map { Remedy(precedence: $0) }
  }

  private func fits(_ event: LoggedEvent, at index: Int) -> Bool {
    steps.result(of: event, in: order.state(index)) != nil
  }

  /// Nil if the log says that the events have happened the other way round.
  private func precedence(_ first: LoggedEvent, before second: LoggedEvent) -> Precedence? {
    first.process == second.process || events.isAfter(first, second) ? nil : Precedence(first: first, second: second)
  }

  private func apply(_ remedy: Remedy) {
    let second = remedy.precedence.second
    remove(remedy.precedence)
    remove(Precedence(first: second, second: remedy.precedence.first))
    remedies[second.number, default: []].append(remedy)
    if order.includes(second), let index = order.events.lastIndex(where: { $0 === second }) { goBack(to: index) }
  }

  private func remove(_ precedence: Precedence) {
    remedies[precedence.second.number]?.removeAll { $0.precedence.first === precedence.first }
  }

  /// Leaves a dead end that no single event has caused, such as several accounts that are empty at once.
  private func shake(strength: Int) {
    goBack(to: max(0, order.count - 1 - random.below(16 + 2 * strength)))
    remedies = remedies.filter { $0.value.contains { order.includes($0.precedence.second) } }
    delays = events.processes.map { _ in random.below(8 + strength) }
  }
}
