/// Decides which combination an open sweep checks next, and for how long.
///
/// A combination is *open* once all its smaller neighbours are done. The cheapest one comes next, counting the time
/// that has led up to it. Otherwise a direction that grows slowly would keep all others waiting.
struct SweepPlan {
  enum Outcome {
    case finished(SweepCosts.Search)
    /// The search has used up its turn.
    case stopped(after: Double, secondsLeft: Double?)
    /// The search has reached a limit that more time would not lift.
    case tooLarge
    /// An assumption is false. It may be true again for larger values.
    case excluded
    /// The model has shown the violation that it expects, so its variant needs no larger combination.
    case settled
  }

  struct Turn: Equatable {
    let point: SweepPoint
    let seconds: Double
  }

  private struct Candidate {
    let point: SweepPoint
    /// The time that the smaller combinations have taken.
    let prelude: Double
    /// The length of its latest turn, if it has had one.
    var lastTurn: Double?
  }

  /// What any search costs, however small.
  private static let overhead: Double = 0.2
  /// A search is stopped once it has taken this many times its estimate, if another one is waiting.
  private static let tolerance: Double = 3
  private static let shortestTurn: Double = 3
  private static let mostExcludedInARow: Int = 50

  private let lengths: [Int]
  private let isFault: [Bool]
  private var costs: SweepCosts
  private var candidates: [Candidate]
  private var done: Set<SweepPoint> = []
  private var seen: Set<SweepPoint> = []
  /// The variants that have had a search.
  private var searched: Set<Int> = []
  private var excludedInARow: [Int: Int] = [:]

  /// - Parameter axes: For each open range, the most steps that it can take, and whether it is a limit of faults.
  init(variants: Int, axes: [(length: Int, isFault: Bool)]) {
    lengths = axes.map(\.length)
    isFault = axes.map(\.isFault)
    costs = SweepCosts(isFault: isFault)
    candidates = (0..<variants).map {
      Candidate(point: SweepPoint(variant: $0, steps: axes.map { _ in 0 }), prelude: 0)
    }
  }

  /// Whether some combination could still be checked if there were time.
  var hasCandidates: Bool { !candidates.isEmpty && done.count < ConstantSetting.maxCombinations }

  func hasCandidates(ofVariant variant: Int) -> Bool { candidates.contains { $0.point.variant == variant } }

  /// The starts of the ranges that have not been checked.
  var openStarts: [SweepPoint] { candidates.map(\.point).filter(\.isStart) }

  /// - Parameter compilation: The time that a combination would have to wait for the compiler.
  mutating func next(timeLeft: Double, compilation: (SweepPoint) -> Double) -> Turn? {
    guard hasCandidates, timeLeft > 0 else { return nil }

    // The user has asked for the first combination of each variant, whatever it costs.
    let firsts = candidates.map(\.point).filter { !searched.contains($0.variant) }
    if let first = firsts.first {
      return Turn(point: first, seconds: timeLeft / Double(Set(firsts.map(\.variant)).count))
    }

    // A constant that adds no states can still change a property, so it gets the time that is left over.
    let growing = candidates.filter { !addsNothing($0.point) }
    return cheapest(of: growing, timeLeft, compilation) ?? cheapest(of: candidates, timeLeft, compilation)
  }

  private mutating func cheapest(of candidates: [Candidate], _ timeLeft: Double, _ compilation: (SweepPoint) -> Double)
    -> Turn?
  {
    let priced = candidates.map { candidate in
      (candidate: candidate, search: costs.seconds(for: candidate.point), rest: timeLeft - compilation(candidate.point))
    }.filter { $0.rest > Self.overhead + 1.5 * ($0.candidate.lastTurn ?? 0) }
    let fitting = priced.filter { $0.search + Self.overhead <= $0.rest }

    // An estimate can be too high, and time that nothing else needs costs nothing.
    let choices = fitting.isEmpty ? priced.filter { $0.search <= Self.tolerance * $0.rest } : fitting
    guard
      let best = choices.min(by: {
        $0.search + $0.candidate.prelude - $0.rest < $1.search + $1.candidate.prelude - $1.rest
      })
    else { return nil }

    let usual = max(Self.shortestTurn, Self.tolerance * best.search)
    return Turn(point: best.candidate.point, seconds: fitting.count > 1 ? min(usual, best.rest) : best.rest)
  }

  mutating func record(_ outcome: Outcome, of point: SweepPoint) {
    guard let index = candidates.firstIndex(where: { $0.point == point }) else { return }
    if case .excluded = outcome {} else { searched.insert(point.variant) }
    switch outcome {
    case .stopped(let seconds, let secondsLeft):
      candidates[index].lastTurn = seconds
      return costs.stop(point, after: seconds, secondsLeft: secondsLeft)
    case .tooLarge:
      candidates.remove(at: index)
      return
    case .finished(let search):
      costs.finish(point, search)
      excludedInARow[point.variant] = 0
    case .excluded where excludedInARow[point.variant, default: 0] < Self.mostExcludedInARow:
      excludedInARow[point.variant, default: 0] += 1
    case .excluded, .settled: return candidates.removeAll { $0.point.variant == point.variant }
    }

    candidates.remove(at: index)
    done.insert(point)
    for axis in lengths.indices where point.steps[axis] < lengths[axis] { open(point.moved(along: axis, by: 1)) }
  }

  private mutating func open(_ point: SweepPoint) {
    let neighbours = point.movedAxes.map { point.moved(along: $0, by: -1) }
    let hasUnusedFaults = point.movedAxes.contains { isFault[$0] && hasStoppedGrowing(point, along: $0) }
    guard !hasUnusedFaults, neighbours.allSatisfy({ done.contains($0) || addsNothing($0) }),
      seen.insert(point).inserted
    else { return }

    let prelude = done.filter(point.isAtLeast).reduce(0) { $0 + Self.overhead + (costs.finished[$1]?.seconds ?? 0) }
    candidates.append(Candidate(point: point, prelude: prelude))
  }

  private func addsNothing(_ point: SweepPoint) -> Bool {
    point.movedAxes.contains { hasStoppedGrowing(point, along: $0) }
  }

  /// Whether the last checked steps toward a point have added no states. The count of faults is part of a state, so one
  /// such step shows that no behaviour can use more faults. A constant gets more chances, because it may be divided.
  private func hasStoppedGrowing(_ point: SweepPoint, along axis: Int) -> Bool {
    let count = isFault[axis] ? 2 : 4
    let states = (1..<point.steps[axis] + 1).lazy.compactMap {
      costs.finished[point.moved(along: axis, by: -$0)]?.states
    }
    let latest = Array(states.prefix(count))
    return latest.count == count && Set(latest).count == 1
  }

  // MARK: Results

  /// The estimated time for the next value in each direction; nil where that seems to add no states.
  mutating func nextSteps(from point: SweepPoint) -> [(axis: Int, seconds: Double?)] {
    lengths.indices.filter { point.steps[$0] < lengths[$0] }.compactMap { axis in
      let next = point.moved(along: axis, by: 1)
      if done.contains(next) { return nil }
      return (axis, hasStoppedGrowing(next, along: axis) ? nil : costs.seconds(for: next) + Self.overhead)
    }
  }
}
