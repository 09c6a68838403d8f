import DistCheckCluster
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem
import Foundation

/// A compiled specification that runs searches as one of several ranks.
///
/// It is no `ChildProcess`, which would close the descriptor that some launchers hand down for MPI.
package final class RankProcess: @unchecked Sendable {
  package private(set) var rank = Launch.current.rank
  /// Whether it gives no more answers.
  package private(set) var isOver = false
  private let runner: ModelRunner
  private let program: URL
  private let process: pid_t
  /// It ends when this is closed.
  private let input: FileHandle
  private var events: AsyncStream<Event>.Iterator
  private var isJoined = false

  /// Returns once all ranks have met.
  package init(_ program: URL, _ searches: [Request.Search], _ runner: ModelRunner) async throws {
    (self.program, self.runner) = (program, runner)
    let distribution = Request.Distribution(
      library: try await MPIChoice.find().library, traits: try Self.traits(searches, runner), searches: searches)
    let request = Request(key: .random(in: .min ... .max), path: runner.file.path, task: .distribute(distribution))
    let (requests, answers) = (Pipe(), Pipe())
    process = try Self.spawn(program, input: requests, output: answers)
    Membership.stage.withLock { $0 = .cutOff }
    Interrupts.forward(to: process)
    input = requests.fileHandleForWriting
    events = Self.events(from: answers.fileHandleForReading, key: request.key).makeAsyncIterator()
    try? input.write(contentsOf: Frame.bytes(of: request, number: 0, key: 0))
    guard case .joined(let rank) = try await nextEvent(progress: { _ in }) else { throw ending() }
    (self.rank, isJoined) = (rank, true)
    Membership.isFirst = rank == 0
  }

  /// What has to be the same on all ranks. Threads, memory and paths may differ.
  private static func traits(_ searches: [Request.Search], _ runner: ModelRunner) throws -> [Introduction.Trait] {
    let options = searches.map { search in
      let check = search.check
      let flags = [
        check.usesSymmetry, check.leavesTemporalOut, check.explains, check.checkpoint != nil, check.resumeFolder != nil,
      ]
      return "\(search.subject) \(flags) \([check.maxDepth, check.maxStates])"
    }
    return [
      .init("versions of distcheck", try Product.digest),
      .init("processors", Checksum.name(of: Machine.processorModel)),
      .init("specifications", runner.file.fingerprint), .init("options", Checksum.name(of: options.joined())),
    ]
  }

  private static func spawn(_ program: URL, input: Pipe, output: Pipe) throws(CommandError) -> pid_t {
    var (actions, attributes, signals) = (uninitializedSpawnActions(), uninitializedSpawnAttributes(), sigset_t())
    posix_spawn_file_actions_init(&actions)
    posix_spawnattr_init(&attributes)
    let ends = [input, output].flatMap { [$0.fileHandleForReading, $0.fileHandleForWriting] }
    for end in ends { _ = fcntl(end.fileDescriptor, F_SETFD, FD_CLOEXEC) }
    posix_spawn_file_actions_adddup2(&actions, input.fileHandleForReading.fileDescriptor, 0)
    posix_spawn_file_actions_adddup2(&actions, output.fileHandleForWriting.fileDescriptor, 1)
    // The threads that run tasks block signals.
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
    var environment = ProcessInfo.processInfo.environment
    for (name, value) in SpecificationProcess.environment { environment[name.rawValue] = value }
    let (arguments, variables) = ([strdup(program.path), nil], environment.map { strdup("\($0)=\($1)") } + [nil])
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
      for text in arguments + variables { free(text) }
      for end in [input.fileHandleForReading, output.fileHandleForWriting] { try? end.close() }
    }
    var process = pid_t()
    let code = posix_spawn(&process, program.path, &actions, &attributes, arguments, variables)
    guard code == 0 else {
      throw CommandError(.internalFault, "\(program.path): cannot be run: \(String(cString: strerror(code)))")
    }
    return process
  }

  private static func events(from output: FileHandle, key: UInt64) -> AsyncStream<Event> {
    let (events, sender) = AsyncStream<Event>.makeStream()
    Thread.detachNewThread {
      defer { sender.finish() }
      var (reader, bytes) = (FrameReader(key: key), [UInt8](repeating: 0, count: 1 << 16))
      while case let count = read(output.fileDescriptor, &bytes, bytes.count), count > 0 || count < 0 && errno == EINTR
      {
        reader.append(bytes.prefix(max(0, count)))
        do { while let event = try reader.next(Event.self) { sender.yield(event) } } catch { return }
      }
    }
    return events
  }

  // MARK: Answers

  /// The report on the next search; nil on all ranks but the first.
  package func nextReport(progress: (Event) -> String) async throws -> Report? {
    let log = ProgressLog()
    defer { ProgressLine.clear() }
    switch try await nextEvent(progress: { log.show(progress($0)) }) {
    case .report(let report): return report
    case .followed: return nil
    case .failed(let failure): throw await runner.error(failure, program)
    default: throw ending()
    }
  }

  /// Waits until MPI has ended on this rank.
  package func finish() async throws {
    while !isOver, try await nextEvent(progress: { _ in }) != nil {}
    if !isOver { _ = wait() }
  }

  /// Nil at the end.
  private func nextEvent(progress: (Event) -> Void) async throws -> Event? {
    while let event = await events.next() {
      switch event {
      case .began, .searched: progress(event)
      case .done: Membership.stage.withLock { if isJoined { $0 = .represented } }
      case .unending:
        throw lost(CommandError(.inconclusive, "stopped while a guard, effect or property was still running"))
      case .abandoned(let failure, let isJoined, let isKnownToAll):
        // It may still be ending MPI.
        while await events.next() != nil {}
        _ = wait()
        if isKnownToAll {
          Membership.stage.withLock { $0 = .represented }
          Membership.isFirst = failure != nil
        }
        // Of a rank that has died, one of the others speaks.
        if isJoined { Terminal.isMuted = failure == nil }
        throw CommandError(failure.flatMap { Status(rawValue: $0.code) } ?? .internalFault, failure?.message ?? "")
      default: return event
      }
    }
    return nil
  }

  /// Why there is no answer.
  private func ending() -> CommandError {
    let isDone = Membership.stage.withLock { $0 == .represented }
    let status = wait()
    if isDone || Interrupts.count > 0 { return CommandError(.inconclusive, "\(runner.file.path): interrupted") }
    let signal = status & 0x7F
    let how = signal == 0 ? "exit code \(status >> 8 & 0xFF)" : "signal \(signal)"
    if !isJoined && signal == SIGKILL {
      // A launcher may not notice that, and the other ranks would wait. The command can meet them in its place.
      Membership.stage.withLock { $0 = .awaited }
    } else if !isJoined {
      return lost(CommandError(.internalFault, "MPI cannot be started (\(how)); the launcher may be of another MPI"))
    }
    let hint = signal == SIGKILL ? ", perhaps for want of memory" : ""
    return lost(CommandError(.internalFault, "its search has ended with \(how)\(hint)"))
  }

  /// No other rank knows of it, so this one speaks.
  private func lost(_ error: CommandError) -> CommandError {
    _ = wait()
    Terminal.isMuted = false
    return CommandError(error.status, "rank \(rank): \(error.message)")
  }

  private func wait() -> Int32 {
    guard !isOver else { return 0 }
    isOver = true
    try? input.close()
    var status: Int32 = 0
    while waitpid(process, &status, 0) < 0 && errno == EINTR {}
    Interrupts.forward(to: 0)
    return status
  }
}

/// A launcher gives a rank no terminal for its errors, and they often go to the log of a job. So a line of progress is printed
/// there from time to time, and ever more seldom.
private final class ProgressLog {
  private var interval = Duration.seconds(5)
  private var next = ContinuousClock.now + .seconds(5)

  func show(_ line: String) {
    guard !Terminal.showsProgress else { return ProgressLine.show(line) }
    guard !line.isEmpty, ContinuousClock.now >= next else { return }
    Terminal.passOn(line.visible())
    interval = min(interval * 2, .seconds(60))
    next = .now + interval
  }
}
