import DistCheckReporting
import Foundation

/// Where the parts of this distcheck are: below the prefix of an installed copy, or in the checkout that it was built of.
package enum Installation {
  /// The folder of the executable. An installed one is in `PREFIX/lib/distcheck`.
  static let folder = Bundle.main.executableURL?.resolvingSymlinksInPath().deletingLastPathComponent()

  /// A build folder can lie anywhere, so only the path of this file leads to the checkout.
  static let checkout = URL(fileURLWithPath: #filePath).appending(path: "../../..").standardized

  /// A part of the checkout that is installed too: `Documentation`, `Specs` or `README.md`.
  package static func shared(_ name: String) throws(CommandError) -> URL {
    let installed = folder?.appending(path: "../../share/distcheck").standardized
    let candidates = [installed, checkout].compactMap { $0?.appending(path: name) }
    guard let found = candidates.first(where: { FileManager.default.fileExists(atPath: $0.path) }) else {
      throw CommandError(.internalFault, "\(candidates[0].path): is missing; install distcheck again")
    }
    return found
  }

  /// The names in such a folder that end in a suffix, without it.
  package static func names(in name: String, suffix: String) throws(CommandError) -> [String] {
    let files = (try? FileManager.default.contentsOfDirectory(atPath: try shared(name).path)) ?? []
    return files.filter { $0.hasSuffix(suffix) }.map { String($0.dropLast(suffix.count)) }.sorted()
  }
}
