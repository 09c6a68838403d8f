import Foundation
import TestSupport
import Testing

/// At any stage, SIGINT, SIGTERM and SIGHUP give exit code 20 and a one-line message, and leave no process running.
@Suite(.timed) struct SignalTests {
  let workspace = try! Workspace(in: Library.workspace)

  private static let numbers = [SIGINT, SIGTERM, SIGHUP]

  #if canImport(Glibc)
    private static let loaderTells = true
  #else
    private static let loaderTells = false
  #endif

  /// Shell conditions for four stages of the command: before the libraries' constructors, before `main`, after it has
  /// started a child process, and during the search.
  private static let moments = [
    "grep -Pzqs '(?s)calling preinit.*calling init' loader.$!", "grep -qs 'transferring control' loader.$!",
    "pgrep -P $! > /dev/null", "[ -e begun ]",
  ]

  @Test(
    .needs(.pgrep), .enabled(if: loaderTells, "needs the loader of glibc"), arguments: zip(moments, numbers + [SIGINT]))
  func early(moment: String, number: Int32) async throws {
    try await Library.compiled.wait(for: .large)
    // A signal kills a process that has not installed its handlers yet. The loader announces the function that installs
    // them before calling it, so the first condition waits for the message after that.
    let outcome = try await workspace.shell(
      """
      LD_DEBUG=files LD_DEBUG_OUTPUT=loader "$distcheck" ../large.swift --no-self-check &
      until \(moment); do kill -0 $! || exit 1; done
      kill -\(number) $!
      wait $!
      """, environment: Hooks.announcing())
    #expect(outcome.code == 20)
    #expect(outcome.output.contains("interrupted") || outcome.errors.contains("interrupted"))
    #expect(!(outcome.output + outcome.errors).contains("bug in distcheck"))
  }

  /// The compiler and all its children are terminated. Like swiftc, this fake compiler has a job in
  /// another process group.
  @Test(.needs(.tool("setsid")), arguments: numbers) func whileCompiling(number: Int32) async throws {
    try workspace.write("counter.swift", Fixture.counter.source)
    try workspace.write(
      "bin/swiftc",
      """
      #!/bin/sh
      echo $$ > compiler
      sleep 900 &
      echo $! > child
      setsid sh -c 'echo $$ > job; exec sleep 900' > /dev/null 2>&1 &
      wait
      """, isExecutable: true)
    let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    let outcome = try await workspace.shell(
      """
      "$distcheck" counter.swift --no-self-check &
      \(Hooks.until("[ -s job ]"))
      kill -\(number) $!
      wait $!
      """,
      environment: Workspace.optimized + [
        "PATH": "\(workspace.folder.appending(path: "bin").path):\(path)",
        "DISTCHECK_CACHE": workspace.folder.appending(path: "cache").path,
      ])
    #expect(outcome.code == 20)
    #expect(outcome.errors == "distcheck: counter.swift: interrupted during compilation\n")
    for name in ["compiler", "child", "job"] {
      let text = try workspace.contents(of: name)
      #expect(try await isGone(try #require(pid_t(text.dropLast()))))
    }
  }

