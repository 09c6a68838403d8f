import Foundation

/// How much the tests try: `DISTCHECK_TEST_SCALE`, 1 by default. At `Scale.nightly` they try everything.
package enum Scale {
  package static let nightly = 20

  package static let factor: Int = {
    guard let text = ProcessInfo.processInfo.environment["DISTCHECK_TEST_SCALE"] else { return 1 }
    guard let factor = Int(text), factor >= 1 else { fatalError("DISTCHECK_TEST_SCALE=\(text): must be at least 1") }
    return factor
  }()

  /// Whether this is a plain `swift test`, which skips the slow tests and runs each comparison in its small form.
  package static var isSmall: Bool { !Requirement.isCI && factor == 1 }

  package static var isNightly: Bool { factor >= nightly }

  /// The seeds or cases to try: `count` for each unit of the scale, and all at the nightly scale.
  package static func first<Cases: Collection>(_ count: Int, of cases: Cases) -> [Cases.Element] {
    Array(cases.prefix(isNightly ? cases.count : count * factor))
  }

  /// A size that is small below the nightly scale.
  package static func size(_ small: Int, nightly large: Int) -> Int { isNightly ? large : small }

  /// How many seeds must lead to some outcome, so that a random test is not vacuous.
  ///
  /// Small samples vary more. So below the nightly scale, a third of the proportional share is enough.
  ///
  /// - Parameter count: The number for all seeds.
  package static func share(of count: Int) -> Int { isNightly ? count : count * factor / (3 * nightly) }
}
