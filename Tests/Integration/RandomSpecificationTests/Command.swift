import Foundation
import TestSupport

/// Runs the executable in a temporary folder.
struct Command {
  private let workspace: Workspace
  var folder: URL { workspace.folder }

  init() throws { workspace = try Workspace() }

  /// The time after which a process is killed. Some specifications take minutes to compile while other tests run.
  static let mostSeconds = 600

  /// Whether to avoid the shared cache. Programs for new seeds would only fill it up, and the cached analyses of a run
  /// with one seeded bug would hide the next bug.
  private static let needsOwnCache: Bool = {
    let names = ["DISTCHECK_RANDOM_SEED", "DISTCHECK_RANDOM_COUNT", "DISTCHECK_RANDOM_SECONDS"]
    let others = ["DISTCHECK_RANDOM_SHRINK", "DISTCHECK_FAULT"]
    return Scale.factor > 1 || (names + others).contains { ProcessInfo.processInfo.environment[$0] != nil }
  }()

  private var cache: URL {
    Self.needsOwnCache ? folder.appending(path: "cache") : Executable.folder.appending(path: "test-cache")
  }

  func run(_ arguments: [String]) async throws -> Outcome {
    try await Outcome.of(
      Executable.url, arguments, in: folder,
      environment: ["DISTCHECK_CACHE": cache.path, "NO_COLOR": "1", "DISTCHECK_OPTIMIZE": "always"],
      limit: .seconds(Self.mostSeconds))
  }
}
