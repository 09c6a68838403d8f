import CDistCheckEngine
import DistCheckKernel

/// Tests whether a model's behaviour depends on Swift's random numbers, and finds the line that draws them.
///
/// A draw can be harmless, such as one for an identifier in a log message. Each part that draws is therefore evaluated
/// with several sequences of numbers.
struct RandomNumberCheck {
  private typealias Difference = HiddenInputCheck.Difference

  static let reason: String = """
    its result depends on a random number; make the number a parameter of the action, or add \
    `.accepting(.fixedRandomNumbers)` to the model to check only one sequence of numbers
    """

  private static var sequenceCount: UInt64 { 32 }
  /// The number of parts and states that are evaluated with all sequences.
  private static var workLimit: Int { 2_048 }

  let check: HiddenInputCheck

  func run() throws(HiddenInputCheck.Difference) {
    guard ce_has_drawn_randomness(), !check.system.fixedInputs.contains(.fixedRandomNumbers) else { return }
    let remarkCount = check.remarks.count
    try testParts()
    try testSetup()

    // The search has drawn numbers, but only in states that are not in the sample.
    if check.remarks.count == remarkCount && ProgramTraits.ownsProcess && !check.sample.isComplete {
      remark(on: "the model", at: nil)
    }
  }

  private func testParts() throws(Difference) {
    let digest = BehaviourDigest(check.system)
    var work = 0
    for (index, entry) in check.sample.entries.enumerated() where work < Self.workLimit && !check.limit.isReached {
      var behaviour = BehaviourDigest.Behaviour(isWithinConstraint: true)
      guard FixedRandomNumbers.firstDraw(in: { behaviour = digest.behaviour(in: entry.state) }) != nil else { continue }

      for (number, part) in digest.parts.enumerated() {
        func hash(_ seed: UInt64) -> UInt64 {
          FixedRandomNumbers.fromStart(ofSequence: seed) {
            digest.evaluate(number, in: entry.state, given: behaviour).hash
          }
        }
        guard let draw = FixedRandomNumbers.firstDraw(in: { _ = hash(0) }) else { continue }

        work += 1
        if Self.dependsOnSequence(hash) {
          throw blaming(draw, Difference(place: part.name, location: part.location, state: index))
        }
        remark(on: part.name, at: part.location)
      }
    }
  }

  private func testSetup() throws(Difference) {
    func hash(_ seed: UInt64) -> UInt64 {
      guard let copy = FixedRandomNumbers.fromStart(ofSequence: seed, { check.unverifiedCopy() }) else { return 0 }
      let behaviours = copy.run { digest in
        check.sample.entries.prefix(16).flatMap { digest.behaviour(in: $0.state).hashes }
      }
      return BehaviourDigest.hash(of: [copy.digest.outline, copy.digest.system.hashOfInitialStates] + behaviours)
    }

    guard let draw = FixedRandomNumbers.firstDraw(in: { _ = check.unverifiedCopy() }) else { return }
    if Self.dependsOnSequence(hash) {
      throw blaming(draw, Difference(place: "specification", location: check.model.location))
    }
    remark(on: "setting up the model", at: nil)
  }

  /// If a result changes even with the same numbers, a later test finds the cause.
  private static func dependsOnSequence(_ hash: (_ seed: UInt64) -> UInt64) -> Bool {
    let expected = hash(0)
    return (1..<sequenceCount).contains { hash($0) != expected } && hash(0) == expected
  }

  private func blaming(_ draw: ce_fault, _ difference: Difference) -> Difference {
    var blamed = difference
    blamed.reason = Self.reason
    blamed.frames = EvaluationError(draw).frames
    return blamed
  }

  private func remark(on subject: String, at location: SourceLocation?) {
    check.remark(
      "\(subject) draws random numbers; the verdict assumes that they do not affect the behaviour", at: location)
  }
}
