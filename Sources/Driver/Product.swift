import Foundation

/// Which distcheck this is.
package enum Product {
  /// That of the newest section of the changelog.
  package static let version = "0.4.0"

  /// With the commit that `./install` has built, since every commit can be released.
  package static var description: String {
    let file = Installation.folder?.appending(path: "commit")
    let commit = file.flatMap { try? String(contentsOf: $0, encoding: .utf8) }?.prefix { !$0.isNewline } ?? ""
    return commit.isEmpty ? version : "\(version) (\(commit))"
  }

  /// Whether it was built to search, or only to be tried out and tested.
  package static var isOptimized: Bool {
    #if DEBUG
      false
    #else
      true
    #endif
  }
}
