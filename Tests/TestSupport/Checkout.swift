import Foundation

/// The checkout that these tests belong to.
package enum Checkout {
  /// The package in `Tests/Integration` reaches this file through a symbolic link.
  package static let root = URL(filePath: #filePath).resolvingSymlinksInPath().appending(path: "../../..").standardized

  /// The path of a file in `Tests/Scripts/Helpers`.
  package static func script(_ name: String) -> String { root.appending(path: "Tests/Scripts/Helpers/\(name)").path }
}
