import Foundation

/// The environment variables that turn something on. An empty value and `0` mean off.
package enum Switches {
  /// Whether tests overwrite their reference files instead of comparing against them.
  package static let writesReferences: Bool = isOn("DISTCHECK_WRITE_REFERENCE")

  /// Whether the tests run under `Tests/Scripts/Systems/macos/imitate`.
  package static let imitatesMacOS: Bool = isOn("DISTCHECK_TEST_IMITATION")

  package static func isOn(_ name: String, in environment: [String: String] = ProcessInfo.processInfo.environment)
    -> Bool
  {
    !["", "0"].contains(environment[name, default: ""])
  }
}
