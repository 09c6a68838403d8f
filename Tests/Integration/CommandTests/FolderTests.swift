import Foundation
import TestSupport
import Testing

/// Tests path arguments: folders, multiple paths and unusual names.
@Suite(.timed) struct FolderTests {
  let workspace = try! Workspace()

  @Test func specificationsByName() async throws {
    try workspace.write("specs/counter.swift", Fixture.counter())
    try workspace.write("specs/a.swift", Fixture.counter(mayStop: "false"))
    try workspace.write("specs/helpers.swift", "func unrelated() -> Int { 1 }\n")
    try workspace.write("specs/notes.md", "struct A: Specification {}\n")
    try workspace.write("specs/deeper/c.swift", Fixture.counter())
    for path in ["specs", "specs/"] {
      let outcome = try await workspace.run(path, "--verbose")
      #expect(outcome.code == 11)
      #expect(outcome.errors.isEmpty)
      let lines = outcome.output.split(separator: "\n").filter { $0.hasPrefix("specs") || $0.hasPrefix("models") }
      #expect(lines == ["specs/a.swift", "specs/counter.swift", "models: 1 passed, 1 failed"])
    }
  }

  /// Files may be compiled in advance, but their results and errors still appear in the original order.
  @Test func filesAheadKeepTheirOrder() async throws {
    // Other tests compile this source under the names counter.swift and main.swift, so those builds can be reused.
    let names = ["a", "counter", "invalid", "main"].map { "specs/\($0).swift" }
    for name in names { try workspace.write(name, Fixture.counter()) }
    try workspace.write(names[2], Fixture.counter().replacing("s.n += 1", with: "s.m += 1"))
    let outcome = try await workspace.shell("exec \"$distcheck\" specs --optimize auto --verbose 2>&1")
    #expect(outcome.code == 65)
    #expect(outcome.output.matches(of: /(?m)^specs\/\w+\.swift/).map { String($0.0) } == names)
    #expect(outcome.output.hasSuffix("models: 3 passed, 1 failed\n"))
  }

  @Test func folderWithoutSpecifications() async throws {
    try workspace.write("empty/helpers.swift", "func unrelated() -> Int { 1 }\n")
    let outcome = try await workspace.run("empty")
    #expect(outcome.code == 65)
    #expect(outcome.errors == "distcheck: empty: the folder has no specifications\n")
    #expect(outcome.output.isEmpty)
  }

  /// An error in one file does not keep the others from being checked.
  @Test func severalPaths() async throws {
    try workspace.write("counter.swift", Fixture.counter())
    try workspace.write("bad.swift", "import DistCheck\nstruct A: Specification {}\n")
    let outcome = try await workspace.run("bad.swift", "missing.swift", "counter.swift")
    #expect(outcome.code == 65)
    #expect(outcome.errors.contains("bad.swift:2:8: error: "))
    #expect(
      outcome.errors.hasSuffix(
        "distcheck: bad.swift: does not compile\ndistcheck: missing.swift: no such file or folder\n"))
    #expect(outcome.output.contains(/✓ counter.swift +no deadlock, 1 model/))
    #expect(outcome.output.hasSuffix("models: 1 passed, 2 failed\n"))
  }

  @Test(.needs(.linux)) func spacesAndOtherLetters() async throws {
    let path = "ein Ordner/Größe ✓ (it's 2).swift"
    try workspace.write(path, Fixture.counter(mayStop: #"fatalError("too far")"#))
    let failed = try await workspace.run(path)
    #expect(failed.code == 75)
    #expect(failed.errors.isEmpty)
    #expect(failed.output.contains("    \(path):12: mayStop: fatal error: too far\n"))

    try workspace.write(path, Fixture.counter(mayStop: "false"))
    let found = try await workspace.run(path)
    #expect(found.code == 11)
    // The printed replay command must work when it is pasted into a shell.
    let replay = try #require(found.output.firstMatch(of: /replay: distcheck (.*)\n/)).output.1
    let replayed = try await workspace.shell("exec \"$distcheck\" \(replay)")
    #expect(replayed.code == 0)
    #expect(replayed.output.contains("      4. Up\n           n: 2 → 3\n"))
  }

  @Test func absolutePath() async throws {
    let file = try workspace.write("counter.swift", Fixture.counter())
    let outcome = try await workspace.run("check", file.path)
    #expect(outcome.code == 0)
    #expect(outcome.output.hasPrefix("\(file.path)\n  counter: holds\n"))
  }

  @Test func severalSpecificationsInAFile() async throws {
    let other = Fixture.counter(mayStop: "false")
      .replacing("import DistCheck", with: "").replacing("Counter", with: "Other")
    try workspace.write("two.swift", Fixture.counter() + other)
    let outcome = try await workspace.run("two.swift", "--verbose")
    #expect(outcome.code == 11)
    #expect(outcome.output.contains("  counter: holds\n"))
    #expect(outcome.output.contains("  counter: deadlock\n"))
  }
}
