import Foundation
import TestSupport
import Testing

/// Tests how the command finds the tools and files that it needs, and its support for shells and editors.
/// `Tests/Scripts/Systems/installed` tests complete installations.
@Suite(.timed) struct InstallationTests {
  private let workspace = try! Workspace()
  private let built = Executable.folder.path

  /// If a build folder has an unknown layout, the library archive and the module files must be enough to compile with.
  @Test func theArchiveAndTheModulesAreEnough() async throws {
    try workspace.write("counter.swift", Fixture.counter.source)
    _ = try await workspace.shell("mkdir library; ln -s '\(Executable.modules.path)'/DistCheck*.swiftmodule library")
    let environment: [String: String?] = ["DISTCHECK_LIBRARY": "library"]
    let without = try await workspace.run("counter.swift", environment: environment)
    #expect(without.code == 70 && without.errors.contains("swift build --product DistCheckArchive"))
    _ = try await workspace.shell("ln -s '\(built)/libDistCheckArchive.a' library")
    let outcome = try await workspace.run("counter.swift", environment: environment)
    #expect(outcome.code == 0 && outcome.errors.isEmpty, "\(outcome.errors)")
    // The second run must use the cached program, because the file size limit would stop a compiler.
    let again = try await workspace.shell("ulimit -f 8; \"$distcheck\" counter.swift", environment: environment)
    #expect(again.code == 0, "\(again.errors)")
  }

  @Test func anotherCompiler() async throws {
    try workspace.write("counter.swift", Fixture.counter.source)
    try workspace.write(
      "bin/swiftc",
      """
      #!/bin/sh
      [ "$1" = --version ] && exec echo 'Swift version 9.1 (swift-9.1-RELEASE)'
      echo 'counter.swift:1:8: error: module compiled with Swift 6 cannot be imported by the Swift 9.1 compiler' >&2
      exit 1
      """, isExecutable: true)
    for arguments in ["counter.swift", "doctor"] {
      let outcome = try await workspace.shell("PATH=$PWD/bin:$PATH \"$distcheck\" \(arguments) 2>&1")
      let advice = /built with Swift version 6.*, but .*bin\/swiftc is Swift version 9\.1 .*build distcheck again/
      #expect(outcome.code == 70 && outcome.output.contains(advice), "\(outcome.output)")
    }
  }

  @Test(.needs(.tool("sourcekit-lsp"), .python, .deep)) func editor() async throws {
    let outcome = try await workspace.shell(
      "\"$distcheck\" new lease --style actions && python3 '\(Checkout.script("edit.py"))' lease.swift")
    #expect(outcome.output.contains(/errors: \["Cannot convert value of type 'ID<Clients, 2>'[^"]*"\]/), "\(outcome)")
    #expect(outcome.output.contains(/completion: .*'send\(/))
    // The hover text shows the declaration, followed by its documentation.
    #expect(outcome.output.contains(/(?s)hover: .*func send.*```\s+\w/))
  }

  @Test(
    .needs(.python, .tool("zsh", isMandatoryInCI: true), .tool("fish", isMandatoryInCI: true)),
    arguments: ["bash", "zsh", "fish"])
  func completion(shell: String) async throws {
    try workspace.write(
      "first.swift", "struct A: Specification {}\n" + #"Model("it's: odd") Model("hasty one") Model("$(touch x)")"#)
    try workspace.write("sub/a b.txt", "")
    let lines = [
      "fir\t": "[first.swift]", "check fir\t": "[check][first.swift]", "simu\t": "[simulate]",
      "first.swift --strategy d\t": "[first.swift][--strategy][depth-first]",
      "first.swift --symm\t": "[first.swift][--symmetry]",
      "first.swift --model it\t": "[first.swift][--model][it's: odd]",
      "prove first.swift --model has\t": "[prove][first.swift][--model][hasty one]",
      "history sub/a\t": "[history][sub/a b.txt]",
      "new x --from two-phase-c\t": "[new][x][--from][two-phase-commit]",
    ]
    let outcome = try await Outcome.of(
      URL(filePath: "/usr/bin/env"),
      ["python3", Checkout.script("complete.py"), shell, Executable.url.path] + lines.keys,
      in: workspace.folder, environment: ["DISTCHECK_CACHE": Library.cache.path])
    #expect(outcome.output.split(separator: "\n").map(String.init) == Array(lines.values), "\(outcome.errors)")
    #expect(!workspace.names().contains("x"))
  }
}
