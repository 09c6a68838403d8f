import DistCheckReporting
import DistCheckSystem
import Foundation

/// Locates the parts of this distcheck: under the prefix of an installed copy, or in the checkout that it was built
/// from.
package enum Installation {
  /// The folder of the executable. An installed one is in `PREFIX/lib/distcheck`.
  static let folder = Bundle.main.executableURL?.resolvingSymlinksInPath().deletingLastPathComponent()

  static let executable: String = Bundle.main.executablePath ?? CommandLine.arguments[0]

  /// The object files of this module that the executable was linked from. Nil outside a build folder, and if the module
  /// has been compiled again since then.
  static var driverObjects: [String]? {
    guard let module = folder?.appending(path: "DistCheckDriver").path, let linked = modificationTime(of: executable)
    else { return nil }

    // Swift Build makes one object file, and the package manager's native build system makes one for each source.
    let names = (try? FileManager.default.contentsOfDirectory(atPath: "\(module).build")) ?? []
    let separate = names.filter { $0.hasSuffix(".o") }.sorted().map { "\(module).build/\($0)" }
    let objects = separate.isEmpty ? ["\(module).o"] : separate

    let areLinked = objects.allSatisfy { modificationTime(of: $0).map { $0 <= linked } ?? false }
    return areLinked ? objects : nil
  }

  static func modificationTime(of path: String) -> Duration? {
    var status = stat()
    guard stat(path, &status) == 0 else { return nil }
    return Duration(status.modificationTime)
  }

  /// The root of the source checkout. It is derived from this file's path, because the build folder can be anywhere.
  static let checkout = URL(fileURLWithPath: #filePath).appending(path: "../../../..").standardized

  /// Locates a file or folder that exists both in the checkout and in an installation, such as `Specs`.
  package static func shared(_ name: String) throws(CommandError) -> URL {
    let installed = folder?.appending(path: "../../share/distcheck").standardized
    let candidates = [installed, checkout].compactMap { $0?.appending(path: name) }
    guard let found = candidates.first(where: { FileManager.default.fileExists(atPath: $0.path) }) else {
      throw CommandError(.internalError, "\(candidates[0].path): is missing; install distcheck again")
    }
    return found
  }

  /// The names of the files in a shared folder that end in a suffix, with the suffix removed.
  package static func names(in name: String, suffix: String) throws(CommandError) -> [String] {
    let files = (try? FileManager.default.contentsOfDirectory(atPath: try shared(name).path)) ?? []
    return files.filter { $0.hasSuffix(suffix) }.map { String($0.dropLast(suffix.count)) }.sorted()
  }
}

package enum Product {
  /// The version in the newest section of the changelog.
  package static let version = "0.4.5"

  /// The version, followed by the commit that `./install` built. The commit is included because any commit can be
  /// released.
  package static var description: String {
    installed("commit").map { "\(version) (\($0))" } ?? version
  }

  /// A hash of the command and its library.
  package static var digest: String {
    get throws {
      ContentDigest.of(try Toolchain.shared.get().files, rememberedIn: try SpecificationCache.shared.get().folder)
    }
  }

  /// Identifies this build of distcheck. The value is the same for all copies installed from the same sources, because
  /// each job of a CI matrix may build its own copy.
  package static var build: String? { installed("sources") ?? (try? digest) }

  private static func installed(_ name: String) -> String? {
    let text = Installation.folder.flatMap { try? String(contentsOf: $0.appending(path: name), encoding: .utf8) }
    return text?.split(whereSeparator: \.isNewline).first.map(String.init)
  }

  /// Whether this is a release build for real searches, rather than a debug build for tests.
  package static var isOptimized: Bool {
    #if DEBUG
      false
    #else
      true
    #endif
  }
}
