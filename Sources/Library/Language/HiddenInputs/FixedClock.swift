import CDistCheckEngine

/// Controls the time that a specification sees.
///
/// Steps and properties read the real clock, except in the test of whether they depend on it. Code that sets a model up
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

  /// Runs the body at the starting time, or at another one if the variant is not 0.
  ///
  /// - Parameter movedRead: The position of the only read that gets the other time.
  static func run<Result>(variant: Int, movedRead: Int?, _ body: () -> Result) -> Result {
    let settings = settings
    let outer = settings.pointee
    let (offset, tick) = movement(inVariant: variant)
    settings.pointee.isFixed = true
    settings.pointee.offset = offset
    settings.pointee.tick = tick
    settings.pointee.movedRead = Int64(movedRead ?? -1)
    settings.pointee.position = 0
    defer { settings.pointee = outer }
    return body()
  }

  /// Deadlines can be anywhere from microseconds to fifty years away, in either direction. The ticks change the time that
  /// passes within one step. All amounts are in nanoseconds, and are odd in every unit.
  private static func movement(inVariant variant: Int) -> (offset: Int64, tick: Int64) {
    func amount(_ power: Int) -> Int64 { (0..<power).reduce(1_001) { amount, _ in amount * 7 + 2 } }
    return switch variant {
    case 0: (0, 0)
    case ...18: (amount(variant), 0)
    case ...25: (-amount(2 * (variant - 18) + 4), 0)
    default: (0, amount(3 * (variant - 26)))
    }
  }

  /// Runs the body, and returns the stack trace of its read of a clock at some position, if there is one.
  static func read(_ position: Int, in body: () -> Void) -> ce_fault? {
    settings.pointee.position = 0
    settings.pointee.watchedRead = Int64(position + 1)
    body()
    settings.pointee.watchedRead = 0
    return settings.pointee.position > position ? settings.pointee.read : nil
  }
}
