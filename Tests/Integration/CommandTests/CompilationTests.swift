import Foundation
import TestSupport
import Testing

/// Files that do not compile, or contain no specification, give exit code 65.
@Suite(.timed) struct CompilationTests {
  let workspace = try! Workspace()

  @Test func compilerSpeaksOfTheSpecificationOnly() async throws {
    try workspace.write("typo.swift", Fixture.counter().replacing("s.n += 1", with: "s.m += 1"))
    let outcome = try await workspace.run("typo.swift")
    #expect(outcome.code == 65)
    #expect(outcome.output.isEmpty)
    #expect(
      outcome.errors == """
        typo.swift:10:50: error: value of type 'Counter.State' has no member 'm'
         8 |   var initial: Initial<State> { State() }
         9 |   var actions: Actions<State> {
        10 |     Action("Up") { s in s.n < 3 } then: { s in s.m += 1 }
           |                                                  `- error: value of type 'Counter.State' has no member 'm'
        11 |   }
        12 |   func mayStop(_ s: State) -> Bool { s.n == 3 }
        distcheck: typo.swift: does not compile

        """)
  }

  /// The errors also pass through a shard. The `..` in the cache's path must not hide the name of the user's file.
  @Test func reportsShowEachErrorAtItsLine() async throws {
    try workspace.write("Specs/typo.swift", "// distcheck: with ../Sources/limit.swift\n" + Fixture.counter())
    try workspace.write("Sources/limit.swift", "func low() -> Int { limit }\nfunc high() -> Int { limit }\n")
    let outcome = try await workspace.shell(
      """
      DISTCHECK_CACHE="$PWD/Specs/../cache" "$distcheck" Specs --shard 1/1 --json > shard.json
      GITHUB_ACTIONS=true "$distcheck" merge shard.json --problems --sarif findings.sarif --junit results.xml
      """)
    #expect(outcome.code == 65)

    let message = "cannot find 'limit' in scope"
    let sarif = try workspace.contents(of: "findings.sarif")
    let junit = try workspace.contents(of: "results.xml")
    for line in 1...2 {
      #expect(outcome.errors.contains("::error file=Sources/limit.swift,line=\(line),title=distcheck::\(message)\n"))
      #expect(sarif.contains(#""uri":"Sources/limit.swift"},"region":{"startLine":\#(line)}"#))
      #expect(junit.contains(" in scope\">Sources/limit.swift:\(line)\n"))
    }
    #expect(sarif.ranges(of: message).count == 2)
    #expect(Set(sarif.matches(of: /"distcheck\/v1":"(\w+)"/).map(\.1)).count == 2)

    // The editor's task sees the compiler's own output too, and has to list each error once.
    let task = try String(contentsOf: Checkout.root.appending(path: "Examples/ci/tasks.json"), encoding: .utf8)
    let pattern = try #require(task.firstMatch(of: /"regexp": "(.*)",/)).1.replacing(#"\\"#, with: #"\"#)
    let matcher = try Regex(String(pattern))
    let matches = outcome.errors.split(separator: "\n").compactMap { $0.firstMatch(of: matcher) }
    #expect(
      matches.map { $0.output.dropFirst().map { String($0.substring ?? "") } }
        == ["1", "2"].map { ["Sources/limit.swift", $0, "error", message] })
  }

  @Test func driveReportsACompileErrorWithItsHint() async throws {
    let source = Fixture.counter(fields: "var total = 0").replacing("s.n += 1", with: "s.totl += 1")
    try workspace.write("typo.swift", source)
    let outcome = try await workspace.run("drive", "typo.swift", "--problems", "--", "true")
    #expect(outcome.code == 65)
    let error = "typo.swift:10: error: value of type 'Counter.State' has no member 'totl'"
    #expect(outcome.errors.contains("\n\(error); hint: State has no member totl; did you mean total?\n"))
  }

  /// An undefined name leaves the type of an enum case unknown. That must not be reported as a second error.
  @Test func noErrorsThatFollow() async throws {
    try workspace.write("typo.swift", Fixture.counter().replacing("s.n < 3", with: "s.m == .max"))
    let outcome = try await workspace.run("typo.swift")
    #expect(outcome.errors.contains("error: value of type 'Counter.State' has no member 'm'"))
    #expect(!outcome.errors.contains("contextual base"))
  }

  /// The file is refused before the compiler runs. `SpecificationScanTests` covers files that contain no specification.
  @Test func typeParameter() async throws {
    let reason =
      "A: the generic parameter \"T\" is not an integer; write \"let n: Int\" for a size, or remove the parameter "
      + "and choose a type inside the struct: typealias T = <#type#>"
    try workspace.write("other.swift", "struct A<T>: Specification {}")

    let outcome = try await workspace.run("other.swift", environment: ["DISTCHECK_CACHE": "/dev/null"])
    #expect(outcome.code == 65)
    #expect(outcome.errors == "distcheck: other.swift: \(reason)\n")
    #expect(outcome.output.isEmpty)
  }

  @Test func notText() async throws {
    let file = try workspace.write("bytes.swift", "")
    try Data([0xFF, 0xFE, 0]).write(to: file)
    let outcome = try await workspace.run("bytes.swift")
    #expect(outcome.code == 65)
    #expect(outcome.errors == "distcheck: bytes.swift: is not UTF-8 text\n")
  }

  /// Up to four megabytes of pathological input must be handled quickly.
  @Test(arguments: ["struct A: B, ", "\"\\(", "/*", "#", "\n", "struct A<", "\"\"\"", "x"])
  func longFiles(piece: String) async throws {
    try workspace.write(
      "a.swift", String(repeating: piece, count: Scale.size(1 << 17, nightly: 4 << 20) / piece.utf8.count))
    let outcome = try await workspace.run("a.swift", "--no-self-check")
    #expect(outcome.code == 65)
  }

  @Test func lineEndsOfWindows() async throws {
    try workspace.write(
      "a.swift",
      Fixture.counter.source.replacing(": Specification {", with: ": Specification\n{").replacing("\n", with: "\r\n"))
    let outcome = try await workspace.run("a.swift", "--no-self-check")
    #expect(outcome.code == 0)
    #expect(outcome.output.hasPrefix("a.swift\n  counter: holds\n"))
  }
}
