import Foundation
import TestSupport
import Testing

/// Swift code must either be translated exactly into formulas, or be refused with its line number. The specifications
/// are in the folder `Translations`.
@Suite(.timed, .serialized, .needs(.z3)) struct TranslationTests {
  private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Translations")

  private let workspace: Workspace
  private let lines: [Substring]

  /// Joins the specifications into one file, so that they share an optimised build. The first has the default model.
  init() throws {
    let parts = try ["verdicts.swift", "ordinary.swift", "refused.swift"].map { name in
      try String(contentsOf: TranslationTests.folder.appending(path: name), encoding: .utf8)
    }
    let source = parts.joined()

    lines = source.split(separator: "\n", omittingEmptySubsequences: false)
    workspace = try Workspace()
    try workspace.write("verdicts.swift", source)
  }

  private func prove(_ arguments: String) async throws -> Outcome {
    try await workspace.shell("exec \"$distcheck\" prove verdicts.swift \(arguments)")
  }

  @Test func ordinaryCodeAgreesInAllItsBranches() async throws {
    let outcome = try await prove("--model ordinary --self-check 300 --json")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("\"untranslated\":[]"), "\(outcome.output)")
    // No explored or random state satisfies the rare guard, so the self-check has to construct a state that does.
    #expect(outcome.output.contains(/"chosenStates":[1-9]/))
  }

  @Test func eachRefusalNamesItsLine() async throws {
    let outcome = try await prove("--model refused --self-check 10")
    let reasons = lines.enumerated().compactMap { index, line in
      line.firstMatch(of: #/// (it .*)/#).map { "(line \(index + 1)): \($0.1)" }
    }
    #expect(reasons.count == 6)
    for reason in reasons { #expect(outcome.output.contains(reason), "\(outcome.output)\(outcome.errors)") }
  }

  @Test func verdicts() async throws {
    let stray = try #require(lines.firstIndex { $0.hasSuffix("// strays") }) + 1
    for (arguments, code, texts) in [
      ("copyOnWrite", 12, ["a run violates \"ok\"", "out: 0 → 7"]),
      ("unnamed --no-inference", 20, ["cannot prove \"ok\""]),
      ("falseHelper", 0, ["{ s in s.n == s.m }", "\"wrong\": a run violates the property"]),
      ("set --no-inference", 0, ["proves \"ok\""]),
      (
        "overflow --bound 2", 75, ["may overflow or fail: Overflow: x is above 3", "a run reaches an evaluation error"]
      ),
      (
        "stray", 20,
        [
          "verdicts.swift:\(stray): the action Peek cannot be translated into a formula: it may access memory out of bounds"
        ]
      ),
    ] as [(String, Int32, [String])] {
      let outcome = try await prove("--model m -D claim=\(arguments)")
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
      clang -shared -fPIC -o z3.so z3.c && DISTCHECK_Z3=./z3.so exec "$distcheck" prove verdicts.swift --model m
      """)
    #expect(outcome.code == 70, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.errors.contains("Z3 9.0.0 crashed, so nothing is proved"), "\(outcome.errors)")
  }
}
