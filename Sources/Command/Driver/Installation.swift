import DistCheckReporting
import Foundation

/// Where the parts of this distcheck are: below the prefix of an installed copy, or in the checkout that it was built of.
package enum Installation {
  /// The folder of the executable. An installed one is in `PREFIX/lib/distcheck`.
  static let folder = Bundle.main.executableURL?.resolvingSymlinksInPath().deletingLastPathComponent()

  /// A build folder can lie anywhere, so only the path of this file leads to the checkout.
  static let checkout = URL(fileURLWithPath: #filePath).appending(path: "../../../..").standardized

  /// A part of the checkout that is installed too: `Documentation`, `Specs` or `README.md`.
  package static func shared(_ name: String) throws(CommandError) -> URL {
    let installed = folder?.appending(path: "../../share/distcheck").standardized
    let candidates = [installed, checkout].compactMap { $0?.appending(path: name) }
    guard let found = candidates.first(where: { FileManager.default.fileExists(atPath: $0.path) }) else {
      throw CommandError(.internalError, "\(candidates[0].path): is missing; install distcheck again")
    }
    return found
  }

  /// The names in such a folder that end in a suffix, without it.
  package static func names(in name: String, suffix: String) throws(CommandError) -> [String] {
    let files = (try? FileManager.default.contentsOfDirectory(atPath: try shared(name).path)) ?? []
    return files.filter { $0.hasSuffix(suffix) }.map { String($0.dropLast(suffix.count)) }.sorted()
  }
}

/// Which distcheck this is.
package enum Product {
  /// That of the newest section of the changelog.
  package static let version = "0.4.1"

  /// With the commit that `./install` has built, since every commit can be released.
  package static var description: String {
    installed("commit").map { "\(version) (\($0))" } ?? version
  }

  /// A hash of the command and its library.
  package static var digest: String {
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
