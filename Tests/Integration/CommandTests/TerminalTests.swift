import Foundation
import TestSupport
import Testing

/// Colour and progress appear only on a terminal.
@Suite(.timed) struct TerminalTests {
  /// Runs with standard output and standard error on a terminal, except where the line redirects them.
  private func onTerminal(_ line: String, environment: [String: String?] = [:]) async throws -> Outcome {
    try await Library.workspace.shell(
      "exec script -qec '\"$distcheck\" \(line)' /dev/null", environment: environment)
  }

  @Test func plainElsewhere() async throws {
    let outcome = try await Library.run(.verdicts)
    #expect(!outcome.output.contains("\u{1B}"))
    let long = try await withGrowingTimeout(
      from: 1500, run: { try await Library.run(.large, "--timeout", $0, "--threads", "1") })
    #expect(!long.output.contains("\u{1B}"))
    #expect(long.errors.isEmpty)
  }

  @Test(.needs(.terminal)) func color() async throws {
    try await Library.compiled.wait(for: .verdicts)
    let outcome = try await onTerminal("verdicts.swift --model always 2> /dev/null")
    #expect(outcome.code == 12)
    #expect(outcome.output.contains("\u{1B}[31mviolates \"below\"\u{1B}[0m"))
    #expect(outcome.output.contains("\u{1B}[1mUp\u{1B}[0m"))
  }

  @Test(.needs(.terminal), arguments: [["NO_COLOR": "1"], ["TERM": "dumb"]])
  func colorIsDeclined(environment: [String: String?]) async throws {
    try await Library.compiled.wait(for: .verdicts)
    let outcome = try await onTerminal("verdicts.swift --model always 2> /dev/null", environment: environment)
    #expect(outcome.code == 12)
    #expect(outcome.output.contains("  always: violates \"below\"\r\n"))
    #expect(!outcome.output.contains("\u{1B}"))
  }

  @Test(.needs(.terminal)) func noColorThatIsEmpty() async throws {
    try await Library.compiled.wait(for: .verdicts)
    let outcome = try await onTerminal("verdicts.swift --model always 2> /dev/null", environment: ["NO_COLOR": ""])
    #expect(outcome.output.contains("\u{1B}[31m"))
  }

  /// The first run after saving a file gives the same verdicts as a run from the cache.
  @Test(.needs(.terminal)) func firstVerdicts() async throws {
    let workspace = try Workspace()
    func verdicts() async throws -> String {
      let cache = workspace.folder.appending(path: "cache").path
      let outcome = try await onTerminal(
        "verdicts.swift 2> /dev/null", environment: ["DISTCHECK_OPTIMIZE": "auto", "DISTCHECK_CACHE": cache])
      return outcome.output.replacing(/[\d.]+ (s|[kMG]?B)\b/, with: "") + "\(outcome.code)"
    }
    let first = try await verdicts()
    #expect(first.contains("models: "))
    #expect(try await first == verdicts())
    withExtendedLifetime(workspace) {}
  }

  /// Piped output is plain text, even when progress goes to a terminal.
  @Test(.needs(.terminal)) func progress() async throws {
    try await Library.compiled.wait(for: .large)
    let workspace = try Workspace(in: Library.workspace)
    let outcome = try await workspace.shell(
      """
      touch screen
      script -qefc 'echo $$ > process; exec "$distcheck" ../large.swift --threads 1 > output' /dev/null > screen &
      \(Hooks.until("[ $(grep -o queued screen | wc -l) -ge 3 ]"))
      kill -TERM $(cat process)
      wait $!; code=$?
      cat screen
      exit $code
      """)
    #expect(outcome.code == 20)
    let line = /\r\x{1B}\[K\[0\/1 done, (\d+) s\] large: [\d,]+ states, [\d,]+\/s, depth \d+, [\d,]+ queued/
    let times = outcome.output.matches(of: line).compactMap { Double($0.output.1) }
    #expect(times.count >= 3)
    #expect(times == times.sorted())
    #expect(outcome.output.hasSuffix("\r\u{1B}[K"))
    #expect(try !workspace.contents(of: "output").contains("\u{1B}"))
  }
}
