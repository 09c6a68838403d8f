import Foundation

/// Estimates how long a combination of an open sweep would take, from the searches so far.
///
/// Each step multiplies the time by some factor, so the estimates extrapolate its logarithm. A step is expected to cost as
/// much as the same step has cost beside it, or else as the step before it.
struct SweepCosts {
  struct Search {
    var states: Int
    var seconds: Double
  }

  /// A shorter time says more about the start of a search than about its size.
  private static let measurable: Double = 0.3
  private static let usualSecondsPerState: Double = 2e-6
  /// The factors for a first step, about which nothing is known.
  private static let firstStepOfConstant: Double = 15
  private static let firstStepOfFault: Double = 6

  private let isFault: [Bool]
  private(set) var finished: [SweepPoint: Search] = [:]
  /// The least time that each combination is believed to need whose search was stopped.
  private var leastSeconds: [SweepPoint: Double] = [:]
  private var secondsPerState: Double = usualSecondsPerState
  private var logarithms: [SweepPoint: Double] = [:]

  /// - Parameter isFault: For each axis, whether it is a limit of the fault budget.
  init(isFault: [Bool]) { self.isFault = isFault }

  mutating func finish(_ point: SweepPoint, _ search: Search) {
    finished[point] = search
    leastSeconds[point] = nil
    // Short searches do without the shortcuts that speed up long ones, so the shortest measurable one is most like them.
    let measured = finished.values.filter { $0.seconds >= Self.measurable }.min { $0.states < $1.states }
    secondsPerState = measured.map { $0.seconds / Double(max(1, $0.states)) } ?? Self.usualSecondsPerState
    logarithms = [:]
  }

  /// - Parameter secondsLeft: The search's own estimate, if it has one.
  mutating func stop(_ point: SweepPoint, after seconds: Double, secondsLeft: Double?) {
    leastSeconds[point] = max(1.5 * seconds, secondsLeft.map { seconds + $0 } ?? 3 * seconds)
    logarithms = [:]
  }

  mutating func seconds(for point: SweepPoint) -> Double { exp(logarithm(at: point)) }

  private mutating func logarithm(at point: SweepPoint) -> Double {
    if let known = logarithms[point] { return known }
    let result: Double
    if let search = finished[point] {
      let byStates = min(Self.measurable, Double(max(1, search.states)) * secondsPerState)
      result = log(search.seconds >= Self.measurable ? search.seconds : byStates)
    } else {
      let smaller = point.movedAxes.map { logarithm(at: point.moved(along: $0, by: -1)) }
      result = (smaller + [extrapolation(to: point), leastSeconds[point].map(log)].compactMap(\.self)).max()!
    }
    logarithms[point] = result
    return result
  }

  /// The logarithm of the factor by which the last step along an axis has multiplied the time.
  private mutating func step(to point: SweepPoint, along axis: Int) -> Double {
    logarithm(at: point) - logarithm(at: point.moved(along: axis, by: -1))
  }

  private mutating func extrapolation(to point: SweepPoint) -> Double {
    let axes = point.movedAxes
    guard let first = axes.first else { return log(Self.measurable) }
    guard axes.count > 1 else {
      return logarithm(at: point.moved(along: first, by: -1)) + nextStep(to: point, along: first)
    }

    var guesses: [Double] = []
    for axis in axes {
      for other in axes where other > axis {
        let beside = step(to: point.moved(along: other, by: -1), along: axis)
        guesses.append(logarithm(at: point.moved(along: axis, by: -1)) + beside + interaction(at: point, axis, other))
      }
    }
    return guesses.reduce(0, +) / Double(guesses.count)
  }

  private mutating func nextStep(to point: SweepPoint, along axis: Int) -> Double {
    guard point.steps[axis] >= 2 else { return log(isFault[axis] ? Self.firstStepOfFault : Self.firstStepOfConstant) }

    let last = step(to: point.moved(along: axis, by: -1), along: axis)
    // Each further fault adds less than the one before.
    guard point.steps[axis] >= 3 else { return isFault[axis] ? 0.7 * last : last }
    return max(0, last + (last - step(to: point.moved(along: axis, by: -2), along: axis)) / 2)
  }

  /// How much dearer a step along one axis becomes through a step along another, judging by the smaller neighbours.
  private mutating func interaction(at point: SweepPoint, _ axis: Int, _ other: Int) -> Double {
    let neighbours = point.movedAxes.map { point.moved(along: $0, by: -1) }
      .filter { $0.steps[axis] > 0 && $0.steps[other] > 0 && finished[$0] != nil }
    let known = neighbours.map { step(to: $0, along: axis) - step(to: $0.moved(along: other, by: -1), along: axis) }
    return known.isEmpty ? log(1.5) : 0.8 * known.reduce(0, +) / Double(known.count)
  }
}
