import Foundation
import Testing

/// The result of running a program.
package struct Outcome: Sendable {
  /// The exit code. It is negative if a signal killed the process.
  package var code: Int32
  /// Standard output.
  package var output: String
  /// Standard error.
  package var errors: String

  package init(code: Int32, output: String, errors: String) {
    self.code = code
    self.output = output
    self.errors = errors
  }

  /// Runs a program and waits for it to exit.
  ///
  /// - Parameters:
  ///   - environment: Changes to the environment of the tests; nil removes a variable.
  ///   - limit: The time after which the process is killed, so that a hanging test fails.
  package static func of(
    _ program: URL, _ arguments: [String], in folder: URL, environment: [String: String?] = [:],
    limit: Duration = .seconds(300)
  ) async throws -> Outcome {
    var variables = ProcessInfo.processInfo.environment
    if let log = variables["DISTCHECK_COMPILATION_LOG"], let file = Test.current?.sourceLocation.fileName {
      variables["DISTCHECK_COMPILATION_LOG"] = "\(log)-\(file.prefix { $0 != "." })"
    }
    // Delay the advice for long searches, so that it does not appear on standard error on a slow machine.
    variables["DISTCHECK_ADVICE_AFTER"] = "86400"
    variables["DISTCHECK_COMPILER_PATIENCE"] = "86400"
    for (name, value) in environment { variables[name] = value }
    let output = try Sink()
    let errors = try Sink()
    let process = Process()
    process.executableURL = program
    process.arguments = arguments
    process.environment = variables
    process.currentDirectoryURL = folder
    process.standardInput = FileHandle.nullDevice
    process.standardOutput = output.handle
    process.standardError = errors.handle
    let ended = AsyncStream<Void> { continuation in process.terminationHandler = { _ in continuation.finish() } }
    try withoutBlockedSignals { try process.run() }
    let identifier = process.processIdentifier
    let killer = Task {
      try await Task.sleep(for: limit)
      kill(identifier, SIGKILL)
    }
    for await _ in ended {}
    killer.cancel()
    return Outcome(
      code: process.terminationReason == .exit ? process.terminationStatus : -process.terminationStatus,
      output: try output.text(), errors: try errors.text())
  }

  /// The current thread may belong to a pool that blocks signals. A child process inherits the signal mask, and a shell
  /// that never receives SIGCHLD waits forever.
  private static func withoutBlockedSignals(_ body: () throws -> Void) rethrows {
    var none = sigset_t()
    var before = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, &before)
    defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
    try body()
  }
}

/// A file that captures a process's output. Unlike a pipe, it never fills up.
private struct Sink {
  let file: URL
  let handle: FileHandle

  init() throws {
    file = FileManager.default.temporaryDirectory.appending(path: "distcheck-tests-\(UUID().uuidString)")
    try Data().write(to: file)
    handle = try FileHandle(forWritingTo: file)
  }

  func text() throws -> String {
    try handle.close()
    defer { try? FileManager.default.removeItem(at: file) }
    return String(decoding: try Data(contentsOf: file), as: UTF8.self)
  }
}

extension Outcome {
  /// The outcome without the notice that a command optimises despite `--optimize never`. Whether that notice appears
  /// depends on which test is the first to compile a shared specification.
  package var withoutNoticeOfOptimizing: Outcome {
    var outcome = self
    outcome.errors.replace(/distcheck: .*: optimising despite --optimize never, .*\n/, with: "")
    return outcome
  }
}
