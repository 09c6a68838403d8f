import CDistCheckEngine
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch
import DistCheckSystem
import Synchronization

/// The connection to the `distcheck` command. The request comes from standard input, and events go to the process's
/// original standard output.
final class EventChannel: Sendable {
  let request: Request
  private let output: Int32
  /// The number of events written so far, or nil if events are written as readable text, one per line.
  private let eventCount: Mutex<UInt64?>

  /// Takes over standard input and output. Anything that the specification prints goes to standard error, and it cannot
  /// read the request.
  ///
  /// Without arguments, the request is a frame on standard input. The command holds that pipe open, so it closes when
  /// the command exits, and this process then exits too. To run a specification by hand or under a profiler, pass a
  /// JSON request as the argument.
  init() {
    output = duplicate(1)
    dup2(2, 1)
    ce_silence_trials()
    ce_capture_trap_messages()
    signal(SIGPIPE, SIG_IGN)

    if CommandLine.arguments.count > 1 {
      eventCount = Mutex(nil)
      guard let request = try? JSON(parsing: CommandLine.arguments[1])?.decoded(as: Request.self) else {
        Self.refuse("the argument is not a valid distcheck request\n")
      }
      self.request = request
      return
    }

    eventCount = Mutex(0)
    let input = duplicate(0)
    let nothing = open("/dev/null", O_RDONLY)
    if nothing >= 0 {
      dup2(nothing, 0)
      close(nothing)
    }

    request = Self.readRequest(input)
    ce_watch(
      input,
      { channel in
        Unmanaged<EventChannel>.fromOpaque(channel!).takeUnretainedValue().send(.unending)
        _exit(0)
      }, Unmanaged.passRetained(self).toOpaque())
  }

  /// From now on, a signal or the time limit asks the task to stop and report.
  ///
  /// - Returns: A function that says whether a signal has arrived or the time limit has passed.
  @discardableResult func beginSearch(timeoutMilliseconds: Int? = nil, memory: Int? = nil) -> () -> Bool {
    SideBudget(timeout: timeoutMilliseconds.map { .milliseconds($0) }, memory: memory).makeCurrent()
    catchInterrupts()
    if let timeoutMilliseconds { ce_set_time_limit(Int64(timeoutMilliseconds)) }
    send(.began(.search))
    let deadline = timeoutMilliseconds.map { ContinuousClock.now + .milliseconds($0) }
    return { ce_interrupted() || deadline.map { ContinuousClock.now > $0 } ?? false }
  }

  private static func readRequest(_ input: Int32) -> Request {
    var reader = FrameReader(key: 0)
    var bytes = [UInt8](repeating: 0, count: 1 << 12)
    while true {
      if let request = try? reader.next(Request.self) { return request }
      let count = read(input, &bytes, bytes.count)
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else {
        refuse("this is a compiled specification, which cannot run by itself; run distcheck on its source file\n")
      }
      reader.append(bytes[..<count])
    }
  }

  private static func refuse(_ message: String) -> Never {
    _ = Array(message.utf8).withUnsafeBytes { writeBytes(2, $0.baseAddress!, $0.count) }
    exit(Status.usage.exitCode)
  }

  /// Any thread may call this.
  func send(_ event: Event) {
    eventCount.withLock { number in
      guard let count = number else { return write(Array("\((try? JSON(encoding: event)) ?? .null)\n".utf8)) }
      do { try Frame.write(event, number: count, key: request.key) { write($0) } } catch {
        _exit(Status.internalError.exitCode)
      }
      number = count + 1
    }
  }

  /// Answers a request for a digest, which gets no events.
  func show(_ progress: Progress) { show(progress, suggesting: nil, warning: nil) }

  func show(_ progress: Progress, suggesting suggestions: [Suggestion]?, warning: String?) {
    var event = Event.SearchProgress(
      distinctStates: progress.distinctStates, generatedStates: progress.generatedStates, depth: progress.depth,
      queued: progress.queued, seconds: progress.elapsed / .seconds(1), memory: progress.memory,
      property: progress.property, activity: progress.activity?.message)
    event.statesOfRanks = progress.statesOfRanks
    event.visits = progress.visits
    event.coreCount = progress.coreCount
    event.hardlyRunsCode = progress.hardlyRunsCode
    event.suggestions = suggestions?.json
    event.warning = warning
    send(.searched(event))
  }

  /// Says that a search has finished, and that only the tests for hidden inputs are left.
  func showLastTests(after result: CheckResult, areLong: Bool) {
    var event = Event.SearchProgress(
      distinctStates: result.distinctStates, generatedStates: result.generatedStates, depth: result.depth, queued: 0,
      seconds: result.elapsed / .seconds(1), memory: result.peakMemory, property: nil,
      activity: areLong ? "testing every state in other iteration orders" : "testing for hidden inputs")
    event.isNearlyDone = !areLong
    send(.searched(event))
  }

  private func write(_ bytes: [UInt8]) {
    bytes.withUnsafeBytes { bytes in
      var done = 0
      while done < bytes.count {
        let count = writeBytes(output, bytes.baseAddress! + done, bytes.count - done)
        if count < 0 && errno == EINTR { continue }
        if count <= 0 { _exit(Status.internalError.exitCode) }  // the command has closed the pipe
        done += count
      }
    }
  }
}

/// Duplicates a descriptor to a high number that a specification is unlikely to use. Child processes do not inherit the
/// copy.
private func duplicate(_ descriptor: Int32) -> Int32 {
  let high = fcntl(descriptor, F_DUPFD_CLOEXEC, 100)
  return high >= 0 ? high : fcntl(descriptor, F_DUPFD_CLOEXEC, 3)
}

private func writeBytes(_ descriptor: Int32, _ bytes: UnsafeRawPointer, _ count: Int) -> Int {
  write(descriptor, bytes, count)
}
