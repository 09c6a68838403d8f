import CDistCheckEngine
import DistCheckConformance
import DistCheckKernel
import DistCheckLogs
import DistCheckMessages
import DistCheckReporting

/// Answers requests about one run of a specification, so that a program in any language can step through the
/// specification alongside its own run. The protocol is JSON-RPC 2.0, with one message per line.
///
/// Events have the format of `distcheck log`: `{"action": …, "args": […], "changes": {…}}`. Anything that they omit is
/// unknown, so the run can be in several states at once, as in trace validation.
final class SpecificationServer {
  private let system: TransitionSystem
  private let log: NativeLog
  private var run: LogFollower?
  private let record = LogRecord()
  private var explanation = ""

  init(_ system: TransitionSystem) {
    self.system = system
    log = NativeLog(system)
  }

  private struct Refusal: Error {
    var code: Int
    var message: String
    var data: JSON?
  }

  func serve(_ path: String, _ channel: EventChannel) throws(Event.Failure) {
    channel.beginSearch()
    do throws(LogError) {
      let lines = try LineReader(path: path, name: "standard input", isStopped: { ce_interrupted() })
      while let line = try lines.next() {
        if line.allSatisfy({ $0 == " " || $0 == "\t" }) { continue }
        if let answer = answer(line) { channel.send(.line(answer.description)) }
      }
    } catch { throw .notASpecification("\(error)") }
  }

  /// Returns nil if the request is a notification.
  private func answer(_ line: String) -> JSON? {
    guard let request = JSON(parsing: line) else {
      return failure(Refusal(code: -32700, message: "the request is not valid JSON"), .null)
    }
    let id = request["id"]
    let hasID = request.members.contains { $0.key == "id" }
    guard request["jsonrpc"].string == "2.0", let method = request["method"].string else {
      return failure(Refusal(code: -32600, message: "this is not a JSON-RPC 2.0 request"), id)
    }
    do throws(Refusal) {
      let result = try result(of: method, request["params"])
      return hasID ? .object(["jsonrpc": "2.0", "id": id, "result": result]) : nil
    } catch { return hasID ? failure(error, id) : nil }
  }

  private func failure(_ refusal: Refusal, _ id: JSON) -> JSON {
    var error = JSON.object(["code": .integer(refusal.code), "message": .string(refusal.message)])
    if let data = refusal.data { error = error.with("data", data) }
    return .object(["jsonrpc": "2.0", "id": id, "error": error])
  }

  private func result(of method: String, _ parameters: JSON) throws(Refusal) -> JSON {
    switch method {
    case "begin": return try begin()
    case "enabled": return .array(try enabled())
    case "take": return try follow(parameters, of: current())
    case "observe": return try observe(parameters)
    case "would": return try would(parameters)
    case "explain": return .string(explanation)
    case "state": return try summary(current())
    default:
      throw Refusal(
        code: -32601,
        message: "there is no method \"\(method)\"; choose from begin, enabled, take, observe, would, explain, state")
    }
  }

  // MARK: Methods

  private func begin() throws(Refusal) -> JSON {
    explanation = ""
    do {
      let new = try LogFollower(system, log, LogTracker.Options())
      _ = try new.tracker.begin()
      run = new
      return summary(new)
    } catch {
      throw Refusal(code: -32000, message: "the specification fails: \(error)")
    }
  }

  private func current() throws(Refusal) -> LogFollower {
    guard let run else { throw Refusal(code: -32000, message: "no run has been started; call begin first") }
    return run
  }

  private func enabled() throws(Refusal) -> [JSON] {
    try current().tracker.enabledSteps(limit: 10_000).map { step in
      .object(["action": .string(step.action), "args": .array(step.arguments.map { JSON($0) })])
    }
  }

  /// Throws if the event does not fit.
  private func follow(_ event: JSON, of follower: LogFollower) throws(Refusal) -> JSON {
    let observation = try observation(event, follower)
    switch follower.tracker.advance(observation) {
    case .fits:
      explanation = ""
      return summary(follower)
    case .broken(let property):
      throw Refusal(code: 12, message: "violates \"\(system.properties[property].name)\"")
    case .rejected:
      explanation = follower.explanation(
        of: observation, number: follower.tracker.lineCount, text: event.description)
      throw Refusal(
        code: 12, message: "no behaviour of the specification matches this event", data: .string(explanation))
    case .tooMany, .stopped:
      throw Refusal(code: Status.inconclusive.rawValue, message: "there are too many candidate states to track")
    case .fails(let fault, let part):
      throw Refusal(code: Status.evaluationError.rawValue, message: "\(part): \(fault.message)")
    }
  }

  /// Like `follow`, but an event that does not fit gives an ordinary result instead of an error.
  private func observe(_ event: JSON) throws(Refusal) -> JSON {
    do throws(Refusal) {
      return try follow(event, of: current()).with("fits", true)
    } catch  where error.code == 12 {
      return .object(["fits": false, "reason": .string(error.message), "explanation": .string(explanation)])
    }
  }

  /// Describes the states that an event would lead to, without applying the event.
  private func would(_ event: JSON) throws(Refusal) -> JSON {
    let follower = try current()
    let trial = follower.tracker.copy()
    let observation = try observation(event, follower)
    guard case .fits(let count) = trial.advance(observation) else { return .object(["fits": false]) }
    return .object(["fits": true, "states": .integer(count), "state": state(of: trial)])
  }

  private func observation(_ event: JSON, _ follower: LogFollower) throws(Refusal) -> Observation {
    do throws(LogError) {
      try record.read(Array(event.description.utf8), file: "params", line: 1)
    } catch { throw Refusal(code: -32602, message: error.reason) }
    do throws(LogFailure) {
      guard let read = try follower.read(record) else { throw LogFailure.usage("the event is empty") }
      return read.observation
    } catch {
      switch error {
      case .log(let error):
        throw Refusal(code: -32602, message: error.path.isEmpty ? error.reason : "\(error.path): \(error.reason)")
      case .mapping(let reason, _), .usage(let reason): throw Refusal(code: -32602, message: reason)
      case .fault(let fault, _): throw Refusal(code: Status.evaluationError.rawValue, message: fault.message)
      }
    }
  }

  // MARK: States

  private func summary(_ follower: LogFollower) -> JSON {
    .object(["states": .integer(follower.tracker.stateCount), "state": state(of: follower.tracker)])
  }

  /// The first of the possible states, as an object that maps paths to values.
  private func state(of tracker: LogTracker) -> JSON {
    .object((tracker.firstState?.parts() ?? []).map { JSON.Member(key: $0.path, value: .string($0.value.description)) })
  }
}
