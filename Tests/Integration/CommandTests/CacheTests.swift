import Foundation
import TestSupport
import Testing

/// A specification is recompiled exactly when one of its inputs has changed. `BuildComparisonTests` covers the
/// unoptimised builds that cross-check a search.
@Suite(.timed) struct CacheTests {
  let workspace: Workspace

  /// Installs a `swiftc` wrapper that logs each invocation.
  init() throws {
    workspace = try Workspace()
    try workspace.write("counter.swift", Fixture.counter.source)
    let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    let folders = path.split(separator: ":").map { URL(fileURLWithPath: String($0)) }
    let compiler = try #require(
      folders.map { $0.appending(path: "swiftc") }.first { FileManager.default.isExecutableFile(atPath: $0.path) })
    try workspace.write(
      "bin/swiftc", "#!/bin/sh\necho run >> '\(workspace.folder.path)/runs'\nexec '\(compiler.path)' \"$@\"\n",
      isExecutable: true)
  }

  private var environment: [String: String?] {
    let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    return [
      "PATH": "\(workspace.folder.appending(path: "bin").path):\(path)",
      "DISTCHECK_CACHE": workspace.folder.appending(path: "cache").path,
      // Use the library next to the executable, because one of the tests copies it from there.
      "DISTCHECK_LIBRARY": nil,
    ]
  }

  private var compilations: Int {
    ((try? workspace.contents(of: "runs")) ?? "").split(separator: "\n").count
  }

  private func check(_ arguments: String = "counter.swift") async throws {
    let outcome = try await workspace.shell(
      "exec \"$distcheck\" --no-self-check \(arguments)", environment: environment)
    #expect(outcome.code == 0)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.contains("counter: holds\n"))
  }

  @Test func compiledOnce() async throws {
    try await check()
    #expect(compilations == 1)
    try await check()
    try await check("--full --model counter counter.swift")
    #expect(compilations == 1)
    #expect(workspace.entries().count == 1)
    let entry = workspace.entries()[0]
    #expect(workspace.names(in: "cache/\(entry)") == ["facts", "manifest", "models", "program"])

    try workspace.write("counter.swift", Fixture.counter.source + "// changed\n")
    try await check()
    #expect(compilations == 2)
    try workspace.write("counter.swift", Fixture.counter.source)
    try await check()
    #expect(compilations == 2)
  }

  /// A fresh checkout changes paths and timestamps, but not the library's contents, so the cache stays valid.
  @Test func keyedByContent() async throws {
    let copied = try await workspace.shell(
      """
      set -e
      mkdir library
      ln -s '\(Executable.modules.path)'/DistCheck*.swiftmodule library
      cd '\(Executable.folder.path)'
      for file in distcheck.product DistCheck*.build DistCheck*.o; do ln -s "$PWD/$file" "$OLDPWD/library"; done
      cp -r CDistCheckEngine.* "$OLDPWD/library"
      """)
    try #require(copied.code == 0)
    try await self.check()
    try workspace.write("elsewhere/counter.swift", Fixture.counter.source)
    func checkElsewhere() async throws -> Int32 {
      try await workspace.run("elsewhere/counter.swift", environment: environment + ["DISTCHECK_LIBRARY": "library"])
        .code
    }
    #expect(try await checkElsewhere() == 0)
    #expect(compilations == 1)
    _ = try await workspace.shell("for file in $(find library/CDistCheckEngine.* -name '*.o'); do echo >> $file; done")
    #expect(try await checkElsewhere() == 0)
    #expect(compilations == 2)
  }

  /// Relinking distcheck, say after editing its help text, keeps the cache valid if the library and the object files of
  /// `DistCheckDriver` are unchanged.
  @Test(.needs(.linux)) func keyedByTheCodeThatCompiles() async throws {
    let copied = try await workspace.shell(
      """
      set -e
      mkdir build
      cd '\(Executable.folder.path)'
      cp -r DistCheckDriver.* distcheck "$OLDPWD/build"
      """)
    try #require(copied.code == 0)

    func checkCopy(after edit: String) async throws {
      let library = ["DISTCHECK_LIBRARY": Executable.folder.path] as [String: String?]
      let line = "\(edit) && exec build/distcheck --no-self-check counter.swift"
      #expect(try await workspace.shell(line, environment: environment + library).code == 0)
    }
    let changeDriver = "for file in $(find build -name '*.o'); do echo >> $file; done"

    try await check()
    try await checkCopy(after: "echo >> build/distcheck")
    #expect(compilations == 1)

    try await checkCopy(after: "\(changeDriver) && touch build/distcheck")
    #expect(compilations == 2)

    // Object files that are newer than the executable come from an unfinished build, so they cannot identify it.
    try await checkCopy(after: "touch -d '1 hour ago' build/distcheck")
    #expect(compilations == 3)
  }

  /// Every kind of damage to a cache entry is repaired silently.
  @Test(.needs(.deep)) func repaired() async throws {
    try await check()
    let entry = "cache/\(workspace.entries()[0])"
    let program = workspace.folder.appending(path: "\(entry)/program")
    let manifest = workspace.folder.appending(path: "\(entry)/manifest")
    let damages: [() throws -> Void] = [
      {
        let data = try Data(contentsOf: program)
        try data.prefix(data.count / 2).write(to: program)
      },
      { try FileManager.default.removeItem(at: program) },
      { try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: program.path) },
      { try Data("garbage\n".utf8).write(to: manifest) },
      { try FileManager.default.removeItem(at: manifest) },
      {
        try FileManager.default.removeItem(at: program)
        try FileManager.default.createDirectory(at: program, withIntermediateDirectories: false)
      },
    ]
    for (number, damage) in damages.enumerated() {
      try damage()
      try await check()
      #expect(compilations == number + 2)
    }
    try await check()
    #expect(compilations == damages.count + 1)
    #expect(workspace.entries().count == 1)
  }

  @Test func whatDoesNotCompileIsNotKept() async throws {
    try workspace.write("counter.swift", Fixture.counter().replacing("s.n += 1", with: "s.m += 1"))
    let outcome = try await workspace.run("counter.swift", environment: environment)
    #expect(outcome.code == 65)
    #expect(workspace.entries().isEmpty)
  }
}
