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
    let (offset, tick) = movements[variant]
    settings.pointee.isFixed = true
    settings.pointee.offset = offset
    settings.pointee.tick = tick
    settings.pointee.movedRead = Int64(movedRead ?? -1)
    settings.pointee.position = 0
    defer { settings.pointee = outer }
    return body()
  }

  /// The variants of the time, with the most telling first. A tick changes the time that passes within one step. All amounts are in nanoseconds.
  static let movements: [(offset: Int64, tick: Int64)] = {
    // Each amount is odd in every unit. Deadlines can be from microseconds to fifty years away, in either direction.
    func amount(_ power: Int) -> Int64 { (0..<power).reduce(1_001) { amount, _ in amount * 7 + 2 } }
    let distances = [0] + (1...18).map(amount) + stride(from: 6, through: 18, by: 2).map { -amount($0) }

    // Fake clocks often start at the epoch of Unix or of Foundation, and a step may compare the real time with theirs.
    let seconds: [Int64] = [0, 1, 10, 100, 1_000, 10_000, 100_000, 1_000_000]
    let dates = [0, 978_307_200].flatMap { epoch in seconds.map { (epoch + $0) * 1_000_000_000 - ce_starting_date() } }
    // Steps of a day, an hour, a minute and a second go through the weekdays, the hours and the seconds.
    let positions = (1..<60).map { Int64($0) * 90_061_000_000_000 }
    return distances.map { ($0, 0) } + (0..<6).map { (0, amount(3 * $0)) } + (dates + positions).map { ($0, 0) }
  }()

  /// Runs the body, and returns the stack trace of its read of a clock at some position, if there is one.
  static func read(_ position: Int, in body: () -> Void) -> ce_fault? {
    settings.pointee.position = 0
    settings.pointee.watchedRead = Int64(position + 1)
    body()
    settings.pointee.watchedRead = 0
    return settings.pointee.position > position ? settings.pointee.read : nil
  }
}
