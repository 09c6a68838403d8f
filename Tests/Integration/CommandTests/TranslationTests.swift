import Foundation
import TestSupport
import Testing

/// Code is translated exactly, or refused with its line. The specifications are in `Translations`.
@Suite(.timed, .needs(.z3)) struct TranslationTests {
  private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Translations")

  private func run(_ file: String, _ arguments: String, in workspace: Workspace) async throws -> Outcome {
    try await workspace.shell("exec \"$distcheck\" prove '\(Self.folder.path)/\(file)' \(arguments)")
  }

  private func lines(of file: String) throws -> [Substring] {
    try String(contentsOf: Self.folder.appending(path: file), encoding: .utf8)
      .split(separator: "\n", omittingEmptySubsequences: false)
  }

  @Test func ordinaryCodeAgreesInAllItsBranches() async throws {
    let outcome = try await run("ordinary.swift", "--self-check 300 --json", in: Workspace())
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("\"untranslated\":[]"), "\(outcome.output)")
    // No reached or random state enables the action with the rare guard.
    #expect(outcome.output.contains(/"chosenStates":[1-9]/))
  }

  @Test func eachRefusalNamesItsLine() async throws {
    let outcome = try await run("refused.swift", "--self-check 10", in: Workspace())
    let reasons = try lines(of: "refused.swift").enumerated().compactMap { index, line in
      line.firstMatch(of: #/// (it .*)/#).map { "(line \(index + 1)): \($0.1)" }
    }
    #expect(reasons.count == 5)
    for reason in reasons { #expect(outcome.output.contains(reason), "\(outcome.output)\(outcome.errors)") }
  }

  @Test func verdicts() async throws {
    let workspace = try Workspace()
    let stray = try #require(try lines(of: "verdicts.swift").firstIndex { $0.hasSuffix("// strays") }) + 1
    for (arguments, code, texts) in [
      ("copyOnWrite", 12, ["a run violates \"ok\"", "out: 0 → 7"]),
      ("unnamed --no-inference", 20, ["cannot prove \"ok\""]),
      ("falseHelper", 0, ["{ s in s.n == s.m }", "\"wrong\": a run violates the property"]),
      ("set --no-inference", 0, ["proves \"ok\""]),
      (
        "overflow --bound 2", 0, ["may overflow or fail: Overflow: x is above 3", "a run comes to an evaluation error"]
      ),
      ("stray", 20, ["verdicts.swift:\(stray): the action Peek has no translation: it can read or write outside"]),
    ] as [(String, Int32, [String])] {
      let outcome = try await run("verdicts.swift", "-D claim=\(arguments)", in: workspace)
      let text = outcome.output + outcome.errors
      #expect(outcome.code == code, "\(text)")
      for expected in texts { #expect(text.contains(expected), "\(text)") }
      #expect(!text.contains("never enabled"), "\(text)")
      guard code == 12 else { continue }
      let command = try #require(text.firstMatch(of: /replay: distcheck (.*)/)).1
      let replay = try await workspace.shell("exec \"$distcheck\" \(command)")
      #expect(replay.output.contains("violates \"ok\""), "\(replay.errors)")
    }
  }

  @Test(.needs(.tool("clang", isMandatoryInCI: true))) func aSolverThatCrashesIsReported() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "z3.c",
      """
      void Z3_get_version(unsigned *major, unsigned *minor, unsigned *build, unsigned *revision) { *major = 9; }
      void *Z3_mk_config(void) { return 0; }
      void *Z3_mk_context(void *configuration) { return 0; }
      char *Z3_eval_smtlib2_string(char **context, const char *text) { return *context; }

      """)
    let outcome = try await workspace.shell(
      """
      clang -shared -fPIC -o z3.so z3.c && DISTCHECK_Z3=./z3.so exec "$distcheck" prove '\(Self.folder.path)/verdicts.swift'
      """)
    #expect(outcome.code == 70, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.errors.contains("Z3 9.0.0 has crashed, so nothing is proved"), "\(outcome.errors)")
  }
}
