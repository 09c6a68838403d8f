import Foundation
import TestSupport
import Testing

/// Wrappers around the real tools simulate toolchains that distcheck has never seen.
@Suite(.timed, .serialized) struct UntestedCompilerTests {
  private let workspace = try! Workspace()

  /// - Parameters:
  ///   - swiftc: A shell command that runs before the real compiler.
  ///   - clang: A script, in which `$real` is the folder of the real tools.
  private func install(swiftc: String = "", clang: String) async throws {
    let real = try await workspace.shell(#"printf %s "$(dirname "$(realpath "$(command -v swiftc)")")""#).output
    let head = "#!/bin/sh\nreal='\(real)'\n"
    try workspace.write("bin/swiftc", head + swiftc + "\n" + #"exec "$real/swiftc" "$@""#, isExecutable: true)
    try workspace.write("bin/clang", head + clang, isExecutable: true)
    _ = try await workspace.shell("ln -s '\(real)/ld.lld' bin")
    try workspace.write(
      "grid.swift",
      """
      import DistCheck
      struct Grid: Specification {
        struct State: Variables { var count = ID<Nodes, 2>.Map<Bounded<0, 40>>(0) }
        var actions: Actions<State> { Action("Up", for: ID<Nodes, 2>.self) { s, n in s.count[n] < 40 } then: { s, n in s.count[n] += 1 } }
        var properties: Properties<State> { Always("sound") { s in s.count[0] != 31 || s.count[1] != 37 } }
        static var models: Models { Model("grid", Grid()) }
      }
      """)
  }

  private static let check: String = "grid.swift --tables always --no-self-check"

  /// Runs the check with a private cache, which holds no results from earlier tests.
  private func runWithOwnCache() async throws -> Outcome {
    try await workspace.shell(
      #"PATH=$PWD/bin:$PATH DISTCHECK_CACHE=$PWD/cache "$distcheck" \#(Self.check)"#, environment: Workspace.optimized)
  }

  /// The compiler's path is part of the cache's key, so the wrappers are copied to a folder named after their contents.
  private func runWithSharedCache(_ arguments: String) async throws -> Outcome {
    try await workspace.shell(
      """
      tools="$build/test-tools-$(cat bin/swiftc bin/clang | cksum | tr ' ' -)"
      [ -d "$tools" ] || cp -RP bin "$tools"
      PATH=$tools:$PATH "$distcheck" \(arguments)
      """, environment: Workspace.optimized + ["build": Executable.folder.path])
  }

  /// The simulated toolchain uses an unknown name for the `load` instruction.
  private func installUnknownInstruction() async throws {
    try await install(
      clang: """
        for last; do case $last in *.ll) sed -i 's/ = fetch / = load /' "$last" ;; esac; done
        "$real/clang" "$@" || exit
        case "$*" in *-emit-llvm*) sed -i 's/ = load / = fetch /' "$last" ;; esac
        """)
  }

  @Test(.needs(.linux)) func anUnknownInstructionEndsTheTrace() async throws {
    try await installUnknownInstruction()

    let outcome = try await runWithSharedCache(Self.check)
    #expect(outcome.code == 12 && outcome.errors.contains("the code of action Up cannot be instrumented"), "\(outcome)")
  }

  /// The compiler trial takes several optimised builds, and `stagesThatFailAreLeftOut` already runs one that fails.
  @Test(.needs(.deep)) func doctorNamesTheStageThatFails() async throws {
    try await installUnknownInstruction()

    let doctor = try await runWithSharedCache("doctor")
    #expect(
      doctor.code == 0 && doctor.output.contains(/– stages +tracing fails, so searches have no transition cache; this/),
      "\(doctor)")
  }

  @Test func stagesThatFailAreLeftOut() async throws {
    try await install(
      swiftc: #"[ "$1" = --version ] && exec echo 'Swift version 9.1 (swift-9.1-RELEASE)'"#,
      clang: "echo >> calls; exit 1")
    let first = try await runWithOwnCache()
    let stages = first.errors.matches(of: /the stage "(\w+)" fails with this untested compiler/).map(\.1)
    #expect(first.code == 12 && stages == ["inlining", "tracing"], "\(first)")
    #expect(first.errors.contains("the transition cache was not used: this build is not instrumented"))
    let calls = try workspace.contents(of: "calls")
    let second = try await runWithOwnCache()
    #expect(
      try second.code == 12 && second.errors == first.errors && workspace.contents(of: "calls") == calls, "\(second)")
  }
}