  private func isGone(_ process: pid_t) async throws -> Bool {
    for _ in 0..<1200 {
      if kill(process, 0) != 0 && errno == ESRCH { return true }
      // The process may be a zombie that has not been reaped yet.
      let status = (try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8)) ?? ""
      if status.contains(") Z ") { return true }
      try await Task.sleep(for: .milliseconds(100))
    }
    return false
  }

  /// Child processes must exit no matter how their parent dies, even if they are stuck in an effect that never returns.
  @Test(.needs(.pgrep), arguments: [SIGHUP, SIGKILL], ["-D hangs=true", ""])
  func orphans(number: Int32, options: String) async throws {
    try await Library.compiled.wait(for: .large)
    let outcome = try await workspace.shell(
      """
      "$distcheck" ../large.swift \(options) --no-self-check > /dev/null 2>&1 &
      \(Hooks.until("[ -e begun ]"))
      pgrep -P $!
      kill -\(number) $!
      wait $!
      exit 0
      """, environment: Hooks.announcing(after: 1))
    let children = outcome.output.split(separator: "\n").compactMap { pid_t($0) }
    #expect(!children.isEmpty)
    for child in children { #expect(try await isGone(child)) }
  }

  /// One signal is enough, even if an effect never returns.
  @Test func endless() async throws {
    try await Library.compiled.wait(for: .large)
    let outcome = try await workspace.interrupt(
      "../large.swift -D hangs=true --no-self-check", with: SIGTERM, afterSteps: 1)
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.contains("\n    action Up was still running when the search was stopped"))
  }

  @Test(arguments: numbers) func simulation(number: Int32) async throws {
    try await Library.compiled.wait(for: .large)
    let outcome = try await workspace.interrupt("simulate ../large.swift --timeout 600", with: number)
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
  }

  /// If the parent process ignores SIGHUP, so does the command.
  @Test func withoutHangup() async throws {
    try await Library.compiled.wait(for: .long)
    // The search cannot end before the signal is sent, and pauses in many levels after it.
    let outcome = try await workspace.shell(
      """
      trap '' HUP
      "$distcheck" ../long.swift --model narrow -D limit=3 --no-self-check &
      \(Hooks.until("[ -e begun ]"))
      kill -HUP $!
      touch go
      wait $!
      """, environment: Hooks.announcing(after: 1) + Hooks.pausing + Hooks.waiting, mostlyWaits: true)
    #expect(outcome.code == 0)
    #expect(outcome.output.contains("  narrow: holds\n"))
  }

  /// Two simultaneous signals, as `timeout` sends them, count as one. The test suspends the command
  /// so that they arrive together.
  @Test func twoAtOnce() async throws {
    try await Library.compiled.wait(for: .large)
    let outcome = try await workspace.shell(
      """
      "$distcheck" ../large.swift --checkpoint saved --checkpoint-every 100ms --no-self-check &
      until [ -e saved/checkpoint ]; do kill -0 $! || exit 1; sleep 0.02; done
      for name in STOP TERM HUP CONT; do kill -$name $!; done
      wait $!
      """)
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.hasSuffix("\n    continue with: distcheck resume saved\n"))
  }

  /// The search writes a final checkpoint on SIGHUP.
  @Test func checkpointAtHangup() async throws {
    try await Library.compiled.wait(for: .large)
    let outcome = try await workspace.interrupt("../large.swift --checkpoint saved --no-self-check", with: SIGHUP)
    #expect(outcome.code == 20)
    #expect(outcome.output.hasSuffix("\n    continue with: distcheck resume saved\n"))
    #expect(workspace.names(in: "saved") == ["checkpoint"])
  }

  // MARK: Standard output

  @Test(
    .needs(.file("/dev/full")),
    arguments: [
      (">&-", "distcheck: standard output: Bad file descriptor\n"), ("| true", ""),
      ("> /dev/full", "distcheck: standard output: No space left on device\n"),
    ])
  func outputGoesNowhere(redirection: String, complaint: String) async throws {
    try await Library.compiled.wait(for: .counter)
    let outcome = try await Library.workspace.shell(
      """
      exec 3>&2
      writable() { (trap '' PIPE; echo) 2> /dev/null; }
      { while writable; do sleep 0.02; done; "$distcheck" counter.swift --no-self-check 2>&3; echo $? >&3; } \(redirection)
      exit 0
      """)
    #expect(outcome.errors == "\(complaint)70\n")
  }

  /// The verdict is reported even if nobody reads standard error.
  @Test func errorsGoNowhere() async throws {
    try await Library.compiled.wait(for: .counter)
    let outcome = try await Library.workspace.shell("\"$distcheck\" counter.swift missing.swift --verbose <&- 2>&-")
    #expect(outcome.code == 64)
    #expect(outcome.output.hasPrefix("counter.swift\n  counter: holds\n"))
  }
}
