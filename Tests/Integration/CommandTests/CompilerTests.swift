import Foundation
import TestSupport
import Testing

/// Tests how distcheck works around bugs in the Swift compiler, and how it reports compiler crashes.
@Suite(.timed) struct CompilerTests {
  let workspace = try! Workspace()

  /// Loads a specification file from `Shapes`. Each of its models declares its expected state count.
  private func shapes(_ name: String) throws -> String {
    let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appending(path: "Shapes")
    return try String(contentsOf: folder.appending(path: name), encoding: .utf8)
  }

  /// The small files are joined, so that they share an optimised build.
  @Test(
    arguments: [
      // These test zero-sized values, to which the Swift 6.3 optimiser gives undefined addresses; large enums that
      // change their case in place; and slots beyond the end of a list, with and without references.
      (["without-information.swift", "left-over.swift", "truncation.swift", "containers.swift"], 5 + 3 + 2 + 6),
      // These specifications crash the Swift 6.3 optimiser, unless it is told not to split arguments.
      (["maps.swift"], 28),
      // The Swift 6.3 optimiser loses writes to inline arrays, which changes the state counts.
      (["inline-arrays.swift"], 36),
    ] as [([String], Int)])
  func shapesAreCheckedRightly(names: [String], models: Int) async throws {
    try await check(names, models: models, environment: Workspace.optimized)
  }

  /// Tests fairness for a group of actions, and for a subset of an action's steps. Neither needs an optimised build.
  @Test func fairnessIsCheckedRightly() async throws {
    try await check(["fairness-groups.swift", "fair-part.swift"], models: 2 + 8, environment: [:])
  }

  private func check(_ names: [String], models: Int, environment: [String: String?]) async throws {
    let name = names[0]
    try workspace.write(name, try names.map(shapes).joined())

    let outcome = try await workspace.run(name, "--no-self-check", environment: environment)
    #expect(outcome.code == 0)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.hasPrefix("\(name): \(models) models, all as expected"))
  }

  /// Uses a fake compiler that prints a message and then crashes or exits.
  private func run(_ script: String) async throws -> Outcome {
    try workspace.write("counter.swift", Fixture.counter.source)
    try workspace.write("bin/swiftc", "#!/bin/sh\n\(script)\n", isExecutable: true)
    let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    return try await workspace.run(
      "counter.swift",
      environment: ["PATH": workspace.folder.appending(path: "bin").path + ":" + path, "DISTCHECK_CACHE": cache])
  }

  private var cache: String { workspace.folder.appending(path: "cache").path }

  @Test(arguments: [
    // The Swift driver survives and reports that its frontend has crashed.
    ("echo 'error: compile command failed due to signal 6 (use -v to see invocation)' >&2; exit 1", "signal 6"),
    ("echo 'Stack dump:' >&2; kill -ABRT $$", "signal 6"),
    ("echo 'kill: no words' >&2; kill -SEGV $$", "signal 11"),
    ("echo 'fatal error encountered during compilation; please submit a bug report' >&2; exit 1", "exit code 1"),
  ])
  func internalError(script: String, cause: String) async throws {
    let outcome = try await run("echo 'Basic Block does not have terminator!' >&2; \(script)")
    #expect(outcome.code == 70)
    #expect(outcome.output.isEmpty)
    let logs = workspace.entries().filter { $0.hasPrefix("compiler-") }
    let log = try #require(logs.first)
    #expect(logs.count == 1)
    #expect(
      outcome.errors
        == "distcheck: counter.swift: the Swift compiler crashed on this file (\(cause)); its output is in \(cache)/\(log)\n"
    )
    #expect(try workspace.contents(of: "cache/\(log)").hasPrefix("Basic Block does not have terminator!\n"))
    #expect(workspace.entries() == [log])
  }

  /// The compiler's errors about the file are shown even if it crashes afterwards.
  @Test func errorInTheFile() async throws {
    let outcome = try await run("echo 'counter.swift:3:1: error: no' >&2; echo 'Stack dump:' >&2; exit 1")
    #expect(outcome.code == 65)
    #expect(outcome.errors.hasPrefix("counter.swift:3:1: error: no\n"))
    #expect(outcome.errors.hasSuffix("distcheck: counter.swift: does not compile\n"))
  }
}
