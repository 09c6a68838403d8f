import Foundation

/// How many seeds the tests try, and how large their systems are.
///
/// There are three levels:
/// - *Small* is a plain `swift test`. Its build is not optimised, so a test should take at most a few seconds.
/// - *CI* applies if `DISTCHECK_CI` is set, or if `DISTCHECK_TEST_SCALE` is above 1. The scripts in
///   `Tests/Scripts/Mutation` rely on the seeds and sizes of this level to detect their seeded bugs.
/// - *Nightly* applies once `DISTCHECK_TEST_SCALE` reaches `Scale.nightly`, and tries everything.
package enum Scale {
  package static let nightly = 20

  /// The value of `DISTCHECK_TEST_SCALE`, which multiplies the number of seeds. The default is 1.
  package static let factor: Int = {
    guard let text = ProcessInfo.processInfo.environment["DISTCHECK_TEST_SCALE"] else { return 1 }
    guard let factor = Int(text), factor >= 1 else { fatalError("DISTCHECK_TEST_SCALE=\(text): must be at least 1") }
    return factor
  }()

  /// Whether this is a plain `swift test`, which runs the smallest version of each test.
  package static var isSmall: Bool { !Requirement.isCI && factor == 1 }

  package static var isNightly: Bool { factor >= nightly }

  /// The seeds or cases to try: the first `count` times `factor`, or all of them at the nightly level.
  package static func first<Cases: Collection>(_ count: Int, of cases: Cases) -> [Cases.Element] {
    Array(cases.prefix(isNightly ? cases.count : count * factor))
  }

  /// The same as `first(_:of:)` with the count `ci`, except that a plain `swift test` tries only `small` cases.
  package static func first<Cases: Collection>(small: Int, ci: Int, of cases: Cases) -> [Cases.Element] {
    first(isSmall ? small : ci, of: cases)
  }

  /// A size that changes only at the nightly level.
  package static func size(_ usual: Int, nightly large: Int) -> Int { isNightly ? large : usual }

  /// A size for each level. Without a nightly size, the nightly level uses the size for CI.
  package static func size(small: Int, ci: Int, nightly large: Int? = nil) -> Int {
    isSmall ? small : size(ci, nightly: large ?? ci)
  }

  /// Every `step`th case in a plain `swift test`, and all cases at the other levels.
  package static func every<Case>(small step: Int, of cases: [Case]) -> [Case] {
    stride(from: 0, to: cases.count, by: isSmall ? step : 1).map { cases[$0] }
  }

  /// The lengths at which to cut a text, in a test of truncated input.
  ///
  /// Below the nightly level, a word is only cut before it, after its first letter, and at its end.
  package static func cuts(of text: some Sequence<UInt8>, in lengths: some Sequence<Int>) -> [Int] {
    let isLetter = text.map { Character(Unicode.Scalar($0)).isLetter }
    return lengths.filter { length in
      if isNightly || length < 2 || length >= isLetter.count { return true }
      return isLetter[(length - 2)...length].contains(false)
    }
  }

  /// How many seeds must lead to some outcome, so that a random test is not vacuous.
  ///
  /// Small samples vary more. So below the nightly level, a third of the proportional share is enough. The result does
  /// not allow for the even smaller samples of `first(small:ci:of:)`.
  ///
  /// - Parameter count: The number required when all seeds are tried.
  package static func share(of count: Int) -> Int { isNightly ? count : count * factor / (3 * nightly) }
}
