import CDistCheckEngine
import DistCheckKernel

/// Tests whether a model's behaviour depends on random numbers or on the clock, and finds the line that uses them.
///
/// A use can be harmless, such as one for a log message. Each part that uses the input is therefore evaluated with
/// several of its values.
struct AmbientInputCheck {
  private typealias Difference = HiddenInputCheck.Difference

  /// The number of parts and states that are evaluated with all values.
  private static var workLimit: Int { 2_048 }
  /// For each part, the number of states in which it is tested thoroughly.
  private static var thoroughTests: Int { 16 }

  let input: AmbientInput
  let check: HiddenInputCheck

  func run() throws(HiddenInputCheck.Difference) {
    var isFound = try testParts()
    if input != .clock, try testSetup() { isFound = true }

    // The run has used the input, but only in states that are not in the sample.
    if !isFound && input != .uuids && ProgramTraits.ownsProcess && !check.sample.isComplete {
      check.assume(input.assumption(about: "the model"))
    }
  }

  /// Returns whether a part uses the input.
  private func testParts() throws(Difference) -> Bool {
    let digest = BehaviourDigest(check.system)
    // A part that uses the input in every state must not use up the work of the others.
    var work = [Int](repeating: 0, count: digest.parts.count)
    var tests = work
    let limit = max(StepSample.firingsPerAction, Self.workLimit / digest.parts.count)

    for (index, entry) in check.sample.entries.enumerated() where !check.limit.isReached {
      // A stack trace is slow, so only the parts that have work left are watched.
      let behaviour = input.fixed(variant: 0) { digest.behaviour(in: entry.state) }
      for (number, part) in digest.parts.enumerated() where work[number] < limit || entry.isRare {
        func hash() -> UInt64 { digest.evaluate(number, in: entry.state, given: behaviour).hash }
        guard input.firstUse(in: { _ = hash() }) != nil else { continue }

        tests[number] += 1
        if !entry.isRare { work[number] += 1 }
        if let use = input.cause(of: hash, isThorough: tests[number] <= Self.thoroughTests) {
          throw blaming(use, Difference(place: part.name, location: part.location, state: index))
        }
        check.assume(input.assumption(about: part.name), at: part.location)
      }
    }
    return tests.contains { $0 > 0 }
  }

  /// Returns whether setting up the model uses the input.
  private func testSetup() throws(Difference) -> Bool {
    func hash() -> UInt64 {
      guard let copy = check.unverifiedCopy() else { return 0 }
      let behaviours = copy.run { digest in
        check.sample.entries.prefix(16).flatMap { digest.behaviour(in: $0.state).hashes }
      }
      return BehaviourDigest.hash(of: [copy.digest.outline, copy.digest.system.hashOfInitialStates] + behaviours)
    }

    guard input.firstUse(in: { _ = check.unverifiedCopy() }) != nil else { return false }
    if let use = input.cause(of: hash) {
      throw blaming(use, Difference(place: "specification", location: check.model.location))
    }
    check.assume(input.assumption(about: "setting up the model"))
    return true
  }

  private func blaming(_ use: ce_fault, _ difference: Difference) -> Difference {
    var blamed = difference
    blamed.reason = input.reason
    blamed.frames = EvaluationError(use).frames
    return blamed
  }
}
