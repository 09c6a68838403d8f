import Foundation
import TestSupport
import Testing

/// Tests specifications that import modules from their enclosing Swift package.
@Suite(.timed) struct PackageTests {
  /// The target `DistCheck` stands in for the library. It does not compile, so a test fails if the command builds it.
  private static let files: [String: String] = [
    "Package.swift": """
    // swift-tools-version: 6.3
    import PackageDescription
    let package = Package(name: "Meter", targets: [
      .target(name: "COne"), .target(name: "CStep", dependencies: ["COne"]),
      .target(name: "the-meter", dependencies: ["CStep"]),
      .target(name: "DistCheck"), .target(name: "Shared", dependencies: ["DistCheck"]),
    ])
    """,
    "Sources/COne/include/one.h": "int one(void);",
    "Sources/COne/one.c": "int one(void) { return 1; }",
    "Sources/CStep/include/step.h": "int increment(void);",
    "Sources/CStep/step.c": "#include <one.h>\nint increment(void) { return one(); }",
    "Sources/DistCheck/Library.swift": "#error(\"built\")",
    "Sources/Shared/Shared.swift": "",
    production: """
    import CStep
    func next(_ n: Int, trap: Int) -> Int {
      precondition(trap != 1 || n < 2, "too high: \\(n)")
      if trap == 2 { fatalError("broken") }
      if trap == 3 { return Array(0..<n)[n] }
      return n + Int(increment())
    }
    """,
    specification: """
    import DistCheck
    @testable import the_meter
    struct Meter: Specification {
      var trap = 0
      struct State: Variables { var n = 0 }
      var actions: Actions<State> { Action("Up") { s in s.n < 3 } then: { s in s.n = next(s.n, trap: trap) } }
      var properties: Properties<State> { Always("low") { s in s.n <= 3 } }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models { for trap in 0...3 { Model("trap \\(trap)", Meter(trap: trap)) } }
    }
    """,
  ]

  private static let production: String = "Sources/the-meter/Meter.swift"
  private static let specification: String = "Tests/Meter.swift"

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    for (name, text) in Self.files { try workspace.write(name, text) }
  }

  private func edit(_ name: String, _ old: String, _ new: String) throws {
    try workspace.write(name, try workspace.contents(of: name).replacing(old, with: new))
  }

  @Test(.needs(.linux)) func trapsAreLocatedAndEditsAreNoticed() async throws {
    let first = try await workspace.run(Self.specification)
    #expect(first.code == 75, "\(first.errors)")
    #expect(first.errors.contains("building "))
    #expect(first.output.contains("models: 1 passed, 3 failed"))
    #expect(first.output.contains("\(Self.production):3: action Up: precondition failure: too high: 2"))
    #expect(first.output.contains("\(Self.production):4: action Up: fatal error: broken"))
    #expect(first.output.contains("\(Self.production):5: action Up: fatal error: Index out of range"))

    let stopped = try await workspace.run(Self.specification, "--model=trap 0", "--max-depth=1", "--checkpoint=saved")
    #expect(stopped.code == 20)

    try edit("Sources/COne/one.c", "return 1", "return 2")
    let edited = try await workspace.run(Self.specification, "--model=trap 0")
    #expect(edited.code == 12)

    let resumed = try await workspace.run("resume", "saved")
    #expect(resumed.errors.contains("the checkpoint belongs to another version"))
  }

  @Test func problemsWithImportsAreExplained() async throws {
    func expectRefusal(_ messages: String...) async throws {
      let outcome = try await workspace.run(Self.specification, "--problems")
      #expect(outcome.code == 65)
      for message in messages { #expect(outcome.errors.contains(message)) }
    }

    try edit(Self.production, "return n +", "return m +")
    try await expectRefusal(
      "\n\(Self.production):6: error: cannot find 'm' in scope\n", "imports the_meter, but the package in",
      "does not build")

    try edit(Self.specification, "the_meter", "Shared")
    try await expectRefusal("cannot import Shared, because that module depends on DistCheck")

    try edit(Self.specification, "Shared", "Absent")
    try await expectRefusal("Package.swift is named Absent or depends on it")

    try FileManager.default.removeItem(at: workspace.folder.appending(path: "Package.swift"))
    try await expectRefusal(
      "\(Self.specification):2: error: no such module 'Absent'; to import Absent, put the file inside the Swift package that has this module"
    )
  }

  @Test func aSignalStopsTheBuild() async throws {
    let wait = "import Foundation\nmkdir(Context.packageDirectory + \"/started\", 0o700)\nsleep(600)\n"
    try edit("Package.swift", "let package", wait + "let package")

    let outcome = try await workspace.shell(
      "\"$distcheck\" \(Self.specification) & until [ -d started ] || ! kill -0 $!; do sleep 0.1; done; kill $!; wait $!"
    )
    #expect(outcome.code == 20)
    #expect(outcome.errors.contains("interrupted during compilation"))
  }
}
