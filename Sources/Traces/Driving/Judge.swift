import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime

/// The test oracle for a run. It decides which steps can be requested, and whether the driver's replies are correct.
protocol Judge: AnyObject {
  func begin(initial: Int) throws(Halt)
  func willAsk()
  func follow(_ step: Step) throws(Halt)
  func canAsk(_ step: Step) throws(Halt) -> Bool
  func options(into steps: inout [Step]) throws(Halt)
  /// Steps that the code must refuse whenever they are not enabled.
  var probes: [Step] { get }
  var stateHash: UInt64 { get }
  /// The trace of the run so far. If `step` is given, it is appended as a final step without a resulting state.
  func trace(then step: Step?) -> Report.Trace?
}

extension Halt {
  static func evaluation(_ error: EvaluationError) -> Halt {
    .failed(
      Event.Failure(
        code: Status.evaluationError.rawValue, message: "the specification fails: ", isInSpecification: true,
        fault: error.message, frames: error.frames))
  }
}

extension Finding {
  init(malformed reason: String) { self.init(.malformed, "the driver breaks the protocol: \(reason)") }

  init(violating property: String) {
    self.init(.violation, "the code violates \"\(property)\"")
    self.property = property
  }
}

extension Reply {
  /// The step that the implementation took instead of the requested step, if the reply names one.
  func step(insteadOf asked: Step) throws(Halt) -> Step? {
    guard fields.action != nil || fields.args != nil else { return nil }
    guard fields.args.map(kind) ?? .array == .array else { throw .malformed("\"args\" must be an array") }
    return Step(fields.action.map(string) ?? asked.action, fields.args.map(json)?.array ?? [])
  }
}

extension Report.Trace {
  init(_ trace: DistCheckKernel.Trace, notes: [[String]]) {
    self.init(trace)
    for (index, own) in zip(steps.indices.reversed(), notes.reversed()) { steps[index].notes = own }
  }
}

extension Trace {
  /// Appends a step, which need not be a step of the specification.
  mutating func append(_ step: DistCheckDriving.Step, to state: Value? = nil) {
    let before = steps.last!.state!
    let arguments: [Value] = step.arguments.map { $0.integer.map(Value.integer) ?? .name($0.string ?? $0.brief) }
    steps.append(
      .init(
        action: step.action, arguments: arguments, state: state ?? before,
        changes: Value.changes(from: before, to: state ?? before)))
  }
}

/// The steps, transitions and fields that the runs of one driver have exercised.
final class Coverage {
  @exclusivity(unchecked) var steps = 0
  @exclusivity(unchecked) var actions: [DriveReport.Action] = []
  /// Whether each edge of the state graph was taken; empty without a graph.
  @exclusivity(unchecked) var isTaken: [Bool] = []
  /// A bit set of the transitions taken, indexed by the hash of a state and a step.
  @exclusivity(unchecked) private(set) var seen: [UInt64] = Array(repeating: 0, count: 1 << 18)
  /// The state fields that have appeared in a reply to a step.
  @exclusivity(unchecked) var fields: [(hash: UInt64, name: String)] = []
  let leaves: LeafCoverage
  /// The number of results that were compared.
  var results: Int = 0
  /// Describes something that the driver reported, but that nothing checked.
  var unchecked: String?
  var reachedGoals: Set<Int> = []
  /// The number of runs that ended early, for each reason.
  var endings: [String: Int] = [:]
  @exclusivity(unchecked) var maxStates = 1

  init(_ decoder: PlainDecoder) { leaves = LeafCoverage(decoder) }

  func hasSeen(_ hash: UInt64) -> Bool { seen[Int(hash >> 46)] >> (hash & 63) & 1 == 1 }
  func see(_ hash: UInt64) { seen[Int(hash >> 46)] |= 1 << (hash & 63) }

  func note(field hash: UInt64, _ name: @autoclosure () -> String) {
    if !fields.contains(where: { $0.hash == hash }) { fields.append((hash, name())) }
  }

  func noteLostKey(_ path: String) {
    unchecked = "a reply omits \(path.dropFirst()), which cannot be nil; report all keys, or add \"partial\": true"
  }

  func noteFields(of reply: Reply) {
    guard let state = reply.fields.state, reply.kind(state) == .object else { return }
    leaves.note(state, of: reply)
    for key in reply.children(state) where reply.saysSomething(key + 1) && !leaves.isUnseen(key, of: reply) {
      note(field: fnv1a(reply.source(key)), reply.string(key))
    }
  }
}
