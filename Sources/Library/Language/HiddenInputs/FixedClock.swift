import CDistCheckEngine

/// Controls the time that a specification sees.
///
/// Steps and properties read the real clock, except in `muchLater`. Code that sets a model up
/// always reads the time at which the command started, so that a fake clock has the same start in every copy of a model.
package enum FixedClock {
  private static var settings: UnsafeMutablePointer<ce_clock> { ce_current_clock() }

  /// Whether the clocks can be watched on this system. The first use takes control of them.
  package static var isAvailable: Bool { ce_intercept_clocks() }

  /// Runs code that computes constants or initial states.
  package static func atStartingTime<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
    _ = isAvailable
    settings.pointee.setupDepth += 1
    defer { settings.pointee.setupDepth -= 1 }
    return try body()
  }

  /// Runs the body as if ten years had passed. Each smaller unit of the time differs too.
  static func muchLater<Result>(_ body: () -> Result) -> Result {
    settings.pointee.offset = 315_665_783_123_456_789
    defer { settings.pointee.offset = 0 }
    return body()
  }
}
