import Foundation
import TestSupport
import Testing

/// A released commit, and the folder in `Released` with the data that it has stored.
struct Release: Sendable, CustomTestStringConvertible {
  let commit: String
  let checkpointFormat: UInt64

  static let first = Release(commit: "6ba4e50", checkpointFormat: 1)
  static let second = Release(commit: "8f98dbf", checkpointFormat: 3)
  static let third = Release(commit: "4f62dfaa", checkpointFormat: 3)
  static let fourth = Release(commit: "c4f61c70", checkpointFormat: 3)
  static let fifth: Release = Release(commit: "aa9174d5", checkpointFormat: 3)
  static let sixth: Release = Release(commit: "994b3caf", checkpointFormat: 3)
  static let seventh: Release = Release(commit: "1ceec305", checkpointFormat: 3)
  static let eighth: Release = Release(commit: "01ac661f", checkpointFormat: 3)
  /// The releases that have stored every kind of data. Later ones store only the kinds that have changed.
  static let all = [first, second, third, fourth, fifth, sixth, seventh]

  static let root = Checkout.root
  static let build = Executable.folder

  var folder: URL { Self.root.appending(path: "Tests/PromiseTests/Released/\(commit)") }
  /// The folder with the specifications to which the stored data belongs.
  var files: URL { folder.appending(path: "Files") }
  var testDescription: String { commit }

  func lines(of name: String) throws -> [String] {
    try String(contentsOf: folder.appending(path: name), encoding: .utf8).split(separator: "\n").map(String.init)
  }

  /// Runs a shell command in the release's `Files` folder.
  ///
  /// In the command, `distcheck` is the current executable, and `$scratch` is the workspace folder.
  func shell(_ line: String, _ workspace: Workspace, arguments: [String] = []) async throws -> Outcome {
    let outcome = try await Outcome.of(
      URL(fileURLWithPath: "/bin/sh"), ["-c", #"distcheck() { "$executable" "$@"; }; "# + line, "sh"] + arguments,
      in: files,
      environment: [
        "executable": Executable.url.path, "scratch": workspace.folder.path,
        "DISTCHECK_CACHE": Self.build.appending(path: "test-cache").path,
        // The models are small, so an optimised build would be wasted.
        "DISTCHECK_OPTIMIZE": Scale.isNightly ? nil : "never",
      ])
    withExtendedLifetime(workspace) {}
    return outcome
  }
}

extension Outcome {
  /// The number of lines of standard error that contain `text`.
  func errorLines(containing text: String) -> Int { errors.split(separator: "\n").count { $0.contains(text) } }
}
