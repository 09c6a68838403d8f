import CDistCheckEngine
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem
import Foundation

/// A compiled specification in a process of its own, so that the command can report even a crash.
struct SpecificationProcess: Sendable {
  var program: URL
  /// The name of the specification, and of the model if there is one, for error messages.
  var subject: String
  var role = ChildProcess.Role.reporting

  /// Makes hashing deterministic, so that a specification that depends on the order of a standard `Set` behaves the
  /// same in every run. A model that reads the clock when it is set up gets the same time in all processes.
  static let environment: [String: String] = [
    "SWIFT_BACKTRACE": "enable=no", "SWIFT_DETERMINISTIC_HASHING": "1", "DISTCHECK_START_TIME": "\(ce_real_time())",
  ]

  /// When to kill a process that has not stopped by itself.
  struct Deadline: Sendable {
    var limit: Duration
    /// Extra time for starting up, so that a short limit applies to the search alone.
    static let start = Duration.seconds(1)
    /// Extra time for a search to stop and report. If the specification's code never finishes, the search reports that
    /// itself (see `Event.unending`).
    var grace: Duration = .seconds(600)
  }

  enum Ending: Equatable {
    case done
    /// The process was killed in the middle of a phase, because its time ran out or a signal arrived.
    case outOfTime(during: Event.Phase)
    case interrupted(during: Event.Phase)
  }

  struct Answer: Sendable {
    var events: [Event]
    var ending: Ending
    /// The specification's standard error, unless that went straight to the user.
    var printed: String
  }

  /// Sends a request to the program, and collects its events until it exits.
  ///
  /// - Parameter progress: Receives progress and lines of output, on the thread that reads them.
  /// - Throws: `CommandError` if the program ended without answering, other than by a timeout or an interruption.
  func run(
    _ path: String, _ task: Request.Task, deadline: Deadline? = nil, progress: @escaping (Event) -> Void = { _ in }
  ) async throws -> Answer {
    var request = Request(key: .random(in: .min ... .max), path: path, task: task)
    request.codeFacts = try CacheEntry.codeFacts(of: program)
    let frame = try Frame.bytes(of: request, number: 0, key: 0)
    let transcript = Transcript()
    var child = ChildProcess(program.path, role: role)
    child.environment = Self.environment

    let result: ChildProcess.Result
    do {
      result = try await child.converse(input: frame) { piped in
        let process = piped.process.id
        let killer = Task(executorPreference: .largeStacks) { try await transcript.kill(process, after: deadline) }
        defer { killer.cancel() }
        do {
          try piped.forEachEvent(key: request.key) { transcript.receive($0, progress) }
        } catch { transcript.isForeign = true }
        // If the output ended without an answer, the process is dying, or the specification has closed the descriptor.
        if !transcript.isDone && !transcript.isUnending { kill(process, SIGKILL) }
      }
    } catch {
      throw CommandError(.internalError, "\(program.path): cannot be run: \(error)")
    }

    return Answer(events: transcript.events, ending: try ending(transcript, result.status), printed: result.errors)
  }

  private func ending(_ answer: Transcript, _ status: SystemProcess.Termination) throws(CommandError) -> Ending {
    if answer.isForeign {
      throw CommandError(
        .evaluationError, "\(subject): the specification writes to a file descriptor that it does not own")
    }
    if answer.isDone { return .done }
    if answer.isOutOfTime || answer.isUnending { return .outOfTime(during: answer.phase) }
    if Interrupts.count > 0 { return .interrupted(during: answer.phase) }

    switch status {
    case .exited(127) where !answer.hasBegun: throw .notLoaded(subject)
    case .exited(let code):
      throw CommandError(.evaluationError, "\(subject): the specification ended its own process (exit code \(code))")
    case .signaled(let signal) where [SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT, SIGSYS].contains(signal):
      throw CommandError(
        .internalError,
        "\(subject): the compiled specification crashed with signal \(signal); this is a bug in distcheck")
    case .signaled(let signal):
      let reason = signal == SIGKILL ? " or the system, which may have run out of memory" : ""
      throw CommandError(
        .evaluationError,
        """
        \(subject): the specification's process was killed by signal \(signal), sent by the specification \
        itself\(reason)
        """
      )
    }
  }
}

extension PipedProcess {
  func forEachEvent(key: UInt64, _ body: (Event) -> Void) throws(FrameReader.ForeignBytes) {
    var reader = FrameReader(key: key)
    while let bytes = nextOutput() {
      reader.append(bytes)
      while let event = try reader.next(Event.self) { body(event) }
    }
  }
}

/// The events that a process has sent so far. One thread writes them, and the task that enforces the deadline reads the
/// phase.
private final class Transcript: @unchecked Sendable {
  private let lock = NSLock()
  private var currentPhase: Event.Phase?
  private var wasKilled = false
  private(set) var events: [Event] = []
  private(set) var isDone = false
  private(set) var isUnending = false
  var isForeign = false

  var phase: Event.Phase { lock.withLock { currentPhase ?? .models } }
  var hasBegun: Bool { lock.withLock { currentPhase != nil } }
  var isOutOfTime: Bool { lock.withLock { wasKilled } }

  func receive(_ event: Event, _ progress: (Event) -> Void) {
    switch event {
    case .began(let phase): lock.withLock { currentPhase = phase }
    case .searched, .walked, .line: progress(event)
    case .unending: isUnending = true
    case .done: isDone = true
    default: events.append(event)
    }
  }

  func kill(_ process: pid_t, after deadline: SpecificationProcess.Deadline?) async throws {
    guard let deadline else { return }
    try await Task.sleep(for: deadline.limit)
    // A process that is still starting gets only a short extension. If it is searching, or begins to search during that
    // extension, it gets the grace period to stop and report.
    if phase != .search { try await Task.sleep(for: SpecificationProcess.Deadline.start) }
    if phase == .search { try await Task.sleep(for: deadline.grace) }
    lock.withLock {
      wasKilled = true
      Foundation.kill(process, SIGKILL)
    }
  }
}
