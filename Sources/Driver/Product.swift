import Foundation

/// Which distcheck this is.
package enum Product {
  /// That of the newest section of the changelog.
  package static let version = "0.4.0"

  /// With the commit that `./install` has built, since every commit can be released.
  package static var description: String {
    installed("commit").map { "\(version) (\($0))" } ?? version
  }

  /// A hash of the command and its library.
  static var digest: String {
    get throws {
      ContentDigest.of(try Toolchain.shared.get().files, rememberedIn: try SpecificationCache.shared.get().folder)
    }
  }

  /// The same for all copies that were installed from the same sources, since each job of a matrix may build its own.
  package static var build: String? { installed("sources") ?? (try? digest) }

  /// The first line of a file that `./install` has put beside the command.
  private static func installed(_ name: String) -> String? {
    let text = Installation.folder.flatMap { try? String(contentsOf: $0.appending(path: name), encoding: .utf8) }
    return text?.split(whereSeparator: \.isNewline).first.map(String.init)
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
