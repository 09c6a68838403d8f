import DistCheckKernel
import DistCheckReporting

/// The combinations of a sweep with open ranges, such as `-D nodes=3... --faults crash=0...`.
struct OpenEnds: Sendable {
  struct Axis: Sendable {
    let name: String
    let start: Int
    /// The position among the constants, or among the parts of the fault budget.
    fileprivate let position: Int
    let isFault: Bool

    /// The most steps that can follow the start.
    var length: Int {
      isFault ? FaultBudget.maxOfOneKind - start : min(ConstantSetting.maxCombinations, .max - max(0, start))
    }
  }

  let axes: [Axis]
  /// Each combination of the closed ranges and lists. The open ranges have their first values.
  private let variants: [ConstantValues]
  /// The names of the constants that have several values.
  private let sweptNames: [String]
  private let budget: [Substring]?

  /// Returns nil if no range is open.
  init?(_ settings: [ConstantSetting], faults: String?) {
    budget = faults?.split(separator: ",")
    let constants = settings.enumerated().compactMap { position, setting in
      setting.openStart.map { Axis(name: setting.name, start: $0, position: position, isFault: false) }
    }
    let limits = (budget ?? []).enumerated().compactMap { position, part in
      let sides = part.split(separator: "=")
      let name = sides.count == 1 ? "faults" : String(sides[0])
      return ConstantSetting.start(ofOpenRange: sides.last ?? "").map {
        Axis(name: name, start: $0, position: position, isFault: true)
      }
    }

    axes = constants + limits
    variants = ConstantSetting.combinations(settings)
    sweptNames = settings.filter { $0.openStart != nil || $0.values.count > 1 }.map(\.name)
    if axes.isEmpty { return nil }
  }

  var variantCount: Int { variants.count }

  func constants(at point: SweepPoint) -> ConstantValues {
    var values = variants[point.variant]
    for (axis, steps) in zip(axes, point.steps) where !axis.isFault {
      values[axis.position].value = "\(axis.start + steps)"
    }
    return values
  }

  /// The fault budget, or nil if the model keeps its own.
  func faults(at point: SweepPoint) -> String? {
    guard var parts = budget else { return nil }
    for (axis, steps) in zip(axes, point.steps) where axis.isFault {
      parts[axis.position] = "\(parts[axis.position].contains("=") ? axis.name + "=" : "")\(axis.start + steps)"
    }
    return parts.joined(separator: ",")
  }

  func faultLimits(at point: SweepPoint) -> ConstantValues {
    zip(axes, point.steps).filter(\.0.isFault).map { ($0.name, "\($0.start + $1)") }
  }

  /// The values that differ between combinations.
  func combination(at point: SweepPoint) -> OpenSweepReport.Combination {
    constants(at: point).filter { sweptNames.contains($0.name) } + faultLimits(at: point)
  }
}

/// A combination of an open sweep.
struct SweepPoint: Hashable, Comparable, Sendable {
  /// Which combination of the closed ranges and lists it has.
  var variant: Int
  /// How far it is from the start of each open range.
  var steps: [Int]

  /// The order of the report.
  static func < (left: SweepPoint, right: SweepPoint) -> Bool {
    ([left.variant] + left.steps).lexicographicallyPrecedes([right.variant] + right.steps)
  }

  var isStart: Bool { steps.allSatisfy { $0 == 0 } }

  func moved(along axis: Int, by distance: Int) -> SweepPoint {
    var point = self
    point.steps[axis] += distance
    return point
  }

  /// The axes along which the point has a smaller neighbour.
  var movedAxes: [Int] { steps.indices.filter { steps[$0] > 0 } }

  func isAtLeast(_ other: SweepPoint) -> Bool { variant == other.variant && zip(steps, other.steps).allSatisfy(>=) }
}
