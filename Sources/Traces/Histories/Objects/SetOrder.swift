/// Checks linearizability of a set that supports reading all elements, if each element is added once and removed at
/// most once.
///
/// Adds and removes of different elements commute, so only the *observations* (reads and `contains` calls) need to be
/// ordered. Each observation is placed at the earliest time that its result allows. Adds and removes only constrain
/// those times, so unknown outcomes add no cost.
///
/// Without removes, no backtracking is needed, and the running time is the total size of the reads times the number of
/// concurrent reads. With removes, the orders of concurrent reads are searched.
struct SetOrder {
  private struct Element {
    var add: Interval?
    var remove: Interval?
    /// The number of reads that returned the element and are not yet linearized.
    var readsLeft: Int = 0
    /// The number of `contains` calls that found the element and are not yet linearized.
    var foundLeft: Int = 0
    /// The number of `contains` calls that did not find the element and are not yet linearized.
    var missedLeft: Int = 0
    /// The linearization time of the first read or `contains` call that saw the element.
    var firstSeen: Int64?
    /// The latest start time of any observation that contains the element.
    var lastBegin: Int64 = .min
    /// The latest end time of any observation that contains the element.
    var lastEnd: Int64 = .min

    var isPresentLeft: Bool { readsLeft + foundLeft > 0 }

    /// Whether the element can still be present after its removal completes. That happens if the removal took effect
    /// before the add.
    var mayOutliveRemove: Bool {
      guard let add, let remove else { return false }
      return remove.isRequired && remove.begin < add.end && lastEnd > remove.end
    }
  }

  private struct Observation {
    var index: Int
    var interval: Interval
    /// The elements that were found, in ascending order.
    var present: [Int32]
    /// The element that a `contains` did not find.
    var missed: Int32?
    var isWhole: Bool

    func lacks(_ element: Int32) -> Bool {
      guard isWhole else { return missed == element }
      let place = present.partitionIndex { $0 >= element }
      return place == present.count || present[place] != element
    }
  }

  private typealias Move = (observation: Int, moment: Int64)

  private var elements: [Element] = []
  /// The reads and `contains` calls, sorted by start time. Those that are not yet linearized form a linked list, whose
  /// head is stored last.
  private var observations: [Observation] = []
  private var next: [Int] = []
  private var previous: [Int] = []
  private var readsLeft = 0
  /// The elements that were certainly added, sorted by the completion time of their add operations.
  private var byAddEnd: [Int32] = []
  private var steps: [(move: Move, alternatives: [Move], newlySeen: [Int32])] = []
  private var configuration = FingerprintSet.Fingerprint()

  /// Returns nil if this algorithm does not apply: a removed element is added or removed twice, or an update reports
  /// that it changed the set.
  init?(_ part: ObjectPart, lists: [[Int32]]) {
    guard part.effects.allSatisfy({ $0.answer != 1 }) else { return nil }
    var numbers: [Int32: Int32] = [:]
    var repeated: [Int32] = []
    func number(_ value: Int32) -> Int32 {
      if let known = numbers[value] { return known }
      numbers[value] = Int32(elements.count)
      elements.append(Element())
      return Int32(elements.count - 1)
    }

    for (index, (effect, interval)) in zip(part.effects, part.intervals).enumerated() {
      switch effect.kind {
      case .add:
        let element = number(effect.value)
        if let other = elements[Int(element)].add {
          guard let first = Self.first(of: other, interval) else { return nil }
          repeated.append(element)
          elements[Int(element)].add = first
        } else {
          elements[Int(element)].add = interval
        }
      case .remove:
        let element = Int(number(effect.value))
        guard elements[element].remove == nil else { return nil }
        elements[element].remove = interval
      case .contains:
        let element = number(effect.value)
        let isFound = effect.other == 1
        observations.append(
          Observation(
            index: index, interval: interval, present: isFound ? [element] : [], missed: isFound ? nil : element,
            isWhole: false))
      default:
        var present = (effect.value < 0 ? [] : lists[Int(effect.value)]).map(number).sorted()
        if zip(present, present.dropFirst()).contains(where: ==) { present = Set(present).sorted() }
        observations.append(Observation(index: index, interval: interval, present: present, isWhole: true))
      }
    }

    guard repeated.allSatisfy({ elements[Int($0)].remove == nil }) else { return nil }
    prepare()
  }

