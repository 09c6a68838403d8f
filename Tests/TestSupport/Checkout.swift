import Foundation

/// The checkout that these tests belong to.
package enum Checkout {
  /// The root folder. Symbolic links are resolved because the package in `Tests/Integration` links to this file.
  package static let root = URL(filePath: #filePath).resolvingSymlinksInPath().appending(path: "../../..").standardized

  /// The path of a file in `Tests/Scripts/Helpers`.
  package static func script(_ name: String) -> String { root.appending(path: "Tests/Scripts/Helpers/\(name)").path }
}
