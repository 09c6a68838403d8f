import Foundation
import TestSupport

/// Runs the executable in a folder. Specifications are compiled without optimisation, unless an option needs it.
struct Runner {
  let folder: URL

  /// Runs `distcheck` with these arguments.
  func run(_ arguments: [String]) async throws -> Outcome { try await launch(Executable.url, arguments) }

  /// Runs a shell script, in which `$distcheck` is the executable.
  func shell(_ script: String) async throws -> Outcome { try await launch(URL(filePath: "/bin/sh"), ["-c", script]) }

  private func launch(_ program: URL, _ arguments: [String]) async throws -> Outcome {
    // The cache is in the build folder, so that later runs and the integration tests can reuse its programs.
    let environment: [String: String?] = [
      "distcheck": Executable.url.path,
      "DISTCHECK_CACHE": Executable.folder.appending(path: "test-cache").path,
      "DISTCHECK_OPTIMIZE": "never",
      "GITHUB_ACTIONS": nil,
      "COLUMNS": "400",
    ]
    return try await Outcome.of(program, arguments, in: folder, environment: environment, limit: .seconds(900))
  }
}
