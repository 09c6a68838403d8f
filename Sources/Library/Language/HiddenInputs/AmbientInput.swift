import CDistCheckEngine
import DistCheckKernel

/// A hidden input that any code can ask the system for, and whose every use we can watch and control.
enum AmbientInput: CaseIterable {
  /// This comes first, because varying the random numbers varies the UUIDs too.
  case uuids
  case randomNumbers
  case clock

  /// Whether any evaluation in this process has used the input.
  var wasUsed: Bool { self == .clock ? ce_has_read_clock() : ce_has_drawn_randomness() }

  var work: SideWork { self == .clock ? .clock : .randomNumbers }

  var reason: String {
    switch self {
    case .uuids:
      """
      its result depends on `UUID()`, which differs in every run; make the identifier from the state instead, for \
      example from the node's name and a counter, and pass it to the code that needs it
      """
    case .randomNumbers:
      """
      its result depends on a random number; make the number a parameter of the action, or add \
      `.accepting(.fixedRandomNumbers)` to the model to check only one sequence of numbers
      """
    case .clock:
      """
      its result depends on the real clock, which the search does not control; keep the time in the state, advance it \
      in an action, and pass it to the code that needs it
      """
    }
  }

  /// What a verdict assumes about code that uses the input without a visible effect.
  func assumption(about subject: String) -> String {
    self == .clock
      ? "\(subject) reads the clock; the verdict assumes that the time does not affect the behaviour"
      : "\(subject) draws random numbers; the verdict assumes that they do not affect the behaviour"
  }

  /// Runs the body with one value of this input, while the other inputs stay fixed. In variant 0, all are as a model
  /// with fixed inputs sees them.
  func fixed<Result>(variant: Int, movedRead: Int? = nil, _ body: () -> Result) -> Result {
    FixedRandomNumbers.fromStart(
      ofSequence: self == .randomNumbers ? UInt64(variant) : 0, uuids: self == .uuids ? UInt64(variant) : 0
    ) {
      FixedClock.run(variant: self == .clock ? variant : 0, movedRead: movedRead, body)
    }
  }

  /// The stack trace of the body's first use of the input, or nil if it has none.
  func firstUse(in body: () -> Void) -> ce_fault? {
    fixed(variant: 0) {
      self == .clock
        ? FixedClock.read(0, in: body) : FixedRandomNumbers.firstDraw(onlyUUIDs: self == .uuids, in: body)
    }
  }

  /// The stack trace of a use that changes the hash when this input alone is changed. Returns nil if there is none, or
  /// if the hash changes even with the same input.
  ///
  /// - Parameter isThorough: Whether to try all variants of the clock, or eight times as many sequences of numbers.
  func cause(of hash: () -> UInt64, isThorough: Bool = true) -> ce_fault? {
    let variantCount = !isThorough || self == .uuids ? 32 : self == .clock ? FixedClock.movements.count : 256
    let expected = fixed(variant: 0, hash)
    guard let variant = (1..<variantCount).first(where: { fixed(variant: $0, hash) != expected }),
      (0..<8).allSatisfy({ _ in fixed(variant: 0, hash) == expected })
    else { return nil }

    // An earlier read may only be for a log message.
    if self == .clock, let read = (0..<16).first(where: { fixed(variant: variant, movedRead: $0, hash) != expected }) {
      return fixed(variant: 0) { FixedClock.read(read) { _ = hash() } }
    }
    return firstUse { _ = hash() }
  }

  /// Ends the current evaluation with an error if one of the inputs changes a hash.
  static func failIfOneChanges(_ hash: () -> UInt64) {
    for input in allCases where input.wasUsed {
      guard var use = input.cause(of: hash) else { continue }
      ce_begin_failure_at(&use)
      ce_fail(input.reason, "")
    }
  }
}
