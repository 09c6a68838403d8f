import DistCheckCluster
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem
import Foundation

/// A compiled specification that runs searches as one of several ranks.
///
/// It is not a `ChildProcess`, because that would close the file descriptor that some launchers pass down for MPI.
final class RankProcess: @unchecked Sendable {
  private(set) var rank = Launch.current.rank
  private(set) var isOver = false
  private let runner: ModelRunner
  private let program: URL
  private let process: SystemProcess
  /// The process's standard input. The process exits when this is closed.
  private var input: Descriptor?
  private var events: AsyncStream<Event>.Iterator
  private var isJoined = false

  /// Returns once all ranks have joined.
  init(_ program: URL, _ searches: [Request.Search], _ runner: ModelRunner) async throws {
    self.program = program
    self.runner = runner
    let distribution = Request.Distribution(
      library: try await MPIChoice.find().library, traits: try Self.traits(searches, runner), searches: searches)
    var request = Request(key: .random(in: .min ... .max), path: runner.file.path, task: .distribute(distribution))
    request.codeFacts = try CacheEntry.codeFacts(of: program)

    let child: PipedProcess
    do {
      child = try PipedProcess(
        program.path, environment: SpecificationProcess.environment, input: Frame.bytes(of: request, number: 0, key: 0),
        showsErrors: true, isolation: .unblocksSignals)
    } catch { throw CommandError(.internalError, "\(program.path): cannot be run: \(error)") }

    Membership.stage.withLock { $0 = .cutOff }
    Interrupts.forward(to: child.process.id)
    process = child.process
    input = child.input
    events = Self.events(from: child, key: request.key).makeAsyncIterator()

    guard case .joined(let rank) = try await nextEvent(progress: { _ in }) else { throw await ending() }
    self.rank = rank
    isJoined = true
    Membership.isFirst = rank == 0
  }

  /// The settings that have to be the same on all ranks. Threads, memory and paths may differ.
  private static func traits(_ searches: [Request.Search], _ runner: ModelRunner) throws -> [Introduction.Trait] {
    let options = searches.map { search in
      let check = search.check
      let flags = [
        check.usesSymmetry, check.options.checksLiveness, check.options.explains, check.options.checkpoint != nil,
        check.resumeFolder != nil,
      ]
      return "\(search.subject) \(flags) \(check.extent)"
    }
    return [
      .init("versions of distcheck", try Product.digest),
      .init("processors", Checksum.name(of: Machine.processorModel)),
      .init("specifications", runner.file.fingerprint), .init("options", Checksum.name(of: options.joined())),
    ]
  }

  private static func events(from child: PipedProcess, key: UInt64) -> AsyncStream<Event> {
    let (events, sender) = AsyncStream<Event>.makeStream()
    SystemThread {
      try? child.forEachEvent(key: key) { sender.yield($0) }
      sender.finish()
    }.detach()
    return events
  }

  // MARK: Answers

  /// Returns the report on the next search, or nil on every rank except the first.
  func nextReport(progress: (Event) -> String) async throws -> Report? {
    let log = ProgressLog()
    defer { ProgressLine.clear() }
    switch try await nextEvent(progress: { log.show(progress($0)) }) {
    case .report(let report): return report
    case .followed: return nil
    case .failed(let failure): throw await runner.error(failure, program)
    default: throw await ending()
    }
  }

  /// Waits until MPI has ended on this rank.
  func finish() async throws {
    while !isOver, try await nextEvent(progress: { _ in }) != nil {}
    if !isOver { _ = await wait() }
  }

  private func nextEvent(progress: (Event) -> Void) async throws -> Event? {
    while let event = await events.next() {
      switch event {
      case .began, .searched: progress(event)
      case .done: Membership.stage.withLock { if isJoined { $0 = .represented } }
      case .unending:
        throw await lost(CommandError(.inconclusive, "stopped while a guard, effect or property was still running"))
      case .abandoned(let failure, let isJoined, let isKnownToAll):
        // The process may still be shutting down MPI.
        while await events.next() != nil {}
        _ = await wait()
        if isKnownToAll {
          Membership.stage.withLock { $0 = .represented }
          Membership.isFirst = failure != nil
        }
        // If a rank has died, only one of the others reports it.
        if isJoined { Terminal.isMuted = failure == nil }
        throw CommandError(failure.flatMap { Status(rawValue: $0.code) } ?? .internalError, failure?.message ?? "")
      default: return event
      }
    }
    return nil
  }

  private func ending() async -> CommandError {
    let isDone = Membership.stage.withLock { $0 == .represented }
    let status = await wait()
    if isDone || Interrupts.count > 0 { return CommandError(.inconclusive, "\(runner.file.path): interrupted") }
    if !isJoined && status == .signaled(SIGKILL) {
      // The launcher may not notice that the process was killed, and the other ranks would wait forever. So this
      // command connects to them instead, to report the failure.
      Membership.stage.withLock { $0 = .awaited }
    } else if !isJoined {
      return await lost(
        CommandError(
          .internalError,
          "MPI cannot be started (\(status.text)); the launcher may belong to a different MPI implementation"))
    }
    let hint = status == .signaled(SIGKILL) ? ", possibly because it ran out of memory" : ""
    return await lost(CommandError(.internalError, "its search process ended with \(status.text)\(hint)"))
  }

  /// Returns the error for a failure that no other rank knows about, and unmutes this rank so that it reports the
  /// error.
  private func lost(_ error: CommandError) async -> CommandError {
    _ = await wait()
    Terminal.isMuted = false
    return CommandError(error.status, "rank \(rank): \(error.message)")
  }

  private func wait() async -> SystemProcess.Termination {
    guard !isOver else { return .exited(0) }
    isOver = true
    input = nil
    await onOwnThread { self.process.waitForEnd() }
    Interrupts.forward(to: 0)
    return (try? process.reap()) ?? .exited(0)
  }
}

/// Prints a line of progress at growing intervals. Under a launcher, a rank's standard error is not a terminal, and
/// often goes to a job's log.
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
