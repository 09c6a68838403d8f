import Foundation
import TestSupport

/// The specifications that many tests share. They live in one folder outside the checkout, and are compiled only once.
enum Library {
  static let workspace: Workspace = {
    do {
      let workspace = try Workspace()
      for fixture in [
        Fixture.counter, .constants, .faults, .values, .verdicts, .large, .long, .lock, .lockVariants, .chance,
        .running, .proofs, .retries, .guards,
      ] {
        try workspace.write(fixture.name, fixture.source)
      }
      atexit { try? FileManager.default.removeItem(at: Library.workspace.folder) }
      return workspace
    } catch {
      fatalError("no temporary folder: \(error)")
    }
  }()

  /// The cache is in the build folder, so that later test runs can reuse it.
  static var cache: URL { Executable.folder.appending(path: "test-cache") }

  /// Waits until the fixture is compiled, and then runs the command on it in the shared folder.
  static func run(
    _ fixture: Fixture, _ arguments: String..., environment: [String: String?] = [:]
  ) async throws -> Outcome {
    try await compiled.wait(for: fixture)
    return try await workspace.shell(
      "exec \"$distcheck\" \(([fixture.name] + arguments).map { "'\($0)'" }.joined(separator: " "))",
      environment: fixture.environment + environment)
  }

  /// Waits until the fixture is compiled, and then runs the command with these arguments in the shared folder.
  static func run(_ arguments: String, on fixture: Fixture) async throws -> Outcome {
    try await compiled.wait(for: fixture)
    return try await workspace.shell("exec \"$distcheck\" \(arguments)", environment: fixture.environment)
  }

  private static func compile(_ fixture: Fixture) async throws {
    if fixture.needsIR {
      // This command fails on purpose, but it first caches both the optimised program and its IR in one compilation. A
      // search would cache only the program.
      _ = try await workspace.run("prove", fixture.name, "--property", "no such property")
      return
    }

    // Cache the unoptimised build too. Otherwise every check that fails early would start that build and abandon it.
    for environment in Set([fixture.environment, [:]]) {
      _ = try await workspace.run("--list", fixture.name, environment: environment)
    }
  }

  static let compiled = Compiled()

  /// The first caller compiles a fixture while the others wait.
  actor Compiled {
    private var tasks: [String: Task<Void, any Error>] = [:]

    func wait(for fixture: Fixture) async throws {
      let task = tasks[fixture.name] ?? Task { try await Library.compile(fixture) }
      tasks[fixture.name] = task
      try await task.value
    }
  }
}

/// A specification for tests.
struct Fixture {
  var name: String
  var source: String
  /// The environment variables that `Library.run` sets for this fixture.
  var environment: [String: String?] = [:]
  /// Whether its tests translate it to formulas, as `prove`, `--reduce` and `--why-not` do.
  var needsIR: Bool = false
}
