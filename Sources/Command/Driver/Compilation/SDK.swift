import DistCheckSystem
import Foundation

/// The SDK that specifications are compiled against. It is chosen as SwiftPM chooses it, so that it is the one that
/// built the library, and the modules of the user's package.
package struct SDK: Sendable {
  package let path: String

  /// Returns nil on a system that needs no SDK, unless `SDKROOT` names one.
  ///
  /// - Parameter finder: The path of `xcrun`.
  package static func choose(
    environment: [String: String] = ProcessInfo.processInfo.environment, finder: String? = Platform.sdkFinder
  ) throws(CommandError) -> SDK? {
    if let path = environment["SDKROOT"], !path.isEmpty {
      guard access(path, F_OK) == 0 else {
        throw CommandError(.usage, "SDKROOT: \(path) does not exist; unset the variable, or set it to an SDK's folder")
      }
      return SDK(path: URL(fileURLWithPath: path).path)
    }
    guard let finder else { return nil }

    // Without `--sdk`, xcrun can name the SDK of the Command Line Tools although Xcode's compiler is selected.
    let arguments = ["--sdk", "macosx", "--show-sdk-path"]
    let result = try? ChildProcess.runBlocking(finder, arguments)
    guard let result, result.isSuccess, let path = result.output.split(separator: "\n").last else {
      let reason = result?.errors.split(separator: "\n").first.map { " (\($0))" } ?? ""
      throw CommandError(
        .internalError,
        "xcrun \(arguments.joined(separator: " ")) finds no SDK\(reason); select Xcode with xcode-select, or set SDKROOT"
      )
    }
    return SDK(path: String(path))
  }

  package var flags: [String] { ["-sdk", path] }

  /// The SDK's part of a cache key. An update of Xcode keeps the path, but changes the version in the settings.
  package var identity: String { "SDK \(path) \(ContentDigest.of(["\(path)/SDKSettings.json"]))" }
}
