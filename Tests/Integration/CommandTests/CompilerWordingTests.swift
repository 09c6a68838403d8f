import TestSupport
import Testing

/// A wrapper around the real compiler replaces the words of every error and warning, and counts the compilations.
@Suite(.timed, .serialized) struct CompilerWordingTests {
  private let workspace: Workspace = try! Workspace()

  /// - Parameters:
  ///   - prelude: A shell command that runs before the real compiler.
  ///   - edit: A further sed script for the compiler's messages.
  private func run(_ arguments: String, prelude: String = "", edit: String = "") async throws -> Outcome {
    let real = try await workspace.shell(#"printf %s "$(dirname "$(realpath "$(command -v swiftc)")")""#).output
    try workspace.write(
      "bin/swiftc",
      """
      #!/bin/bash
      set -o pipefail
      \(prelude)
      case "$*" in *draft.swift*) echo >> '\(workspace.folder.path)/calls' ;; esac
      { '\(real)/swiftc' "$@" 2>&1 1>&3 | sed -E 's/(error|warning): [^#]*(\\[#|$)/\\1: reworded \\2/; \(edit)' >&2; } 3>&1
      """, isExecutable: true)
    return try await workspace.shell(
      """
      ln -sf '\(real)/ld.lld' bin
      PATH=$PWD/bin:$PATH DISTCHECK_CACHE=$PWD/cache DISTCHECK_OPTIMIZE=never "$distcheck" \(arguments)
      """)
  }

  private func write(field: String = "var jobs: [Int] = []", action: String = "{ s in s.jobs = [1] }") throws {
    try workspace.write(
      "draft.swift",
      """
      import DistCheck
      struct Draft: Specification {
        struct State: Variables { \(field) }
        var actions: Actions<State> { Action("Add") \(action) }
        static var models: Models { Model("draft", Draft()).mayStopAnywhere() }
      }
      """)
  }

  private static let laterVersion: String =
    #"[ "$1" = --version ] && exec echo 'Swift version 9.1 (swift-9.1-RELEASE)'"#

  @Test func aFileWithAnArrayIsCompiledOnce() async throws {
    try write()
    let outcome = try await run("draft.swift")
    #expect(outcome.code == 0, "\(outcome)")
    #expect(try workspace.contents(of: "calls") == "\n")
  }

  @Test func anArrayThatTheSourceDoesNotShowIsAccepted() async throws {
    try write(field: "var jobs = { [0] }()")
    let outcome = try await run("draft.swift")
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func aForgottenEffectIsRefused() async throws {
    try write(action: "{ s in s.jobs.isEmpty }")
    let outcome = try await run("draft.swift")
    #expect(outcome.code == 65 && outcome.errors.contains("this guard is not followed by an effect"), "\(outcome)")
  }

  @Test func aLaterCompilerWithOtherWarningsIsRefused() async throws {
    try write(action: "{ s in s.jobs.isEmpty }")
    let outcome = try await run("draft.swift", prelude: Self.laterVersion, edit: "s/no-usage/other/")
    #expect(outcome.code == 70 && outcome.errors.contains(#"the test of "warnings" fails with"#), "\(outcome)")
  }

  @Test func aLaterCompilerWithAnotherSyntaxTreeCannotMutate() async throws {
    try write()
    let emptyTree = #"case "$*" in *-dump-ast*) while [ "$1" != -o ]; do shift; done; echo '{}' > "$2"; exit ;; esac"#
    let outcome = try await run("mutate draft.swift", prelude: "\(Self.laterVersion)\n\(emptyTree)")
    #expect(outcome.code == 70 && outcome.errors.contains(#"the test of "syntax tree" fails with"#), "\(outcome)")
  }

  @Test func aLaterSwiftPMWithoutABuildPlanIsRefused() async throws {
    try write()
    try workspace.write("draft.swift", "import Jobs\n" + workspace.contents(of: "draft.swift"))
    try workspace.write("Package.swift", "")
    try workspace.write("bin/swift", "#!/bin/sh\n", isExecutable: true)
    let outcome = try await run("draft.swift", prelude: Self.laterVersion)
    #expect(outcome.code == 70 && outcome.errors.contains(#"the test of "build plan" fails with"#), "\(outcome)")
  }
}