  /// Merges two adds of the same element into the interval in which the earlier one took effect. Returns nil if no
  /// single interval describes that.
  private static func first(of one: Interval, _ other: Interval) -> Interval? {
    let ends = [one, other].map { $0.isRequired ? $0.end : .max }
    guard [one, other].allSatisfy({ $0.isRequired || $0.end == .max }) else { return nil }
    return Interval(
      begin: min(one.begin, other.begin), end: ends.min()!, isRequired: one.isRequired || other.isRequired)
  }

  private mutating func prepare() {
    observations.sort { $0.interval.begin < $1.interval.begin }
    for number in observations.indices {
      count(number, by: 1)
      let interval = observations[number].interval
      for element in observations[number].present {
        elements[Int(element)].lastBegin = interval.begin
        elements[Int(element)].lastEnd = max(elements[Int(element)].lastEnd, interval.end)
        elements[Int(element)].add?.isRequired = true
      }
    }
    byAddEnd = (0..<Int32(elements.count)).filter { elements[Int($0)].add?.isRequired == true }
    byAddEnd.sort { elements[Int($0)].add!.end < elements[Int($1)].add!.end }
    let links = observations.count + 1
    next = (0..<links).map { ($0 + 1) % links }
    previous = (0..<links).map { ($0 + links - 1) % links }
  }

  private mutating func count(_ number: Int, by change: Int) {
    let observation = observations[number]
    if observation.isWhole {
      readsLeft += change
      for element in observation.present { elements[Int(element)].readsLeft += change }
    } else if let missed = observation.missed {
      elements[Int(missed)].missedLeft += change
    } else {
      elements[Int(observation.present[0])].foundLeft += change
    }
  }

  // MARK: The search

  mutating func run(maxVisits: Int = .max, isStopped: () -> Bool) -> LinearizationAnswer {
    let head = observations.count
    var seen = FingerprintSet()
    var blocked = next[head]
    var iterations = 0
    while next[head] != head {
      iterations += 1
      if iterations & 63 == 0, seen.count >= maxVisits || isStopped() { return .stopped }
      let ready = ready()
      let urgent = ready.min { observations[$0].interval.end < observations[$1].interval.end }!
      if iterations == 1 || observations[urgent].interval.end > observations[blocked].interval.end { blocked = urgent }
      var moves = moves(ready, before: observations[urgent].interval.end)
      if moves.count > 1 {
        var fingerprint = configuration
        fingerprint.toggle(Int(now), 2)
        if !seen.insert(fingerprint) { moves = [] }
      }
      while moves.isEmpty {
        guard !steps.isEmpty else { return .impossible(blocked: observations[blocked].index, orders: []) }
        moves = undo()
      }
      order(moves[0], alternatives: Array(moves.dropFirst()))
    }
    return .possible
  }

  /// The time of the most recently linearized operation. Time n means "just after event n".
  private var now: Int64 { steps.last?.move.moment ?? -1 }

  /// The reads and `contains` calls that can be linearized next, because no other remaining one completes before they
  /// begin.
  private func ready() -> [Int] {
    var ready: [Int] = []
    var deadline = Int64.max
    var number = next[observations.count]
    while number != observations.count, observations[number].interval.begin < deadline {
      ready.append(number)
      deadline = min(deadline, observations[number].interval.end)
      number = next[number]
    }
    return ready
  }

  /// The choices for the next operation to linearize, earliest first. If the search can take the earliest choice
  /// without missing a solution, only that choice is returned.
  private func moves(_ ready: [Int], before deadline: Int64) -> [Move] {
    var moves: [(move: Move, isHarmless: Bool)] = []
    for number in ready {
      let observation = observations[number]
      let new = observation.present.filter { elements[Int($0)].firstSeen == nil }
      guard let isHarmless = isHarmless(toAdd: new, for: number) else { continue }
      // Also try delaying this read until an element's removal has begun, so that the removal can take effect before
      // the add.
      let waits = new.map { elements[Int($0)] }.filter(\.mayOutliveRemove).map { $0.remove!.begin }
      let bounds = [max(now, observation.interval.begin)] + waits.sorted()
      var last = Int64.min
      for bound in bounds where bound > last {
        guard let moment = earliestMoment(observation, from: max(bound, bounds[0]), before: deadline) else { continue }
        moves.append(((number, moment), isHarmless && waits.isEmpty))
        last = moment
      }
    }
    moves.sort { ($0.move.moment, $0.isHarmless ? 0 : 1) < ($1.move.moment, $1.isHarmless ? 0 : 1) }
    return moves.prefix(moves.first?.isHarmless == true ? 1 : .max).map(\.move)
  }

