import DistCheckConformance
import DistCheckKernel
import DistCheckLogs
import DistCheckMappings
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime

/// Follows a reply through the log mapping. Each element of the reply's `lines` is a log line. A reply without `lines`
/// is itself the only log line, and stands for the requested step unless the mapping gives another step.
extension ModelJudge {
  /// The index of the reply's outermost JSON value.
  private static let wholeReply: Int = 0

  /// - Parameter pattern: The steps that a reply without `lines` stands for. After a refusal, it has no step.
  func followLines(by follower: LogFollower, asked pattern: [[StepPattern]]) throws(Halt) {
    let record = LogRecord()
    for line in try logLines() {
      try load(line, into: record)
      let isWholeReply = line == Self.wholeReply
      guard var observation = try interpret(record, by: follower, isWholeReply: isWholeReply) else { continue }
      if isWholeReply, observation.alternatives.isEmpty || reply.fields.refused != nil {
        observation.alternatives = pattern
      }

      noteCoverage(of: observation)
      guard try advance(observation) else {
        throw rejection(of: observation, in: record, by: follower)
      }
    }
  }

  /// The indices of the reply's JSON values that are log lines.
  private func logLines() throws(Halt) -> [Int] {
    guard let lines = reply.fields.lines else { return [Self.wholeReply] }
    guard reply.kind(lines) == .array else { throw .malformed("\"lines\" must be an array") }
    if reply.fields.state != nil {
      coverage.unchecked = "the mapping reads only \"lines\", and ignores \"state\" in the same reply"
    }
    return Array(reply.children(lines))
  }

  /// A log line is either a string with the line's text, or the line's own JSON.
  private func load(_ line: Int, into record: LogRecord) throws(Halt) {
    let bytes = reply.json(line).string.map { Array($0.utf8) } ?? Array(reply.source(line))
    do { try record.read(bytes, file: "reply", line: 1) } catch { throw .malformed(error.reason) }
  }

  /// Applies the mapping to a log line. Returns nil if the line is to be skipped.
  private func interpret(_ record: LogRecord, by follower: LogFollower, isWholeReply: Bool) throws(Halt)
    -> Observation?
  {
    let observation: Observation?
    do { observation = try follower.read(record)?.observation } catch {
      // Ignore the mapping's error if the driver refused the step, since such a reply need not have the usual fields.
      let isBareRefusal = isWholeReply && reply.fields.refused != nil && reply.fields.state == nil
      if case .log = error, isBareRefusal { return nil }
      throw Self.halt(error)
    }

    if let observation { return observation }
    // The whole reply stands for the requested step, even if the mapping skips it.
    return isWholeReply ? Observation() : nil
  }

  private func noteCoverage(of observation: Observation) {
    if observation.isBlank {
      coverage.unchecked =
        "the mapping gives no step or value for one of the \"lines\"; to ignore it, call event.skip()"
    }
    for name in observation.fields.map(\.name) + observation.parameters.map(\.name) {
      coverage.note(field: fnv1a(name.utf8), name)
    }
  }

  // MARK: Failures

  private func rejection(
    of observation: Observation, in record: LogRecord, by follower: LogFollower
  ) -> Halt {
    var finding = Finding(.difference, "the code differs after \(asked.title)")
    let explanation = follower.explanation(of: observation, number: tracker.lineCount, text: record.text(limit: 600))
    finding.details = explanation.split(separator: "\n").map(String.init)
    return .found(finding)
  }

  static func halt(_ failure: LogFailure) -> Halt {
    switch failure {
    case .log(let error):
      let place = error.path.isEmpty ? "" : "\(error.path): "
      return .malformed("the mapping cannot read the reply: \(place)\(error.reason)")
    case .mapping(let reason, _), .usage(let reason):
      return .failed(.init(code: Status.notASpecification.rawValue, message: reason))
    case .fault(let error, _):
      return .evaluation(error)
    }
  }
}
