import Foundation
import TestSupport
import Testing

/// Tests unusual machine setups: a Swift version manager, no home folder, or an unusual `TMPDIR`.
@Suite(.timed, .needs(.linux)) struct OtherMachineTests {
  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    try workspace.write("counter.swift", Fixture.counter.source)
  }

  private func path(_ name: String) -> String { workspace.folder.appending(path: name).path }

  // MARK: Version managers

  /// Installs a `swiftc` proxy like swiftly's, whose path is the same for every toolchain. The programs that it builds
  /// load their runtime from the folder named in the file `chosen`. The proxy logs each invocation to the file `runs`.
  private func installVersionManager() async throws {
    let real = try await workspace.shell(#"printf %s "$(dirname "$(realpath "$(command -v swiftc)")")""#).output
    try workspace.write(
      "bin/manager",
      """
      #!/bin/sh
      echo run >> runs
      exec '\(real)/swiftc' "$@" -no-toolchain-stdlib-rpath -Xlinker -rpath -Xlinker "$PWD/$(cat chosen)"
      """, isExecutable: true)
    try workspace.write("chosen", "old")
    let links = try await workspace.shell(
      "ln -s manager bin/swiftc && ln -s '\(real)/ld.lld' bin && ln -s '\(real)/../lib/swift/linux' old")
    try #require(links.code == 0, "\(links)")
  }

  private func checkWithVersionManager() async throws -> Outcome {
    try await workspace.shell(
      #"PATH=$PWD/bin:$PATH exec "$distcheck" counter.swift --no-self-check"#,
      environment: ["DISTCHECK_CACHE": path("cache"), "LD_LIBRARY_PATH": nil])
  }

  @Test func anUpdatedToolchainCompilesAgain() async throws {
    try await installVersionManager()
    let first = try await checkWithVersionManager()
    try #require(first.code == 0, "\(first)")

    try FileManager.default.moveItem(atPath: path("old"), toPath: path("new"))
    try workspace.write("chosen", "new")
    let updated = try await checkWithVersionManager()
    #expect(updated.code == 0 && updated.errors.isEmpty, "\(updated)")

    let runs = try workspace.contents(of: "runs")
    #expect(try await checkWithVersionManager().code == 0)
    #expect(try workspace.contents(of: "runs") == runs, "a cached run starts the compiler")
  }

  @Test func aProgramThatCannotBeLoadedIsNotTheFaultOfTheSpecification() async throws {
    try workspace.write(
      "bin/swiftc",
      #"""
      #!/bin/sh
      \#(Fixture.writingSIL)
      while [ $# -gt 0 ] && [ "$1" != -o ]; do shift; done
      printf '#!/bin/sh\nexit 127\n' > "$2" && chmod +x "$2"
      """#, isExecutable: true)
    let outcome = try await checkWithVersionManager()
    #expect(outcome.code == 70, "\(outcome)")
    #expect(outcome.errors.contains("could not start") && outcome.errors.contains("build distcheck again"))
  }

  // MARK: Folders

  /// The home folder is a file, so that even root cannot write there.
  @Test func theCacheReplacesAnUnusableHomeFolder() async throws {
    try workspace.write("home", "")
    let environment: [String: String?] = [
      "HOME": path("home"), "XDG_CACHE_HOME": nil, "CLANG_MODULE_CACHE_PATH": nil, "DISTCHECK_CACHE": path("cache"),
    ]
    let first = try await workspace.run("counter.swift", "--no-self-check", environment: environment)
    #expect(first.code == 0 && first.errors.isEmpty, "\(first)")

    // Recompiling a program would create a new file with a different inode.
    let programs = try await workspace.shell("ls -i cache/*/program")
    try #require(programs.code == 0)
    let second = try await workspace.run("counter.swift", "--no-self-check", environment: environment)
    #expect(second.code == 0, "\(second)")
    #expect(try await workspace.shell("ls -i cache/*/program").output == programs.output)
  }

  @Test(.needs(.mounting)) func programsAvoidANoexecFolder() async throws {
    let outcome = try await workspace.shell(
      """
      mkdir temporary && mount -t tmpfs -o noexec none temporary || exit 99
      TMPDIR=$PWD/temporary "$distcheck" counter.swift --no-self-check
      code=$?
      umount -l temporary
      exit $code
      """, environment: ["DISTCHECK_CACHE": "/dev/null"])
    #expect(outcome.code == 0 && outcome.output.contains("counter: holds\n"), "\(outcome)")
  }

  @Test(.needs(.mounting)) func doctorNamesAFullTemporaryFolder() async throws {
    let outcome = try await workspace.shell(
      """
      mkdir full && mount -t tmpfs -o size=4k none full || exit 99
      cat /dev/zero > full/zeros 2> /dev/null
      TMPDIR=$PWD/full "$distcheck" doctor
      code=$?
      umount -l full
      exit $code
      """)
    #expect(outcome.code == 70, "\(outcome)")
    #expect(outcome.output.contains("/full: cannot write a temporary file: No space left on device; set TMPDIR"))
  }

  @Test func doctorRejectsACacheThatOtherCommandsRefuse() async throws {
    try workspace.write("cache/photo.jpg", "")
    let outcome = try await workspace.run("doctor", environment: ["DISTCHECK_CACHE": path("cache")])
    #expect(outcome.code == 70 && outcome.output.contains(/✗ cache +.*contains photo\.jpg/), "\(outcome)")
  }
}
