import Foundation

/// Estimates how long a combination of an open sweep would take, from the searches so far.
///
/// Short times say little, so it first estimates the states. Each step multiplies them by some factor, which is expected
/// to be like that of the same step beside it, or else of the step before it. All sizes and steps are logarithms.
struct SweepCosts {
  struct Search {
    var states: Int
    var seconds: Double
  }

  /// A shorter time says more about the start of a search than about its size.
  private static let measurable: Double = 1
  private static let usualSecondsPerState: Double = 4e-6
  /// The time grows more slowly than the states, because a long search gains more from its shortcuts.
  private static let exponent: Double = 0.9
  /// The factors for a first step, about which nothing is known.
  private static let firstStepOfConstant: Double = 15
  private static let firstStepOfFault: Double = 6
  private static let usualInteraction: Double = 0.05

  private let isFault: [Bool]
  private(set) var finished: [SweepPoint: Search] = [:]
  /// The least time that each combination is believed to need whose search was stopped.
  private var leastSeconds: [SweepPoint: Double] = [:]
  private var sizes: [SweepPoint: Double] = [:]

  /// - Parameter isFault: For each axis, whether it is a limit of the fault budget.
  init(isFault: [Bool]) { self.isFault = isFault }

  mutating func finish(_ point: SweepPoint, _ search: Search) {
    finished[point] = search
    leastSeconds[point] = nil
    sizes = [:]
  }

  /// - Parameter secondsLeft: The search's own estimate, if it has one.
  mutating func stop(_ point: SweepPoint, after seconds: Double, secondsLeft: Double?) {
    leastSeconds[point] = max(1.5 * seconds, secondsLeft.map { seconds + $0 } ?? 3 * seconds)
  }

  mutating func seconds(for point: SweepPoint) -> Double {
    let states = exp(size(at: point))
    let measured = finished.filter { $0.value.seconds >= Self.measurable }
    let smaller = measured.filter { point.isAtLeast($0.key) }
    let guide = (smaller.isEmpty ? measured : smaller).values.max { $0.states < $1.states }
    let estimate = guide.map { $0.seconds * pow(states / Double(max(1, $0.states)), Self.exponent) }
    let least = leastSeconds.filter { point.isAtLeast($0.key) }.values.max() ?? 0
    return max(least, estimate ?? states * secondsPerStateOfShortSearches)
  }

  private var secondsPerStateOfShortSearches: Double {
    finished.values.reduce(Self.usualSecondsPerState) { min($0, max(0.1, $1.seconds) / Double(max(1, $1.states))) }
  }

  // MARK: States

  private mutating func size(at point: SweepPoint) -> Double {
    if let search = finished[point] { return log(Double(max(1, search.states))) }
    if let known = sizes[point] { return known }
    let smaller = point.movedAxes.map { size(at: point.moved(along: $0, by: -1)) }
    let result = smaller.reduce(extrapolation(to: point), max)
    sizes[point] = result
    return result
  }

  /// The growth of the last step along an axis.
  private mutating func step(to point: SweepPoint, along axis: Int) -> Double {
    size(at: point) - size(at: point.moved(along: axis, by: -1))
  }

  private mutating func extrapolation(to point: SweepPoint) -> Double {
    let axes = point.movedAxes
    guard let first = axes.first else { return 0 }
    guard axes.count > 1 else { return size(at: point.moved(along: first, by: -1)) + nextStep(to: point, along: first) }

    var guesses: [Double] = []
    for axis in axes {
      for other in axes where other > axis {
        let sides = sidesOfSquare(below: point, axis, other)
        let growth = sides.own + sides.own * sides.other * interaction(at: point, axis, other)
        guesses.append(size(at: point.moved(along: axis, by: -1)) + growth)
      }
    }
    return guesses.reduce(0, +) / Double(guesses.count)
  }

  private mutating func nextStep(to point: SweepPoint, along axis: Int) -> Double {
    guard point.steps[axis] >= 2 else { return log(isFault[axis] ? Self.firstStepOfFault : Self.firstStepOfConstant) }

    let last = step(to: point.moved(along: axis, by: -1), along: axis)
    // The first step starts from a model in which little happens, and each further fault adds less than the one before.
    guard point.steps[axis] >= 3 else { return 0.7 * last }
    return max(0, last + (last - step(to: point.moved(along: axis, by: -2), along: axis)) / 2)
  }

  /// The two steps from the opposite corner of the square that ends at a point.
  private mutating func sidesOfSquare(below point: SweepPoint, _ axis: Int, _ other: Int) -> (
    own: Double, other: Double
  ) {
    let own = step(to: point.moved(along: other, by: -1), along: axis)
    return (max(0, own), max(0, step(to: point.moved(along: axis, by: -1), along: other)))
  }

  /// How much more two steps add together than each by itself, relative to their product, judging by the smaller
  /// neighbours. Small steps thus hardly affect each other, however many of them there are.
  private mutating func interaction(at point: SweepPoint, _ axis: Int, _ other: Int) -> Double {
    var excess: Double = Self.usualInteraction
    var products: Double = 1
    for neighbour in point.movedAxes.map({ point.moved(along: $0, by: -1) })
    where neighbour.steps[axis] > 0 && neighbour.steps[other] > 0 && finished[neighbour] != nil {
      let sides = sidesOfSquare(below: neighbour, axis, other)
      excess += step(to: neighbour, along: axis) - sides.own
      products += sides.own * sides.other
    }
    return excess / products
  }
}
