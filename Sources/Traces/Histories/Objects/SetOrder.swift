/// Checks linearizability of a set that is read as a whole, and whose elements are added once and removed at most once.
///
/// Adds and removes of different elements commute, so only the *observations* are ordered: reads and `contains`. Each
/// takes the earliest moment that its elements allow. An add or a remove needs no place in the order, and only bounds
/// these moments. So an unknown outcome costs nothing extra.
///
/// Without removes there is never a choice, and the time is the total size of the reads times the number of concurrent
/// reads. With removes, the orders of concurrent reads are searched.
struct SetOrder {
  private struct Element {
    var add: Interval?
    var remove: Interval?
    /// The number of unordered reads that have the element.
    var readsLeft: Int = 0
    /// The number of unordered calls of `contains` that found the element.
    var foundLeft: Int = 0
    /// The number of unordered calls of `contains` that did not find the element.
    var missedLeft: Int = 0
    /// The moment of the first ordered observation that has the element.
    var firstSeen: Int64?
    /// The latest start time of any observation that contains the element.
    var lastBegin: Int64 = .min
    /// The latest end time of any observation that contains the element.
    var lastEnd: Int64 = .min

    var isPresentLeft: Bool { readsLeft + foundLeft > 0 }

    /// Whether the element may be present after its remove has ended, because the remove came before the add.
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
  /// The observations, in the order in which they began. The unordered ones form a linked list, whose head is the last
  /// link.
  private var observations: [Observation] = []
  private var next: [Int] = []
  private var previous: [Int] = []
  private var readsLeft = 0
  /// The elements whose add certainly happened, sorted by the end of the add.
  private var byAddEnd: [Int32] = []
  private var steps: [(move: Move, alternatives: [Move], newlySeen: [Int32])] = []
  private var configuration = FingerprintSet.Fingerprint()

  /// Fails if an element that is removed is also added or removed twice, or if a reply says that its operation changed
  /// the set.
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

  /// The time in which the first of two adds took effect, or nil if that is not an interval.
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

  /// - Parameter most: The maximum number of choices to visit.
  mutating func run(most: Int = .max, isStopped: () -> Bool) -> LinearizationAnswer {
    let head = observations.count
    var seen = FingerprintSet()
    var blocked = next[head]
    var iterations = 0
    while next[head] != head {
      iterations += 1
      if iterations & 63 == 0, seen.count >= most || isStopped() { return .stopped }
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

  /// The moment of the last step. A moment stands for the time just after the event with that number.
  private var now: Int64 { steps.last?.move.moment ?? -1 }

  /// The remaining observations that begin before any remaining observation has ended.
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

  /// The possible moves, earliest first. If the earliest move rules out nothing, it is the only one returned.
  private func moves(_ ready: [Int], before deadline: Int64) -> [Move] {
    var moves: [(move: Move, isHarmless: Bool)] = []
    for number in ready {
      let observation = observations[number]
      let new = observation.present.filter { elements[Int($0)].firstSeen == nil }
      guard let isHarmless = isHarmless(toAdd: new, for: number) else { continue }
      // A remove can precede the add only if the first observation waits for it to begin.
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

  /// Whether these elements can safely be added now. Returns false if another observation might have to come first, and
  /// nil if one certainly has to.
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
    /// Waits for the remove of an element that has been added by now. Returns false if waiting does not help.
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
      // An element that the last read lacked is either gone for good, or did not have to be added yet.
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

  /// Whether an element can be present at a moment. After its remove has ended, that requires that the remove did
  /// nothing, and the element then stays forever.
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

  /// - Returns: The untried alternatives to the last step.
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
