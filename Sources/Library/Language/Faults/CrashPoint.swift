import DistCheckKernel

/// A point within an effect at which a node can crash. As a parameter of an action, it gives the action an instance for
/// each such crash, and one without a crash. The instances with a crash are faults:
///
/// ```swift
/// Action("Vote", for: Server.self, CrashPoint<1>.self) { s, i, _ in
///   s.votedFor[i] == nil
/// } then: { s, i, crash in
///   s.votedFor[i] = s.candidate
///   if crash.comes(1) { return s.memory[i] = Memory() }   // the vote is on disk, and nobody hears of it
///   s.network.send(.vote(i))
/// }
/// ```
/// Points are numbered from 1. A value takes one byte.
@frozen
public struct CrashPoint<let points: Int>: Finite, Equatable {
  @usableFromInline let raw: UInt8

  /// Whether the node crashes at this point.
  @inlinable @inline(__always)
  public func comes(_ point: Int) -> Bool { Int(raw) == point }

  @inlinable @inline(__always)
  public static var count: Int {
    if points < 1 || points > 254 { specificationFailure("a CrashPoint must have 1 to 254 points, not %", points) }
    return points &+ 1
  }

  @inlinable @inline(__always)
  public init(ordinal: Int) {
    checkOrdinal(ordinal, of: Self.count)
    self.init(uncheckedOrdinal: ordinal)
  }

  @inlinable @inline(__always)
  public init(uncheckedOrdinal ordinal: Int) { raw = UInt8(truncatingIfNeeded: ordinal) }  // at most 254

  @inlinable @inline(__always)
  public var ordinal: Int { Int(raw) }

  @inlinable @inline(__always)
  public static var hasCheckedOrdinals: Bool { true }
}

extension CrashPoint: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    Layout(Self.self, .ordinal((0..<count).map { .name($0 == 0 ? "no crash" : "crash at \($0)") }))
  }
}

/// Lets lowering recognise a `CrashPoint`, whatever its number of points.
private protocol AnyCrashPoint {}

extension CrashPoint: AnyCrashPoint {}

extension ActionTable {
  /// Like `markingCrashes(_:)`, for an action that also has a parameter from a Swift collection.
  func markingCrashes(among parameters: [ChosenParameter]) -> ActionTable {
    guard fault == nil, let point = parameters.first(where: { $0.type is any AnyCrashPoint.Type }) else { return self }

    var table = self
    table.fault = .crash
    table.isFaulty = { state, instance in
      var ordinal: UInt64 = 0
      _ = point.write(state, instance, &ordinal)
      return ordinal != 0
    }
    return table
  }

  /// If the action has a `CrashPoint` parameter, returns a copy in which the instances that crash are marked as faults.
  func markingCrashes(_ parameters: Parameters) -> ActionTable {
    guard fault == nil, let position = parameters.types.firstIndex(where: { $0 is any AnyCrashPoint.Type }) else {
      return self
    }
    var table = self
    let counts = parameters.counts()
    let before = counts[..<position].reduce(1, *)
    let count = counts[position]
    table.fault = .crash
    table.isFaulty = { _, ordinal in ordinal / before % count != 0 }
    table.isFaultyByOrdinal = true
    return table
  }
}
