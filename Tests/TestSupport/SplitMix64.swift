/// A seeded generator, so that a failure can be repeated (Steele, Lea, Flood 2014).
public struct SplitMix64: RandomNumberGenerator {
  private var state: UInt64

  public init(seed: Int) { state = UInt64(truncatingIfNeeded: seed) }

  /// Without the optimiser, `>>` would be a call of generic code.
  public mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var word = state
    word = (word ^ word &>> 30) &* 0xBF58_476D_1CE4_E5B9
    word = (word ^ word &>> 27) &* 0x94D0_49BB_1331_11EB
    return word ^ word &>> 31
  }
}

extension SplitMix64 {
  /// A number below a limit that depends only on the arguments.
  public static func answer(to question: [Int], seed: Int, multiplier: Int, below limit: Int) -> Int {
    var hash = seed
    var index = 0
    // Without the optimiser, `while` is ten times as fast as `reduce`.
    while index < question.count {
      hash = hash &* multiplier &+ question[index]
      index += 1
    }
    var random = SplitMix64(seed: hash)
    return Int(random.next() % UInt64(limit))
  }

  public mutating func chance(_ probability: Double) -> Bool { Double.random(in: 0..<1, using: &self) < probability }
}
