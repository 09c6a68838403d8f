import Foundation
import TestSupport
import Testing

/// Tests `distcheck new`.
@Suite(.timed) struct NewTests {
  let workspace = try! Workspace()

  @Test func writesWhatCanBeChecked() async throws {
    let written = try await workspace.run("new", "leader-lease")
    #expect(written.code == 0)
    #expect(
      written.output == """
        wrote compile_flags.txt, which editors need for code completion
        created leader-lease.swift; check it with: distcheck leader-lease.swift

        """)
    #expect(written.errors.isEmpty)
    let source = try workspace.contents(of: "leader-lease.swift")
    #expect(source.contains("struct LeaderLease: Specification {"))

    // The smoke tests compile the template under the same name, so their cached build can be reused.
    #expect(try await workspace.run("new", "lock").code == 0)
    let checked = try await workspace.run("lock.swift", "--verbose")
    #expect(checked.code == 0)
    #expect(checked.errors.isEmpty)
    #expect(checked.output.contains("  careless server: violates \"mutual exclusion\" (as expected)\n"))
    #expect(checked.output.hasSuffix("models: 2 passed, 0 failed\n"))
    #expect(!checked.output.contains("never enabled"))
  }

  @Test func writesRoles() async throws {
    #expect(try await workspace.run("new", "lock", "--style", "program").code == 0)
    #expect(try workspace.contents(of: "lock.swift").contains("Role("))
    let checked = try await workspace.run("lock.swift", "--verbose")
    #expect(checked.output.contains("  careless server: violates \"mutual exclusion\" (as expected)\n"))
    #expect(checked.code == 0 && !checked.output.contains("never enabled"))
  }

  @Test func copiesFromTheCatalogue() async throws {
    try workspace.write("sub/voting.swift", "mine\n")
    let refused = try await workspace.run("new", "sub/mine", "--from", "paxos")
    #expect(refused.code == 64 && workspace.names(in: "sub") == ["voting.swift"])
    for (name, from) in [("mine", "paxos"), ("second", "Specs/paxos.swift")] {
      #expect(try await workspace.run("new", name, "--from", from).code == 0)
    }
    #expect(
      workspace.names() == [
        "compile_flags.txt", "consensus.swift", "mine.swift", "second.swift", "sub", "voting.swift",
      ])
    // The original declares its models in a separate file, and the copy must still have them.
    #expect(try await workspace.run("mine.swift", "--list").output.contains("three ballots"))
    let original = try String(contentsOf: Checkout.root.appending(path: "Specs/paxos.swift"), encoding: .utf8)
    let copy = try workspace.contents(of: "mine.swift")
    #expect(!copy.contains("distinctStates") && copy.contains(".expects(.violates("))
    try workspace.write("copy.swift", original)
    let alone = try await workspace.run("copy.swift")
    #expect(alone.code == 65 && alone.errors.contains("distcheck new NAME --from"))
    let unknown = try await workspace.run("new", "third", "--from", "paxo")
    #expect(unknown.code == 64 && unknown.errors.contains("similar names: fast-paxos, "))
  }

  @Test func leavesOtherFlagsAlone() async throws {
    try workspace.write("compile_flags.txt", "-Wall\n")
    let outcome = try await workspace.run("new", "lease")
    #expect(outcome.code == 0 && outcome.errors.contains("add these flags, one per line: -I "))
    #expect(!outcome.output.contains("compile_flags.txt"))
    #expect(try workspace.contents(of: "compile_flags.txt") == "-Wall\n")
  }

  @Test func overwritesNothing() async throws {
    try workspace.write("lease.swift", "mine\n")
    let outcome = try await workspace.run("new", "lease.swift")
    #expect(outcome.code == 64)
    #expect(outcome.errors == "distcheck: lease.swift: already exists; nothing was changed\n")
    #expect(try workspace.contents(of: "lease.swift") == "mine\n")
  }

  /// Invalid names are refused, and so are names that would shadow existing declarations.
  @Test(arguments: ["", "/", ".", "folder/", "int", "Specification", "state", "self", "1abc"])
  func names(name: String) async throws {
    let outcome = try await workspace.run("new", "--", name)
    #expect(outcome.code == 64)
    #expect(outcome.errors.split(separator: "\n").count == 1)
    #expect(outcome.output.isEmpty)
    #expect(workspace.names().isEmpty)
  }

  @Test func overwritesNoLink() async throws {
    try FileManager.default.createSymbolicLink(
      atPath: workspace.folder.appending(path: "lease.swift").path, withDestinationPath: "elsewhere")
    let outcome = try await workspace.run("new", "lease")
    #expect(outcome.code == 64)
    #expect(workspace.names() == ["lease.swift"])
  }
}
