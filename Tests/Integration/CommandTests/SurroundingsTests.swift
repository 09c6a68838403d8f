import Foundation
import TestSupport
import Testing

/// A problem in the environment gives exit code 70 and a one-line message, and leaves no files behind.
@Suite(.timed) struct SurroundingsTests {
  let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    try workspace.write("counter.swift", Fixture.counter.source)
  }

  private var cache: String { workspace.folder.appending(path: "cache").path }

  @Test func noCompiler() async throws {
    let outcome = try await workspace.run("counter.swift", environment: ["PATH": "/nonexistent"])
    #expect(outcome.code == 70)
    #expect(
      outcome.errors == "distcheck: swiftc is not on PATH; specifications are compiled with the Swift toolchain\n")
    #expect(outcome.output.isEmpty)
  }

  @Test func noLibrary() async throws {
    let outcome = try await workspace.run("counter.swift", environment: ["DISTCHECK_LIBRARY": "/nonexistent"])
    #expect(outcome.code == 70)
    #expect(
      outcome.errors
        == "distcheck: /nonexistent: the library that specifications are compiled against is missing; build it with "
        + "swift build --product DistCheckArchive, or set DISTCHECK_LIBRARY to its folder\n")
  }

  @Test func noHome() async throws {
    let outcome = try await workspace.run(
      "counter.swift", environment: ["DISTCHECK_CACHE": nil, "XDG_CACHE_HOME": nil, "HOME": nil])
    #expect(outcome.code == 0)
    #expect(
      outcome.errors
        == "distcheck: there is no folder for caching compiled specifications; using a temporary folder instead; set DISTCHECK_CACHE to choose a folder\n"
    )
  }

  @Test func cacheInTheHomeFolder() async throws {
    let home = workspace.folder.appending(path: "home").path
    let environment = ["DISTCHECK_CACHE": nil, "XDG_CACHE_HOME": nil, "HOME": home]
    let outcome = try await workspace.run("counter.swift", environment: environment)
    #expect(outcome.code == 0)
    let entries = workspace.names(in: "home/.cache/distcheck")
    #expect(entries.contains { workspace.names(in: "home/.cache/distcheck/\($0)").contains("program") })
  }

  /// The first disk has almost no space. The second has space for everything except the linked program.
  @Test(.needs(.mounting), arguments: ["300k", "3m"]) func fullDisk(size: String) async throws {
    try workspace.write("small/.keep", "")
    let outcome = try await workspace.shell(
      """
      mount -t tmpfs -o size=\(size),mode=700 none small || exit 99
      "$distcheck" counter.swift
      code=$?
      ls small
      umount -l small
      exit $code
      """, environment: ["DISTCHECK_CACHE": workspace.folder.appending(path: "small").path])
    #expect(outcome.code == 70)
    #expect(outcome.errors.hasSuffix("distcheck: \(workspace.folder.path)/small: No space left on device\n"))
    #expect(outcome.output.isEmpty, "something is left behind")
  }

  @Test func newFileCannotBeWritten() async throws {
    let outcome = try await workspace.run("new", "missing/lease")
    #expect(outcome.code == 70)
    #expect(outcome.errors == "distcheck: missing/lease.swift: cannot be written: No such file or directory\n")
    #expect(workspace.names() == ["counter.swift"])
  }
}