  /// Whether the search can add these elements now without missing a solution. Returns false if another read might have
  /// to come first, and nil if one certainly has to.
  private func isHarmless(toAdd new: [Int32], for number: Int) -> Bool? {
    var isHarmless = true
    for element in new where isAbsentLeft(elements[Int(element)]) {
      guard let remove = elements[Int(element)].remove else { return nil }
      let stays = max(remove.begin, elements[Int(element)].lastBegin)
      var other = next[observations.count]
      while other != observations.count, observations[other].interval.begin < observations[number].interval.end {
        if observations[other].lacks(element) {
          if observations[other].interval.end < stays { return nil }
          isHarmless = false
        }
        other = next[other]
      }
    }
    return isHarmless
  }

  private func isAbsentLeft(_ element: Element) -> Bool { readsLeft > element.readsLeft || element.missedLeft > 0 }

  private func earliestMoment(_ observation: Observation, from start: Int64, before deadline: Int64) -> Int64? {
    var moment = start
    for element in observation.present {
      guard let add = elements[Int(element)].add else { return nil }
      moment = max(moment, add.begin)
    }
    /// Delays the read until an element that it did not return can have been removed. Returns false if that is
    /// impossible.
    func waitUntilGone(_ number: Int32) -> Bool {
      let element = elements[Int(number)]
      guard let add = element.add, element.firstSeen != nil || add.isRequired && add.end <= moment,
        observation.lacks(number)
      else { return true }
      guard !element.isPresentLeft, let remove = element.remove, add.begin < remove.end else { return false }
      moment = max(moment, remove.begin)
      return true
    }

    if observation.isWhole {
      // Start from the last full read. Any element missing from that read was either removed permanently or not yet
      // added.
      let lastRead = steps.lastIndex { observations[$0.move.observation].isWhole }
      for step in steps[(lastRead ?? 0)...] {
        guard observations[step.move.observation].present.allSatisfy(waitUntilGone) else { return nil }
      }
      let since = lastRead.map { steps[$0].move.moment } ?? -1
      var place = byAddEnd.partitionIndex { elements[Int($0)].add!.end > since }
      while place < byAddEnd.count, elements[Int(byAddEnd[place])].add!.end <= moment {
        guard waitUntilGone(byAddEnd[place]) else { return nil }
        place += 1
      }
    } else if let missed = observation.missed, !waitUntilGone(missed) {
      return nil
    }

    guard moment < deadline else { return nil }
    return observation.present.allSatisfy { canBePresent(elements[Int($0)], at: moment) } ? moment : nil
  }

  /// Whether an element can be in the set at the given time. After its removal completes, that is possible only if the
  /// removal preceded the add, so that the element stays forever.
  private func canBePresent(_ element: Element, at moment: Int64) -> Bool {
    guard let remove = element.remove, remove.end <= moment else { return true }
    return !isAbsentLeft(element)
      && (!remove.isRequired || element.mayOutliveRemove && remove.begin <= element.firstSeen ?? moment)
  }

  private mutating func order(_ move: Move, alternatives: [Move]) {
    let new = observations[move.observation].present.filter { elements[Int($0)].firstSeen == nil }
    for element in new { elements[Int(element)].firstSeen = move.moment }
    steps.append((move, alternatives, new))
    toggleConfiguration(move, new)
    count(move.observation, by: -1)
    next[previous[move.observation]] = next[move.observation]
    previous[next[move.observation]] = previous[move.observation]
  }

  private mutating func undo() -> [Move] {
    let (move, alternatives, new) = steps.removeLast()
    for element in new { elements[Int(element)].firstSeen = nil }
    toggleConfiguration(move, new)
    count(move.observation, by: 1)
    next[previous[move.observation]] = move.observation
    previous[next[move.observation]] = move.observation
    return alternatives
  }

  private mutating func toggleConfiguration(_ move: Move, _ new: [Int32]) {
    configuration.toggle(move.observation)
    for element in new
    where elements[Int(element)].mayOutliveRemove && elements[Int(element)].remove!.begin <= move.moment {
      configuration.toggle(Int(element), 1)
    }
  }
}
