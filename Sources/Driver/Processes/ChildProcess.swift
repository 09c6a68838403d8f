import DistCheckSystem
import Foundation
import Subprocess
import Synchronization

// Subprocess takes the system's own `FilePath` where there is one.
#if canImport(System)
  import System
#else
  import SystemPackage
#endif

/// The one way in which the command starts another program. Cancelling the task that runs it kills it.
package struct ChildProcess: Sendable {
  /// What Ctrl-C does to the process, and what share of the processors it gets.
  package enum Role: Sendable {
    /// The first signal asks it to stop and report, and the second kills it. There is one such process at a time.
    case reporting
    /// A signal kills it at once, with all that it has started.
    case disposable
    /// The same, with a low priority, so that it takes little from a search.
    case background
    /// It runs even after a signal, to complete a report.
    case plain
  }

  /// How a process has ended, and what it has printed.
  package struct Result: Sendable {
    var status: TerminationStatus
    package var bytes: [UInt8]
    package var errors: String

    package var isSuccess: Bool { status.isSuccess }
    /// `signal 11`, `exit code 1`.
    package var ending: String {
      switch status {
      case .signaled(let signal): "signal \(signal)"
      case .exited(let code): "exit code \(code)"
      }
    }
    package var output: String { String(decoding: bytes, as: UTF8.self) }
  }

  private let program: String
  private let arguments: [String]
  private let role: Role
  /// Variables beside those of the command.
  var environment: [Environment.Key: String?] = [:]

  private static let niceness: Int32 = 10
  private static let mostOutput = 1 << 30
  private static let mostErrors = 16 << 20

  /// - Parameter program: A path, or the name of a program on PATH.
  package init(_ program: String, _ arguments: [String] = [], role: Role = .plain) {
    self.program = program
    self.arguments = arguments
    self.role = role
  }

  /// Runs it to its end, and collects what it prints.
  package func run(input: [UInt8] = []) async throws -> Result {
    let result = try await launch(input, output: .bytes(limit: Self.mostOutput), error: .string(limit: Self.mostErrors))
    { try? await $0.standardInputWriter.finish() }
    return Result(status: result.terminationStatus, bytes: result.standardOutput, errors: result.standardError)
  }

  /// Starts it, and never learns what comes of it.
  package func start() {
    Task {
      _ = try await launch([], output: .discarded, error: .discarded) { try? await $0.standardInputWriter.finish() }
    }
  }

  /// Runs it, and lets `listen` read its output as it comes. Its input stays open until `listen` returns.
  ///
  /// - Returns: What it has printed on standard error, unless it is `reporting`: then that goes to the user at once.
  func converse(
    input: [UInt8], _ listen: (pid_t, SubprocessOutputSequence) async throws -> Void
  ) async throws -> Result {
    if role == .reporting {
      let result = try await launch(input, output: .sequence, error: .currentStandardError) {
        try await listen($0.processIdentifier.value, $0.standardOutput)
      }
      return Result(status: result.terminationStatus, bytes: [], errors: "")
    }
    let result = try await launch(input, output: .sequence, error: .string(limit: Self.mostErrors)) {
      try await listen($0.processIdentifier.value, $0.standardOutput)
    }
    return Result(status: result.terminationStatus, bytes: [], errors: result.standardError)
  }

  private func launch<Output: OutputProtocol, Errors: ErrorOutputProtocol>(
    _ input: [UInt8], output: Output, error: Errors,
    _ body: (Execution<CustomWriteInput, Output, Errors>) async throws -> Void
  ) async throws -> ExecutionResult<Void, Output, Errors> {
    try Task.checkCancellation()
    var options = PlatformOptions()
    if role == .disposable || role == .background { options.processGroupID = 0 }
    let supervision = Supervision(role)
    defer { supervision.end() }
    let result = try await withTaskCancellationHandler {
      try await Subprocess.run(
        program.contains("/") ? .path(FilePath(program)) : .name(program), arguments: Arguments(arguments),
        environment: .inherit.updating(environment), platformOptions: options, input: .inputWriter, output: output,
        error: error
      ) { execution in
        let process = execution.processIdentifier.value
        if role == .background { setNiceness(Self.niceness, ofGroup: process) }
        supervision.begin(process)
        // A process may end before it has read all. Subprocess 1.0 traps then, unless the input is written here.
        if !input.isEmpty { _ = try? await execution.standardInputWriter.write(input) }
        try await body(execution)
      }
    } onCancel: {
      supervision.killGroup()
    }
    try Task.checkCancellation()
    return result
  }
}

/// Tells the signal handler about a process for as long as it lives.
private final class Supervision: Sendable {
  private let role: ChildProcess.Role
  private let group = Mutex<pid_t?>(nil)

  init(_ role: ChildProcess.Role) { self.role = role }

  func begin(_ process: pid_t) {
    switch role {
    case .reporting: Interrupts.forward(to: process)
    case .disposable, .background:
      group.withLock { $0 = process }
      Interrupts.add(group: process)
      if Task.isCancelled { killGroup() }
    case .plain: break
    }
  }

  /// Subprocess kills only the process itself, which would leave a compiler's children at work.
  func killGroup() { group.withLock { if let group = $0 { Interrupts.kill(group: group) } } }

  func end() {
    if role == .reporting { Interrupts.forward(to: 0) }
    if let group = group.withLock({ $0.take() }) { Interrupts.remove(group: group) }
  }
}
